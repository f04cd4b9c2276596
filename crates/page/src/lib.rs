//! Released paths of `ha-lab-page`. New code depends on `ha-lab-text`, `ha-lab-view` and `ha-lab-ui`.

pub use ha_lab_engine::{compare, explain, ha, lesson, measure, player, scenario, sim, sort, theory, typed};
#[expect(deprecated, reason = "released paths")]
pub use ha_lab_engine::{moment, why};
pub use ha_lab_study as study;
pub use ha_lab_text as i18n;
#[cfg(target_arch = "wasm32")]
pub use ha_lab_ui as ui;
pub use ha_lab_view as view;
