//! Each built-in scenario shows the behaviour that its description claims.

use std::rc::Rc;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{self, Durability, Ejection, Run, Scenario, Setup};
use ha_lab_sim::{Event, Fault, MachineId, Micros, Origin, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Refusal;
use ha_lab_systems::ha::note::{FencedBy, Note, Outcome, Stale, StepDown};
use ha_lab_systems::measure::{Cause, Health, Metrics, MetricsRecorder, Phases, ProbeOutage, State};

/// A finished run of a built-in scenario.
struct Observed {
    name: &'static str,
    seed: u64,
    until: SimTime,
    recorder: MetricsRecorder,
    trace: Vec<(SimTime, Event<Ha>)>,
}

fn built_in_run(name: &'static str) -> Observed {
    let preset = scenario::preset(name).unwrap_or_else(|| panic!("there is no scenario {name}"));
    let scenario = scenario::parse(preset.json).unwrap_or_else(|problems| panic!("{name}:\n{problems}"));
    run(name, &scenario)
}

fn run(name: &'static str, scenario: &Scenario) -> Observed {
    // Most tests also pass with other seeds: `HALAB_SEED=7 cargo test --test protocols built_in_scenarios -- --include-ignored`.
    let other = std::env::var("HALAB_SEED").ok().and_then(|seed| seed.parse().ok());
    let (seed, until) = (other.unwrap_or(scenario.seed), SimTime::from_us(scenario.until_us));
    let mut run = Run::new(scenario, seed);
    let mut sinks = (MetricsRecorder::new(run.world().config()), Vec::new());
    run.start(&mut sinks);
    run.run_until(until, &mut sinks);
    assert_eq!(run.skipped(), [], "{name}: every planned action applies");
    let (recorder, trace) = sinks;
    let observed = Observed { name, seed, until, recorder, trace };
    for outage in observed.recorder.outages().iter().filter(|outage| !outage.open()) {
        let sum = outage.phases.sum_us();
        assert_eq!(sum, outage.outage_us(until), "{}: the phases add up", observed.replay());
    }
    observed
}

impl Observed {
    /// Returns the command that replays the run.
    fn replay(&self) -> String {
        format!("halab run {} --seed {}", self.name, self.seed)
    }

    fn metrics(&self) -> Metrics {
        self.recorder.strict_metrics(self.until)
    }

    fn outages(&self) -> &[Rc<ProbeOutage>] {
        self.recorder.outages()
    }

    /// Returns the only outage.
    fn outage(&self) -> &ProbeOutage {
        match self.outages() {
            [outage] => outage,
            other => panic!("{}: one outage expected, not {other:#?}", self.replay()),
        }
    }

    fn notes(&self) -> impl Iterator<Item = (SimTime, MachineId, Note)> + '_ {
        self.trace.iter().filter_map(|(at, event)| match event {
            Event::Note { machine, note, .. } => Some((*at, *machine, *note)),
            _ => None,
        })
    }

    fn count(&self, predicate: impl Fn(&Note) -> bool) -> usize {
        self.notes().filter(|(_, _, note)| predicate(note)).count()
    }

    #[track_caller]
    fn holds(&self, condition: bool, expectation: &str) {
        assert!(condition, "{expectation}\n{}\n{:#?}\n{:#?}", self.replay(), self.metrics(), self.outages());
    }
}

const SECOND: Micros = 1_000_000;

/// Returns the name of the longest phase.
fn longest(phases: Phases) -> &'static str {
    let all = [
        (phases.detect_us, "detect"),
        (phases.decide_us, "decide"),
        (phases.fence_us, "fence"),
        (phases.promote_us, "promote"),
        (phases.redirect_us, "redirect"),
        (phases.resume_us, "resume"),
        (phases.repair_us, "repair"),
    ];
    all.into_iter().max().map_or("", |(_, name)| name)
}

#[test]
fn a_crash_costs_seconds_and_no_acknowledged_write() {
    let crash = built_in_run("crash");
    let metrics = crash.metrics();
    crash.holds(crash.recorder.failovers().len() == 1, "one failover");
    crash.holds(metrics.writes.lost == 0 && metrics.split_brains == 0, "no lost write and no split brain");
    let outage = crash.outage();
    crash.holds(outage.cause == Cause::Fault && !outage.open(), "the crash caused the outage, which has ended");
    crash.holds((2 * SECOND..10 * SECOND).contains(&outage.outage_us(crash.until)), "the outage lasts 2 to 10 s");
    crash.holds(longest(outage.phases) == "detect", "detection takes longest");
}

#[test]
fn in_the_textbook_example_the_standby_detects_the_failure_and_takes_over() {
    let example = built_in_run("article-example");
    example.holds(example.outage().fault_at == Some(SimTime::from_us(5 * SECOND)), "the master fails at 5 s");
    example.holds(example.recorder.failovers().len() == 1, "the standby detects the failure and takes over");
}

#[test]
fn a_planned_switchover_detects_nothing_and_loses_nothing() {
    let planned = built_in_run("planned-switchover");
    let crash = built_in_run("crash");
    planned.holds(
        planned.recorder.failovers().iter().all(|failover| failover.planned),
        "every change of master is planned",
    );
    planned.holds(planned.recorder.failovers().len() == 2, "two switchovers");
    planned.holds(planned.metrics().writes.lost == 0, "nothing is lost");
    for pause in planned.outages() {
        planned.holds(pause.cause == Cause::Planned && pause.phases.detect_us == 0, "nothing had to be detected");
        let shorter = pause.outage_us(planned.until) < crash.outage().outage_us(crash.until);
        planned.holds(shorter, "shorter than a crash");
    }
}

#[test]
fn asynchronous_replication_loses_acknowledged_writes() {
    let lost = built_in_run("async-loss");
    lost.holds(lost.metrics().writes.lost > 0, "acknowledged writes are lost");
    lost.holds(lost.metrics().split_brains == 0, "no split brain");
    lost.holds(
        lost.count(|note| matches!(note, Note::Rewound { dropped: 1.., .. })) > 0,
        "the old master discards its unreplicated writes",
    );
}

#[test]
fn a_silent_fallback_to_asynchronous_replication_loses_writes() {
    let silent = built_in_run("silent-fallback");
    silent.holds(
        silent.count(|note| matches!(note, Note::Degraded { on: true, .. })) > 0,
        "the master falls back to asynchronous replication",
    );
    silent.holds(silent.metrics().writes.lost > 0, "unreplicated writes are lost");
}

#[test]
fn a_standby_that_decides_alone_causes_split_brain() {
    let split = built_in_run("split-brain");
    split.holds(split.metrics().split_brains == 1, "one split brain");
    split.holds(split.metrics().split_brain_us > 5 * SECOND, "the split brain lasts over 5 s");
    split.holds(split.metrics().writes.conflicting > 0, "the masters acknowledge conflicting writes");
}

#[test]
fn a_majority_and_a_lease_prevent_the_split_brain() {
    let prevented = built_in_run("split-brain-prevented");
    prevented.holds(prevented.metrics().split_brains == 0, "no split brain");
    prevented.holds(prevented.metrics().writes.conflicting == 0, "no conflicting writes");
    prevented.holds(prevented.recorder.failovers().len() == 1, "the majority elects a new master");
    let by_lease = |note: &Note| matches!(note, Note::SteppedDown { why: StepDown::LeaseLost, .. });
    prevented.holds(prevented.count(by_lease) == 1, "the old master stepped down by itself");
    let stepped = prevented.notes().find(|(_, _, note)| by_lease(note)).map(|(at, _, _)| at);
    prevented
        .holds(stepped < Some(prevented.recorder.failovers()[0].at), "the old master steps down before the promotion");
}

#[test]
fn without_a_majority_there_is_no_failover() {
    let stuck = built_in_run("no-failover-without-majority");
    let back = SimTime::from_us(35 * SECOND);
    stuck.holds(stuck.recorder.failovers().iter().all(|failover| failover.at > back), "no failover without a majority");
    stuck.holds(stuck.outage().outage_us(stuck.until) > 23 * SECOND, "the outage lasts until the old master restarts");
    stuck.holds(
        stuck.count(|note| matches!(note, Note::CanvassFailed { .. })) > 1,
        "the standby keeps requesting votes",
    );
    stuck.holds(longest(stuck.outage().phases) == "decide", "waiting for a majority takes longest");
}

#[test]
fn a_frozen_master_wakes_up_with_an_expired_lease() {
    let frozen = built_in_run("frozen-lease");
    let by_lease = |note: &Note| matches!(note, Note::SteppedDown { why: StepDown::LeaseLost, .. });
    let stepped = frozen.notes().find(|(_, _, note)| by_lease(note)).map(|(at, _, _)| at.us());
    let thaw = 22 * SECOND;
    frozen.holds(
        stepped.is_some_and(|at| (thaw..thaw + SECOND / 10).contains(&at)),
        "the master steps down when it resumes",
    );
    let fenced = |note: &Note| matches!(note, Note::Fenced { by: FencedBy::Lease, .. });
    frozen.holds(frozen.count(fenced) == 1, "the new master had waited for the lease");
    frozen.holds(frozen.outage().phases.fence_us > SECOND, "waiting for the lease takes over 1 s");
    frozen.holds(frozen.metrics().writes.conflicting == 0, "no conflicting writes");
}

#[test]
fn a_frozen_master_wakes_up_and_is_fenced_by_its_epoch() {
    let frozen = built_in_run("frozen-epoch");
    for kind in [Stale::Append, Stale::Response] {
        let refused = |note: &Note| matches!(note, Note::StaleRefused { what: refused, .. } if *refused == kind);
        frozen.holds(frozen.count(refused) > 0, "the old master's messages are rejected");
    }
    let newer = |note: &Note| matches!(note, Note::SteppedDown { why: StepDown::NewerEpoch, .. });
    frozen.holds(frozen.count(newer) == 1, "the old master steps down on seeing the newer epoch");
    frozen.holds(frozen.metrics().split_brains == 0, "no split brain");
    frozen.holds(frozen.metrics().writes.lost == 0, "nothing is lost");
}

#[test]
fn shared_storage_rejects_a_late_write_only_with_epochs() {
    let stale = |note: &Note| matches!(note, Note::StaleRefused { what: Stale::Storage, .. });
    let overwritten = |note: &Note| matches!(note, Note::Overwritten { .. });
    let by_lease = |note: &Note| matches!(note, Note::SteppedDown { why: StepDown::LeaseLost, .. });
    let fenced = built_in_run("shared-storage");
    fenced.holds(fenced.count(by_lease) == 1, "the old master's lease ran out while it was frozen");
    fenced.holds(fenced.count(stale) == 1, "the storage rejects the late write");
    fenced.holds(fenced.count(overwritten) == 0, "nothing is overwritten");
    fenced.holds(fenced.recorder.failovers().len() == 2, "two failovers");
    fenced.holds(fenced.metrics().writes.lost == 0, "no write is lost");

    let preset = scenario::preset("shared-storage").expect("a valid built-in scenario");
    let mut unfenced = scenario::parse(preset.json).expect("a valid built-in scenario");
    let Setup::MasterStandby(system) = &mut unfenced.system else { panic!("a master with standbys") };
    system.fencing.epochs = false;
    let unfenced = run("shared-storage without epochs", &unfenced);
    unfenced.holds(unfenced.count(by_lease) == 1, "the lease ran out here, too");
    unfenced.holds(
        unfenced.count(stale) == 0 && unfenced.count(overwritten) == 1,
        "the late write overwrites the new master's log",
    );
    let lost: Vec<u64> = unfenced.recorder.failovers().iter().map(|failover| failover.lost).collect();
    unfenced.holds(lost[0] == 0 && lost[1] > 0, "the loss shows at the second failover");
    unfenced.holds(unfenced.metrics().split_brains == 0, "no split brain");
}

#[test]
fn a_fence_race_causes_more_downtime_than_the_cut_link() {
    let race = built_in_run("fence-race");
    let power_cuts = |(_, event): &&(SimTime, Event<Ha>)| {
        matches!(event, Event::Fault { origin: Origin::Process, fault: Fault::PowerLoss(_) })
    };
    let power_cuts = race.trace.iter().filter(power_cuts).count();
    race.holds(power_cuts >= 6, "the nodes fence each other repeatedly");
    race.holds(race.metrics().probes.downtime_us > 30 * SECOND, "over 30 s of downtime");
    race.holds(race.outages().iter().all(|outage| !outage.open()), "the outages end when the link is restored");
    race.holds(race.metrics().split_brains == 0, "no split brain");
}

#[test]
fn a_cold_standby_needs_time_to_start() {
    let cold = built_in_run("cold-standby");
    cold.holds(longest(cold.outage().phases) == "promote", "promotion takes longest");
    cold.holds(cold.outage().phases.promote_us > 15 * SECOND, "promotion includes the startup time");
}

#[test]
fn at_night_the_operators_decision_dominates_the_outage() {
    let night = built_in_run("operator-at-night");
    night.holds(longest(night.outage().phases) == "decide", "the operator's decision takes longest");
    night.holds(night.outage().phases.decide_us > 40 * SECOND, "the decision takes over 40 s");
}

#[test]
fn clients_use_the_dead_master_until_their_dns_entry_expires() {
    let dns = built_in_run("dns-long-ttl");
    let Phases { redirect_us, resume_us, .. } = dns.outage().phases;
    let routing_us = redirect_us + resume_us;
    dns.holds(routing_us > dns.outage().outage_us(dns.until) / 2, "rerouting takes most of the outage");
    dns.holds(
        dns.outage().outage_us(dns.until) > built_in_run("crash").outage().outage_us(dns.until),
        "longer than a crash",
    );
}

#[test]
fn connections_hang_though_the_address_has_moved() {
    let hanging = built_in_run("vip-hanging-connections");
    let back = hanging.outage().ended.expect("the outage is over");
    let late = hanging.notes().filter(|(at, _, note)| {
        let hung =
            matches!(note, Note::Finished { id, outcome: Outcome::Unknown | Outcome::Failed, .. } if !id.is_probe);
        hung && *at > back.after(SECOND)
    });
    hanging.holds(late.count() > 0, "requests hang while new ones are served");
    hanging.holds(hanging.metrics().writes.unknown > 0, "the hanging writes have unknown outcomes");
}

#[test]
fn a_gray_failure_affects_clients_but_is_not_detected() {
    let gray = built_in_run("gray-failure");
    gray.holds(gray.count(|note| matches!(note, Note::Suspected { .. })) == 0, "no one suspects anything");
    gray.holds(gray.count(|note| matches!(note, Note::Health { up: false, .. })) == 0, "the health checks are green");
    gray.holds(gray.recorder.failovers().is_empty(), "no failover");
    gray.holds(gray.metrics().probes.downtime_us > 20 * SECOND, "over 20 s of downtime");
}

#[test]
fn redundancy_does_not_replace_backups() {
    let poison = built_in_run("poison-write");
    let nodes = poison.notes().filter(|(_, _, note)| matches!(note, Note::Poisoned { .. }));
    let nodes: std::collections::BTreeSet<_> = nodes.map(|(_, machine, _)| machine).collect();
    poison.holds(nodes.len() == 3, "every copy has the bad data");
    poison.holds(poison.count(|note| matches!(note, Note::Restoring { .. })) > 0, "only a backup helps");
    poison.holds(!poison.outage().open(), "the restore ends the outage");
    poison.holds(poison.metrics().writes.lost > 0, "writes after the backup are lost");
}

#[test]
fn a_single_node_is_down_until_it_is_repaired() {
    let single = built_in_run("single-node");
    single.holds(
        single.outage().phases.detect_us == 0 && longest(single.outage().phases) == "repair",
        "the outage consists of the repair",
    );
    single.holds(single.outage().outage_us(single.until) > 15 * SECOND, "the outage lasts over 15 s");
    single.holds(single.metrics().writes.lost == 0, "no write is lost");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn availability_settles_near_its_formula() {
    let random = built_in_run("random-failures");
    let up = random.metrics().probes.availability.expect("there is a probe").fraction();
    // Booting, log replay and reconnecting add to the repair time of 7 s.
    let formula = 60.0 / (60.0 + 12.7);
    random.holds(random.outages().len() >= 30, "enough outages for a mean");
    random.holds((up - formula).abs() < 0.05, "availability matches the formula");
}

#[test]
fn losing_one_of_two_proxies_fails_no_request() {
    let proxies = built_in_run("two-proxies");
    let metrics = proxies.metrics();
    proxies
        .holds(metrics.writes.failed + metrics.writes.unknown + metrics.reads.failed == 0, "the second try succeeds");
    proxies.holds(proxies.outage().outage_us(proxies.until) < 5 * SECOND, "long before the proxy is repaired");
}

#[test]
fn a_deep_health_check_detects_the_failure_but_starts_no_failover() {
    let deep = built_in_run("deep-checks");
    deep.holds(deep.count(|note| matches!(note, Note::Health { up: false, .. })) == 1, "the proxy takes the node out");
    deep.holds(deep.count(|note| matches!(note, Note::Suspected { .. })) == 0, "no standby suspects the master");
    deep.holds(
        deep.recorder.failovers()[0].at > SimTime::from_us(20 * SECOND),
        "the failover waits for a manual promotion",
    );
}

#[test]
fn a_power_loss_loses_unsynced_writes() {
    let received = built_in_run("power-loss");
    received.holds(received.metrics().writes.lost > 0, "unsynced writes are lost");
    let mut synced = scenario::parse(scenario::preset("power-loss").expect("a valid built-in scenario").json)
        .expect("a valid scenario");
    let Setup::MasterStandby(system) = &mut synced.system else { panic!("a master with a standby") };
    system.replication.durability = Durability::Synced;
    let synced = run("power-loss with synced writes", &synced);
    synced.holds(synced.metrics().writes.lost == 0, "synced writes survive");
}

#[test]
fn a_node_with_an_empty_disk_does_not_take_over() {
    let lost = built_in_run("lost-disk");
    let amnesia = |note: &Note| matches!(note, Note::Voted { why: Refusal::Amnesia, .. });
    lost.holds(lost.count(amnesia) > 0, "the wiped node refuses to vote");
    lost.holds(lost.metrics().writes.lost == 0, "no write is lost");
    lost.holds(lost.outage().outage_us(lost.until) > 20 * SECOND, "the outage lasts until the master returns");
}

#[test]
fn standby_reads_are_stale_without_any_error() {
    let reads = built_in_run("standby-reads");
    reads.holds(reads.metrics().reads.stale > 0, "lagging standbys return stale data");
    reads.holds(reads.outages().is_empty() && reads.metrics().reads.failed == 0, "no outage and no failed read");
}

#[test]
fn phi_accrual_learns_that_heartbeats_get_lost_and_waits_longer() {
    let suspicions = |observed: &Observed| {
        let crash_at = SimTime::from_us(60 * SECOND);
        observed.notes().filter(|(at, _, note)| *at < crash_at && matches!(note, Note::Suspected { .. })).count()
    };
    let (fixed, adaptive) = (built_in_run("lost-heartbeats"), built_in_run("phi-accrual"));
    fixed.holds(suspicions(&fixed) > 2 * suspicions(&adaptive), "fewer false alarms");
    let detect_us = |observed: &Observed| observed.outage().phases.detect_us;
    adaptive.holds(detect_us(&adaptive) > detect_us(&fixed), "phi accrual detects the real failure later");
    for observed in [fixed, adaptive] {
        observed.holds(observed.recorder.failovers().len() == 1, "no false alarm finds a majority");
    }
}

#[test]
fn a_master_that_is_too_slow_is_replaced() {
    let slow = built_in_run("slow-machine");
    slow.holds(
        slow.recorder.failovers().len() == 1 && slow.metrics().writes.lost == 0,
        "one failover and no lost write",
    );
    let refused = |note: &Note| matches!(note, Note::StaleRefused { .. });
    slow.holds(slow.count(refused) > 0, "the old master's messages are rejected");
}

#[test]
fn a_disk_failure_on_the_master_stops_writes_without_a_failover() {
    for name in ["slow-disk", "full-disk"] {
        let disk = built_in_run(name);
        let fault = disk.outage().fault_at.expect("the disk fault caused the outage");
        disk.holds(disk.recorder.failovers().is_empty(), "no failover, because heartbeats continue");
        disk.holds(disk.metrics().reads.failed == 0, "reads go on");
        disk.holds(disk.outage().outage_us(disk.until) > 15 * SECOND, "writes are blocked until the disk is repaired");
        disk.holds(
            name != "slow-disk" || fault > SimTime::from_us(8 * SECOND),
            "a standby's slow disk causes no outage",
        );
    }
}

#[test]
fn a_clock_that_runs_slow_makes_a_lease_last_too_long() {
    let drift = built_in_run("clock-drift");
    drift.holds(
        drift.metrics().split_brains == 1 && drift.metrics().writes.lost > 0,
        "two masters, in spite of the lease",
    );
}

#[test]
fn a_standby_does_not_help_against_a_bad_release_or_overload() {
    let release = built_in_run("bad-release");
    release.holds(release.recorder.failovers().is_empty(), "no failover");
    release.holds(release.outage().outage_us(release.until) > 15 * SECOND, "the outage lasts until the rollback");
    let overload = built_in_run("overload");
    let outages = overload.recorder.outages();
    let by_load = outages.iter().all(|outage| outage.cause == Cause::Overload && !outage.open());
    overload.holds(!outages.is_empty() && by_load, "the outages end with the overload");
}

#[test]
fn a_flapping_node_passes_health_checks_but_is_ejected_by_failed_requests() {
    let flapping = built_in_run("flapping");
    flapping.holds(flapping.count(|note| matches!(note, Note::Health { .. })) == 0, "never three bad checks in a row");
    let mut watched = scenario::parse(scenario::preset("flapping").expect("a valid built-in scenario").json)
        .expect("a valid scenario");
    let Setup::Pool(pool) = &mut watched.system else { panic!("a pool") };
    pool.balancer.ejection = Some(Ejection::default());
    let watched = run("flapping with ejection", &watched);
    watched.holds(watched.count(|note| matches!(note, Note::Ejected { .. })) > 0, "five bad requests in a row");
    watched.holds(
        2 * watched.metrics().probes.downtime_us < flapping.metrics().probes.downtime_us,
        "ejection halves the downtime",
    );
}

#[test]
fn a_closed_connection_reveals_a_crashed_leader_at_once() {
    let (process, machine) = (built_in_run("process-crash"), built_in_run("leader-crash-zookeeper"));
    process.holds(process.outage().phases.detect_us < SECOND, "detection needs no timeout");
    let outage_us = |observed: &Observed| observed.outage().outage_us(observed.until);
    process.holds(2 * outage_us(&process) < outage_us(&machine), "the outage is less than half as long");
}

#[test]
fn the_same_scenario_and_seed_give_the_same_run() {
    let (first, second) = (built_in_run("crash"), built_in_run("crash"));
    assert!(first.trace == second.trace, "two runs of {} differ", first.replay());
}

/// The safety monitor finds no violation, except in the scenarios where the operator accepts data loss. There it must
/// name the action that caused the violation.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_scenario_keeps_its_invariants() {
    for preset in scenario::presets() {
        let scenario = scenario::parse(preset.json).expect("a valid scenario");
        let until = SimTime::from_us(scenario.until_us.min(60_000_000));
        let mut player = Player::new(scenario);
        player.seek(until);
        let accepted = ["accept-loss", "force-new-cluster"].contains(&preset.name);
        let (violation, name) = (player.violation(), preset.name);
        assert_eq!(player.now(), until, "{name}");
        assert_eq!(violation.is_some(), accepted, "{name}: {violation:?}");
        assert!(violation.is_none_or(|violation| violation.because.is_some()), "{name}: {violation:?}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_outage_precedes_the_first_fault() {
    for preset in scenario::presets() {
        let observed = built_in_run(preset.name);
        let first_fault =
            observed.trace.iter().find(|(_, event)| matches!(event, Event::Fault { .. })).map(|(at, _)| *at);
        let first_outage =
            observed.recorder.timeline().iter().find(|stretch| stretch.state != State::Up).map(|stretch| stretch.from);
        observed.holds(
            first_outage.is_none() || first_fault.is_some_and(|first_fault| first_outage >= Some(first_fault)),
            "no outage precedes the first fault",
        );
    }
}

#[test]
fn a_switchover_is_not_counted_as_a_failover() {
    let metrics = built_in_run("planned-switchover").metrics();
    assert_eq!((metrics.failovers, metrics.switchovers), (0, 2));
}

#[test]
fn the_breakdown_of_an_open_outage_is_consistent_with_the_final_one() {
    let alone = r#"{ "version": 1, "system": { "single_node": {} }, "faults": { "scheduled": [
        { "at_us": 4000000, "do": { "machine_crash": { "on": "master" } } },
        { "at_us": 9500000, "do": { "restart": { "on": { "node": 0 } } } } ] } }"#;
    let built_in = ["crash", "gray-failure", "leader-crash", "worker-crash", "planned-switchover", "slow-replay"];
    let built_in = built_in.map(|name| scenario::preset(name).expect("a built-in scenario").json);
    for json in built_in.into_iter().chain([alone]) {
        let mut player = Player::new(scenario::parse(json).expect("a valid scenario"));
        player.seek(SimTime::from_us(40 * SECOND));
        let finished = player.metrics_recorder().outages()[0].clone();
        let parts = |phases: Phases| {
            let Phases { detect_us, decide_us, fence_us, promote_us, redirect_us, resume_us, repair_us, .. } = phases;
            [detect_us, decide_us, fence_us, phases.replay_us, promote_us, redirect_us, resume_us, repair_us]
        };
        let mut observed = 0;
        for at in (finished.started.us()..finished.ended.expect("the outage has ended").us()).step_by(250_000) {
            player.seek(SimTime::from_us(at));
            let Some(open) = player.metrics_recorder().outages().first().filter(|outage| outage.open()).cloned() else {
                continue;
            };
            let so_far = player.metrics_recorder().phases(&open, player.now());
            assert_eq!(so_far.sum_us(), open.outage_us(player.now()), "the phases add up to the outage");
            let grown = parts(so_far).into_iter().zip(parts(finished.phases)).all(|(now, total)| now <= total);
            assert!(grown, "{} at {at}: {so_far:?} of {:?}", player.scenario().title.en, finished.phases);
            observed += 1;
        }
        assert!(observed > 0, "the open outage was sampled");
    }
}

#[test]
fn requests_that_hang_on_an_old_connection_are_shown_as_unanswered() {
    let mut player = Player::new(scenario::parse(scenario::preset("vip-hanging-connections").unwrap().json).unwrap());
    let finished = {
        player.seek(SimTime::from_us(40 * SECOND));
        player.metrics_recorder().outages()[0].clone()
    };
    let served = finished.ended.expect("the outage has ended");
    player.seek(served.after(SECOND));
    assert!(player.metrics_recorder().outages().is_empty(), "no request has timed out yet");
    let writes = player.metrics_recorder().service(player.now()).writes;
    assert!(matches!(writes, Health::Unanswered { since } if since < served), "{writes:?}");
    while player.metrics_recorder().outages().is_empty() {
        player.seek(player.now().after(SECOND / 10));
    }
    assert_eq!(player.metrics_recorder().outages()[0].ended, Some(served), "the outage is recorded after it has ended");
}

#[test]
fn an_isolated_client_group_is_not_shown_as_served() {
    let mut player = Player::new(scenario::parse(scenario::preset("no-stale-reads").unwrap().json).unwrap());
    player.seek(SimTime::from_us(31 * SECOND));
    let service = player.metrics_recorder().service(player.now());
    assert_eq!((service.writes, service.reads), (Health::PartlyDown, Health::PartlyDown));
}

#[test]
fn failback_to_the_preferred_master_costs_a_second_pause() {
    let observed = built_in_run("failback");
    let metrics = observed.metrics();
    assert_eq!((metrics.failovers, metrics.switchovers), (1, 1), "{}", observed.replay());
    assert_eq!(metrics.writes.lost, 0, "{}", observed.replay());
    assert_eq!(observed.outages().len(), 2, "{}", observed.replay());
}
