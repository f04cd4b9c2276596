//! Lessons: playing, editing, sending, presenting in two windows, and printing.
//!
//! The logic that needs no browser is in [`ha_lab_view::lesson`]. An embedded lab plays lessons only with all its controls, and has no
//! tools for teachers.

mod address;
mod audience;
mod builtin;
mod card;
mod challenge;
mod challenge_view;
mod chapter;
mod course_map;
mod drawing;
mod editor;
mod hand_in;
mod handout;
mod homework;
mod mirror;
mod page;
mod playback;
mod prediction;
mod presenter;
mod program;
mod projector;
mod prose;
mod question;
mod send;
mod stored_progress;
mod sync;
#[cfg(test)]
mod tests;
mod update;

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{self, HandIn, Lesson, Panel};
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::program::Answer;
use ha_lab_view::lesson::{Chapter, CourseProgress, PenInput, Playback, either};
use yew::{Html, html};

use self::editor::{Editor, EditorMsg};
use self::handout::{Edition, Handout};
use crate::browser;
use crate::browser::Storage;
use crate::browser::pool::PoolMessage;
use crate::core::{Dialog, Effect, Event, Feature, Key, Lab, Link, Mode, Page, Shortcut, Slot, Slots};
use crate::widgets::dialog;

const STYLE: &str = include_str!("../../../../../assets/styles/lesson.css");

/// The local storage key that turns on the teachers' controls.
const TEACHING_KEY: &str = "teaching";

/// The media query under which `main.css` keeps the side panel on a narrow screen, because the screen is also short.
const SHORT_SCREEN: &str = "(max-height: 639px) and (min-width: 601px)";

/// The state of the lesson that is playing, the editor, the presentation and the handout.
#[derive(Default)]
pub struct Lessons {
    /// The lesson that is playing.
    playback: Option<Playback>,
    /// The time at which playback pauses.
    pause_at: Option<SimTime>,
    /// The step whose declarations have been applied to the lab, and whether Details was open then.
    applied_step: Option<(usize, bool)>,
    /// Whether Details was open before the lesson, while one is playing.
    details_before: Option<bool>,
    /// Whether the address asks for Details, which a lesson then leaves open.
    keeps_details: bool,
    course: CourseProgress,
    /// Whether the teachers' controls are shown.
    is_teaching: bool,
    /// Whether questions are answered by a show of hands, even without a presenter window.
    is_polling: bool,
    program: Option<program::Program>,
    challenge: Option<challenge::OpenChallenge>,
    /// The keys of the challenges that were solved in this browser.
    solved: BTreeSet<String>,
    homework: homework::Homework,

    /// The key of the lesson whose link is in the address bar. It is empty if that link can't be opened.
    linked: Option<String>,
    /// Why the lesson in the address can't be opened, while that is shown.
    failure: Option<address::Failure>,

    editor: Editor,
    sending: Option<send::Sending>,
    /// The handout, while it replaces the page.
    handout: Option<Handout>,

    /// The connection to the other window, during a presentation.
    peer: Option<sync::Peer>,
    projector: projector::Projector,
    /// The state before each effect that is being applied, for sending its changes to the other window.
    applying: Vec<Option<sync::Baseline>>,

    /// Whether the address has been read once.
    has_started: bool,
    /// The effects of the current update.
    effects: Vec<Effect>,
}

#[derive(Clone)]
pub enum Msg {
    /// Opens the built-in lesson with this name, at this step.
    OpenBuiltin(&'static str, usize),
    /// Fetches a chapter, and opens it at this step.
    OpenChapter(&'static Chapter, usize),
    ChapterFetched(chapter::Fetched),
    /// A lesson from a link or from a file on the host.
    Loaded(address::Loaded),
    Next,
    Back,
    /// Shows or hides the teachers' controls.
    ToggleTeaching,
    /// Closes the lesson.
    Close,

    /// The source of the reader's program.
    EditProgram(String),
    RunProgram,
    /// The result of a call of the program.
    ProgramAnswered(Answer),

    Challenge(challenge::ChallengeMsg),
    /// A message from a worker that is grading.
    Worker(PoolMessage),

    /// Shows this edition of the handout, or returns to the lab.
    ShowHandout(Option<Edition>),
    DrawPictures,
    Print,

    /// Opens the dialog with the link to the lesson that is playing.
    Send,
    ChooseEdition(lesson::Edition),
    /// Saves the chosen edition as a file.
    SaveEdition,

    Question(QuestionMsg),
    Editor(EditorMsg),
    Presentation(PresentationMsg),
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

#[derive(Clone)]
pub enum PresentationMsg {
    /// Opens the presenter window.
    Start,
    ReopenAudience,
    /// Ends the presentation in both windows.
    End,
    /// A message from the other window.
    Received(String),
    /// A heartbeat is due.
    Heartbeat,
    ResetTimer,
    /// Blanks the audience window, or shows it again.
    ToggleBlank,
    /// Shows or hides a panel in the audience window.
    TogglePanel(Panel),
}

impl Feature for Lessons {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn start(&mut self, lab: &Lab, _: &Link<Msg>) {
        self.is_teaching = !lab.is_embedded() && Storage::Local.get(TEACHING_KEY).as_deref() == Some("1");
        self.course = course_map::load_progress();
        self.solved = challenge::load_solved();
        self.homework = homework::load();
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        if !is_small_frame(lab) {
            self.handle(msg, lab, link);
        }
        self.release_address();
        self.apply_step(lab);
        std::mem::take(&mut self.effects)
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match event {
            _ if is_small_frame(lab) => {}
            Event::Frame { played } => {
                if *played && self.pause_at.is_some_and(|pause_at| pause_at <= lab.player().now()) {
                    self.on_pause_reached(lab);
                }
                program::poll(self, lab);
            }
            // A link to another snapshot leaves the lesson that this tab was in.
            Event::LoadedFromLink => playback::clear_storage(),
            Event::AddressRead => {
                self.start_package(link);
                self.read_address(lab, link);
                self.read_hand_in_link(lab, link);
            }
            Event::HandInOpened(hand_in) => self.open_hand_in(HandIn::clone(hand_in), lab, link),
            Event::LessonChosen(name) => self.handle(Msg::OpenBuiltin(name, 0), lab, link),
            Event::LessonOpened(lesson) => self.open(lab, Lesson::clone(lesson), None, 0),
            Event::Applying(effect) => {
                // The user's own system needs the lab's page, and the lesson's text doesn't describe it.
                if matches!(**effect, Effect::LoadUndoably(..)) && lab.env().is_lesson {
                    self.leave(lab);
                }
                self.applying.push(self.baseline(lab, effect));
            }
            Event::Applied => {
                if let Some(baseline) = self.applying.pop().flatten() {
                    self.send_changes(lab, baseline);
                }
            }
            Event::Leaving => self.effects.extend(self.editor.flush()),
            Event::DialogChanged => {
                self.failure.take_if(|_| lab.dialog() != Some(Dialog::LessonError));
                self.follow_editor_dialog(lab, link);
            }
            Event::Rendered if std::mem::take(&mut self.editor.focuses_alert) => browser::focus(editor::ALERT_ID),
            // Another run has another selection.
            Event::RunReplaced => self.applied_step = None,
            _ => {}
        }
        self.release_address();
        self.apply_step(lab);
        challenge::on_event(self, event, lab);
        self.update_projector(event, lab);
        std::mem::take(&mut self.effects)
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        // The audience window also mirrors what changes without a message, such as scrolling.
        lab.env().mode == Mode::Presenter || program::is_awaited(self)
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let w = lab.lang().lesson();
        match slot {
            Slot::Page => match &self.handout {
                Some(handout) => Some(handout::view(handout, lab, self.playback.as_ref()?, link)),
                None if lab.env().is_lesson => Some(page::view(self, lab, self.playback.as_ref()?, link, slots)),
                None => lab.is_audience().then(|| audience::view(self, lab, link, slots)),
            },
            Slot::OutageFooter if lab.is_audience() => Some(Html::default()),
            _ if self.suppresses(slot, lab) => Some(Html::default()),
            Slot::Title => self.title(lab).map(|title| html! { <h1 title="">{ title }</h1> }),
            Slot::AboveMain if is_above_stage(lab) => self.presenter_column(lab, link),
            Slot::Main if lab.env().mode == Mode::Presenter => presenter::calculator(self, lab, link, slots),
            Slot::StageTools if lab.env().mode == Mode::Presenter => Some(presenter::panel_switches(self, lab, link)),
            // A comparison's results would replace the notes.
            Slot::Panel if lab.twin().is_some() && self.playback.is_some() && !is_above_stage(lab) => {
                let label = lab.lang().compare().panel;
                Some(
                    html! { <aside class="panel l-two" aria-label={label}>{ self.presenter_column(lab, link)? }</aside> },
                )
            }
            Slot::PanelBody if !is_above_stage(lab) => {
                let column = self.presenter_column(lab, link)?;
                Some(html! { <>{ column }if self.playback.is_none() { { slots.all(Slot::PanelSections) } }</> })
            }
            Slot::PictureMarks if !lab.is_half() => Some(prediction::stage_overlay(self, lab, link)),
            // The lesson has its own next step.
            Slot::NextStep => self.playback.is_some().then(Html::default),
            Slot::Dialog(Dialog::Course) => {
                let (body, footer) = (course_map::body(self, lab, link), course_map::footer(self, lab, link));
                let (title, description) = (w.course_map, w.course_explain);
                let content = dialog::Content { title, description, body, footer, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            Slot::Dialog(Dialog::LessonEditor) => {
                let (body, footer) = editor::view(&self.editor, lab, link);
                let content =
                    dialog::Content { title: w.make, description: w.make_explain, body, footer, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            Slot::Dialog(Dialog::HandIn) => hand_in::dialog(self, lab, link, slots),
            Slot::Dialog(Dialog::SendLesson) => Some(send::view(self.sending.as_ref()?, lab, link, slots)),
            Slot::Dialog(Dialog::LessonError) => Some(address::error_dialog(self.failure.as_ref()?, lab, link, slots)),
            _ => None,
        }
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        if self.handout.is_some() {
            return Shortcut::Blocked;
        }
        // The arrow keys belong to the lesson unless a control has the focus.
        let has_arrows = !key.on_control && !key.shift;
        match key.name.as_str() {
            "b" | "B" | "." if self.peer.is_some() => Shortcut::Send(Msg::Presentation(PresentationMsg::ToggleBlank)),
            _ if lab.page() != Page::Lab => Shortcut::Unhandled,
            "a" if !lab.is_audience() && !lab.is_embedded() => Shortcut::Send(Msg::Editor(EditorMsg::AddStep)),
            _ if self.playback.is_none() => Shortcut::Unhandled,
            "PageDown" => Shortcut::Send(Msg::Next),
            "PageUp" => Shortcut::Send(Msg::Back),
            "ArrowRight" | "ArrowDown" if has_arrows => Shortcut::Send(Msg::Next),
            "ArrowLeft" | "ArrowUp" if has_arrows => Shortcut::Send(Msg::Back),
            name => match self.choice_for_key(name, lab) {
                Some(choice) => Shortcut::Send(Msg::Question(QuestionMsg::Choose(choice))),
                None => Shortcut::Unhandled,
            },
        }
    }

    fn play_limit(&self, _: &Lab) -> Option<SimTime> {
        self.pause_at.into_iter().chain(self.program.as_ref().and_then(program::Program::next_call)).min()
    }

    fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        // Seeking ahead would give an open question's answer away, and skip the calls of a running program.
        let is_running = self.program.as_ref().and_then(program::Program::next_call).is_some();
        let is_asking =
            self.playback.as_ref().is_some_and(|playback| playback.is_asking() && !playback.progress.on_the_way);
        if is_running || is_asking { Some(lab.player().explored()) } else { self.pause_at }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Worker(_) | Msg::Editor(EditorMsg::Worker(_)))
    }
}

/// Whether the lab is embedded without all its controls, and so has no room for a lesson.
fn is_small_frame(lab: &Lab) -> bool {
    lab.is_embedded() && lab.is_stage_only()
}

/// Whether a single reader uses this window, which is not a part of a presentation.
fn has_reader(lab: &Lab) -> bool {
    matches!(lab.env().mode, Mode::Standalone | Mode::Embedded(_))
}

/// Whether the presenter's column is above the stage, in a single column, rather than in the side panel.
fn is_above_stage(lab: &Lab) -> bool {
    lab.env().narrow && !browser::matches(SHORT_SCREEN)
}

impl Lessons {
    fn notify(&mut self, text: impl Into<String>) {
        self.effects.push(Effect::Notify(text.into()));
    }

    /// Whether a question in this window is answered by a show of hands.
    fn counts_votes(&self) -> bool {
        self.is_teaching && self.is_polling
    }

    /// Returns the choice that a number key picks, while a single reader has a question.
    fn choice_for_key(&self, key: &str, lab: &Lab) -> Option<usize> {
        let step = self.playback.as_ref().filter(|_| lab.env().is_lesson && !self.counts_votes())?.step();
        key.parse::<usize>().ok()?.checked_sub(1).filter(|choice| *choice < step.answers())
    }

    /// Returns the presenter's column, in the presenter's window.
    fn presenter_column(&self, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        (lab.env().mode == Mode::Presenter).then(|| presenter::view(self, lab, link))
    }

    /// Returns the lesson's title while the run is the lesson's. The scenario's own title would give the answer away.
    fn title(&self, lab: &Lab) -> Option<&str> {
        let playback = self.playback.as_ref()?;
        let is_lesson_run = playback.step().moment.session.scenario == *lab.player().scenario();
        Some(either(lab.lang(), &playback.lesson.title)).filter(|title| is_lesson_run && !title.is_empty())
    }
}
