//! `halab judge`: tests solutions to a challenge with many seeds, and grades a class.

mod class_list;
mod code;
mod drills;
mod enrollment;
mod files;
mod grade;
mod gradebook;
mod links;
mod mark;
mod name_encoding;
mod names;
mod report;
mod roster;
mod search;
mod solution;
mod spreadsheet;
mod students;
mod table;
mod tasks;

use std::io::Write;
use std::path::PathBuf;
use std::process::ExitCode;

use ha_lab_engine::lesson::{Lesson, Student, TaskName};
use ha_lab_study::judge::RUNS;
use serde_json::json;

use self::enrollment::Enrollment;
use self::grade::{Grade, Grader, lesson_advice};
use self::roster::Entry;
use self::table::{Graded, Table};
use self::tasks::{GradedTask, GradedTasks};
use crate::document::{Content, open};
use crate::error::Error;
use crate::language::{pick, tr};
use crate::output::write_json;
use crate::overrides::Overrides;
use crate::{progress, values};

/// The course's challenges, embedded so that the command works without a checkout.
const COURSE: [&str; 2] = [
    include_str!("../../../../assets/course/8-challenges.en.md"),
    include_str!("../../../../assets/course/8-challenges.zh.md"),
];

/// The name by which hand-ins refer to [`COURSE`].
const COURSE_NAME: &str = "8-challenges";

const AFTER_HELP: &str = "\
Examples:
  halab judge 5 hand-ins.zip -o grades.csv
  halab judge 1 hand-ins/ --lesson lesson.json --csv --lang zh
  halab judge drill hand-ins.zip --assignment 4821 --level 2 -o grades.csv
  halab judge code failover.rhai --search
  halab judge 3,5,9-11,drill:4821:2 hand-ins/ --roster class.xlsx -o grades.xlsx

Only the settings that the challenge leaves open are taken from a solution. The clients, faults and network are always the \
challenge's, in the variant that the student number selects. --timings and --set change each solution before that.

The score is the percentage of the runs that meet the goal. It is 0 for an unchanged system, and for work on another task. If a \
student has several solutions, the best counts. See docs/guide/teach.md, and docs/scripts.md for programs.

Exit status: 0 if every solution meets the goal (with --csv, if every student has solved the challenge) \
and nobody on the roster is missing, and 1 otherwise.";

/// Test solutions to a challenge with many seeds, grade a class, or list the challenges
///
/// Reports whether each solution meets the goal in every run. If it doesn't, prints by how much the worst run misses the goal, and a
/// link to that run. Without arguments, lists the challenges.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// What to grade: a challenge's number from the list that 'halab judge' prints, 'drill' for on-call drills, or
    /// 'code' for failover programs. To grade several tasks, separate them with commas: 3,5,9-11,drill:ASSIGNMENT:LEVEL
    #[arg(value_parser = tasks::parse, requires = "solutions")]
    challenge: Option<GradedTasks>,
    /// The solutions to grade: files that students handed in, scenarios, links, files that contain links, or a folder
    /// or zip archive of these
    #[arg(value_name = "SOLUTION")]
    solutions: Vec<String>,
    /// Take the challenges from this lesson (a file or a link) instead of the built-in course
    #[arg(long, value_name = "FILE")]
    lesson: Option<String>,
    /// The class roster, in CSV or xlsx. Every student on it gets a row, and the report says who hasn't handed anything in
    #[arg(long, value_name = "FILE", requires = "challenge")]
    roster: Option<String>,
    /// For drills: the assignment's number. A hand-in is then accepted only if it is the drill that this assignment
    /// gave that student
    #[arg(long, value_name = "NUMBER", requires = "level")]
    assignment: Option<u32>,
    /// For drills: the assignment's level of difficulty, from 1 to 3
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=3), requires = "assignment")]
    level: Option<u8>,
    /// For drills: the YAML file that defines your own outage cause, if the assignment used one
    #[arg(long, value_name = "FILE")]
    kind: Option<String>,
    /// For drills: accept only drills from this version of the drill generator. The version is the parameter v in the
    /// assignment's link
    #[arg(long, value_name = "VERSION", value_parser = super::drill::generators())]
    generator: Option<u32>,
    /// For drills: pass this if the assignment gave all students the same cause. Its link then contains same=1
    #[arg(long)]
    same_cause: bool,
    /// Number of runs for each solution, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = RUNS)]
    runs: u64,
    /// For failover programs: also try this many runs with faults (1000 by default) to find one that breaks the
    /// program. The search doesn't affect the score
    #[arg(long, value_name = "RUNS", num_args = 0..=1, default_missing_value = "", value_parser = search_runs)]
    search: Option<u64>,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
    /// Print a table for a spreadsheet, with one row for each student
    #[arg(long, conflicts_with = "json", requires = "challenge")]
    csv: bool,
    /// Write the table of --csv to a file: a workbook if its name ends in .xlsx, and otherwise CSV
    #[arg(short, long, value_name = "FILE", conflicts_with = "json", requires = "challenge")]
    output: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
}

fn search_runs(text: &str) -> Result<u64, String> {
    if text.is_empty() {
        return Ok(ha_lab_levels::search::RUNS);
    }
    values::runs(text)
        .map_err(|error| tr!("{error}. Put --search after the files.", "{error}。请把 --search 写在文件之后。"))
}

impl Args {
    fn is_table(&self) -> bool {
        self.csv || self.output.is_some()
    }

    /// Prints a line for the teacher, on standard error if the output is for a program.
    fn print_note(&self, note: &str, out: &mut impl Write) -> std::io::Result<()> {
        if self.json || self.csv && self.output.is_none() {
            eprintln!("{note}");
            return Ok(());
        }
        writeln!(out, "{note}")
    }
}

/// Returns the lesson at a location, or else the course's challenges.
fn lesson(location: Option<&str>) -> Result<Lesson, Error> {
    let Some(location) = location else {
        return Ok(Lesson::from_prose(COURSE[0], COURSE[1]).expect("the built-in course is valid"));
    };
    let document = open(location, &Overrides::default())?;
    match document.content {
        Content::Lesson(lesson) => Ok(lesson),
        _ => Err(Error::Usage(tr!("{} is not a lesson.", "{} 不是课程文件。", document.name))),
    }
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let tasks = args.challenge.as_ref().map_or(&[][..], |tasks| &tasks.0);
    let has_drill_option = args.kind.is_some() || args.generator.is_some() || args.same_cause;
    let has_drill = tasks.iter().any(|task| matches!(task, GradedTask::Drill(_)));
    if args.assignment.is_some() && !tasks.contains(&GradedTask::Drill(None)) || has_drill_option && !has_drill {
        return Err(Error::Usage(tr!(
            "--assignment, --level, --generator, --same-cause and --kind are for 'halab judge drill'.",
            "--assignment、--level、--generator、--same-cause 和 --kind 只能用于 halab judge drill。"
        )));
    }
    if args.search.is_some() && !tasks.contains(&GradedTask::Code) {
        return Err(Error::Usage(tr!("--search is for 'halab judge code'.", "--search 只能用于 halab judge code。")));
    }
    let output = args.output.as_ref().and_then(|path| path.canonicalize().ok());
    if output.is_some() && output == args.roster.as_ref().and_then(|path| std::fs::canonicalize(path).ok()) {
        return Err(Error::Usage(tr!("-o would overwrite the roster.", "-o 会覆盖名单，请换一个文件名。")));
    }
    if args.output.as_deref().is_some_and(spreadsheet::is_other_format) {
        return Err(Error::Usage(tr!(
            "-o writes xlsx or CSV. End the name with .xlsx or .csv.",
            "-o 只能写 xlsx 或 CSV，请使用 .xlsx 或 .csv 作为扩展名。"
        )));
    }
    let roster = args.roster.as_deref().map(roster::read).transpose()?;
    match *tasks {
        [] => report::list(&lesson(args.lesson.as_deref())?, args.json, out),
        [GradedTask::Challenge(number)] => judge_challenge(number, roster.as_deref(), args, out),
        [GradedTask::Drill(listed)] => {
            drills::execute(&drills::Assignment::new(listed, args)?, roster.as_deref(), args, out)
        }
        [GradedTask::Code] => code::execute(roster.as_deref(), args, out),
        _ => gradebook::execute(tasks, roster.as_deref(), args, out),
    }
}

/// Returns the index of a challenge's step, and the name by which hand-ins refer to it.
fn find_challenge(lesson: &Lesson, number: usize, args: &Args) -> Result<(usize, TaskName), Error> {
    let course = args.lesson.is_none().then_some(COURSE_NAME);
    lesson.challenges(course).find(|(_, task)| task.challenge == number).ok_or_else(|| {
        let count = lesson.challenges(None).count();
        let advice = course.map_or_default(|_| format!("{}{}", pick(" ", ""), lesson_advice()));
        Error::Usage(tr!(
            "There is no challenge {number}; they are numbered from 1 to {count}.{advice}",
            "没有第 {number} 题，题号是 1 到 {count}。{advice}"
        ))
    })
}

fn judge_challenge(
    number: usize,
    roster: Option<&[Entry]>,
    args: &Args,
    out: &mut impl Write,
) -> Result<ExitCode, Error> {
    let lesson = lesson(args.lesson.as_deref())?;
    let (step, task) = find_challenge(&lesson, number, args)?;
    let collection = solution::read_all(args)?;
    let (solutions, ignored) = (&collection.solutions, collection.ignored);
    if solutions.is_empty() {
        eprintln!("halab: {}", tr!("found no hand-ins", "没有找到提交的作业"));
    }
    let rows = students::group(solutions);
    let class = roster.map(|_| Enrollment::new(roster, &[&rows], solutions));
    let (mut grader, mut graded) = (Grader::new(&lesson.steps[step], &task, args.runs), Vec::new());
    for (index, solution) in solutions.iter().enumerate() {
        let row = rows.iter().find(|row| row.solutions.contains(&index));
        let student = row.map_or_else(Student::default, |row| row.who.student.clone());
        let grade = solution.work.as_ref().map(|work| grader.grade(&solution.name, work, &student));
        let Some(grade) = grade.map_or_else(|failure| Some(Err(failure)), |grade| grade.map(Ok)) else { break };
        let result = Graded { solution, grade };
        if !args.is_table() && !args.json {
            report::print(&result, out)?;
        }
        graded.push(result);
    }
    let lists: Vec<_> = collection.class_lists.iter().map(|(name, _)| name).collect();
    if args.json {
        let reports: Vec<_> = graded.iter().map(report::json).collect();
        let report = json!({ "challenge": number, "solutions": reports, "class_lists": lists, "ignored": ignored });
        write_json(out, &with_roster(report, class.as_ref()))?;
    } else if !args.is_table() {
        for name in lists {
            writeln!(out, "{}", tr!("{name}: {}", "{name}：{}", report::class_list_reason()))?;
        }
    }
    let grades: Vec<_> = graded.iter().flat_map(|graded| &graded.grade).collect();
    if args.lesson.is_none() && !grades.is_empty() && grades.iter().all(|grade| grade.other_task.is_some()) {
        let advice = lesson_advice();
        eprintln!(
            "halab: {}",
            tr!(
                "No solution was made for challenge {number} of the course. {advice}",
                "没有一份方案是内置课程第 {number} 题的。{advice}"
            )
        );
    }
    // A table that lacks some students could be taken for a complete one, so none is written.
    if graded.len() < solutions.len() {
        return Ok(progress::finish(graded.len() as u64, solutions.len() as u64, |count| {
            tr!("{count} solutions", "{count} 份方案")
        }));
    }
    if args.is_table() {
        let rows = class.as_ref().map(|class| class.rows(&rows)).unwrap_or(rows);
        let table = Table::new(&rows, &graded, &collection);
        write_table(&table.rows(), &table.summary(), args, out)?;
        return finish(table.is_all_solved(), class.as_ref(), args, out);
    }
    if ignored > 0 && !args.json {
        eprintln!(
            "halab: {}",
            tr!("system files and repeated folders ignored: {ignored}", "忽略了 {ignored} 个系统文件或重复的文件夹")
        );
    }
    let is_only_lists = graded.is_empty() && !collection.class_lists.is_empty();
    let is_solved = |graded: &Graded| graded.grade.as_ref().is_ok_and(Grade::meets_goal);
    finish(!is_only_lists && graded.iter().all(is_solved), class.as_ref(), args, out)
}

fn with_roster(mut report: serde_json::Value, class: Option<&Enrollment>) -> serde_json::Value {
    if let Some(class) = class {
        report["roster"] = class.to_json();
    }
    report
}

/// Says who hasn't handed in the only task, and returns the exit status.
fn finish(is_passed: bool, class: Option<&Enrollment>, args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    if let Some(class) = class {
        args.print_note(&class.summary(), out)?;
    }
    Ok(ExitCode::from(u8::from(!is_passed || class.is_some_and(|class| !class.missing(0).is_empty()))))
}

fn write_table(rows: &[impl AsRef<[String]>], summary: &str, args: &Args, out: &mut impl Write) -> Result<(), Error> {
    let Some(path) = &args.output else { return Ok(spreadsheet::write(out, rows)?) };
    spreadsheet::save(path, rows).map_err(|error| Error::File(path.display().to_string(), error))?;
    Ok(writeln!(out, "{}: {summary}", path.display())?)
}
