//! `halab failover`: injects a fault into one machine, and measures how long clients are affected.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::scenario::{Action, ActionError, Scenario};
use ha_lab_study::kill::{FaultResult, Probe, Victim, faults, inject_all};
use ha_lab_study::{Progress, Summary};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_text as i18n;
use serde_json::{Value, json};

use super::SCENARIO_HELP;
use super::study::{print_summary, summary_json};
use crate::document::{Loaded, load};
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::limits::{LimitReport, with_limit};
use crate::output::{reworded, row, write_json};
use crate::overrides::Overrides;
use crate::{progress, values};

/// The default fault: `kill -9`.
const KILL: &str = "process_crash";
/// The faults whose `_crash` may be left out. Only `service` differs from the action with the long name.
const SHORT_NAMES: [&str; 3] = ["process", "service", "machine"];

/// The values of `--on`.
#[derive(Clone, Copy, clap::ValueEnum)]
enum On {
    Master,
    Vip,
    Backend,
}

impl From<On> for Victim {
    fn from(on: On) -> Self {
        match on {
            On::Master => Self::Master,
            On::Vip => Self::VipHolder,
            On::Backend => Self::Backend,
        }
    }
}

/// Kill the master's process in many runs, and measure how long writes fail
///
/// Kills the process of the master (or leader) at a random time in each run, and prints the time from the kill to the first
/// successful write, as you would measure it on a real system. The clients only attempt a new write every few milliseconds, and the
/// scenario's own faults are left out. With several shards, only writes to the killed worker's first shard count. If the master keeps
/// serving for a while, as it may in a graceful shutdown, the clock starts at its last successful write.
///
/// Without a master, the fault hits the machine that holds keepalived's virtual IP, or else a load balancer's first backend. The other
/// backends keep serving, so the result for a backend is how long some requests fail or are delayed by more than 0.5 s. The scenario's
/// own traffic continues in that case, because passive health checks depend on it.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// The fault: `process` (kill -9), `service` (only PostgreSQL under Patroni, or the program beside keepalived), `machine` (it goes
    /// silent), `freeze` (SIGSTOP), `stop` (SIGTERM), or any other fault of the scenario format that only needs a target
    #[arg(long, value_name = "FAULT", default_value = "process")]
    fault: String,
    /// The machine that fails [default: the first of these that the system has]
    #[arg(long, value_name = "ROLE", ignore_case = true)]
    on: Option<On>,
    /// Number of runs, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = 200)]
    runs: u64,
    /// Seed of the first run; each further run uses the next seed [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// Interval between writes, from 1ms to 1h [default: 10ms, or 50ms if that would overflow a connection]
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
        probe.every_us = scenario.clients.probe_us.unwrap_or(probe.every_us);
    }
    probe
}

/// The interval between writes if the default overflows the connection to a dead machine, as in a failover of half a minute.
const LONG_INTERVAL_US: u64 = 50_000;

fn overflows(run: &FaultResult) -> bool {
    run.limit_reached == Some(Limit::ConnectionBuffer)
}

/// Returns the roles that the fault may hit, the default first, or the reason why there is none.
fn victims(on: Option<On>, scenario: &Scenario) -> Result<Vec<Victim>, String> {
    let mut victims = on.map_or(Victim::ALL.to_vec(), |on| vec![on.into()]);
    victims.retain(|victim| victim.target(scenario).is_some());
    if !victims.is_empty() {
        return Ok(victims);
    }
    let reason = match on {
        Some(On::Vip) => pick(
            "--on vip needs keepalived in front of load balancers or proxies.",
            "--on vip 要求负载均衡器或代理前面有 keepalived。",
        ),
        Some(On::Backend) => {
            pick("--on backend needs a load balancer with backends.", "--on backend 要求系统中有负载均衡器及其后端。")
        }
        _ => {
            pick("there is no master, or no node that could take over from it.", "没有主节点，或者没有可以接管的节点。")
        }
    };
    Err(reworded(scenario, reason))
}

/// Returns the victim, the fault's name as the scenario format spells it, and the fault.
fn fault(args: &Args, scenario: &Scenario, name: &str) -> Result<(Victim, String, Action), Error> {
    let refuse = |reason: String| Error::Usage(tr!("{name}: {reason}", "{name}：{reason}"));
    let victims = victims(args.on, scenario).map_err(refuse)?;
    let text = &args.fault;
    let mut wanted = text.to_lowercase().replace('-', "_");
    let available = |victim: Victim| victim.target(scenario).map_or_default(faults);
    if wanted == "service" {
        let found = victims.iter().find_map(|victim| {
            let crash = victim.service_crash(scenario)?;
            available(*victim).into_iter().find(|(_, action)| *action == crash).map(|(name, _)| (*victim, name, crash))
        });
        return found.ok_or_else(|| {
            refuse(tr!(
                "--fault service doesn't apply here. It kills a program under an agent, such as PostgreSQL under Patroni, or one \
                 that keepalived tracks, such as nginx. Use --fault process.",
                "--fault service 在这里不适用。它只终止由代理程序管理的进程（如 Patroni 管理的 PostgreSQL），\
                 或 keepalived 检测的进程（如 nginx）。请改用 --fault process。"
            ))
        });
    }
    if SHORT_NAMES.contains(&wanted.as_str()) {
        wanted += "_crash";
    }
    let available = victims[0].target_of(&wanted, scenario).map_or_default(faults);
    let found = available.iter().find(|(name, _)| *name == wanted).cloned();
    found.map(|(name, action)| (victims[0], name, action)).ok_or_else(|| {
        let names: Vec<&str> = available.iter().map(|(name, _)| name.as_str()).chain(SHORT_NAMES).collect();
        Error::Usage(tr!(
            "--fault: found '{text}'; expected one of {}.",
            "--fault：实际为“{text}”；应为以下之一：{}。",
            names.join(", ")
        ))
    })
}

/// Returns what was done in the runs, and the label of their result.
fn headings(victim: Victim, fault: &str, count: usize, scenario: &Scenario) -> (String, &'static str) {
    match victim {
        Victim::VipHolder => (
            tr!(
                "{count} runs with {fault} on the holder of the virtual IP",
                "对持有虚拟 IP 的机器注入 {fault} 故障 {count} 次"
            ),
            pick("until a reply", "请求恢复耗时"),
        ),
        Victim::Backend => (
            tr!("{count} runs with {fault} on one backend", "对一台后端注入 {fault} 故障 {count} 次"),
            pick("affected for", "请求受影响时长"),
        ),
        Victim::Master => {
            let what = match fault {
                KILL => tr!("{count} kills of the master's process", "杀死主节点进程 {count} 次"),
                other => tr!("{count} runs with {other} on the master", "对主节点注入 {other} 故障 {count} 次"),
            };
            (reworded(scenario, &what), pick("until a write", "写入恢复耗时"))
        }
    }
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

fn run_json(run: &FaultResult) -> Value {
    with_limit(json!({ "seed": run.seed, "killed_at_us": run.at_us, "outage_us": run.outage_us }), run.limit_reached)
}

/// Says how to avoid an overflowing connection, or that the command has done so.
fn print_interval(runs: &[FaultResult], is_lengthened: bool, out: &mut impl Write) -> Result<(), Error> {
    if runs.iter().any(overflows) {
        let remedy = pick("Write less often, with a longer --every.", "请用更长的 --every 降低写入频率。");
        row(out, pick("remedy", "解决办法"), remedy)?;
    } else if is_lengthened {
        let ms = LONG_INTERVAL_US / 1_000;
        let text =
            tr!("one write every {ms} ms, because the failover is long", "故障转移较慢，因此每 {ms} 毫秒写入一次");
        row(out, pick("interval", "写入间隔"), &text)?;
    }
    Ok(())
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let Loaded { scenario, name, preset_report } = load(&args.scenario, &args.overrides)?;
    let mut probe = probe(args, &scenario);
    let first_seed = args.seed.unwrap_or(scenario.seed);
    let cores = progress::cores();
    let (victim, fault_name, fault) = fault(args, &scenario, &name)?;
    let has_interval = args.every_us.is_some() || args.overrides.sets("clients.canary_us");
    let trial = || inject_all(&scenario, victim, &fault, probe, first_seed..first_seed + 1, 1, &Progress::default());
    if !has_interval && trial().iter().flatten().any(overflows) {
        probe.every_us = LONG_INTERVAL_US;
    }
    let kills = |runs: u64| tr!("{runs} kills", "{runs} 次故障注入");
    let (runs, is_stopped) = progress::track(&kills(args.runs), |progress| {
        let runs = inject_all(&scenario, victim, &fault, probe, first_seed..first_seed + args.runs, cores, progress);
        (runs, progress.is_stopped())
    });
    let code = if is_stopped { progress::finish(runs.len() as u64, args.runs, kills) } else { ExitCode::SUCCESS };
    if runs.is_empty() {
        return Ok(code);
    }
    let killed = injected(&runs, &name, &fault_name)?;
    let measured = || killed.iter().filter(|run| !run.limit_reached.is_some_and(Limit::ends_measurement));
    let summary = Summary::of(measured().filter_map(|run| run.outage_us));
    let limits = LimitReport::of(killed.iter().map(|run| run.limit_reached));
    if args.csv {
        writeln!(out, "run,outage_ms")?;
        for (run, killed) in killed.iter().enumerate() {
            let ms = killed.outage_us.map_or(String::new(), |us| format!("{}.{:03}", us / 1_000, us % 1_000));
            writeln!(out, "{run},{ms}")?;
        }
        limits.print(&mut crate::terminal::stderr())?;
        preset_report.print_to_stderr()?;
    } else if args.json {
        let mut json = json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "scenario": name,
            "fault": fault_name,
            "on": victim.target_of(&fault_name, &scenario),
            "seed": first_seed,
            "every_us": probe.every_us,
            "runs": killed.iter().map(run_json).collect::<Vec<_>>(),
            "summary": summary.as_ref().map(summary_json),
        });
        limits.add_to(&mut json);
        preset_report.add_to(&mut json);
        write_json(out, &json)?;
    } else {
        let (what, label) = headings(victim, &fault_name, killed.len(), &scenario);
        writeln!(
            out,
            "{}",
            tr!("{name}: {what}, seeds {first_seed} and following", "{name}：{what}，种子从 {first_seed} 起")
        )?;
        limits.print(out)?;
        print_interval(&killed, !has_interval && probe.every_us == LONG_INTERVAL_US, out)?;
        crate::evidence::print(&scenario, out)?;
        let open = measured().filter(|run| run.outage_us.is_none()).count();
        if open > 0 {
            row(out, pick("never back", "未恢复"), &tr!("{open}, not counted below", "{open} 次，未计入下面的统计"))?;
        }
        print_summary(label, summary.as_ref(), out)?;
        preset_report.print(out)?;
    }
    Ok(code)
}
