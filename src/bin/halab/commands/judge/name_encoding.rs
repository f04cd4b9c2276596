//! Decodes file names that don't declare their encoding.
//!
//! Chinese versions of Windows write GBK into archives, and macOS writes UTF-8, both without saying so. Some Chinese names, such
//! as 郑伟, are valid UTF-8 by chance, so the names of an archive are judged together, and by whether they spell words.

use std::path::Path;

use crate::input::gb18030;

/// The letters from here on take three bytes in UTF-8, which GBK hardly ever imitates.
const FIRST_LONG: char = '\u{800}';
/// The alphabets other than Latin whose letters take two bytes: Greek, Cyrillic, Armenian, Hebrew and Arabic.
const ALPHABETS: [std::ops::RangeInclusive<char>; 5] =
    ['\u{386}'..='\u{3ce}', '\u{400}'..='\u{4ff}', '\u{531}'..='\u{587}', '\u{5d0}'..='\u{5ea}', '\u{620}'..='\u{6d3}'];

/// Whether the names, which are all from one archive, are in GBK rather than UTF-8.
pub fn are_gbk<'a>(names: impl Iterator<Item = &'a [u8]>) -> bool {
    let Ok(names) = names.map(str::from_utf8).collect::<Result<Vec<_>, _>>() else { return true };
    let mut words = names.iter().flat_map(|name| name.split(|ch: char| ch.is_ascii() && !ch.is_ascii_alphabetic()));
    !words.any(|word| !word.is_ascii() && is_word(word))
}

/// Whether some language could spell a word this way.
fn is_word(word: &str) -> bool {
    let is_latin = |ch: char| matches!(ch, '\0'..='\u{17f}' | '\u{1a0}'..='\u{1b0}' | '\u{218}'..='\u{21b}' | '\u{300}'..='\u{36f}');
    // Two Chinese characters often become two letters of one alphabet.
    let is_in_one_alphabet =
        word.chars().count() > 2 && ALPHABETS.iter().any(|alphabet| word.chars().all(|ch| alphabet.contains(&ch)));
    word.contains(|ch| ch >= FIRST_LONG)
        || is_in_one_alphabet
        || word.chars().all(is_latin) && word.contains(|ch: char| ch.is_ascii())
}

/// Decodes a name. A name that is clearly UTF-8 stays so, because another program may have added it to the archive.
pub fn decode(name: &[u8], is_gbk: bool) -> String {
    let is_utf8 = str::from_utf8(name).is_ok_and(|name| !is_gbk || name.contains(|ch| ch >= FIRST_LONG));
    if is_utf8 { None } else { gb18030(name) }.unwrap_or_else(|| String::from_utf8_lossy(name).into_owned())
}

/// Decodes a path on disk. `unzip` keeps the bytes of the names, so its parts may differ in their encoding.
pub fn of_path(path: &Path) -> String {
    let parts = path.as_os_str().as_encoded_bytes().split(|byte| *byte == b'/');
    parts.map(|part| decode(part, false)).collect::<Vec<_>>().join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(name: &[u8]) -> String {
        decode(name, are_gbk([name].into_iter()))
    }

    #[test]
    fn a_single_name_is_read_in_either_encoding() {
        for name in ["2024001-郑伟.json", "谢强/a.txt", "王芳", "叶茂", "谢小.json"] {
            assert_eq!([read(&encoding_rs::GBK.encode(name).0), read(name.as_bytes())], [name; 2]);
        }
        for name in ["José.json", "Jose\u{301}.json", "Łukasz", "иван.json", "Νίκος", "דוד", "Nguyễn", "김민준"]
        {
            assert_eq!(read(name.as_bytes()), name);
        }
    }
}
