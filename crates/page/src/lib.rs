//! Released paths of `ha-lab-page`. New code depends on `ha-lab-text`, `ha-lab-view` and `ha-lab-ui`.

#[expect(deprecated, reason = "a released path")]
pub use ha_lab_engine::moment;
pub use ha_lab_engine::{compare, explain, ha, lesson, measure, player, scenario, sim, sort, theory, typed, why};
pub use ha_lab_study as study;
pub use ha_lab_text as i18n;
#[cfg(target_arch = "wasm32")]
pub use ha_lab_ui as ui;
pub use ha_lab_view as view;
