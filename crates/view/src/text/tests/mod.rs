//! Checks that every text exists in both languages and is well formed.

mod evaluate;
mod predict;
#[path = "../../../../text/src/tests/typography.rs"]
mod typography;

use ha_lab_text::Lang;

use self::typography::{check_sentence, typography_error};
use super::{choose, import, review, weak_spots};

#[test]
fn fixed_texts_are_well_formed() {
    let all = [
        super::evaluate::EvaluateTexts::ALL,
        choose::ChooseTexts::ALL,
        weak_spots::FaultTexts::ALL,
        review::ReviewTexts::ALL,
        import::ImportTexts::ALL,
        import::evidence::EvidenceTexts::ALL,
    ];
    for (field, texts) in all.concat() {
        for (lang, text) in Lang::ALL.into_iter().zip(texts) {
            assert!(!text.is_empty(), "{field} is empty");
            assert_eq!(typography_error(lang, text), None, "{field}: {text}");
        }
    }
}
