//! Writes a table as CSV or xlsx, so that a spreadsheet shows it as it was written, without running or converting any cell.

use std::io::{self, Write};
use std::path::Path;

use ha_lab_view::drawing::chart::escape_formulas;
use rust_xlsxwriter::{Format, Workbook, XlsxError};

/// Excel shows a longer number in scientific notation, and loses the digits after the fifteenth.
const MAX_EXACT_DIGITS: usize = 11;
/// Excel allows 32,767 characters in a cell.
const MAX_CELL_CHARS: usize = 30_000;

/// The headers of the columns after the number and the name that may have nothing but a student number.
const TEXT_COLUMNS: [&str; 4] = ["Identical to", "与谁相同", "Files", "文件"];
const MAX_COLUMN_PIXELS: u32 = 400;

/// Whether a file is named like a workbook in a format that can't be written.
pub fn is_other_format(path: &Path) -> bool {
    ["xls", "xlsm", "xlsb", "ods", "numbers", "et"].iter().any(|format| has_extension(path, format))
}

fn has_extension(path: &Path, wanted: &str) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(wanted))
}

/// Saves a workbook if the file's name ends in `.xlsx`, and CSV otherwise.
pub fn save(path: &Path, rows: &[impl AsRef<[String]>]) -> io::Result<()> {
    if has_extension(path, "xlsx") {
        std::fs::write(path, workbook(rows).map_err(io::Error::other)?)
    } else {
        write(&mut std::fs::File::create(path)?, rows)
    }
}

/// Returns a workbook in which scores and counts are numbers, and everything else is text. The first row has the headers.
fn workbook(rows: &[impl AsRef<[String]>]) -> Result<Vec<u8>, XlsxError> {
    let (mut workbook, as_text, bold) = (Workbook::new(), Format::new().set_num_format("@"), Format::new().set_bold());
    let (sheet, headers) = (workbook.add_worksheet(), rows.first().map_or(&[][..], AsRef::as_ref));
    for (row, cells) in (0..).zip(rows) {
        for (column, (text, header)) in (0..).zip(cells.as_ref().iter().zip(headers)) {
            let is_text = column < 2 || TEXT_COLUMNS.contains(&header.as_str());
            let text: String = text.trim().chars().take(MAX_CELL_CHARS).collect();
            match text.parse::<i32>().ok().filter(|number| !is_text && number.to_string() == text) {
                Some(number) => sheet.write_number(row, column, number)?,
                None if row == 0 => sheet.write_string_with_format(row, column, text, &bold)?,
                None if is_text => sheet.write_string_with_format(row, column, text, &as_text)?,
                None => sheet.write_string(row, column, text)?,
            };
        }
    }
    sheet.set_freeze_panes(1, 2)?.set_autofit_max_width(MAX_COLUMN_PIXELS).autofit();
    workbook.save_to_buffer()
}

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
    let text: String = text.trim().chars().take(MAX_CELL_CHARS).collect();
    let mut cell = escape_formulas(&text.replace(char::is_control, " "));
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
