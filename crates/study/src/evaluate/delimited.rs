//! CSV and its relatives, with any of the usual separators and line endings.

use csv::{ReaderBuilder, WriterBuilder};

use super::column::Name;
use super::datetime;
use super::sheet::{HEADER_ROWS, Row, Sheet};

const SEPARATORS: [u8; 4] = *b",;\t|";

/// Splits a text with the separator that yields the most column names and timestamps.
pub fn read(text: &str) -> Sheet {
    let score = |separator: &u8| {
        let rows: Vec<_> = rows(text, *separator).filter(|row| row.width() > 1).take(2 * HEADER_ROWS).collect();
        let meaningful = |row: &Row| match row.cells().filter(|cell| datetime::read(cell).is_some()).count() {
            0 => row.cells().filter(|cell| Name::new(cell).is_about_time()).count(),
            times => times,
        };
        (rows.iter().map(meaningful).sum::<usize>(), rows.iter().flat_map(Row::cells).count())
    };
    // Of equal scores the last one wins, and that should be the comma.
    let separator = SEPARATORS.into_iter().rev().max_by_key(score).unwrap_or(b',');
    let mut sheet = Sheet::default();
    rows(text, separator).for_each(|row| sheet.push(row));
    sheet
}

fn rows(text: &str, separator: u8) -> impl Iterator<Item = Row> + '_ {
    let reader =
        ReaderBuilder::new().delimiter(separator).has_headers(false).flexible(true).from_reader(text.as_bytes());
    // The reader's own line numbers miss blank lines before a record, and lines that end in CR alone.
    let (mut counted, mut line) = (0, 1);
    // No record can fail: the text is UTF-8, and records may have any length.
    reader.into_records().filter_map(Result::ok).map(move |record| {
        let from = record.position().map_or(0, |position| position.byte() as usize);
        let start = from + text.as_bytes()[from..].iter().take_while(|byte| b"\r\n".contains(byte)).count();
        let skipped = &text[counted..start];
        line += (skipped.matches(['\r', '\n']).count() - skipped.matches("\r\n").count()) as u64;
        counted = start;
        let mut row = Row::new(line);
        record.iter().enumerate().for_each(|(index, cell)| row.set(index, cell));
        row
    })
}

/// The sheet as CSV, with each row on the line that has its number.
pub fn write(sheet: &Sheet) -> String {
    let mut text = Vec::new();
    let mut line = 1;
    for row in &sheet.rows {
        text.extend((line..row.line).map(|_| b'\n'));
        line = line.max(row.line) + 1;
        let mut writer = WriterBuilder::new().from_writer(&mut text);
        writer.write_record((0..row.width()).map(|index| row.get(index))).expect("writing to memory succeeds");
    }
    String::from_utf8_lossy(&text).into_owned()
}
