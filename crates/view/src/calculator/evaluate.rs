//! The form that evaluates an incident list: its fields, the user's corrections, and the result.

use ha_lab_study::evaluate::{
    Column, DateOrder, Evaluation, EvaluationError, IncidentFile, Layout, Query, Unit, parse_offset, parse_timestamp,
    parse_year,
};
use ha_lab_theory::explore::Budget;
use ha_lab_typed::NoText;

/// One of the two date fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DateField {
    /// The first day of the observation period.
    From,
    /// The last day of the observation period.
    Until,
}

/// The user's corrections to how a list is read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Overrides {
    /// The column index for a role, or `None` to use no column.
    pub columns: Vec<(Column, Option<usize>)>,
    /// The worksheet or JSON array.
    pub sheet: Option<String>,
    /// The order of day and month.
    pub order: Option<DateOrder>,
    /// The unit of bare durations.
    pub unit: Option<Unit>,
    /// The text of the year field.
    pub year: String,
    /// The text of the time zone field.
    pub zone: String,
    /// What unknown states mean: true for up.
    pub states: Vec<(String, bool)>,
}

impl Overrides {
    /// Whether the year field holds something other than a year.
    pub fn is_year_invalid(&self) -> bool {
        !self.year.trim().is_empty() && parse_year(&self.year).is_none()
    }

    /// Whether the time zone field holds something other than a time zone.
    pub fn is_zone_invalid(&self) -> bool {
        !self.zone.trim().is_empty() && parse_offset(&self.zone).is_none()
    }

    fn query(&self) -> Query {
        let by_number = |(role, index): &(Column, Option<usize>)| (*role, index.map(|index| (index + 1).to_string()));
        Query {
            columns: self.columns.iter().map(by_number).collect(),
            sheet: self.sheet.clone(),
            order: self.order,
            unit: self.unit,
            year: parse_year(&self.year),
            utc_offset_s: parse_offset(&self.zone),
            states: self.states.clone(),
            ..Query::default()
        }
    }
}

/// The form's fields and result.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Form {
    /// The incident list, as typed or opened.
    pub list: String,
    /// Why the opened file couldn't be read as text.
    pub no_text: Option<NoText>,
    /// The text of the two date fields.
    pub days: [String; 2],
    /// Evaluates only this service, if set.
    pub service: Option<String>,
    /// The result or the error. `None` while the list is empty.
    pub answer: Option<Result<Evaluation, EvaluationError>>,
    /// The user's corrections.
    pub overrides: Overrides,
    /// The columns of the list. Known even if there is no result.
    pub layout: Option<Layout>,
    /// The names of the file's sheets.
    pub sheets: Vec<String>,
    /// The opened workbook. `list` shows one of its sheets until the user edits the text.
    pub(super) workbook: Option<Result<IncidentFile, EvaluationError>>,
}

impl Form {
    /// Replaces the list, and drops the corrections.
    pub fn write(&mut self, list: String) {
        *self = Self { list, days: std::mem::take(&mut self.days), ..Self::default() };
    }

    /// Takes an edited list. The corrections are kept as long as it has the same columns.
    pub fn edit(&mut self, list: String) {
        let mut overrides = std::mem::take(&mut self.overrides);
        if self.workbook.is_some() {
            overrides.sheet = None;
        }
        let layout = IncidentFile::from_text(&list).ok().and_then(|file| file.layout(&overrides.query()));
        let has_same_columns = layout.zip(self.layout.take()).is_some_and(|(new, old)| new.headers == old.headers);
        self.write(list);
        if has_same_columns {
            self.overrides = overrides;
        }
    }

    /// Loads a text file, or records why it couldn't be read.
    pub fn open(&mut self, text: Result<String, NoText>) {
        match text {
            Ok(list) => self.write(list),
            Err(reason) => self.no_text = Some(reason),
        }
    }

    /// Opens an xlsx workbook.
    pub fn open_workbook(&mut self, bytes: &[u8]) {
        self.write(String::new());
        self.workbook = Some(IncidentFile::from_xlsx(bytes));
    }

    /// Assigns a role to a column, or to none.
    pub fn assign(&mut self, role: Column, index: Option<usize>) {
        // A duration replaces an end that was chosen earlier.
        let replaces_end = role == Column::Length && index.is_some();
        let is_replaced =
            |assigned: Column| assigned == role || replaces_end && matches!(assigned, Column::End | Column::EndDate);
        self.overrides.columns.retain(|(assigned, _)| !is_replaced(*assigned));
        self.overrides.columns.push((role, index));
        self.service = None;
    }

    /// Selects a sheet. Corrections to another sheet don't apply to it.
    pub fn select_sheet(&mut self, name: Option<String>) {
        self.overrides = Overrides { sheet: name, ..Overrides::default() };
        self.service = None;
    }

    fn day(&self, end: DateField) -> Option<i64> {
        parse_timestamp(&self.days[end as usize], end == DateField::Until)
    }

    /// Whether a date field holds something other than a date.
    pub fn is_wrong(&self, end: DateField) -> bool {
        !self.days[end as usize].trim().is_empty() && self.day(end).is_none()
    }

    /// Sets the order of day and month.
    pub fn mean(&mut self, order: DateOrder) {
        self.overrides.order = Some(order);
    }

    /// Recomputes the result.
    pub fn settle(&mut self, budget: Budget) {
        let (from, until) = (self.day(DateField::From), self.day(DateField::Until));
        let query = Query { budget, from, until, service: self.service.clone(), ..self.overrides.query() };
        if let Some(Ok(workbook)) = &self.workbook {
            self.list = workbook.to_csv(&query).unwrap_or_default();
        }
        let text =
            (self.workbook.is_none() && !self.list.trim().is_empty()).then(|| IncidentFile::from_text(&self.list));
        let file = self.workbook.as_ref().or(text.as_ref());
        let parsed = file.and_then(|file| file.as_ref().ok());
        self.layout = parsed.and_then(|file| file.layout(&query));
        self.sheets = parsed.map_or_default(IncidentFile::sheet_names);
        self.answer = file.map(|file| file.as_ref().map_err(EvaluationError::clone)?.evaluate(&query));
    }

    /// Returns the result, if the evaluation succeeded.
    pub fn found(&self) -> Option<&Evaluation> {
        self.answer.as_ref()?.as_ref().ok()
    }
}

#[cfg(test)]
mod tests {
    use crate::text::evaluate::example;
    use ha_lab_text::Lang;

    use super::*;

    const MONTH: Budget = Budget { objective: 0.999, window_s: 30.0 * 86_400.0 };

    #[test]
    fn the_example_is_the_same_in_both_languages() {
        let found = Lang::ALL.map(|lang| {
            let mut form = Form::default();
            form.write(example(lang).to_owned());
            form.settle(MONTH);
            form.found().expect("the example has an answer").clone()
        });
        assert_eq!(found[0].down_s, found[1].down_s);
        let tests = found.map(|found| found.tests.iter().map(|test| test.scenario).collect::<Vec<_>>());
        assert_eq!(tests[0], tests[1]);
        assert!(tests[0].len() >= 6, "{tests:?}");
    }

    #[test]
    fn a_chosen_column_survives_edits_but_not_another_list() {
        let list = "start,end,resolved\n2025-03-04 10:00,2025-03-04 10:10,2025-03-04 11:00\n";
        let mut form = Form::default();
        form.edit(list.into());
        form.settle(MONTH);
        assert!(matches!(form.answer, Some(Err(EvaluationError::AmbiguousColumn { role: Column::End, .. }))));
        assert_eq!(form.layout.as_ref().unwrap().headers, ["start", "end", "resolved"]);
        form.assign(Column::End, Some(2));
        form.settle(MONTH);
        assert_eq!(form.found().unwrap().down_s, 3_600);
        form.edit(list.replace("11:00", "12:00"));
        form.settle(MONTH);
        assert_eq!(form.found().unwrap().down_s, 7_200);
        form.edit("start,minutes,cause\n2025-03-04 10:00,5,disk\n".into());
        form.settle(MONTH);
        assert_eq!(form.found().unwrap().down_s, 300);
    }

    #[test]
    fn a_workbook_asks_for_its_sheet_and_shows_it_as_text() {
        let mut form = Form::default();
        form.open_workbook(include_bytes!("../../../../tests/data/incidents.xlsx"));
        form.settle(MONTH);
        assert!(matches!(form.answer, Some(Err(EvaluationError::AmbiguousSheet { .. }))));
        form.select_sheet(Some("Shop".into()));
        form.settle(MONTH);
        let outages = form.found().unwrap().outages.clone();
        assert_eq!(outages.len(), 2);
        form.edit(form.list.clone());
        form.settle(MONTH);
        assert_eq!(form.found().unwrap().outages, outages, "the text has the same outages on the same lines");
    }

    #[test]
    fn ambiguous_dates_are_resolved_by_choosing_an_order() {
        let mut form = Form::default();
        form.write("start,minutes\n05/03/2024,10\n".into());
        form.settle(MONTH);
        let Some(Err(EvaluationError::Dates { readings, .. })) = &form.answer else { panic!("{:?}", form.answer) };
        form.mean(readings[0].0);
        form.settle(MONTH);
        assert!(form.found().is_some());
        form.days[DateField::From as usize] = "soon".into();
        assert!(form.is_wrong(DateField::From) && !form.is_wrong(DateField::Until));
    }
}
