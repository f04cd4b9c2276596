//! A failover script that the reader writes in a lesson: its input, its commands, and the wrapper that runs it.

use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_text::NodeActivity;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::markdown::{Line, lines};
use crate::nodes;

/// The simulated time between two calls of the script.
pub const EVERY_US: Micros = 100_000;

/// The wrapper around the reader's code. It calls `look` with the [`report`], and provides `promote`, `kill` and
/// `stop`.
const SCRIPT: &str = "
let labCommands;
const promote = (node) => { labCommands.promote.push(String(node)); };
const kill = (node) => { labCommands.kill.push(String(node)); };
const stop = (node) => { labCommands.stop.push(String(node)); };
onmessage = ({ data }) => {
  labCommands = { promote: [], kill: [], stop: [] };
  let error = null;
  try { const { silence, now } = JSON.parse(data); look(silence, now); } catch (thrown) { error = String(thrown); }
  postMessage(JSON.stringify({ ...labCommands, error }));
};
";

/// The result of one call of the script.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Answer {
    /// The nodes to promote.
    pub promote: Vec<String>,
    /// The nodes whose process to kill.
    pub kill: Vec<String>,
    /// The nodes whose process to stop gracefully.
    pub stop: Vec<String>,
    /// The exception that the script threw.
    pub error: Option<String>,
}

impl Answer {
    /// Converts the commands to actions, skipping unknown node names.
    pub fn actions(&self, player: &Player) -> Vec<Action> {
        let named = |name: &String| node(player, name);
        let killed = self.kill.iter().filter_map(named).map(|on| Action::ProcessCrash { on });
        let stopped = self.stop.iter().filter_map(named).map(|on| Action::Stop { on });
        let promoted = self.promote.iter().filter_map(named).map(|on| Action::Promote { on });
        killed.chain(stopped).chain(promoted).collect()
    }
}

/// Returns a step's script: the first code block that defines `look`.
pub fn of(step: &Step) -> Option<String> {
    versions(step).map(|(program, _)| program)
}

/// Returns the Python version that directly follows the script. It is only displayed, never run.
pub fn in_python(step: &Step) -> Option<String> {
    versions(step)?.1
}

fn versions(step: &Step) -> Option<(String, Option<String>)> {
    let mut code = lines(&step.text.en).into_iter().find_map(|line| match line {
        Line::Code(code) if code.contains("function look(") => Some(code),
        _ => None,
    })?;
    let python = code.find("\ndef look(").map(|at| code.split_off(at).trim_start().to_owned());
    Some((code, python))
}

/// Appends the wrapper to the reader's code.
pub fn script(program: &str) -> String {
    format!("{program}\n{SCRIPT}")
}

/// Returns the script's input as JSON: the current time, and each standby's time since its last heartbeat, in seconds.
pub fn report(player: &Player) -> String {
    let layout = &player.world().config().layout;
    let seconds = |us: Micros| us as f64 / 1e6;
    let silence = nodes(player).into_iter().filter_map(|node| match node.doing {
        NodeActivity::Follows { silent_us, .. } | NodeActivity::Suspects { silent_us, .. } => {
            Some((short_name(layout.part(node.machine)), seconds(silent_us).into()))
        }
        _ => None,
    });
    json!({ "silence": silence.collect::<Map<String, Value>>(), "now": seconds(player.now().us()) }).to_string()
}

/// Resolves the name of a data node.
pub fn node(player: &Player, name: &str) -> Option<Target> {
    let nodes = player.world().config().layout.data.len() as u8;
    (0..nodes).find(|index| short_name(Part::Data(*index)) == name).map(Target::Node)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;

    #[test]
    fn the_report_has_each_standbys_time_since_its_last_heartbeat() {
        let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
        player.seek(SimTime::from_us(12_000_000));
        let report: Value = serde_json::from_str(&report(&player)).unwrap();
        assert_eq!(report["now"], 12.0);
        for standby in ["B", "C"] {
            let silence = report["silence"][standby].as_f64().unwrap();
            assert!((1.9..3.0).contains(&silence), "the master died at 10 s; {standby}: {silence}");
        }
        assert_eq!(report["silence"].get("A"), None);
        assert_eq!(node(&player, "B"), Some(Target::Node(1)));
        assert_eq!(node(&player, "X"), None);
    }
}
