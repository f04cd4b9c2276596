//! Tasks: the reader acts on the stage, and the run decides whether the goal is met. Any way that works counts.

use ha_lab_sim::{Micros, SimTime};

use super::{Assertion, Step, limits};
use crate::player::{Player, Session};
use crate::scenario::{Action, Text, write_event};

/// The default of [`LessonTask::within_us`].
pub(super) const WITHIN_US: Micros = 20_000_000;

/// How often a simulated attempt is checked.
const CHECK_US: Micros = 100_000;

/// A goal to reach by acting on the stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonTask {
    /// What the reader is to do.
    pub ask: Text,
    /// The conditions, which have to hold at the same time.
    pub goal: Assertion,
    /// The goal as a sentence. If it is empty, the reader sees the conditions.
    pub label: Text,
    /// The most actions that the reader may take, not counting writes and reads.
    pub actions: Option<usize>,
    /// How long the run has to meet the goal after the last allowed action.
    pub(crate) within_us: Micros,
    /// One way to meet the goal. It is empty in a lesson without answers.
    pub solution: Vec<TaskEvent>,
    /// The explanation, which is shown once the goal is met.
    pub why: Text,
}

/// An event of a task's solution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskEvent {
    /// Its time after the step's moment.
    pub after_us: Micros,
    /// The event as the author wrote it, without its time.
    pub line: String,
    pub(super) actions: Vec<Action>,
}

/// How far an attempt at a task has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskState {
    /// The reader hasn't acted yet.
    Waiting,
    /// The goal can still be met.
    Running,
    /// The goal is met.
    Met,
    /// The actions and the time are used up, or the reader has taken too many actions.
    Missed,
}

/// Whether a task is fit for readers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskCheck {
    /// The goal is met without any action.
    MetUnaided,
    /// There is no solution to check.
    NoSolution,
    /// The solution misses the goal, or takes too many actions.
    Missed,
    /// The solution meets the goal at this time.
    Solved(SimTime),
}

/// Why a run can't be a task's solution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecordError {
    /// It has more events, or takes longer, than a solution may.
    TooLong,
    /// No event describes this action.
    NoEvent(Action),
}

impl Default for LessonTask {
    fn default() -> Self {
        let (ask, goal, label, solution, why) = Default::default();
        Self { ask, goal, label, actions: None, within_us: WITHIN_US, solution, why }
    }
}

/// Returns the reader's actions up to the playhead, or `None` if this is not the step's run.
fn own_actions<'a>(step: &Step, player: &'a Player) -> Option<&'a [(SimTime, Action)]> {
    let start = &step.snapshot.session;
    let earlier = start.actions.partition_point(|(at, _)| *at <= start.now);
    let own = player.actions()[..player.actions_done()].strip_prefix(&start.actions[..earlier])?;
    (*player.scenario() == start.scenario).then_some(own)
}

/// Whether an action only makes room for the reader's steps in a run by hand.
fn replaces_steps(step: &Step, action: &Action) -> bool {
    step.snapshot.session.scenario.is_by_hand() && matches!(action, Action::CancelScheduled { .. })
}

impl LessonTask {
    /// Returns how many of its actions the reader has used. Those of one click on a link count as one.
    pub fn used(step: &Step, player: &Player) -> usize {
        let is_on_link = |action: &Action| {
            matches!(action, Action::Cut { .. } | Action::Mend { .. } | Action::Loss { .. } | Action::Delay { .. })
        };
        let actions = own_actions(step, player).unwrap_or_default();
        let clicks = actions.chunk_by(|one, next| one.0 == next.0 && is_on_link(&one.1) && is_on_link(&next.1));
        clicks.filter(|click| !click[0].1.is_operation() && !replaces_steps(step, &click[0].1)).count()
    }

    /// Judges the run at its playhead.
    pub fn state(&self, step: &Step, player: &Player) -> TaskState {
        let Some([.., (last, _)]) = own_actions(step, player) else { return TaskState::Waiting };
        let used = Self::used(step, player);
        match self.actions {
            Some(most) if used > most => TaskState::Missed,
            _ if self.holds(player) => TaskState::Met,
            Some(most) if used == most && player.now().since(*last) >= self.within_us => TaskState::Missed,
            _ => TaskState::Running,
        }
    }

    fn holds(&self, player: &Player) -> bool {
        self.goal.judge(player).iter().all(|verdict| verdict.holds)
    }

    /// Returns the step's run, with the solution's actions still to come.
    pub fn solved_run(&self, step: &Step) -> Session {
        let mut session = step.snapshot.session.clone();
        let now = session.now;
        session.actions.retain(|(at, _)| *at <= now);
        if session.scenario.is_by_hand() {
            let (mut player, _) = session.clone().resume();
            player.seek(now);
            session.actions.extend(player.cancellation_of_steps().map(|action| (now, action)));
        }
        for event in &self.solution {
            session.actions.extend(event.actions.iter().map(|action| (now.after(event.after_us), action.clone())));
        }
        session
    }

    /// Makes the actions up to the playhead the solution, and extends [`Self::within_us`] if they have needed longer.
    ///
    /// # Errors
    ///
    /// Fails, and changes nothing, if the lesson format can't hold them.
    pub fn record(&mut self, step: &Step, player: &Player) -> Result<(), RecordError> {
        let (start, mut solution) = (&step.snapshot.session, Vec::new());
        for together in own_actions(step, player).unwrap_or_default().chunk_by(|one, next| one.0 == next.0) {
            let after_us = together[0].0.since(start.now);
            let mut rest: Vec<Action> = together.iter().map(|(_, action)| action.clone()).collect();
            rest.retain(|action| !replaces_steps(step, action));
            while let Some(first) = rest.first() {
                // A click on a link has an action for each pair of machines, and one line may describe them all.
                let line = |count| Some((count, write_event(&rest[..count], &start.scenario)?));
                let found = (1..=rest.len()).rev().find_map(line);
                let (count, line) = found.ok_or_else(|| RecordError::NoEvent(first.clone()))?;
                solution.push(TaskEvent { after_us, line, actions: rest.drain(..count).collect() });
            }
        }
        let length_us = player.now().since(start.now);
        if solution.len() > limits::TASK_ACTIONS.into() || length_us >= limits::TASK_HOURS * 3_600_000_000 {
            return Err(RecordError::TooLong);
        }
        let needed_us = length_us.saturating_sub(solution.last().map_or(0, |last| last.after_us));
        self.within_us = self.within_us.max((needed_us + 1).next_multiple_of(WITHIN_US));
        self.solution = solution;
        Ok(())
    }

    /// Simulates the task without any action, and with its solution.
    pub fn check(&self, step: &Step, should_stop: impl Fn() -> bool) -> TaskCheck {
        if self.is_met_unaided(step, &should_stop) {
            TaskCheck::MetUnaided
        } else if self.solution.is_empty() {
            TaskCheck::NoSolution
        } else {
            self.solved_at(step, should_stop).map_or(TaskCheck::Missed, TaskCheck::Solved)
        }
    }

    /// Returns the time at which the solution meets the goal, if it does.
    pub fn solved_at(&self, step: &Step, should_stop: impl Fn() -> bool) -> Option<SimTime> {
        self.first_time(self.solved_run(step), &|player| self.state(step, player) == TaskState::Met, &should_stop)
    }

    /// Whether the run meets the goal without any action, in the time that the solution gets.
    pub(crate) fn is_met_unaided(&self, step: &Step, should_stop: impl Fn() -> bool) -> bool {
        self.first_time(step.snapshot.session.clone(), &|player| self.holds(player), &should_stop).is_some()
    }

    fn first_time(
        &self,
        session: Session,
        is_met: &dyn Fn(&Player) -> bool,
        should_stop: &dyn Fn() -> bool,
    ) -> Option<SimTime> {
        let (mut player, start) = session.resume();
        let length_us = self.solution.last().map_or(0, |event| event.after_us) + self.within_us;
        (0..=length_us / CHECK_US).map(|index| start.after(index * CHECK_US)).take_while(|_| !should_stop()).find(
            |at| {
                player.play(*at, should_stop);
                is_met(&player)
            },
        )
    }
}
