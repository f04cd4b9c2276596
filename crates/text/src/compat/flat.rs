//! The released paths of the modules that are in folders.

pub use crate::analysis::{review, why};
pub use crate::calculator::{choose, evaluate, years};
pub use crate::edit::build;
pub use crate::export::{clip, embed, public_address};
pub use crate::forms::{import_dialog, products, scenario_text as text_view};
pub use crate::inspector::log::event::machine_status as status;
#[cfg(not(target_arch = "wasm32"))]
pub use crate::inspector::log::released as released_log;
pub use crate::inspector::{spacetime, tier_facts};
pub use crate::lesson::{challenge, forecast, gap as lesson_gap, homework, link as lesson_link};
pub use crate::playback::{caption, explain};
pub use crate::results::{compare, import, predict, series, status, weak_spots as faults};
pub use crate::stage::{by_hand, cluster, gist, partition, pool, service as service_stage, tiers};
// A release's integration tests import these.
#[doc(hidden)]
pub use crate::{guide::evidence, stage::script};
