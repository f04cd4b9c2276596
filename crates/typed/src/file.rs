//! Decodes a text file in whichever encoding an editor saved it.
//!
//! The libraries' tables are too large for the page's first load, so only the groups that load later may call this module.
//!
//! ```
//! use ha_lab_typed::{NoText, text_of};
//!
//! assert_eq!(text_of(b"\xff\xfe{\0}\0").unwrap().text, "{}");
//! assert_eq!(text_of(b"\x89PNG\r\n\x1a\n"), Err(NoText::Picture));
//! ```

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

use crate::encoding::{encoding_of, is_damaged_utf_8};

/// The decoded contents of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The text.
    pub text: String,
    /// The name of the encoding that was detected, if the file is not Unicode. It can be wrong, so show it to the user.
    pub guessed: Option<&'static str>,
}

/// Why a file cannot be read as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoText {
    /// The file could not be read.
    Unreadable,
    /// The file is empty or contains only whitespace.
    Empty,
    /// The file is larger than its reader accepts.
    TooLarge {
        /// The limit, in bytes.
        limit: usize,
    },
    /// The file is an image.
    Picture,
    /// The file is an office document, a PDF or an archive.
    Packed,
    /// The file is binary, or is damaged.
    Unknown {
        /// The offset of the first invalid byte.
        byte: usize,
    },
}

/// Decodes a file's bytes.
///
/// # Errors
///
/// If the file is not text in a supported encoding.
pub fn text_of(bytes: &[u8]) -> Result<Found, NoText> {
    if let Some(format) = detect_binary_format(bytes) {
        return Err(format);
    }
    let (encoding, body) = match (Encoding::for_bom(bytes), bytes) {
        (Some((encoding, mark)), _) => (encoding, &bytes[mark..]),
        // The detector knows neither UTF-16, where the other byte of an ASCII character is 0, nor binary files.
        (None, [1..=0x7f, 0, ..]) => (UTF_16LE, bytes),
        (None, [0, 1..=0x7f, ..]) => (UTF_16BE, bytes),
        (None, _) if bytes.contains(&0) || is_damaged_utf_8(bytes) => (UTF_8, bytes),
        (None, _) => (encoding_of(bytes), bytes),
    };
    let text = encoding.decode_without_bom_handling_and_without_replacement(body);
    let text = text.ok_or_else(|| NoText::Unknown { byte: Encoding::utf8_valid_up_to(body) })?;
    if text.trim().is_empty() {
        return Err(NoText::Empty);
    }
    let is_unicode = [UTF_8, UTF_16LE, UTF_16BE].contains(&encoding);
    Ok(Found { text: text.into_owned(), guessed: (!is_unicode).then(|| encoding.name()) })
}

/// Returns the size of the largest file whose text can have `limit` bytes. UTF-16 takes two bytes per character and for its mark.
pub const fn max_file_bytes(limit: usize) -> usize {
    2 * limit + 2
}

/// Like [`text_of`], for a text of at most `limit` bytes. One byte more than [`max_file_bytes`] is enough to refuse a larger file.
///
/// # Errors
///
/// If the text is too large, or the file is not text in a supported encoding.
pub fn text_within(bytes: &[u8], limit: usize) -> Result<Found, NoText> {
    let found = (bytes.len() <= max_file_bytes(limit)).then(|| text_of(bytes)).transpose()?;
    found.filter(|found| found.text.len() <= limit).ok_or(NoText::TooLarge { limit })
}

fn detect_binary_format(bytes: &[u8]) -> Option<NoText> {
    const PICTURES: [&[u8]; 6] = [b"\x89PNG", b"\xff\xd8\xff", b"GIF8", b"II*\0", b"MM\0*", b"\0\0\x01\0"];
    const PACKED: [&[u8]; 6] = [b"%PDF", b"PK\x03\x04", b"\x1f\x8b", b"\xd0\xcf\x11\xe0", b"7z\xbc\xaf", b"Rar!"];
    let starts_with_any = |signatures: &[&[u8]]| signatures.iter().any(|signature| bytes.starts_with(signature));
    let is_container = |kinds: &[&[u8]], at: usize| bytes.get(at..at + 4).is_some_and(|kind| kinds.contains(&kind));
    let is_picture = starts_with_any(&PICTURES)
        || (bytes.starts_with(b"BM") && bytes.contains(&0))
        || (bytes.starts_with(b"RIFF") && is_container(&[b"WEBP"], 8))
        || (is_container(&[b"ftyp"], 4) && is_container(&[b"heic", b"heix", b"mif1", b"avif"], 8));
    if is_picture { Some(NoText::Picture) } else { starts_with_any(&PACKED).then_some(NoText::Packed) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "{\"title\": \"主节点 😀\"}";

    fn utf_16_of(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(order).collect()
    }

    #[test]
    fn unicode_is_read_in_every_form() {
        let marked = format!("\u{feff}{TEXT}");
        for bytes in [
            TEXT.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            utf_16_of(TEXT, u16::to_le_bytes),
            utf_16_of(TEXT, u16::to_be_bytes),
            utf_16_of(&marked, u16::to_le_bytes),
            utf_16_of(&marked, u16::to_be_bytes),
        ] {
            assert_eq!(text_of(&bytes), Ok(Found { text: TEXT.into(), guessed: None }), "{bytes:x?}");
        }
    }

    #[test]
    fn another_encoding_is_reported_as_a_guess() {
        for (name, text) in [
            ("GBK", "{\"title\": \"测试\"}"),
            ("GBK", "1,张三\r\n2,李四\r\n3,王五\r\n"),
            ("GBK", "cause\n发布\n断电\n"),
            ("GBK", "events:\n  - 30秒: kill A\n"),
            ("GBK", "start，planned\n2024-03-05 10：00，是\n"),
            ("GBK", "1,王伟喆\r\n2,李静\r\n3,陈浩然\r\n"),
            ("GBK", "1,刘子玥\r\n2,黄雨婷\r\n3,孙强\r\n"),
            ("Big5", "1,陳怡君\r\n2,林志豪\r\n3,黃淑芬\r\n"),
            ("Shift_JIS", "cause\nディスク満杯\nデータベース障害\n"),
            ("windows-1252", "{\"title\": \"cafés\"}"),
            ("windows-1252", "Ausfälle;Ende\n1;2"),
            ("windows-1252", "# Größe\nnodes: 3\n"),
            ("windows-1252", "# Grün\nnodes: 3\n"),
            ("windows-1252", "# 100\u{a0}€\nnodes: 3\n"),
            ("windows-1252", "coût,100\u{a0}€"),
            ("windows-1252", "£5 a day, 5 µs, café"),
            ("EUC-KR", "1,김민준\r\n2,이서연\r\n3,박지우\r\n"),
            ("windows-1250", "błąd wdrożenia\npełny dysk"),
            ("windows-1250", "výpadek sítě, plný disk, přetížení"),
            ("windows-1251", "1,Иван Петров\r\n2,Анна Смирнова\r\n"),
            ("windows-1254", "ağ arızası\ndisk dolu\nyanlış sürüm"),
        ] {
            let (bytes, ..) = Encoding::for_label(name.as_bytes()).unwrap().encode(text);
            // Code pages share letters, so another one may give the same text.
            let found = text_of(&bytes).unwrap();
            assert_eq!((found.text.as_str(), found.guessed.is_some()), (text, true), "{name}");
        }
    }

    #[test]
    fn damaged_unicode_is_not_read_in_another_encoding() {
        assert_eq!(text_of(b"\xef\xbb\xbfcaf\xe9s"), Err(NoText::Unknown { byte: 3 }));
        assert!(text_of(b"\xff\xfea\0b").is_err());
        for (valid, damage) in
            [("主节点宕机", &b"\xe4\xba"[..]), ("磁盘,", b"\xff,a"), ("Jürgen Müller,Ren", b"\xe9\n")]
        {
            let bytes = [valid.as_bytes(), damage].concat();
            assert_eq!(text_of(&bytes), Err(NoText::Unknown { byte: valid.len() }), "{valid}");
        }
    }

    #[test]
    fn the_limit_applies_to_the_text_in_any_encoding() {
        for (text, fits) in [("abcd", true), ("abcde", false), ("abcdefghijk", false)] {
            for bytes in [text.as_bytes().to_vec(), utf_16_of(&format!("\u{feff}{text}"), u16::to_le_bytes)] {
                assert_eq!(
                    text_within(&bytes, 4).err(),
                    (!fits).then_some(NoText::TooLarge { limit: 4 }),
                    "{bytes:x?}"
                );
            }
        }
    }

    #[test]
    fn binary_files_are_recognised() {
        for (bytes, why) in [
            (&b""[..], NoText::Empty),
            (b" \r\n", NoText::Empty),
            (b"\xef\xbb\xbf", NoText::Empty),
            (b"\x89PNG\r\n\x1a\n\0\0", NoText::Picture),
            (b"\xff\xd8\xff\xe0\0\x10JFIF", NoText::Picture),
            (b"RIFF\0\0\0\0WEBPVP8 ", NoText::Picture),
            (b"PK\x03\x04\x14\0", NoText::Packed),
            (b"%PDF-1.7", NoText::Packed),
            (b"a\xff\0b", NoText::Unknown { byte: 1 }),
        ] {
            assert_eq!(text_of(bytes), Err(why), "{bytes:x?}");
        }
    }
}
