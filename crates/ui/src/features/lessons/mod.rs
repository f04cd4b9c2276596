//! Lessons. This module passes messages, events and slots to the feature's four parts:
//!
//! | module | contains | may use |
//! | --- | --- | --- |
//! | `player` | opening a lesson, its steps and questions, and the course map | |
//! | `editor` | writing, sending and printing a lesson | `player` |
//! | `presenter` | presenting in two windows | `player` |
//! | `homework` | challenges, hand-ins and learning platforms | `player` |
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
mod tests;
mod toolbar;

use ha_lab_engine::lesson::HandIn;
use ha_lab_engine::lesson::Step;
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::Playback;
use yew::{Html, html};

pub use self::editor::EDITING_KEY;
use self::editor::{DraftMsg, Editor, FileMsg};
use self::homework::{Homework, hand_in};
use self::player::{Change, LessonPlayer, card, chapter, course_map, javascript, page, prediction, subject};
pub use self::player::{query_after_move, record_request};
use self::presenter::{Presenter, audience, column};
use crate::core::{Dialog, Effect, Event, Feature, Key, Lab, Link, Mode, Page, Shortcut, Slot, Slots, Tab, migrations};

/// The fields of the query that open a lesson or a presentation.
pub const QUERY_FIELDS: [&str; 4] = ["lesson", "scorm", "speaker", "hall"];
/// The keys in the tab's storage from which a reload restores a lesson, the editor or a presentation.
pub const TAB_KEYS: [&str; 3] = [player::LESSON_KEY, editor::EDITOR_KEY, presenter::CHANNEL_KEY];

#[derive(Default)]
pub struct Lessons {
    player: LessonPlayer,
    editor: Editor,
    presenter: Presenter,
    homework: Homework,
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
                Event::Frame { .. } | Event::Seeked if had_open_task && !self.player.has_open_task() => {
                    self.deliver(Msg::Editor(editor::Msg::Draft(DraftMsg::TaskMet)), lab, link);
                }
                Event::AddressRead => self.read_address(lab, link),
                Event::HandInOpened(hand_in) => self.open_hand_in(hand_in, lab, link),
                Event::MarkdownOpened(files) if !lab.is_embedded() => {
                    self.deliver(
                        Msg::Editor(editor::Msg::Draft(DraftMsg::File(FileMsg::Markdown(files.clone())))),
                        lab,
                        link,
                    );
                }
                Event::PicturesDropped(files) => {
                    self.deliver(
                        Msg::Editor(editor::Msg::Draft(DraftMsg::File(FileMsg::DropPictures(files.to_vec())))),
                        lab,
                        link,
                    );
                }
                Event::DraftContinued(run) => self.effects.extend(self.editor.continue_draft(run.clone(), lab)),
                Event::LessonTextOpened(text) => self.editor.read_warnings(text),
                Event::Applying(effect) => {
                    chapter::before_effect(&mut self.player, effect, lab, &link.map(Msg::Player));
                    self.presenter.before_effect(lab, effect);
                    if matches!(**effect, Effect::ShowTab(Tab::Editor)) {
                        self.editor.open(&mut self.player, lab, &mut self.effects);
                    }
                }
                Event::Applied => self.presenter.after_effect(&self.player, lab),
                Event::Saving => self.editor.store_for_reload(&self.player, lab),
                Event::DialogChanged | Event::PanelChanged | Event::StoredElsewhere => {
                    self.editor.follow_page(&self.player, lab, &link.map(Msg::Editor));
                }
                Event::Rendered => self.editor.move_focus(),
                _ => {}
            }
        }
        self.settle(lab);
        homework::on_event(&mut self.homework, event, lab, &mut self.effects);
        self.presenter.update_projector(event, &self.player, lab);
        std::mem::take(&mut self.effects)
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        // The audience window also mirrors what changes without a message, such as scrolling.
        lab.env().mode.is_presenter() || javascript::is_awaited(&self.player)
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let (player, is_playing) = (&self.player, self.player.playback().is_some());
        let is_presenter = lab.env().mode == Mode::Presenter;
        match slot {
            Slot::Page => self.page(lab, link, slots),
            _ if player.suppresses(slot, lab) => Some(Html::default()),
            Slot::Title => player.title(lab).map(|title| html! { <h1 title="">{ title }</h1> }),
            Slot::Main if is_presenter => column::calculator(player, lab, slots),
            Slot::Tab(Tab::Lesson) if is_presenter => {
                Some(column::view(&self.presenter, player, lab, &link.map(Msg::Presenter), &link.map(Msg::Player)))
            }
            Slot::Tab(Tab::Lesson) => self.card(lab, link),
            Slot::Tab(Tab::Editor) => Some(editor::form::view(&self.editor, lab, &link.map(Msg::Editor))),
            Slot::Toolbar => Some(toolbar::menu_items(player, lab, &link.effects)),
            Slot::PictureMarks if !lab.is_half() => {
                let subject = player.playback().map(|playback| subject::overlay(playback, lab));
                let choices = prediction::stage_overlay(player, lab, &link.map(Msg::Player));
                let picks = editor::picker::overlay(&self.editor, lab, &link.map(Msg::Editor));
                Some(html! { <>{ subject }{ player.marks.overlay(lab) }{ choices }{ picks }</> })
            }
            Slot::StageTools => page::whole_button(lab, &link.effects),
            // The lesson has its own next step.
            Slot::NextStep => is_playing.then(Html::default),
            Slot::Dialog(Dialog::Course) => Some(course_map::view(player, lab, &link.map(Msg::Player), slots)),
            Slot::Dialog(Dialog::LessonError) => player.error_dialog(lab, &link.map(Msg::Player), slots),
            Slot::Dialog(Dialog::SendLesson) => self.editor.send_dialog(lab, &link.map(Msg::Editor), slots),
            Slot::Dialog(Dialog::HandIn) => hand_in::dialog(&self.homework, lab, &link.map(Msg::Homework), slots),
            _ => None,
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
    fn deliver(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) {
        let Self { player, editor, presenter, homework, effects, .. } = self;
        let is_blank = presenter.is_blank() && player.playback().is_some() && player.has_audience(lab);
        match msg {
            Msg::Player(player::Msg::Blank) => presenter.toggle_blank(),
            // The clicker first brings the audience's picture back.
            Msg::Player(player::Msg::Next | player::Msg::Back) if is_blank => presenter.toggle_blank(),
            Msg::Player(player::Msg::Close) if player.is_preview() => editor.open(player, lab, effects),
            Msg::Player(msg) => player.update(msg, lab, &link.map(Msg::Player)),
            Msg::Editor(msg) => editor.update(msg, player, lab, &link.map(Msg::Editor), effects),
            Msg::Presenter(msg) => presenter.update(msg, player, lab, &link.map(Msg::Presenter), effects),
            Msg::Homework(msg) => homework.update(msg, player, lab, &link.map(Msg::Homework), effects),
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
        self.player.release_address();
        self.player.report_history(lab);
        Presenter::choose_mode(&self.player, lab);
        let drafted = self.editor.step_on_stage(lab).filter(|_| !self.editor.is_picking(lab));
        self.player.apply_layout(lab, drafted.map(|step| (&self.editor.draft.lesson, step)));
        // Opening a challenge may replace the run, and the step applies to the new one.
        homework::follow_step(&mut self.homework, &self.player, lab);
        self.player.apply_step(lab);
        self.editor.follow_open_step(lab);
        let drawn = self.player.playback().map(Playback::step).or_else(|| self.editor.step_on_stage(lab));
        lab.draw_step(&drawn.filter(|_| !self.editor.is_picking(lab)).map_or_default(Step::drawn));
        self.player.follow_marks(lab, self.editor.step_on_stage(lab));
        self.effects.append(&mut self.player.take_effects());
    }

    /// Opens the lesson and the hand-in in the address. The first time, it also restores this tab's lesson, editor and presentation.
    fn read_address(&mut self, lab: &mut Lab, link: &Link<Msg>) {
        let (is_first, player_link) = (!lab.has_started(), link.map(Msg::Player));
        if is_first {
            self.homework.start_package(&mut self.player, &player_link);
        }
        let request = self.player.read_address(is_first, lab, &player_link);
        self.relay_changes(lab);
        if is_first && !lab.is_embedded() {
            self.presenter.restore(lab, &link.map(Msg::Presenter), &mut self.effects);
        }
        if is_first && lab.env().mode == Mode::Standalone {
            self.editor.restore(&mut self.player, lab);
        }
        self.player.open_request(request, lab, &player_link);
        self.relay_changes(lab);
        if let Some(hand_in) = homework::linked_hand_in().filter(|_| !lab.is_embedded()) {
            self.open_hand_in(&hand_in, lab, link);
        }
    }

    /// Shows a hand-in in its challenge. If that lesson isn't at hand, the lab keeps showing the student's system.
    fn open_hand_in(&mut self, hand_in: &HandIn, lab: &mut Lab, link: &Link<Msg>) {
        self.homework.start_review(hand_in.clone());
        if !homework::go_to_task(&hand_in.task, &mut self.player, lab) {
            self.player.close(lab);
            self.relay_changes(lab);
            self.effects.extend(homework::open_lesson_of(hand_in, &mut self.player, lab, &link.map(Msg::Player)));
        }
    }

    /// Renders what replaces the lab's page: the handout, the lesson's page or a slide.
    fn page(&self, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let player = &self.player;
        if self.editor.handout.is_some() {
            self.editor.handout_page(player, lab, &link.map(Msg::Editor))
        } else if lab.env().is_lesson {
            Some(page::view(player, lab, player.playback()?, &link.map(Msg::Player), slots))
        } else {
            let view = match lab.env().mode {
                Mode::Audience => audience::view,
                Mode::Slide => column::beside_slide,
                _ => return None,
            };
            Some(view(&self.presenter, player, lab, &link.map(Msg::Presenter), &link.map(Msg::Player), slots))
        }
    }

    /// Renders the reader's card.
    fn card(&self, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        let (player, playback) = (&self.player, self.player.playback()?);
        let extras = card::Extras {
            tools: player.is_teaching().then(|| toolbar::view(player, lab, playback, link)),
            challenge: homework::for_card(&self.homework, player, lab, &link.map(Msg::Homework)),
        };
        Some(card::view(player, lab, playback, extras, &link.map(Msg::Player)))
    }
}
