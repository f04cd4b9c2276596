//! Validation errors: the field, the value found and what was expected. They are data rather than text, so that the command line
//! can print them in one language and the page in two.

use std::fmt;

use ha_lab_typed::json::{Position, SyntaxError};
use ha_lab_typed::{NoText, NumberError, Problem};

/// The errors in a request or in a model's parameters.
pub(crate) type Problems = Vec<Problem<ValidationError>>;

/// The reason a parameter, a request or a typed number is invalid.
#[derive(Clone, Debug, PartialEq)]
pub enum ValidationError {
    /// The field is missing.
    Missing,
    /// The field appears twice in its object.
    Twice,
    /// There is no such parameter; these exist.
    Unknown {
        /// The parameters of this model.
        known: Vec<&'static str>,
    },
    /// MTBF is given where the model takes the mean up time, MTTF.
    Mtbf,
    /// The value has the wrong type.
    Kind {
        /// The value found, as JSON.
        found: String,
        /// The expected type.
        expected: Kind,
    },
    /// The value is not one of the field's keywords.
    Word {
        /// The value found.
        found: String,
        /// The valid keywords.
        known: Vec<&'static str>,
    },
    /// The value is out of range.
    Range {
        /// The value found.
        found: f64,
        /// The valid range.
        expected: Range,
    },
    /// The value is too large relative to another field.
    Order {
        /// The value found.
        found: f64,
        /// The other field.
        other: &'static str,
        /// The other field's value.
        limit: f64,
        /// Whether the two may be the same.
        or_equal: bool,
    },
    /// Too many items, or none.
    Items {
        /// The number of items.
        found: usize,
        /// The maximum number.
        most: usize,
    },
    /// Blocks are nested too deeply.
    Deep {
        /// The nesting depth.
        found: usize,
        /// The maximum depth.
        most: usize,
    },
    /// The string is too long.
    Long {
        /// The length in characters.
        found: usize,
        /// The maximum length.
        most: usize,
    },
    /// The model does not belong to the family.
    Family {
        /// The family that is named.
        found: String,
        /// The families that have the model.
        right: Vec<&'static str>,
    },
    /// The result is too large or too small to represent precisely.
    Digits,
    /// User input is not a single valid number.
    Typed(NumberError),
    /// The file does not contain text.
    NoText(NoText),
    /// The document is not valid JSON.
    Syntax {
        /// The mistake and its position.
        error: Box<SyntaxError>,
        /// The last field name before the mistake, if there is one on the same line.
        field: Option<String>,
    },
    /// The document is larger than the limit.
    TooLarge {
        /// The limit.
        max_bytes: usize,
    },
}

/// The type of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A number.
    Number,
    /// A whole number.
    Whole,
    /// `true` or `false`.
    Bool,
    /// A text.
    Text,
    /// An object.
    Object,
    /// A list.
    List,
    /// An availability, as a number or as a decimal text.
    Availability,
    /// An object with one of the known distributions.
    Distribution,
}

/// A range of numbers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Range {
    /// The unit, such as `hours`; empty for a plain number.
    pub unit: &'static str,
    /// The minimum.
    pub from: f64,
    /// The maximum.
    pub to: f64,
    /// Whether the range includes its ends.
    pub closed: bool,
}

impl Range {
    /// Numbers from `from` to `to`, both included.
    pub const fn closed(unit: &'static str, (from, to): (f64, f64)) -> Self {
        Self { unit, from, to, closed: true }
    }

    /// Whether the range contains `value`.
    pub fn has(&self, value: f64) -> bool {
        if self.closed { self.from <= value && value <= self.to } else { self.from < value && value < self.to }
    }
}

/// Formats a number for people: `1000` rather than `1000.0`, `1e9` rather than `1000000000`.
fn plain(value: f64) -> String {
    let (short, long) = (format!("{value:e}"), value.to_string());
    if value.abs() >= 1e6 && short.len() < long.len() || value.abs() < 1e-4 && value != 0.0 { short } else { long }
}

impl fmt::Display for Range {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (from, to) = (plain(self.from), plain(self.to));
        let gap = if self.unit.is_empty() { "" } else { " " };
        match self.closed {
            true if from == to => write!(f, "{from}"),
            true => write!(f, "from {from} to {to}{gap}{}", self.unit),
            false => write!(f, "above {from} and below {to}{gap}{}", self.unit),
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Number => "a number",
            Self::Whole => "a whole number",
            Self::Bool => "true or false",
            Self::Text => "a text",
            Self::Object => "an object",
            Self::List => "a list",
            Self::Availability => "an availability above 0 and below 1, as a number or as a text like \"0.9995\"",
            Self::Distribution => "an object with one distribution: weibull, lognormal, exponential or constant",
        })
    }
}

impl fmt::Display for ValidationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => write!(f, "is missing"),
            Self::Twice => write!(f, "found more than one; expected this field once"),
            Self::Unknown { known } => write!(f, "is no parameter here; there are {}", known.join(", ")),
            Self::Mtbf => write!(
                f,
                "is no parameter here; this model takes the mean up time, mttf_hours (MTBF minus MTTR, where MTBF is \
                 counted from failure to failure)"
            ),
            Self::Kind { found, expected } => write!(f, "found {found}; expected {expected}"),
            Self::Word { found, known } => write!(f, "found {found}; expected one of {}", known.join(", ")),
            Self::Range { found, expected } => write!(f, "found {}; expected {expected}", plain(*found)),
            Self::Order { found, other, limit, or_equal } => {
                let order = if *or_equal { "at most" } else { "less than" };
                write!(f, "found {}; expected {order} {other}, which is {}", plain(*found), plain(*limit))
            }
            Self::Items { found, most } => write!(f, "found {found} items; expected from 1 to {most}"),
            Self::Deep { found, most } => write!(f, "found {found} blocks within each other; expected at most {most}"),
            Self::Long { found, most } => write!(f, "found {found} characters; expected at most {most}"),
            Self::Family { found, right } => {
                write!(f, "found {found}; expected {}, where this model belongs", right.join(" or "))
            }
            Self::Syntax { error, field } => {
                let field = field.as_ref().map_or_default(|field| format!("{field}: "));
                let Position { line, column } = error.position;
                write!(f, "expected a JSON document; {field}{error} at line {line} column {column}")
            }
            Self::TooLarge { max_bytes } => write!(f, "expected a JSON document; longer than {max_bytes} bytes"),
            // Parsing a request never produces these two; their messages are in `ha-lab-text`.
            Self::Typed(error) => write!(f, "expected a number; found {error:?}"),
            Self::NoText(why) => write!(f, "expected a text; found {why:?}"),
            Self::Digits => write!(
                f,
                "the result is smaller or greater than numbers can say here; take fewer nodes or less extreme times"
            ),
        }
    }
}
