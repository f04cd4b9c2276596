//! Simulates the changes that might help with a harm, and keeps those that do.
//!
//! Each change runs from the start, with the same seed and actions, and for as long as the unchanged run: to the playhead, or until
//! the trouble is over. The result doesn't depend on how the work is sliced.
//!
//! A run that reaches a limit of the simulator is discarded. If that is the unchanged run, nothing is offered.

use std::collections::VecDeque;

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::{Player, Session};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::{Level, OperationState, Share};
use ha_lab_text::Lang;
use ha_lab_text::analysis::advice as say;

use super::{Diagnosis, Setting};

/// The maximum number of events in the unchanged run. A changed run may have twice as many, because it can have more machines.
const MAX_EVENTS: u64 = 2_000_000;
/// The maximum numbers of changes that are simulated, and that are offered.
const MAX_CANDIDATES: usize = 8;
const MAX_OFFERS: usize = 2;
/// A split brain has three usual cures.
const MAX_SPLIT_BRAIN_OFFERS: usize = 3;
/// How far beyond the playhead an ongoing outage is followed, unless the scenario is longer.
const LOOK_AHEAD_US: Micros = 60_000_000;
/// How long the runs go on after the outage, in addition to one client timeout.
const TAIL_US: Micros = 3_000_000;
/// The time between two checks of the limits.
const STEP_US: Micros = 1_000_000;
/// A gain of less than one part in this many is noise, because any change shifts when heartbeats and health checks are due.
const NOISE_PARTS: u64 = 10;

/// The changes that were simulated and help.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Advice {
    /// The changes that help, those for the longest phase first.
    pub offers: Vec<Offer>,
    /// The other changes that were simulated.
    pub others: Vec<Offer>,
    /// The end of the simulated runs, which all start at time zero.
    pub until: SimTime,
    /// The number of changes that were simulated to that end.
    pub simulated: usize,
    /// Whether a run stopped before that end, so that a change that helps may have been missed.
    pub is_incomplete: bool,
    /// The first limit of the simulator that stopped a run.
    pub limit_reached: Option<Limit>,
}

/// A change that helps.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Offer {
    /// The setting, with the changed scenario.
    pub setting: Setting,
    /// The arguments of `--set` that make the change, each as `key=value`.
    pub set: Vec<String>,
    /// The result of the unchanged run.
    pub before: RunResult,
    /// The result with the change.
    pub after: RunResult,
    harm: HarmKind,
    /// The end of the runs, if requests still fail then in the unchanged one.
    cut_off_us: Option<Micros>,
}

/// The metrics of a run, from its start to [`Advice::until`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RunResult {
    /// The availability, as the status shows it.
    pub availability: Option<Share>,
    /// The number of acknowledged writes that were lost.
    pub lost_writes: u64,
    /// The time with a split brain.
    pub split_brain_us: Micros,
    /// The number of stale reads.
    pub stale_reads: u64,
    /// The lost writes if the newer master wins a split brain that goes on.
    doomed_writes: u64,
    /// What became of the read that is explained.
    read: Option<OperationState>,
    is_failing: bool,
}

impl RunResult {
    /// Returns the downtime.
    pub fn downtime_us(self) -> Micros {
        self.availability.map_or(0, |share| share.all - share.good)
    }
}

impl Advice {
    /// Returns the advice on the current or last outage, or `None` if there has been none. It simulates everything at once.
    pub fn of(player: &Player, lang: Lang) -> Option<Self> {
        Some(AdviceSearch::new(player, &Diagnosis::of(player, None)?, None, lang).finish())
    }

    /// Says why there is no offer. Returns `None` if there is one, or if there was nothing to try.
    pub fn verdict(&self, lang: Lang) -> Option<String> {
        match self.limit_reached {
            _ if !self.offers.is_empty() => None,
            Some(limit) => Some(say::none_verified(lang, limit)),
            None if self.is_incomplete => Some(say::limit_reached(lang, MAX_EVENTS)),
            None => (self.simulated > 0).then(|| say::none_helps(lang).into()),
        }
    }
}

impl Offer {
    /// Describes what the change did in the simulation.
    pub fn gain(&self, lang: Lang) -> String {
        let both = [self.before, self.after];
        let [before_us, after_us] = both.map(RunResult::downtime_us);

        let gain = match self.harm {
            HarmKind::Outage => {
                let gain = say::downtime(lang, [before_us, after_us], self.cut_off_us);
                return match self.after.lost_writes.saturating_sub(self.before.lost_writes) {
                    0 => gain,
                    lost => say::with_lost_writes(lang, &gain, lost),
                };
            }
            HarmKind::LostWrites => say::lost_writes(lang, both.map(|run| run.lost_writes)),
            HarmKind::SplitBrain => say::split_brain(lang, both.map(|run| run.split_brain_us)),
            HarmKind::StaleRead => say::fresh_read(lang, self.after.read == Some(OperationState::Served)).into(),
        };
        if after_us > before_us + before_us / NOISE_PARTS + STEP_US / 2 {
            say::with_more_downtime(lang, &gain)
        } else {
            gain
        }
    }
}

/// Works out the [`Advice`], in as many steps as the caller wants.
#[derive(Debug)]
pub struct AdviceSearch {
    /// The unchanged run, at the playhead.
    session: Session,
    harm: Harm,
    /// The start of the trouble, and its end unless it is ongoing.
    started: SimTime,
    ended: Option<SimTime>,
    /// The changes that are still to be simulated. Two settings together come last, and are tried only if nothing else helps.
    candidates: VecDeque<Setting>,
    combined: Option<Setting>,
    baseline: Option<Measured>,
    /// The run in progress, or `None` when the search is over.
    trial: Option<Trial>,
    advice: Advice,
}

/// A run in progress.
#[derive(Debug)]
struct Trial {
    /// The change, or `None` for the unchanged run.
    setting: Option<Setting>,
    player: Player,
    /// The time of the next check.
    next: SimTime,
    /// The harm up to the start of the trouble, and up to the end of its tail.
    harm_before: Option<u64>,
    harm_after: Option<u64>,
    /// The last check at which the trouble went on.
    last_trouble: SimTime,
}

/// A finished run. Its *harm* is the downtime, the time with a split brain, or the number of lost writes or stale reads.
#[derive(Clone, Copy, Debug)]
struct Measured {
    result: RunResult,
    harm: u64,
    harm_in_trouble: u64,
    /// The share of requests that were served, among those with an outcome.
    served: f64,
}

impl AdviceSearch {
    /// Prepares the search, without simulating. In a `challenge`, it tries only the changes that the challenge allows.
    pub fn new(player: &Player, diagnosis: &Diagnosis, challenge: Option<&Step>, lang: Lang) -> Self {
        let (candidates, combined) = diagnosis.candidates(player, challenge, lang, MAX_CANDIDATES - 1);
        let (session, harm) = (Session { undone: Vec::new(), ..player.session() }, diagnosis.harm.clone());
        Self {
            trial: (!candidates.is_empty()).then(|| Trial::new(session.clone(), None)),
            session,
            started: SimTime::from_us(harm.began().us().saturating_sub(1)),
            ended: harm.ended(),
            harm,
            candidates: candidates.into(),
            combined,
            baseline: None,
            advice: Advice::default(),
        }
    }

    /// Returns the advice so far. It changes whenever [`Advice::simulated`] grows, and when the search ends.
    pub fn advice(&self) -> &Advice {
        &self.advice
    }

    /// Whether the advice is final.
    pub fn is_done(&self) -> bool {
        self.trial.is_none()
    }

    /// Simulates the rest, and returns the advice.
    pub fn finish(mut self) -> Advice {
        self.advance(|| false);
        self.advice
    }

    /// Simulates until the advice is final or `should_stop` returns true.
    pub fn advance(&mut self, mut should_stop: impl FnMut() -> bool) {
        while let Some(mut trial) = self.trial.take() {
            trial.player.play(trial.next, &mut should_stop);
            self.trial = if trial.player.violation().is_some_and(|violation| violation.because.is_none()) {
                self.give_up()
            } else if trial.player.now() < trial.next {
                Some(trial)
            } else {
                self.check(trial)
            };
            if should_stop() {
                return;
            }
        }
    }

    fn tail_us(&self) -> Micros {
        TAIL_US + self.session.scenario.clients.timeout_us
    }

    /// Looks at a run that has reached its next check, and returns the run to go on with.
    fn check(&mut self, mut trial: Trial) -> Option<Trial> {
        if let Some(reached) = trial.player.metrics_recorder().reached_limits().first() {
            self.advice.limit_reached.get_or_insert(reached.limit);
            return self.give_up();
        }
        let (now, events) = (trial.player.now(), trial.player.world().events());
        let settled = self.ended.map(|ended| ended.after(self.tail_us()));
        if now == self.started {
            trial.harm_before = Some(self.amount(result(&trial.player, &self.harm)));
        }
        if Some(now) == settled {
            trial.harm_after = Some(self.amount(result(&trial.player, &self.harm)));
        }
        let end = match self.baseline {
            Some(_) if now >= self.advice.until => return self.conclude(trial),
            Some(_) if events > 2 * MAX_EVENTS => return self.give_up(),
            Some(_) => self.advice.until,
            None if self.has_seen_enough(&mut trial) => return self.conclude(trial),
            None if events <= MAX_EVENTS => self.session.now,
            None if now >= self.ended.unwrap_or(self.session.now) => return self.conclude(trial),
            None => return self.give_up(),
        };
        let step = SimTime::from_us((now.us() + 1).next_multiple_of(STEP_US));
        trial.next = [self.started, end].into_iter().chain(settled).filter(|at| *at > now).fold(step, SimTime::min);
        Some(trial)
    }

    /// Whether the unchanged run has reached the playhead, and the trouble is over or has been followed as far as it will be.
    fn has_seen_enough(&self, trial: &mut Trial) -> bool {
        let (recorder, now, playhead) = (trial.player.metrics_recorder(), trial.player.now(), self.session.now);
        if now < playhead {
            return false;
        }
        let goes_on = if self.harm.kind() == HarmKind::SplitBrain {
            recorder.split_brain_now().is_some()
        } else {
            recorder.status(now).is_some_and(|status| status.level != Level::Up)
        };
        if goes_on || now == playhead {
            trial.last_trouble = now;
        }
        let is_over = now >= self.ended.unwrap_or(trial.last_trouble).after(self.tail_us());
        let last = playhead.after(LOOK_AHEAD_US).max(SimTime::from_us(self.session.scenario.until_us));
        is_over && (now == playhead || now.us().is_multiple_of(STEP_US)) || now >= last
    }

    fn amount(&self, result: RunResult) -> u64 {
        match self.harm.kind() {
            HarmKind::LostWrites => result.doomed_writes,
            HarmKind::SplitBrain => result.split_brain_us,
            HarmKind::Outage => result.downtime_us(),
            HarmKind::StaleRead => (result.read == Some(OperationState::Stale)).into(),
        }
    }

    /// Records a finished run, and starts the next.
    fn conclude(&mut self, trial: Trial) -> Option<Trial> {
        let result = result(&trial.player, &self.harm);
        let harm = self.amount(result);
        let harm_in_trouble = trial.harm_after.unwrap_or(harm).saturating_sub(trial.harm_before.unwrap_or(0));
        let measured = Measured { result, harm, harm_in_trouble, served: served_share(&trial.player) };
        if let (Some(baseline), Some(setting)) = (self.baseline, trial.setting) {
            self.advice.simulated += 1;
            // An outage's edges lie between two requests, so they can move although no request fares better.
            let (harm, before) = (self.harm.kind(), baseline.result);
            if measured.is_better_than(&baseline, harm, setting.trades_data())
                && (harm != HarmKind::Outage || measured.served > baseline.served)
            {
                let cut_off_us = before.is_failing.then_some(self.advice.until.us());
                self.advice.offers.push(Offer { setting, set: Vec::new(), before, after: result, harm, cut_off_us });
            }
        } else {
            (self.baseline, self.advice.until) = (Some(measured), trial.player.now());
        }
        self.next_trial()
    }

    fn give_up(&mut self) -> Option<Trial> {
        self.advice.is_incomplete = true;
        self.baseline.and_then(|_| self.next_trial())
    }

    fn next_trial(&mut self) -> Option<Trial> {
        let offers = self.advice.offers.len();
        let setting = self.candidates.pop_front().or_else(|| self.combined.take().filter(|_| offers == 0));
        let is_split = matches!(self.harm, Harm::SplitBrain(_) | Harm::LostWrites(_, Some(_)));
        let setting = setting.filter(|_| offers < if is_split { MAX_SPLIT_BRAIN_OFFERS } else { MAX_OFFERS })?;
        let session = Session { scenario: setting.alternative.scenario.clone(), ..self.session.clone() };
        Some(Trial::new(session, Some(setting)))
    }
}

impl Trial {
    fn new(session: Session, setting: Option<Setting>) -> Self {
        let (player, next) = (session.resume().0, SimTime::ZERO);
        Self { setting, player, next, harm_before: None, harm_after: None, last_trouble: next }
    }
}

impl Measured {
    /// Whether this run has clearly less harm, both in the trouble and in all, and no more split brain. Unless the change `trades_data`,
    /// it also has no more lost writes.
    fn is_better_than(&self, baseline: &Self, harm: HarmKind, trades_data: bool) -> bool {
        let gain = (baseline.harm_in_trouble.saturating_sub(self.harm_in_trouble))
            .min(baseline.harm.saturating_sub(self.harm));
        // The number of lost writes varies more, with the few that are in flight.
        gain * (if harm == HarmKind::LostWrites { 2 } else { NOISE_PARTS }) > baseline.harm_in_trouble
            && (harm != HarmKind::SplitBrain || baseline.harm.saturating_sub(self.harm) * NOISE_PARTS > baseline.harm)
            && self.result.availability.is_some() == baseline.result.availability.is_some()
            && (trades_data || self.result.doomed_writes <= baseline.result.doomed_writes)
            && (harm == HarmKind::LostWrites || self.result.split_brain_us <= baseline.result.split_brain_us)
    }
}

fn served_share(player: &Player) -> f64 {
    let traffic = player.metrics_recorder().traffic(player.now());
    let served: u64 = traffic.iter().map(|bucket| bucket.served).sum();
    let failed: u64 = traffic.iter().map(|bucket| bucket.failed).sum();
    served as f64 / (served + failed).max(1) as f64
}

fn result(player: &Player, harm: &Harm) -> RunResult {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let read =
        recorder.operations().iter().find(|it| matches!(harm, Harm::StaleRead(read) if read.request == it.request));
    RunResult {
        availability: recorder.run_availability(now),
        lost_writes: recorder.losses().lost,
        split_brain_us: player.metrics().split_brain_us,
        stale_reads: player.metrics().reads.stale,
        doomed_writes: recorder.lost(),
        read: read.map(|read| read.state),
        is_failing: recorder.status(now).is_some_and(|status| status.level != Level::Up),
    }
}
