//! A system's general properties, for outside code: the metrics recorder, scenarios, studies and the page.
//!
//! Each system defines its [`Shape`] once, in its own module, and [`Config::shape`] lists them. To find out whether
//! data is stored or who chooses the master, query the shape rather than the kind of system.
//!
//! ```
//! use ha_lab_systems::ha::shape::Masters;
//!
//! let ensemble = ha_lab_systems::ha::manager::ENSEMBLE;
//! assert!(ensemble.stores_data && ensemble.masters == Masters::One);
//! ```

use super::config::{Config, Decision};

/// The general properties of a system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Shape {
    /// Whether anything is stored. Otherwise any node answers any request.
    pub stores_data: bool,
    /// The number of masters in normal operation.
    pub masters: Masters,
    /// Who decides who is master.
    pub decider: Decider,
    /// Whether clients connect to the system's own load balancers instead of using a router.
    pub has_balancers: bool,
    /// Whether clients send requests. Otherwise the system has no status, metrics or incidents.
    pub has_clients: bool,
}

/// How many masters a system has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Masters {
    /// None, or all: the nodes are alike.
    Nobody,
    /// One for all data.
    One,
    /// One for each shard.
    EachShard,
}

/// Who decides who is master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Decider {
    /// Nobody: there is no master, or no node that could take over.
    Nobody,
    /// The standby alone.
    Standby,
    /// A majority of the voters: the data nodes, and perhaps a witness.
    Majority,
    /// A human operator.
    Operator,
    /// Redis Sentinels.
    Sentinels,
    /// A manager ensemble, at which masters hold leases.
    Manager,
    /// The members of the ensemble that holds the data: they elect their leader.
    Members,
    /// The user's program.
    Script,
}

impl Shape {
    /// Whether the system has masters.
    pub fn has_roles(self) -> bool {
        self.masters != Masters::Nobody
    }

    /// Whether the data is in a log, whose order a master decides.
    pub fn has_log(self) -> bool {
        self.stores_data && self.has_roles()
    }

    /// Whether any node takes writes, so that the copies can conflict.
    pub fn has_conflicts(self) -> bool {
        self.stores_data && !self.has_roles()
    }

    /// Whether there is an ensemble with a leader and changeable membership: a separate manager, or the nodes
    /// themselves.
    pub fn has_ensemble(self) -> bool {
        matches!(self.decider, Decider::Manager | Decider::Members)
    }

    /// Whether the nodes are workers of a separate manager.
    pub fn is_managed(self) -> bool {
        self.decider == Decider::Manager
    }
}

impl From<&Decision> for Decider {
    fn from(decision: &Decision) -> Self {
        match decision {
            Decision::Alone { .. } => Self::Standby,
            Decision::Script(_) => Self::Script,
            Decision::Majority => Self::Majority,
            Decision::Operator { .. } => Self::Operator,
            Decision::Manager(_) => Self::Manager,
            Decision::Sentinels(_) => Self::Sentinels,
        }
    }
}

impl Config {
    /// Returns a shard's initial replicas (bit *i*: data node *i*): all nodes, unless a manager places them.
    pub fn first_holders(&self, shard: u8) -> u8 {
        match self.cluster() {
            Some(_) => super::families::first_holders(self, shard),
            None => ((1_u16 << self.layout.data.len()) - 1) as u8,
        }
    }

    /// Whether a master holds a lease at the manager, and steps down by itself when it expires.
    pub fn checks_claims(&self) -> bool {
        self.cluster().is_some_and(|cluster| cluster.workers.lease.checked)
    }

    /// Returns how long a master tries to renew its lease before it steps down, if that is limited.
    pub(in crate::ha) fn retry_timeout_us(&self) -> Option<ha_lab_sim::Micros> {
        self.cluster()?.workers.lease.retry_timeout_us
    }
}
