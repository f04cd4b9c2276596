//! `halab compare`: runs two scenarios with the same clients and faults, over many seeds.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::compare::{Divergence, DivergenceSearch, KeyEvent, Metric, MetricValue};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_study::comparison::{Comparison, FAULT_JITTER_US, RUNS, Range, SeedResult, SideResult};
use ha_lab_systems::ha::Part;
use ha_lab_text::results::compare as say;
use ha_lab_text::{self as i18n, Names};
use serde_json::{Value as Json, json};

use crate::document::{Loaded, Source};
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::limits::{LimitReport, with_limit};
use crate::output::{left, right, widest, write_json, write_reworded};
use crate::overrides::Overrides;
use crate::{progress, values};

const AFTER_HELP: &str = "--set changes only B, and --timings applies to both. With one scenario and no --set, A runs as written and B \
    runs with the preset.";

/// Compare two scenarios, or one scenario with a setting changed, over many seeds
///
/// First prints where the two runs diverge as written: the first change of master, outage or request whose outcome differs. Then
/// prints outages, lost writes, and write and read latency. For each seed, both sides have the same clients, and every scheduled
/// fault is shifted by up to 2 s, by the same amount on both sides.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// The first scenario: a file, a built-in scenario (see 'halab list'), a link, or - for standard input
    a: String,
    /// The second scenario [default: A with the changes of --set and --timings]
    b: Option<String>,
    /// Number of seeds, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = RUNS)]
    runs: u64,
    /// The first seed; the others follow it [default: the seed of A]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// Simulated time of each run: 500ms, 30s, 10m, 2h [default: the longer `until` of the two scenarios]
    #[arg(long = "until", value_name = "TIME", value_parser = values::until_us)]
    until_us: Option<u64>,
    /// Print the results of every seed and the summary as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

/// Loads A and B, and appends the overrides to their names.
fn load_both(args: &Args) -> Result<[Loaded; 2], Error> {
    let first = Source::read(&args.a)?;
    let second = args.b.as_deref().map(Source::read).transpose()?;
    let only_the_preset_differs = second.is_none() && args.overrides.fields.is_empty();
    let overrides_a =
        Overrides { preset: args.overrides.preset.filter(|_| !only_the_preset_differs), fields: Vec::new() };
    let load = |source: &Source, overrides: &Overrides| {
        let loaded = source.load(overrides)?;
        crate::document::check_service(&loaded.name, &loaded.scenario)?;
        let mut name = vec![loaded.name];
        name.extend(overrides.preset.map(|preset| format!("--timings {}", preset.name)));
        name.extend(
            overrides.fields.iter().map(|(path, value)| format!("{path}={}", ha_lab_engine::scenario::unquoted(value))),
        );
        Ok::<_, Error>(Loaded { name: name.join(" "), ..loaded })
    };
    Ok([load(&first, &overrides_a)?, load(second.as_ref().unwrap_or(&first), &args.overrides)?])
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    if args.b.is_none() && args.overrides.is_empty() {
        let message = tr!(
            "Nothing to compare with. Name a second scenario, or change the first with --set or --timings.",
            "没有可比较的对象。请指定第二个场景，或用 --set、--timings 修改第一个。"
        );
        return Err(Error::Usage(message));
    }
    let [a, b] = load_both(args)?;
    let (names, preset_reports) = ([a.name, b.name], [a.preset_report, b.preset_report]);
    let (a, b) = (a.scenario, b.scenario);
    // Both sides share these two, so --set on B has to decide them.
    let seed = args.seed.unwrap_or(if args.overrides.sets("seed") { b.seed } else { a.seed });
    let until_us = if args.overrides.sets("until_us") { b.until_us } else { a.until_us.max(b.until_us) };
    let until_us = args.until_us.unwrap_or(until_us);
    let until = SimTime::from_us(until_us);
    let sides = [a, b];
    let mut divergence = DivergenceSearch::new(sides.clone().map(|scenario| Session { seed, ..Session::of(scenario) }));
    divergence.look(until, || false);
    let first = divergence.first();
    let study = Comparison { sides, seed, runs: args.runs, until_us };
    let cores = progress::cores();
    let label = |seeds: u64| tr!("{seeds} seeds", "{seeds} 个种子");
    let results = progress::track(&label(study.runs), |progress| study.run_watched(cores, progress));
    let code = progress::finish(results.len() as u64, study.runs, label);
    if results.is_empty() {
        return Ok(code);
    }
    let limits = LimitReport::of(results.iter().flat_map(|result| &result.sides).map(|side| side.limit_reached));
    if args.json {
        let mut json = to_json(&study, &names, first, &results);
        limits.add_to(&mut json);
        if args.overrides.preset.is_some() {
            json["timings"] = json!({ "a": preset_reports[0].json(), "b": preset_reports[1].json() });
        }
        write_json(out, &json)?;
    } else {
        for (index, name) in names.iter().enumerate() {
            writeln!(out, "{}  {name}", say::run(lang(), index))?;
        }
        write_reworded(out, &study.sides[0], |out| print(&study, first, &results, out))?;
        limits.print(out)?;
        preset_reports[0].print_for(&run_name(0), out)?;
        preset_reports[1].print_for(&run_name(1), out)?;
    }
    Ok(code)
}

/// Extracts a metric of one side for one seed. Returns `None` if there was nothing to measure.
type Extractor = fn(&SideResult) -> Option<u64>;

/// The metrics of the summary, with their JSON names.
const METRICS: [(&str, Metric, Extractor); 9] = [
    ("unavailable_us", Metric::Downtime, |side| Some(side.downtime_us)),
    ("longest_incident_us", Metric::LongestOutage, |side| Some(side.longest_incident_us)),
    ("lost_writes", Metric::LostWrites, |side| Some(side.lost)),
    ("writes_at_risk", Metric::WritesAtRisk, |side| Some(side.at_risk)),
    ("failed_requests", Metric::Unserved, |side| Some(side.failed_requests)),
    ("write_median_us", Metric::WriteMedian, |side| side.write_response_us.map(|[median, _]| median)),
    ("write_p99_us", Metric::WriteSlowest, |side| side.write_response_us.map(|[_, slowest]| slowest)),
    ("read_median_us", Metric::ReadMedian, |side| side.read_response_us.map(|[median, _]| median)),
    ("read_p99_us", Metric::ReadSlowest, |side| side.read_response_us.map(|[_, slowest]| slowest)),
];

/// Metrics that only JSON has.
const JSON_ONLY_METRICS: [(&str, Extractor); 6] = [
    ("worst_incident_us", |side| Some(side.worst_incident_us)),
    ("unserved_requests", |side| Some(side.unserved)),
    ("downtime_us", |side| Some(side.downtime_us)),
    ("longest_outage_us", |side| Some(side.longest_incident_us)),
    ("response_median_us", |side| side.response_us.map(|[median, _]| median)),
    ("response_p99_us", |side| side.response_us.map(|[_, slowest]| slowest)),
];

/// Counts the seeds in which B's value is lower than A's, and those in which it is higher.
fn less_and_more(results: &[SeedResult], extract: Extractor) -> (usize, usize) {
    let pairs = || {
        results
            .iter()
            .filter_map(|result| Some((extract(result.sides[0].complete()?)?, extract(result.sides[1].complete()?)?)))
    };
    (pairs().filter(|(a, b)| b < a).count(), pairs().filter(|(a, b)| b > a).count())
}

fn ranges(results: &[SeedResult], extract: Extractor) -> [Option<Range>; 2] {
    [0, 1].map(|side: usize| Range::of(results.iter().filter_map(|result| extract(result.sides[side].complete()?))))
}

/// Returns one side of the first difference, with the standard machine names.
fn difference_json(event: Option<KeyEvent>, scenario: &Scenario) -> Json {
    match event {
        None => Json::Null,
        // The node may have been added during the run.
        Some(KeyEvent::Master(Part::Data(index))) => json!({ "new_master": Names::PLAIN.node(index) }),
        Some(KeyEvent::Master(part)) => {
            let config = scenario.config(scenario.seed);
            let machine = config.layout.parts().into_iter().find(|(_, other)| *other == part);
            json!({ "new_master": machine.map(|(machine, _)| Names::of(&config).name(lang(), machine)) })
        }
        Some(KeyEvent::Lost(writes)) => json!({ "lost_writes": writes }),
        Some(KeyEvent::Down) => json!("outage_begins"),
        Some(KeyEvent::Back) => json!("outage_ends"),
        Some(KeyEvent::Request(outcome)) => json!({ "request": outcome }),
    }
}

fn side_json(side: &SideResult) -> Json {
    let response = |us: Option<[u64; 2]>| us.map(|[median, p99]| json!({ "median": median, "p99": p99 }));
    let json = json!({
        "downtime_us": side.downtime_us,
        "longest_outage_us": side.longest_incident_us,
        "unavailable_us": side.downtime_us,
        "worst_incident_us": side.worst_incident_us,
        "longest_incident_us": side.longest_incident_us,
        "failed_requests": side.failed_requests,
        "open": side.open,
        "lost_writes": side.lost,
        "writes_at_risk": side.at_risk,
        "probes": { "downtime_us": side.probe_downtime_us, "longest_outage_us": side.longest_probe_outage_us },
        "unserved_requests": side.unserved,
        "response_us": response(side.response_us),
        "write_response_us": response(side.write_response_us),
        "read_response_us": response(side.read_response_us),
    });
    with_limit(json, side.limit_reached)
}

fn to_json(study: &Comparison, names: &[String; 2], first: Option<Divergence>, results: &[SeedResult]) -> Json {
    let range = |range: Option<Range>| {
        range.map(|Range { least, tenth, median, ninth, most }| {
            json!({ "min": least, "p10": tenth, "p50": median, "p90": ninth, "max": most })
        })
    };
    let summary = METRICS.into_iter().map(|(name, _, extract)| (name, extract)).chain(JSON_ONLY_METRICS).map(
        |(name, extract)| {
            let ([a, b], (less, more)) = (ranges(results, extract), less_and_more(results, extract));
            (name.to_owned(), json!({ "a": range(a), "b": range(b), "b_less": less, "b_more": more }))
        },
    );
    json!({
        "engine_version": env!("CARGO_PKG_VERSION"),
        "a": names[0],
        "b": names[1],
        "seed": study.seed,
        "until_us": study.until_us,
        "faults_around_us": FAULT_JITTER_US,
        "first_difference": first.map(|first| json!({
            "at_us": first.at.us(), "shard": first.shard,
            "a": difference_json(first.of[0], &study.sides[0]), "b": difference_json(first.of[1], &study.sides[1]),
        })),
        "worlds": results.iter().map(|SeedResult { seed, sides: [a, b] }| {
            json!({ "seed": seed, "a": side_json(a), "b": side_json(b) })
        }).collect::<Vec<_>>(),
        "summary": summary.collect::<serde_json::Map<_, _>>(),
    })
}

fn run_name(index: usize) -> String {
    say::run(lang(), index).to_lowercase()
}

fn print(
    study: &Comparison,
    first: Option<Divergence>,
    results: &[SeedResult],
    out: &mut impl Write,
) -> io::Result<()> {
    let (count, seed, length) = (results.len(), study.seed, i18n::length(lang(), study.until_us));
    writeln!(
        out,
        "{}",
        tr!(
            "{count} seeds starting at {seed}, {length} simulated each",
            "从 {seed} 起共 {count} 个种子，每个模拟 {length}"
        )
    )?;
    let difference =
        first.map_or(tr!("no difference as they are written", "按场景原样运行时没有差异"), |first| {
            let [a, b] = study.sides.each_ref().map(|scenario| Names::in_scenario(scenario, &scenario.config(seed)));
            let (at, what) = (i18n::clock(first.at.us()), say::difference(lang(), &first, [&a, &b]));
            tr!("first difference at {at}: {what}", "首次差异出现在 {at}：{what}")
        });
    writeln!(out, "{difference}\n")?;
    let range = pick("8 of 10 seeds", "八成种子的范围").to_owned();
    let mut rows = vec![[String::new(), run_name(0), range.clone(), run_name(1), range, String::new()]];
    let has_risk = results.iter().flat_map(|result| &result.sides).any(|side| side.at_risk > 0);
    let shown = METRICS.into_iter().filter(|(_, metric, _)| has_risk || *metric != Metric::WritesAtRisk);
    rows.extend(shown.map(|(_, metric, extract)| cells(metric, extract, results)));
    let width = |column: usize, least: usize| widest(rows.iter().map(|row| &row[column])).max(least);
    for row in &rows {
        let side = |column: usize| {
            format!("{} {}", right(&row[column], width(column, 10)), right(&row[column + 1], width(column + 1, 20)))
        };
        let line = format!("{} {}   {}   {}", left(&row[0], width(0, 24)), side(1), side(3), row[5]);
        writeln!(out, "{}", line.trim_end())?;
    }
    let median = |extract: Extractor| ranges(results, extract).map(|range| range.map_or(0, |range| range.median));
    let (downtime, failed) = (median(|side| Some(side.downtime_us)), median(|side| Some(side.failed_requests)));
    if (0..2).any(|side| downtime[side] > 0 && failed[side] == 0) {
        writeln!(out, "{}", say::only_probes_failed(lang()))?;
    }
    Ok(())
}

/// Returns a metric's row: its name, the median and range of each side, and which side did better.
fn cells(metric: Metric, extract: Extractor, results: &[SeedResult]) -> [String; 6] {
    let is_count = matches!(metric, Metric::LostWrites | Metric::WritesAtRisk | Metric::Unserved);
    let display =
        |value: u64| say::amount(lang(), if is_count { MetricValue::Count(value) } else { MetricValue::Time(value) });
    let [(a, around_a), (b, around_b)] = ranges(results, extract).map(|range| match range {
        Some(range) => (display(range.median), format!("{} – {}", display(range.tenth), display(range.ninth))),
        None => ("–".to_owned(), String::new()),
    });
    let (less, more) = less_and_more(results, extract);
    let measured = results
        .iter()
        .filter(|result| result.sides.iter().all(|side| side.complete().and_then(extract).is_some()))
        .count();
    let verdict = if measured > 0 { say::over_seeds(lang(), less, more, measured) } else { String::new() };
    [say::measure(lang(), metric).to_owned(), a, around_a, b, around_b, verdict]
}
