//! A student's name and number, normalized so that different ways of typing them compare equal.

use ha_lab_typed::half_width;
use serde::{Deserialize, Serialize};

use super::limits;

/// The student who hands in a solution. Either field may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Student {
    /// The name, with single spaces between its words.
    pub name: String,
    /// The student number, in upper case and without spaces.
    pub number: String,
}

impl Student {
    /// Normalizes a name and a student number as they were typed.
    pub fn new(name: &str, number: &str) -> Self {
        let name: String = name.chars().filter(|ch| ch.is_whitespace() || is_visible(*ch)).collect();
        let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
        let number = number.chars().filter(|ch| is_visible(*ch)).map(|ch| half_width(ch).to_ascii_uppercase());
        Self { name: name.chars().take(limits::NAME).collect(), number: number.take(limits::NAME).collect() }
    }

    /// Returns the name of the student's hand-in for a task.
    pub fn file_name(&self, task: &str) -> String {
        let name = format!("{} {} {task}", self.number, self.name);
        let words: Vec<&str> = name.split(|ch: char| !ch.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
        format!("{}.json", words.join("-"))
    }

    /// Returns the student's variant out of `count`, counted from 1: the remainder of the number's digits, plus one.
    ///
    /// Consecutive numbers get different variants. Students keep theirs across releases, so the rule must not change.
    pub fn variant(&self, count: usize) -> Option<usize> {
        if count == 0 || self.number.is_empty() {
            return None;
        }
        // A login name can take the place of a number.
        let has_digits = self.number.bytes().any(|byte| byte.is_ascii_digit());
        let remainder = if has_digits {
            let digits = self.number.chars().filter_map(|ch| ch.to_digit(10));
            digits.fold(0, |remainder, digit| (10 * remainder + digit as usize) % count)
        } else {
            self.number.bytes().map(usize::from).sum::<usize>() % count
        };
        Some(remainder + 1)
    }
}

/// Whether a character leaves a mark. Text that is copied from a chat or a spreadsheet often has some that don't.
fn is_visible(ch: char) -> bool {
    !(ch.is_whitespace()
        || ch.is_control()
        || matches!(ch, '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_the_same_however_it_is_typed() {
        for typed in ["b2021007", " B 2021 007\t", "ｂ２０２１００７", "\u{202d}B2021007\u{202c}\u{3000}"] {
            assert_eq!(
                Student::new(" Ada\u{3000} Lovelace\n", typed),
                Student::new("Ada Lovelace", "B2021007"),
                "{typed}"
            );
        }
    }

    #[test]
    fn the_number_selects_the_variant() {
        let variant = |number: &str, count| Student::new("", number).variant(count);
        assert_eq!(
            ["2021000", "2021001", "2021002", "2021003"].map(|number| variant(number, 4)),
            [1, 2, 3, 4].map(Some)
        );
        assert_eq!([variant("007", 4), variant("7", 4), variant("11010520001231003X", 4)], [Some(4); 3]);
        assert_eq!([variant("ada", 4), variant("10", 3)], [Some(3), Some(2)]);
        assert_eq!([variant(" ", 4), variant("7", 0)], [None; 2]);
    }
}
