//! `halab study`: a scenario with many seeds.

use std::io::{self, Write};
use std::process::ExitCode;
use std::thread;

use ha_lab_engine::scenario::Objective;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_study::{QUANTILES, RunResult, Study, Summary};
use ha_lab_systems::measure::{Election, Phases, Remedy, Response, Responses};
use ha_lab_text::{self as i18n, Lang};
use serde_json::{Value, json};

use super::args::StudyOptions;
use super::opened::{Loaded, load};
use super::report::{reads, remedy, response, took, writes};
use super::watch::{ended, watched};
use super::{Failure, objective};

const EN: Lang = Lang::En;

pub fn study(options: &StudyOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let Loaded { scenario, name, replaced } = load(&options.scenario, &options.overrides)?;
    let study = Study {
        seed: options.seed.unwrap_or(scenario.seed),
        runs: options.runs,
        until: SimTime::from_us(options.until_us.unwrap_or(scenario.until_us)),
    };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let what = format!("{} runs", study.runs);
    let runs = watched(&what, |progress| study.run_watched(&scenario, cores, progress));
    let code = ended(runs.len() as u64, study.runs, |runs| format!("{runs} runs"));
    if runs.is_empty() {
        return Ok(code);
    }
    let outages = Summary::of(runs.iter().flat_map(|run| run.outages.iter().map(|outage| outage.length_us)));
    // A failover, a planned change and a repair have nothing in common: each has a summary of its own.
    let ended_by = Remedy::ALL.map(|by| {
        let outages = runs.iter().flat_map(|run| &run.outages).filter(|outage| outage.remedy == by);
        Summary::of(outages.map(|outage| outage.length_us))
    });
    let elections = Summary::of(runs.iter().flat_map(|run| run.elections.iter().map(Election::length_us)));
    let responses = responses(&runs);
    if options.json {
        let mut whole = json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "scenario": name,
            "seed": study.seed,
            "until_us": study.until.us(),
            "runs": runs.iter().map(|run| run_json(run, &scenario.objective)).collect::<Vec<_>>(),
            "summary": {
                "outages": outages.as_ref().map(summary_json),
                "outages_by": Remedy::ALL.iter().zip(&ended_by).map(|(by, summary)| {
                    (remedy(*by).to_owned(), json!(summary.as_ref().map(summary_json)))
                }).collect::<serde_json::Map<_, _>>(),
                "elections": elections.as_ref().map(summary_json),
                "objective": objective::study_json(&scenario.objective, &runs),
                "response_us": { "writes": response(responses[0]), "reads": response(responses[1]) },
            },
        });
        replaced.add_to(&mut whole);
        serde_json::to_writer_pretty(&mut *out, &whole).map_err(io::Error::from)?;
        writeln!(out)?;
    } else {
        let [failovers, planned, repairs] = ended_by;
        let nothing = outages.is_none().then_some(("outages", None));
        let each = [("failovers", failovers), ("planned", planned), ("repairs", repairs)];
        let each = each.into_iter().filter(|(_, summary)| summary.is_some());
        let all: Vec<_> = nothing.into_iter().chain(each).chain([("elections", elections)]).collect();
        print(&name, &study, &scenario.objective, &runs, all, out)?;
        replaced.print(out)?;
    }
    out.flush()?;
    Ok(code)
}

/// How long writes and reads took, of all runs together.
fn responses(runs: &[RunResult]) -> [Option<Response>; 2] {
    [0, 1].map(|kind| runs.iter().map(|run| &run.responses[kind]).fold(Responses::default(), Responses::plus).figures())
}

fn run_json(run: &RunResult, objective: &Objective) -> Value {
    json!({
        "seed": run.seed,
        "outages_us": run.outages.iter().map(|outage| outage.length_us).collect::<Vec<_>>(),
        "ended_by": run.outages.iter().map(|outage| remedy(outage.remedy)).collect::<Vec<_>>(),
        "phases_us": run.outages.iter().map(|outage| phases_json(&outage.phases)).collect::<Vec<_>>(),
        "open": run.open,
        "elections": run.elections.iter().map(|election| json!({
            "started_at_us": election.started.us(),
            "elected_at_us": election.elected.us(),
            "terms": election.terms,
        })).collect::<Vec<_>>(),
        "writes": writes(&run.writes),
        "reads": reads(&run.reads),
        "objective": objective::run_json(objective, run.attainments),
        "trace_hash": format!("{:016x}", run.trace_hash),
    })
}

fn phases_json(phases: &Phases) -> Value {
    json!({
        "detect": phases.detect_us,
        "decide": phases.decide_us,
        "fence": phases.fence_us,
        "promote": phases.promote_us,
        "redirect": phases.redirect_us,
        "resume": phases.resume_us,
        "repair": phases.repair_us,
    })
}

pub(super) fn summary_json(summary: &Summary) -> Value {
    let mut all = serde_json::Map::new();
    all.insert("count".to_owned(), json!(summary.count));
    all.insert("min_us".to_owned(), json!(summary.min_us));
    for ((name, _), us) in QUANTILES.iter().zip(summary.quantiles_us) {
        all.insert(format!("{name}_us"), json!(us));
    }
    all.insert("mean_us".to_owned(), json!(summary.mean_us));
    all.insert("max_us".to_owned(), json!(summary.max_us));
    Value::Object(all)
}

fn print(
    name: &str,
    study: &Study,
    objective: &Objective,
    runs: &[RunResult],
    summaries: Vec<(&str, Option<Summary>)>,
    out: &mut impl Write,
) -> io::Result<()> {
    let until = i18n::length(EN, study.until.us());
    match runs.len() {
        1 => writeln!(out, "{name}: one run of {until}, seed {}", study.seed)?,
        many => writeln!(out, "{name}: {many} runs of {until}, seeds {} and following", study.seed)?,
    }
    let sum = |count: fn(&RunResult) -> u64| runs.iter().map(count).sum::<u64>();
    let (acked, lost) = (sum(|run| run.writes.acked), sum(|run| run.writes.lost));
    let (unknown, conflicting) = (sum(|run| run.writes.unknown), sum(|run| run.writes.conflicting));
    let conflicting = super::report::conflicting(conflicting);
    let failed = sum(|run| run.writes.failed);
    writeln!(out, "writes        {acked} acknowledged, {failed} failed, {unknown} unknown; {lost} lost{conflicting}")?;
    let (served, failed, stale) =
        (sum(|run| run.reads.served), sum(|run| run.reads.failed), sum(|run| run.reads.stale));
    writeln!(out, "reads         {served} served, {failed} failed; {stale} stale")?;
    let [of_writes, of_reads] = responses(runs);
    writeln!(out, "answers       writes {}; reads {}", took(of_writes), took(of_reads))?;
    objective::print_study(objective, runs, out)?;
    let open = sum(|run| u64::from(run.open));
    if open > 0 {
        writeln!(out, "still open    {open} outages, not counted below")?;
    }
    for (what, summary) in summaries {
        let Some(summary) = summary else {
            writeln!(out, "{what:13} none")?;
            continue;
        };
        print_summary(what, &summary, out)?;
    }
    Ok(())
}

/// One line: how many, smallest, quantiles, largest, mean.
pub(super) fn print_summary(what: &str, summary: &Summary, out: &mut impl Write) -> io::Result<()> {
    let time = |us: Micros| i18n::duration(EN, us);
    let quantiles: Vec<String> =
        QUANTILES.iter().zip(summary.quantiles_us).map(|((name, _), us)| format!("{name} {}", time(us))).collect();
    writeln!(
        out,
        "{what:13} {}: min {}, {}, max {}; mean {}",
        summary.count,
        time(summary.min_us),
        quantiles.join(", "),
        time(summary.max_us),
        time(summary.mean_us.round() as Micros),
    )
}
