//! The labels by which a class names the choices of a question.

use ha_lab_engine::lesson::Choice;

/// The kind of label of a question's choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChoiceLabels {
    /// 1, 2, 3. This is the default, because machines have letters.
    Numbers,
    /// A, B, C.
    Letters,
}

impl ChoiceLabels {
    /// Returns the labels that can't be taken for the choices themselves.
    pub fn of(choices: &[Choice]) -> Self {
        let is_number = |text: &String| {
            let start = text.trim_start_matches(|sign: char| sign.is_whitespace() || "*`$~≈<>≤≥+-−".contains(sign));
            start.starts_with(|sign: char| matches!(sign, '0'..='9' | '０'..='９'))
        };
        let mut texts = choices.iter().flat_map(|choice| [&choice.text.en, &choice.text.zh]);
        if texts.any(is_number) { Self::Letters } else { Self::Numbers }
    }

    /// Returns the label of the choice with this index.
    pub fn label(self, choice: usize) -> char {
        match self {
            Self::Numbers => char::from(b'1' + choice.min(8) as u8),
            Self::Letters => letter(choice),
        }
    }

    /// Returns the index of the choice that a key picks, of this many.
    pub fn choice_for_key(self, key: &str, choices: usize) -> Option<usize> {
        (0..choices).find(|choice| key.eq_ignore_ascii_case(&self.label(*choice).to_string()))
    }
}

/// Returns the letter of a choice, which also identifies it in test IDs: A, B, C and so on.
pub fn letter(choice: usize) -> char {
    char::from(b'A' + choice.min(25) as u8)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::Text;

    use super::*;

    #[test]
    fn choices_that_are_numbers_get_letters() {
        for (texts, label) in [
            (["2", "1"], 'B'),
            (["None", "**99.9%**"], 'B'),
            (["≈ 5 s", "Never"], 'B'),
            (["B", "A"], '2'),
            (["x = 2", "x = 1"], '2'),
        ] {
            let choices =
                texts.map(|text| Choice { text: Text { en: String::new(), zh: text.into() }, ..Choice::default() });
            assert_eq!(ChoiceLabels::of(&choices).label(1), label, "{texts:?}");
        }
        assert_eq!(["b", "1", "c"].map(|key| ChoiceLabels::Letters.choice_for_key(key, 2)), [Some(1), None, None]);
    }
}
