//! The judge of sentences, and the premises that several rules share.

use ha_lab_engine::explain::chain::{Defect, End, HeldBack};
use ha_lab_engine::explain::{Condition, Reason, Situation, Strain, WaitPhase};
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::config::{Config, SystemKind};
use ha_lab_systems::ha::pool::WorkerConfig;
use ha_lab_systems::ha::service::{CallResult, Failure, Tier};
use ha_lab_systems::ha::{Ha, Layout};
use ha_lab_text::data::PartitionNews;
use ha_lab_text::playback::caption::Caption;

use super::facts::{Deed, Facts, State};
use super::traffic::Gauge;
use super::verdict::Judgement;
use crate::naive::SECOND;

/// The fewest requests at a server that show an overload. Fewer pile up by chance at a single worker.
const SHORTEST_BACKLOG: usize = 6;

/// A sentence or clause that is judged on its own.
#[derive(Clone, Debug)]
pub enum Sentence {
    Situation(Situation),
    Condition(Condition),
    Strain(Strain),
    Partition(PartitionNews),
    Cause(End),
    HeldBack(HeldBack),
    Phase(WaitPhase),
}

impl Sentence {
    pub fn all_of(caption: &Caption) -> Vec<Self> {
        let causes = match &caption.situation {
            Situation::Failing(
                Reason::Timer(_, _, ends) | Reason::Blocked(_, ends) | Reason::CannotRenew(_, ends, _),
            ) => &ends[..],
            _ => &[],
        };
        let mut all = vec![Self::Situation(caption.situation.clone())];
        all.extend(caption.also.clone().map(Self::Condition));
        all.extend(caption.strain.clone().map(Self::Strain));
        all.extend(caption.held_back.clone().map(Self::HeldBack));
        all.extend(caption.partition.map(Self::Partition));
        all.extend(causes.iter().chain(&caption.other_faults).copied().map(Self::Cause));
        all
    }
}

/// The trace's facts. The world and the scenario only give the settings, the machines, and the node on which a pod runs.
pub struct Judge<'a> {
    pub facts: &'a Facts,
    pub world: &'a World<Ha>,
    pub scenario: &'a Scenario,
}

/// Machines and links.
impl Judge<'_> {
    pub fn sentence(&self, sentence: &Sentence) -> Judgement {
        match sentence {
            Sentence::Situation(situation) => self.situation(situation),
            Sentence::Condition(condition) => self.condition(condition),
            Sentence::Strain(strain) => self.strain(strain),
            Sentence::Partition(news) => self.partition(*news),
            Sentence::Cause(end) => self.cause(*end),
            Sentence::HeldBack(held) => self.held_back(held),
            Sentence::Phase(phase) => self.phase(*phase),
        }
    }

    pub fn config(&self) -> &Config {
        self.world.config()
    }

    pub fn layout(&self) -> &Layout {
        &self.config().layout
    }

    /// Returns all machines, without the slots for pods that don't exist.
    pub fn machines(&self) -> impl Iterator<Item = MachineId> {
        let exists = |id: &MachineId| !self.layout().is_pod(*id) || self.facts.cluster.pods.contains_key(id);
        self.world.machines().map(|(id, _)| id).filter(exists)
    }

    fn host(&self, machine: MachineId) -> MachineId {
        self.world.network().host(machine).unwrap_or(machine)
    }

    pub fn is_cut(&self, first: MachineId, second: MachineId) -> bool {
        self.facts.is_cut(self.host(first), self.host(second))
    }

    /// Whether a link is cut, loses packets or is delayed.
    pub fn has_bad_link(&self, first: MachineId, second: MachineId) -> bool {
        let (first, second) = (self.host(first), self.host(second));
        [Defect::Cut, Defect::Lossy, Defect::Delayed].iter().any(|defect| self.facts.has_fault(first, defect(second)))
    }

    pub fn all_up(&self, machines: &[MachineId]) -> bool {
        machines.iter().all(|machine| self.facts.is_up(*machine))
    }

    pub fn none_up(&self, machines: &[MachineId]) -> bool {
        machines.iter().all(|machine| !self.facts.is_up(*machine))
    }

    /// Whether a tier has machines, and the service runs on none of them.
    pub fn is_tier_down(&self, tier: Tier) -> bool {
        let machines = self.layout().machines_of(tier);
        !machines.is_empty()
            && machines.iter().all(|id| !self.facts.is_up(*id) || self.facts.is(*id, State::ProgramDown))
    }

    pub fn is_starting(&self, machine: MachineId) -> bool {
        matches!(self.facts.status(machine), Status::Booting | Status::Starting)
    }

    /// A pod is as slow as its node.
    pub fn has_fault(&self, machine: MachineId, defect: Defect) -> bool {
        self.facts.has_fault(machine, defect)
            || defect == Defect::Slow && self.facts.has_fault(self.host(machine), defect)
    }

    /// Whether a machine isn't running, or has a fault of its own.
    pub fn is_faulty(&self, machine: MachineId) -> bool {
        use Defect as D;
        let defects =
            [D::ProgramDown, D::Slow, D::Gray, D::DiskFull, D::DiskSlow, D::DatabaseDown, D::AgentDown, D::BadData];
        !self.facts.is_up(machine)
            || defects.into_iter().any(|defect| self.has_fault(machine, defect))
            || [State::Stopping, State::Outside, State::ScriptFailed]
                .into_iter()
                .any(|state| self.facts.is(machine, state))
    }

    /// Whether a machine is faulty, or one of its links is.
    pub fn is_impaired(&self, machine: MachineId) -> bool {
        self.is_faulty(machine) || self.machines().any(|other| self.has_bad_link(machine, other))
    }

    pub fn any_impaired(&self, machines: &[MachineId]) -> bool {
        machines.iter().any(|machine| self.is_impaired(*machine))
    }

    pub fn has_unrepaired_fault(&self) -> bool {
        self.machines().any(|machine| self.is_impaired(machine)) || self.facts.has_full_manager
    }

    pub fn zone(&self, machine: MachineId) -> Option<u8> {
        self.config().placement.as_ref()?.zone(machine)
    }

    /// Returns the machines of a zone, without the clients.
    pub fn servers_in(&self, zone: u8) -> Vec<MachineId> {
        self.machines().filter(|id| self.zone(*id) == Some(zone) && !self.layout().clients.contains(id)).collect()
    }

    pub fn is_zone_down(&self, zone: u8) -> bool {
        let servers = self.servers_in(zone);
        !servers.is_empty() && self.none_up(&servers)
    }

    pub fn are_zones_cut(&self, first: u8, second: u8) -> bool {
        let (here, there) = (self.servers_in(first), self.servers_in(second));
        !here.is_empty() && !there.is_empty() && here.iter().all(|from| there.iter().all(|to| self.is_cut(*from, *to)))
    }
}

/// Masters and majorities.
impl Judge<'_> {
    /// Whether a shard has no master that runs, other than one that has been replaced.
    pub fn is_vacant(&self) -> bool {
        let epoch = |node: &MachineId, shard| self.facts.masters.get(&(*node, shard));
        let serves = |node: &MachineId, shard| {
            self.facts.is_up(*node)
                && epoch(node, shard).is_some()
                && self.layout().data.iter().all(|other| epoch(other, shard) <= epoch(node, shard))
        };
        (0..self.config().shards()).any(|shard| !self.layout().data.iter().any(|node| serves(node, shard)))
    }

    /// Returns the data nodes that run as master.
    pub fn masters(&self) -> impl Iterator<Item = MachineId> {
        self.layout().data.iter().copied().filter(|node| self.facts.is_up(*node) && self.facts.is_master(*node))
    }

    /// Whether there has been a master, and a shard now has none or an impaired one.
    pub fn has_master_failed(&self) -> bool {
        self.facts.anyone_has(Deed::IsMaster) && (self.is_vacant() || self.masters().any(|node| self.is_impaired(node)))
    }

    pub fn is_new_master(&self, node: MachineId) -> bool {
        self.facts.is_master(node) && self.facts.has(node, Deed::IsPromoted)
    }

    pub fn has_led(&self, node: MachineId) -> bool {
        self.facts.has(node, Deed::IsMaster) || self.facts.has(node, Deed::IsChosen)
    }

    /// Whether a running node was chosen, and hasn't become master since.
    pub fn is_taking_over(&self, node: MachineId) -> bool {
        let last = |deed| self.facts.last(node, deed);
        let chosen = last(Deed::IsChosen).max(last(Deed::IsOrderedToPromote));
        // The owner of one shard can be chosen for a second one before it has taken over the first.
        self.facts.is_up(node)
            && (chosen > last(Deed::IsMaster) || chosen.is_some() && self.config().shards() > 1 && self.is_vacant())
    }

    pub fn is_replaying(&self, node: MachineId) -> bool {
        self.is_taking_over(node) && self.facts.last(node, Deed::Replays) == self.facts.last(node, Deed::IsChosen)
    }

    pub fn hands_over(&self, node: MachineId) -> bool {
        self.has_led(node) && (self.facts.is(node, State::Stopping) || self.facts.has_lately(node, Deed::HandsOver))
    }

    /// Whether a running master has a replica that is impaired, or that has only just started.
    pub fn lacks_copies(&self, master: MachineId) -> bool {
        let is_missing = |node: MachineId| {
            self.is_faulty(node) || self.has_bad_link(master, node) || self.facts.has_lately(node, Deed::Starts)
        };
        let replicas = self.layout().data.iter().copied().chain(self.layout().storage);
        self.masters().any(|node| node == master) && replicas.filter(|node| *node != master).any(is_missing)
    }

    fn has_majority_with(voters: &[MachineId], reaches: impl Fn(MachineId, MachineId) -> bool) -> bool {
        voters.iter().any(|one| 2 * voters.iter().filter(|other| reaches(*one, **other)).count() > voters.len())
    }

    /// Whether a voter reaches a majority of running voters.
    pub fn has_majority(&self, voters: &[MachineId]) -> bool {
        let votes = |id| self.facts.is_up(id) && !self.facts.is(id, State::Outside);
        Self::has_majority_with(voters, |one, other| votes(one) && votes(other) && !self.is_cut(one, other))
    }

    /// Like [`Self::has_majority`], without faulty voters and bad links.
    pub fn has_working_majority(&self, voters: &[MachineId]) -> bool {
        Self::has_majority_with(voters, |one, other| {
            !self.is_faulty(one) && !self.is_faulty(other) && !self.has_bad_link(one, other)
        })
    }

    /// Returns the machines whose majority chooses the master.
    pub fn voters(&self) -> Vec<MachineId> {
        let others = [self.config().members(), &self.layout().sentinels].into_iter().find(|all| !all.is_empty());
        others.map_or_else(|| self.layout().voters().collect(), <[_]>::to_vec)
    }

    pub fn lacks_majority(&self) -> bool {
        let voters = self.voters();
        !voters.is_empty() && !self.has_majority(&voters)
    }
}

/// Routes.
impl Judge<'_> {
    /// Returns the load balancers, the proxies and the ingress that are running.
    pub fn routers(&self) -> impl Iterator<Item = MachineId> {
        let tiers = [Tier::Ingress, Tier::LoadBalancers, Tier::Router];
        tiers.into_iter().flat_map(|tier| self.layout().machines_of(tier)).filter(|id| self.facts.is_up(*id))
    }

    pub fn backends(&self, router: MachineId) -> Vec<MachineId> {
        let layout = self.layout();
        if layout.service.ingress == Some(router) {
            layout.entry_points().to_vec()
        } else if layout.fronts().contains(&router) || layout.dns == Some(router) {
            layout.data.clone()
        } else {
            layout.machines_of(Tier::Apps)
        }
    }

    pub fn is_out(&self, router: MachineId, backend: MachineId) -> bool {
        [State::MarksDown, State::Ejects, State::Drains].iter().any(|state| self.facts.is(router, state(backend)))
            || self.layout().is_pod(backend) && !self.facts.cluster.endpoints.contains(&(router, backend))
    }

    /// Whether a router has every backend out of rotation, or has lately found none for a request.
    pub fn has_no_backend(&self, router: MachineId) -> bool {
        self.routers().any(|id| id == router)
            && (self.backends(router).iter().all(|backend| self.is_out(router, *backend))
                || self.facts.has_lately(router, Deed::HasNoBackend))
    }

    pub fn cannot_serve(&self, sender: MachineId, target: MachineId) -> bool {
        self.is_faulty(target)
            || self.has_bad_link(sender, target)
            || self.has_no_backend(target)
            || self.routers().any(|id| id == target)
                && self.backends(target).iter().all(|it| self.is_faulty(*it) || self.has_bad_link(target, *it))
    }

    pub fn fails_clients(&self, entry_point: MachineId) -> bool {
        self.layout().clients.iter().any(|client| self.cannot_serve(*client, entry_point))
    }

    pub fn is_used_by_clients(&self, machine: MachineId) -> bool {
        self.layout().clients.iter().any(|client| self.facts.traffic.targets.get(client) == Some(&machine))
    }

    pub fn holds_vip(&self, machine: MachineId) -> bool {
        self.facts.is(machine, State::HoldsVip)
    }

    /// Whether a running machine lacks the virtual IP, and no holder of it serves all clients.
    pub fn awaits_vip(&self, backup: MachineId) -> bool {
        let serves = |id: &MachineId| self.holds_vip(*id) && !self.fails_clients(*id);
        self.facts.anyone_has(Deed::TakesVip)
            && self.facts.is_up(backup)
            && !self.holds_vip(backup)
            && !self.layout().entry_points().iter().any(serves)
    }

    pub fn is_arp_stale(&self, old: MachineId, holder: MachineId) -> bool {
        self.holds_vip(holder) && !self.holds_vip(old) && self.is_used_by_clients(old)
    }

    /// Whether the ingress has taken an entry point out, or `None` without an ingress.
    pub fn is_out_at_ingress(&self, entry_point: MachineId) -> Option<bool> {
        self.layout().service.ingress.map(|ingress| self.is_out(ingress, entry_point))
    }
}

/// Load.
impl Judge<'_> {
    pub fn apps(&self) -> Vec<MachineId> {
        self.layout().machines_of(Tier::Apps)
    }

    /// Returns the settings of an app server, or of a pool's worker.
    fn worker(&self) -> Option<&WorkerConfig> {
        match &self.config().system {
            SystemKind::Pool(pool) => Some(&pool.worker),
            _ => self.config().service.as_ref().map(|service| &service.app.worker),
        }
    }

    /// Returns how many requests a machine works on at a time.
    fn workers(&self, machine: MachineId) -> usize {
        self.worker().filter(|_| self.apps().contains(&machine)).map_or(1, |worker| worker.servers.into())
    }

    pub fn has_queue(&self, machine: MachineId) -> bool {
        self.facts.traffic.current(machine, Gauge::Requests) > self.workers(machine)
    }

    pub fn has_had_queue(&self, machine: MachineId) -> bool {
        self.facts.traffic.peak(machine, Gauge::Requests) > self.workers(machine)
    }

    /// Whether an app server has lately had a full queue, or more requests waiting than it has workers.
    pub fn are_apps_overloaded(&self) -> bool {
        self.apps().into_iter().any(|app| {
            self.facts.is(app, State::QueueFull)
                || self.facts.has_lately(app, Deed::Rejects(Failure::QueueFull))
                || self.facts.traffic.peak(app, Gauge::Requests) >= (2 * self.workers(app)).max(SHORTEST_BACKLOG)
        })
    }

    /// Whether the requests of the last few seconds need more time than the workers in rotation have had.
    pub fn exceeds_pool_capacity(&self) -> bool {
        let Some(worker) = self.worker().filter(|_| self.layout().is_pool()) else { return false };
        let nodes = &self.layout().data;
        let in_use = nodes.iter().filter(|node| !self.routers().any(|router| self.is_out(router, **node))).count();
        let threads = in_use as u64 * u64::from(worker.servers);
        let is_over =
            |window_us| self.facts.traffic.sent_to(nodes, window_us) * worker.service_us > threads * window_us;
        (3..=6).any(|seconds| is_over(seconds * SECOND)) && nodes.iter().any(|node| self.has_had_queue(*node))
    }

    /// Whether the app servers are overloaded, and get at least a tenth more requests than the clients issue.
    pub fn has_retry_storm(&self) -> bool {
        let (traffic, apps) = (&self.facts.traffic, self.apps());
        let is_amplified = |window_us| 10 * traffic.sent_to(&apps, window_us) > 11 * traffic.issued(window_us);
        self.are_apps_overloaded() && (2..=6).any(|seconds| is_amplified(seconds * SECOND))
    }

    /// Whether calls to some machines have lately occupied half of the `limit` that an app server has.
    fn tie_up(&self, targets: &[MachineId], limit: impl Fn(MachineId) -> usize) -> bool {
        let in_progress =
            |app| targets.iter().map(|to| self.facts.traffic.peak(app, Gauge::CallsTo(*to))).sum::<usize>();
        self.apps().into_iter().any(|app| 2 * in_progress(app) >= limit(app).max(1))
    }

    pub fn is_dependency_slow(&self) -> bool {
        self.are_apps_overloaded() && self.tie_up(self.layout().service.dependency.as_slice(), |app| self.workers(app))
    }

    pub fn do_dependency_calls_fail(&self) -> bool {
        let dependency = self.layout().service.dependency;
        self.facts
            .traffic
            .calls()
            .any(|call| Some(call.to) == dependency && matches!(call.result, CallResult::Failed(_)))
    }

    /// Whether calls to the database have lately taken a quarter of their timeout, or occupied half of the connections.
    pub fn is_database_slow(&self) -> bool {
        let Some(service) = &self.config().service else { return false };
        let connections = service.app.database.bulkhead.map_or(u16::MAX, |it| it.calls).min(service.app.connections);
        let targets = [self.layout().fronts(), &self.layout().data].concat();
        self.facts
            .traffic
            .calls()
            .any(|call| targets.contains(&call.to) && 4 * call.took_us >= service.app.database.timeout_us)
            || self.tie_up(&targets, |app| self.workers(app).min(connections.into()))
    }

    /// Whether the database is slow while reads miss the cache, or can't use it.
    pub fn has_stampede(&self) -> bool {
        let caches = &self.layout().service.caches;
        let misses =
            self.facts.traffic.calls().any(|call| caches.contains(&call.to) && call.result != CallResult::Served);
        (misses || self.any_impaired(caches)) && self.is_database_slow()
    }

    pub fn rejects(&self, why: Failure) -> bool {
        self.facts.happens(Deed::Rejects(why))
    }

    pub fn is_read_only(&self) -> bool {
        self.facts.anyone_is(State::ReadOnly) || self.rejects(Failure::ReadOnly)
    }

    pub fn requests_suffer(&self) -> bool {
        self.facts.traffic.has_failures()
    }

    /// Whether requests have failed or been late, and now succeed.
    pub fn has_recovered(&self) -> bool {
        self.facts.traffic.last_failure.is_some() && self.facts.traffic.has_successes()
    }
}
