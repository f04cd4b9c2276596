//! The supported architectures. Those of other families than master-standby are in `families`.
//!
//! [`Setup`] lists them. Each one's options implement [`System`], which covers everything that differs between them:
//! machine layout, process configuration and validation. Other code uses that trait or the [`Shape`] instead of
//! matching on the architecture.

pub(crate) mod master_standby;
mod single_node;

pub use crate::families::kubernetes::stateless::Stateless;
use ha_lab_sim::WorldSpec;
use ha_lab_systems::ha::config::{ClientConfig as Clients, MasterStandby, NodeConfig, SystemKind};
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::manager::{Cluster, Jvm, LeaseConfig, Manager, Workers};
use ha_lab_systems::ha::multi_writer::{Leaderless, MultiMaster};
use ha_lab_systems::ha::options::{Field, HasOptions, part};
use ha_lab_systems::ha::paper_raft::PaperRaft;
use ha_lab_systems::ha::pool::PoolConfig as Pool;
use ha_lab_systems::ha::{Ha, Layout, Part, Shape, limits};
use serde::{Deserialize, Serialize};
pub use single_node::SingleNode;

use super::action::Target;
use super::document::Scenario;
use super::rules::Checker;

/// The architecture-specific behavior of a system's options.
pub(crate) trait System {
    /// Returns the system's structural properties.
    fn shape(&self) -> Shape;

    /// Returns the machine layout, including routing machines and clients.
    fn layout(&self, surroundings: Surroundings) -> Layout;

    /// Returns the configuration for the system's processes.
    fn process_config(&self, layout: &Layout, jvm: Jvm) -> ProcessConfig;

    /// Reports conflicting options.
    fn check(&self, rules: &mut Checker<'_>);

    /// Returns the total and required node counts for long-term availability under this workload.
    fn redundancy(&self, clients: &Clients) -> Redundancy;

    /// Returns the analytical model for the system.
    fn theory(&self) -> Theory<'_>;

    /// Returns the option that sets the number of nodes, unless that number is fixed.
    fn node_option(&self) -> Option<NodeOption>;

    /// Returns the option that counts the machines of a kind, and the most machines of that kind, spares included.
    fn count_mut(&mut self, kind: Target) -> Option<(&mut u8, usize)>;

    /// Whether the first of several data nodes starts as the master.
    fn starts_with_first_master(&self) -> bool {
        false
    }

    /// Whether backups are taken.
    fn has_backups(&self) -> bool {
        false
    }

    /// Returns the number of shards.
    fn shards(&self) -> u8 {
        1
    }

    /// Returns the separate manager, if any, with its member count and lease settings.
    fn manager(&self) -> Option<(&Manager, u8, &LeaseConfig)> {
        None
    }

    /// Makes the system start in steady state, with a master already chosen.
    fn start_warm(&mut self) {}

    /// Whether timers expire and messages arrive only when the user says so.
    fn is_by_hand(&self) -> bool {
        false
    }

    /// Changes the machines and links that every system has.
    fn adapt(&self, _scenario: &Scenario, _world: &mut WorldSpec<Ha>) {}

    /// Returns how files name its machines and events.
    fn conventions(&self) -> Conventions {
        Conventions::default()
    }
}

/// How files name a system's machines and events.
#[derive(Clone, Copy, Debug, Default)]
pub struct Conventions {
    /// Whether lessons and traces use the scenario's names instead of A, B and C, and call the master the leader.
    pub has_own_names: bool,
    /// Whether its events are worded as in a textbook's exercises, such as `time out S1` and `deliver S1 -> S2, S3`.
    pub(crate) has_exercise_words: bool,
    /// The options that the YAML form writes in a way of their own.
    pub(crate) own_keys: &'static [&'static str],
}

/// Defines `Setup` from a list of systems and their names in scenario files.
macro_rules! systems {
    ($($(#[$($about:tt)+])* $name:ident($options:ty) = $written:literal;)+) => {
        /// An architecture and its options.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        #[cfg_attr(test, derive(schemars::JsonSchema))]
        #[serde(rename_all = "snake_case", deny_unknown_fields)]
        pub enum Setup {
            $($(#[$($about)+])* #[serde(rename = $written)] $name($options),)+
        }

        impl Setup {
            /// Returns every architecture of a service, with its default options.
            pub fn all() -> Vec<Self> {
                // Without a service, a stateless system is not a valid scenario.
                let all = [$(Self::$name(<$options>::default())),+];
                all.into_iter().filter(|setup| setup.shape().has_clients && !matches!(setup, Self::Stateless(_))).collect()
            }

            /// Returns the architecture's name in scenario files.
            pub(crate) fn name(&self) -> &'static str {
                match self {
                    $(Self::$name(_) => $written,)+
                }
            }

            /// Returns the options as a [`System`].
            pub(crate) fn options(&self) -> &dyn System {
                match self {
                    $(Self::$name(options) => options,)+
                }
            }

            fn options_mut(&mut self) -> &mut dyn System {
                match self {
                    $(Self::$name(options) => options,)+
                }
            }
        }

        impl HasOptions for Setup {
            const OPTIONS: &'static [Field] = &[$(part::<$options>($written)),+];
        }
    };
}

systems! {
    /// A single node with no failover.
    SingleNode(SingleNode) = "single_node";
    /// One master, one to four standbys.
    MasterStandby(MasterStandby) = "master_standby";
    /// A consensus cluster with a replicated log, available as long as a majority is up.
    Cluster(Cluster) = "cluster";
    /// Stateless workers behind a balancer: any of them answers any request.
    Pool(Pool) = "pool";
    /// No database. This is for a service on Kubernetes, whose pods then answer requests by themselves.
    Stateless(Stateless) = "stateless";
    /// Raft as in its paper, for stepping through elections and log replication. It has no clients.
    PaperRaft(PaperRaft) = "raft";
    /// Masters that all take writes, and send them to each other asynchronously.
    MultiMaster(MultiMaster) = "multi_master";
    /// A store without a master: any node takes a request, and asks a quorum.
    Leaderless(Leaderless) = "leaderless";
}

impl Default for Setup {
    fn default() -> Self {
        Self::MasterStandby(MasterStandby::default())
    }
}

impl Setup {
    /// Returns the system's structural properties.
    pub fn shape(&self) -> Shape {
        self.options().shape()
    }

    /// Returns the number of shards.
    pub fn shards(&self) -> u8 {
        self.options().shards()
    }

    /// Returns the separate manager, if any, with its member count and lease settings.
    pub fn manager(&self) -> Option<(&Manager, u8, &LeaseConfig)> {
        self.options().manager()
    }

    /// Returns the total and required node counts for long-term availability under this workload.
    pub fn redundancy(&self, clients: &Clients) -> Redundancy {
        self.options().redundancy(clients)
    }

    /// Returns the analytical model for the system.
    pub fn theory(&self) -> Theory<'_> {
        self.options().theory()
    }

    /// Returns the option that counts the machines of a kind, and the most machines of that kind, spares included.
    pub fn count_mut(&mut self, kind: Target) -> Option<(&mut u8, usize)> {
        self.options_mut().count_mut(kind)
    }

    /// Makes the system start in steady state, with a master already chosen.
    pub fn start_warm(&mut self) {
        self.options_mut().start_warm();
    }
}

impl Scenario {
    /// Returns the system's structural properties.
    pub fn shape(&self) -> Shape {
        self.system.shape()
    }

    /// Whether timers expire and messages arrive only when the user says so.
    #[doc(hidden)]
    pub fn is_by_hand(&self) -> bool {
        self.system.options().is_by_hand()
    }

    /// Returns how files name its machines and events.
    #[doc(hidden)]
    pub fn conventions(&self) -> Conventions {
        self.system.options().conventions()
    }

    /// Returns the name that lessons use for a data node.
    #[doc(hidden)]
    pub fn node_name(&self, index: u8) -> String {
        let named = self
            .machines
            .names
            .iter()
            .find(|named| named.on == Target::Node(index) && self.conventions().has_own_names);
        named.map_or_else(|| short_name(Part::Data(index)), |named| named.name.clone())
    }

    /// Whether backups are taken.
    pub fn has_backups(&self) -> bool {
        self.system.options().has_backups()
    }
}

/// The machines outside the system itself: routing and clients.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Surroundings {
    /// The number of proxies.
    pub(crate) proxies: usize,
    /// Whether clients use a DNS server.
    pub(crate) dns: bool,
    /// The number of client groups.
    pub(crate) client_groups: usize,
}

impl Surroundings {
    /// Returns a layout with `data` data nodes and no witness, fencing device or operator.
    pub(crate) fn nodes(self, data: usize) -> Layout {
        self.with_helpers(data, false, false, false)
    }

    /// Returns a layout with `data` data nodes and the given failover helpers. Validation reports out-of-range counts;
    /// here they are only clamped.
    fn with_helpers(self, data: usize, witness: bool, fencer: bool, operator: bool) -> Layout {
        let Self { proxies, dns, client_groups } = self;
        Layout::new(data.clamp(1, limits::SEATS), witness, proxies, dns, fencer, operator, client_groups)
    }
}

/// The configuration passed to a system's processes.
#[derive(Debug)]
pub(crate) struct ProcessConfig {
    /// The kind of system that the nodes run.
    pub(crate) system: SystemKind,
    /// The data nodes' settings.
    pub(crate) nodes: NodeConfig,
    /// Whether there is no master at the start.
    pub(crate) cold_start: bool,
    /// Whether any node with the data serves reads, regardless of the client settings.
    pub(crate) reads_anywhere: bool,
}

/// The option that sets a system's number of nodes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NodeOption {
    /// Its path in the JSON format.
    pub(crate) path: &'static str,
    /// Its value.
    pub(crate) count: u8,
    /// The number of nodes that it doesn't count.
    pub(crate) others: u8,
}

/// How many nodes there are, and how many must be up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Redundancy {
    /// The total number of nodes.
    pub nodes: u8,
    /// The number of nodes that the service needs.
    pub needed: u8,
}

/// The analytical model of a system. Several architectures can share one model.
#[derive(Clone, Copy, Debug)]
pub enum Theory<'a> {
    /// One node that is either up or under repair.
    Single(&'a SingleNode),
    /// A master with standbys.
    Failover(&'a MasterStandby),
    /// A majority quorum with an elected leader.
    Quorum(&'a Cluster),
    /// Shards that a manager gives to workers.
    Shards(&'a Cluster, &'a Workers),
    /// A leaderless k-of-n system.
    KOfN(&'a Pool),
    /// No model applies.
    None,
}

#[cfg(test)]
mod tests {
    use super::super::{parse, presets};

    #[test]
    fn a_scenario_and_its_config_have_the_same_shape() {
        for preset in presets() {
            let scenario = parse(preset.json).unwrap_or_else(|problems| panic!("{}: {problems}", preset.name));
            assert_eq!(scenario.shape(), scenario.config(1).shape(), "{}", preset.name);
        }
    }
}
