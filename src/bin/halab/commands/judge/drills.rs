//! Grades the hand-ins of on-call drills, by replaying each student's actions.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_drill::{Score, Ticket, text};
use ha_lab_engine::lesson::Student;
use serde_json::json;

use super::enrollment::{Enrollment, not_handed_in};
use super::mark::Mark;
use super::roster::Entry;
use super::solution::{self, Solution};
use super::{Args, finish, students, with_roster, write_table};
use crate::commands::drill::ticket;
use crate::error::Error;
use crate::language::{items, lang, localized, pick, tr};
use crate::output::write_json;

/// The verdicts, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Graded,
    /// It doesn't replay to the runs that the student saw. Any score is that of the replay.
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
    /// Why it is flagged.
    warning: Option<String>,
}

struct Grade<'a> {
    solution: &'a Solution,
    ticket: Option<&'a Ticket>,
    result: Result<Replayed, (Verdict, String)>,
}

/// The drill that the teacher has set.
pub struct Assignment {
    ticket: Ticket,
    /// Whether each student has their own drill. Otherwise, any drill of the ticket's kind counts.
    is_personal: bool,
    has_one_cause: bool,
    /// Whether only the ticket's generator counts.
    has_generator: bool,
}

impl Assignment {
    /// Takes the number and the level from the list of tasks, or else from the options.
    pub fn new(listed: Option<(u32, u8)>, args: &Args) -> Result<Self, Error> {
        let assigned = listed.or(args.assignment.zip(args.level));
        let (number, level) = assigned.unwrap_or((0, 1));
        Ok(Self {
            ticket: ticket(number, level, args.generator, args.kind.as_deref())?,
            is_personal: assigned.is_some(),
            has_one_cause: args.same_cause,
            has_generator: args.generator.is_some(),
        })
    }

    /// Returns why a drill isn't the one that a student had to play.
    fn mismatch(&self, played: &Ticket, student: &Student) -> Option<String> {
        // Editors and the page may differ in line ends and in the last newline.
        let lines = |ticket: &Ticket| ticket.kind.as_ref().map(|kind| kind.trim().replace('\r', ""));
        if lines(played) != lines(&self.ticket) {
            return Some(tr!(
                "The drill is from another kind's file; see --kind.",
                "这次演练来自另一个类型文件，参见 --kind。"
            ));
        }
        let generator = played.generator;
        if self.has_generator && generator != self.ticket.generator {
            return Some(tr!("The drill is from generator {generator}.", "这次演练来自第 {generator} 版生成器。"));
        }
        let set = Ticket { generator, ..self.ticket.clone() };
        let assigned =
            if self.has_one_cause { set.for_student_with_same_cause(student) } else { set.for_student(student) };
        (self.is_personal && (played.number, played.level) != (assigned.number, assigned.level)).then(|| {
            let title = text::title(lang(), &assigned);
            tr!("This student number was assigned: {title}.", "该学号对应的是：{title}。")
        })
    }

    /// Whether a solution was made for this assignment.
    pub fn accepts(&self, solution: &Solution) -> bool {
        let hand_in = solution.work.as_ref().ok().and_then(|work| work.drill.as_deref());
        hand_in.is_some_and(|hand_in| self.mismatch(&hand_in.attempt.ticket, &hand_in.student).is_none())
    }

    pub fn mark(&self, solution: &Solution, student: &Student) -> Mark {
        let grade = Grade::new(solution, student, self);
        let (en, zh) = grade.verdict().names();
        Mark {
            is_passed: grade.verdict() == Verdict::Graded,
            score: grade.total().map(u64::from),
            verdict: pick(en, zh),
            warnings: Some(grade.reason().to_owned()).filter(|reason| !reason.is_empty()).into_iter().collect(),
        }
    }
}

impl<'a> Grade<'a> {
    fn new(solution: &'a Solution, student: &Student, assignment: &Assignment) -> Self {
        let hand_in = solution.work.as_ref().ok().and_then(|work| work.drill.as_deref());
        let other_task = |reason: String| Err((Verdict::OtherTask, reason));
        let result = match (&solution.work, hand_in.map(|it| (it, assignment.mismatch(&it.attempt.ticket, student)))) {
            (Err(failure), _) => Err((Verdict::Unreadable, failure.reason.clone())),
            (_, None) => other_task(tr!("This is not the hand-in of a drill.", "这不是演练的作业。")),
            (_, Some((_, Some(reason)))) => other_task(reason),
            (_, Some((hand_in, _))) => match hand_in.grade() {
                Ok((debrief, warning)) => Ok(Replayed {
                    warning: warning.map(|warning| localized(&warning.message)),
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
        match &self.result {
            Ok(Replayed { warning: None, .. }) => Verdict::Graded,
            Ok(_) => Verdict::Flagged,
            Err((verdict, _)) => *verdict,
        }
    }

    fn total(&self) -> Option<u32> {
        self.result.as_ref().ok().map(|replayed| replayed.score.total())
    }

    fn reason(&self) -> &str {
        match &self.result {
            Ok(replayed) => replayed.warning.as_deref().unwrap_or_default(),
            Err((_, reason)) => reason,
        }
    }
}

/// A student, with their grades from the best to the worst.
type Row<'a> = (&'a students::Row, Vec<Grade<'a>>);

pub fn execute(
    assignment: &Assignment,
    roster: Option<&[Entry]>,
    args: &Args,
    out: &mut impl Write,
) -> Result<ExitCode, Error> {
    let solutions = solution::read_all(args)?.solutions;
    let authors = students::group(&solutions);
    let class = roster.map(|_| Enrollment::new(roster, &[&authors], &solutions));
    let listed = class.as_ref().map(|class| class.rows(&authors));
    let grade = |index: &usize| {
        let author = authors.iter().find(|row| row.solutions.contains(index))?;
        Some(Grade::new(&solutions[*index], &author.who.student, assignment))
    };
    let mut rows: Vec<Row> = Vec::new();
    for row in listed.as_ref().unwrap_or(&authors) {
        let mut grades: Vec<Grade> = row.solutions.iter().filter_map(grade).collect();
        grades.sort_by_key(|grade| (grade.verdict(), std::cmp::Reverse(grade.total())));
        rows.push((row, grades));
    }
    if solutions.is_empty() {
        eprintln!("halab: {}", tr!("found no hand-ins", "没有找到提交的作业"));
    }
    if args.is_table() {
        write_table(&table(&rows), &tr!("{} students", "共 {} 人", rows.len()), args, out)?;
    } else if args.json {
        let all = rows.iter().flat_map(|(row, grades)| grades.iter().map(move |grade| to_json(row.student(), grade)));
        write_json(out, &with_roster(json!({ "solutions": all.collect::<Vec<_>>() }), class.as_ref()))?;
    } else {
        for grade in rows.iter().flat_map(|(_, grades)| grades) {
            let (en, zh) = grade.verdict().names();
            let points = grade.total().map(|total| tr!("{total} of 100 points", "{total} 分（满分 100）"));
            let problem =
                (grade.verdict() != Verdict::Graded).then(|| text::labelled(lang(), pick(en, zh), grade.reason()));
            let result = points.into_iter().chain(problem).collect::<Vec<_>>().join(pick("; ", "；"));
            writeln!(out, "{}", text::labelled(lang(), &grade.solution.name, &result))?;
        }
    }
    let is_graded = rows.iter().filter_map(|(_, grades)| grades.first()).all(|best| best.verdict() == Verdict::Graded);
    finish(is_graded, class.as_ref(), args, out)
}

fn to_json(student: &Student, grade: &Grade) -> serde_json::Value {
    let replayed = grade.result.as_ref().ok();
    json!({
        "name": grade.solution.name,
        "student": student,
        "number": grade.ticket.map(|ticket| ticket.number),
        "generator": grade.ticket.map(|ticket| ticket.generator),
        "level": grade.ticket.map(|ticket| ticket.level),
        "verdict": grade.verdict().names().0,
        "reason": grade.reason(),
        "score": grade.total(),
        "safety_penalty": replayed.map(|it| it.score.safety),
        "kind": replayed.map(|it| &it.kind),
        "failed_requests": replayed.map(|it| it.failed_requests),
        "lost_writes": replayed.map(|it| it.lost_writes),
    })
}

fn table(rows: &[Row]) -> Vec<[String; 17]> {
    let header = pick(
        "Student number,Name,Drill,Level,Verdict,Score,Response,Cause,Place,Prevention,Hints,\
         Kind,Failed requests,Lost writes,Reason,Files,Safety penalty",
        "学号,姓名,演练编号,难度,结果,得分,处置,原因,位置,预防,提示次数,类型,失败请求,丢失写入,说明,文件,安全扣分",
    );
    let cells = |(row, grades): &Row| {
        let mut cells = vec![row.student().number.clone(), row.student().name.clone()];
        let Some(best) = grades.first() else {
            cells.resize(17, String::new());
            not_handed_in().clone_into(&mut cells[4]);
            return cells;
        };
        let (en, zh) = best.verdict().names();
        cells.extend(best.ticket.map_or_default(|it| [it.number.to_string(), it.level.to_string()]));
        cells.push(pick(en, zh).to_owned());
        if let Ok(Replayed { score, kind, failed_requests, lost_writes, .. }) = &best.result {
            let hints = score.hints / Score::FULL.hints;
            let points = [score.total(), score.response, score.cause, score.place, score.prevention, hints];
            cells.extend(points.map(|points| points.to_string()));
            cells.extend([kind.clone(), failed_requests.to_string(), lost_writes.to_string()]);
        }
        cells.resize(14, String::new());
        let reason = [best.reason(), &row.remarks.join(" ")].join(" ");
        cells.extend([reason, items(grades.iter().map(|grade| grade.solution.name.clone()))]);
        cells.push(best.result.as_ref().map_or_default(|it| it.score.safety.to_string()));
        cells
    };
    let all = std::iter::once(header.split(',').map(str::to_owned).collect()).chain(rows.iter().map(cells));
    all.map(|cells: Vec<String>| cells.try_into().expect("a row has 17 cells")).collect()
}
