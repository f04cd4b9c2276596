//! The built-in scenarios, parsed on first use.

use std::sync::OnceLock;

use ha_lab_engine::scenario::{Scenario, parse, presets};

/// Returns all built-in scenarios, in the order of [`presets`].
pub fn builtin_scenarios() -> &'static [Scenario] {
    static PARSED: OnceLock<Vec<Scenario>> = OnceLock::new();
    PARSED.get_or_init(|| presets().iter().filter_map(|preset| parse(preset.json).ok()).collect())
}

/// Returns the index of the built-in scenario with this name.
pub fn builtin_index(name: &str) -> Option<usize> {
    presets().iter().position(|preset| preset.name == name)
}
