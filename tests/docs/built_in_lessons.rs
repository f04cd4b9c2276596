//! The built-in lessons: their claims hold, and every text has both languages.

use std::path::Path;

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::scenario::time_text;
use ha_lab_text::Lang;
use ha_lab_text::lesson::{claimed, found};
use serde_json::Value;

const FOLDER: &str = "assets/lessons";

/// Returns the path and text of every lesson.
pub fn lessons() -> Vec<(String, String)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(FOLDER);
    let mut lessons: Vec<_> = std::fs::read_dir(folder)
        .expect("the folder of the lessons")
        .map(|entry| {
            let file = entry.expect("a file").path();
            let name = file.file_name().and_then(|name| name.to_str()).expect("a readable name");
            (format!("{FOLDER}/{name}"), std::fs::read_to_string(&file).expect("a text"))
        })
        .collect();
    lessons.sort();
    assert!(!lessons.is_empty(), "{FOLDER} is empty");
    lessons
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_claim_of_a_built_in_lesson_holds() {
    let mut failures = Vec::new();
    for (path, text) in lessons() {
        let lesson = Lesson::parse(&text).unwrap_or_else(|problems| panic!("{path}:\n{problems}"));
        for (number, step) in (1..).zip(&lesson.steps) {
            let result = step.play(|| false).expect("the run is not interrupted");
            let fails: Vec<_> = result.verdicts.iter().filter(|verdict| !verdict.holds).collect();
            for verdict in &fails {
                let (claimed, found) = (claimed(Lang::En, &verdict.fact), found(Lang::En, verdict));
                failures.push(format!("{path}, step {number}: {claimed}; found: {found}"));
            }
            if !fails.is_empty() {
                let (link, until) = (step.snapshot.to_link(), time_text(result.at.us()));
                failures.push(format!("  replay it: halab run {link} --until {until}"));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn built_in_lessons_have_both_languages() {
    for (path, text) in lessons() {
        let lesson: Value = serde_json::from_str(&text).expect("JSON");
        let mut pending = vec![(path, &lesson)];
        while let Some((location, value)) = pending.pop() {
            if value.get("en").or(value.get("zh")).is_some() {
                let has_text = |lang: &str| value[lang].as_str().is_some_and(|text| !text.trim().is_empty());
                assert!(has_text("en") && has_text("zh"), "{location}: one of the languages is missing: {value}");
            }
            match value {
                Value::Object(fields) => {
                    pending.extend(fields.iter().map(|(name, value)| (format!("{location}: {name}"), value)));
                }
                Value::Array(items) => {
                    pending.extend((1..).zip(items).map(|(number, value)| (format!("{location} {number}"), value)));
                }
                _ => {}
            }
        }
    }
}

#[test]
fn the_lecture_takes_45_minutes_introduces_four_terms_and_ends_with_a_drill() {
    let mut steps = Lesson::parse(include_str!("../../assets/lessons/first-lecture.json")).unwrap().steps;
    steps.retain(|step| step.importance == ha_lab_engine::lesson::Importance::Core);
    let mut minute = 0;
    for step in &steps {
        let rest = step.notes.en.strip_prefix(&format!("Minutes {minute}–")).expect(&step.notes.en);
        let end: u32 = rest.split('.').next().unwrap().parse().unwrap();
        assert!(step.notes.zh.starts_with(&format!("第 {minute}–{end} 分钟")), "{}", step.notes.zh);
        assert!(end > minute + u32::from(step.question.is_some()), "a vote takes two minutes: {}", step.notes.en);
        minute = end;
    }
    assert_eq!(minute, 45);
    for term in ["**MTTF**", "**MTTR**", "**RTO**", "**RPO**"] {
        let mut texts = steps.iter().filter(|step| !step.is_text_only).map(|step| &step.text);
        assert!(texts.any(|text| text.en.contains(term) && text.zh.contains(term)), "{term}");
    }
    assert!(steps.last().unwrap().text.en.contains("](?drill=guided)"));
}
