//! What the user asks for.

use std::ffi::OsString;
use std::ops::RangeInclusive;
use std::path::PathBuf;

use ha_lab_text::{self as i18n, Lang};
use ha_lab_typed::{self as typed, Decimal, Unread, Wanted};
use lexopt::prelude::*;

use super::Failure;
use super::advise::{self, AdviseOptions};
use super::check::{self, CheckOptions};
use super::compare::{self, CompareOptions};
use super::evaluate::{self, EvaluateOptions};
use super::failover::{self, FailoverOptions};
use super::figure::{self, FigureOptions};
use super::judge::{self, JudgeOptions};
use super::link::{self, LinkOptions};
use super::overrides::Overrides;
use super::predict::{MTTF_US, MTTR_US};
use super::serve::{self, ServeOptions};
use super::years::{self, YearsOptions};

/// One task.
#[derive(Debug, PartialEq)]
pub enum Command {
    Help(Topic),
    Version,
    List { json: bool },
    Check(CheckOptions),
    Link(LinkOptions),
    Figure(FigureOptions),
    Run(RunOptions),
    Study(StudyOptions),
    Compare(CompareOptions),
    Judge(JudgeOptions),
    Failover(FailoverOptions),
    Theory { file: String },
    Predict(PredictOptions),
    Evaluate(Box<EvaluateOptions>),
    Advise(Box<AdviseOptions>),
    Years(YearsOptions),
    Merge { files: Vec<String>, json: bool },
    Serve(ServeOptions),
    Diff { a: PathBuf, b: PathBuf },
}

/// What help is wanted about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    All,
    Run,
    Study,
    Compare,
    Judge,
    Failover,
    Theory,
    Predict,
    Evaluate,
    Advise,
    Years,
    Merge,
    Serve,
    List,
    Check,
    Link,
    Figure,
    Diff,
}

impl Topic {
    /// Whether the command takes a scenario, and with it `--timings` and `--set`.
    pub fn takes_scenarios(self) -> bool {
        use Topic::{Check, Compare, Failover, Figure, Judge, Link, Predict, Run, Study, Years};
        matches!(self, Run | Study | Compare | Judge | Failover | Predict | Years | Check | Link | Figure)
    }
}

/// Options of `halab run`.
#[derive(Debug, PartialEq)]
pub struct RunOptions {
    /// A file, a ready scenario's name, or `-`.
    pub scenario: String,
    pub seed: Option<u64>,
    pub until_us: Option<u64>,
    pub overrides: Overrides,
    pub trace: Option<PathBuf>,
    pub json: bool,
}

/// Options of `halab study`.
#[derive(Debug, PartialEq)]
pub struct StudyOptions {
    /// A file, a ready scenario's name, or `-`.
    pub scenario: String,
    pub runs: u64,
    pub seed: Option<u64>,
    pub until_us: Option<u64>,
    pub overrides: Overrides,
    pub json: bool,
}

/// Options of `halab predict`.
#[derive(Debug, PartialEq)]
pub struct PredictOptions {
    /// A file, a ready scenario's name, or `-`.
    pub scenario: String,
    /// How long a node is up and down, where nothing fails by chance.
    pub mttf_us: u64,
    pub mttr_us: u64,
    pub overrides: Overrides,
    pub json: bool,
}

/// Runs of a study, if nobody says how many.
const RUNS: u64 = 100;

/// Greatest seed: 2⁵³ − 1.
const GREATEST_SEED: u64 = (1 << 53) - 1;

/// Reads the arguments, the program's name left out.
pub fn read(args: impl IntoIterator<Item = OsString>) -> Result<Command, Failure> {
    let mut parser = lexopt::Parser::from_args(args);
    let topic = match parser.next().map_err(usage)? {
        None => return Err(Failure::Usage("What shall it be?".to_owned())),
        Some(Short('h') | Long("help")) => return Ok(Command::Help(Topic::All)),
        Some(Short('V') | Long("version")) => return Ok(Command::Version),
        Some(Value(command)) => match command.to_str() {
            Some("run") => Topic::Run,
            Some("study") => Topic::Study,
            Some("compare") => return compare::compare_options(&mut parser),
            Some("judge") => return judge::judge_options(&mut parser),
            Some("failover") => return failover::failover_options(&mut parser),
            Some("theory") => Topic::Theory,
            Some("predict") => Topic::Predict,
            Some("evaluate") => return evaluate::evaluate_options(&mut parser),
            Some("advise") => return advise::advise_options(&mut parser),
            Some("years") => return years::years_options(&mut parser),
            Some("merge") => return years::merge_options(&mut parser),
            Some("serve") => return serve::serve_options(&mut parser),
            Some("list") => Topic::List,
            Some("check") => return check::check_options(&mut parser),
            Some("link") => return link::link_options(&mut parser),
            Some("figure") => return figure::figure_options(&mut parser),
            Some("diff") => Topic::Diff,
            Some("help") => return Ok(Command::Help(Topic::All)),
            _ => {
                let commands = "run, study, compare, judge, failover, theory, predict, evaluate, advise, years, merge, serve, list, \
                                check, link, figure";
                let said = format!("There is no command '{}'; take {commands} or diff.", command.display());
                return Err(Failure::Usage(said));
            }
        },
        Some(other) => return Err(usage(other.unexpected())),
    };
    let mut values = Vec::new();
    let mut options = RunOptions {
        scenario: String::new(),
        seed: None,
        until_us: None,
        overrides: Overrides::default(),
        trace: None,
        json: false,
    };
    let mut runs = RUNS;
    let (mut mttf_us, mut mttr_us) = (MTTF_US, MTTR_US);
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(topic)),
            Value(value) => values.push(value),
            Long("runs") if topic == Topic::Study => runs = run_count(&text(&mut parser, "--runs")?)?,
            Long("seed") if matches!(topic, Topic::Run | Topic::Study) => {
                options.seed = Some(seed(&text(&mut parser, "--seed")?)?);
            }
            Long("until") if matches!(topic, Topic::Run | Topic::Study) => {
                options.until_us =
                    Some(duration_us("--until", &text(&mut parser, "--until")?, SHORTEST, LONGEST_HOURS)?);
            }
            Long("mttf") if topic == Topic::Predict => mttf_us = mean_us("--mttf", &mut parser, SHORTEST)?,
            Long("mttr") if topic == Topic::Predict => mttr_us = mean_us("--mttr", &mut parser, SHORTEST)?,
            Long("timings") if topic.takes_scenarios() => options.overrides.read_timings(&mut parser)?,
            Long("set") if topic.takes_scenarios() => options.overrides.read_set(&mut parser)?,
            Long("trace") if topic == Topic::Run => options.trace = Some(parser.value().map_err(usage)?.into()),
            Long("json") if matches!(topic, Topic::Run | Topic::Study | Topic::Predict | Topic::List) => {
                options.json = true;
            }
            other => return Err(usage(other.unexpected())),
        }
    }
    match command(topic, options, runs, values)? {
        Command::Predict(predict) => Ok(Command::Predict(PredictOptions { mttf_us, mttr_us, ..predict })),
        command => Ok(command),
    }
}

fn command(topic: Topic, options: RunOptions, runs: u64, values: Vec<OsString>) -> Result<Command, Failure> {
    let (names, wanted): (&str, RangeInclusive<usize>) = match topic {
        Topic::Run | Topic::Study | Topic::Predict => ("one SCENARIO: a file, a name of 'halab list', or -", 1..=1),
        Topic::Theory => ("one FILE, or none for standard input", 0..=1),
        Topic::Diff => ("two traces, A and B", 2..=2),
        _ => ("no argument", 0..=0),
    };
    if !wanted.contains(&values.len()) {
        return Err(Failure::Usage(format!("This command takes {names}; {} given.", values.len())));
    }
    let mut values = values.into_iter();
    // Only theory may lack what it reads.
    let mut next = || values.next().unwrap_or_else(|| "-".into());
    let mut name = || -> Result<String, Failure> {
        next().into_string().map_err(|name| Failure::Usage(format!("{} is no name that can be read.", name.display())))
    };
    Ok(match topic {
        Topic::List => Command::List { json: options.json },
        Topic::Run => Command::Run(RunOptions { scenario: name()?, ..options }),
        Topic::Study => {
            let RunOptions { seed, until_us, overrides, json, .. } = options;
            Command::Study(StudyOptions { scenario: name()?, runs, seed, until_us, overrides, json })
        }
        Topic::Predict => {
            let RunOptions { overrides, json, .. } = options;
            Command::Predict(PredictOptions { scenario: name()?, mttf_us: MTTF_US, mttr_us: MTTR_US, overrides, json })
        }
        Topic::Theory => Command::Theory { file: name()? },
        Topic::Diff => Command::Diff { a: next().into(), b: next().into() },
        // The others have read their own arguments.
        _ => Command::Help(topic),
    })
}

#[expect(clippy::needless_pass_by_value, reason = "so that it goes into map_err")]
pub(super) fn usage(error: lexopt::Error) -> Failure {
    let mut said = error.to_string();
    if let Some(first) = said.get(..1) {
        said = first.to_uppercase() + &said[1..];
    }
    Failure::Usage(said + ".")
}

pub(super) fn text(parser: &mut lexopt::Parser, option: &str) -> Result<String, Failure> {
    let value = parser.value().map_err(usage)?;
    value.into_string().map_err(|value| Failure::Usage(format!("{option}: {} cannot be read.", value.display())))
}

/// The value of `--mttf` or `--mttr`.
pub(super) fn mean_us(option: &str, parser: &mut lexopt::Parser, shortest: (&str, u64)) -> Result<u64, Failure> {
    duration_us(option, &text(parser, option)?, shortest, LONGEST_MEAN_HOURS)
}

pub(super) fn seed(text: &str) -> Result<u64, Failure> {
    count("--seed", text, 0..=GREATEST_SEED, "")
}

pub(super) fn run_count(text: &str) -> Result<u64, Failure> {
    count("--runs", text, 1..=ha_lab_study::limits::RUNS, "")
}

/// A whole number in a range; `such` ends what is said of one that is none.
pub(super) fn count(option: &str, text: &str, range: RangeInclusive<u64>, such: &str) -> Result<u64, Failure> {
    let right = format!("a whole number from {} to {}{such}", range.start(), range.end());
    let whole = |number: Decimal| u64::try_from(number.whole()?).ok().filter(|number| range.contains(number));
    number(option, text, Wanted::Count, &right, whole)
}

/// A number as people write it, in the same ways as in the fields of the page. What can mean two things is asked.
pub(super) fn number<T>(
    option: &str,
    text: &str,
    wanted: Wanted,
    right: &str,
    take: impl FnOnce(Decimal) -> Option<T>,
) -> Result<T, Failure> {
    let wrong = || Failure::Usage(format!("{option}: found '{text}'; expected {right}."));
    match typed::read(text, wanted) {
        Ok(number) => take(number).ok_or_else(wrong),
        Err(why @ Unread::Ambiguous { .. }) => {
            Err(Failure::Usage(format!("{option}: {}", i18n::numbers::not_read(Lang::En, &why))))
        }
        Err(_) => Err(wrong()),
    }
}

/// Longest simulated time, in hours.
pub(super) const LONGEST_HOURS: u64 = 1_000;
/// Longest mean time between failures, and of a repair, in hours: a thousand years.
const LONGEST_MEAN_HOURS: u64 = 10_000_000;
/// Shortest time.
pub(super) const SHORTEST: (&str, u64) = ("1ms", 1_000);

/// Reads `500ms`, `30s`, `10 min`, `1.5h` and the like, between the shortest and the longest.
pub(super) fn duration_us(option: &str, text: &str, shortest: (&str, u64), hours: u64) -> Result<u64, Failure> {
    let longest = hours * 3_600_000_000_u64;
    let right = format!("a time from {} to {hours}h, such as 500ms, 30s, 10m or 2h", shortest.0);
    let us = |time: Decimal| u64::try_from(time.before_the_point()?).ok();
    number(option, text, Wanted::Duration, &right, |time| us(time).filter(|us| (shortest.1..=longest).contains(us)))
}

/// A moment of a run, from its very start.
pub(super) fn moment_us(parser: &mut lexopt::Parser) -> Result<u64, Failure> {
    duration_us("--at", &text(parser, "--at")?, ("0s", 0), LONGEST_HOURS)
}

/// One of a few words.
pub(super) fn word<T: Copy>(option: &str, parser: &mut lexopt::Parser, words: &[(&str, T)]) -> Result<T, Failure> {
    let said = text(parser, option)?;
    let found = words.iter().find(|(word, _)| word.eq_ignore_ascii_case(&said)).map(|(_, meant)| *meant);
    let names: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
    found.ok_or_else(|| Failure::Usage(format!("{option}: found '{said}'; expected {}.", names.join(" or "))))
}

/// The only argument beside the options.
pub(super) fn only(values: &mut [String]) -> Result<String, Failure> {
    if let [one] = values {
        return Ok(std::mem::take(one));
    }
    let names = "one SCENARIO: a file, a name of 'halab list', a link, or -";
    Err(Failure::Usage(format!("This command takes {names}; {} given.", values.len())))
}
