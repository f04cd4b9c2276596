//! Matches the authors of solutions to the students on the roster, and to the authors of other tasks' solutions.
//!
//! If several students could be meant, the author gets a row of their own: a teacher notices that, but not a grade
//! that went to the wrong student. Matching never changes a grade.

use ha_lab_engine::lesson::Student;
use ha_lab_text::lesson::homework::student;
use serde_json::{Value as Json, json};

use super::names;
use super::roster::Entry;
use super::solution::Solution;
use super::students::{Identity, Row};
use crate::language::{clauses, lang, pick, tr};

/// A student on the roster, or an author who isn't.
pub struct Member {
    pub student: Student,
    pub is_listed: bool,
    /// The indexes of the student's solutions, for each task.
    pub solutions: Vec<Vec<usize>>,
    /// What the teacher should check about the match.
    pub remarks: Vec<String>,
    aliases: Vec<String>,
    name_key: String,
}

/// The students in the order of the roster, and then the other authors.
pub struct Enrollment {
    pub members: Vec<Member>,
    has_roster: bool,
    tasks: usize,
}

/// The solutions to one task that are under one name and number.
struct Author {
    student: Student,
    /// The name that Moodle has given to their folder.
    account: Option<Student>,
    solutions: Vec<usize>,
}

pub fn not_handed_in() -> &'static str {
    pick("not handed in", "未提交")
}

/// Returns what the spellings of a name share, such as "Lovelace, Ada" and "ada lovelace", or "张 三" and "张三".
fn name_key(student: &Student) -> String {
    let name = names::folded(&student.name).replace(['-', '\'', '’'], "");
    let mut words: Vec<&str> = name.split(|ch: char| !ch.is_alphanumeric()).collect();
    if !name.contains(names::is_chinese) {
        words.sort_unstable();
    }
    words.concat()
}

/// Whether two numbers are the same, apart from the leading zeros that spreadsheets drop.
fn is_same_number(one: &str, other: &str) -> bool {
    !one.is_empty() && !other.is_empty() && one.trim_start_matches('0') == other.trim_start_matches('0')
}

impl Enrollment {
    /// Matches the rows of each task.
    pub fn new(roster: Option<&[Entry]>, tasks: &[&[Row]], solutions: &[Solution]) -> Self {
        let mut class = Self { members: Vec::new(), has_roster: roster.is_some(), tasks: tasks.len() };
        for entry in roster.unwrap_or_default() {
            class.add(entry.clone(), true);
        }
        let mut authors = Vec::new();
        for (task, rows) in tasks.iter().enumerate() {
            authors.extend(rows.iter().flat_map(|row| class.authors(row, solutions)).map(|author| (task, author)));
        }
        // The most certain come first.
        authors.sort_by_cached_key(|(task, author)| {
            (class.by_number(*task, &author.student).is_none(), author.student.number.is_empty())
        });
        for (task, author) in authors {
            class.assign(task, author);
        }
        class.members[roster.map_or(0, <[Entry]>::len)..].sort_by_cached_key(|Member { student, .. }| {
            (student.number.is_empty(), student.number.len(), student.number.clone(), student.name.to_lowercase())
        });
        class
    }

    fn add(&mut self, Entry { student, aliases }: Entry, is_listed: bool) -> usize {
        let remark = (self.has_roster && !is_listed)
            .then(|| tr!("No single student on the roster matches.", "名单中没有唯一对应的学生。"));
        let (name_key, solutions) = (name_key(&student), vec![Vec::new(); self.tasks]);
        let remarks = remark.into_iter().collect();
        self.members.push(Member { student, is_listed, solutions, remarks, aliases, name_key });
        self.members.len() - 1
    }

    /// Splits a row by the names in it, because the roster shows if a student has typed a classmate's number.
    fn authors(&self, row: &Row, solutions: &[Solution]) -> Vec<Author> {
        let mut authors: Vec<Author> = Vec::new();
        for &index in &row.solutions {
            let has_number = |typed: &&Student| !typed.number.is_empty() && typed.number == row.who.student.number;
            let typed = solutions[index].author().filter(|_| self.has_roster).filter(has_number);
            let student = typed.unwrap_or(&row.who.student).clone();
            let folder = solutions[index].place.iter().find(|part| names::participant(part).is_some());
            match authors.iter_mut().find(|author| author.student == student) {
                Some(author) => author.solutions.push(index),
                None => {
                    authors.push(Author { student, account: folder.map(|it| names::read(it)), solutions: vec![index] });
                }
            }
        }
        authors
    }

    fn only(&self, is_match: impl Fn(&Member) -> bool) -> Option<usize> {
        let mut matching = (0..self.members.len()).filter(|index| is_match(&self.members[*index]));
        matching.next().filter(|_| matching.next().is_none())
    }

    fn by_number(&self, task: usize, who: &Student) -> Option<usize> {
        let key = name_key(who);
        let is_open = |member: &Member| member.is_listed || member.solutions[task].is_empty();
        let has_number = |member: &Member| is_open(member) && is_same_number(&member.student.number, &who.number);
        let has_alias = |member: &Member| member.aliases.contains(&who.number);
        // A listed name with another student's number is a typo in the number.
        let is_listed_name = !key.is_empty() && self.members.iter().any(|it| it.is_listed && it.name_key == key);
        let fits = |member: &Member| !is_listed_name || member.name_key == key;
        self.only(|member| fits(member) && has_number(member) && member.student.number == who.number)
            .or_else(|| self.only(|member| fits(member) && has_number(member)))
            .or_else(|| self.only(|member| fits(member) && has_alias(member)))
    }

    fn by_name(&self, task: usize, who: &Student) -> Option<usize> {
        let key = Some(name_key(who)).filter(|key| !key.is_empty())?;
        // Only a roster shows that a different number isn't a namesake's.
        let may_be = |member: &Member| member.is_listed || member.student.number.is_empty() || who.number.is_empty();
        let is_free = |member: &Member| member.solutions[task].is_empty() || member.is_listed && who.number.is_empty();
        self.only(|member| member.name_key == key && may_be(member)).filter(|index| is_free(&self.members[*index]))
    }

    fn assign(&mut self, task: usize, Author { student: who, account, solutions }: Author) {
        let find = |who: &Student| self.by_number(task, who).or_else(|| self.by_name(task, who));
        let found = find(&who).or_else(|| find(account.as_ref()?));
        let index = found.unwrap_or_else(|| self.add(Entry { student: who.clone(), aliases: Vec::new() }, false));
        let member = &mut self.members[index];
        if member.student.number.is_empty() {
            member.student.number.clone_from(&who.number);
        }
        if member.student.name.is_empty() {
            member.student.name.clone_from(&who.name);
        }
        let is_same = name_key(&who) == name_key(&member.student)
            && (who.number == member.student.number || is_same_number(&who.number, &member.student.number));
        let remark = if who.number.is_empty() {
            tr!("Matched by name, without a student number.", "没有学号，按姓名匹配。")
        } else {
            tr!("Handed in as {}.", "提交时写的是{}。", student(lang(), &who))
        };
        if !is_same && !member.remarks.contains(&remark) {
            member.remarks.push(remark);
        }
        member.solutions[task].extend(solutions);
    }

    /// Returns a row for each member, given the rows of the only task.
    pub fn rows(&self, of_task: &[Row]) -> Vec<Row> {
        let row = |member: &Member| {
            let solutions = member.solutions[0].clone();
            let own = of_task.iter().find(|row| solutions.first().is_some_and(|first| row.solutions.contains(first)));
            let who = own.map_or_else(Identity::default, |row| row.who.clone());
            Row { who, solutions, listed: Some(member.student.clone()), remarks: member.remarks.clone() }
        };
        self.members.iter().map(row).collect()
    }

    /// Returns the students on the roster who have no solution to a task.
    pub fn missing(&self, task: usize) -> Vec<&Student> {
        let missing = self.members.iter().filter(|member| member.is_listed && member.solutions[task].is_empty());
        missing.map(|member| &member.student).collect()
    }

    fn unlisted(&self) -> Vec<&Student> {
        self.members.iter().filter(|member| !member.is_listed).map(|member| &member.student).collect()
    }

    /// Returns the line that names those who haven't handed in a task.
    pub fn missing_line(&self, task: usize) -> String {
        match &self.missing(task)[..] {
            [] => tr!("Everyone on the roster has handed in.", "名单中的学生都已提交。"),
            missing => tr!("Not handed in ({}): {}", "未提交（{} 人）：{}", missing.len(), list(missing)),
        }
    }

    /// Returns the line that names the authors who aren't on the roster, if there are any.
    pub fn unlisted_line(&self) -> Option<String> {
        let unlisted = Some(self.unlisted()).filter(|unlisted| !unlisted.is_empty())?;
        Some(tr!("Not matched to the roster ({}): {}", "与名单对不上（{} 人）：{}", unlisted.len(), list(&unlisted)))
    }

    /// Returns both lines for the only task.
    pub fn summary(&self) -> String {
        std::iter::once(self.missing_line(0)).chain(self.unlisted_line()).collect::<Vec<_>>().join("\n")
    }

    pub fn to_json(&self) -> Json {
        json!({ "missing": self.missing(0), "unlisted": self.unlisted() })
    }
}

fn list(students: &[&Student]) -> String {
    clauses(students.iter().map(|who| student(lang(), who)))
}
