//! The editor's tab beside the lab: opening it, showing the selected step on the stage, and restoring both after a reload.

use ha_lab_engine::lesson::Panel;
use ha_lab_engine::player::Session;
use ha_lab_engine::snapshot::{ComparedRun, Snapshot, ViewState};
use ha_lab_text::lesson::editor::showing_step;
use ha_lab_view::lesson::Edit;

use super::{Editor, form};
use crate::browser::{self, Store};
use crate::core::{Effect, Lab, MainView, Mode, Page, Tab};
use crate::features::lessons::player::{LessonPlayer, has_reader, restore_view};

/// The tab storage key of an open editor. Its value is `editor` or `preview`, a space, and the selected step's index.
pub const EDITOR_KEY: &str = "lesson-editor";
/// The local storage key of an editor that is open with a draft, for a later visit. Its value is the selected step's index.
pub const EDITING_KEY: &str = "lesson-editing";

impl Editor {
    /// Goes to the editor, and ends the lesson unless an audience is watching it. After a preview, the step that it showed is selected.
    pub fn open(&mut self, player: &mut LessonPlayer, lab: &mut Lab, effects: &mut Vec<Effect>) {
        let (was_open, is_preview) = (lab.has_editor(), player.is_preview());
        self.refresh();
        if lab.dialog().is_some() {
            lab.set_dialog(None);
        }
        effects.extend((lab.page() != Page::Lab).then_some(Effect::Navigate(Page::Lab)));
        if !has_reader(lab) {
            lab.set_all_controls(true);
        } else if let Some(playback) = player.playback() {
            if is_preview && playback.lesson == self.draft.finished() {
                self.draft.open = Some(playback.progress.step);
            }
            player.leave(lab);
        }
        player.apply_layout(lab, None);
        lab.show_tab(Tab::Editor);
        if is_preview {
            self.show_step(lab);
        }
        if !was_open {
            self.focus = Some(self.tab_stop());
        }
    }

    /// Returns the id of the element at which the keyboard starts.
    pub(super) fn tab_stop(&self) -> String {
        self.draft.open.map_or_else(|| "tab-editor".to_owned(), form::step_id)
    }

    /// Selects a step and shows it. If the stage shows it already, the step is collapsed.
    pub(super) fn select(&mut self, index: usize, lab: &mut Lab) {
        let has_moved = self.draft.open == Some(index) && self.show_step(lab);
        if !has_moved {
            self.draft.edit(Edit::Open(index));
            self.show_step(lab);
        }
    }

    /// Shows the selected step on the stage, unless that is the audience's. Returns whether the stage has changed.
    pub(super) fn show_step(&self, lab: &mut Lab) -> bool {
        let step = self.draft.open.and_then(|open| self.draft.lesson.steps.get(open));
        let Some(step) = step.filter(|step| !step.is_text_only && has_reader(lab)) else { return false };
        let is_shown = Session { undone: Vec::new(), ..lab.session() } == step.snapshot.session
            && lab.twin().map(|twin| twin.lab.player().scenario()) == step.beside.as_deref();
        lab.pause();
        if !is_shown {
            lab.browse(step.snapshot.session.clone(), showing_step(lab.lang()));
            lab.set_twin(step.beside.clone().map(|scenario| ComparedRun { scenario: *scenario, only: Vec::new() }));
            restore_view(lab, ViewState { lang: None, ..step.snapshot.shown.clone() });
            lab.set_main_view(if step.panels().contains(&Panel::Diagram) {
                MainView::Spacetime
            } else {
                MainView::Stage
            });
            // A comparison or a program would go to its own tab.
            lab.show_tab(Tab::Editor);
        }
        !is_shown
    }

    /// Moves the focus to an element that has just been rendered.
    pub fn move_focus(&mut self) {
        let Some(id) = self.focus.take() else { return };
        // All fields of a question or a task come into view with the first.
        if let Some(fields) = browser::by_id(&id).and_then(|element| element.closest(".m-asks").ok()?) {
            fields.scroll_into_view();
        }
        browser::focus(&id);
    }

    /// Stores the draft, and what [`Self::restore`] needs.
    pub fn store_for_reload(&mut self, player: &LessonPlayer, lab: &Lab) {
        if lab.env().mode == Mode::Standalone && (lab.has_editor() || player.is_preview()) {
            let open = self.draft.open.map_or_default(|open| open.to_string());
            Store::Tab.set(EDITOR_KEY, &format!("{} {open}", if lab.has_editor() { "editor" } else { "preview" }));
            if !self.draft.lesson.steps.is_empty() {
                Store::Local.set(EDITING_KEY, &open);
            }
        } else if !lab.is_embedded() && Store::Tab.get(EDITOR_KEY).is_some() {
            Store::Tab.remove(EDITOR_KEY);
            Store::Local.remove(EDITING_KEY);
        }
        self.save();
    }

    /// Selects the step of the last visit, and returns the effects that open the editor beside that visit's run.
    pub fn continue_draft(&mut self, run: Option<Box<Snapshot>>, lab: &mut Lab) -> Vec<Effect> {
        self.refresh();
        let open = Store::Local.get(EDITING_KEY).and_then(|open| open.parse().ok());
        self.draft.open = open.filter(|open| *open < self.draft.lesson.steps.len());
        if run.is_none() {
            self.show_step(lab);
        }
        run.map(|run| Effect::OpenSnapshot(run, None)).into_iter().chain([Effect::ShowTab(Tab::Editor)]).collect()
    }

    /// Returns to the editor or its preview, if one was open before the reload.
    pub fn restore(&mut self, player: &mut LessonPlayer, lab: &mut Lab) {
        let stored = Store::Tab.get(EDITOR_KEY).unwrap_or_default();
        let [shown, open, ..] = stored.splitn(3, ' ').collect::<Vec<_>>()[..] else { return };
        Store::Tab.remove(EDITOR_KEY);
        self.refresh();
        self.draft.open = open.parse().ok().filter(|open| *open < self.draft.lesson.steps.len());
        match player.playback() {
            Some(playback) if shown == "preview" && playback.name.is_none() => player.mark_as_preview(),
            Some(_) => {}
            None => lab.show_tab(Tab::Editor),
        }
    }
}
