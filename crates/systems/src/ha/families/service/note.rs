//! The trace notes of a service's tiers.

use ha_lab_sim::{MachineId, Micros, Outbox, StableHash};
use serde::Serialize;

use super::tier::Hop;
use crate::ha::config::Config;
use crate::ha::decision::{Decision as D, VipReason};
use crate::ha::entry::RequestId;
use crate::ha::families::OwnNote;
use crate::ha::ingress::VrrpState;
use crate::ha::protection::BreakerState;
use crate::ha::system::Ha;

/// Why a call failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Failure {
    /// No response arrived in time.
    TimedOut,
    /// The server refused the connection.
    Refused,
    /// The connection broke.
    ConnectionLost,
    /// The server responded with an error.
    ErrorResponse,
    /// All workers are busy, and the queue is full.
    QueueFull,
    /// The request waited too long in the queue, and was shed.
    Shed,
    /// The rate limit is exceeded.
    RateLimited,
    /// The circuit breaker is open.
    BreakerOpen,
    /// The bulkhead or the connection pool is full.
    BulkheadFull,
    /// The request's deadline has passed.
    DeadlinePassed,
    /// The app server is in read-only mode.
    ReadOnly,
    /// No server is available.
    NoBackend,
}

/// How one attempt of a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum CallResult {
    /// The server answered. From a cache, this is a hit.
    Served,
    /// The cache has no valid entry.
    Miss,
    /// The attempt failed.
    Failed(Failure),
}

/// The fallback that answered a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum FallbackKind {
    /// An expired cache entry.
    StaleCache,
    /// A read in read-only mode.
    ReadOnly,
    /// An answer without the dependency's part.
    SkippedDependency,
}

/// An event in a service's tiers. Those about single requests are not written for probes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Note {
    /// One attempt of a call has ended.
    Called {
        /// The server.
        to: MachineId,
        /// How long the attempt took, on the caller's clock.
        took_us: Micros,
        /// The result.
        result: CallResult,
    },
    /// This machine rejects a request or a call itself.
    Rejected {
        /// The request's ID.
        id: RequestId,
        /// The reason.
        why: Failure,
    },
    /// A client's request was answered by a fallback. It counts as served.
    FellBack {
        /// The fallback.
        kind: FallbackKind,
    },
    /// A circuit breaker changes its state.
    Breaker {
        /// The calls that it protects.
        hop: Hop,
        /// The new state.
        state: BreakerState,
        /// The failed calls in its window.
        failed: u8,
        /// All calls in its window.
        calls: u8,
    },
    /// An app server enters or leaves read-only mode.
    ReadOnly {
        /// Whether it now rejects writes.
        on: bool,
    },
    /// A client group now sends its requests to this machine.
    UsesFront {
        /// The load balancer, app server or proxy.
        to: MachineId,
    },
    /// An app server leaves out a cache node that has failed, or uses it again.
    CacheEjected {
        /// The cache node.
        node: MachineId,
        /// Whether it is now left out.
        on: bool,
    },
    /// A cache node has finished its warm-up, and serves.
    CacheWarm {
        /// The number of entries that it has loaded.
        items: u16,
    },
    /// keepalived changes its state or its priority.
    Vrrp {
        /// The new state.
        state: VrrpState,
        /// The new priority.
        priority: u8,
    },
    /// The program beside keepalived has died, or runs again.
    Program {
        /// Whether it runs.
        up: bool,
    },
    /// A server crashes, because its queue has overflowed for too long.
    OutOfMemory,
}

impl Note {
    /// Whether the note belongs in the run's summary, rather than being about one request.
    pub fn is_key_event(&self) -> bool {
        !matches!(self, Self::Called { .. } | Self::Rejected { .. } | Self::FellBack { .. })
    }
}

impl StableHash for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let machine = |id: MachineId| u64::from(id.number());
        let (tag, first, second): (u64, u64, u64) = match *self {
            Self::Called { to, took_us, result } => {
                let result = match result {
                    CallResult::Served => 0,
                    CallResult::Miss => 1,
                    CallResult::Failed(why) => 2 + why as u64,
                };
                (1, machine(to) | result << 8, took_us)
            }
            Self::Rejected { id, why } => (2, why as u64 | u64::from(id.client_group) << 8, id.ordinal.into()),
            Self::FellBack { kind } => (3, kind as u64, 0),
            Self::Breaker { hop, state, failed, calls } => {
                (4, hop as u64 | (state as u64) << 8, u64::from(failed) | u64::from(calls) << 8)
            }
            Self::ReadOnly { on } => (5, on.into(), 0),
            Self::UsesFront { to } => (6, machine(to), 0),
            Self::CacheEjected { node, on } => (7, machine(node), on.into()),
            Self::CacheWarm { items } => (8, items.into(), 0),
            Self::Vrrp { state, priority } => (9, state as u64, priority.into()),
            Self::Program { up } => (10, up.into(), 0),
            Self::OutOfMemory => (11, 0, 0),
        };
        sink(tag << 32 | first);
        sink(second);
    }
}

/// Writes the notes about single requests. Only a service has them, so that the traces of other scenarios stay as they are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Reporter {
    is_on: bool,
}

impl Reporter {
    pub fn new(config: &Config) -> Self {
        Self { is_on: config.is_service() }
    }

    pub fn called(self, id: RequestId, to: MachineId, took_us: Micros, result: CallResult, out: &mut Outbox<Ha>) {
        self.write(id, Note::Called { to, took_us, result }, out);
    }

    pub fn rejected(self, id: RequestId, why: Failure, out: &mut Outbox<Ha>) {
        // Nothing else in a pool's trace shows a rate limit or load shedding.
        let is_on = self.is_on || matches!(why, Failure::RateLimited | Failure::Shed);
        Self { is_on }.write(id, Note::Rejected { id, why }, out);
    }

    pub(crate) fn fell_back(self, id: RequestId, kind: FallbackKind, out: &mut Outbox<Ha>) {
        self.write(id, Note::FellBack { kind }, out);
    }

    fn write(self, id: RequestId, note: Note, out: &mut Outbox<Ha>) {
        if self.is_on && !id.is_probe {
            out.note(crate::ha::note::Note::Service(note));
        }
    }
}

impl OwnNote for Note {
    fn is_key(&self) -> bool {
        self.is_key_event()
    }

    fn decision(&self) -> Option<D> {
        use Note as N;
        Some(match *self {
            N::Vrrp { state: VrrpState::Master, .. } => D::TakesVip(VipReason::Silence),
            N::Vrrp { state: VrrpState::Backup | VrrpState::Fault, .. } => D::LeavesVip,
            N::UsesFront { to } => D::Routes { to },
            N::Rejected { why, .. } => D::RejectsCall(why),
            N::Breaker { state: BreakerState::Open, failed, calls, .. } => D::OpensBreaker { failed, calls },
            N::ReadOnly { on: true } => D::BecomesReadOnly,
            N::CacheEjected { node, on: true } => D::EjectsCache { node },
            N::Called { .. }
            | N::FellBack { .. }
            | N::Breaker { .. }
            | N::ReadOnly { on: false }
            | N::CacheEjected { on: false, .. }
            | N::CacheWarm { .. }
            | N::Program { .. }
            | N::OutOfMemory => return None,
        })
    }
}
