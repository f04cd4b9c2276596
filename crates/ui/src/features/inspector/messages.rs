//! The messages of the selected machine.

use ha_lab_sim::{Event, MachineId, Status};
use ha_lab_text::families::service::tier_facts::with_repeats;
use ha_lab_text::stage::by_hand::drop_message;
use ha_lab_text::{clock, duration, event, message_between};
use ha_lab_view::inspector::log_folding::fold;
use ha_lab_view::stage::card::node::is_probe_message;
use yew::{Html, html};

use super::Msg;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;

/// Renders the selected machine's messages in flight, and those that recently arrived or were lost.
pub fn view(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let selected = lab.selected();
    let now = lab.player().now();
    let other = |from: MachineId, to: MachineId| {
        if from == selected {
            format!("→ {}", lab.names().name(lab.lang(), to))
        } else {
            format!("← {}", lab.names().name(lab.lang(), from))
        }
    };
    let is_involved = |from: MachineId, to: MachineId| from == selected || to == selected;
    let row = |key: u64, first: String, second: String, third: String| {
        html! { <tr {key}><td class="nowrap">{ first }</td><td class="nowrap">{ second }</td><td>{ third }</td></tr> }
    };
    let in_flight = lab
        .player()
        .flights()
        .rev()
        .filter(|flight| is_involved(flight.from, flight.to) && !lab.is_probe(flight))
        .take(8);
    let in_flight = in_flight.map(|flight| {
        let when = if flight.held {
            t.never_arrives.to_owned()
        } else {
            format!("{} {}", t.arrives_in, duration(lab.lang(), flight.arrives.since(now)))
        };
        let ends = (flight.from, flight.to);
        let (text, title) = (lab.lang().by_hand().drop, &drop_message(lab.lang(), &flight.brief, ends, lab.names()));
        let drop = Button { test_id: "drop-message".into(), text, title, ..Button::default() };
        html! {
            <tr key={flight.id}>
                <td class="nowrap">{ other(flight.from, flight.to) }</td>
                <td>{ message_between(lab.lang(), &flight.brief, ends, lab.names()) }{ " · " }{ when }</td>
                <td class="right">if !flight.held { { drop.html(link, Msg::DropMessage(flight.id)) } }</td>
            </tr>
        }
    });
    let recent = lab.player().recent_events().rev().take(8_000).filter(|recorded| match recorded.event {
        Event::Arrived { from, to, brief, .. } => {
            is_involved(from, to) && !is_probe_message(lab.player().world(), from, to, &brief)
        }
        Event::Lost { from, to, .. } => is_involved(from, to),
        _ => false,
    });
    let recent = fold(recent, None, 14).into_iter().filter_map(|(recorded, more)| {
        let (from, to, text) = match recorded.event {
            Event::Arrived { from, to, brief, .. } => {
                (from, to, message_between(lab.lang(), &brief, (from, to), lab.names()))
            }
            Event::Lost { from, to, .. } => (from, to, event(lab.lang(), &recorded.event, lab.names())),
            _ => return None,
        };
        let text = if more > 0 { with_repeats(lab.lang(), &text, more) } else { text };
        Some(row(recorded.order, clock(recorded.at.us()), other(from, to), text))
    });
    let down = lab.player().world().machine(selected).status() == Status::Down;
    html! {
        <div id="messages" tabindex="-1" data-testid="messages">
            <p class="fine">{ ha_lab_text::inspector::panel::texts(lab.lang()).click_message }</p>
            <h2 class="sub">{ t.on_the_way }</h2>
            <table class="table"><tbody>{ for in_flight }</tbody></table>
            <h2 class="sub">{ if down { t.never_arrived } else { t.arrived_last } }</h2>
            <table class="table"><tbody>{ for recent }</tbody></table>
        </div>
    }
}
