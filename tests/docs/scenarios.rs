//! Generates `docs/scenarios.md` from the built-in scenarios and the questions that they answer.

use std::fmt::Write as _;

use serde_json::Value;

use crate::generated_page::assert_current;

const INTRODUCTION: &str = "\
Open a scenario with `?scenario=NAME` in the lab's address, or run it with `halab run NAME`. `halab show NAME` prints \
it as [YAML](scenario-format.md), and `scenario: NAME` starts your own from it.
";

#[test]
fn the_page_of_scenarios_is_current() {
    let catalog: Value = serde_json::from_str(include_str!("../../assets/questions.json")).unwrap();
    let mut body = INTRODUCTION.to_owned();
    for question in catalog["questions"].as_array().unwrap() {
        writeln!(body, "\n## {}\n", question["ask"]["en"].as_str().unwrap()).unwrap();
        for entry in question["scenarios"].as_array().unwrap() {
            let name = entry["name"].as_str().unwrap();
            writeln!(body, "- `{name}`: {}", ha_lab::built_in_scenario(name).unwrap().title.en).unwrap();
        }
    }
    for name in ha_lab::built_in_names() {
        assert!(body.contains(&format!("- `{name}`")), "{name} is under no question");
    }
    assert_current("scenarios", "Built-in scenarios", "assets/questions.json", &body);
}
