//! Causal chains: traces any event back through messages and timeouts to a fault, a user action, a client request or
//! the start of the run.
//!
//! A step is explained by the [reasons that its process reports](ha_lab_systems::ha::decision), or else by the one input that it
//! handles. The trace has neither, so a part of the run is replayed. A timeout is caused by a message that never arrived, so the
//! chain shows which machine was silent, since when, and why.
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Scenario, Target};
//! use ha_lab_sim::{Event, SimTime};
//! use ha_lab_engine::event_chain::{self, CauseKind};
//!
//! let mut player = Player::new(Scenario::default());
//! player.seek(SimTime::from_us(8_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(20_000_000));
//! let promotion = player.metrics_recorder().failovers()[0].at;
//! let promoted = player.key_events().iter().rfind(|record| record.at == promotion).unwrap();
//! let chain = event_chain::chain(&player, promoted.order);
//! assert!(chain.iter().any(|cause| matches!(cause.how, CauseKind::Missing { .. })), "the missed heartbeat");
//! assert_eq!(chain.last().unwrap().how, CauseKind::ByHand);
//! ```

mod direct;
mod limits;
mod reasons;
mod shorten;
mod timeout;
pub(crate) mod walk;
pub(crate) mod window;

#[cfg(test)]
mod tests;

use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::Ha;

use crate::player::Player;

/// One link of a causal chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The time of the event.
    pub at: SimTime,
    /// The event's number in the trace.
    pub order: u64,
    /// The event.
    pub event: Event<Ha>,
    /// How the event led to the previous link in the list, which is later in time.
    pub how: CauseKind,
}

/// How an event led to the next one in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CauseKind {
    /// The machine acted and continued from there.
    Did,
    /// A message arrived and was handled.
    Arrived {
        /// When the message was sent.
        sent: SimTime,
    },
    /// A deliberate wait ended, such as processing time or a delay.
    Waited {
        /// When the wait began.
        since: SimTime,
    },
    /// The machine timed out waiting for another.
    Missing {
        /// The silent machine.
        from: MachineId,
        /// When the silence began.
        since: SimTime,
        /// The event number of the last message received from it, if any.
        last: Option<u64>,
    },
    /// A message was lost.
    Lost,
    /// A required disk sync completed.
    Synced,
    /// A connection opened or closed.
    Connection,
    /// The machine went down, stopped or came up.
    Machine,
    /// A scheduled or random fault or repair. Ends the chain.
    Fault,
    /// A user action. Ends the chain.
    ByHand,
    /// A client request. Ends the chain.
    Request,
    /// The initial state. Ends the chain.
    Start,
}

/// Returns the causal chain of event number `order`, latest first and starting with the event itself. The chain is
/// empty if this branch has no such event.
pub fn chain(player: &Player, order: u64) -> Vec<Cause> {
    walk::Search::new(player).back(order)
}
