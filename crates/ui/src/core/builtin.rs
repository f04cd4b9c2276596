//! The built-in scenarios, parsed on first use.

use std::sync::OnceLock;

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Scenario, loaded_presets, parse, preset, presets};
use ha_lab_engine::snapshot::base_preset;

/// Returns all built-in scenarios, in the order of [`presets`].
pub fn builtin_scenarios() -> &'static [Scenario] {
    static PARSED: OnceLock<Vec<Scenario>> = OnceLock::new();
    PARSED.get_or_init(|| presets().iter().filter_map(|preset| parse(preset.json).ok()).collect())
}

/// Returns the index of the built-in scenario with this name, if the page has fetched it.
pub fn builtin_index(name: &str) -> Option<usize> {
    loaded_presets().iter().position(|preset| preset.name == name)
}

/// Whether a session is the default scenario or a built-in one, without changes or actions.
pub fn is_builtin(Session { scenario, actions, .. }: &Session) -> bool {
    // Parsing all built-in scenarios would delay a frame.
    let base = || base_preset(scenario).and_then(preset).and_then(|preset| parse(preset.json).ok());
    actions.is_empty() && (*scenario == Scenario::default() || base().as_ref() == Some(scenario))
}
