//! Why something happened: from any event back through messages, timeouts and silence to a fault, an action by hand, a client's
//! request or the start.
//!
//! A process is a step function, so what it sends and says was caused by the one input that it answered. The trace does not
//! name that input; a stretch of the run is told again to somebody who hears it ([`Sink::answer`](crate::sim::Sink::answer)).
//! A timeout has no cause in the trace at all: what caused it is what did not come. So behind each stands who was silent, since
//! when, and why.
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Scenario, Target};
//! use ha_lab_engine::sim::{Event, SimTime};
//! use ha_lab_engine::why::{self, How};
//!
//! let mut player = Player::new(Scenario::default());
//! player.seek(SimTime::from_us(8_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(20_000_000));
//! let promotion = player.ledger().failovers()[0].at;
//! let promoted = player.story().iter().rfind(|told| told.at == promotion).unwrap();
//! let chain = why::chain(&player, promoted.order);
//! assert!(chain.iter().any(|cause| matches!(cause.how, How::Missing { .. })), "the heartbeat that did not come");
//! assert_eq!(chain.last().unwrap().how, How::ByHand);
//! ```

mod account;
mod direct;
mod known;
mod limits;
mod short;
mod silence;
mod turns;
mod walk;

#[cfg(test)]
mod tests;

pub use turns::{outage_began, outage_ended, split_brain_began};

use crate::ha::Ha;
use crate::player::Player;
use crate::sim::{Event, MachineId, SimTime};
use crate::sort;

/// One link of a chain of causes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    /// When it happened.
    pub at: SimTime,
    /// Its number in the trace.
    pub order: u64,
    /// What happened.
    pub event: Event<Ha>,
    /// How it led to the link before it in the list, which came later.
    pub how: How,
}

/// How an event led to the later one that stands before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    /// Its machine said or did it, and went on from there.
    Did,
    /// The message arrived and was answered.
    Arrived {
        /// When it had left.
        sent: SimTime,
    },
    /// What had been waited for on purpose was over: work, a pause, somebody's turn.
    Waited {
        /// Since when.
        since: SimTime,
    },
    /// Its machine gave up waiting: nothing had come from another one.
    Missing {
        /// From whom.
        from: MachineId,
        /// Since when.
        since: SimTime,
        /// Number of the event with which the last sign of life had come, if there was one.
        last: Option<u64>,
    },
    /// The message got lost, and was missed.
    Lost,
    /// What had to be on the disk first was there.
    Synced,
    /// A connection stood, or was gone.
    Connection,
    /// The machine went down, stopped or came up.
    Machine,
    /// Something broke, or was mended, by the scenario's schedule or at random. The chain ends here.
    Fault,
    /// The user did it. The chain ends here.
    ByHand,
    /// A client wanted something. The chain ends here.
    Request,
    /// The system was started like that. The chain ends here.
    Start,
}

/// What led to event number `order`, latest first; the event itself stands at the beginning. Empty if there is no such event on
/// this branch.
pub fn chain(player: &Player, order: u64) -> Vec<Cause> {
    walk::Search::new(player).back(order)
}

/// The same for many events, in their order: much quicker than one after the other.
pub fn chains(player: &Player, orders: &[u64]) -> Vec<Vec<Cause>> {
    let mut search = walk::Search::new(player);
    let mut places: Vec<usize> = (0..orders.len()).collect();
    // The stretch that tells of the latest tells of those before it, too.
    sort::by_key(&mut places, |place| std::cmp::Reverse(orders[*place]));
    let mut chains = vec![Vec::new(); orders.len()];
    for place in places {
        chains[place] = search.back(orders[place]);
    }
    chains
}
