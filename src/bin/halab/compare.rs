//! `halab compare`: two scenarios with the same clients and faults, in many worlds.

use std::io::{self, Write};
use std::process::ExitCode;
use std::thread;

use ha_lab_engine::compare::{Divergence, DivergenceSearch, KeyEvent, Metric, MetricValue};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_study::comparison::{Comparison, FAULT_JITTER_US, RUNS, Range, SeedResult, SideResult};
use ha_lab_text::{self as i18n, Lang, Names, compare as say};
use lexopt::prelude::*;
use serde_json::{Value as Json, json};

use super::Failure;
use super::args::{Command, LONGEST_HOURS, SHORTEST, Topic, duration_us, run_count, seed, text, usage};
use super::opened::{Loaded, Source};
use super::overrides::Overrides;
use super::watch::{ended, watched};

const EN: Lang = Lang::En;

/// Options of `halab compare`.
#[derive(Debug, PartialEq)]
pub struct CompareOptions {
    /// One scenario, or two.
    pub scenarios: Vec<String>,
    pub overrides: Overrides,
    pub runs: u64,
    pub seed: Option<u64>,
    pub until_us: Option<u64>,
    pub json: bool,
}

pub const COMPARE_HELP: &str = "\
halab compare A [B] [--timings SYSTEM] [--set FIELD=VALUE]... [--runs N] [--seed S] [--until TIME] [--json]

Plays two scenarios in N worlds and prints what they come to: outages, lost writes, and how long writes and reads take.
In each world both have the same clients, and every scheduled fault comes up to 2 s earlier or later, at the same time
for both. Before that it says where the two runs part as they are written: the first change of master, outage or request
that ends otherwise.

  A, B           files, names of ready scenarios (halab list), or links; without B it is A with what --set says
  --runs N       how many worlds, from 1 to 1000000; default 100
  --seed S       seed of the first world; the others follow. Default: that of A
  --until TIME   how much simulated time each: 500ms, 30s, 10m, 2h; default: the longer until_us of both
  --json         print every world and the summary as JSON

--set changes only B, and --timings applies to both. With one scenario and no --set, A runs as written and B with the preset.
";

/// Reads the arguments of `halab compare`.
pub fn compare_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut options = CompareOptions {
        scenarios: Vec::new(),
        overrides: Overrides::default(),
        runs: RUNS,
        seed: None,
        until_us: None,
        json: false,
    };
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Compare)),
            Value(name) => options.scenarios.push(name.string().map_err(usage)?),
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("runs") => options.runs = run_count(&text(parser, "--runs")?)?,
            Long("seed") => options.seed = Some(seed(&text(parser, "--seed")?)?),
            Long("until") => {
                options.until_us = Some(duration_us("--until", &text(parser, "--until")?, SHORTEST, LONGEST_HOURS)?);
            }
            Long("json") => options.json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    match (options.scenarios.len(), options.overrides.is_empty()) {
        (2, _) | (1, false) => Ok(Command::Compare(options)),
        (1, true) => Err(Failure::Usage(
            "With what? Name a second scenario, or change the first with --set or --timings.".to_owned(),
        )),
        (given, _) => Err(Failure::Usage(format!("This command takes one or two scenarios, A and B; {given} given."))),
    }
}

/// Loads A and B. Each has its overrides in its name.
fn load_both(options: &CompareOptions) -> Result<[Loaded; 2], Failure> {
    let first = Source::read(&options.scenarios[0])?;
    let second = options.scenarios.get(1).map(|from| Source::read(from)).transpose()?;
    let only_the_preset_differs = second.is_none() && options.overrides.fields.is_empty();
    let of_a = Overrides { preset: options.overrides.preset.filter(|_| !only_the_preset_differs), fields: Vec::new() };
    let load = |source: &Source, overrides: &Overrides| {
        let loaded = source.load(overrides)?;
        let words = |value: &Json| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let mut name = vec![loaded.name];
        name.extend(overrides.preset.map(|preset| format!("--timings {}", preset.name)));
        name.extend(overrides.fields.iter().map(|(path, value)| format!("{path}={}", words(value))));
        Ok::<_, Failure>(Loaded { name: name.join(" "), ..loaded })
    };
    Ok([load(&first, &of_a)?, load(second.as_ref().unwrap_or(&first), &options.overrides)?])
}

pub fn compare(options: &CompareOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let [a, b] = load_both(options)?;
    let (names, replaced) = ([a.name, b.name], [a.replaced, b.replaced]);
    let (a, b) = (a.scenario, b.scenario);
    // Both sides share these two, so --set on B has to decide them.
    let seed = options.seed.unwrap_or(if options.overrides.sets("seed") { b.seed } else { a.seed });
    let until_us = if options.overrides.sets("until_us") { b.until_us } else { a.until_us.max(b.until_us) };
    let until_us = options.until_us.unwrap_or(until_us);
    let until = SimTime::from_us(until_us);
    let sides = [a, b];
    let mut parting = DivergenceSearch::new(sides.clone().map(|scenario| Session { seed, ..Session::of(scenario) }));
    parting.look(until, || false);
    let first = parting.first();
    let study = Comparison { sides, seed, runs: options.runs, until_us };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let all = |worlds: u64| format!("{worlds} worlds");
    let worlds = watched(&all(study.runs), |progress| study.run_watched(cores, progress));
    let code = ended(worlds.len() as u64, study.runs, all);
    if worlds.is_empty() {
        return Ok(code);
    }
    if options.json {
        let mut whole = json_of(&study, &names, first, &worlds);
        if options.overrides.preset.is_some() {
            whole["timings"] = json!({ "a": replaced[0].json(), "b": replaced[1].json() });
        }
        serde_json::to_writer_pretty(&mut *out, &whole).map_err(io::Error::from)?;
        writeln!(out)?;
    } else {
        print(&study, &names, first, &worlds, out)?;
        replaced[0].print_for("run 1", out)?;
        replaced[1].print_for("run 2", out)?;
    }
    out.flush()?;
    Ok(code)
}

/// A figure of one side in one world; none if there was nothing to measure.
type Of = fn(&SideResult) -> Option<u64>;

/// What is summed up, with its name for programs.
const SUMMED: [(&str, Metric, Of); 8] = [
    ("downtime_us", Metric::Downtime, |side| Some(side.downtime_us)),
    ("longest_outage_us", Metric::LongestOutage, |side| Some(side.longest_outage_us)),
    ("lost_writes", Metric::LostWrites, |side| Some(side.lost)),
    ("unserved_requests", Metric::Unserved, |side| Some(side.unserved)),
    ("write_median_us", Metric::WriteMedian, |side| side.write_response_us.map(|[median, _]| median)),
    ("write_p99_us", Metric::WriteSlowest, |side| side.write_response_us.map(|[_, slowest]| slowest)),
    ("read_median_us", Metric::ReadMedian, |side| side.read_response_us.map(|[median, _]| median)),
    ("read_p99_us", Metric::ReadSlowest, |side| side.read_response_us.map(|[_, slowest]| slowest)),
];

/// For programs that want one response time: that of writes, or of reads where nothing is written.
const EITHER: [(&str, Of); 2] = [
    ("response_median_us", |side| side.response_us.map(|[median, _]| median)),
    ("response_p99_us", |side| side.response_us.map(|[_, slowest]| slowest)),
];

/// In how many worlds the second side had less of it, and in how many more.
fn less_and_more(worlds: &[SeedResult], of: Of) -> (usize, usize) {
    let pairs = || worlds.iter().filter_map(|world| Some((of(&world.sides[0])?, of(&world.sides[1])?)));
    (pairs().filter(|(a, b)| b < a).count(), pairs().filter(|(a, b)| b > a).count())
}

fn ranges(worlds: &[SeedResult], of: Of) -> [Option<Range>; 2] {
    [0, 1].map(|side: usize| Range::of(worlds.iter().filter_map(|world| of(&world.sides[side]))))
}

// ---- for programs ----------------------------------------------------------------------------------------

/// One side of a difference; programs find machines by the names that they always have.
fn turn(turn: Option<KeyEvent>, scenario: &Scenario) -> Json {
    match turn {
        None => Json::Null,
        Some(KeyEvent::Master(part)) => {
            let config = scenario.config(scenario.seed);
            let machine = config.layout.parts().into_iter().find(|(_, other)| *other == part);
            json!({ "new_master": machine.map(|(machine, _)| Names::of(&config).name(EN, machine)) })
        }
        Some(KeyEvent::Lost(writes)) => json!({ "lost_writes": writes }),
        Some(KeyEvent::Down) => json!("outage_begins"),
        Some(KeyEvent::Back) => json!("outage_ends"),
        Some(KeyEvent::Request(outcome)) => json!({ "request": outcome }),
    }
}

fn side(side: &SideResult) -> Json {
    let response = |us: Option<[u64; 2]>| us.map(|[median, p99]| json!({ "median": median, "p99": p99 }));
    json!({
        "downtime_us": side.downtime_us,
        "longest_outage_us": side.longest_outage_us,
        "open": side.open,
        "lost_writes": side.lost,
        "unserved_requests": side.unserved,
        "response_us": response(side.response_us),
        "write_response_us": response(side.write_response_us),
        "read_response_us": response(side.read_response_us),
    })
}

fn json_of(study: &Comparison, names: &[String; 2], first: Option<Divergence>, worlds: &[SeedResult]) -> Json {
    let range = |range: Option<Range>| {
        range.map(|Range { least, tenth, median, ninth, most }| {
            json!({ "min": least, "p10": tenth, "p50": median, "p90": ninth, "max": most })
        })
    };
    let summary = SUMMED.into_iter().map(|(name, _, of)| (name, of)).chain(EITHER).map(|(name, of)| {
        let ([a, b], (less, more)) = (ranges(worlds, of), less_and_more(worlds, of));
        (name.to_owned(), json!({ "a": range(a), "b": range(b), "b_less": less, "b_more": more }))
    });
    json!({
        "engine_version": env!("CARGO_PKG_VERSION"),
        "a": names[0],
        "b": names[1],
        "seed": study.seed,
        "until_us": study.until_us,
        "faults_around_us": FAULT_JITTER_US,
        "first_difference": first.map(|first| json!({
            "at_us": first.at.us(), "shard": first.shard,
            "a": turn(first.of[0], &study.sides[0]), "b": turn(first.of[1], &study.sides[1]),
        })),
        "worlds": worlds.iter().map(|SeedResult { seed, sides: [a, b] }| {
            json!({ "seed": seed, "a": side(a), "b": side(b) })
        }).collect::<Vec<_>>(),
        "summary": summary.collect::<serde_json::Map<_, _>>(),
    })
}

// ---- for people ------------------------------------------------------------------------------------------

fn print(
    study: &Comparison,
    names: &[String; 2],
    first: Option<Divergence>,
    worlds: &[SeedResult],
    out: &mut impl Write,
) -> io::Result<()> {
    for (place, name) in names.iter().enumerate() {
        writeln!(out, "{}  {name}", say::run(EN, place))?;
    }
    let length = i18n::length(EN, study.until_us);
    writeln!(out, "{} worlds, seeds {} and following, {length} simulated each", worlds.len(), study.seed)?;
    match first {
        Some(first) => {
            let named = |scenario: &Scenario| Names::in_scenario(scenario, &scenario.config(study.seed));
            let [a, b] = study.sides.each_ref().map(named);
            writeln!(
                out,
                "first difference at {}: {}",
                i18n::clock(first.at.us()),
                say::difference(EN, &first, [&a, &b])
            )?;
        }
        None => writeln!(out, "no difference as they are written")?,
    }
    writeln!(out, "\n{:24} {:>10} {:>20}   {:>10} {:>20}", "", "run 1", "8 of 10 worlds", "run 2", "8 of 10 worlds")?;
    for (_, measure, of) in SUMMED {
        let is_count = matches!(measure, Metric::LostWrites | Metric::Unserved);
        let said =
            |value: u64| say::amount(EN, if is_count { MetricValue::Count(value) } else { MetricValue::Time(value) });
        let cells = ranges(worlds, of).map(|range| match range {
            Some(range) => (said(range.median), format!("{} – {}", said(range.tenth), said(range.ninth))),
            None => ("–".to_owned(), String::new()),
        });
        let [(a, around_a), (b, around_b)] = cells;
        let (less, more) = less_and_more(worlds, of);
        let measured = worlds.iter().filter(|world| world.sides.iter().all(|side| of(side).is_some())).count();
        let verdict = if measured > 0 { say::in_worlds(EN, less, more, measured) } else { String::new() };
        writeln!(out, "{:24} {a:>10} {around_a:>20}   {b:>10} {around_b:>20}   {verdict}", say::measure(EN, measure))?;
    }
    Ok(())
}
