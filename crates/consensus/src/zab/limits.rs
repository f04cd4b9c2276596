//! Every limit of Zab in one place.

/// Maximum members of an ensemble.
pub const ENSEMBLE: usize = 7;
/// Maximum outstanding proposals of a leader (`zookeeper.globalOutstandingLimit`). Further proposals are refused.
pub const OUTSTANDING: u32 = 1_000;
/// Maximum transactions in one synchronisation message.
pub(crate) const HISTORY_BATCH: usize = 64;
/// Maximum pending `sync` operations at one member. A leader also has those of its followers, so this is well above what each
/// accepts.
pub(crate) const WAITING_SYNCS: usize = 32_768;
/// Delivered transactions after which a member compacts its log between snapshots. Not in ZooKeeper; it bounds the simulator's
/// memory.
pub(crate) const FOLD_TRANSACTIONS: u32 = 1_000;
