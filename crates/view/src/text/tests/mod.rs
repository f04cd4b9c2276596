//! Checks that every text exists in both languages and is well formed.

mod evaluate;
mod predict;

use ha_lab_test_support::typography;
use ha_lab_text::Lang;

use super::{choose, import, review, weak_spots};

fn typography_error(lang: Lang, text: &str) -> Option<String> {
    typography::error(lang == Lang::Zh, text)
}

fn check_sentence(context: &str, render: impl Fn(Lang) -> String) {
    for lang in Lang::ALL {
        typography::assert_sentence(lang == Lang::Zh, &render(lang), context);
    }
}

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
