//! Types shared by all systems: requests and answers, log entries and positions, and the in-sync set.

use ha_lab_sim::{Domain, LocalTime, MachineId, Micros, Rng};
use serde::Serialize;

use crate::ha::limits::KEYS;
use crate::ha::service::FallbackKind;

/// A log position: the epoch of the master that wrote the entry, and its index.
///
/// Positions are ordered by epoch first, so an entry of a newer epoch is newer whatever its index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Pos {
    /// The writing master's epoch; 0 before the first entry.
    pub epoch: u32,
    /// 1 for the first entry.
    pub index: u32,
}

/// Identifies a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct RequestId {
    /// The client group's index.
    #[serde(rename = "site")]
    pub client_group: u8,
    /// The request's sequence number in its client group. Probes are numbered separately.
    pub ordinal: u32,
    /// Whether the request is a probe.
    #[serde(rename = "canary")]
    pub is_probe: bool,
}

impl RequestId {
    /// Returns a random number generator that belongs to this request. `purpose` separates several in one domain.
    pub(in crate::ha) fn rng(self, seed: u64, domain: Domain, purpose: u8) -> Rng {
        let owner = u64::from(self.client_group) | u64::from(self.is_probe) << 8 | u64::from(purpose) << 16;
        Rng::keyed(seed, domain, owner, self.ordinal.into())
    }
}

/// The operation that a request asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    /// Read or write.
    pub kind: OpKind,
    /// The key.
    pub key: u8,
}

/// Read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum OpKind {
    /// Returns the key's version.
    Read = 1,
    /// Creates a new version of the key.
    Write = 2,
    /// A write with bad data: every node that applies it can no longer serve.
    Poison = 3,
}

/// One entry of the replicated log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The epoch of the master that wrote the entry.
    pub epoch: u32,
    /// The request that the entry carries out. `None` for a large write, and for the no-op with which a master opens its
    /// epoch.
    pub request: Option<RequestId>,
    /// The operation.
    pub op: Op,
    /// The master's clock when it wrote the entry, in milliseconds. It wraps around.
    written_ms: u32,
    /// [`Self::large_us`] in tenths of a second. A wider number would make every log a fifth larger.
    large_tenths: u16,
}

impl Entry {
    /// Creates an entry without a time.
    pub const fn new(epoch: u32, request: Option<RequestId>, op: Op) -> Self {
        Self { epoch, request, op, written_ms: 0, large_tenths: 0 }
    }

    /// Creates a write without a request, which takes a standby `apply_ms` to apply.
    pub(in crate::ha) fn large(epoch: u32, apply_ms: u32) -> Self {
        let large_tenths = u16::try_from(apply_ms.div_ceil(100)).unwrap_or(u16::MAX);
        Self { large_tenths, ..Self::new(epoch, None, Op { kind: OpKind::Write, key: 0 }) }
    }

    /// Returns how long a standby takes to apply a large write, or 0 for any other entry.
    pub fn large_us(&self) -> Micros {
        Micros::from(self.large_tenths) * 100_000
    }

    /// Returns the entry with the time at which the master writes it. Rounding up keeps a delay from ending early.
    pub(in crate::ha) fn written_at(self, now: LocalTime) -> Self {
        Self { written_ms: now.us().div_ceil(1_000) as u32, ..self }
    }

    /// Returns how long ago the entry was written, which is negative if the master's clock is ahead of this one.
    pub(in crate::ha) fn age_us(&self, now: LocalTime) -> i64 {
        let whole_ms = ((now.us() / 1_000) as u32).wrapping_sub(self.written_ms).cast_signed();
        i64::from(whole_ms) * 1_000 + (now.us() % 1_000).cast_signed()
    }

    /// Returns how much longer it takes until the entry is `delay_us` old.
    pub(in crate::ha) fn until_age_us(&self, now: LocalTime, delay_us: Micros) -> Micros {
        delay_us.saturating_add_signed(-self.age_us(now))
    }

    /// Whether the entry is a user's write or a large write, and not a probe or a no-op.
    pub fn is_write(&self) -> bool {
        self.large_tenths > 0 || self.request.is_some_and(|id| !id.is_probe)
    }

    pub(in crate::ha) fn is_probe(&self) -> bool {
        self.request.is_some_and(|id| id.is_probe)
    }
}

/// The state of the data at one log position.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    /// The last log position included.
    pub pos: Pos,
    /// The newest version of each key.
    pub versions: [Pos; KEYS],
    /// Whether the snapshot includes a poison write.
    pub poisoned: bool,
    /// How many of the entries were probes, which don't count as replication lag.
    pub probes: u32,
    /// The newest version of the user's own value.
    pub own_version: Pos,
}

/// An answer to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// Success, with the version read or written.
    Done(Pos),
    /// The node is not master. Names the master that it knows, if any.
    NotMaster(Option<MachineId>),
    /// The request definitely had no effect.
    Failed,
    /// The request was interrupted, and may or may not have taken effect.
    Unknown,
    /// Not accepted, because the server is shutting down. Equivalent to a refused connection.
    Refused,
    /// The cache has no valid entry. Carries the version of an expired one, if there is any.
    Miss(Option<Pos>),
    /// Success through a fallback, with the version read or written.
    Fallback(FallbackKind, Pos),
}

impl Answer {
    /// Whether the server did what it was asked. A cache miss counts.
    pub fn is_success(self) -> bool {
        matches!(self, Self::Done(_) | Self::Miss(_) | Self::Fallback(..))
    }
}

/// The agreed in-sync set: only its members may be promoted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct InSync {
    /// The epoch of the master that recorded the set.
    pub epoch: u32,
    /// The set's version within that epoch.
    pub version: u32,
    /// Bit *i*: data node *i* is a member.
    pub members: u8,
}

impl InSync {
    /// Whether data node `index` is a member.
    pub fn has(self, index: usize) -> bool {
        self.members >> index & 1 == 1
    }
}
