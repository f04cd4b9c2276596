//! The warnings about a lesson's scenarios in YAML. A parsed lesson no longer has their text, so they are read from its source.

use serde_json::Value;

use super::{limits, markdown};
use crate::scenario::{Scenario, Warning, is_yaml, parse_object, read_with_warnings};

/// The warnings about one scenario of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioWarnings {
    /// The scenario's place in the lesson, such as `steps[0].moment.scenario`.
    pub path: String,
    /// The scenario.
    pub scenario: Scenario,
    /// At least one. Their lines count from the start of the scenario.
    pub warnings: Vec<Warning>,
}

impl ScenarioWarnings {
    /// Returns the warnings of a lesson in JSON.
    pub fn in_json(text: &str) -> Vec<Self> {
        parse_object(text, limits::DOCUMENT_BYTES).map_or_default(|document| Self::in_document(&document))
    }

    /// Returns the warnings of a lesson in Markdown.
    pub fn in_markdown(en: &str, zh: &str) -> Vec<Self> {
        markdown::document(en, zh).map_or_default(|document| Self::in_document(&document))
    }

    fn in_document(document: &Value) -> Vec<Self> {
        let mut found = Vec::new();
        for (index, step) in document["steps"].as_array().into_iter().flatten().take(limits::STEPS).enumerate() {
            for (field, value) in [("moment.scenario", &step["moment"]["scenario"]), ("beside", &step["beside"])] {
                if let Some(text) = value.as_str().filter(|text| is_yaml(text))
                    && let Ok((scenario, warnings)) = read_with_warnings(text)
                    && !warnings.is_empty()
                {
                    found.push(Self { path: format!("steps[{index}].{field}"), scenario, warnings });
                }
            }
        }
        found
    }
}
