//! Every limit of Raft in one place.

/// Maximum voters: an ensemble of seven, plus one that is added before another is removed.
pub(crate) const VOTERS: u32 = 8;
/// Maximum members, including learners.
pub const MEMBERS: u32 = 12;
/// Upper bound on the configured entries per append.
pub(crate) const APPEND_ENTRIES: u32 = 1_024;
/// Upper bound on the configured appends in flight to one follower (etcd's `MaxInflightMsgs` is 512).
pub(crate) const INFLIGHT: u32 = 512;
/// Maximum uncommitted entries before a leader refuses proposals.
pub const UNCOMMITTED: u32 = 8_192;
/// Maximum pending reads at one server. A leader also has those of its followers, so this is well above what each accepts.
pub const READS: usize = 32_768;
/// Maximum replies waiting for one server's disk. Further replies are dropped, as if lost.
pub(crate) const PROMISES: usize = 8_192;
/// Rounds in which a new server must catch up (Ongaro §4.2.1 proposes ten).
pub(crate) const CATCH_UP_ROUNDS: u8 = 10;
/// Answered heartbeats after which a snapshot that was sent counts as lost.
pub(crate) const SNAPSHOT_BEATS: u8 = 10;
