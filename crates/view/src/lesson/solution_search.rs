//! Searches the settings that a challenge leaves open for a solution. The caller simulates each candidate.
//!
//! The search is best-first: it changes one more field of the candidate that came closest to the goal. It uses the
//! students' own form, so they can enter whatever it finds. Finding nothing doesn't prove that there is no solution.

use std::cmp::Reverse;

use ha_lab_engine::lesson::Step;
use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission};
use ha_lab_text::Lang;
use serde_json::Value;

use super::Attempt;
use super::check::solution::attached;
use crate::forms::settings::{Control, Field, Unit, chosen};

/// The number of candidates after which the search gives up.
const MAX_CANDIDATES: usize = 200;
/// The number of runs by which candidates are ranked.
const RANKED_RUNS: usize = 2;

/// The state of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Status {
    /// This candidate has to be simulated.
    Testing(Box<Submission>),
    /// The challenge's own settings met the goal in every run.
    NothingToSolve,
    /// This scenario met the goal in every run.
    Solved(Box<Scenario>),
    /// No scenario that was tried met the goal.
    NotFound,
}

/// How far a candidate is from the goal: its extra machines, its shortfall, and how soon a run failed.
type Distance = (usize, u64, Reverse<usize>);

/// Another value for a field.
struct Change {
    pointer: String,
    /// Its position among the field's values, of which the most promising is first.
    rank: usize,
    value: Value,
}

/// A candidate that has missed the goal.
struct Candidate {
    scenario: Scenario,
    distance: Distance,
    /// The changes that are left to try, once it has been the best candidate.
    changes: Option<Vec<Change>>,
}

/// A search for settings that solve a challenge.
pub struct SolutionSearch {
    step: Step,
    current: Scenario,
    missed: Vec<Candidate>,
    /// The field and the rank of each change that was tried, so that all get their turn.
    history: Vec<(String, usize)>,
    status: Status,
    /// The scenario with the author's attached settings, which is the first candidate after the challenge's own.
    attached: Option<Scenario>,
    /// The first run in which that has missed the goal.
    attached_miss: Option<GradedRun>,
}

impl SolutionSearch {
    /// Starts with the challenge's own settings.
    pub fn new(step: Step) -> Self {
        let current = step.snapshot.session.scenario.clone();
        let attached = attached(&step);
        let (missed, history) = (Vec::new(), Vec::new());
        let mut search =
            Self { step, current, missed, history, status: Status::NotFound, attached, attached_miss: None };
        if !search.submit() {
            search.advance();
        }
        search
    }

    /// Returns how far the search has come.
    pub fn status(&self) -> &Status {
        &self.status
    }

    /// Returns the challenge's step.
    pub fn step(&self) -> &Step {
        &self.step
    }

    /// Returns the challenge's own scenario.
    pub fn start(&self) -> &Scenario {
        &self.step.snapshot.session.scenario
    }

    /// Whether the solution that was found is the attached one.
    pub fn is_solved_as_attached(&self) -> bool {
        matches!(&self.status, Status::Solved(solution) if self.attached.as_ref() == Some(solution))
    }

    /// Returns the first run in which the attached settings have missed the goal.
    pub fn attached_miss(&self) -> Option<&GradedRun> {
        self.attached_miss.as_ref()
    }

    /// Returns the number of candidates that have missed the goal.
    pub fn tried(&self) -> usize {
        self.missed.len()
    }

    /// Takes the candidate's runs so far, in order. Returns whether they settle it, so that the status has changed.
    pub fn record(&mut self, runs: &[GradedRun]) -> bool {
        // A run that has reached a limit of the simulator proves nothing.
        match runs.iter().position(|run| !run.holds() || run.limit_reached.is_some()) {
            Some(first) if runs.len() >= RANKED_RUNS => {
                if self.attached.as_ref() == Some(&self.current) {
                    self.attached_miss = Some(runs[first].clone());
                }
                self.reject((0, runs[..RANKED_RUNS].iter().map(|run| run.miss().1).sum(), Reverse(first)));
                self.advance();
            }
            None if runs.len() as u64 == RUNS && self.missed.is_empty() => self.status = Status::NothingToSolve,
            None if runs.len() as u64 == RUNS => self.status = Status::Solved(Box::new(self.current.clone())),
            _ => return false,
        }
        true
    }

    fn reject(&mut self, distance: Distance) {
        self.missed.push(Candidate { scenario: self.current.clone(), distance, changes: None });
    }

    /// Asks for the runs of the current candidate. Returns false if it can't be graded.
    fn submit(&mut self) -> bool {
        match Submission::new(&self.step, &self.current) {
            Ok(submission) => self.status = Status::Testing(Box::new(submission)),
            Err(InvalidSolution::Machines { has, most }) => self.reject((has - most, 0, Reverse(0))),
            Err(_) => {}
        }
        matches!(self.status, Status::Testing(_))
    }

    fn advance(&mut self) {
        self.status = Status::NotFound;
        if let Some(attached) =
            self.attached.as_ref().filter(|it| self.missed.iter().all(|known| known.scenario != **it))
        {
            self.current.clone_from(attached);
            if self.submit() {
                return;
            }
        }
        while self.missed.len() < MAX_CANDIDATES {
            let is_open = |candidate: &&mut Candidate| candidate.changes.as_ref().is_none_or(|left| !left.is_empty());
            let Some(best) = self.missed.iter_mut().filter(is_open).min_by_key(|candidate| candidate.distance) else {
                return;
            };
            let Some(mut attempt) = Attempt::with_solution(&self.step, &best.scenario) else { return };
            let left = best.changes.get_or_insert_with(|| changes(&attempt, &self.step));
            let turn = |change: &Change| {
                let is_same = |(pointer, rank): &&(String, usize)| *pointer == change.pointer && *rank == change.rank;
                let delay = if change.value.is_number() { 1 + change.rank } else { 0 };
                delay + 3 * self.history.iter().filter(is_same).count()
            };
            let Some(next) = (0..left.len()).min_by_key(|index| turn(&left[*index])) else { continue };
            let Change { pointer, rank, value } = left.remove(next);
            attempt.set(&self.step, &pointer, value);
            self.history.push((pointer, rank));
            self.current.clone_from(attempt.scenario());
            // An invalid change leaves the scenario as it was.
            if self.missed.iter().all(|known| known.scenario != self.current) && self.submit() {
                return;
            }
        }
    }
}

fn changes(attempt: &Attempt, step: &Step) -> Vec<Change> {
    let of_field = |field: Field| {
        let current = attempt.draft().document().pointer(&field.pointer).unwrap_or(&Value::Null);
        let values = other_values(&field.control, current).into_iter().enumerate();
        values.map(move |(rank, value)| Change { pointer: field.pointer.clone(), rank, value })
    };
    attempt.fields(step, Lang::En).into_iter().flat_map(|(_, fields)| fields).flat_map(of_field).collect()
}

fn other_values(control: &Control, current: &Value) -> Vec<Value> {
    match control {
        Control::Flag => vec![(current != true).into()],
        Control::Present(contents) => vec![if current.is_null() { contents.clone() } else { Value::Null }],
        Control::Choice(choices) => {
            let others = (0..choices.len()).filter(|index| Some(*index) != chosen(choices, current));
            others.map(|index| choices[index].contents.clone()).collect()
        }
        Control::Number(unit) => {
            let numbers = match (current.as_u64().unwrap_or_default(), unit) {
                (count @ 0..10, Unit::Count) => {
                    vec![count + 1, count / 2, count + 2, count.saturating_sub(1), 2 * count, 4 * count]
                }
                (0, _) => [1, 10, 100, 1_000].map(|amount| amount * unit.scale()).into(),
                (amount, _) => {
                    [30, 200, 10, 50, 500, 75, 130, 3].map(|percent| round(amount.saturating_mul(percent) / 100)).into()
                }
            };
            numbers.into_iter().map(Value::from).collect()
        }
        Control::Text(_) | Control::Set(..) | Control::List(_) | Control::Item(_) => Vec::new(),
    }
}

/// Rounds down to two significant digits.
fn round(number: u64) -> u64 {
    number - number % 10_u64.pow(number.max(10).ilog10() - 1)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;

    use super::*;
    use crate::lesson::setting_names;

    fn finished(step: &Step) -> SolutionSearch {
        let mut search = SolutionSearch::new(step.clone());
        while let Status::Testing(candidate) = search.status().clone() {
            let mut runs = Vec::new();
            while !search.record(&runs) {
                runs.push(candidate.world(runs.len() as u64));
            }
        }
        search
    }

    fn challenge(goal: &str) -> Step {
        let json = format!(
            r#"{{"lesson": 1, "steps": [{{"moment": {{"scenario": "async-loss"}}, "challenge":
                {{"goal": {{"until": "30s", {goal}}}, "free": ["system.master_standby.replication.mode"]}}}}]}}"#
        );
        Lesson::parse(&json).unwrap().steps.remove(0)
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn a_solution_passes_the_judge_and_an_impossible_goal_has_none() {
        let step = challenge(r#""lost_writes": 0"#);
        let Status::Solved(solution) = finished(&step).status else { panic!("waiting for a standby solves it") };
        let submission = Submission::new(&step, &solution).unwrap();
        assert!((0..RUNS).all(|run| submission.world(run).holds()));
        assert_eq!(finished(&challenge(r#""outages": 0"#)).status, Status::NotFound);
        assert_eq!(finished(&challenge(r#""split_brains": 0"#)).status, Status::NothingToSolve);
    }

    #[test]
    fn one_missed_run_rejects_a_candidate() {
        let mut search = SolutionSearch::new(challenge(r#""split_brains": 0"#));
        let Status::Testing(start) = search.status().clone() else { panic!("the start is tested first") };
        let mut runs = vec![start.world(0); RUNS as usize];
        assert!(!search.record(&runs[1..]));
        runs.last_mut().unwrap().verdicts[0].holds = false;
        assert!(search.record(&runs) && matches!(search.status(), Status::Testing(next) if *next != start));
    }

    #[test]
    #[ignore = "slow; ./dev prove runs it"]
    fn prove_only_most_challenges_of_the_course_are_solved() {
        let course = Lesson::from_prose(include_str!("../../../../assets/course/8-challenges.en.md"), "").unwrap();
        let mut solved = 0;
        for (index, task) in course.challenges(None) {
            let search = finished(&course.steps[index]);
            if let Status::Solved(solution) = search.status() {
                let changes = setting_names::changes(search.start(), solution, Lang::En);
                println!("{}, after {} candidates: {changes:?}", task.challenge, search.tried());
                assert!(!changes.is_empty());
                solved += 1;
            }
        }
        assert!(solved >= 20, "docs/guide/teach.md says 20, but it is {solved}");
    }
}
