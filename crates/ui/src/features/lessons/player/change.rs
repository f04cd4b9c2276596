//! What the player reports to the other parts of `lessons`.

use ha_lab_view::lesson::{Operation, Position, Speed, SyncMessage};

use super::LessonPlayer;
use crate::core::Lab;

/// Something that the player has done.
pub enum Change {
    /// It opened a lesson.
    Opened,
    /// It went to a step, or back to the start of the current one.
    Moved,
    /// It performed an operation, which another window can repeat from this message.
    Performed(Box<SyncMessage>),
    /// It changed the lesson or the run in a way that no operation describes.
    Replaced,
}

impl LessonPlayer {
    /// Returns the changes since the last call.
    pub fn take_changes(&mut self) -> Vec<Change> {
        std::mem::take(&mut self.changes)
    }

    /// Returns the message for an operation that this window has just performed.
    pub fn operation_message(&self, lab: &Lab, from: Position, operation: Operation) -> SyncMessage {
        SyncMessage::Did { from, operation, speed: speed(lab), progress: self.progress() }
    }

    pub(super) fn report_operation(&mut self, lab: &Lab, from: Position, operation: Operation) {
        self.changes.push(Change::Performed(Box::new(self.operation_message(lab, from, operation))));
    }
}

/// Returns the position of the playhead.
pub fn position(lab: &Lab) -> Position {
    Position { at_us: lab.player().now().us(), events: lab.player().world().events() }
}

/// Returns whether the run is playing, and how fast.
pub fn speed(lab: &Lab) -> Speed {
    let pace = lab.pace();
    Speed {
        playing: pace.playing,
        permille: pace.auto_permille.map_or(pace.speed_permille, |_| 0),
        slow_at_faults: pace.slow_at_faults,
    }
}
