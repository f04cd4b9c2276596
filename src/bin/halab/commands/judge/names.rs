//! Reads a student's name and number from the name of a file or folder, or from a line of a chat.

use ha_lab_engine::lesson::Student;
use unicode_normalization::UnicodeNormalization as _;

use super::links::has_link;

/// The minimum number of digits in a student number.
const MIN_DIGITS: usize = 5;
/// What follows `NAME_PARTICIPANT` in the names that Moodle gives to downloaded submissions.
const MOODLE: &str = "_assignsubmission_";
/// Words in file names that aren't a part of anyone's name.
const COMMON_WORDS: [&str; 17] = [
    "answer",
    "answers",
    "challenge",
    "chat",
    "copy",
    "final",
    "homework",
    "hw",
    "img",
    "link",
    "log",
    "onlinetext",
    "screenshot",
    "solution",
    "submission",
    "task",
    "untitled",
];
const COMMON_CHINESE: [&str; 14] = [
    "新建文本文档",
    "聊天记录",
    "群聊",
    "微信图片",
    "屏幕截图",
    "截图",
    "作业",
    "答案",
    "链接",
    "副本",
    "挑战",
    "附件",
    "学号",
    "姓名",
];

/// Returns the number by which Moodle identifies the participant who submitted a file or folder.
pub fn participant(part: &str) -> Option<&str> {
    Some(part.split_once(MOODLE)?.0.rsplit_once('_')?.1)
}

/// Returns the student that a part of a path names. Either field may be empty.
pub fn read(part: &str) -> Student {
    let text = match part.split_once(MOODLE) {
        Some((prefix, _)) => prefix.rsplit_once('_').map_or(prefix, |(name, _)| name),
        // The page gives this prefix to the runs that it saves.
        None if part.starts_with("ha-lab-") => "",
        None => without_extension(part),
    };
    let words = words(text);
    let numbers = words.iter().enumerate().filter(|(_, word)| is_number(word));
    let number = numbers.min_by_key(|(_, word)| (is_date(word), std::cmp::Reverse(word.len())));
    let name = |words: &[String]| {
        let words = words.iter().map(String::as_str).filter(|word| is_name(word));
        words.collect::<Vec<_>>().join(" ")
    };
    let Some((at, number)) = number else {
        return Student::new(&if part.contains(MOODLE) { text.replace('_', " ") } else { name(&words) }, "");
    };
    // 学习通 puts the school and the class before the number, and the name after it.
    let name = Some(name(&words[at + 1..])).filter(|name| !name.is_empty()).unwrap_or_else(|| name(&words[..at]));
    Student::new(&name, if name.is_empty() && number != text && is_date(number) { "" } else { number })
}

/// Returns the line that names the sender of a link, given the text before it on its line and the line before that.
pub fn sender([line, previous]: &[String; 2]) -> &str {
    let has_number = |text: &str| !read(text).number.is_empty();
    let has_time = previous.as_bytes().windows(3).any(|window| matches!(window, [b'0'..=b'9', b':', b'0'..=b'9']));
    let is_header = !has_link(previous) && (line.is_empty() || has_time || has_number(previous));
    if is_header && !has_number(line) { previous } else { line }
}

fn without_extension(name: &str) -> &str {
    let is_extension = |extension: &str| {
        extension.len() <= 6 && extension.bytes().all(|byte| byte.is_ascii_alphanumeric()) && !is_number(extension)
    };
    name.rsplit_once('.').filter(|(_, extension)| is_extension(extension)).map_or(name, |(stem, _)| stem)
}

/// Splits at punctuation, and between a number and the name that is attached to it.
fn words(text: &str) -> Vec<String> {
    let text = COMMON_CHINESE.iter().fold(text.to_owned(), |text, word| text.replace(word, " "));
    let mut words = Vec::new();
    for word in text.split(|ch: char| !ch.is_alphanumeric()) {
        let chars: Vec<char> = word.chars().collect();
        for script in chars.chunk_by(|one, next| is_chinese(*one) == is_chinese(*next)) {
            // Student numbers have up to two letters, as in B2021007.
            let is_split = script.iter().filter(|ch| ch.is_alphabetic()).count() > 2;
            let runs = script.chunk_by(|one, next| !is_split || one.is_numeric() == next.is_numeric());
            words.extend(runs.map(String::from_iter));
        }
    }
    words
}

pub fn is_chinese(ch: char) -> bool {
    ('\u{3400}'..='\u{9fff}').contains(&ch)
}

pub fn is_number(word: &str) -> bool {
    word.chars().filter(|ch| ch.is_numeric()).count() >= MIN_DIGITS
}

fn is_name(word: &str) -> bool {
    !word.contains(char::is_numeric) && !COMMON_WORDS.iter().any(|common| word.eq_ignore_ascii_case(common))
}

/// Whether a number could be a date such as 20261226, with or without a time.
fn is_date(number: &str) -> bool {
    let is_within = |at: usize, most: u32| {
        number.get(at..at + 2).and_then(|digits| digits.parse().ok()).is_some_and(|value| (1..=most).contains(&value))
    };
    matches!(number.len(), 8 | 14) && number.starts_with("20") && is_within(4, 12) && is_within(6, 31)
}

/// Returns a name in lowercase and in one Unicode form. File names on macOS have their accents as separate characters.
pub fn folded(name: &str) -> String {
    name.nfkc().collect::<String>().to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_numbers_are_read_as_platforms_and_students_write_them() {
        for (part, name, number) in [
            ("Ada Lovelace_31007_assignsubmission_file_", "Ada Lovelace", ""),
            ("2021007 张三_31007_assignsubmission_file_answer.json", "张三", "2021007"),
            ("计算机学院-软件2101班-B2021007-张三.zip", "张三", "B2021007"),
            ("张三２０２１００７作业5 (1).docx", "张三", "2021007"),
            ("ada2021007_20261226.txt", "ada", "2021007"),
            ("20210101-李四", "李四", "20210101"),
            ("bob - Copy.json", "bob", ""),
            ("ha-lab-the-only-proxy-moment-9.000s.json", "", ""),
            ("IMG_20261226_1030.png", "", ""),
        ] {
            assert_eq!(read(part), Student::new(name, number), "{part}");
        }
        assert_eq!(participant("Ada_Lovelace_31007_assignsubmission_onlinetext_"), Some("31007"));
    }

    #[test]
    fn the_sender_is_on_the_line_of_the_link_or_in_the_header_above_it() {
        for (line, previous, name) in [
            ("Ada:", "Bob: #m=1.abc", "Ada"),
            ("老师好", "2026-12-26 10:01:02 张三", "张三"),
            ("2021007 李四", "10:01 组长", "李四"),
        ] {
            assert_eq!(read(sender(&[line, previous].map(str::to_owned))).name, name);
        }
    }
}
