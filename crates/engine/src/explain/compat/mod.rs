//! Released code that the lab no longer calls, because the chain of waits has replaced it. `tests/tidy` enforces this.

mod obstacle;
mod pending_write;
mod status;
mod trouble;

use ha_lab_systems::ha::inspect::best_standby;
use ha_lab_systems::ha::shape::Masters;
pub use obstacle::{Obstacle, Votes, why_not_master};
pub use pending_write::{LagReason, PendingWrite, WriteBlocker, oldest_write, oldest_write_of};
pub use status::ServiceStatus;
pub use trouble::{Trouble, troubles};

#[doc(hidden)]
pub use super::Phase as Wait;
use super::quorum::is_running;
use super::{Explanation, Outlook};
use crate::player::Player;

impl Explanation {
    /// Explains the state at the playhead, running the lookahead to completion.
    pub fn of(player: &Player) -> Self {
        Self::with(player, &Outlook::of(player))
    }

    /// Like [`Self::of`], with an outlook that is valid for the playhead but may be incomplete.
    pub fn with(player: &Player, outlook: &Outlook) -> Self {
        let (world, state) = (player.world(), Self::at_playhead(player, outlook));
        let is_vacant = world.config().shape().masters == Masters::One && state.leader.is_none();
        let candidate = is_vacant.then(|| best_standby(world)).flatten().filter(|id| is_running(world, *id));
        Self {
            fare: status::service_status(player),
            troubles: troubles(world),
            obstacle: candidate.and_then(|id| Some((id, why_not_master(world, id)?))),
            write: oldest_write(world).filter(|_| !state.is_up()),
            ..state
        }
    }
}
