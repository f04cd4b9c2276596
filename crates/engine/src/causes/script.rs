//! The scheduled and manual actions of a run, each with its resolved target and the action that undid it.

use std::mem::discriminant;

use ha_lab_sim::{Event, Micros, Origin, SimTime, Sink, Status};
use ha_lab_systems::ha::action::{ANY, Kind};
use ha_lab_systems::ha::kubernetes::Release;
use ha_lab_systems::ha::note::{AgentNote, Note};
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::sort;

use super::measure::LOOK_AHEAD_US;
use super::sliced_work::{Budget, pause};
use crate::explain::key_events;
use crate::player::{Player, changes_schedule};
use crate::scenario::{Action, AppliedAction, Run, Scenario, Scheduled, Skipped, Target};

/// The most events that are replayed to resolve the targets.
const MAX_EVENTS: u64 = 10_000_000;
/// The simulated time between two pauses.
const STEP_US: Micros = 200_000;
/// For how long an action that leaves nothing behind counts as in effect, and a rollout that works.
const BRIEF_US: Micros = 5_000_000;
const ROLLOUT_US: Micros = 60_000_000;
/// For how long a lost disk does after its machine is up again.
const RESYNC_US: Micros = 30_000_000;

/// The actions that were applied up to the playhead, and the repairs that are scheduled in the minute after it.
#[derive(Clone, Debug)]
pub struct Script {
    /// In order of time.
    pub(super) actions: Vec<AppliedAction>,
    /// For each action, the index of the one that undid or replaced it.
    ended_by: Vec<Option<usize>>,
    /// The scheduled faults that couldn't be applied, such as freezing a dead machine. Without another action, they may be.
    pub(super) skipped: Vec<usize>,
    playhead: SimTime,
}

impl Script {
    /// Replays the run around its actions. Returns `None` if that takes too many events.
    pub async fn of(player: &Player) -> Option<Self> {
        let scheduled =
            player.run().schedule().entries().iter().filter(|entry| !entry.is_cancelled).map(|entry| entry.at);
        let times = scheduled.chain(player.actions().iter().map(|(at, _)| *at)).filter(|at| *at <= player.now());
        let (mut replay, mut actions, mut budget) = (player.replay(SimTime::ZERO), Vec::new(), Budget(MAX_EVENTS));
        replay.list_until(SimTime::ZERO, &mut actions);
        for at in sort::distinct(times) {
            let checkpoint = player.checkpoint_before(earlier(at, 1));
            if checkpoint > replay.world().now() {
                replay = player.replay(checkpoint);
            }
            while replay.world().now() < at {
                let before = replay.world().events();
                replay.list_until(at.min(replay.world().now().after(STEP_US)), &mut actions);
                budget.spend(replay.world().events() - before)?;
                pause().await;
            }
        }
        let skipped = skipped_actions(&list_coming_repairs(player, &mut actions, &mut budget).await?);
        actions.extend(skipped.iter().cloned());
        sort::by_key(&mut actions, |applied| applied.at);
        actions.retain(|applied| !changes_schedule(&applied.action));
        let ended_by = |index: usize| (index + 1..actions.len()).find(|later| ends(&actions[*later], &actions[index]));
        let ended_by = (0..actions.len()).map(ended_by).collect();
        let mut script = Self { actions, ended_by, skipped: Vec::new(), playhead: player.now() };
        script.skipped = script.changes().filter(|index| skipped.contains(&script.actions[*index])).collect();
        Some(script)
    }

    /// Returns the indexes of the faults and changes: all actions but repairs and operations on `x`.
    pub(super) fn changes(&self) -> impl DoubleEndedIterator<Item = usize> {
        let applied = 0..self.actions.partition_point(|applied| applied.at <= self.playhead);
        applied.filter(|index| {
            !self.actions[*index].action.is_operation() && !self.is_repair(*index) && !self.skipped.contains(index)
        })
    }

    fn is_repair(&self, index: usize) -> bool {
        let action = &self.actions[index].resolved;
        action.impact() == Impact::Repair
            || self.ended_with(index).any(|fault| self.actions[fault].resolved.undo().as_ref() == Some(action))
    }

    fn ended_with(&self, index: usize) -> impl Iterator<Item = usize> {
        (0..index).filter(move |fault| self.ended_by[*fault] == Some(index))
    }

    /// Returns the repair that undid an action.
    pub(super) fn repair_of(&self, index: usize) -> Option<usize> {
        self.ended_by[index].filter(|later| self.is_repair(*later))
    }

    /// Whether an action has been applied by a time, and nothing has undone it.
    pub(super) fn is_in_effect(&self, index: usize, at: SimTime) -> bool {
        self.actions[index].at <= at && self.ended_by[index].is_none_or(|end| self.actions[end].at > at)
    }

    /// Returns until when an action was in effect. A crash is until its machine is up again.
    pub(super) fn effect_until(&self, player: &Player, index: usize) -> SimTime {
        let applied = &self.actions[index];
        let is_up = |event| match event {
            Event::Machine { machine, status: Status::Up, .. }
            | Event::Note { machine, note: Note::Agent(AgentNote::Resumed), .. } => {
                applied.machines.last() == Some(&machine)
            }
            _ => false,
        };
        match (&applied.resolved, applied.resolved.undo()) {
            (
                Action::Switchover { .. }
                | Action::DeletePod { .. }
                | Action::FireTimer { .. }
                | Action::DropMessage { .. },
                _,
            ) => applied.at.after(BRIEF_US),
            (Action::Rollout { release: Release::Working }, _) => applied.at.after(ROLLOUT_US),
            // A supervisor or a kubelet may have restarted it.
            (action, Some(Action::Restart { .. } | Action::ZoneUp { .. }))
                if !action.descriptor().spares_main_process =>
            {
                let mut later = key_events(player, applied.at.after(1), player.now()).iter();
                let resync_us = if matches!(action, Action::WipeDisk { .. }) { RESYNC_US } else { 0 };
                later.find(|record| is_up(record.event)).map_or(SimTime::NEVER, |record| record.at.after(resync_us))
            }
            _ => self.ended_by[index].map_or(SimTime::NEVER, |repair| self.actions[repair].at),
        }
    }

    /// Returns the actions with their indexes, except the omitted ones and the repairs that only those need.
    ///
    /// A scheduled `kill master` keeps its role, as it would in an edited file. A manual action keeps the machine that it hit.
    pub(super) fn without(&self, scenario: &Scenario, omitted: &[usize]) -> Vec<(usize, AppliedAction)> {
        let is_needless = |index| {
            self.ended_with(index).next().is_some()
                && self.ended_with(index).all(|fault| omitted.contains(&fault))
                && self.is_repair(index)
        };
        let mut kept: Vec<_> = self.actions.iter().cloned().enumerate().collect();
        kept.retain(|(index, _)| !omitted.contains(index) && !is_needless(*index));
        // A machine that isn't added can't fail, but the rest of a partition still happens.
        let layout = scenario.layout();
        let (mut nodes, mut apps) = (layout.data.len(), layout.machines_of(Tier::Apps).len());
        kept.retain_mut(|(_, AppliedAction { resolved, action, origin, .. })| {
            if *origin == Origin::Schedule {
                resolved.clone_from(action);
            }
            apps = apps.max(resolved.scales_to().unwrap_or(0).into());
            nodes = (nodes + usize::from(resolved.adds_node())).max(if layout.is_pool() { apps } else { 0 });
            let exists = |target: &Target| match *target {
                Target::Node(index) => usize::from(index) < nodes,
                Target::App(index) => usize::from(index) < apps,
                _ => true,
            };
            if let Action::Partition { groups } = resolved {
                groups.retain_mut(|group| {
                    group.retain(exists);
                    !group.is_empty()
                });
                return groups.len() > 1;
            }
            resolved.row(ANY, ANY).targets.targets().into_iter().all(|target| exists(target))
        });
        kept
    }

    /// Returns the run as a scenario, without some actions. Returns `None` if no schedule can hold them.
    pub fn scenario(&self, player: &Player, omitted: &[usize]) -> Option<Scenario> {
        let mut scenario = Scenario { seed: player.seed(), ..player.scenario().clone() };
        let actions = self.without(&scenario, omitted).into_iter();
        scenario.faults.scheduled =
            actions.map(|(_, applied)| Scheduled::at(applied.at.us(), applied.resolved)).collect();
        scenario.validate().is_ok().then_some(scenario)
    }
}

/// Plays on without further faults, and lists the scheduled repairs and commands. Returns the run after the last.
async fn list_coming_repairs(player: &Player, actions: &mut Vec<AppliedAction>, budget: &mut Budget) -> Option<Run> {
    let (mut run, end) = (player.run().clone(), player.now().after(LOOK_AHEAD_US));
    if let Some(cancel) = run.schedule().cancel_faults() {
        run.change_schedule(&cancel);
    }
    while run.schedule().upcoming().iter().any(|entry| !entry.is_cancelled && entry.at <= end) {
        let before = run.world().events();
        run.run_and_list(run.now().after(STEP_US), &mut (&mut () as &mut dyn Sink<Ha>), actions);
        budget.spend(run.world().events() - before)?;
        pause().await;
    }
    Some(run)
}

fn skipped_actions(run: &Run) -> Vec<AppliedAction> {
    let listed = |Skipped { at, action, .. }: &Skipped| {
        let mut resolved = action.clone();
        let targets = resolved.row(ANY, ANY).targets.targets();
        let machines = targets.into_iter().filter_map(|target| run.layout().machine(*target)).collect();
        AppliedAction { at: *at, origin: Origin::Schedule, action: action.clone(), resolved, machines }
    };
    run.skipped().iter().map(listed).collect()
}

/// Whether `later` undoes or replaces `fault`.
fn ends(later: &AppliedAction, fault: &AppliedAction) -> bool {
    let has_same_machines = || fault.machines.iter().all(|machine| later.machines.contains(machine));
    match (&fault.resolved, &later.resolved) {
        (Action::Cut { .. } | Action::CutZones { .. }, Action::Heal)
        | (Action::PoisonWrite, Action::RestoreBackup { .. })
        | (Action::Partition { .. }, Action::Partition { .. } | Action::EndPartition)
        | (Action::Scale { .. }, Action::Scale { .. }) => true,
        (Action::Freeze { .. }, Action::Restart { .. })
        | (Action::Cut { .. }, Action::Mend { both_ways: true, .. }) => has_same_machines(),
        (Action::Set { option, .. }, Action::Set { option: other, .. }) => option == other,
        (earlier, action) if earlier.clone().row(ANY, ANY).kind == Kind::Parameter => {
            discriminant(action) == discriminant(earlier) && has_same_machines()
        }
        (fault, action) => fault.undo().as_ref() == Some(action),
    }
}

pub(super) fn earlier(at: SimTime, us: Micros) -> SimTime {
    SimTime::from_us(at.us().saturating_sub(us))
}
