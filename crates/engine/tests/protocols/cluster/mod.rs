//! Clusters of workers under a manager: what each rule is good for, and what holds whatever happens.
//!
//! `HALAB_SEED=7 cargo test --profile checked --test protocols cluster::` repeats one random schedule.

mod checker;
mod election;
mod fixture;
mod managers;
mod random;
mod reads;
mod schedules;
mod workers;
