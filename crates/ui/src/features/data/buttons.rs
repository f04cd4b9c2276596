//! Write and Read: for each side of a partition, and in a node's menu.

use ha_lab_engine::explain::can_communicate;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_text::data::{Labels, texts};
use ha_lab_view::data::{is_following, senders, waits_for_standby};
use yew::{Html, html};

use super::Msg;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::{Button, on};

/// Whether the master acknowledges a write before a standby has it.
fn is_asynchronous(lab: &Lab) -> bool {
    let config = lab.player().world().config();
    config.nodes.replication.mode == ReplicationMode::Async
        && config.layout.data.len() > 1
        && !(config.is_scripted() && ha_lab_view::data::waits_for_standby(lab.player().world()))
}

/// Returns the effects that write and read from a client group.
fn effects(lab: &Lab, client: MachineId, node: Option<MachineId>, delays: bool) -> [Effect; 2] {
    let target = |machine| Target::of(lab.player().run().layout(), machine);
    let (from, on) = (Some(target(client)).filter(|from| *from != Target::Site(0)), node.map(target));
    [Action::Write { from, on, delayed: delays && is_asynchronous(lab) }, Action::Read { from, on }].map(Effect::Act)
}

pub fn view(lab: &Lab, delays: bool, link: &Link<Msg>) -> Html {
    let (t, senders) = (texts(lab.lang()), senders(lab.player()));
    let written = lab.player().metrics_recorder().operations().iter().filter(|it| !it.request.is_read).count();
    let labels = Labels::of(lab.player().scenario(), lab.lang());
    let (text, read_text) = (&labels.write(written + 1), &labels.read());
    let side = |(side, client): (usize, &MachineId)| {
        let ([write, read], name) = (effects(lab, *client, None, delays), lab.names().heading(lab.lang(), *client));
        html! {
            <div role="group" aria-label={name.clone()}>
                if senders.len() > 1 { <span>{ name }</span> }
                { Button { test_id: format!("write-{side}"), class: "primary", text, ..Button::default() }.html(&link.effects, write) }
                { Button { test_id: format!("read-{side}"), text: read_text, ..Button::default() }.html(&link.effects, read) }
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
                { switch("data-delay", t.delay, Some(t.delay_explain), delays, Msg::Delay) }
            } else if waits_for_standby(lab.player().world()) {
                <p>{ t.waits }</p>
            }
        </div>
    }
}

/// Renders a data node's menu items. Their requests come from clients that can reach it, if there are any.
pub fn for_node(lab: &Lab, node: MachineId, delays: bool, link: &Link<Msg>) -> Option<Html> {
    lab.player().run().layout().data_index(node)?;
    let (t, senders) = (texts(lab.lang()), senders(lab.player()));
    let client =
        senders.iter().find(|client| can_communicate(lab.player().world(), **client, node)).or(senders.first())?;
    let [write, read] = effects(lab, *client, Some(node), delays);
    let item =
        |id: &str, text, effect| Button { test_id: id.into(), text, ..Button::default() }.html(&link.effects, effect);
    Some(html! { <>{ item("menu-read", t.read_here, read) }{ item("menu-write", t.write_here, write) }</> })
}
