//! The released names of what has been renamed. New code doesn't use them.

use std::rc::Rc;

use super::{ArchivedLists, InvariantChecker, Metrics, MetricsRecorder, NodeMetrics, Outage, StateChange, Violation};

#[doc(hidden)]
pub use super::{Health as Live, Invariant as Promise};
#[doc(hidden)]
#[deprecated = "use `Violation`"]
pub type Breach = Violation;
#[doc(hidden)]
#[deprecated = "use `Metrics`"]
pub type Figures = Metrics;
#[doc(hidden)]
#[deprecated = "use `MetricsRecorder`"]
pub type Ledger = MetricsRecorder;
#[doc(hidden)]
#[deprecated = "use `ArchivedLists`"]
pub type Lists = ArchivedLists;
#[doc(hidden)]
#[deprecated = "use `NodeMetrics`"]
pub type NodeFigures = NodeMetrics;
#[doc(hidden)]
#[deprecated = "use `InvariantChecker`"]
pub type Promises = InvariantChecker;
#[doc(hidden)]
#[deprecated = "use `StateChange`"]
pub type Stretch = StateChange;
#[doc(hidden)]
#[deprecated = "use `Outage`"]
pub type Incident = Outage;

impl MetricsRecorder {
    #[doc(hidden)]
    #[deprecated = "use `outages`, or `service_incidents` for the users' incidents"]
    pub fn incidents(&self) -> &[Rc<Outage>] {
        self.outages()
    }
}
