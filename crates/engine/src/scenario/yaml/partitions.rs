//! Compiles partitions that overlap other network faults.
//!
//! The network has one partition at a time. So `isolate`, and the end of a partition with `for`, compile to the partition that
//! keeps all other machines cut off. A scenario without such an overlap compiles event by event.

use ha_lab_systems::sort;

use super::compile::Compiler;
use super::event::Event;
use super::warning::WarningKind;
use crate::scenario::{Action, Faults, Scenario, Scheduled, Target, to_value};

/// The verbs that name only the machines to cut off, and leave the others as they are.
const ISOLATING_VERBS: [&str; 3] = ["isolate", "unplug", "disconnect"];

/// A partition that was written as a line of text.
pub(super) struct WrittenPartition {
    line: usize,
    /// The index of its entry in the schedule.
    index: usize,
    is_isolation: bool,
    /// Whether it has `for`. The next entry is then its end.
    has_end: bool,
}

impl WrittenPartition {
    /// Returns the partition that an event starts, if it does.
    pub(super) fn of(event: &Event, text: &str, line: usize, index: usize) -> Option<Self> {
        let verb = text.split_whitespace().next()?;
        let is_isolation = ISOLATING_VERBS.iter().any(|known| verb.eq_ignore_ascii_case(known));
        let partition = Self { line, index, is_isolation, has_end: event.end.is_some() };
        matches!(event.actions[..], [Action::Partition { .. }]).then_some(partition)
    }
}

/// Returns the action that ends a partition with `for`. Without cuts it is `heal`, which stored hand-ins of such scenarios have.
pub(super) fn partition_end(scenario: &Scenario) -> Action {
    let scheduled = scenario.faults.scheduled.iter().map(|entry| &entry.action);
    let mut actions = scheduled.chain(scenario.faults.recurring.iter().map(|entry| &entry.action));
    let has_cuts = actions.any(|action| matches!(action, Action::Cut { .. } | Action::CutZones { .. }));
    if has_cuts { Action::EndPartition } else { Action::Heal }
}

/// Returns the groups that an entry cuts off from the machines that it doesn't name.
fn cut_off_by(entry: &Scheduled) -> &[Vec<Target>] {
    match &entry.action {
        Action::Partition { groups } => groups.get(1..).unwrap_or_default(),
        _ => &[],
    }
}

impl Compiler {
    /// Rewrites the entries of the isolations and of the partitions' ends. The schedule keeps its length and its order.
    pub(super) fn combine_partitions(&mut self, written: &[WrittenPartition]) {
        if written.is_empty() {
            return;
        }
        let scenario = self.scenario();
        let entries = &self.with_first_master(&scenario);
        // An invalid entry is missing, and is reported later.
        if self.document["faults"]["scheduled"].as_array().map(Vec::len) != Some(entries.len()) {
            return;
        }
        let mut order: Vec<usize> = (0..entries.len()).collect();
        sort::by_key(&mut order, |index| entries[*index].span_us().0);
        // The indexes of the partitions that haven't ended, oldest first.
        let mut in_force: Vec<usize> = Vec::new();
        for index in order {
            let ended = written.iter().find(|partition| partition.has_end && partition.index + 1 == index);
            let isolation = written.iter().find(|partition| partition.is_isolation && partition.index == index);
            let action = match (ended, isolation, &entries[index].action) {
                (Some(ended), ..) => {
                    in_force.retain(|start| *start != ended.index);
                    self.combined(entries, &in_force, false).or_else(|| {
                        in_force.clear();
                        Some(partition_end(&scenario))
                    })
                }
                (_, Some(isolation), _) if !in_force.is_empty() => {
                    let one_ends = written.iter().any(|earlier| earlier.has_end && in_force.contains(&earlier.index));
                    self.add_isolation(isolation, entries, &mut in_force, !one_ends)
                }
                (_, _, Action::Partition { .. }) => {
                    in_force = vec![index];
                    None
                }
                (_, _, Action::Heal | Action::EndPartition) => {
                    in_force.clear();
                    None
                }
                _ => None,
            };
            if let Some(action) = action {
                self.document["faults"]["scheduled"][index]["do"] = to_value(&action);
            }
        }
    }

    /// Returns the schedule, in which a partition that is the first fault names the machine that starts as the master.
    fn with_first_master(&self, scenario: &Scenario) -> Vec<Scheduled> {
        let Faults { scheduled, random, recurring, .. } = &scenario.faults;
        let mut entries = scheduled.clone();
        let is_known = self.directory.has_known_master && random.is_empty() && recurring.is_empty();
        let first = entries.iter_mut().min_by_key(|entry| entry.span_us().0).filter(|_| is_known);
        if let Some(Scheduled { action: Action::Partition { groups }, .. }) = first {
            let is_master =
                |on: Target| matches!(on, Target::Master | Target::Leader) && self.directory.daemons.is_data(on);
            groups.iter_mut().flatten().filter(|on| is_master(**on)).for_each(|on| *on = Target::Node(0));
        }
        entries
    }

    /// Returns the partition that adds an isolation to those in force. If there is none, the isolation replaces them.
    fn add_isolation(
        &mut self,
        isolation: &WrittenPartition,
        entries: &[Scheduled],
        in_force: &mut Vec<usize>,
        may_name_role: bool,
    ) -> Option<Action> {
        let before: Vec<Target> = in_force.iter().flat_map(|start| cut_off_by(&entries[*start]).concat()).collect();
        in_force.push(isolation.index);
        let combined = self.combined(entries, in_force, may_name_role);
        if combined.is_none() {
            *in_force = vec![isolation.index];
            let isolated = cut_off_by(&entries[isolation.index]).concat();
            if before.iter().any(|machine| !machine.is_place() || !isolated.contains(machine)) {
                self.warn(isolation.line, WarningKind::IsolationReplaces);
            }
        }
        combined
    }

    /// Returns the partition that cuts off what these entries do. Returns `None` if only a run can tell, or if it has too many groups.
    /// With `may_name_role`, the last entry begins now, and no other will end before it.
    fn combined(&self, entries: &[Scheduled], in_force: &[usize], may_name_role: bool) -> Option<Action> {
        let Action::Partition { groups: newest } = &entries[*in_force.last()?].action else { return None };
        let mut groups: Vec<Vec<Target>> = Vec::new();
        for start in in_force {
            let entry = &entries[*start];
            let machines = cut_off_by(entry).concat();
            // A role may have moved to another machine in between.
            let is_newest = may_name_role && in_force.last() == Some(start);
            if entry.at_us.is_none() || !is_newest && machines.iter().any(|machine| !machine.is_place()) {
                return None;
            }
            for group in &mut groups {
                group.retain(|machine| !machines.contains(machine));
            }
            groups.extend_from_slice(cut_off_by(entry));
        }
        let cut_off = groups.concat();
        let mut first = newest.first()?.clone();
        first.retain(|machine| machine.is_place() && !cut_off.contains(machine));
        if first.is_empty() {
            first.extend(self.directory.bystander(&cut_off));
        }
        groups.insert(0, first);
        groups.retain(|group| !group.is_empty());
        (2..=4).contains(&groups.len()).then_some(Action::Partition { groups })
    }
}
