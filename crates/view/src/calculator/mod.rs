//! The state of the availability calculator: each field's text, unit and parsed value.
//!
//! Invalid input marks its field with an error, and the last valid result stays on screen.

pub mod blocks;
pub mod evaluate;
pub mod formula;
mod stored;

use ha_lab_text::Lang;
use ha_lab_theory::ValidationError;
use ha_lab_theory::article::Row;
use ha_lab_theory::explore::{
    Amount, Answer, Architecture, Basis, Budget, Input, InputError, Inputs, TIMES, Time, read_as,
};
use ha_lab_typed::{Quantity, is_clearly};

use crate::calculator::blocks::Editor;

/// The number of steps on a slider.
pub const STEPS: u32 = 1_000;

/// Identifies a field of the calculator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// An input of the architecture.
    Input(Input),
    /// The availability of a part in a block diagram.
    Availability,
    /// The availability objective (SLO), shown in percent.
    Objective,
    /// The window of the objective.
    Window,
    /// The master's MTBF in the article's formula.
    ArticleMaster,
    /// The standby's MTBF in the article's formula.
    ArticleStandby,
    /// The repair time, which the article's formula leaves out.
    ArticleRepair,
}

/// The state of one field.
#[derive(Clone, Debug, PartialEq)]
pub struct FieldState {
    /// Which field this is.
    pub field: Field,
    /// The text as typed.
    pub text: String,
    /// The unit, if the value is a time.
    pub unit: Time,
    /// The last valid value. Times are in seconds.
    pub value: f64,
    /// The error in the text.
    pub wrong: Option<ValidationError>,
}

/// The calculator's state.
#[derive(Clone, Debug, PartialEq)]
pub struct Calculator {
    /// The current inputs.
    pub inputs: Inputs,
    /// The inputs that `answer` was computed for.
    pub shown: Inputs,
    /// The last valid result.
    pub answer: Answer,
    /// The fields.
    pub entries: Vec<FieldState>,
    /// The input on the chart's x-axis.
    pub moved: Input,
    /// The inputs of the article's master and standby formula.
    pub article: Row,
    /// The objective and its window.
    pub budget: Budget,
    /// An error that doesn't belong to a single field.
    pub wrong: Option<ValidationError>,
    /// The block diagram editor, created on first use.
    editor: Option<Box<Editor>>,
    /// Whether the block diagram is shown instead of an architecture.
    shows_editor: bool,
    /// The field being typed into, and its value before the typing began.
    typing: Option<(Field, f64)>,
}

impl Field {
    /// Returns the field's identifier on the page.
    pub fn name(self) -> &'static str {
        match self {
            Self::Input(input) => input.name(),
            Self::Availability => "part-availability",
            Self::Objective => "objective",
            Self::Window => "window",
            Self::ArticleMaster => "article-master",
            Self::ArticleStandby => "article-standby",
            Self::ArticleRepair => "article-repair",
        }
    }

    /// Returns the kind of quantity.
    pub fn amount(self) -> Amount {
        match self {
            Self::Input(input) => input.amount(),
            Self::Availability | Self::Objective => Amount::Share,
            _ => Amount::Time,
        }
    }

    /// Returns how to parse the field. A time without a unit is in `unit`.
    fn quantity(self, unit: Time) -> Quantity {
        match self.amount() {
            Amount::Time => Quantity::Time { unit_us: (unit.seconds() * 1e6) as u64 },
            Amount::Share if self == Self::Input(Input::CommonCause) => Quantity::Share,
            Amount::Share => Quantity::Availability,
            Amount::Count => Quantity::Count,
            Amount::Factor => Quantity::Number,
        }
    }

    /// Returns the input whose limits and slider range this field uses.
    fn limits_from(self) -> Input {
        match self {
            Self::Input(input) => input,
            Self::Availability | Self::Objective => Input::Coverage,
            Self::ArticleRepair => Input::Mttr,
            _ => Input::Mttf,
        }
    }

    fn default_value(self) -> (f64, Time) {
        match self {
            Self::Input(input) => (input.start(), input.unit()),
            Self::Availability | Self::Objective => (0.999, Time::Hour),
            Self::Window => (30.0 * 86_400.0, Time::Day),
            Self::ArticleMaster | Self::ArticleStandby => (3_600_000.0, Time::Hour),
            Self::ArticleRepair => (3_600.0, Time::Hour),
        }
    }

    fn check(self, value: f64) -> Result<f64, ValidationError> {
        if matches!(self, Self::Availability | Self::Objective) {
            // 0 and 1 are excluded: neither gives a useful error budget, and no part is always up.
            let expected = ha_lab_theory::Range { unit: "", from: 0.0, to: 1.0, closed: false };
            return if expected.has(value) {
                Ok(value)
            } else {
                Err(ValidationError::Range { found: value, expected })
            };
        }
        self.limits_from().check(value)
    }
}

impl FieldState {
    fn new(field: Field) -> Self {
        let (value, unit) = field.default_value();
        Self::of(field, value, unit)
    }

    /// Creates a field with a valid value.
    pub(crate) fn of(field: Field, value: f64, unit: Time) -> Self {
        Self { field, text: show(field, value, unit), unit, value, wrong: None }
    }

    /// Returns the slider position, from 0 to [`STEPS`].
    pub fn place(&self, nodes: u32) -> u32 {
        (self.field.limits_from().span(nodes).place(self.value) * f64::from(STEPS)) as u32
    }

    /// Sets the text from a slider position, rounded to a few digits. For a fraction near 1, it rounds the complement.
    pub(crate) fn slide(&mut self, step: u32, nodes: u32) {
        let value = self.field.limits_from().span(nodes).at(f64::from(step) / f64::from(STEPS));
        let value = match self.field.amount() {
            Amount::Time => rounded(value / self.unit.seconds()) * self.unit.seconds(),
            Amount::Share if value > 0.5 && value < 1.0 => 1.0 - format!("{:.1e}", 1.0 - value).parse().unwrap_or(0.0),
            Amount::Share | Amount::Factor => format!("{value:.2}").parse().unwrap_or(value),
            Amount::Count => value,
        };
        self.text = show(self.field, value, self.unit);
    }

    /// Changes the unit and keeps the value.
    pub(crate) fn measure(&mut self, unit: usize) {
        let unit = TIMES[unit.min(TIMES.len() - 1)];
        if self.wrong.is_none() {
            self.text = show(self.field, self.value, unit);
        }
        self.unit = unit;
    }

    /// Parses and validates the text.
    pub(crate) fn read(&self) -> Result<f64, ValidationError> {
        self.field.check(read_as(&self.text, self.field.quantity(self.unit))?)
    }

    /// Whether the text can't be read as a number yet, for example because it is incomplete or ambiguous.
    pub(crate) fn is_incomplete(&self) -> bool {
        matches!(self.wrong, Some(ValidationError::Typed(_)))
    }

    /// Returns the parsed value in the field's unit, if the user wrote it in another notation.
    pub fn understood(&self) -> Option<String> {
        let shown = show(self.field, self.value, self.unit);
        (self.wrong.is_none() && !is_clearly(&self.text, &shown)).then_some(shown)
    }
}

/// Formats a value for a field, without trailing zeros. Fractions are shown in percent.
pub fn show(field: Field, value: f64, unit: Time) -> String {
    match field.amount() {
        Amount::Time => format_number(value / unit.seconds()),
        Amount::Share => {
            // Shift the decimal point in the text, because multiplying by 100 would add rounding errors.
            let parsed: f64 = format!("{value:e}").parse().unwrap_or(value);
            let (digits, exponent) =
                format!("{parsed:e}").split_once('e').map_or((String::new(), 0), |(digits, exponent)| {
                    (digits.to_owned(), exponent.parse::<i32>().unwrap_or(0))
                });
            let percent = format_number(format!("{digits}e{}", exponent + 2).parse().unwrap_or(value * 100.0));
            // Without a percent sign, an availability of "0.9" would be read back as 90%.
            let is_small = value > 0.0 && value <= 0.01 && field.quantity(unit) == Quantity::Availability;
            if is_small { percent + "%" } else { percent }
        }
        Amount::Count | Amount::Factor => format_number(value),
    }
}

/// Formats a number with at most twelve digits, which hides rounding errors. Very large and very small numbers get an
/// exponent.
fn format_number(value: f64) -> String {
    if value == 0.0 || !value.is_finite() {
        return "0".into();
    }
    let rounded: f64 = format!("{value:.11e}").parse().unwrap_or(value);
    if (1e-6..1e12).contains(&rounded.abs()) { rounded.to_string() } else { format!("{rounded:e}") }
}

/// Rounds to three significant digits.
fn rounded(value: f64) -> f64 {
    format!("{value:.2e}").parse().unwrap_or(value)
}

impl Default for Calculator {
    fn default() -> Self {
        Self::new()
    }
}

impl Calculator {
    /// Creates a calculator for a pair whose failover usually succeeds.
    pub fn new() -> Self {
        let inputs = Inputs::of(Architecture::Coverage);
        let mut fields: Vec<Field> = Vec::new();
        for architecture in Architecture::ALL {
            for input in architecture.inputs() {
                if !fields.contains(&Field::Input(*input)) {
                    fields.push(Field::Input(*input));
                }
            }
        }
        fields.extend([
            Field::Objective,
            Field::Window,
            Field::ArticleMaster,
            Field::ArticleStandby,
            Field::ArticleRepair,
        ]);
        let answer = inputs.answer().expect("the default inputs are valid");
        let article = Row { mtbf_master_hours: 1_000.0, mtbf_slave_hours: 1_000.0, mttr_hours: 1.0 };
        let budget = Budget { objective: 0.999, window_s: 30.0 * 86_400.0 };
        let entries = fields.into_iter().map(FieldState::new).collect();
        Self {
            shown: inputs.clone(),
            inputs,
            answer,
            entries,
            moved: Input::Failover,
            article,
            budget,
            wrong: None,
            editor: None,
            shows_editor: false,
            typing: None,
        }
    }

    /// Returns a field's state. The selected block's fields take precedence while the editor is shown.
    pub fn entry(&self, field: Field) -> &FieldState {
        let in_editor = self.board().and_then(|editor| editor.entries.iter().find(|entry| entry.field == field));
        if let Some(entry) = in_editor {
            return entry;
        }
        self.entries.iter().find(|entry| entry.field == field).unwrap_or(&self.entries[0])
    }

    fn entry_mut(&mut self, field: Field) -> &mut FieldState {
        let index = self.entries.iter().position(|entry| entry.field == field).unwrap_or(0);
        &mut self.entries[index]
    }

    /// Selects an architecture and keeps the field values.
    pub fn choose(&mut self, architecture: Architecture) {
        self.shows_editor = false;
        self.inputs.architecture = architecture;
        if !architecture.inputs().contains(&self.moved) {
            let preferred = [Input::Failover, Input::Lease, Input::Election, Input::Nodes, Input::Mttr];
            let best = preferred.into_iter().find(|input| architecture.inputs().contains(input));
            self.moved = best.unwrap_or(Input::Mttr);
        }
        self.recompute();
    }

    /// Shows a single machine with a measured MTTF and MTTR, in seconds.
    pub fn use_measured(&mut self, mttf_s: f64, mttr_s: f64) {
        self.choose(Architecture::Single);
        let up_time_s = if self.inputs.basis == Basis::Mtbf { mttf_s + mttr_s } else { mttf_s };
        for (input, seconds) in [(Input::Mttf, up_time_s), (Input::Mttr, mttr_s)] {
            let hours = ha_lab_text::calculator::digits(seconds / 3_600.0, 4);
            self.type_in(Field::Input(input), format!("{hours} h"));
        }
    }

    /// Sets how the up times are interpreted.
    pub fn count_from(&mut self, basis: Basis) {
        self.inputs.basis = basis;
        self.recompute();
    }

    /// Sets a field's text.
    pub fn type_in(&mut self, field: Field, text: String) {
        if let Some(editor) = self.editor_of(field) {
            return editor.type_in(field, text);
        }
        if self.typing.is_none_or(|(other, _)| other != field) {
            self.typing = Some((field, self.entry(field).value));
        }
        self.entry_mut(field).text = text;
        self.recompute();
    }

    /// Sets a field from its slider.
    pub fn slide(&mut self, field: Field, step: u32) {
        if let Some(editor) = self.editor_of(field) {
            return editor.slide(field, step);
        }
        let nodes = self.inputs.nodes();
        self.typing = None;
        self.entry_mut(field).slide(step, nodes);
        self.recompute();
    }

    /// Changes a field's unit and keeps its value.
    pub fn measure(&mut self, field: Field, unit: usize) {
        if let Some(editor) = self.editor_of(field) {
            return editor.measure(field, unit);
        }
        self.typing = None;
        self.entry_mut(field).measure(unit);
        self.recompute();
    }

    /// Returns the block diagram editor, if it is shown.
    pub fn board(&self) -> Option<&Editor> {
        self.editor.as_deref().filter(|_| self.shows_editor)
    }

    /// Like [`Self::board`], but mutable.
    pub fn board_mut(&mut self) -> Option<&mut Editor> {
        self.editor.as_deref_mut().filter(|_| self.shows_editor)
    }

    /// Returns the editor, if `field` belongs to its selected block.
    fn editor_of(&mut self, field: Field) -> Option<&mut Editor> {
        self.board_mut().filter(|editor| editor.entries.iter().any(|entry| entry.field == field))
    }

    /// Whether the block diagram editor has been opened.
    pub fn has_board(&self) -> bool {
        self.editor.is_some()
    }

    /// Shows the block diagram editor instead of an architecture.
    pub fn compose(&mut self, lang: Lang) {
        self.shows_editor = true;
        self.editor.get_or_insert_with(|| Box::new(Editor::new(lang))).speak(lang);
    }

    /// Returns the result to display: the block diagram's or the architecture's.
    pub fn said(&self) -> &Answer {
        self.board().map_or(&self.answer, |editor| &editor.whole)
    }

    /// Returns the number of nodes, which limits the sliders.
    pub fn nodes(&self) -> u32 {
        self.board().map_or_else(|| self.inputs.nodes(), Editor::nodes)
    }

    /// Parses all fields, and recomputes the result if they are valid.
    fn recompute(&mut self) {
        self.wrong = None;
        for index in 0..self.entries.len() {
            let entry = &mut self.entries[index];
            match entry.read() {
                Ok(value) => (entry.value, entry.wrong) = (value, None),
                Err(error) => entry.wrong = Some(error),
            }
            if let (Some((field, before)), true) = (self.typing, entry.is_incomplete())
                && field == entry.field
            {
                // The number is incomplete, so also revert the digits typed before, such as the "1" of "1,0".
                entry.value = before;
            }
            let (field, value) = (entry.field, entry.value);
            match field {
                Field::Input(input) => self.inputs.set(input, value),
                Field::Availability => {}
                Field::Objective => self.budget.objective = value,
                Field::Window => self.budget.window_s = value,
                Field::ArticleMaster => self.article.mtbf_master_hours = value / 3_600.0,
                Field::ArticleStandby => self.article.mtbf_slave_hours = value / 3_600.0,
                Field::ArticleRepair => self.article.mttr_hours = value / 3_600.0,
            }
        }
        let inputs = self.inputs.architecture.inputs();
        let is_invalid = |entry: &FieldState| entry.wrong.is_some() && !entry.is_incomplete();
        if inputs.iter().any(|input| is_invalid(self.entry(Field::Input(*input)))) {
            return;
        }
        match self.inputs.answer() {
            Ok(answer) => (self.answer, self.shown) = (answer, self.inputs.clone()),
            Err(errors) => errors.into_iter().for_each(|input_error| self.set_error(input_error)),
        }
    }

    fn set_error(&mut self, input_error: InputError) {
        match input_error.input {
            Some(input) => self.entry_mut(Field::Input(input)).wrong = Some(input_error.wrong),
            None => self.wrong = Some(input_error.wrong),
        }
    }

    /// Whether the result is up to date and its inputs are valid.
    pub fn is_good(&self) -> bool {
        if let Some(editor) = self.board() {
            return editor.is_good();
        }
        self.shown == self.inputs
            && self.inputs.architecture.inputs().iter().all(|input| self.entry(Field::Input(*input)).wrong.is_none())
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_theory::Kind;
    use ha_lab_typed::NumberError;

    use super::*;

    #[test]
    fn invalid_input_is_marked_and_keeps_the_last_result() {
        let mut calculator = Calculator::new();
        let before = calculator.answer.clone();
        for invalid in ["0", "-5", "many", "", "1e999", "inf", "1e-30"] {
            calculator.type_in(Field::Input(Input::Mttf), invalid.into());
            assert!(calculator.entry(Field::Input(Input::Mttf)).wrong.is_some(), "'{invalid}'");
            assert_eq!(calculator.answer, before, "'{invalid}'");
            assert!(!calculator.is_good());
        }
        calculator.type_in(Field::Input(Input::Mttf), "2000".into());
        assert!(calculator.is_good() && calculator.answer.availability.down < before.availability.down);
        calculator.choose(Architecture::KOfN);
        calculator.type_in(Field::Input(Input::Needed), "7".into());
        assert!(
            matches!(calculator.entry(Field::Input(Input::Needed)).wrong, Some(ValidationError::Range { .. })),
            "7 of 3"
        );
        calculator.type_in(Field::Input(Input::Needed), "1.5".into());
        let error = &calculator.entry(Field::Input(Input::Needed)).wrong;
        assert!(matches!(error, Some(ValidationError::Kind { expected: Kind::Whole, .. })), "{error:?}");
        calculator.type_in(Field::Input(Input::Nodes), "102".into());
        assert!(calculator.entry(Field::Input(Input::Nodes)).wrong.is_some(), "more nodes than allowed");
    }

    /// People use decimal commas, thousands separators, units and full-width digits.
    #[test]
    fn common_number_notations_are_accepted() {
        for (field, text, value, understood) in [
            (Field::Objective, "99,9", 0.999, Some("99.9")),
            (Field::Objective, "99.9%", 0.999, Some("99.9")),
            (Field::Objective, "0.999", 0.999, Some("99.9")),
            (Field::Objective, "９９．９", 0.999, Some("99.9")),
            (Field::Input(Input::Mttf), "1,000", 3.6e6, Some("1000")),
            (Field::Input(Input::Mttf), "1 000", 3.6e6, Some("1000")),
            (Field::Input(Input::Mttf), "1e3", 3.6e6, None),
            (Field::Input(Input::Mttr), "30 min", 1_800.0, Some("0.5")),
            (Field::Input(Input::Mttr), "2 小时", 7_200.0, Some("2")),
            (Field::Input(Input::CommonCause), "0.5", 0.005, None),
        ] {
            let mut calculator = Calculator::new();
            calculator.type_in(field, text.into());
            let entry = calculator.entry(field);
            assert_eq!((entry.value, entry.wrong.as_ref()), (value, None), "'{text}'");
            assert_eq!(entry.understood().as_deref(), understood, "'{text}'");
        }
    }

    #[test]
    fn an_incomplete_number_does_not_change_the_result() {
        let mut calculator = Calculator::new();
        let (mttf, before) = (Field::Input(Input::Mttf), calculator.answer.clone());
        for text in ["1,", "1,0", "1,00"] {
            // The digit before the comma is a valid number by itself.
            calculator.type_in(mttf, "1".into());
            assert_ne!(calculator.answer, before);
            calculator.type_in(mttf, text.into());
            assert!(!calculator.is_good() && calculator.answer == before, "'{text}' is an incomplete number");
        }
        calculator.type_in(Field::Objective, "99".into());
        calculator.type_in(Field::Objective, "99.".into());
        assert_eq!(calculator.budget.objective.to_string(), "0.999");
        calculator.type_in(mttf, "1,000".into());
        assert!(calculator.is_good() && calculator.answer == before);
        calculator.type_in(mttf, "1,500".into());
        assert!(matches!(calculator.entry(mttf).wrong, Some(ValidationError::Typed(NumberError::Ambiguous { .. }))));
    }

    #[test]
    fn changing_the_unit_keeps_the_value() {
        let mut calculator = Calculator::new();
        let before = calculator.answer.clone();
        let mttf = Field::Input(Input::Mttf);
        for (unit, text) in [(3, "41.6666666667"), (2, "1000"), (0, "3600000"), (4, "0.114155251142")] {
            calculator.measure(mttf, unit);
            assert_eq!(calculator.entry(mttf).text, text);
            assert!((calculator.answer.availability.down / before.availability.down - 1.0).abs() < 1e-9);
        }
    }

    #[test]
    fn sliders_give_round_valid_numbers() {
        for architecture in Architecture::ALL {
            let mut calculator = Calculator::new();
            calculator.choose(architecture);
            for input in architecture.inputs() {
                let before = calculator.entry(Field::Input(*input)).text.clone();
                for step in [0, 1, 333, 500, 999, 1_000] {
                    calculator.slide(Field::Input(*input), step);
                    let entry = calculator.entry(Field::Input(*input));
                    assert!(entry.text.len() <= 12, "{input:?} at {step}: '{}'", entry.text);
                    let only_together = matches!(input, Input::Nodes | Input::Mttf | Input::Mttr);
                    assert!(entry.wrong.is_none() || only_together, "{input:?} at {step}: {:?}", entry.wrong);
                }
                calculator.type_in(Field::Input(*input), before);
            }
        }
    }

    #[test]
    fn measured_times_give_the_measured_availability_however_up_times_are_counted() {
        for basis in [Basis::Mttf, Basis::Mtbf] {
            for (mttf_hours, mttr_hours, availability) in [(324.0, 36.0, 0.9), (10.0, 30.0, 0.25)] {
                let mut calculator = Calculator::new();
                calculator.count_from(basis);
                calculator.use_measured(mttf_hours * 3_600.0, mttr_hours * 3_600.0);
                assert!((calculator.said().availability.up - availability).abs() < 1e-9, "{basis:?}, {mttf_hours} h");
            }
        }
    }

    #[test]
    fn percentages_keep_their_digits() {
        let mut calculator = Calculator::new();
        let coverage = Field::Input(Input::Coverage);
        calculator.type_in(coverage, "99.9999".into());
        assert_eq!(calculator.inputs.get(Input::Coverage).to_string(), "0.999999");
        assert_eq!(show(coverage, 0.999_999, Time::Hour), "99.9999");
        assert_eq!(show(coverage, 0.07, Time::Hour), "7");
    }
}
