//! Simulates the actions that might end a harm now, and keeps those that do.
//!
//! Each is tried as the page would apply it, so the scheduled and random faults go on.

use ha_lab_sim::{Event, Micros, Origin, SimTime, Status};
use ha_lab_systems::ha::Impact;
use ha_lab_systems::ha::inspect::best_standby;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::Level;
use ha_lab_systems::sort;

use super::sliced_work::Budget;
use super::{CausalAction, Harm, Script};
use crate::explain::{Intervention, key_events};
use crate::player::Player;
use crate::scenario::{Action, Setting, SettingValue, Target};

/// The most events in all trials.
const MAX_EVENTS: u64 = 10_000_000;
/// A trial lasts this long, and then until it has had its events, but not beyond the longest time.
const SHORTEST_US: Micros = 60_000_000;
const LONGEST_US: Micros = 1_800_000_000;
/// The events of a trial that only waits, of one that undoes a cause, and of any other.
const WAIT_EVENTS: u64 = 800_000;
const CAUSE_EVENTS: u64 = 400_000;
const OTHER_EVENTS: u64 = 100_000;
/// The time between two looks at the status.
const STEP_US: Micros = 250_000;
/// How long the service has to stay up.
const STABLE_US: Micros = 10_000_000;
/// The same if failures have come and gone so far, so that a pause between them isn't taken for a recovery.
const INTERMITTENT_STABLE_US: Micros = 60_000_000;
/// An action has to save this much time, and a fifth of the wait.
const MIN_GAIN_US: Micros = 1_000_000;
/// The most repairs that are offered, besides waiting.
const MAX_OFFERS: usize = 2;

/// Something that ends a harm if it is done at the playhead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repair {
    /// The actions. There are none if waiting is enough.
    pub actions: Vec<Action>,
    /// The time until the service is up.
    pub after_us: Micros,
    /// The acknowledged writes that are lost on the way.
    pub lost_writes: u64,
    /// Whether a repair or command of the run's own comes first, such as a scheduled restart.
    pub is_helped: bool,
}

/// Returns the repairs of a harm that goes on, the fastest that loses nothing first. Waiting comes last, if it is enough.
pub async fn repairs(player: &Player, script: Option<&Script>, harm: &Harm, causes: &[CausalAction]) -> Vec<Repair> {
    let allows_split = matches!(harm, Harm::Outage(_)) && player.metrics_recorder().split_brain_now().is_some();
    let is_intermittent =
        matches!(harm, Harm::Outage(it) if it.until.since(it.started) > it.record.failing_us() + MIN_GAIN_US);

    let mut trials =
        Trials { player, allows_split, is_intermittent, within_us: LONGEST_US, budget: Budget(MAX_EVENTS) };
    let wait = trials.run(Vec::new(), WAIT_EVENTS).await;

    if let Some(wait) = &wait {
        trials.within_us = wait.after_us.saturating_sub(MIN_GAIN_US.max(wait.after_us / 5));
    }
    let of_causes = possible(player, causes.iter().filter_map(|cause| undo(player, &cause.applied.resolved)).collect());
    let undos = possible(player, [of_causes.clone(), other_undos(player, script)].concat());
    let mut found = Vec::new();
    for action in &undos {
        if found.len() < MAX_OFFERS || of_causes.contains(action) {
            found.extend(
                trials
                    .run(vec![action.clone()], if of_causes.contains(action) { CAUSE_EVENTS } else { OTHER_EVENTS })
                    .await,
            );
        }
    }
    // A repair that relies on a scheduled one may be much slower than several together.
    if found.iter().all(|repair| repair.is_helped) && undos.len() > 1 {
        let together = trials.fewest_of(undos).await;
        found
            .extend(together.filter(|together| found.iter().all(|one| together.after_us + MIN_GAIN_US < one.after_us)));
    }
    for action in possible(player, commands(player, harm)) {
        if found.is_empty() && wait.as_ref().is_none_or(|wait| wait.after_us > STABLE_US) {
            found.extend(trials.run(vec![action], OTHER_EVENTS).await);
        }
    }
    sort::by_key(&mut found, |repair| (repair.lost_writes > 0, repair.after_us));
    found.truncate(MAX_OFFERS);
    found.extend(wait);
    found
}

struct Trials<'a> {
    player: &'a Player,
    /// Whether a split brain may go on, because it is there already and isn't what is repaired.
    allows_split: bool,
    is_intermittent: bool,
    /// The time within which a repair has to work.
    within_us: Micros,
    budget: Budget,
}

impl Trials<'_> {
    async fn run(&mut self, actions: Vec<Action>, events: u64) -> Option<Repair> {
        let (mut run, start) = (self.player.scout(), self.player.now());
        for action in &actions {
            run.act(action.clone()).ok()?;
        }
        loop {
            let now = run.now().after(STEP_US);
            self.budget.play(&mut run, now).await?;
            let recorder = run.metrics_recorder();
            let up =
                recorder.status(now).filter(|status| status.level == Level::Up).map(|status| status.since.max(start));
            let split =
                recorder.split_brain_now().or(recorder.split_brains().last().copied()).filter(|_| !self.allows_split);
            let since = split.map_or(up, |split| Some(up?.max(split.until?)));
            let after_us = since.unwrap_or(now).since(start);
            let is_over = after_us > SHORTEST_US && run.world().events() - self.player.world().events() > events;
            match since {
                Some(since) if self.is_stable(&run, since) => {
                    let lost_writes =
                        recorder.losses().lost.saturating_sub(self.player.metrics_recorder().losses().lost);
                    let is_helped = key_events(&run, start.after(1), since).iter().any(|record| match record.event {
                        Event::Fault { origin: Origin::Schedule | Origin::Random, fault } => {
                            Impact::of(&fault) != Impact::Harm
                        }
                        _ => false,
                    });
                    return (after_us < self.within_us).then_some(Repair { actions, after_us, lost_writes, is_helped });
                }
                // The status shows a recovery a little after it has happened.
                None if is_over || after_us > self.within_us + MIN_GAIN_US => return None,
                _ => {}
            }
        }
    }

    /// Whether a run that recovered at `since` has been up for long enough. What follows another fault says nothing about that.
    fn is_stable(&self, run: &Player, since: SimTime) -> bool {
        let up_us = run.now().since(since);
        let has_new_fault =
            || key_events(run, since, run.now()).iter().any(|it| matches!(it.event, Event::Fault { .. }));
        up_us >= STABLE_US
            && (!self.is_intermittent
                || up_us >= INTERMITTENT_STABLE_US.max(since.since(self.player.now()))
                || has_new_fault())
    }

    /// Tries all actions together, and leaves out those that aren't needed.
    async fn fewest_of(&mut self, mut actions: Vec<Action>) -> Option<Repair> {
        // One action can make another impossible, as healing the network does for reconnecting a link.
        let mut run = self.player.scout();
        actions.retain(|action| run.act(action.clone()).is_ok());
        let mut best = self.run(actions, CAUSE_EVENTS).await?;
        for index in (0..best.actions.len()).rev() {
            let mut fewer = best.actions.clone();
            fewer.remove(index);
            if fewer.len() > 1
                && let Some(repair) = self.run(fewer, OTHER_EVENTS).await
            {
                best = repair;
            }
        }
        Some(best)
    }
}

/// Returns the actions that can be applied now, each once.
fn possible(player: &Player, actions: Vec<Action>) -> Vec<Action> {
    let mut found = Vec::new();
    for action in actions {
        if !found.contains(&action) && player.can(&action).is_ok() {
            found.push(action);
        }
    }
    found
}

fn undo(player: &Player, action: &Action) -> Option<Action> {
    let scenario = player.scenario();
    match action {
        Action::Scale { .. } => {
            let apps = scenario
                .service
                .as_ref()
                .map_or(scenario.layout().machines_of(Tier::Apps).len() as u8, |service| service.app.nodes);
            Some(Action::Scale { apps })
        }
        Action::Set { option, .. } => {
            let back = scenario.clone().with_settings_of(player.world().config()).actions_towards(scenario);
            back.into_iter().find(|back| matches!(back, Action::Set { option: other, .. } if other == option))
        }
        _ => action.undo(),
    }
}

/// Returns what undoes the actions that are in effect, the latest first, and what starts the machines that failed at random.
fn other_undos(player: &Player, script: Option<&Script>) -> Vec<Action> {
    let open = script.into_iter().flat_map(|script| {
        script.changes().rev().filter(|index| script.is_open(*index)).map(|index| &script.actions[index])
    });
    let open: Vec<_> = open.collect();
    let machines = player.world().machines().filter(|(id, _)| {
        !open.iter().any(|it| matches!(it.action, Action::ZoneDown { .. }) && it.machines.contains(id))
    });
    let starts = machines.filter_map(|(id, machine)| {
        let on = Target::of(player.run().layout(), id);
        match machine.status() {
            Status::Down | Status::Crashed => Some(Action::Restart { on }),
            Status::Frozen => Some(Action::Thaw { on }),
            _ => None,
        }
    });
    open.iter().filter_map(|applied| undo(player, &applied.resolved)).chain(starts).collect()
}

/// Returns an operator's commands, the least drastic first.
fn commands(player: &Player, harm: &Harm) -> Vec<Action> {
    let target = |machine| Target::of(player.run().layout(), machine);
    if let Harm::SplitBrain(split) = harm {
        return split.nodes.map(|node| Action::MachineCrash { on: target(node) }).into();
    }
    let (master, standby) =
        (player.run().resolve(Target::Master).ok().map(target), best_standby(player.world()).map(target));
    let mut all: Vec<_> =
        Intervention::needed(player.world()).and_then(|it| it.action(player.run().layout())).into_iter().collect();
    all.extend([Action::Heal, Action::Switchover { to: None }, Action::Scale { apps: 2 * player.run().apps_in_use() }]);
    all.push(Action::Set { option: Setting::ATTEMPTS, to: SettingValue::Number(1) });
    all.extend(master.map(|on| Action::RestoreBackup { on }));
    all.extend(standby.into_iter().flat_map(|on| [Action::Promote { on }, Action::ForceNewCluster { on }]));
    all.extend((0..player.world().config().shards()).map(|shard| Action::AcceptLoss { shard }));
    all
}
