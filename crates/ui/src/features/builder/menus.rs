//! The builder's menus: where to start, which tier to add, a zone's name, and the items of a machine.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::sort;
use ha_lab_view::edit::build::{Offer, Step, Template, moves, tiers_to_add};
use yew::{Html, InputEvent, SubmitEvent, html};

use super::Msg;
use crate::core::{Effect, Lab, Link, builtin_scenarios};
use crate::widgets::button::{Button, on};
use crate::widgets::form::input_value;
use crate::widgets::text::localized;

/// Renders the reason why a step was refused.
pub fn refusal(why: Option<&str>) -> Html {
    html! { if let Some(why) = why { <p class="refusal" role="alert" data-testid="refusal">{ why }</p> } }
}

fn item(test_id: String, name: &str, explain: &'static str, msg: Msg, link: &Link<Msg>) -> Html {
    html! {
        <button type="button" class="offer" data-testid={test_id} onclick={on(link, msg)}>
            <b>{ name }</b>if !explain.is_empty() { <span>{ explain }</span> }
        </button>
    }
}

/// Renders the templates. A system that is no service has no "+" for tiers and zones on its stage, so they are here too.
pub fn start(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().build();
    let template = |(index, template): (usize, &Template)| {
        let label = template.label(lab.lang());
        item(format!("template-{index}"), label.name, label.explain, Msg::Start(*template), link)
    };
    let services = builtin_scenarios().iter().enumerate().filter(|(_, scenario)| scenario.is_service());
    let services = services.map(|(index, scenario)| {
        item(format!("built-in-{index}"), localized(lab.lang(), &scenario.title), "", Msg::StartBuiltin(index), link)
    });
    let fold = |test_id: &'static str, name: &'static str, items: Html| {
        html! { <details ontoggle={link.reform(|_| Msg::Resized)}><summary data-testid={test_id}>{ name }</summary>{ items }</details> }
    };
    html! {
        <div class="build-menu" data-verbatim="">
            <h2>{ t.start_from }</h2>
            { for Template::ALL.iter().enumerate().map(template) }
            { fold("built-in-services", t.built_in_services, services.collect()) }
            if lab.plan().service.is_none() {
                <hr />
                <h2>{ t.extend }</h2>
                { fold("extend-tier", t.add_tier, tier_offers(lab, link)) }
                { item("extend-zone".to_owned(), t.add_zone, "", Msg::Take(Step::AddZone), link) }
            }
        </div>
    }
}

/// Renders the tiers that can be added.
pub fn tiers(lab: &Lab, link: &Link<Msg>) -> Html {
    html! { <div class="build-menu" data-verbatim="">{ tier_offers(lab, link) }</div> }
}

fn tier_offers(lab: &Lab, link: &Link<Msg>) -> Html {
    let offers = tiers_to_add(lab.player().scenario(), lab.lang());
    let button = |offer: &Offer| {
        item(format!("offer-{}", offer.id), &offer.name, offer.explain, Msg::Take(offer.step.clone()), link)
    };
    let group = |offers: &[Offer]| match offers[0].group.clone() {
        heading if heading.is_empty() => offers.iter().map(button).collect(),
        heading => html! {
            <div class="offers" role="group" aria-label={heading.clone()}><p>{ heading }</p>{ for offers.iter().map(button) }</div>
        },
    };
    offers.chunk_by(|first, second| first.group == second.group).map(group).collect::<Html>()
}

/// Renders the items that move a machine to another zone, and remove it.
pub fn machine(lab: &Lab, machine: MachineId, link: &Link<Msg>) -> Html {
    let target = Target::of(lab.player().run().layout(), machine);
    let item = |id: &str, text: &str, step| {
        Button { test_id: format!("menu-{id}"), text, ..Button::default() }.html(link, Msg::Take(step))
    };
    let moves = moves(lab.player().scenario(), lab.names(), target, lab.lang());
    html! {
        <>
            { for moves.into_iter().map(|offer| item(&offer.id, &offer.name, offer.step)) }
            // Kubernetes chooses which pod goes when the replicas are reduced.
            if !lab.player().run().layout().is_pod(machine) { { item("remove", lab.lang().build().remove, Step::RemoveMachine(target)) } }
        </>
    }
}

/// Renders the button that drains a zone or puts it back, whichever is possible.
fn drain(lab: &Lab, zone: u8, link: &Link<Msg>) -> Option<Html> {
    let action = [Action::DrainZone { zone }, Action::ReadyZone { zone }]
        .into_iter()
        .find(|action| lab.player().can(action).is_ok())?;
    let label = ha_lab_text::action_label(lab.lang(), &action);
    let button = Button { test_id: "drain-zone".into(), text: label.name, title: label.explain, ..Button::default() };
    Some(button.html(&link.effects, Effect::Act(action)))
}

/// The name and the region of a zone, as they are typed.
#[derive(Clone, Default)]
pub struct ZoneForm {
    name: String,
    region: String,
}

/// Renders the form that names a zone and its region, and the button that removes it.
pub fn zone(lab: &Lab, zone: u8, typed: Option<&ZoneForm>, link: &Link<Msg>) -> Html {
    let t = lab.lang().build();
    let geography = lab.player().scenario().network.geography.as_ref();
    let places = geography.map_or(&[][..], |geography| &geography.zones);
    let saved =
        places.get(usize::from(zone)).map(|place| ZoneForm { name: place.name.clone(), region: place.region.clone() });
    let form = typed.cloned().or(saved).unwrap_or_default();
    let ZoneForm { name, region } = form.clone();
    let step = Step::NameZone(zone, name.clone(), region.clone());
    let onsubmit = link.reform(move |event: SubmitEvent| {
        event.prevent_default();
        Msg::Take(step.clone())
    });
    let on_name = link
        .reform(move |event: InputEvent| Msg::TypeZone(ZoneForm { name: input_value(&event), region: region.clone() }));
    let on_region = link
        .reform(move |event: InputEvent| Msg::TypeZone(ZoneForm { name: name.clone(), region: input_value(&event) }));
    let mut regions: Vec<&str> =
        places.iter().map(|place| place.region.as_str()).filter(|region| !region.is_empty()).collect();
    sort::by(&mut regions, Ord::cmp);
    regions.dedup();
    let remove = Button {
        test_id: "remove-zone".into(),
        text: t.remove_zone,
        title: t.remove_zone_explain,
        ..Button::default()
    };
    html! {
        <>
            <form class="zone-form" data-verbatim="" {onsubmit}>
                <label>{ t.zone_name }
                    <input type="text" data-testid="zone-name" autocomplete="off" spellcheck="false" value={form.name}
                        placeholder={lab.names().zone(lab.lang(), zone)} oninput={on_name} />
                </label>
                <label>{ t.region }
                    <input type="text" data-testid="zone-region" autocomplete="off" spellcheck="false" list="regions" value={form.region}
                        aria-describedby="region-explain" oninput={on_region} />
                </label>
                <datalist id="regions">{ for regions.into_iter().map(|region| html! { <option value={region.to_owned()} /> }) }</datalist>
                <p id="region-explain">{ t.region_explain }</p>
                <button type="submit" class="primary" data-testid="zone-save">{ t.save }</button>
            </form>
            <hr />
            { drain(lab, zone, link) }
            { Button { test_id: "spread-zones".into(), text: t.spread, ..Button::default() }.html(link, Msg::Take(Step::SpreadOverZones)) }
            { remove.html(link, Msg::Take(Step::RemoveZone(zone))) }
        </>
    }
}
