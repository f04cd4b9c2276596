//! Handling the lessons' messages, and opening the lesson that the address requests.

use ha_lab_view::lesson::{Answers, Draft, Edit, Move};

use super::{DRAFT, KEEP_MS, Lessons, Msg, chapter, forecast, hand_out, judge, pair, program, question, run, shelf};
use crate::browser;
use crate::core::{Dialog, Effect, Lab, Link};

impl Lessons {
    pub(super) fn handle(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) {
        match msg {
            Msg::Ready(name) => {
                if let Some(lesson) = shelf::named(name) {
                    self.effects.push(Effect::CloseDialog);
                    run::open(self, lab, lesson, Some(name.to_owned()), 0);
                }
            }
            Msg::Chapter(chapter, step) => chapter::fetch(chapter, chapter::At::Step(step), link),
            Msg::Fetched(fetched) => chapter::arrive(self, lab, fetched),
            Msg::Turn(forward) => self.turn(lab, forward),
            Msg::Fold => self.is_open ^= true,
            Msg::Leave => run::leave(self, lab),

            Msg::Program(text) => program::change(self, text),
            Msg::Run => program::run(self, lab, link),
            Msg::Answer(answer) => program::hear(self, lab, answer),
            Msg::Judge => judge::start(self, lab, link),
            Msg::Judged(message) => judge::handle(self, message),
            Msg::Worst => judge::show_worst(self, lab),

            Msg::Choose(choice) => forecast::choose(self, lab, choice),
            Msg::Draw(pen) => forecast::draw(self, lab, pen),
            Msg::See => forecast::see(self, lab),
            Msg::Anew => {
                if let Some(step) = self.playing.as_ref().map(|playing| playing.progress.step) {
                    run::make_and_tell(self, lab, Move::Show(step));
                }
            }
            Msg::Hands(choice, hands) => question::answer(self, lab, |answers| answers.count(choice, &hands)),
            Msg::Count => self.counts ^= true,
            Msg::Again => question::answer(self, lab, Answers::vote_again),
            Msg::Reveal => question::answer(self, lab, |answers| answers.revealed ^= true),

            Msg::Add => self.add_step(lab),
            Msg::Edit(edit) => self.edit_draft(edit),
            Msg::Save => self.save_draft(),
            Msg::Try => {
                self.effects.push(Effect::CloseDialog);
                run::open(self, lab, self.draft.lesson.clone(), None, self.draft.open.unwrap_or_default());
            }
            Msg::Rework => self.edit_playing_lesson(),
            Msg::Fresh => {
                self.draft = Draft::default();
                self.store_draft();
            }

            Msg::Present => pair::present(self, lab, link),
            Msg::OpenHall => pair::open_hall(self, lab),
            Msg::EndPresent => pair::end(self, lab),
            Msg::Heard(text) => pair::hear(self, lab, &text),
            Msg::Beat => pair::beat(self, lab),
            Msg::FromZero => pair::from_zero(self),

            Msg::HandOut(kind) => {
                self.addresses = hand_out::addresses(self);
                self.came = hand_out::came(self, kind);
                self.hand_out = kind;
                lab.pace.playing = false;
            }
            Msg::Print => self.effects.push(Effect::Print),
        }
    }

    /// Opens the lesson in the query. The first time, it also restores this tab's lesson and presentation.
    pub(super) fn read_address(&mut self, lab: &mut Lab, link: &Link<Msg>) {
        let requested = browser::query("lesson").filter(|_| run::is_new(&browser::search()));
        if !std::mem::replace(&mut self.has_started, true) {
            if requested.is_none() {
                run::go_on(self, lab, link);
            }
            pair::settle(self, lab, link);
        }
        let Some(name) = requested else { return };
        let step = browser::query("step").and_then(|step| step.parse::<usize>().ok()).unwrap_or(1).saturating_sub(1);
        match (shelf::named(&name), chapter::named(&name)) {
            (Some(lesson), _) => run::open(self, lab, lesson, Some(name), step),
            (None, Some(chapter)) => chapter::fetch(chapter, chapter::At::Step(step), link),
            (None, None) => self.notify(ha_lab_text::no_lesson(lab.lang, &name)),
        }
    }

    /// Goes to the next or the previous step. An open prediction is answered first.
    fn turn(&mut self, lab: &mut Lab, forward: bool) {
        if forward && forecast::goes_on(self, lab) {
            return;
        }
        if let Some(to) =
            self.playing.as_ref().and_then(|playing| if forward { playing.next() } else { playing.back() })
        {
            run::make_and_tell(self, lab, to);
        }
    }

    /// Adds the current state to the draft, as a step.
    fn add_step(&mut self, lab: &mut Lab) {
        lab.pace.playing = false;
        if !self.draft.add(lab.snapshot()) {
            return self.notify(lab.lang.lesson().full);
        }
        self.effects.push(Effect::Open(Dialog::LessonEditor));
        self.store_draft();
    }

    fn edit_draft(&mut self, edit: Edit) {
        self.draft.edit(edit);
        self.missing.clear();
        self.is_unkept = true;
        // Serializing a long lesson is too slow for every key press.
        if browser::now_ms() - self.kept_ms > KEEP_MS {
            self.store_draft();
        }
    }

    /// Makes the lesson that is playing the draft.
    fn edit_playing_lesson(&mut self) {
        let Some(playing) = &self.playing else { return };
        self.draft = Draft::of(playing.lesson.clone());
        self.draft.open = Some(playing.progress.step);
        self.effects.push(Effect::Open(Dialog::LessonEditor));
        self.store_draft();
    }

    /// Saves the draft as a file, or lists what it lacks.
    fn save_draft(&mut self) {
        self.missing = self.draft.problems();
        if self.missing.is_empty() {
            let url = browser::data_url("application/json", &self.draft.lesson.to_json());
            self.effects.push(Effect::Download(self.draft.file_name(), url));
        }
    }

    pub(super) fn store_draft(&mut self) {
        (self.is_unkept, self.kept_ms) = (false, browser::now_ms());
        self.effects.push(Effect::Store(DRAFT, self.draft.to_text()));
    }
}
