//! Simulations that pause every few thousand events, and stop at a limit.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use ha_lab_sim::SimTime;

use crate::player::Player;

/// The player's slices of about 256 events between two pauses.
const SLICES: u32 = 8;

/// Work that its owner advances. It waits for nothing, so it needs no executor.
pub struct SlicedWork(Option<Pin<Box<dyn Future<Output = ()>>>>);

impl SlicedWork {
    /// Prepares the work, without starting it.
    pub fn new(work: impl Future<Output = ()> + 'static) -> Self {
        Self(Some(Box::pin(work)))
    }

    /// Works until it is done, or `should_stop` returns true at a [`pause`].
    pub fn advance(&mut self, should_stop: &mut dyn FnMut() -> bool) {
        let mut context = Context::from_waker(Waker::noop());
        loop {
            self.0.take_if(|work| work.as_mut().poll(&mut context).is_ready());
            if self.is_done() || should_stop() {
                return;
            }
        }
    }

    /// Whether the work is finished.
    pub fn is_done(&self) -> bool {
        self.0.is_none()
    }
}

/// Lets the owner of the [`SlicedWork`] stop.
pub async fn pause() {
    let mut has_paused = false;
    poll_fn(|_| if std::mem::replace(&mut has_paused, true) { Poll::Ready(()) } else { Poll::Pending }).await;
}

/// Returns a copy of the run at a time before its playhead.
pub async fn state_at(player: &Player, at: SimTime) -> Player {
    let mut scout = player.scout_from(at);
    // The distance between two checkpoints limits this.
    Budget(u64::MAX).play(&mut scout, at).await;
    scout
}

/// The number of events that may still be simulated.
pub(super) struct Budget(pub(super) u64);

impl Budget {
    /// Returns `None`, and uses the budget up, if it has fewer events.
    pub(super) fn spend(&mut self, events: u64) -> Option<()> {
        self.0 = self.0.saturating_sub(events);
        (self.0 > 0).then_some(())
    }

    /// Plays up to a time. Returns `None` if the budget runs out, or the run stops at a violated invariant.
    pub(super) async fn play(&mut self, player: &mut Player, until: SimTime) -> Option<()> {
        while player.now() < until {
            let (before, mut slices) = (player.world().events(), 0..SLICES);
            player.play(until, || slices.next().is_none());
            if player.violation().is_some_and(|violation| violation.because.is_none()) {
                return None;
            }
            self.spend(player.world().events() - before)?;
            pause().await;
        }
        Some(())
    }
}
