//! The operator's journal: the orders, and what became of each.

use ha_lab_engine::scenario::{ActionError, Target};

use crate::Order;

/// How far an order has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    Pending,
    Done,
    /// Everything was already as ordered.
    NoChange,
    /// The machine doesn't answer, or refuses.
    Failed,
}

/// Why an order has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    NoAnswer,
    NotRunning,
    NoMaster,
    AlreadyMaster,
    /// A switchover was aborted, because the master's disk didn't complete its writes.
    MasterDisk,
    /// A switchover was aborted for another reason.
    Aborted,
    TooManyServers,
    NoSuchPod,
    Unsupported,
}

impl Refusal {
    pub(crate) fn of(error: &ActionError) -> Self {
        match error {
            ActionError::NobodyIs(_) | ActionError::NotRunning(Target::Master) => Self::NoMaster,
            ActionError::NotRunning(_) => Self::NotRunning,
            ActionError::IsMaster(_) => Self::AlreadyMaster,
            ActionError::TooManyApps(_) | ActionError::Kubernetes(_) | ActionError::OutOfRange(_) => {
                Self::TooManyServers
            }
            ActionError::NoSuchPod(_) => Self::NoSuchPod,
            _ => Self::Unsupported,
        }
    }
}

/// An order in the operator's journal.
#[derive(Clone, Debug)]
pub struct Entry {
    pub order: Order,
    pub given_s: u32,
    /// When it starts, which is when the one before it is complete.
    pub starts_s: u32,
    /// When it is complete.
    pub done_s: u32,
    pub progress: Progress,
    pub refusal: Option<Refusal>,
}

impl Entry {
    /// Returns the entry of an order that follows those in `journal`.
    pub(crate) fn after(journal: &[Self], order: Order, given_s: u32, takes_s: u32) -> Self {
        let starts_s = journal.last().map_or(0, |entry| entry.done_s).max(given_s);
        Self { order, given_s, starts_s, done_s: starts_s + takes_s, progress: Progress::Pending, refusal: None }
    }

    /// Whether it still waits for an earlier order.
    pub fn is_queued(&self, now_s: u32) -> bool {
        self.starts_s > now_s
    }

    pub(crate) fn fail(&mut self, refusal: Refusal) {
        (self.progress, self.refusal) = (Progress::Failed, Some(refusal));
    }
}
