//! The cards of a pool's nodes, and its overload warning.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::Status;
use ha_lab_systems::ha::pool::inspect::{BackendStatus, Pressure, load};
use ha_lab_text::{pool, status};
use ha_lab_view::pool::{Slot, WorkerView, slots, workers};
use ha_lab_view::{Density, Health, simple_card, whole};
use yew::{Callback, Html, html};

use super::card::{Card, action_button};
use crate::core::{Effect, Lab};
use crate::widgets::icons::Icon;

/// Renders the cards of all nodes.
#[inline(never)]
pub fn cards(lab: &Lab, effects: &Callback<Effect>) -> Html {
    html! { <>{ for workers(lab.player().world()).iter().map(|worker| card(lab, worker, effects)) }</> }
}

/// Returns the value of `data-standing`, which the browser tests read.
fn status_id(state: BackendStatus) -> &'static str {
    match state {
        BackendStatus::In => "in",
        BackendStatus::Warming(_) => "warming",
        BackendStatus::Out => "out",
        BackendStatus::Regardless => "regardless",
        BackendStatus::Ejected(_) => "ejected",
        BackendStatus::Draining(_) => "draining",
        BackendStatus::Unknown => "unknown",
    }
}

fn card(lab: &Lab, worker: &WorkerView, effects: &Callback<Effect>) -> Html {
    let (t, machine, density) = (lab.lang().texts(), worker.machine, lab.plan().density);
    let mut text = lab.card_formatter().worker(worker);
    if !lab.details() {
        text.line = simple_card::worker_line(worker, &text);
    }
    let cells = slots(worker).map(|slot| {
        html! { <i class={match slot {
            Slot::Busy => "",
            Slot::Taken => "queued",
            Slot::Idle => "missing",
            Slot::Free => "empty",
        }}></i> }
    });
    let button = if density == Density::Chip {
        html! {}
    } else if worker.draining {
        action_button(lab, machine, ("ready", "go", t.undrain), |on| Action::Ready { on }, effects)
    } else if lab.details() {
        action_button(lab, machine, ("drain", "", t.drain), |on| Action::Drain { on }, effects)
    } else {
        html! {}
    };
    let card = Card {
        machine,
        health: worker.health,
        class: "",
        density,
        role: "worker",
        standing: Some(status_id(worker.standing)),
        text,
        has_ring: false,
        tags: html! {},
        bar: html! { <div class="bar" aria-hidden="true">{ for cells }</div> },
        button,
        // It doesn't fit beside "Restart" on a small card. The toolbar opens the same dialog.
        has_faults_button: density != Density::Chip || worker.health != Health::Down,
    };
    card.html(lab, effects)
}

/// Returns the status line of a balancer, and how close the pool is to overload.
#[inline(never)]
pub fn balancer_line(lab: &Lab) -> (String, Pressure) {
    match load(lab.player().world()) {
        Some(now) => (pool::load(lab.lang(), now), now.pressure()),
        None => (status(lab.lang(), Status::Up).to_owned(), Pressure::Calm),
    }
}

/// Renders the warning that the pool is overloaded, or close to it.
pub fn alarm(lab: &Lab) -> Html {
    let Some(now) = load(lab.player().world()) else { return html! {} };
    let class = match now.pressure() {
        Pressure::Calm => return html! {},
        Pressure::Tight => "alarm pressure",
        Pressure::Over => "alarm pressure split",
    };
    // The warning can stay for a long time, so it goes in the free space beside the last balancer if it fits.
    let last = lab.player().world().config().layout.balancers.last();
    let style = last
        .map(|id| lab.plan().rect(*id))
        .filter(|rect| !lab.env().narrow && rect.right() + 200.0 < lab.plan().width)
        .map(|rect| format!("left:{}px;top:{}px;right:auto", whole(rect.right() + 14.0), whole(rect.y - 14.0)));
    html! {
        <p {class} {style} role="status" data-testid="pressure">{ Icon::Alert.html() }{ pool::pressure(lab.lang(), now) }</p>
    }
}
