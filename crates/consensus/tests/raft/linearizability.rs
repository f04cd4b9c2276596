//! Consistency for the clients of a Raft ensemble, per key. Writes and read-index reads are linearizable, and local
//! reads are monotonic within a session.
//!
//! A command is a number, which is both the value and, modulo [`KEYS`], the key. An unanswered write may take effect at
//! any later time, or never.

use std::collections::BTreeMap;

use ha_lab_consensus::raft::{Config, Raft};
use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::linearizability::{Event, Op, What, by_key, is_linearizable, tell};
use ha_lab_test_support::sampling::seeds;

use crate::net::{Lost, Net};

const MS: u64 = 1_000;
const SERVERS: usize = 3;
const KEYS: u32 = 4;
/// Operations per history, over all keys.
const OPERATIONS: usize = 100;
const TIMEOUT_US: u64 = 300 * MS;
/// A client that gives up on an operation continues under a new name.
const CLIENTS: usize = 4;

/// What a client is waiting for.
#[derive(Clone, Copy)]
enum Pending {
    Nothing,
    /// The value to be applied at the server where it was proposed.
    Value(u32),
    /// The answer to this read.
    Ticket(u64),
}

struct Client {
    /// The client's ID in the history.
    name: usize,
    server: usize,
    key: u32,
    since_us: u64,
    pending: Pending,
}

fn key_of(number: u32) -> u32 {
    number % KEYS
}

/// The newest value of a key at a server.
fn value(net: &Net, server: usize, key: u32) -> u32 {
    net.values(server).iter().rev().copied().find(|number| key_of(*number) == key).unwrap_or(0)
}

/// Runs clients through a random fault schedule, and returns their history.
fn client_history(seed: u64, config: Config) -> Vec<Event> {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 1, 0);
    let mut net = Net::new(seed, config, SERVERS, SERVERS);
    net.latency_us = (500, [2, 20, 60][rng.below(3) as usize] * MS);
    net.loss_ppm = [0, 50_000][rng.below(2) as usize];
    net.run(700 * MS);
    let mut events = Vec::new();
    let mut calls = 0;
    let client = |name| Client { name, server: 0, key: 0, since_us: 0, pending: Pending::Nothing };
    let mut clients: Vec<_> = (0..CLIENTS).map(client).collect();
    let mut next_name = CLIENTS;
    let end_us = net.now_us + 6_000 * MS;
    while net.now_us < end_us {
        net.run(rng.between(MS, 10 * MS));
        for client in &mut clients {
            record_response(&net, client, &mut next_name, &mut events);
            if matches!(client.pending, Pending::Nothing) && calls < OPERATIONS && rng.below(6) == 0 {
                calls += usize::from(call(&mut net, client, &mut rng, &mut events));
            }
        }
        if rng.below(12) == 0 {
            fault(&mut net, &mut rng);
        }
    }
    for client in clients.iter().filter(|client| !matches!(client.pending, Pending::Nothing)) {
        let Client { name, server, key, .. } = *client;
        events.push(Event { at_us: net.now_us, client: name, server, key, what: What::GaveUp });
    }
    assert_eq!(
        net.checks.violation.as_deref().filter(|violation| !violation.starts_with("stale read")),
        None,
        "seed {seed}"
    );
    events
}

/// Starts an operation at a random server, and returns whether it started. Writes go only to a server that acts as
/// leader.
fn call(net: &mut Net, client: &mut Client, rng: &mut Rng, events: &mut Vec<Event>) -> bool {
    let up = |net: &Net, server: usize| net.nodes[server].server.is_some();
    let leads = |net: &Net, server: usize| net.nodes[server].server.as_ref().is_some_and(Raft::is_leader);
    let server = rng.below(SERVERS as u64) as usize;
    if !up(net, server) {
        return false;
    }
    let writes = leads(net, server) && rng.below(2) == 0;
    let (op, key, pending);
    if writes {
        let at_us = net.now_us;
        let number = net.propose(server);
        (op, key, pending) = (Op::Write(number), key_of(number), Pending::Value(number));
        debug_assert_eq!(at_us, net.now_us);
    } else {
        key = rng.below(KEYS.into()) as u32;
        let reads_before = net.reads.len();
        let ticket = net.read(server);
        if net.reads.len() > reads_before && net.reads[reads_before].2.is_none() {
            return false; // the server has no leader and refuses at once
        }
        (op, pending) = (Op::Read, Pending::Ticket(ticket));
    }
    (client.server, client.key, client.since_us, client.pending) = (server, key, net.now_us, pending);
    events.push(Event { at_us: net.now_us, client: client.name, server, key, what: What::Call(op) });
    true
}

fn record_response(net: &Net, client: &mut Client, next_name: &mut usize, events: &mut Vec<Event>) {
    let Client { name, server, key, .. } = *client;
    let mut record = |what| events.push(Event { at_us: net.now_us, client: name, server, key, what });
    let timed_out = net.now_us > client.since_us + TIMEOUT_US;
    match client.pending {
        Pending::Value(number) if net.nodes[server].server.is_some() && net.values(server).contains(&number) => {
            record(What::Written);
            client.pending = Pending::Nothing;
        }
        Pending::Ticket(ticket) => match net.reads.iter().find(|(_, read, _)| *read == ticket) {
            // The value comes from the state applied by now, which may be newer than the read requires.
            Some((_, _, Some(_))) if net.nodes[server].server.is_some() => {
                record(What::Read(value(net, server, key)));
                client.pending = Pending::Nothing;
            }
            None if !timed_out => {}
            _ => {
                record(What::GaveUp);
                client.pending = Pending::Nothing;
                (client.name, *next_name) = (*next_name, *next_name + 1);
            }
        },
        Pending::Value(_) if timed_out => {
            record(What::GaveUp);
            client.pending = Pending::Nothing;
            (client.name, *next_name) = (*next_name, *next_name + 1);
        }
        Pending::Nothing | Pending::Value(_) => {}
    }
}

fn fault(net: &mut Net, rng: &mut Rng) {
    let server = rng.below(SERVERS as u64) as usize;
    match rng.below(8) {
        0 => net.crash(server, Lost::AllBut(rng.below(3) as usize)),
        1 => {
            if let Some(leader) = net.leader() {
                net.isolate(leader);
            }
        }
        2 => net.partition(rng.below(1 << SERVERS) as u32),
        3 => net.campaign(server),
        4 | 5 => net.heal(),
        _ => (0..SERVERS).for_each(|server| net.start(server)),
    }
}

/// Alternates between configurations with and without pre-vote and check-quorum.
fn config(seed: u64) -> Config {
    let guarded = seed.is_multiple_of(2);
    Config { pre_vote: guarded, check_quorum: guarded, ..Config::paper() }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn writes_and_read_index_reads_are_linearizable() {
    let seeds = seeds(400);
    let (mut operations, mut answered, mut open) = (0, 0, 0);
    for seed in seeds.clone() {
        let events = client_history(seed, config(seed));
        for (key, events) in by_key(&events) {
            assert!(
                is_linearizable(&events),
                "seed {seed}, key {key}: not linearizable\n{}replay: HALAB_SEED={seed} cargo test \
                 --test raft linearizability -- --include-ignored",
                tell(&events)
            );
            operations += events.iter().filter(|event| matches!(event.what, What::Call(_))).count();
            answered += events.iter().filter(|event| matches!(event.what, What::Read(_))).count();
            open += events.iter().filter(|event| event.what == What::GaveUp).count();
        }
    }
    println!("{seeds:?}: {operations} operations, {answered} reads answered, {open} left open");
    assert!(seeds.end - seeds.start == 1 || (operations > 20_000 && answered > 5_000 && open > 500));
}

/// §6.4: the checker catches a leader that answers reads without confirming its leadership.
#[test]
fn a_read_index_without_a_quorum_is_caught() {
    let found = (0..2_000).find_map(|seed| {
        let events = client_history(seed, Config { read_index_without_quorum: true, ..config(seed) });
        let (key, events) = by_key(&events).into_iter().find(|(_, events)| !is_linearizable(events))?;
        Some((seed, key, events))
    });
    let (seed, key, events) = found.expect("a stale read, somewhere among 2000 schedules");
    println!("seed {seed}, key {key}: not linearizable, as it should be\n{}", tell(&events));
    let intact: Vec<_> = by_key(&client_history(seed, config(seed))).into_values().collect();
    assert!(intact.iter().all(|events| is_linearizable(events)), "the same schedule with the round of heartbeats");
}

/// Tests the checker: a read that overlaps a write may return either value, but a later read may not.
#[test]
fn the_checker_tells_stale_reads_from_concurrent_ones() {
    let event = |at_us, client, what| Event { at_us, client, server: 0, key: 0, what };
    let write = |number| What::Call(Op::Write(number));
    let read = What::Call(Op::Read);
    let stale = [event(0, 0, write(4)), event(1, 0, What::Written), event(2, 1, read), event(3, 1, What::Read(0))];
    assert!(!is_linearizable(&stale));
    let concurrent = [event(0, 0, write(4)), event(2, 1, read), event(3, 1, What::Read(0)), event(4, 0, What::Written)];
    assert!(is_linearizable(&concurrent));
    let open = |seen| {
        [
            event(0, 0, write(4)),
            event(1, 0, What::GaveUp),
            event(2, 1, read),
            event(3, 1, What::Read(seen)),
            event(4, 1, read),
            event(5, 1, What::Read(4)),
            event(6, 1, read),
            event(7, 1, What::Read(4)),
        ]
    };
    assert!(is_linearizable(&open(0)) && is_linearizable(&open(4)), "an unanswered write may take effect at any time");
    let mut reverted = open(4);
    reverted[7].what = What::Read(0);
    assert!(!is_linearizable(&reverted), "a write that was read cannot be undone");
}

/// The newest values that a session has read.
#[derive(Default)]
struct Session {
    /// The log position of the last value read, for each key.
    seen: BTreeMap<u32, usize>,
}

/// Returns the position of a value among all committed values, or 0 for the initial value.
fn position_of(net: &Net, number: u32) -> usize {
    net.checks.values(usize::MAX).iter().position(|known| *known == number).map_or(0, |at| at + 1)
}

impl Session {
    /// Records a read, and returns whether it is at least as new as the previous one.
    fn record_read(&mut self, key: u32, position: usize) -> bool {
        let before = self.seen.insert(key, position).unwrap_or(0);
        position >= before
    }
}

/// A local read returns the server's applied state. A session that stays on one running server gets monotonic reads and
/// read-your-writes. A session that changes servers doesn't.
#[test]
fn local_reads_of_a_session_never_go_back_unless_it_changes_servers() {
    let (mut reads, mut own_writes, mut regressions) = (0, 0, 0);
    for seed in seeds(400) {
        let mut rng = Rng::keyed(seed, Domain::Schedule, 2, 0);
        let mut net = Net::new(seed, config(seed), SERVERS, SERVERS);
        net.latency_us = (500, 60 * MS);
        net.run(700 * MS);
        let mut sticky: Vec<Session> = (0..SERVERS).map(|_| Session::default()).collect();
        let mut roaming = Session::default();
        let mut written: Vec<Option<u32>> = vec![None; SERVERS];
        for _ in 0..400 {
            net.run(rng.between(MS, 15 * MS));
            for server in 0..SERVERS {
                if net.nodes[server].server.is_none() {
                    (sticky[server], written[server]) = (Session::default(), None);
                    continue;
                }
                if let Some(number) = written[server].filter(|number| net.values(server).contains(number)) {
                    // The write is acknowledged, so later reads of the session must see it.
                    let (key, at) = (key_of(number), position_of(&net, number));
                    let seen = sticky[server].seen.entry(key).or_insert(0);
                    *seen = at.max(*seen);
                    written[server] = None;
                    own_writes += 1;
                }
                if written[server].is_none() && rng.below(8) == 0 && net.server(server).is_leader() {
                    written[server] = Some(net.propose(server));
                }
                let key = rng.below(KEYS.into()) as u32;
                let at = position_of(&net, value(&net, server, key));
                assert!(
                    sticky[server].record_read(key, at),
                    "seed {seed}: a session at server {server} reads older data for key {key}"
                );
                regressions += usize::from(!roaming.record_read(key, at));
                reads += 1;
            }
            if rng.below(12) == 0 {
                fault(&mut net, &mut rng);
            }
        }
    }
    println!("{reads} local reads, {own_writes} own writes seen; roaming sessions went back {regressions} times");
    assert!(own_writes > 500 && regressions > 500, "the schedules exercise both cases: {own_writes} {regressions}");
}
