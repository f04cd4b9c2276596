//! Lessons. This module passes messages, events and slots to the feature's four parts:
//!
//! | module | contains | may use |
//! | --- | --- | --- |
//! | `player` | opening a lesson, its steps and questions, and the course map | |
//! | `editor` | writing, sending and printing a lesson | `player` |
//! | `presenter` | presenting in two windows | `player` |
//! | `homework` | challenges, hand-ins and learning platforms | `player` |
//!
//! The player is fetched first, and reaches the other three through [`tools`].
//!
//! The logic that needs no browser is in [`ha_lab_view::lesson`]. An embedded lab plays lessons only with all its controls, and has no
//! tools for teachers.

#[cfg(test)]
mod authoring_tests;
mod editor;
#[cfg(test)]
mod editor_tests;
mod homework;
#[cfg(test)]
mod page_tests;
mod player;
mod presenter;
#[cfg(test)]
mod stored_tests;
#[cfg(test)]
mod tests;
mod toolbar;
mod tools;

use ha_lab_engine::lesson::Step;
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::Playback;
use yew::{Html, html};

pub use self::editor::EDITING_KEY;
use self::editor::{DraftMsg, Editor};
use self::homework::Homework;
use self::player::{Change, LessonPlayer, card, chapter, javascript, page, prediction, subject};
pub use self::player::{query_after_move, record_request};
use self::presenter::Presenter;
use crate::core::{Effect, Event, Feature, Key, Lab, Link, Page, Shortcut, Slot, Slots, Tab, migrations};

/// The fields of the query that open a lesson or a presentation.
pub const QUERY_FIELDS: [&str; 4] = ["lesson", "scorm", "speaker", "hall"];
/// The keys in the tab's storage from which a reload restores a lesson, the editor or a presentation.
pub const TAB_KEYS: [&str; 3] = [player::LESSON_KEY, editor::EDITOR_KEY, presenter::CHANNEL_KEY];

/// Lets a split page use the editor, the presenter, homework and lessons in files.
pub fn install_tools() {
    tools::install();
    player::install_files();
}

#[derive(Default)]
pub struct Lessons {
    player: LessonPlayer,
    editor: Editor,
    presenter: Presenter,
    homework: Homework,
    /// The message that waits for the tools.
    waiting: Option<Msg>,
    /// The effects of the current update.
    effects: Vec<Effect>,
}

#[derive(Clone)]
pub enum Msg {
    Player(player::Msg),
    Editor(editor::Msg),
    Presenter(presenter::Msg),
    Homework(homework::Msg),
}

impl Feature for Lessons {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn start(&mut self, lab: &Lab, _: &Link<Msg>) {
        (self.player, self.homework) = (LessonPlayer::load(lab), Homework::load());
        if !lab.is_embedded() {
            migrations::mask_lesson_draft(editor::DRAFT_KEY);
        }
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        if !lab.is_small_frame() {
            self.deliver(msg, lab, link);
        }
        self.settle(lab);
        std::mem::take(&mut self.effects)
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        if !lab.is_small_frame() {
            let had_open_task = self.player.has_open_task();
            self.player.on_event(event, lab, &link.map(Msg::Player));
            self.relay_changes(lab);
            match event {
                Event::AddressRead => self.read_address(lab, link),
                Event::GroupLoaded if let Some(msg) = self.waiting.take() => self.deliver(msg, lab, link),
                Event::Applying(effect) => {
                    chapter::before_effect(&mut self.player, effect, lab, &link.map(Msg::Player));
                }
                _ => {}
            }
            if tools::is_installed() {
                tools::on_event(self, event, had_open_task, lab, link);
            }
        }
        self.settle(lab);
        if tools::is_installed() {
            tools::after_event(self, event, lab);
        }
        std::mem::take(&mut self.effects)
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        // The audience window also mirrors what changes without a message, such as scrolling.
        lab.env().mode.is_presenter() || javascript::is_awaited(&self.player)
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let (player, is_playing) = (&self.player, self.player.playback().is_some());
        let of_tools = || tools::is_installed().then(|| tools::view(self, slot, lab, link, slots)).flatten();
        match slot {
            Slot::Page if lab.env().is_lesson && self.editor.handout.is_none() => {
                Some(page::view(player, lab, player.playback()?, &link.map(Msg::Player), slots))
            }
            _ if player.suppresses(slot, lab) => Some(Html::default()),
            Slot::Title => player.title(lab).map(|title| html! { <h1 title="">{ title }</h1> }),
            Slot::Tab(Tab::Lesson) if !tools::is_installed() => self.card(None, lab, link),
            Slot::Toolbar => Some(toolbar::menu_items(player, lab, &link.effects)),
            Slot::PictureMarks if !lab.is_half() => {
                let subject = player.playback().map(|playback| subject::overlay(playback, lab));
                let choices = prediction::stage_overlay(player, lab, &link.map(Msg::Player));
                Some(html! { <>{ subject }{ player.marks.overlay(lab) }{ choices }{ of_tools() }</> })
            }
            Slot::StageTools => page::whole_button(lab, &link.effects),
            // The lesson has its own next step.
            Slot::NextStep => is_playing.then(Html::default),
            _ => of_tools(),
        }
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        match key.name.as_str() {
            _ if self.editor.handout.is_some() => Shortcut::Blocked,
            "b" | "B" | "." if self.presenter.is_presenting() => {
                Shortcut::Send(Msg::Presenter(presenter::Msg::ToggleBlank))
            }
            _ if lab.page() != Page::Lab => Shortcut::Unhandled,
            "a" if !lab.is_audience() && !lab.is_embedded() && self.player.choice_for_key("a", lab).is_none() => {
                Shortcut::Send(Msg::Editor(editor::Msg::Draft(DraftMsg::AddStep)))
            }
            _ => self.player.shortcut(key, lab).map_or(Shortcut::Unhandled, |msg| Shortcut::Send(Msg::Player(msg))),
        }
    }

    fn play_limit(&self, _: &Lab) -> Option<SimTime> {
        self.player.play_limit()
    }

    fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.player.seek_limit(lab)
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Homework(homework::Msg::Worker(_)) | Msg::Editor(editor::Msg::Draft(DraftMsg::Worker(_))))
    }
}

impl Lessons {
    /// Handles a message, or keeps it until the tools have arrived.
    fn deliver(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) {
        match msg {
            _ if tools::is_installed() => tools::deliver(self, msg, lab, link),
            Msg::Player(msg) if self.player.needs_nothing_else(&msg) => {
                self.player.update(msg, lab, &link.map(Msg::Player));
            }
            _ => self.waiting = self.waiting.take().or(Some(msg)),
        }
    }

    /// Passes the player's changes to the other parts, and collects its effects.
    ///
    /// The presenter sends the current state, so this must run between two changes that the other window has to see separately.
    fn relay_changes(&mut self, lab: &mut Lab) {
        for change in self.player.take_changes() {
            if matches!(change, Change::Opened | Change::Moved) {
                lab.show_tab(Tab::Lesson);
            }
            self.editor.on_change(&change, lab);
            self.homework.on_change(&change);
            self.presenter.on_change(&change, &self.player, lab);
        }
        self.effects.append(&mut self.player.take_effects());
    }

    /// Brings the other parts, the address bar and the lab up to date with the player.
    fn settle(&mut self, lab: &mut Lab) {
        self.relay_changes(lab);
        lab.await_tools(self.waiting.is_some());
        self.player.release_address();
        self.player.report_history(lab);
        Presenter::choose_mode(&self.player, lab);
        let drafted = self.editor.step_on_stage(lab).filter(|_| !self.editor.is_picking(lab));
        self.player.apply_layout(lab, drafted.map(|step| (&self.editor.draft.lesson, step)));
        // Opening a challenge may replace the run, and the step applies to the new one.
        if tools::is_installed() {
            tools::follow_step(&mut self.homework, &self.player, lab);
        }
        self.player.apply_step(lab);
        self.editor.follow_open_step(lab);
        let drawn = self.player.playback().map(Playback::step).or_else(|| self.editor.step_on_stage(lab));
        lab.draw_step(&drawn.filter(|_| !self.editor.is_picking(lab)).map_or_default(Step::drawn));
        self.player.follow_marks(lab, self.editor.step_on_stage(lab));
        self.effects.append(&mut self.player.take_effects());
    }

    /// Opens the lesson in the address. Without the tools, that is the first chapter of the course.
    fn read_address(&mut self, lab: &mut Lab, link: &Link<Msg>) {
        if tools::is_installed() {
            return tools::read_address(self, lab, link);
        }
        let request = self.player.read_address(!lab.has_started(), lab, &link.map(Msg::Player));
        self.player.open_request(request, lab, &link.map(Msg::Player));
    }

    /// Renders the reader's card.
    fn card(&self, challenge: Option<card::ChallengeView>, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        let (player, playback) = (&self.player, self.player.playback()?);
        let tools = player.is_teaching().then(|| toolbar::view(player, lab, playback, link));
        Some(card::view(player, lab, playback, card::Extras { tools, challenge }, &link.map(Msg::Player)))
    }
}
