//! The calls from the player to the editor, the presenter and homework, whose code the page fetches later.

use ha_lab_engine::lesson::HandIn;
use yew::Html;

use super::editor::{self, DraftMsg, FileMsg};
use super::homework::{self, Homework, hand_in};
use super::player::{self, LessonPlayer, course_map};
use super::presenter::{audience, column};
use super::{Lessons, Msg};
use crate::core::{Dialog, Effect, Event, Lab, Link, Mode, Slot, Slots, Tab};

ha_lab_systems::on_demand! {
    pub(super) fn deliver(lessons: &mut Lessons, msg: Msg, lab: &mut Lab, link: &Link<Msg>) = Lessons::dispatch;
    pub(super) fn read_address(lessons: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) = Lessons::restore_and_open;
    pub(super) fn on_event(lessons: &mut Lessons, event: &Event, had_open_task: bool, lab: &mut Lab, link: &Link<Msg>) =
        Lessons::pass_event;
    pub(super) fn after_event(lessons: &mut Lessons, event: &Event, lab: &mut Lab) = |lessons, event, lab| {
        homework::on_event(&mut lessons.homework, event, lab, &mut lessons.effects);
        lessons.presenter.update_projector(event, &lessons.player, lab);
    };
    pub(super) fn follow_step(homework: &mut Homework, player: &LessonPlayer, lab: &mut Lab) = homework::follow_step;
    pub(super) fn view(lessons: &Lessons, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> = Lessons::tools_view;
}

impl Lessons {
    fn dispatch(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) {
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

    /// Passes an event on, after the player has had it.
    fn pass_event(&mut self, event: &Event, had_open_task: bool, lab: &mut Lab, link: &Link<Msg>) {
        let draft = |msg| Msg::Editor(editor::Msg::Draft(msg));
        match event {
            Event::Frame { .. } | Event::Seeked if had_open_task && !self.player.has_open_task() => {
                self.dispatch(draft(DraftMsg::TaskMet), lab, link);
            }
            Event::HandInOpened(hand_in) => self.open_hand_in(hand_in, lab, link),
            Event::MarkdownOpened(files) if !lab.is_embedded() => {
                self.dispatch(draft(DraftMsg::File(FileMsg::Markdown(files.clone()))), lab, link);
            }
            Event::PicturesDropped(files) => {
                self.dispatch(draft(DraftMsg::File(FileMsg::DropPictures(files.to_vec()))), lab, link);
            }
            Event::DraftContinued(run) => self.effects.extend(self.editor.continue_draft(run.clone(), lab)),
            Event::LessonTextOpened(text) => self.editor.read_warnings(text),
            Event::Applying(effect) => {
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

    /// Opens the lesson and the hand-in in the address. The first time, it also restores this tab's lesson, editor and presentation.
    fn restore_and_open(&mut self, lab: &mut Lab, link: &Link<Msg>) {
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

    fn tools_view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let (player, editor, mode) = (&self.player, &self.editor, lab.env().mode);
        let presented = |view: fn(_, _, _, &_, &_, _) -> Html| {
            Some(view(&self.presenter, player, lab, &link.map(Msg::Presenter), &link.map(Msg::Player), slots))
        };
        match slot {
            Slot::Page if editor.handout.is_some() => editor.handout_page(player, lab, &link.map(Msg::Editor)),
            Slot::Page if mode == Mode::Audience => presented(audience::view),
            Slot::Page if mode == Mode::Slide => presented(column::beside_slide),
            Slot::Main if mode == Mode::Presenter => column::calculator(player, lab, slots),
            Slot::Tab(Tab::Lesson) if mode == Mode::Presenter => {
                Some(column::view(&self.presenter, player, lab, &link.map(Msg::Presenter), &link.map(Msg::Player)))
            }
            Slot::Tab(Tab::Lesson) => {
                self.card(homework::for_card(&self.homework, player, lab, &link.map(Msg::Homework)), lab, link)
            }
            Slot::Tab(Tab::Editor) => Some(editor::form::view(editor, lab, &link.map(Msg::Editor))),
            Slot::PictureMarks if !lab.is_half() => editor::picker::overlay(editor, lab, &link.map(Msg::Editor)),
            Slot::Dialog(Dialog::Course) => Some(course_map::view(player, lab, &link.map(Msg::Player), slots)),
            Slot::Dialog(Dialog::LessonError) => player.error_dialog(lab, &link.map(Msg::Player), slots),
            Slot::Dialog(Dialog::SendLesson) => editor.send_dialog(lab, &link.map(Msg::Editor), slots),
            Slot::Dialog(Dialog::HandIn) => hand_in::dialog(&self.homework, lab, &link.map(Msg::Homework), slots),
            _ => None,
        }
    }
}
