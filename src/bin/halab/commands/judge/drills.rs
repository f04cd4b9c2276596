//! Grades the hand-ins of on-call drills, by replaying each student's actions.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_drill::{Score, Ticket, text};
use ha_lab_engine::lesson::Student;
use serde_json::json;

use super::solution::{self, Solution};
use super::{Args, spreadsheet, students};
use crate::commands::drill::ticket;
use crate::error::Error;
use crate::language::{items, lang, localized, pick, tr};
use crate::output::write_json;

/// The verdicts, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Graded,
    /// It doesn't replay to the runs that the student saw, so it gets no score.
    Flagged,
    OtherTask,
    Unreadable,
}

impl Verdict {
    /// Returns its name in English, which JSON uses too, and in Chinese.
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Graded => ("graded", "已评分"),
            Self::Flagged => ("flagged", "需人工核查"),
            Self::OtherTask => ("other task", "题目不符"),
            Self::Unreadable => ("unreadable", "无法读取"),
        }
    }
}

struct Replayed {
    score: Score,
    kind: String,
    failed_requests: u64,
    lost_writes: u64,
}

struct Grade<'a> {
    solution: &'a Solution,
    ticket: Option<&'a Ticket>,
    result: Result<Replayed, (Verdict, String)>,
}

impl<'a> Grade<'a> {
    /// Grades a solution. `set` has the kind that the teacher has set, and the assignment if `is_assigned`.
    fn new(solution: &'a Solution, student: &Student, set: &Ticket, is_assigned: bool) -> Self {
        let hand_in = solution.work.as_ref().ok().and_then(|work| work.drill.as_deref());
        let other_task = |reason: String| Err((Verdict::OtherTask, reason));
        let assigned = set.for_student(student);
        // Editors and the page may differ in line ends and in the last newline.
        let lines = |ticket: &Ticket| ticket.kind.as_ref().map(|kind| kind.trim().replace('\r', ""));
        let result = match (&solution.work, hand_in.map(|hand_in| (hand_in, &hand_in.attempt.ticket))) {
            (Err(failure), _) => Err((Verdict::Unreadable, failure.reason.clone())),
            (_, None) => other_task(tr!("This is not the hand-in of a drill.", "这不是演练的作业。")),
            (_, Some((_, ticket))) if lines(ticket) != lines(set) => other_task(tr!(
                "The drill is from another kind's file; see --kind.",
                "这次演练来自另一个类型文件，参见 --kind。"
            )),
            (_, Some((_, ticket)))
                if is_assigned && (ticket.number, ticket.level) != (assigned.number, assigned.level) =>
            {
                let title = text::title(lang(), &assigned);
                other_task(tr!("This student number was assigned: {title}.", "该学号对应的是：{title}。"))
            }
            (_, Some((hand_in, _))) => match hand_in.replay() {
                Ok(debrief) => Ok(Replayed {
                    score: debrief.score(),
                    failed_requests: debrief.player.failed_requests,
                    lost_writes: debrief.player.lost_writes,
                    kind: debrief.drill.cause.id,
                }),
                Err(error) => Err((Verdict::Flagged, localized(&error.message))),
            },
        };
        Self { solution, ticket: hand_in.map(|hand_in| &hand_in.attempt.ticket), result }
    }

    fn verdict(&self) -> Verdict {
        self.result.as_ref().map_or_else(|(verdict, _)| *verdict, |_| Verdict::Graded)
    }

    fn total(&self) -> Option<u32> {
        self.result.as_ref().ok().map(|replayed| replayed.score.total())
    }

    fn reason(&self) -> &str {
        self.result.as_ref().err().map_or("", |(_, reason)| reason)
    }
}

/// A student, with their grades from the best to the worst.
type Row<'a> = (Student, Vec<Grade<'a>>);

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let set = ticket(args.assignment.unwrap_or(0), args.level.unwrap_or(1), args.kind.as_deref())?;
    let collection = solution::read_all(args)?;
    let grade_row = |row: students::Row| {
        let student = row.who.student;
        let grade =
            |index: &usize| Grade::new(&collection.solutions[*index], &student, &set, args.assignment.is_some());
        let mut grades: Vec<Grade> = row.solutions.iter().map(grade).collect();
        grades.sort_by_key(|grade| (grade.verdict(), std::cmp::Reverse(grade.total())));
        (student, grades)
    };
    let rows: Vec<Row> = students::group(&collection.solutions).into_iter().map(grade_row).collect();
    if rows.is_empty() {
        eprintln!("halab: {}", tr!("found no solutions", "没有找到任何方案"));
    }
    if let Some(path) = &args.output {
        let written = std::fs::File::create(path).and_then(|mut file| spreadsheet::write(&mut file, &table(&rows)));
        written.map_err(|error| Error::File(path.display().to_string(), error))?;
        writeln!(out, "{}", tr!("{}: {} students", "{}：共 {} 人", path.display(), rows.len()))?;
    } else if args.csv {
        spreadsheet::write(out, &table(&rows))?;
    } else if args.json {
        let all = rows.iter().flat_map(|(student, grades)| grades.iter().map(move |grade| to_json(student, grade)));
        write_json(out, &json!({ "solutions": all.collect::<Vec<_>>() }))?;
    } else {
        for grade in rows.iter().flat_map(|(_, grades)| grades) {
            let (en, zh) = grade.verdict().names();
            let failure = || text::labelled(lang(), pick(en, zh), grade.reason());
            let result =
                grade.total().map_or_else(failure, |total| tr!("{total} of 100 points", "{total} 分（满分 100）"));
            writeln!(out, "{}", text::labelled(lang(), &grade.solution.name, &result))?;
        }
    }
    Ok(ExitCode::from(u8::from(rows.iter().any(|(_, grades)| grades[0].verdict() != Verdict::Graded))))
}

fn to_json(student: &Student, grade: &Grade) -> serde_json::Value {
    let replayed = grade.result.as_ref().ok();
    json!({
        "name": grade.solution.name,
        "student": student,
        "number": grade.ticket.map(|ticket| ticket.number),
        "level": grade.ticket.map(|ticket| ticket.level),
        "verdict": grade.verdict().names().0,
        "reason": grade.reason(),
        "score": grade.total(),
        "kind": replayed.map(|it| &it.kind),
        "failed_requests": replayed.map(|it| it.failed_requests),
        "lost_writes": replayed.map(|it| it.lost_writes),
    })
}

fn table(rows: &[Row]) -> Vec<[String; 16]> {
    let header = pick(
        "Student number,Name,Drill,Level,Verdict,Score,Response,Cause,Place,Prevention,Hints,\
         Kind,Failed requests,Lost writes,Reason,Files",
        "学号,姓名,演练编号,难度,结果,得分,处置,原因,位置,预防,提示扣分,类型,失败请求,丢失写入,说明,文件",
    );
    let cells = |(student, grades): &Row| {
        let (best, (en, zh)) = (&grades[0], grades[0].verdict().names());
        let mut cells = vec![student.number.clone(), student.name.clone()];
        cells.extend(best.ticket.map(|it| [it.number.to_string(), it.level.to_string()]).unwrap_or_default());
        cells.push(pick(en, zh).to_owned());
        if let Ok(Replayed { score, kind, failed_requests, lost_writes }) = &best.result {
            let points = [score.total(), score.response, score.cause, score.place, score.prevention, score.hints];
            cells.extend(points.map(|points| points.to_string()));
            cells.extend([kind.clone(), failed_requests.to_string(), lost_writes.to_string()]);
        }
        cells.resize(14, String::new());
        cells.extend([best.reason().to_owned(), items(grades.iter().map(|grade| grade.solution.name.clone()))]);
        cells
    };
    let all = std::iter::once(header.split(',').map(str::to_owned).collect()).chain(rows.iter().map(cells));
    all.map(|cells: Vec<String>| cells.try_into().expect("a row has 16 cells")).collect()
}
