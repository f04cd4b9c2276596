//! What each sentence asserts. No match has a wildcard for a known variant, so a new sentence needs its premises here.
#![deny(clippy::wildcard_enum_match_arm)]

use ha_lab_engine::explain::chain::{Defect, End};
use ha_lab_engine::explain::{
    ActualState, Belief, ClusterState, Condition, Reason, Shortage, Situation, StopReason, Strain, WaitPhase,
};
use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_systems::ha::service::{Failure, Tier};
use ha_lab_systems::ha::wait::Timeout;
use ha_lab_systems::ha::{Ha, Layout};
use ha_lab_text::data::PartitionNews;

use super::facts::{Deed, Facts, State};

/// A kind of sentence, and whether its premises hold.
pub type Verdict = (&'static str, bool);

/// The trace's facts. The world only says which machines there are, and on which node a pod runs.
pub struct Judge<'a> {
    pub facts: &'a Facts,
    pub world: &'a World<Ha>,
}

impl Judge<'_> {
    fn layout(&self) -> &Layout {
        &self.world.config().layout
    }

    fn host(&self, machine: MachineId) -> MachineId {
        self.world.network().host(machine).unwrap_or(machine)
    }

    fn is_cut(&self, first: MachineId, second: MachineId) -> bool {
        self.facts.is_cut(self.host(first), self.host(second))
    }

    fn all_up(&self, machines: &[MachineId]) -> bool {
        machines.iter().all(|machine| self.facts.is_up(*machine))
    }

    fn none_up(&self, machines: &[MachineId]) -> bool {
        machines.iter().all(|machine| !self.facts.is_up(*machine))
    }

    /// Whether a shard has no master that runs, other than one that has been replaced.
    fn is_vacant(&self) -> bool {
        let epoch = |node: &MachineId, shard| self.facts.masters.get(&(*node, shard));
        let serves = |node: &MachineId, shard| {
            self.facts.is_up(*node)
                && epoch(node, shard).is_some()
                && self.layout().data.iter().all(|other| epoch(other, shard) <= epoch(node, shard))
        };
        (0..self.world.config().shards()).any(|shard| !self.layout().data.iter().any(|node| serves(node, shard)))
    }

    fn is_new_master(&self, node: MachineId) -> bool {
        self.facts.is_master(node) && self.facts.has(node, Deed::IsPromoted)
    }

    fn has_led(&self, node: MachineId) -> bool {
        self.facts.has(node, Deed::IsMaster) || self.facts.has(node, Deed::IsChosen)
    }

    /// Whether any machine or link has a fault that can keep it from voting.
    fn hinders(&self, voters: &[MachineId]) -> bool {
        let is_hindered = |voter: &MachineId| {
            !self.facts.is_up(*voter)
                || [State::DiskFull, State::DiskSlow, State::Slow].iter().any(|it| self.facts.is(*voter, *it))
        };
        self.facts.has_cuts() || voters.iter().any(is_hindered) || !self.facts.faults.is_empty() && voters.is_empty()
    }

    /// A pod is as slow as its node.
    fn has_fault(&self, machine: MachineId, defect: Defect) -> bool {
        self.facts.has_fault(machine, defect)
            || defect == Defect::Slow && self.facts.has_fault(self.host(machine), defect)
    }

    pub fn ends(&self, ends: &[End]) -> bool {
        ends.iter().all(|end| match *end {
            End::Fault(machine, defect) => self.has_fault(machine, defect),
            End::Timer(..) | End::Load(_) | End::Rule(..) | End::Cycle(_) => true,
        })
    }

    pub fn situation(&self, situation: &Situation) -> Verdict {
        let facts = self.facts;
        match *situation {
            Situation::Healthy(master, ref others) => (
                "A is the master, and B its standby",
                facts.is_master(master) && facts.is_up(master) && self.all_up(others),
            ),
            Situation::Running => {
                let has_stopped =
                    |id: MachineId| facts.has_fault(id, Defect::Down) || facts.has_fault(id, Defect::Frozen);
                let mut machines = self.world.machines().map(|(id, _)| id).filter(|id| !self.layout().is_pod(*id));
                (
                    "all machines are running",
                    !machines.any(|id| has_stopped(id) && facts.faults.iter().any(|(_, it)| it.machine() == Some(id))),
                )
            }
            Situation::Mistaken(ref belief) => self.belief(belief),
            Situation::SplitBrain(nodes) => ("both act as master", nodes.iter().all(|node| facts.is_master(*node))),
            Situation::NoStandby(node) => {
                ("the only node isn't running", self.layout().data.len() == 1 && !facts.is_up(node))
            }
            Situation::NoMajority { up, voters } => {
                let all = if self.world.config().members().is_empty() {
                    self.layout().voters().collect()
                } else {
                    self.world.config().members().to_vec()
                };
                let running = all.iter().filter(|voter| facts.is_up(**voter)).count();
                (
                    "this many voters are up",
                    2 * up <= voters && (all.len() != voters || running == up) && self.is_vacant(),
                )
            }
            Situation::NoSideHasMajority => ("the network is partitioned", facts.has_cuts()),
            Situation::Vacant(_) | Situation::LeaderRace => ("there is no master", self.is_vacant()),
            Situation::Held(node, _) => {
                ("a rule excludes this node", !facts.is_master(node) || self.world.config().shards() > 1)
            }
            Situation::Campaign(ref candidates) => (
                "they ask for votes",
                self.all_up(candidates)
                    && candidates.iter().all(|it| facts.has(*it, Deed::AsksForVotes) || !self.world.config().votes()),
            ),
            Situation::Fencing(node) | Situation::Promoting(node) => {
                ("it was chosen", facts.is_up(node) && facts.has(node, Deed::IsChosen))
            }
            Situation::PromotingByHand(node) => ("the operator promotes it", facts.has(node, Deed::IsOrderedToPromote)),
            Situation::Redirecting(node) | Situation::Resuming(node) => {
                ("it is the new master", self.is_new_master(node))
            }
            Situation::Failsafe(node, _) => ("it stays master in failsafe mode", facts.is_master(node)),
            Situation::FailsafeEnded(node) => {
                ("it has left failsafe mode", facts.has(node, Deed::EntersFailsafe) && !facts.is_master(node))
            }
            Situation::Recovered(_, successor) => {
                ("it took over", successor.is_none_or(|node| facts.has(node, Deed::IsPromoted)))
            }
            Situation::Tiers(ref condition) => self.condition(condition),
            Situation::RetryStormAfterFailover => {
                ("retries follow a failover", facts.happens(Deed::Retries) && facts.anyone_has(Deed::IsPromoted))
            }
            Situation::Failing(ref reason) => self.reason(reason),
            Situation::Faulty(defect, ref machines) => {
                ("they have this fault", machines.iter().all(|it| self.has_fault(*it, defect)))
            }
            Situation::PoolOverloaded(_) => ("the pool's load exceeds its capacity", self.layout().is_pool()),
        }
    }

    fn is_as_said(&self, observers: &[MachineId], machine: MachineId, state: ActualState) -> bool {
        match state {
            ActualState::Gone(StopReason::Down) => self.facts.has_fault(machine, Defect::Down),
            ActualState::Gone(StopReason::Frozen) => self.facts.has_fault(machine, Defect::Frozen),
            ActualState::Gone(StopReason::Starting) => {
                matches!(self.facts.status(machine), Status::Booting | Status::Starting)
            }
            ActualState::CutOff => {
                self.facts.has_cuts() && observers.iter().all(|observer| self.is_cut(*observer, machine))
            }
            ActualState::NotMaster => !self.facts.is_master(machine),
            ActualState::Queued => self.facts.is_up(machine),
        }
    }

    fn belief(&self, belief: &Belief) -> Verdict {
        let facts = self.facts;
        match *belief {
            Belief::Follow { ref who, about, reality, .. } => (
                "they still believe that it is the master",
                self.has_led(about) && self.all_up(who) && self.is_as_said(who, about, reality),
            ),
            Belief::Rule { who, over, frozen, .. } => {
                let is_replaced = over.is_none_or(|(other, _)| self.has_led(other));
                (
                    "it still believes that it is the master",
                    self.has_led(who) && is_replaced && frozen == facts.has_fault(who, Defect::Frozen),
                )
            }
            Belief::Ask { ref who, about, reality } => {
                let is_sent = who.iter().any(|sender| facts.has(*sender, Deed::SendsTo(about)));
                ("they still send requests to it", is_sent && self.all_up(who) && self.is_as_said(who, about, reality))
            }
            Belief::Miss { ref who, about, is_cut } => (
                "they think that it is dead",
                facts.is_up(about) && who.iter().all(|it| self.is_cut(*it, about) == is_cut),
            ),
            Belief::Lease { worker, reality, .. } => {
                ("the manager takes it for alive", self.is_as_said(&[], worker, reality))
            }
            Belief::Healthy { who, .. } => {
                ("it looks healthy, but fails requests", facts.is_up(who) && facts.is(who, State::Gray))
            }
        }
    }

    fn reason(&self, reason: &Reason) -> Verdict {
        let facts = self.facts;
        match *reason {
            Reason::NoBackend(balancer, _) => ("it has no backend", facts.is_up(balancer)),
            Reason::Pending { pods, .. } => ("pods are Pending", pods > 0),
            Reason::DiskFull(node, _) => (
                "it rejects writes, because its disk is full",
                facts.is(node, State::DiskFull) && facts.is_master(node),
            ),
            Reason::NoReplica(master, ref missing) => {
                let is_missing = |node: &MachineId| !facts.is_up(*node) || self.is_cut(master, *node);
                ("it can't copy writes to them", self.has_led(master) && missing.iter().all(is_missing))
            }
            Reason::CutOff(machine, master) => {
                let epoch = |node| facts.masters.get(&(node, 0));
                let is_newest = self.world.config().shards() > 1
                    || self.layout().data.iter().all(|node| epoch(*node) <= epoch(master));
                (
                    "it is the master, but is cut off",
                    facts.is_master(master) && is_newest && self.is_cut(machine, master),
                )
            }
            Reason::ShortTimeout(balancer, _) => ("its calls time out", facts.has(balancer, Deed::TimesOut)),
            Reason::PacketLoss(ppm) => ("the network drops packets", ppm > 0),
            Reason::ScriptRefuses(node, _) => ("the program refuses", facts.is_master(node)),
            Reason::ScriptFailed(_) => ("the program has failed", self.world.config().is_scripted()),
            Reason::ShuttingDown(node) | Reason::HandingOver(node) => {
                ("it hands over", facts.is_up(node) && facts.has(node, Deed::IsMaster))
            }
            Reason::ManagerPartitioned => ("the manager is partitioned", facts.has_cuts()),
            Reason::Timer(machine, timeout, ref ends) => {
                let has_begun = timeout != Timeout::Election
                    || facts.anyone_has(Deed::AsksForVotes)
                    || !self.layout().members.is_empty();
                (
                    "it waits for a timer",
                    has_begun
                        && self.ends(ends)
                        && (facts.is_up(machine)
                            || matches!(timeout, Timeout::Start | Timeout::Supervisor | Timeout::BackOff)),
                )
            }
            Reason::Blocked(shortage, ref ends) => {
                let (sentence, holds) = self.shortage(shortage);
                (sentence, holds && self.ends(ends))
            }
            Reason::SplitVote(ref candidates, _) => {
                let epoch = facts.bids.get(&candidates[0]);
                (
                    "they have split the votes",
                    candidates.iter().all(|it| facts.bids.get(it) == epoch) && epoch > Some(&facts.won),
                )
            }
            Reason::NextAttempt(sentinel, _) => ("a Sentinel pauses", facts.is_up(sentinel) && self.is_vacant()),
            Reason::CannotRenew(ref workers, ref ends, _) => {
                ("they can't renew their leases", self.all_up(workers) && self.ends(ends))
            }
            Reason::SimulatorLimit(..) | Reason::Unknown(_) => {
                ("requests fail", !facts.faults.is_empty() || facts.anyone_has(Deed::FailsRequest))
            }
        }
    }

    fn shortage(&self, shortage: Shortage) -> Verdict {
        let (facts, layout) = (self.facts, self.layout());
        match shortage {
            Shortage::Route(sender, target) => {
                ("it still sends requests there", facts.has(sender, Deed::SendsTo(target)))
            }
            Shortage::Copies(master) => ("it lacks copies", facts.is_up(master) && facts.is_master(master)),
            Shortage::Votes => (
                "no candidate can get a majority",
                self.is_vacant() && self.hinders(&layout.voters().collect::<Vec<_>>()),
            ),
            Shortage::Manager => ("the manager has no working majority", self.hinders(&layout.members)),
            Shortage::Sentinels => ("too few Sentinels can agree", self.hinders(&layout.sentinels)),
            Shortage::Takeover(node) => ("it was chosen, but can't take over", facts.has(node, Deed::IsChosen)),
            Shortage::Nodes => ("no node is left", self.none_up(&layout.data)),
            Shortage::Replicas => {
                ("MHA needs every standby", self.world.config().runs(ProductKind::Mha) && self.hinders(&layout.data))
            }
            Shortage::Successor => ("no node can become master", self.is_vacant()),
            Shortage::Failover(master) => ("it is still the master", facts.is_master(master)),
            Shortage::Unknown => ("requests are blocked", true),
        }
    }

    pub fn strain(&self, strain: &Strain) -> Verdict {
        match strain {
            Strain::FullQueues(servers) => {
                ("their queues are full", servers.iter().all(|it| self.facts.is(*it, State::QueueFull)))
            }
            Strain::LongQueues(servers) => ("requests wait in their queues", self.all_up(servers)),
            Strain::Timeouts => (
                "requests take longer than their timeout",
                self.facts.happens(Deed::TimesOut)
                    || self.facts.happens(Deed::FailsRequest)
                    || self.facts.happens(Deed::Retries),
            ),
        }
    }

    pub fn partition(&self, news: PartitionNews) -> Verdict {
        match news {
            PartitionNews::Unreachable(master) => {
                ("clients can't reach the new master", self.layout().clients.iter().any(|it| self.is_cut(*it, master)))
            }
            PartitionNews::SteppedDown(old, new) => {
                ("one of two masters has stepped down", self.facts.has(old, Deed::StepsDown) && self.has_led(new))
            }
        }
    }

    pub fn condition(&self, condition: &Condition) -> Verdict {
        let (facts, rejects) = (self.facts, |why| self.facts.happens(Deed::Rejects(why)));
        let holds_vip = |machine| facts.is(machine, State::HoldsVip);
        let is_unfit = |machine| {
            !facts.is_up(machine)
                || facts.is(machine, State::ProgramDown)
                || facts.is(machine, State::Gray)
                || facts.has_cuts()
        };
        match *condition {
            Condition::ZoneDown(ref zones) => {
                let zone = |id| self.world.config().placement.as_ref()?.zone(id);
                let mut inside =
                    self.world.machines().filter(|(id, _)| zone(*id).is_some_and(|it| zones.contains(&it)));
                ("a zone is down", inside.all(|(id, _)| !facts.is_up(id) || self.layout().clients.contains(&id)))
            }
            Condition::ZonesCut { .. } | Condition::ZonesCutOff { .. } => ("zones are cut off", facts.has_cuts()),
            Condition::TierDown(tier) => {
                let is_out = |id: &MachineId| !facts.is_up(*id) || facts.is(*id, State::ProgramDown);
                ("no machine of a tier is running", self.layout().machines_of(tier).iter().all(is_out))
            }
            Condition::VipVacant(backup) => {
                ("a backup waits for the virtual IP", facts.is_up(backup) && !holds_vip(backup))
            }
            Condition::VipStuck(holder) => (
                "its service is down, but it holds the virtual IP",
                holds_vip(holder) && facts.is(holder, State::ProgramDown),
            ),
            Condition::StaleArp(old, holder) => ("an ARP entry is stale", holds_vip(holder) && old != holder),
            Condition::DnsUnaware(machine) | Condition::DnsCached(machine) => {
                ("DNS sends clients to a machine that can't serve", is_unfit(machine) || !facts.faults.is_empty())
            }
            Condition::SlowDependency | Condition::DependencyFails => (
                "calls to the dependency go wrong",
                self.layout().service.dependency.is_some_and(|it| facts.happens(Deed::SendsTo(it))),
            ),
            Condition::Stampede => (
                "cache misses overload the database",
                facts.happens(Deed::Misses) || !self.all_up(&self.layout().service.caches) || facts.has_cuts(),
            ),
            Condition::RetryStorm => ("somebody retries", facts.happens(Deed::Retries)),
            Condition::WaitingForDatabase | Condition::Overloaded => {
                ("the app servers are busy", !self.none_up(&self.layout().machines_of(Tier::Apps)))
            }
            Condition::BreakerOpen(hop) => ("a breaker is open", facts.anyone_is(State::BreakerOpen(hop as u8))),
            Condition::RateLimited(_) => {
                ("a rate limit rejects requests", rejects(Failure::RateLimited) || !self.world.config().has_tiers())
            }
            Condition::Shedding => (
                "requests are shed",
                rejects(Failure::Shed) || rejects(Failure::DeadlinePassed) || !self.world.config().has_tiers(),
            ),
            Condition::BulkheadFull(_) => ("a bulkhead is full", rejects(Failure::BulkheadFull)),
            Condition::ReadOnly => (
                "app servers are read-only",
                facts.anyone_has(Deed::Rejects(Failure::ReadOnly))
                    || facts.happens(Deed::TimesOut)
                    || !facts.faults.is_empty(),
            ),
            Condition::Fallback(_) => ("a fallback answers", facts.happens(Deed::FallsBack)),
            Condition::VipHeldTwice(both) => ("both hold the virtual IP", both.into_iter().all(holds_vip)),
            Condition::VipMoved(holder) => ("the virtual IP has moved", holds_vip(holder)),
            Condition::TrafficMoved(_) => ("traffic has moved", self.layout().service.ingress.is_some()),
            Condition::Starting(ref machines) => (
                "they are starting",
                machines.iter().all(|it| {
                    matches!(facts.status(*it), Status::Booting | Status::Starting)
                        || facts.is_up(*it) && !facts.is_master(*it)
                }),
            ),
            Condition::OutOfRotation(ref machines) => {
                ("they are out of rotation", machines.iter().all(|it| facts.anyone_has(Deed::TakesOut(*it))))
            }
            Condition::CacheLost(ref nodes) => (
                "a cache node is lost",
                nodes.iter().all(|node| facts.faults.iter().any(|(_, it)| it.machine() == Some(*node))),
            ),
            Condition::ProgramDown(machine) => ("its service is down", facts.is(machine, State::ProgramDown)),
            Condition::Kubernetes(state, _) => self.cluster(state),
        }
    }

    fn cluster(&self, state: ClusterState) -> Verdict {
        use ClusterState as S;
        let has_failed = |node| !self.facts.is_up(node) || self.facts.has_cuts();
        let was_hit = |node| self.facts.faults.iter().any(|(_, fault)| fault.machine().is_none_or(|it| it == node));
        match state {
            S::Undetected(node, ..) => ("a node is silent", has_failed(node)),
            S::RemovingEndpoints(node)
            | S::Tolerating(node, _)
            | S::Replaced(node)
            | S::Starting(Some(node))
            | S::Pending(_, Some(node)) => ("a node has failed", was_hit(node)),
            S::NoControlPlane(_) => (
                "the control plane isn't running",
                self.layout().machines_of(Tier::Kubernetes).into_iter().any(has_failed),
            ),
            S::FailingPod(pod, _) => ("a pod fails its requests", self.facts.status(pod).has_process()),
            // `kubernetes.rs` compares these with the cluster's own events.
            S::EvictionsPaused
            | S::Pending(_, None)
            | S::OutOfSlots
            | S::Starting(None)
            | S::StaleEndpoint
            | S::ReadyTooEarly
            | S::CrashLoop(..)
            | S::KilledByProbe(..)
            | S::Unready(_)
            | S::Recreating
            | S::RollingOut(_)
            | S::RolloutStuck(_)
            | S::DrainBlocked(_)
            | S::Draining(_)
            | S::Cordoned(_)
            | S::OnOneNode(_)
            | S::Healthy(..) => ("it runs on Kubernetes", self.layout().is_on_kubernetes()),
        }
    }

    /// Judges the clause that says why a phase takes time.
    pub fn phase(&self, phase: WaitPhase) -> Verdict {
        use WaitPhase as P;
        let (facts, layout) = (self.facts, self.layout());
        let has_master = layout.data.iter().any(|node| facts.is_up(*node) && facts.is_master(*node));
        match phase {
            P::RepeatedElections => {
                ("phase: an election", facts.anyone_has(Deed::AsksForVotes) || !self.world.config().votes())
            }
            P::Undetected | P::Replica => ("phase: the master is up", has_master),
            P::Handover => ("phase: the old master hands over", facts.anyone_has(Deed::IsMaster)),
            P::Shutdown => ("phase: a process was told to stop", !facts.faults.is_empty()),
            P::Fencing | P::Promotion => ("phase: a node was chosen", facts.anyone_has(Deed::IsChosen)),
            P::Redirection | P::FirstWrite => ("phase: the new master is ready", facts.anyone_has(Deed::IsPromoted)),
            P::NoMajority | P::ZoneMajority => ("phase: too few voters", !facts.faults.is_empty() || self.is_vacant()),
            P::NoNode | P::NoApp => (
                "phase: every node is down",
                !self.all_up(&[&layout.data[..], &layout.machines_of(Tier::Apps)].concat()),
            ),
            P::NoRouter => (
                "phase: every router is down",
                [Tier::Router, Tier::LoadBalancers, Tier::Ingress]
                    .into_iter()
                    .map(|tier| layout.machines_of(tier))
                    .any(|all| {
                        !all.is_empty() && all.iter().all(|it| !facts.is_up(*it) || facts.is(*it, State::ProgramDown))
                    }),
            ),
            P::NoStorage => ("phase: the storage is down", layout.storage.is_some_and(|it| !facts.is_up(it))),
            P::NoSuccessor => ("phase: no node may take over", !self.none_up(&layout.data)),
            P::Network => (
                "phase: clients can't reach the master",
                facts.faults.iter().any(|(_, fault)| fault.machine().is_none()),
            ),
            P::RetryStorm => ("phase: a retry storm", facts.happens(Deed::Retries)),
            P::Breaker => (
                "phase: a breaker is open",
                self.world.config().has_tiers() || self.world.config().clients.circuit_breaker.is_some(),
            ),
            P::LeaseExpiry => ("phase: a lease has to expire", !layout.members.is_empty()),
            P::Operator => ("phase: failover is manual", layout.operator.is_some()),
            // These state a rule of the system, or repeat the caption's condition.
            P::Detection
            | P::Election
            | P::ElectionTimeout
            | P::HealthCheck
            | P::Manual
            | P::Monitor
            | P::FenceLoop
            | P::ClientTimeout
            | P::Overload
            | P::Restore
            | P::Repair
            | P::Vrrp
            | P::VipStuck
            | P::StaleArp
            | P::Ingress
            | P::DnsTtl
            | P::Stampede
            | P::SlowDependency
            | P::Dependency
            | P::Database
            | P::ReadOnly
            | P::Limited
            | P::InFlight
            | P::Zone
            | P::NodeNotReady
            | P::Endpoints
            | P::Toleration
            | P::Scheduling
            | P::PodStart
            | P::FailingPod
            | P::CrashLoop
            | P::Liveness
            | P::Readiness
            | P::ControlPlane
            | P::NoBackend
            | P::Unknown
            | P::Script
            | P::Restart => ("phase: a rule", true),
        }
    }
}
