//! What the clause that says why a phase takes time asserts.
//!
//! Many clauses state how the system works. Their rule is that the trace shows the situation to which that applies.
#![deny(clippy::wildcard_enum_match_arm)]

use ha_lab_engine::explain::WaitPhase;
use ha_lab_engine::explain::chain::Defect;
use ha_lab_sim::{MachineId, Status};
use ha_lab_systems::ha::kubernetes::ProbeKind;
use ha_lab_systems::ha::service::{Failure, Hop, Tier};

use super::facts::{Deed, State};
use super::judge::Judge;
use super::verdict::{Judgement, rule, unchecked};

const ROUTERS: [Tier; 3] = [Tier::Router, Tier::LoadBalancers, Tier::Ingress];
const HOPS: [Hop; 5] = [Hop::Service, Hop::Backends, Hop::Database, Hop::Cache, Hop::Dependency];
const PROTECTIONS: [Failure; 4] = [Failure::RateLimited, Failure::BulkheadFull, Failure::Shed, Failure::DeadlinePassed];
const RESTARTING_PROBES: [ProbeKind; 2] = [ProbeKind::Startup, ProbeKind::Liveness];

impl Judge<'_> {
    #[rustfmt::skip]
    pub fn phase(&self, phase: WaitPhase) -> Judgement {
        use WaitPhase as P;
        let (facts, layout) = (self.facts, self.layout());
        let any_data = |matches: &dyn Fn(MachineId) -> bool| layout.data.iter().any(|node| matches(*node));
        let any_entry = |matches: &dyn Fn(MachineId) -> bool| layout.entry_points().iter().any(|id| matches(*id));
        let has_new_master = self.masters().any(|node| self.is_new_master(node));
        match phase {
            P::Detection => rule("phase: a failure timeout has to run out", self.has_master_failed() && layout.data.len() > 1),
            P::ElectionTimeout => rule("phase: the followers miss their leader", self.has_master_failed() && self.elects_leader()),
            P::LeaseExpiry => rule("phase: a lease has to expire", self.has_master_failed() && any_data(&|it| self.has_lease(it))),
            P::HealthCheck => rule("phase: a router hasn't noticed a change", self.has_outdated_route()),
            P::Undetected => rule("phase: the master is up, but has a fault", self.masters().any(|node| self.is_faulty(node))),
            P::Election => rule("phase: a successor has to be chosen", self.has_master_failed() || facts.happens(Deed::AsksForVotes)),
            P::RepeatedElections => rule("phase: an election had no winner", facts.elections.values().rev().nth(1) == Some(&false)),
            P::Operator => rule("phase: failover is manual", layout.operator.is_some() && self.has_master_failed()),
            P::Manual => unchecked("phase: the system can't recover by itself"),
            P::Monitor => rule("phase: a monitor delays the failover", self.has_master_failed() && self.has_monitor_paused()),
            P::Script => rule("phase: the program has no master that serves", self.lacks_scripted_master()),
            P::Handover => rule("phase: the old master hands over", any_data(&|node| self.hands_over(node))),
            P::Shutdown => rule("phase: the master is stopping", any_data(&|it| self.has_led(it) && facts.is(it, State::Stopping))),
            P::FenceLoop => rule("phase: two nodes fence each other", any_data(&|node| self.is_in_fence_loop(node))),
            P::Fencing | P::Promotion => rule("phase: a chosen node is taking over", any_data(&|node| self.is_taking_over(node))),
            P::Replay => rule("phase: a chosen node replays its log", any_data(&|node| self.is_replaying(node))),
            P::Apply => rule("phase: a standby has writes left to apply", any_data(&|node| facts.is(node, State::AppliesLate))),
            P::Redirection | P::FirstWrite => rule("phase: the new master is ready", has_new_master),
            P::Replica => rule("phase: the master lacks a replica", self.masters().any(|node| self.lacks_copies(node))),
            P::ClientTimeout => rule("phase: a caller uses a failed router", self.uses_failed_router()),
            P::Overload => rule("phase: the nodes are overloaded", self.are_apps_overloaded() || self.exceeds_pool_capacity()),
            P::Restore => rule("phase: the data is bad", facts.anyone_has(Deed::IsPoisoned)),
            P::NoMajority => rule("phase: too few voters", self.lacks_majority()),
            P::ZoneMajority => rule("phase: too many voters are in lost zones", self.lacks_majority() && self.has_lost_zone()),
            P::NoNode => rule("phase: every node is down", self.lacks_nodes()),
            P::Restart => rule("phase: a machine has to start", self.machines().any(|id| self.has_to_start(id))),
            P::NoSuccessor => rule("phase: no node may take over", self.has_master_failed() && !self.none_up(&layout.data)),
            P::NoRouter => rule("phase: every router is down", ROUTERS.into_iter().any(|tier| self.is_tier_down(tier))),
            P::NoStorage => rule("phase: the storage is down", layout.storage.is_some_and(|it| !facts.is_up(it))),
            P::Network => rule("phase: clients can't reach the master", self.has_bad_link_on_route()),
            P::Repair => rule("phase: a fault has to be repaired", self.has_unrepaired_fault()),
            P::Vrrp => rule("phase: a backup waits for the virtual IP", any_entry(&|id| self.awaits_vip(id))),
            P::VipStuck => rule("phase: the virtual IP is stuck", any_entry(&|id| self.holds_vip(id) && facts.is(id, State::ProgramDown))),
            P::StaleArp => rule("phase: an ARP entry is stale", any_entry(&|old| any_entry(&|holder| self.is_arp_stale(old, holder)))),
            P::Ingress => rule("phase: the ingress uses a failed machine", any_entry(&|id| self.is_misused_by_ingress(id))),
            P::DnsTtl => rule("phase: clients keep an old DNS answer", self.has_old_dns_answer()),
            P::NoApp => rule("phase: every app server is down", self.is_tier_down(Tier::Apps)),
            P::RetryStorm => rule("phase: a retry storm", self.has_retry_storm()),
            P::Stampede => rule("phase: a cache stampede", self.has_stampede()),
            P::SlowDependency => rule("phase: the dependency is slow", self.is_dependency_slow()),
            P::Dependency => rule("phase: the dependency fails", self.fails_with_dependency()),
            P::Database => rule("phase: the database is slow", self.is_database_slow()),
            P::Breaker => rule("phase: a breaker is open", HOPS.into_iter().any(|hop| facts.anyone_is(State::BreakerOpen(hop as u8)))),
            P::ReadOnly => rule("phase: an app server is read-only", self.is_read_only()),
            P::Limited => rule("phase: requests are rejected on purpose", PROTECTIONS.into_iter().any(|why| self.rejects(why))),
            P::InFlight => rule("phase: requests were lost on their way", self.has_lost_requests()),
            P::Zone => rule("phase: a tier is in a failed zone", self.has_tier_in_failed_zone()),
            P::NoBackend => rule("phase: a balancer has no backend", self.routers().any(|id| self.has_no_backend(id))),
            P::NodeNotReady => rule("phase: a silent node is still ready", self.any_node(|node| self.is_undetected(node))),
            P::Endpoints => rule("phase: a proxy still uses a stopped pod", self.has_stale_endpoint()),
            P::Toleration => rule("phase: a NotReady node keeps its pods", self.any_node(|node| self.keeps_pods(node))),
            P::Scheduling => rule("phase: a pod has no working node", self.has_unplaced_pod()),
            P::PodStart => rule("phase: a pod is starting", self.has_starting_pod() || facts.cluster.is_rolling_out),
            P::FailingPod => rule("phase: a failing pod stays in the Service", self.any_pod(|id, _| self.is_failing_endpoint(id))),
            P::CrashLoop => rule("phase: pods crash", self.any_pod(|_, pod| pod.exits > 0)),
            P::Liveness => rule("phase: a probe restarts a container", RESTARTING_PROBES.into_iter().any(|it| self.is_restarted_by(it))),
            P::Readiness => rule("phase: a running pod isn't ready", self.has_unready_pod()),
            P::ControlPlane => rule("phase: the control plane is down", self.lacks_control_plane()),
            P::Unknown => unchecked("phase: the state showed no reason"),
        }
    }

    fn elects_leader(&self) -> bool {
        self.layout().data.len() > 1 && self.config().members() == self.layout().data
    }

    /// Whether a node has been master under a manager, and its lease hasn't expired since.
    fn has_lease(&self, node: MachineId) -> bool {
        let last = |deed| self.facts.last(node, deed);
        !self.layout().members.is_empty() && last(Deed::IsMaster).max(last(Deed::IsChosen)) > last(Deed::LosesLease)
    }

    /// Whether a router uses a backend that can't serve, or leaves out one that can.
    fn has_outdated_route(&self) -> bool {
        self.routers().any(|router| {
            self.backends(router).into_iter().any(|backend| {
                let is_deposed =
                    self.layout().data.contains(&backend) && self.has_led(backend) && !self.facts.is_master(backend);
                let works = !self.cannot_serve(router, backend) && !is_deposed;
                // Over a lossy link, a backend passes some checks and fails others.
                works == self.is_out(router, backend) || self.has_fault(router, Defect::Lossy(backend))
            })
        })
    }

    /// Whether a monitor has reported a delay, or a Sentinel has made an attempt, after which all of them pause.
    fn has_monitor_paused(&self) -> bool {
        self.facts.anyone_has(Deed::DefersFailover)
            || self.layout().sentinels.iter().any(|id| self.facts.bids.contains_key(id))
    }

    fn lacks_scripted_master(&self) -> bool {
        let refuses = |node| !self.facts.is(node, State::ScriptServes) || self.requests_suffer();
        self.config().is_scripted() && (self.is_vacant() || self.masters().all(refuses))
    }

    fn is_in_fence_loop(&self, node: MachineId) -> bool {
        self.layout()
            .data
            .iter()
            .any(|other| self.facts.has(node, Deed::Fences(*other)) && self.facts.has(*other, Deed::Fences(node)))
    }

    /// Whether a master is new, and a machine has used another node since the promotion or hasn't used the master yet.
    fn is_bypassed(&self, master: MachineId) -> bool {
        let promoted = self.facts.last(master, Deed::IsPromoted);
        let bypasses = |sender, old: MachineId| {
            let last = |to| self.facts.last(sender, Deed::SendsTo(to));
            last(old).is_some()
                && (last(master) < promoted
                    || last(old) >= promoted && self.facts.has_lately(sender, Deed::SendsTo(old)))
        };
        let others = self.layout().data.iter().filter(|old| **old != master);
        promoted.is_some() && others.into_iter().any(|old| self.machines().any(|sender| bypasses(sender, *old)))
    }

    /// Whether a machine has sent requests to a router or an entry point that can't serve it now.
    fn uses_failed_router(&self) -> bool {
        let routers = ROUTERS.into_iter().flat_map(|tier| self.layout().machines_of(tier));
        routers.chain(self.layout().entry_points().iter().copied()).any(|router| {
            self.machines()
                .any(|sender| self.facts.has(sender, Deed::SendsTo(router)) && self.cannot_serve(sender, router))
        })
    }

    /// Whether the zone of a voter is down, or cut off from another zone.
    fn has_lost_zone(&self) -> bool {
        let zones: Vec<_> = self.voters().into_iter().filter_map(|id| self.zone(id)).collect();
        zones.iter().any(|zone| self.is_zone_down(*zone) || zones.iter().any(|other| self.are_zones_cut(*zone, *other)))
    }

    /// Whether all app servers or data nodes are down, or as many workers as a shard without an owner has copies.
    fn lacks_nodes(&self) -> bool {
        let data = &self.layout().data;
        let copies = self.config().cluster().map_or(data.len(), |cluster| cluster.workers.copies.into());
        let down = data.iter().filter(|node| !self.facts.is_up(**node)).count();
        self.is_tier_down(Tier::Apps) || !data.is_empty() && self.is_vacant() && down >= copies.min(data.len())
    }

    /// Whether a machine, its process or its database is on the way up, or waits for its supervisor.
    fn has_to_start(&self, machine: MachineId) -> bool {
        let is_probed = self.scenario.machines.supervisor.as_ref().is_some_and(|it| it.liveness_probe.is_some());
        self.is_starting(machine)
            || is_probed && (self.facts.is(machine, State::Gray) || self.facts.status(machine) == Status::Frozen)
            || self.facts.status(machine) == Status::Crashed
            || self.facts.is(machine, State::DatabaseDown)
            || self.layout().data == [machine] && self.facts.is_up(machine) && self.is_vacant()
    }

    /// Whether a link that requests have used has a fault, or a link of DNS or of a node that has been master.
    fn has_bad_link_on_route(&self) -> bool {
        let is_needed =
            |from, to| self.facts.has(from, Deed::SendsTo(to)) || self.has_led(from) || self.layout().dns == Some(to);
        self.machines().any(|from| self.machines().any(|to| is_needed(from, to) && self.has_bad_link(from, to)))
    }

    fn is_misused_by_ingress(&self, entry_point: MachineId) -> bool {
        self.layout().service.ingress.is_some_and(|ingress| {
            self.is_offered_by_dns(entry_point)
                && (self.fails_clients(entry_point) || self.cannot_serve(ingress, entry_point))
        })
    }

    /// Whether DNS has switched, and a machine's last request went to the old address.
    fn has_old_dns_answer(&self) -> bool {
        let is_old = |id: &MachineId| self.is_out_at_ingress(*id) == Some(true) && self.is_used_by_clients(*id);
        self.layout().entry_points().iter().any(is_old)
            || self.facts.anyone_has(Deed::GetsDnsUpdate) && self.masters().any(|node| self.is_bypassed(node))
    }

    /// Whether requests need the dependency, and its calls fail or are about to.
    fn fails_with_dependency(&self) -> bool {
        let is_impaired = self.layout().service.dependency.is_some_and(|id| self.is_impaired(id));
        !self.config().skips_dependency() && (self.do_dependency_calls_fail() || is_impaired)
    }

    /// Whether requests were lately sent to a machine that has failed or restarted, or over a link that loses them.
    fn has_lost_requests(&self) -> bool {
        let facts = self.facts;
        self.world.machines().any(|(to, _)| {
            let has_failed = !facts.is_up(to) || facts.has_lately(to, Deed::Starts);
            self.machines().any(|from| {
                facts.has_lately(from, Deed::SendsTo(to)) && (has_failed || facts.has_lately(from, Deed::LosesMessage))
            })
        })
    }

    fn has_tier_in_failed_zone(&self) -> bool {
        let tiers = ROUTERS.into_iter().chain([Tier::Apps]).map(|tier| self.layout().machines_of(tier));
        tiers.chain([self.layout().data.clone()]).any(|machines| {
            !machines.is_empty() && machines.iter().all(|id| self.zone(*id).is_some_and(|zone| self.is_zone_down(zone)))
        })
    }

    /// Whether a pod is Pending, can't be created, or stays on a failed node.
    fn has_unplaced_pod(&self) -> bool {
        self.facts.cluster.pending().next().is_some()
            || self.is_out_of_slots()
            || self.any_node(|node| self.keeps_pods(node))
    }
}
