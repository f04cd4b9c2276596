//! The editor's state, and its messages. The stored draft is never replaced without the user's consent.

use ha_lab_engine::scenario::Problem;
use ha_lab_text::Lang;
use ha_lab_view::lesson::{Draft, Edit, MissingPart};
use ha_lab_view::pasted;

use super::super::send::Sending;
use super::super::{Lessons, Msg};
use super::start_check::StartCheck;
use super::unsolved;
use crate::browser::pool::PoolMessage;
use crate::browser::{self, Storage};
use crate::core::{Dialog, Effect, Lab, Link};

/// The local storage key of the draft. Writing a lesson may take days.
pub const DRAFT_KEY: &str = "lesson-draft";
/// The minimum time between two writes of the draft to storage while the user types.
const STORE_INTERVAL_MS: f64 = 2_000.0;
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
    pub start_check: StartCheck,
    /// The steps whose challenges the author hasn't solved.
    pub unsolved: Vec<usize>,
    /// Whether the alert gets the focus once it is rendered.
    pub focuses_alert: bool,
    /// The text in storage when this tab last read or wrote it.
    stored: Option<String>,
    /// Whether the draft has changed since then.
    is_dirty: bool,
    stored_at_ms: f64,
}

#[derive(Clone)]
pub enum EditorMsg {
    /// Adds the current snapshot to the draft, as a step.
    AddStep,
    Edit(Edit),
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
    /// A message from a worker that is testing it.
    Worker(PoolMessage),
}

impl Editor {
    /// Reads the stored draft if another tab has changed it, so that this tab doesn't overwrite it with an older one.
    pub fn refresh(&mut self) {
        let stored = Storage::Local.get(DRAFT_KEY);
        if !self.is_dirty
            && stored != self.stored
            && let Some(draft) = stored.as_deref().and_then(Draft::from_text)
        {
            (self.draft, self.stored) = (draft, stored);
        }
    }

    /// Stores the draft if it has changed. Returns an effect if the browser refuses.
    pub fn flush(&mut self) -> Option<Effect> {
        if !std::mem::take(&mut self.is_dirty) {
            return None;
        }
        let text = self.draft.to_text();
        self.stored_at_ms = browser::now_ms();
        if !Storage::Local.set(DRAFT_KEY, &text) {
            return Some(Effect::StorageFailed);
        }
        self.stored = Some(text);
        None
    }

    /// Whether the lesson is complete. If it isn't, the editor lists what it lacks.
    fn validate(&mut self) -> bool {
        (self.missing, self.problems) = (MissingPart::all(&self.draft.finished()), self.draft.problems());
        self.focuses_alert = !self.missing.is_empty() || !self.problems.is_empty();
        !self.focuses_alert
    }

    /// Replaces the draft, or asks first if that would lose something.
    fn replace(&mut self, draft: Draft) {
        if self.draft.lesson.steps.is_empty() {
            (self.draft, self.is_dirty) = (draft, true);
        } else if self.draft.finished() == draft.lesson {
            self.draft.open = draft.open;
        } else {
            (self.replacement, self.focuses_alert) = (Some(draft), true);
        }
    }
}

impl Lessons {
    pub(in super::super) fn update_editor(&mut self, msg: EditorMsg, lab: &mut Lab, link: &Link<Msg>) {
        let editor = &mut self.editor;
        if !matches!(msg, EditorMsg::CheckStart | EditorMsg::Worker(_)) {
            editor.refresh();
        }
        // Serializing a long lesson is too slow for every key press.
        let can_wait = matches!(msg, EditorMsg::Edit(_)) && browser::now_ms() - editor.stored_at_ms < STORE_INTERVAL_MS;
        let changes_tasks = !matches!(msg, EditorMsg::Edit(Edit::Type(..)));
        match msg {
            EditorMsg::CheckStart => return editor.start_check.run(link),
            EditorMsg::Worker(message) => return editor.start_check.on_worker_message(message),
            EditorMsg::AddStep => {
                lab.pause();
                if !editor.draft.add(lab.snapshot()) {
                    return self.notify(lab.lang().lesson().full);
                }
                editor.is_dirty = true;
                self.effects.push(Effect::Open(Dialog::LessonEditor));
            }
            EditorMsg::Edit(mut edit) => {
                if let Edit::Type(field, lang, text) = &mut edit
                    && let Some(before) = editor.draft.text(*field)
                    && let Some(masked) = pasted::masked(if *lang == Lang::En { &before.en } else { &before.zh }, text)
                {
                    *text = masked;
                }
                editor.draft.edit(edit);
                (editor.missing, editor.problems, editor.is_dirty) = (Vec::new(), Vec::new(), true);
            }
            EditorMsg::Preview => {
                // An unfinished question can be previewed, but a challenge can't be graded without its goals and settings.
                let has_challenge = editor.draft.lesson.steps.iter().any(|step| step.challenge.is_some());
                if !has_challenge || editor.validate() {
                    let (lesson, step) = (editor.draft.finished(), editor.draft.open.unwrap_or_default());
                    self.effects.push(Effect::CloseDialog);
                    self.open(lab, lesson, None, step);
                }
            }
            EditorMsg::Save if editor.validate() => {
                let url = browser::data_url("application/json", &editor.draft.finished().to_json());
                self.effects.push(Effect::Download(editor.draft.file_name(), url));
            }
            EditorMsg::Send if editor.validate() => {
                self.sending = Some(Sending::new(editor.draft.finished(), None, true, &self.solved));
                self.effects.push(Effect::Open(Dialog::SendLesson));
            }
            EditorMsg::Save | EditorMsg::Send => {}
            EditorMsg::EditCurrent => {
                let Some(playback) = &self.playback else { return };
                let mut draft = Draft::of(playback.lesson.clone());
                draft.open = Some(playback.progress.step);
                editor.replace(draft);
                self.effects.push(Effect::Open(Dialog::LessonEditor));
            }
            EditorMsg::Clear => {
                let mut empty = Draft::default();
                empty.language = editor.draft.language;
                editor.replace(empty);
            }
            EditorMsg::Replace(is_confirmed) => {
                if let Some(draft) = editor.replacement.take().filter(|_| is_confirmed) {
                    (editor.draft, editor.is_dirty) = (draft, true);
                }
            }
        }
        self.editor.start_check.schedule(&self.editor.draft, link);
        if changes_tasks {
            self.editor.unsolved = unsolved::steps(&self.editor.draft.lesson, &self.solved);
        }
        if !can_wait {
            self.effects.extend(self.editor.flush());
        }
    }

    /// Prepares the editor when its dialog opens, and stores the draft when it closes.
    pub(in super::super) fn follow_editor_dialog(&mut self, lab: &Lab, link: &Link<Msg>) {
        let editor = &mut self.editor;
        if lab.dialog() == Some(Dialog::LessonEditor) {
            editor.refresh();
            editor.start_check.schedule(&editor.draft, link);
            editor.unsolved = unsolved::steps(&editor.draft.lesson, &self.solved);
        } else {
            (editor.replacement, editor.start_check) = (None, StartCheck::default());
            self.effects.extend(editor.flush());
        }
    }
}
