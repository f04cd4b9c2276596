//! Moving a service's app servers onto Kubernetes, and back.

use ha_lab_engine::scenario::{Router, Setup, Stateless, Target};
use ha_lab_systems::ha::kubernetes::{KubernetesConfig, Probe};

use crate::edit::build::tiers::Database;
use crate::edit::build::{Builder, Outcome};

impl Builder {
    /// Turns the app servers into pods. Load balancers stay, in place of the Service.
    pub(crate) fn run_on_kubernetes(&mut self) {
        let has_database = self.scenario().shape().stores_data;
        let mut cluster = KubernetesConfig::default();
        cluster.deployment.readiness_probe = Some(Probe::default());
        self.service().kubernetes = Some(cluster);
        if !has_database {
            self.make_stateless();
        }
        let scenario = self.scenario();
        for machines in scenario.network.zones.iter_mut().chain([&mut scenario.machines.down]) {
            machines.retain(|target| !matches!(target, Target::App(_)));
        }
    }

    pub(crate) fn leave_kubernetes(&mut self) -> Outcome {
        let has_database = self.scenario().shape().stores_data;
        self.service().kubernetes = None;
        // The app servers need zones again, like new machines.
        self.old.retain(|(target, _)| !matches!(target, Target::App(_)));
        if has_database { Ok(()) } else { self.set_database(Database::None) }
    }

    /// Removes the database of a service on Kubernetes, and what depends on it.
    pub(crate) fn make_stateless(&mut self) {
        self.service().cache = None;
        let scenario = self.scenario();
        (scenario.system, scenario.router, scenario.product) =
            (Setup::Stateless(Stateless::default()), Router::default(), None);
        scenario.clients.reads_anywhere = false;
    }
}
