//! The faults and repairs that concern a figure's machines while it lasts.

use std::mem::discriminant;

use ha_lab_sim::{Event, Fault, MachineId, Scope};
use ha_lab_systems::ha::{Ha, Impact, is_momentary, remedy};
use ha_lab_systems::sort;

use super::{Detail, Note, Step, limits};
use crate::player::{Player, RecordedEvent};

/// The faults, repairs and commands of a run.
pub(super) struct Faults<'a> {
    all: Vec<(&'a RecordedEvent, Fault<Ha>, Impact)>,
}

impl<'a> Faults<'a> {
    pub fn of(player: &'a Player) -> Self {
        let of_record = |record: &'a RecordedEvent| match record.event {
            Event::Fault { fault, .. } => Some((record, fault, Impact::of(&fault))),
            _ => None,
        };
        Self { all: player.story().iter().filter_map(of_record).collect() }
    }

    /// Adds the faults that are in effect at the first step, and those that follow up to the last. The faults of one instant on the
    /// network become one note.
    pub fn add_to(&self, steps: &mut Vec<Step>) {
        let (Some(first), Some(last)) = (steps.iter().map(Step::stamp).min(), steps.iter().map(Step::end).max()) else {
            return;
        };
        let is_fault = |step: &Step| matches!(step, Step::Note(note) if matches!(note.detail, Detail::Faults(_)));
        let causes: Vec<u64> = steps.iter().filter(|step| is_fault(step)).map(|step| step.stamp().order).collect();
        let machines = sort::distinct(steps.iter().flat_map(Step::machines));
        steps.retain(|step| !is_fault(step));

        let mut shown: Vec<(&RecordedEvent, Fault<Ha>)> = Vec::new();
        for &(record, fault, impact) in self.all.iter().take_while(|(record, ..)| record.order <= last.order) {
            let is_cause = causes.contains(&record.order);
            let repairs = |(_, harm): &(&RecordedEvent, Fault<Ha>)| is_repaired_by(harm, &fault);
            if impact == Impact::Repair && !is_cause && record.order < first.order {
                shown.retain(|harm| !repairs(harm));
            } else if is_cause
                || impact == Impact::Repair && shown.iter().any(repairs)
                || impact == Impact::Harm
                    && concerns(&fault, &machines)
                    && (record.order >= first.order || !is_momentary(&fault))
            {
                shown.push((record, fault));
            }
        }

        let is_one_action = |(first, a): &(&RecordedEvent, Fault<Ha>), (second, b): &(&RecordedEvent, Fault<Ha>)| {
            first.at == second.at && discriminant(a) == discriminant(b) && a.machine().is_none()
        };
        let actions: Vec<_> = shown.chunk_by(is_one_action).collect();
        for (index, action) in actions.iter().enumerate() {
            let is_cause = action.iter().any(|(record, _)| causes.contains(&record.order));
            if is_cause || index + limits::FAULTS >= actions.len() {
                steps.push(self.note(action[0].0));
            }
        }
    }

    /// Returns the note of a fault. That of a link has all such faults of its instant, since one action can cut many links.
    fn note(&self, record: &RecordedEvent) -> Step {
        let Event::Fault { fault, .. } = record.event else { return step(record) };
        let is_part = |(other, same, _): &&(&RecordedEvent, Fault<Ha>, Impact)| {
            other.order == record.order
                || other.at == record.at && discriminant(same) == discriminant(&fault) && fault.machine().is_none()
        };
        let events = self.all.iter().filter(is_part).map(|(record, ..)| record.event).collect();
        Step::Note(Note { detail: Detail::Faults(events), ..Note::of(record) })
    }
}

/// Returns the step of a fault that is a cause.
pub(super) fn step(record: &RecordedEvent) -> Step {
    Step::Note(Note { detail: Detail::Faults(vec![record.event]), ..Note::of(record) })
}

fn is_repaired_by(harm: &Fault<Ha>, repair: &Fault<Ha>) -> bool {
    match (harm, repair) {
        (Fault::Cut(..) | Fault::CutBetween(..) | Fault::Partition(_), Fault::Heal) => true,
        (Fault::Freeze(frozen) | Fault::Command(frozen, _), Fault::Restart(restarted)) => frozen == restarted,
        _ => remedy(harm) == Some(*repair),
    }
}

/// Whether a fault hits one of these machines, or a link between two of them.
fn concerns(fault: &Fault<Ha>, machines: &[MachineId]) -> bool {
    let group = |groups: u64, machine: MachineId| groups >> (2 * machine.index()) & 3;
    let separates = |a: MachineId, b: MachineId| match *fault {
        Fault::Partition(groups) => group(groups, a) != group(groups, b),
        _ => fault.separates(a, b),
    };
    match fault.scope() {
        Scope::Machine(machine) => machines.contains(&machine),
        Scope::Way(a, b) | Scope::Link(a, b) => machines.contains(&a) && machines.contains(&b),
        Scope::Network => machines.iter().any(|a| machines.iter().any(|b| separates(*a, *b))),
    }
}
