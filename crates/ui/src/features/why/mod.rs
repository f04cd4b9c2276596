//! "Why?": the explanation of a harm, and the causes of the highlighted event, in the log, on the stage and on the timeline.

mod answer;
mod answer_view;
mod figure;
#[cfg(test)]
mod page_tests;

use std::convert::Infallible;

use ha_lab_engine::event_chain::Cause;
use ha_lab_sim::MachineId;
use ha_lab_text::analysis::why::{let_go, why};
use ha_lab_text::{clock, unbroken};
use ha_lab_view::drawing::fixed::{fixed, tenths, whole};
use ha_lab_view::inspector::selection::place;
use ha_lab_view::inspector::spacetime::Location;
use ha_lab_view::timeline::scale::Scale;
use yew::{Callback, Html, html};

pub use self::answer::AnswerPanel;
use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, Why};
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
        match event {
            Event::HighlightChosen(event) => lab.set_highlight(*event),
            Event::WhyAsked(why) => lab.ask_why(*why),
            Event::Frame { .. } => lab.complete_highlight(),
            Event::Rendered => {
                let explained = lab.highlight().chain.first().map(|cause| cause.order);
                if std::mem::replace(&mut self.rendered, explained) != explained {
                    scroll_into_view();
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, _: Slots) -> Option<Html> {
        lab.highlight().event?;
        match slot {
            Slot::Causes => Some(view(lab, &link.effects)),
            Slot::PictureMarks => Some(on_stage(lab)),
            Slot::TimelineMarks(scale) => Some(on_timeline(lab, scale)),
            _ => None,
        }
    }
}

const STYLES: &str = include_str!("../../../../../assets/styles/why.css");

/// Scrolls to the causes. They are above the log, which the user may have scrolled to pick the event.
fn scroll_into_view() {
    let Some(tab) = browser::by_id("because").and_then(|element| element.closest(".tab").ok()?) else { return };
    // The focused row may scroll out of view, and the keyboard focus must stay visible.
    if let Ok(Some(_)) = tab.query_selector(":focus-visible") {
        browser::focus_in_place(tab.query_selector(".because .text").ok().flatten());
    }
    tab.set_scroll_top(0);
}

/// Renders the highlighted event and its causes.
fn view(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let Some(first) = lab.highlight().event.and(lab.highlight().chain.first()) else { return html! {} };
    let causes = lab.highlight().chain.iter().skip(1);
    html! {
        <section class="because" id="because" aria-label={why(lab.lang())} data-testid="because">
            <p>
                { row(lab, first, None, effects) }
                { Button { class: "text", test_id: "why".into(), text: why(lab.lang()), pressed: Some(lab.highlight().expanded),
                    ..Button::default() }.html(effects, Effect::Why(Why::Toggle)) }
                { Button { class: "quiet icon", test_id: "let-go".into(), icon: Some(Icon::Cross), title: let_go(lab.lang()),
                    ..Button::default() }.html(effects, Effect::Highlight(None)) }
            </p>
            if lab.highlight().expanded {
                <ol class="log">
                    { for causes.map(|cause| {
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

/// Renders one cause. The whole row is clickable, but only the time is a `<button>`, because a button can't contain term links.
fn row(lab: &Lab, cause: &Cause, icon: Option<Icon>, effects: &Callback<Effect>) -> Html {
    let (time, text) =
        (clock(cause.at.us()), unbroken(&ha_lab_text::analysis::why::link(lab.lang(), cause, lab.names())));
    let label = format!("{time} {text}");
    html! {
        <span class="led" aria-current={(lab.highlight().event == Some(cause.order)).then_some("true")}
            onclick={on(effects, Effect::Why(Why::Follow(cause.order)))}>
            <button type="button" aria-label={label}><time>{ time }</time></button>
            { icon.map(|icon| icon.sized(12)) }
            <span>{ terms(lab, &text) }</span>
        </span>
    }
}

/// Outlines the machines and message routes of the chain, while the playhead is at the highlighted event. The event's own are
/// emphasized.
fn on_stage(lab: &Lab) -> Html {
    let Some(highlighted) = lab.highlight().current().filter(|link| link.at == lab.player().now()) else {
        return html! {};
    };
    let is_drawn = |machine: &MachineId| lab.plan().places.iter().any(|place| place.machine == *machine);
    let mut outlined: Vec<MachineId> = Vec::new();
    let mut routes: Vec<(MachineId, MachineId)> = Vec::new();
    let chain = std::iter::once(highlighted).chain(lab.highlight().chain.iter());
    let marks = chain.enumerate().flat_map(|(index, cause)| {
        let class = if index == 0 { "here" } else { "" };
        let place = place(&cause.event);
        let (one, other) = match place {
            Location::Lane(machine) => (Some(machine), None),
            Location::Between(a, b) => (Some(a), Some(b)),
            Location::All => (None, None),
        };
        // A network-wide event marks every machine, but only if it is the highlighted one. Otherwise it would hide the rest of the
        // chain.
        let all = lab.plan().places.iter().map(|drawn| drawn.machine).filter(|_| index == 0 && place == Location::All);
        let (one, other) = (one.filter(is_drawn), other.filter(is_drawn));
        let route = one.zip(other).filter(|(a, b)| !routes.contains(&(*a, *b)) && !routes.contains(&(*b, *a)));
        routes.extend(route);
        let route = route.map(|(from, to)| html! { <path {class} d={lab.plan().route(from, to).0.d} /> });
        let new = one.into_iter().chain(other).chain(all).filter(|machine| {
            let is_new = !outlined.contains(machine);
            outlined.extend(is_new.then_some(*machine));
            is_new
        });
        let boxes = new.map(|machine| {
            let rect = lab.plan().rect(machine);
            let [x, y] = [rect.x, rect.y].map(|edge| tenths(edge - 7.0).to_string());
            let [w, h] = [rect.w, rect.h].map(|side| tenths(side + 14.0).to_string());
            html! { <rect {class} {x} {y} width={w} height={h} rx="14" data-machine={machine.number().to_string()} /> }
        });
        route.into_iter().chain(boxes).collect::<Vec<_>>()
    });
    let size = format!("0 0 {} {}", whole(lab.plan().width), whole(lab.plan().height));
    html! { <svg class="chosen" viewBox={size} data-testid="chosen" aria-hidden="true">{ for marks }</svg> }
}

/// Renders a dot on the timeline for each cause. This also mounts the feature's style sheet, because the timeline is shown with both
/// the stage and the space-time diagram.
fn on_timeline(lab: &Lab, scale: Scale) -> Html {
    html! { <>
        <Styles css={STYLES} />
        { for lab.highlight().chain.iter().map(|cause| {
            let class = if Some(cause.order) == lab.highlight().event { "link chosen" } else { "link" };
            html! { <i {class} style={format!("left:{}%", fixed(scale.share(cause.at) * 100.0, 3))}></i> }
        }) }
    </> }
}
