//! Lessons: playing, editing, presenting in two windows, and printing.
//!
//! The logic that needs no browser is in [`ha_lab_view::lesson`]. Lessons are disabled in an embedded lab.

mod card;
mod chapter;
mod drawing;
mod forecast;
mod hall;
mod hand_out;
mod judge;
mod maker;
mod pair;
mod program;
mod prose;
mod question;
mod run;
mod shelf;
mod speaker;
#[cfg(test)]
mod tests;
mod update;

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{ForecastOutcome, Lesson};
use ha_lab_engine::scenario::Problem;
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::program::Answer;
use ha_lab_view::lesson::{Chapter, Draft, Edit, PenInput, Playback, either};
use yew::{Html, html};

use self::hand_out::HandOut;
use crate::browser;
use crate::browser::Storage;
use crate::browser::pool::PoolMessage;
use crate::core::{Dialog, Effect, Event, Feature, Key, Lab, Link, Mode, Page, Shortcut, Slot, Slots};
use crate::widgets::dialog;

/// Its style sheet.
const STYLE: &str = include_str!("../../../../../assets/styles/lesson.css");

/// The draft, for all visits: a lesson may take days.
const DRAFT: &str = "lesson-draft";

/// Real time between two keepings of it while somebody types.
const KEEP_MS: f64 = 2_000.0;

/// Where main.css has a panel beside the stage although the screen is narrow: it is low, too.
const LOW: &str = "(max-height: 639px) and (min-width: 601px)";

/// Everything about lessons that the page knows.
#[derive(Default)]
pub struct Lessons {
    /// The lesson that is played.
    playing: Option<Playback>,
    /// Its text stands where the inspector does otherwise.
    is_open: bool,
    /// Hands are counted, also without a second window.
    counts: bool,
    /// What the reader lets stand in the operator's place.
    program: Option<program::Program>,
    /// What the reader has made of a system, before its judge.
    judging: Option<judge::Judging>,
    /// Challenges that were solved in this browser, by their English names.
    solved: BTreeSet<String>,
    /// The lesson that is being made.
    draft: Draft,
    /// The same lab in another window.
    pair: Option<pair::Pair>,
    /// What is missing in it before it can be saved.
    missing: Vec<Problem>,
    /// Something was typed that is not kept yet.
    is_unkept: bool,
    kept_ms: f64,
    /// What is to be printed.
    hand_out: Option<HandOut>,
    /// How to come to each step from paper.
    addresses: Vec<String>,
    /// What each step's run answers, for the lecturer's paper.
    came: Vec<Option<ForecastOutcome>>,
    /// The time up to which the lesson plays.
    goal: Option<SimTime>,
    /// Whether the address has been read once.
    has_started: bool,
    /// The state before each effect that is being applied, for telling the other window what it changed.
    applying: Vec<Option<pair::Told>>,
    /// The effects of the current update.
    effects: Vec<Effect>,
}

/// What can be wished for.
#[derive(Clone)]
pub enum Msg {
    /// Play this ready lesson.
    Ready(&'static str),
    /// Play this chapter from a step on.
    Chapter(&'static Chapter, usize),
    /// A chapter is here, or cannot be had.
    Fetched(chapter::Fetched),
    /// The program was changed.
    Program(String),
    /// Let it run.
    Run,
    /// The program has looked.
    Answer(Answer),
    /// Judge the system that stands on the stage.
    Judge,
    /// A worker of the judge has said something.
    Judged(PoolMessage),
    /// Show the worst of them.
    Worst,
    /// On to the next step, or back.
    Turn(bool),
    /// Show the text, or the inspector.
    Fold,
    /// No lesson any more.
    Leave,
    /// This is the answer.
    Choose(usize),
    /// Draw the answer.
    Draw(PenInput),
    /// The answer stands: let the run give its own.
    See,
    /// Answer the question anew.
    Anew,
    /// So many hands for this choice.
    Hands(usize, String),
    /// Count hands, or let everybody choose alone.
    Count,
    /// Another vote.
    Again,
    /// Show the right answer.
    Reveal,
    /// Collect this moment.
    Add,
    /// Change the draft.
    Edit(Edit),
    /// Play the draft.
    Try,
    /// Save the draft as a file.
    Save,
    /// Go on with the lesson that is played.
    Rework,
    /// Begin another draft.
    Fresh,
    /// Open the second window.
    Present,
    /// Open the window for the hall again.
    OpenHall,
    /// Close the second window.
    EndPresent,
    /// The other window has said something.
    Heard(String),
    /// A second has passed.
    Beat,
    /// Count the time from zero.
    FromZero,
    /// Show what is to be printed; none: the lab again.
    HandOut(Option<HandOut>),
    /// Print it.
    Print,
}

impl Feature for Lessons {
    type Msg = Msg;

    fn start(&mut self, _: &Lab, _: &Link<Msg>) {
        self.is_open = true;
        self.solved = judge::solved();
        self.draft = Storage::Local.get(DRAFT).and_then(|text| Draft::from_text(&text)).unwrap_or_default();
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        if !lab.is_embedded() {
            self.handle(msg, lab, link);
        }
        std::mem::take(&mut self.effects)
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match event {
            _ if lab.is_embedded() => {}
            Event::Frame { played } => {
                if *played && self.goal.is_some_and(|goal| goal <= lab.player.now()) {
                    run::arrive(self, lab);
                }
                program::look(self, lab);
            }
            // A link to another snapshot leaves the lesson that this tab was in.
            Event::LoadedFromLink => run::forget(),
            Event::AddressRead => self.read_address(lab, link),
            Event::LessonChosen(name) => self.handle(Msg::Ready(name), lab, link),
            Event::LessonOpened(lesson) => run::open(self, lab, Lesson::clone(lesson), None, 0),
            Event::Applying(effect) => self.applying.push(pair::before(self, lab, effect)),
            Event::Applied => {
                if let Some(before) = self.applying.pop().flatten() {
                    pair::tell(self, lab, before);
                }
            }
            Event::Leaving if self.is_unkept => self.store_draft(),
            _ => {}
        }
        std::mem::take(&mut self.effects)
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let w = lab.lang.lesson();
        match slot {
            Slot::Page => match self.hand_out {
                Some(kind) => hand_out::view(lab, self, kind, link),
                None => lab.is_audience().then(|| hall::view(lab, self, link, slots)),
            },
            Slot::Title => self.title(lab).map(|title| html! { <h1 title="">{ title }</h1> }),
            Slot::AboveMain if is_above_stage(lab) => self.card(lab, link),
            // In a step that compares two runs, the metrics of one of them would mislead.
            Slot::Panel
                if lab.twin.is_some() && self.playing.as_ref()?.step().beside.is_some() && !is_above_stage(lab) =>
            {
                Some(
                    html! { <aside class="panel l-two" aria-label={lab.lang.compare().panel}>{ self.card(lab, link) }</aside> },
                )
            }
            Slot::PanelBody if !is_above_stage(lab) => {
                let card = self.card(lab, link)?;
                Some(
                    html! { <>{ card }if self.playing.is_none() || !self.is_open { { slots.all(Slot::PanelSections) } }</> },
                )
            }
            Slot::PictureMarks if !lab.is_half() => Some(forecast::on_stage(self, lab, link)),
            // The lesson has its own next step.
            Slot::NextStep => self.playing.is_some().then(Html::default),
            Slot::Dialog(Dialog::Course) => {
                let body = chapter::all(self, lab, link);
                let content =
                    dialog::Content { title: w.to_course, description: w.course_explain, body, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            Slot::Dialog(Dialog::LessonEditor) => {
                let (body, footer) = maker::body(self, lab, link);
                let content =
                    dialog::Content { title: w.make, description: w.make_explain, body, footer, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            _ => None,
        }
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        if self.hand_out.is_some() {
            return Shortcut::Blocked;
        }
        // The arrow keys belong to the lesson unless a control has the focus.
        let has_arrows = !key.on_control && !key.shift;
        match key.name.as_str() {
            _ if lab.is_embedded() || lab.page != Page::Lab => Shortcut::Unhandled,
            "a" if !lab.is_audience() => Shortcut::Send(Msg::Add),
            _ if self.playing.is_none() => Shortcut::Unhandled,
            "PageDown" => Shortcut::Send(Msg::Turn(true)),
            "PageUp" => Shortcut::Send(Msg::Turn(false)),
            "ArrowRight" | "ArrowDown" if has_arrows => Shortcut::Send(Msg::Turn(true)),
            "ArrowLeft" | "ArrowUp" if has_arrows => Shortcut::Send(Msg::Turn(false)),
            _ => Shortcut::Unhandled,
        }
    }

    fn play_limit(&self, _: &Lab) -> Option<SimTime> {
        self.goal.into_iter().chain(self.program.as_ref().and_then(program::Program::next_look)).min()
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Judged(_))
    }
}

/// Whether the lesson is above the stage, in a single column, rather than in the side panel.
fn is_above_stage(lab: &Lab) -> bool {
    lab.env.narrow && !browser::matches(LOW)
}

impl Lessons {
    fn notify(&mut self, text: impl Into<String>) {
        self.effects.push(Effect::Notify(text.into()));
    }

    /// Returns the presenter's column, or the card of the lesson that is playing.
    fn card(&self, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        if lab.env.mode == Mode::Presenter {
            return Some(speaker::view(lab, self, link));
        }
        self.playing.as_ref().map(|playing| card::view(lab, self, playing, link))
    }

    /// Returns the lesson's title while the run is the lesson's. The scenario's own title would give the answer away.
    fn title(&self, lab: &Lab) -> Option<&str> {
        let playing = self.playing.as_ref()?;
        let is_its_run = playing.step().moment.session.scenario == *lab.player.scenario();
        Some(either(lab.lang, &playing.lesson.title)).filter(|title| is_its_run && !title.is_empty())
    }
}
