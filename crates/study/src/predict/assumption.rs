//! What a prediction rests on, and what of that is broken: by the scenario, or by what happened.

use ha_lab_engine::scenario::{
    Action, Decision, Distribution, MasterStandby, Proxy, RandomKind, Router, Scenario, SilenceLimit, Strategy, Theory,
};
use ha_lab_sim::{Fault, Origin};
use ha_lab_systems::ha::action::{ANY, Kind, Row, TargetsMut};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, Impact, remedy};
use ha_lab_systems::measure::{Cause, Incident};

use super::{Model, Phase, Prediction, step};

/// What a prediction takes for granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Assumption {
    /// Failures come by chance, not by hand or by schedule.
    Chance,
    /// The times up and down are exponential: a machine is never due.
    Memoryless,
    /// Machines fail by themselves, not together.
    Independent,
    /// What fails is silent and gone: no gray failures, no frozen machines that wake up.
    FailSilent,
    /// The network is whole.
    WholeNetwork,
    /// There is enough capacity for the load.
    Capacity,
    /// A worker that is dead and still in rotation costs a pool single requests, and no two canaries in a row.
    SingleRequests,
    /// Failures are rare beside the failover: another one hardly comes while it runs.
    RareFailures,
    /// What the failover is made of is what takes time, not the clients' caches.
    ShortCaches,
    /// Clients leave the dead node before the new one is open.
    ClientsMove,
    /// Somebody takes over by itself; nobody waits for a human.
    Automatic,
    /// Canaries are frequent beside the outages.
    FineProbe,
    /// No replacement of a master that was well, and none asked for.
    NoFalseAlarm,
    /// Detection is not exact where heartbeats get lost.
    NoLoss,
    /// All standbys wait for the same silence; with phi-accrual each has learnt a limit of its own, and who asks before the
    /// others suspect is refused.
    SamePatience,
}

/// Who breaks an assumption.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Violation {
    /// The scenario does, from the start.
    Configured,
    /// It happened in the run.
    Happened,
}

/// An assumption, and whether it holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckedAssumption {
    /// What is assumed.
    pub assumption: Assumption,
    /// Who breaks it, if anybody does.
    pub broken: Option<Violation>,
}

impl Assumption {
    /// All of them, the gravest first.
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
        Self::SamePatience,
    ];
}

/// How much longer than the rest of the failover clients' caches may be: half of it.
const LONG_CACHES: f64 = 0.5;
/// How many failovers a node must be up, for failures to be rare.
const RARE: f64 = 20.0;
/// How many canaries must fit into an outage.
const CANARIES: f64 = 5.0;

/// All premises of a prediction, as far as the scenario tells.
pub(super) fn of(scenario: &Scenario, prediction: &Prediction) -> Vec<CheckedAssumption> {
    let breaks = |assumption| is_broken(scenario, prediction, assumption).then_some(Violation::Configured);
    Assumption::ALL.into_iter().map(|assumption| CheckedAssumption { assumption, broken: breaks(assumption) }).collect()
}

fn is_broken(scenario: &Scenario, prediction: &Prediction, assumption: Assumption) -> bool {
    let random = &scenario.faults.random;
    let recurring = scenario.faults.recurring.iter().map(|recurring| &recurring.action);
    let scheduled = || scenario.faults.scheduled.iter().map(|scheduled| &scheduled.action).chain(recurring.clone());
    let breaks = |action: &Action| broken_by_plan(action) == Some(assumption);
    let failover_us = prediction.failover_us().unwrap_or_else(|| step::sum_us(&prediction.again));
    match assumption {
        Assumption::Chance => !random.is_empty() && scheduled().next().is_some(),
        // Fixed times that start together stay together.
        Assumption::Memoryless => random.iter().any(|one| one.distribution == Distribution::Fixed),
        Assumption::Independent => {
            random.iter().any(|one| one.distribution == Distribution::Fixed && nodes(&prediction.model) > 1)
                || scheduled().any(breaks)
        }
        Assumption::FailSilent => random.iter().any(|one| one.kind == RandomKind::Freeze) || scheduled().any(breaks),
        Assumption::WholeNetwork => scheduled().any(breaks),
        Assumption::Capacity => {
            matches!(prediction.model, Model::KOfN { nodes, needed } if needed > 1 && needed >= nodes)
                || scheduled().any(breaks)
        }
        // Turn by turn, both canaries of a site at once: of two workers one gets all that are writes.
        Assumption::SingleRequests => match scenario.system.theory() {
            Theory::KOfN(pool) => pool.nodes == 2 || pool.balancer.strategy != Strategy::RoundRobin,
            _ => false,
        },
        Assumption::RareFailures => {
            // Until a node has all data again, it is as good as down.
            let copy_us = match scenario.system.theory() {
                Theory::Failover(pair) => pair.copy_us as f64,
                _ => 0.0,
            };
            prediction.rates.mttf_us < RARE * (failover_us + copy_us)
        }
        Assumption::ShortCaches => match &scenario.router {
            Router::Dns(dns) if prediction.failover_us().is_some() => {
                let caches = |part: &step::Part| matches!(part.term, step::Term::Caches { .. });
                let parts = prediction.failover.iter().flat_map(|step| &step.parts);
                let rest: f64 = parts.filter(|part| !caches(part)).map(|part| part.us).sum();
                dns.ttl_us as f64 > LONG_CACHES * rest
            }
            _ => false,
        },
        Assumption::ClientsMove => {
            let (timeout_us, open_us) = (scenario.clients.timeout_us as f64, until_open(prediction));
            // Standbys of a pair send clients back until one of them is master. In an ensemble a silent member is left alone for
            // twice the timeout, counted from the first one: where nobody leads for longer than that, most have turned back.
            let patience = if scenario.shape().decider == Decider::Members { 4.0 } else { 2.0 };
            let turn_back = open_us > patience * timeout_us;
            prediction.failover_us().is_some()
                && match &scenario.router {
                    Router::Discovery => timeout_us > open_us || turn_back,
                    Router::Proxy(proxy) => !has_epochs(scenario) && until_out(proxy) > open_us,
                    _ => false,
                }
        }
        // Where some are never promoted, nobody may be left who is.
        Assumption::Automatic => {
            let waits = matches!(scenario.system.theory(), Theory::Failover(pair) if pair.never_promoted > 0);
            waits || scenario.shape().decider == Decider::Operator
        }
        Assumption::FineProbe => {
            let pace = scenario.clients.canary_us.unwrap_or(u64::MAX) as f64;
            pace * CANARIES > prediction.outage_us().unwrap_or(f64::INFINITY)
        }
        Assumption::NoFalseAlarm => scheduled()
            .any(|action| matches!(action, Action::Switchover { .. } | Action::Promote { .. } | Action::Drain { .. })),
        Assumption::NoLoss => scenario.network.loss_ppm > 0,
        Assumption::SamePatience => match scenario.system.theory() {
            Theory::Failover(MasterStandby { decision: Decision::Majority, detection, standbys, .. }) => {
                *standbys > 1 && matches!(detection.limit, SilenceLimit::Phi { .. })
            }
            _ => false,
        },
    }
}

/// How many machines can fail together.
fn nodes(model: &Model) -> u32 {
    match model {
        Model::KOfN { nodes, .. } => *nodes,
        other => other.succession().map_or(1, |one| one.nodes),
    }
}

/// Until the new master is open.
fn until_open(prediction: &Prediction) -> f64 {
    prediction.failover.iter().filter(|step| step.phase < Phase::Redirect).map(step::Step::us).sum()
}

/// Without epochs a proxy sends requests to the old master, too, for as long as it takes that for one.
fn has_epochs(scenario: &Scenario) -> bool {
    !matches!(scenario.system.theory(), Theory::Failover(pair) if !pair.fencing.epochs)
}

/// How long after a node has failed a proxy takes it out.
fn until_out(proxy: &Proxy) -> f64 {
    let (fall, check) = (f64::from(proxy.fall.max(1)), proxy.check_us as f64);
    let checks = || check / 2.0 + fall * proxy.check_timeout_us as f64 + (fall - 1.0) * check;
    proxy.node_grace_us.map_or_else(checks, |grace| grace as f64 - check / 2.0)
}

impl Prediction {
    /// The premises after these outages: what happened in them may break more.
    pub fn premises_after<'a>(&self, outages: impl IntoIterator<Item = &'a Incident>) -> Vec<CheckedAssumption> {
        let mut premises = self.premises.clone();
        let mut broke = |assumption: Assumption| {
            if let Some(premise) = premises.iter_mut().find(|premise| premise.assumption == assumption) {
                premise.broken.get_or_insert(Violation::Happened);
            }
        };
        for outage in outages {
            match outage.cause {
                Cause::Overload => broke(Assumption::Capacity),
                Cause::FalseAlarm | Cause::Planned => broke(Assumption::NoFalseAlarm),
                Cause::Fault | Cause::Unknown => {}
            }
            for fault in &outage.faults {
                if matches!(fault.origin, Origin::Hand | Origin::Schedule) {
                    broke(Assumption::Chance);
                    if let Some(assumption) = broken_by(&fault.fault) {
                        broke(assumption);
                    }
                }
            }
        }
        premises
    }
}

/// What an action breaks by standing in a scenario, beside the chance.
fn broken_by_plan(action: &Action) -> Option<Assumption> {
    let mut action = action.clone();
    let Row { kind, fault, whom, .. } = action.row(ANY, ANY);
    match (kind, whom) {
        (Kind::Stroke, TargetsMut::Zone(_)) => Some(Assumption::Independent),
        // A slow machine may still be fast enough: only an outage tells.
        (Kind::Dial, TargetsMut::Machine(_)) => None,
        _ => broken_by(&fault?),
    }
}

/// What a fault that somebody did breaks, beside the chance.
fn broken_by(fault: &Fault<Ha>) -> Option<Assumption> {
    match fault {
        _ if Impact::of(fault) != Impact::Harm => None,
        Fault::Command(_, Command::BadRelease) => Some(Assumption::Independent),
        Fault::Command(_, Command::Load(_)) => Some(Assumption::Capacity),
        Fault::ClockJump(..) | Fault::ClockRate(..) => None,
        _ if fault.machine().is_none() => Some(Assumption::WholeNetwork),
        // Who has to be started again is silent until then.
        _ if matches!(remedy(fault), Some(Fault::Restart(_))) => None,
        _ => Some(Assumption::FailSilent),
    }
}
