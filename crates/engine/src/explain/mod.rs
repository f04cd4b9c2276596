//! Explains the state at the playhead: whether clients are served, which beliefs are false, what happens next, and what
//! blocks progress.
//!
//! Results are structured data, which the caller turns into text. Invariants:
//!
//! - **Beliefs are read from each process**, and facts from the world. Only false beliefs are reported.
//! - **Forecasts are simulated** ([`Outlook`]), so they come true unless a fault or action intervenes.
//! - **The processes say what requests wait for** (`chain`). The situation at the playhead and the phases of an incident are
//!   derived from that.
//! - **Explaining has no side effects**: the playhead doesn't move.
//!
//! ```
//! use ha_lab_engine::explain::{Belief, Explanation};
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Scenario, Target};
//! use ha_lab_sim::SimTime;
//!
//! let mut player = Player::new(Scenario::default());
//! player.seek(SimTime::from_us(8_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(9_000_000));
//!
//! let explanation = Explanation::of(&player);
//! let Belief::Follow { who, .. } = &explanation.beliefs[0] else { panic!("{explanation:?}") };
//! assert_eq!(who.len(), 2, "both standbys still follow the dead master");
//! let (at, _) = explanation.forecast.master.expect("one of them takes over");
//! player.seek(at);
//! assert!(Explanation::of(&player).leader.is_some());
//! ```

mod assessment;
mod belief;
pub mod chain;
mod code;
mod defects;
mod history;
mod incident;
mod intervention;
pub mod limits;
mod outlook;
mod place;
pub(crate) mod quorum;
mod roles;
#[cfg(test)]
mod tests;

pub use crate::families::cluster::explain::{
    Committed, awaits_old_lease, manager, member, registry, session_time_left,
};
pub use crate::families::kubernetes::explain::{ClusterState, Silence, cluster_state, pod_serves};
pub use crate::families::service::explain::{Condition, ConditionKind, conditions};
pub use assessment::{Assessment, Reason, Removal, Shortage, Situation, Strain};
pub use belief::{ActualState, Belief, StopReason, beliefs};
pub use code::{Code, code_at};
pub(crate) use defects::defects;
use ha_lab_sim::{Event, MachineId, Micros, SimTime, Status, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::config::{Decision, SystemKind};
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::manager::registry::ttl_us;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::pool::inspect::Load;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::shape::Masters;
use ha_lab_systems::measure::{self, Degradation, Level, SplitBrain};
pub use history::{faults, key_events};
pub use incident::{Incident, Period, WaitPhase, WaitSamples, main_incident, totals};
pub use intervention::Intervention;
pub use outlook::Outlook;
pub use place::{FailurePoint, Place};
pub(crate) use quorum::lacks_majority;
pub use quorum::{Quorum, can_communicate, can_vote, configuration, voters, voters_for};

use crate::families::service::explain::has_queues;
use crate::player::{Player, RecordedEvent};

/// What will happen if there are no further faults or actions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Forecast {
    /// The next key event.
    pub next: Option<RecordedEvent>,
    /// The time of the next promotion, and the new master.
    pub master: Option<(SimTime, MachineId)>,
    /// When writes are served again.
    pub served: Option<SimTime>,
    /// When service partly resumes, if it never fully does.
    pub partly: Option<SimTime>,
    /// When clients notice that something is wrong, if they have not yet.
    pub unserved: Option<SimTime>,
    /// Whether any write fails, rather than just being delayed.
    pub fails: bool,
    /// The number of times that writes stop being served.
    pub relapses: usize,
    /// The time up to which the forecast was simulated.
    pub until: SimTime,
}

/// An explanation of the system's state at one point in time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The time being explained.
    pub at: SimTime,
    /// Whether the service is up, degraded or down, or `None` if that isn't measured.
    pub status: Option<measure::ServiceStatus>,
    /// The current split brain, in which two nodes can acknowledge conflicting writes.
    pub split: Option<SplitBrain>,
    /// The master or leader, if one is running.
    pub leader: Option<MachineId>,
    /// The false beliefs, most important first.
    pub beliefs: Vec<Belief>,
    /// What is happening in a service's tiers and zones, most important first.
    pub conditions: Vec<Condition>,
    /// How long the leader would have to be silent for its failure to be detected.
    pub notice_us: Option<Micros>,
    /// The number of acknowledged writes that were lost.
    pub lost: u64,
    /// What will happen next.
    pub forecast: Forecast,
    /// What blocks the service, or else what the system is doing. The caption says the same.
    pub situation: Situation,
    /// The faults that are in effect, each with its machines.
    pub defects: Vec<(chain::Defect, Vec<MachineId>)>,
    /// A pool's load, if that is above its capacity.
    pub pool_overload: Option<Load>,
}

impl Explanation {
    /// Explains the state at the playhead, running the lookahead to completion.
    pub fn of(player: &Player) -> Self {
        Self::with(player, &Outlook::of(player))
    }

    /// Explains the state at the playhead, with an outlook that is valid there but may be incomplete.
    pub fn with(player: &Player, outlook: &Outlook) -> Self {
        let (now, world) = (player.now(), player.world());
        let status = player.metrics_recorder().status(now);
        let has_roles = world.config().shape().masters == Masters::One;
        let is_up = |id: &MachineId| world.machine(*id).status() == Status::Up;
        let leader = current_master(world).filter(|id| has_roles && is_up(id));
        Self {
            at: now,
            split: player.metrics_recorder().split_brain_now(),
            notice_us: leader.and_then(|leader| notice_us(world, leader)),
            beliefs: beliefs(world),
            defects: defects(world),
            pool_overload: defects::pool_overload(world),
            conditions: conditions_at(player),
            lost: player.metrics_recorder().losses().lost,
            forecast: forecast(world, now, outlook),
            situation: Assessment::of(player).situation,
            leader,
            status,
        }
    }

    /// Whether the service is up, or isn't measured.
    pub fn is_up(&self) -> bool {
        is_up_or_unknown(self.status)
    }

    /// Whether some writes succeed, and others fail.
    pub fn is_partly_up(&self) -> bool {
        serves_some_writes(self.status)
    }

    /// Whether clients are served, with no false beliefs, problems or upcoming key events.
    pub fn is_calm(&self) -> bool {
        self.is_up()
            && self.split.is_none()
            && self.beliefs.is_empty()
            && self.defects.is_empty()
            && self.pool_overload.is_none()
            && self.conditions.is_empty()
            && self.forecast.next.is_none()
    }
}

fn is_up_or_unknown(status: Option<measure::ServiceStatus>) -> bool {
    status.is_none_or(|status| status.level == Level::Up)
}

fn serves_some_writes(status: Option<measure::ServiceStatus>) -> bool {
    status.and_then(|status| status.degradation).is_some_and(|which| which != Degradation::ReadsOnly)
}

/// Returns the [`conditions`] at the playhead. Overload is left out once the service is up and its queues are short.
pub fn conditions_at(player: &Player) -> Vec<Condition> {
    let recorder = player.metrics_recorder();
    let Some(traffic) = recorder.tiers() else { return limit_of_pool(player).into_iter().collect() };
    let mut found = crate::families::conditions(player.world(), traffic);
    let is_up = recorder.status(player.now()).is_some_and(|status| status.level == Level::Up);
    if is_up && !has_queues(player.world()) {
        found.retain(|condition| condition.kind() != ConditionKind::Overload);
    }
    found
}

/// Returns the protection that rejects requests in a system without tiers.
fn limit_of_pool(player: &Player) -> Option<Condition> {
    player.metrics_recorder().status(player.now()).filter(|status| status.degradation == Some(Degradation::Limited))?;
    let config = player.world().config();
    Some(match &config.system {
        SystemKind::Pool(pool) if pool.balancer.rate_limit.is_some() => Condition::RateLimited(Tier::LoadBalancers),
        SystemKind::Pool(pool) if pool.worker.rate_limit.is_some() => Condition::RateLimited(Tier::Apps),
        _ if config.clients.rate_limit.is_some() => Condition::RateLimited(Tier::Clients),
        _ => Condition::Shedding,
    })
}

/// Returns the shortest timeout that would detect the leader's failure.
fn notice_us(world: &World<Ha>, leader: MachineId) -> Option<Micros> {
    let config = world.config();
    match &config.nodes.decision {
        _ if config.shape().is_managed() => return Some(ttl_us(config)),
        Decision::Sentinels(sentinels) => return Some(sentinels.down_after_us),
        _ => {}
    }
    let time_left = |id: &MachineId| {
        let machine = world.machine(*id);
        let countdown = machine.process()?.countdown()?;
        let armed = machine.timers().iter().find(|armed| armed.timer == countdown)?;
        Some(armed.deadline.since(armed.set_at))
    };
    config.layout.data.iter().filter(|id| **id != leader).filter_map(time_left).min()
}

fn forecast(world: &World<Ha>, now: SimTime, outlook: &Outlook) -> Forecast {
    let key_events = outlook.key_events(now);
    // Ignore the manager's own elections, which don't choose a master for the data.
    let members = &world.config().layout.members;
    let is_promotion = |record: &&RecordedEvent| match record.event {
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } => !members.contains(&machine),
        _ => false,
    };
    let master = key_events.iter().find(is_promotion).and_then(|record| Some((record.at, record.event.machine()?)));
    Forecast {
        next: key_events.first().copied(),
        master,
        served: outlook.served_again(now),
        partly: outlook.partly_served(now),
        unserved: outlook.stops_serving(now),
        fails: outlook.sees_failures(now),
        relapses: outlook.relapses(now),
        until: outlook.until(),
    }
}
