//! HA Lab (高可用实验室): a laboratory for high availability.
//!
//! Real failover state machines run on simulated machines. This is the whole library under one name, and the home of the
//! command line; its layers are the crates in `crates`, and `ARCHITECTURE.md` says which may know which.

#[doc(hidden)]
#[expect(deprecated, reason = "a released path")]
pub use ha_lab_engine::moment;
pub use ha_lab_engine::{compare, explain, lesson, player, scenario, snapshot, why};
pub use ha_lab_sim as sim;
pub use ha_lab_study as study;
pub use ha_lab_systems::{ha, measure};
pub use ha_lab_text as i18n;
pub use ha_lab_theory as theory;
pub use ha_lab_typed as typed;
#[cfg(target_arch = "wasm32")]
pub use ha_lab_ui as ui;
pub use ha_lab_view as view;
