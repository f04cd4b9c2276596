//! A failover script that the reader writes in a lesson: its input, its commands, and the wrapper that runs it.

use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::sort;
use ha_lab_text::{Lang, NodeActivity, clock, unknown_node};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::markdown::{Line, lines};
use crate::stage::card::node::nodes;

/// The simulated time between two calls of the script.
pub const EVERY_US: Micros = 100_000;

/// The number of lines of output that are kept.
const MAX_OUTPUT_LINES: usize = 100;
/// The maximum length of a line of output, in characters.
const MAX_LINE_CHARS: usize = 200;

/// The code before the reader's, which captures `print` and `console.log`. It has no line break, so line numbers stay the same.
const PRELUDE: &str = "const labOutput = []; \
{ const show = (value) => { try { return value?.constructor === Object || Array.isArray(value) ? JSON.stringify(value) : String(value); } \
catch { return '[object]'; } }; \
globalThis.print = console.log = console.info = console.warn = console.error = (...values) => { \
if (labOutput.push(values.map(show).join(' ').slice(0, 1000)) > 100) labOutput.shift(); }; } ";

/// The code after the reader's. It calls `look` with the [`report`], and provides `promote`, `kill` and `stop`.
const SCRIPT: &str = r"
let labCommands;
const promote = (node) => { labCommands.promote.push(String(node)); };
const kill = (node) => { labCommands.kill.push(String(node)); };
const stop = (node) => { labCommands.stop.push(String(node)); };
const labChecked = (silence) => new Proxy(silence, { get(nodes, key) {
  const name = String(key).toUpperCase();
  if (!(key in nodes) && name in nodes) throw new ReferenceError(`silence.${key} is not defined. Did you mean silence.${name}?`);
  return nodes[key];
} });
onmessage = ({ data }) => {
  labCommands = { promote: [], kill: [], stop: [] };
  let error = null, line = null;
  try { const { silence, now } = JSON.parse(data); look(labChecked(silence), now); } catch (thrown) {
    error = String(thrown);
    const frames = [...String(thrown?.stack).matchAll(/:(\d+):\d+\)?$/gm)];
    line = frames.map((frame) => Number(frame[1])).find((number) => number <= labLines);
  }
  postMessage(JSON.stringify({ ...labCommands, error, line, output: labOutput.splice(0) }));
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
    /// The line that threw the exception, starting at 1.
    #[serde(default)]
    pub line: Option<u32>,
    /// The lines that the script printed.
    #[serde(default)]
    pub output: Vec<String>,
}

impl Answer {
    /// Appends the printed lines to a program's output, with the time of the call. Only the last lines are kept.
    pub fn append_output(&self, now: SimTime, output: &mut Vec<String>) {
        let time = clock(now.us());
        let format = |line: &String| format!("{time}  {}", line.chars().take(MAX_LINE_CHARS).collect::<String>());
        output.extend(self.output.iter().map(format));
        output.drain(..output.len().saturating_sub(MAX_OUTPUT_LINES));
    }

    /// Returns the error message for the first command that names an unknown node.
    pub fn name_error(&self, player: &Player, lang: Lang) -> Option<String> {
        let mut names = self.kill.iter().chain(&self.stop).chain(&self.promote);
        let unknown: String = names.find(|name| node(player, name).is_none())?.chars().take(MAX_LINE_CHARS).collect();
        let nodes = 0..player.world().config().layout.data.len() as u8;
        Some(unknown_node(lang, &unknown, &nodes.map(|index| short_name(Part::Data(index))).collect::<Vec<_>>()))
    }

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

/// Wraps the reader's code, and keeps its line numbers.
pub fn script(program: &str) -> String {
    format!("{PRELUDE}{program}\nconst labLines = {};{SCRIPT}", program.lines().count())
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
    json!({ "silence": sort::into_tree::<_, Map<String, Value>>(silence), "now": seconds(player.now().us()) })
        .to_string()
}

/// Resolves the name of a data node.
pub fn node(player: &Player, name: &str) -> Option<Target> {
    let nodes = player.world().config().layout.data.len() as u8;
    (0..nodes).find(|index| short_name(Part::Data(*index)) == name).map(Target::Node)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};

    use super::*;

    #[test]
    fn the_output_keeps_the_last_lines_and_cuts_long_ones() {
        let mut printed: Vec<String> = (0..500).map(|number| number.to_string()).collect();
        printed.push("长".repeat(5_000));
        let mut output = Vec::new();
        Answer { output: printed, ..Answer::default() }.append_output(SimTime::from_us(9_000_000), &mut output);
        assert_eq!((output.len(), output[0].as_str()), (MAX_OUTPUT_LINES, "00:09.000  401"));
        assert_eq!(output[MAX_OUTPUT_LINES - 1].matches('长').count(), MAX_LINE_CHARS);
    }

    #[test]
    fn a_command_for_an_unknown_node_is_an_error_that_lists_the_nodes() {
        let player = Player::new(parse(preset("crash").unwrap().json).unwrap());
        let error =
            |name: &str| Answer { promote: vec![name.into()], ..Answer::default() }.name_error(&player, Lang::En);
        assert_eq!(error("B"), None);
        assert_eq!(error("D").unwrap(), "There is no node named 'D'. The nodes are A, B, C.");
    }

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
