//! Parses and validates a single number in a lesson or a URL.

use ha_lab_engine::lesson::limits;
use ha_lab_engine::snapshot::MAX_TIME_US;
use ha_lab_text::calculator::not_read;
use ha_lab_text::{self as i18n, Lang};
use ha_lab_typed::{self as typed, Quantity};

const SECONDS: Quantity = Quantity::Time { unit_us: 1_000_000 };

/// The kind and range of number that an input accepts. Times are in microseconds, and fractions in percent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NumberInput {
    quantity: Quantity,
    min: u64,
    max: u64,
}

impl NumberInput {
    /// A time in a run. The default unit is seconds.
    pub const TIME: Self = Self { quantity: SECONDS, min: 0, max: MAX_TIME_US };
    /// How long a run plays before it answers a prediction question.
    pub const WAIT: Self = Self { quantity: SECONDS, min: 1_000_000, max: limits::HOURS * 3_600_000_000 };
    /// A percentage, rounded down to an integer.
    pub const PERCENT: Self = Self { quantity: Quantity::Share, min: 0, max: 100 };
    /// A seed. The maximum is the largest integer that a JavaScript number holds exactly.
    pub const SEED: Self = Self { quantity: Quantity::Count, min: 0, max: (1 << 53) - 1 };
    /// The number of votes for a choice in a poll.
    pub const HANDS: Self = Self { quantity: Quantity::Count, min: 0, max: crate::lesson::MOST_HANDS as u64 };

    /// A time in a lesson.
    pub const LESSON_TIME: Self = Self { quantity: SECONDS, min: 0, max: limits::HOURS * 3_600_000_000 };
    /// A challenge's limit on the number of machines.
    pub const MACHINES: Self = Self { quantity: Quantity::Count, min: 1, max: limits::MACHINES };
    /// A task's limit on the number of actions.
    pub const TASK_ACTIONS: Self = Self { quantity: Quantity::Count, min: 1, max: limits::TASK_ACTIONS as u64 };
    /// A count in a challenge's goal.
    pub(crate) const GOAL_COUNT: Self = Self { quantity: Quantity::Count, min: 0, max: limits::COUNT };
    /// An availability, in parts per million.
    pub(crate) const AVAILABILITY: Self = Self { quantity: Quantity::Availability, min: 0, max: 1_000_000 };

    /// Parses a number. Returns `None` exactly when [`NumberInput::complaint`] returns an error.
    pub fn read(self, text: &str) -> Option<u64> {
        let number = typed::read(text, self.quantity).ok().filter(|number| number.to_f64() >= 0.0)?;
        let whole = match self.quantity {
            Quantity::Count => number.whole(),
            Quantity::Share => number.shifted(2).before_the_point(),
            Quantity::Availability => number.shifted(6).before_the_point(),
            _ => number.before_the_point(),
        };
        u64::try_from(whole?).ok().filter(|whole| (self.min..=self.max).contains(whole))
    }

    /// Returns the error message for invalid text.
    pub fn complaint(self, lang: Lang, text: &str) -> Option<String> {
        if let Err(error) = typed::read(text, self.quantity) {
            return Some(not_read(lang, &error));
        }
        let (quantity, max) =
            if self == Self::AVAILABILITY { (Quantity::Share, 100) } else { (self.quantity, self.max) };
        self.read(text).is_none().then(|| i18n::out_of_range(lang, quantity, self.min, max))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn input_gives_either_a_number_or_an_error() {
        for (input, text, number) in [
            (NumberInput::TIME, "1 分 30 秒", Some(90_000_000)),
            (NumberInput::TIME, "1,500", None),
            (NumberInput::TIME, "-3", None),
            (NumberInput::WAIT, "2,5", Some(2_500_000)),
            (NumberInput::WAIT, "500 ms", None),
            (NumberInput::PERCENT, "６７％", Some(67)),
            (NumberInput::PERCENT, "101", None),
            (NumberInput::HANDS, "1,200", Some(1_200)),
            (NumberInput::HANDS, "2.5", None),
            (NumberInput::SEED, "seven", None),
        ] {
            assert_eq!(input.read(text), number, "{text}");
            assert_eq!(input.complaint(Lang::Zh, text).is_some(), number.is_none(), "{text}");
        }
    }
}
