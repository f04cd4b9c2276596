//! What the window in the hall and the lecturer's tell each other.
//!
//! Each runs the engine itself, so they tell only what is done, and where: the rest follows. Every second they say where they
//! stand. If they stand still and the traces differ, the lecturer's window sends the whole moment.
//!
//! What always holds: whatever cannot be read is passed over; a difference is seen twice before anything is done about it, for
//! a message may be under way.

use ha_lab_engine::scenario::{Action, read_back};
use ha_lab_sim::SimTime;
use serde::{Deserialize, Serialize};

use super::{Move, Progress};

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SyncMessage {
    /// A window was opened, or loaded again, and wants to know.
    Hello,
    /// Everything.
    Whole(Box<SyncState>),
    /// Something was done.
    Did {
        /// Where the playhead was.
        from: Position,
        /// What it was.
        operation: Operation,
        /// How it plays since.
        speed: Speed,
        /// How far the lesson is.
        progress: Progress,
    },
    /// The state of things, every second.
    Beat(Heartbeat),
    /// The lesson is over, and the hall has its page back.
    Bye,
}

/// A place in a run: a time, and how many events lie before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The time, in microseconds.
    pub at_us: u64,
    /// Events before it.
    pub events: u64,
}

/// Whether and how fast it plays.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Speed {
    /// It plays.
    pub playing: bool,
    /// Thousandths of real time.
    pub permille: u32,
    /// It goes slowly when something happens.
    pub slow_at_faults: bool,
}

/// Everything that a window needs to show the same.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncState {
    /// The moment, as text.
    pub moment: String,
    /// How it plays.
    pub speed: Speed,
    /// The lesson as a document, with its name if it is a ready one.
    pub lesson: Option<(String, Option<String>)>,
    /// How far it is.
    pub progress: Progress,
}

/// What can be done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// The playhead went there, or stayed there.
    Go(u64),
    /// A step.
    Step {
        /// To a turn of the story, not only to the next event.
        story: bool,
        /// On, not back.
        forward: bool,
    },
    /// Done to the system.
    Act(Vec<Action>),
    /// Taken back.
    Undo,
    /// Done again.
    Redo,
    /// From the beginning, with this seed.
    Restart(u64),
    /// To a step of the lesson.
    Lesson(Move),
}

/// Where a window stands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    /// Its playhead, in microseconds.
    pub at_us: u64,
    /// The hash of its trace up to there, in hexadecimal: no number of JavaScript is as long.
    pub hash: String,
    /// How much had been done by hand up to there.
    pub actions: usize,
    /// How it plays.
    pub speed: Speed,
    /// The step of its lesson.
    pub step: usize,
    /// It plays to a moment that was asked for, and cannot be compared.
    pub is_on_its_way: bool,
}

impl SyncMessage {
    /// As text.
    pub fn to_text(&self) -> String {
        serde_json::to_string(self).expect("a message has names for its fields only")
    }

    /// From text; none if it is no message of this lab.
    pub fn from_text(text: &str) -> Option<Self> {
        read_back(text).ok()
    }
}

/// What the lecturer's window does about a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Correction {
    /// The playheads have drifted apart: the hall goes to this one.
    Go(SimTime),
    /// They show different things: the hall gets the whole moment.
    Whole,
}

/// Real time by which two playheads may differ while they move, in milliseconds: nobody sees it from one screen to another.
const DRIFT_MS: u64 = 400;
/// Differences in a row before anything is done.
const PATIENCE: u8 = 2;

/// Compares the two windows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SyncMonitor {
    differences: u8,
}

impl SyncMonitor {
    /// What to do, now that the hall says where it stands.
    pub fn compare(&mut self, here: &Heartbeat, hall: &Heartbeat) -> Option<Correction> {
        if here.is_on_its_way || hall.is_on_its_way {
            return None;
        }
        let is_same = here.step == hall.step && here.speed == hall.speed && here.actions == hall.actions;
        let remedy = if is_same && here.speed.playing {
            let drift = here.at_us.abs_diff(hall.at_us);
            (drift > DRIFT_MS * u64::from(here.speed.permille)).then(|| Correction::Go(SimTime::from_us(here.at_us)))
        } else {
            let stands_alike = is_same && here.at_us == hall.at_us && here.hash == hall.hash;
            (!stands_alike).then_some(Correction::Whole)
        };
        self.differences = if remedy.is_some() { self.differences + 1 } else { 0 };
        let is_time = self.differences >= PATIENCE;
        self.differences %= PATIENCE;
        remedy.filter(|_| is_time)
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::Target;

    use super::*;

    const STILL: Speed = Speed { playing: false, permille: 1_000, slow_at_faults: false };

    fn beat(at_us: u64, hash: &str) -> Heartbeat {
        Heartbeat { at_us, hash: hash.to_owned(), actions: 0, speed: STILL, step: 0, is_on_its_way: false }
    }

    #[test]
    fn what_is_said_is_what_is_heard() {
        let from = Position { at_us: 9_000_001, events: 77 };
        let operations = [
            Operation::Act(vec![Action::MachineCrash { on: Target::Master }, Action::Freeze { on: Target::Node(1) }]),
            Operation::Step { story: true, forward: false },
            Operation::Restart(u64::MAX),
            Operation::Lesson(Move::Play(3)),
        ];
        for operation in operations {
            let mut progress = Progress::default();
            progress.answers.insert(2, super::super::Answers::new(4));
            let said = SyncMessage::Did { from, operation, speed: STILL, progress };
            assert_eq!(SyncMessage::from_text(&said.to_text()), Some(said));
        }
        for noise in ["", "null", "{}", r#"{"Did": 1}"#, r#"{"Beat": {"at_us": -1}}"#] {
            assert_eq!(SyncMessage::from_text(noise), None, "{noise}");
        }
    }

    #[test]
    fn two_windows_that_stand_still_must_have_the_same_trace() {
        let mut watch = SyncMonitor::default();
        assert_eq!(watch.compare(&beat(5, "a"), &beat(5, "a")), None);
        assert_eq!(watch.compare(&beat(5, "a"), &beat(5, "b")), None, "a message may be under way");
        assert_eq!(watch.compare(&beat(5, "a"), &beat(5, "a")), None, "it was");
        assert_eq!(watch.compare(&beat(5, "a"), &beat(5, "b")), None);
        assert_eq!(watch.compare(&beat(5, "a"), &beat(5, "b")), Some(Correction::Whole));
        assert_eq!(watch.compare(&beat(5, "a"), &beat(5, "b")), None, "it takes a while to arrive");
    }

    #[test]
    fn playheads_that_move_may_differ_a_little() {
        let mut watch = SyncMonitor::default();
        let playing = |at_us| {
            let speed = Speed { playing: true, permille: 500, slow_at_faults: false };
            Heartbeat { speed, ..beat(at_us, "never compared") }
        };
        for _ in 0..3 {
            assert_eq!(watch.compare(&playing(1_000_000), &playing(1_150_000)), None);
        }
        watch.compare(&playing(1_000_000), &playing(1_250_000));
        let there = Some(Correction::Go(SimTime::from_us(2_000_000)));
        assert_eq!(watch.compare(&playing(2_000_000), &playing(2_250_000)), there);
    }

    #[test]
    fn who_is_on_the_way_is_not_compared() {
        let hall = Heartbeat { is_on_its_way: true, ..beat(1, "b") };
        let mut watch = SyncMonitor::default();
        assert!((0..5).all(|_| watch.compare(&beat(5, "a"), &hall).is_none()));
    }
}
