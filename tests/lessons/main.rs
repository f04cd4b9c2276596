//! What the lab teaches, one test for each lesson; and each mechanism, switched off, brings its failure back.

#[path = "../support/chaos.rs"]
mod chaos;
mod lab;
#[path = "../support/often.rs"]
mod often;

mod address;
mod barred;
mod clients;
mod copying;
mod failover;
mod frozen;
mod inherited;
mod law;
mod leases;
mod lost;
mod not_enough;
mod planned;
mod pool;
mod proxies;
mod recurring;
mod refusals;
mod returning;
mod shooting;
mod storage;
mod switched_off;
mod waiting;
