//! The card of a master, a standby or an ensemble member that holds data.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::MachineId;
use ha_lab_text::text;
use ha_lab_view as view;
use ha_lab_view::simple_card::SimpleCard;
use ha_lab_view::{Cell, Density, Health, NodeView};
use yew::{Callback, Html, html};

use super::card::{Card, action_button, ballots, timer_bar};
use crate::core::{Effect, Lab};

/// Renders the newest entries of a node's log, aligned with those of the other nodes.
#[inline(never)]
fn log_bar(node: &NodeView, window: &[u32]) -> Html {
    let cells = view::cells(window, node.log).map(|cell| {
        html! { <i class={match cell {
            Cell::Committed => "",
            Cell::Pending => "pending",
            Cell::Diverged => "diverged",
            Cell::Missing => "missing",
            Cell::Empty => "empty",
        }}></i> }
    });
    html! { <div class="bar" aria-hidden="true">{ for cells }</div> }
}

/// Renders the button that freezes or thaws a running machine.
#[inline(never)]
pub fn freeze_button(lab: &Lab, machine: MachineId, health: Health, effects: &Callback<Effect>) -> Html {
    match health {
        Health::Down | Health::Starting => html! {},
        Health::Frozen => {
            action_button(lab, machine, ("thaw", "go", text!(lab.lang(), thaw)), |on| Action::Thaw { on }, effects)
        }
        Health::Up => {
            action_button(lab, machine, ("freeze", "", text!(lab.lang(), freeze)), |on| Action::Freeze { on }, effects)
        }
    }
}

/// Renders the card. `window` holds the log entries to show, if the cards show logs.
pub fn card(lab: &Lab, node: &NodeView, window: Option<&[u32]>, effects: &Callback<Effect>) -> Html {
    let (machine, density) = (node.machine, lab.plan().density);
    let mut text = lab.card_formatter().node(node);
    let simple = SimpleCard::of(lab.player(), node, lab.lang(), lab.names());
    let bar = match (simple.ballots, window) {
        // A lesson that is about the logs needs them during an election too.
        (Some(votes), _) if !lab.shows_logs() => ballots(votes),
        (_, Some(window)) => log_bar(node, window),
        (_, None) if simple.has_timer && !lab.details() => timer_bar(lab, machine),
        (_, None) => html! { <div class="bar"></div> },
    };
    if !lab.details() {
        text.line = simple.line;
    }
    let has_freeze = lab.env().loaded && density != Density::Chip && (lab.details() || node.health == Health::Frozen);
    let card = Card {
        machine,
        health: node.health,
        class: if simple.is_overdue { "uneasy" } else { "" },
        density,
        role: node.role_word(),
        standing: None,
        text,
        has_ring: true,
        tags: html! {},
        bar,
        button: if has_freeze {
            freeze_button(lab, machine, node.health, effects)
        } else {
            html! {}
        },
        has_faults_button: true,
    };
    card.html(lab, effects)
}
