//! What was written against the release (b5d24c8) finds its names: every public path, and every function that is not generic,
//! with the types that it took and gave. The compiler is the judge: if this file builds, it has passed.
#![allow(
    deprecated,
    unused_imports,
    clippy::pedantic,
    clippy::type_complexity,
    reason = "a list of names, as rustdoc gave them"
)]

use ha_lab::{ha, i18n, measure, player, scenario, sim, study, theory, view};

include!("data/released.txt");
