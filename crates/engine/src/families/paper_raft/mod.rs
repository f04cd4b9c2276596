//! The Raft of the paper: its servers, and what a scenario may have beside them.

mod referee;
mod steps;
pub(super) mod yaml;

use std::fmt;
use std::sync::Arc;

use ha_lab_sim::{Micros, WorldSpec};
use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::paper_raft::{self, MAX_SERVERS};
pub use ha_lab_systems::ha::paper_raft::{PaperRaft, SafetyRule};
use ha_lab_systems::ha::{Ha, Layout, Shape};

pub(super) use self::referee::RaftReferee;
pub use self::steps::StepError;
use crate::scenario::rules::Checker;
use crate::scenario::systems::{NodeOption, ProcessConfig, Surroundings, System};
use crate::scenario::{
    Action, Actual, Clients, Conventions, Jvm, Latency, Machines, Network, Redundancy, Rule, Scenario, Setup,
    SingleNode, Target, Theory, to_value,
};

/// A requirement of the paper's Raft. Its message is what was expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RaftRule {
    /// The terms in a log never fall.
    TermsRise,
    /// Two logs with the same term at this index are identical up to it.
    LogMatching(usize),
    /// There are at most this many logs, one for each server.
    OneLogEach(u8),
    /// The term is at least this one, the highest in the logs.
    TermOfLogs(u32),
    /// The leader at the start is a server that runs, and that has every entry of its term.
    FirstLeader,
    /// The option isn't a part of this system.
    NoSuchOption,
    /// The action isn't a step of this system.
    NoSuchStep,
    /// The action needs a run by hand.
    NeedsByHand,
}

impl From<RaftRule> for Rule {
    fn from(rule: RaftRule) -> Self {
        Self::Family(super::FamilyRule::PaperRaft(rule))
    }
}

impl fmt::Display for RaftRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TermsRise => write!(f, "a log whose terms never fall"),
            Self::LogMatching(index) => write!(
                f,
                "a log that keeps the Log Matching Property: another log has the same term at index {index}, so the two must be \
                 identical up to there"
            ),
            Self::OneLogEach(servers) => write!(f, "at most {servers} logs, one for each server"),
            Self::TermOfLogs(term) => write!(f, "at least {term}, the highest term in the logs"),
            Self::FirstLeader => write!(f, "a server that is up, and that has every entry of the current term"),
            Self::NoSuchOption => write!(f, "the default, because this option has no effect on the Raft of the paper"),
            Self::NoSuchStep => {
                write!(
                    f,
                    "a step that the Raft of the paper has, such as time out, write, kill, restart, partition or heal"
                )
            }
            Self::NeedsByHand => write!(f, "a run by hand: product: raft with by_hand: true"),
        }
    }
}

impl Scenario {
    /// Returns the options of the paper's Raft, if that is the system.
    #[doc(hidden)]
    pub fn paper_raft(&self) -> Option<&PaperRaft> {
        if let Setup::PaperRaft(options) = &self.system { Some(options) } else { None }
    }
}

/// Returns the requirement that an action breaks, in the paper's Raft with these options or in any other system.
pub(super) fn broken_by(action: &Action, raft: Option<&PaperRaft>) -> Option<RaftRule> {
    use Action as A;
    let by_hand = raft.is_some_and(|raft| raft.by_hand);
    match action {
        _ if action.needs_by_hand() => (!by_hand).then_some(RaftRule::NeedsByHand),
        A::MachineCrash { .. }
        | A::ProcessCrash { .. }
        | A::PowerLoss { .. }
        | A::Restart { .. }
        | A::Partition { .. }
        | A::Heal
        | A::EndPartition
        | A::Cut { .. }
        | A::Mend { .. }
        | A::FireTimer { .. }
        | A::DropMessage { .. }
        | A::CancelScheduled { .. }
        | A::RestoreScheduled { .. } => None,
        A::Freeze { .. } | A::Thaw { .. } | A::Delay { .. } | A::Loss { .. } if !by_hand => None,
        _ if action.is_operation() && !action.is_delayed() => None,
        _ => raft.map(|_| RaftRule::NoSuchStep),
    }
}

impl System for PaperRaft {
    fn shape(&self) -> Shape {
        paper_raft::SHAPE
    }

    fn layout(&self, _: Surroundings) -> Layout {
        Layout::new(usize::from(self.servers).clamp(1, MAX_SERVERS), false, 0, false, false, false, 0)
    }

    fn process_config(&self, _: &Layout, _: Jvm) -> ProcessConfig {
        let system = SystemKind::PaperRaft(Arc::new(self.clone()));
        ProcessConfig { system, nodes: SingleNode::default().node(), cold_start: true, reads_anywhere: false }
    }

    fn check(&self, rules: &mut Checker<'_>) {
        check_logs(self, rules);
        if self.election_lo_us > self.election_hi_us {
            let fields = ["system.raft.election_lo_us", "system.raft.election_hi_us"];
            rules.refuse(Rule::Ordered, Actual::Above(self.election_lo_us, self.election_hi_us), &fields);
        }
        let (scenario, network) = (rules.scenario, Network::default());
        let (names, down) = (scenario.machines.names.clone(), scenario.machines.down.clone());
        let unused = [
            ("router", scenario.router != crate::scenario::Router::default()),
            ("service", scenario.service.is_some()),
            ("ingress", scenario.ingress.is_some()),
            ("product", scenario.product.is_some()),
            ("clients", scenario.clients != Clients::default()),
            ("machines", scenario.machines != Machines { down, names, ..Machines::default() }),
            ("network", scenario.network != network && (self.by_hand || !scenario.network.zones.is_empty())),
            ("faults.random", !scenario.faults.random.is_empty()),
            ("faults.recurring", !scenario.faults.recurring.is_empty()),
        ];
        for (path, _) in unused.into_iter().filter(|(_, is_set)| *is_set) {
            rules.refuse(Rule::from(RaftRule::NoSuchOption), Actual::literal(path), &[path, "system"]);
        }
    }

    fn redundancy(&self, _: &Clients) -> Redundancy {
        Redundancy { nodes: self.servers, needed: self.servers / 2 + 1 }
    }

    fn node_option(&self) -> Option<NodeOption> {
        Some(NodeOption { path: "system.raft.servers", count: self.servers, others: 0 })
    }

    fn count_mut(&mut self, _: Target) -> Option<(&mut u8, usize)> {
        None
    }

    fn theory(&self) -> Theory<'_> {
        Theory::None
    }

    fn is_by_hand(&self) -> bool {
        self.by_hand
    }

    fn adapt(&self, scenario: &Scenario, world: &mut WorldSpec<Ha>) {
        for machine in &mut world.machines {
            (machine.boot_us, machine.start_us, machine.sync_us) = (0, 0, 0);
        }
        // The default latency suits the default timeouts. With the paper's own, nobody would ever win.
        if scenario.network.between_nodes == Latency::default() {
            let usual_us = Self::default().election_lo_us;
            let scaled = |us: Micros| us * self.election_lo_us.min(usual_us) / usual_us;
            for link in &mut world.links {
                (link.latency_lo_us, link.latency_hi_us) = (scaled(link.latency_lo_us), scaled(link.latency_hi_us));
            }
        }
    }

    fn conventions(&self) -> Conventions {
        Conventions { has_own_names: true, has_exercise_words: true, own_keys: &["logs"] }
    }
}

fn check_logs(raft: &PaperRaft, rules: &mut Checker<'_>) {
    let down = rules.scenario.machines.down.clone();
    let mut refuse = |rule, actual, path: &str| rules.refuse(Rule::from(rule), actual, &[path]);
    if raft.logs.len() > raft.servers.into() {
        refuse(RaftRule::OneLogEach(raft.servers), Actual::literal(raft.logs.len()), "system.raft.logs");
    }
    if let Some(term) = raft.term.filter(|term| *term < raft.highest_log_term()) {
        refuse(RaftRule::TermOfLogs(raft.highest_log_term()), Actual::literal(term), "system.raft.term");
    }
    if let Some(leader) = raft.leader {
        let own_entries = |log: &Vec<u32>| log.iter().rposition(|term| *term == raft.first_term());
        let can_lead = |index: u8| {
            let own = raft.logs.get(usize::from(index)).and_then(own_entries);
            index < raft.servers && !down.contains(&leader) && raft.logs.iter().all(|log| own_entries(log) <= own)
        };
        if !matches!(leader, Target::Node(index) if can_lead(index)) {
            refuse(RaftRule::FirstLeader, Actual::json(&to_value(&leader)), "system.raft.leader");
        }
    }
    for (server, log) in raft.logs.iter().enumerate() {
        let conflict = |other: &Vec<u32>| {
            let first_difference = log.iter().zip(other).position(|(own, its)| own != its)?;
            (first_difference..log.len().min(other.len())).find(|at| log[*at] == other[*at])
        };
        let broken = if log.is_sorted() {
            raft.logs[..server].iter().find_map(conflict).map(|at| RaftRule::LogMatching(at + 1))
        } else {
            Some(RaftRule::TermsRise)
        };
        if let Some(rule) = broken {
            refuse(rule, Actual::json(&to_value(log)), &format!("system.raft.logs[{server}]"));
        }
    }
}

/// Reads the terms of a log, such as `1 1 2` or `1, 1, 2`. A dash stands for an empty log. Returns the first word that is no term.
pub fn read_log(text: &str) -> Result<Vec<u32>, &str> {
    let text = text.trim().trim_start_matches('[').trim_end_matches(']');
    let words = text.split(|ch: char| ch.is_whitespace() || ",，、".contains(ch));
    words.filter(|word| !word.is_empty() && text != "-").map(|word| word.parse().map_err(|_| word)).collect()
}
