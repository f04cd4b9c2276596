//! Lesson playback: the current step, and the transitions between steps.
//!
//! The current step always exists. A step with the same snapshot as the previous one doesn't reset the run, so it can
//! ask about what the user just did. A step with a program always resets it, because that run was another program's.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::{Importance, Lesson, Step, Turn, TurnOption, Verdict};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use serde::{Deserialize, Serialize};

use super::{Answers, Grid, program};

/// A lesson being played.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Playback {
    /// The lesson. It has at least one step.
    pub lesson: Lesson,
    /// The value of `?lesson=` that opens it: the name of a built-in lesson, or the address of a file.
    pub name: Option<String>,
    /// The key under which the reader's progress is stored: the name, or else the lesson's fingerprint.
    pub key: String,
    /// The reader's progress.
    pub progress: Progress,
}

/// The current step and the answers so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The index of the current step.
    pub step: usize,
    /// Whether the run is playing toward the next step.
    pub on_the_way: bool,
    /// The answers, by step.
    pub answers: BTreeMap<usize, Answers>,
    /// The last attempt at the current step's turn. At a task, the attempt that has met the goal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<TurnAttempt>,
}

/// An option of a turn that the reader has picked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TurnAttempt {
    /// The option's index.
    pub option: usize,
    /// The result for each condition of the goal, once the run has got that far.
    pub verdicts: Option<Vec<Verdict>>,
}

impl TurnAttempt {
    /// Starts an attempt.
    pub fn of(option: usize) -> Self {
        Self { option, verdicts: None }
    }

    /// Whether it has met the goal.
    pub fn is_met(&self) -> bool {
        self.verdicts.as_ref().is_some_and(|verdicts| verdicts.iter().all(|verdict| verdict.holds))
    }
}

/// A transition to a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Move {
    /// Jumps to the step's snapshot.
    Show(usize),
    /// Plays the run until it reaches the step.
    Play(usize),
    /// Changes only the text, and leaves the run as it is.
    Stay(usize),
}

impl Playback {
    /// Starts a lesson. Returns `None` if it has no steps.
    pub fn new(lesson: Lesson, name: Option<String>) -> Option<Self> {
        let key = name.clone().unwrap_or_else(|| Self::key_of(&lesson));
        (!lesson.steps.is_empty()).then_some(Self { lesson, name, key, progress: Progress::default() })
    }

    /// Returns the key under which the progress in a lesson without a name is stored.
    fn key_of(lesson: &Lesson) -> String {
        format!("#2-{:016x}", lesson.fingerprint())
    }

    /// Restores saved progress, dropping whatever doesn't fit this lesson.
    #[must_use]
    pub fn at(mut self, mut progress: Progress) -> Self {
        let last = self.lesson.steps.len() - 1;
        progress.step = progress.step.min(last);
        progress.answers.retain(|step, answers| {
            let step = self.lesson.steps.get(*step).filter(|step| step.question.is_some());
            let grid = step.and_then(|step| Some(Grid::of(step, step.forecast()?)));
            let fits_grid = |drawn| grid.is_some_and(|grid| super::Drawing::fits(drawn, &grid));
            step.is_some_and(|step| answers.fit(step.answers())) && answers.drawn.as_ref().is_none_or(fits_grid)
        });
        let step = &self.lesson.steps[progress.step];
        let options = step.turn.as_ref().map_or(step.task.is_some().into(), |turn| turn.options.len());
        progress.attempt.take_if(|attempt| attempt.option >= options);
        self.progress = progress;
        self.progress.on_the_way &= self.ahead().is_some_and(|next| next.is_ahead_of(self.step()));
        self
    }

    /// Returns the current step.
    pub fn step(&self) -> &Step {
        &self.lesson.steps[self.progress.step]
    }

    /// Returns the next step.
    pub fn ahead(&self) -> Option<&Step> {
        next_step(&self.lesson.steps, self.progress.step)
    }

    /// Returns the index of the next step.
    pub fn next_index(&self) -> Option<usize> {
        (self.progress.step + 1..self.lesson.steps.len()).find(|index| self.is_on_path(*index))
    }

    fn is_on_path(&self, index: usize) -> bool {
        self.lesson.steps[index].importance <= self.step().importance
    }

    /// Returns the indexes of the optional steps that "Next" would skip.
    pub fn skipped(&self) -> Vec<usize> {
        let between = self.progress.step + 1..self.next_index().unwrap_or(self.lesson.steps.len());
        between.filter(|index| self.lesson.steps[*index].importance == Importance::Optional).collect()
    }

    /// Returns the indexes of the steps that every reader gets.
    pub fn core_steps(&self) -> Vec<usize> {
        (0..self.lesson.steps.len()).filter(|index| self.lesson.steps[*index].importance == Importance::Core).collect()
    }

    /// Returns the transition for "Next". If the run is already playing toward the next step, it jumps there.
    pub fn next(&self) -> Option<Move> {
        let (current, next) = (self.step(), self.next_index()?);
        let next_step = self.ahead()?;
        // After a prediction, the run has advanced beyond the step's snapshot.
        let answered = self.outcome_time().filter(|_| self.has_outcome());
        Some(
            if self.progress.on_the_way
                || current.task.is_some()
                || next_step.task.is_some()
                || program::of(next_step).is_some()
                || self.progress.attempt.is_some()
            {
                Move::Show(next)
            } else if next_step.snapshot == current.snapshot && answered.is_none() {
                Move::Stay(next)
            } else if next_step.is_ahead_of(current)
                && answered.is_none_or(|until| until < next_step.snapshot.session.now)
            {
                Move::Play(next)
            } else {
                Move::Show(next)
            },
        )
    }

    /// Returns the transition for "Back". If the run is playing, it returns to the start of the current step.
    pub fn back(&self) -> Option<Move> {
        let step = self.progress.step;
        if self.progress.on_the_way || self.awaited().is_some() || self.progress.attempt.is_some() {
            return Some(Move::Show(step));
        }
        let before = (0..step).rfind(|index| self.is_on_path(*index))?;
        let previous = &self.lesson.steps[before];
        let is_same = previous.snapshot == self.step().snapshot
            && !self.has_outcome()
            && self.step().task.is_none()
            && program::of(previous).is_none();
        Some(if is_same { Move::Stay(before) } else { Move::Show(before) })
    }

    /// Records a transition. Ignores steps that don't exist.
    pub fn make(&mut self, to: Move) {
        let (Move::Show(step) | Move::Play(step) | Move::Stay(step)) = to;
        if step >= self.lesson.steps.len() {
            return;
        }
        // Going back to a prediction question lets the reader answer it again.
        if to == Move::Show(self.progress.step)
            && !self.progress.on_the_way
            && let Some(answers) = self.progress.answers.get_mut(&step).filter(|answers| answers.stands)
        {
            answers.take_back();
        }
        self.progress.on_the_way = matches!(to, Move::Play(_)) && step > 0;
        self.progress.attempt = None;
        if !self.progress.on_the_way {
            self.progress.step = step;
        } else if self.next_index() != Some(step) {
            self.progress.step = step - 1;
        }
    }

    /// Advances to the next step, once the run has played up to it.
    pub fn arrive(&mut self) {
        if std::mem::take(&mut self.progress.on_the_way) {
            self.progress.step = self.next_index().unwrap_or(self.progress.step);
        }
    }

    /// Returns the answers to the current step, or `None` if it has no question.
    pub fn answers(&mut self) -> Option<&mut Answers> {
        self.step().question.as_ref()?;
        let choices = self.step().answers();
        Some(self.progress.answers.entry(self.progress.step).or_insert_with(|| Answers::new(choices)))
    }

    fn answered(&self) -> Option<&Answers> {
        self.progress.answers.get(&self.progress.step)
    }

    /// Whether the current step has a question that hasn't been answered yet.
    pub fn is_asking(&self) -> bool {
        let is_answered = |answers: &Answers| answers.chosen.is_some() || answers.revealed || answers.stands;
        self.step().question.is_some() && !self.answered().is_some_and(is_answered)
    }

    /// Whether the current step has a turn or a task whose goal hasn't been met.
    pub fn has_open_turn(&self) -> bool {
        (self.step().turn.is_some() || self.step().task.is_some())
            && !self.progress.attempt.as_ref().is_some_and(TurnAttempt::is_met)
    }

    /// Returns the option that the reader has picked, and its turn, until it has its result.
    pub fn running_option(&self) -> Option<(&Turn, &TurnOption)> {
        let attempt = self.progress.attempt.as_ref().filter(|attempt| attempt.verdicts.is_none())?;
        let turn = self.step().turn.as_ref()?;
        Some((turn, turn.options.get(attempt.option)?))
    }

    /// Whether the current step has a drawing that is ready to be submitted.
    pub fn has_drawing(&self) -> bool {
        self.answered().is_some_and(|answers| answers.drawn.is_some() && !answers.stands)
    }

    /// Whether the current step has a multiple-choice question that is marked only once the run has shown the answer.
    pub fn is_choice_watched(&self) -> bool {
        self.step().forecast().is_none() && self.outcome_time().is_some()
    }

    /// Returns the run that answers such a question, at the time at which it does.
    pub fn answering_moment(&self) -> Option<Snapshot> {
        answering_moment(&self.lesson.steps, self.progress.step).filter(|_| self.is_choice_watched())
    }

    /// Returns the time at which the run answers the current step's question, if it does.
    pub fn outcome_time(&self) -> Option<SimTime> {
        outcome_time(self.step(), self.ahead())
    }

    /// Whether the run has answered the current step's question.
    pub fn has_outcome(&self) -> bool {
        let is_watched = |answers: &Answers| answers.stands && answers.revealed && self.is_choice_watched();
        self.answered().is_some_and(|answers| answers.came.is_some() || is_watched(answers))
    }

    /// Returns the time at which a submitted prediction gets its outcome, if it is still pending.
    pub fn awaited(&self) -> Option<SimTime> {
        self.answered().filter(|answers| answers.stands && !self.has_outcome())?;
        self.outcome_time()
    }

    /// Whether the run is on its way to the next step, to an answer, or to the result of an attempt.
    pub fn is_playing_on(&self) -> bool {
        self.progress.on_the_way || self.awaited().is_some() || self.running_option().is_some()
    }
}

/// Returns the step that "Next" leads to from the one with this index.
pub(super) fn next_step(steps: &[Step], index: usize) -> Option<&Step> {
    steps[index + 1..].iter().find(|next| next.importance <= steps[index].importance)
}

fn outcome_time(step: &Step, next: Option<&Step>) -> Option<SimTime> {
    let question = step.question.as_ref()?;
    if let Some(forecast) = &question.forecast {
        return Some(forecast.until);
    }
    let has_program = |step| program::of(step).is_some();
    let next_time = || Some(next.filter(|next| next.is_ahead_of(step) && !has_program(next))?.snapshot.session.now);
    step.answered_at
        .or_else(next_time)
        .filter(|_| !step.is_answered_at_once() && !question.is_open() && !has_program(step))
}

/// Returns the run that answers the question of the step with this index, at the time at which it does.
pub(super) fn answering_moment(steps: &[Step], index: usize) -> Option<Snapshot> {
    let (step, next) = (&steps[index], next_step(steps, index));
    let now = outcome_time(step, next)?;
    // The next step has the actions on the way to it.
    let run = next.filter(|next| step.forecast().is_none() && next.is_ahead_of(step)).unwrap_or(step);
    let mut snapshot = Snapshot { hash: None, ..run.snapshot.clone() };
    snapshot.session.now = now;
    Some(snapshot)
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
        Playback::new(lesson.unwrap(), None).expect("the lesson has steps")
    }

    #[test]
    fn each_step_gets_the_right_transition() {
        let mut playback = lesson();
        let mut moves = Vec::new();
        while let Some(next) = playback.next() {
            moves.push(next);
            playback.make(next);
            playback.arrive();
        }
        assert_eq!(moves, [Move::Stay(1), Move::Play(2), Move::Show(3)]);
        assert_eq!(playback.back(), Some(Move::Show(2)));
    }

    #[test]
    fn while_playing_next_jumps_ahead_and_back_returns() {
        let mut playback = lesson();
        playback.make(Move::Stay(1));
        playback.make(Move::Play(2));
        assert_eq!((playback.progress.step, playback.progress.on_the_way), (1, true));
        assert_eq!(playback.next(), Some(Move::Show(2)));
        assert_eq!(playback.back(), Some(Move::Show(1)));
    }

    #[test]
    fn a_prediction_plays_until_its_outcome() {
        let lesson = Lesson::parse(
            r#"{ "lesson": 1, "steps": [
                { "moment": { "scenario": "crash", "at": "9s" }, "question": { "ask": { "en": "Who?" }, "forecast": "master" } },
                { "moment": { "at": "20s" } } ] }"#,
        );
        let mut playback = Playback::new(lesson.unwrap(), None).expect("the lesson has steps");
        assert_eq!((playback.awaited(), playback.next()), (None, Some(Move::Play(1))), "the question can be skipped");
        let answers = playback.answers().unwrap();
        (answers.chosen, answers.stands) = (Some(1), true);
        assert_eq!(playback.awaited(), Some(SimTime::from_us(20_000_000)));
        assert_eq!(playback.back(), Some(Move::Show(0)));
        playback.answers().unwrap().came =
            Some(ha_lab_engine::lesson::ForecastOutcome::Master(ha_lab_engine::lesson::Master::Node(2)));
        assert_eq!((playback.awaited(), playback.next()), (None, Some(Move::Show(1))), "the run is already there");
        let stored: Progress = serde_json::from_str(&serde_json::to_string(&playback.progress).unwrap()).unwrap();
        assert_eq!(playback.clone().at(stored).progress, playback.progress, "a reload keeps the answer");
        playback.make(Move::Show(0));
        assert_eq!(playback.answers().unwrap(), &Answers::new(3), "going back asks the question again");
    }

    #[test]
    fn a_choice_is_marked_once_the_run_has_reached_the_next_step() {
        let mut playback = lesson();
        assert_eq!(playback.outcome_time(), None, "the first step has no question");
        playback.make(Move::Stay(1));
        let answers = playback.answers().unwrap();
        (answers.chosen, answers.stands) = (Some(1), true);
        assert_eq!((playback.awaited(), playback.has_outcome()), (Some(SimTime::from_us(20_000_000)), false));
        playback.answers().unwrap().revealed = true;
        assert_eq!((playback.awaited(), playback.next()), (None, Some(Move::Show(2))), "the run is already there");
        playback.make(Move::Show(1));
        assert!(playback.is_asking());
    }

    #[test]
    fn a_choice_stops_on_its_answer_and_next_plays_on_from_there() {
        let mut playback = lesson();
        playback.lesson.steps[1].answered_at = Some(SimTime::from_us(13_000_000));
        playback.make(Move::Stay(1));
        let answers = playback.answers().unwrap();
        (answers.chosen, answers.stands) = (Some(1), true);
        assert_eq!(playback.awaited(), Some(SimTime::from_us(13_000_000)));
        assert_eq!(playback.answering_moment().map(|snapshot| snapshot.session.now), playback.awaited());
        playback.answers().unwrap().revealed = true;
        assert_eq!(playback.next(), Some(Move::Play(2)));
        playback.lesson.steps.truncate(2);
        assert!(playback.has_outcome(), "it needs no next step");
    }

    #[test]
    fn next_and_back_skip_less_important_steps() {
        let lesson = Lesson::parse(
            r#"{ "lesson": 4, "steps": [
                { "moment": { "scenario": "crash", "at": "5s" } },
                { "moment": { "at": "6s" }, "importance": "unlisted" },
                { "moment": { "at": "7s" }, "importance": "optional" },
                { "moment": { "at": "8s" }, "importance": "optional" },
                { "moment": { "at": "9s" } } ] }"#,
        );
        let mut playback = Playback::new(lesson.unwrap(), None).expect("the lesson has steps");
        assert_eq!((playback.next(), playback.skipped()), (Some(Move::Play(4)), vec![2, 3]));
        playback.make(Move::Play(4));
        assert_eq!(playback.progress.step, 0, "the skipped steps' texts aren't shown on the way");
        playback.arrive();
        assert_eq!((playback.progress.step, playback.back()), (4, Some(Move::Show(0))));
        playback.make(Move::Show(2));
        assert_eq!((playback.back(), playback.next()), (Some(Move::Show(0)), Some(Move::Play(3))));
        assert_eq!((playback.skipped(), playback.core_steps()), (vec![], vec![0, 4]));
    }

    #[test]
    fn saved_progress_is_clamped_to_the_lesson() {
        let mut stored = Progress { step: 9, on_the_way: true, ..Progress::default() };
        stored.answers.insert(0, Answers::new(2));
        stored.answers.insert(1, Answers::new(5));
        let playback = lesson().at(stored);
        assert_eq!(playback.progress, Progress { step: 3, ..Progress::default() });
    }
}
