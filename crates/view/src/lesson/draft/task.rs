//! Editing a step's task: its goals and its limit, and the lesson in which the teacher records its solution.

use ha_lab_engine::lesson::{Bounds, Condition, Importance, Lesson, LessonTask, Master, Metric, MetricUnit, Step};
use ha_lab_engine::scenario::{Target, Text};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_systems::sort;
use ha_lab_text::Lang;
use ha_lab_text::lesson::task_editor;

use super::challenge::{amount_field, metric_of};
use crate::forms::number_input::NumberInput;

/// A change to a step's task. An index is that of a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskEdit {
    /// Adds the task, or removes it.
    Toggle,
    /// Adds a goal, or replaces the one about the same metric.
    SetGoal(Condition),
    /// Removes a goal.
    DropGoal(usize),
    /// Sets how a goal compares its metric.
    Compare(usize, Comparison),
    /// Sets a goal's amount, from typed text.
    Amount(usize, String),
    /// Sets the most actions from typed text, or removes that limit if the text is empty.
    Actions(String),
}

/// How a goal compares its metric with its amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// The amount is a minimum.
    AtLeast,
    /// The amount is a maximum.
    AtMost,
    /// The amount is both.
    Exactly,
}

/// A goal about a metric, as the editor shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaskGoal {
    /// The metric.
    pub metric: Metric,
    /// How it is compared.
    pub comparison: Comparison,
    amount: u64,
}

impl TaskGoal {
    /// Returns `None` for a goal about the master, and for a range, which only a file can have.
    pub fn of(goal: &Condition) -> Option<Self> {
        let Condition::Within(metric, bounds) = *goal else { return None };
        let (comparison, amount) = match (bounds.least, bounds.most) {
            (Some(least), None) => (Comparison::AtLeast, least),
            (None, Some(most)) => (Comparison::AtMost, most),
            (Some(least), Some(most)) if least == most => (Comparison::Exactly, most),
            _ => return None,
        };
        Some(Self { metric, comparison, amount })
    }

    /// Returns the amount with its unit, and what can be typed in its place.
    pub fn field(self) -> (String, NumberInput) {
        amount_field(self.metric, self.amount)
    }

    fn condition(self) -> Condition {
        let bound = |open_side| (self.comparison != open_side).then_some(self.amount);
        Condition::Within(self.metric, Bounds { least: bound(Comparison::AtMost), most: bound(Comparison::AtLeast) })
    }

    /// Returns a goal that a healthy system doesn't meet by itself, where the metric has one.
    fn first(metric: Metric) -> Self {
        let (comparison, amount) = match metric.measure() {
            MetricUnit::Count => (Comparison::AtLeast, 1),
            MetricUnit::Time if metric == Metric::WriteLatency => (Comparison::AtLeast, 100_000),
            MetricUnit::Time => (Comparison::AtLeast, 10_000_000),
            MetricUnit::Share => (Comparison::AtMost, 500_000),
        };
        Self { metric, comparison, amount }
    }
}

/// Whether a step can get a task. A question, a turn and a challenge each take control of the run too.
pub fn has_room(step: &Step) -> bool {
    !step.is_text_only && step.question.is_none() && step.turn.is_none() && step.challenge.is_none()
}

/// Returns whom a goal or a prediction can name as the master. It is empty unless the system has a single master.
pub fn masters(step: &Step) -> Vec<Master> {
    let session = &step.snapshot.session;
    if session.scenario.config(session.seed).shape().masters != Masters::One {
        return Vec::new();
    }
    let node = |(target, _)| if let Target::Node(index) = target { Some(Master::Node(index)) } else { None };
    step.machines().into_iter().filter_map(node).chain([Master::Nobody]).collect()
}

/// Returns a goal for everything that the step's system measures, and that its task has no goal for yet.
pub fn unused_goals(step: &Step) -> Vec<Condition> {
    let session = &step.snapshot.session;
    let has_tiers = session.scenario.config(session.seed).has_tiers();
    let metrics = Metric::of(&session.scenario)
        .into_iter()
        .filter(|metric| has_tiers || !matches!(metric, Metric::FallbackAnswers | Metric::DatabaseCalls));
    // The first node is usually the master already.
    let master = masters(step).into_iter().nth(1).map(Condition::Master);
    let used: Vec<_> = step.task.iter().flat_map(|task| &task.goal.facts).map(metric_of).collect();
    let all = master.into_iter().chain(metrics.map(|metric| TaskGoal::first(metric).condition()));
    all.filter(|goal| !used.contains(&metric_of(goal))).collect()
}

/// Applies an edit.
pub fn apply(step: &mut Step, edit: TaskEdit) {
    let Some(task) = &mut step.task else {
        step.task = (edit == TaskEdit::Toggle && has_room(step)).then(LessonTask::default);
        return;
    };
    let goals = &mut task.goal.facts;
    match edit {
        TaskEdit::Toggle => step.task = None,
        TaskEdit::SetGoal(goal) => {
            goals.retain(|other| metric_of(other) != metric_of(&goal));
            goals.push(goal);
            sort::by_key(goals, metric_of);
        }
        TaskEdit::DropGoal(index) => {
            if index < goals.len() {
                goals.remove(index);
            }
        }
        TaskEdit::Compare(index, comparison) => {
            if let Some(goal) = goals.get(index).and_then(TaskGoal::of) {
                goals[index] = TaskGoal { comparison, ..goal }.condition();
            }
        }
        TaskEdit::Amount(index, typed) => {
            if let Some(goal) = goals.get(index).and_then(TaskGoal::of)
                && let Some(amount) = goal.field().1.read(&typed)
            {
                goals[index] = TaskGoal { amount, ..goal }.condition();
            }
        }
        TaskEdit::Actions(typed) if typed.trim().is_empty() => task.actions = None,
        TaskEdit::Actions(typed) => {
            task.actions = NumberInput::TASK_ACTIONS.read(&typed).map(|most| most as usize).or(task.actions);
        }
    }
}

/// Returns the lesson in which the teacher records a solution: the step's task alone, below an instruction.
pub fn recording(step: &Step) -> Option<Lesson> {
    let mut task = step.task.clone()?;
    task.solution.clear();
    let [en, zh] = [Lang::En, Lang::Zh].map(|lang| task_editor::texts(lang).recording.to_owned());
    let (text, notes) = (Text { en, zh }, Text::default());
    let step = Step { text, notes, task: Some(task), question: None, importance: Importance::Core, ..step.clone() };
    Some(Lesson { steps: vec![step], ..Lesson::default() })
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::{RecordError, TaskCheck};
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{Action, Scenario};
    use ha_lab_engine::snapshot::Snapshot;
    use ha_lab_sim::SimTime;

    use super::*;
    use crate::lesson::{ChallengeEdit, Draft, Edit};

    /// Returns a draft with an empty task, and its run.
    fn draft() -> (Draft, Player) {
        let (mut draft, mut player) = (Draft::default(), Player::new(Scenario::default()));
        player.seek(SimTime::from_us(3_000_000));
        draft.add(Snapshot::of(&player));
        apply(&mut draft.lesson.steps[0], TaskEdit::Toggle);
        (draft, player)
    }

    #[test]
    fn a_task_is_stored_without_a_goal_and_saved_with_every_goal_on_offer() {
        let (mut draft, _) = draft();
        draft.edit(Edit::Asks(0));
        draft.edit(Edit::Challenge(0, ChallengeEdit::Toggle));
        assert_eq!(Draft::from_text(&draft.to_text()).unwrap().lesson, draft.lesson);
        let step = &mut draft.lesson.steps[0];
        for goal in unused_goals(step).into_iter().rev() {
            apply(step, TaskEdit::SetGoal(goal));
        }
        apply(step, TaskEdit::Compare(1, Comparison::Exactly));
        apply(step, TaskEdit::Amount(1, "2".into()));
        apply(step, TaskEdit::Actions("3".into()));
        assert_eq!(unused_goals(step), []);
        assert_eq!(step.task.as_ref().unwrap().goal.facts[1], Condition::Within(Metric::Outages, Bounds::exactly(2)));
        assert_eq!(Lesson::parse(&draft.lesson.to_json()), Ok(draft.lesson));
    }

    #[test]
    fn a_recording_is_saved_exactly_and_gets_the_time_that_it_has_needed() {
        let (mut draft, mut player) = draft();
        let step = &mut draft.lesson.steps[0];
        let goal = TaskGoal { amount: 25_000_000, ..TaskGoal::first(Metric::LongestOutage) };
        apply(step, TaskEdit::SetGoal(goal.condition()));
        player.seek(SimTime::from_us(4_234_567));
        for to in [1, 2] {
            player.act(Action::Cut { from: Target::Node(0), to: Target::Node(to), both_ways: true }).unwrap();
        }
        for on in [1, 2] {
            player.act(Action::MachineCrash { on: Target::Node(on) }).unwrap();
        }
        player.seek(SimTime::from_us(32_000_000));
        let mut task = step.task.clone().unwrap();
        assert_eq!(task.record(step, &player), Ok(()));
        assert_eq!((task.solution.len(), &task.solved_run(step).actions[..]), (3, player.actions()));
        assert_eq!(task.solution[2].line, "kill B C");
        assert!(matches!(task.check(step, || false), TaskCheck::Solved(_)));

        for _ in 0..8 {
            player.act(Action::Restart { on: Target::Node(1) }).unwrap();
            player.act(Action::MachineCrash { on: Target::Node(1) }).unwrap();
        }
        assert_eq!(task.record(step, &player), Err(RecordError::TooLong));
        step.task = Some(task);
        assert_eq!(Lesson::parse(&draft.lesson.to_json()), Ok(draft.lesson));
    }
}
