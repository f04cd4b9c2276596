//! Compares the metrics recorder with a reference implementation, on random traces and real runs.

use std::rc::Rc;

use ha_lab_sim::{
    Domain, Event, Fault, LinkSpec, MachineId, MachineSpec, Origin, Rng, SimTime, Sink, Status, Wire, World, WorldSpec,
};
use ha_lab_test_support::sampling::{sample_or, seeds};

use super::reference::System;
use super::trace_builder::{TraceBuilder, cluster, config};
use ha_lab_systems::ha::config::{Decision, Fallback, Fencing, Lease, Proxy, ReplicationMode, Router, SystemKind};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::{Brief, InSync, Kind, OpKind, Pos, Refusal, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome, StepDown};
use ha_lab_systems::ha::{Config, Ha, Layout};
use ha_lab_systems::measure::{Availability, MeansByRemedy, Metrics, MetricsRecorder, Phases, Remedy};

/// Computes the metrics both ways after some of the events, and compares them.
fn compare(config: &Config, events: &[(SimTime, Event<Ha>)], seed: u64, checks: usize) {
    let mut recorder = MetricsRecorder::new(config);
    let every = (events.len() / checks).max(1);
    for (position, (at, event)) in events.iter().enumerate() {
        recorder.event(*at, position as u64, event);
        let last = position + 1 == events.len();
        if !last && (position % every != every - 1 || events[position + 1].0 == *at) {
            continue;
        }
        let reference = System::new(config, &events[..=position], *at);
        let mut metrics = recorder.strict_metrics(*at);
        (metrics.probes.mttd_us, metrics.probes.mttr_by) = (None, MeansByRemedy::default());
        metrics.failovers += std::mem::take(&mut metrics.switchovers); // the reference doesn't track which changes were requested
        let of_probes_and_counts = Metrics {
            availability: Availability { time: None, ..metrics.availability },
            downtime_us: 0,
            incidents: 0,
            mttf_us: None,
            mttr_us: None,
            mttr_by: MeansByRemedy::default(),
            achieved_recovery_us: None,
            achieved_loss: 0,
            achieved_loss_us: 0,
            ..metrics
        };
        assert_eq!(
            of_probes_and_counts,
            reference.metrics(),
            "seed {seed}, after {position} events, at {} µs",
            at.us()
        );
        assert!(recorder.outages().is_sorted_by_key(|outage| outage.started), "seed {seed}");
        let mut outages: Vec<_> = recorder.outages().iter().map(|i| (i.started, i.shard, i.ended)).collect();
        outages.sort();
        assert_eq!(outages, reference.outages(), "seed {seed}");
        check_sums(&recorder, *at, seed);
    }
}

/// Checks the invariants of the metrics recorder.
fn check_sums(recorder: &MetricsRecorder, now: SimTime, seed: u64) {
    let metrics = recorder.strict_metrics(now);
    let outages: u64 = recorder.outages().iter().map(|outage| outage.outage_us(now)).sum();
    let shards = u64::from(recorder.shards());
    assert_eq!(outages / shards, metrics.probes.downtime_us, "seed {seed}: the outages add up to the downtime");
    assert!(metrics.probes.downtime_us <= metrics.probes.any_down_us, "seed {seed}: a mean does not exceed the total");
    for outage in recorder.outages() {
        let expected_us = if outage.open() { 0 } else { outage.outage_us(now) };
        assert_eq!(outage.phases.sum_us(), expected_us, "seed {seed}: the phases add up to the outage: {outage:?}");
        if outage.open() {
            assert_eq!(outage.phases, Phases::default());
        }
    }
    let by = metrics.probes.mttr_by;
    for (remedy, mean) in Remedy::ALL.into_iter().zip([by.failover_us, by.planned_us, by.repair_us, by.rerouting_us]) {
        let matching = recorder.outages().iter().filter(|outage| outage.remedy == Some(remedy));
        let lengths: Vec<u64> = matching.map(|outage| outage.outage_us(now)).collect();
        assert_eq!(mean, lengths.iter().sum::<u64>().checked_div(lengths.len() as u64), "seed {seed}: {remedy:?}");
    }
    let splits = recorder.split_brains().iter().map(|split| split.until.unwrap_or(now).since(split.from)).sum::<u64>();
    assert_eq!(splits, metrics.split_brain_us, "seed {seed}");
    assert_eq!(
        recorder.failovers().iter().map(|failover| failover.lost).max().unwrap_or(0).max(metrics.achieved_loss),
        metrics.achieved_loss
    );
    let lost = recorder.losses().lost;
    assert!(metrics.achieved_loss <= lost && (metrics.achieved_loss > 0) == (lost > 0), "seed {seed}");
    assert!(recorder.failovers().iter().map(|failover| failover.lost).sum::<u64>() <= lost, "seed {seed}");
    assert!(recorder.timeline().is_sorted_by(|a, b| a.from < b.from && a.state != b.state), "seed {seed}");
}

type Events = Vec<(SimTime, Event<Ha>)>;

/// How long a random trace is.
const LENGTH_US: u64 = 20_000_000;

/// Generates a trace of arbitrary events on all machines, whether or not they make sense.
fn random_trace(seed: u64, shards: u8) -> (Config, Events) {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 1, u64::from(shards));
    let client_groups = 1 + rng.below(3) as usize;
    let mut config = if shards == 0 { config(client_groups) } else { cluster(client_groups, shards) };
    config.clients.read_permille = if rng.below(5) == 0 { 1000 } else { 500 };
    config.nodes.fencing.epochs = rng.below(2) == 0;
    config.nodes.replication.mode =
        [ReplicationMode::Async, ReplicationMode::SemiSync { standbys: 1 }, ReplicationMode::Sync]
            [rng.below(3) as usize];
    if rng.below(2) == 0 {
        config.nodes.replication.fallback = Fallback::Degrade { after_us: 1 };
    }
    if let SystemKind::Cluster(cluster) = &mut config.system {
        cluster.workers.copies = 2 + rng.below(2) as u8;
        cluster.workers.lease.checked = rng.below(2) == 0;
    }
    let mut events = TraceBuilder::new(config.clone()).events();
    add_probes(&mut rng, &config, &mut events);
    for shard in 0..config.shards() {
        add_roles_and_requests(&mut rng, &config, shard, &mut events);
    }
    if config.cluster().is_some() {
        add_manager(&mut rng, &config, &mut events);
    }
    events.sort_by_key(|(at, _)| *at);
    (config, events)
}

/// Adds probes. Each client group alternates between good and bad periods, separately for each shard.
fn add_probes(rng: &mut Rng, config: &Config, events: &mut Events) {
    let shards = config.shards();
    let mut add = |at: u64, event: Event<Ha>| events.push((SimTime::from_us(at), event));
    for client_group in 0..config.layout.clients.len() as u8 {
        let machine = config.layout.clients[usize::from(client_group)];
        let (mut bad, mut until) = (vec![false; shards.into()], vec![0; shards.into()]);
        let mut at = rng.below(50_000);
        let mut ordinal = 0;
        while at < LENGTH_US {
            for key in 0..shards {
                let (bad, until) = (&mut bad[usize::from(key)], &mut until[usize::from(key)]);
                if at >= *until {
                    *bad = !*bad && rng.below(2) == 0;
                    *until = at + rng.between(20_000, 1_500_000);
                }
                for kind in [OpKind::Write, OpKind::Read] {
                    let id = RequestId { client_group, ordinal, is_probe: true };
                    ordinal += 1;
                    let good = *bad == (rng.below(8) == 0);
                    let outcome = if good { Outcome::Done } else { Outcome::Failed };
                    let duration_us = match rng.below(6) {
                        0 if !good => 1_000_000, // it hangs
                        0 => rng.between(100, 400_000),
                        _ => rng.between(100, 30_000),
                    };
                    add(at, Event::Note { machine, lane: 0, note: Note::Issued { id, kind, key } });
                    let note = Note::Finished { id, kind, key, outcome, version: Pos::default() };
                    add(at + duration_us, Event::Note { machine, lane: 0, note });
                }
            }
            at += 50_000;
        }
    }
}

/// Adds promotions, step-downs, following, freezes and crashes (with the first shard), and then requests.
fn add_roles_and_requests(rng: &mut Rng, config: &Config, lane: u8, events: &mut Events) {
    let mut add = |at: u64, event: Event<Ha>| events.push((SimTime::from_us(at), event));
    let mut epoch = 1;
    let mut epochs = vec![(1, usize::from(lane) % 3)]; // with the node of each
    let mut statuses = vec![Status::Up; config.layout.machines()];
    let mut ends = vec![100];
    let mut at = 0;
    while at < LENGTH_US {
        at += rng.between(1_000, 600_000);
        let node = rng.below(3) as usize;
        let machine = MachineId::from_index(node);
        let other = MachineId::from_index(rng.below(3) as usize);
        let (some_epoch, _) = epochs[rng.below(epochs.len() as u64) as usize];
        let note = match rng.below(16) {
            0 | 1 => {
                let any = rng.below(epochs.len() as u64) as usize;
                let parent = any.max(epochs.len() - 1 - rng.below(2) as usize % epochs.len());
                let base = Pos { epoch: epochs[parent].0, index: rng.below(ends[parent] + 1) as u32 };
                epoch += 1 + rng.below(3) as u32;
                epochs.push((epoch, node));
                ends.push(u64::from(base.index) + 100);
                Note::BecameMaster { epoch, base, logs_read: 1 }
            }
            2 => Note::SteppedDown { epoch: some_epoch, why: StepDown::NewerEpoch },
            3..=5 => Note::Follows { master: other, epoch: some_epoch },
            6 => Note::Trusted { master: other },
            7 => Note::Voted { candidate: other, epoch: some_epoch, why: Refusal::None },
            8 => Note::Degraded { on: rng.below(2) == 0, needed: 1 },
            9 => {
                let members = 1 + rng.below(7) as u8;
                Note::InSyncSet { set: InSync { epoch: some_epoch, version: rng.below(9) as u32, members } }
            }
            10 => Note::SwitchoverBegan { to: other },
            11 => Note::SwitchoverFailed { to: other },
            12 => Note::Suspected { master: other, silent_us: 1 },
            13 => Note::Decided { epoch: some_epoch, votes: 1, needed: 1, logs_read: 1 },
            14 if lane == 0 => {
                let machine = MachineId::from_index(rng.below(config.layout.machines() as u64) as usize);
                let up = statuses[machine.index()] == Status::Up;
                let crashes = rng.below(2) == 0;
                let (fault, status) = match (up, crashes) {
                    (true, true) => (Fault::MachineCrash(machine), Status::Down),
                    (true, false) => (Fault::Freeze(machine), Status::Frozen),
                    (false, _) => (Fault::Restart(machine), Status::Up),
                };
                statuses[machine.index()] = status;
                add(at, Event::Fault { origin: Origin::Hand, fault });
                add(at, Event::Machine { machine, status, lost_writes: 0 });
                continue;
            }
            _ if lane == 0 => {
                let fault = if rng.below(2) == 0 { Fault::Partition(rng.below(64)) } else { Fault::Heal };
                if fault != Fault::Partition(0) {
                    add(at, Event::Fault { origin: Origin::Random, fault });
                }
                continue;
            }
            _ => continue,
        };
        add(at, Event::Note { machine, lane, note });
    }

    // Requests, each acknowledged by a random node.
    let promoted: Vec<(u64, u32)> = events
        .iter()
        .filter_map(|(at, event)| match event {
            Event::Note { lane: note_lane, note: Note::BecameMaster { epoch, .. }, .. } if *note_lane == lane => {
                Some((at.us(), *epoch))
            }
            _ => None,
        })
        .collect();
    let mut add = |at: u64, event: Event<Ha>| events.push((SimTime::from_us(at), event));
    let client = config.layout.clients[0];
    let shards = config.shards();
    for ordinal in 0..150 {
        let at = rng.below(LENGTH_US);
        let (duration_us, key) = (rng.between(1_000, 400_000), rng.below(3) as u8 * shards + lane);
        let known: Vec<u32> = promoted.iter().filter(|(when, _)| *when < at).map(|(_, epoch)| *epoch).collect();
        let position = known.len() - 1 - (rng.below(3) as usize).min(known.len() - 1);
        let (epoch, node) = epochs[epochs.iter().position(|(epoch, _)| *epoch == known[position]).unwrap()];
        let version = Pos { epoch, index: 1 + ordinal * 97 % 150 }; // each log index once
        let kind = if rng.below(3) == 0 { OpKind::Read } else { OpKind::Write };
        let outcome =
            [Outcome::Done, Outcome::Done, Outcome::Done, Outcome::Failed, Outcome::Unknown][rng.below(5) as usize];
        let id = RequestId { client_group: 0, ordinal: ordinal * u32::from(shards) + u32::from(lane), is_probe: false };
        add(at, Event::Note { machine: client, lane: 0, note: Note::Issued { id, kind, key } });
        if kind == OpKind::Write && outcome == Outcome::Done {
            let note = Note::Acknowledged { id, pos: version, standbys: 0 };
            add(at + rng.between(1, duration_us - 1), Event::Note { machine: MachineId::from_index(node), lane, note });
        }
        add(
            at + duration_us,
            Event::Note { machine: client, lane: 0, note: Note::Finished { id, kind, key, outcome, version } },
        );
    }
}

/// Adds the manager's notes about leases and ownership, its members' own notes, and acts of masters.
fn add_manager(rng: &mut Rng, config: &Config, events: &mut Events) {
    let mut add = |at: u64, event: Event<Ha>| events.push((SimTime::from_us(at), event));
    let mut at = 0;
    while at < LENGTH_US {
        at += rng.between(1_000, 100_000);
        let (shard, worker) = (rng.below(config.shards().into()) as u8, rng.below(3) as u8);
        let from = config.layout.data[usize::from(worker)];
        let member = config.layout.members[rng.below(3) as usize];
        let token = rng.below(60) as u32;
        let note = match rng.below(8) {
            0 => Note::Registry(registry::Note::Expired { worker, lease: 1, silent_us: 1 }),
            1 => Note::Registry(registry::Note::Revoked { worker, lease: 1 }),
            2 => Note::Registry(registry::Note::Assigned { shard, worker, token }),
            3 => Note::BecameMaster { epoch: token + 100, base: Pos::default(), logs_read: 1 },
            4 => Note::SteppedDown { epoch: token, why: StepDown::NoQuorum },
            _ => {
                let brief = Brief {
                    kind: Kind::Heartbeat,
                    is_probe: false,
                    epoch: 1,
                    number: 0,
                    encoded_detail: 0,
                    lane: shard,
                };
                let arrives = SimTime::from_us(at + 1);
                add(at, Event::Sent { id: 0, from, to: config.layout.data[0], wire: Wire::Datagram, arrives, brief });
                continue;
            }
        };
        add(at, Event::Note { machine: member, lane: 0, note });
    }
}

/// A sink that keeps the events that the metrics recorder uses.
struct EventCollector<'a>(&'a mut Vec<(SimTime, Event<Ha>)>);

impl Sink<Ha> for EventCollector<'_> {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let is_heartbeat = matches!(event, Event::Sent { brief, .. } if brief.kind == Kind::Heartbeat);
        if is_heartbeat || matches!(event, Event::Note { .. } | Event::Machine { .. } | Event::Fault { .. }) {
            self.0.push((at, *event));
        }
    }
}

/// Runs a real system with a fault injected every few seconds and repaired some time later.
fn real_run(seed: u64, seconds: u64) -> (Config, Vec<(SimTime, Event<Ha>)>) {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 2, 0);
    let client_groups = 1 + rng.below(3) as usize;
    let proxies = rng.below(3) as usize;
    let mut config = config(client_groups);
    config.seed = seed;
    config.layout = Layout::new(3, false, proxies, false, false, false, client_groups);
    config.router = match proxies {
        0 if rng.below(2) == 0 => Router::Vip,
        0 => Router::Discovery,
        _ => Router::Proxy(Proxy {
            proxies: proxies as u8,
            check_us: 200_000,
            check_timeout_us: 100_000,
            fall: 2,
            rise: 2,
            deep: rng.below(2) == 0,
            shutdown_sessions: true,
            ..Proxy::default()
        }),
    };
    config.clients.mean_gap_us = Some(150_000);
    config.clients.probe_us = Some(100_000);
    config.clients.attempts = 1 + rng.below(3) as u8;
    config.clients.backoff_us = 50_000;
    let nodes = &mut config.nodes;
    nodes.replication.mode = [ReplicationMode::Async, ReplicationMode::SemiSync { standbys: 1 }, ReplicationMode::Sync]
        [rng.below(3) as usize];
    if rng.below(2) == 0 {
        nodes.replication.fallback = Fallback::Degrade { after_us: 500_000 };
    }
    if rng.below(3) == 0 {
        nodes.decision = Decision::Alone { canvass_us: 200_000 };
    }
    let lease = Lease { length_us: 500_000, drift_ppm: 1_000 };
    nodes.fencing = Fencing { lease: (rng.below(3) == 0).then_some(lease), epochs: rng.below(3) > 0, stonith: None };
    nodes.recovery_us = rng.below(2) * 100_000;
    nodes.write_us = 300;
    nodes.read_us = 100;
    let machines = config.layout.machines();
    let link = LinkSpec { latency_lo_us: 500, latency_hi_us: 5_000, loss_ppm: 1_000 };
    let spec = WorldSpec {
        config: Rc::new(config.clone()),
        machines: vec![MachineSpec { sync_us: 1_000, ..MachineSpec::default() }; machines],
        links: vec![link; machines * machines],
        connection_timeout_us: 2_000_000,
    };
    let mut events = Vec::new();
    let mut collector = EventCollector(&mut events);
    let mut world = World::<Ha>::new(seed, spec);
    world.start(&mut collector);
    let mut repairs: Vec<(SimTime, Fault<Ha>)> = Vec::new();
    let mut next = SimTime::from_us(rng.between(1_000_000, 4_000_000));
    while world.now() < SimTime::from_us(seconds * 1_000_000) {
        repairs.sort_by_key(|(at, _)| std::cmp::Reverse(*at));
        let (at, fault) = match repairs.last() {
            Some((at, fault)) if *at < next => {
                let due = (*at, *fault);
                repairs.pop();
                due
            }
            _ => {
                let at = next;
                next = at.after(rng.between(500_000, 5_000_000));
                let victims = if rng.below(6) == 0 { machines } else { 3 };
                let machine = MachineId::from_index(rng.below(victims as u64) as usize);
                let (fault, end) = match rng.below(6) {
                    0 => (Fault::ProcessCrash(machine), Fault::Restart(machine)),
                    1 => (Fault::MachineCrash(machine), Fault::Restart(machine)),
                    2 => (Fault::PowerLoss(machine), Fault::Restart(machine)),
                    3 | 4 => (Fault::Freeze(machine), Fault::Thaw(machine)),
                    _ => (Fault::partition(machines, |m| u8::from(m == machine)), Fault::Heal),
                };
                repairs.push((at.after(rng.between(100_000, 6_000_000)), end));
                (at, fault)
            }
        };
        world.run_until(at, &mut collector);
        world.apply(Origin::Random, &fault, &mut collector);
    }
    (config, events)
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn real_runs_match_the_reference() {
    compare_real_runs(10, 30);
}

#[test]
#[ignore = "minutes: ./dev prove"]
fn prove_only_many_real_runs_match_the_reference() {
    compare_real_runs(300, 60);
}

fn compare_real_runs(runs: u64, seconds: u64) {
    for seed in seeds(runs) {
        let (config, events) = real_run(seed, seconds);
        println!("HALAB_SEED={seed} cargo test --lib real_runs: {} events", events.len());
        compare(&config, &events, seed, 4);
    }
}

#[test]
fn a_checkpoint_continues_like_the_original_run() {
    for seed in seeds(6) {
        let (config, events) = real_run(seed, 30);
        let mut original = MetricsRecorder::new(&config);
        let mut from_checkpoint = original.clone();
        for (position, (at, event)) in events.iter().enumerate() {
            if position % 100 == 0 {
                assert_eq!(original, from_checkpoint, "HALAB_SEED={seed}");
                from_checkpoint = original.clone();
            }
            original.event(*at, position as u64, event);
            from_checkpoint.event(*at, position as u64, event);
        }
        assert_eq!(original, from_checkpoint, "HALAB_SEED={seed}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_traces_match_the_reference() {
    for seed in seeds(20) {
        let (config, events) = random_trace(seed, 0);
        println!("HALAB_SEED={seed} cargo test --lib random_traces: {} events", events.len());
        compare(&config, &events, seed, 4);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_clusters_match_the_reference() {
    for seed in seeds(sample_or(8, 20)) {
        let (config, events) = random_trace(seed, 1 + (seed % 4) as u8);
        println!("HALAB_SEED={seed} cargo test --lib random_clusters: {} events", events.len());
        compare(&config, &events, seed, 3);
    }
}
