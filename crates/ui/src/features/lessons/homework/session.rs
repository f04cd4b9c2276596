//! Who the student is, another student's hand-in that is open, and the session with a learning platform.

use ha_lab_engine::lesson::{HandIn, Student, TaskName};
use ha_lab_engine::scenario::read_back;
use ha_lab_engine::snapshot::unpack;
use ha_lab_view::lesson::{CHALLENGES, Scorm};

use crate::browser::{self, STUDENT_KEY, Store};
use crate::core::{Effect, request};

/// The tab storage key of the hand-in that is open.
const REVIEW_KEY: &str = "hand-in";

#[derive(Default)]
pub struct StudentSession {
    /// The name and the student number, as they are typed.
    pub name: String,
    pub number: String,
    /// The hand-in that its challenge shows instead of the reader's own attempt.
    review: Option<HandIn>,
    /// The session, if the platform has answered.
    pub scorm: Option<Scorm>,
}

impl StudentSession {
    /// Returns the student: the platform's, or else the one that was typed.
    pub fn student(&self) -> Student {
        self.scorm.as_ref().map_or_else(|| Student::new(&self.name, &self.number), |scorm| scorm.student().clone())
    }

    /// Returns the effect that stores the name and the number.
    pub fn store(&self) -> Effect {
        Effect::Store(STUDENT_KEY, serde_json::json!([1, self.name, self.number]).to_string())
    }

    /// Returns the open hand-in if it is for this challenge.
    pub fn review_of(&self, task: &TaskName) -> Option<&HandIn> {
        self.review.as_ref().filter(|hand_in| is_same_task(&hand_in.task, task))
    }

    pub fn start_review(&mut self, hand_in: HandIn) {
        Store::Tab.set(REVIEW_KEY, &hand_in.to_json());
        self.review = Some(hand_in);
    }

    pub fn end_review(&mut self) {
        self.review = None;
        Store::Tab.remove(REVIEW_KEY);
    }

    /// Returns the session if a challenge counts on the platform.
    pub fn scorm_for(&mut self, task: &TaskName) -> Option<&mut Scorm> {
        self.scorm.as_mut().filter(|_| task.lesson.as_deref() == Some(CHALLENGES))
    }

    /// Ends the session with the platform.
    pub fn leave(&mut self) {
        if let Some(scorm) = self.scorm.take() {
            scorm.finish((browser::now_ms() / 1_000.0) as u64);
        }
    }
}

/// Whether two names are of the same challenge. Its lesson may have been opened from a link one time, and from a file another.
pub fn is_same_task(one: &TaskName, other: &TaskName) -> bool {
    one.challenge == other.challenge && (one.title == other.title || one.lesson.is_some() && one.lesson == other.lesson)
}

fn read_hand_in(json: &str) -> Option<HandIn> {
    HandIn::from_value(&serde_json::from_str(json).ok()?).ok()?
}

/// Loads what the browser has stored.
pub fn load() -> StudentSession {
    let stored = Store::Local.get(STUDENT_KEY).and_then(|text| read_back::<(u32, String, String)>(&text).ok());
    let (_, name, number) = stored.filter(|(version, ..)| *version == 1).unwrap_or_default();
    StudentSession {
        name,
        number,
        review: Store::Tab.get(REVIEW_KEY).and_then(|json| read_hand_in(&json)),
        ..StudentSession::default()
    }
}

/// Returns the hand-in in the page's address, if there is one.
pub fn linked_hand_in() -> Option<HandIn> {
    read_hand_in(&unpack(&request::encoded_in_address()?).ok()?)
}
