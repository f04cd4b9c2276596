//! The list of the families of systems: what each adds to runs and files, and their code that the page fetches on demand.
//!
//! A system's options and their rules are listed in `scenario/systems`.

pub(crate) mod cluster;
pub(crate) mod kubernetes;
pub mod multi_writer;
pub mod paper_raft;
pub(crate) mod service;

use std::any::Any;
use std::fmt::Debug;

use ha_lab_sim::{Fault, MachineId, World};
use ha_lab_systems::ha::{Config, Family, Ha};
use ha_lab_systems::measure::TierRecorder;
use ha_lab_typed::yaml::Entry;

pub use self::later::is_installed;
pub(crate) use self::later::{cluster_state, conditions, first_node_of_pod, has_heir, member_memory, share_member_log};
pub use self::paper_raft::{RaftRule, StepError};
use crate::explain::{self, ClusterState, Condition};
use crate::lesson::Metric;
use crate::scenario::yaml::compile::Compiler;
use crate::scenario::yaml::write::Entries;
use crate::scenario::{Action, ActionError, NameOf, Rule, Run, Scenario};

/// The rules of a system that has no clients to measure. A run with a referee goes one event at a time.
pub(crate) trait Referee: Any + Debug {
    fn boxed_clone(&self) -> Box<dyn Referee>;

    /// Looks at the world after an event, and returns whether that ends the run.
    fn ends_run(&mut self, world: &World<Ha>) -> bool;

    /// Returns the fault for an action, unless the action works as in any system.
    fn fault(&self, run: &Run, action: &Action) -> Result<Option<Fault<Ha>>, ActionError>;

    /// Returns the machine that `master` and `leader` mean.
    fn master(&self, world: &World<Ha>) -> Option<MachineId>;

    /// Returns a lesson's metric, if it is one of the system's own.
    fn metric(&self, world: &World<Ha>, metric: Metric) -> Option<u64>;
}

impl Clone for Box<dyn Referee> {
    fn clone(&self) -> Self {
        self.boxed_clone()
    }
}

/// Returns the referee of a run that starts, if its system has one.
pub(crate) fn referee(config: &Config) -> Option<Box<dyn Referee>> {
    config.families().find_map(later::referee)
}

/// A requirement of one family. Its message is what was expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each is that of the family of the same name")]
pub enum FamilyRule {
    #[error("{0}")]
    PaperRaft(RaftRule),
    #[error("{0}")]
    MultiWriter(multi_writer::WriterRule),
}

/// Returns the rule of a family that a scenario's action breaks.
pub(crate) fn broken_by(action: &Action, scenario: &Scenario) -> Option<Rule> {
    let of_raft = paper_raft::broken_by(action, scenario.paper_raft()).map(Rule::from);
    of_raft.or_else(|| multi_writer::broken_by(action, scenario.multi_writer().as_ref()).map(Rule::from))
}

/// Returns the requirement of a family that an action breaks in a running system.
pub fn rules_out(action: &Action, config: &Config) -> Option<FamilyRule> {
    let of_raft = paper_raft::broken_by(action, config.paper_raft().map(|raft| &**raft)).map(FamilyRule::PaperRaft);
    of_raft.or_else(|| multi_writer::broken_by(action, config.multi_writer()).map(FamilyRule::MultiWriter))
}

/// The rule that a role such as `master` breaks, if any node takes writes.
pub(crate) const NO_ROLES: Rule = Rule::Family(FamilyRule::MultiWriter(multi_writer::WriterRule::HasNoRoles));

/// The names that `product` accepts besides those of the products' tables.
pub const PRODUCTS: [&str; 3] = multi_writer::yaml::PRODUCTS;

/// A function that compiles a key of the YAML form. It returns `None` if the key's whole value is invalid.
type Compile = fn(&mut Compiler, &Entry) -> Option<()>;

/// Returns how to compile the key `database`, if it names a system with a form of its own.
pub(crate) fn database_compiler(compiler: &Compiler, database: &Entry) -> Option<Compile> {
    if compiler.means_paper_raft(&database.value) {
        return Some(Compiler::paper_raft);
    }
    compiler.multi_writer_product(&database.value).map(|_| Compiler::multi_writer as Compile)
}

/// Returns the entries of `database` for such a system. It removes the `names` that it has written.
pub(crate) fn database_entries(scenario: &Scenario, names: &mut &[NameOf]) -> Option<Entries> {
    match scenario.paper_raft() {
        Some(raft) => Some(paper_raft::yaml::entries(scenario, raft, names)),
        None => multi_writer::yaml::entries(scenario, names),
    }
}

impl Scenario {
    /// Whether it is a master-standby system and nothing else, so that the page's main module can run it.
    #[doc(hidden)]
    pub fn is_master_standby(&self) -> bool {
        self.config(0).families().next().is_none()
    }
}

/// Lets a split page run and explain every system.
pub fn install() {
    ha_lab_systems::ha::families::install();
    ha_lab_systems::measure::families::install();
    crate::scenario::install_presets();
    later::install();
}

mod later {
    use ha_lab_systems::ha::Node;
    use ha_lab_systems::ha::kubernetes::Cluster;
    use ha_lab_systems::ha::manager::MemberDisk;
    use ha_lab_systems::ha::manager::registry::{Registry, UNHEARD};

    use super::{
        ClusterState, Condition, Config, Family, Ha, MachineId, Referee, TierRecorder, World, explain, paper_raft,
    };

    ha_lab_systems::on_demand! {
        pub(super) fn referee(family: Family) -> Option<Box<dyn Referee>> = |family| match family {
            Family::PaperRaft => Some(Box::new(paper_raft::RaftReferee::default())),
            _ => None,
        };
        pub(crate) fn conditions(world: &World<Ha>, traffic: &TierRecorder) -> Vec<Condition> = explain::conditions;
        pub(crate) fn cluster_state(world: &World<Ha>) -> Option<(ClusterState, bool)> = explain::cluster_state;
        pub(crate) fn first_node_of_pod(config: &Config, pod: MachineId) -> Option<MachineId> =
            |config, pod| Cluster::initial(config).pod(pod)?.node;
        pub(crate) fn has_heir(registry: &Registry, shard: u8) -> bool = |registry, shard| registry.heir(shard, UNHEARD).is_some();
        pub(crate) fn member_memory(disk: &MemberDisk) -> Vec<(usize, usize)> = MemberDisk::memory;
        /// Makes a member's disk share memory with the others, and its process with its disk.
        pub(crate) fn share_member_log(disk: &mut MemberDisk, process: Option<&mut Node>, others: &[MemberDisk]) =
            |disk, process, others| {
                for other in others {
                    disk.share(other);
                }
                if let Some(process) = process {
                    process.share(disk);
                }
            };
    }
}
