//! HA Lab (高可用实验室) runs real failover and consensus state machines on simulated machines.
//!
//! A run is deterministic: its scenario, seed and actions decide every result. All times are simulated, and a name that ends
//! in `_us` is in microseconds.
//!
//! | to | use |
//! | --- | --- |
//! | load a scenario | [`built_in_scenario`], [`parse_scenario`] |
//! | run it | [`Player::new`], [`Player::seek`] |
//! | inject a fault | [`Player::act`] with an [`Action`] |
//! | read the metrics | [`Player::metrics`] |
//! | run it with many seeds | [`Study::run`], [`Summary::of`] |
//! | solve an availability model | [`Model::solve`] with parameters from [`models`] |
//!
//! ```
//! use ha_lab::{Action, Player, SimTime, Target, parse_scenario};
//!
//! // Every field has a default. The default system is a master with two standbys.
//! let mut player = Player::new(parse_scenario(r#"{"version": 1, "seed": 7}"#)?);
//! player.seek(SimTime::from_secs(10));
//! player.act(Action::MachineCrash { on: Target::Master })?;
//! player.seek(SimTime::from_secs(30));
//!
//! let metrics = player.metrics();
//! assert_eq!((metrics.failovers, metrics.writes.lost), (1, 0));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The repository's `examples` directory has two complete programs. For traces, protocols and the types of a scenario's
//! options, depend on the layer crates, such as `ha-lab-engine`.

pub use ha_lab_engine::player::Player;
pub use ha_lab_engine::scenario::{Action, ActionError, Problems, Scenario, Target, parse as parse_scenario};
use ha_lab_engine::scenario::{preset, presets};
pub use ha_lab_sim::SimTime;
pub use ha_lab_study::{Outage, RunResult, Study, Summary};
pub use ha_lab_systems::measure::Metrics;
pub use ha_lab_theory::{Model, Outputs, Value, models};

/// Returns the built-in scenario with this name, or `None` if there isn't one.
///
/// ```
/// let scenario = ha_lab::built_in_scenario("crash").unwrap();
/// assert_eq!(scenario.title.en, "The master crashes");
/// assert!(ha_lab::built_in_scenario("no-such-scenario").is_none());
/// ```
pub fn built_in_scenario(name: &str) -> Option<Scenario> {
    preset(name).map(|preset| parse_scenario(preset.json).expect("built-in scenarios are valid"))
}

/// Returns the names of the built-in scenarios, in teaching order.
///
/// ```
/// assert!(ha_lab::built_in_names().any(|name| name == "split-brain"));
/// ```
pub fn built_in_names() -> impl Iterator<Item = &'static str> {
    presets().iter().map(|preset| preset.name)
}

#[cfg(doctest)]
mod manual;
