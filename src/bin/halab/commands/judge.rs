//! `halab judge`: tests solutions to a challenge with many seeds, and grades a class.

mod class_list;
mod drills;
mod files;
mod grade;
mod links;
mod name_encoding;
mod names;
mod report;
mod solution;
mod spreadsheet;
mod students;
mod table;

use std::io::Write;
use std::path::PathBuf;
use std::process::ExitCode;

use ha_lab_engine::lesson::{Lesson, Student};
use ha_lab_study::judge::RUNS;
use serde_json::json;

use self::grade::{Grade, Grader, lesson_advice};
use self::table::{Graded, Table};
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

Only the settings that the challenge leaves open are taken from a solution. The clients, faults and network are always the \
challenge's, in the variant that the student number selects. --timings and --set change each solution before that.

The score is the percentage of the runs that meet the goal. It is 0 for an unchanged system, and for work on another task. If a \
student has several solutions, the best counts. See docs/homework.md, and docs/drills.md for the score of a drill.

Exit status: 0 if every solution meets the goal (with --csv, if every student has solved the challenge), and 1 otherwise.";

/// Test solutions to a challenge with many seeds, grade a class, or list the challenges
///
/// Reports whether each solution meets the goal in every run. If it doesn't, prints by how much the worst run misses the goal, and a
/// link to that run. Without arguments, lists the challenges.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// The challenge's number in the list, or 'drill' for on-call drills
    #[arg(value_parser = parse_challenge, requires = "solutions")]
    challenge: Option<Task>,
    /// A hand-in, a scenario, a link, a file with links in it, or a folder or zip archive of those
    #[arg(value_name = "SOLUTION")]
    solutions: Vec<String>,
    /// Use the challenges of this lesson, a file or a link, instead of the course's
    #[arg(long, value_name = "FILE")]
    lesson: Option<String>,
    /// For drills: accept only each student's own drill of the assignment with this number
    #[arg(long, value_name = "NUMBER", requires = "level")]
    assignment: Option<u32>,
    /// For drills: the assignment's level
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=3), requires = "assignment")]
    level: Option<u8>,
    /// For drills: the file of your own kind of cause, if you have set one
    #[arg(long, value_name = "FILE")]
    kind: Option<String>,
    /// Number of runs for each solution, from 1 to 1000000
    #[arg(long, value_name = "N", value_parser = values::runs, default_value_t = RUNS)]
    runs: u64,
    /// Print the results as JSON
    #[arg(long)]
    json: bool,
    /// Print a table for a spreadsheet, with one row for each student
    #[arg(long, conflicts_with = "json", requires = "challenge")]
    csv: bool,
    /// Write the table of --csv to a file. Use this in PowerShell, whose > changes the encoding
    #[arg(short, long, value_name = "FILE", conflicts_with = "json", requires = "challenge")]
    output: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
}

impl Args {
    fn is_table(&self) -> bool {
        self.csv || self.output.is_some()
    }
}

/// What the solutions were made for.
#[derive(Clone, Copy)]
enum Task {
    Challenge(usize),
    Drill,
}

fn parse_challenge(text: &str) -> Result<Task, &'static str> {
    if text.eq_ignore_ascii_case("drill") {
        return Ok(Task::Drill);
    }
    text.parse().map(Task::Challenge).map_err(|_| "expected the number of a challenge; 'halab judge' lists them")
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
    match args.challenge {
        Some(Task::Drill) => drills::execute(args, out),
        _ if args.assignment.is_some() || args.kind.is_some() => Err(Error::Usage(tr!(
            "--assignment, --level and --kind are for 'halab judge drill'.",
            "--assignment、--level 和 --kind 只能用于 halab judge drill。"
        ))),
        Some(Task::Challenge(number)) => judge_challenge(number, args, out),
        None => report::list(&lesson(args.lesson.as_deref())?, args.json, out),
    }
}

fn judge_challenge(number: usize, args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let lesson = lesson(args.lesson.as_deref())?;
    let course = args.lesson.is_none().then_some(COURSE_NAME);
    let Some((step, task)) = lesson.challenges(course).find(|(_, task)| task.challenge == number) else {
        let count = lesson.challenges(None).count();
        let advice = course.map(|_| format!("{}{}", pick(" ", ""), lesson_advice())).unwrap_or_default();
        return Err(Error::Usage(tr!(
            "There is no challenge {number}; they are numbered from 1 to {count}.{advice}",
            "没有第 {number} 题，题号是 1 到 {count}。{advice}"
        )));
    };
    let collection = solution::read_all(args)?;
    let (solutions, ignored) = (&collection.solutions, collection.ignored);
    if solutions.is_empty() {
        eprintln!("halab: {}", tr!("found no solutions", "没有找到任何方案"));
    }
    let rows = students::group(solutions);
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
        write_json(
            out,
            &json!({ "challenge": number, "solutions": reports, "class_lists": lists, "ignored": ignored }),
        )?;
    } else if !args.is_table() {
        for name in lists {
            writeln!(out, "{}", tr!("{name}: {}", "{name}：{}", report::class_list_reason()))?;
        }
    }
    let grades: Vec<_> = graded.iter().flat_map(|graded| &graded.grade).collect();
    if course.is_some() && !grades.is_empty() && grades.iter().all(|grade| grade.other_task.is_some()) {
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
        return write_table(&Table::new(&rows, &graded, &collection), args, out);
    }
    if ignored > 0 && !args.json {
        eprintln!(
            "halab: {}",
            tr!("system files and repeated folders ignored: {ignored}", "忽略了 {ignored} 个系统文件或重复的文件夹")
        );
    }
    let is_only_lists = graded.is_empty() && !collection.class_lists.is_empty();
    let is_solved = |graded: &Graded| graded.grade.as_ref().is_ok_and(Grade::meets_goal);
    Ok(ExitCode::from(u8::from(is_only_lists || !graded.iter().all(is_solved))))
}

fn write_table(table: &Table, args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    if let Some(path) = &args.output {
        let written = std::fs::File::create(path).and_then(|mut file| spreadsheet::write(&mut file, &table.rows()));
        written.map_err(|error| Error::File(path.display().to_string(), error))?;
        writeln!(out, "{}: {}", path.display(), table.summary())?;
    } else {
        spreadsheet::write(out, &table.rows())?;
    }
    Ok(ExitCode::from(u8::from(!table.is_all_solved())))
}
