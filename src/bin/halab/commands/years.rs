//! `halab years`: simulates years of failures and repairs, as a whole study or as one of its shards.

mod diagram;
mod summary;

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::Micros;
use ha_lab_study::failover::{self, FIRST_SEED, measure_with_progress};
use ha_lab_study::limits;
use ha_lab_study::projection::{ReliabilityAssumptions, has_realistic_faults, shape, system_model_of};
use ha_lab_study::years::{
    ModelError, Report, Shard, ShardResult, Study, SystemModel, read_diagram, read_system_model,
};
use ha_lab_text as i18n;
use ha_lab_typed::{Decimal, Quantity};
use ha_lab_view::text::series;
use serde_json::Value as Json;

use self::summary::{Exact, Summary, by_independent_years};
use crate::error::{Error, INTERRUPTED};
use crate::language::{lang, pick, tr};
use crate::output::{reworded, write_json};
use crate::overrides::Overrides;
use crate::preset_report::PresetReport;
use crate::problems::Localized;
use crate::{input, prediction, progress, values};

const HEADING: &str = "Failure rates (only for a scenario)";

const AFTER_HELP: &str = "\
A scenario is first converted to a system model, which is described on standard error. Its master is crashed 200 times (20 in a \
service) in the message-level simulation, and the model's failovers take as long as those. \
A cluster with workers is modelled as one of its shards.";

/// Simulate years of failures and repairs, and report availability with a confidence interval
///
/// Simulates a system model's nodes, failures, repairs and failovers. Prints the availability with its confidence interval, the
/// downtime per year, the outages and their causes, and the exact solution if the model has one. The same model, years and seed give
/// the same output, byte for byte, with any number of threads and shards.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// What to simulate: a scenario file, a built-in scenario (see 'halab list'), a system model in JSON, or - for
    /// standard input. A request for 'halab theory', such as a block diagram, also works if its model can be simulated.
    /// See docs/years.md
    #[arg(default_value = "-")]
    file: String,
    /// Number of years, from 1 to 1000000000. You can write 1e6 for a million
    #[arg(long, value_name = "N", value_parser = |text: &str| values::integer(text, 1..=limits::YEARS), default_value_t = 1_000_000)]
    years: u64,
    /// Random seed, from 0 to 9007199254740991
    #[arg(long, value_name = "N", value_parser = values::seed, default_value_t = 1)]
    seed: u64,
    /// Number of threads, from 1 to 1024 [default: one per core]
    #[arg(long, value_name = "N", value_parser = parse_threads)]
    threads: Option<usize>,
    /// Use importance sampling, for systems that rarely fail: sample rare states more often, and weight the results. It
    /// is used automatically if the first 10000 years have hardly any significant outages. All times in the model must
    /// be exponentially distributed
    #[arg(long)]
    rare: bool,
    /// Split the years into N parts (shards), and simulate only part I. Prints the result as JSON for 'halab merge'
    #[arg(long, value_name = "I/N", value_parser = parse_shard)]
    shard: Option<Shard>,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
    /// Mean time to failure of a node, from 1m to 10000000h [default: that of the scenario's random faults, or 1000h]
    #[arg(long = "mttf", value_name = "TIME", value_parser = parse_mttf_us, help_heading = HEADING)]
    mttf_us: Option<Micros>,
    /// Mean time to repair a node [default: that of the scenario's random faults, or 10h]
    #[arg(long = "mttr", value_name = "TIME", value_parser = values::mean_us, help_heading = HEADING)]
    mttr_us: Option<Micros>,
    /// Percentage of failures that take down all machines of a kind at once
    #[arg(long = "common-cause", value_name = "PERCENT", value_parser = parse_ppm, default_value = "0", help_heading = HEADING)]
    common_cause_ppm: u32,
    /// Assume that only the nodes fail. By default, routers, storage, the witness, the manager and a service's tiers
    /// fail as often as the nodes, and zones fail too, unless the scenario's random faults say which machines fail
    #[arg(long, help_heading = HEADING)]
    nodes_only: bool,
    #[command(flatten)]
    overrides: Overrides,
}

fn parse_threads(text: &str) -> Result<usize, String> {
    Ok(values::integer(text, 1..=limits::THREADS as u64)? as usize)
}

fn parse_shard(text: &str) -> Result<Shard, String> {
    let shard = text.split_once('/').and_then(|(number, count)| Shard::new(number.parse().ok()?, count.parse().ok()?));
    shard.ok_or_else(|| format!("expected I/N, such as 1/8, with I from 1 to N, N up to {}", limits::SHARDS))
}

fn parse_mttf_us(text: &str) -> Result<Micros, String> {
    values::duration_us(text, ("1m", 60_000_000), values::MAX_MEAN_HOURS)
}

/// Parses a percentage to parts per million.
fn parse_ppm(text: &str) -> Result<u32, String> {
    let fraction = |share: Decimal| Some(share.to_f64()).filter(|share| (0.0..1.0).contains(share));
    Ok((values::number(text, Quantity::Share, "a percentage from 0 to below 100", fraction)? * 1e6).round() as u32)
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let (text, name) = input::read_or_built_in(&args.file, limits::MODEL_BYTES)?;
    let invalid = |problems: String| Error::SystemModel { name: name.clone(), problems };
    let threads = args.threads.unwrap_or_else(progress::cores);
    let (model, preset_report) = if is_scenario(&text) {
        let (scenario, preset_report) = args.overrides.parse(&text, &name)?;
        let model = model_of_scenario(args, &scenario, &name, threads)?;
        preset_report.print_to_stderr()?;
        (model, preset_report)
    } else {
        let given = [
            ("--mttf", args.mttf_us.is_some()),
            ("--mttr", args.mttr_us.is_some()),
            ("--common-cause", args.common_cause_ppm > 0),
            ("--nodes-only", args.nodes_only),
            ("--timings", args.overrides.preset.is_some()),
            ("--set", !args.overrides.fields.is_empty()),
        ];
        if let Some((option, _)) = given.into_iter().find(|(_, is_given)| *is_given) {
            return Err(Error::Usage(tr!(
                "{option}: {name} is not a scenario, and has its own failure and repair times.",
                "{option}：{name} 不是场景，它自带故障和修复时间。"
            )));
        }
        if let Some((diagram, exact)) = read_diagram(&text).map_err(|problems| invalid(problems.text()))? {
            return diagram::simulate(args, (&diagram, &exact), &name, threads, out);
        }
        (read_system_model(&text).map_err(|problems| invalid(problems.text()))?, PresetReport::default())
    };
    let study = Study { system_model: &model, seed: args.seed, years: args.years };
    if args.rare && !model.is_markovian() {
        return Err(Error::Usage(tr!("--rare: {name}: {}.", "--rare：{name}：{}。", ModelError::Memory.text())));
    }
    let shard = args.shard.unwrap_or(Shard::WHOLE);
    let (part, is_interrupted) = progress::track(&years_label(study.years), |progress| {
        let part = ShardResult::run_watched(&study, shard, threads, args.rare, progress);
        (part, progress.done() < progress.all())
    });
    let Some(part) = part.map_err(|error| invalid(error.text()))? else {
        return Err(no_results());
    };
    let part = ShardResult { timings: preset_report.json(), ..part };
    let code = if is_interrupted && part.years == study.years {
        eprintln!(
            "halab: {}",
            pick(
                "stopped during importance sampling, whose results are left out",
                "在重要性采样期间中止，结果不含这一部分"
            )
        );
        ExitCode::from(INTERRUPTED)
    } else {
        progress::finish(part.years, study.years, years_label)
    };
    if args.shard.is_some() {
        out.write_all(part.to_json().as_bytes())?;
        return Ok(code);
    }
    let study = Study { years: part.years, ..study };
    if let Some(report) = Report::of(study, part.tally) {
        write_report(report.with_rare(part.rare), part.timings, args.json, out)?;
    }
    Ok(code)
}

fn years_label(years: u64) -> String {
    i18n::calculator::years::years(lang(), years)
}

fn no_results() -> Error {
    Error::Interrupted(tr!("stopped before there were any results", "已中止，还没有任何结果"))
}

/// Whether the text is a scenario. System models and requests have no `version` field.
fn is_scenario(text: &str) -> bool {
    ha_lab_engine::scenario::is_yaml(text)
        || serde_json::from_str::<Json>(text).is_ok_and(|json| json.get("version").is_some())
}

/// Converts a scenario to a system model, with failover times that are measured by crashing the master in the simulation.
fn model_of_scenario(args: &Args, scenario: &Scenario, name: &str, threads: usize) -> Result<SystemModel, Error> {
    crate::prediction::require_formulas(scenario)?;
    let shape = shape(scenario);
    let defaults = ReliabilityAssumptions::usual(scenario);
    let assumed = ReliabilityAssumptions {
        mttf_us: args.mttf_us.unwrap_or(defaults.mttf_us),
        mttr_us: args.mttr_us.unwrap_or(defaults.mttr_us),
        all_fail: defaults.all_fail && !args.nodes_only,
        common_cause_ppm: args.common_cause_ppm,
        ..defaults
    };
    let crashes = |count: u64| reworded(scenario, &tr!("{count} crashes of the master", "{count} 次主节点崩溃"));
    let runs = failover::runs(scenario);
    let (measured, is_stopped) = progress::track(&crashes(runs), |progress| {
        let measured = measure_with_progress(scenario, FIRST_SEED..FIRST_SEED + runs, threads, progress);
        (measured, progress.is_stopped())
    });
    if is_stopped {
        return Err(Error::Interrupted(tr!("stopped after {}", "已中止：完成 {}", crashes(measured.len() as u64))));
    }
    let time = |us: Micros| i18n::duration(lang(), us);
    // This goes to standard error, because merged shards must print the same output as a single study.
    let note = |text: String| eprintln!("halab: {}", reworded(scenario, &text));
    note(tr!(
        "{name} as a system model: {} nodes, {} of them needed, up for {} and down for {} on average",
        "{name} 的系统模型：{} 个节点，至少需要 {} 个，平均无故障时间 {}，平均修复时间 {}",
        shape.nodes,
        shape.needed,
        time(assumed.mttf_us),
        time(assumed.mttr_us)
    ));
    let outages = ha_lab_study::Summary::of(measured.iter().filter_map(|run| run.outage_us));
    let unrecovered = measured.iter().filter(|run| run.outage_us.is_none()).count();
    if let Some(outages) = outages {
        let [min, median, max] = [outages.min_us, outages.quantiles_us[2], outages.max_us].map(time);
        note(tr!(
            "{}: {min} to {max} of outage, half of them up to {median}",
            "{}：中断 {min}到 {max}，中位数 {median}",
            crashes(outages.count)
        ));
    }
    if unrecovered > 0 {
        let timeout = i18n::calculator::years::recovery_timeout(lang(), failover::timeout_us(scenario));
        note(tr!(
            "after {unrecovered} of {} crashes the service was not back within {timeout}",
            "{} 次崩溃中有 {unrecovered} 次，服务在 {timeout}内没有恢复",
            measured.len()
        ));
    }
    let model = system_model_of(scenario, &measured, assumed);
    model.check().map_err(|error| Error::SystemModel { name: name.to_owned(), problems: error.text() })?;
    if assumed.all_fail {
        series::notes(lang(), scenario).into_iter().for_each(note);
    }
    failure_notes(scenario, &assumed).into_iter().for_each(note);
    Ok(model)
}

/// Says which machines fail, and how `halab predict` differs, if it does.
fn failure_notes(scenario: &Scenario, assumed: &ReliabilityAssumptions) -> Vec<String> {
    let failing = if !assumed.all_fail {
        tr!("only the nodes fail", "只有节点会故障")
    } else if has_realistic_faults(scenario) {
        tr!("only the machines with random faults fail", "只有配置了随机故障的机器会故障")
    } else {
        tr!(
            "any routers, storage, witness, manager and tiers fail as often as the nodes, unless --nodes-only",
            "除非加上 --nodes-only，系统中的路由、存储、见证节点、管理器和各层机器都与节点一样频繁地故障"
        )
    };
    let rates = if scenario.faults.random.is_empty() {
        prediction::rate_flags(assumed.rates(), assumed.all_fail).map(|flags| {
            tr!("'halab predict' assumes the same with '{flags}'", "给 halab predict 加上 {flags}，它的假设就与此相同")
        })
    } else {
        let is_same = has_realistic_faults(scenario) && *assumed == ReliabilityAssumptions::usual(scenario);
        (!is_same).then(|| {
            tr!(
                "'halab predict' uses the scenario's random faults instead",
                "halab predict 使用的则是场景自带的随机故障"
            )
        })
    };
    let common_cause = (assumed.common_cause_ppm > 0)
        .then(|| tr!("'halab predict' has no common causes", "halab predict 不考虑共因故障"));
    [Some(failing), rates, common_cause].into_iter().flatten().collect()
}

/// Prints the report of a whole study. `timings` is the report of `--timings`, which is included in JSON.
pub(super) fn write_report(report: Report, timings: Option<Json>, json: bool, out: &mut impl Write) -> io::Result<()> {
    if !json {
        return summarize(&report).print(out);
    }
    let mut json = report.with_history().to_json();
    if let Some(timings) = timings {
        json["timings"] = timings;
    }
    write_json(out, &json)
}

fn summarize<'a>(report: &'a Report) -> Summary<'a> {
    let Report { study, tally, estimate, theory, .. } = report;
    let method = match report.found_by() {
        "importance_sampling" => {
            let cycles = report.rare.as_ref().map_or(0, |rare| 2 * rare.cycles);
            tr!("by importance sampling, {cycles} cycles", "重要性采样，{cycles} 个周期")
        }
        "regenerative_cycles" => tr!("by {} regenerative cycles", "再生周期法，{} 个周期", tally.cycles.count),
        _ => by_independent_years(tally.years),
    };
    Summary {
        subject: tr!("system model {}", "系统模型 {}", study.system_model.digest()),
        seed: study.seed,
        tally,
        estimate,
        interval: report.interval().map(|interval| (interval, method)),
        hint: match (study.system_model.is_markovian(), &report.rare) {
            (false, _) => pick(
                "; no importance sampling, for not all times are exponential",
                "；有的时间不服从指数分布，无法使用重要性采样",
            ),
            (true, Some(_)) => pick("; importance sampling found too few as well", "；重要性采样得到的中断也太少"),
            (true, None) => pick("; --rare samples them more often", "；--rare 可以提高它们的采样频率"),
        },
        mean_us: report.mean_us(),
        outages: (report.outages_per_year_bounds(), report.outages_found_by() == "poisson"),
        causes: report.causes(),
        exact: theory.as_ref().map(|theory| Exact {
            model: theory.model,
            availability: theory.availability,
            outages_per_year: theory.outages_per_year,
        }),
    }
}
