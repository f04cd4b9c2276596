//! Decodes file names that don't declare their encoding.
//!
//! Windows writes its code page into archives, and macOS writes UTF-8, both without saying so. Some Chinese names in GBK, such
//! as 郑伟, are valid UTF-8 by chance, which the detector can't tell. So UTF-8 also has to spell a word.

use std::path::Path;

use encoding_rs::{Encoding, GBK, UTF_8};
use ha_lab_typed::encoding_of;

/// The letters from here on take three bytes in UTF-8, which GBK hardly ever imitates.
const FIRST_LONG: char = '\u{800}';
/// The alphabets other than Latin whose letters take two bytes: Greek, Cyrillic, Armenian, Hebrew and Arabic.
const ALPHABETS: [std::ops::RangeInclusive<char>; 5] =
    ['\u{386}'..='\u{3ce}', '\u{400}'..='\u{4ff}', '\u{531}'..='\u{587}', '\u{5d0}'..='\u{5ea}', '\u{620}'..='\u{6d3}'];

/// Returns the encoding of the names, which are all from one archive.
pub fn of_names<'a>(names: impl Iterator<Item = &'a [u8]>) -> &'static Encoding {
    let mut names: Vec<_> = names.collect();
    let text = String::from_utf8(names.join(&b'/')).unwrap_or_default();
    if text.split(|ch: char| ch.is_ascii() && !ch.is_ascii_alphabetic()).any(|word| !word.is_ascii() && is_word(word)) {
        return UTF_8;
    }
    names.retain(|name| !is_clearly_utf_8(name));
    let names = names.join(&b'/');
    let detected = encoding_of(&names);
    // A single Chinese name can look like a few letters of any alphabet.
    let may_be_chinese = detected.is_single_byte() && !GBK.decode_without_bom_handling(&names).1;
    if detected == UTF_8 || may_be_chinese { GBK } else { detected }
}

fn is_clearly_utf_8(name: &[u8]) -> bool {
    str::from_utf8(name).is_ok_and(|name| name.contains(|ch| ch >= FIRST_LONG))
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
pub fn decode(name: &[u8], encoding: &'static Encoding) -> String {
    if is_clearly_utf_8(name) { UTF_8 } else { encoding }.decode_without_bom_handling(name).0.into_owned()
}

/// Decodes a path on disk. `unzip` keeps the bytes of the names, so its parts may differ in their encoding.
pub fn of_path(path: &Path) -> String {
    let parts = path.as_os_str().as_encoded_bytes().split(|byte| *byte == b'/');
    let name = |part| str::from_utf8(part).map_or_else(|_| decode(part, of_names([part].into_iter())), str::to_owned);
    parts.map(name).collect::<Vec<_>>().join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(name: &[u8]) -> String {
        decode(name, of_names([name].into_iter()))
    }

    #[test]
    fn a_single_name_is_read_in_either_encoding() {
        for name in ["2024001-郑伟.json", "谢强/a.txt", "王芳", "叶茂", "谢小.json"] {
            assert_eq!([read(&GBK.encode(name).0), read(name.as_bytes())], [name; 2]);
        }
        for name in ["José.json", "Jose\u{301}.json", "Łukasz", "иван.json", "Νίκος", "דוד", "Nguyễn", "김민준"]
        {
            assert_eq!(read(name.as_bytes()), name);
        }
    }

    #[test]
    fn the_names_of_an_archive_are_detected_together() {
        for (encoding, names) in [
            (GBK, ["1-郑伟.json", "2-李明.json", "3-王芳.json"]),
            (encoding_rs::BIG5, ["1-陳怡君.json", "2-林志豪.json", "3-黃淑芬.json"]),
            (encoding_rs::SHIFT_JIS, ["課題/佐藤さくら.json", "課題/鈴木太郎.json", "課題/田中花子.json"]),
        ] {
            let raw = names.map(|name| encoding.encode(name).0);
            let added = "4-김민준.json";
            let found = of_names(raw.iter().map(AsRef::as_ref).chain([added.as_bytes()]));
            assert_eq!(raw.map(|name| decode(&name, found)), names);
            assert_eq!(decode(added.as_bytes(), found), added);
        }
    }
}
