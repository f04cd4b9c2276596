//! The table of grades: one row for each student, and a row of totals.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use ha_lab_engine::lesson::Student;
use ha_lab_engine::scenario::{Scenario, changes, to_value};
use ha_lab_text::lesson::homework::student;
use ha_lab_text::lesson::missed;
use ha_lab_view::results::compare;

use super::enrollment::not_handed_in;
use super::grade::Grade;
use super::mark::Mark;
use super::report::class_list_reason;
use super::solution::{Collection, Failure, Solution};
use super::students::{Row, is_same_name};
use crate::language::{lang, pick, tr};

/// The maximum number of students that one cell lists.
const MAX_LISTED: usize = 20;

/// A solution with its grade, or with the reason why it has none.
pub struct Graded<'a> {
    pub solution: &'a Solution,
    pub grade: Result<Grade, &'a Failure>,
}

/// The verdicts, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Solved,
    NotSolved,
    OtherTask,
    Unreadable,
}

impl Verdict {
    const ALL: [Self; 4] = [Self::Solved, Self::NotSolved, Self::OtherTask, Self::Unreadable];

    fn name(self) -> &'static str {
        match self {
            Self::Solved => pick("solved", "通过"),
            Self::NotSolved => pick("not solved", "未通过"),
            Self::OtherTask => pick("other task", "题目不符"),
            Self::Unreadable => pick("unreadable", "无法读取"),
        }
    }
}

impl Graded<'_> {
    pub fn mark(&self) -> Mark {
        let warnings =
            self.grade.iter().flat_map(|grade| grade.other_variant.iter().cloned().chain(grade.limit_warnings()));
        Mark {
            is_passed: self.verdict() == Verdict::Solved,
            score: Some(self.score()),
            verdict: self.verdict().name(),
            warnings: warnings.collect(),
        }
    }

    fn verdict(&self) -> Verdict {
        match &self.grade {
            Err(_) => Verdict::Unreadable,
            Ok(grade) if grade.other_task.is_some() => Verdict::OtherTask,
            Ok(grade) if grade.meets_goal() => Verdict::Solved,
            Ok(_) => Verdict::NotSolved,
        }
    }

    fn score(&self) -> u64 {
        self.grade.as_ref().map_or(0, Grade::score)
    }

    /// Returns the grade if the solution was made for this challenge.
    fn for_this_task(&self) -> Option<&Grade> {
        self.grade.as_ref().ok().filter(|grade| grade.other_task.is_none())
    }

    fn answer(&self) -> Option<&String> {
        self.for_this_task()?.answer.as_ref()
    }

    fn reason(&self) -> String {
        let grade = match &self.grade {
            Ok(grade) => grade,
            Err(failure) => return failure.reason.clone(),
        };
        if let Some(warning) = &grade.other_task {
            let would_solve = pick("Its settings would meet the goal.", "其中的设置可以达到本题的目标。");
            return sentences([Some(warning.clone()), grade.meets_goal().then(|| would_solve.to_owned())]);
        }
        let runs = match &grade.runs {
            Ok(runs) => runs,
            Err(why) => return why.clone(),
        };
        let (met, count) = (runs.count - runs.failed, runs.count);
        let unchanged = pick("No setting was changed.", "没有修改任何设置。");
        let missed = runs.worst.as_ref().map(|worst| items(worst.missed.iter().map(|verdict| missed(lang(), verdict))));
        sentences([
            grade.answer.is_none().then(|| unchanged.to_owned()),
            Some(tr!("{met} of {count} runs met the goal.", "{count} 次运行中有 {met} 次达标。")),
            missed,
        ])
    }
}

/// A student's row, with their solutions from the best to the worst.
struct Entry<'a> {
    row: &'a Row,
    all: Vec<&'a Graded<'a>>,
}

/// The grades of a class.
pub struct Table<'a> {
    rows: &'a [Row],
    /// The rows that have solutions.
    entries: Vec<Entry<'a>>,
    collection: &'a Collection,
}

impl<'a> Table<'a> {
    /// Creates the table. `graded` has an item for each solution of the collection.
    pub fn new(rows: &'a [Row], graded: &'a [Graded<'a>], collection: &'a Collection) -> Self {
        let entry = |row: &'a Row| {
            let mut all: Vec<&Graded> = row.solutions.iter().map(|index| &graded[*index]).collect();
            all.sort_by_key(|graded| (graded.verdict(), Reverse(graded.score())));
            Entry { row, all }
        };
        Self { rows, entries: rows.iter().filter(|row| !row.solutions.is_empty()).map(entry).collect(), collection }
    }

    pub fn is_all_solved(&self) -> bool {
        self.entries.iter().all(|entry| entry.all[0].verdict() == Verdict::Solved)
    }

    /// Returns the header, the students, the class lists and the totals.
    pub fn rows(&self) -> Vec<[String; 10]> {
        let header = pick(
            [
                "Student number",
                "Name",
                "Variant",
                "Verdict",
                "Score",
                "Settings changed",
                "Reason",
                "Identical to",
                "Remarks",
                "Files",
            ],
            ["学号", "姓名", "题组", "结果", "得分", "修改的设置", "原因", "与谁相同", "备注", "文件"],
        );
        let students = self.rows.iter().map(|row| {
            let entry = self.entries.iter().find(|entry| std::ptr::eq(entry.row, row));
            entry.map_or_else(|| missing_student(row.student()), |entry| self.student(entry))
        });
        let lists = self.collection.class_lists.iter().map(|(name, numbers)| self.class_list(name, numbers));
        std::iter::once(header.map(str::to_owned)).chain(students).chain(lists).chain([self.totals()]).collect()
    }

    fn class_list(&self, name: &str, numbers: &BTreeSet<String>) -> [String; 10] {
        let has_row = |number: &&String| {
            let number = Student::new("", number).number;
            self.rows.iter().any(|row| row.student().number == number)
        };
        let missing = items(numbers.iter().filter(|number| !has_row(number)).cloned());
        let mut row: [String; 10] = Default::default();
        row[3] = tr!("class list", "名单");
        row[6] = class_list_reason();
        if !missing.is_empty() {
            row[8] = tr!("No row has these student numbers: {missing}.", "表中没有这些学号：{missing}。");
        }
        name.clone_into(&mut row[9]);
        row
    }

    fn student(&self, entry: &Entry) -> [String; 10] {
        let (Student { name, number, .. }, best) = (entry.row.student(), entry.all[0]);
        let grade = best.for_this_task();
        [
            number.clone(),
            name.clone(),
            grade.and_then(|grade| grade.variant).map_or_default(|variant| variant.to_string()),
            best.verdict().name().to_owned(),
            best.score().to_string(),
            grade.and_then(|grade| grade.systems.as_ref()).map_or_default(changed_settings),
            best.reason(),
            self.identical(entry),
            self.remarks(entry),
            items(entry.all.iter().enumerate().map(|(rank, graded)| match rank {
                0 => graded.solution.name.clone(),
                _ => format!("{} [{}]", graded.solution.name, graded.verdict().name()),
            })),
        ]
    }

    fn others(&self, entry: &'a Entry) -> impl Iterator<Item = &Entry<'a>> {
        self.entries.iter().filter(move |other| !std::ptr::eq(other.row, entry.row))
    }

    /// Lists the other students whose counted solution has exactly the same settings.
    fn identical(&self, entry: &Entry) -> String {
        let Some(answer) = entry.all[0].answer() else { return String::new() };
        let same: Vec<&Entry> = self.others(entry).filter(|other| other.all[0].answer() == Some(answer)).collect();
        let more = same.len().saturating_sub(MAX_LISTED);
        let listed = same.iter().take(MAX_LISTED).map(|other| student(lang(), other.row.student()));
        items(listed.chain((more > 0).then(|| tr!("and {more} more", "另有 {more} 人"))))
    }

    fn remarks(&self, entry: &Entry) -> String {
        let (who, count) = (&entry.row.who, entry.all.len());
        let is_other = |author: &&Student| {
            !is_same_name(author, &who.student) || !author.number.is_empty() && author.number != who.student.number
        };
        let other_author = entry.all.iter().filter_map(|graded| graded.solution.author()).find(is_other);
        let other_author = other_author.filter(|author| **author != who.student).map(|author| student(lang(), author));
        let has_namesake = self.others(entry).any(|other| is_same_name(other.row.student(), entry.row.student()));
        let from_path =
            pick("The name is from the file's path, or the text beside the link.", "姓名取自文件路径或链接旁的文字。");
        sentences([
            Some(entry.row.remarks.join(pick(" ", ""))).filter(|remarks| !remarks.is_empty()),
            other_author.map(|author| tr!("A hand-in names {author}.", "作业中填写的是{author}。")),
            entry.all[0].for_this_task().and_then(|grade| grade.other_variant.clone()),
            entry.all[0].for_this_task().and_then(|grade| grade.limit_warnings().next()),
            (count > 1).then(|| tr!("{count} files or links; the best counts.", "共 {count} 份，按最好的一份评分。")),
            has_namesake.then(|| pick("Another row has the same name.", "另有一行姓名相同。").to_owned()),
            (!who.is_typed).then(|| from_path.to_owned()),
        ])
    }

    fn totals(&self) -> [String; 10] {
        let (students, ignored) = (self.rows.len(), self.collection.ignored);
        let read = self.collection.solutions.len() + self.collection.class_lists.len();
        // An unreadable row may be a stray file rather than a student.
        let graded = || self.entries.iter().map(|entry| entry.all[0]).filter(|best| best.grade.is_ok());
        let mean = graded().map(Graded::score).sum::<u64>() as f64 / graded().count().max(1) as f64;
        let verdicts = Verdict::ALL.into_iter().map(|verdict| {
            let (name, count) =
                (verdict.name(), self.entries.iter().filter(|entry| entry.all[0].verdict() == verdict).count());
            tr!("{count} {name}", "{name} {count} 人")
        });
        let mut row: [String; 10] = Default::default();
        pick("Total", "合计").clone_into(&mut row[0]);
        row[1] = tr!("Students: {students}", "共 {students} 人");
        let (missing, name) = (students - self.entries.len(), not_handed_in());
        row[3] = items(verdicts.chain((missing > 0).then(|| tr!("{missing} {name}", "{name} {missing} 人"))));
        row[4] = tr!("mean {mean:.1}", "平均 {mean:.1}");
        row[9] = tr!("{read} read, {ignored} ignored", "读取 {read} 份，忽略 {ignored} 个系统文件");
        row
    }

    /// Returns the totals as one line.
    pub fn summary(&self) -> String {
        let [_, students, _, verdicts, mean, ..] = self.totals();
        items([students, verdicts, mean].into_iter())
    }
}

fn missing_student(student: &Student) -> [String; 10] {
    let mut row: [String; 10] = Default::default();
    (row[0], row[1], row[3]) = (student.number.clone(), student.name.clone(), not_handed_in().to_owned());
    row
}

/// Lists the changed settings by their names in the form, or by their paths if the form has no single value for them.
fn changed_settings([start, graded]: &[Scenario; 2]) -> String {
    let line = |name: &str, from: &str, to: &str| tr!("{name}: {from} → {to}", "{name}：{from} → {to}");
    let labelled = compare::changes([start, graded], lang());
    if labelled.is_empty() {
        let by_path = changes(&to_value(start), &to_value(graded));
        return items(
            by_path.iter().map(|change| line(&change.path, &change.from.to_string(), &change.to.to_string())),
        );
    }
    items(labelled.iter().map(|change| line(change.name, &change.of[0], &change.of[1])))
}

fn items(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(pick("; ", "；"))
}

fn sentences<const N: usize>(sentences: [Option<String>; N]) -> String {
    sentences.into_iter().flatten().collect::<Vec<_>>().join(pick(" ", ""))
}
