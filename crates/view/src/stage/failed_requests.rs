//! Where requests have just failed, and why. Both are read from the trace, by following each request to where it ended.

use ha_lab_engine::explain::can_communicate;
use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{CloseReason, Event, MachineId, Micros, Status};
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::message::{Brief, Kind, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Node, Part};
use ha_lab_text::stage::gist::Failure;

/// The most events that are searched for failures, and for the earlier steps of one request.
const MAX_EVENTS: usize = 8_000;
const MAX_REQUEST_EVENTS: usize = 30_000;
/// The most failures that are followed for each client group or router.
const MAX_FOLLOWED: usize = 6;
/// How long a label stays after the last failure, at normal speed.
const SHOWN_US: Micros = 700_000;

/// Returns the simulated time for which a failure stays on the stage at this playback speed.
pub fn window_us(player: &Player, speed_permille: u32) -> Micros {
    // In slow motion, a label must last until the next probe fails.
    let probe_us = player.world().config().clients.probe_us.unwrap_or(0);
    (SHOWN_US * u64::from(speed_permille.min(10_000)) / 1_000).max(2 * probe_us)
}

/// Returns each machine at which a request has failed in the last `window_us`, with the latest reason. Probes count as requests.
pub fn failed_requests(player: &Player, window_us: Micros) -> Vec<(MachineId, Failure)> {
    let layout = &player.world().config().layout;
    let mut followed = vec![0; layout.parts().len()];
    let mut may_follow = |machine: MachineId| {
        followed[machine.index()] += 1;
        followed[machine.index()] <= MAX_FOLLOWED
    };
    let mut found: Vec<(MachineId, Failure)> = Vec::new();
    let recent = player.recent_events().enumerate().rev().take(MAX_EVENTS);
    for (index, record) in recent.take_while(|(_, record)| player.now().since(record.at) <= window_us) {
        let failure = match record.event {
            Event::Sent { from, brief, .. } if is_error(&brief) => match layout.part(from) {
                Part::Data(_) => Some((from, error_of(player, from, brief.kind))),
                Part::Proxy(_) | Part::Balancer(_) if may_follow(from) => at_router(player, index, from, &brief),
                _ => None,
            },
            Event::Note { machine, note: Note::Finished { id, outcome, .. }, .. }
                if outcome != Outcome::Done && may_follow(machine) =>
            {
                timed_out(player, index, machine, id)
            }
            Event::Closed { machine, peer, reason: CloseReason::Refused } if layout.clients.contains(&machine) => {
                Some((peer, Failure::Refused))
            }
            _ => None,
        };
        found.extend(failure.filter(|(place, _)| found.iter().all(|(known, _)| known != place)));
    }
    // A proxy that has found a master shows it, and the label would contradict that.
    let routes = crate::stage::card::node::current_routes(player.world());
    let has_target = |proxy: MachineId| {
        layout.proxies.contains(&proxy) && routes.iter().any(|(from, to)| *from == proxy && to.is_some())
    };
    found.retain(|(machine, failure)| *failure != Failure::NoTarget || !has_target(*machine));
    // So would a label about a node that the sender no longer uses.
    let has_left = |sender: MachineId, node: MachineId| {
        let mut targets = routes.iter().filter(|(from, _)| *from == sender).filter_map(|(_, to)| *to).peekable();
        targets.peek().is_some() && targets.all(|to| to != node)
    };
    let has_master = player.world().config().shape().has_roles() && !player.world().config().shape().has_balancers;
    found.retain(|(machine, why)| !matches!(*why, Failure::Unreachable(to) if has_master && has_left(*machine, to)));
    found
}

fn is_request(brief: &Brief) -> bool {
    matches!(brief.kind, Kind::ReadRequest | Kind::WriteRequest)
}

fn is_error(brief: &Brief) -> bool {
    matches!(brief.kind, Kind::Failed | Kind::NotMaster)
}

fn is_same_request(one: &Brief, other: &Brief) -> bool {
    (one.number, one.is_probe) == (other.number, other.is_probe)
}

/// Returns the events before the one at `index` in the buffer, newest first.
fn before(player: &Player, index: usize) -> impl Iterator<Item = (usize, &RecordedEvent)> {
    player.recent_events().enumerate().take(index).rev().take(MAX_REQUEST_EVENTS)
}

/// Returns why a node answers with an error.
fn error_of(player: &Player, node: MachineId, answer: Kind) -> Failure {
    let machine = player.world().machine(node);
    let any_data =
        |test: fn(&DataNode) -> bool| machine.process().is_some_and(|process| process.data_nodes().any(test));
    if answer == Kind::NotMaster {
        Failure::NotMaster
    } else if machine.process().is_some_and(Node::is_gray) {
        Failure::Error
    } else if crate::families::of_system(player.world().config()).any(|it| it.has_queue(player.world(), node)) {
        Failure::QueueFull
    } else if any_data(DataNode::is_poisoned) {
        Failure::BadData
    } else if machine.disk().is_full() {
        Failure::DiskFull
    } else if any_data(|data| data.as_master().is_some_and(|master| master.short_of_standbys)) {
        Failure::TooFewStandbys
    } else {
        Failure::Error
    }
}

/// Explains a router's error response. Returns `None` if it only relays a node's error, which is shown at that node.
fn at_router(player: &Player, index: usize, router: MachineId, response: &Brief) -> Option<(MachineId, Failure)> {
    // The probes of different client groups have the same numbers.
    let mut has_served = Vec::new();
    for (_, record) in before(player, index) {
        match record.event {
            Event::Arrived { from, to, brief, .. } if to == router && is_same_request(&brief, response) => {
                match brief.kind {
                    Kind::Done => has_served.push(from),
                    _ if is_error(&brief) => return None,
                    _ if is_request(&brief) && has_served.is_empty() => return Some((router, Failure::NoTarget)),
                    _ => {}
                }
            }
            Event::Sent { from, to, brief, .. }
                if from == router
                    && is_request(&brief)
                    && is_same_request(&brief, response)
                    && !has_served.contains(&to) =>
            {
                return Some(unanswered(player, router, to));
            }
            _ => {}
        }
    }
    None
}

/// If a request failed by timing out, explains that at the last machine that it was sent to.
fn timed_out(player: &Player, index: usize, client: MachineId, failed: RequestId) -> Option<(MachineId, Failure)> {
    let is_failed = |brief: &Brief| (brief.number, brief.is_probe) == (failed.ordinal, failed.is_probe);
    let (start, last) = before(player, index).find(|(_, record)| match record.event {
        Event::Sent { from, brief, .. } => from == client && is_request(&brief) && is_failed(&brief),
        Event::Arrived { to, brief, .. } => to == client && is_error(&brief) && is_failed(&brief),
        _ => false,
    })?;
    let Event::Sent { mut id, from, to, brief: request, .. } = last.event else { return None };
    let mut hop = (from, to);
    let mut has_arrived = false;
    for record in player.recent_events().take(index).skip(start) {
        match record.event {
            Event::Arrived { id: arrived, .. } if arrived == id => has_arrived = true,
            Event::Sent { id: next, from, to, brief, .. }
                if has_arrived && from == hop.1 && is_request(&brief) && is_same_request(&brief, &request) =>
            {
                (id, hop, has_arrived) = (next, (from, to), false);
            }
            // The machine has answered, so it isn't to blame unless its answer can't get through.
            Event::Sent { from, to, brief, .. }
                if has_arrived
                    && (to, from) == hop
                    && (is_error(&brief) || brief.kind == Kind::Done)
                    && is_failed(&brief) =>
            {
                return (!player.world().network().passes(from, to)).then_some((from, Failure::Unreachable(to)));
            }
            _ => {}
        }
    }
    // A client closes a silent connection, and so loses requests that a healthy machine would have answered.
    let world = player.world();
    let is_holding = has_arrived && matches!(world.config().layout.part(hop.1), Part::Data(_));
    if is_holding {
        Some((hop.1, Failure::TimedOut))
    } else {
        (!can_communicate(world, hop.0, hop.1)).then(|| unanswered(player, hop.0, hop.1))
    }
}

/// Returns where and why a request from `from` to `to` got no answer.
fn unanswered(player: &Player, from: MachineId, to: MachineId) -> (MachineId, Failure) {
    let world = player.world();
    if !world.network().passes(from, to) {
        (from, Failure::Unreachable(to))
    } else if matches!(world.machine(to).status(), Status::Crashed | Status::Starting) {
        (to, Failure::Refused)
    } else {
        (to, Failure::TimedOut)
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;

    /// Returns the failures of a built-in scenario between two times, with the part of each machine.
    fn failures(name: &str, from_s: u64, until_s: u64) -> Vec<(Part, Failure)> {
        let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
        let mut all = Vec::new();
        for half in 2 * from_s..=2 * until_s {
            player.seek(SimTime::from_us(half * 500_000));
            for (machine, failure) in failed_requests(&player, 500_000) {
                let found = (player.world().config().layout.part(machine), failure);
                if !all.contains(&found) {
                    all.push(found);
                }
            }
        }
        all
    }

    #[test]
    fn a_healthy_system_has_no_failures() {
        for name in ["crash", "leader-crash", "pool-crash"] {
            assert_eq!(failures(name, 1, 9), [], "{name}");
        }
    }

    #[test]
    fn requests_time_out_at_a_dead_master_until_the_proxy_rejects_them() {
        let expected = [(Part::Data(0), Failure::TimedOut), (Part::Proxy(0), Failure::NoTarget)];
        assert_eq!(failures("crash", 10, 17), expected);
    }

    #[test]
    fn nodes_that_serve_are_not_blamed() {
        let [dead, waiting] = [0, 2].map(|node| (Part::Data(node), Failure::TimedOut));
        assert_eq!(failures("pool-crash", 10, 14), [dead]);
        // C's writes wait for their replica on A.
        assert_eq!(failures("worker-crash", 10, 14), [dead, waiting]);
    }

    #[test]
    fn a_partition_stops_requests_on_their_own_side() {
        let master = MachineId::from_index(0);
        assert_eq!(failures("split-brain", 10, 13), [(Part::Client(1), Failure::Unreachable(master))]);
        assert_eq!(failures("split-brain", 15, 17), [], "those clients have found the new master");
    }

    #[test]
    fn a_node_says_why_it_rejects_requests() {
        for (name, failure) in [
            ("process-crash", Failure::Refused),
            ("full-disk", Failure::DiskFull),
            ("poison-write", Failure::BadData),
            ("overload", Failure::QueueFull),
        ] {
            let found = failures(name, 9, 25);
            assert!(
                found.iter().any(|(part, why)| matches!(part, Part::Data(_)) && *why == failure),
                "{name}: {found:?}"
            );
        }
    }
}
