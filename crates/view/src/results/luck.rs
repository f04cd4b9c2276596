//! Whether asynchronous replication has lost no write only because the master crashed at a lucky moment.

use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{Action, ReplicationMode};
use ha_lab_sim::{Event, Fault, Micros, SimTime};

/// How long before the crash the write is sent: enough for its acknowledgement in a slowed-down run, and less than its delay.
const WRITE_BEFORE_US: Micros = 1_500_000;
/// The latest crash that is replayed.
const LATEST_CRASH_US: Micros = 600_000_000;

/// A replay of a lucky crash, with a write just before it.
pub struct UnluckyCrash {
    replay: Player,
    until: SimTime,
    write_at: SimTime,
}

const WRITE: Action = Action::Write { value: String::new(), from: None, on: None, delayed: true };

impl UnluckyCrash {
    /// Starts the replay, if one of two runs is asynchronous, and has replaced a crashed master without losing a write.
    pub fn of(runs: [&Player; 2]) -> Option<Self> {
        let is_async = |run: &&Player| run.world().config().nodes.replication.mode == ReplicationMode::Async;
        let [run] = runs.into_iter().filter(is_async).collect::<Vec<_>>()[..] else { return None };
        let recorder = run.metrics_recorder();
        let failover = recorder.failovers().last().filter(|_| recorder.losses().lost == 0)?;
        let crash = run.key_events().iter().rfind(|record| match record.event {
            Event::Fault {
                fault: Fault::MachineCrash(on) | Fault::ProcessCrash(on) | Fault::PowerLoss(on), ..
            } => Some(on) == failover.from && record.at <= failover.at && record.at.us() <= LATEST_CRASH_US,
            _ => false,
        })?;
        let write_at = SimTime::from_us(crash.at.us().checked_sub(WRITE_BEFORE_US)?);
        let (replay, until) = with_write(run.session(), write_at).resume();
        Some(Self { replay, until: until.max(failover.at.after(1_000_000)), write_at })
    }

    /// Replays a little further. Once it has ended, returns whether the write was lost.
    pub fn advance(&mut self, should_stop: impl Fn() -> bool) -> Option<bool> {
        self.replay.play(self.until, &should_stop);
        (self.replay.now() >= self.until || !should_stop()).then(|| self.replay.metrics_recorder().losses().lost > 0)
    }

    /// Returns a run with the write added, at a time when the write is lost.
    pub fn applied_to(&self, session: Session) -> Session {
        Session { now: session.now.max(self.until), ..with_write(session, self.write_at) }
    }
}

fn with_write(mut session: Session, at: SimTime) -> Session {
    session.actions.insert(session.actions.partition_point(|(other, _)| *other <= at), (at, WRITE));
    session
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::read;

    use super::*;

    fn run(mode: &str) -> Player {
        let yaml = format!(
            "database: {{replication: {{mode: {mode}}}}}\nclients: {{read: 100%, canary: off}}\nevents: [5s: kill A]"
        );
        let mut player = Player::new(read(&yaml).unwrap());
        player.seek(SimTime::from_secs(20));
        player
    }

    #[test]
    fn a_write_just_before_the_crash_is_lost_only_with_asynchronous_replication() {
        let (waits, lucky) = (run("sync"), run("async"));
        assert!(UnluckyCrash::of([&waits, &waits]).is_none() && UnluckyCrash::of([&lucky, &lucky]).is_none());
        let mut unlucky = UnluckyCrash::of([&waits, &lucky]).unwrap();
        assert_eq!(unlucky.advance(|| false), Some(true));
        let lost = [waits, lucky].map(|run| {
            let (mut player, now) = unlucky.applied_to(run.session()).resume();
            player.seek(now);
            player.metrics_recorder().losses().lost
        });
        assert_eq!(lost, [0, 1]);
    }
}
