//! Decodes a text file in whichever encoding an editor saved it.
//!
//! UTF-8 and UTF-16 are decoded here, with or without a byte order mark. The caller decodes GB 18030 (which includes GBK and GB
//! 2312): the browser has a decoder, and the command line uses a library.
//!
//! ```
//! use ha_lab_typed::{Found, NoText, text_of};
//!
//! let never = |_: &[u8]| None;
//! assert_eq!(text_of(b"\xff\xfe{\0}\0", never).unwrap().text, "{}");
//! assert_eq!(text_of(b"\x89PNG\r\n\x1a\n", never), Err(NoText::Picture));
//! ```

/// The decoded contents of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The text.
    pub text: String,
    /// Whether GB 18030 was assumed because the file is not valid Unicode.
    pub is_guessed: bool,
}

/// Why a file cannot be read as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoText {
    /// The file could not be read.
    Unreadable,
    /// The file is empty or contains only whitespace.
    Empty,
    /// The file is an image.
    Picture,
    /// The file is an office document, a PDF or an archive.
    Packed,
    /// The file is neither Unicode nor GB 18030.
    Unknown {
        /// The offset of the first invalid byte.
        byte: usize,
    },
}

/// Decodes a file's bytes. `gb18030` decodes that encoding, or returns `None` for invalid input.
///
/// # Errors
///
/// If the file is not text in a supported encoding.
pub fn text_of(bytes: &[u8], gb18030: impl FnOnce(&[u8]) -> Option<String>) -> Result<Found, NoText> {
    let unicode = |text: String| Ok(Found { text, is_guessed: false });
    if bytes.iter().all(u8::is_ascii_whitespace) {
        return Err(NoText::Empty);
    }
    if let Some(format) = detect_binary_format(bytes) {
        return Err(format);
    }
    let (text, is_little_endian) = match bytes {
        [0xff, 0xfe, text @ ..] => (text, Some(true)),
        [0xfe, 0xff, text @ ..] => (text, Some(false)),
        // JSON starts with an ASCII character, whose other byte is 0 in UTF-16.
        [1..=0x7f, 0, ..] => (bytes, Some(true)),
        [0, 1..=0x7f, ..] => (bytes, Some(false)),
        [0xef, 0xbb, 0xbf, text @ ..] => (text, None),
        _ => (bytes, None),
    };
    if let Some(is_little_endian) = is_little_endian {
        return utf_16(text, is_little_endian).map_or(Err(NoText::Unknown { byte: 0 }), unicode);
    }
    let error = match std::str::from_utf8(text) {
        Ok(text) if text.trim().is_empty() => return Err(NoText::Empty),
        Ok(text) => return unicode(text.to_owned()),
        Err(error) => error,
    };
    let byte = error.valid_up_to();
    let other = if may_be_chinese(text) { gb18030(text) } else { None };
    other.map(|text| Found { text, is_guessed: true }).ok_or(NoText::Unknown { byte })
}

/// Like [`text_of`], for tables, where numbers and dates matter more than single letters. Falls back to Windows-1252 (which
/// includes Latin-1), the Western encoding that spreadsheets use.
///
/// # Errors
///
/// If the file is not text in a supported encoding.
pub fn table_text_of(bytes: &[u8], gb18030: impl FnOnce(&[u8]) -> Option<String>) -> Result<Found, NoText> {
    match text_of(bytes, gb18030) {
        // A file with NUL bytes is not single-byte text.
        Err(NoText::Unknown { .. }) if !bytes.contains(&0) => {
            Ok(Found { text: bytes.iter().map(|byte| decode_windows_1252(*byte)).collect(), is_guessed: false })
        }
        other => other,
    }
}

/// Decodes a Windows-1252 byte. Of its additions to Latin-1, only commonly typed characters are mapped.
fn decode_windows_1252(byte: u8) -> char {
    match byte {
        0x80 => '€',
        0x91 | 0x92 => '’',
        0x93 | 0x94 => '"',
        0x96 | 0x97 => '–',
        0xa0 => ' ',
        other => char::from(other),
    }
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

fn utf_16(bytes: &[u8], is_little_endian: bool) -> Option<String> {
    let pairs = bytes.chunks_exact(2);
    if !pairs.remainder().is_empty() {
        return None;
    }
    let units = pairs.map(|pair| [pair[0], pair[1]]);
    let units = units.map(|pair| if is_little_endian { u16::from_le_bytes(pair) } else { u16::from_be_bytes(pair) });
    char::decode_utf16(units).collect::<Result<String, _>>().ok()
}

/// Whether the non-ASCII bytes look like Chinese rather than Western text, where they occur singly between letters. The decoder
/// would accept both, and turn Western text into nonsense.
fn may_be_chinese(bytes: &[u8]) -> bool {
    let (mut pairs, mut others, mut at) = (0, 0, 0);
    while let Some(&first) = bytes.get(at) {
        if first < 0x80 {
            at += 1;
            continue;
        }
        // GB 2312 characters, which make up nearly all Chinese text, are two bytes above 0xa0.
        let second = bytes.get(at + 1).copied().unwrap_or_default();
        if first > 0xa0 && second > 0xa0 {
            pairs += 1;
        } else {
            others += 1;
        }
        at += 2;
    }
    pairs > others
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
            let found = text_of(&bytes, |_| panic!("Unicode must not be decoded as GB 18030"));
            assert_eq!(found, Ok(Found { text: TEXT.into(), is_guessed: false }), "{bytes:x?}");
        }
    }

    #[test]
    fn gb_18030_is_reported_as_a_guess() {
        let chinese = b"{\"title\": \"\xb2\xe2\xca\xd4\"}";
        let found = text_of(chinese, |bytes| Some(format!("{} bytes", bytes.len())));
        assert_eq!(found, Ok(Found { text: "17 bytes".into(), is_guessed: true }));
        let french = b"{\"title\": \"caf\xe9s\"}";
        assert_eq!(
            text_of(french, |_| panic!("French must not be decoded as GB 18030")),
            Err(NoText::Unknown { byte: 14 })
        );
        assert_eq!(text_of(chinese, |_| None), Err(NoText::Unknown { byte: 11 }));
    }

    #[test]
    fn a_table_may_be_saved_by_a_western_spreadsheet() {
        let found = table_text_of(b"Ausf\xe4lle;Ende\n1;2", |_| panic!("German must not be decoded as GB 18030"));
        assert_eq!(found.unwrap().text, "Ausfälle;Ende\n1;2");
        assert_eq!(table_text_of(b"PK\x03\x04\x14\0", |_| None), Err(NoText::Packed));
        assert!(table_text_of(b"a\xff\0b", |_| None).is_err());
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
        ] {
            assert_eq!(text_of(bytes, |_| None), Err(why), "{bytes:x?}");
        }
    }
}
