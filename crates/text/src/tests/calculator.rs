//! Checks the calculator's texts.

use ha_lab_theory::blocks::Block;
use ha_lab_theory::explore::{Amount, Architecture, Basis, Inputs, Symbol};
use ha_lab_theory::{Kind, ValidationError};

use super::{check_sentence, typography_error};
use crate::Lang;
use crate::calculator::{CalculatorTexts, architecture, block, cause, input, needed, symbol, weakest_is, wrong};

#[test]
fn fixed_texts_of_the_calculator_are_well_formed() {
    for (field, texts) in CalculatorTexts::ALL {
        for (lang, text) in Lang::ALL.into_iter().zip(texts) {
            let typography_error = typography_error(lang, text).filter(|_| *field != "csv");
            assert_eq!(typography_error, None, "{field}: {text}");
        }
    }
}

#[test]
fn block_diagram_texts_are_well_formed() {
    check_sentence("the weakest", |lang| {
        weakest_is(lang, words!(lang, "Database", "数据库"), "63 %", words!(lang, "2 h", "2 小时"))
    });
    let unnamed = [
        Block::part("", 1.0, 1.0),
        Block::series("", Vec::new()),
        Block::parallel("", 1, Vec::new()),
        Block::built("", Inputs::of(Architecture::Quorum)),
    ];
    for lang in Lang::ALL {
        for case in &unnamed {
            assert_eq!(typography_error(lang, &block(lang, case)), None, "{case:?}");
        }
        assert_eq!(typography_error(lang, &needed(lang, 2, 3)), None);
    }
    let errors = [
        ValidationError::Missing,
        ValidationError::Twice,
        ValidationError::Unknown { known: vec!["mttf_hours"] },
        ValidationError::Mtbf,
        ValidationError::Word { found: "\"x\"".into(), known: vec!["pair"] },
        ValidationError::Items { found: 0, most: 100 },
        ValidationError::Deep { found: 11, most: 10 },
        ValidationError::Long { found: 41, most: 40 },
        ValidationError::Family { found: "\"single\"".into(), right: vec!["composite"] },
        ValidationError::Kind { found: "\"x\"".into(), expected: Kind::Availability },
    ];
    for case in &errors {
        let chinese = wrong(Lang::Zh, case, Amount::Factor);
        assert!(chinese.ends_with('。') && chinese.chars().any(|letter| letter > '\u{4e00}'), "{chinese}");
        assert!(wrong(Lang::En, case, Amount::Factor).ends_with('.'), "{case:?}");
    }
}

#[test]
fn every_calculator_label_has_an_explanation() {
    for case in Architecture::ALL {
        check_sentence("architecture", |lang| architecture(lang, case).explain.into());
        for lang in Lang::ALL {
            assert_eq!(typography_error(lang, architecture(lang, case).name), None, "{case:?}");
        }
        for kind in [Basis::Mttf, Basis::Mtbf] {
            for field in case.inputs() {
                check_sentence("input", |lang| input(lang, *field, kind).explain.into());
                let name = input(Lang::En, *field, kind).name;
                let expected = if kind == Basis::Mtbf { "MTBF" } else { "MTTF" };
                assert!(!field.is_up_time() || name.contains(expected), "{name} must say MTTF or MTBF");
            }
        }
        let inputs = Inputs::of(case);
        let answer = inputs.answer().expect("valid inputs");
        for lang in Lang::ALL {
            for (item, _) in &answer.causes {
                assert_eq!(typography_error(lang, cause(lang, *item)), None);
            }
        }
    }
    for item in Symbol::ALL {
        for lang in Lang::ALL {
            assert_eq!(typography_error(lang, symbol(lang, item)), None, "{item:?}");
        }
    }
}
