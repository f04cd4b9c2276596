//! Homework: solving a lesson's challenges, handing them in, reviewing a hand-in, and reporting to a learning platform.

mod challenge;
mod challenge_view;
pub mod hand_in;
mod session;

use ha_lab_engine::lesson::{HandIn, TaskName};
use ha_lab_text::lesson::homework as i18n;
use ha_lab_view::lesson::{CHALLENGES, Move, Scorm, challenge_key, either};

#[cfg(test)]
pub use self::challenge::ChallengeMsg;
pub use self::challenge::{follow_step, on_event};
pub use self::challenge_view::for_card;
pub use self::session::linked_hand_in;
use self::session::{StudentSession, is_same_task};
use super::player::{self, Change, LessonPlayer, chapter};
use crate::browser;
use crate::browser::pool::PoolMessage;
use crate::core::{Effect, Lab, Link};

/// The student, and the challenge that they are working on.
#[derive(Default)]
pub struct Homework {
    session: StudentSession,
    challenge: Option<challenge::OpenChallenge>,
}

#[derive(Clone)]
pub enum Msg {
    Challenge(challenge::ChallengeMsg),
    /// A message from a worker that is grading.
    Worker(PoolMessage),
}

impl Homework {
    /// Returns the homework with what the browser has stored.
    pub fn load() -> Self {
        Self { session: session::load(), challenge: None }
    }

    pub fn update(
        &mut self,
        msg: Msg,
        player: &mut LessonPlayer,
        lab: &mut Lab,
        link: &Link<Msg>,
        effects: &mut Vec<Effect>,
    ) {
        match msg {
            Msg::Challenge(msg) => challenge::update(self, msg, player, lab, link, effects),
            Msg::Worker(message) => challenge::on_worker_message(self, player, lab, message),
        }
    }

    /// Closes the challenge when the player moves. [`follow_step`] then opens the step's own.
    pub fn on_change(&mut self, change: &Change) {
        if matches!(change, Change::Moved) {
            self.challenge = None;
        }
    }

    /// Connects to the learning platform if the page was launched as a SCORM package, and opens the challenge to resume at.
    pub fn start_package(&mut self, player: &mut LessonPlayer, link: &Link<player::Msg>) {
        let Some(chapter) = chapter::find(CHALLENGES).filter(|_| browser::query("scorm").is_some()) else { return };
        let scorm = browser::scorm::find_api().and_then(|api| Scorm::start(Box::new(api), chapter.challenges.len()));
        // Students share computers, so nothing that this browser has stored counts.
        self.session.end_review();
        let solved = scorm.iter().flat_map(Scorm::solved).map(|number| chapter.challenges[number - 1]);
        let solved =
            solved.map(|(step, [heading, _])| challenge_key(Some(CHALLENGES), step, heading).to_owned()).collect();
        let step = scorm.as_ref().map_or(0, |scorm| chapter.challenges[scorm.current() - 1].0);
        self.session.scorm = scorm;
        player.start_package(chapter, step, solved, link);
    }

    /// Shows a hand-in in place of the reader's own attempt, whenever its challenge is open.
    pub fn start_review(&mut self, hand_in: HandIn) {
        self.session.start_review(hand_in);
        self.challenge = None;
    }
}

/// Goes to a challenge in the lesson that is playing. Returns false if that lesson doesn't have it.
pub fn go_to_task(task: &TaskName, player: &mut LessonPlayer, lab: &mut Lab) -> bool {
    let step = player.playback().and_then(|playback| {
        let mut tasks = playback.lesson.challenges(playback.name.as_deref());
        tasks.find(|(_, other)| is_same_task(task, other)).map(|(step, _)| step)
    });
    if let Some(step) = step {
        player.go_to_and_sync(lab, Move::Show(step));
    }
    step.is_some()
}

/// Opens a hand-in's lesson at its challenge. If that lesson isn't at hand, it returns a notice that names the student and the task.
pub fn open_lesson_of(
    hand_in: &HandIn,
    player: &mut LessonPlayer,
    lab: &mut Lab,
    link: &Link<player::Msg>,
) -> Option<Effect> {
    let task = &hand_in.task;
    if player.open_challenge(task.lesson.clone().unwrap_or_default(), task.challenge, lab, link) {
        return None;
    }
    let task = i18n::task(lab.lang(), task.challenge, either(lab.lang(), &task.title));
    Some(Effect::Notify(i18n::hand_in_of(lab.lang(), &hand_in.student, &task)))
}
