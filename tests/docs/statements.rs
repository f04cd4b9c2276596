//! Wherever a step states a status or a result, a claim checks it at the moment at which the step stops.

use ha_lab_engine::lesson::built_in_lessons;
use ha_lab_view::lesson::chapters;
use serde_json::Value;

use crate::released_steps::lesson;

/// The words that state something, and the conditions that can check it.
const STATEMENTS: [(&[&str], &[&str]); 5] = [
    (
        &["service is down", "service stays down", "get no answer", "are down."],
        &["outages", "served_last_5s", "longest_outage", "master"],
    ),
    (&["service is up", "service is back", "service is still up"], &["served_last_5s", "outages"]),
    (&["is lost", "are lost", "were lost", "was lost", "has lost your"], &["lost_writes"]),
    (
        &["outage lasted", "failover** took", "It took", "was down for"],
        &["longest_outage", "longest_incident", "downtime"],
    ),
    (&[" is master", " took over.", "two masters now"], &["master", "failovers", "split_brains"]),
];

/// Whether a step's text describes a run. A challenge's describes the many runs that its goal judges.
fn is_about_its_snapshot(step: &Value) -> bool {
    step["stage"] != false && step["challenge"].is_null()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_stated_status_or_result_has_a_claim() {
    let names = ["first-ten-minutes", "first-lecture"].into_iter().chain(chapters().iter().map(|chapter| chapter.name));
    assert!(built_in_lessons().iter().any(|lesson| lesson.name == "first-lecture"));
    let (mut stated, mut unchecked) = (0, Vec::new());
    for name in names {
        let json: Value = serde_json::from_str(&lesson(name).to_json()).unwrap();
        for (index, step) in
            json["steps"].as_array().unwrap().iter().enumerate().filter(|(_, step)| is_about_its_snapshot(step))
        {
            // A task's explanation appears when its goal is met.
            for (text, claim) in [(&step["text"], &step["claim"]), (&step["task"]["why"], &step["task"]["goal"])] {
                let sentences = text["en"].as_str().unwrap_or_default().split_inclusive(['.', '\n']);
                // A rule, such as "When it fails, the service is down", isn't about this run. Nor is a real program's result.
                let is_rule = |sentence: &&str| {
                    ["When ", "If ", "Suppose ", " if ", " when ", " until ", "We measured "]
                        .iter()
                        .any(|word| sentence.contains(word))
                };
                for sentence in sentences.filter(|sentence| !is_rule(sentence)) {
                    for (_, conditions) in
                        STATEMENTS.iter().filter(|(words, _)| words.iter().any(|it| sentence.contains(it)))
                    {
                        stated += 1;
                        if !claim["until"].is_null() || conditions.iter().all(|condition| claim[condition].is_null()) {
                            unchecked.push(format!("{name}, step {}: {}", index + 1, sentence.trim()));
                        }
                    }
                }
            }
        }
    }
    assert!(stated > 25, "{stated}");
    assert_eq!(unchecked, Vec::<String>::new());
}
