//! A load-balanced pool: stateless workers behind a balancer.
//!
//! The path of a request:
//!
//! 1. The [`Balancer`] accepts it from a client and picks a worker by its [`Strategy`], among those that are not marked
//!    down by active checks ([`health`]), ejected for failing requests, or draining.
//! 2. The [`Worker`] serves it when one of its servers is free. Until then it waits in a bounded queue, and if the
//!    queue is full it is rejected immediately.
//! 3. If that fails, the balancer retries, as far as its retry [`budget`] allows.
//!
//! A pool has no master and stores nothing. Any worker can answer any request, so the risk is capacity. A lost worker's
//! share goes to the others. If they are near their limit they become overloaded too, and client retries keep them
//! overloaded after the lost worker returns (metastable failure: Bronson et al. 2021). The retry budget bounds this.
//!
//! **Probes add no load.** A probe waits in the same queues and is rejected by the same limits as a user request. But
//! it takes no server, queue slot, round-robin turn or retry token, so measuring availability doesn't change it.

mod balancer;
mod budget;
mod config;
pub mod health;
pub mod inspect;
mod strategy;
mod worker;

pub use balancer::{Backend, Balancer, WINDOW};
pub use budget::{Grant, RetryBudget, RetryTokens};
pub use config::{
    BalancerConfig, BalancerProduct, Check, Ejection, PassiveCheck, PoolConfig, Retries, Service, Strategy, WarmUp,
    WorkerConfig,
};
pub use health::Outlier;
pub(in crate::ha) use health::{crosses_threshold, most_ejected};
pub(in crate::ha) use strategy::attempt_rng;
pub use strategy::{Candidate, Picker};
pub use worker::Worker;

use crate::ha::shape::{Decider, Masters, Shape};

/// The shape of a pool.
pub const SHAPE: Shape = Shape {
    stores_data: false,
    masters: Masters::Nobody,
    decider: Decider::Nobody,
    has_balancers: true,
    has_clients: true,
};
