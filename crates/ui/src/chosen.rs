//! The chosen event: what led to it as sentences, and its marks on the stage and on the ribbon.

use ha_lab_engine::why::{Cause, outage_began, split_brain_began};
use ha_lab_sim::MachineId;
use ha_lab_text::why::{let_go, link, why};
use ha_lab_text::{clock, unbroken};
use ha_lab_view::chosen::place;
use ha_lab_view::spacetime::Where;
use ha_lab_view::{Scale, fixed, tenths, whole};
use yew::{Html, html};

use super::app::{Ask, Msg, on};
use super::guide::terms;
use super::icons::Icon;
use super::lab::{Lab, Tab};
use super::log::Kind;
use super::parts::Button;
use super::styles::Styles;

const STYLES: &str = include_str!("../../../assets/styles/why.css");

/// What can be wished for.
#[derive(Clone, Copy)]
pub enum Wish {
    /// To read what led to it, or not any more.
    Ask,
    /// To see another event of the chain.
    Follow(u64),
    /// To read what led to this event.
    Explain(u64),
    /// To read what led to the outage that is taken apart.
    Outage,
    /// To read what led to the split brain that lasts.
    SplitBrain,
}

/// Does what was wished for.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish) {
    match wish {
        Wish::Ask => lab.asks_why = !lab.asks_why,
        Wish::Follow(order) => lab.follow(order),
        Wish::Explain(order) => {
            lab.choose(Some(order));
            (lab.asks_why, lab.tab) = (true, Tab::Log);
        }
        Wish::Outage => {
            let outage = lab.player.ledger().incidents().get(lab.shown_incident());
            if let Some(order) = outage.and_then(|outage| outage_began(&lab.player, outage)) {
                fulfil(lab, Wish::Explain(order));
            }
        }
        Wish::SplitBrain => {
            let split = lab.player.ledger().split_brain_now();
            if let Some(order) = split.and_then(|split| split_brain_began(&lab.player, &split)) {
                fulfil(lab, Wish::Explain(order));
            }
        }
    }
}

/// It stands above the log, which may have been scrolled to choose it.
#[inline(never)]
pub fn bring_into_sight() {
    let Some(tab) = super::browser::by_id("because").and_then(|it| it.closest(".tab").ok()?) else { return };
    // The row that the keyboard chose may go out of sight, and the focus must not.
    if let Ok(Some(_)) = tab.query_selector(":focus-visible") {
        super::browser::focus_in_place(tab.query_selector(".because .text").ok().flatten());
    }
    tab.set_scroll_top(0);
}

/// A way to what led to something.
#[inline(never)]
pub fn door(lab: &Lab, ask: &Ask, test: &str, wish: Wish) -> Html {
    Button { class: "text", test: test.to_owned(), text: why(lab.lang), ..Button::default() }.html(ask, Msg::Why(wish))
}

/// The event, and what led to it.
#[inline(never)]
pub fn view(lab: &Lab, ask: &Ask) -> Html {
    let Some(first) = lab.chosen.and(lab.lit.first()) else { return html! {} };
    let links = lab.lit.iter().skip(1);
    html! {
        <section class="because" id="because" aria-label={why(lab.lang)} data-testid="because">
            <p>
                { row(lab, first, None, ask) }
                { Button { class: "text", test: "why".into(), text: why(lab.lang), pressed: Some(lab.asks_why), ..Button::default() }
                    .html(ask, Msg::Why(Wish::Ask)) }
                { Button { class: "quiet icon", test: "let-go".into(), icon: Some(Icon::Cross), title: let_go(lab.lang),
                    ..Button::default() }.html(ask, Msg::Choose(None)) }
            </p>
            if lab.asks_why {
                <ol class="log">
                    { for links.map(|cause| {
                        let kind = Kind::of(&cause.event);
                        html! {
                            <li key={cause.order} class={kind.class()}>{ row(lab, cause, Some(kind.icon()), ask) }</li>
                        }
                    }) }
                </ol>
            }
        </section>
    }
}

/// A link of the chain. A click anywhere leads to it, but only its time is a button: terms cannot stand in one.
fn row(lab: &Lab, cause: &Cause, icon: Option<Icon>, ask: &Ask) -> Html {
    let (time, said) = (clock(cause.at.us()), unbroken(&link(lab.lang, cause, &lab.names)));
    let label = format!("{time} {said}");
    html! {
        <span class="led" aria-current={(lab.chosen == Some(cause.order)).then_some("true")}
            onclick={on(ask, Msg::Why(Wish::Follow(cause.order)))}>
            <button type="button" aria-label={label}><time>{ time }</time></button>
            { icon.map(|icon| icon.sized(12)) }
            <span>{ terms(lab, &said) }</span>
        </span>
    }
}

/// At its moment, its marks on the stage: frames around the machines of the chain and the ways of its messages, those of the
/// chosen event in full.
#[inline(never)]
pub fn on_stage(lab: &Lab) -> Html {
    let Some(chosen) = lab.chosen_link().filter(|link| link.at == lab.player.now()) else { return html! {} };
    let is_drawn = |machine: &MachineId| lab.plan.places.iter().any(|place| place.machine == *machine);
    let mut frames: Vec<MachineId> = Vec::new();
    let mut ways: Vec<(MachineId, MachineId)> = Vec::new();
    let here = std::iter::once(chosen).chain(lab.lit.iter());
    let marks = here.enumerate().flat_map(|(index, cause)| {
        let class = if index == 0 { "here" } else { "" };
        let place = place(&cause.event);
        let (one, other) = match place {
            Where::Lane(machine) => (Some(machine), None),
            Where::Between(a, b) => (Some(a), Some(b)),
            Where::All => (None, None),
        };
        // What befalls the whole network is marked on everybody, but not where that would hide the rest of a chain.
        let all = lab.plan.places.iter().map(|drawn| drawn.machine).filter(|_| index == 0 && place == Where::All);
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
#[inline(never)]
pub fn on_ribbon(lab: &Lab, scale: &Scale) -> Html {
    html! { <>
        <Styles css={STYLES} />
        { for lab.lit.iter().map(|cause| {
            let class = if Some(cause.order) == lab.chosen { "link chosen" } else { "link" };
            html! { <i {class} style={format!("left:{}%", fixed(scale.share(cause.at) * 100.0, 3))}></i> }
        }) }
    </> }
}
