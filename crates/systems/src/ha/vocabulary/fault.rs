//! The descriptor of each fault: what the menus, the metrics and the analyses need besides its row in the table of actions.

use ha_lab_sim::Fault;

use crate::ha::action::{ANY, Action};
use crate::ha::message::Command;
use crate::ha::shape::Decider;
use crate::ha::{Config, Ha};

/// The properties of a fault. Most faults have none of them.
#[derive(Clone, Copy, Debug, Default)]
pub struct FaultDescriptor {
    /// Menus offer it only for a machine with a disk.
    pub needs_disk: bool,
    /// Menus offer it only in a system whose databases have agents, as Patroni's do.
    pub needs_agent: bool,
    /// It makes requests slower, but doesn't make them hang.
    pub(crate) only_slows: bool,
    /// It stops a program beside the machine's main process, so the trace shows no start when it ends.
    pub spares_main_process: bool,
    /// The node reports it, so a failover doesn't wait for a timeout.
    pub is_announced: bool,
}

impl FaultDescriptor {
    /// Describes a fault in the trace.
    pub fn of(fault: &Fault<Ha>) -> Self {
        let plain = Self::default();
        match fault {
            Fault::WipeDisk(_) | Fault::DiskFull(..) => Self { needs_disk: true, ..plain },
            Fault::SlowDisk(..) => Self { needs_disk: true, only_slows: true, ..plain },
            Fault::Slow(..) | Fault::Command(_, Command::Load(_)) => Self { only_slows: true, ..plain },
            Fault::Command(_, Command::Stop) => Self { is_announced: true, ..plain },
            Fault::Command(_, Command::ServiceCrash) => Self { spares_main_process: true, ..plain },
            Fault::Command(_, Command::DatabaseCrash | Command::DatabaseRestart) => {
                Self { needs_agent: true, spares_main_process: true, is_announced: true, ..plain }
            }
            _ => plain,
        }
    }
}

impl Action {
    /// Whether a system has the standbys that the action needs, if it is about their lag.
    #[doc(hidden)]
    pub fn suits(&self, config: &Config) -> bool {
        match self {
            Self::PauseApply { .. } | Self::ResumeApply { .. } | Self::LargeWrite { .. } => config.has_appliers(),
            Self::Reinit { .. } => config.has_appliers() || config.shape().decider == Decider::Sentinels,
            _ => true,
        }
    }

    /// Describes the fault that the action injects.
    #[doc(hidden)]
    pub fn descriptor(&self) -> FaultDescriptor {
        self.clone().row(ANY, ANY).fault.as_ref().map_or_default(FaultDescriptor::of)
    }
}
