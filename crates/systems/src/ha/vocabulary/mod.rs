//! What the processes and their observers say to each other. Its enums also hold the messages, notes and options that
//! systems such as the manager or Kubernetes define for themselves.
//!
//! | about | modules |
//! | --- | --- |
//! | messages and timers | `message`, `topic`, `entry`, `node_timer` |
//! | what a process reports | `note`, `brief`, `wait`, `decision` |
//! | faults, repairs and commands | `action`, `fault`, `setting`, `impact` |
//! | naming machines | `part`, `target`, `roles`, `node_set` |

pub mod action;
pub(super) mod brief;
pub mod decision;
pub mod entry;
pub(super) mod fault;
pub(super) mod impact;
pub(super) mod lag_note;
pub mod message;
pub(super) mod node_set;
pub(super) mod node_timer;
pub mod note;
pub(super) mod part;
pub mod product;
pub mod roles;
pub(super) mod rpo;
pub(super) mod setting;
pub(super) mod target;
pub mod topic;
pub mod wait;
