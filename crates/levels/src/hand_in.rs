//! A student's program as a file or a link.
//!
//! It is a snapshot with the additional field `code_hand_in`, so everything that opens a snapshot opens it too. It holds no verdict.

use ha_lab_engine::lesson::Student;
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Text, read_back, to_value};
use ha_lab_engine::snapshot::{Snapshot, SnapshotError, ViewState, pack};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{Level, Progress, system};

const FORMAT: u64 = 1;
const FIELD: &str = "code_hand_in";

/// What a hand-in has besides its program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandIn {
    format: u64,
    pub student: Student,
    /// The levels whose solution the student has revealed, according to their browser.
    pub revealed: Vec<Level>,
}

impl HandIn {
    pub fn new(student: Student, progress: &Progress) -> Self {
        Self { format: FORMAT, student, revealed: progress.revealed.clone() }
    }

    /// Reads the hand-in in a snapshot's JSON. Returns `None` if the snapshot isn't one.
    pub fn from_value(document: &Value) -> Result<Option<Self>, SnapshotError> {
        let Some(header) = document.get(FIELD) else { return Ok(None) };
        if let Some(newer) = header["format"].as_u64().filter(|format| *format > FORMAT) {
            return Err(SnapshotError::Newer(newer));
        }
        let read = Self::deserialize(header).map_err(|_| SnapshotError::Damaged)?;
        Ok(Some(Self { student: Student::new(&read.student.name, &read.student.number), ..read }))
    }

    pub fn to_json(&self, source: &str) -> String {
        let (mut scenario, name) = (system(source), &self.student.name);
        scenario.title = Text { en: format!("Program of {name}"), zh: format!("{name} 的程序") };
        let snapshot = Snapshot { session: Session::of(scenario), hash: None, shown: ViewState::default() };
        let mut document: Value = read_back(&snapshot.to_text()).expect("a snapshot is valid JSON");
        document[FIELD] = to_value(self);
        document.to_string()
    }

    /// Returns the part of the link that follows `#m=`.
    pub fn to_link(&self, source: &str) -> String {
        pack(&self.to_json(source))
    }

    pub fn file_name(&self) -> String {
        self.student.file_name("code")
    }
}
