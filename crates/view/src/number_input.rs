//! A single number that is typed into a lesson or an address: what it may be, and what is said if it is not that.

use ha_lab_engine::lesson::limits;
use ha_lab_engine::snapshot::MAX_TIME_US;
use ha_lab_text::numbers::not_read;
use ha_lab_text::{self as i18n, Lang};
use ha_lab_typed::{self as typed, Wanted};

const SECONDS: Wanted = Wanted::Time { unit_us: 1_000_000 };

/// What a field takes. Times are in microseconds, shares in percent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NumberInput {
    wanted: Wanted,
    least: u64,
    most: u64,
}

impl NumberInput {
    /// A time in a run; seconds, if no unit is named.
    pub const TIME: Self = Self { wanted: SECONDS, least: 0, most: MAX_TIME_US };
    /// How long a run plays before it answers a question.
    pub const WAIT: Self = Self { wanted: SECONDS, least: 1_000_000, most: limits::HOURS * 3_600_000_000 };
    /// A share, down to whole percent.
    pub const PERCENT: Self = Self { wanted: Wanted::Share, least: 0, most: 100 };
    /// A seed: what JSON holds exactly.
    pub const SEED: Self = Self { wanted: Wanted::Count, least: 0, most: (1 << 53) - 1 };
    /// Hands that are raised for a choice.
    pub const HANDS: Self = Self { wanted: Wanted::Count, least: 0, most: super::lesson::MOST_HANDS as u64 };

    /// The number; none exactly if there is a [`NumberInput::complaint`].
    pub fn read(self, text: &str) -> Option<u64> {
        let number = typed::read(text, self.wanted).ok().filter(|number| number.to_f64() >= 0.0)?;
        let whole = match self.wanted {
            Wanted::Count => number.whole(),
            Wanted::Share => number.shifted(2).before_the_point(),
            _ => number.before_the_point(),
        };
        u64::try_from(whole?).ok().filter(|whole| (self.least..=self.most).contains(whole))
    }

    /// What is wrong with it.
    pub fn complaint(self, lang: Lang, text: &str) -> Option<String> {
        if let Err(why) = typed::read(text, self.wanted) {
            return Some(not_read(lang, &why));
        }
        self.read(text).is_none().then(|| i18n::out_of_range(lang, self.wanted, self.least, self.most))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_typed_is_read_or_complained_of() {
        for (entry, text, number) in [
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
            assert_eq!(entry.read(text), number, "{text}");
            assert_eq!(entry.complaint(Lang::Zh, text).is_some(), number.is_none(), "{text}");
        }
    }
}
