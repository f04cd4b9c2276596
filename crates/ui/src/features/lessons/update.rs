//! Handles the lessons' messages, and opens the lesson that the address requests.

use ha_lab_view::lesson::{Answers, Draft, Edit, Move, Playback};

use super::handout::Handout;
use super::{
    DRAFT_KEY, EditorMsg, Lessons, Msg, PresentationMsg, QuestionMsg, STORE_INTERVAL_MS, TEACHING_KEY, builtin,
    challenge, chapter, playback, prediction, program, question,
};
use crate::browser;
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
            Msg::Next => self.next_step(lab),
            Msg::Back => self.previous_step(lab),
            Msg::ToggleTeaching => {
                self.is_teaching ^= true;
                self.effects.push(Effect::Store(TEACHING_KEY, u8::from(self.is_teaching).to_string()));
            }
            Msg::Close => self.close(lab),

            Msg::EditProgram(text) => program::edit(self, text),
            Msg::RunProgram => program::run(self, lab, link),
            Msg::ProgramAnswered(answer) => program::on_answer(self, lab, answer),
            Msg::Challenge(msg) => challenge::update(self, msg, lab, link),
            Msg::Worker(message) => challenge::on_worker_message(self, message),

            Msg::ShowHandout(edition) => {
                self.handout = edition.map(|edition| Handout::new(self.playback.as_ref(), edition));
                lab.pace.playing = false;
            }
            Msg::Print => self.effects.push(Effect::Print),

            Msg::Question(msg) => self.update_question(msg, lab),
            Msg::Editor(msg) => self.update_editor(msg, lab),
            Msg::Presentation(msg) => self.update_presentation(msg, lab, link),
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

    fn update_editor(&mut self, msg: EditorMsg, lab: &mut Lab) {
        match msg {
            EditorMsg::AddStep => self.add_step(lab),
            EditorMsg::Edit(edit) => self.edit_draft(edit),
            EditorMsg::Preview => {
                self.effects.push(Effect::CloseDialog);
                self.open(lab, self.editor.draft.lesson.clone(), None, self.editor.draft.open.unwrap_or_default());
            }
            EditorMsg::Save => self.save_draft(),
            EditorMsg::EditCurrent => self.edit_playing_lesson(),
            EditorMsg::Clear => {
                self.editor.draft = Draft::default();
                self.store_draft();
            }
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

    /// Opens the lesson in the query. The first time, it also restores this tab's lesson and presentation.
    pub(super) fn read_address(&mut self, lab: &mut Lab, link: &Link<Msg>) {
        self.keeps_details = browser::query("details").as_deref() == Some("1");
        let requested = browser::query("lesson").filter(|_| playback::record_request(&browser::search()));
        if !std::mem::replace(&mut self.has_started, true) {
            if requested.is_none() {
                self.restore(lab, link);
            }
            self.restore_presentation(lab, link);
        }
        let Some(name) = requested else { return };
        let step = browser::query("step").and_then(|step| step.parse::<usize>().ok()).unwrap_or(1).saturating_sub(1);
        match (builtin::find(&name), chapter::find(&name)) {
            (Some(lesson), _) => self.open(lab, lesson, Some(name), step),
            (None, Some(chapter)) => chapter::fetch(chapter, chapter::Start::Step(step), link),
            (None, None) => self.notify(ha_lab_text::no_lesson(lab.lang, &name)),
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

    /// Adds the current state to the draft, as a step.
    fn add_step(&mut self, lab: &mut Lab) {
        lab.pace.playing = false;
        if !self.editor.draft.add(lab.snapshot()) {
            return self.notify(lab.lang.lesson().full);
        }
        self.effects.push(Effect::Open(Dialog::LessonEditor));
        self.store_draft();
    }

    fn edit_draft(&mut self, edit: Edit) {
        self.editor.draft.edit(edit);
        self.editor.problems.clear();
        self.editor.is_dirty = true;
        // Serializing a long lesson is too slow for every key press.
        if browser::now_ms() - self.editor.stored_at_ms > STORE_INTERVAL_MS {
            self.store_draft();
        }
    }

    /// Makes the lesson that is playing the draft.
    fn edit_playing_lesson(&mut self) {
        let Some(playback) = &self.playback else { return };
        self.editor.draft = Draft::of(playback.lesson.clone());
        self.editor.draft.open = Some(playback.progress.step);
        self.effects.push(Effect::Open(Dialog::LessonEditor));
        self.store_draft();
    }

    /// Saves the draft as a file, or lists what it lacks.
    fn save_draft(&mut self) {
        self.editor.problems = self.editor.draft.problems();
        if self.editor.problems.is_empty() {
            let url = browser::data_url("application/json", &self.editor.draft.lesson.to_json());
            self.effects.push(Effect::Download(self.editor.draft.file_name(), url));
        }
    }

    pub(super) fn store_draft(&mut self) {
        (self.editor.is_dirty, self.editor.stored_at_ms) = (false, browser::now_ms());
        self.effects.push(Effect::Store(DRAFT_KEY, self.editor.draft.to_text()));
    }
}
