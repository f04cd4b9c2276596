//! The sentences for a wait at the ingress, a load balancer or the dependency.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::ingress::{Ingress, VrrpState};
use ha_lab_systems::ha::kubernetes::inspect;
use ha_lab_systems::ha::pool::Backend;
use ha_lab_systems::ha::service::{Hop, Tier};
use ha_lab_systems::ha::wait::{Rule, Timeout};

use super::{Facts, Reason, Removal, Situation, common_fault};
use crate::explain::chain::{Chain, End};
use crate::explain::quorum::running;
use crate::explain::{Belief, ClusterState, Condition, Place};

impl Facts<'_> {
    /// Returns why a machine doesn't even send requests on a hop: its breaker is open, or it has no backend.
    pub(super) fn refusal(&self, machine: MachineId, hop: Hop) -> Option<Situation> {
        let (process, now) = (running(self.world, machine)?, self.world.machine(machine).local(self.world.now()));
        let breaker = process.guards().find(|(own, _)| *own == hop).and_then(|(_, guard)| guard.breaker());
        if breaker.is_some_and(|breaker| breaker.open_for_us(now) > 0) {
            return Some(Situation::Tiers(Condition::BreakerOpen(hop)));
        }
        let balancer = process.balancer().filter(|it| !it.backends().iter().any(|backend| it.sends_to(backend)))?;
        let is_on_kubernetes = self.world.config().layout.is_on_kubernetes();
        let listed = balancer.backends().iter().filter(|backend| !is_on_kubernetes || !backend.draining);
        let ejected = Removal::Ejected(balancer.options().passive_check.map(|check| check.fail_timeout_us));
        let all = |is_so: fn(&Backend) -> bool| listed.clone().all(is_so);
        let shared_reasons = [
            (Removal::NoEndpoints, listed.clone().next().is_none()),
            (Removal::Drained, all(|backend| backend.draining)),
            (Removal::FailedChecks, all(|backend| !backend.checks.is_up())),
            (ejected, all(|backend| backend.outlier.is_out())),
        ];
        let removal = shared_reasons.iter().find(|(_, applies)| *applies).map_or(Removal::Mixed, |(why, _)| *why);
        let pods = || self.of_pods().filter(|_| removal == Removal::NoEndpoints);
        (self.tier_down(Tier::Apps).or_else(pods)).or(Some(Situation::Failing(Reason::NoBackend(machine, removal))))
    }

    pub(super) fn of_front(&self, chain: &Chain) -> Option<Situation> {
        let fated = self.point.map(|point| point.fate.machine).filter(|machine| chain.targets.contains(machine));
        let target = fated.or(chain.targets.first().copied())?;
        let has_dns = chain.hop == Hop::Service && matches!(self.world.config().ingress, Some(Ingress::Dns(_)));
        let keeper = |end: &End| if let End::Rule(holder, Rule::KeepsAddress) = *end { Some(holder) } else { None };
        let condition = match chain.timer() {
            _ if chain.hop == Hop::Dependency => Condition::DependencyFails,
            _ if let Some(down) = self.tier_down(self.tier_of(target)) => return Some(down),
            _ if let Some(pods) = self.of_pods().filter(|_| chain.place == Place::Apps) => return Some(pods),
            _ if self.world.config().layout.is_pod(target)
                && running(self.world, target).is_some_and(Node::is_stopping) =>
            {
                Condition::Kubernetes(ClusterState::StaleEndpoint, true)
            }
            Some((backup, Timeout::Vrrp, _)) if self.holder() != Some(target) => Condition::VipVacant(backup),
            Some((holder, Timeout::TrackScript, _)) if holder == target => Condition::VipStuck(holder),
            None if let Some(holder) = chain.ends.iter().find_map(keeper) => Condition::VipStuck(holder),
            Some((_, Timeout::Arp, _)) => Condition::StaleArp(target, self.holder()?),
            Some((_, Timeout::Dns, _)) => Condition::DnsCached(target),
            Some((_, Timeout::HealthCheck, _)) | None if has_dns => Condition::DnsUnaware(target),
            _ => {
                let is_about_target = |belief: &Belief| match belief {
                    Belief::Ask { who, about, .. } => who.contains(&chain.caller) && *about == target,
                    _ => belief.about() == target,
                };
                let vip = || self.condition(&|it| matches!(it, Condition::VipVacant(_) | Condition::VipStuck(_)));
                let vip = || vip().filter(|_| chain.hop == Hop::Service).map(Situation::Tiers);
                return vip().or_else(|| self.belief(&is_about_target)).or_else(|| common_fault(chain));
            }
        };
        Some(Situation::Tiers(condition))
    }

    /// Returns a running machine that holds the virtual IP.
    fn holder(&self) -> Option<MachineId> {
        let state = |id: &MachineId| Some(running(self.world, *id).and_then(Node::keepalived)?.state());
        self.world.config().layout.entry_points().iter().copied().find(|id| state(id) == Some(VrrpState::Master))
    }

    fn tier_down(&self, tier: Tier) -> Option<Situation> {
        self.condition(&|it| *it == Condition::TierDown(tier)).map(Situation::Tiers)
    }

    /// Returns why Kubernetes has failing endpoints, or none.
    fn of_pods(&self) -> Option<Situation> {
        match self.condition(&|it| matches!(it, Condition::Kubernetes(_, true)))? {
            // Nothing of what the control plane last recorded is in progress.
            Condition::Kubernetes(ClusterState::NoControlPlane(None), _) => None,
            Condition::Kubernetes(ClusterState::Pending(why, None), _) => {
                let cluster = inspect::cluster(self.world)?;
                let pods = cluster.pods.iter().filter(|pod| pod.node.is_none()).count();
                let why = cluster.nodes.iter().any(|node| !node.is_cordoned).then_some(why);
                Some(Situation::Failing(Reason::Pending { pods, why }))
            }
            condition => Some(Situation::Tiers(condition)),
        }
    }
}
