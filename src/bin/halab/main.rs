//! The lab on the command line: runs a scenario headless and prints what the page would show.

mod advise;
mod args;
mod check;
mod compare;
mod diff;
mod evaluate;
mod failover;
mod figure;
mod input;
mod judge;
mod link;
mod objective;
mod opened;
mod overrides;
mod predict;
mod products;
mod proofread;
mod replaced;
mod report;
mod run;
mod serve;
mod study;
mod theory;
mod trace;
mod watch;
mod years;

use std::io::{self, Write};
use std::process::ExitCode;

use args::{Command, Topic};
use ha_lab_engine::scenario;
use ha_lab_study::years::MergeError;
use serde_json::json;

/// What went wrong, in words for the user. Ends the program with status 2.
#[derive(Debug, thiserror::Error)]
enum Failure {
    #[error("{0}\nTry 'halab --help'.")]
    Usage(String),
    #[error("{0}: {1}")]
    File(String, io::Error),
    #[error("{name} is not a valid scenario.\n{problems}")]
    Scenario { name: String, problems: scenario::Problems },
    #[error("{name} is not a valid {kind}.\n{problems}")]
    Document { name: String, kind: opened::Kind, problems: scenario::Problems },
    #[error("{name} asks what cannot be answered.\n{problems}")]
    Theory { name: String, problems: String },
    #[error("{name} is no plant that can be simulated.\n{problems}")]
    Plant { name: String, problems: String },
    #[error("{name} cannot be merged.\n{wrong}")]
    Shard { name: String, wrong: MergeError },
    #[error("{name} cannot be evaluated. {said}")]
    Incidents { name: String, said: String },
    #[error("{0}")]
    Trace(String),
    #[error("{0}")]
    Page(String),
    #[error("{0}")]
    Interrupted(String),
    #[error("cannot write the output: {0}")]
    Output(#[from] io::Error),
}

/// The exit status after Ctrl-C, as shells have it: 128 and the signal's number.
const INTERRUPTED: u8 = 130;

fn main() -> ExitCode {
    let answer = args::read(std::env::args_os().skip(1)).and_then(|command| {
        let out = io::stdout().lock();
        act(command, out)
    });
    match answer {
        Ok(code) => code,
        // Whoever read our output has seen enough, as in `halab list | head`.
        Err(Failure::Output(error)) if error.kind() == io::ErrorKind::BrokenPipe => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("halab: {failure}");
            ExitCode::from(if matches!(failure, Failure::Interrupted(_)) { INTERRUPTED } else { 2 })
        }
    }
}

fn act(command: Command, mut out: impl Write) -> Result<ExitCode, Failure> {
    match command {
        Command::Help(topic) => {
            out.write_all(help(topic).as_bytes())?;
            if topic.takes_scenarios() {
                out.write_all(overrides::OVERRIDES_HELP.as_bytes())?;
            }
        }
        Command::Version => writeln!(out, "halab {}", env!("CARGO_PKG_VERSION"))?,
        Command::List { json } => list(json, &mut out)?,
        Command::Check(options) => return check::check(&options, &mut out),
        Command::Link(options) => return link::link(&options, &mut out),
        Command::Figure(options) => return figure::figure(&options, &mut out),
        Command::Run(options) => return run::run(&options, &mut out),
        Command::Compare(options) => return compare::compare(&options, &mut out),
        Command::Judge(options) => return judge::judge(&options, &mut out),
        Command::Study(options) => return study::study(&options, &mut out),
        Command::Failover(options) => return failover::failover(&options, &mut out),
        Command::Theory { file } => theory::theory(&file, &mut out)?,
        Command::Predict(options) => predict::predict(&options, &mut out)?,
        Command::Evaluate(options) => evaluate::evaluate(&options, &mut out)?,
        Command::Advise(options) => return advise::advise(&options, &mut out),
        Command::Serve(options) => return serve::serve(&options, &mut out),
        Command::Years(options) => return years::years(&options, &mut out),
        Command::Merge { files, json } => years::merge_files(&files, json, &mut out)?,
        Command::Diff { a, b } => {
            if diff::diff(&a, &b, &mut out)? == diff::Answer::Different {
                return Ok(ExitCode::FAILURE);
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn list(json: bool, out: &mut impl Write) -> io::Result<()> {
    let title = |json| scenario::parse(json).map(|scenario| scenario.title).unwrap_or_default();
    let all = scenario::presets().iter().map(|preset| (preset.name, title(preset.json)));
    if json {
        let all: Vec<_> = all.map(|(name, title)| json!({ "name": name, "title": title })).collect();
        serde_json::to_writer_pretty(&mut *out, &all)?;
        return writeln!(out);
    }
    let width = scenario::presets().iter().map(|preset| preset.name.len()).max().unwrap_or(0);
    for (name, title) in all {
        writeln!(out, "{name:width$}  {}", title.en)?;
    }
    Ok(())
}

fn help(topic: Topic) -> &'static str {
    match topic {
        Topic::All => {
            "\
halab: a laboratory for high availability, on the command line

  halab run SCENARIO [--seed N] [--until 10m] [--trace FILE] [--json]
                     run a scenario and print its figures
  halab study SCENARIO --runs N [--seed S] [--until 10m] [--json]
                     run it with N seeds on all cores, and sum up its outages and elections
  halab compare A [B] [--set FIELD=VALUE] [--runs N] [--seed S] [--json]
                     play two scenarios, or one with a setting changed, in N worlds, and say what differs
  halab judge [CHALLENGE SOLUTION...] [--runs N] [--json]
                     list the course's challenges, or test solutions to one with N seeds
  halab failover SCENARIO [--fault ACTION] [--runs N] [--seed S] [--json | --csv]
                     kill the master's process in N runs, and time how long nobody can write
  halab theory [FILE]
                     availability by closed forms and Markov chains: questions in JSON, answers in JSON
  halab predict SCENARIO [--mttf 720h] [--mttr 10m] [--json]
                     what theory says of a scenario, and which of its assumptions are broken
  halab evaluate FILE [--slo 99.9%] [--window 30d] [--json]
                     how available a real system was, from the list of its incidents, and what would help
  halab advise [--loss nothing] [--outage 1m] [--slo 99.9%] [--machines N] [--has PRODUCT]
                     which designs fit, as they turn out when they are played
  halab years [FILE or SCENARIO] [--years 1e6] [--seed N] [--threads N] [--json] [--shard I/N]
                     simulate a plant or a scenario for N years: its availability, with its interval
  halab merge FILE...
                     put the shards of such a study together
  halab serve [FOLDER] [--port N] [--no-open]
                     open the lab in the browser, from this machine alone
  halab list [--json]
                     the built-in scenarios, one per line, name first
  halab check FILE... [--json]
                     say whether scenarios, links and lessons are valid, and whether what a lesson claims is so
  halab link SCENARIO [--at 12s] [--seed N] [--page ADDRESS]
                     print the link of a moment
  halab figure SCENARIO [--at 12s] [--what anatomy] [--lang zh] [--theme dark] [--size 1280x720]
                     draw a moment as SVG
  halab diff A B     the first event in which two traces differ, with its surroundings
  halab --version    the engine's version

SCENARIO is a file, a ready scenario's name, a link of the page, or - for standard input.
Every command that takes one also takes --timings SYSTEM (the defaults of a real system) and --set FIELD=VALUE.
'halab COMMAND --help' says more. Exit status: 0 if all is well, 1 if traces differ or a claim does not hold,
2 for bad input, 130 after Ctrl-C, which ends a long job early and prints what there is.
"
        }
        Topic::Run => {
            "\
halab run SCENARIO [--seed N] [--until TIME] [--timings SYSTEM] [--set FIELD=VALUE]... [--trace FILE] [--json]

Runs a scenario and prints its figures. The same scenario and seed give the same run, bit for bit. Of a link it does again
what was done by hand.

  SCENARIO       a file, a ready scenario's name (halab list), a link of the page, or - for standard input
  --seed N       a seed other than the scenario's, from 0 to 9007199254740991
  --until TIME   how much simulated time: 500ms, 30s, 10m, 2h, 1.5h; default: the scenario's until_us, or the link's moment
  --trace FILE   write every event as JSON Lines: t_us, seq, kind, and what belongs to the kind.
                 With - the trace goes to standard output, and the results go to standard error
  --json         print the figures as JSON
"
        }
        Topic::Study => {
            "\
halab study SCENARIO --runs N [--seed S] [--until TIME] [--timings SYSTEM] [--set FIELD=VALUE]... [--json]

Runs a scenario with N seeds on all cores, and prints how long its outages and its elections took: smallest, largest,
mean, and quantiles by nearest rank. Outages that are still open at the end of a run are counted apart. An election
takes from the loss of the leader (or the start without one) until the next is decided on.

  SCENARIO       a file, a ready scenario's name (halab list), or - for standard input
  --runs N       how many runs, from 1 to 1000000; default 100
  --seed S       seed of the first run; the others follow. Default: the scenario's
  --until TIME   how much simulated time each: 500ms, 30s, 10m, 2h; default: the scenario's until_us
  --json         print every run and the summary as JSON
"
        }
        Topic::Theory => {
            "\
halab theory [FILE]

Answers questions about availability by closed forms and Markov chains. FILE, or standard input, holds one question or a
list of them:

  {\"family\": \"failover\",
   \"params\": {\"model\": \"pair-failover\", \"mttf_hours\": 1000, \"mttr_hours\": 10, \"failover_mean_seconds\": 30, \"crews\": 2}}

The answer has the same form, with {\"outputs\": ...} for each. MTTF is the mean up time. What is next to 1 is written with
all the digits of what is missing: read it as a decimal number, not as a float. Other fields beside family and params are
ignored. Families, and their models (docs/models.md describes them):

  single               single, mtbf-naming, renewal
  series               series
  hot_standby_perfect  pair-hot, pair-hot-unequal
  cold_standby         pair-cold, cold-spares
  warm_standby         pair-warm
  failover             pair-failover, pair-failover-two-stage
  failover_nonexp      pair-failover-constant, pair-failover-heartbeat
  coverage             pair-coverage, two-processors-coverage
  latent_standby       pair-latent-standby
  failback             pair-failback
  k_of_n               k-of-n
  quorum_leader        quorum-leader
  load_shared          load-shared
  managed_cluster      managed-cluster
  transient            any of the above that is a chain, with t_hours: a list of hours to look at
  monte_carlo_error    interval-availability-scatter, no-outage-probability
  mission_reliability  reliability-single, reliability-parallel-2, reliability-cold-2, reliability-k-of-n,
                       reliability-coverage-2, reliability-cold-spares, reliability-blocks
  detection            heartbeat-push, poll, false-alarm
  rpo                  rpo-constant-lag, rpo-batch, rpo-mm1
  timing               vrrp-master-down
  raft_election        raft-split-vote
  composite            blocks
  nines                nines
  critique             article-formula
"
        }
        Topic::Compare => compare::COMPARE_HELP,
        Topic::Judge => judge::JUDGE_HELP,
        Topic::Failover => failover::FAILOVER_HELP,
        Topic::Predict => predict::PREDICT_HELP,
        Topic::Evaluate => evaluate::EVALUATE_HELP,
        Topic::Advise => advise::ADVISE_HELP,
        Topic::Years => years::YEARS_HELP,
        Topic::Merge => years::MERGE_HELP,
        Topic::Serve => serve::SERVE_HELP,
        Topic::List => {
            "halab list [--json]\n\nPrints the names and titles of the built-in scenarios, one per line or as JSON.\n"
        }
        Topic::Check => check::CHECK_HELP,
        Topic::Link => link::LINK_HELP,
        Topic::Figure => figure::FIGURE_HELP,
        Topic::Diff => {
            "\
halab diff A B

Compares two traces that 'halab run --trace' has written, and prints the first event in which they differ with
the events around it. Exit status: 0 if they are equal, 1 if they differ.
"
        }
    }
}
