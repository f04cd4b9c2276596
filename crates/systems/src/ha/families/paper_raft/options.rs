//! The options of the paper's Raft.

use ha_lab_consensus::paper::{Command, Entry, MAX_SERVERS, Persistent, Rules};
use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::action::Target;
use crate::ha::options::{Field, HOUR, HasOptions, MS, count, flag, length, ms, up_to};

/// The most entries in a log at the start.
pub(crate) const MAX_GIVEN_ENTRIES: usize = 32;
/// The highest term at the start.
pub(crate) const MAX_GIVEN_TERM: u32 = 999;

/// Raft as in figure 2 of its paper, without clients, probes or any of etcd's additions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct PaperRaft {
    /// The number of servers.
    pub servers: u8,
    /// The terms of each server's entries at the start. A server that isn't listed has an empty log.
    pub logs: Vec<Vec<u32>>,
    /// The term in which all servers start. With `null`, it is the highest term in the logs.
    pub term: Option<u32>,
    /// The server that leads that term at the start.
    pub leader: Option<Target>,
    /// Whether timers expire and messages arrive only when you say so.
    pub by_hand: bool,
    /// The rules that are left out.
    pub without: Vec<SafetyRule>,
    /// The time between a leader's heartbeats.
    pub heartbeat_us: Micros,
    /// The shortest election timeout.
    pub election_lo_us: Micros,
    /// The longest election timeout.
    pub election_hi_us: Micros,
}

/// A rule of Raft that can be left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SafetyRule {
    /// A server votes only for a candidate whose log is at least as up to date as its own.
    ElectionRestriction,
    /// A leader commits an entry by counting copies only if it is from the leader's own term.
    OwnTermCommit,
    /// A server's vote survives a crash.
    SavedVote,
    /// A server's log survives a crash.
    SavedLog,
}

impl SafetyRule {
    /// All rules.
    pub const ALL: [Self; 4] = [Self::ElectionRestriction, Self::OwnTermCommit, Self::SavedVote, Self::SavedLog];
}

impl Default for PaperRaft {
    fn default() -> Self {
        Self {
            servers: 5,
            logs: Vec::new(),
            term: None,
            leader: None,
            by_hand: false,
            without: Vec::new(),
            heartbeat_us: 1_000_000,
            election_lo_us: 3_000_000,
            election_hi_us: 6_000_000,
        }
    }
}

impl HasOptions for PaperRaft {
    const OPTIONS: &'static [Field] = &[
        up_to("servers", 2, MAX_SERVERS),
        length("logs", MAX_SERVERS),
        length("logs[]", MAX_GIVEN_ENTRIES),
        count("logs[][]", 1, MAX_GIVEN_TERM as i64),
        count("term", 0, MAX_GIVEN_TERM as i64),
        flag("by_hand"),
        length("without", SafetyRule::ALL.len()),
        ms("heartbeat_us", 10 * MS, HOUR),
        ms("election_lo_us", 10 * MS, HOUR),
        ms("election_hi_us", 10 * MS, HOUR),
    ];
}

impl PaperRaft {
    /// Returns the highest term in the logs at the start.
    pub fn highest_log_term(&self) -> u32 {
        self.logs.iter().flatten().copied().max().unwrap_or(0)
    }

    /// Returns the term in which all servers start. Term 0 has no leader.
    pub fn first_term(&self) -> u32 {
        self.term.unwrap_or_else(|| self.highest_log_term()).max(self.leader.is_some().into())
    }

    pub(super) fn is_first_leader(&self, server: u8) -> bool {
        self.leader == Some(Target::Node(server))
    }

    pub(super) fn rules(&self) -> Rules {
        let [election_restriction, own_term_commit, saved_vote, saved_log] =
            SafetyRule::ALL.map(|rule| !self.without.contains(&rule));
        Rules { election_restriction, own_term_commit, saved_vote, saved_log }
    }

    /// Returns a server's state at the start.
    pub(super) fn initial(&self, server: u8) -> Persistent {
        let terms = self.logs.get(usize::from(server)).into_iter().flatten();
        let log = terms.map(|term| Entry { term: *term, command: Command::Given }).collect();
        Persistent { current_term: self.first_term(), voted_for: self.is_first_leader(server).then_some(server), log }
    }
}
