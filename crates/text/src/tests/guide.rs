//! Checks the editable texts in `assets` by the same rules as the texts in this crate.

use serde_json::Value;

use super::typography_error;
use crate::Lang;
use crate::guide::{GuideTexts, down_for, failed_of, level, minutes, now_up};

const FILES: [(&str, &str); 3] = [
    ("assets/texts/glossary.json", include_str!("../../../../assets/texts/glossary.json")),
    ("assets/texts/one-machine-dies.json", include_str!("../../../../assets/texts/one-machine-dies.json")),
    ("assets/questions.json", include_str!("../../../../assets/questions.json")),
];

/// Collects every pair of English and Chinese texts in a document, with its path.
fn pairs(path: &str, value: &Value, found: &mut Vec<(String, [String; 2])>) {
    match value {
        Value::Object(fields) => {
            if let [Some(en), Some(zh)] = ["en", "zh"].map(|lang| value[lang].as_str()) {
                found.push((path.to_owned(), [en, zh].map(str::to_owned)));
            }
            for (name, inner) in fields {
                pairs(&format!("{path}.{name}"), inner, found);
            }
        }
        Value::Array(items) => {
            for (index, inner) in items.iter().enumerate() {
                pairs(&format!("{path}[{index}]"), inner, found);
            }
        }
        _ => {}
    }
}

#[test]
fn texts_in_files_are_in_both_languages_and_well_formed() {
    let mut errors = Vec::new();
    for (file, text) in FILES {
        let mut found = Vec::new();
        pairs(file, &serde_json::from_str(text).unwrap(), &mut found);
        assert!(found.len() > 4, "{file}: {} texts", found.len());
        for (path, texts) in found {
            for (lang, text) in Lang::ALL.into_iter().zip(&texts) {
                // An abbreviation such as DNS is a valid name in Chinese too.
                let is_name = path.rsplit('.').next() == Some("name");
                let typography_error = typography_error(lang, text)
                    .filter(|typography_error| !(is_name && typography_error == "no Han in Chinese"));
                errors.extend(typography_error.map(|typography_error| format!("{path}: {typography_error}: {text}")));
            }
        }
    }
    assert!(errors.is_empty(), "\n{}", errors.join("\n"));
}

#[test]
fn every_term_is_explained_in_two_sentences() {
    let glossary: Value = serde_json::from_str(FILES[0].1).unwrap();
    for term in glossary["terms"].as_array().unwrap() {
        let text = |lang: &str| term["text"][lang].as_str().unwrap();
        let en = text("en").split(". ").count();
        let zh = text("zh").matches('。').count();
        assert_eq!((en, zh), (2, 2), "{}: sentences", term["id"]);
    }
}

#[test]
fn fixed_texts_of_the_guide_are_well_formed() {
    for (field, texts) in GuideTexts::ALL {
        for (lang, text) in Lang::ALL.into_iter().zip(texts) {
            assert_eq!(typography_error(lang, text), None, "{field}: {text}");
        }
    }
    for lang in Lang::ALL {
        let rendered = [
            level(lang, 2).to_owned(),
            minutes(lang, 2),
            down_for(lang, 0),
            down_for(lang, 15_200_000),
            now_up(lang, 2, 3, Some(0)),
            now_up(lang, 5, 5, Some(2)),
            now_up(lang, 1, 3, None),
        ];
        for text in rendered {
            assert_eq!(typography_error(lang, &text), None, "{text}");
        }
        assert!(failed_of(lang, 3, 120).contains("120"));
    }
}
