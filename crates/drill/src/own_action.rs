//! The actions that a teacher's kind adds, and its labels for the built-in ones.

use ha_lab_engine::scenario::{self, Action, Scenario, Text};
use ha_lab_typed::yaml::Node;

use crate::Verb;
use crate::file::{self, Error, in_scenario, list, scalar};

const MAX_ACTIONS: usize = 8;
const DEFAULT_TAKES_S: u32 = 10;
const MAX_TAKES_S: u32 = 60;

/// An entry under `actions`. With the name of a built-in action, it is only a label.
#[derive(Clone, Debug)]
pub struct OwnAction {
    pub name: String,
    pub label: Text,
    pub takes_s: u32,
    /// The machine on which it has an effect, or none for an action on the whole service. Its whole tier gets the button.
    pub machine: Option<String>,
    pub events: Vec<Action>,
}

impl OwnAction {
    pub(crate) fn read_all(root: &Node, scenario: &Scenario) -> Result<Vec<Self>, Error> {
        let Some(actions) = root.get("actions") else { return Ok(Vec::new()) };
        let entries = actions.entries().filter(|entries| entries.len() <= MAX_ACTIONS).ok_or_else(|| {
            error!(
                actions.line,
                "Expected up to {MAX_ACTIONS} names of actions.", "这里应是最多 {MAX_ACTIONS} 个操作的名称。"
            )
        })?;
        entries.iter().map(|entry| Self::read(&entry.key, &entry.value, scenario)).collect()
    }

    fn read(name: &str, node: &Node, scenario: &Scenario) -> Result<Self, Error> {
        if !name.chars().all(|sign| sign.is_alphanumeric() || "_-".contains(sign)) {
            return Err(error!(node.line, "Write “{name}” as one word.", "请把“{name}”写成一个词。"));
        }
        let is_built_in = Verb::named(name).is_some();
        if !is_built_in {
            file::check_keys(node, &["en", "zh", "machine", "takes", "events"])?;
            file::required(node, "events")?;
        } else if node.text().is_none() {
            file::check_keys(node, &["en", "zh"])?;
        }
        let takes_s = node.get("takes").map(|takes| {
            let seconds = scalar(takes)?.strip_suffix('s').and_then(|seconds| seconds.parse().ok());
            seconds.filter(|seconds| (1..=MAX_TAKES_S).contains(seconds)).ok_or_else(|| {
                error!(
                    takes.line,
                    "Expected whole seconds from 1s to {MAX_TAKES_S}s.", "这里应是 1s 到 {MAX_TAKES_S}s 之间的整秒数。"
                )
            })
        });
        let mut events = Vec::new();
        for event in list(node, "events") {
            events.extend(
                scenario::read_event(scalar(event)?, scenario).map_err(|error| in_scenario(event.line, &error))?,
            );
        }
        Ok(Self {
            name: name.to_owned(),
            label: file::text(node)?,
            takes_s: takes_s.transpose()?.unwrap_or(DEFAULT_TAKES_S),
            machine: node.get("machine").map(|machine| file::machine(machine, scenario)).transpose()?,
            events,
        })
    }
}
