//! The readers of keepalived, HAProxy and nginx.

use super::Reader;

pub(super) const READERS: &[Reader] = &[];

/// A remark on the files of a load balancer or keepalived.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BalancerNote {}
