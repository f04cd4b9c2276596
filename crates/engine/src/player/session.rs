//! Saves and restores sessions as JSON, so that the page can restart just before a crash.

use ha_lab_sim::SimTime;
use ha_lab_systems::ha::limits::SEATS;
use ha_lab_systems::ha::service::Tier;
use serde_json::{Value, json};

use super::Player;
use super::schedule::{changes_schedule, translated};
use crate::scenario::{self, Action, LENGTHS, NameOf, Problems, Scenario, Scheduled, to_value};

/// The inputs needed to replay a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    /// The scenario.
    pub scenario: Scenario,
    /// The seed of the run.
    pub seed: u64,
    /// The user's actions with their times.
    pub actions: Vec<(SimTime, Action)>,
    /// The redo stack, with the next action last.
    pub undone: Vec<(SimTime, Action)>,
    /// The playhead.
    pub now: SimTime,
}

/// The reason a saved session can't be restored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    /// The text is not valid JSON.
    #[error("the saved session is not JSON")]
    NotJson,
    /// A field is missing or has the wrong type.
    #[error("the saved session has no usable {0}")]
    Field(&'static str),
    /// The scenario or an action is invalid.
    #[error("the saved session cannot be read: {0}")]
    Scenario(#[from] Problems),
}

/// Returns the maximum number of scheduled actions in a document.
fn max_scheduled() -> usize {
    LENGTHS.iter().find(|length| length.path == "faults.scheduled").map_or(1, |length| length.max)
}

fn write(actions: &[(SimTime, Action)]) -> Value {
    actions.iter().map(|(at, action)| json!({ "at_us": at.us(), "do": to_value(action) })).collect()
}

/// Parses actions as the scenario's schedule, to reuse its parser and validation.
fn read(document: &Value, list: &'static str) -> Result<Vec<(SimTime, Action)>, SessionError> {
    let items = document[list].as_array().ok_or(SessionError::Field(list))?;
    let mut scenario = document["scenario"].clone();
    let mut actions = Vec::with_capacity(items.len());
    // An action may refer to a node that another list or chunk adds.
    let lists = [&document["scenario"]["faults"]["scheduled"], &document["actions"], &document["undone"]];
    let all = lists.into_iter().filter_map(Value::as_array).flatten();
    let adds_node = |item: &&Value| item["do"] == "add_node" || item["do"].get("add_node_beside").is_some();
    let mut additions =
        vec![json!({ "at_us": 0, "do": "add_node" }); all.clone().filter(adds_node).take(SEATS).count()];
    let most_apps = all.filter_map(|item| item["do"]["scale"]["apps"].as_u64()).max();
    additions.extend(most_apps.map(|apps| json!({ "at_us": 0, "do": { "scale": { "apps": apps } } })));
    let chunk_len = max_scheduled() - additions.len();
    for (number, chunk) in items.chunks(chunk_len).enumerate() {
        scenario["faults"] = json!({ "scheduled": ([chunk, &additions].concat()) });
        let read =
            scenario::parse(&scenario.to_string()).map_err(|problems| in_list(problems, list, number * chunk_len))?;
        let mut read = read.faults.scheduled;
        read.truncate(chunk.len());
        actions.extend(read.into_iter().map(|scheduled| (SimTime::from_us(scheduled.span_us().0), scheduled.action)));
    }
    Ok(actions)
}

/// Rewrites error paths to point into the session's `list` instead of the temporary schedule.
fn in_list(mut problems: Problems, list: &str, first_index: usize) -> Problems {
    for problem in &mut problems.0 {
        let item = problem.path.strip_prefix("faults.scheduled[").and_then(|rest| rest.split_once(']'));
        if let Some((index, rest)) = item {
            let index = first_index + index.parse::<usize>().unwrap_or_default();
            problem.path = format!("{list}[{index}]{rest}");
        }
    }
    problems
}

impl Session {
    /// Creates a session at time zero with no user actions.
    pub fn of(scenario: Scenario) -> Self {
        let seed = scenario.seed;
        Self { scenario, seed, actions: Vec::new(), undone: Vec::new(), now: SimTime::ZERO }
    }

    /// Serializes the session to JSON.
    pub fn to_json(&self) -> String {
        json!({
            "session": 1,
            "scenario": to_value(&self.scenario),
            "seed": self.seed,
            "now_us": self.now.us(),
            "actions": write(&self.actions),
            "undone": write(&self.undone),
        })
        .to_string()
    }

    /// Parses a session from JSON.
    ///
    /// # Errors
    ///
    /// Fails if the JSON, a field, the scenario or an action is invalid.
    pub fn from_json(text: &str) -> Result<Self, SessionError> {
        let document: Value = serde_json::from_str(text).map_err(|_| SessionError::NotJson)?;
        if !document["scenario"].is_object() {
            return Err(SessionError::Field("scenario"));
        }
        let number = |field: &'static str| document[field].as_u64().ok_or(SessionError::Field(field));
        let session = Self {
            scenario: scenario::parse(&document["scenario"].to_string())?,
            seed: number("seed")?,
            actions: read(&document, "actions")?,
            undone: read(&document, "undone")?,
            now: SimTime::from_us(number("now_us")?),
        };
        let times = || session.actions.iter().chain(session.undone.iter().rev()).map(|(at, _)| *at);
        if times().is_sorted() { Ok(session) } else { Err(SessionError::Field("order of actions")) }
    }

    /// Returns a player at time zero with all actions pending, and the time to seek to. Replaying a long session is
    /// slow, so the page does it in slices.
    pub fn resume(self) -> (Player, SimTime) {
        let mut player = Player::with_seed(self.scenario, self.seed);
        player.actions = self.actions;
        player.undone = self.undone;
        (player, self.now)
    }
}

/// The result of carrying user actions over to a new scenario.
#[derive(Clone, Debug)]
pub struct CarriedOver {
    /// The new player at time zero, with the user's actions pending.
    pub player: Player,
    /// The number of actions kept, either at their original times or on the redo stack. Changes to the schedule
    /// are kept too, but not counted.
    pub kept: usize,
    /// The actions that don't apply to the new scenario, for example because their target doesn't exist.
    pub dropped: Vec<Action>,
}

impl Player {
    /// Starts another scenario, usually this one with different settings, with the same user actions.
    ///
    /// The seed is kept too, unless the new scenario changes it, so any difference comes from the changed settings.
    pub fn carry_over(&self, mut scenario: Scenario) -> CarriedOver {
        let seed = if scenario.seed == self.scenario.seed { self.seed } else { scenario.seed };
        scenario.faults.written.inherit(&self.scenario.faults.written);
        let scheduled = std::mem::take(&mut scenario.faults.scheduled);
        // An action may refer to a node that another one adds.
        let user_actions = self.actions.iter().chain(&self.undone).map(|(_, action)| action);
        let all = user_actions.chain(scheduled.iter().map(|scheduled| &scheduled.action));
        let can_grow = scenario.config(seed).max_nodes() > 1;
        let has_apps = !scenario.layout().machines_of(Tier::Apps).is_empty();
        let most_apps = all.clone().filter_map(Action::scales_to).max().filter(|_| has_apps);
        let added = all.filter(|action| can_grow && action.adds_node()).take(SEATS).count();
        let mut dropped = Vec::new();
        let mut keep_valid = |actions: &[(SimTime, Action)]| -> Vec<(SimTime, Action)> {
            let mut kept = Vec::with_capacity(actions.len());
            for (at, action) in &translated(actions, &self.scenario.faults.scheduled, &scheduled) {
                // An action applies if it would be valid in the scenario's schedule.
                scenario.faults.scheduled = vec![Scheduled::at(0, action.clone())];
                scenario.faults.scheduled.resize(1 + added, Scheduled::at(0, Action::AddNode));
                scenario.faults.scheduled.extend(most_apps.map(|apps| Scheduled::at(0, Action::Scale { apps })));
                match scenario.validate() {
                    Ok(()) => kept.push((*at, action.clone())),
                    Err(_) => dropped.push(action.clone()),
                }
            }
            kept
        };
        let (actions, undone) = (keep_valid(&self.actions), keep_valid(&self.undone));
        scenario.faults.scheduled = scheduled;
        let mut player = Self::with_seed(scenario, seed);
        (player.actions, player.undone) = (actions, undone);
        let kept = player.actions.iter().chain(&player.undone).filter(|(_, action)| !changes_schedule(action)).count();
        CarriedOver { player, kept, dropped }
    }

    /// Replaces the machines' custom names, which don't affect the run, and returns the previous ones. The scenario must stay valid.
    pub fn rename(&mut self, names: Vec<NameOf>) -> Vec<NameOf> {
        std::mem::replace(&mut self.scenario.machines.names, names)
    }

    /// Returns the inputs needed to replay this session.
    pub fn session(&self) -> Session {
        Session {
            scenario: self.scenario.clone(),
            seed: self.seed,
            actions: self.actions.clone(),
            undone: self.undone.clone(),
            now: self.now(),
        }
    }

    /// Returns the scenario with the current seed and the user's actions added to its schedule, for saving to a file.
    ///
    /// Cancelled entries are left out. Actions beyond the schedule's maximum length are dropped from the end.
    pub fn as_scenario(&self) -> Scenario {
        let mut scenario = self.scenario.clone();
        scenario.seed = self.seed;
        let scheduled = &mut scenario.faults.scheduled;
        *scheduled = self.remaining_schedule();
        let actions = self.actions.iter().filter(|(_, action)| !changes_schedule(action));
        scheduled.extend(actions.map(|(at, action)| Scheduled::at(at.us(), action.clone())));
        scheduled.truncate(max_scheduled());
        scenario
    }
}
