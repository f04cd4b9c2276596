//! Editing a step's challenge: its goals, and the settings that students may change.

use ha_lab_engine::lesson::{
    Assertion, Bounds, Challenge, Condition, Metric, MetricUnit, SolvingSettings, Step, limits,
};
use ha_lab_engine::scenario::{Text, parse, time_text};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_study::judge::machines;
use ha_lab_systems::sort;
use ha_lab_text::Lang;

use super::first_goal;
use crate::forms::number_input::NumberInput;
use crate::lesson::setting_names::{NamedField, named_fields};

/// How long a new challenge's runs continue after the step, at least.
const MIN_RUN_US: Micros = 30_000_000;
/// The longest duration of a scenario that a new challenge takes over. Students wait for 100 such runs.
const MAX_RUN_US: Micros = 180_000_000;
/// The parts of a scenario that can be offered to students. The faults and the seed belong to the task.
const EDITABLE: [&str; 7] = ["system", "router", "service", "ingress", "clients", "network", "machines"];

/// A change to a step's challenge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChallengeEdit {
    /// Adds the challenge, or removes it.
    Toggle,
    /// Adds a goal for a metric.
    AddGoal(Metric),
    /// Removes the goal with this index.
    DropGoal(usize),
    /// Sets the limit of the goal with this index, from typed text.
    Limit(usize, String),
    /// Adds a limit on the number of machines, or removes it.
    ToggleMachines,
    /// Sets that limit, from typed text.
    Machines(String),
    /// Sets the end of the runs, from typed text.
    Until(String),
    /// Lets students change the setting with this path, or no longer.
    ToggleSetting(String),
    /// Attaches the settings that solve the challenge, or its variant with this number.
    Attach(Option<usize>, SolvingSettings),
}

/// The limit of a goal, as the editor shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalLimit {
    /// The metric that is limited.
    pub metric: Metric,
    /// Whether the limit is a minimum.
    pub is_minimum: bool,
    /// The limit with its unit.
    pub value: String,
    /// What can be typed.
    pub input: NumberInput,
}

impl GoalLimit {
    /// Returns a goal's limit, or `None` if the goal is not a single minimum or maximum. A file can have such goals.
    pub fn of(goal: &Condition) -> Option<Self> {
        let Condition::Within(metric, bounds) = *goal else { return None };
        let (is_minimum, amount) = match (bounds.least, bounds.most) {
            (Some(least), None) => (true, least),
            (None | Some(0), Some(most)) => (false, most),
            _ => return None,
        };
        let (value, input) = amount_field(metric, amount);
        Some(Self { metric, is_minimum, value, input })
    }
}

/// Returns an amount with its unit, and what can be typed in its place.
pub(super) fn amount_field(metric: Metric, amount: u64) -> (String, NumberInput) {
    match metric.measure() {
        MetricUnit::Count => (amount.to_string(), NumberInput::GOAL_COUNT),
        MetricUnit::Time => (time_text(amount), NumberInput::LESSON_TIME),
        MetricUnit::Share => (format!("{}%", amount as f64 / 1e4), NumberInput::AVAILABILITY),
    }
}

/// Returns the metric of a goal, or `None` for the master. A saved lesson's goals are read in this order.
pub(super) fn metric_of(goal: &Condition) -> Option<Metric> {
    match goal {
        Condition::Master(_) => None,
        Condition::Within(metric, _) => Some(*metric),
    }
}

fn goal(metric: Metric, is_minimum: bool, amount: u64) -> Condition {
    let bounds = match amount {
        _ if is_minimum => Bounds { least: Some(amount), most: None },
        0 if metric.measure() == MetricUnit::Count => Bounds::exactly(0),
        _ => Bounds { least: None, most: Some(amount) },
    };
    Condition::Within(metric, bounds)
}

fn default_goal(metric: Metric) -> Condition {
    match metric {
        Metric::Availability | Metric::Served | Metric::ServedLast5s => goal(metric, true, 950_000),
        Metric::FailedRequests | Metric::FallbackAnswers | Metric::DatabaseCalls => goal(metric, false, 100),
        Metric::AcknowledgedWrites => goal(metric, true, 100),
        Metric::LongestOutage | Metric::Downtime | Metric::LongestIncident => goal(metric, false, 3_000_000),
        Metric::WriteLatency => goal(metric, false, 100_000),
        Metric::Outages | Metric::Failovers => goal(metric, false, 1),
        _ => goal(metric, false, 0),
    }
}

/// Returns the metrics for which a challenge has no goal yet.
pub fn unused_metrics(challenge: &Challenge) -> Vec<Metric> {
    let has =
        |metric| challenge.goal.facts.iter().any(|goal| matches!(goal, Condition::Within(used, _) if *used == metric));
    Metric::OF_SERVICE.into_iter().filter(|metric| !has(*metric)).collect()
}

pub(super) fn apply(step: &mut Step, edit: ChallengeEdit) {
    let Some(challenge) = &mut step.challenge else {
        if edit == ChallengeEdit::Toggle && step.task.is_none() {
            add(step);
        }
        return;
    };
    let goal_before = challenge.goal.clone();
    let (session, goals) = (&step.snapshot.session, &mut challenge.goal.facts);
    match edit {
        ChallengeEdit::Toggle => step.challenge = None,
        ChallengeEdit::AddGoal(metric) => {
            if unused_metrics(challenge).contains(&metric) {
                challenge.goal.facts.push(default_goal(metric));
                sort::by_key(&mut challenge.goal.facts, metric_of);
            }
        }
        ChallengeEdit::DropGoal(index) => {
            if index < goals.len() {
                goals.remove(index);
            }
        }
        ChallengeEdit::Limit(index, typed) => {
            if let Some(limit) = goals.get(index).and_then(GoalLimit::of)
                && let Some(amount) = limit.input.read(&typed)
            {
                goals[index] = goal(limit.metric, limit.is_minimum, amount);
            }
        }
        ChallengeEdit::ToggleMachines => {
            let current = machines(&session.scenario.config(session.seed)).min(limits::MACHINES as usize);
            challenge.machines = challenge.machines.is_none().then_some(current);
        }
        ChallengeEdit::Machines(typed) => {
            challenge.machines = NumberInput::MACHINES.read(&typed).map(|most| most as usize).or(challenge.machines);
        }
        ChallengeEdit::Until(typed) => {
            challenge.goal.until = NumberInput::LESSON_TIME.read(&typed).map(SimTime::from_us).or(challenge.goal.until);
        }
        ChallengeEdit::Attach(None, settings) => challenge.solved_by = settings,
        ChallengeEdit::Attach(Some(number), settings) => {
            if let Some(variant) = challenge.variants.get_mut(number.wrapping_sub(1)) {
                variant.solved_by = settings;
            }
        }
        ChallengeEdit::ToggleSetting(path) => {
            let was_free = challenge.free.contains(&path);
            // A setting includes those inside it, which a student's choice may remove from the scenario.
            challenge.free.retain(|free| !contains(&path, free));
            if !was_free && challenge.free.len() < limits::FREE {
                challenge.free.push(path);
            }
        }
    }
    // The editor doesn't show variants, whose own goals would override the edited one.
    if let Some(challenge) = step.challenge.as_mut().filter(|challenge| challenge.goal != goal_before) {
        for variant in &mut challenge.variants {
            variant.follow_goal(&goal_before, &challenge.goal);
        }
    }
}

fn add(step: &mut Step) {
    // Grading runs the scenario alone, so the faults that the teacher injected by hand become part of its schedule.
    let session = &mut step.snapshot.session;
    if !session.actions.is_empty()
        && let Ok(scenario) = parse(&session.clone().resume().0.as_scenario().to_json())
    {
        (session.scenario, session.actions, step.snapshot.hash) = (scenario, Vec::new(), None);
    }
    let earliest_us = session.now.after(MIN_RUN_US).us().next_multiple_of(10_000_000);
    let until = SimTime::from_us(session.scenario.until_us.min(MAX_RUN_US).max(earliest_us));
    step.challenge = Some(Challenge {
        goal: Assertion { until: Some(until), facts: vec![default_goal(Metric::LongestOutage)] },
        machines: None,
        free: Vec::new(),
        hints: Vec::new(),
        solution: Text::default(),
        solved_by: SolvingSettings::default(),
        variants: Vec::new(),
    });
    if let (Some(limit_us), Some(challenge)) = (first_goal::outage_limit_us(step), &mut step.challenge) {
        challenge.goal.facts = vec![goal(Metric::LongestOutage, false, limit_us)];
    }
}

/// Whether a path is another one, or leads to something inside it.
fn contains(outer: &str, inner: &str) -> bool {
    inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// A setting that a challenge can let students change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    /// The path in the scenario, as in [`Challenge::free`].
    pub path: String,
    /// The name of its tab in the settings.
    pub tab: &'static str,
    /// Its label on the page, after its tab if another setting has the same label.
    pub name: String,
    /// Whether students may change it already, by itself or as a part of another setting.
    pub is_free: bool,
}

/// Returns the settings of a step's system, in the order of the settings form.
pub fn settings(step: &Step, lang: Lang) -> Vec<Setting> {
    let mut settings: Vec<Setting> = Vec::new();
    for NamedField { page, field, name } in named_fields(&step.snapshot.session.scenario, lang) {
        let parts: Vec<&str> = field.pointer.split('/').skip(1).collect();
        let is_in_list = parts.iter().any(|part| part.parse::<usize>().is_ok());
        let path = parts.join(".");
        let is_editable = parts.first().is_some_and(|root| EDITABLE.contains(root));
        if is_editable && !is_in_list && settings.iter().all(|known| known.path != path) {
            let is_free = step.challenge.iter().flat_map(|challenge| &challenge.free).any(|free| contains(free, &path));
            settings.push(Setting { path, tab: page.name(lang.texts()), name, is_free });
        }
    }
    settings
}

impl Setting {
    /// Returns the name of an entry of [`Challenge::free`]. A group has no label, so its settings are listed.
    pub fn name_of(path: &str, all: &[Self]) -> String {
        let inside = || all.iter().filter(|setting| contains(path, &setting.path));
        let is_outermost = |setting: &&Self| inside().filter(|outer| contains(&outer.path, &setting.path)).count() == 1;
        let names: Vec<&str> = inside().filter(is_outermost).map(|setting| setting.name.as_str()).collect();
        if names.is_empty() { path.to_owned() } else { names.join(" · ") }
    }
}
