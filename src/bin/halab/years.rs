//! `halab years` and `halab merge`: decades of a plant, in one piece or in shards.

mod diagram;
mod print;

use std::io::{self, Write};
use std::process::ExitCode;
use std::thread;

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::Micros;
use ha_lab_study::failover::{FIRST_SEED, RUNS, measure_with_progress};
use ha_lab_study::projection::{ReliabilityAssumptions, shape, system_model_of};
use ha_lab_study::years::{
    MergeError, ModelError, Report, Shard, ShardResult, Study, SystemModel, merge, read_diagram, read_system_model,
};
use ha_lab_study::{Summary, limits};
use ha_lab_text::{self as i18n, Lang};
use ha_lab_typed::{Decimal, Wanted};
use lexopt::prelude::*;
use serde_json::Value as Json;

use self::print::{Exact, Figures, print};
use super::args::{Command, SHORTEST, Topic, count, mean_us, number, seed, text, usage};
use super::overrides::Overrides;
use super::replaced::Replaced;
use super::watch::{ended, watched};
use super::{Failure, INTERRUPTED, input};

/// Years, if nobody says how many.
const YEARS: u64 = 1_000_000;

/// Options of `halab years`.
#[derive(Debug, PartialEq)]
pub struct YearsOptions {
    /// A file, a ready scenario's name, or `-`.
    pub file: String,
    /// How long a machine of a scenario is up and down, if somebody says so.
    pub mttf_us: Option<Micros>,
    pub mttr_us: Option<Micros>,
    /// How many of a million failures take all machines of a kind down at once.
    pub common_cause_ppm: u32,
    /// Routers, storage and manager do not fail.
    pub nodes_only: bool,
    pub overrides: Overrides,
    pub years: u64,
    pub seed: u64,
    pub threads: Option<usize>,
    pub shard: Option<Shard>,
    pub rare: bool,
    pub json: bool,
}

pub const YEARS_HELP: &str = "\
halab years [FILE] [--years N] [--seed N] [--threads N] [--rare] [--json]
halab years [FILE] [--years N] [--seed N] [--threads N] [--rare] --shard I/N
halab years SCENARIO [--mttf TIME] [--mttr TIME] [--common-cause PERCENT] [--nodes-only] [--timings SYSTEM]
                     [--set FIELD=VALUE]... [...]

Simulates a plant of nodes, failures, repairs and takeovers for N years, and prints what they show: availability with its
interval, downtime per year, outages, causes; and beside them what theory says exactly, where it knows the plant.
The same plant, years and seed give the same bytes on any number of threads and shards.

  FILE           a plant in JSON, or a question of 'halab theory' whose model can be simulated, diagrams of blocks
                 included; - or nothing for standard input. docs/years.md describes both
  SCENARIO       a scenario in a file, or a ready scenario's name (halab list): its master is crashed 200 times at message
                 level, and the plant's failovers take as long as those. A cluster with workers is seen from one of its shards.
                 The resulting plant goes to standard error
  --years N      how many years, from 1 to 1000000000; 1e6 can be written for a million, the default
  --seed N       from 0 to 9007199254740991; default 1
  --threads N    from 1 to 1024; default: one for each core
  --rare         sample rare states more often, and weigh them (importance sampling); done anyway where the first 10000
                 years show hardly an outage that matters. Only where all times are exponential
  --mttf TIME    of a scenario: mean up time of a node, from 1m to 10000000h; that of its random failures, or 1000h otherwise
  --mttr TIME    of a scenario: mean down time of a node; that of its random failures, or 10h otherwise
  --common-cause PERCENT
                 of a scenario: how many of a hundred failures take all machines of a kind down at once; default 0
  --nodes-only   of a scenario: routers, storage and manager do not fail; they do otherwise, as often as the nodes
  --json         print the figures as JSON
  --shard I/N    run the Ith of N parts only, and print its result for 'halab merge', as JSON
";

pub const MERGE_HELP: &str = "\
halab merge FILE... [--json]

Adds the shards of a study that 'halab years --shard' has written, and prints the same report as 'halab years' in one
piece, byte for byte. Shards of another plant, seed or number of years are refused, and so are doubled or missing ones.

  FILE...        all shards, in any order
  --json         print the figures as JSON
";

/// Reads the arguments of `halab years`.
pub fn years_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut options = YearsOptions {
        file: "-".to_owned(),
        mttf_us: None,
        mttr_us: None,
        common_cause_ppm: 0,
        nodes_only: false,
        overrides: Overrides::default(),
        years: YEARS,
        seed: 1,
        threads: None,
        shard: None,
        rare: false,
        json: false,
    };
    let mut files = Vec::new();
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Years)),
            Value(value) => files.push(name(value)?),
            Long("common-cause") => options.common_cause_ppm = percent_ppm(&text(parser, "--common-cause")?)?,
            Long("nodes-only") => options.nodes_only = true,
            Long("years") => options.years = year_count(&text(parser, "--years")?)?,
            Long("seed") => options.seed = seed(&text(parser, "--seed")?)?,
            Long("threads") => options.threads = Some(thread_count(&text(parser, "--threads")?)?),
            Long("shard") => options.shard = Some(shard(&text(parser, "--shard")?)?),
            Long("mttf") => options.mttf_us = Some(mean_us("--mttf", parser, ("1m", 60_000_000))?),
            Long("mttr") => options.mttr_us = Some(mean_us("--mttr", parser, SHORTEST)?),
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("rare") => options.rare = true,
            Long("json") => options.json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    if files.len() > 1 {
        return Err(Failure::Usage(format!("This command takes one FILE, or none; {} given.", files.len())));
    }
    if let Some(file) = files.pop() {
        options.file = file;
    }
    Ok(Command::Years(options))
}

/// Reads the arguments of `halab merge`.
pub fn merge_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let (mut files, mut json) = (Vec::new(), false);
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Merge)),
            Value(value) => files.push(name(value)?),
            Long("json") => json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    if files.is_empty() {
        return Err(Failure::Usage("This command takes at least one FILE; 0 given.".to_owned()));
    }
    Ok(Command::Merge { files, json })
}

/// Runs a study, or one shard of it.
pub fn years(options: &YearsOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let (text, name) = input::read_or_preset(&options.file, limits::MODEL_BYTES)?;
    let refused = |problems: String| Failure::Plant { name: name.clone(), problems };
    let threads = options.threads.unwrap_or_else(|| thread::available_parallelism().map_or(1, usize::from));
    let (plant, replaced) = if is_scenario(&text) {
        let (scenario, replaced) = options.overrides.parse(&text, &name)?;
        let plant = plant_of_scenario(options, &scenario, &name, threads)?;
        replaced.print_to_stderr()?;
        (plant, replaced)
    } else {
        let given = [
            ("--mttf", options.mttf_us.is_some()),
            ("--mttr", options.mttr_us.is_some()),
            ("--common-cause", options.common_cause_ppm > 0),
            ("--nodes-only", options.nodes_only),
            ("--timings", options.overrides.preset.is_some()),
            ("--set", !options.overrides.fields.is_empty()),
        ];
        if let Some((option, _)) = given.into_iter().find(|(_, is_given)| *is_given) {
            return Err(Failure::Usage(format!("{option}: {name} is no scenario, and has times of its own.")));
        }
        if let Some((diagram, exact)) = read_diagram(&text).map_err(|problems| refused(problems.to_string()))? {
            return diagram::years(options, (&diagram, &exact), &name, threads, out);
        }
        (read_system_model(&text).map_err(|problems| refused(problems.to_string()))?, Replaced::default())
    };
    let study = Study { plant: &plant, seed: options.seed, years: options.years };
    if options.rare && !plant.is_markovian() {
        return Err(Failure::Usage(format!("--rare: {name}: {}.", ModelError::Memory)));
    }
    let shard = options.shard.unwrap_or(Shard::WHOLE);
    let (part, is_cut) = watched(&years_of(study.years), |progress| {
        let part = ShardResult::run_watched(&study, shard, threads, options.rare, progress);
        (part, progress.done() < progress.all())
    });
    let Some(part) = part.map_err(|wrong| refused(wrong.to_string()))? else {
        return Err(Failure::Interrupted("stopped before there was anything to tell".to_owned()));
    };
    let part = ShardResult { timings: replaced.json(), ..part };
    let code = if is_cut && part.years == study.years {
        eprintln!("halab: stopped while rare states were sampled, which are left out");
        ExitCode::from(INTERRUPTED)
    } else {
        ended(part.years, study.years, years_of)
    };
    if options.shard.is_some() {
        out.write_all(part.to_json().as_bytes())?;
        out.flush()?;
        return Ok(code);
    }
    let study = Study { years: part.years, ..study };
    report(Report::of(study, part.tally).map(|report| report.with_rare(part.rare)), part.timings, options.json, out)?;
    Ok(code)
}

pub(super) fn years_of(years: u64) -> String {
    format!("{} {}", i18n::count(years), if years == 1 { "year" } else { "years" })
}

/// Whether it is a scenario: only those have a version.
fn is_scenario(text: &str) -> bool {
    serde_json::from_str::<Json>(text).is_ok_and(|json| json.get("version").is_some())
}

/// From message level to years, as in the lab: what a crash of the master costs is measured.
fn plant_of_scenario(
    options: &YearsOptions,
    scenario: &Scenario,
    name: &str,
    threads: usize,
) -> Result<SystemModel, Failure> {
    let shape = shape(scenario);
    let usual = ReliabilityAssumptions::usual(scenario);
    let assumed = ReliabilityAssumptions {
        mttf_us: options.mttf_us.unwrap_or(usual.mttf_us),
        mttr_us: options.mttr_us.unwrap_or(usual.mttr_us),
        all_fail: usual.all_fail && !options.nodes_only,
        common_cause_ppm: options.common_cause_ppm,
        ..usual
    };
    let crashes = |count: u64| format!("{count} crashes of the master");
    let (measured, is_stopped) = watched(&crashes(RUNS), |progress| {
        let measured = measure_with_progress(scenario, FIRST_SEED..FIRST_SEED + RUNS, threads, progress);
        (measured, progress.is_stopped())
    });
    if is_stopped {
        return Err(Failure::Interrupted(format!("stopped after {}", crashes(measured.len() as u64))));
    }
    let time = |us: Micros| i18n::duration(Lang::En, us);
    // Not among the figures: shards and their sum print the same bytes as one piece.
    eprintln!(
        "halab: {name} as a plant: {} nodes, {} of them needed, up for {} and down for {} on average",
        shape.nodes,
        shape.needed,
        time(assumed.mttf_us),
        time(assumed.mttr_us)
    );
    let over = Summary::of(measured.iter().filter_map(|run| run.outage_us));
    let alone = measured.iter().filter(|run| run.outage_us.is_none()).count();
    if let Some(over) = over {
        let [least, median, most] = [over.min_us, over.quantiles_us[2], over.max_us].map(time);
        eprintln!(
            "halab: {} crashes of the master: {least} to {most} of outage, half of them up to {median}",
            over.count
        );
    }
    if alone > 0 {
        eprintln!("halab: after {alone} of {} crashes the service was not back within an hour", measured.len());
    }
    let plant = system_model_of(scenario, &measured, assumed);
    plant.check().map_err(|wrong| Failure::Plant { name: name.to_owned(), problems: wrong.to_string() })?;
    let also = if plant.supports.is_empty() {
        ""
    } else {
        " Here the proxies, storage and manager fail too, unless --nodes-only."
    };
    eprintln!(
        "halab: to compare with 'halab predict', which has other defaults, give both the same --mttf and --mttr.{also}"
    );
    Ok(plant)
}

/// Adds shards.
pub fn merge_files(files: &[String], json: bool, out: &mut impl Write) -> Result<(), Failure> {
    let mut parts = Vec::new();
    for file in files {
        let (text, name) = input::read(file, limits::SHARD_BYTES)?;
        parts.push(ShardResult::read(&text).map_err(|wrong| Failure::Shard { name, wrong })?);
    }
    let (tally, rare) = merge(&parts).map_err(|wrong| {
        let name = match wrong {
            MergeError::Other { which, .. } | MergeError::Doubled { which, .. } => files[which].clone(),
            _ if files.len() == 1 => files[0].clone(),
            _ => format!("{} files", files.len()),
        };
        Failure::Shard { name, wrong }
    })?;
    let Some(first) = parts.first() else { return Ok(()) };
    report(Report::of(first.study(), tally).map(|report| report.with_rare(rare)), first.timings.clone(), json, out)
}

fn report(report: Option<Report>, timings: Option<Json>, json: bool, out: &mut impl Write) -> Result<(), Failure> {
    let Some(report) = report else { return Ok(()) };
    if json {
        let mut whole = report.with_history().to_json();
        if let Some(timings) = timings {
            whole["timings"] = timings;
        }
        serde_json::to_writer_pretty(&mut *out, &whole).map_err(io::Error::from)?;
        writeln!(out)?;
    } else {
        print(&figures_of(&report), out)?;
    }
    out.flush()?;
    Ok(())
}

/// The figures of a plant.
fn figures_of<'a>(report: &'a Report) -> Figures<'a> {
    let Report { study, tally, estimate, theory, .. } = report;
    let by = match report.found_by() {
        "importance_sampling" => {
            let cycles = report.rare.as_ref().map_or(0, |rare| 2 * rare.cycles);
            format!("by importance sampling, {cycles} cycles")
        }
        "regenerative_cycles" => format!("by {} regenerative cycles", tally.cycles.count),
        _ => format!("by {} years taken for independent", tally.years),
    };
    Figures {
        subject: format!("plant {}", study.plant.digest()),
        seed: study.seed,
        tally,
        estimate,
        interval: report.interval().map(|interval| (interval, by)),
        remedy: match (study.plant.is_markovian(), &report.rare) {
            (false, _) => "; no importance sampling, for not all times are exponential",
            (true, Some(_)) => "; importance sampling found too few as well",
            (true, None) => "; --rare samples them more often",
        },
        mean_us: report.mean_us(),
        outages: (
            report.outages_per_year_bounds(),
            if report.outages_found_by() == "poisson" { " by Poisson" } else { "" },
        ),
        causes: report.causes(),
        exact: theory.as_ref().map(|theory| Exact {
            model: theory.model,
            availability: theory.availability,
            outages_per_year: theory.outages_per_year,
        }),
    }
}

fn name(value: std::ffi::OsString) -> Result<String, Failure> {
    value.into_string().map_err(|name| Failure::Usage(format!("{} is no name that can be read.", name.display())))
}

fn percent_ppm(text: &str) -> Result<u32, Failure> {
    let ppm = |share: Decimal| Some(share.to_f64()).filter(|share| (0.0..1.0).contains(share));
    let share = number("--common-cause", text, Wanted::Share, "a percentage from 0 to below 100", ppm)?;
    Ok((share * 1e6).round() as u32)
}

fn year_count(text: &str) -> Result<u64, Failure> {
    count("--years", text, 1..=limits::YEARS, ", such as 20000 or 1e6")
}

fn thread_count(text: &str) -> Result<usize, Failure> {
    Ok(count("--threads", text, 1..=limits::THREADS as u64, "")? as usize)
}

fn shard(text: &str) -> Result<Shard, Failure> {
    let read = || {
        let (number, of) = text.split_once('/')?;
        Shard::new(number.parse().ok()?, of.parse().ok()?)
    };
    read().ok_or_else(|| {
        let most = limits::SHARDS;
        Failure::Usage(format!(
            "--shard: found '{text}'; expected I/N, such as 1/8, with I from 1 to N, N up to {most}."
        ))
    })
}
