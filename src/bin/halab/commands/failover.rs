//! `halab failover`: injects a fault into the master, and measures the time until a write succeeds.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::scenario::{Action, ActionError, Scenario, Target};
use ha_lab_study::Summary;
use ha_lab_study::failover::victim;
use ha_lab_study::kill::{FaultResult, Probe, faults, inject_all};
use ha_lab_text as i18n;
use serde_json::json;

use super::SCENARIO_HELP;
use super::study::{print_summary, summary_json};
use crate::document::{Loaded, load};
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::output::{reworded, row, write_json};
use crate::overrides::Overrides;
use crate::{progress, values};

/// The default fault: `kill -9`.
const KILL: &str = "process_crash";

/// Kill the master's process in many runs, and measure how long writes fail
///
/// Kills the process of the master (or leader) at a random time in each run, and prints the time from the kill to the first
/// successful write, as you would measure it on a real system. The clients only attempt a new write every few milliseconds, and the
/// scenario's own faults are left out. With several shards, only writes to the killed worker's first shard count. If the master keeps
/// serving for a while, as it may in a graceful shutdown, the clock starts at its last successful write.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// The fault to inject: any fault of the scenario format that only needs a target, such as `stop`, `freeze` or `machine_crash`
    #[arg(long, value_name = "ACTION", default_value = KILL)]
    fault: String,
    /// Number of runs, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = 200)]
    runs: u64,
    /// Seed of the first run; each further run uses the next seed [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// Interval between writes, from 1ms to 1h [default: 10ms]
    #[arg(long = "every", value_name = "TIME", value_parser = parse_probe_us)]
    every_us: Option<u64>,
    /// Client timeout of each write, from 1ms to 1h [default: 2s]
    #[arg(long = "timeout", value_name = "TIME", value_parser = parse_probe_us)]
    timeout_us: Option<u64>,
    /// Print every run and the summary as JSON
    #[arg(long)]
    json: bool,
    /// Print every run as `run,outage_ms`. The outage is empty if the service didn't recover within ten minutes
    #[arg(long, overrides_with = "json")]
    csv: bool,
    #[command(flatten)]
    overrides: Overrides,
}

fn parse_probe_us(text: &str) -> Result<u64, String> {
    values::duration_us(text, values::ONE_MS, 1)
}

/// Returns the settings of the client that replaces the scenario's clients. `--set` takes precedence over the other options.
fn probe(args: &Args, scenario: &Scenario) -> Probe {
    let mut probe = Probe::default();
    probe.every_us = args.every_us.unwrap_or(probe.every_us);
    probe.timeout_us = args.timeout_us.unwrap_or(probe.timeout_us);
    if args.overrides.sets("clients.timeout_us") {
        probe.timeout_us = scenario.clients.timeout_us;
    }
    if args.overrides.sets("clients.canary_us") {
        probe.every_us = scenario.clients.canary_us.unwrap_or(probe.every_us);
    }
    probe
}

/// Returns the fault with this name, and the name as the scenario format spells it.
fn fault(text: &str, on: Target) -> Result<(String, Action), Error> {
    let (available, wanted) = (faults(on), text.to_lowercase().replace('-', "_"));
    available.iter().find(|(name, _)| *name == wanted).cloned().ok_or_else(|| {
        let names: Vec<&str> = available.iter().map(|(name, _)| name.as_str()).collect();
        Error::Usage(tr!(
            "--fault: found '{text}'; expected one of {}.",
            "--fault：实际为“{text}”；应为以下之一：{}。",
            names.join(", ")
        ))
    })
}

/// Returns the runs in which the fault could be injected, and reports the others.
fn injected(runs: &[Result<FaultResult, ActionError>], name: &str, fault: &str) -> Result<Vec<FaultResult>, Error> {
    let killed: Vec<FaultResult> = runs.iter().flatten().copied().collect();
    if let Some(reason) = runs.iter().find_map(|run| run.as_ref().err()) {
        let (skipped, reason) = (runs.len() - killed.len(), i18n::unable(lang(), reason));
        let message = tr!(
            "{name}: {fault} could not be injected in {skipped} of {} runs. {reason}",
            "{name}：{} 次运行中有 {skipped} 次无法注入 {fault}。{reason}",
            runs.len()
        );
        if killed.is_empty() {
            return Err(Error::Usage(message));
        }
        eprintln!("halab: {message}");
    }
    Ok(killed)
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let Loaded { scenario, name, preset_report } = load(&args.scenario, &args.overrides)?;
    let probe = probe(args, &scenario);
    let first_seed = args.seed.unwrap_or(scenario.seed);
    let cores = progress::cores();
    let Some(on) = victim(&scenario) else {
        let reason = pick(
            "there is no master, or no node that could take over from it.",
            "没有主节点，或者没有可以接管的节点。",
        );
        return Err(Error::Usage(tr!("{name}: {}", "{name}：{}", reworded(&scenario, reason))));
    };
    let (fault_name, fault) = fault(&args.fault, on)?;
    let kills = |runs: u64| tr!("{runs} kills", "{runs} 次故障注入");
    let (runs, is_stopped) = progress::track(&kills(args.runs), |progress| {
        let runs = inject_all(&scenario, &fault, probe, first_seed..first_seed + args.runs, cores, progress);
        (runs, progress.is_stopped())
    });
    let code = if is_stopped { progress::finish(runs.len() as u64, args.runs, kills) } else { ExitCode::SUCCESS };
    if runs.is_empty() {
        return Ok(code);
    }
    let killed = injected(&runs, &name, &fault_name)?;
    let summary = Summary::of(killed.iter().filter_map(|run| run.outage_us));
    if args.csv {
        writeln!(out, "run,outage_ms")?;
        for (run, killed) in killed.iter().enumerate() {
            let ms = killed.outage_us.map_or(String::new(), |us| format!("{}.{:03}", us / 1_000, us % 1_000));
            writeln!(out, "{run},{ms}")?;
        }
        preset_report.print_to_stderr()?;
    } else if args.json {
        let mut json = json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "scenario": name,
            "fault": fault_name,
            "seed": first_seed,
            "runs": killed.iter().map(|run| json!({
                "seed": run.seed,
                "killed_at_us": run.at_us,
                "outage_us": run.outage_us,
            })).collect::<Vec<_>>(),
            "summary": summary.as_ref().map(summary_json),
        });
        preset_report.add_to(&mut json);
        write_json(out, &json)?;
    } else {
        let count = killed.len();
        let what = match fault_name.as_str() {
            KILL => tr!("{count} kills of the master's process", "杀死主节点进程 {count} 次"),
            other => tr!("{count} runs with {other} on the master", "对主节点注入 {other} 故障 {count} 次"),
        };
        let what = reworded(&scenario, &what);
        writeln!(
            out,
            "{}",
            tr!("{name}: {what}, seeds {first_seed} and following", "{name}：{what}，种子从 {first_seed} 起")
        )?;
        let open = killed.iter().filter(|run| run.outage_us.is_none()).count();
        if open > 0 {
            row(out, pick("never back", "未恢复"), &tr!("{open}, not counted below", "{open} 次，未计入下面的统计"))?;
        }
        print_summary(pick("until a write", "写入恢复耗时"), summary.as_ref(), out)?;
        preset_report.print(out)?;
    }
    Ok(code)
}
