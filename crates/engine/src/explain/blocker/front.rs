//! Why requests fail at the ingress, a load balancer or an app server.

use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::kubernetes::inspect;
use ha_lab_systems::ha::pool::Backend;
use ha_lab_systems::ha::protection::{BreakerState, Guard};
use ha_lab_systems::ha::service::{Failure, Hop, Tier};
use ha_lab_systems::measure::{Ending, Fate};

use super::{Blocker, Facts, Reason, Removal};
use crate::explain::quorum::running;
use crate::explain::tiers::overload_of_pool;
use crate::explain::{ClusterState, Condition, ConditionKind, can_communicate};

/// Whether a condition is about the app servers, rather than the way to them.
fn is_about_apps(condition: &Condition) -> bool {
    matches!(condition, Condition::TierDown(Tier::Apps) | Condition::Kubernetes(_, true))
}

impl Facts<'_> {
    /// Returns what is wrong with the virtual IP or DNS, if requests fail at the first machine that they are sent to.
    pub(super) fn at_entry_point(&self, fate: Fate) -> Option<Blocker> {
        let is_first = self.tier_of(fate.machine) <= Tier::Ingress
            || self.world.config().layout.entry_points().contains(&fate.machine);
        self.condition(&|it| is_first && it.kind() == ConditionKind::Blocked && !is_about_apps(it)).map(Blocker::Entry)
    }

    pub(super) fn at_balancer(&self, fate: Fate) -> Option<Blocker> {
        let is_open =
            |(_, guard): &(Hop, &Guard)| guard.breaker().is_some_and(|breaker| breaker.state() != BreakerState::Closed);
        let open_breaker = running(self.world, fate.machine).and_then(|process| process.guards().find(is_open));
        let protection = match (fate.ending, self.tier_of(fate.machine)) {
            (Ending::Rejected(None), _) if let Some((hop, _)) = open_breaker => Condition::BreakerOpen(hop),
            (Ending::Rejected(Some(Failure::RateLimited)), tier) => Condition::RateLimited(tier),
            (Ending::Rejected(Some(Failure::BreakerOpen)), Tier::Clients) => Condition::BreakerOpen(Hop::Service),
            (Ending::Rejected(Some(Failure::BreakerOpen)), _) => Condition::BreakerOpen(Hop::Backends),
            (Ending::Rejected(Some(Failure::BulkheadFull)), Tier::LoadBalancers) => {
                Condition::BulkheadFull(Hop::Backends)
            }
            (_, tier) => {
                let limited = || self.load(&|it| *it == Condition::RateLimited(tier));
                return self.without_apps().or_else(|| self.without_backend(fate)).or_else(limited);
            }
        };
        Some(Blocker::Load(protection))
    }

    /// Returns why no app server runs, or why Kubernetes has failing endpoints or none.
    fn without_apps(&self) -> Option<Blocker> {
        let Some(condition) = self.condition(&is_about_apps) else {
            return self.stopped_data().filter(|_| self.world.config().layout.is_pool());
        };
        match condition {
            // Nothing of what the control plane last recorded is in progress.
            Condition::Kubernetes(ClusterState::NoControlPlane(None), _) => None,
            Condition::Kubernetes(ClusterState::Pending(why, None), _) => {
                let cluster = inspect::cluster(self.world)?;
                let pods = cluster.pods.iter().filter(|pod| pod.node.is_none()).count();
                let why = cluster.nodes.iter().any(|node| !node.is_cordoned).then_some(why);
                Some(Blocker::Other(Reason::Pending { pods, why }))
            }
            _ => Some(Blocker::Entry(condition)),
        }
    }

    fn without_backend(&self, fate: Fate) -> Option<Blocker> {
        let balancer = running(self.world, fate.machine)?.balancer()?;
        let is_on_kubernetes = self.world.config().layout.is_on_kubernetes();
        let listed = || balancer.backends().iter().filter(|backend| !is_on_kubernetes || !backend.draining);
        let all = |is_so: &dyn Fn(&Backend) -> bool| listed().all(is_so);
        let removal = match () {
            () if listed().next().is_none() => Removal::NoEndpoints,
            () if !all(&|backend| !balancer.sends_to(backend)) => return None,
            () if all(&|backend| backend.draining) => Removal::Drained,
            () if all(&|backend| !backend.checks.is_up()) => Removal::FailedChecks,
            () if all(&|backend| backend.outlier.is_out()) => {
                Removal::Ejected(balancer.options().passive_check.map(|check| check.fail_timeout_us))
            }
            () => Removal::Mixed,
        };
        Some(Blocker::Other(Reason::NoBackend(fate.machine, removal)))
    }

    pub(super) fn at_app(&self, fate: Fate) -> Option<Blocker> {
        let is_broken = !can_communicate(self.world, fate.sender, fate.machine)
            || running(self.world, fate.machine).is_none_or(Node::is_gray);
        let failed_app = || self.without_apps().or_else(|| self.undetected(fate));
        if is_broken || fate.ending == Ending::Undelivered {
            return failed_app();
        }
        let protects = |it: &Condition| {
            let Ending::Rejected(Some(why)) = fate.ending else { return false };
            matches!(
                (why, it),
                (Failure::BreakerOpen, Condition::BreakerOpen(_))
                    | (Failure::RateLimited, Condition::RateLimited(Tier::Apps))
                    | (Failure::ReadOnly, Condition::ReadOnly)
            )
        };
        let is_at_apps = |it: &Condition| {
            !matches!(
                it,
                Condition::DependencyFails
                    | Condition::RateLimited(Tier::Clients | Tier::LoadBalancers | Tier::Dependency)
            )
        };
        match self.load(&protects).or_else(|| self.load(&is_at_apps)) {
            load @ Some(Blocker::Load(
                Condition::WaitingForDatabase
                | Condition::ReadOnly
                | Condition::BreakerOpen(Hop::Database)
                | Condition::BulkheadFull(Hop::Database),
            )) => self.of_data_system().or(load),
            load => load.or_else(|| self.pool_overload()).or_else(failed_app),
        }
    }

    fn pool_overload(&self) -> Option<Blocker> {
        overload_of_pool(self.world, &self.player.metrics_recorder().sent_calls()?.recent(self.player.now()))
            .map(Blocker::Load)
    }
}
