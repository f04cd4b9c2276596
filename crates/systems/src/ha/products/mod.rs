//! The products' own rules, which replace those of the generic protocols. A [`ProductKind`](super::product::ProductKind) selects them.
//!
//! | module | is | runs as |
//! | --- | --- | --- |
//! | `redis`, `sentinel` | Redis and its Sentinels | a data node, and a process of its own |
//! | `mysql`, with `mha` or `orchestrator` | MySQL under an external monitor | a data node |
//! | `group_replication` | MySQL Group Replication | a data node |
//! | `pacemaker` | Pacemaker's fencing | a data node, and the fencing device |
//! | `patroni` | Patroni and PostgreSQL | an agent in a worker, and its data node |
//! | `kafka` | Kafka | a worker, its data nodes, and the registry |
//! | `zookeeper`, `mongodb` | ZooKeeper and a MongoDB replica set | a member of an ensemble |
//! | `haproxy` | HAProxy | a proxy or a load balancer |
//!
//! The fields of a product's state are private to its module. A data node reaches the products only through `hooks`.

pub mod group_replication;
pub(super) mod haproxy;
pub(super) mod hooks;
pub(super) mod kafka;
mod mha;
pub(super) mod mongodb;
pub(super) mod mysql;
pub(super) mod orchestrator;
pub(super) mod pacemaker;
pub mod patroni;
pub(super) mod redis;
pub mod sentinel;
pub(super) mod zookeeper;
