//! Log messages for the notes that processes write to the trace. Each says what happened and why.
//!
//! [`note`] matches every variant, so a new note doesn't compile until it has a text. In the submodules, `who` is the name of
//! the machine that wrote the note, and `at` is a log index.

mod election;
mod promotion;
mod replication;
mod requests;
mod storage;

use election::Tally;
pub use election::refusal;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::note::Note;

use super::{Lang, Names, Terminology, agent, ensemble, pool, registry, sentinel};

/// Returns the log message for a note that `machine` wrote, in one or two sentences.
pub fn note(lang: Lang, machine: MachineId, note: &Note, names: &Names) -> String {
    if names.dialect != Terminology::Pair
        && let Some(message) = ensemble::note(lang, machine, note, names)
    {
        return message;
    }
    let name = |machine| names.name(lang, machine);
    let who = &name(machine);
    let tally = |votes, needed| Tally { votes, needed, voters: names.voters };
    match *note {
        Note::Issued { id, kind, key } => requests::issued(lang, who, id, kind, key),
        Note::Finished { id, kind, key, outcome, version } => {
            requests::finished(lang, who, id, (kind, key), outcome, version, names)
        }
        Note::Acknowledged { id, pos, standbys } => requests::acknowledged(lang, who, id, pos.index, standbys, names),
        Note::Routed { to, epoch } => requests::routed(lang, who, &name(to), epoch),
        Note::Tries { node } => requests::tries(lang, who, &name(node)),
        Note::Health { node, up } => requests::health(lang, who, &name(node), up),
        Note::StaleRefused { from, epoch, newest, what } => {
            requests::stale_refused(lang, who, &name(from), what, epoch, newest)
        }
        Note::TurnedGray { hang } => requests::turned_gray(lang, who, hang),
        Note::Recovered => say!(lang, "{who} serves well again.", "{who} 恢复正常服务。"),

        Note::Suspected { master, silent_us } => election::suspected(lang, machine, &name(master), silent_us, names),
        Note::NoMaster { silent_us } => election::no_master(lang, who, silent_us),
        Note::Trusted { master } => election::trusted(lang, who, &name(master)),
        Note::MasterStopped { master } => election::master_stopped(lang, who, &name(master)),
        Note::WaitsForAll => election::waits_for_all(lang, who),
        Note::Canvassing { epoch, last } => election::canvassing(lang, who, epoch, last.index, names),
        Note::Voted { candidate, epoch, why } => election::voted(lang, machine, candidate, epoch, why, names),
        Note::Decided { epoch, votes, needed, logs_read } => {
            election::decided(lang, who, epoch, tally(votes, needed), logs_read)
        }
        Note::CanvassFailed { epoch, votes, needed } => {
            election::canvass_failed(lang, who, epoch, tally(votes, needed))
        }
        Note::OperatorCalled { by, fencing } => election::operator_called(lang, &name(by), fencing),
        Note::OperatorActs { node, epoch } => election::operator_acts(lang, &name(node), epoch),

        Note::FenceOrdered { target, order } => promotion::fence_ordered(lang, who, &name(target), order),
        Note::FenceFailed { target, order } => promotion::fence_failed(lang, who, &name(target), order),
        Note::Fenced { epoch, by } => promotion::fenced(lang, who, epoch, by, names),
        Note::Promoting { epoch, last, takes_us } => {
            promotion::promoting(lang, who, epoch, last.index, takes_us, names)
        }
        Note::BecameMaster { epoch, base, logs_read } => {
            promotion::became_master(lang, who, epoch, base.index, logs_read)
        }
        Note::Follows { master, epoch } => promotion::follows(lang, who, &name(master), epoch),
        Note::Failsafe { epoch } => promotion::failsafe(lang, who, epoch),
        Note::SwitchoverBegan { to } => promotion::switchover_began(lang, who, &name(to)),
        Note::SwitchoverFailed { to } => promotion::switchover_failed(lang, who, &name(to)),
        Note::SteppedDown { epoch, why } => promotion::stepped_down(lang, who, epoch, why),

        Note::InSyncSet { set } => replication::in_sync_set(lang, &names.members(lang, set.members)),
        Note::Degraded { on, .. } => replication::degraded(lang, who, on, names),
        Note::ShortOfStandbys { on } => replication::short_of_standbys(lang, who, on),
        Note::Rewound { to, dropped } => replication::rewound(lang, who, to.index, dropped),
        Note::Copying { from, takes_us } => replication::copying(lang, who, &name(from), takes_us),
        Note::Copied { pos } => replication::copied(lang, who, pos.index),
        Note::CaughtUp { pos } => replication::caught_up(lang, who, pos.index),
        Note::Poisoned { pos } => replication::poisoned(lang, who, pos.index),

        Note::DiskFailed => say!(lang, "{who} could not write to its disk.", "{who} 写磁盘失败。"),
        Note::Reserved { node, epoch } => storage::reserved(lang, who, &name(node), epoch),
        Note::Mounted { pos } => storage::mounted(lang, who, pos.index),
        Note::Overwritten { by, epoch, dropped } => storage::overwritten(lang, who, &name(by), epoch, dropped),
        Note::Unreadable { from, end } => storage::unreadable(lang, who, &name(from), end.index),
        Note::BackedUp { pos } => storage::backed_up(lang, who, pos.index),
        Note::Restoring { pos, takes_us } => storage::restoring(lang, who, pos.index, takes_us),

        Note::FailoverDeferred { why, left_us } => agent::deferred(lang, who, why, left_us),
        Note::Agent(note) => agent::note(lang, who, note),
        Note::Registry(note) => registry::note(lang, who, &note, names),
        Note::Sentinel(note) => sentinel::note(lang, who, note, names),
        Note::Repeated { .. } | Note::Outside | Note::Raft(_) | Note::Zab(_) => {
            ensemble::own_note(lang, machine, note, names)
        }
        Note::Ejected { .. }
        | Note::Reinstated { .. }
        | Note::Draining { .. }
        | Note::Drained { .. }
        | Note::Ready { .. }
        | Note::NobodyIn
        | Note::ShuttingDown
        | Note::Panics { .. }
        | Note::RetriesStopped { .. }
        | Note::QueueFull { .. }
        | Note::QueueEased { .. } => pool::note(lang, who, note, names),
    }
}
