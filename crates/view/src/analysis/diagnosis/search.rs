//! Simulates the changes that might help with a harm.
//!
//! Each change runs from the start, with the same seed and actions, and for as long as the unchanged run: to the playhead, or until
//! the harm is over. The result doesn't depend on how the work is sliced.
//!
//! A change is offered only if its gain also holds with other seeds, because it may just have won a race, and if it has
//! no [side effect](super::side_effects).
//!
//! A run that reaches a limit of the simulator is discarded. If that is the unchanged run, nothing is offered.

use ha_lab_engine::causes::{Harm, HarmKind, differing_keys};
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::Impact;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::{Level, Operation, OperationState};
use ha_lab_text::analysis::advice::SideEffect;
use ha_lab_text::{Lang, duration};

use super::advice::Scope;
use super::candidates::{Candidate, Candidates};
use super::side_effects::{Progress, SideEffectCheck};
use super::{Advice, Diagnosis, Offer, RunResult, Setting};

/// The maximum number of events in the unchanged run. A changed run may have twice as many, because it can have more machines.
pub(super) const MAX_EVENTS: u64 = 2_000_000;
/// The number of events in all runs after which no further change is tried. It bounds the user's wait, and unlike a time limit
/// gives the same advice on every computer.
const BUDGET_EVENTS: u64 = 16_000_000;
/// The most changes that are simulated. Each costs a whole run, and the most promising ones come first.
const MAX_CHANGES: usize = 20;
/// How far before the playhead an open incident counts, and how far beyond it an ongoing harm is followed.
const LOOK_BACK_US: Micros = 10_000_000;
const LOOK_AHEAD_US: Micros = 60_000_000;
/// How long the runs go on after the harm, in addition to one client timeout.
const TAIL_US: Micros = 3_000_000;
/// The number of other seeds with which a gain has to hold.
const OTHER_SEEDS: usize = 3;
/// The time between two checks of the limits.
const STEP_US: Micros = 1_000_000;

/// Works out the [`Advice`], in as many steps as the caller wants.
#[derive(Debug)]
pub struct AdviceSearch {
    harm: Harm,
    playhead: SimTime,
    /// The period in which the harm is measured. Without an end, it lasts as long as the runs.
    from: SimTime,
    to: Option<SimTime>,
    tail_us: Micros,
    candidates: Candidates,
    /// The events of the runs that have ended.
    events: u64,
    baseline: Option<RunResult>,
    /// The amounts of the unchanged run with the other seeds, as far as they are known.
    other_baselines: Vec<u64>,
    state: State,
    advice: Advice,
}

#[derive(Debug)]
enum State {
    Running(Box<Trial>),
    Confirming(Box<Confirmation>),
    Checking(Box<(Offer, SideEffectCheck)>),
    Choosing,
    Done,
}

/// A run with another seed: of the change, or first of the unchanged scenario if that isn't known for this seed.
#[derive(Debug)]
struct Confirmation {
    offer: Offer,
    /// The number of seeds that have been tried, and whether one of them hasn't confirmed the gain.
    seeds: usize,
    has_miss: bool,
    player: Player,
}

/// A run in progress.
#[derive(Debug)]
struct Trial {
    /// The change, or `None` for the unchanged run.
    change: Option<Candidate>,
    player: Player,
    /// The time of the next check.
    next: SimTime,
    /// The amount of harm up to the start of its period, and up to the end.
    amount_before: u64,
    amount_after: Option<u64>,
    /// The last check at which the harm went on.
    last_harm: SimTime,
}

impl State {
    fn running(player: Player, change: Option<Candidate>) -> Self {
        let next = SimTime::ZERO;
        Self::Running(Box::new(Trial { change, player, next, amount_before: 0, amount_after: None, last_harm: next }))
    }
}

impl AdviceSearch {
    /// Prepares the search, without simulating. In a `challenge`, it tries only the changes that the challenge allows.
    pub fn new(player: &Player, diagnosis: &Diagnosis, challenge: Option<&Step>, lang: Lang) -> Self {
        let candidates = Candidates::new(player, diagnosis, challenge, lang);
        let (harm, playhead, timeout_us) = (diagnosis.harm.clone(), player.now(), player.scenario().clients.timeout_us);
        let (began_us, tail_us) = (harm.began().us().saturating_sub(1), TAIL_US + timeout_us);
        let (from_us, to) = match (harm.kind(), harm.ended()) {
            (HarmKind::StaleRead | HarmKind::CopiesDiffer, _) => (0, None),
            (HarmKind::Outage, None) => (began_us.max(playhead.us().saturating_sub(LOOK_BACK_US)), None),
            // The incident's last requests have their outcome one timeout later.
            (HarmKind::Outage, Some(ended)) => (began_us, Some(ended.after(timeout_us))),
            (_, ended) => (began_us, ended.map(|ended| ended.after(tail_us))),
        };
        let (from, state) = (SimTime::from_us(from_us), State::running(candidates.start.clone(), None));
        Self {
            harm,
            playhead,
            from,
            to,
            tail_us,
            candidates,
            events: 0,
            baseline: None,
            other_baselines: Vec::new(),
            state,
            advice: Advice::default(),
        }
    }

    /// Returns the advice so far. It changes whenever [`Advice::simulated`] grows, and when the search ends.
    pub fn advice(&self) -> &Advice {
        &self.advice
    }

    /// Whether the advice is final.
    pub fn is_done(&self) -> bool {
        matches!(self.state, State::Done)
    }

    /// Simulates the rest, and returns the advice.
    pub fn finish(mut self) -> Advice {
        self.advance(|| false);
        self.advice
    }

    /// Simulates until the advice is final or `should_stop` returns true.
    pub fn advance(&mut self, mut should_stop: impl FnMut() -> bool) {
        loop {
            self.state = match std::mem::replace(&mut self.state, State::Done) {
                State::Running(mut trial) => {
                    trial.player.play(trial.next, &mut should_stop);
                    self.check(trial)
                }
                State::Confirming(mut run) => {
                    run.player.play(self.advice.until.min(run.player.now().after(STEP_US)), &mut should_stop);
                    self.check_confirmation(run)
                }
                State::Checking(mut check) => match check.1.advance(&mut should_stop) {
                    Progress::Running => State::Checking(check),
                    Progress::Harmless => self.add(Offer { holds: Some(true), ..check.0 }),
                    Progress::Harmful(effect) => self.add(Offer { side_effect: Some(effect), ..check.0 }),
                },
                State::Choosing => self.choose(),
                State::Done => return,
            };
            if should_stop() {
                return;
            }
        }
    }

    fn add(&mut self, offer: Offer) -> State {
        self.advice.add(offer);
        State::Choosing
    }

    fn choose(&mut self) -> State {
        if self.candidates.is_empty() || self.advice.simulated == MAX_CHANGES {
            return State::Done;
        }
        let Some(change) = self.candidates.take(&self.advice) else { return State::Choosing };
        if self.events >= BUDGET_EVENTS {
            self.advice.is_incomplete = true;
            return State::Done;
        }
        State::running(
            self.candidates.start.carry_over(change.setting.alternative.scenario.clone()).player,
            Some(change),
        )
    }

    /// Looks at a run that has played on.
    fn check(&mut self, mut trial: Box<Trial>) -> State {
        let (now, events) = (trial.player.now(), trial.player.world().events());
        if trial.player.violation().is_some_and(|violation| violation.because.is_none()) {
            return self.give_up(events);
        }
        if now < trial.next {
            return State::Running(trial);
        }
        if let Some(reached) = trial.player.metrics_recorder().reached_limits().first() {
            self.advice.limit_reached.get_or_insert(reached.limit);
            return self.give_up(events);
        }
        if now == self.from {
            trial.amount_before = self.amount(&trial.player);
        }
        if Some(now) == self.to {
            trial.amount_after = Some(self.amount(&trial.player));
        }
        let end = match self.baseline {
            Some(_) if now >= self.advice.until => return self.conclude(*trial),
            Some(_) if events > 2 * MAX_EVENTS => return self.give_up(events),
            Some(_) => self.advice.until,
            None if self.has_seen_enough(&mut trial) => return self.conclude(*trial),
            None if events <= MAX_EVENTS => self.playhead,
            None if now >= self.harm.ended().unwrap_or(self.playhead) => return self.conclude(*trial),
            None => return self.give_up(events),
        };
        let step = SimTime::from_us((now.us() + 1).next_multiple_of(STEP_US));
        trial.next = [self.from, end].into_iter().chain(self.to).filter(|at| *at > now).fold(step, SimTime::min);
        State::Running(trial)
    }

    /// Whether the unchanged run has reached the playhead, and the harm is over or has been followed as far as it will be.
    fn has_seen_enough(&self, trial: &mut Trial) -> bool {
        let (recorder, now, playhead) = (trial.player.metrics_recorder(), trial.player.now(), self.playhead);
        if now < playhead || self.harm.follows_playhead() {
            return now >= playhead;
        }
        let goes_on = match self.harm.kind() {
            HarmKind::SplitBrain => recorder.split_brain_now().is_some(),
            HarmKind::VipSplitBrain => recorder.vip_split_brain_at(now).is_some(),
            _ => recorder.status(now).is_some_and(|status| status.level != Level::Up),
        };
        if goes_on || now == playhead {
            trial.last_harm = now;
        }
        let is_over = now >= self.harm.ended().unwrap_or(trial.last_harm).after(self.tail_us);
        is_over && (now == playhead || now.us().is_multiple_of(STEP_US)) || now >= playhead.after(LOOK_AHEAD_US)
    }

    /// Returns what became of the user's read, if that is the harm.
    fn read(&self, player: &Player) -> Option<OperationState> {
        let Harm::StaleRead(read) = &self.harm else { return None };
        Some(player.metrics_recorder().operations().iter().find(|it| it.request == read.request)?.state)
    }

    /// Returns the harm of this kind since the start of a run.
    fn amount(&self, player: &Player) -> u64 {
        let recorder = player.metrics_recorder();
        match self.harm.kind() {
            HarmKind::LostWrites => recorder.lost(),
            HarmKind::SplitBrain => player.metrics().split_brain_us,
            HarmKind::VipSplitBrain => recorder.vip_split_brain_us(player.now()),
            HarmKind::Outage => recorder.simulated_downtime_us(player.now()),
            HarmKind::CopiesDiffer => differing_keys(player),
            HarmKind::StaleRead if self.harm.follows_playhead() => player.metrics().reads.stale,
            HarmKind::StaleRead => (self.read(player) == Some(OperationState::Stale)).into(),
        }
    }

    fn result(&self, Trial { player, amount_before, amount_after, .. }: &Trial) -> RunResult {
        let (recorder, metrics, amount) = (player.metrics_recorder(), player.metrics(), self.amount(player));
        let traffic = recorder.traffic(player.now());
        let served: u64 = traffic.iter().map(|bucket| bucket.served).sum();
        let failed: u64 = traffic.iter().map(|bucket| bucket.failed).sum();
        let is_unacknowledged = |it: &&Operation| {
            !it.request.is_read && matches!(it.state, OperationState::Failed | OperationState::Unknown)
        };
        RunResult {
            availability: recorder.run_availability(player.now()),
            lost_writes: recorder.losses().lost,
            split_brain_us: metrics.split_brain_us,
            vip_split_brain_us: recorder.vip_split_brain_us(player.now()),
            stale_reads: metrics.reads.stale,
            writes_at_risk: recorder.losses().at_risk,
            loses_own_write: recorder.operations().iter().any(|write| write.state == OperationState::Lost),
            unacknowledged_writes: recorder.operations().iter().filter(is_unacknowledged).count(),
            read: self.read(player),
            failovers: recorder.failovers().len(),
            skipped_faults: player.run().skipped().iter().filter(|it| it.action.impact() == Impact::Harm).count(),
            is_down: recorder.status(player.now()).is_some_and(|status| status.level == Level::Down),
            served_ppb: served * 1_000_000_000 / (served + failed).max(1),
            amount,
            explained: amount_after.unwrap_or(amount).saturating_sub(*amount_before),
        }
    }

    fn scope(&self, baseline: RunResult) -> Scope {
        let is_same = match &self.harm {
            Harm::StaleRead(_) => true,
            _ if self.harm.ended().is_none() || self.harm.follows_playhead() => false,
            Harm::Outage(incident) => {
                duration(Lang::En, incident.record.unavailable_us) == duration(Lang::En, baseline.amount)
            }
            _ => baseline.explained == baseline.amount,
        };
        if is_same {
            Scope::Harm
        } else if self.advice.until == self.playhead {
            Scope::Run
        } else {
            Scope::Until(self.advice.until)
        }
    }

    /// Records a finished run.
    fn conclude(&mut self, trial: Trial) -> State {
        let after = self.result(&trial);
        self.events += trial.player.world().events();
        if let (Some(before), Some(Candidate { setting, set, spares_machines })) = (self.baseline, trial.change) {
            let (harm, scope) = (self.harm.kind(), self.scope(before));
            let side_effect = self.side_effect(&setting, [before, after]);
            let offer = Offer { setting, set, before, after, side_effect, harm, scope, spares_machines, holds: None };
            if self.advice.would_show(&offer) {
                return self.confirm(offer, 0, false);
            }
            self.advice.add(offer);
        } else {
            (self.baseline, self.advice.until) = (Some(after), trial.player.now());
        }
        State::Choosing
    }

    /// Returns the side effect that the run with a change shows itself.
    fn side_effect(&self, setting: &Setting, [before, after]: [RunResult; 2]) -> Option<SideEffect> {
        let [old, new] = [self.candidates.start.scenario(), &setting.alternative.scenario].map(Scenario::layout);
        let has_more_callers = new.machines_of(Tier::Apps).len() > old.machines_of(Tier::Apps).len();
        // The loss shows only when the failover has ended.
        let only_postpones = self.harm.kind() == HarmKind::LostWrites && setting.is_failure_timeout();
        if after.skipped_faults > before.skipped_faults {
            Some(SideEffect::SkipsFault)
        } else if has_more_callers && after.failovers > before.failovers {
            Some(SideEffect::Overload)
        } else {
            (only_postpones && after.is_down && !before.is_down).then_some(SideEffect::StaysDown)
        }
    }

    /// Starts the next run for a change that has been tried with this many other seeds.
    fn confirm(&mut self, offer: Offer, seeds: usize, has_miss: bool) -> State {
        let start = &self.candidates.start;
        if seeds == OTHER_SEEDS + usize::from(has_miss) {
            let check = SideEffectCheck::new(start.scenario(), &offer.setting.alternative.scenario, start.seed());
            return State::Checking(Box::new((offer, check)));
        }
        let scenario =
            if seeds < self.other_baselines.len() { &offer.setting.alternative.scenario } else { start.scenario() };
        // A scenario's own seed would be replaced with the run's.
        let seed = start.seed().max(start.scenario().seed).wrapping_add(1 + seeds as u64);
        let player = start.carry_over(Scenario { seed, ..scenario.clone() }).player;
        State::Confirming(Box::new(Confirmation { offer, seeds, has_miss, player }))
    }

    /// Looks at a run with another seed that has played on.
    fn check_confirmation(&mut self, run: Box<Confirmation>) -> State {
        let is_stopped = run.player.violation().is_some_and(|violation| violation.because.is_none())
            || run.player.world().events() > 2 * MAX_EVENTS;
        if run.player.now() < self.advice.until && !is_stopped {
            return State::Confirming(run);
        }
        let Confirmation { offer, seeds, has_miss, player } = *run;
        let amount = self.amount(&player);
        match self.other_baselines.get(seeds) {
            None => {
                self.other_baselines.push(amount);
                self.confirm(offer, seeds, has_miss)
            }
            Some(&before) if !is_stopped && offer.is_confirmed_by([before, amount]) => {
                self.confirm(offer, seeds + 1, has_miss)
            }
            // A shorter timer saves its time in every failover, but one split vote can hide that.
            Some(_) if !has_miss && offer.harm == HarmKind::Outage && offer.setting.pointer.ends_with("_us") => {
                self.confirm(offer, seeds + 1, true)
            }
            Some(_) => self.add(Offer { holds: Some(false), ..offer }),
        }
    }

    /// Discards a run that has simulated this many events.
    fn give_up(&mut self, events: u64) -> State {
        self.events += events;
        self.advice.is_incomplete = true;
        if self.baseline.is_some() { State::Choosing } else { State::Done }
    }
}
