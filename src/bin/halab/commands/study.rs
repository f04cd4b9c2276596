//! `halab study`: runs a scenario with many seeds.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::scenario::Objective;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_study::{QUANTILES, RunResult, Study, Summary};
use ha_lab_systems::measure::{Election, Phases, Reads, Remedy, Response, Responses, Share, Writes};
use ha_lab_text as i18n;
use serde_json::{Value, json};

use super::SCENARIO_HELP;
use crate::document::{Loaded, load};
use crate::error::Error;
use crate::language::{items, lang, pick, tr};
use crate::limits::{LimitReport, with_limit};
use crate::output::{row, write_json};
use crate::overrides::Overrides;
use crate::report::text::{print_latency, print_reads, print_writes};
use crate::report::{latency_json, reads_json, remedy, writes_json};
use crate::{objective, progress, values};

/// Run a scenario with many seeds on all cores, and summarize its incidents and elections
///
/// Prints the minimum, maximum, mean and quantiles (by nearest rank) of their durations. Incidents that are still open at the end of a
/// run are counted separately. An election lasts from the loss of the leader, or from a start without one, until the next leader is
/// chosen.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// Number of runs, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = 100)]
    runs: u64,
    /// Seed of the first run; each further run uses the next seed [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// Simulated time of each run: 500ms, 30s, 10m, 2h [default: the scenario's `until`]
    #[arg(long = "until", value_name = "TIME", value_parser = values::until_us)]
    until_us: Option<u64>,
    /// Print every run and the summary as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let Loaded { scenario, name, preset_report } = load(&args.scenario, &args.overrides)?;
    let study = Study {
        seed: args.seed.unwrap_or(scenario.seed),
        runs: args.runs,
        until: SimTime::from_us(args.until_us.unwrap_or(scenario.until_us)),
    };
    let cores = progress::cores();
    let label = |runs: u64| tr!("{runs} runs", "{runs} 次运行");
    let runs = progress::track(&label(study.runs), |progress| study.run_watched(&scenario, cores, progress));
    let code = progress::finish(runs.len() as u64, study.runs, label);
    if runs.is_empty() {
        return Ok(code);
    }
    let outages = Summary::of(runs.iter().flat_map(|run| run.outages.iter().map(|outage| outage.length_us)));
    // Failovers, planned changes and repairs take very different times, so each gets its own summary.
    let ended_by = Remedy::ALL.map(|kind| {
        let outages = runs.iter().flat_map(|run| &run.outages).filter(|outage| outage.remedy == kind);
        Summary::of(outages.map(|outage| outage.length_us))
    });
    let elections = Summary::of(runs.iter().flat_map(|run| run.elections.iter().map(Election::length_us)));
    let responses = responses(&runs);
    if args.json {
        let mut json = json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "scenario": name,
            "seed": study.seed,
            "until_us": study.until.us(),
            "runs": runs.iter().map(|run| run_json(run, &scenario.objective)).collect::<Vec<_>>(),
            "summary": {
                "downtime": Summary::of(runs.iter().filter(|run| run.is_complete()).map(|run| run.downtime_us)).as_ref().map(summary_json),
                "outages": outages.as_ref().map(summary_json),
                "outages_by": Remedy::ALL.iter().zip(&ended_by).map(|(kind, summary)| {
                    (remedy(*kind).to_owned(), json!(summary.as_ref().map(summary_json)))
                }).collect::<serde_json::Map<_, _>>(),
                "elections": elections.as_ref().map(summary_json),
                "objective": objective::study_json(&scenario.objective, &runs),
                "response_us": { "writes": latency_json(responses[0]), "reads": latency_json(responses[1]) },
            },
        });
        limits(&runs).add_to(&mut json);
        preset_report.add_to(&mut json);
        write_json(out, &json)?;
    } else {
        let no_incidents = outages.is_none().then_some((pick("incidents", "事故"), None));
        let [failovers, planned, repairs, reroutings] = ended_by;
        let by_remedy = [
            (pick("failovers", "故障转移"), failovers),
            (pick("rerouting", "流量切换"), reroutings),
            (pick("planned", "计划变更"), planned),
            (pick("repairs", "修复"), repairs),
        ];
        let by_remedy = by_remedy.into_iter().filter(|(_, summary)| summary.is_some());
        let summaries: Vec<_> =
            no_incidents.into_iter().chain(by_remedy).chain([(pick("elections", "选举"), elections)]).collect();
        print(&name, &study, &scenario.objective, &runs, &summaries, out)?;
        preset_report.print(out)?;
        crate::evidence::print(&scenario, out)?;
    }
    Ok(code)
}

/// Returns the latency of writes and of reads, over all runs.
fn responses(runs: &[RunResult]) -> [Option<Response>; 2] {
    [0, 1].map(|kind| {
        runs.iter().map(|run| &run.responses[kind]).fold(Responses::default(), Responses::plus).percentiles()
    })
}

fn limits(runs: &[RunResult]) -> LimitReport {
    LimitReport::of(runs.iter().map(|run| run.limit_reached))
}

fn run_json(run: &RunResult, objective: &Objective) -> Value {
    let json = json!({
        "seed": run.seed,
        "availability": run.availability.map(Share::fraction),
        "downtime_us": run.downtime_us,
        "outages_us": run.outages.iter().map(|outage| outage.length_us).collect::<Vec<_>>(),
        "ended_by": run.outages.iter().map(|outage| remedy(outage.remedy)).collect::<Vec<_>>(),
        "open": run.open,
        "incidents_us": run.outages.iter().map(|outage| outage.length_us).chain(run.open_us).collect::<Vec<_>>(),
        "probes": {
            "outages_us": run.probe_outages.iter().map(|outage| outage.length_us).collect::<Vec<_>>(),
            "ended_by": run.probe_outages.iter().map(|outage| remedy(outage.remedy)).collect::<Vec<_>>(),
            "phases_us": run.probe_outages.iter().map(|outage| phases_json(&outage.phases)).collect::<Vec<_>>(),
        },
        "elections": run.elections.iter().map(|election| json!({
            "started_at_us": election.started.us(),
            "elected_at_us": election.elected.us(),
            "terms": election.terms,
        })).collect::<Vec<_>>(),
        "writes": writes_json(&run.writes),
        "writes_at_risk": run.writes.at_risk,
        "reads": reads_json(&run.reads),
        "objective": objective::run_json(objective, run.attainments),
        "trace_hash": format!("{:016x}", run.trace_hash),
    });
    with_limit(json, run.limit_reached)
}

fn phases_json(phases: &Phases) -> Value {
    json!({
        "detect": phases.detect_us,
        "decide": phases.decide_us,
        "fence": phases.fence_us,
        "replay": phases.replay_us,
        "promote": phases.promote_us,
        "redirect": phases.redirect_us,
        "resume": phases.resume_us,
        "repair": phases.repair_us,
    })
}

pub(super) fn summary_json(summary: &Summary) -> Value {
    let mut fields = serde_json::Map::new();
    fields.insert("count".to_owned(), json!(summary.count));
    fields.insert("min_us".to_owned(), json!(summary.min_us));
    for ((name, _), us) in QUANTILES.iter().zip(summary.quantiles_us) {
        fields.insert(format!("{name}_us"), json!(us));
    }
    fields.insert("mean_us".to_owned(), json!(summary.mean_us));
    fields.insert("max_us".to_owned(), json!(summary.max_us));
    Value::Object(fields)
}

fn print(
    name: &str,
    study: &Study,
    objective: &Objective,
    runs: &[RunResult],
    summaries: &[(&str, Option<Summary>)],
    out: &mut impl Write,
) -> io::Result<()> {
    let (until, seed) = (i18n::length(lang(), study.until.us()), study.seed);
    let heading = match runs.len() {
        1 => tr!("{name}: one run of {until}, seed {seed}", "{name}：运行 1 次，模拟 {until}，种子 {seed}"),
        count => tr!(
            "{name}: {count} runs of {until}, seeds {seed} and following",
            "{name}：运行 {count} 次，每次模拟 {until}，种子从 {seed} 起"
        ),
    };
    writeln!(out, "{heading}")?;
    limits(runs).print(out)?;

    let sum = |count: fn(&RunResult) -> u64| runs.iter().map(count).sum::<u64>();
    let writes = Writes {
        acked: sum(|run| run.writes.acked),
        failed: sum(|run| run.writes.failed),
        unknown: sum(|run| run.writes.unknown),
        lost: sum(|run| run.writes.lost),
        conflicting: sum(|run| run.writes.conflicting),
        at_risk: sum(|run| run.writes.at_risk),
        ..Writes::default()
    };
    print_writes(&writes, out)?;
    let reads = Reads {
        served: sum(|run| run.reads.served),
        failed: sum(|run| run.reads.failed),
        stale: sum(|run| run.reads.stale),
    };
    print_reads(&reads, out)?;
    print_latency(responses(runs), out)?;
    objective::print_study(objective, runs, out)?;
    let open = sum(|run| run.open.into());
    if open > 0 {
        row(
            out,
            pick("still open", "尚未结束"),
            &tr!("{open} incidents, not counted below", "{open} 起事故，未计入下面的统计"),
        )?;
    }
    summaries.iter().try_for_each(|(label, summary)| print_summary(label, summary.as_ref(), out))
}

/// Prints the count, minimum, quantiles, maximum and mean on one line.
pub(super) fn print_summary(label: &str, summary: Option<&Summary>, out: &mut impl Write) -> io::Result<()> {
    let Some(summary) = summary else { return row(out, label, pick("none", "无")) };
    let time = |us: Micros| i18n::duration(lang(), us);
    let text = tr!(
        "{}: min {}, {}, max {}; mean {}",
        "{} 次：最短 {}，{}，最长 {}；平均 {}",
        summary.count,
        time(summary.min_us),
        items(QUANTILES.iter().zip(summary.quantiles_us).map(|((name, _), us)| format!("{name} {}", time(us)))),
        time(summary.max_us),
        time(summary.mean_us.round() as Micros),
    );
    row(out, label, &text)
}
