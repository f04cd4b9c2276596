//! The modules that earlier releases exported. The crate root re-exports them, hidden from the documentation.
//!
//! New code uses the documented API, or depends on the layer crate that defines an item. `tools/released-api` checks that
//! every released path still compiles.

// Each re-export needs its own attribute: rustdoc inlines modules from other crates even through a hidden glob.
#[expect(deprecated, reason = "a released path")]
#[doc(hidden)]
pub use ha_lab_engine::moment;
#[expect(deprecated, reason = "a released path")]
#[doc(hidden)]
pub use ha_lab_engine::why;
#[doc(hidden)]
pub use ha_lab_engine::{compare, explain, lesson, player, scenario};
#[doc(hidden)]
pub use ha_lab_sim as sim;
#[doc(hidden)]
pub use ha_lab_study as study;
#[doc(hidden)]
pub use ha_lab_systems::{ha, measure};
#[doc(hidden)]
pub use ha_lab_text as i18n;
#[doc(hidden)]
pub use ha_lab_theory as theory;
#[doc(hidden)]
pub use ha_lab_typed as typed;
#[cfg(target_arch = "wasm32")]
#[doc(hidden)]
pub use ha_lab_ui as ui;
#[doc(hidden)]
pub use ha_lab_view as view;

// The generated check is compiled natively, so it cannot see the functions that `ui` released.
#[cfg(target_arch = "wasm32")]
const _: [fn(); 3] = [ui::run, ui::run_embed, ui::work];
