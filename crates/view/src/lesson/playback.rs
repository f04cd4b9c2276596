//! A lesson that is played: at which step it is, and what leads to the next one.
//!
//! What always holds: the step is one that there is; a step with the moment of the one before leaves the run alone, so what was
//! done by hand can be asked about.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_sim::SimTime;
use serde::{Deserialize, Serialize};

use super::{Answers, Grid};

/// A lesson, and how far it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Playback {
    /// The lesson; it has a step at least.
    pub lesson: Lesson,
    /// Its name in addresses, if it is a ready one.
    pub name: Option<String>,
    /// How far it is.
    pub progress: Progress,
}

/// How far a lesson is, and what was answered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The step that is shown.
    pub step: usize,
    /// The run plays on to the next step.
    pub on_the_way: bool,
    /// What was answered, by step.
    pub answers: BTreeMap<usize, Answers>,
}

/// How to get to a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Move {
    /// Its moment is shown at once.
    Show(usize),
    /// The run plays on until there.
    Play(usize),
    /// Only the words change.
    Stay(usize),
}

impl Playback {
    /// From the beginning; none if it has no steps.
    pub fn new(lesson: Lesson, name: Option<String>) -> Option<Self> {
        (!lesson.steps.is_empty()).then_some(Self { lesson, name, progress: Progress::default() })
    }

    /// With another progress, as far as this lesson has such steps.
    #[must_use]
    pub fn at(mut self, mut progress: Progress) -> Self {
        let last = self.lesson.steps.len() - 1;
        progress.on_the_way &= progress.step < last;
        progress.step = progress.step.min(last);
        progress.answers.retain(|step, answers| {
            let step = self.lesson.steps.get(*step).filter(|step| step.question.is_some());
            let grid = step.and_then(|step| Some(Grid::of(step, step.forecast()?)));
            let is_on_paper = |drawn| grid.is_some_and(|grid| super::Drawing::fits(drawn, &grid));
            step.is_some_and(|step| answers.fit(step.answers())) && answers.drawn.as_ref().is_none_or(is_on_paper)
        });
        self.progress = progress;
        self
    }

    /// The step that is shown.
    pub fn step(&self) -> &Step {
        &self.lesson.steps[self.progress.step]
    }

    /// The step after it.
    pub fn ahead(&self) -> Option<&Step> {
        self.lesson.steps.get(self.progress.step + 1)
    }

    /// What leads on. Who is on the way already is there at once.
    pub fn next(&self) -> Option<Move> {
        let (here, next) = (self.step(), self.progress.step + 1);
        let ahead = self.ahead()?;
        // The run that has answered a question is further than the question.
        let answered = here.forecast().filter(|_| self.has_come()).map(|forecast| forecast.until);
        Some(if self.progress.on_the_way {
            Move::Show(next)
        } else if ahead.moment == here.moment && answered.is_none() {
            Move::Stay(next)
        } else if ahead.is_ahead_of(here) && answered.is_none_or(|until| until < ahead.moment.session.now) {
            Move::Play(next)
        } else {
            Move::Show(next)
        })
    }

    /// What leads back. Who is on the way returns to where it began.
    pub fn back(&self) -> Option<Move> {
        let step = self.progress.step;
        if self.progress.on_the_way || self.awaited().is_some() {
            return Some(Move::Show(step));
        }
        let before = step.checked_sub(1)?;
        let is_same = self.lesson.steps[before].moment == self.step().moment && !self.has_come();
        Some(if is_same { Move::Stay(before) } else { Move::Show(before) })
    }

    /// Notes a move; what does not exist is not gone to.
    pub fn make(&mut self, to: Move) {
        let (Move::Show(step) | Move::Play(step) | Move::Stay(step)) = to;
        if step >= self.lesson.steps.len() {
            return;
        }
        // Who goes back to a question answers it anew.
        if to == Move::Show(self.progress.step)
            && !self.progress.on_the_way
            && let Some(answers) = self.progress.answers.get_mut(&step).filter(|answers| answers.stands)
        {
            answers.take_back();
        }
        self.progress.on_the_way = matches!(to, Move::Play(_)) && step > 0;
        self.progress.step = if self.progress.on_the_way { step - 1 } else { step };
    }

    /// The pause point is reached.
    pub fn arrive(&mut self) {
        if std::mem::take(&mut self.progress.on_the_way) {
            self.progress.step += 1;
        }
    }

    /// What was answered at this step; none if it asks nothing.
    pub fn answers(&mut self) -> Option<&mut Answers> {
        self.step().question.as_ref()?;
        let choices = self.step().answers();
        Some(self.progress.answers.entry(self.progress.step).or_insert_with(|| Answers::new(choices)))
    }

    fn answered(&self) -> Option<&Answers> {
        self.progress.answers.get(&self.progress.step)
    }

    /// Whether the run has answered the question of this step.
    fn has_come(&self) -> bool {
        self.answered().is_some_and(|answers| answers.came.is_some())
    }

    /// Until when the run goes on to answer it, once somebody's answer stands.
    pub fn awaited(&self) -> Option<SimTime> {
        self.answered().filter(|answers| answers.stands && answers.came.is_none())?;
        self.step().forecast().map(|forecast| forecast.until)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lesson() -> Playback {
        let lesson = Lesson::parse(
            r#"{ "lesson": 1, "steps": [
                { "moment": { "scenario": "crash", "at": "5s" } },
                { "question": { "ask": { "en": "?" }, "choices": [
                    { "text": { "en": "a" }, "right": true }, { "text": { "en": "b" } } ] } },
                { "moment": { "at": "20s" } },
                { "moment": { "scenario": "split-brain", "at": "1s" } } ] }"#,
        );
        Playback::new(lesson.unwrap(), None).expect("it has steps")
    }

    #[test]
    fn it_asks_plays_on_to_the_pause_point_and_shows_another_run() {
        let mut playing = lesson();
        let mut moves = Vec::new();
        while let Some(next) = playing.next() {
            moves.push(next);
            playing.make(next);
            playing.arrive();
        }
        assert_eq!(moves, [Move::Stay(1), Move::Play(2), Move::Show(3)]);
        assert_eq!(playing.back(), Some(Move::Show(2)));
    }

    #[test]
    fn a_second_press_on_the_way_jumps_and_back_returns_to_where_it_began() {
        let mut playing = lesson();
        playing.make(Move::Stay(1));
        playing.make(Move::Play(2));
        assert_eq!((playing.progress.step, playing.progress.on_the_way), (1, true));
        assert_eq!(playing.next(), Some(Move::Show(2)));
        assert_eq!(playing.back(), Some(Move::Show(1)));
    }

    #[test]
    fn the_run_goes_on_until_it_has_answered() {
        let lesson = Lesson::parse(
            r#"{ "lesson": 1, "steps": [
                { "moment": { "scenario": "crash", "at": "9s" }, "question": { "ask": { "en": "Who?" }, "forecast": "master" } },
                { "moment": { "at": "20s" } } ] }"#,
        );
        let mut playing = Playback::new(lesson.unwrap(), None).expect("it has steps");
        assert_eq!((playing.awaited(), playing.next()), (None, Some(Move::Play(1))), "who does not answer may go on");
        let answers = playing.answers().unwrap();
        (answers.chosen, answers.stands) = (Some(1), true);
        assert_eq!(playing.awaited(), Some(SimTime::from_us(20_000_000)));
        assert_eq!(playing.back(), Some(Move::Show(0)));
        playing.answers().unwrap().came =
            Some(ha_lab_engine::lesson::ForecastOutcome::Master(ha_lab_engine::lesson::Master::Node(2)));
        assert_eq!((playing.awaited(), playing.next()), (None, Some(Move::Show(1))), "the run is already there");
        let kept: Progress = serde_json::from_str(&serde_json::to_string(&playing.progress).unwrap()).unwrap();
        assert_eq!(playing.clone().at(kept).progress, playing.progress, "a reload keeps the answer");
        playing.make(Move::Show(0));
        assert_eq!(playing.answers().unwrap(), &Answers::new(3), "and asks anew who wants that");
    }

    #[test]
    fn what_was_kept_of_another_lesson_is_fitted_to_this_one() {
        let mut kept = Progress { step: 9, on_the_way: true, ..Progress::default() };
        kept.answers.insert(0, Answers::new(2));
        kept.answers.insert(1, Answers::new(5));
        let playing = lesson().at(kept);
        assert_eq!(playing.progress, Progress { step: 3, ..Progress::default() });
    }
}
