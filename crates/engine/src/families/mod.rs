//! The list of the families of systems, and of their code that the page fetches on demand.

use ha_lab_sim::World;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::measure::TierRecorder;

use crate::explain::{self, ClusterState, Condition};
use crate::scenario::Scenario;

/// Lets a split page run and explain every system.
pub fn install() {
    ha_lab_systems::ha::families::install();
    crate::scenario::install_presets();
    later::install();
}

pub use self::later::is_installed;
pub(crate) use self::later::{cluster_state, conditions};

impl Scenario {
    /// Whether it is a master-standby system and nothing else, so that the page's main module can run it.
    pub fn is_master_standby(&self) -> bool {
        self.config(0).families().next().is_none()
    }
}

mod later {
    use super::{ClusterState, Condition, Ha, TierRecorder, World, explain};

    ha_lab_systems::on_demand! {
        pub(crate) fn conditions(world: &World<Ha>, traffic: &TierRecorder) -> Vec<Condition> = explain::conditions;
        pub(crate) fn cluster_state(world: &World<Ha>) -> Option<(ClusterState, bool)> = explain::cluster_state;
    }
}
