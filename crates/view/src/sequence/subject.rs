//! The subject that shows a harm.

use ha_lab_engine::causes::Harm;
use ha_lab_engine::player::Player;
use ha_lab_engine::sequence::{Promotion, Subject};
use ha_lab_systems::measure::{Operation, OperationState};

/// Returns the subject of a harm's figure, or `None` if it has no sequence, like an overload.
pub fn of_harm(player: &Player, harm: &Harm) -> Option<Subject> {
    let operations = player.metrics_recorder().operations();
    let index = |wanted: &Operation| operations.iter().rposition(|operation| operation.request == wanted.request);
    let promotions = Promotion::all(player);
    // The manager's own election matters only if nothing else has changed its role.
    let last_promotion = |from, until| {
        let mut during = promotions.iter().filter(|it| (from..=until).contains(&it.record.at));
        let of_manager = |it: &&Promotion| player.run().layout().members.contains(&it.machine);
        during.clone().rfind(|it| !of_manager(it)).or(during.next_back()).copied().map(Subject::Failover)
    };
    match harm {
        Harm::StaleRead(read) => index(read).map(Subject::Operations),
        Harm::StaleReads(..) => None,
        Harm::SplitBrain(split) => Some(Subject::of_split_brain(player, *split)),
        Harm::LostWrites(_, Some(split)) => Some(Subject::SplitBrain(*split)),
        Harm::LostWrites(loss, None) => match harm.own_write(player).and_then(index) {
            // The read that shows the loss belongs to it.
            Some(write) => {
                let reads = operations[write + 1..].iter().take_while(|operation| operation.request.is_read);
                let stale = reads.clone().position(|read| read.state == OperationState::Stale && read.at >= loss.from);
                Some(Subject::Operations(stale.map_or(write, |offset| write + 1 + offset)))
            }
            None => last_promotion(loss.from, loss.until),
        },
        // An incident ends when its last failed request is sent, which may be just before the promotion.
        Harm::Outage(incident) => {
            last_promotion(incident.started, incident.until.after(player.scenario().clients.timeout_us))
        }
    }
}
