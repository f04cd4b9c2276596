//! The sentences for a time at which no request waits: what was measured while requests still fail, or what the system is doing.

use ha_lab_sim::{Event, MachineId, Micros, World};
use ha_lab_systems::ha::inspect::{Role, current_master};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{Failure, Hop, Tier};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_systems::ha::{Ha, script};
use ha_lab_systems::measure::{Ending, ServiceIncident};

use super::failover::failsafe;
use super::{Facts, Reason, Situation, common_fault, faults_and_rules};
use crate::explain::chain::{Chain, Defect, End};
use crate::explain::defects::pool_overload;
use crate::explain::history::{before, events_after, harmed_since};
use crate::explain::quorum::running;
use crate::explain::roles::{hold, lacks_master, with_role};
use crate::explain::{Belief, Condition, ConditionKind, FailurePoint, Place, can_communicate, configuration};
use crate::families::service::explain::overload_of_pool;
use crate::player::Player;

/// The least packet loss of a whole network that is given as a reason.
const NOTABLE_LOSS_PPM: u32 = 10_000;
/// For how long a limit of the simulator explains failures after it was last reached, unless the clients' timeout is longer.
const RECENT_LIMIT_US: Micros = 2_000_000;

impl Facts<'_> {
    /// Returns why requests fail, or are about to, although they could be served. `chain` has what delays them.
    pub(super) fn without_wait(&self, chain: Option<&Chain>) -> Option<Situation> {
        let Some(point) = self.point else {
            return self.of_script().or_else(|| self.takeover()).or_else(|| self.of_load(None));
        };
        // Failures and the counts of traffic lag, so they still show the failover that has just ended.
        let failover = || self.of_script().or_else(|| self.takeover());
        let load = self.of_load(Some(point));
        let is_about_database = match &load {
            Some(Situation::Tiers(load)) => {
                matches!(
                    load,
                    Condition::WaitingForDatabase | Condition::BreakerOpen(Hop::Database) | Condition::ReadOnly
                )
            }
            Some(_) => false,
            None => point.place >= Place::Router || point.fate.ending == Ending::Rejected(Some(Failure::BreakerOpen)),
        };
        let machine = point.fate.machine;
        let stopped =
            || self.fault(&|defect, all| matches!(defect, Defect::Down | Defect::Frozen) && all.contains(&machine));
        let is_excused = || {
            running(self.world, machine).is_none()
                && [Defect::Down, Defect::Frozen].iter().any(|it| (self.is_bystander)(End::Fault(machine, *it)))
        };
        let delay = || {
            // A master's answers are also late if the standby that it needs is slow.
            let is_there = |chain: &Chain| {
                chain.names(machine)
                    || chain.hop == Hop::Database
                        && chain
                            .master(self.world)
                            .is_some_and(|master| master == machine || point.fate.ending == Ending::NotMaster)
            };
            // After a timeout at the master, a caller may try a standby, which refuses.
            let is_late = !point.fate.ending.is_error() || point.fate.ending == Ending::NotMaster;
            let chain = chain.filter(|chain| is_late && is_there(chain))?;
            common_fault(chain).or_else(|| self.by_ends(chain))
        };
        let rest = match self.player.scenario().network.loss_ppm {
            ppm @ NOTABLE_LOSS_PPM.. if !point.fate.ending.is_error() => Reason::PacketLoss(ppm),
            _ => Reason::Unknown(point),
        };
        (is_about_database.then(failover).flatten())
            .or(load)
            .or_else(delay)
            .or_else(|| self.simulator_limit())
            .or_else(stopped)
            // The requests that miss a stopped machine may fail for a reason of their own.
            .or_else(|| self.of_load(None).filter(|_| is_excused()))
            .or_else(|| self.short_timeout(machine))
            .or_else(|| self.belief(&|it| matches!(it, Belief::Healthy { who, .. } if *who == point.fate.machine)))
            .or(Some(Situation::Failing(rest)))
    }

    /// Returns the timeout of a load balancer, if most of its calls run into it.
    fn short_timeout(&self, machine: MachineId) -> Option<Situation> {
        let (balancer, counts) = (
            running(self.world, machine)?.balancer()?,
            self.player.metrics_recorder().tiers()?.recent(self.player.now()),
        );
        let timeouts =
            counts.failures().filter(|(at, why, _)| *why == Failure::TimedOut && balancer.nodes().contains(at));
        (2 * timeouts.map(|(.., count)| count).sum::<u64>() > counts.calls_to(balancer.nodes()).sent)
            .then_some(Situation::Failing(Reason::ShortTimeout(machine, balancer.options().timeout_us)))
    }

    /// Returns a limit of the simulator that has recently made a request fail.
    fn simulator_limit(&self) -> Option<Situation> {
        let since = before(self.player, self.world.config().clients.timeout_us.max(RECENT_LIMIT_US));
        let mut reached = self.player.metrics_recorder().reached_limits().iter();
        let reached = reached.find(|reached| reached.limit.fails_requests() && reached.latest.1 >= since)?;
        Some(Situation::Failing(Reason::SimulatorLimit(reached.latest.0, reached.limit)))
    }

    /// Returns the textbook's name for the overload, or the protection that rejects requests.
    fn of_load(&self, point: Option<FailurePoint>) -> Option<Situation> {
        let condition = match point {
            Some(point) => self.load_at(point)?,
            None => self.condition(&fails_requests)?,
        };
        let has_failed_over = (self.incident.zip(self.player.metrics_recorder().failovers().last()))
            .is_some_and(|(incident, failover)| failover.at >= incident.started);
        // A pool is overloaded by its load or by the loss of workers.
        let cause = || self.fault(&|defect, _| defect == Defect::Down).or_else(|| self.pool_overload());
        let is_pool = !self.world.config().is_service();
        Some(match condition {
            Condition::RetryStorm if has_failed_over => Situation::RetryStormAfterFailover,
            Condition::RetryStorm | Condition::Overloaded if is_pool && let Some(cause) = cause() => cause,
            condition => Situation::Tiers(condition),
        })
    }

    /// Returns the overload or protection that gives requests this fate.
    pub(super) fn load_at(&self, FailurePoint { place, fate, .. }: FailurePoint) -> Option<Condition> {
        let tier = self.tier_of(fate.machine);
        let hop = if tier == Tier::Clients { Hop::Service } else { Hop::Backends };
        let is_reached = can_communicate(self.world, fate.sender, fate.machine) && fate.ending != Ending::Undelivered;
        let is_at_apps = |it: &Condition| {
            let is_elsewhere = matches!(it, Condition::RateLimited(tier) if *tier != Tier::Apps)
                || matches!(it, Condition::BreakerOpen(Hop::Service | Hop::Backends) | Condition::DependencyFails);
            fails_requests(it) && !is_elsewhere
        };
        let of_pool = || {
            let calls = self.player.metrics_recorder().sent_calls()?.recent(self.player.now());
            overload_of_pool(self.world, &calls)
        };
        match (place, fate.ending) {
            (_, Ending::Rejected(Some(Failure::RateLimited))) => Some(Condition::RateLimited(tier)),
            (_, Ending::Rejected(Some(Failure::ReadOnly))) => Some(Condition::ReadOnly),
            (Place::Balancer, Ending::Rejected(Some(Failure::BulkheadFull))) => Some(Condition::BulkheadFull(hop)),
            // The breaker may have closed since, and outside a service, a rejection has no reason in the trace.
            (Place::Balancer, _) => {
                let mut breakers = running(self.world, fate.machine)?.guards().filter_map(|(_, guard)| guard.breaker());
                let is_open = breakers.any(|breaker| breaker.state() != BreakerState::Closed);
                is_open
                    .then_some(Condition::BreakerOpen(hop))
                    .or_else(|| self.condition(&|it| *it == Condition::RateLimited(tier)))
            }
            (_, Ending::Rejected(Some(Failure::BreakerOpen))) => {
                self.condition(&|it| matches!(it, Condition::BreakerOpen(Hop::Database | Hop::Dependency | Hop::Cache)))
            }
            (Place::Apps, _) if is_reached => self.condition(&is_at_apps).or_else(of_pool),
            (Place::Dependency, _) => {
                self.condition(&|it| matches!(it, Condition::SlowDependency | Condition::DependencyFails))
            }
            (Place::Database, ending) if is_reached && !ending.is_error() => {
                self.condition(&|it| matches!(it, Condition::Stampede | Condition::WaitingForDatabase))
            }
            _ => None,
        }
    }

    /// Returns what shows from outside the user's program: it has no master, or every master refuses.
    fn of_script(&self) -> Option<Situation> {
        let refusal = |master: MachineId| {
            let program = script::on(self.world, master)?;
            let is_copy = |node: &&MachineId| {
                let source = running(self.world, **node).and_then(|process| process.data()?.voter().master);
                source == Some(master) && (**node == master || can_communicate(self.world, master, **node))
            };
            let copies = self.world.config().layout.data.iter().filter(is_copy).count() as u8;
            let is_refused = !program.serves || program.copies.is_none_or(|needed| needed > copies);
            is_refused.then_some(Reason::ScriptRefuses(master, program.serves.then_some(copies)))
        };
        self.world.config().is_scripted().then_some(())?;
        if lacks_master(self.world) {
            return self.takeover().or_else(|| self.without_master()).or_else(|| self.fault(&|_, _| true));
        }
        let refusals: Option<Vec<_>> = with_role(self.world, &[Role::Master]).into_iter().map(refusal).collect();
        let misrouted = || self.belief(&|belief| matches!(belief, Belief::Ask { .. }));
        refusals.and_then(|mut all| all.pop()).map(Situation::Failing).or_else(misrouted)
    }

    /// Returns the vacancy, if there are nodes that could end it.
    fn without_master(&self) -> Option<Situation> {
        let has_node = self.world.config().layout.data.iter().any(|id| running(self.world, *id).is_some());
        (has_node && lacks_master(self.world)).then(|| self.vacancy())
    }

    /// Returns what a system is doing whose requests are served.
    pub(super) fn while_up(&self) -> Situation {
        // The end of an incident matters more than a wrong view inside the manager.
        let is_about_service = |belief: &Belief| match belief {
            Belief::Ask { .. } => !lacks_master(self.world),
            _ => {
                self.world.config().layout.data.contains(&belief.about())
                    || !self.world.config().members().contains(&belief.about())
            }
        };
        let is_notable = |it: &Condition| matches!(it, Condition::Fallback(_) | Condition::VipHeldTwice(_));
        (failsafe(self.player).or_else(|| self.cannot_renew()))
            .or_else(|| self.belief(&is_about_service))
            .or_else(|| self.without_master())
            .or_else(|| self.condition(&is_notable).map(Situation::Tiers))
            .or_else(|| of_cluster(self.world, false))
            .or_else(|| recovery(self.player, self.incident?))
            .or_else(|| self.belief(&|_| true))
            .or_else(|| self.fault(&|_, _| true))
            .or_else(|| self.pool_overload())
            .unwrap_or_else(|| steady_state(self.world))
    }

    fn pool_overload(&self) -> Option<Situation> {
        pool_overload(self.world).map(Situation::PoolOverloaded)
    }

    /// Whether a lease may be renewed once more: by a leader that has lost its majority, or by an answer that is in flight.
    fn may_renew(&self, worker: MachineId) -> bool {
        let config = self.world.config();
        let leads = |id| running(self.world, id).is_some_and(|process| process.leads().is_some());
        let mut latest = events_after(self.player, before(self.player, config.clients.timeout_us));
        config.members().iter().any(|id| leads(*id) && can_communicate(self.world, worker, *id))
            || latest
                .any(|it| matches!(it.event, Event::Fault { .. } | Event::Note { note: Note::SteppedDown { .. }, .. }))
    }

    fn cannot_renew(&self) -> Option<Situation> {
        self.world.config().shape().is_managed().then_some(())?;
        let chains = Chain::of_renewals(self.player.run());
        let left_us = chains.iter().filter_map(Chain::timer).map(|(.., left_us)| left_us).max()?;
        let workers = chains.iter().map(|chain| chain.caller).collect();
        let ends = Some(faults_and_rules(&chains)).filter(|ends| !ends.is_empty())?;
        let is_certain = !chains.iter().any(|chain| self.may_renew(chain.caller));
        Some(Situation::Failing(Reason::CannotRenew(workers, ends, is_certain.then(|| self.second_after(left_us)))))
    }
}

fn fails_requests(condition: &Condition) -> bool {
    matches!(condition.kind(), ConditionKind::Overload | ConditionKind::Protection)
        && !matches!(condition, Condition::Fallback(_))
}

/// Returns the outcome of the last incident, until the next fault or switchover.
fn recovery(player: &Player, incident: ServiceIncident) -> Option<Situation> {
    let ended = incident.ended.filter(|ended| !harmed_since(player, *ended))?;
    // An incident also ends when the requests stop, which doesn't show that the service is up.
    player.metrics_recorder().status(player.now())?;
    let failover = player.metrics_recorder().failovers().last().filter(|failover| failover.at >= incident.started);
    // A later switchover has nothing to do with the incident's duration, and neither has a failover that no request waited for.
    let waited_until = ended.after(player.world().config().clients.timeout_us);
    let is_over = failover.is_some_and(|failover| failover.at > if failover.planned { ended } else { waited_until });
    (!is_over).then(|| Situation::Recovered(incident.length_us(), failover.map(|failover| failover.to)))
}

fn steady_state(world: &World<Ha>) -> Situation {
    if let Some(situation) = of_cluster(world, true) {
        return situation;
    }
    let is_replaced = |id: &&MachineId| world.machine(**id).process().and_then(hold) == Some(Hold::Replaced);
    if let Some(node) = world.config().layout.data.iter().find(is_replaced) {
        return Situation::Held(*node, Hold::Replaced);
    }
    match current_master(world).filter(|_| world.config().shape().masters == Masters::One) {
        Some(master) => {
            let others = with_role(world, &[Role::Standby, Role::Follower]);
            let voters = configuration(world).filter(|_| !world.config().shape().is_managed());
            let is_member = |id: &MachineId| voters.as_ref().is_none_or(|voters| voters.contains(id));
            Situation::Healthy(master, others.into_iter().filter(is_member).collect())
        }
        None => Situation::Running,
    }
}

/// Returns the state of the Kubernetes cluster, if it is settled, or if it isn't.
fn of_cluster(world: &World<Ha>, is_settled: bool) -> Option<Situation> {
    world.config().kubernetes()?;
    let (state, fails) = crate::families::cluster_state(world).filter(|(state, _)| state.is_settled() == is_settled)?;
    Some(Situation::Tiers(Condition::Kubernetes(state, fails)))
}
