//! `halab failover`: the master's process is killed, and a stopwatch runs until somebody can write again.

use std::io::{self, Write};
use std::process::ExitCode;
use std::thread;

use ha_lab_engine::scenario::{Action, ActionError, Target};
use ha_lab_study::Summary;
use ha_lab_study::failover::victim;
use ha_lab_study::kill::{FaultResult, Probe, faults, inject_all};
use ha_lab_text::{self as i18n, Lang};
use lexopt::prelude::*;
use serde_json::json;

use super::Failure;
use super::args::{Command, SHORTEST, Topic, duration_us, run_count, seed, text, usage};
use super::opened::{Loaded, load};
use super::overrides::Overrides;
use super::study::{print_summary, summary_json};
use super::watch::{ended, watched};

/// Kills, if nobody says how many.
const RUNS: u64 = 200;
/// The default fault: `kill -9`.
const KILL: &str = "process_crash";

/// Options of `halab failover`.
#[derive(Debug, PartialEq)]
pub struct FailoverOptions {
    /// A file, a ready scenario's name, or `-`.
    pub scenario: String,
    pub runs: u64,
    pub seed: Option<u64>,
    pub overrides: Overrides,
    /// The name of the action that is injected.
    pub fault: String,
    pub probe: Probe,
    pub form: Form,
}

/// What it prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    Text,
    Json,
    Csv,
}

pub const FAILOVER_HELP: &str = "\
halab failover SCENARIO [--fault ACTION] [--runs N] [--seed S] [--timings SYSTEM] [--set FIELD=VALUE]...
                        [--every TIME] [--timeout TIME] [--json | --csv]

Kills the master's process (or the leader's) at a random moment in each of N runs, and prints how long it took from the kill
to the first write that succeeded, as measured on a real system. Clients do nothing but try a fresh write every few
milliseconds; faults of the scenario are left out. With several shards, only writes to the killed worker's first shard count.
If the master keeps serving for a while, as it may in an orderly stop, the clock starts at its last successful write.

  SCENARIO       a file, a ready scenario's name (halab list), or - for standard input
  --fault ACTION what happens to the master: any fault of the scenario format that only needs a target, such as stop,
                 freeze or machine_crash; default process_crash
  --runs N       how many kills, from 1 to 1000000; default 200
  --seed S       seed of the first run; the others follow. Default: the scenario's
  --every TIME   from one write to the next, from 1ms; default 10ms
  --timeout TIME how long a client waits for each write; default 2s
  --json         print every run and the summary as JSON
  --csv          print every run as 'run,outage_ms'; what did not come back within ten minutes is left empty
";

/// Reads the arguments of `halab failover`.
pub fn failover_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut scenarios = Vec::new();
    let mut options = FailoverOptions {
        scenario: String::new(),
        runs: RUNS,
        seed: None,
        overrides: Overrides::default(),
        fault: KILL.to_owned(),
        probe: Probe::default(),
        form: Form::Text,
    };
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Failover)),
            Value(name) => scenarios.push(name.string().map_err(usage)?),
            Long("runs") => options.runs = run_count(&text(parser, "--runs")?)?,
            Long("seed") => options.seed = Some(seed(&text(parser, "--seed")?)?),
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("fault") => options.fault = text(parser, "--fault")?,
            Long("timeout") => {
                options.probe.timeout_us = duration_us("--timeout", &text(parser, "--timeout")?, SHORTEST, 1)?;
            }
            Long("every") => options.probe.every_us = duration_us("--every", &text(parser, "--every")?, SHORTEST, 1)?,
            Long("json") => options.form = Form::Json,
            Long("csv") => options.form = Form::Csv,
            other => return Err(usage(other.unexpected())),
        }
    }
    let [scenario] = &mut scenarios[..] else {
        let names = "one SCENARIO: a file, a name of 'halab list', or -";
        return Err(Failure::Usage(format!("This command takes {names}; {} given.", scenarios.len())));
    };
    options.scenario = std::mem::take(scenario);
    Ok(Command::Failover(options))
}

/// Returns the fault with this name, and the name as the scenario format spells it.
fn fault(typed: &str, on: Target) -> Result<(String, Action), Failure> {
    let (all, wanted) = (faults(on), typed.to_lowercase().replace('-', "_"));
    all.iter().find(|(name, _)| *name == wanted).cloned().ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|(name, _)| name.as_str()).collect();
        Failure::Usage(format!("--fault: found '{typed}'; expected one of {}.", names.join(", ")))
    })
}

/// Returns the runs in which the fault could be injected, and reports the others.
fn injected(runs: &[Result<FaultResult, ActionError>], name: &str, fault: &str) -> Result<Vec<FaultResult>, Failure> {
    let killed: Vec<FaultResult> = runs.iter().flatten().copied().collect();
    if let Some(why) = runs.iter().find_map(|run| run.as_ref().err()) {
        let (skipped, why) = (runs.len() - killed.len(), i18n::unable(Lang::En, why));
        let said = format!("{name}: {fault} could not be injected in {skipped} of {} runs. {why}", runs.len());
        if killed.is_empty() {
            return Err(Failure::Usage(said));
        }
        eprintln!("halab: {said}");
    }
    Ok(killed)
}

pub fn failover(options: &FailoverOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let Loaded { scenario, name, replaced } = load(&options.scenario, &options.overrides)?;
    let mut probe = options.probe;
    // The probe replaces the scenario's clients, but --set has the last word.
    if options.overrides.sets("clients.timeout_us") {
        probe.timeout_us = scenario.clients.timeout_us;
    }
    if options.overrides.sets("clients.canary_us") {
        probe.every_us = scenario.clients.canary_us.unwrap_or(probe.every_us);
    }
    let first = options.seed.unwrap_or(scenario.seed);
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let Some(on) = victim(&scenario) else {
        return Err(Failure::Usage(format!("{name}: there is no master, or nobody who could take over from it.")));
    };
    let (fault_name, fault) = fault(&options.fault, on)?;
    let kills = |runs: u64| format!("{runs} kills");
    let (runs, is_stopped) = watched(&kills(options.runs), |progress| {
        let runs = inject_all(&scenario, &fault, probe, first..first + options.runs, cores, progress);
        (runs, progress.is_stopped())
    });
    let code = if is_stopped { ended(runs.len() as u64, options.runs, kills) } else { ExitCode::SUCCESS };
    if runs.is_empty() {
        return Ok(code);
    }
    let killed = injected(&runs, &name, &fault_name)?;
    let summary = Summary::of(killed.iter().filter_map(|run| run.outage_us));
    match options.form {
        Form::Csv => {
            writeln!(out, "run,outage_ms")?;
            for (run, killed) in killed.iter().enumerate() {
                let ms = killed.outage_us.map_or(String::new(), |us| format!("{}.{:03}", us / 1_000, us % 1_000));
                writeln!(out, "{run},{ms}")?;
            }
            replaced.print_to_stderr()?;
        }
        Form::Json => {
            let mut whole = json!({
                "engine_version": env!("CARGO_PKG_VERSION"),
                "scenario": name,
                "fault": fault_name,
                "seed": first,
                "runs": killed.iter().map(|run| json!({
                    "seed": run.seed,
                    "killed_at_us": run.at_us,
                    "outage_us": run.outage_us,
                })).collect::<Vec<_>>(),
                "summary": summary.as_ref().map(summary_json),
            });
            replaced.add_to(&mut whole);
            serde_json::to_writer_pretty(&mut *out, &whole).map_err(io::Error::from)?;
            writeln!(out)?;
        }
        Form::Text => {
            let what = match fault_name.as_str() {
                KILL => "kills of the master's process".to_owned(),
                other => format!("runs with {other} on the master"),
            };
            writeln!(out, "{name}: {} {what}, seeds {first} and following", killed.len())?;
            let open = killed.iter().filter(|run| run.outage_us.is_none()).count();
            if open > 0 {
                writeln!(out, "never back     {open}, not counted below")?;
            }
            match &summary {
                Some(summary) => print_summary("until a write", summary, out)?,
                None => writeln!(out, "until a write none")?,
            }
            replaced.print(out)?;
        }
    }
    out.flush()?;
    Ok(code)
}
