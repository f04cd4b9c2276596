//! Explains a moment: how clients fare, who is wrong, what will happen next, and why something does not happen.
//!
//! Facts as data, not prose: whoever shows them finds the words. What always holds:
//!
//! - **What somebody believes is read from its process**, what is true from the world. Only who is wrong is mentioned.
//! - **A forecast is played, not reckoned** ([`Outlook`]): it comes true unless something is done to the system.
//! - **Nothing is changed**: the player stays where it is.
//!
//! ```
//! use ha_lab_engine::explain::{Belief, Explanation};
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Scenario, Target};
//! use ha_lab_engine::sim::SimTime;
//!
//! let mut player = Player::new(Scenario::default());
//! player.seek(SimTime::from_us(8_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(9_000_000));
//!
//! let now = Explanation::of(&player);
//! let Belief::Follow { who, .. } = &now.beliefs[0] else { panic!("{:?}", now.beliefs) };
//! assert_eq!(who.len(), 2, "both standbys still follow the dead master");
//! let (at, _) = now.forecast.master.expect("one of them takes over");
//! player.seek(at);
//! assert!(Explanation::of(&player).leader.is_some());
//! ```

mod belief;
mod code;
pub mod limits;
mod manager;
mod obstacle;
mod outlook;
mod quorum;
#[cfg(test)]
mod tests;
mod trouble;
mod waiting;

pub use belief::{Belief, Reality, Standstill, beliefs};
pub use code::{Code, code_at};
pub use manager::{manager, manager_waits, member, registry};
pub use obstacle::{Obstacle, Votes, why_not_master};
pub use outlook::Outlook;
pub use quorum::{Quorum, configuration, has_a_say, hear_each_other, voters};
pub use trouble::Trouble;
pub use waiting::{Hold, Lack, Waiting, oldest_write, oldest_write_of};

use crate::ha::Ha;
use crate::ha::cluster::registry::ttl_us;
use crate::ha::config::Decision;
use crate::ha::inspect::{best_standby, current_master};
use crate::ha::note::Note;
use crate::ha::shape::Masters;
use crate::measure::{Live, SplitBrain};
use crate::player::{Player, Told};
use crate::sim::{Event, MachineId, Micros, SimTime, Status, World};

/// How clients fare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fare {
    /// There is no probe to tell.
    Unknown,
    /// Their writes are answered.
    Served,
    /// Nothing has failed yet, and nothing comes back.
    Unanswered {
        /// Since when.
        since: SimTime,
    },
    /// Their writes fail.
    Down {
        /// Since when, if that is settled.
        since: Option<SimTime>,
        /// Their reads are answered.
        reads: bool,
    },
    /// Some are served, others not.
    Partly,
    /// Some have just failed; how the others fare is not known yet.
    Failing,
}

/// What comes next if nobody does anything more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Forecast {
    /// The next turn.
    pub next: Option<Told>,
    /// When somebody is master next, and who.
    pub master: Option<(SimTime, MachineId)>,
    /// When writes are served again.
    pub served: Option<SimTime>,
    /// When some are served again, if the others are not in the end.
    pub partly: Option<SimTime>,
    /// When clients notice that something is wrong, if they have not yet.
    pub unserved: Option<SimTime>,
    /// Whether any write fails; otherwise they only wait.
    pub fails: bool,
    /// How often writes stop being served.
    pub relapses: usize,
    /// So far it was looked ahead.
    pub until: SimTime,
}

/// A moment, explained.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// Which moment.
    pub at: SimTime,
    /// How clients fare.
    pub fare: Fare,
    /// Two nodes that can confirm contradicting writes.
    pub split: Option<SplitBrain>,
    /// The master or leader, if one runs.
    pub leader: Option<MachineId>,
    /// Who is wrong, the most important first.
    pub beliefs: Vec<Belief>,
    /// What else is wrong.
    pub troubles: Vec<Trouble>,
    /// How long the leader would have to be silent before somebody noticed.
    pub notice_us: Option<Micros>,
    /// Nobody is master: why the one that is nearest to it is not.
    pub obstacle: Option<(MachineId, Obstacle)>,
    /// Writes are not served: what the oldest one waits for.
    pub write: Option<Waiting>,
    /// Acknowledged writes that are gone.
    pub lost: u64,
    /// What comes next.
    pub forecast: Forecast,
}

impl Explanation {
    /// The moment at the playhead, looked at to the end.
    pub fn of(player: &Player) -> Self {
        Self::with(player, &Outlook::of(player))
    }

    /// The same with an outlook that holds for it, however far that has seen.
    pub fn with(player: &Player, outlook: &Outlook) -> Self {
        let (now, world) = (player.now(), player.world());
        let fare = fare(player);
        let has_roles = world.config().shape().masters == Masters::One;
        let runs = |id: &MachineId| world.machine(*id).status() == Status::Up;
        let leader = current_master(world).filter(|id| has_roles && runs(id));
        let nearest = || {
            let standby = best_standby(world).filter(runs)?;
            Some((standby, why_not_master(world, standby)?))
        };
        Self {
            at: now,
            split: player.ledger().split_brain_now(),
            notice_us: leader.and_then(|leader| notice_us(world, leader)),
            beliefs: beliefs(world),
            troubles: trouble::troubles(world),
            obstacle: if has_roles && leader.is_none() { nearest() } else { None },
            write: oldest_write(world).filter(|_| !matches!(fare, Fare::Served | Fare::Unknown)),
            lost: player.ledger().lost(),
            forecast: forecast(world, now, outlook),
            leader,
            fare,
        }
    }

    /// Whether nobody is wrong, nothing is broken, and clients are served.
    pub fn is_calm(&self) -> bool {
        matches!(self.fare, Fare::Served | Fare::Unknown)
            && self.split.is_none()
            && self.beliefs.is_empty()
            && self.troubles.is_empty()
            && self.forecast.next.is_none()
    }
}

fn fare(player: &Player) -> Fare {
    let (now, ledger) = (player.now(), player.ledger());
    if player.world().config().clients.canary_us.is_none() {
        return Fare::Unknown;
    }
    let service = ledger.service(now);
    match service.writes {
        Live::Up => Fare::Served,
        Live::Unanswered { since } => Fare::Unanswered { since },
        Live::Failing => Fare::Failing,
        Live::PartlyDown => Fare::Partly,
        Live::Down => {
            let open = ledger.incidents().iter().rev().find(|incident| incident.open());
            Fare::Down { since: open.map(|open| open.started), reads: service.reads == Live::Up }
        }
    }
}

/// The patience of the first who would lose it.
fn notice_us(world: &World<Ha>, leader: MachineId) -> Option<Micros> {
    let config = world.config();
    match &config.nodes.decision {
        _ if config.shape().is_managed() => return Some(ttl_us(config)),
        Decision::Sentinels(sentinels) => return Some(sentinels.down_after_us),
        _ => {}
    }
    let patience = |id: &MachineId| {
        let machine = world.machine(*id);
        let wanted = machine.process()?.countdown()?;
        let armed = machine.timers().iter().find(|armed| armed.timer == wanted)?;
        Some(armed.deadline.since(armed.set_at))
    };
    config.layout.data.iter().filter(|id| **id != leader).filter_map(patience).min()
}

fn forecast(world: &World<Ha>, now: SimTime, outlook: &Outlook) -> Forecast {
    let turns = outlook.turns(now);
    // The members of a cluster's manager lead nobody but themselves.
    let members = &world.config().layout.members;
    let becomes = |told: &&Told| match told.event {
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } => !members.contains(&machine),
        _ => false,
    };
    let master = turns.iter().find(becomes).and_then(|told| Some((told.at, told.event.machine()?)));
    Forecast {
        next: turns.first().copied(),
        master,
        served: outlook.served_again(now),
        partly: outlook.partly_served(now),
        unserved: outlook.stops_serving(now),
        fails: outlook.sees_failures(now),
        relapses: outlook.relapses(now),
        until: outlook.until(),
    }
}
