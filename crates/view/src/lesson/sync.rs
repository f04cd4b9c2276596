//! The protocol that keeps the presenter window and the audience window in sync.
//!
//! Each window runs its own deterministic engine, so they exchange only operations and their positions. They also send
//! a heartbeat every second. If they are paused and their traces differ, the presenter window sends its full state.
//!
//! Invalid messages are ignored. A mismatch is corrected only after it is seen twice in a row, because a message may
//! still be in flight.

use ha_lab_engine::scenario::{Action, read_back};
use ha_lab_sim::SimTime;
use serde::{Deserialize, Serialize};

use super::{Mirror, Move, Progress, Projection};

/// A message between the two windows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SyncMessage {
    /// A window was opened or reloaded, and requests the full state.
    Hello,
    /// The full state.
    Whole(Box<SyncState>),
    /// The user performed an operation.
    Did {
        /// The playhead before the operation.
        from: Position,
        /// The operation.
        operation: Operation,
        /// The playback speed after the operation.
        speed: Speed,
        /// The lesson progress after the operation.
        progress: Progress,
    },
    /// The heartbeat, sent every second.
    Beat(Heartbeat),
    /// The presentation has ended, and the audience window returns to the normal page.
    Bye,
    /// What the presenter has opened.
    Project(Projection),
    /// A copy of the dialog, card or page that the presenter has open, or `None` once it is closed.
    Mirror(Option<Mirror>),
    /// Blanks the audience window, or shows it again.
    Blank(bool),
}

/// A position in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The time, in microseconds.
    pub at_us: u64,
    /// The number of events before this position.
    pub events: u64,
}

/// The playback state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Speed {
    /// Whether the run is playing.
    pub playing: bool,
    /// The speed, in thousandths of real time, or 0 for Auto.
    pub permille: u32,
    /// Whether playback slows down at faults.
    pub slow_at_faults: bool,
}

/// Everything that a window needs to show the same as the other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncState {
    /// The serialized snapshot.
    #[serde(rename = "moment")]
    pub snapshot: String,
    /// The playback state.
    pub speed: Speed,
    /// The serialized lesson, and its name if it is built in.
    pub lesson: Option<(String, Option<String>)>,
    /// The lesson progress.
    pub progress: Progress,
    /// The serialized scenario of a comparison's second run.
    #[serde(default)]
    pub beside: Option<String>,
    /// The actions that apply only to the second run, with their times in microseconds.
    #[serde(default)]
    pub beside_actions: Vec<(u64, Action)>,
}

/// A user operation that the other window repeats.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// Seeks to a time in microseconds, which may be the current one.
    Go(u64),
    /// Steps through the events.
    Step {
        /// Whether to step to a key event instead of any event.
        story: bool,
        /// Whether to step forward.
        forward: bool,
    },
    /// Applies actions to the system.
    Act(Vec<Action>),
    /// Undoes the last action.
    Undo,
    /// Redoes the last undone action.
    Redo,
    /// Restarts the run with this seed.
    Restart(u64),
    /// Moves to a lesson step.
    Lesson(Move),
}

/// A window's periodic status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    /// The playhead, in microseconds.
    pub at_us: u64,
    /// The trace hash at the playhead, in hexadecimal because it doesn't fit a JavaScript number.
    pub hash: String,
    /// The number of user actions up to the playhead.
    pub actions: usize,
    /// The playback state.
    pub speed: Speed,
    /// The current lesson step.
    pub step: usize,
    /// Whether the window is still seeking, and so can't be compared.
    pub is_on_its_way: bool,
}

impl SyncMessage {
    /// Serializes the message.
    pub fn to_text(&self) -> String {
        serde_json::to_string(self).expect("messages are serializable")
    }

    /// Parses a message. Returns `None` if it is invalid.
    pub fn from_text(text: &str) -> Option<Self> {
        read_back(text).ok()
    }
}

/// How the presenter window corrects a mismatch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Correction {
    /// The playheads have drifted apart, so the audience window seeks to this time.
    Go(SimTime),
    /// The states differ, so the audience window gets the full state.
    Whole,
}

/// The allowed drift between two moving playheads, in real time. It is too small to notice across two screens.
const MAX_DRIFT_MS: u64 = 400;
/// The number of consecutive mismatches that triggers a correction.
const MISMATCH_LIMIT: u8 = 2;

/// Detects when the two windows are out of sync.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SyncMonitor {
    mismatches: u8,
}

impl SyncMonitor {
    /// Compares the heartbeats of both windows, and returns a correction if one is due.
    pub fn compare(&mut self, presenter: &Heartbeat, audience: &Heartbeat) -> Option<Correction> {
        if presenter.is_on_its_way || audience.is_on_its_way {
            return None;
        }
        let is_same = presenter.step == audience.step
            && presenter.speed == audience.speed
            && presenter.actions == audience.actions;
        let correction = if is_same && presenter.speed.playing {
            let drift = presenter.at_us.abs_diff(audience.at_us);
            (drift > MAX_DRIFT_MS * u64::from(presenter.speed.permille))
                .then(|| Correction::Go(SimTime::from_us(presenter.at_us)))
        } else {
            let is_in_sync = is_same && presenter.at_us == audience.at_us && presenter.hash == audience.hash;
            (!is_in_sync).then_some(Correction::Whole)
        };
        self.mismatches = if correction.is_some() { self.mismatches + 1 } else { 0 };
        let is_due = self.mismatches >= MISMATCH_LIMIT;
        self.mismatches %= MISMATCH_LIMIT;
        correction.filter(|_| is_due)
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::Target;

    use super::*;

    const PAUSED: Speed = Speed { playing: false, permille: 1_000, slow_at_faults: false };

    fn heartbeat(at_us: u64, hash: &str) -> Heartbeat {
        Heartbeat { at_us, hash: hash.to_owned(), actions: 0, speed: PAUSED, step: 0, is_on_its_way: false }
    }

    #[test]
    fn messages_round_trip_and_invalid_ones_are_ignored() {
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
            let message = SyncMessage::Did { from, operation, speed: PAUSED, progress };
            assert_eq!(SyncMessage::from_text(&message.to_text()), Some(message));
        }
        for noise in ["", "null", "{}", r#"{"Did": 1}"#, r#"{"Beat": {"at_us": -1}}"#] {
            assert_eq!(SyncMessage::from_text(noise), None, "{noise}");
        }
    }

    #[test]
    fn paused_windows_must_have_the_same_trace() {
        let mut monitor = SyncMonitor::default();
        assert_eq!(monitor.compare(&heartbeat(5, "a"), &heartbeat(5, "a")), None);
        assert_eq!(monitor.compare(&heartbeat(5, "a"), &heartbeat(5, "b")), None, "a message may be in flight");
        assert_eq!(monitor.compare(&heartbeat(5, "a"), &heartbeat(5, "a")), None, "the message has arrived");
        assert_eq!(monitor.compare(&heartbeat(5, "a"), &heartbeat(5, "b")), None);
        assert_eq!(monitor.compare(&heartbeat(5, "a"), &heartbeat(5, "b")), Some(Correction::Whole));
        assert_eq!(monitor.compare(&heartbeat(5, "a"), &heartbeat(5, "b")), None, "the correction is in flight");
    }

    #[test]
    fn moving_playheads_may_drift_a_little() {
        let mut monitor = SyncMonitor::default();
        let playing = |at_us| {
            let speed = Speed { playing: true, permille: 500, slow_at_faults: false };
            Heartbeat { speed, ..heartbeat(at_us, "never compared") }
        };
        for _ in 0..3 {
            assert_eq!(monitor.compare(&playing(1_000_000), &playing(1_150_000)), None);
        }
        monitor.compare(&playing(1_000_000), &playing(1_250_000));
        let seek = Some(Correction::Go(SimTime::from_us(2_000_000)));
        assert_eq!(monitor.compare(&playing(2_000_000), &playing(2_250_000)), seek);
    }

    #[test]
    fn a_seeking_window_is_not_compared() {
        let audience = Heartbeat { is_on_its_way: true, ..heartbeat(1, "b") };
        let mut monitor = SyncMonitor::default();
        assert!((0..5).all(|_| monitor.compare(&heartbeat(5, "a"), &audience).is_none()));
    }
}
