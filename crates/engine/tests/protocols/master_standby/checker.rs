//! An independent safety checker that reads only the trace and the logs.
//!
//! It doesn't use the metrics recorder. It derives lost writes and split brain from the results that clients got
//! ([`Note::Finished`]), from the log with which each master started ([`Note::BecameMaster`]), and from the logs
//! themselves.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::{Clients, Run, Scenario};
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::message::{Entry, OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};

use super::schedules::S;

/// A write whose success was reported to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acked {
    pub id: RequestId,
    pub pos: Pos,
    /// When the master acknowledged it.
    pub confirmed_at: SimTime,
}

/// What the checker records about a run.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// For each epoch: the master, when it started, and the last position of its log at that time.
    pub masters: BTreeMap<u32, (MachineId, SimTime, Pos)>,
    acknowledged_at: BTreeMap<(RequestId, Pos), SimTime>,
    pub acked: Vec<Acked>,
    issued: BTreeMap<RequestId, SimTime>,
    /// Successful probe writes, with client group and time.
    pub probes: Vec<(u8, SimTime)>,
    /// Violations of the invariants that every architecture has.
    pub violations: Vec<String>,
    entries: BTreeMap<(u32, u32), (Entry, u32)>,
}

impl Sink<Ha> for Record {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { machine, note, .. } = *event else { return };
        match note {
            Note::BecameMaster { epoch, base, .. } => {
                if let Some((other, other_at, _)) = self.masters.insert(epoch, (machine, at, base)) {
                    self.violations
                        .push(format!("epoch {epoch} began twice: {other:?} at {other_at:?}, {machine:?} at {at:?}"));
                }
            }
            Note::Acknowledged { id, pos, .. } => {
                self.acknowledged_at.insert((id, pos), at);
            }
            Note::Issued { id, .. } => {
                let known = self.issued.insert(id, at);
                self.violations.extend(known.map(|_| format!("{id:?} was issued twice")));
            }
            Note::Finished { id, kind, outcome, version, .. } => {
                if self.issued.remove(&id).is_none() {
                    self.violations.push(format!("{id:?} finished twice, or was never issued"));
                }
                if outcome == Outcome::Done && kind != OpKind::Read {
                    match self.acknowledged_at.get(&(id, version)) {
                        Some(confirmed_at) => self.acked.push(Acked { id, pos: version, confirmed_at: *confirmed_at }),
                        None => {
                            self.violations
                                .push(format!("{id:?} was done at {version:?}, but no master acknowledged it"));
                        }
                    }
                    if id.is_probe {
                        self.probes.push((id.client_group, at));
                    }
                }
            }
            _ => {}
        }
    }
}

impl Record {
    /// Whether the log of the master of `epoch` contains `pos`.
    pub fn log_contains(&self, mut epoch: u32, pos: Pos) -> bool {
        let mut upto = u32::MAX;
        while epoch > pos.epoch {
            let Some((_, _, base)) = self.masters.get(&epoch) else { return false };
            (epoch, upto) = (base.epoch, base.index);
        }
        epoch == pos.epoch && pos.index <= upto
    }

    /// Returns the acknowledged writes that any later master started without.
    pub fn ever_missing(&self) -> Vec<Acked> {
        let missing = |ack: &&Acked| {
            self.masters.range(ack.pos.epoch + 1..).any(|(epoch, _)| !self.log_contains(*epoch, ack.pos))
        };
        self.acked.iter().filter(missing).copied().collect()
    }

    /// Returns the acknowledged writes that the last master lacks.
    pub fn lost(&self) -> Vec<Acked> {
        let Some(last) = self.masters.keys().next_back() else { return Vec::new() };
        self.acked.iter().filter(|ack| !self.log_contains(*last, ack.pos)).copied().collect()
    }

    /// Returns conflicting writes: a superseded master acknowledged the first after its successor had acknowledged the
    /// second, and the successor lacks the first.
    pub fn conflicts(&self) -> Vec<(Acked, Acked)> {
        let mut first_acked: BTreeMap<u32, Acked> = BTreeMap::new();
        for ack in &self.acked {
            let first = first_acked.entry(ack.pos.epoch).or_insert(*ack);
            if ack.confirmed_at < first.confirmed_at {
                *first = *ack;
            }
        }
        let conflict = |old: &Acked| {
            let newer = first_acked.range(old.pos.epoch + 1..).map(|(_, new)| *new);
            newer
                .into_iter()
                .find(|new| new.confirmed_at < old.confirmed_at && !self.log_contains(new.pos.epoch, old.pos))
        };
        self.acked.iter().filter_map(|old| conflict(old).map(|new| (*old, new))).collect()
    }

    /// Log matching: a position has the same entry and the same predecessor on every node, at all times.
    fn compare_logs(&mut self, run: &Run) {
        for (id, machine) in run.world().machines() {
            let own = machine.process().and_then(|process| process.data()).map(DataNode::log);
            let durable = &machine.disk().image().log;
            for log in own.into_iter().chain([durable]) {
                let mut before = log.base().epoch;
                for (pos, entry) in log.entries() {
                    let known = self.entries.entry((pos.epoch, pos.index)).or_insert((*entry, before));
                    if *known != (*entry, before) {
                        let at = run.now();
                        self.violations
                            .push(format!("{id:?} has another entry at {pos:?} at {at:?}: {entry:?}, {known:?}"));
                    }
                    before = pos.epoch;
                }
            }
        }
    }
}

/// Runs a scenario and checks its safety.
pub fn observe(scenario: &Scenario) -> Record {
    let mut record = Record::default();
    let mut run = Run::new(scenario, scenario.seed);
    run.start(&mut record);
    let steps = 6;
    for step in 1..=steps {
        run.run_until(SimTime::from_us(scenario.until_us * step / steps), &mut record);
        record.compare_logs(&run);
        if !record.violations.is_empty() {
            return record;
        }
    }
    record.check_requests(&run, scenario);
    record
}

impl Record {
    /// Checks that every request ends within the time of its attempts and backoffs.
    fn check_requests(&mut self, run: &Run, scenario: &Scenario) {
        let Clients { attempts, timeout_us, backoff_us, .. } = scenario.clients;
        let pauses: u64 = (1..u32::from(attempts)).map(|attempt| (backoff_us << (attempt - 1)) * 3 / 2).sum();
        let longest = u64::from(attempts) * timeout_us + pauses;
        let now = run.now();
        for (id, at) in &self.issued {
            if now.since(*at) > longest + 1 {
                self.violations.push(format!("{id:?} was issued at {at:?} and never finished"));
            }
        }
    }

    /// Checks that the probes of every client group succeed at the end of the run.
    pub fn check_liveness(&mut self, scenario: &Scenario) {
        let end = SimTime::from_us(scenario.until_us);
        for client_group in 0..scenario.clients.client_groups {
            let successes =
                self.probes.iter().filter(|(group, at)| *group == client_group && end.since(*at) < 3 * S).count();
            if successes < 5 {
                self.violations.push(format!(
                    "site {client_group} has {successes} of 20 successful probes in the last three seconds"
                ));
            }
        }
    }
}
