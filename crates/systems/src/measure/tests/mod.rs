//! Tests of the metrics recorder, mostly with scripted traces.

mod data;
mod outages;
mod random;
mod reference;
mod roles;
mod shards;
mod status;
pub(super) mod trace_builder;
