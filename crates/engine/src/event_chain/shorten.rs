//! Shortens a chain to its decisions, timeouts, the messages behind them and the root cause. Routine message delivery
//! and disk writes are omitted.

use ha_lab_sim::{Event, SimTime};
use ha_lab_systems::ha::manager::{registry, zab};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{FencedBy, Note};
use ha_lab_systems::ha::sentinel;
use ha_lab_systems::sort;

use super::{Cause, CauseKind, limits};

/// Returns how uninformative a link is. Links with the highest score are dropped first.
fn noise(cause: &Cause) -> u8 {
    if matches!(
        cause.how,
        CauseKind::Missing { .. } | CauseKind::Fault | CauseKind::ByHand | CauseKind::Request | CauseKind::Start
    ) {
        return 0;
    }
    match &cause.event {
        Event::Note { note, .. } => note_noise(note),
        Event::Arrived { brief, .. } => match brief.kind {
            Kind::VoteGranted if !brief.is_pre_vote() => 2,
            Kind::Handover
            | Kind::Promote
            | Kind::ReplicaOf
            | Kind::MasterDown
            | Kind::Designate
            | Kind::FenceReply => 2,
            Kind::Notification | Kind::Failed | Kind::NotMaster | Kind::LeaseGone => 3,
            _ => MAX_NOISE,
        },
        Event::Lost { .. } | Event::Closed { .. } => 2,
        Event::Machine { .. } => 3,
        Event::Fault { .. } => 1,
        _ => MAX_NOISE,
    }
}

/// The score at which a link is dropped even if there is room for it.
const MAX_NOISE: u8 = 5;

fn note_noise(note: &Note) -> u8 {
    match note {
        Note::BecameMaster { .. }
        | Note::Decided { .. }
        | Note::OperatorActs { .. }
        | Note::SteppedDown { .. }
        | Note::SwitchoverBegan { .. }
        | Note::Registry(registry::Note::Assigned { .. } | registry::Note::HandedOver { .. })
        | Note::Sentinel(sentinel::Note::Elected { .. } | sentinel::Note::ObjectivelyDown { .. }) => 1,
        Note::Fenced { by: FencedBy::Nothing | FencedBy::Epoch | FencedBy::Handover | FencedBy::SameNode, .. }
        | Note::Voted { .. }
        | Note::Promoting { .. }
        | Note::InSyncSet { .. }
        | Note::CaughtUp { .. } => MAX_NOISE,
        Note::Canvassing { .. } | Note::Fenced { .. } | Note::Health { .. } | Note::Zab(zab::Note::Elected { .. }) => 2,
        Note::Raft(_) | Note::PaperRaft(_) | Note::Zab(_) | Note::Registry(_) | Note::Sentinel(_) => 4,
        _ => 3,
    }
}

/// Returns the most informative links, latest first.
pub(super) fn shorten(mut links: Vec<Cause>) -> Vec<Cause> {
    let (Some(start), Some(end)) = (links.first().copied(), links.last().copied()) else { return links };
    sort::by_key(&mut links, |link| std::cmp::Reverse(link.order));
    links.dedup_by_key(|link| link.order);
    let is_end = |link: &Cause| link.order == start.order || link.order == end.order;
    // A machine's status change adds nothing to a fault at the same time.
    let fault_times: Vec<SimTime> =
        links.iter().filter(|link| matches!(link.event, Event::Fault { .. })).map(|link| link.at).collect();
    links.retain(|link| {
        let is_redundant = matches!(link.event, Event::Machine { .. }) && fault_times.contains(&link.at);
        is_end(link) || !is_redundant && noise(link) < MAX_NOISE
    });
    while links.len() > limits::LINKS {
        let noisiest = links.iter().enumerate().filter(|(_, link)| !is_end(link)).max_by_key(|(_, link)| noise(link));
        let Some((index, _)) = noisiest else { break };
        links.remove(index);
    }
    links
}
