//! Several masters, and a leaderless store: what a scenario may have beside them, and their own actions.

pub(super) mod yaml;

use ha_lab_sim::Fault;
use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::multi_writer::{self, MAX_MASTERS, MAX_NODES, Options, store_of};
pub use ha_lab_systems::ha::multi_writer::{Conflicts, Leaderless, MultiMaster};
use ha_lab_systems::ha::{Ha, Layout, Shape};

use crate::scenario::rules::Checker;
use crate::scenario::systems::{NodeOption, ProcessConfig, Surroundings, System};
use crate::scenario::{
    Action, ActionError, Actual, Clients, Jvm, Redundancy, Router, Rule, Run, Scenario, Setup, SingleNode, Target,
    Theory, to_value,
};

/// A requirement of these systems. Its message is what was expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WriterRule {
    /// Nothing is promoted, and no node has a role or a single log.
    #[error(
        "something that this system has: any node takes writes, so it has no standby, promotion, backup or single log"
    )]
    HasNoRoles,
    /// The nodes are fixed.
    #[error("another action: the nodes of this system can't be changed while it runs")]
    HasFixedNodes,
    /// No node becomes master, and takes an address or a name with that.
    #[error(
        "discovery or a proxy: no node is promoted, so a virtual IP needs the key keepalived, and a DNS name the key dns"
    )]
    Router,
    /// Only a caller that chooses its node keeps contexts.
    #[error(
        "router: discovery, without an ingress: with keep_both, each client sends the versions that it has read to the node itself"
    )]
    DirectClients,
    /// The action needs several masters.
    #[error("another action: add needs product: multi-master or mysql-dual-master")]
    NeedsMasters,
    /// The action needs MySQL.
    #[error("another action: this one needs product: mysql-dual-master")]
    NeedsMySql,
    /// A counter can't be set.
    #[error("add, such as add 1 to x: with conflicts: merge, x is a counter")]
    IsCounter,
    /// Only whole numbers are added.
    #[error("a whole number")]
    WholeNumber,
    /// MySQL has two masters, and no rule for conflicts.
    #[error("two nodes with apply_on_arrival, as in MySQL")]
    LikeMySql,
    /// A leaderless store has only two of the rules.
    #[error("last_write_wins or keep_both")]
    LeaderlessRule,
    /// The number is at most this one, which another option sets.
    #[error("at most {0}")]
    AtMost(u16),
    /// A sloppy quorum needs a node to stand in.
    #[error("more nodes than n, so that one can stand in")]
    NeedsStandIn,
}

impl From<WriterRule> for Rule {
    fn from(rule: WriterRule) -> Self {
        Self::Family(super::FamilyRule::MultiWriter(rule))
    }
}

impl Scenario {
    /// Returns the options of a system with several masters or none, if that is the system.
    #[doc(hidden)]
    pub fn multi_writer(&self) -> Option<Options> {
        match &self.system {
            Setup::MultiMaster(options) => Some(Options::MultiMaster(options.clone())),
            Setup::Leaderless(options) => Some(Options::Leaderless(*options)),
            _ => None,
        }
    }
}

/// Returns the requirement that an action breaks, in a system with these options or in any other.
pub(super) fn broken_by(action: &Action, options: Option<&Options>) -> Option<WriterRule> {
    use Action as A;
    match (action, options) {
        (A::Insert { .. } | A::Skip { .. }, _) => {
            options.and_then(Options::mysql).is_none().then_some(WriterRule::NeedsMySql)
        }
        (A::Add { value, .. }, Some(Options::MultiMaster(_))) => {
            (!value.is_empty() && value.parse::<i32>().is_err()).then_some(WriterRule::WholeNumber)
        }
        (A::Add { .. }, _) => Some(WriterRule::NeedsMasters),
        (_, None) => None,
        (A::Write { .. }, Some(options)) if options.conflicts() == Conflicts::Merge => Some(WriterRule::IsCounter),
        (A::AddNode | A::AddNodeBeside { .. } | A::Join { .. } | A::Leave { .. }, _) => Some(WriterRule::HasFixedNodes),
        (
            A::Write { delayed: true, .. }
            | A::Promote { .. }
            | A::Switchover { .. }
            | A::RestoreBackup { .. }
            | A::PoisonWrite
            | A::FireTimer { .. }
            | A::PauseApply { .. }
            | A::ResumeApply { .. }
            | A::LargeWrite { .. }
            | A::Reinit { .. },
            _,
        ) => Some(WriterRule::HasNoRoles),
        _ => None,
    }
}

impl Run {
    /// Returns the command that skips the transaction at which a master's applier has stopped.
    pub(crate) fn skip_command(&self, on: Target) -> Result<Fault<Ha>, ActionError> {
        let master = self.running(on, self.node(on)?)?;
        store_of(self.world(), master).and_then(multi_writer::Store::duplicate).ok_or(ActionError::SoAlready)?;
        Ok(Fault::Command(master, Command::Skip))
    }
}

fn process_config(options: Options, write_us: u64, read_us: u64) -> ProcessConfig {
    let nodes = SingleNode { write_us, read_us, recovery_us: 0, ..SingleNode::default() }.node();
    ProcessConfig { system: SystemKind::MultiWriter(options), nodes, cold_start: false, reads_anywhere: false }
}

fn check_clients(rules: &mut Checker<'_>) {
    if matches!(rules.scenario.router, Router::Vip | Router::Dns(_)) {
        rules.refuse(WriterRule::Router.into(), Actual::json(&to_value(&rules.scenario.router)), &["router", "system"]);
    }
    if rules.scenario.clients.reads_anywhere {
        rules.refuse(WriterRule::HasNoRoles.into(), Actual::literal("true"), &["clients.reads_anywhere", "system"]);
    }
}

impl System for MultiMaster {
    fn shape(&self) -> Shape {
        multi_writer::SHAPE
    }

    fn layout(&self, surroundings: Surroundings) -> Layout {
        surroundings.nodes(usize::from(self.nodes).min(MAX_MASTERS))
    }

    fn process_config(&self, _: &Layout, _: Jvm) -> ProcessConfig {
        process_config(Options::MultiMaster(self.clone()), self.write_us, self.read_us)
    }

    fn check(&self, rules: &mut Checker<'_>) {
        check_clients(rules);
        let (Some(mysql), at) = (&self.mysql, |name: &str| format!("system.multi_master.{name}")) else { return };
        let mut refuse =
            |rule: WriterRule, actual, name, other| rules.refuse(rule.into(), actual, &[&at(name), &at(other)]);
        if self.nodes != 2 {
            refuse(WriterRule::LikeMySql, Actual::literal(self.nodes), "nodes", "mysql");
        }
        if self.conflicts != Conflicts::ApplyOnArrival {
            refuse(WriterRule::LikeMySql, Actual::json(&to_value(&self.conflicts)), "conflicts", "mysql");
        }
        // MySQL ignores the offsets while the increment is 1.
        let step = mysql.auto_increment_increment;
        if let Some(offset) = mysql.auto_increment_offset.iter().find(|offset| step > 1 && **offset > step) {
            let actual = Actual::literal(offset);
            refuse(WriterRule::AtMost(step), actual, "mysql.auto_increment_offset", "mysql.auto_increment_increment");
        }
    }

    fn redundancy(&self, _: &Clients) -> Redundancy {
        Redundancy { nodes: self.nodes, needed: 1 }
    }

    fn theory(&self) -> Theory<'_> {
        Theory::None
    }

    fn node_option(&self) -> Option<NodeOption> {
        Some(NodeOption { path: "system.multi_master.nodes", count: self.nodes, others: 0 })
    }

    fn count_mut(&mut self, kind: Target) -> Option<(&mut u8, usize)> {
        matches!(kind, Target::Node(_)).then_some((&mut self.nodes, MAX_MASTERS))
    }
}

impl System for Leaderless {
    fn shape(&self) -> Shape {
        multi_writer::SHAPE
    }

    fn layout(&self, surroundings: Surroundings) -> Layout {
        surroundings.nodes(usize::from(self.nodes).min(MAX_NODES))
    }

    fn process_config(&self, _: &Layout, _: Jvm) -> ProcessConfig {
        process_config(Options::Leaderless(*self), self.write_us, self.read_us)
    }

    fn check(&self, rules: &mut Checker<'_>) {
        check_clients(rules);
        let at = |name: &str| format!("system.leaderless.{name}");
        let between = match rules.scenario {
            Scenario { router: Router::Proxy(_), .. } => Some(("router", "proxy")),
            Scenario { ingress: Some(_), service: None, .. } => Some(("ingress", "ingress")),
            _ => None,
        };
        if let Some((key, found)) = between.filter(|_| self.conflicts == Conflicts::KeepBoth) {
            rules.refuse(WriterRule::DirectClients.into(), Actual::literal(found), &[key, &at("conflicts")]);
        }
        let mut refuse =
            |rule: WriterRule, actual, name, other| rules.refuse(rule.into(), actual, &[&at(name), &at(other)]);
        for (name, count, other, most) in
            [("n", self.n, "nodes", self.nodes), ("w", self.w, "n", self.n), ("r", self.r, "n", self.n)]
        {
            if count > most {
                refuse(WriterRule::AtMost(most.into()), Actual::literal(count), name, other);
            }
        }
        if !matches!(self.conflicts, Conflicts::LastWriteWins | Conflicts::KeepBoth) {
            refuse(WriterRule::LeaderlessRule, Actual::json(&to_value(&self.conflicts)), "conflicts", "nodes");
        }
        if self.sloppy && self.nodes == self.n {
            refuse(WriterRule::NeedsStandIn, Actual::literal(self.nodes), "nodes", "sloppy");
        }
    }

    fn redundancy(&self, clients: &Clients) -> Redundancy {
        let needed = if clients.probes_writes() { self.w } else { self.r };
        Redundancy { nodes: if self.sloppy { self.nodes } else { self.n }, needed }
    }

    fn theory(&self) -> Theory<'_> {
        Theory::None
    }

    fn node_option(&self) -> Option<NodeOption> {
        Some(NodeOption { path: "system.leaderless.nodes", count: self.nodes, others: 0 })
    }

    fn count_mut(&mut self, kind: Target) -> Option<(&mut u8, usize)> {
        matches!(kind, Target::Node(_)).then_some((&mut self.nodes, MAX_NODES))
    }
}
