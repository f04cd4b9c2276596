//! One table for several challenges and drills: a row for each student, and a score and a verdict for each task.

use std::collections::BTreeMap;
use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::lesson::{Lesson, Student};
use ha_lab_text::lesson::homework::student;
use serde_json::{Value as Json, json};

use super::drills::Assignment;
use super::enrollment::{Enrollment, Member, not_handed_in};
use super::grade::Grader;
use super::mark::Mark;
use super::roster::Entry;
use super::search::{self, Searched};
use super::solution::{self, Solution};
use super::students::{Row, group_among};
use super::table::Graded;
use super::tasks::GradedTask;
use super::{Args, find_challenge, lesson, report, write_table};
use crate::error::Error;
use crate::language::{clauses, lang, pick, tr};
use crate::output::write_json;
use crate::progress;

/// The results of one task.
struct Column {
    name: String,
    rows: Vec<Row>,
    /// The marks by the index of their solution.
    marks: BTreeMap<usize, Mark>,
    /// The same for the searches, if its programs have been searched.
    searches: Option<BTreeMap<usize, Searched>>,
}

impl Column {
    /// Grades the solutions that were made for a task. Returns `None` after Ctrl-C.
    fn of(task: GradedTask, lesson: &Lesson, solutions: &[Solution], args: &Args) -> Result<Option<Self>, Error> {
        let rows = |accepts: &dyn Fn(&Solution) -> bool| {
            group_among(solutions, &(0..solutions.len()).filter(|at| accepts(&solutions[*at])).collect::<Vec<_>>())
        };
        Ok(match task {
            GradedTask::Challenge(number) => {
                let (step, name) = find_challenge(lesson, number, args)?;
                let mut grader = Grader::new(&lesson.steps[step], &name, args.runs);
                let rows = rows(&|solution| solution.work.as_ref().is_ok_and(|work| grader.accepts(work)));
                Self::graded(task, rows, |index, who| {
                    let solution = &solutions[index];
                    let grade = Ok(grader.grade(&solution.name, solution.work.as_ref().ok()?, who)?);
                    Some(Graded { solution, grade }.mark())
                })
            }
            GradedTask::Code => {
                let rows = rows(&|solution| solution.work.as_ref().is_ok_and(|work| work.scenario.script().is_some()));
                let mut searches = BTreeMap::new();
                let column = Self::graded(task, rows, |index, _| {
                    let grade = Some(super::code::Grade::of(&solutions[index], args.search))
                        .filter(|it| !it.is_interrupted())?;
                    searches.extend(grade.searched.map(|searched| (index, searched)));
                    Some(grade.mark)
                });
                column.map(|column| Self { searches: args.search.map(|_| searches), ..column })
            }
            GradedTask::Drill(assigned) => {
                let assignment = Assignment::new(assigned, args)?;
                let rows = rows(&|solution| assignment.accepts(solution));
                Self::graded(task, rows, |index, who| Some(assignment.mark(&solutions[index], who)))
            }
        })
    }

    fn graded(task: GradedTask, rows: Vec<Row>, mut mark: impl FnMut(usize, &Student) -> Option<Mark>) -> Option<Self> {
        let all = rows.iter().flat_map(|row| row.solutions.iter().map(|index| (*index, &row.who.student)));
        let marks = all.map(|(index, who)| Some((index, mark(index, who)?))).collect::<Option<_>>()?;
        Some(Self { name: task.name(), rows, marks, searches: None })
    }
}

struct Gradebook<'a> {
    columns: Vec<Column>,
    /// It has one more task than there are columns, for the files that belong to none.
    class: Enrollment,
    solutions: &'a [Solution],
}

pub fn execute(
    tasks: &[GradedTask],
    roster: Option<&[Entry]>,
    args: &Args,
    out: &mut impl Write,
) -> Result<ExitCode, Error> {
    let lesson = lesson(args.lesson.as_deref())?;
    for task in tasks {
        if let GradedTask::Challenge(number) = task {
            find_challenge(&lesson, *number, args)?;
        }
    }
    let collection = solution::read_all(args)?;
    for (name, _) in &collection.class_lists {
        eprintln!("halab: {name}: {}", report::class_list_reason());
    }
    let (solutions, mut columns) = (&collection.solutions[..], Vec::new());
    for task in tasks {
        let Some(column) = Column::of(*task, &lesson, solutions, args)? else {
            return Ok(progress::finish(columns.len() as u64, tasks.len() as u64, |count| {
                tr!("{count} tasks", "{count} 道题")
            }));
        };
        if column.marks.is_empty() {
            eprintln!("halab: {}", tr!("{}: found no hand-ins", "{}：没有找到提交的作业", column.name));
        }
        columns.push(column);
    }
    let is_left = |index: &usize| columns.iter().all(|column| !column.marks.contains_key(index));
    let left = group_among(solutions, &(0..solutions.len()).filter(is_left).collect::<Vec<_>>());
    let rows: Vec<&[Row]> = columns.iter().map(|column| &column.rows[..]).chain([&left[..]]).collect();
    let book = Gradebook { class: Enrollment::new(roster, &rows, solutions), columns, solutions };
    let members = &book.class.members;
    if args.json {
        write_json(out, &json!({ "students": members.iter().map(|it| book.to_json(it)).collect::<Vec<_>>() }))?;
    } else if args.is_table() {
        write_table(&book.table(), &tr!("Students: {}", "共 {} 人", members.len()), args, out)?;
    } else {
        members.iter().try_for_each(|member| writeln!(out, "{}", book.to_text(member)))?;
    }
    if roster.is_some() {
        let line =
            |(task, column): (usize, &Column)| tr!("{}: {}", "{}：{}", column.name, book.class.missing_line(task));
        for line in book.columns.iter().enumerate().map(line).chain(book.class.unlisted_line()) {
            args.print_note(&line, out)?;
        }
    }
    let is_passed =
        members.iter().flat_map(|member| book.best(member)).all(|best| best.is_some_and(|it| it.0.is_passed));
    Ok(ExitCode::from(u8::from(!is_passed)))
}

/// The mark that counts for a task, and its solution.
type Best<'a> = Option<(&'a Mark, &'a Solution)>;

fn score(best: Best) -> Option<u64> {
    best?.0.score
}

fn verdict(best: Best) -> &'static str {
    best.map_or(not_handed_in(), |(mark, _)| mark.verdict)
}

impl Gradebook<'_> {
    fn best(&self, member: &Member) -> Vec<Best<'_>> {
        let tasks = self.columns.iter().zip(&member.solutions);
        let best = tasks.map(|(column, own)| {
            own.iter().map(|index| (&column.marks[index], &self.solutions[*index])).max_by_key(|(mark, _)| *mark)
        });
        best.collect()
    }

    /// Returns the search of the program that counts, if the programs have been searched.
    fn searched(&self, member: &Member) -> Option<&Searched> {
        let (column, own) = self.columns.iter().zip(&member.solutions).find(|(column, _)| column.searches.is_some())?;
        column.searches.as_ref()?.get(own.iter().max_by_key(|index| &column.marks[index])?)
    }

    fn total(&self, member: &Member) -> u64 {
        self.best(member).into_iter().filter_map(score).sum()
    }

    fn remarks(&self, member: &Member) -> Vec<String> {
        let mut remarks = member.remarks.clone();
        for (Column { name, rows, .. }, best) in self.columns.iter().zip(self.best(member)) {
            let Some((mark, solution)) = best else { continue };
            let is_own = |row: &&Row| {
                row.solutions.iter().any(|index| std::ptr::eq(&raw const self.solutions[*index], solution))
            };
            let is_other = |author: &&Student| rows.iter().find(is_own).is_some_and(|row| row.who.student != **author);
            let author = solution.author().filter(is_other).filter(|author| **author != member.student);
            let author = author.map(|it| tr!("A hand-in names {}.", "作业中填写的是{}。", student(lang(), it)));
            remarks.extend(
                mark.warnings.iter().chain(&author).map(|warning| tr!("{name}: {warning}", "{name}：{warning}")),
            );
        }
        for Solution { name, work, .. } in member.solutions[self.columns.len()].iter().map(|at| &self.solutions[*at]) {
            let other_task = pick("It was made for none of these tasks.", "它不属于这几道题。");
            let reason = work.as_ref().map_or_else(|failure| failure.reason.as_str(), |_| other_task);
            remarks.push(tr!("Not graded: {name}. {reason}", "未评分：{name}。{reason}"));
        }
        remarks
    }

    fn table(&self) -> Vec<Vec<String>> {
        let members = &self.class.members;
        let mut header = vec![tr!("Student number", "学号"), tr!("Name", "姓名")];
        let mut totals = vec![tr!("Total", "合计"), tr!("Students: {}", "共 {} 人", members.len())];
        for (task, Column { name, .. }) in self.columns.iter().enumerate() {
            let scores: Vec<u64> = members.iter().filter_map(|member| score(self.best(member)[task])).collect();
            let mean = (!scores.is_empty()).then(|| scores.iter().sum::<u64>() as f64 / scores.len() as f64);
            header.extend([name.clone(), tr!("{name} verdict", "{name}结果")]);
            totals.push(mean.map_or_default(|mean| tr!("mean {mean:.1}", "平均 {mean:.1}")));
            totals.push(tr!("{} graded", "已评分 {} 人", scores.len()));
        }
        header.extend([tr!("Total", "总分"), tr!("Remarks", "备注"), tr!("Files", "文件")]);
        let has_search = self.columns.iter().any(|column| column.searches.is_some());
        header.extend(has_search.then(|| search::column().to_owned()));
        totals.resize(header.len(), String::new());
        let row = |member: &Member| {
            let mut cells = vec![member.student.number.clone(), member.student.name.clone()];
            for best in self.best(member) {
                cells.extend([score(best).map_or_default(|score| score.to_string()), verdict(best).to_owned()]);
            }
            let files = clauses(self.best(member).into_iter().flatten().map(|(_, solution)| solution.name.clone()));
            cells.extend([self.total(member).to_string(), self.remarks(member).join(pick(" ", "")), files]);
            cells.extend(has_search.then(|| self.searched(member).map_or_default(Searched::summary)));
            cells
        };
        std::iter::once(header).chain(members.iter().map(row)).chain([totals]).collect()
    }

    fn to_text(&self, member: &Member) -> String {
        let result = |(Column { name, .. }, best): (&Column, Best)| match score(best) {
            Some(score) => tr!("{name}: {score}, {}", "{name}：{score} 分，{}", verdict(best)),
            None => tr!("{name}: {}", "{name}：{}", verdict(best)),
        };
        let lines = self.columns.iter().zip(self.best(member)).map(result).chain(self.remarks(member));
        let lines = lines.chain(self.searched(member).map(Searched::summary));
        std::iter::once(student(lang(), &member.student)).chain(lines).collect::<Vec<_>>().join("\n  ")
    }

    fn to_json(&self, member: &Member) -> Json {
        let result = |(column, best): (&Column, Best)| {
            let solution = best.map(|(_, solution)| &solution.name);
            json!({ "task": column.name, "score": score(best), "verdict": verdict(best), "solution": solution })
        };
        json!({
            "counterexample": self.searched(member).and_then(Searched::to_json),
            "student": member.student,
            "on_roster": member.is_listed,
            "results": self.columns.iter().zip(self.best(member)).map(result).collect::<Vec<_>>(),
            "total": self.total(member),
            "remarks": self.remarks(member),
        })
    }
}
