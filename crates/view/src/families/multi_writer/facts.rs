//! What the caption and "Why?" say, from the nodes' disks and notes.

use ha_lab_engine::explain::{can_communicate, faults};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Fault, MachineId, SimTime, Status};
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::ingress::Keepalived;
use ha_lab_systems::ha::multi_writer::master::{Link, Master};
use ha_lab_systems::ha::multi_writer::{Conflicts, Effect, Key, Note, Options, Store, store_of, values_of};
use ha_lab_systems::ha::own_value::{OwnRequest, Sum};
use ha_lab_systems::measure::{Operation, OperationState};
use ha_lab_text::families::multi_writer::explain::{Fact, Winner};

use super::{RECENT_US, notes};

fn options(player: &Player) -> &Options {
    player.world().config().multi_writer().expect("it is the family's system")
}

/// Returns the values of `x` on each node that has a copy.
pub fn copies(player: &Player) -> Vec<(MachineId, Vec<Sum>)> {
    let versions = |node| store_of(player.world(), node).map_or(&[][..], |store| store.get(Key::X));
    let nodes = player.run().layout().data.iter().take(options(player).copies());
    nodes.map(|node| (*node, values_of(versions(*node), options(player).conflicts()))).collect()
}

/// Returns what the system is doing, while no machine has a fault.
pub(super) fn of_system(player: &Player) -> Option<Fact> {
    let (world, nodes) = (player.world(), &player.run().layout().data);
    if let Some(store) = options(player).leaderless() {
        return Some(Fact::Quorums(*store));
    }
    let running = || nodes.iter().copied().filter(|node| world.machine(*node).status() == Status::Up);
    let mut pairs =
        running().flat_map(|first| running().filter(move |second| first < *second).map(move |second| [first, second]));
    let split = pairs.find(|[first, second]| !can_communicate(world, *first, *second));
    split.map(Fact::Split).or_else(|| (running().count() == nodes.len()).then(|| Fact::Masters(nodes.clone())))
}

/// Returns what matters most about the data.
pub(super) fn of_data(player: &Player) -> Vec<Fact> {
    let recorder = player.metrics_recorder();
    if let Some(stopped) = of_appliers(player) {
        return vec![stopped];
    }
    let last =
        recorder.operations().last().filter(|last| last.ended.is_some_and(|at| player.now().since(at) < RECENT_US));
    if let Some(read) = last.filter(|last| last.state == OperationState::Stale) {
        return of_stale_read(player, read);
    }
    let lost = Some(recorder.lost()).filter(|writes| *writes > 0 && recorder.operations().is_empty());
    let fact = last.and_then(|last| of_unconfirmed(player, last)).or_else(|| of_copies(player));
    fact.or_else(|| Some(of_lost_writes(player, lost?))).into_iter().collect()
}

fn of_appliers(player: &Player) -> Option<Fact> {
    let has_stopped = |node: &MachineId| store_of(player.world(), *node).and_then(Store::duplicate).is_some();
    let stopped: Vec<MachineId> = player.run().layout().data.iter().copied().filter(has_stopped).collect();
    (!stopped.is_empty()).then_some(Fact::AppliersStopped(stopped))
}

/// Whether every master runs, and gets the writes of all others.
fn is_replicating(player: &Player) -> bool {
    let nodes = &player.run().layout().data;
    nodes.iter().map(|node| player.world().machine(*node)).all(|machine| {
        let process = machine.process().filter(|_| machine.status() == Status::Up);
        let master =
            process.filter(|it| it.keepalived().is_none_or(Keepalived::is_program_up)).and_then(Node::get::<Master>);
        master.is_some_and(|master| nodes.iter().all(|from| master.link(*from) == Link::Up))
    })
}

/// Returns how the copies differ, and why.
pub(super) fn of_difference(player: &Player) -> Vec<Fact> {
    let reason = match (of_appliers(player), of_system(player)) {
        (Some(stopped), _) => stopped,
        (_, Some(split @ Fact::Split(_))) => split,
        (_, Some(Fact::Quorums(_))) => Fact::Unrepaired,
        _ if options(player).conflicts() == Conflicts::ApplyOnArrival && is_replicating(player) => Fact::OrderOfArrival,
        _ => Fact::OnTheWay,
    };
    match of_copies(player) {
        Some(swapped @ Fact::Swapped(_)) if reason == Fact::OrderOfArrival => vec![swapped],
        Some(Fact::Differ(all) | Fact::Swapped(all)) => vec![Fact::Differ(all), reason],
        _ => vec![reason],
    }
}

/// Returns that an operation was a write without a quorum, or has read one.
fn of_unconfirmed(player: &Player, last: &Operation) -> Option<Fact> {
    let is_it = |write: OwnRequest| !write.is_read && Some(write.number) == last.value;
    notes(player).find_map(|(.., note)| match note {
        Note::LacksQuorum { request, .. } if is_it(request) && last.request.is_read => {
            Some(Fact::ReadUnconfirmed(request))
        }
        Note::LacksQuorum { request, answered, needed } if is_it(request) => {
            Some(Fact::Unconfirmed(request, answered, needed))
        }
        _ => None,
    })
}

/// Returns what has become of the user's writes.
fn of_copies(player: &Player) -> Option<Fact> {
    let (recorder, rule, all) = (player.metrics_recorder(), options(player).conflicts(), copies(player));
    let mut writes = recorder.operations().iter().rev().filter(|it| !it.request.is_read);
    let is_swap = |(node, _): &(MachineId, _)| {
        let last = notes(player).find(|(_, actor, note)| actor == node && matches!(note, Note::Resolved { .. }));
        matches!(last, Some((.., Note::Resolved { effect: Effect::Overwrites(_), .. })))
    };
    if all.iter().any(|(_, values)| *values != all[0].1) {
        recorder.copies()?.differing(player.now()).find(|(key, _)| *key == Key::X)?;
        let has_swapped = rule == Conflicts::ApplyOnArrival && all.len() == 2 && all.iter().all(is_swap);
        return Some(if has_swapped { Fact::Swapped(all) } else { Fact::Differ(all) });
    }
    match &all[0].1[..] {
        [sum] if rule == Conflicts::Merge && recorder.lost() == 0 => {
            (sum.writes().count() > 1).then_some(Fact::Merged(*sum))
        }
        [_] => {
            // An older loss is no news once a write has followed it.
            let since = writes.clone().next()?.at;
            let has_lost_since = |write: &&Operation| conflict_of(player, write).is_none_or(|(at, _)| at >= since);
            writes
                .find(|write| write.state == OperationState::Lost)
                .filter(has_lost_since)
                .map(|it| of_lost_write(player, it))
        }
        values => Some(Fact::Siblings(values.to_vec())),
    }
}

/// Returns when a write last lost a conflict, and to which write.
fn conflict_of(player: &Player, lost: &Operation) -> Option<(SimTime, OwnRequest)> {
    notes(player).find_map(|(at, _, note)| match note {
        Note::Resolved { write, effect: Effect::Overwrites(Some(old)), .. } if old == lost.request => Some((at, write)),
        Note::Resolved { write, effect: Effect::Discards(Some(old)), .. } if write == lost.request => Some((at, old)),
        _ => None,
    })
}

pub(super) fn of_lost_write(player: &Player, lost: &Operation) -> Fact {
    let operations = player.metrics_recorder().operations();
    // A write that the user has replaced is lost with its successor.
    let later = operations.iter().filter(|it| it.state == OperationState::Lost && it.at >= lost.at);
    let winner = match [lost].into_iter().chain(later).find_map(|write| conflict_of(player, write)) {
        None => Winner::Disk,
        Some((_, write)) if options(player).conflicts() == Conflicts::ApplyOnArrival => Winner::Arrival(write),
        Some((_, write))
            if operations.iter().any(|it| it.request == write && it.ended.is_some_and(|at| at < lost.at)) =>
        {
            Winner::Clock(write)
        }
        Some((_, write)) => Winner::Later(write),
    };
    Fact::Lost(lost.request, winner)
}

pub(super) fn of_lost_writes(player: &Player, writes: u64) -> Fact {
    let has_lost_disk =
        faults(player, SimTime::ZERO, player.now()).any(|(_, fault)| matches!(fault, Fault::WipeDisk(_)));
    Fact::ClientsLost(writes, options(player).conflicts(), has_lost_disk)
}

pub(super) fn of_stale_read(player: &Player, read: &Operation) -> Vec<Fact> {
    let is_missed = |write: &&Operation| {
        let is_returned = read.values.iter().any(|value| value.writes().any(|number| number == write.request.number));
        write.state.is_acknowledged() && write.ended < Some(read.at) && !is_returned
    };
    let Some(missed) = player.metrics_recorder().operations().iter().rfind(is_missed) else { return Vec::new() };
    let quorum_of = |operation: &Operation| {
        notes(player).find_map(|(.., note)| match note {
            Note::HasQuorum { request, answered } if request == operation.request => Some(answered),
            _ => None,
        })
    };
    let answered = quorum_of(read).or(read.node.map(|node| 1_u8.unbounded_shl(node.index() as u32))).unwrap_or(0);
    let reason = match (options(player).leaderless(), quorum_of(missed)) {
        _ if missed.state == OperationState::Lost => Some(of_lost_write(player, missed)),
        (Some(store), Some(stored)) if stored & answered == 0 => {
            Some(if store.r + store.w <= store.n { Fact::NoOverlap(*store) } else { Fact::Sloppy })
        }
        _ => None,
    };
    [Fact::StaleRead(read.values.clone(), answered, missed.request)].into_iter().chain(reason).collect()
}
