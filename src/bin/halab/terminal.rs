//! Keeps control characters out of the output, because a terminal would run an escape sequence in a name from a file.
//!
//! They are written as `\u001b`, which leaves the value of a string in JSON or YAML unchanged. Tabs and line ends pass.

use std::io::{self, Write};

/// The first byte of U+0080 to U+009F, the second block of control characters, in UTF-8.
const C1_LEAD: u8 = 0xc2;

/// Replaces std's macro in all modules that are declared after this one, so that none can forget to escape.
macro_rules! eprint {
    ($($format:tt)*) => {{
        // There is nowhere left to report a failure.
        let _ = std::io::Write::write_all(&mut $crate::terminal::stderr(), format!($($format)*).as_bytes());
    }};
}

/// Like [`eprint`], with a line end.
macro_rules! eprintln {
    ($($format:tt)*) => {
        eprint!("{}\n", format_args!($($format)*))
    };
}

pub fn stdout() -> Escaped<io::Stdout> {
    Escaped { out: io::stdout(), held: None }
}

pub fn stderr() -> Escaped<io::Stderr> {
    Escaped { out: io::stderr(), held: None }
}

/// A writer of UTF-8 that escapes control characters.
pub struct Escaped<W> {
    out: W,
    /// The last byte, if the next one decides whether it is escaped.
    held: Option<u8>,
}

fn escape(byte: u8, text: &mut Vec<u8>) {
    text.extend(format!("\\u{byte:04x}").bytes());
}

impl<W: Write> Write for Escaped<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let mut text = Vec::with_capacity(bytes.len());
        for &byte in bytes {
            match (self.held.take(), byte) {
                (Some(C1_LEAD), 0x80..=0x9f) => {
                    escape(byte, &mut text);
                    continue;
                }
                (Some(b'\r'), next) if next != b'\n' => escape(b'\r', &mut text),
                (held, _) => text.extend(held),
            }
            match byte {
                b'\r' | C1_LEAD => self.held = Some(byte),
                b'\n' | b'\t' => text.push(byte),
                _ if byte.is_ascii_control() => escape(byte, &mut text),
                _ => text.push(byte),
            }
        }
        self.out.write_all(&text)?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

/// Returns a text with its control characters escaped.
pub fn escaped(text: &str) -> String {
    let mut writer = Escaped { out: Vec::new(), held: None };
    writer.write_all(text.as_bytes()).expect("writing to memory succeeds");
    String::from_utf8_lossy(&writer.out).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_control_characters_are_escaped_however_the_text_is_split() {
        let (text, expected) =
            ("\x1b[2J\u{9b}\x07a\rb\r\n\t·主\x7f\n", "\\u001b[2J\\u009b\\u0007a\\u000db\r\n\t·主\\u007f\n");
        assert_eq!(escaped(text), expected);
        let mut writer = Escaped { out: Vec::new(), held: None };
        text.bytes().for_each(|byte| writer.write_all(&[byte]).unwrap());
        assert_eq!(writer.out, expected.as_bytes());
    }

    #[test]
    fn json_keeps_its_value() {
        let text = "\x1b\u{9b}\x7f\\";
        assert_eq!(serde_json::from_str::<String>(&escaped(&serde_json::json!(text).to_string())).unwrap(), text);
    }
}
