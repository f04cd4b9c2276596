//! Election metrics: how long the system had no reliable leader, and how many terms it took to elect one.
//!
//! An election begins when the leader stops running or steps down or, if it is alive but partitioned, when the first
//! node suspects it. After a cold start it begins with the run. It ends when a node is chosen, but continues if that
//! node fails before it starts serving. In a master-standby system the master counts as leader. A cluster's elections
//! are those of its manager, since shard owners are not elected.

use ha_lab_sim::{Event, MachineId, Micros, SimTime, Sink, Status};

use super::capped::Capped;
use super::limits;
use crate::ha::note::Note;
use crate::ha::{Config, Ha};

/// One change of the leader, or its first election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Election {
    /// When the system lost its leader, or began without one.
    pub started: SimTime,
    /// When the new leader was chosen.
    pub elected: SimTime,
    /// The number of terms (epochs) that had a candidate; at least one.
    pub terms: u32,
    /// The winner.
    pub leader: MachineId,
}

impl Election {
    /// Returns the election's duration.
    pub fn length_us(&self) -> Micros {
        self.elected.since(self.started)
    }
}

/// A sink that records a run's elections.
#[derive(Clone, Debug)]
pub struct Elections {
    list: Capped<Election>,
    /// The manager's members, if it is separate from the data nodes. Notes of other machines are then ignored.
    members: Vec<MachineId>,
    leader: Option<MachineId>,
    /// When the leader was lost.
    leaderless_since: Option<SimTime>,
    /// When a node first suspected the leader.
    suspected_at: Option<SimTime>,
    /// The terms that have had a candidate since then.
    contested_terms: Vec<u32>,
    /// Whether the winner of the last recorded election has not started serving yet.
    winner_pending: bool,
    /// Whether the leader is frozen.
    frozen: bool,
}

impl Elections {
    /// Creates the recorder before the run. The initial leader is the first data node (in a cluster, the first member),
    /// or none after a cold start.
    pub fn new(config: &Config) -> Self {
        let members = config.layout.members.clone();
        Self {
            list: Capped::new(limits::ELECTIONS),
            leader: members.first().or(config.layout.data.first()).copied().filter(|_| !config.cold_start),
            members,
            leaderless_since: config.cold_start.then_some(SimTime::ZERO),
            suspected_at: None,
            contested_terms: Vec::new(),
            winner_pending: false,
            frozen: false,
        }
    }

    /// Returns the completed elections, oldest first.
    pub fn list(&self) -> &[Election] {
        &self.list
    }

    fn note(&mut self, at: SimTime, machine: MachineId, note: &Note) {
        match *note {
            Note::Suspected { .. } | Note::NoMaster { .. } => {
                self.suspected_at.get_or_insert(at);
            }
            Note::Trusted { .. } if self.leaderless_since.is_none() => self.end(),
            Note::Canvassing { epoch, .. } => {
                self.suspected_at.get_or_insert(at);
                if !self.contested_terms.contains(&epoch) && self.contested_terms.len() < limits::TERMS {
                    self.contested_terms.push(epoch);
                }
            }
            Note::Decided { .. } => self.elected(at, machine),
            Note::SteppedDown { .. } if self.leader == Some(machine) => {
                self.leaderless_since.get_or_insert(at);
            }
            Note::BecameMaster { .. } => {
                // A master that needed no election, because it returned before the others replaced it.
                if !self.winner_pending && self.leader != Some(machine) {
                    self.elected(at, machine);
                }
                (self.leader, self.leaderless_since, self.winner_pending) = (Some(machine), None, false);
                self.end();
            }
            _ => {}
        }
    }

    fn elected(&mut self, at: SimTime, machine: MachineId) {
        let mut started = self.leaderless_since.or(self.suspected_at).unwrap_or(at);
        let mut terms = self.contested_terms.len().max(1) as u32;
        if self.winner_pending
            && let Some(before) = self.list.pop()
        {
            (started, terms) = (before.started, before.terms + terms);
        }
        self.list.push(Election { started, elected: at, terms, leader: machine });
        (self.leader, self.leaderless_since, self.winner_pending) = (Some(machine), None, true);
        self.end();
    }

    fn end(&mut self) {
        self.suspected_at = None;
        self.contested_terms.clear();
    }
}

impl Sink<Ha> for Elections {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        match event {
            Event::Note { machine, .. } if !self.members.is_empty() && !self.members.contains(machine) => {}
            Event::Note { machine, note, .. } => self.note(at, *machine, note),
            Event::Machine { machine, status, .. } if self.leader == Some(*machine) => match status {
                // A thawed leader continues, unless another was elected meanwhile.
                Status::Up if self.frozen => (self.leaderless_since, self.frozen) = (None, false),
                Status::Frozen | Status::Crashed | Status::Down => {
                    self.frozen = *status == Status::Frozen;
                    self.leaderless_since.get_or_insert(at);
                }
                Status::Up | Status::Starting | Status::Booting => {}
            },
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ha::message::Pos;
    use crate::ha::note::StepDown;

    fn machine(index: usize) -> MachineId {
        MachineId::from_index(index)
    }

    fn at(ms: u64) -> SimTime {
        SimTime::from_us(ms * 1_000)
    }

    fn add_note(elections: &mut Elections, ms: u64, index: usize, note: Note) {
        elections.event(at(ms), 0, &Event::Note { machine: machine(index), lane: 0, note });
    }

    /// Three nodes, of which the first is the initial leader unless `cold`.
    fn elections(cold: bool) -> Elections {
        let mut config = crate::measure::tests::trace_builder::config(3);
        config.cold_start = cold;
        Elections::new(&config)
    }

    fn campaigns(epoch: u32) -> Note {
        Note::Canvassing { epoch, last: Pos::default() }
    }

    fn decided(epoch: u32) -> Note {
        Note::Decided { epoch, votes: 2, needed: 2, logs_read: 2 }
    }

    fn became_master(epoch: u32) -> Note {
        Note::BecameMaster { epoch, base: Pos::default(), logs_read: 2 }
    }

    fn status(elections: &mut Elections, ms: u64, index: usize, status: Status) {
        elections.event(at(ms), 0, &Event::Machine { machine: machine(index), status, lost_writes: 0 });
    }

    #[test]
    fn an_election_lasts_from_the_crash_to_the_decision_and_counts_its_terms() {
        let mut elections = elections(false);
        add_note(&mut elections, 0, 0, became_master(1));
        assert!(elections.list().is_empty(), "a warm start has no first election");
        status(&mut elections, 100, 0, Status::Down);
        add_note(&mut elections, 400, 1, campaigns(2));
        add_note(&mut elections, 401, 2, campaigns(2));
        add_note(&mut elections, 700, 2, campaigns(3));
        add_note(&mut elections, 710, 2, decided(3));
        add_note(&mut elections, 730, 2, became_master(3));
        let expected = Election { started: at(100), elected: at(710), terms: 2, leader: machine(2) };
        assert_eq!(elections.list(), [expected]);
    }

    #[test]
    fn a_cold_start_begins_with_an_election() {
        let mut elections = elections(true);
        add_note(&mut elections, 170, 1, campaigns(1));
        add_note(&mut elections, 180, 1, became_master(1));
        let expected = Election { started: at(0), elected: at(180), terms: 1, leader: machine(1) };
        assert_eq!(elections.list(), [expected]);
    }

    #[test]
    fn a_partitioned_leader_counts_as_lost_only_if_it_is_replaced() {
        let mut elections = elections(false);
        add_note(&mut elections, 0, 0, became_master(1));
        add_note(&mut elections, 50, 1, Note::Suspected { master: machine(0), silent_us: 50_000 });
        add_note(&mut elections, 60, 1, Note::Trusted { master: machine(0) });
        add_note(&mut elections, 500, 1, Note::Suspected { master: machine(0), silent_us: 50_000 });
        add_note(&mut elections, 510, 1, campaigns(2));
        add_note(&mut elections, 520, 1, decided(2));
        add_note(&mut elections, 530, 1, became_master(2));
        assert_eq!(elections.list()[0].started, at(500));
        add_note(&mut elections, 600, 1, Note::SteppedDown { epoch: 2, why: StepDown::NewerEpoch });
        add_note(&mut elections, 700, 2, became_master(3));
        assert_eq!(elections.list()[1].started, at(600));
    }

    #[test]
    fn a_leader_that_resumes_in_time_still_leads() {
        let mut elections = elections(false);
        add_note(&mut elections, 0, 0, became_master(1));
        status(&mut elections, 10, 0, Status::Frozen);
        status(&mut elections, 20, 0, Status::Up);
        status(&mut elections, 90, 0, Status::Down);
        add_note(&mut elections, 95, 1, became_master(2));
        assert_eq!(elections.list()[0].started, at(90));
    }
}
