//! Model checking of Raft and Zab: `stateright` explores every order of events in a small ensemble.
#![cfg(not(target_arch = "wasm32"))]

mod raft;
mod zab;
