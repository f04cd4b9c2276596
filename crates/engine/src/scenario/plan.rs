//! The fault plan: when scheduled actions, random failures and repairs, and recurring actions happen.

use ha_lab_sim::{Domain, Fault, MachineId, Micros, Origin, Rng, SimTime};
use ha_lab_systems::ha::Ha;

use super::action::Action;
use super::document::{Distribution, RandomKind, Scenario};
use super::schedule::Schedule;
use super::supervisor::POLL_US;
use super::wiring;

/// A planned action that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Planned {
    /// A scheduled action.
    Scheduled(Action),
    /// A random failure or repair.
    Random(Fault<Ha>),
    /// A recurring action and its index in the scenario's list. After running it, pass its undo action to
    /// [`Plan::done`].
    Recurring(usize, Action),
    /// Reverts a recurring action on the machines it affected.
    Undo(Action),
    /// A cancelled action, or the end of a recurring action that was skipped.
    Nothing,
    /// The operator checks on a node that was added.
    Check(Joining),
    /// The supervisors look at their processes.
    Supervise,
    /// A restart, with its origin, that waits for the machine's process to finish stopping.
    Restart(MachineId, Origin),
}

/// A data node that was added, and doesn't count towards a majority yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Joining {
    pub(super) node: MachineId,
    /// Who added it.
    pub(super) origin: Origin,
    pub(super) check_at: SimTime,
    /// The earliest time to ask for its membership change.
    pub(super) ask_at: SimTime,
}

/// All planned actions of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Plan {
    seed: u64,
    pub(super) schedule: Schedule,
    streams: Vec<Stream>,
    /// After this time, the streams only repair what has failed.
    pub(super) calm_from: SimTime,
    /// Sorted by the time of the next check.
    joining: Vec<Joining>,
    supervise_at: Option<SimTime>,
    /// The restarts that wait for a stop, at most one for each machine, sorted by the time of the next attempt.
    restarts: Vec<(SimTime, MachineId, Origin)>,
}

/// What a stream alternately applies and reverts.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Subject {
    /// A machine fails and is repaired.
    Machine(MachineId, RandomKind),
    /// A recurring action: its index, the action, and the undo for its latest occurrence.
    Action(usize, Action, Option<Action>),
}

/// The failures and repairs of one machine, or one action that recurs.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Stream {
    subject: Subject,
    mttf_us: Micros,
    mttr_us: Micros,
    distribution: Distribution,
    /// The stream's RNG key. From low to high bits: the machine, the index in the scenario's list, and which list.
    rng_key: u64,
    /// The number of failures and repairs so far. If it is even, a failure comes next.
    ordinal: u64,
    next: SimTime,
}

impl Plan {
    pub(super) fn new(scenario: &Scenario, seed: u64) -> Self {
        let layout = scenario.layout();
        let streams = (0_u64..).zip(&scenario.faults.random).flat_map(|(entry, random)| {
            wiring::members(&layout, random.on).into_iter().map(move |machine| Stream {
                subject: Subject::Machine(machine, random.kind),
                mttf_us: random.mttf_us,
                mttr_us: random.mttr_us,
                distribution: random.distribution,
                rng_key: u64::from(machine.number()) | entry << 8,
                ordinal: 0,
                next: SimTime::ZERO,
            })
        });
        let recurring = scenario.faults.recurring.iter().enumerate().map(|(entry, recurring)| Stream {
            subject: Subject::Action(entry, recurring.action.clone(), None),
            mttf_us: recurring.mttf_us,
            mttr_us: recurring.mttr_us,
            distribution: recurring.distribution,
            rng_key: (entry as u64) << 8 | RECURRING,
            ordinal: 0,
            next: SimTime::ZERO,
        });
        let mut streams: Vec<Stream> = streams.chain(recurring).collect();
        for stream in &mut streams {
            stream.next = stream.next.after(stream.pause_us(seed));
        }
        let supervise_at = scenario.machines.supervisor.map(|_| SimTime::from_us(POLL_US));
        Self {
            seed,
            schedule: Schedule::new(scenario, seed),
            streams,
            calm_from: SimTime::NEVER,
            joining: Vec::new(),
            supervise_at,
            restarts: Vec::new(),
        }
    }

    /// Makes an added machine fail at random in the same ways as `like`, from `now` on.
    pub(super) fn add_random_faults(&mut self, like: MachineId, added: MachineId, now: SimTime) {
        for index in 0..self.streams.len() {
            let stream = &self.streams[index];
            if let Subject::Machine(machine, kind) = stream.subject
                && machine == like
            {
                let rng_key = stream.rng_key & !0xff | u64::from(added.number());
                let stream = Stream { subject: Subject::Machine(added, kind), rng_key, ordinal: 0, ..*stream };
                self.streams.push(Stream { next: now.after(stream.pause_us(self.seed)), ..stream });
            }
        }
    }

    /// Plans a check, which must not be earlier than those already planned.
    pub(super) fn check_later(&mut self, joining: Joining) {
        self.joining.push(joining);
    }

    /// Plans another attempt to restart a machine whose process is still stopping.
    pub(super) fn restart_later(&mut self, machine: MachineId, origin: Origin, now: SimTime) {
        self.restarts.retain(|(_, other, _)| *other != machine);
        self.restarts.push((now.after(POLL_US), machine, origin));
    }

    /// Returns the time of the next planned action.
    pub(super) fn next_at(&self) -> Option<SimTime> {
        let scheduled = self.schedule.upcoming().first().map(|entry| entry.at);
        let random = self.streams.iter().map(|stream| stream.next).min();
        let check = self.joining.first().map(|joining| joining.check_at);
        [scheduled, random, check, self.supervise_at, self.restarts.first().map(|(at, ..)| *at)]
            .into_iter()
            .flatten()
            .min()
    }

    /// Pops the next planned action. On a tie, scheduled actions come first, then checks, then streams in order.
    pub(super) fn pop(&mut self) -> Option<Planned> {
        let at = self.next_at()?;
        if let Some(entry) = self.schedule.pop_due(at) {
            return Some(if entry.is_cancelled { Planned::Nothing } else { Planned::Scheduled(entry.action.clone()) });
        }
        if self.joining.first().is_some_and(|joining| joining.check_at == at) {
            return Some(Planned::Check(self.joining.remove(0)));
        }
        if self.restarts.first().is_some_and(|(due, ..)| *due == at) {
            let (_, machine, origin) = self.restarts.remove(0);
            return Some(Planned::Restart(machine, origin));
        }
        if self.supervise_at == Some(at) {
            self.supervise_at = Some(at.after(POLL_US));
            return Some(Planned::Supervise);
        }
        let stream = self.streams.iter_mut().find(|stream| stream.next == at)?;
        if at > self.calm_from && stream.ordinal.is_multiple_of(2) {
            stream.next = SimTime::NEVER;
            return Some(Planned::Nothing);
        }
        let planned = stream.take();
        stream.ordinal += 1;
        stream.next = stream.next.after(stream.pause_us(self.seed));
        Some(planned)
    }

    /// Records how to undo the recurring action that just ran.
    pub(super) fn done(&mut self, index: usize, undo_action: Option<Action>) {
        let is_its_stream =
            |stream: &&mut Stream| matches!(stream.subject, Subject::Action(entry, ..) if entry == index);
        if let Some(Stream { subject: Subject::Action(_, _, undo), .. }) = self.streams.iter_mut().find(is_its_stream) {
            *undo = undo_action;
        }
    }
}

/// Separates the RNG keys of recurring actions from those of machine failures.
const RECURRING: u64 = 1 << 32;

impl Stream {
    /// Returns the time until the next failure or repair, which depends only on the seed, machine and ordinal.
    fn pause_us(&self, seed: u64) -> Micros {
        let mean_us = if self.ordinal.is_multiple_of(2) { self.mttf_us } else { self.mttr_us };
        let drawn = match self.distribution {
            Distribution::Exponential => {
                Rng::keyed(seed, Domain::Failure, self.rng_key, self.ordinal).exponential(mean_us)
            }
            Distribution::Fixed => mean_us,
        };
        drawn.max(1)
    }

    fn take(&mut self) -> Planned {
        let fails = self.ordinal.is_multiple_of(2);
        match &mut self.subject {
            Subject::Machine(machine, kind) => Planned::Random(fault(*machine, *kind, fails)),
            Subject::Action(entry, action, _) if fails => Planned::Recurring(*entry, action.clone()),
            Subject::Action(_, _, undo) => undo.take().map_or(Planned::Nothing, Planned::Undo),
        }
    }
}

fn fault(machine: MachineId, kind: RandomKind, fails: bool) -> Fault<Ha> {
    match kind {
        RandomKind::ProcessCrash if fails => Fault::ProcessCrash(machine),
        RandomKind::MachineCrash if fails => Fault::MachineCrash(machine),
        RandomKind::PowerLoss if fails => Fault::PowerLoss(machine),
        RandomKind::Freeze if fails => Fault::Freeze(machine),
        RandomKind::Freeze => Fault::Thaw(machine),
        RandomKind::ProcessCrash | RandomKind::MachineCrash | RandomKind::PowerLoss => Fault::Restart(machine),
    }
}

#[cfg(test)]
mod tests {
    use super::super::document::{Class, RandomFaults, Scheduled};
    use super::*;

    fn failures(plan: &mut Plan, machine: usize) -> Vec<SimTime> {
        let mut times = Vec::new();
        while times.len() < 8 {
            let at = plan.next_at().unwrap();
            if let Some(Planned::Random(fault)) = plan.pop()
                && fault.machine() == Some(MachineId::from_index(machine))
            {
                times.push(at);
            }
        }
        times
    }

    #[test]
    fn a_machines_failures_do_not_depend_on_the_rest_of_the_system() {
        let mut base = Scenario::default();
        base.faults.random = vec![RandomFaults { on: Class::Data, ..RandomFaults::default() }];
        let mut other = base.clone();
        other.router = super::super::Router::Vip;
        other.clients.client_groups = 4;
        other.faults.random[0].on = Class::All;
        other.faults.scheduled = vec![Scheduled::at(5, Action::Heal)];
        for machine in 0..3 {
            let times = failures(&mut Plan::new(&base, 9), machine);
            assert_eq!(times, failures(&mut Plan::new(&other, 9), machine));
            assert_ne!(times, failures(&mut Plan::new(&base, 10), machine));
        }
    }

    #[test]
    fn a_random_time_is_decided_by_the_seed() {
        let mut scenario = Scenario::default();
        let action = Action::Heal;
        scenario.faults.scheduled = vec![Scheduled { at_us: None, between_us: Some((1_000, 2_000)), action }];
        let at = |seed| Plan::new(&scenario, seed).next_at().unwrap().us();
        assert_eq!(at(3), at(3));
        assert!((0..50).map(at).collect::<std::collections::BTreeSet<_>>().len() > 30);
        assert!((0..50).map(at).all(|at| (1_000..=2_000).contains(&at)));
    }
}
