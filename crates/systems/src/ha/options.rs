//! Option metadata. Each type with options lists them once, next to its fields, with their ranges and units.
//!
//! Scenario validation, the JSON Schema and the settings form all use these lists.

use ha_lab_sim::Micros;

/// A type whose fields can be set.
pub trait HasOptions {
    /// The fields, in the order in which they are validated and shown. An enum is listed only for its variants'
    /// options.
    const OPTIONS: &'static [Field];
}

/// A field that can be set.
#[derive(Clone, Copy, Debug)]
pub struct Field {
    /// The name in scenario files. `[]` after a list's name means every item.
    pub name: &'static str,
    /// The field's type and range.
    pub holds: FieldType,
    /// For an optional duration: its value when it is switched on.
    pub when_on: Option<Micros>,
}

/// The type and range of a field.
#[derive(Clone, Copy, Debug)]
pub enum FieldType {
    /// An integer in an inclusive range.
    Number {
        /// The minimum.
        min: i64,
        /// The maximum.
        max: i64,
        /// The unit in which it is displayed and entered.
        unit: Unit,
    },
    /// A boolean.
    Flag,
    /// A list or string with this maximum length.
    Length(usize),
    /// Nested fields.
    Part(&'static [Field]),
}

/// The unit in which a number is displayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A plain number.
    Count,
    /// Microseconds, shown as milliseconds.
    Ms,
    /// Microseconds, shown as seconds.
    Seconds,
    /// Parts per million, shown as a percentage.
    Ppm,
    /// Parts per million of a value close to 100%, such as an availability.
    Availability,
    /// Thousandths, shown as a percentage.
    Permille,
    /// Thousandths, shown as a decimal number.
    Milli,
    /// Thousandths, shown as a factor.
    Times,
    /// Parts per billion, shown as milliseconds gained per second.
    Drift,
}

/// A millisecond.
pub const MS: i64 = 1_000;
/// A second.
pub const SECOND: i64 = 1_000 * MS;
/// An hour.
pub const HOUR: i64 = 3_600 * SECOND;
/// A day.
pub const DAY: i64 = 24 * HOUR;

/// Whether a field is off. The items of lists omit such fields, because links have a list's items whole.
pub fn is_off<T: Default + PartialEq>(option: &T) -> bool {
    *option == T::default()
}

impl Field {
    /// Makes the field optional, with the value that it takes when switched on.
    #[must_use]
    pub const fn or_none(self, when_on: Micros) -> Self {
        Self { when_on: Some(when_on), ..self }
    }
}

const fn field(name: &'static str, field_type: FieldType) -> Field {
    Field { name, holds: field_type, when_on: None }
}

/// A number in a unit.
pub const fn number(name: &'static str, min: i64, max: i64, unit: Unit) -> Field {
    field(name, FieldType::Number { min, max, unit })
}

/// A count.
pub const fn count(name: &'static str, min: i64, max: i64) -> Field {
    number(name, min, max, Unit::Count)
}

/// A count with an upper limit.
#[expect(clippy::cast_possible_wrap, reason = "all limits fit in an i64")]
pub const fn up_to(name: &'static str, min: i64, limit: usize) -> Field {
    count(name, min, limit as i64)
}

/// A duration shown in milliseconds.
pub const fn ms(name: &'static str, min: i64, max: i64) -> Field {
    number(name, min, max, Unit::Ms)
}

/// A duration shown in seconds.
pub const fn seconds(name: &'static str, min: i64, max: i64) -> Field {
    number(name, min, max, Unit::Seconds)
}

/// A boolean.
pub const fn flag(name: &'static str) -> Field {
    field(name, FieldType::Flag)
}

/// A list or string with a maximum length.
pub const fn length(name: &'static str, max: usize) -> Field {
    field(name, FieldType::Length(max))
}

/// A field whose type has options of its own.
pub const fn part<T: HasOptions>(name: &'static str) -> Field {
    fields(name, T::OPTIONS)
}

/// An enum variant or list item with these options.
pub const fn fields(name: &'static str, inner: &'static [Field]) -> Field {
    field(name, FieldType::Part(inner))
}
