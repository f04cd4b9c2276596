//! Two consensus protocols for a replicated log: [`raft`], as in etcd, and [`zab`], as in ZooKeeper.
//!
//! Each is a pure step function with its own types. It takes an input (a message, an expired timer, a completed disk write) and
//! returns effects (send, set a timer, write). The embedder provides the network, clock and disk, for example the simulator's.
//! The protocols are generic over the replicated data and have no notion of clients, sessions or shards. Each module opens with a
//! runnable example.
//!
//! The module `paper` has Raft once more, without etcd's additions, to be read beside the paper.

pub mod chunks;
pub mod paper;
pub mod raft;
pub mod zab;
