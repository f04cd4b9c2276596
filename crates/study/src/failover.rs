//! Measures failover time with the message-level simulator: removes a scenario's faults and crashes its master at a
//! random time.
//!
//! Each run yields a [`Measurement`]: the seed, the crash time, and the outage duration if the service recovered by
//! itself. The seed determines the run, so you can open it in the lab with the scenario that [`crash_scenario`] returns.
//!
//! ```
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_study::failover::{measure, crash_scenario};
//!
//! let scenario = Scenario::default();
//! let measured = measure(&scenario, 7).expect("the scenario has a master");
//! assert!(measured.outage_us.expect("a standby takes over") > 1_000_000);
//! assert_eq!(crash_scenario(&scenario, 7).expect("the same run").faults.scheduled.len(), 1);
//! ```

use std::ops::Range;

use ha_lab_engine::scenario::{Action, Clients, Faults, Run, Scenario, Scheduled, Target};
use ha_lab_sim::{Domain, Micros, Rng, SimTime};
use ha_lab_systems::ha::service::CacheStart;
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::measure::MetricsRecorder;
use serde::{Deserialize, Serialize};

use super::progress::Progress;
use super::projection::shape as nodes_of;
use super::runs::parallel_map;

/// The interval in which the crash happens. It starts in steady state and covers every heartbeat phase.
pub const CRASH_BETWEEN_US: (Micros, Micros) = (10_000_000, 20_000_000);

/// How long to wait for recovery. An hour allows for a slow operator.
pub(crate) const RECOVERY_TIMEOUT_US: Micros = 3_600_000_000;

/// The simulated time between checks for recovery.
const CHECK_EVERY_US: Micros = 1_000_000;

/// The result of one master crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Measurement {
    /// Seed of the run.
    pub seed: u64,
    /// When the master crashed.
    pub crash_at_us: Micros,
    /// The outage duration, or `None` if the service was still down after [`timeout_us`].
    pub outage_us: Option<Micros>,
}

/// Returns the node to crash, which is the one that takes writes. In a cluster with workers, that is the first shard's
/// owner. Returns `None` if the system has no failover.
pub fn victim(scenario: &Scenario) -> Option<Target> {
    let shape = scenario.shape();
    match (shape.decider, shape.masters) {
        (Decider::Nobody, _) => None,
        (Decider::Members, _) => Some(Target::Leader),
        (_, Masters::EachShard) => (nodes_of(scenario).nodes > 1).then_some(Target::Master),
        _ => Some(Target::Master),
    }
}

/// The shard whose outage is measured, where there are several: the one whose owner is [`Target::Master`].
pub(crate) const SHARD: u8 = 0;

/// Returns the crash time for this seed.
pub(super) fn crash_at_us(seed: u64) -> Micros {
    Rng::keyed(seed, Domain::Schedule, 0, 0).between(CRASH_BETWEEN_US.0, CRASH_BETWEEN_US.1)
}

/// Returns the scenario that is run for this seed, or `None` if the system has no failover.
pub fn crash_scenario(scenario: &Scenario, seed: u64) -> Option<Scenario> {
    let action = Action::MachineCrash { on: victim(scenario)? };
    let mut crash = without_faults(scenario);
    crash.seed = seed;
    crash.faults.scheduled = vec![Scheduled::at(crash_at_us(seed), action)];
    Some(crash)
}

/// Returns the scenario in steady state, with no faults and with probes enabled.
pub(super) fn without_faults(scenario: &Scenario) -> Scenario {
    let mut steady = scenario.clone();
    steady.faults = Faults::default();
    steady.captions.clear();
    steady.system.start_warm();
    if let Some(cache) = steady.service.as_mut().and_then(|service| service.cache.as_mut()) {
        cache.start = CacheStart::Steady;
    }
    if steady.clients.probe_us.is_none() {
        steady.clients.probe_us = Clients::default().probe_us;
    }
    steady
}

/// Returns how long a measurement waits for recovery. A service is slow to simulate, so its wait depends on its timeouts.
pub fn timeout_us(scenario: &Scenario) -> Micros {
    if scenario.is_service() { super::faults::recovery_timeout_us(scenario) } else { RECOVERY_TIMEOUT_US }
}

/// Measures one master crash. Returns `None` if the system has no failover.
pub fn measure(scenario: &Scenario, seed: u64) -> Option<Measurement> {
    let mut trial = Trial::new(scenario, seed)?;
    loop {
        if let Some(measured) = trial.go_on() {
            return Some(measured);
        }
    }
}

/// A crash measurement that runs incrementally, so the caller can do other work in between.
#[derive(Debug)]
pub struct Trial {
    run: Run,
    recorder: MetricsRecorder,
    seed: u64,
    crash_at_us: Micros,
    /// The time by which an outage will have been recorded.
    noticed_at_us: Micros,
    timeout_us: Micros,
}

impl Trial {
    /// Starts a measurement. Returns `None` if the system has no failover.
    pub fn new(scenario: &Scenario, seed: u64) -> Option<Self> {
        let crash = crash_scenario(scenario, seed)?;
        let crash_at_us = crash_at_us(seed);
        let mut run = Run::new(&crash, seed);
        let mut recorder = MetricsRecorder::new(run.world().config());
        run.start(&mut recorder);
        // An outage is recorded once two probes in a row have been sent and have timed out.
        let Clients { timeout_us, probe_us, .. } = crash.clients;
        let noticed_at_us = crash_at_us + 2 * timeout_us + CHECK_EVERY_US.max(2 * probe_us.unwrap_or(0));
        Some(Self { run, recorder, seed, crash_at_us, noticed_at_us, timeout_us: self::timeout_us(&crash) })
    }

    /// Simulates one more second, and returns the result once it is known.
    pub fn go_on(&mut self) -> Option<Measurement> {
        let Self { run, recorder, seed, crash_at_us, noticed_at_us, timeout_us } = self;
        let (seed, crash_at_us, noticed_at_us) = (*seed, *crash_at_us, *noticed_at_us);
        let now = run.now().us();
        // The first check is exactly at `noticed_at_us`, and later checks follow every second.
        let until = if now < noticed_at_us { noticed_at_us.min(now + CHECK_EVERY_US) } else { now + CHECK_EVERY_US };
        run.run_until(SimTime::from_us(until), recorder);
        if until < noticed_at_us {
            return None;
        }
        let shard_outages = || recorder.outages().iter().filter(|outage| outage.shard == SHARD);
        let since_crash = || shard_outages().filter(|outage| outage.started.us() >= crash_at_us);
        if !since_crash().any(|outage| outage.open()) {
            let total_us = since_crash().map(|outage| outage.outage_us(run.now())).sum();
            return Some(Measurement { seed, crash_at_us, outage_us: Some(total_us) });
        }
        (until >= crash_at_us + *timeout_us).then_some(Measurement { seed, crash_at_us, outage_us: None })
    }
}

/// The number of crashes measured for a long-term study.
pub const RUNS: u64 = 200;
/// The same for a service, whose runs take much longer.
const SERVICE_RUNS: u64 = 20;
/// The seed of the first measured crash.
pub const FIRST_SEED: u64 = 1;

/// Returns the number of crashes to measure for a long-term study of this scenario.
pub fn runs(scenario: &Scenario) -> u64 {
    if scenario.service.is_some() { SERVICE_RUNS } else { RUNS }
}

/// Measures one crash per seed on `threads` threads. The result is empty if the system has no failover.
pub fn measure_all(scenario: &Scenario, seeds: Range<u64>, threads: usize) -> Vec<Measurement> {
    measure_with_progress(scenario, seeds, threads, &Progress::default())
}

/// Like [`measure_all`], with progress reporting and cancellation.
pub fn measure_with_progress(
    scenario: &Scenario,
    seeds: Range<u64>,
    threads: usize,
    progress: &Progress,
) -> Vec<Measurement> {
    if victim(scenario).is_none() {
        return Vec::new();
    }
    let count = seeds.end.saturating_sub(seeds.start);
    progress.expect(count);
    parallel_map(count, threads, progress, |number| measure(scenario, seeds.start + number))
        .into_iter()
        .flatten()
        .collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Decision, MasterStandby, ReplicationMode, Setup, SingleNode, parse, preset};

    use super::*;

    #[test]
    fn the_seed_determines_the_failover() {
        let scenario = Scenario::default();
        let runs: Vec<_> = (1..20).map(|seed| measure(&scenario, seed).expect("there is a master")).collect();
        assert_eq!(runs[4], measure(&scenario, 5).expect("there is a master"));
        let lengths: std::collections::BTreeSet<_> = runs.iter().map(|run| run.outage_us).collect();
        assert!(lengths.len() > 10 && !lengths.contains(&None), "{lengths:?}");
        let (lo, hi) = CRASH_BETWEEN_US;
        assert!(runs.iter().all(|run| (lo..=hi).contains(&run.crash_at_us)), "{runs:?}");
    }

    #[test]
    fn a_long_outage_is_found_by_infrequent_probes() {
        let mut scenario = parse(preset("worker-crash").expect("a built-in scenario").json).expect("a valid scenario");
        (scenario.clients.probe_us, scenario.clients.timeout_us) = (Some(4_000_000), 1_000_000);
        for seed in 1..6 {
            let outage_us = measure(&scenario, seed).expect("a master").outage_us;
            assert!(outage_us > Some(7_000_000), "the lease has to expire first; seed {seed}: {outage_us:?}");
        }
    }

    #[test]
    fn the_scenarios_own_faults_are_removed() {
        let scheduled = parse(preset("split-brain").expect("a built-in scenario").json).expect("a valid scenario");
        let crash = crash_scenario(&scheduled, 1).expect("the scenario has a master");
        assert_eq!(crash.faults.scheduled.len(), 1, "only the crash: {:?}", crash.faults);
    }

    /// If the master waits for a standby's copy, the survivor of a pair can't serve alone. With asynchronous
    /// replication it can.
    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn an_outage_without_recovery_has_no_duration() {
        let measured = |change: fn(&mut MasterStandby)| {
            let mut options = MasterStandby { standbys: 1, ..MasterStandby::default() };
            change(&mut options);
            let scenario = Scenario { system: Setup::MasterStandby(options), ..Scenario::default() };
            measure(&scenario, 1).expect("a master").outage_us
        };
        assert_eq!(measured(|_| {}), None, "the default waits for one copy");
        assert!(measured(|options| options.replication.mode = ReplicationMode::Async).is_some());
        assert_eq!(
            measured(|options| {
                options.replication.mode = ReplicationMode::Async;
                options.decision =
                    Decision::Operator { reaction_lo_us: 86_400_000_000, reaction_hi_us: 86_400_000_000 };
            }),
            None,
            "the operator reacts after the recovery timeout"
        );
    }

    #[test]
    fn an_ensemble_fails_over_and_a_single_node_does_not() {
        let leader = parse(preset("leader-crash").expect("a built-in scenario").json).expect("a valid scenario");
        if victim(&leader).is_some() {
            assert!(measure(&leader, 3).expect("a leader").outage_us.is_some());
        }
        let single = Scenario { system: Setup::SingleNode(SingleNode::default()), ..Scenario::default() };
        assert_eq!(measure(&single, 1), None);
    }
}
