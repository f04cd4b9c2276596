//! `halab judge`: solutions of a challenge, each played in many worlds.

use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;
use std::thread;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, RUNS, Submission};
use ha_lab_text::Lang;
use ha_lab_text::challenge::unfit;
use ha_lab_text::lesson::{claimed, found};
use lexopt::prelude::*;
use serde_json::{Value as Json, json};

use super::Failure;
use super::args::{Command, Topic, run_count, text, usage};
use super::opened::{Loaded, Opened, load, open};
use super::overrides::Overrides;
use super::replaced::Replaced;
use super::watch::{ended, watched};

const EN: Lang = Lang::En;
/// The challenges of the course, so that nobody needs its files.
const COURSE: [&str; 2] = [
    include_str!("../../../assets/course/8-challenges.en.md"),
    include_str!("../../../assets/course/8-challenges.zh.md"),
];

/// Options of `halab judge`.
#[derive(Debug, PartialEq)]
pub struct JudgeOptions {
    /// The number of the challenge, from 1; none to list them.
    pub challenge: Option<usize>,
    /// Files, ready scenarios, links, and folders of files.
    pub solutions: Vec<String>,
    /// A lesson with challenges of one's own.
    pub lesson: Option<String>,
    pub overrides: Overrides,
    pub runs: u64,
    pub json: bool,
}

pub const JUDGE_HELP: &str = "\
halab judge [CHALLENGE SOLUTION...] [--lesson FILE] [--runs N] [--timings SYSTEM] [--set FIELD=VALUE]... [--json]

Plays each solution of a challenge in N worlds, and says whether it keeps the goal in all of them; if not, by how much it misses it
in the worst, with the link of that run. Without arguments it lists the challenges.

  CHALLENGE      its number in the list
  SOLUTION       a scenario file, a folder of them, the name of a ready scenario, or a link of the page
  --lesson FILE  the challenges of this lesson instead of those of the course
  --runs N       how many worlds; default 100
  --json         print it as JSON

Only what the challenge leaves open is taken from a solution: users, faults and network are those of the challenge.
--timings and --set change each solution before that.

Exit status: 0 if every solution keeps the goal, 1 if one does not or cannot be judged.
";

/// Reads the arguments of `halab judge`.
pub fn judge_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut options = JudgeOptions {
        challenge: None,
        solutions: Vec::new(),
        lesson: None,
        overrides: Overrides::default(),
        runs: RUNS,
        json: false,
    };
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Judge)),
            Value(number) if options.challenge.is_none() => {
                let number = number.string().map_err(usage)?;
                let wrong =
                    || Failure::Usage(format!("'{number}' is no number of a challenge; 'halab judge' lists them."));
                options.challenge = Some(number.parse().map_err(|_| wrong())?);
            }
            Value(solution) => options.solutions.push(solution.string().map_err(usage)?),
            Long("lesson") => options.lesson = Some(text(parser, "--lesson")?),
            Long("runs") => options.runs = run_count(&text(parser, "--runs")?)?,
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("json") => options.json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    if options.challenge.is_some() && options.solutions.is_empty() {
        return Err(Failure::Usage("There is no SOLUTION to judge: name a file, a folder or a link.".to_owned()));
    }
    Ok(Command::Judge(options))
}

/// The steps that set a challenge.
fn challenges(lesson: Option<&str>) -> Result<Vec<Step>, Failure> {
    let Lesson { steps, .. } = match lesson {
        None => Lesson::from_prose(COURSE[0], COURSE[1]).expect("the course is valid: a test reads it"),
        Some(name) => match open(name, &Overrides::default())?.opened {
            Opened::Lesson(lesson) => lesson,
            _ => return Err(Failure::Usage(format!("{name} is no lesson."))),
        },
    };
    Ok(steps.into_iter().filter(|step| step.challenge.is_some()).collect())
}

pub fn judge(options: &JudgeOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let challenges = challenges(options.lesson.as_deref())?;
    let Some(number) = options.challenge else { return list(&challenges, options.json, out) };
    let Some(step) = number.checked_sub(1).and_then(|at| challenges.get(at)) else {
        let all = challenges.len();
        return Err(Failure::Usage(format!("There is no challenge {number}; they are numbered from 1 to {all}.")));
    };
    let (solutions, mut reports) = (files(&options.solutions)?, Vec::new());
    for solution in &solutions {
        let (scenario, replaced) = match load(solution, &options.overrides) {
            Ok(Loaded { scenario, replaced, .. }) => (Ok(scenario), replaced),
            Err(failure) => (Err(failure), Replaced::default()),
        };
        let Some(mut report) = one(solution, scenario, step, options, out)? else { break };
        replaced.add_to(&mut report);
        if !options.json {
            replaced.print_for(solution, out)?;
        }
        reports.push(report);
    }
    let is_solved = |report: &Json| report["solved"] == true;
    let code = if reports.len() < solutions.len() {
        ended(reports.len() as u64, solutions.len() as u64, |number| format!("{number} solutions"))
    } else {
        ExitCode::from(u8::from(!reports.iter().all(is_solved)))
    };
    if options.json {
        print(&json!({ "challenge": number, "solutions": reports }), out)?;
    }
    out.flush()?;
    Ok(code)
}

/// A folder stands for the files in it, in the order of their names.
fn files(solutions: &[String]) -> Result<Vec<String>, Failure> {
    let mut all = Vec::new();
    for name in solutions {
        if !Path::new(name).is_dir() {
            all.push(name.clone());
            continue;
        }
        let mut inside: Vec<String> = std::fs::read_dir(name)?
            .map(|entry| entry.map(|entry| entry.path()))
            .filter(|path| path.as_ref().is_ok_and(|path| path.is_file()))
            .map(|path| path.map(|path| path.to_string_lossy().into_owned()))
            .collect::<io::Result<_>>()?;
        inside.sort_unstable();
        all.append(&mut inside);
    }
    Ok(all)
}

/// Judges one, also if it cannot be read: a class hands in all kinds of things. None if somebody has stopped it.
fn one(
    name: &str,
    solution: Result<Scenario, Failure>,
    step: &Step,
    options: &JudgeOptions,
    out: &mut impl Write,
) -> Result<Option<Json>, Failure> {
    let trial = solution
        .map_err(|failure| failure.to_string())
        .and_then(|solution| Submission::new(step, &solution).map_err(|why| unfit(EN, &why)));
    let trial = match trial {
        Ok(trial) => trial,
        Err(why) => {
            if !options.json {
                writeln!(out, "{name}: not judged. {why}")?;
            }
            return Ok(Some(json!({ "solution": name, "solved": false, "why": why })));
        }
    };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let what = format!("{} worlds of {name}", options.runs);
    let worlds = watched(&what, |progress| trial.worlds_watched(options.runs, cores, progress));
    if (worlds.len() as u64) < options.runs {
        return Ok(None);
    }
    let failed: Vec<GradedRun> = worlds.into_iter().filter(|world| !world.holds()).collect();
    let Some(worst) = failed.iter().max_by_key(|world| (world.miss(), std::cmp::Reverse(world.world))) else {
        if !options.json {
            writeln!(out, "{name}: solved, in all of {} worlds", options.runs)?;
        }
        return Ok(Some(json!({ "solution": name, "solved": true, "worlds": options.runs, "failed": 0 })));
    };
    let link = trial.moment(worst.world).to_link();
    let missed = worst.verdicts.iter().filter(|verdict| !verdict.holds);
    let missed: Vec<String> =
        missed.map(|verdict| format!("{}; found: {}", claimed(EN, &verdict.fact), found(EN, verdict))).collect();
    if !options.json {
        writeln!(out, "{name}: not solved, it fails in {} of {} worlds. In the worst:", failed.len(), options.runs)?;
        for missed in &missed {
            writeln!(out, "  {missed}")?;
        }
        writeln!(out, "  #m={link}")?;
    }
    let failed = failed.len();
    Ok(Some(json!({
        "solution": name, "solved": false, "worlds": options.runs, "failed": failed, "missed": missed, "worst": link,
    })))
}

fn list(challenges: &[Step], is_json: bool, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let mut all = Vec::new();
    for (step, number) in challenges.iter().zip(1..) {
        let Some(challenge) = &step.challenge else { continue };
        let name = step.text.en.lines().next().unwrap_or_default().trim_start_matches('#').trim();
        let mut goal: Vec<String> = challenge.goal.facts.iter().map(|fact| claimed(EN, fact)).collect();
        goal.extend(challenge.machines.map(|machines| format!("Machines: at most {machines}")));
        if is_json {
            all.push(json!({ "challenge": number, "name": name, "goal": goal, "free": challenge.free }));
        } else {
            writeln!(
                out,
                "{number:2}  {name}\n    {}\n    may change: {}",
                goal.join("; "),
                challenge.free.join(", ")
            )?;
        }
    }
    if is_json {
        print(&Json::Array(all), out)?;
    }
    out.flush()?;
    Ok(ExitCode::SUCCESS)
}

fn print(report: &Json, out: &mut impl Write) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, report)?;
    writeln!(out)
}
