//! Recognizes a list of the class among the files, which is nobody's hand-in.

use std::collections::BTreeSet;

use super::names;

/// Words in the name of a class list.
const TITLES: [&str; 6] = ["名单", "名册", "roster", "classlist", "studentlist", "participants"];
/// The number of students from which a text is a list.
const MIN_STUDENTS: usize = 3;

/// Returns the student numbers in a file without a solution, if it is a class list. `place` has the parts of its path, and the
/// text is empty if the file is unreadable.
pub fn read(place: &[String], text: &str) -> Option<BTreeSet<String>> {
    let file = place.last().filter(|_| place.iter().all(|part| names::participant(part).is_none()))?;
    let title = file.to_lowercase().replace(|ch: char| !ch.is_alphanumeric(), "");
    let numbers: BTreeSet<String> = text.lines().filter_map(number).collect();
    // The long numbers of a damaged scenario are round times, and differ in length.
    let is_like = |one: &String, other: &String| one.len() == other.len() && !other.ends_with("000");
    let has_class = |first| numbers.iter().filter(|other| is_like(first, other)).count() >= MIN_STUDENTS;
    let is_list = TITLES.iter().any(|word| title.contains(word))
        || numbers.first().is_some_and(has_class) && names::read(file).number.is_empty();
    is_list.then_some(numbers)
}

/// Returns the first student number in a line. The digits of a link or a checksum are not one.
fn number(line: &str) -> Option<String> {
    let mut words = line.split(|ch: char| !ch.is_ascii_alphanumeric());
    words.find(|word| names::is_number(word) && word.matches(char::is_alphabetic).count() <= 2).map(str::to_owned)
}
