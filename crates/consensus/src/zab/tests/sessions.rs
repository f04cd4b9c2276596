//! Consistency as seen by clients. ZooKeeper guarantees less than a linearizable register.
//!
//! - Writes are linearizable, and so are reads that wait for their own write at the same member.
//! - `sync` followed by a read is not: the leader answers `sync` without confirming its leadership, so a leader that was paused
//!   while it was replaced can return stale data for up to a tick. It is linearizable while no other leader is established.
//! - A session that stays with one member gets monotonic reads and reads its own writes, as long as that member stays up.

use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::linearizability::{Event, Op, What, by_key, is_linearizable, tell};
use ha_lab_test_support::sampling::seeds;

use super::net::{MS, Net, S, config};

const MEMBERS: usize = 3;
const KEYS: u32 = 4;
const OPERATIONS: usize = 100;
const CLIENTS: usize = 4;
const TIMEOUT_US: u64 = S;

/// How a client makes sure that a read is fresh.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reads {
    /// Calls `sync`, then reads the member's state.
    Sync,
    /// Writes, then reads the member's state once the write is delivered.
    Write,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Awaiting {
    Nothing,
    Write(u32, bool),
    Sync(u64),
}

#[derive(Clone, Copy)]
struct Client {
    name: usize,
    member: usize,
    key: u32,
    since_us: u64,
    awaiting: Awaiting,
}

fn key_of(write: u32) -> u32 {
    write % KEYS
}

fn value(net: &Net, member: usize, key: u32) -> u32 {
    net.nodes[member].applied.iter().rev().map(|(_, write)| *write).find(|write| key_of(*write) == key).unwrap_or(0)
}

fn fault(net: &mut Net, rng: &mut Rng) {
    let member = rng.below(MEMBERS as u64) as usize;
    match rng.below(9) {
        0 => net.crash_process(member),
        1 => net.crash_machine(member, rng.below(3) as usize),
        2 | 3 => {
            // Isolate the leader. It doesn't notice at once.
            let leader = net.leader().unwrap_or(member);
            net.partition(&[leader]);
        }
        4 => net.heal(),
        5 => {
            // Freeze the leader until it has been replaced, so that it resumes as a stale leader.
            let leader = net.leader().unwrap_or(member);
            net.freeze(leader);
        }
        6 => (0..MEMBERS).for_each(|member| net.thaw(member)),
        _ => net.start_all(),
    }
}

/// Runs a random schedule with clients. Returns their history and the number of leaders.
fn client_history(seed: u64, read_mode: Reads, faults: bool) -> (Vec<Event>, usize) {
    let rng = &mut Rng::keyed(seed, Domain::Schedule, 3, 0);
    let mut net = Net::new(config(MEMBERS), seed);
    net.start_all();
    net.run_until(10 * S, |net| net.leader().is_some());
    net.latency_us = (MS, [3, 20][rng.below(2) as usize] * MS);
    let client = |name| Client { name, member: 0, key: 0, since_us: 0, awaiting: Awaiting::Nothing };
    let mut clients: Vec<_> = (0..CLIENTS).map(client).collect();
    let (mut events, mut calls, mut next_name, mut ctx) = (Vec::new(), 0, CLIENTS, 0);
    let end_us = net.now + 10 * S;
    while net.now < end_us {
        let pause_us = rng.between(MS, 12 * MS);
        net.run(pause_us);
        for client in &mut clients {
            let Client { name, member, key, .. } = *client;
            let at_us = net.now;
            let mut record = |key, what| events.push(Event { at_us, client: name, server: member, key, what });
            // A crashed member never answers its pending requests, even after a restart.
            let timed_out = at_us > client.since_us + TIMEOUT_US || net.nodes[member].zab.is_none();
            match client.awaiting {
                Awaiting::Write(write, reads) if net.nodes[member].applied.iter().any(|(_, w)| *w == write) => {
                    record(key_of(write), What::Written);
                    if reads {
                        record(key, What::Read(value(&net, member, key)));
                    }
                    client.awaiting = Awaiting::Nothing;
                }
                Awaiting::Sync(ctx) if net.nodes[member].zab.is_some() && net.nodes[member].synced.contains(&ctx) => {
                    record(key, What::Read(value(&net, member, key)));
                    client.awaiting = Awaiting::Nothing;
                }
                Awaiting::Write(write, reads) if timed_out => {
                    record(key_of(write), What::GaveUp);
                    if reads {
                        record(key, What::GaveUp);
                    }
                    (client.awaiting, client.name, next_name) = (Awaiting::Nothing, next_name, next_name + 1);
                }
                Awaiting::Sync(_) if timed_out => {
                    record(key, What::GaveUp);
                    (client.awaiting, client.name, next_name) = (Awaiting::Nothing, next_name, next_name + 1);
                }
                Awaiting::Nothing if calls < OPERATIONS && rng.below(6) == 0 => {
                    let member = rng.below(MEMBERS as u64) as usize;
                    if !net.nodes[member].serves() {
                        continue;
                    }
                    calls += 1;
                    (client.member, client.since_us) = (member, at_us);
                    let mut call =
                        |key, op| events.push(Event { at_us, client: name, server: member, key, what: What::Call(op) });
                    let reads = rng.below(2) == 0;
                    if reads && read_mode == Reads::Sync {
                        ctx += 1;
                        client.key = rng.below(KEYS.into()) as u32;
                        call(client.key, Op::Read);
                        net.sync(member, ctx);
                        client.awaiting = Awaiting::Sync(ctx);
                    } else {
                        let write = net.propose(member);
                        call(key_of(write), Op::Write(write));
                        client.key = key_of(write + 1);
                        if reads {
                            call(client.key, Op::Read);
                        }
                        client.awaiting = Awaiting::Write(write, reads);
                    }
                }
                _ => {}
            }
        }
        if faults && rng.below(25) == 0 {
            fault(&mut net, rng);
        }
    }
    for client in &clients {
        let Client { name, member, key, awaiting, .. } = *client;
        let mut gave_up = |key| {
            events.push(Event { at_us: end_us, client: name, server: member, key, what: What::GaveUp });
        };
        match awaiting {
            Awaiting::Nothing => {}
            Awaiting::Sync(_) => gave_up(key),
            Awaiting::Write(write, reads) => {
                gave_up(key_of(write));
                if reads {
                    gave_up(key);
                }
            }
        }
    }
    assert_eq!(net.checker.violation, None, "seed {seed}");
    (events, net.checker.epochs())
}

fn first_violation(events: &[Event]) -> Option<(u32, Vec<Event>)> {
    by_key(events).into_iter().find(|(_, events)| !is_linearizable(events))
}

#[test]
fn writes_and_reads_after_a_write_are_linearizable() {
    let (mut reads, mut epochs) = (0, 0);
    for seed in seeds(150) {
        let (events, leaders) = client_history(seed, Reads::Write, true);
        if let Some((key, events)) = first_violation(&events) {
            panic!("seed {seed}, key {key}: not linearizable\n{}", tell(&events));
        }
        reads += events.iter().filter(|event| matches!(event.what, What::Read(_))).count();
        epochs += leaders;
    }
    assert!(reads > 1_000 && epochs > 200, "{reads} {epochs}");
}

#[test]
fn sync_then_read_is_linearizable_without_a_leader_change() {
    let mut reads = 0;
    for seed in seeds(150) {
        let (events, leaders) = client_history(seed, Reads::Sync, false);
        assert_eq!(leaders, 1, "seed {seed}");
        if let Some((key, events)) = first_violation(&events) {
            panic!("seed {seed}, key {key}: not linearizable\n{}", tell(&events));
        }
        reads += events.iter().filter(|event| matches!(event.what, What::Read(_))).count();
    }
    assert!(reads > 3_000, "{reads}");
}

/// `sync` is not linearizable once another leader is established, as in real ZooKeeper. Random schedules rarely hit the window
/// between a leader resuming and its next quorum check.
#[test]
fn a_stale_leader_answers_a_sync() {
    let mut net = Net::established(MEMBERS);
    let old = net.leader().expect("a new leader is established");
    net.freeze(old);
    net.partition(&[old]);
    assert!(net.run_until(20 * S, |net| net.leader().is_some_and(|leader| leader != old)), "{}", net.format_notes());
    let new = net.leader().expect("checked above");
    let event = |at_us, client, server, key, what| Event { at_us, client, server, key, what };
    let write_started = net.now;
    let write = net.propose(new);
    let key = key_of(write);
    assert!(net.run_until(S, |net| net.values(new).contains(&write)));
    let written = net.now;
    net.run(MS);
    net.thaw(old);
    let read_started = net.now;
    net.sync(old, 1);
    assert_eq!(net.nodes[old].synced, [1], "the stale leader answers without a quorum");
    let read = value(&net, old, key);
    let events = [
        event(write_started, 0, new, key, What::Call(Op::Write(write))),
        event(written, 0, new, key, What::Written),
        event(read_started, 1, old, key, What::Call(Op::Read)),
        event(net.now, 1, old, key, What::Read(read)),
    ];
    assert!(!is_linearizable(&events), "{}", tell(&events));
    net.run(S);
    assert!(!net.nodes[old].serves(), "the stale leader soon steps down");
}

/// Returns a value's position in the history; 0 is before the first.
fn position_of(net: &Net, write: u32) -> usize {
    net.checker.history.iter().position(|(_, known)| *known == write).map_or(0, |at| at + 1)
}

#[test]
fn a_session_on_one_member_has_monotonic_reads() {
    let (mut own_writes, mut roaming_regressions) = (0, 0);
    for seed in seeds(100) {
        let rng = &mut Rng::keyed(seed, Domain::Schedule, 4, 0);
        let mut net = Net::new(config(MEMBERS), seed);
        net.start_all();
        net.run_until(10 * S, |net| net.leader().is_some());
        net.latency_us = (MS, 20 * MS);
        let (mut seen, mut roaming) = ([[0; KEYS as usize]; MEMBERS], [0; KEYS as usize]);
        let mut written: [Option<u32>; MEMBERS] = [None; MEMBERS];
        for _ in 0..400 {
            let pause_us = rng.between(MS, 20 * MS);
            net.run(pause_us);
            for member in 0..MEMBERS {
                if !net.nodes[member].serves() {
                    // The session's connection closes when the member stops serving.
                    (seen[member], written[member]) = ([0; KEYS as usize], None);
                    continue;
                }
                let applied = |write: &u32| net.nodes[member].applied.iter().any(|(_, known)| known == write);
                if let Some(write) = written[member].filter(applied) {
                    let key = key_of(write) as usize;
                    seen[member][key] = seen[member][key].max(position_of(&net, write));
                    (written[member], own_writes) = (None, own_writes + 1);
                } else if written[member].is_none() && rng.below(6) == 0 {
                    written[member] = Some(net.propose(member));
                }
                let key = rng.below(KEYS.into()) as u32;
                let at = position_of(&net, value(&net, member, key));
                let key = key as usize;
                assert!(at >= seen[member][key], "seed {seed}: a session at member {member} read older data");
                roaming_regressions += usize::from(at < roaming[key]);
                (seen[member][key], roaming[key]) = (at, at);
            }
            if rng.below(25) == 0 {
                fault(&mut net, rng);
            }
        }
    }
    assert!(own_writes > 300 && roaming_regressions > 50, "{own_writes} {roaming_regressions}");
}
