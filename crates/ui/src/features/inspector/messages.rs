//! The messages of the selected machine.

use ha_lab_sim::{Event as Told, MachineId, Status};
use ha_lab_text::{clock, duration, event, message_between};
use ha_lab_view as view;
use yew::{Html, html};

use crate::core::Lab;

/// Messages of the selected machine: on their way, and those that came and went last.
pub fn view(lab: &Lab) -> Html {
    let t = lab.lang.texts();
    let me = lab.selected;
    let now = lab.player.now();
    let other = |from: MachineId, to: MachineId| {
        if from == me {
            format!("→ {}", lab.names.name(lab.lang, to))
        } else {
            format!("← {}", lab.names.name(lab.lang, from))
        }
    };
    let concerns = |from: MachineId, to: MachineId| from == me || to == me;
    let row = |key: u64, first: String, second: String, third: String| {
        html! { <tr {key}><td class="nowrap">{ first }</td><td class="nowrap">{ second }</td><td>{ third }</td></tr> }
    };
    let flying = lab.player.flights().rev().filter(|it| concerns(it.from, it.to) && !lab.is_of_probe(it)).take(8);
    let flying = flying.map(|it| {
        let when = if it.held {
            t.never_arrives.to_owned()
        } else {
            format!("{} {}", t.arrives_in, duration(lab.lang, it.arrives.since(now)))
        };
        row(it.id, other(it.from, it.to), when, message_between(lab.lang, &it.brief, (it.from, it.to), &lab.names))
    });
    let recent = lab.player.wire().rev().take(8_000).filter_map(|told| {
        let when = clock(told.at.us());
        match told.event {
            Told::Arrived { from, to, brief, .. }
                if concerns(from, to) && !view::is_probe_message(lab.player.world(), from, to, &brief) =>
            {
                Some(row(told.order, when, other(from, to), message_between(lab.lang, &brief, (from, to), &lab.names)))
            }
            Told::Lost { from, to, .. } if concerns(from, to) => {
                Some(row(told.order, when, other(from, to), event(lab.lang, &told.event, &lab.names)))
            }
            _ => None,
        }
    });
    let down = lab.player.world().machine(me).status() == Status::Down;
    html! {
        <div data-testid="messages">
            <h2>{ t.on_the_way }</h2>
            <table class="table"><tbody>{ for flying }</tbody></table>
            <h2 class="sub">{ if down { t.never_arrived } else { t.arrived_last } }</h2>
            <table class="table"><tbody>{ for recent.take(14) }</tbody></table>
        </div>
    }
}
