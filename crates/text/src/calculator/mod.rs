//! Texts for the calculator: fixed texts, labels, formatted results and input errors.

mod blocks;
mod format;
mod labels;
mod texts;
pub mod years;

pub use blocks::{alive_after, block, needed, refused, unused, weakest_is};
pub use format::{axis_percent, digits, nines, not_read, percent, share, tick_number, time, verdict, wrong};
pub use labels::{architecture, as_fraction, bracketed, cause, downtime_in, in_seconds, input, rule, symbol, unit};
pub use texts::CalculatorTexts;

use crate::Lang;

impl Lang {
    /// Returns this language's full stop.
    pub fn full_stop(self) -> &'static str {
        words!(self, ".", "。")
    }

    /// Returns the fixed texts of the calculator.
    pub fn numbers(self) -> &'static CalculatorTexts {
        match self {
            Self::En => &CalculatorTexts::EN,
            Self::Zh => &CalculatorTexts::ZH,
        }
    }
}
