//! Runs the programs of the chapter on code with `node` and `python3`. Both versions must make the same decisions, and
//! the run must end as the text says.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};

use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::inspect::{current_master, short_name};
use ha_lab_systems::measure::Metrics;
use ha_lab_view::lesson::program::{Answer, EVERY_US, in_python, of, report, script};
use ha_lab_view::lesson::{Line, lines};
use serde_json::json;

const END_US: u64 = 24_000_000;

/// The API that a Web Worker gives the script.
const WORKER_SHIM: &str = "
globalThis.postMessage = (line) => process.stdout.write(line + '\\n');
require('readline').createInterface({ input: process.stdin }).on('line', (data) => onmessage({ data }));
";
const PYTHON_DRIVER: &str = "
import json, sys
for line in sys.stdin:
    actions = {'promote': [], 'kill': [], 'stop': []}
    promote, kill, stop = (nodes.append for nodes in actions.values())
    look(**json.loads(line))
    print(json.dumps(actions), flush=True)
";

/// A child process that answers each line of input with one line.
struct Interpreter(Child, BufReader<ChildStdout>);

impl Interpreter {
    fn start(command: &str, flag: &str, code: &str) -> Self {
        let child = Command::new(command).args([flag, code]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut child = child.unwrap_or_else(|error| panic!("this test needs {command}: {error}"));
        let answers = BufReader::new(child.stdout.take().unwrap());
        Self(child, answers)
    }

    fn ask(&mut self, report: &str) -> Answer {
        writeln!(self.0.stdin.as_mut().unwrap(), "{report}").unwrap();
        let mut line = String::new();
        self.1.read_line(&mut line).unwrap();
        serde_json::from_str(&line).unwrap_or_else(|_| panic!("no answer to {report}"))
    }
}

impl Drop for Interpreter {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        let _ = self.0.wait();
    }
}

/// Returns the final master and the metrics.
fn run(step: &Step) -> (String, Metrics) {
    let code = |text| lines(text).into_iter().filter(|line| matches!(line, Line::Code(_))).collect::<Vec<_>>();
    assert_eq!(code(&step.text.en), code(&step.text.zh));
    let mut javascript = Interpreter::start("node", "-e", &(script(&of(step).unwrap()) + WORKER_SHIM));
    let mut python =
        Interpreter::start("python3", "-c", &(in_python(step).expect("the step has a Python version") + PYTHON_DRIVER));
    let mut decide = |report: &str| {
        let answer = javascript.ask(report);
        assert_eq!(answer, python.ask(report), "{report}\n{}", step.text.en);
        answer
    };
    let (mut player, from) = step.snapshot.session.clone().resume();
    for us in (from.us()..=END_US).step_by(EVERY_US as usize) {
        player.play(SimTime::from_us(us), || false);
        for action in decide(&report(&player)).actions(&player) {
            player.act(action).unwrap();
        }
    }
    // Also compare inputs that this run doesn't reach.
    for seconds in (0..=12).map(|halves| f64::from(halves) / 2.0) {
        for silence in [json!({ "B": seconds, "C": 9 }), json!({ "B": 9, "C": seconds }), json!({ "B": seconds })] {
            decide(&json!({ "silence": silence, "now": 30 }).to_string());
        }
    }
    let master = current_master(player.world()).expect("there is a master");
    (short_name(player.world().config().layout.part(master)), player.metrics_recorder().strict_metrics(player.now()))
}

#[test]
#[ignore = "needs Node and Python; ./dev ci runs it"]
fn each_program_does_what_the_text_says_in_javascript_and_in_python() {
    let mut steps = super::chapter("5-code").steps;
    steps.retain(|step| of(step).is_some());
    let runs: Vec<_> = steps.iter().map(run).collect();
    let [short_timeout, long_timeout, partitioned, two_observers, killed, stopped] = &runs[..] else {
        panic!("{} programs", runs.len())
    };
    assert_eq!(
        [short_timeout, long_timeout, partitioned, two_observers, killed].map(|run| run.0.as_str()),
        ["B", "B", "B", "A", "C"]
    );
    assert!(partitioned.1.writes.lost > 0 && partitioned.1.split_brains == 1, "a broken cable: {partitioned:?}");
    assert_eq!((two_observers.1.writes.lost, two_observers.1.probes.outages), (0, 0));

    let mut article = Player::new(parse(preset("cluster-article").unwrap().json).unwrap());
    article.seek(SimTime::from_us(END_US));
    assert_eq!(killed.1.probes.downtime_us, article.metrics_recorder().probe_metrics(article.now()).downtime_us);
    assert!(stopped.0 != "A" && stopped.1.probes.downtime_us < killed.1.probes.downtime_us / 2, "{stopped:?}");
}
