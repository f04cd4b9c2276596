//! Homework: who the student is, opening another student's hand-in, and the session with a learning platform.

use ha_lab_engine::lesson::{HandIn, Lesson, Student, TaskName};
use ha_lab_engine::scenario::read_back;
use ha_lab_engine::snapshot::unpack;
use ha_lab_text::homework as i18n;
use ha_lab_view::lesson::{CHALLENGES, Move, Scorm, challenge_key, either, is_file_address};

use super::{Lessons, Msg, address, builtin, chapter, playback};
use crate::browser::{self, Storage};
use crate::core::{Effect, Lab, Link, request};

/// The local storage key of the name and the student number.
const STUDENT_KEY: &str = "student";
/// The tab storage key of the hand-in that is open.
const REVIEW_KEY: &str = "hand-in";

#[derive(Default)]
pub struct Homework {
    /// The name and the student number, as they are typed.
    pub name: String,
    pub number: String,
    /// The hand-in that its challenge shows instead of the reader's own attempt.
    review: Option<HandIn>,
    /// The number of the challenge at which the next lesson opens.
    pub wanted: Option<usize>,
    /// Whether the page runs as a SCORM package.
    pub is_package: bool,
    /// The session, if the platform has answered.
    pub scorm: Option<Scorm>,
}

impl Homework {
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

    pub fn end_review(&mut self) {
        self.review = None;
        Storage::Tab.remove(REVIEW_KEY);
    }

    /// Returns the session if a challenge counts on the platform.
    pub fn scorm_for(&mut self, task: &TaskName) -> Option<&mut Scorm> {
        self.scorm.as_mut().filter(|_| task.lesson.as_deref() == Some(CHALLENGES))
    }

    /// Returns the step of the challenge that a lesson is to open at, once.
    pub fn take_wanted_step(&mut self, lesson: &Lesson) -> Option<usize> {
        let number = self.wanted.take()?;
        lesson.challenges(None).find(|(_, task)| task.challenge == number).map(|(step, _)| step)
    }

    /// Ends the session with the platform.
    pub fn leave(&mut self) {
        if let Some(scorm) = self.scorm.take() {
            scorm.finish((browser::now_ms() / 1_000.0) as u64);
        }
    }
}

/// Whether two names are of the same challenge. Its lesson may have been opened from a link one time, and from a file another.
fn is_same_task(one: &TaskName, other: &TaskName) -> bool {
    one.challenge == other.challenge && (one.title == other.title || one.lesson.is_some() && one.lesson == other.lesson)
}

fn read_hand_in(json: &str) -> Option<HandIn> {
    HandIn::from_value(&serde_json::from_str(json).ok()?).ok()?
}

/// Loads what the browser has stored.
pub fn load() -> Homework {
    let stored = Storage::Local.get(STUDENT_KEY).and_then(|text| read_back::<(u32, String, String)>(&text).ok());
    let (_, name, number) = stored.filter(|(version, ..)| *version == 1).unwrap_or_default();
    Homework {
        name,
        number,
        review: Storage::Tab.get(REVIEW_KEY).and_then(|json| read_hand_in(&json)),
        ..Homework::default()
    }
}

impl Lessons {
    /// Connects to the learning platform if the page was launched as a SCORM package, and opens the challenge to resume at.
    pub(super) fn start_package(&mut self, link: &Link<Msg>) {
        let is_launch = !self.has_started && browser::query("scorm").is_some();
        let Some(chapter) = chapter::find(CHALLENGES).filter(|_| is_launch) else { return };
        let scorm = browser::scorm::find_api().and_then(|api| Scorm::start(Box::new(api), chapter.challenges.len()));
        // Students share computers, so nothing that this browser has stored counts.
        playback::clear_storage();
        self.homework.end_review();
        let solved = scorm.iter().flat_map(Scorm::solved).map(|number| chapter.challenges[number - 1]);
        self.solved =
            solved.map(|(step, [heading, _])| challenge_key(Some(CHALLENGES), step, heading).to_owned()).collect();
        let step = scorm.as_ref().map_or(0, |scorm| chapter.challenges[scorm.current() - 1].0);
        // The teachers' editor would show the solutions.
        self.is_teaching = false;
        (self.homework.is_package, self.homework.scorm) = (true, scorm);
        chapter::fetch(chapter, chapter::Start::Step(step), link);
    }

    /// Opens the hand-in in the page's address, if there is one.
    pub(super) fn read_hand_in_link(&mut self, lab: &mut Lab, link: &Link<Msg>) {
        let json = request::encoded_in_address().and_then(|encoded| unpack(&encoded).ok());
        if let Some(hand_in) = json.and_then(|json| read_hand_in(&json)).filter(|_| !lab.is_embedded()) {
            self.open_hand_in(hand_in, lab, link);
        }
    }

    /// Shows a hand-in in its challenge. If that lesson isn't at hand, the lab keeps showing the student's system.
    pub(super) fn open_hand_in(&mut self, hand_in: HandIn, lab: &mut Lab, link: &Link<Msg>) {
        let (task, student) = (hand_in.task.clone(), hand_in.student.clone());
        Storage::Tab.set(REVIEW_KEY, &hand_in.to_json());
        (self.homework.review, self.challenge) = (Some(hand_in), None);
        let mut playing =
            self.playback.iter().flat_map(|playback| playback.lesson.challenges(playback.name.as_deref()));
        let step = playing.find(|(_, other)| is_same_task(&task, other)).map(|(step, _)| step);
        drop(playing);
        if let Some(step) = step {
            return self.go_to_and_sync(lab, Move::Show(step));
        }
        self.close(lab);
        let name = task.lesson.unwrap_or_default();
        self.homework.wanted = Some(task.challenge);
        match (builtin::find(&name), chapter::find(&name)) {
            (Some(lesson), _) => self.open(lab, lesson, Some(name), 0),
            (None, Some(chapter)) => chapter::fetch(chapter, chapter::Start::Step(0), link),
            (None, None) if is_file_address(&name) => address::fetch(name, address::Start::Step(0), link),
            (None, None) => {
                self.homework.wanted = None;
                let task = i18n::task(lab.lang(), task.challenge, either(lab.lang(), &task.title));
                self.notify(i18n::hand_in_of(lab.lang(), &student, &task));
            }
        }
    }
}
