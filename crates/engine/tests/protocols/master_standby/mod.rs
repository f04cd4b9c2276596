//! Master-standby replication: one test for each rule, and random fault schedules for every architecture.

mod checker;
mod clients;
mod divergence;
mod failover;
mod fixture;
mod full_resync;
mod guarantees;
mod inherited_entries;
mod leases;
mod lost_writes;
mod never_promoted;
mod pauses;
mod proxies;
mod random;
mod random_faults;
mod redundancy_limits;
mod rejoin;
mod safeguards_off;
mod safety_cost;
mod schedules;
mod semi_sync;
mod shared_storage;
mod stonith;
mod switchover;
mod virtual_ip;
