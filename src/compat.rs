//! The modules that earlier releases exported. The crate root re-exports them, hidden from the documentation.
//!
//! New code uses the documented API, or depends on the layer crate that defines an item. `tools/released-api` checks that
//! every released path still compiles.

#[expect(deprecated, reason = "a released path")]
pub use ha_lab_engine::moment;
pub use ha_lab_engine::{compare, explain, lesson, player, scenario, why};
pub use ha_lab_sim as sim;
pub use ha_lab_study as study;
pub use ha_lab_systems::{ha, measure};
pub use ha_lab_text as i18n;
pub use ha_lab_theory as theory;
pub use ha_lab_typed as typed;
#[cfg(target_arch = "wasm32")]
pub use ha_lab_ui as ui;
pub use ha_lab_view as view;

// The generated check is compiled natively, so it cannot see the two functions that `ui` released.
#[cfg(target_arch = "wasm32")]
const _: [fn(); 2] = [ui::run, ui::work];
