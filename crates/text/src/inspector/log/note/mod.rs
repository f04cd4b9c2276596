//! Log messages for the notes that processes write to the trace. Each says what happened and why.
//!
//! [`note`] matches every variant, so a new note doesn't compile until it has a text. In the submodules, `actor` is the name of
//! the machine that wrote the note, and `at` is a log index.

mod election;
mod lag;
mod promotion;
mod replication;
mod requests;
mod storage;

use election::Tally;
pub use election::refusal;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::note::Note;

use crate::families::cluster::ensemble;
use crate::families::service::pool;
use crate::inspector::log::{agent, sentinel};
use crate::{Lang, Names, Terminology};

/// Returns the log message for a note that `machine` wrote, in one or two sentences.
pub fn note(lang: Lang, machine: MachineId, note: &Note, names: &Names) -> String {
    if names.terminology != Terminology::Pair
        && let Some(message) = ensemble::note(lang, machine, note, names)
    {
        return message;
    }
    let name = |machine| names.name(lang, machine);
    let actor = &name(machine);
    let tally = |votes, needed| Tally { votes, needed, voters: names.voters };
    match *note {
        _ if names.is_scripted
            && let Some(message) = crate::stage::script::role_note(lang, machine, note, names) =>
        {
            message
        }
        Note::Issued { id, kind, key } => requests::issued(lang, actor, id, kind, key, names),
        Note::Finished { id, kind, key, outcome, version } => {
            requests::finished(lang, actor, id, (kind, key), outcome, version, names)
        }
        Note::Acknowledged { id, pos, standbys } => requests::acknowledged(lang, actor, id, pos.index, standbys, names),
        Note::Routed { to, epoch } => requests::routed(lang, actor, &name(to), epoch),
        Note::Tries { node } => requests::tries(lang, actor, &name(node)),
        Note::Health { node, up } => requests::health(lang, actor, &name(node), up),
        Note::StaleRefused { from, epoch, newest, what } => {
            requests::stale_refused(lang, actor, &name(from), what, epoch, newest)
        }
        Note::TurnedGray { hang } => requests::turned_gray(lang, actor, hang),
        Note::Recovered => say!(lang, "{actor} is serving requests normally again.", "{actor} 恢复正常服务。"),

        Note::Suspected { master, silent_us } => election::suspected(lang, machine, &name(master), silent_us, names),
        Note::NoMaster { silent_us } => election::no_master(lang, actor, silent_us),
        Note::Trusted { master } => election::trusted(lang, actor, &name(master)),
        Note::MasterStopped { master } => election::master_stopped(lang, actor, &name(master)),
        Note::WaitsForAll => election::waits_for_all(lang, actor),
        Note::Canvassing { epoch, last } => election::canvassing(lang, actor, epoch, last.index, names),
        Note::Voted { candidate, epoch, why } => election::voted(lang, machine, candidate, epoch, why, names),
        Note::Decided { epoch, votes, needed, logs_read } => {
            election::decided(lang, actor, epoch, tally(votes, needed), logs_read, names)
        }
        Note::CanvassFailed { epoch, votes, needed } => {
            election::canvass_failed(lang, actor, epoch, tally(votes, needed))
        }
        Note::OperatorCalled { by, fencing } => election::operator_called(lang, &name(by), fencing),
        Note::OperatorActs { node, epoch } => election::operator_acts(lang, &name(node), epoch),

        Note::FenceOrdered { target, order } => promotion::fence_ordered(lang, actor, &name(target), order),
        Note::FenceFailed { target, order } => promotion::fence_failed(lang, actor, &name(target), order),
        Note::Fenced { epoch, by } => promotion::fenced(lang, actor, epoch, by, names),
        Note::Promoting { epoch, last, takes_us } => {
            promotion::promoting(lang, actor, epoch, last.index, takes_us, names)
        }
        Note::BecameMaster { epoch, base, logs_read } => {
            promotion::became_master(lang, actor, epoch, base.index, logs_read)
        }
        Note::Follows { master, epoch } => promotion::follows(lang, actor, &name(master), epoch),
        Note::Failsafe { epoch } => promotion::failsafe(lang, actor, epoch),
        Note::SwitchoverBegan { to } => promotion::switchover_began(lang, actor, &name(to)),
        Note::SwitchoverFailed { to } => promotion::switchover_failed(lang, actor, &name(to)),
        Note::SteppedDown { epoch, why } => promotion::stepped_down(lang, actor, epoch, why),

        Note::InSyncSet { set } => replication::in_sync_set(lang, &names.members(lang, set.members)),
        Note::Degraded { on, .. } => replication::degraded(lang, actor, on, names),
        Note::ShortOfStandbys { on } => replication::short_of_standbys(lang, actor, on),
        Note::Rewound { to, dropped } => {
            replication::rewound(lang, actor, to.index, (!names.has_probes).then_some(dropped))
        }
        Note::Copying { from, takes_us } => replication::copying(lang, actor, &name(from), takes_us),
        Note::Lag(note) => lag::note(lang, actor, note, names),
        Note::Copied { pos } => replication::copied(lang, actor, pos.index),
        Note::CaughtUp { pos } => replication::caught_up(lang, actor, pos.index),
        Note::Poisoned { pos } => replication::poisoned(lang, actor, pos.index),

        Note::DiskFailed => say!(lang, "{actor} could not write to its disk.", "{actor} 写磁盘失败。"),
        Note::Reserved { node, epoch } => storage::reserved(lang, actor, &name(node), epoch),
        Note::Mounted { pos } => storage::mounted(lang, actor, pos.index),
        Note::Overwritten { by, epoch, dropped } => storage::overwritten(lang, actor, &name(by), epoch, dropped),
        Note::Unreadable { from, end } => storage::unreadable(lang, actor, &name(from), end.index),
        Note::BackedUp { pos } => storage::backed_up(lang, actor, pos.index),
        Note::Restoring { pos, takes_us } => storage::restoring(lang, actor, pos.index, takes_us),

        Note::FailoverDeferred { why, left_us } => agent::deferred(lang, actor, why, left_us),
        Note::LimitReached(limit) => crate::playback::limit::note(lang, actor, limit),
        Note::Held(hold) => crate::inspector::log::product_rules::hold(lang, actor, hold, names),
        Note::Group(note) => crate::inspector::log::product_rules::group(lang, actor, note, names),
        Note::Logged { id, pos } => requests::logged(lang, actor, id, pos.index, names),
        Note::Produced { version, .. } => crate::inspector::log::product_rules::produced(lang, version.is_some()),
        Note::Agent(note) => agent::note(lang, actor, note),
        Note::Script(note) => crate::stage::script::note(lang, actor, note),
        ha_lab_systems::own_note!() => crate::families::note(lang, machine, note, names),
        Note::Sentinel(note) => sentinel::note(lang, actor, note, names),
        Note::Repeated { .. } | Note::Outside => ensemble::own_note(lang, machine, note, names),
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
        | Note::QueueEased { .. } => pool::note(lang, actor, note, names),
    }
}
