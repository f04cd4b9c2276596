//! Writes CSV that a spreadsheet shows as it was written: in the right encoding, and without running or converting any cell.

use std::io::{self, Write};

/// Excel shows a longer number in scientific notation, and loses the digits after the fifteenth.
const MAX_EXACT_DIGITS: usize = 11;
/// Excel allows 32,767 characters in a cell.
const MAX_CELL_CHARS: usize = 30_000;

/// Writes UTF-8 with the byte order mark that Excel needs to recognize it, and CRLF.
pub fn write(out: &mut impl Write, rows: &[impl AsRef<[String]>]) -> io::Result<()> {
    out.write_all("\u{feff}".as_bytes())?;
    let mut writer = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(out);
    for row in rows {
        writer.write_record(row.as_ref().iter().map(|text| cell(text)))?;
    }
    writer.flush()
}

fn cell(text: &str) -> String {
    let mut cell = String::new();
    // In many regions, Excel starts a new cell at a semicolon, even inside the quotes of a later field.
    let mut is_start = true;
    for ch in text.trim().chars().take(MAX_CELL_CHARS).map(|ch| if ch.is_control() { ' ' } else { ch }) {
        if is_start && "=+-@＝＋－＠".contains(ch) {
            cell.push('\'');
        }
        is_start = ch == ';' || is_start && (ch.is_whitespace() || ch == '"');
        cell.push(ch);
    }
    // A tab at the end makes Excel keep the cell as text, and isn't visible.
    if would_be_converted(&cell) {
        cell.push('\t');
    }
    cell
}

/// Whether a spreadsheet might show the text as another number or as a date: `007`, `12E3`, `2021-07`.
fn would_be_converted(text: &str) -> bool {
    let is_digits = text.bytes().all(|byte| byte.is_ascii_digit());
    let is_exact = is_digits && text.len() <= MAX_EXACT_DIGITS && (text.len() == 1 || !text.starts_with('0'));
    let is_numeric = text.bytes().all(|byte| byte.is_ascii_digit() || b"eE+-./:,% ".contains(&byte));
    is_numeric && !is_exact && text.bytes().any(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_a_formula_or_a_changed_number() {
        for (text, expected) in [
            ("=1+1", "'=1+1"),
            ("\t\r@SUM(A1)", "'@SUM(A1)"),
            ("－2", "'－2"),
            ("a; =1;\"+2", "a; '=1;\"'+2"),
            ("a\r\n=1", "a  =1"),
            ("007", "007\t"),
            ("110105200012310031", "110105200012310031\t"),
            ("12E3", "12E3\t"),
            ("2021-07", "2021-07\t"),
            ("2021007", "2021007"),
            ("0", "0"),
            ("Mary-Jane", "Mary-Jane"),
        ] {
            assert_eq!(cell(text), expected);
        }
    }
}
