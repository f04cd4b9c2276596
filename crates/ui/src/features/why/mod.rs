//! The highlighted event: the list of its causes above the log, and their marks on the stage and the timeline.

use std::convert::Infallible;

use ha_lab_engine::why::Cause;
use ha_lab_sim::MachineId;
use ha_lab_text::why::{let_go, why};
use ha_lab_text::{clock, unbroken};
use ha_lab_view::selection::place;
use ha_lab_view::spacetime::Location;
use ha_lab_view::{Scale, fixed, tenths, whole};
use yew::{Callback, Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, Tab, Why};
use crate::widgets::button::{Button, on};
use crate::widgets::event_kind::EventKind;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

#[derive(Default)]
pub struct Causes {
    /// The event whose causes were on the page after the last render.
    rendered: Option<u64>,
}

impl Feature for Causes {
    type Msg = Infallible;

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        if matches!(event, Event::Rendered) {
            let explained = lab.highlight.chain.first().map(|cause| cause.order);
            if std::mem::replace(&mut self.rendered, explained) != explained {
                bring_into_sight();
            }
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, _: Slots) -> Option<Html> {
        lab.highlight.event?;
        match slot {
            Slot::InspectorTab(Tab::Log) => Some(view(lab, &link.effects)),
            Slot::PictureMarks => Some(on_stage(lab)),
            Slot::TimelineMarks(scale) => Some(on_timeline(lab, &scale)),
            _ => None,
        }
    }
}

const STYLES: &str = include_str!("../../../../../assets/styles/why.css");

/// It stands above the log, which may have been scrolled to choose it.
fn bring_into_sight() {
    let Some(tab) = browser::by_id("because").and_then(|it| it.closest(".tab").ok()?) else { return };
    // The row that the keyboard chose may go out of sight, and the focus must not.
    if let Ok(Some(_)) = tab.query_selector(":focus-visible") {
        browser::focus_in_place(tab.query_selector(".because .text").ok().flatten());
    }
    tab.set_scroll_top(0);
}

/// The event, and what led to it.
fn view(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let Some(first) = lab.highlight.event.and(lab.highlight.chain.first()) else { return html! {} };
    let links = lab.highlight.chain.iter().skip(1);
    html! {
        <section class="because" id="because" aria-label={why(lab.lang)} data-testid="because">
            <p>
                { row(lab, first, None, effects) }
                { Button { class: "text", test_id: "why".into(), text: why(lab.lang), pressed: Some(lab.highlight.expanded), ..Button::default() }
                    .html(effects, Effect::Why(Why::Toggle)) }
                { Button { class: "quiet icon", test_id: "let-go".into(), icon: Some(Icon::Cross), title: let_go(lab.lang),
                    ..Button::default() }.html(effects, Effect::Highlight(None)) }
            </p>
            if lab.highlight.expanded {
                <ol class="log">
                    { for links.map(|cause| {
                        let kind = EventKind::of(&cause.event);
                        html! {
                            <li key={cause.order} class={kind.class()}>{ row(lab, cause, Some(kind.icon()), effects) }</li>
                        }
                    }) }
                </ol>
            }
        </section>
    }
}

/// A link of the chain. A click anywhere leads to it, but only its time is a button: terms cannot stand in one.
fn row(lab: &Lab, cause: &Cause, icon: Option<Icon>, effects: &Callback<Effect>) -> Html {
    let (time, said) = (clock(cause.at.us()), unbroken(&ha_lab_text::why::link(lab.lang, cause, &lab.names)));
    let label = format!("{time} {said}");
    html! {
        <span class="led" aria-current={(lab.highlight.event == Some(cause.order)).then_some("true")}
            onclick={on(effects, Effect::Why(Why::Follow(cause.order)))}>
            <button type="button" aria-label={label}><time>{ time }</time></button>
            { icon.map(|icon| icon.sized(12)) }
            <span>{ terms(lab, &said) }</span>
        </span>
    }
}

/// At its moment, its marks on the stage: frames around the machines of the chain and the ways of its messages, those of the
/// chosen event in full.
fn on_stage(lab: &Lab) -> Html {
    let Some(chosen) = lab.highlight.current().filter(|link| link.at == lab.player.now()) else { return html! {} };
    let is_drawn = |machine: &MachineId| lab.plan.places.iter().any(|place| place.machine == *machine);
    let mut frames: Vec<MachineId> = Vec::new();
    let mut ways: Vec<(MachineId, MachineId)> = Vec::new();
    let here = std::iter::once(chosen).chain(lab.highlight.chain.iter());
    let marks = here.enumerate().flat_map(|(index, cause)| {
        let class = if index == 0 { "here" } else { "" };
        let place = place(&cause.event);
        let (one, other) = match place {
            Location::Lane(machine) => (Some(machine), None),
            Location::Between(a, b) => (Some(a), Some(b)),
            Location::All => (None, None),
        };
        // What befalls the whole network is marked on everybody, but not where that would hide the rest of a chain.
        let all = lab.plan.places.iter().map(|drawn| drawn.machine).filter(|_| index == 0 && place == Location::All);
        let (one, other) = (one.filter(is_drawn), other.filter(is_drawn));
        let way = one.zip(other).filter(|(a, b)| !ways.contains(&(*a, *b)) && !ways.contains(&(*b, *a)));
        ways.extend(way);
        let way = way.map(|(from, to)| html! { <path {class} d={lab.plan.route(from, to).0.d} /> });
        let new = one.into_iter().chain(other).chain(all).filter(|machine| {
            let is_new = !frames.contains(machine);
            frames.extend(is_new.then_some(*machine));
            is_new
        });
        let boxes = new.map(|machine| {
            let rect = lab.plan.rect(machine);
            let [x, y] = [rect.x, rect.y].map(|edge| tenths(edge - 7.0).to_string());
            let [w, h] = [rect.w, rect.h].map(|side| tenths(side + 14.0).to_string());
            html! { <rect {class} {x} {y} width={w} height={h} rx="14" data-machine={machine.number().to_string()} /> }
        });
        way.into_iter().chain(boxes).collect::<Vec<_>>()
    });
    let size = format!("0 0 {} {}", whole(lab.plan.width), whole(lab.plan.height));
    html! { <svg class="chosen" viewBox={size} data-testid="chosen" aria-hidden="true">{ for marks }</svg> }
}

/// The chain on the ribbon: a dot for each link. The ribbon is there beside the stage and beside the diagram, so it brings the
/// style of all marks along.
fn on_timeline(lab: &Lab, scale: &Scale) -> Html {
    html! { <>
        <Styles css={STYLES} />
        { for lab.highlight.chain.iter().map(|cause| {
            let class = if Some(cause.order) == lab.highlight.event { "link chosen" } else { "link" };
            html! { <i {class} style={format!("left:{}%", fixed(scale.share(cause.at) * 100.0, 3))}></i> }
        }) }
    </> }
}
