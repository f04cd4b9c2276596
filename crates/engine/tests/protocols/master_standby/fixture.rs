//! A scenario builder for master-standby tests, and queries about the resulting run.

use ha_lab_engine::scenario::{Action, MasterStandby, Router, Run, Scenario, Scheduled, Setup, Target};
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::schedules::{Cell, Decider, Fence, MS, Record, Route, Writes, fault_free};

pub const A: MachineId = MachineId::from_index(0);
pub const B: MachineId = MachineId::from_index(1);
pub const C: MachineId = MachineId::from_index(2);

/// A scenario under construction.
#[derive(Clone)]
pub struct Builder(pub Scenario);

/// A finished run.
pub struct Observed {
    pub run: Run,
    pub notes: Vec<(u64, MachineId, Note)>,
    pub events: Vec<(u64, Event<Ha>)>,
    pub record: Record,
}

impl Sink<Ha> for Observed {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.record.event(at, order, event);
        match *event {
            Event::Note { machine, note, .. } => self.notes.push((at.us(), machine, note)),
            event => self.events.push((at.us(), event)),
        }
    }
}

/// A master and two standbys with short timeouts, majority voting, epochs, semi-synchronous replication, one proxy and
/// two client groups.
pub fn builder() -> Builder {
    let cell = Cell { writes: Writes::SemiSync, decider: Decider::Majority, fence: Fence::Epochs, route: Route::Proxy };
    let mut builder = Builder(fault_free(cell, 3));
    builder.0.network.loss_ppm = 0;
    builder.0.network.between_nodes.hi_us = 3 * MS;
    builder.0.machines.sync_us = MS;
    builder.0.clients.timeout_us = 400 * MS;
    let system = builder.system();
    (system.recovery_us, system.write_us, system.read_us, system.failback_after_us) = (50 * MS, MS, 500, None);
    builder
}

impl Builder {
    pub fn system(&mut self) -> &mut MasterStandby {
        match &mut self.0.system {
            Setup::MasterStandby(system) => system,
            _ => panic!("not a master-standby system"),
        }
    }

    pub fn with(mut self, change: impl FnOnce(&mut MasterStandby)) -> Self {
        change(self.system());
        self
    }

    pub fn router(mut self, router: Router) -> Self {
        self.0.router = router;
        self
    }

    pub fn at(mut self, ms: u64, action: Action) -> Self {
        self.0.faults.scheduled.push(Scheduled::at(ms * MS, action));
        self
    }

    pub fn run(&self, until_ms: u64) -> Observed {
        let observed = self.run_unchecked(until_ms);
        assert!(observed.record.violations.is_empty(), "{:?}", observed.record.violations);
        observed
    }

    /// Runs without asserting safety. Use it with a manager, whose epochs the checker can't tell from those of the data
    /// nodes.
    pub fn run_unchecked(&self, until_ms: u64) -> Observed {
        self.0.validate().unwrap_or_else(|problems| panic!("{problems}"));
        let mut run = Run::new(&self.0, self.0.seed);
        let mut observed =
            Observed { run: run.clone(), notes: Vec::new(), events: Vec::new(), record: Record::default() };
        run.start(&mut observed);
        run.run_until(SimTime::from_us(until_ms * MS), &mut observed);
        observed.run = run;
        observed
    }
}

impl Observed {
    /// Returns the time of the first matching note, in microseconds.
    pub fn first(&self, predicate: impl Fn(MachineId, &Note) -> bool) -> Option<u64> {
        self.notes.iter().find(|(_, machine, note)| predicate(*machine, note)).map(|(at, ..)| *at)
    }

    pub fn count(&self, predicate: impl Fn(MachineId, &Note) -> bool) -> usize {
        self.notes.iter().filter(|(_, machine, note)| predicate(*machine, note)).count()
    }

    /// Returns each promotion, with its time.
    pub fn promotions(&self) -> Vec<(u64, MachineId)> {
        let promotion = |(at, machine, note): &(u64, MachineId, Note)| {
            matches!(note, Note::BecameMaster { .. }).then_some((*at, *machine))
        };
        self.notes.iter().filter_map(promotion).collect()
    }

    pub fn role(&self, machine: MachineId) -> Option<Role> {
        self.run.world().machine(machine).process().map(ha_lab_systems::ha::Node::role)
    }

    /// Counts the successful writes in a time range, including probes.
    pub fn writes_done(&self, from_ms: u64, to_ms: u64) -> usize {
        let done = |note: &Note| matches!(note, Note::Finished { kind: OpKind::Write, outcome: Outcome::Done, .. });
        self.notes.iter().filter(|(at, _, note)| (from_ms * MS..to_ms * MS).contains(at) && done(note)).count()
    }
}

/// Partitions these machines from all others.
pub fn isolate(side: &[Target]) -> Action {
    let other = [Target::Node(0), Target::Node(1)].into_iter().find(|target| !side.contains(target));
    Action::Partition { groups: vec![other.into_iter().collect(), side.to_vec()] }
}

pub fn crash(on: Target) -> Action {
    Action::MachineCrash { on }
}
