//! Timers as etcd counts them: in ticks of a clock that starts with the process.
//!
//! A timer of *n* ticks fires on the *n*th tick after it is set, so it takes more than *n* − 1 tick intervals and at
//! most *n*. All timers of a member fire on the same ticks, and those of other members fall in between. The election
//! timeout is drawn on each role change (`raft.go`, `resetRandomizedElectionTimeout`) and kept until the next. This
//! determines how often a member campaigns just before the others would vote for it.

use ha_lab_sim::{Domain, LocalTime, MachineId, Micros, Rng};

use super::super::raft::{Timer, Timing};

/// How long a member that has just started waits for connections to its peers (`rafthttp.ConnReadTimeout`).
const CONNECTS_WITHIN_US: Micros = 5_000_000;

/// A member's tick clock, from process start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Ticker {
    started_at: LocalTime,
    /// The number of role changes since the start.
    role_changes: u32,
    /// When the election timeout expires.
    election_deadline: LocalTime,
    /// Whether the election timeout has been shortened, which happens once per start.
    advanced: bool,
}

impl Ticker {
    /// Resets the clock at process start.
    pub(super) fn start(&mut self, now: LocalTime) {
        *self = Self { started_at: now, ..Self::default() };
    }

    /// Records a role change, which draws a new election timeout.
    pub(super) fn on_role_change(&mut self) {
        self.role_changes += 1;
    }

    /// Whether the first election timeout has been shortened.
    pub(super) fn has_advanced(&self) -> bool {
        self.advanced
    }

    /// Returns the shortened remainder of the election timeout, if the member reaches enough peers soon after its start
    /// (`server.go`, `adjustTicks`).
    pub(super) fn advance(&mut self, now: LocalTime, timing: Timing, (reached, others): (u32, u32)) -> Option<Micros> {
        let Timing::Ticks { tick_us, election_ticks, .. } = timing else { return None };
        let skipped = match (others, reached) {
            (0, _) => election_ticks.saturating_sub(1),
            (_, 2..) if now.since(self.started_at) <= CONNECTS_WITHIN_US => election_ticks.saturating_sub(2),
            _ => return None,
        };
        if std::mem::replace(&mut self.advanced, true) {
            return None;
        }
        Some(self.election_deadline.since(now).saturating_sub(Micros::from(skipped) * tick_us))
    }

    /// Returns the range of a timer that is set now. With ticks, both ends are the same tick.
    pub(super) fn range(
        &mut self,
        now: LocalTime,
        timing: Timing,
        (seed, me): (u64, MachineId),
        (timer, lo_us, hi_us): (Timer, Micros, Micros),
    ) -> (Micros, Micros) {
        let Timing::Ticks { tick_us, election_ticks, heartbeat_ticks } = timing else { return (lo_us, hi_us) };
        let rng = |role_changes: u32| {
            let incarnation = self.started_at.us() << 16 | u64::from(role_changes & 0xffff);
            Rng::keyed(seed, Domain::Tick, me.number().into(), incarnation)
        };
        let election_ticks = election_ticks.max(1);
        let ticks = match timer {
            Timer::Disk => return (lo_us, hi_us),
            Timer::Heartbeat => heartbeat_ticks.max(1),
            Timer::Election => election_ticks + rng(self.role_changes).below(election_ticks.into()) as u32,
            Timer::Lease | Timer::Quorum | Timer::Transfer | Timer::CatchUp => election_ticks,
        };
        // Real processes don't start in the same microsecond, even if the simulated ones do.
        let since_tick_us = (now.since(self.started_at) + rng(0).below(tick_us)) % tick_us;
        let us = Micros::from(ticks) * tick_us - since_tick_us;
        if timer == Timer::Election {
            self.election_deadline = now.after(us);
        }
        (us, us)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TICK_US: Micros = 100_000;

    fn range(ticker: &mut Ticker, at_us: Micros, me: usize, timer: Timer) -> Micros {
        let timing = Timing::Ticks { tick_us: TICK_US, election_ticks: 10, heartbeat_ticks: 1 };
        let rng_key = (7, MachineId::from_index(me));
        let (lo, hi) = ticker.range(LocalTime::from_us(at_us), timing, rng_key, (timer, 0, 0));
        assert_eq!(lo, hi);
        lo
    }

    #[test]
    fn timers_align_to_the_members_own_ticks() {
        let mut ticker = Ticker::default();
        ticker.start(LocalTime::from_us(5));
        let mut phase = |at_us, me, timer| (at_us + range(&mut ticker, at_us, me, timer)) % TICK_US;
        for at_us in [5, 99_999, 1_234_567] {
            for timer in [Timer::Heartbeat, Timer::Election, Timer::Lease, Timer::Quorum] {
                assert_eq!(phase(at_us, 1, timer), phase(5, 1, Timer::Heartbeat));
            }
        }
        assert_ne!(phase(5, 1, Timer::Heartbeat), phase(5, 2, Timer::Heartbeat));
    }

    #[test]
    fn the_election_timeout_is_drawn_once_per_role() {
        let mut ticker = Ticker::default();
        let mut seen = std::collections::BTreeSet::new();
        for _ in 0..200 {
            ticker.on_role_change();
            let timeout_us = range(&mut ticker, 0, 0, Timer::Election);
            assert_eq!(timeout_us, range(&mut ticker, 3 * TICK_US, 0, Timer::Election));
            seen.insert(timeout_us / TICK_US);
        }
        assert_eq!(seen.len(), 10, "from ten ticks to nineteen: {seen:?}");
    }

    #[test]
    fn initial_tick_advance_skips_eight_ticks_once() {
        let timing = Timing::Ticks { tick_us: TICK_US, election_ticks: 10, heartbeat_ticks: 1 };
        let mut ticker = Ticker::default();
        let (timeout_us, now) = (range(&mut ticker, 0, 0, Timer::Election), LocalTime::from_us(2_000));
        assert_eq!(ticker.advance(now, timing, (1, 2)), None, "one peer is not enough");
        assert_eq!(ticker.advance(now, timing, (2, 2)), Some(timeout_us - 2_000 - 8 * TICK_US));
        assert_eq!(ticker.advance(now, timing, (2, 2)), None);
    }
}
