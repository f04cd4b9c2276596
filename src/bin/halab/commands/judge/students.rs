//! Decides which student each solution belongs to, so that every student gets one row and every solution is in one.
//!
//! The name in a hand-in comes first, and then the path. If two students might be the same, they stay separate: a teacher
//! notices a second row, but not a missing one.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_engine::lesson::Student;

use super::names;
use super::solution::Solution;

/// A folder with a number in its name is a class's if the files in it have more than this many different names.
const MAX_NAMES_IN_OWN_FOLDER: usize = 3;

/// A student, and the indexes of their solutions.
pub struct Row {
    pub who: Identity,
    /// It is empty for a student on the roster who hasn't handed in.
    pub solutions: Vec<usize>,
    /// The student as the roster spells them, and the remarks on that match.
    pub listed: Option<Student>,
    pub remarks: Vec<String>,
}

impl Row {
    /// Returns the name and number to show.
    pub fn student(&self) -> &Student {
        self.listed.as_ref().unwrap_or(&self.who.student)
    }
}

/// What is known about the author of a solution.
#[derive(Clone, Default)]
pub struct Identity {
    pub student: Student,
    /// Whether the student typed the name into a hand-in.
    pub is_typed: bool,
    /// Moodle's number for the participant.
    participant: Option<String>,
    /// The student's own folder or archive, or else the folder that the file is in.
    folder: Vec<String>,
    is_own_folder: bool,
}

/// Returns the students, sorted by number and name.
pub fn group(solutions: &[Solution]) -> Vec<Row> {
    group_among(solutions, &(0..solutions.len()).collect::<Vec<_>>())
}

/// Like [`group`], for the solutions to one of several tasks. Moodle renumbers the participants for each.
pub fn group_among(solutions: &[Solution], indexes: &[usize]) -> Vec<Row> {
    let class = Class::new(solutions, indexes);
    let mut identities: Vec<(Identity, usize)> = indexes.iter().map(|&index| (class.identity(index), index)).collect();
    // The most certain come first, and the others join them.
    identities
        .sort_by_key(|(who, index)| (!who.is_typed, solutions[*index].work.is_err(), who.student.number.is_empty()));
    let mut rows: Vec<Row> = Vec::new();
    for (who, index) in identities {
        let solution = &solutions[index];
        // A screenshot or a note belongs to the student whose folder it is in.
        let folders = solution.place.iter().rev().skip(1).filter(|_| solution.work.is_err() && !who.is_own_folder);
        let in_folder = |part: &String| Identity { student: names::read(part), is_typed: true, ..who.clone() };
        let row = find(&rows, &who).or_else(|| folders.map(in_folder).find_map(|who| find(&rows, &who)));
        match row {
            Some(row) => rows[row].solutions.push(index),
            None => rows.push(Row { who, solutions: vec![index], listed: None, remarks: Vec::new() }),
        }
    }
    rows.sort_by_cached_key(|Row { who: Identity { student, .. }, .. }| {
        (student.number.is_empty(), student.number.len(), student.number.clone(), student.name.to_lowercase())
    });
    rows
}

/// Whether two names are the same, apart from case, spaces and punctuation.
pub fn is_same_name(one: &Student, other: &Student) -> bool {
    let letters = |student: &Student| super::names::folded(&student.name).replace(|ch: char| !ch.is_alphanumeric(), "");
    !one.name.is_empty() && letters(one) == letters(other)
}

/// Returns the row of a student, unless there is none or several could be meant.
fn find(rows: &[Row], who: &Identity) -> Option<usize> {
    let only = |is_match: &dyn Fn(&Identity) -> bool| {
        let mut matching = (0..rows.len()).filter(|row| is_match(&rows[*row].who));
        matching.next().filter(|_| matching.next().is_none())
    };
    let participants =
        |row: &Identity| row.participant.as_ref().zip(who.participant.as_ref()).map(|(one, other)| one == other);
    let has_number = !who.student.number.is_empty();
    let by_folder = |row: &Identity| {
        !who.is_typed
            && (participants(row) == Some(true) || who.is_own_folder && row.is_own_folder && row.folder == who.folder)
    };
    let by_number = |row: &Identity| {
        // The same number in two file names may be a date.
        let is_other_name =
            !(row.student.name.is_empty() || who.student.name.is_empty() || is_same_name(&row.student, &who.student));
        has_number
            && row.student.number == who.student.number
            && participants(row) != Some(false)
            && (row.is_typed || !is_other_name)
    };
    let by_name = |row: &Identity| {
        let is_near = who.is_typed || row.is_typed || row.is_own_folder || row.folder == who.folder;
        is_same_name(&row.student, &who.student)
            && (!has_number || row.student.number.is_empty())
            && participants(row) != Some(false)
            && is_near
    };
    only(&by_folder).or_else(|| only(&by_number)).or_else(|| only(&by_name))
}

/// The solutions, with what their paths say.
struct Class<'a> {
    solutions: &'a [Solution],
    /// The solutions that are being grouped.
    indexes: &'a [usize],
    /// The number of parts at the start that all paths share, and that therefore name no student.
    shared: usize,
    /// For each solution, the path of the folder, archive or file that is named after its student.
    own_folders: Vec<Option<&'a [String]>>,
}

/// The different students that are named inside a folder.
#[derive(Default)]
struct Contents {
    numbers: BTreeSet<String>,
    names: BTreeSet<String>,
}

impl<'a> Class<'a> {
    fn new(solutions: &'a [Solution], indexes: &'a [usize]) -> Self {
        let first = solutions.first().map_or(&[][..], |solution| &solution.place);
        let is_shared =
            |at: &usize| solutions.iter().all(|other| other.place.len() > at + 1 && other.place[*at] == first[*at]);
        let shared = (0..first.len()).take_while(is_shared).count();
        let mut contents: BTreeMap<&[String], Contents> = BTreeMap::new();
        for solution in solutions.iter().filter(|solution| solution.work.is_ok()) {
            let in_path = || solution.place.last().map_or_default(|part| names::read(part));
            let Student { name, number, .. } = solution.author().cloned().unwrap_or_else(in_path);
            for length in 1..=solution.place.len() {
                let folder = contents.entry(&solution.place[..length]).or_default();
                folder.numbers.extend((!number.is_empty()).then(|| number.clone()));
                folder.names.insert(name.clone());
            }
        }
        let is_own = |path: &&[String]| {
            let is_one_student =
                |inside: &Contents| inside.numbers.len() <= 1 && inside.names.len() <= MAX_NAMES_IN_OWN_FOLDER;
            let part = &path[path.len() - 1];
            names::participant(part).is_some()
                || path.len() > shared
                    && !names::read(part).number.is_empty()
                    && contents.get(*path).is_none_or(is_one_student)
        };
        let own_folder =
            |solution: &'a Solution| (1..=solution.place.len()).map(|length| &solution.place[..length]).find(is_own);
        Self { solutions, indexes, shared, own_folders: solutions.iter().map(own_folder).collect() }
    }

    fn identity(&self, index: usize) -> Identity {
        let (solution, own_folder) = (&self.solutions[index], self.own_folders[index]);
        let own_name = own_folder.and_then(<[String]>::last);
        let owner = own_name.map(|part| names::read(part));
        let typed =
            solution.author().filter(|author| !owner.as_ref().is_some_and(|owner| self.is_copy(index, author, owner)));
        let parent = solution.place.split_last().map_or(&[][..], |(_, parent)| parent);
        let mut student = typed.cloned().or(owner).unwrap_or_else(|| self.named_by_path(solution));
        let is_copy = typed != solution.author();
        if let Some(own_folder) = own_folder.filter(|_| student.number.is_empty() && !is_copy) {
            // Moodle's folders have no student number, but the files in them may.
            let mut numbers = solution.place[own_folder.len() - 1..].iter().map(|part| names::read(part).number);
            student.number = numbers.find(|number| !number.is_empty()).unwrap_or_default();
        }
        Identity {
            student,
            is_typed: typed.is_some(),
            participant: own_name.and_then(|part| names::participant(part)).map(str::to_owned),
            folder: own_folder.unwrap_or(parent).to_vec(),
            is_own_folder: own_folder.is_some(),
        }
    }

    /// Whether a student handed in another student's file without changing the name in it.
    fn is_copy(&self, index: usize, author: &Student, owner: &Student) -> bool {
        let is_owner = is_same_name(author, owner) || !owner.number.is_empty() && owner.number == author.number;
        // One student may have several folders, such as Moodle's for a file and for a text.
        let owner_of =
            |index: usize| self.own_folders[index]?.last().map(|part| (names::read(part), names::participant(part)));
        let is_elsewhere =
            |other: usize| self.solutions[other].author() == Some(author) && owner_of(other) != owner_of(index);
        !is_owner && !owner.name.is_empty() && self.indexes.iter().copied().any(is_elsewhere)
    }

    /// Returns the innermost name in a path, or else the path itself.
    fn named_by_path(&self, solution: &Solution) -> Student {
        let mut students = solution.place.iter().skip(self.shared).rev().map(|part| names::read(part));
        let is_unknown_sender = solution.place.last().is_some_and(String::is_empty);
        students.find(|student| *student != Student::default()).filter(|_| !is_unknown_sender).unwrap_or_else(|| {
            let mut student = Student::default();
            student.name.clone_from(&solution.name);
            student
        })
    }
}
