//! Write and Read: for each side of a partition, and in a node's menu.

use ha_lab_engine::explain::can_communicate;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_systems::ha::own_value::MAX_LABEL_CHARS;
use ha_lab_text::data::{Labels, texts};
use ha_lab_view::data::{is_following, senders, waits_for_standby};
use ha_lab_view::families::{DataButton, data_buttons};
use yew::{Html, InputEvent, KeyboardEvent, html};

use super::Msg;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::form::input_value;

/// Whether the master acknowledges a write before a standby has it.
fn is_asynchronous(lab: &Lab) -> bool {
    let config = lab.player().world().config();
    config.nodes.replication.mode == ReplicationMode::Async
        && config.layout.data.len() > 1
        && !(config.is_scripted() && ha_lab_view::data::waits_for_standby(lab.player().world()))
}

/// Returns the messages that write and read from a client group.
fn requests(lab: &Lab, client: MachineId, node: Option<MachineId>, value: &str) -> [Msg; 2] {
    let target = |machine| Target::of(lab.player().run().layout(), machine);
    let (from, on) = (Some(target(client)).filter(|from| *from != Target::ClientGroup(0)), node.map(target));
    let delayed = lab.delays_writes() && is_asynchronous(lab);
    let write = Action::Write { value: value.trim().to_owned(), from, on, delayed };
    [write, Action::Read { from, on }].map(Msg::Send)
}

/// Renders the field for the value of the next write. Enter sends `write`.
fn field(lab: &Lab, value: &str, write: Msg, link: &Link<Msg>) -> Html {
    let (t, on_input, on_enter) = (texts(lab.lang()), link.messages.clone(), link.messages.clone());
    let oninput = move |event: InputEvent| on_input.emit(Msg::Value(input_value(&event)));
    let onkeydown = move |event: KeyboardEvent| {
        // An input method uses Enter to confirm its text.
        if event.key() == "Enter" && !event.is_composing() {
            on_enter.emit(write.clone());
        }
    };
    html! {
        <input type="text" data-testid="data-value" autocomplete="off" maxlength={MAX_LABEL_CHARS.to_string()} value={value.to_owned()}
            placeholder={t.value} aria-label={t.value} title={t.value_explain} {oninput} {onkeydown} />
    }
}

pub fn view(lab: &Lab, value: &str, link: &Link<Msg>) -> Html {
    let (t, senders) = (texts(lab.lang()), senders(lab.player()));
    let written = lab.player().metrics_recorder().operations().iter().filter(|it| !it.request.is_read).count();
    let labels = Labels::of(lab.player().scenario(), lab.lang());
    let next_value =
        if value.trim().is_empty() { (written + 1).to_string() } else { lab.names().verbatim(value.trim()) };
    let (text, read_text) = (&labels.write(&next_value, lab.names()), &labels.read(lab.names()));
    let side = |(side, client): (usize, &MachineId)| {
        let ([write, read], name) = (requests(lab, *client, None, value), lab.names().heading(lab.lang(), *client));
        html! {
            <div role="group" aria-label={name.clone()}>
                if senders.len() > 1 { <span>{ name }</span> }
                if side == 0 { { field(lab, value, write.clone(), link) } }
                { Button { test_id: format!("write-{side}"), class: "primary", text, ..Button::default() }.html(&link.messages, write) }
                { Button { test_id: format!("read-{side}"), text: read_text, ..Button::default() }.html(&link.messages, read) }
            </div>
        }
    };
    let switch = |id: &'static str, text: &'static str, title: Option<&'static str>, checked: bool, msg: Msg| {
        html! {
            <label {title}><input type="checkbox" data-testid={id} {checked} onclick={on(link, msg)} />{ text }</label>
        }
    };
    let disabled = lab.pace().playing || !is_following(lab.player());
    let next = Button { test_id: "data-next".into(), text: t.next_step, disabled, ..Button::default() };
    html! {
        <div class="data-buttons">
            <>{ for senders.iter().enumerate().map(side) }</>
            if lab.is_stepwise() { { next.html(&link.effects, Effect::TogglePlay) } }
            { switch("data-stepwise", t.stepwise, None, lab.is_stepwise(), Msg::Stepwise) }
            if is_asynchronous(lab) {
                { switch("data-delay", t.delay, Some(t.delay_explain), lab.delays_writes(), Msg::Delay) }
            } else if waits_for_standby(lab.player().world()) {
                <p>{ t.waits }</p>
            }
        </div>
    }
}

/// Renders the buttons of a system in which any node takes writes.
pub fn by_node(lab: &Lab, value: &str, link: &Link<Msg>) -> Html {
    let rows = data_buttons(lab.player(), value.trim(), lab.names(), lab.lang());
    let button = |DataButton { id, label, action }: &DataButton| {
        let class = if matches!(action, Action::Write { .. }) { "primary" } else { "" };
        Button { test_id: id.clone(), class, text: label, ..Button::default() }
            .html(&link.messages, Msg::Send(action.clone()))
    };
    let first = rows.iter().flatten().next().map(|first| field(lab, value, Msg::Send(first.action.clone()), link));
    html! {
        <div class="data-buttons">
            <div class="data-value">{ first }</div>
            <>{ for rows.iter().map(|row| html! { <div>{ for row.iter().map(button) }</div> }) }</>
        </div>
    }
}

/// Renders a data node's menu items. Their requests come from clients that can reach it, if there are any.
pub fn for_node(lab: &Lab, node: MachineId, value: &str, link: &Link<Msg>) -> Option<Html> {
    lab.player().run().layout().data_index(node).filter(|_| lab.player().run().shape().has_log())?;
    let (t, senders) = (texts(lab.lang()), senders(lab.player()));
    let client =
        senders.iter().find(|client| can_communicate(lab.player().world(), **client, node)).or(senders.first())?;
    let [write, read] = requests(lab, *client, Some(node), value);
    let item = |id: &str, text, msg| {
        let text = &lab.names().with_variable(lab.lang(), text);
        Button { test_id: id.into(), text, ..Button::default() }.html(&link.messages, msg)
    };
    Some(html! { <>{ item("menu-read", t.read_here, read) }{ item("menu-write", t.write_here, write) }</> })
}
