//! "What you saw": the user's writes and reads, and who can send the next one.

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::measure::{Operation, OperationState};
use ha_lab_text::Names;
use ha_lab_text::data::Labels;
use ha_lab_text::results::status;

use super::replicas::only_copy;
use crate::stage::Tag;
use crate::stage::partition::Cuts;

/// One write or read.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryLine {
    /// When it was sent.
    pub time: String,
    /// What was asked, and by which clients if the operations come from several groups.
    pub request: String,
    /// What became of it.
    pub outcome: Tag,
}

/// Describes operations, in their order.
pub fn history(world: &World<Ha>, operations: &[Operation], labels: Labels, names: &Names) -> Vec<HistoryLine> {
    let (lang, has_groups) = (labels.lang, operations.iter().any(|operation| operation.client_group > 0));
    let line = |operation: &Operation| {
        let (only_copy, mut request) = (only_copy(world, operation), labels.request(operation.request, names));
        if has_groups {
            request = format!(
                "{request} · {}",
                names.heading(lang, world.config().layout.clients[usize::from(operation.client_group)])
            );
        }
        let ink = match operation.state {
            _ if operation.went_back_from.is_some() => "--warn",
            OperationState::Pending => "--muted",
            OperationState::Lost | OperationState::Failed => "--down",
            OperationState::Acknowledged | OperationState::Restored | OperationState::Served if only_copy.is_none() => {
                "--up"
            }
            _ => "--warn",
        };
        let outcome = Tag { text: labels.outcome(operation, only_copy, names), ink };
        HistoryLine { time: status::elapsed(lang, operation.at.us()), request, outcome }
    };
    operations.iter().map(line).collect()
}

/// Returns the client groups that get buttons: the first that runs on each side of a partition.
pub fn senders(player: &Player) -> Vec<MachineId> {
    let (world, mut found) = (player.world(), Vec::<MachineId>::new());
    let sides = Cuts::of(world).sides(world.config());
    let side = |client: &MachineId| sides.iter().position(|side| side.contains(client));
    for client in world.config().layout.clients.iter().filter(|id| world.machine(**id).process().is_some()) {
        if found.iter().all(|other| side(other) != side(client)) {
            found.push(*client);
        }
    }
    found
}
