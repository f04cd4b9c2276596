//! The editor's state, and the messages that change its draft. The stored draft is never replaced without the user's consent.

use ha_lab_engine::lesson::{ScenarioWarnings, Step, TaskCheck};
use ha_lab_engine::scenario::{Problem, Text};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_text::Lang;
use ha_lab_text::lesson::editor::showing_step;
use ha_lab_view::forms::pasted;
use ha_lab_view::lesson::task_editor::{self, TaskEdit};
use ha_lab_view::lesson::{Draft, Edit, Field, MissingPart};

use super::attached::{AttachedForm, AttachedMsg};
use super::checks::LessonChecks;
use super::files::{FileErrors, FileMsg};
use super::handout::Handout;
use super::send::Sending;
use super::solvability::Solvability;
use super::start_check::StartCheck;
use super::step_run::StepRun;
use super::stored::StoredDraft;
use super::task_check::TaskChecks;
use super::{Msg, form};
use crate::browser;
use crate::browser::pool::PoolMessage;
use crate::core::{Dialog, Effect, Lab, Link};
use crate::features::lessons::player::{LessonPlayer, has_reader};

/// The id of the element that reports what is missing, or asks before the draft is replaced.
pub const ALERT_ID: &str = "maker-alert";

#[derive(Default)]
pub struct Editor {
    pub draft: Draft,
    /// The draft that replaces it, if the user agrees.
    pub replacement: Option<Draft>,
    /// What prevented the last attempt to save or send the lesson.
    pub missing: Vec<MissingPart>,
    pub problems: Vec<Problem>,
    pub task_gaps: Vec<(usize, Text)>,
    pub(super) file_errors: FileErrors,
    pub(super) checks: LessonChecks,
    pub(super) attached: Option<AttachedForm>,
    pub start_check: StartCheck,
    pub task_checks: TaskChecks,
    pub step_run: StepRun,
    pub solvability: Solvability,
    /// The languages in which the draft has texts.
    pub used_languages: Vec<Lang>,
    /// The languages whose fields are shown, or none until the author has chosen one or typed in it.
    chosen_languages: Vec<Lang>,
    /// The id of the element that gets the focus once it is rendered.
    pub focus: Option<String>,
    /// Whether the rarer options of a step, and of the lesson, are shown.
    pub unfolded: [bool; 2],
    /// The step whose picture is being chosen.
    pub(super) picked_step: Option<usize>,
    /// The step that the stage has last been drawn for.
    pub(super) drawn_step: Option<usize>,
    /// The warnings about the lesson file that was opened last.
    pub warnings: Vec<ScenarioWarnings>,
    /// The lesson in the Send dialog.
    pub sending: Option<Sending>,
    /// The handout, while it replaces the page.
    pub handout: Option<Handout>,
    pub(super) stored: StoredDraft,
}

#[derive(Clone)]
pub enum DraftMsg {
    /// Adds the current snapshot to the draft, as a step.
    AddStep,
    /// Adds a text-only step.
    AddText,
    /// Selects the step with this index.
    Select(usize),
    /// Shows or hides the options with this index in [`Editor::unfolded`].
    Unfold(usize),
    /// Starts or ends choosing what the step with this index draws.
    Pick(usize),
    /// Shows the fields of one language, or of both.
    ShowLanguage(Option<Lang>),
    Edit(Edit),
    File(FileMsg),
    Attached(AttachedMsg),
    /// Changes the task of the step with this index.
    Task(usize, TaskEdit),
    /// Opens that task on the stage, to record its solution.
    Record(usize),
    /// The goal of the task on the stage is met, which ends a recording.
    TaskMet,
    /// The user has stopped typing, so the task can be simulated.
    CheckTask,
    /// The expanded step's run can be simulated further.
    Simulate,
    /// Plays the draft.
    Preview,
    /// Saves the draft as a file.
    Save,
    /// Opens the dialog with the draft's link.
    Send,
    /// Replaces the draft with the lesson that is playing.
    EditCurrent,
    /// Replaces the draft with an empty one.
    Clear,
    /// The answer to the question whether to replace the draft.
    Replace(bool),
    /// The user has stopped typing, so the challenge's starting point can be tested.
    CheckStart,
    /// The search for solutions can start too.
    Search,
    /// A message from a worker that does either.
    Worker(PoolMessage),
}

impl Editor {
    pub fn read_warnings(&mut self, json: &str) {
        self.warnings = ScenarioWarnings::in_json(json);
    }

    /// Whether the lesson is complete. If it isn't, the editor lists what it lacks. Only readers need a task's solution.
    pub(super) fn validate(&mut self, has_readers: bool) -> bool {
        (self.missing, self.problems) = (MissingPart::all(&self.draft.finished()), self.draft.problems());
        self.task_gaps = if has_readers { self.task_checks.gaps(&self.draft.finished()) } else { Vec::new() };
        self.file_errors = FileErrors::default();
        let is_complete = self.missing.is_empty() && self.problems.is_empty() && self.task_gaps.is_empty();
        self.focus = (!is_complete).then(|| ALERT_ID.to_owned());
        is_complete
    }

    fn edit(&mut self, mut edit: Edit, lab: &mut Lab) {
        if let Edit::Type(field, lang, text) = &mut edit
            && let Some(before) = self.draft.text(*field)
            && let Some(masked) = pasted::masked(if *lang == Lang::En { &before.en } else { &before.zh }, text)
        {
            *text = masked;
        }
        self.chosen_languages = self.shown_languages(lab);
        self.draft.edit(edit.clone());
        self.mark_edited();
        // The button that was pressed may be gone.
        self.focus = match edit {
            Edit::Asks(index) => Some(form::field_id(Field::Ask(index), self.chosen_languages[0])),
            Edit::Move(..) | Edit::PutBack => self.draft.open.map(form::step_id),
            Edit::Drop(index) => Some(form::step_id(index.saturating_sub(1))),
            _ => None,
        };
        if matches!(edit, Edit::At(..) | Edit::PutBack) {
            self.show_step(lab);
        }
    }

    /// Notes an edit, which outdates what the editor has reported.
    fn mark_edited(&mut self) {
        (self.missing, self.problems, self.task_gaps) = Default::default();
        (self.task_checks.rejected, self.file_errors) = Default::default();
        self.stored.change();
    }

    /// Opens a task on the stage, unless it would be met without any action.
    fn start_recording(&mut self, index: usize, player: &mut LessonPlayer, lab: &mut Lab) {
        if let Some(step) = self.draft.lesson.steps.get(index)
            && self.task_checks.run(step).is_some_and(|result| result != TaskCheck::MetUnaided)
            && let Some(mut lesson) = task_editor::recording(step)
        {
            (lesson.title, lesson.has_literal_marks) =
                (self.draft.lesson.title.clone(), self.draft.lesson.has_literal_marks);
            player.preview(lab, lesson, 0);
        }
    }

    /// Keeps the solution and returns to the editor, if the lesson that is playing is a recording. Returns whether it is.
    fn end_recording(&mut self, player: &mut LessonPlayer, lab: &mut Lab, effects: &mut Vec<Effect>) -> bool {
        let played = player.playback().filter(|_| !lab.is_embedded()).map(|playback| &playback.lesson);
        let is_recording = played.is_some_and(|played| self.task_checks.record(&mut self.draft, played, lab));
        if is_recording {
            (self.missing, self.problems, self.task_gaps) = Default::default();
            self.stored.change();
            // The solved run stays, because the next step usually follows from it.
            let solved = lab.session();
            self.open(player, lab, effects);
            lab.browse(solved, showing_step(lab.lang()));
            self.focus = Some(form::task::STATUS_ID.to_owned());
        }
        is_recording
    }

    /// Replaces the draft, or asks first if that would lose something.
    pub(super) fn replace(&mut self, draft: Draft) {
        if !self.draft.has_unsaved_work() || self.draft.lesson == draft.lesson {
            (self.draft, self.replacement) = (draft, None);
            self.mark_edited();
        } else if self.draft.finished() == draft.lesson {
            self.draft.open = draft.open;
        } else {
            (self.replacement, self.focus) = (Some(draft), Some(ALERT_ID.to_owned()));
        }
    }

    /// Opens the lesson that is playing in the editor, at its current step.
    fn edit_current(&mut self, player: &mut LessonPlayer, lab: &mut Lab, effects: &mut Vec<Effect>) {
        let Some(playback) = player.playback() else { return };
        // The draft's own preview must not replace it with a copy that lacks its file and its hidden language.
        let is_own = self.draft.finished() == playback.lesson;
        let mut draft = if is_own { self.draft.clone() } else { Draft::of(playback.lesson.clone()) };
        draft.open = Some(playback.progress.step);
        self.open(player, lab, effects);
        self.focus = draft.open.map(form::step_id);
        self.replace(draft);
        if self.replacement.is_none() {
            self.show_step(lab);
        }
    }

    fn add_step(&mut self, is_text: bool, player: &mut LessonPlayer, lab: &mut Lab, effects: &mut Vec<Effect>) {
        lab.pause();
        let snapshot = Snapshot { session: lab.session(), ..lab.snapshot() };
        let is_added = if is_text { self.draft.insert(Step::text_only()) } else { self.draft.add(snapshot) };
        if !is_added {
            return effects.push(Effect::Notify(lab.lang().lesson().full.into()));
        }
        self.mark_edited();
        if player.playback().is_some() && has_reader(lab) {
            // The new step's run stays on the stage.
            player.close(lab);
        }
        self.open(player, lab, effects);
        self.used_languages = self.draft.used_languages();
        self.focus = self.draft.open.map(|open| form::field_id(Field::Text(open), self.shown_languages(lab)[0]));
    }

    /// Plays the draft. An unfinished question can be previewed, but a challenge can't be graded without its goals and settings.
    pub(super) fn preview(&mut self, player: &mut LessonPlayer, lab: &mut Lab) {
        let has_challenge = self.draft.lesson.steps.iter().any(|step| step.challenge.is_some());
        if !has_challenge || self.validate(false) {
            player.preview(lab, self.draft.finished(), self.draft.open.unwrap_or_default());
        }
    }

    pub(super) fn update_draft(
        &mut self,
        msg: DraftMsg,
        player: &mut LessonPlayer,
        lab: &mut Lab,
        link: &Link<Msg>,
        effects: &mut Vec<Effect>,
    ) {
        let is_check = matches!(msg, DraftMsg::CheckStart | DraftMsg::CheckTask | DraftMsg::Simulate);
        let is_typing = matches!(msg, DraftMsg::Edit(Edit::Type(..)));
        if !is_check && !is_typing && !matches!(msg, DraftMsg::Search | DraftMsg::Worker(_)) {
            self.refresh();
            // The form's step or its settings may change.
            self.attached.take_if(|_| !matches!(msg, DraftMsg::Attached(_)));
        }
        match msg {
            DraftMsg::File(msg) => self.update_files(msg, player, lab, link, effects),
            DraftMsg::Attached(msg) => self.update_attached(msg).into_iter().for_each(|edit| self.edit(edit, lab)),
            DraftMsg::CheckStart => return self.start_check.run(link),
            DraftMsg::Simulate => return self.step_run.advance(link),
            DraftMsg::Search => return self.solvability.run(link),
            DraftMsg::Worker(message) => {
                self.solvability.on_worker_message(message.clone(), link);
                return self.start_check.on_worker_message(message);
            }
            DraftMsg::ShowLanguage(only) => {
                self.chosen_languages = only.map_or_else(|| vec![lab.lang(), lab.lang().other()], |only| vec![only]);
                if self.draft.language.take().is_some() {
                    self.stored.change();
                }
            }
            DraftMsg::AddStep | DraftMsg::AddText => {
                self.add_step(matches!(msg, DraftMsg::AddText), player, lab, effects);
            }
            DraftMsg::Select(index) => self.select(index, lab),
            DraftMsg::Pick(index) => {
                self.picked_step = (!self.is_picking(lab)).then_some(index);
                if self.step_on_stage(lab).is_none() {
                    self.show_step(lab);
                }
            }
            DraftMsg::Unfold(index) => self.unfolded[index] ^= true,
            DraftMsg::Edit(edit) => self.edit(edit, lab),
            DraftMsg::Task(index, edit) => {
                let ask = form::field_id(Field::Ask(index), self.shown_languages(lab)[0]);
                self.focus = matches!(edit, TaskEdit::Toggle).then_some(ask);
                if let Some(step) = self.draft.lesson.steps.get_mut(index) {
                    task_editor::apply(step, edit);
                }
                self.mark_edited();
            }
            DraftMsg::Record(index) => self.start_recording(index, player, lab),
            DraftMsg::TaskMet if self.end_recording(player, lab, effects) => {}
            DraftMsg::TaskMet => return,
            DraftMsg::CheckTask => {
                let open = self.draft.open.and_then(|open| self.draft.lesson.steps.get(open));
                if let Some(step) = open {
                    self.task_checks.run(step);
                }
                return;
            }
            DraftMsg::Preview => self.preview(player, lab),
            DraftMsg::Save if self.validate(true) => {
                let url = browser::data_url("application/json", &self.draft.finished().to_json());
                effects.push(Effect::Download(self.draft.file_name(), url));
            }
            DraftMsg::Send if self.validate(true) => {
                lab.pause();
                self.sending = Some(Sending::new(self.draft.finished(), None, true));
                effects.push(Effect::Open(Dialog::SendLesson));
            }
            DraftMsg::Save | DraftMsg::Send => {}
            DraftMsg::EditCurrent => self.edit_current(player, lab, effects),
            DraftMsg::Clear => {
                let mut empty = Draft::default();
                empty.language = self.draft.language;
                self.replace(empty);
            }
            DraftMsg::Replace(is_confirmed) if self.stored.has_conflict() => self.resolve_conflict(is_confirmed, lab),
            DraftMsg::Replace(is_confirmed) => {
                if let Some(draft) = self.replacement.take().filter(|_| is_confirmed) {
                    self.draft = draft;
                    self.stored.change();
                    self.show_step(lab);
                }
                self.focus = Some(self.tab_stop());
            }
        }
        self.follow_draft(link);
        if !is_typing {
            self.search_solutions(player, lab, link);
        }
    }

    fn follow_draft(&mut self, link: &Link<Msg>) {
        self.start_check.schedule(&self.draft, link);
        self.task_checks.schedule(&self.draft, link);
        self.step_run.schedule(&self.draft, link);
        self.checks.schedule(false, link);
        self.used_languages = self.draft.used_languages();
    }

    /// Prepares the editor when its tab opens, and stops its checks when it closes.
    pub fn follow_page(&mut self, player: &LessonPlayer, lab: &Lab, link: &Link<Msg>) {
        if lab.has_editor() {
            self.refresh();
            self.follow_draft(link);
        } else {
            (self.replacement, self.start_check, self.step_run) = Default::default();
        }
        let is_sending = lab.dialog() == Some(Dialog::SendLesson);
        if is_sending && self.sending.as_ref().and_then(Sending::unpublished).is_some() {
            self.checks.schedule(true, link);
        } else if is_sending || !lab.has_editor() {
            self.checks.stop();
        }
        self.search_solutions(player, lab, link);
    }

    /// Searches the challenges of the draft, or of the lesson that is being sent.
    fn search_solutions(&mut self, player: &LessonPlayer, lab: &Lab, link: &Link<Msg>) {
        match (lab.dialog(), self.sending.as_ref().and_then(Sending::unpublished)) {
            (None, _) if lab.has_editor() => self.solvability.follow(&self.draft.lesson, player.solved(), link),
            (Some(Dialog::SendLesson), Some(lesson)) => self.solvability.follow(lesson, player.solved(), link),
            _ => self.solvability.pause(),
        }
    }

    /// Returns the languages whose fields are shown. By default that is the draft's only one, or else the page's.
    pub fn shown_languages(&self, lab: &Lab) -> Vec<Lang> {
        match (self.draft.language, &self.chosen_languages[..], &self.used_languages[..]) {
            (Some(only), ..) | (None, [], &[only]) => vec![only],
            (None, [], _) => vec![lab.lang()],
            (None, chosen, _) => chosen.to_vec(),
        }
    }
}
