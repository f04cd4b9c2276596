//! The simulated systems: masters and standbys, clients, routers, and the machines that decide on failover.
//!
//! Start with `parts/witness.rs`, a whole process in one short file. Then read `architectures/master_standby/mod.rs` for a
//! failover, and `system.rs` for how the processes become one system.
//!
//! | folder | contains |
//! | --- | --- |
//! | `architectures` | master-standby, a pool of stateless workers, a cluster with its manager and shards, and the paper's Raft |
//! | `tiers` | what is in front of them: clients, the ingress, load balancers, app servers and proxies |
//! | `parts` | what they share, such as failure detection, votes, leases, the log and retries |
//! | `products` | the state and the rules in which real products, such as Redis or Kafka, differ from the generic protocols |
//! | `vocabulary` | messages, timers, trace notes and actions |
//!
//! The folders are private. Their public modules are re-exported here, so you import `ha::message`.
//!
//! This is the one implementation of [`System`](ha_lab_sim::System). Every process is an enum variant, so a
//! world can be cloned, compared and hashed. A single node is a master without standbys: the same code, with
//! nobody to take over.

mod architectures;
mod parts;
mod products;
mod tiers;
mod vocabulary;

pub mod config;
pub mod inspect;
pub mod limits;
pub mod options;
pub mod shape;
mod system;

pub use architectures::paper_raft;
pub use architectures::{manager, master_standby, pool, shards};
pub use parts::{fencing, protection, storage};
pub use parts::{own_value, script};
pub use products::sentinel;
pub use products::{group_replication, patroni, product};
pub use tiers::{client, ingress, kubernetes, router, service};
pub use vocabulary::{action, entry, message, note, roles};
pub use vocabulary::{decision, topic, wait};

pub use config::{Config, Layout, Part};
pub use parts::detector::Detector;
pub use parts::durable::{Durable, Write};
pub use parts::early_timer::timer_to_fire;
pub use parts::gray::GrayFailure;
pub use parts::log::Log;
pub use parts::voter::{VoteRequest, Voter};
pub use parts::witness::Witness;
pub use parts::write_quorum::{Confirmations, ReplicationTimeout, WriteQuorum};
pub use shape::Shape;
pub use system::{Ha, Node, NodeKind};
pub use vocabulary::fault::FaultDescriptor;
pub use vocabulary::impact::{Impact, about, is_momentary, remedy};
pub use vocabulary::node_set::NodeSet;
pub use vocabulary::part::{DefaultName, Function, MACHINE_KINDS, MachineDescriptor};
