//! An opened incident list in any supported format, and the choice among its sheets.

use super::sheet::{Origin, Sheet};
use super::table::{Layout, Table, has_date};
use super::values::service_key;
use super::{Evaluation, EvaluationError, Query, delimited, json, list, xlsx};
use crate::limits;

/// A parsed CSV, JSON or xlsx file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IncidentFile {
    /// At least one.
    sheets: Vec<Sheet>,
}

impl IncidentFile {
    /// How much of a file to read: one byte more than the largest text or workbook, which shows that it is too large.
    pub const BYTES_TO_READ: usize = {
        let text = ha_lab_typed::max_file_bytes(limits::INCIDENT_BYTES);
        1 + if text > limits::WORKBOOK_BYTES { text } else { limits::WORKBOOK_BYTES }
    };

    /// Parses CSV, JSON or JSON Lines.
    ///
    /// # Errors
    ///
    /// The text is empty, too long or invalid JSON.
    pub fn from_text(text: &str) -> Result<Self, EvaluationError> {
        let text = text.trim_start_matches('\u{feff}');
        if text.trim().is_empty() {
            return Err(EvaluationError::Empty);
        }
        if text.len() > limits::INCIDENT_BYTES {
            return Err(EvaluationError::TooLong);
        }
        let text = without_code_fence(text);
        Ok(Self { sheets: if json::is_json(text) { json::read(text)? } else { vec![delimited::read(text)] } })
    }

    /// Whether a file is a ZIP archive, as every xlsx workbook is.
    pub fn is_xlsx(bytes: &[u8]) -> bool {
        bytes.starts_with(b"PK\x03\x04")
    }

    /// Parses an xlsx workbook.
    ///
    /// # Errors
    ///
    /// The workbook is too large, packed or unpacked, or the file is not a workbook.
    pub fn from_xlsx(bytes: &[u8]) -> Result<Self, EvaluationError> {
        Ok(Self { sheets: xlsx::read(bytes)? })
    }

    /// The names of the worksheets, or of the arrays and records in a JSON document.
    pub fn sheet_names(&self) -> Vec<String> {
        names(self.sheets.iter())
    }

    /// The selected sheet as CSV, for showing a workbook as text.
    pub fn to_csv(&self, query: &Query) -> Option<String> {
        self.sheet(query).ok().map(delimited::write)
    }

    /// The columns of the selected sheet and their roles. Available even if the roles are incomplete or ambiguous.
    pub fn layout(&self, query: &Query) -> Option<Layout> {
        Some(Table::new(self.sheet(query).ok()?, query).ok()?.layout)
    }

    /// Computes the availability and all other results.
    ///
    /// # Errors
    ///
    /// Why the list cannot be evaluated, or what the user has to decide first.
    pub fn evaluate(&self, query: &Query) -> Result<Evaluation, EvaluationError> {
        let sheet = self.sheet(query)?;
        let table = Table::new(sheet, query)?;
        table.check()?;
        let mut list = list::read(&table, query)?;
        list.assumptions.unread_sheets = self.unread(sheet);
        Evaluation::of(list, query)
    }

    /// The other sheets that have dates, each with the number of such rows.
    fn unread(&self, read: &Sheet) -> Vec<(String, usize)> {
        // The top level of a JSON document has the objects in it as columns.
        let is_unread = |other: &&Sheet| {
            !std::ptr::eq(*other, read)
                && !other.name.is_empty()
                && (other.origin == Origin::List || !read.name.is_empty())
        };
        let dated = |sheet: &Sheet| (sheet.name.clone(), sheet.rows.iter().filter(|row| has_date(row)).count());
        self.sheets.iter().filter(is_unread).map(dated).filter(|(_, rows)| *rows > 0).collect()
    }

    /// The sheet that the user named, or the only one with incidents.
    fn sheet(&self, query: &Query) -> Result<&Sheet, EvaluationError> {
        if let Some(name) = &query.sheet {
            let sheet = self.sheets.iter().find(|sheet| service_key(&sheet.name) == service_key(name));
            return sheet
                .ok_or_else(|| EvaluationError::UnknownSheet { name: name.clone(), sheets: self.sheet_names() });
        }
        if let [only] = &self.sheets[..] {
            return Ok(only);
        }
        let has_incidents = |sheet: &&Sheet| match Table::new(sheet, query) {
            Ok(table) => table.is_complete(),
            Err(error) => error == EvaluationError::TooMany,
        };
        let mut lists: Vec<_> = self.sheets.iter().filter(has_incidents).collect();
        // A JSON object with a period and an array of incidents is a report, not itself an incident.
        let rank = |sheet: &Sheet| match sheet.origin {
            Origin::List if !sheet.name.is_empty() => 0,
            Origin::Object if sheet.rows.len() > 1 => 1,
            Origin::List => 2,
            Origin::Object => 3,
        };
        let best = lists.iter().map(|sheet| rank(sheet)).min();
        lists.retain(|sheet| Some(rank(sheet)) == best);
        match &lists[..] {
            // The largest sheet gives the most useful error.
            [] => self.sheets.iter().rev().max_by_key(|sheet| sheet.rows.len()).ok_or(EvaluationError::Empty),
            [only] => Ok(only),
            several => Err(EvaluationError::AmbiguousSheet { sheets: names(several.iter().copied()) }),
        }
    }
}

/// The content of a Markdown code block, with its line numbers unchanged. Other text is returned as it is.
fn without_code_fence(text: &str) -> &str {
    let content = text.strip_prefix("```").and_then(|rest| rest.trim_end().strip_suffix("```"));
    content.map_or(text, |content| content.trim_start_matches(char::is_alphanumeric))
}

fn names<'a>(sheets: impl Iterator<Item = &'a Sheet>) -> Vec<String> {
    sheets.map(|sheet| sheet.name.clone()).filter(|name| !name.is_empty()).collect()
}
