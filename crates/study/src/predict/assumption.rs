//! The assumptions of a prediction, and which of them the scenario or the run violates.

use ha_lab_engine::scenario::{
    Action, Decision, Distribution, MasterStandby, Proxy, RandomKind, Router, Scenario, SilenceLimit, Strategy, Theory,
};
use ha_lab_sim::{Fault, Origin};
use ha_lab_systems::ha::action::{ANY, Kind, Row, TargetsMut};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, Impact, remedy};
use ha_lab_systems::measure::{Cause, ProbeOutage};

use super::capacity::Load;
use super::failover::Latencies;
use super::tiers::tiers;
use super::{Model, PredictedPhase, Prediction, step};
use crate::faults::longest_pause_us;

/// An assumption of a prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Assumption {
    /// Failures are random, not manual or scheduled.
    Chance,
    /// Up and down times are exponential, so a machine's age doesn't matter.
    Memoryless,
    /// Machines fail independently.
    Independent,
    /// Failures are fail-silent: there are no gray failures, and no frozen machines that resume.
    FailSilent,
    /// The network has no partitions or link faults.
    WholeNetwork,
    /// There is enough capacity for the load.
    Capacity,
    /// A dead worker that is still in a pool's rotation fails single requests, but never two probes in a row.
    SingleRequests,
    /// Failures are rare compared with the failover time, so a second one during a failover is unlikely.
    RareFailures,
    /// Clients' DNS caches are short compared with the rest of the failover.
    ShortCaches,
    /// Clients stop using the dead node before the new master starts serving.
    ClientsMove,
    /// Failover is automatic.
    Automatic,
    /// The probe interval is short compared with an outage.
    FineProbe,
    /// A healthy master is never replaced, whether by a false alarm or by a planned switchover.
    NoFalseAlarm,
    /// No heartbeats are lost. With loss, the predicted detection time is not exact.
    NoLoss,
    /// All standbys have the same timeout. With phi accrual each learns its own, and one that requests votes before the
    /// others suspect the master is refused.
    SameTimeout,
    /// Requests succeed as soon as the new master serves: no breaker, read-only mode, passive health check or retry storm
    /// keeps them failing. A prediction lists it only where it is violated.
    NoLingeringRejection,
    /// A healthy system answers within its callers' timeouts. A prediction lists it only where it is violated.
    AnswersInTime,
    /// Standbys have applied the whole log when the master fails, and can catch up from it after their own failures. A
    /// prediction lists it only where it is violated.
    NoLag,
}

/// What violates an assumption.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Violation {
    /// The scenario's configuration.
    Configured,
    /// An event during the run.
    Happened,
}

/// An assumption, and whether it holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckedAssumption {
    /// The assumption.
    pub assumption: Assumption,
    /// What violates it, or `None` if it holds.
    pub broken: Option<Violation>,
}

impl Assumption {
    /// The assumptions that every prediction lists, most important first.
    pub const ALL: [Self; 15] = [
        Self::Chance,
        Self::Independent,
        Self::FailSilent,
        Self::WholeNetwork,
        Self::Capacity,
        Self::SingleRequests,
        Self::Memoryless,
        Self::ShortCaches,
        Self::ClientsMove,
        Self::RareFailures,
        Self::Automatic,
        Self::FineProbe,
        Self::NoFalseAlarm,
        Self::NoLoss,
        Self::SameTimeout,
    ];
}

/// The longest DNS TTL that counts as short, as a fraction of the rest of the failover.
const MAX_TTL_FRACTION: f64 = 0.5;
/// The minimum MTTF at which failures count as rare, in multiples of the failover time.
const MIN_MTTF_IN_FAILOVERS: f64 = 20.0;
/// The minimum length of a service's failover, in timeouts of the calls to its database.
const MIN_TIMEOUTS_PER_FAILOVER: f64 = 3.0;
/// The minimum number of probe intervals in an outage.
const MIN_PROBES_PER_OUTAGE: f64 = 5.0;

/// Checks every assumption against the scenario's configuration.
pub(super) fn check_all(scenario: &Scenario, prediction: &Prediction) -> Vec<CheckedAssumption> {
    let breaks = |assumption| is_violated(scenario, prediction, assumption).then_some(Violation::Configured);
    let unless_held = |assumption| Some(assumption).filter(|assumption| breaks(*assumption).is_some());
    let first = unless_held(Assumption::AnswersInTime).into_iter().chain(unless_held(Assumption::NoLag));
    let assumptions = first.chain(Assumption::ALL).chain(unless_held(Assumption::NoLingeringRejection));
    assumptions.map(|assumption| CheckedAssumption { assumption, broken: breaks(assumption) }).collect()
}

fn is_violated(scenario: &Scenario, prediction: &Prediction, assumption: Assumption) -> bool {
    let random = &scenario.faults.random;
    // With a geography, zones that fail at random are part of the model.
    let is_modelled =
        |action: &Action| scenario.network.geography.is_some() && matches!(action, Action::ZoneDown { .. });
    let recurring =
        scenario.faults.recurring.iter().map(|recurring| &recurring.action).filter(|action| !is_modelled(action));
    let scheduled = || scenario.faults.scheduled.iter().map(|scheduled| &scheduled.action).chain(recurring.clone());
    let breaks = |action: &Action| violated_by_action(action) == Some(assumption);
    let failover_us = prediction.failover_us().unwrap_or_else(|| step::sum_us(&prediction.again));
    match assumption {
        Assumption::Chance => !random.is_empty() && scheduled().next().is_some(),
        // Machines with fixed up and down times all fail together.
        Assumption::Memoryless => random.iter().any(|faults| faults.distribution == Distribution::Fixed),
        Assumption::Independent => {
            random.iter().any(|faults| faults.distribution == Distribution::Fixed && nodes(&prediction.model) > 1)
                || scheduled().any(breaks)
        }
        Assumption::FailSilent => {
            random.iter().any(|faults| faults.kind == RandomKind::Freeze) || scheduled().any(breaks)
        }
        Assumption::WholeNetwork => scheduled().any(breaks),
        Assumption::Capacity => {
            matches!(prediction.model, Model::KOfN { nodes, needed } if needed > 1 && needed >= nodes)
                || Load::of(scenario).exceeds_capacity()
                || scheduled().any(breaks)
        }
        // A client group sends its read and write probes together, so round-robin over two workers gives one of them
        // all the writes.
        Assumption::SingleRequests => match scenario.system.theory() {
            Theory::KOfN(_) if scenario.layout().is_direct_pool => false,
            Theory::KOfN(pool) => pool.nodes == 2 || pool.balancer.strategy != Strategy::RoundRobin,
            _ => scenario.service.as_ref().is_some_and(|service| {
                service.app.nodes == 2 || tiers(scenario).iter().any(|tier| tier.is_unchecked || tier.share < 1.0)
            }),
        },
        Assumption::RareFailures => {
            // A node is effectively down until its resync finishes.
            let copy_us = match scenario.system.theory() {
                Theory::Failover(_) => scenario.config(0).resync_us() as f64,
                _ => 0.0,
            };
            prediction.rates.mttf_us < MIN_MTTF_IN_FAILOVERS * (failover_us + copy_us)
        }
        Assumption::ShortCaches => match &scenario.router {
            Router::Dns(dns) if prediction.failover_us().is_some() => {
                let caches = |part: &step::Part| matches!(part.term, step::Term::Caches { .. });
                let parts = prediction.failover.iter().flat_map(|step| &step.parts);
                let rest: f64 = parts.filter(|part| !caches(part)).map(|part| part.us).sum();
                dns.ttl_us as f64 > MAX_TTL_FRACTION * rest
            }
            _ => false,
        },
        Assumption::ClientsMove => {
            let (timeout_us, leaderless_us) = (Latencies::of(scenario).timeout_us, until_promoted_us(prediction));
            // Standbys redirect clients to the old master until one of them is promoted, so clients are back there after
            // two timeouts. An ensemble's election takes a random time, and is often over before its mean.
            let timeouts = if scenario.shape().decider == Decider::Members { 2.5 } else { 2.0 };
            let clients_return = leaderless_us > timeouts * timeout_us;
            // The workers of an app server wait for the dead node until their calls time out. That can add a timeout to the
            // outage, and a retry can take it away.
            let workers_wait = scenario.service.is_some() && failover_us < MIN_TIMEOUTS_PER_FAILOVER * timeout_us;
            prediction.failover_us().is_some()
                && match &scenario.router {
                    _ if workers_wait => true,
                    Router::Discovery => timeout_us > leaderless_us || clients_return,
                    Router::Proxy(proxy) => !has_epochs(scenario) && until_marked_down_us(proxy) > leaderless_us,
                    _ => false,
                }
        }
        Assumption::Automatic => scenario.shape().decider == Decider::Operator,
        Assumption::FineProbe => {
            let interval_us = scenario.clients.probe_us.unwrap_or(u64::MAX) as f64;
            interval_us * MIN_PROBES_PER_OUTAGE > prediction.outage_us().unwrap_or(f64::INFINITY)
        }
        Assumption::NoFalseAlarm => scheduled()
            .any(|action| matches!(action, Action::Switchover { .. } | Action::Promote { .. } | Action::Drain { .. })),
        Assumption::NoLingeringRejection => {
            prediction.failover_us().is_some()
                && (keeps_rejecting(scenario) || Load::of(scenario).sustains_retry_storm())
        }
        Assumption::AnswersInTime => Load::of(scenario).is_too_slow(),
        Assumption::NoLag => {
            matches!(scenario.system.theory(), Theory::Failover(pair) if pair.apply.takes_time()
 || pair.log_writes.is_some() && scenario.config(0).resyncs_by_hand())
        }
        Assumption::NoLoss => scenario.network.loss_ppm > 0,
        Assumption::SameTimeout => match scenario.system.theory() {
            Theory::Failover(MasterStandby { decision: Decision::Majority, detection, standbys, .. }) => {
                *standbys > 1 && matches!(detection.limit, SilenceLimit::Phi { .. })
            }
            _ => false,
        },
    }
}

/// Whether the failures during a failover make a caller reject requests for a fixed time, which may outlast the failover.
fn keeps_rejecting(scenario: &Scenario) -> bool {
    // Every app server fails while the database is down, so a passive check ejects them all. An only server is never ejected.
    let ejects_all = scenario.service.as_ref().is_some_and(|service| {
        service.app.nodes > 1
            && service.load_balancers.as_ref().is_some_and(|balancers| balancers.passive_check.is_some())
    });
    ejects_all || longest_pause_us(&scenario.config(scenario.seed)) > 0
}

/// Returns the number of machines that can fail together.
fn nodes(model: &Model) -> u32 {
    match model {
        Model::KOfN { nodes, .. } => *nodes,
        other => other.succession().map_or(1, |succession| succession.nodes),
    }
}

/// Returns the time from the failure until the new master serves.
fn until_promoted_us(prediction: &Prediction) -> f64 {
    prediction.failover.iter().filter(|step| step.phase < PredictedPhase::Redirect).map(step::Step::us).sum()
}

/// Whether epochs are checked. Without them, a proxy also sends requests to the old master until it marks it down.
fn has_epochs(scenario: &Scenario) -> bool {
    !matches!(scenario.system.theory(), Theory::Failover(pair) if !pair.fencing.epochs)
}

/// Returns the time from a node's failure until a proxy marks it down.
fn until_marked_down_us(proxy: &Proxy) -> f64 {
    let (fall, check) = (f64::from(proxy.fall.max(1)), proxy.check_us as f64);
    let checks = || check / 2.0 + fall * proxy.check_timeout_us as f64 + (fall - 1.0) * check;
    proxy.node_grace_us.map_or_else(checks, |grace| grace as f64 - check / 2.0)
}

impl Prediction {
    /// Returns the assumptions, including the violations that these outages show.
    pub fn premises_after<'a>(&self, outages: impl IntoIterator<Item = &'a ProbeOutage>) -> Vec<CheckedAssumption> {
        let mut assumptions = self.premises.clone();
        let mut mark_violated = |assumption: Assumption| {
            if let Some(checked) = assumptions.iter_mut().find(|checked| checked.assumption == assumption) {
                checked.broken.get_or_insert(Violation::Happened);
            } else {
                assumptions.insert(0, CheckedAssumption { assumption, broken: Some(Violation::Happened) });
            }
        };
        for outage in outages {
            match outage.cause {
                Cause::Overload => mark_violated(Assumption::Capacity),
                Cause::FalseAlarm | Cause::Planned => mark_violated(Assumption::NoFalseAlarm),
                Cause::Fault | Cause::Unknown => {}
            }
            for fault in &outage.faults {
                if matches!(fault.origin, Origin::Hand | Origin::Schedule) {
                    mark_violated(Assumption::Chance);
                    if let Some(assumption) = violated_by_fault(&fault.fault) {
                        mark_violated(assumption);
                    }
                }
            }
        }
        assumptions
    }
}

/// Returns the assumption that a planned action violates, other than [`Assumption::Chance`].
fn violated_by_action(action: &Action) -> Option<Assumption> {
    let mut action = action.clone();
    let Row { kind, fault, targets, .. } = action.row(ANY, ANY);
    match (kind, targets) {
        (Kind::OneOff, TargetsMut::Zone(_)) => Some(Assumption::Independent),
        // A slow machine may still be fast enough. Only an outage shows that it isn't.
        (Kind::Parameter, TargetsMut::Machine(_)) => None,
        _ => violated_by_fault(&fault?),
    }
}

/// Returns the assumption that an injected fault violates, other than [`Assumption::Chance`].
fn violated_by_fault(fault: &Fault<Ha>) -> Option<Assumption> {
    match fault {
        _ if Impact::of(fault) != Impact::Harm => None,
        Fault::Command(_, Command::BadRelease) => Some(Assumption::Independent),
        Fault::Command(_, Command::PauseApply | Command::LargeWrite(_)) => Some(Assumption::NoLag),
        Fault::Command(_, Command::Load(_)) => Some(Assumption::Capacity),
        Fault::ClockJump(..) | Fault::ClockRate(..) | Fault::Command(_, Command::FireTimer(_)) => None,
        _ if fault.machine().is_none() => Some(Assumption::WholeNetwork),
        // A machine that needs a restart is silent until then.
        _ if matches!(remedy(fault), Some(Fault::Restart(_))) => None,
        _ => Some(Assumption::FailSilent),
    }
}
