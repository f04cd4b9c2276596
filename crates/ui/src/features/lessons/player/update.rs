//! Handles the player's messages, and the app's events.

use ha_lab_engine::lesson::Lesson;
use ha_lab_view::lesson::{Answers, Move, Playback};

use super::{
    LessonPlayer, Msg, QuestionMsg, TEACHING_KEY, builtin, chapter, course_map, javascript, playback, prediction,
    question, subject, task, turn,
};
use crate::browser;
use crate::core::{Dialog, Effect, Event, Lab, Link, Tab};

impl LessonPlayer {
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) {
        match msg {
            Msg::OpenBuiltin(name, step) => self.open_builtin(lab, name, step),
            Msg::OpenChapter(chapter, step) => chapter::fetch(chapter, chapter::Start::Step(step), link),
            Msg::OpenDrill => {
                self.effects.push(Effect::CloseDialog);
                self.leave(lab);
                browser::set_hash(&ha_lab_drill::Address::Guided.fragment());
            }
            Msg::ChapterRequested => chapter::on_requested(self, lab),
            Msg::ChapterFetched(fetched) => chapter::on_fetched(self, lab, fetched),
            Msg::Loaded(loaded) => self.on_loaded(lab, loaded),
            Msg::Next => self.next_step(lab),
            Msg::Back => self.previous_step(lab),
            Msg::Show(step) => self.go_to_and_sync(lab, Move::Show(step)),
            Msg::Attempt(option) => turn::attempt(self, lab, option),
            Msg::ShowSolution => task::show_solution(self, lab),
            Msg::Search(query) => {
                self.effects.push(Effect::Publish(Event::Searched(query.as_str().into())));
                self.query = query;
            }
            Msg::ToggleSteps(name) => self.expanded = Some(name).filter(|name| self.expanded != Some(name)),
            Msg::ListSteps => {
                self.expanded = self.playback.as_ref().and_then(course_map::name_of);
                self.effects.push(Effect::Open(Dialog::Course));
            }
            Msg::Blank => {}
            Msg::ToggleTeaching => {
                self.is_teaching ^= true;
                self.effects.push(Effect::Store(TEACHING_KEY, u8::from(self.is_teaching).to_string()));
            }
            Msg::Close => self.leave(lab),

            Msg::EditJavaScript(text) => javascript::edit(self, text, lab),
            Msg::RunJavaScript => javascript::run(self, lab, link),
            Msg::JavaScriptAnswered(answer) => javascript::on_answer(self, lab, answer),

            Msg::Question(msg) => self.update_question(msg, lab),
        }
    }

    pub fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) {
        task::on_event(self, event, lab);
        turn::on_event(self, event, lab);
        match event {
            Event::Frame { played } => {
                if *played && self.pause_at.is_some_and(|pause_at| pause_at <= lab.player().now()) {
                    self.on_pause_reached(lab);
                }
                javascript::poll(self, lab);
            }
            // A link to another snapshot leaves the lesson that this tab was in.
            Event::LoadedFromLink => playback::clear_storage(),
            Event::LessonRevisited(entry) => self.revisit(entry, lab, link),
            Event::LessonChosen(name, step) => self.update(course_map::open(name, *step), lab, link),

            // A search result on the course map.
            Event::Applying(effect)
                if matches!(**effect, Effect::Load(_) | Effect::LoadBuiltin(_))
                    && lab.dialog() == Some(Dialog::Course) =>
            {
                self.leave(lab);
            }
            Event::Applying(effect)
                if matches!(**effect, Effect::Publish(Event::LevelsChosen | Event::LevelChosen(_))) =>
            {
                self.leave(lab);
            }
            Event::LessonOpened(lesson) => {
                let playback = self.playback_of(Lesson::clone(lesson), None);
                let step = playback.map_or(0, |playback| self.course.last(&playback.key));
                self.open(lab, Lesson::clone(lesson), None, step);
            }
            // The user's own system needs the lab's page, and the lesson's text doesn't describe it.
            Event::Applying(effect) if matches!(**effect, Effect::LoadUndoably(..)) && lab.env().is_lesson => {
                self.leave(lab);
            }
            Event::DialogChanged if lab.dialog() != Some(Dialog::LessonError) => {
                (self.failure, self.query) = (None, String::new());
            }
            // Another run has another selection.
            Event::RunReplaced => (self.applied_step, self.marks) = Default::default(),
            Event::LayoutChanged if lab.env().is_lesson => self.seeks_subject = true,
            Event::Rendered if self.seeks_subject => {
                self.seeks_subject = false;
                self.playback.iter().for_each(|playback| subject::scroll_into_view(lab, playback.step()));
            }
            _ => {}
        }
    }

    fn open_builtin(&mut self, lab: &mut Lab, name: &str, step: usize) {
        if let Some(lesson) = builtin::find(name) {
            self.effects.push(Effect::CloseDialog);
            self.open(lab, lesson, Some(name.to_owned()), step);
        }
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

    /// Goes to the next step, unless a prediction has to be resolved first.
    fn next_step(&mut self, lab: &mut Lab) {
        if !self.click(lab, true)
            && !prediction::handle_next(self, lab)
            && !turn::skip_ahead(self, lab)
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

    /// Handles "Next" or "Back" in front of an audience. Returns false if it should move to another step.
    fn click(&mut self, lab: &mut Lab, is_forward: bool) -> bool {
        let Some(playback) = self.playback.as_ref().filter(|_| self.has_audience(lab)) else { return false };
        let (is_prediction, is_moving) = (playback.outcome_time().is_some(), playback.progress.on_the_way);
        let has_answer = playback.step().question.as_ref().is_some_and(|question| !question.is_open());
        let is_asking = playback.is_asking();
        let (step, is_watched) = (playback.progress.step, playback.has_outcome() && playback.is_choice_watched());
        let is_revealed =
            playback.progress.answers.get(&playback.progress.step).is_some_and(|answers| answers.revealed);
        if lab.dialog().is_some() || lab.popover() {
            self.effects.push(Effect::CloseTopmost);
        } else if matches!(lab.tab(), Some(Tab::Why | Tab::Settings)) {
            lab.show_tab(Tab::Lesson);
        } else if !has_answer || is_moving {
            return false;
        } else if is_forward && is_asking && is_prediction {
            prediction::submit(self, lab);
        } else if !is_forward && is_watched {
            self.go_to_and_sync(lab, Move::Show(step));
        } else if is_forward && is_asking || !is_forward && is_revealed {
            question::update_answers(self, lab, |answers| answers.revealed = is_forward);
        } else {
            return false;
        }
        true
    }
}
