//! Routers and clients.

use ha_lab_engine::scenario::{Action, Dns, ReplicationMode, Router, Setup, SingleNode, Target};
use ha_lab_sim::{CloseReason, Event, MachineId};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::fixture::{A, Builder, Observed, builder, crash};
use super::schedules::{MS, S};

#[test]
fn clients_find_the_new_master_when_their_dns_entry_expires() {
    let with_ttl = |ttl_s| {
        let named = builder().router(Router::Dns(Dns { ttl_us: ttl_s * S })).at(2_500, crash(Target::Master));
        let observed = named.run(20_000);
        let routed = |(at, machine, note): &(u64, MachineId, Note)| {
            let client = observed.run.layout().clients.contains(machine);
            matches!(note, Note::Routed { epoch, .. } if client && *epoch > 1).then_some(*at)
        };
        observed.notes.iter().filter_map(routed).max().expect("every client group finds the new master")
    };
    let (short, long) = (with_ttl(1), with_ttl(10));
    assert!(short < 5 * S && long > 6 * S, "{short} {long}");
}

#[test]
fn after_a_takeover_of_the_address_clients_hang_on_the_old_connection() {
    // After a machine crash, requests on its connections get no reply and no reset.
    let takeover = |fault: Action| builder().router(Router::Vip).at(2_000, fault).run(6_000);
    let silent = takeover(crash(Target::Node(0)));
    let with_reset = takeover(Action::ProcessCrash { on: Target::Node(0) });
    let unknown = |observed: &Observed| {
        let hung = |(at, _, note): &&(u64, MachineId, Note)| {
            *at > 2_300 * MS && matches!(note, Note::Finished { outcome: Outcome::Unknown, .. })
        };
        observed.notes.iter().filter(hung).count()
    };
    assert!(unknown(&silent) > 0);
    let resets = |observed: &Observed| {
        let reset = |event: &Event<Ha>| matches!(event, Event::Closed { peer: A, reason: CloseReason::Reset, .. });
        observed.events.iter().filter(|(at, event)| *at < 2_100 * MS && reset(event)).count()
    };
    assert_eq!(resets(&silent), 0, "a machine crash closes no connection");
    assert!(resets(&with_reset) >= 3, "a process crash closes them all");
}

#[test]
fn reads_from_a_standby_can_be_stale() {
    let mut anywhere = builder().router(Router::Discovery);
    anywhere.system().standby.serves_reads = true;
    anywhere.0.clients.reads_anywhere = true;
    let lagging = Action::Delay { between: (Target::Node(0), Target::Node(2)), latency_us: 500_000, jitter_us: 0 };
    let observed = anywhere.at(1_000, lagging).run(6_000);
    // A read is stale if it misses a write that was acknowledged before the read was issued.
    let mut newest = std::collections::BTreeMap::new();
    let mut issued = std::collections::BTreeMap::new();
    let mut stale = 0;
    for (_, _, note) in &observed.notes {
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
fn arrivals_depend_only_on_the_seed_and_the_client_group() {
    let arrivals = |observed: &Observed| -> Vec<(u64, MachineId, Note)> {
        let arrival = |(_, _, note): &&(u64, MachineId, Note)| matches!(note, Note::Issued { id, .. } if !id.is_probe);
        observed.notes.iter().filter(arrival).copied().collect()
    };
    let fault_free = builder().run(6_000);
    let with_faults =
        builder().with(|system| system.replication.mode = ReplicationMode::Async).router(Router::Discovery);
    let with_faults =
        with_faults.at(2_000, crash(Target::Master)).at(3_000, Action::Freeze { on: Target::Node(2) }).run(6_000);
    // Machine IDs differ without a proxy, but client groups, request numbers and times are the same.
    let strip =
        |observed: &Observed| arrivals(observed).into_iter().map(|(at, _, note)| (at, note)).collect::<Vec<_>>();
    assert_eq!(strip(&fault_free), strip(&with_faults));
    assert!(strip(&fault_free).len() > 100);
}

/// A single node with these service times, behind a proxy.
fn single_node(write_us: u64, read_us: u64) -> Builder {
    let mut single_node = builder();
    single_node.0.system = Setup::SingleNode(SingleNode { write_us, read_us, ..SingleNode::default() });
    single_node
}

#[test]
fn probes_use_no_server_capacity() {
    // The node can serve 50 requests per second, and the probes of two client groups send 80.
    let outcomes = |probe_us| {
        let mut busy = single_node(20 * MS, 20 * MS);
        busy.0.clients.probe_us = probe_us;
        let observed = busy.run(10_000);
        let count_requests = |good: bool| {
            observed.count(|_, note| match note {
                Note::Finished { id, outcome, .. } => !id.is_probe && (*outcome == Outcome::Done) == good,
                _ => false,
            })
        };
        (count_requests(true), count_requests(false))
    };
    let ((without, _), (with, failed)) = (outcomes(None), outcomes(Some(50 * MS)));
    assert!(without > 200 && with + 2 >= without && failed == 0, "{without} without it, {with} with it, {failed} fail");
}

#[test]
fn a_probe_takes_as_long_as_a_request_and_fails_like_one() {
    let slow = Action::Slow { on: Target::Node(0), permille: 1_000_000 };
    let mut single_node = single_node(MS, MS).at(2_000, slow);
    single_node.0.clients.mean_gap_us = None;
    let observed = single_node.run(6_000);
    assert!(observed.writes_done(1_000, 2_000) > 10);
    assert_eq!(observed.writes_done(2_500, 6_000), 0, "every write times out");
}

#[test]
fn a_proxy_uses_a_new_connection_for_a_restarted_node() {
    let observed =
        single_node(MS, MS).at(2_000, crash(Target::Node(0))).at(9_000, Action::Restart { on: Target::Node(0) });
    let observed = observed.run(14_000);
    let promoted_at = observed.promotions()[1].0;
    let done = |(at, _, note): &&(u64, MachineId, Note)| {
        *at > promoted_at && matches!(note, Note::Finished { outcome: Outcome::Done, .. })
    };
    let served = observed.notes.iter().find(done).expect("the node serves again").0;
    assert!(served < promoted_at + 600 * MS, "the proxy reconnects at once: {promoted_at} {served}");
}
