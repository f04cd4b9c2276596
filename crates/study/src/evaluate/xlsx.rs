//! Excel workbooks. Dates and times become the text that a CSV export would have.

use std::io::{Cursor, Read as _};

use calamine::{DataRef, Reader as _, SheetType, SheetVisible, Style, Xlsx};
use litemap::LiteMap;
use zip::ZipArchive;

use super::EvaluationError;
use super::datetime::{DAY_S, SPREADSHEET_1970, civil};
use super::sheet::{HEADER_ROWS, Row, Sheet};
use crate::limits;

/// Days from Excel's default epoch to the 1904 epoch of old Mac workbooks.
const DAYS_TO_1904: i64 = 1_462;
/// Rows of a worksheet in Excel.
const EXCEL_ROWS: u32 = 1 << 20;

/// The visible worksheets.
pub fn read(bytes: &[u8]) -> Result<Vec<Sheet>, EvaluationError> {
    if bytes.len() > limits::WORKBOOK_BYTES {
        return Err(EvaluationError::WorkbookTooLarge);
    }
    check_unpacked_size(bytes)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(|_| EvaluationError::InvalidWorkbook)?;
    let sheets = workbook.sheets_metadata().iter();
    let visible = sheets.filter(|sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible);
    let names: Vec<_> = visible.map(|sheet| sheet.name.clone()).take(limits::INCIDENT_SHEETS).collect();
    if names.is_empty() {
        return Err(EvaluationError::InvalidWorkbook);
    }
    let mut budget = limits::UNPACKED_BYTES;
    names.into_iter().map(|name| sheet(&mut workbook, name, &mut budget)).collect()
}

/// Enforces the limit by unpacking the archive, because the sizes that it declares could be wrong.
fn check_unpacked_size(bytes: &[u8]) -> Result<(), EvaluationError> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|_| EvaluationError::InvalidWorkbook)?;
    let mut budget = limits::UNPACKED_BYTES;
    for index in 0..archive.len() {
        let mut content = Vec::new();
        let entry = archive.by_index(index).map_err(|_| EvaluationError::InvalidWorkbook)?;
        entry.take(budget as u64 + 1).read_to_end(&mut content).map_err(|_| EvaluationError::InvalidWorkbook)?;
        budget = budget.checked_sub(content.len()).ok_or(EvaluationError::WorkbookTooLarge)?;
        if declares_too_many_strings(&String::from_utf8_lossy(&content)) {
            return Err(EvaluationError::InvalidWorkbook);
        }
    }
    Ok(())
}

/// Whether a table of shared strings declares more than could fit into a workbook. calamine would reserve memory for all of them.
fn declares_too_many_strings(xml: &str) -> bool {
    xml.split("uniqueCount").skip(1).any(|rest| {
        let digits = rest.trim_start_matches(|ch: char| ch.is_whitespace() || "=\"'".contains(ch));
        let count = digits.split(|ch: char| !ch.is_ascii_digit()).next().and_then(|count| count.parse::<u64>().ok());
        count.is_some_and(|count| count > (limits::UNPACKED_BYTES / "<si/>".len()) as u64)
    })
}

/// Reads cell by cell: a dense range would allocate the whole rectangle up to a stray cell in a far corner.
///
/// `budget` is the number of bytes left for cells. Many cells can refer to one long shared string.
fn sheet(workbook: &mut Xlsx<Cursor<&[u8]>>, name: String, budget: &mut usize) -> Result<Sheet, EvaluationError> {
    let epoch = SPREADSHEET_1970 - if workbook.has_1904_epoch() { DAYS_TO_1904 } else { 0 };
    let mut cells = workbook.worksheet_cells_reader(&name).map_err(|_| EvaluationError::InvalidWorkbook)?;
    let mut rows: LiteMap<u32, Row> = LiteMap::new();
    let mut timestamps = Vec::new();
    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(|_| EvaluationError::InvalidWorkbook)? {
        let (row, column) = cell.get_position();
        let text = match cell.get_value() {
            DataRef::DateTime(value) => {
                let seconds = libm::round(value.as_f64().clamp(-1e7, 1e7) * DAY_S as f64) as i64;
                // A time of day is stored as a date in the first days of the epoch.
                if value.is_duration() || seconds < 366 * DAY_S {
                    clock(seconds)
                } else {
                    timestamps.push((row, column as usize, seconds - epoch * DAY_S));
                    date(seconds - epoch * DAY_S)
                }
            }
            DataRef::Int(value) => with_zeros(value.to_string(), cells.styles().get(style)),
            DataRef::Float(value) => with_zeros(value.to_string(), cells.styles().get(style)),
            DataRef::Bool(value) => value.to_string(),
            DataRef::Error(error) => error.to_string(),
            DataRef::SharedString(text) => (*text).to_owned(),
            DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => text.clone(),
            DataRef::Empty => continue,
        };
        *budget = budget.checked_sub(text.len()).ok_or(EvaluationError::WorkbookTooLarge)?;
        if row >= EXCEL_ROWS {
            return Err(EvaluationError::InvalidWorkbook);
        }
        if !text.trim().is_empty() && rows.len() <= limits::INCIDENTS + HEADER_ROWS {
            rows.entry(row).or_insert_with(|| Row::new(u64::from(row) + 1)).set(column as usize, &text);
        }
    }
    // Excel stores a date and midnight as the same number. It is midnight if any timestamp of the sheet has a time of day.
    if timestamps.iter().any(|(_, _, at)| at % DAY_S != 0) {
        for (row, column, at) in timestamps {
            if let Some(row) = rows.get_mut(&row) {
                row.set(column, &format!("{} {}", date(at), clock(at.rem_euclid(DAY_S))));
            }
        }
    }
    let mut sheet = Sheet { name, ..Sheet::default() };
    rows.into_iter().for_each(|(_, row)| sheet.push(row));
    Ok(sheet)
}

/// Returns a whole number with the leading zeros that a format such as `0000000` shows.
fn with_zeros(number: String, style: Option<&Style>) -> String {
    const MAX_DIGITS: usize = 32;
    let format = style.and_then(|style| style.number_format.as_ref()).map_or("", |format| &format.format_code);
    let is_padded = format.bytes().all(|byte| byte == b'0') && number.bytes().all(|byte| byte.is_ascii_digit());
    if is_padded { "0".repeat(format.len().min(MAX_DIGITS).saturating_sub(number.len())) + &number } else { number }
}

fn date(at: i64) -> String {
    let (year, month, day) = civil(at.div_euclid(DAY_S));
    format!("{year}-{month:02}-{day:02}")
}

fn clock(seconds: i64) -> String {
    format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
}
