//! Routers and clients.

use ha_lab_engine::scenario::{Action, Dns, ReplicationMode, Router, Setup, SingleNode, Target};
use ha_lab_sim::{CloseReason, Event, MachineId};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::fixture::{A, Lab, Seen, crash, lab};
use super::schedules::{MS, S};

#[test]
fn clients_find_the_new_master_as_late_as_their_cache_expires() {
    let with_ttl = |ttl_s| {
        let named = lab().router(Router::Dns(Dns { ttl_us: ttl_s * S })).at(2_500, crash(Target::Master));
        let seen = named.run(20_000);
        let routed = |(at, machine, note): &(u64, MachineId, Note)| {
            let client = seen.run.layout().clients.contains(machine);
            matches!(note, Note::Routed { epoch, .. } if client && *epoch > 1).then_some(*at)
        };
        seen.notes.iter().filter_map(routed).max().expect("every site finds it")
    };
    let (short, long) = (with_ttl(1), with_ttl(10));
    assert!(short < 5 * S && long > 6 * S, "{short} {long}");
}

#[test]
fn after_a_takeover_of_the_address_clients_hang_on_the_old_connection() {
    // The machine is gone without a word: what was sent to it is answered by nobody.
    let takeover = |fault: Action| lab().router(Router::Vip).at(2_000, fault).run(6_000);
    let silent = takeover(crash(Target::Node(0)));
    let told = takeover(Action::ProcessCrash { on: Target::Node(0) });
    let unknown = |seen: &Seen| {
        let hung = |(at, _, note): &&(u64, MachineId, Note)| {
            *at > 2_300 * MS && matches!(note, Note::Finished { outcome: Outcome::Unknown, .. })
        };
        seen.notes.iter().filter(hung).count()
    };
    assert!(unknown(&silent) > 0);
    let resets = |seen: &Seen| {
        let reset = |event: &Event<Ha>| matches!(event, Event::Closed { peer: A, reason: CloseReason::Reset, .. });
        seen.events.iter().filter(|(at, event)| *at < 2_100 * MS && reset(event)).count()
    };
    assert_eq!(resets(&silent), 0, "a machine crash closes no connection");
    assert!(resets(&told) >= 3, "a process crash closes them all");
}

#[test]
fn reads_from_a_standby_can_be_old() {
    let mut anywhere = lab().router(Router::Discovery);
    anywhere.system().standby.serves_reads = true;
    anywhere.0.clients.reads_anywhere = true;
    let lagging = Action::Delay { between: (Target::Node(0), Target::Node(2)), latency_us: 500_000, jitter_us: 0 };
    let seen = anywhere.at(1_000, lagging).run(6_000);
    // A read that was issued after a write was acknowledged, and that does not see it.
    let mut newest = std::collections::BTreeMap::new();
    let mut issued = std::collections::BTreeMap::new();
    let mut stale = 0;
    for (_, _, note) in &seen.notes {
        match note {
            Note::Issued { id, key, .. } => {
                issued.insert(*id, newest.get(key).copied().unwrap_or_default());
            }
            Note::Finished { kind: OpKind::Write, key, outcome: Outcome::Done, version, .. } => {
                let newest = newest.entry(*key).or_insert(*version);
                *newest = (*newest).max(*version);
            }
            Note::Finished { id, kind: OpKind::Read, outcome: Outcome::Done, version, .. } => {
                stale += u32::from(*version < issued[id]);
            }
            _ => {}
        }
    }
    assert!(stale > 5, "{stale}");
}

#[test]
fn arrivals_depend_on_seed_and_site_alone() {
    let arrivals = |seen: &Seen| -> Vec<(u64, MachineId, Note)> {
        let arrival = |(_, _, note): &&(u64, MachineId, Note)| matches!(note, Note::Issued { id, .. } if !id.canary);
        seen.notes.iter().filter(arrival).copied().collect()
    };
    let calm = lab().run(6_000);
    let storm = lab().with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    let storm = storm.at(2_000, crash(Target::Master)).at(3_000, Action::Freeze { on: Target::Node(2) }).run(6_000);
    // Machines have other numbers where there is no proxy; sites, ordinals and times are the same.
    let strip = |seen: &Seen| arrivals(seen).into_iter().map(|(at, _, note)| (at, note)).collect::<Vec<_>>();
    assert_eq!(strip(&calm), strip(&storm));
    assert!(strip(&calm).len() > 100);
}

/// A node by itself, which takes so long for each request, and a proxy before it.
fn alone(write_us: u64, read_us: u64) -> Lab {
    let mut alone = lab();
    alone.0.system = Setup::SingleNode(SingleNode { write_us, read_us, ..SingleNode::default() });
    alone
}

#[test]
fn the_probe_uses_up_nothing_of_what_it_measures() {
    // It has time for fifty requests a second; the probe of two sites asks eighty times.
    let fates = |canary_us| {
        let mut busy = alone(20 * MS, 20 * MS);
        busy.0.clients.canary_us = canary_us;
        let seen = busy.run(10_000);
        let of_users = |good: bool| {
            seen.count(|_, note| match note {
                Note::Finished { id, outcome, .. } => !id.canary && (*outcome == Outcome::Done) == good,
                _ => false,
            })
        };
        (of_users(true), of_users(false))
    };
    let ((without, _), (with, failed)) = (fates(None), fates(Some(50 * MS)));
    assert!(without > 200 && with + 2 >= without && failed == 0, "{without} without it, {with} with it, {failed} fail");
}

#[test]
fn a_canary_takes_as_long_as_a_request_and_fails_where_that_would() {
    let slow = Action::Slow { on: Target::Node(0), permille: 1_000_000 };
    let mut alone = alone(MS, MS).at(2_000, slow);
    alone.0.clients.mean_gap_us = None;
    let seen = alone.run(6_000);
    assert!(seen.writes_done(1_000, 2_000) > 10);
    assert_eq!(seen.writes_done(2_500, 6_000), 0, "a second for each, and nobody waits that long");
}

#[test]
fn a_proxy_asks_a_node_that_is_back_on_a_new_connection() {
    let seen = alone(MS, MS).at(2_000, crash(Target::Node(0))).at(9_000, Action::Restart { on: Target::Node(0) });
    let seen = seen.run(14_000);
    let opens = seen.masters()[1].0;
    let done = |(at, _, note): &&(u64, MachineId, Note)| {
        *at > opens && matches!(note, Note::Finished { outcome: Outcome::Done, .. })
    };
    let served = seen.notes.iter().find(done).expect("it serves").0;
    assert!(served < opens + 600 * MS, "not only when the old connection is tried again: {opens} {served}");
}
