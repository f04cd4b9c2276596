//! Zab's tests: one member against scripted peers, protocol tests in a small network, random schedules with an invariant checker,
//! and an ensemble in the lab's simulator.

mod chaos;
mod checker;
mod connections;
mod net;
mod protocol;
mod reconfig;
mod sessions;
mod single_member;
mod synchronisation;
mod world;

pub use net::Lab;
