//! Playing a lesson: opening it, its steps and questions, the reader's JavaScript, and the course map.
//!
//! The other parts of `lessons` use the player, and it uses none of them. They learn what it has done from its [`Change`]s.

mod address;
mod alone;
mod answers;
mod builtin;
pub mod card;
mod change;
pub mod chapter;
mod course_index;
pub mod course_map;
pub mod drawing;
pub mod earlier_keys;
pub mod figure;
mod formula;
pub mod goal;
mod history;
pub mod javascript;
pub mod marked;
pub mod narration;
pub mod page;
mod picture;
mod playback;
pub mod prediction;
pub mod prose;
pub mod question;
pub mod solved;
pub mod stored_progress;
pub mod subject;
pub mod task;
pub mod turn;
mod update;

use std::collections::BTreeSet;

use ha_lab_sim::SimTime;
use ha_lab_view::lesson::program::Answer;
use ha_lab_view::lesson::{Chapter, ChoiceLabels, CourseProgress, PenInput, Playback, either};

pub use self::address::install as install_files;
pub use self::change::{Change, position, speed};
pub use self::history::query_after_move;
pub use self::playback::{LESSON_KEY, record_request, restore_view};
use crate::browser::{self, Store};
use crate::core::{Effect, Key, Lab, Mode};

pub const STYLE: &str = include_str!("../../../../../../assets/styles/lesson.css");

/// The local storage key that turns on the teachers' controls.
const TEACHING_KEY: &str = "teaching";

/// The lesson that is playing, and the reader's progress in the course.
#[derive(Default)]
pub struct LessonPlayer {
    /// The lesson that is playing.
    playback: Option<Playback>,
    /// The time at which playback pauses.
    pause_at: Option<SimTime>,
    /// The step whose declarations have been applied to the lab.
    applied_step: Option<usize>,
    /// Whether the stage has yet to scroll to the step's subject.
    seeks_subject: bool,
    pub marks: marked::Marks,
    /// Whether Details was open before the lesson, while one is playing.
    details_before: Option<bool>,
    /// Whether the address asks for Details, which a lesson then leaves open, with all of the lab's controls.
    keeps_details: bool,
    /// Whether the run has already paused for missing the step's task.
    has_missed_task: bool,
    /// The turn's option whose action is being applied.
    option_on_stage: Option<usize>,
    course: CourseProgress,
    /// The text of the course map's search field, and the lesson whose steps it lists.
    query: String,
    expanded: Option<&'static str>,
    /// Whether the teachers' controls are shown.
    is_teaching: bool,
    /// Whether the lesson is the editor's draft.
    is_preview: bool,
    /// Whether questions are answered by a show of hands, even without a presenter window.
    is_polling: bool,
    javascript: Option<javascript::JavaScript>,
    /// The keys of the challenges that were solved in this browser.
    solved: BTreeSet<String>,
    /// The number of the challenge at which the next lesson opens.
    wanted_challenge: Option<usize>,
    /// Whether the page runs as a SCORM package.
    is_package: bool,
    is_embedded: bool,

    visited: history::Visited,
    /// Whether the lesson of the address or of the history's entry is loading.
    awaits_lesson: bool,
    /// Whether Back or Forward has left that entry before the lesson arrived.
    is_superseded: bool,
    /// The key of the lesson whose link is in the address bar. It is empty if that link can't be opened.
    linked: Option<String>,
    /// Why the lesson in the address can't be opened, while that is shown.
    failure: Option<address::Failure>,
    /// The chapter that couldn't be fetched, until the user tries again or cancels.
    failed_chapter: Option<(&'static Chapter, chapter::Start)>,

    /// The changes and the effects that have yet to be taken.
    changes: Vec<Change>,
    effects: Vec<Effect>,
}

#[derive(Clone)]
pub enum Msg {
    /// Opens the built-in lesson with this name, at this step.
    OpenBuiltin(&'static str, usize),
    /// Fetches a chapter, and opens it at this step.
    OpenChapter(&'static Chapter, usize),
    /// Closes the lesson, and starts the guided drill.
    OpenDrill,
    ChapterFetched(chapter::Fetched),
    /// A chapter is being fetched.
    ChapterRequested,
    /// A lesson from a link or from a file on the host.
    Loaded(address::Loaded),
    Next,
    Back,
    /// Goes to the step with this index.
    Show(usize),
    /// Tries the option of the step's turn with this index.
    Attempt(usize),
    /// Plays the solution of the step's task.
    ShowSolution,
    /// The text of the course map's search field.
    Search(String),
    /// Lists or hides the steps of a lesson on the course map.
    ToggleSteps(&'static str),
    /// Opens the course map with the steps of the current lesson.
    ListSteps,
    /// The clicker's key for a blank screen was pressed in a field. It has an effect only in a presentation.
    Blank,
    /// Shows or hides the teachers' controls.
    ToggleTeaching,
    /// Closes the lesson.
    Close,

    /// The source of the reader's JavaScript.
    EditJavaScript(String),
    RunJavaScript,
    /// The result of a call of the program.
    JavaScriptAnswered(Answer),

    Question(QuestionMsg),
}

#[derive(Clone)]
pub enum QuestionMsg {
    /// Picks the choice with this index.
    Choose(usize),
    Draw(PenInput),
    /// Submits a prediction, and plays to its outcome.
    Submit,
    /// Returns to the start of the step, to answer again.
    Retry,
    /// Switches between a single reader and a show of hands.
    TogglePolling,
    /// The text of the field for a choice's votes.
    Votes(usize, String),
    /// Starts a second round of voting.
    VoteAgain,
    /// Shows or hides the right answer.
    ToggleReveal,
}

/// Whether a single reader uses this window, which is not a part of a presentation.
pub fn has_reader(lab: &Lab) -> bool {
    matches!(lab.env().mode, Mode::Standalone | Mode::Embedded(_))
}

impl LessonPlayer {
    /// Returns a player with what the browser has stored.
    pub fn load(lab: &Lab) -> Self {
        Self {
            is_teaching: !lab.is_embedded() && Store::Local.get(TEACHING_KEY).as_deref() == Some("1"),
            is_embedded: lab.is_embedded(),
            course: course_map::load_progress(),
            solved: solved::load(),
            keeps_details: browser::query("details").as_deref() == Some("1"),
            ..Self::default()
        }
    }

    /// Returns the lesson that is playing.
    pub fn playback(&self) -> Option<&Playback> {
        self.playback.as_ref()
    }

    /// Returns the index of the current step, or 0 if no lesson is playing.
    pub fn step_index(&self) -> usize {
        self.playback.as_ref().map_or(0, |playback| playback.progress.step)
    }

    #[cfg(test)]
    pub fn course(&self) -> &CourseProgress {
        &self.course
    }

    /// Whether the current step's declarations have been applied to the lab.
    pub fn is_step_applied(&self) -> bool {
        self.applied_step.is_some()
    }

    /// Whether the step has a task whose goal hasn't been met.
    pub fn has_open_task(&self) -> bool {
        self.playback.as_ref().is_some_and(|playback| playback.step().task.is_some() && playback.has_open_turn())
    }

    /// Whether the teachers' controls are shown.
    pub fn is_teaching(&self) -> bool {
        self.is_teaching
    }

    /// Whether the page runs as a SCORM package.
    pub fn is_package(&self) -> bool {
        self.is_package
    }

    /// Whether a question in this window is answered by a show of hands.
    pub fn counts_votes(&self) -> bool {
        self.is_teaching && self.is_polling
    }

    /// Whether questions are put to an audience, so that "Next" reveals the answer instead of skipping it.
    pub fn has_audience(&self, lab: &Lab) -> bool {
        !has_reader(lab) || self.counts_votes()
    }

    /// Returns the effects since the last call.
    pub fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    fn notify(&mut self, text: impl Into<String>) {
        self.effects.push(Effect::Notify(text.into()));
    }

    /// Returns the message for a key, while a lesson is playing.
    pub fn shortcut(&self, key: &Key, lab: &Lab) -> Option<Msg> {
        // The arrow keys belong to the lesson unless a control has the focus.
        let has_arrows = !key.on_control && !key.shift;
        match key.name.as_str() {
            _ if self.playback.is_none() => None,
            "PageDown" => Some(Msg::Next),
            "PageUp" => Some(Msg::Back),
            "ArrowRight" | "ArrowDown" if has_arrows => Some(Msg::Next),
            "ArrowLeft" | "ArrowUp" if has_arrows => Some(Msg::Back),
            name if self.playback.as_ref()?.step().turn.is_some() => {
                name.parse::<usize>().ok()?.checked_sub(1).filter(|_| lab.env().is_lesson).map(Msg::Attempt)
            }
            name => self.choice_for_key(name, lab).map(|choice| Msg::Question(QuestionMsg::Choose(choice))),
        }
    }

    /// Returns the choice whose label is this key, while a single reader has a question.
    pub fn choice_for_key(&self, key: &str, lab: &Lab) -> Option<usize> {
        let step = self.playback.as_ref().filter(|_| lab.env().is_lesson && !self.counts_votes())?.step();
        ChoiceLabels::of(&step.question.as_ref()?.choices).choice_for_key(key, step.answers())
    }

    /// See [`Feature::play_limit`](crate::core::Feature::play_limit).
    pub fn play_limit(&self) -> Option<SimTime> {
        self.pause_at.into_iter().chain(self.javascript.as_ref().and_then(javascript::JavaScript::next_call)).min()
    }

    /// See [`Feature::seek_limit`](crate::core::Feature::seek_limit).
    pub fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        // Seeking ahead would give an open question's answer away, and skip the calls of a running program.
        let is_running = self.javascript.as_ref().and_then(javascript::JavaScript::next_call).is_some();
        let is_asking =
            self.playback.as_ref().is_some_and(|playback| playback.is_asking() && !playback.progress.on_the_way);
        if is_running || is_asking { Some(lab.player().explored()) } else { self.pause_at }
    }

    /// Returns the lesson's title while the run is the lesson's. The scenario's own title would give the answer away.
    pub fn title(&self, lab: &Lab) -> Option<&str> {
        let playback = self.playback.as_ref()?;
        let is_lesson_run = playback.progress.attempt.is_some()
            || playback.step().snapshot.session.scenario == *lab.player().scenario();
        Some(either(lab.lang(), &playback.lesson.title)).filter(|title| is_lesson_run && !title.is_empty())
    }
}
