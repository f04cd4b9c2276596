//! `halab judge`: tests solutions to a challenge with many seeds.

use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::scenario::Scenario;
use ha_lab_study::judge::{GradedRun, RUNS, Submission};
use ha_lab_text::Lang;
use ha_lab_text::challenge::unfit;
use ha_lab_text::lesson::{claimed, found};
use serde_json::{Value as Json, json};

use crate::document::{Content, Loaded, load, open};
use crate::error::Error;
use crate::output::write_json;
use crate::overrides::Overrides;
use crate::preset_report::PresetReport;
use crate::{progress, values};

const EN: Lang = Lang::En;
/// The course's challenges, embedded so that the command works without a checkout.
const COURSE: [&str; 2] = [
    include_str!("../../../../assets/course/8-challenges.en.md"),
    include_str!("../../../../assets/course/8-challenges.zh.md"),
];

const AFTER_HELP: &str = "\
Only the settings that the challenge leaves open are taken from a solution. The clients, faults and network are always the \
challenge's. --timings and --set change each solution before that.

Exit status: 0 if every solution meets the goal, 1 if one does not or cannot be judged.";

/// Test solutions to a course challenge with many seeds, or list the challenges
///
/// Reports whether each solution meets the goal in every run. If it doesn't, prints by how much the worst run misses the goal, and a
/// link to that run. Without arguments, lists the challenges.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// The challenge's number in the list
    #[arg(value_parser = parse_challenge, requires = "solutions")]
    challenge: Option<usize>,
    /// A scenario file, a folder of them, a built-in scenario, or a link
    #[arg(value_name = "SOLUTION")]
    solutions: Vec<String>,
    /// Use the challenges of this lesson instead of the course's
    #[arg(long, value_name = "FILE")]
    lesson: Option<String>,
    /// Number of runs for each solution, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = RUNS)]
    runs: u64,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

fn parse_challenge(text: &str) -> Result<usize, &'static str> {
    text.parse().map_err(|_| "expected the number of a challenge; 'halab judge' lists them")
}

/// Returns the steps of the lesson, or of the course, that contain a challenge.
fn challenges(lesson: Option<&str>) -> Result<Vec<Step>, Error> {
    let Lesson { steps, .. } = match lesson {
        None => Lesson::from_prose(COURSE[0], COURSE[1]).expect("the built-in course is valid"),
        Some(name) => match open(name, &Overrides::default())?.content {
            Content::Lesson(lesson) => lesson,
            _ => return Err(Error::Usage(format!("{name} is not a lesson."))),
        },
    };
    Ok(steps.into_iter().filter(|step| step.challenge.is_some()).collect())
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let challenges = challenges(args.lesson.as_deref())?;
    let Some(number) = args.challenge else { return list(&challenges, args.json, out) };
    let Some(step) = number.checked_sub(1).and_then(|index| challenges.get(index)) else {
        let count = challenges.len();
        return Err(Error::Usage(format!("There is no challenge {number}; they are numbered from 1 to {count}.")));
    };
    let (solutions, mut reports) = (expand_folders(&args.solutions)?, Vec::new());
    for solution in &solutions {
        let (scenario, preset_report) = match load(solution, &args.overrides) {
            Ok(Loaded { scenario, preset_report, .. }) => (Ok(scenario), preset_report),
            Err(error) => (Err(error), PresetReport::default()),
        };
        let Some(mut report) = judge_solution(solution, scenario, step, args, out)? else { break };
        preset_report.add_to(&mut report);
        if !args.json {
            preset_report.print_for(solution, out)?;
        }
        reports.push(report);
    }
    let is_solved = |report: &Json| report["solved"] == true;
    let code = if reports.len() < solutions.len() {
        progress::finish(reports.len() as u64, solutions.len() as u64, |number| format!("{number} solutions"))
    } else {
        ExitCode::from(u8::from(!reports.iter().all(is_solved)))
    };
    if args.json {
        write_json(out, &json!({ "challenge": number, "solutions": reports }))?;
    }
    Ok(code)
}

/// Replaces each folder with the files in it, sorted by name.
fn expand_folders(solutions: &[String]) -> Result<Vec<String>, Error> {
    let mut paths = Vec::new();
    for name in solutions {
        if !Path::new(name).is_dir() {
            paths.push(name.clone());
            continue;
        }
        let mut contents: Vec<String> = std::fs::read_dir(name)?
            .map(|entry| entry.map(|entry| entry.path()))
            .filter(|path| path.as_ref().is_ok_and(|path| path.is_file()))
            .map(|path| path.map(|path| path.to_string_lossy().into_owned()))
            .collect::<io::Result<_>>()?;
        contents.sort_unstable();
        paths.append(&mut contents);
    }
    Ok(paths)
}

/// Judges one solution and returns its report, or `None` after Ctrl-C. A solution that failed to load is reported as not judged, so
/// that one bad file doesn't stop the rest of a class.
fn judge_solution(
    name: &str,
    solution: Result<Scenario, Error>,
    step: &Step,
    args: &Args,
    out: &mut impl Write,
) -> Result<Option<Json>, Error> {
    let submission = solution
        .map_err(|error| error.to_string())
        .and_then(|solution| Submission::new(step, &solution).map_err(|reason| unfit(EN, &reason)));
    let submission = match submission {
        Ok(submission) => submission,
        Err(reason) => {
            if !args.json {
                writeln!(out, "{name}: not judged. {reason}")?;
            }
            return Ok(Some(json!({ "solution": name, "solved": false, "why": reason })));
        }
    };
    let cores = progress::cores();
    let label = format!("{} runs of {name}", args.runs);
    let runs = progress::track(&label, |progress| submission.worlds_watched(args.runs, cores, progress));
    if (runs.len() as u64) < args.runs {
        return Ok(None);
    }
    let failed: Vec<GradedRun> = runs.into_iter().filter(|run| !run.holds()).collect();
    let Some(worst) = failed.iter().max_by_key(|run| (run.miss(), std::cmp::Reverse(run.world))) else {
        if !args.json {
            writeln!(out, "{name}: solved, in all {} runs", args.runs)?;
        }
        return Ok(Some(json!({ "solution": name, "solved": true, "worlds": args.runs, "failed": 0 })));
    };
    let link = submission.moment(worst.world).to_link();
    let missed = worst.verdicts.iter().filter(|verdict| !verdict.holds);
    let missed: Vec<String> =
        missed.map(|verdict| format!("{}; found: {}", claimed(EN, &verdict.fact), found(EN, verdict))).collect();
    if !args.json {
        writeln!(out, "{name}: not solved, it fails in {} of {} runs. In the worst:", failed.len(), args.runs)?;
        for missed in &missed {
            writeln!(out, "  {missed}")?;
        }
        writeln!(out, "  #m={link}")?;
    }
    let failed = failed.len();
    Ok(Some(json!({
        "solution": name, "solved": false, "worlds": args.runs, "failed": failed, "missed": missed, "worst": link,
    })))
}

fn list(challenges: &[Step], is_json: bool, out: &mut impl Write) -> Result<ExitCode, Error> {
    let mut entries = Vec::new();
    for (step, number) in challenges.iter().zip(1..) {
        let Some(challenge) = &step.challenge else { continue };
        let name = step.text.en.lines().next().unwrap_or_default().trim_start_matches('#').trim();
        let mut goal: Vec<String> = challenge.goal.facts.iter().map(|fact| claimed(EN, fact)).collect();
        goal.extend(challenge.machines.map(|machines| format!("Machines: at most {machines}")));
        if is_json {
            entries.push(json!({ "challenge": number, "name": name, "goal": goal, "free": challenge.free }));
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
        write_json(out, &entries)?;
    }
    Ok(ExitCode::SUCCESS)
}
