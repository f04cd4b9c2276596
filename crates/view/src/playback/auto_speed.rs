//! The speed Auto: slow enough to read each caption, and fast through a long wait for a timeout.
//!
//! When the caption changes, a copy of the run plays ahead to find out how long the new one lasts. The run itself is untouched.

use ha_lab_engine::explain::key_events;
use ha_lab_engine::explain::{Condition, ConditionKind, Reason, Situation};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, Micros, SimTime};
use ha_lab_systems::ha::note::Note;
use ha_lab_text::playback::caption::Impact;
use ha_lab_text::{Lang, Names};

use super::captions;
use super::narration::Narration;
use super::pacing::{MIN_READING_US, hurried_us, speed_permille};

const NORMAL: u32 = 1_000;
/// The speed while it isn't known how long a caption lasts, and the lowest one.
const SLOWEST: u32 = 100;
/// The real time for which a caption is kept. The page usually renders it up to a tenth of a second late.
const READING_US: Micros = MIN_READING_US + 150_000;
/// A shorter phase shares the caption before it.
const BRIEF_US: Micros = 300_000;
/// The speed during such a phase. At normal speed, the stage would jerk between two slow ones.
const BRIEF_SPEED: u32 = 500;
/// The most simulated time for which a caption is kept after its phase.
const MAX_STALE_US: Micros = 600_000;
/// The time between two looks at the caption: while it is being read, and in a long wait.
const STEPS_US: [Micros; 2] = [50_000, 250_000];
/// The time between two looks at the playhead's caption while there is no key event. The page renders no more often.
const QUIET_US: Micros = 100_000;
/// The longest wait whose end is searched. One without an end isn't fast-forwarded.
const MAX_WAIT_US: Micros = 600_000_000;

/// The lab's caption, and its text followed by the author's. Only the text is compared, because a caption's facts include countdowns.
#[derive(Clone, Debug)]
struct Said(Narration, String);

impl PartialEq for Said {
    fn eq(&self, other: &Self) -> bool {
        self.1 == other.1 && self.0.progress == other.0.progress
    }
}

impl Said {
    fn of(player: &Player, names: &Names) -> Self {
        let narration = Narration::of(player);
        let text = narration.caption.text(Lang::En, names) + captions::caption(player, Lang::En).unwrap_or_default();
        Self(narration, text)
    }

    /// Whether the system waits for a timeout or for a machine to start.
    fn is_wait(&self) -> bool {
        let Narration { caption, progress } = &self.0;
        // Kubernetes has long waits in which the service is up.
        if let Situation::Tiers(Condition::Kubernetes(state, _)) = caption.situation {
            return state.ends_with_timer();
        }
        caption.impact != Impact::Up
            && match &caption.situation {
                Situation::NoMajority { .. }
                | Situation::NoSideHasMajority
                | Situation::Failing(Reason::Blocked(..) | Reason::ManagerPartitioned)
                | Situation::Tiers(Condition::TierDown(_)) => false,
                Situation::Mistaken(_) | Situation::Tiers(Condition::Starting(_)) => true,
                Situation::Tiers(condition) => condition.kind() == ConditionKind::Blocked,
                _ => progress.as_ref().is_some_and(|progress| progress.current.is_some()),
            }
    }
}

/// A period with one caption.
#[derive(Debug)]
struct CaptionPeriod {
    said: Said,
    /// The player's branch and number of actions. An action changes what lies ahead.
    version: (u32, usize),
    from: SimTime,
    /// The time up to which it is known to last.
    until: SimTime,
    has_end: bool,
    /// When it was last compared with the playhead's caption.
    checked_at: SimTime,
    /// The copy of the run, while it searches for the end.
    scout: Option<Box<Player>>,
}

impl CaptionPeriod {
    /// Returns the last phase if the playhead still has its caption, and otherwise a new one.
    fn at_playhead(player: &Player, names: &Names, version: (u32, usize), last: Option<Self>) -> Self {
        let (now, said) = (player.now(), Said::of(player, names));
        if let Some(last) = last.filter(|last| last.said == said) {
            return Self { checked_at: now, ..last };
        }
        let scout = Some(Box::new(player.scout()));
        Self { said, version, from: now, until: now, has_end: false, checked_at: now, scout }
    }

    /// Whether the playhead can be assumed to be in this phase. A caption is too expensive to make for every frame.
    fn is_current(&self, player: &Player) -> bool {
        let is_quiet = !self.has_end && player.key_events().last().is_none_or(|event| event.at <= self.checked_at);
        let until = if is_quiet { self.until.max(self.checked_at.after(QUIET_US)) } else { self.until };
        (self.checked_at..=until).contains(&player.now())
    }

    fn length_us(&self) -> Micros {
        self.until.since(self.from)
    }

    fn search(&mut self, names: &Names, should_stop: &mut dyn FnMut() -> bool) {
        let most_us = if self.said.is_wait() { MAX_WAIT_US } else { READING_US };
        while let Some(scout) = &mut self.scout {
            let next = self.until.after(STEPS_US[usize::from(self.until.since(self.from) >= READING_US)]);
            if scout.play(next, &mut *should_stop) == next {
                self.has_end = Said::of(scout, names) != self.said;
                self.until = if self.has_end { self.until } else { next };
            } else {
                // A violated invariant stops a run.
                self.has_end = scout.violation().is_some_and(|violation| violation.because.is_none());
            }
            if self.has_end || self.length_us() >= most_us {
                self.scout = None;
            }
            if should_stop() {
                return;
            }
        }
    }
}

/// The caption on the page.
#[derive(Debug)]
struct Shown {
    said: Said,
    /// The real time for which it has been shown.
    real_us: Micros,
    /// The last time at which it described the run.
    true_at: SimTime,
}

impl Shown {
    /// Whether the cards show a fault or a change of role that came after it.
    fn is_outdated(&self, player: &Player) -> bool {
        key_events(player, self.true_at.after(1), player.now()).iter().any(|record| match record.event {
            Event::Fault { fault, .. } => ha_lab_systems::ha::Impact::of(&fault) == ha_lab_systems::ha::Impact::Harm,
            Event::Note { note, .. } => {
                matches!(note, Note::Decided { .. } | Note::BecameMaster { .. } | Note::SteppedDown { .. })
            }
            _ => false,
        })
    }
}

/// Chooses the speed and the caption of each frame. Replace it after a seek.
#[derive(Debug, Default)]
pub struct AutoSpeed {
    phase: Option<CaptionPeriod>,
    shown: Option<Shown>,
}

impl AutoSpeed {
    /// Returns the caption to show. It differs from the playhead's during a phase that is too brief for its own.
    pub fn narration(&self) -> Option<&Narration> {
        self.shown.as_ref().map(|shown| &shown.said.0)
    }

    /// Returns the speed of the next frame, and the time that it must not pass. `real_us` have passed since the last call.
    pub fn next_frame(
        &mut self,
        player: &Player,
        names: &Names,
        real_us: Micros,
        should_stop: &mut dyn FnMut() -> bool,
    ) -> (u32, Option<SimTime>) {
        let (now, version) = (player.now(), (player.branch(), player.actions().len()));
        let has_acted = self.phase.take_if(|phase| phase.version != version).is_some();
        let phase = match self.phase.take() {
            Some(phase) if phase.is_current(player) => phase,
            last => CaptionPeriod::at_playhead(player, names, version, last),
        };
        let phase = self.phase.insert(phase);
        let shown = self.shown.get_or_insert_with(|| Shown { said: phase.said.clone(), real_us: 0, true_at: now });
        // The answer to a click doesn't wait.
        shown.real_us = if has_acted { READING_US } else { shown.real_us + real_us };
        phase.search(names, should_stop);
        if shown.said != phase.said {
            let is_brief = phase.length_us() < BRIEF_US && now.since(shown.true_at) < MAX_STALE_US;
            if (shown.real_us < READING_US || is_brief) && !shown.is_outdated(player) {
                return (if shown.real_us >= READING_US && phase.has_end { BRIEF_SPEED } else { SLOWEST }, None);
            }
            *shown = Shown { said: phase.said.clone(), real_us: 0, true_at: now };
        }
        shown.true_at = now;
        let length_us = phase.length_us();
        if length_us < READING_US && (shown.real_us < READING_US || phase.has_end) {
            // A search is usually over within a few frames.
            let is_known = phase.has_end || now >= phase.until;
            let least = if shown.real_us < READING_US { SLOWEST } else { BRIEF_SPEED };
            (if is_known { speed_permille(length_us, READING_US).max(least) } else { NORMAL }, None)
        } else if shown.real_us >= READING_US && phase.has_end && now < phase.until && hurried_us(length_us) < length_us
        {
            (speed_permille(length_us, hurried_us(length_us) - READING_US), Some(phase.until))
        } else {
            (NORMAL, None)
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset, read};

    use super::*;

    const FRAME_US: Micros = 16_000;

    /// Plays up to a time, and returns each frame's caption and speed.
    fn watch(player: &mut Player, until_s: u64) -> Vec<(String, u32)> {
        let (mut auto, mut frames, end) = (AutoSpeed::default(), Vec::new(), SimTime::from_us(until_s * 1_000_000));
        let names = Names::of(player.world().config());
        player.seek(SimTime::from_us(3_000_000));
        while player.now() < end {
            let mut budget = 0..20;
            let (speed, limit) = auto.next_frame(player, &names, FRAME_US, &mut || budget.next().is_none());
            frames.push((auto.narration().unwrap().caption.text(Lang::En, &names), speed));
            player.play(
                player.now().after(FRAME_US * u64::from(speed) / 1_000).min(limit.unwrap_or(end)).min(end),
                || false,
            );
        }
        frames
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn every_caption_stays_for_two_seconds_and_the_trace_is_the_same() {
        for name in ["crash", "leader-crash", "redis-sentinel", "retry-storm", "pool-crash"] {
            let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
            let mut plain = player.clone();
            let frames = watch(&mut player, 30);
            let shown: Vec<_> = frames.chunk_by(|a, b| a.0 == b.0).map(|same| same.len() as u64 * FRAME_US).collect();
            assert!(shown.len() > 2 && shown[..shown.len() - 1].iter().all(|us| *us >= 2_000_000), "{name}: {shown:?}");
            assert!(shown.iter().sum::<u64>() < 50_000_000, "{name}: {shown:?}");
            plain.seek(player.now());
            assert_eq!(plain.hash(), player.hash());
        }
    }

    #[test]
    fn a_caption_gives_way_early_to_a_change_of_role() {
        let frames = watch(&mut Player::new(parse(preset("split-brain").unwrap().json).unwrap()), 30);
        let shown: Vec<_> = frames.chunk_by(|a, b| a.0 == b.0).collect();
        let brief = shown[..shown.len() - 1].iter().filter(|same| (same.len() as u64) * FRAME_US < 2_000_000);
        let misrouted = "Clients 2 still sends requests to B, but it is not the master. The service is up.";
        assert_eq!(brief.map(|same| same[0].0.as_str()).collect::<Vec<_>>(), [misrouted]);
    }

    #[test]
    fn a_healthy_system_and_one_that_stays_down_run_at_normal_speed() {
        for yaml in ["database: 3", "events: [1s: kill A B C]"] {
            let frames = watch(&mut Player::new(read(yaml).unwrap()), 30);
            assert!(frames.iter().all(|(_, speed)| *speed == NORMAL), "{yaml}");
        }
    }

    #[test]
    fn the_wait_for_a_lease_is_fast_forwarded() {
        let frames = watch(&mut Player::new(read("database: patroni\nevents: [11s: kill master]").unwrap()), 45);
        let fast: Vec<_> = frames.iter().filter(|(_, speed)| *speed > NORMAL).collect();
        assert!(fast.iter().all(|(caption, _)| caption.ends_with("No request succeeds.")), "{fast:?}");
        assert!(fast.iter().map(|(_, speed)| u64::from(*speed) * FRAME_US / 1_000).sum::<u64>() > 15_000_000);
    }
}
