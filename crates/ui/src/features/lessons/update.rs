//! Handles the lessons' messages.

use ha_lab_view::lesson::{Answers, Move, Playback};

use super::handout::{Edition, Handout};
use super::send::Sending;
use super::{
    Lessons, Msg, PresentationMsg, QuestionMsg, TEACHING_KEY, builtin, challenge, chapter, prediction, program,
    question,
};
use crate::core::{Dialog, Effect, Lab, Link};

impl Lessons {
    pub(super) fn handle(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) {
        match msg {
            Msg::OpenBuiltin(name, step) => {
                if let Some(lesson) = builtin::find(name) {
                    self.effects.push(Effect::CloseDialog);
                    self.open(lab, lesson, Some(name.to_owned()), step);
                }
            }
            Msg::OpenChapter(chapter, step) => chapter::fetch(chapter, chapter::Start::Step(step), link),
            Msg::ChapterFetched(fetched) => chapter::on_fetched(self, lab, fetched),
            Msg::Loaded(loaded) => self.on_loaded(lab, loaded),
            Msg::Next => self.next_step(lab),
            Msg::Back => self.previous_step(lab),
            Msg::ToggleTeaching => {
                self.is_teaching ^= true;
                self.effects.push(Effect::Store(TEACHING_KEY, u8::from(self.is_teaching).to_string()));
            }
            Msg::Close => self.leave(lab),

            Msg::EditProgram(text) => program::edit(self, text),
            Msg::RunProgram => program::run(self, lab, link),
            Msg::ProgramAnswered(answer) => program::on_answer(self, lab, answer),
            Msg::Challenge(msg) => challenge::update(self, msg, lab, link),
            Msg::Worker(message) => challenge::on_worker_message(self, message),

            Msg::ShowHandout(edition) => self.show_handout(edition, lab, link),
            Msg::DrawPictures => self.handout.iter_mut().for_each(|handout| handout.draw(link)),
            Msg::Print => self.effects.push(Effect::Print),

            Msg::Send => {
                if let Some(playback) = &self.playback {
                    self.sending =
                        Some(Sending::new(playback.lesson.clone(), playback.name.clone(), false, &self.solved));
                    self.effects.push(Effect::Open(Dialog::SendLesson));
                }
            }
            Msg::ChooseEdition(edition) => self.sending.iter_mut().for_each(|sending| sending.choose(edition)),
            Msg::SaveEdition => self.effects.extend(self.sending.as_ref().map(Sending::download)),

            Msg::Question(msg) => self.update_question(msg, lab),
            Msg::Editor(msg) => self.update_editor(msg, lab, link),
            Msg::Presentation(msg) => self.update_presentation(msg, lab, link),
        }
    }

    fn show_handout(&mut self, edition: Option<Edition>, lab: &mut Lab, link: &Link<Msg>) {
        lab.pause();
        let Some((edition, playback)) = edition.zip(self.playback.as_ref()) else { return self.handout = None };
        self.handout.get_or_insert_with(|| Handout::new(playback, lab.lang(), link)).choose(edition, playback);
    }

    fn update_question(&mut self, msg: QuestionMsg, lab: &mut Lab) {
        match msg {
            QuestionMsg::Choose(choice) => prediction::choose(self, lab, choice),
            QuestionMsg::Draw(pen) => prediction::draw(self, lab, pen),
            QuestionMsg::Submit => prediction::submit(self, lab),
            QuestionMsg::Retry => {
                if let Some(step) = self.playback.as_ref().map(|playback| playback.progress.step) {
                    self.go_to_and_sync(lab, Move::Show(step));
                }
            }
            QuestionMsg::TogglePolling => self.is_polling ^= true,
            QuestionMsg::Votes(choice, text) => {
                question::update_answers(self, lab, |answers| answers.count(choice, &text));
            }
            QuestionMsg::VoteAgain => question::update_answers(self, lab, Answers::vote_again),
            QuestionMsg::ToggleReveal => question::update_answers(self, lab, |answers| answers.revealed ^= true),
        }
    }

    fn update_presentation(&mut self, msg: PresentationMsg, lab: &mut Lab, link: &Link<Msg>) {
        match msg {
            PresentationMsg::Start => self.start_presentation(lab, link),
            PresentationMsg::ReopenAudience => self.reopen_audience(lab),
            PresentationMsg::End => self.end_presentation(lab),
            PresentationMsg::Received(text) => self.receive(lab, &text),
            PresentationMsg::Heartbeat => self.send_heartbeat(lab),
            PresentationMsg::ResetTimer => self.reset_timer(),
            PresentationMsg::ToggleBlank => self.toggle_blank(),
            PresentationMsg::TogglePanel(panel) => self.toggle_panel(panel),
        }
    }

    /// Goes to the next step, unless a prediction has to be resolved first.
    fn next_step(&mut self, lab: &mut Lab) {
        if !self.click(lab, true)
            && !prediction::handle_next(self, lab)
            && let Some(to) = self.playback.as_ref().and_then(Playback::next)
        {
            self.go_to_and_sync(lab, to);
        }
    }

    fn previous_step(&mut self, lab: &mut Lab) {
        if !self.click(lab, false)
            && let Some(to) = self.playback.as_ref().and_then(Playback::back)
        {
            self.go_to_and_sync(lab, to);
        }
    }
}
