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
use crate::explain::{Belief, ClusterState, Condition, ConditionKind, Place, WaitPhase};

impl Facts<'_> {
    /// Returns the phase of a chain that waits, or else of why requests fail.
    pub(super) fn phase(&self, chain: Option<&Chain>, blocking: Option<&Situation>) -> Option<WaitPhase> {
        let phase = match (chain, blocking?) {
            (Some(chain), _) if chain.hop == Hop::Database => self.phase_of_database(chain),
            (Some(chain), _) if chain.hop == Hop::Dependency => WaitPhase::Dependency,
            (_, Situation::Tiers(Condition::Kubernetes(state, _))) if let Some(chain) = self.behind_probe(*state) => {
                self.phase_of_database(&chain)
            }
            (_, Situation::Failing(Reason::NoBackend(..))) => WaitPhase::NoBackend,
            (_, Situation::Failing(Reason::Pending { .. })) => WaitPhase::Scheduling,
            (_, Situation::Tiers(condition)) if let Some(phase) = wait_of(condition) => self.in_pool(phase),
            (Some(chain), _) => self.phase_of_front(chain),
            (None, situation) => self.phase_without_wait(situation)?,
        };
        Some(match (phase, self.condition(&|condition| condition.kind() == ConditionKind::Zones)) {
            (WaitPhase::NoMajority, Some(_)) => WaitPhase::ZoneMajority,
            (WaitPhase::NoRouter | WaitPhase::NoApp | WaitPhase::NoNode, Some(Condition::ZoneDown(_))) => {
                WaitPhase::Zone
            }
            _ => phase,
        })
    }

    /// Returns the phase of the calls to the data system. Without a failover, it is named after the timer.
    fn phase_of_database(&self, chain: &Chain) -> WaitPhase {
        match chain.phase(self.world) {
            WaitPhase::Redirection if self.new_master(chain).is_none() => match chain.timer() {
                Some((_, Timeout::HealthCheck, _)) => WaitPhase::HealthCheck,
                Some((_, Timeout::Dns, _)) => WaitPhase::DnsTtl,
                _ => WaitPhase::InFlight,
            },
            WaitPhase::Detection | WaitPhase::Promotion if self.world.config().shape().decider == Decider::Nobody => {
                WaitPhase::Restart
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
    fn in_pool(&self, phase: WaitPhase) -> WaitPhase {
        if phase == WaitPhase::RetryStorm && !self.world.config().is_service() { WaitPhase::Overload } else { phase }
    }

    fn phase_of_front(&self, chain: &Chain) -> WaitPhase {
        let layout = &self.world.config().layout;
        let tier = chain.targets.first().map_or_default(|target| layout.machines_of(self.tier_of(*target)));
        let are_all_down = tier.iter().all(|id| crate::explain::quorum::running(self.world, *id).is_none());
        let has_bad_release = tier.iter().all(|id| self.world.machine(*id).disk().image().bad_release);
        let is_cut = chain.ends.iter().any(|end| matches!(end, End::Fault(_, Defect::Cut(_))));
        match (chain.timer().map(|(_, timeout, _)| timeout), chain.hop) {
            _ if are_all_down && chain.place == Place::Apps => WaitPhase::NoNode,
            _ if are_all_down => WaitPhase::NoRouter,
            (Some(Timeout::Request), _) => WaitPhase::ClientTimeout,
            (Some(Timeout::Vrrp | Timeout::TrackScript), _) => WaitPhase::Vrrp,
            _ if layout.service.ingress == Some(chain.caller) => WaitPhase::Ingress,
            (None, _) if is_cut && (tier.len() == 1 || chain.hop == Hop::Service) => WaitPhase::Network,
            (_, Hop::Backends) if !has_bad_release => WaitPhase::HealthCheck,
            (Some(Timeout::Start | Timeout::Supervisor), _) => WaitPhase::Restart,
            _ => WaitPhase::Repair,
        }
    }

    fn phase_without_wait(&self, situation: &Situation) -> Option<WaitPhase> {
        let is_in_database = self.point.is_some_and(|point| point.place == Place::Database);
        Some(match situation {
            Situation::RetryStormAfterFailover => WaitPhase::RetryStorm,
            Situation::Vacant(_) | Situation::Failing(Reason::ScriptRefuses(..)) => WaitPhase::Script,
            Situation::Mistaken(Belief::Healthy { .. }) => WaitPhase::Repair,
            Situation::Mistaken(_) => WaitPhase::Redirection,
            Situation::PoolOverloaded(_) => WaitPhase::Overload,
            Situation::Faulty(Defect::Down, _) if self.point.and_then(|it| self.load_at(it)).is_some() => {
                WaitPhase::Overload
            }
            Situation::Faulty(Defect::Down | Defect::Frozen, _) => WaitPhase::InFlight,
            Situation::Faulty(Defect::Slow | Defect::DiskSlow, slow) if is_in_database => {
                let masters = with_role(self.world, &[Role::Master, Role::Leader]);
                if slow.iter().any(|id| masters.contains(id)) { WaitPhase::Undetected } else { WaitPhase::Replica }
            }
            Situation::Faulty(..) | Situation::Failing(Reason::Blocked(..)) => WaitPhase::Repair,
            _ => return phase_of(situation),
        })
    }
}

/// Returns what the service waits for under a condition, if that makes requests fail.
fn wait_of(condition: &Condition) -> Option<WaitPhase> {
    Some(match condition {
        Condition::Kubernetes(state, _) => state.wait(),
        Condition::TierDown(Tier::Apps) => WaitPhase::NoApp,
        Condition::TierDown(_) => WaitPhase::NoRouter,
        Condition::VipVacant(_) => WaitPhase::Vrrp,
        Condition::VipStuck(_) => WaitPhase::VipStuck,
        Condition::StaleArp(..) => WaitPhase::StaleArp,
        Condition::DnsUnaware(_) => WaitPhase::Ingress,
        Condition::DnsCached(_) => WaitPhase::DnsTtl,
        Condition::SlowDependency => WaitPhase::SlowDependency,
        Condition::Stampede => WaitPhase::Stampede,
        Condition::RetryStorm => WaitPhase::RetryStorm,
        Condition::WaitingForDatabase => WaitPhase::Database,
        Condition::Overloaded => WaitPhase::Overload,
        Condition::DependencyFails => WaitPhase::Dependency,
        Condition::BreakerOpen(_) => WaitPhase::Breaker,
        Condition::ReadOnly => WaitPhase::ReadOnly,
        Condition::RateLimited(_) | Condition::Shedding | Condition::BulkheadFull(_) => WaitPhase::Limited,
        _ => return None,
    })
}
