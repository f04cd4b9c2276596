//! Tickets: the numbers that determine a drill, and the kind of cause that they select.

use ha_lab_engine::lesson::Student;
use ha_lab_sim::{Domain, Rng};
use serde::{Deserialize, Serialize};

use crate::file::shuffle;
use crate::{Kind, catalog};

/// The generator of an address that names none.
pub const GENERATOR: u32 = 1;
/// The generator of new drills. Links and hand-ins store it, so add one whenever a number would give another drill or score.
pub const NEWEST_GENERATOR: u32 = 2;
pub const LEVELS: [u8; 3] = [1, 2, 3];

/// Everything that determines a drill.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    pub generator: u32,
    pub number: u32,
    pub level: u8,
    /// The file of a teacher's own kind, in place of the built-in ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
}

impl Ticket {
    pub fn new(number: u32, level: u8) -> Self {
        Self { generator: GENERATOR, number, level, kind: None }
    }

    /// Returns a ticket of the newest generator.
    pub fn newest(number: u32, level: u8) -> Self {
        Self { generator: NEWEST_GENERATOR, ..Self::new(number, level) }
    }

    /// Returns the guided first drill, whose instructions assume a gray failure.
    pub fn guided() -> Self {
        Self::new(1, 1)
    }

    /// Returns a student's drill in the assignment that has this ticket's number.
    #[must_use]
    pub fn for_student(&self, student: &Student) -> Self {
        let mix = |state, byte: u8| Rng::keyed(state, Domain::Schedule, byte.into(), 0).word();
        let state = student.number.bytes().fold(self.number.into(), mix);
        Self { number: 100_000 + (state % 900_000) as u32, ..self.clone() }
    }

    /// Like [`for_student`](Self::for_student), but every student gets this ticket's cause.
    #[must_use]
    pub fn for_student_with_same_cause(&self, student: &Student) -> Self {
        let (own, cause) = (self.for_student(student), self.built_in_kind());
        own.next_with(&|kind| cause.is_some_and(|cause| cause.name == kind.name)).unwrap_or(own)
    }

    /// Returns the first ticket from this one on whose kind is wanted.
    pub fn next_with(&self, is_wanted: &dyn Fn(&Kind) -> bool) -> Option<Self> {
        // Two rounds' worth of numbers contain a whole round.
        let ahead = 0..2 * self.built_in_kinds().len() as u32;
        let mut tickets = ahead.map(|ahead| Self { number: self.number.wrapping_add(ahead), ..self.clone() });
        tickets.find(|ticket| ticket.built_in_kind().is_some_and(is_wanted))
    }

    /// Returns the built-in kinds of its generator and level.
    pub fn built_in_kinds(&self) -> Vec<&'static Kind> {
        catalog::kinds(self.generator).iter().filter(|kind| kind.levels.contains(&self.level)).collect()
    }

    /// Returns its kind, unless that is a teacher's own.
    ///
    /// The numbers from 1 on go through all kinds in rounds. Each half of a round is shuffled on its own, so a kind can't
    /// end one round and start the next: at least half of the kinds come before it repeats.
    pub fn built_in_kind(&self) -> Option<&'static Kind> {
        let (kinds, position) = (self.built_in_kinds(), self.number.wrapping_sub(1) as usize);
        let round = position.checked_div(kinds.len()).filter(|_| self.kind.is_none())?;
        let rng = &mut Rng::keyed(round as u64, Domain::Schedule, self.level.into(), self.generator.into());
        let halves = [0, 1].map(|first| {
            let mut half: Vec<usize> = (first..kinds.len()).step_by(2).collect();
            shuffle(&mut half, rng);
            half
        });
        Some(kinds[halves.concat()[position % kinds.len()]])
    }

    /// Returns the built-in kinds that a player can name as the cause.
    pub(crate) fn possible_answers(&self) -> Vec<&'static Kind> {
        // Otherwise, a cause that occurs only at other levels could be ruled out without looking.
        if self.generator == 1 && self.level > 1 { catalog::kinds(1).iter().collect() } else { self.built_in_kinds() }
    }

    /// Whether needless actions and an unsafe end state cost points.
    pub fn scores_safety(&self) -> bool {
        self.generator > 1
    }
}
