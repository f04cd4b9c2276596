//! The readers of Patroni, Redis Sentinel, ZooKeeper and etcd.

use super::Reader;

pub(super) const READERS: &[Reader] = &[];

/// A remark on a database's files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DatabaseNote {}
