//! The cards of a pool's nodes, and its overload warning.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::Status;
use ha_lab_systems::ha::pool::inspect::{BackendStatus, Pressure, load};
use ha_lab_text::{pool, status};
use ha_lab_view::pool::{Slot, WorkerView, slots, workers};
use ha_lab_view::{CardText, Density, Health, whole};
use yew::{Callback, Html, html};

use super::picture::{badge, flags};
use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Renders the cards of all nodes.
pub fn cards(lab: &Lab, effects: &Callback<Effect>) -> Html {
    html! { <>{ for workers(lab.player.world()).iter().map(|worker| card(lab, worker, effects)) }</> }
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
    let t = lab.lang.texts();
    let machine = worker.machine;
    let number = machine.number();
    let name = lab.names.heading(lab.lang, machine);
    let CardText { badge: role_badge, line, ends: [busy, waiting], flags: card_flags } =
        lab.card_formatter().worker(worker);
    let density = lab.plan.density;
    let selected = lab.selected == machine;
    let classes = class_list(&[
        ("box node", true),
        (role_badge.tone.word(), true),
        ("selected", selected),
        ("compact", density == Density::Compact),
        ("chipped", density == Density::Chip),
    ]);
    let target = Target::of(&lab.player.world().config().layout, machine);
    let cells = slots(worker).map(|slot| {
        html! { <i class={match slot {
            Slot::Busy => "",
            Slot::Taken => "queued",
            Slot::Idle => "missing",
            Slot::Free => "empty",
        }}></i> }
    });
    let button = |test_id: String, class: &'static str, text: &'static str, action: Action| {
        Button { test_id, class, text, title: &format!("{text}: {name}"), ..Button::default() }
            .html(effects, Effect::Act(action))
    };
    let kill = if worker.health == Health::Down {
        button(format!("restart-{number}"), "go", t.restart_node, Action::Restart { on: target })
    } else {
        button(format!("kill-{number}"), "kill", t.kill, Action::MachineCrash { on: target })
    };
    let drain = if worker.draining {
        button(format!("ready-{number}"), "go", t.undrain, Action::Ready { on: target })
    } else {
        button(format!("drain-{number}"), "", t.drain, Action::Drain { on: target })
    };
    let small = density == Density::Chip;
    let more = format!("{}: {name}", t.more_about);
    let load = format!(
        "{} · {}",
        pool::busy(lab.lang, worker.busy, worker.servers),
        pool::waiting(lab.lang, worker.queued, worker.queue)
    );
    html! {
        <article class={classes} style={position_style(lab.plan.rect(machine))} key={format!("m{machine:?}")}
            data-testid={format!("node-{number}")} data-role="worker" data-state={worker.health.word()}
            data-standing={status_id(worker.standing)} aria-label={format!("{name}: {}", role_badge.word)}
            onclick={on(effects, Effect::Select(machine))}>
            <div class="top">
                <button type="button" class="name" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                    title={format!("{}: {name}", t.node)}
                    onclick={on(effects, Effect::Select(machine))}><span>{ name.clone() }</span></button>
                { badge(role_badge, 12) }
            </div>
            <p class="line">{ line }</p>
            <div class="bar" aria-hidden="true">{ for cells }</div>
            <div class="ends" title={load}><span>{ busy }</span><span>{ waiting }</span></div>
            <div class="acts">
                { kill }
                if !small { { drain } }
                // The menu doesn't fit beside "restart" on a small card. The toolbar opens the same dialog.
                if !small || worker.health != Health::Down {
                    { Button { class: "menu", icon: Some(Icon::More), title: &more, ..Button::default() }
                        .html(effects, Effect::Open(Dialog::Faults(machine))) }
                }
            </div>
            { flags(card_flags) }
        </article>
    }
}

/// Returns the status line of a balancer, and how close the pool is to overload.
pub fn balancer_line(lab: &Lab) -> (String, Pressure) {
    match load(lab.player.world()) {
        Some(now) => (pool::load(lab.lang, now), now.pressure()),
        None => (status(lab.lang, Status::Up).to_owned(), Pressure::Calm),
    }
}

/// Renders the warning that the pool is overloaded, or close to it.
pub fn alarm(lab: &Lab) -> Html {
    let Some(now) = load(lab.player.world()) else { return html! {} };
    let class = match now.pressure() {
        Pressure::Calm => return html! {},
        Pressure::Tight => "alarm pressure",
        Pressure::Over => "alarm pressure split",
    };
    // The warning can stay for a long time, so it goes in the free space beside the last balancer if it fits.
    let last = lab.player.world().config().layout.balancers.last();
    let style = last
        .map(|id| lab.plan.rect(*id))
        .filter(|rect| !lab.env.narrow && rect.right() + 200.0 < lab.plan.width)
        .map(|rect| format!("left:{}px;top:{}px;right:auto", whole(rect.right() + 14.0), whole(rect.y - 14.0)));
    html! {
        <p {class} {style} role="status" data-testid="pressure">{ Icon::Alert.html() }{ pool::pressure(lab.lang, now) }</p>
    }
}
