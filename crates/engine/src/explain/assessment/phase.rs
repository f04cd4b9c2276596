//! Names the phase of an incident after the same wait as the caption.

use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::kubernetes::{ProbeKind, ProbeTarget};
use ha_lab_systems::ha::service::{Hop, Tier};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::wait::Timeout;

use super::failover::phase_of;
use super::{Facts, Reason, Situation};
use crate::explain::chain::{Chain, Defect, End};
use crate::explain::roles::with_role;
use crate::explain::{Belief, ClusterState, Condition, ConditionKind, Place, Wait};

impl Facts<'_> {
    /// Returns the phase of a chain that waits, or else of why requests fail.
    pub(super) fn phase(&self, chain: Option<&Chain>, blocking: Option<&Situation>) -> Option<Wait> {
        let phase = match (chain, blocking?) {
            (Some(chain), _) if chain.hop == Hop::Database => self.phase_of_database(chain),
            (Some(chain), _) if chain.hop == Hop::Dependency => Wait::Dependency,
            (_, Situation::Tiers(Condition::Kubernetes(state, _))) if let Some(chain) = self.behind_probe(*state) => {
                self.phase_of_database(&chain)
            }
            (_, Situation::Failing(Reason::NoBackend(..))) => Wait::NoBackend,
            (_, Situation::Failing(Reason::Pending { .. })) => Wait::Scheduling,
            (_, Situation::Tiers(condition)) if let Some(phase) = wait_of(condition) => self.in_pool(phase),
            (Some(chain), _) => self.phase_of_front(chain),
            (None, situation) => self.phase_without_wait(situation)?,
        };
        Some(match (phase, self.condition(&|condition| condition.kind() == ConditionKind::Zones)) {
            (Wait::NoMajority, Some(_)) => Wait::ZoneMajority,
            (Wait::NoRouter | Wait::NoApp | Wait::NoNode, Some(Condition::ZoneDown(_))) => Wait::Zone,
            _ => phase,
        })
    }

    /// Returns the phase of the calls to the data system. Without a failover, it is named after the timer.
    fn phase_of_database(&self, chain: &Chain) -> Wait {
        match chain.phase(self.world) {
            Wait::Redirection if self.new_master(chain).is_none() => match chain.timer() {
                Some((_, Timeout::HealthCheck, _)) => Wait::HealthCheck,
                Some((_, Timeout::Dns, _)) => Wait::DnsTtl,
                _ => Wait::InFlight,
            },
            Wait::Detection | Wait::Promotion if self.world.config().shape().decider == Decider::Nobody => {
                Wait::Restart
            }
            phase => phase,
        }
    }

    /// Returns the database's wait, if a probe that depends on it keeps taking the pods out. That lasts as long as the wait does.
    fn behind_probe(&self, state: ClusterState) -> Option<Chain> {
        use ClusterState::{KilledByProbe, ReadyTooEarly, StaleEndpoint, Starting, Unready};
        let deployment = self.world.config().kubernetes()?.deployment;
        let mut probes = ProbeKind::ALL.into_iter().filter_map(|kind| kind.of(&deployment));
        let is_probed =
            matches!(state, Unready(_) | KilledByProbe(..) | Starting(None) | StaleEndpoint | ReadyTooEarly)
                && probes.any(|probe| probe.depends_on == ProbeTarget::Database);
        is_probed.then(|| Chain::of_database(&Chain::of_apps(self.player.run())))?
    }

    /// A pool has one phase for every overload.
    fn in_pool(&self, phase: Wait) -> Wait {
        if phase == Wait::RetryStorm && !self.world.config().is_service() { Wait::Overload } else { phase }
    }

    fn phase_of_front(&self, chain: &Chain) -> Wait {
        let layout = &self.world.config().layout;
        let tier = chain.targets.first().map(|target| layout.machines_of(self.tier_of(*target))).unwrap_or_default();
        let are_all_down = tier.iter().all(|id| crate::explain::quorum::running(self.world, *id).is_none());
        let has_bad_release = tier.iter().all(|id| self.world.machine(*id).disk().image().bad_release);
        let is_cut = chain.ends.iter().any(|end| matches!(end, End::Fault(_, Defect::Cut(_))));
        match (chain.timer().map(|(_, timeout, _)| timeout), chain.hop) {
            _ if are_all_down && chain.place == Place::Apps => Wait::NoNode,
            _ if are_all_down => Wait::NoRouter,
            (Some(Timeout::Request), _) => Wait::ClientTimeout,
            (Some(Timeout::Vrrp | Timeout::TrackScript), _) => Wait::Vrrp,
            _ if layout.service.ingress == Some(chain.caller) => Wait::Ingress,
            (None, _) if is_cut && (tier.len() == 1 || chain.hop == Hop::Service) => Wait::Network,
            (_, Hop::Backends) if !has_bad_release => Wait::HealthCheck,
            (Some(Timeout::Start | Timeout::Supervisor), _) => Wait::Restart,
            _ => Wait::Repair,
        }
    }

    fn phase_without_wait(&self, situation: &Situation) -> Option<Wait> {
        let is_in_database = self.point.is_some_and(|point| point.place == Place::Database);
        Some(match situation {
            Situation::RetryStormAfterFailover => Wait::RetryStorm,
            Situation::Vacant(_) | Situation::Failing(Reason::ScriptRefuses(..)) => Wait::Script,
            Situation::Mistaken(Belief::Healthy { .. }) => Wait::Repair,
            Situation::Mistaken(_) => Wait::Redirection,
            Situation::PoolOverloaded(_) => Wait::Overload,
            Situation::Faulty(Defect::Down, _) if self.point.and_then(|it| self.load_at(it)).is_some() => {
                Wait::Overload
            }
            Situation::Faulty(Defect::Down | Defect::Frozen, _) => Wait::InFlight,
            Situation::Faulty(Defect::Slow | Defect::DiskSlow, slow) if is_in_database => {
                let masters = with_role(self.world, &[Role::Master, Role::Leader]);
                if slow.iter().any(|id| masters.contains(id)) { Wait::Undetected } else { Wait::Replica }
            }
            Situation::Faulty(..) | Situation::Failing(Reason::Blocked { .. } | Reason::Stuck(_)) => Wait::Repair,
            _ => return phase_of(situation),
        })
    }
}

/// Returns what the service waits for under a condition, if that makes requests fail.
fn wait_of(condition: &Condition) -> Option<Wait> {
    Some(match condition {
        Condition::Kubernetes(state, _) => state.wait(),
        Condition::TierDown(Tier::Apps) => Wait::NoApp,
        Condition::TierDown(_) => Wait::NoRouter,
        Condition::VipVacant(_) => Wait::Vrrp,
        Condition::VipStuck(_) => Wait::VipStuck,
        Condition::StaleArp(..) => Wait::StaleArp,
        Condition::DnsUnaware(_) => Wait::Ingress,
        Condition::DnsCached(_) => Wait::DnsTtl,
        Condition::SlowDependency => Wait::SlowDependency,
        Condition::Stampede => Wait::Stampede,
        Condition::RetryStorm => Wait::RetryStorm,
        Condition::WaitingForDatabase => Wait::Database,
        Condition::Overloaded => Wait::Overload,
        Condition::DependencyFails => Wait::Dependency,
        Condition::BreakerOpen(_) => Wait::Breaker,
        Condition::ReadOnly => Wait::ReadOnly,
        Condition::RateLimited(_) | Condition::Shedding | Condition::BulkheadFull(_) => Wait::Limited,
        _ => return None,
    })
}
