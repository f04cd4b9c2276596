//! Finds overload and its cause, and the overload protection that is at work.
//!
//! By Little's law, the total time of some calls divided by the period is the mean number of them in progress. Comparing that
//! with the number of workers shows what the workers wait for.

use ha_lab_sim::{MachineId, Micros, World};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::pool::Worker;
use ha_lab_systems::ha::protection::{BreakerState, Guard};
use ha_lab_systems::ha::service::{Failure, FallbackKind, Hop, Tier};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::{Calls, TierCounts, TierRecorder};

use super::{Condition, running};
use crate::explain::quorum::can_communicate;

/// Something counts as common if it happens at least twice, and to one request in this many.
const COMMON_ONE_IN: u64 = 50;

/// The recent traffic of a service.
struct Traffic<'a> {
    world: &'a World<Ha>,
    counts: &'a TierCounts,
    /// The app servers that are in use.
    apps: Vec<MachineId>,
}

pub(super) fn conditions(world: &World<Ha>, counts: &TierCounts) -> Vec<Condition> {
    let traffic = Traffic { world, counts, apps: apps_in_use(world) };
    let mut found: Vec<_> = traffic.overload().into_iter().collect();
    found.extend(traffic.dependency_fails().then_some(Condition::DependencyFails));
    found.extend(traffic.protection());
    found
}

/// Returns why requests queue up at a pool's workers, if they do.
pub(crate) fn overload_of_pool(world: &World<Ha>, counts: &TierCounts) -> Option<Condition> {
    let is_storm = Traffic { world, counts, apps: apps_in_use(world) }.has_retry_storm();
    (!world.config().is_service() && has_queues(world)).then_some(if is_storm {
        Condition::RetryStorm
    } else {
        Condition::Overloaded
    })
}

/// Returns the running app servers, without those that their load balancers have drained.
fn apps_in_use(world: &World<Ha>) -> Vec<MachineId> {
    let is_drained = |app: MachineId| {
        let balancers = world.machines().filter_map(|(id, _)| running(world, id)?.balancer());
        let backends = balancers.flat_map(|balancer| balancer.nodes().iter().zip(balancer.backends()));
        let mut own = backends.filter(|(node, _)| **node == app).peekable();
        own.peek().is_some() && own.all(|(_, backend)| backend.draining)
    };
    let mut apps = world.config().layout.machines_of(Tier::Apps);
    apps.retain(|id| running(world, *id).is_some() && !is_drained(*id));
    apps
}

/// Whether more requests wait at the app servers in use than those have workers.
pub(crate) fn has_queues(world: &World<Ha>) -> bool {
    let apps = apps_in_use(world);
    let workers = || apps.iter().filter_map(|id| running(world, *id)?.worker());
    workers().map(|worker| i32::from(worker.queued()) - i32::from(worker.options().servers)).sum::<i32>() > 0
}

/// Whether, on average, at least this many of the calls were in progress.
fn occupy(calls: Calls, at_least: u64) -> bool {
    at_least > 0 && calls.response_us + calls.failed_us >= at_least * TierRecorder::RECENT_US
}

impl Traffic<'_> {
    fn is_common(&self, count: u64) -> bool {
        count >= 2 && count * COMMON_ONE_IN >= self.counts.requests()
    }

    fn failures(&self, machines: &[MachineId], reason: Failure) -> u64 {
        let failures = self.counts.failures().filter(|(machine, why, _)| machines.contains(machine) && *why == reason);
        failures.map(|(.., count)| count).sum()
    }

    /// Whether calls commonly fail at these machines for this reason.
    fn fails(&self, machines: &[MachineId], reason: Failure) -> bool {
        self.is_common(self.failures(machines, reason))
    }

    fn workers(&self) -> impl Iterator<Item = &Worker> {
        self.apps.iter().filter_map(|id| running(self.world, *id)?.worker())
    }

    fn worker_count(&self) -> u64 {
        self.workers().map(|worker| u64::from(worker.options().servers)).sum()
    }

    /// Returns how many calls the app servers can have in progress on a hop.
    fn limit(&self, hop: Hop) -> u64 {
        let limit = |id: &MachineId| {
            let app = running(self.world, *id)?.app()?;
            let bulkhead = app.guard(hop)?.policy().bulkhead.map_or(u16::MAX, |bulkhead| bulkhead.calls);
            Some(u64::from(bulkhead.min(app.worker().options().servers.into())))
        };
        self.apps.iter().filter_map(limit).sum()
    }

    fn dependency_calls(&self) -> Calls {
        self.counts.calls_to(self.world.config().layout.service.dependency.as_slice())
    }

    /// Whether requests queue up at the app servers.
    fn is_saturated(&self) -> bool {
        let busy: u64 = self.workers().map(|worker| u64::from(worker.busy())).sum();
        let (calls, twice) = (self.counts.calls_to(&self.apps), 2 * self.worker_count());
        // Calls also time out at an idle server that hangs or is cut off.
        let has_queues = calls.response_us >= twice.max(1) * TierRecorder::RECENT_US
            || occupy(calls, twice) && 2 * busy > self.worker_count();
        has_queues || self.fails(&self.apps, Failure::QueueFull)
    }

    fn database_calls(&self) -> Calls {
        let layout = &self.world.config().layout;
        // Only the first hop to the data system reports how its calls end.
        self.counts.calls_to(if layout.fronts().is_empty() { &layout.data } else { layout.fronts() })
    }

    /// Whether calls to the database take a quarter of their timeout on average, or use most of the connections.
    fn waits_for_database(&self) -> bool {
        let Some(service) = &self.world.config().service else { return false };
        let (calls, most) = (self.database_calls(), (2 * self.limit(Hop::Database)).div_ceil(3).max(1));
        let ended = calls.served + calls.failed;
        let is_slow =
            ended >= 2 && 4 * (calls.response_us + calls.failed_us) >= ended * service.app.database.timeout_us;
        // Calls that hang are not counted until they end.
        let guards = self.apps.iter().filter_map(|id| running(self.world, *id)?.app()?.guard(Hop::Database));
        is_slow || occupy(calls, most) || guards.map(|guard| u64::from(guard.in_flight())).sum::<u64>() >= most
    }

    fn overload(&self) -> Option<Condition> {
        let waits_for_database = self.waits_for_database();
        let is_saturated = self.is_saturated();
        if is_saturated && occupy(self.dependency_calls(), self.worker_count().div_ceil(2)) {
            return Some(Condition::SlowDependency);
        }
        let storm = (is_saturated && self.has_retry_storm()).then_some(Condition::RetryStorm);
        if !waits_for_database {
            return storm.or(is_saturated.then_some(Condition::Overloaded));
        }
        // Misses and retries are to blame only if the database itself has no fault.
        let excess = self.mostly_misses().then_some(Condition::Stampede).or(storm);
        Some(excess.filter(|_| self.is_database_healthy()).unwrap_or(Condition::WaitingForDatabase))
    }

    /// Whether there is a master that works at its normal speed, and that all app servers can reach.
    fn is_database_healthy(&self) -> bool {
        current_master(self.world).is_some_and(|id| {
            let machine = self.world.machine(id);
            let is_slow = machine.slow_permille().max(machine.disk().slow_permille()) > USUAL;
            let is_reached = self.apps.iter().all(|app| can_communicate(self.world, *app, id));
            !is_slow && is_reached && machine.process().is_some_and(|process| !process.is_gray())
        })
    }

    /// Whether there is a cache, and its misses make up two thirds of the calls to the database.
    fn mostly_misses(&self) -> bool {
        let caches = &self.world.config().layout.service.caches;
        let lookups = self.counts.calls_to(caches);
        let misses = lookups.misses + lookups.failed + self.failures(&self.apps, Failure::NoBackend);
        // Just after a failover, the counts still have the calls that went to the old master.
        let is_lost =
            |node: &MachineId| running(self.world, *node).is_none() && self.counts.calls_to(&[*node]).failed > 0;
        !caches.is_empty()
            && self.database_calls().sent > 0
            && !self.world.config().layout.data.iter().any(is_lost)
            && 3 * misses >= 2 * self.database_calls().sent
    }

    /// Whether retries add at least a quarter to a load that the app servers could otherwise serve.
    fn has_retry_storm(&self) -> bool {
        let per_period = |worker: &Worker| {
            let service_us: Micros = worker.options().service_us.max(1);
            u64::from(worker.options().servers) * TierRecorder::RECENT_US / service_us
        };
        let is_slow = self.apps.iter().any(|id| self.world.machine(*id).slow_permille() > USUAL);
        let requests = self.counts.requests();
        let is_amplified = 4 * self.counts.calls_to(&self.apps).sent >= 5 * requests;
        is_amplified && !is_slow && requests < self.workers().map(per_period).sum()
    }

    fn dependency_fails(&self) -> bool {
        !self.world.config().skips_dependency() && self.is_common(self.dependency_calls().failed)
    }

    /// Returns the hop of a circuit breaker that rejects calls. One that gets no calls stays open after its wait.
    fn open_breaker(&self) -> Option<Hop> {
        self.world.machines().find_map(|(id, machine)| {
            let rejects = |(hop, guard): (Hop, &Guard)| {
                let breaker = guard.breaker().filter(|breaker| breaker.state() != BreakerState::Closed)?;
                let has_rejected = self.counts.failures().any(|(at, why, _)| (at, why) == (id, Failure::BreakerOpen));
                (has_rejected || breaker.open_for_us(machine.local(self.world.now())) > 0).then_some(hop)
            };
            running(self.world, id).into_iter().flat_map(Node::guards).find_map(rejects)
        })
    }

    fn full_bulkhead(&self) -> Option<Hop> {
        let layout = &self.world.config().layout;
        if self.fails(&self.apps, Failure::BulkheadFull) {
            let is_limited = |hop: &Hop| (1..self.worker_count()).contains(&self.limit(*hop));
            let other = Tier::sides().filter_map(|tier| tier.descriptor().side_hop).find(is_limited);
            return Some(other.filter(|_| !self.waits_for_database()).unwrap_or(Hop::Database));
        }
        self.fails(&layout.machines_of(Tier::LoadBalancers), Failure::BulkheadFull).then_some(Hop::Backends)
    }

    fn protection(&self) -> Vec<Condition> {
        let layout = &self.world.config().layout;
        let mut tiers = [Tier::Clients, Tier::LoadBalancers, Tier::Apps].into_iter().chain(Tier::sides());
        let limited = tiers.find(|tier| self.fails(&layout.machines_of(*tier), Failure::RateLimited));
        let fallback =
            self.counts.fallbacks().find(|(kind, count)| *kind != FallbackKind::ReadOnly && self.is_common(*count));
        let sheds = self.fails(&self.apps, Failure::Shed) || self.fails(&self.apps, Failure::DeadlinePassed);
        let found = [
            self.open_breaker().map(Condition::BreakerOpen),
            limited.map(Condition::RateLimited),
            sheds.then_some(Condition::Shedding),
            self.full_bulkhead().map(Condition::BulkheadFull),
            self.fails(&self.apps, Failure::ReadOnly).then_some(Condition::ReadOnly),
            fallback.map(|(kind, _)| Condition::Fallback(kind)),
        ];
        found.into_iter().flatten().collect()
    }
}
