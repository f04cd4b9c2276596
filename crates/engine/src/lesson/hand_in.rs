//! Hand-ins: a student's solution to a challenge, as a file or a link.
//!
//! A hand-in is a snapshot with the additional field `hand_in`, so everything that opens a snapshot opens it too. It holds no
//! verdict, because a student could edit it.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Lesson, Step, Student, limits};
use crate::player::Session;
use crate::scenario::{Text, to_text, to_value};
use crate::snapshot::{Snapshot, SnapshotError, ViewState, pack};

/// The format version that is written.
const FORMAT: u64 = 1;

/// A solution, with its author and its task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandIn {
    /// Who hands it in.
    pub student: Student,
    /// The challenge that it was made for.
    pub task: TaskName,
    /// The variant that the student worked on, or `None` for the original. Grading uses the student number instead.
    pub variant: Option<usize>,
    /// The student's system.
    pub snapshot: Snapshot,
}

/// The name of a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskName {
    /// The name of the lesson, if it is built in.
    pub lesson: Option<String>,
    /// The challenge's number in its lesson, counted from 1.
    pub challenge: usize,
    /// The first line of the challenge's text.
    pub title: Text,
}

/// The field `hand_in`.
#[derive(Serialize, Deserialize)]
struct Header {
    format: u64,
    student: Student,
    task: TaskName,
    variant: Option<usize>,
}

impl Lesson {
    /// Returns the index and the name of each step that has a challenge. `lesson` is the name of a built-in lesson.
    pub fn challenges<'a>(&'a self, lesson: Option<&'a str>) -> impl Iterator<Item = (usize, TaskName)> + 'a {
        let steps = self.steps.iter().enumerate().filter(|(_, step)| step.challenge.is_some());
        steps.zip(1..).map(move |((index, step), challenge)| {
            (index, TaskName { lesson: lesson.map(str::to_owned), challenge, title: title(step) })
        })
    }
}

fn title(step: &Step) -> Text {
    let first_line = |text: &str| printable(text.lines().next().unwrap_or_default().trim_start_matches('#').trim());
    Text { en: first_line(&step.text.en), zh: first_line(&step.text.zh) }
}

fn printable(title: &str) -> String {
    title.chars().filter(|ch| !ch.is_control()).take(limits::TITLE).collect()
}

impl HandIn {
    /// Creates the hand-in of a student's run.
    pub fn new(student: Student, task: TaskName, variant: Option<usize>, session: Session) -> Self {
        Self { student, task, variant, snapshot: Snapshot { session, hash: None, shown: ViewState::default() } }
    }

    /// Reads the hand-in in a snapshot's JSON. Returns `None` if the snapshot isn't one.
    ///
    /// # Errors
    ///
    /// Fails if the hand-in is damaged or from a newer release.
    pub fn from_value(document: &Value) -> Result<Option<Self>, SnapshotError> {
        let Some(header) = document.get("hand_in") else { return Ok(None) };
        match header["format"].as_u64() {
            Some(FORMAT) => {}
            Some(newer) if newer > FORMAT => return Err(SnapshotError::Newer(newer)),
            _ => return Err(SnapshotError::Damaged),
        }
        let Header { student, mut task, variant, .. } =
            Header::deserialize(header).map_err(|_| SnapshotError::Damaged)?;
        task.title = Text { en: printable(&task.title.en), zh: printable(&task.title.zh) };
        let student = Student::new(&student.name, &student.number);
        Ok(Some(Self { student, task, variant, snapshot: Snapshot::from_value(document)? }))
    }

    /// Returns the contents of the file.
    pub fn to_json(&self) -> String {
        to_text(&self.to_value()) + "\n"
    }

    /// Returns the part of the link that follows `#m=`.
    pub fn to_link(&self) -> String {
        pack(&self.to_value().to_string())
    }

    fn to_value(&self) -> Value {
        let mut document: Value = serde_json::from_str(&self.snapshot.to_text()).expect("a snapshot is valid JSON");
        let (student, task) = (self.student.clone(), self.task.clone());
        document["hand_in"] = to_value(&Header { format: FORMAT, student, task, variant: self.variant });
        document
    }

    /// Returns a file name such as `2021007-Ada-Lovelace-challenge-5.json`.
    pub fn file_name(&self) -> String {
        self.student.file_name(&format!("challenge {}", self.task.challenge))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::snapshot::unpack;

    fn hand_in() -> HandIn {
        let lesson = r###"{ "lesson": 1, "steps": [{ "moment": { "scenario": "crash" } },
            { "text": { "en": "## Fix it\nNow." }, "challenge": { "goal": { "outages": 0 }, "free": ["router"] } }] }"###;
        let lesson = Lesson::parse(lesson).unwrap();
        let (step, task) = lesson.challenges(None).next().unwrap();
        assert_eq!((step, task.challenge, &*task.title.en), (1, 1, "Fix it"));
        HandIn::new(Student::new("张 三/..", "００７"), task, Some(4), lesson.steps[step].snapshot.session.clone())
    }

    fn read(text: &str) -> Result<Option<HandIn>, SnapshotError> {
        HandIn::from_value(&serde_json::from_str(text).unwrap())
    }

    #[test]
    fn the_file_and_the_link_hold_the_hand_in_and_open_as_snapshots() {
        let hand_in = hand_in();
        for text in [hand_in.to_json(), unpack(&hand_in.to_link()).unwrap()] {
            assert_eq!(Snapshot::from_text(&text).as_ref(), Ok(&hand_in.snapshot));
            assert_eq!(read(&text), Ok(Some(hand_in.clone())));
        }
        assert_eq!(hand_in.file_name(), "007-张-三-challenge-1.json");
        assert_eq!(read(&hand_in.snapshot.to_text()), Ok(None));
    }

    #[test]
    fn a_later_or_damaged_format_is_refused() {
        assert_eq!(read(r#"{ "moment": 1, "at": 0, "hand_in": { "format": 2 } }"#), Err(SnapshotError::Newer(2)));
        assert_eq!(read(r#"{ "moment": 1, "at": 0, "hand_in": { "format": 1 } }"#), Err(SnapshotError::Damaged));
    }
}
