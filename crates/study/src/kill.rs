//! Times a failover the way you would on a real system: kill the master, and wait for a write to succeed.
//!
//! Every client group sends a new write and a read every few milliseconds. At a random time the master gets a fault,
//! `kill -9` by default. The outage is the longest time after that without a successful write. After a crash, that is the
//! time from the crash to the first success; after an orderly stop, the master may serve a little longer first. Writes that
//! were sent before the fault don't count, and neither do writes to shards other than [`SHARD`], which the master owned.
//!
//! The fault can also hit the holder of a virtual IP or a load balancer's backend: see [`Victim`].
//!
//! The result doesn't depend on the metrics recorder, whose outages begin with the first failed request.
//!
//! ```
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_study::kill::{Probe, measure};
//!
//! let scenario = parse(preset("leader-crash").unwrap().json).unwrap();
//! let killed = measure(&scenario, Probe::default(), 7).expect("it has a leader");
//! assert!(killed.outage_us.expect("another is elected") > 1_000_000);
//! ```

mod requests;
mod victim;

use std::ops::Range;

use ha_lab_engine::scenario::{Action, ActionError, Run, Scenario, Target, read_back, to_value};
use ha_lab_sim::{Event, MachineId, Micros, SimTime, Sink};
use ha_lab_systems::ha::action::Menu;
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Config, Ha};
use serde_json::json;

use self::requests::RequestLog;
pub use self::victim::Victim;
use super::failover::{SHARD, crash_at_us, victim, without_faults};
use super::progress::Progress;
use super::runs::{MAX_SEED, parallel_map};

/// The settings of the clients' probe writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Probe {
    /// The interval between writes.
    pub every_us: Micros,
    /// The timeout of each write.
    pub timeout_us: Micros,
}

impl Default for Probe {
    fn default() -> Self {
        Self { every_us: 10_000, timeout_us: 2_000_000 }
    }
}

/// How long to wait for recovery: ten minutes.
pub(crate) const RECOVERY_TIMEOUT_US: Micros = 600_000_000;

/// The simulated time between checks for a successful write.
const CHECK_EVERY_US: Micros = 100_000;

/// The result of one injected fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultResult {
    /// Seed of the run.
    pub seed: u64,
    /// When the fault was injected.
    pub at_us: Micros,
    /// The longest time without a successful write, or for a [`Victim::Backend`] how long some requests failed or were delayed.
    /// `None` if that still went on after [`RECOVERY_TIMEOUT_US`].
    pub outage_us: Option<Micros>,
    /// The first limit of the simulator that the run reached. If there is one, a real system's result may differ.
    pub limit_reached: Option<Limit>,
}

/// Records the first limit of the simulator that a run reaches.
#[derive(Default)]
struct FirstLimit(Option<Limit>);

impl Sink<Ha> for FirstLimit {
    fn event(&mut self, _: SimTime, _: u64, event: &Event<Ha>) {
        if let Event::Note { note: Note::LimitReached(limit), .. } = event {
            self.0.get_or_insert(*limit);
        }
    }
}

/// Finds the longest gap between successful writes, from the fault until the failover is over.
struct Stopwatch {
    config: Config,
    victim: MachineId,
    fault_at: SimTime,
    /// For each client group, the ordinal of its first write after the fault.
    first_ordinals: Vec<Option<u32>>,
    last_success: SimTime,
    longest_gap_us: Micros,
    has_failed: bool,
    /// Whether another node has acknowledged a write, or the victim has after an interruption.
    has_recovered: bool,
    is_over: bool,
}

impl Stopwatch {
    fn new(run: &Run, victim: MachineId) -> Self {
        Self {
            config: Config::clone(run.world().config()),
            victim,
            fault_at: run.now(),
            first_ordinals: vec![None; run.layout().clients.len()],
            last_success: run.now(),
            longest_gap_us: 0,
            has_failed: false,
            has_recovered: false,
            is_over: false,
        }
    }

    fn finished(&mut self, at: SimTime, outcome: Outcome) {
        if outcome == Outcome::Done {
            self.longest_gap_us = self.longest_gap_us.max(at.us() - self.last_success.us());
            self.last_success = at;
            self.is_over = self.has_recovered;
        } else {
            self.has_failed = true;
        }
    }

    /// Returns the outage, or `None` if the longest gap is still open.
    fn outage_us(&self, now: SimTime) -> Option<Micros> {
        (self.is_over || now.us() - self.last_success.us() <= self.longest_gap_us).then_some(self.longest_gap_us)
    }
}

impl Sink<Ha> for Stopwatch {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { machine, lane, note } = event else { return };
        match *note {
            _ if self.is_over => {}
            Note::Issued { id, kind: OpKind::Write, .. } if at > self.fault_at && id.own().is_none() => {
                self.first_ordinals[usize::from(id.client_group)].get_or_insert(id.ordinal);
            }
            Note::Acknowledged { .. } if *lane == SHARD => {
                self.has_recovered |= *machine != self.victim || self.has_failed;
            }
            Note::Finished { id, kind: OpKind::Write, key, outcome, .. }
                if self.config.shard_of(key) == SHARD
                    && self.first_ordinals[usize::from(id.client_group)].is_some_and(|first| id.ordinal >= first) =>
            {
                self.finished(at, outcome);
            }
            _ => {}
        }
    }
}

/// Returns the faults that need nothing but a target, each with its name in the scenario format.
pub fn faults(on: Target) -> Vec<(String, Action)> {
    let with_target_only = |listed: &Action| {
        let name = to_value(listed).as_object()?.keys().next()?.clone();
        let action: Action = read_back(&json!({ &name: { "on": on } }).to_string()).ok()?;
        // Repairs, such as `restart`, have no undo.
        action.undo().map(|_| (name, action))
    };
    Action::listed(Menu::of(on)).iter().filter_map(|(_, variants)| with_target_only(variants.first()?)).collect()
}

/// Kills the master's process once. Returns `None` if the system has no master or no failover.
pub fn measure(scenario: &Scenario, probe: Probe, seed: u64) -> Option<FaultResult> {
    inject(scenario, Victim::Master, &Action::ProcessCrash { on: victim(scenario)? }, probe, seed).ok()
}

/// Injects one of the [`faults`] for the machine with this role, and times the outage.
fn inject(
    scenario: &Scenario,
    role: Victim,
    fault: &Action,
    probe: Probe,
    seed: u64,
) -> Result<FaultResult, ActionError> {
    let mut probed = without_faults(scenario);
    probed.clients.probe_us = Some(probe.every_us);
    probed.clients.always_probes_writes = true;
    probed.clients.timeout_us = probe.timeout_us;
    // Passive health checks count only the users' requests, so a backend's fault needs the scenario's own traffic.
    if role != Victim::Backend {
        probed.clients.mean_gap_us = None;
    }
    let at_us = crash_at_us(seed);
    let mut run = Run::new(&probed, seed);
    let mut limit = FirstLimit::default();
    if role != Victim::Master {
        let mut log = RequestLog::default();
        let mut sink: &mut dyn Sink<Ha> = &mut (&mut log, &mut limit);
        run.start(&mut sink);
        run.run_until(SimTime::from_us(at_us), &mut sink);
        run.act(fault, &mut sink)?;
        let outage_us = log.outage_us(&mut run, role, probe.every_us, &mut limit);
        return Ok(FaultResult { seed, at_us, outage_us, limit_reached: limit.0 });
    }
    let mut sink: &mut dyn Sink<Ha> = &mut limit;
    run.start(&mut sink);
    run.run_until(SimTime::from_us(at_us), &mut sink);
    let mut stopwatch = Stopwatch::new(&run, run.resolve(victim(scenario).unwrap_or(Target::Master))?);
    run.act(fault, &mut sink)?;
    while !stopwatch.is_over && run.now().us() < at_us + RECOVERY_TIMEOUT_US {
        let mut sink: &mut dyn Sink<Ha> = &mut (&mut stopwatch, &mut limit);
        run.run_until(run.now().after(CHECK_EVERY_US), &mut sink);
    }
    Ok(FaultResult { seed, at_us, outage_us: stopwatch.outage_us(run.now()), limit_reached: limit.0 })
}

/// Kills the master's process once for each seed. The result is empty if the system has no master or no failover.
pub fn measure_all(scenario: &Scenario, probe: Probe, seeds: Range<u64>, threads: usize) -> Vec<FaultResult> {
    measure_with_progress(scenario, probe, seeds, threads, &Progress::default())
}

/// Like [`measure_all`], with progress reporting and cancellation.
pub fn measure_with_progress(
    scenario: &Scenario,
    probe: Probe,
    seeds: Range<u64>,
    threads: usize,
    progress: &Progress,
) -> Vec<FaultResult> {
    let Some(on) = victim(scenario) else { return Vec::new() };
    inject_all(scenario, Victim::Master, &Action::ProcessCrash { on }, probe, seeds, threads, progress)
        .into_iter()
        .flatten()
        .collect()
}

/// Injects one of the [`faults`] for the machine with this role, once for each seed. Returns each run's outage, or the reason
/// why the fault could not be injected.
pub fn inject_all(
    scenario: &Scenario,
    role: Victim,
    fault: &Action,
    probe: Probe,
    seeds: Range<u64>,
    threads: usize,
    progress: &Progress,
) -> Vec<Result<FaultResult, ActionError>> {
    let count = seeds.end.saturating_sub(seeds.start);
    progress.expect(count);
    parallel_map(count, threads, progress, |number| {
        inject(scenario, role, fault, probe, (seeds.start + number) & MAX_SEED)
    })
}
