//! The picture of a service: its tiers, zones, links and cards. `view::service_stage` decides what they show.

mod card;
mod slider;
mod zones;

use ha_lab_engine::scenario::Action;
use ha_lab_text::service_stage::metrics_tip;
use ha_lab_view::service_stage::{Heading, Label, Picture, Wire};
use ha_lab_view::{Rect, tenths, whole};
use yew::{Callback, Html, html};

use self::slider::LoadSlider;
use super::alarms::alarm;
use super::wires::handle;
use crate::core::{Effect, Lab, Menu, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::styles::{Styles, class_list, position_style};

const STYLES: &str = include_str!("../../../../../../assets/styles/service-stage.css");

/// Renders the picture with this inline style.
pub fn view(lab: &Lab, style: String, effects: &Callback<Effect>, slots: Slots) -> Html {
    let picture = Picture::of(lab.player(), lab.plan(), (lab.names(), lab.lang()), lab.pace().speed_permille);
    let (Some(picture), Some(service)) = (picture, &lab.plan().service) else { return html! {} };
    let boxes = |class: &'static str, rects: &[Rect]| -> Html {
        rects.iter().map(|rect| html! { <div {class} style={position_style(*rect)}></div> }).collect()
    };
    let handles = picture.wires.iter().filter(|wire| wire.handle.is_some()).map(|wire| handle(lab, wire.link, effects));
    html! {
        <div class={class_list(&[("picture service", true), ("upright", service.is_upright)])} id={lab.id("picture")} {style}>
            <Styles css={STYLES} />
            { slots.top(Slot::PictureTools).unwrap_or_default() }
            { boxes("s-region", &service.regions) }
            { zones::boxes(&picture) }
            { slots.top(Slot::PictureGround).unwrap_or_default() }
            <svg viewBox={format!("0 0 {} {}", whole(lab.plan().width), whole(lab.plan().height))}
                preserveAspectRatio="xMinYMin" aria-hidden="true">
                { for picture.wires.iter().map(|each| wire(lab, each, effects)) }
            </svg>
            <canvas id={lab.id("canvas")} aria-hidden="true"></canvas>
            { boxes("s-bundle", &service.bundles) }
            <>{ for picture.headings.iter().map(|each| heading(lab, each, effects)) }</>
            <LoadSlider load={picture.load.clone()} name={lab.lang().service_stage().load} enabled={has_controls(lab)}
                effects={effects.clone()} />
            <>{ for picture.cards.iter().map(|each| card::view(lab, each, picture.summary(each), effects)) }</>
            { super::assumed::view(lab) }
            { zones::controls(lab, &picture, effects) }
            <>{ for handles }</>
            if let Some(rect) = picture.heal.filter(|_| has_controls(lab)) {
                <button type="button" class="s-heal go" style={position_style(rect)} data-testid="heal"
                    title={lab.lang().partition().heal_tip}
                    onclick={on(effects, Effect::Act(Action::Heal))}>{ lab.lang().partition().heal }</button>
            }
            { slots.all(Slot::PictureMarks) }
            if !lab.env().narrow { { alarm(lab, effects) } }
        </div>
    }
}

/// Whether the user of this window may inject faults.
fn has_controls(lab: &Lab) -> bool {
    lab.has_controls()
}

/// Renders a text at the size at which it fits.
fn label(class: &'static str, label: &Label) -> Html {
    html! { <span {class} style={format!("font-size:{}px", tenths(label.size))}>{ label.text.clone() }</span> }
}

fn wire(lab: &Lab, wire: &Wire, effects: &Callback<Effect>) -> Html {
    let (link, (state, colour, dashes)) = (&lab.plan().links[wire.link], wire.state.style());
    html! {
        <g key={link.name.clone()} data-testid={format!("wire-{}", link.name)} data-state={state}>
            <path class="s-wire" d={wire.d.clone()} stroke={format!("var({colour})")} stroke-width={tenths(wire.width).to_string()}
                stroke-dasharray={(!dashes.is_empty()).then_some(dashes)} />
            <path class="hit" d={link.path.d.clone()} onclick={on(effects, Effect::ToggleLink(wire.link))} />
        </g>
    }
}

/// Renders a name on the stage. Where the system can be edited, it is a button that opens this menu.
fn opener(lab: &Lab, (menu, test_id): (Menu, String), content: Html, effects: &Callback<Effect>) -> Html {
    if !lab.is_editable() {
        return html! { <p>{ content }</p> };
    }
    // The database has two headings, and its menu opens at the first.
    let id = (!test_id.ends_with("failover")).then(|| menu.opener());
    html! {
        <button type="button" class="s-open" {id} data-testid={test_id} title={lab.lang().build().configure}
            aria-expanded={(lab.menu() == Some(menu)).to_string()} onclick={on(effects, Effect::ToggleMenu(menu))}>{ content }</button>
    }
}

fn heading(lab: &Lab, heading: &Heading, effects: &Callback<Effect>) -> Html {
    let name = html! { <>{ label("s-title", &heading.title) }{ label("s-subtitle", &heading.subtitle) }</> };
    html! {
        <div class={class_list(&[("s-tier", true), ("in-row", heading.is_row()), ("failing", heading.is_failing)])}
            style={position_style(heading.rect)}
            key={heading.id} data-testid={format!("tier-{}", heading.id)}>
            { opener(lab, (Menu::Tier(heading.tier), format!("tier-open-{}", heading.id)), name, effects) }
            <p title={metrics_tip(lab.lang())}>{ label("s-metrics", &heading.metrics) }</p>
        </div>
    }
}
