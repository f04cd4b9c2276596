//! What a player did, and the file or link in which they hand it in. It has no score: that is computed by replaying it.

use ha_lab_engine::lesson::Student;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::file::Error;
use crate::{Debrief, Order, Shift, Ticket};

const FORMAT: u64 = 1;
/// The field that marks a hand-in, and holds its format.
const MARK: &str = "drill_hand_in";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnosis {
    /// The name of a kind.
    pub cause: String,
    /// A machine, a zone, or `clients`.
    pub place: String,
}

/// A player's decisions so far. Its times are seconds since the alert.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    pub ticket: Ticket,
    pub orders: Vec<(u32, Order)>,
    pub elapsed_s: u32,
    pub hints: usize,
    pub diagnosis: Option<Diagnosis>,
    pub prevention: Option<String>,
}

impl Attempt {
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("an attempt has only string keys")
    }

    pub fn from_json(json: &str) -> Option<Self> {
        // Going through `Value` shares the code with hand-ins, which keeps the page small.
        Self::deserialize(&serde_json::from_str::<Value>(json).ok()?).ok()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandIn {
    #[serde(rename = "drill_hand_in")]
    format: u64,
    pub student: Student,
    pub attempt: Attempt,
    /// The [hash](Debrief::trace) of the runs that the student saw.
    pub trace: String,
}

impl HandIn {
    pub fn new(student: Student, debrief: &Debrief) -> Self {
        Self { format: FORMAT, student, attempt: debrief.attempt.clone(), trace: debrief.trace() }
    }

    /// Reads a hand-in. Returns `None` if the document isn't meant as one.
    pub fn from_value(document: &Value) -> Option<Result<Self, Error>> {
        if document.get(MARK)?.as_u64().is_some_and(|format| format > FORMAT) {
            return Some(Err(error!(0, "This hand-in was made by a newer release.", "这份作业由更新的版本生成。")));
        }
        let hand_in = Self::deserialize(document).ok().filter(|hand_in| hand_in.format == FORMAT).ok_or_else(damaged);
        Some(hand_in.map(|it| Self { student: Student::new(&it.student.name, &it.student.number), ..it }))
    }

    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a hand-in has only string keys")
    }

    /// Returns a file name such as `2021007-Ada-drill-4821.json`.
    pub fn file_name(&self) -> String {
        let name = format!("{} {} drill {}", self.student.number, self.student.name, self.attempt.ticket.number);
        let words: Vec<&str> = name.split(|ch: char| !ch.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
        format!("{}.json", words.join("-"))
    }

    /// Replays the attempt, and returns a warning too if that doesn't give the runs that the student saw.
    pub fn grade(&self) -> Result<(Debrief, Option<Error>), Error> {
        let debrief = Shift::resume(&self.attempt)?.finish(self.attempt.prevention.as_deref());
        let warning = (debrief.trace() != self.trace).then(|| {
            error!(
                0,
                "The actions no longer replay to the same trace. The hand-in was edited, or made with another release. \
                 The score is that of the replay.",
                "回放这些操作得到的轨迹与作业中记录的不同。作业被修改过，或由其他版本生成。得分按回放结果计算。"
            )
        });
        Ok((debrief, warning))
    }

    /// Replays the attempt. Fails unless that gives the runs that the student saw.
    pub fn replay(&self) -> Result<Debrief, Error> {
        let (debrief, warning) = self.grade()?;
        warning.map_or(Ok(debrief), Err)
    }
}

pub fn damaged() -> Error {
    error!(0, "The link or hand-in is incomplete or damaged.", "链接或作业文件不完整，或已损坏。")
}
