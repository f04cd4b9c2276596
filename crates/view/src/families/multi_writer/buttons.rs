//! The buttons that write and read on each node, and the one that splits the network.

use ha_lab_engine::explain::can_communicate;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_text::families::multi_writer::stage::{self as say, Button};
use ha_lab_text::{Lang, Names};

use crate::families::DataButton;

/// Returns the rows of buttons. `value` is what the user has typed for the next write.
pub(super) fn buttons(player: &Player, value: &str, names: &Names, lang: Lang) -> Vec<Vec<DataButton>> {
    let (world, layout) = (player.world(), player.run().layout());
    let target = |machine: MachineId| Target::of(layout, machine);
    let of_node = |button: Button, node: MachineId| {
        // A node's own clients come first, so that the two sides of a split have different ones.
        let mut clients = layout.clients.iter().cycle().skip(node.index()).take(layout.clients.len());
        let client = clients
            .find(|client| world.machine(**client).process().is_some() && can_communicate(world, **client, node));
        let (from, on, value) = (client.map(|client| target(*client)), Some(target(node)), value.to_owned());
        let action = match button {
            Button::Write => Action::Write { value, from, on, delayed: false },
            Button::Add => Action::Add { value: if value.is_empty() { "1".into() } else { value }, from, on },
            Button::Insert => Action::Insert { from, on },
            Button::Read => Action::Read { from, on },
            Button::Skip => Action::Skip { on: target(node) },
        };
        let id = format!("{button:?}-on-{}", node.index()).to_lowercase();
        DataButton { id, label: say::button(lang, button, &names.name(lang, node)), action }
    };
    let rows = [Button::Write, Button::Add, Button::Insert, Button::Read, Button::Skip].into_iter().map(|button| {
        let row = layout.data.iter().map(|node| of_node(button, *node));
        let is_offered = |it: &DataButton| match &it.action {
            Action::Add { .. } => player.can(&Action::Add { value: String::new(), from: None, on: None }).is_ok(),
            action => player.can(action).is_ok(),
        };
        row.filter(is_offered).collect::<Vec<_>>()
    });
    rows.chain([vec![split(player, lang)]]).filter(|row| !row.is_empty()).collect()
}

/// Returns the button that heals the network, or else cuts the last half of the nodes off with their own clients.
fn split(player: &Player, lang: Lang) -> DataButton {
    let layout = player.run().layout();
    let (is_split, first) = (player.can(&Action::Heal).is_ok(), layout.data.len().div_ceil(2));
    let clients =
        layout.clients.iter().enumerate().filter(|(index, _)| index % layout.data.len() >= first || *index == 1);
    let far =
        layout.data[first..].iter().chain(clients.map(|(_, client)| client).filter(|_| layout.fronts().is_empty()));
    let far: Vec<Target> = far.map(|machine| Target::of(layout, *machine)).collect();
    let action = if is_split { Action::Heal } else { Action::Partition { groups: vec![vec![Target::Node(0)], far] } };
    DataButton { id: "split-nodes".into(), label: say::split(lang, is_split).into(), action }
}
