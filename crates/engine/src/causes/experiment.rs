//! Replays a run with some actions left out or moved, and tests it for one harm.

use ha_lab_sim::{Micros, Origin, SimTime};
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::measure::{DataLoss, FailedRequest, Operation, OperationState};
use ha_lab_systems::sort;

use super::script::earlier;
use super::sliced_work::Budget;
use super::{Harm, Script, state_at};
use crate::explain::chain::{Chain, End, Progress};
use crate::explain::{Assessment, FailurePoint, Place, lacks_majority};
use crate::player::Player;

/// The most events in all replays for one harm.
const MAX_EVENTS: u64 = 20_000_000;
/// By how much a harm may move in a replay.
const TOLERANCE_US: Micros = 5_000_000;
/// The shortest and the longest period in which an outage's requests are counted.
const MIN_WINDOW_US: Micros = 1_000_000;
const MAX_WINDOW_US: Micros = 20_000_000;
/// The period of an open outage reaches back over this many failed requests.
const LATEST_REQUESTS: usize = 12;
/// The share of a harm that a replay has to show, in percent. Neither is a half or a third, which one failed machine often gives.
const OPEN_PERCENT: u64 = 40;
const ENDED_PERCENT: u64 = 60;

/// How a replay differs from the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Variant {
    /// The indexes of the actions that are left out.
    pub(super) omitted: Vec<usize>,
    /// Those that come earlier, and by how much.
    pub(super) moved: (Vec<usize>, Micros),
    pub(super) omits_random_faults: bool,
}

/// A run at the end of the period, and its state at the start.
struct Replay {
    run: Player,
    lost_before: u64,
    had_majority: bool,
    /// Whether it has the [wait](Experiment::wait).
    has_wait: bool,
}

/// Whether two runs wait on the same hop for a common end, and either both are stuck or neither is.
fn is_same_wait(one: &Chain, other: &Chain) -> bool {
    other.waits()
        && (one.hop, one.progress == Progress::Stuck) == (other.hop, other.progress == Progress::Stuck)
        && one.shard == other.shard
        && one.ends.iter().any(|end| other.ends.contains(end))
}

/// Whether a wait lasts, whatever the timing. Those of the data system's failover follow each other too quickly.
fn is_lasting(chain: &Chain) -> bool {
    let has_fault = chain.ends.iter().any(|end| matches!(end, End::Fault(..) | End::Rule(..)));
    has_fault && (chain.progress == Progress::Stuck || chain.hop != Hop::Database)
}

/// The replays for one harm.
pub(super) struct Experiment<'a> {
    pub(super) player: &'a Player,
    pub(super) script: &'a Script,
    pub(super) harm: &'a Harm,
    /// The period in which the harm is measured. For an outage, that is when its requests were sent.
    from: SimTime,
    until: SimTime,
    /// Where an outage's requests failed. Until that is known, every place counts.
    places: Vec<Place>,
    /// Whether the period of an outage that has ended starts without a majority. A slow failover fails the same requests.
    lacks_majority: bool,
    /// The lasting wait that the answer states, and a time in it. Other failures, and more of them, then don't count.
    wait: Option<(SimTime, Chain)>,
    /// The [amount](Self::amount) that counts as the harm.
    least: u64,
    budget: Budget,
    results: Vec<(Variant, bool)>,
}

impl<'a> Experiment<'a> {
    /// Measures the harm in the unchanged run. An outage is measured in `period`. Returns `None` if the harm doesn't show.
    pub(super) async fn new(
        player: &'a Player,
        script: &'a Script,
        harm: &'a Harm,
        period: (SimTime, SimTime),
    ) -> Option<Self> {
        let (began, ended) = (harm.began(), harm.ended().unwrap_or(player.now()));
        let (from, until) = match harm {
            Harm::Outage(_) => (earlier(period.1, MAX_WINDOW_US), period.1),
            Harm::SplitBrain(_) if harm.ended().is_none() => (ended, ended.max(began.after(TOLERANCE_US))),
            _ => (earlier(began, TOLERANCE_US), ended.after(TOLERANCE_US)),
        };
        let mut new = Self {
            player,
            script,
            harm,
            from,
            until,
            places: Vec::new(),
            lacks_majority: false,
            wait: None,
            least: 1,
            budget: Budget(MAX_EVENTS),
            results: Vec::new(),
        };
        let Replay { run, lost_before, .. } = new.replay(&Variant::default()).await?;
        if let Harm::Outage(outage) = harm {
            // The start of a long wait looks like an ordinary failover, so its second half counts.
            let from = earlier(period.1, (period.1.since(period.0) / 2).max(TOLERANCE_US)).max(period.0);
            new.focus(&run, (!outage.is_ongoing).then_some(from))?;
            let at = if outage.is_ongoing { new.until } else { new.from.after(new.until.since(new.from) / 2) };
            let chain =
                if outage.is_ongoing { outage.chain(player) } else { outage.chain(&state_at(player, at).await) };
            new.wait = chain.filter(is_lasting).map(|chain| (at, chain));
            new.lacks_majority = !outage.is_ongoing
                && new.places == [Place::Database]
                && lacks_majority(state_at(player, new.from).await.world());
        }
        let percent =
            if matches!(harm, Harm::Outage(_)) && harm.ended().is_some() { ENDED_PERCENT } else { OPEN_PERCENT };
        new.least = (new.amount(&run, lost_before) * percent).div_ceil(100);
        (new.least > 0).then_some(new)
    }

    /// Chooses an outage's place, and narrows its period to the one from `from` on, or else to the latest failures.
    fn focus(&mut self, run: &Player, from: Option<SimTime>) -> Option<()> {
        let mut failed = self.failed(run);
        sort::by_key(&mut failed, |request| request.sent);
        let latest = failed.get(failed.len().saturating_sub(LATEST_REQUESTS))?.sent;
        let shortest = earlier(failed.last()?.sent, MIN_WINDOW_US);
        self.from = from.unwrap_or(latest).min(shortest).max(self.from);
        // The place that the answer names counts, unless requests have stopped failing there.
        let all = self.failed(run);
        let config = run.world().config();
        self.places.extend(Assessment::of(self.player).point.filter(|_| from.is_none()).map(|point| point.place));
        if self.places.is_empty() || 4 * self.failed(run).len() < all.len() {
            self.places = vec![FailurePoint::among(&all, config)?.place];
        }
        // A load balancer that keeps ejecting and retrying its servers moves the failures back and forth, at times that any action shifts.
        let both = [Place::Balancer, Place::Apps];
        let mut turns: Vec<_> =
            failed.iter().map(|request| Place::of(request.fate, config)).filter(|place| both.contains(place)).collect();
        turns.dedup();
        if turns.len() > 2 && both.contains(&self.places[0]) {
            self.places = both.into();
        }
        Some(())
    }

    /// Whether a variant of the run has the harm. Returns `None` if it couldn't be replayed.
    pub(super) async fn has_harm(&mut self, mut variant: Variant) -> Option<bool> {
        variant.omitted.sort_unstable();
        if let Some((_, known)) = self.results.iter().find(|(other, _)| *other == variant) {
            return Some(*known);
        }
        let Replay { run, lost_before, had_majority, has_wait } = self.replay(&variant).await?;
        let has_harm = if self.wait.is_some() {
            has_wait && self.has_incident(&run)
        } else {
            self.amount(&run, lost_before) >= self.least && !(self.lacks_majority && had_majority)
        };
        self.results.push((variant, has_harm));
        Some(has_harm)
    }

    async fn replay(
        &mut self,
        Variant { omitted, moved: (moved, by_us), omits_random_faults }: &Variant,
    ) -> Option<Replay> {
        let scenario = self.player.scenario();
        let mut run = if *omits_random_faults {
            let mut calm = scenario.clone();
            (calm.faults.random, calm.faults.recurring) = (Vec::new(), Vec::new());
            Player::with_seed(calm, self.player.seed()).scout()
        } else {
            let first_change =
                omitted.iter().chain(moved).map(|index| self.script.actions[*index].at).fold(self.from, SimTime::min);
            self.player.scout_from(earlier(first_change, by_us + 1))
        };
        run.begin_experiment();
        let timeout_us =
            if matches!(self.harm, Harm::Outage(_)) { scenario.clients.timeout_us + MIN_WINDOW_US } else { 0 };
        let (start, end) = (run.now(), self.until.after(timeout_us));
        let mut actions = self.script.without(scenario, omitted);
        // A checkpoint comes after the scheduled actions of its microsecond, and before the manual ones.
        actions
            .retain(|(_, it)| it.at > start || it.at == start && (it.origin == Origin::Hand || start == SimTime::ZERO));
        let (mut actions, mut states) = (actions.into_iter().peekable(), Vec::new());
        let (wait_at, mut has_wait) = (self.wait.as_ref().map_or(end, |(at, _)| *at), false);
        for until in [self.from, wait_at.max(self.from), end] {
            while let Some((index, applied)) = actions.next_if(|(_, applied)| applied.at <= until) {
                self.budget
                    .play(&mut run, earlier(applied.at, if moved.contains(&index) { *by_us } else { 0 }))
                    .await?;
                // As on the page, an action that isn't possible in this run is skipped.
                let _ = run.act(applied.resolved);
            }
            self.budget.play(&mut run, until).await?;
            states.push((run.metrics_recorder().losses().lost, !lacks_majority(run.world())));
            if let Some((_, chain)) = self.wait.as_ref().filter(|_| states.len() == 2) {
                has_wait = Chain::all(run.run()).iter().any(|other| is_same_wait(chain, other));
            }
        }
        let (lost_before, had_majority) = states[0];
        Some(Replay { run, lost_before, had_majority, has_wait })
    }

    /// Whether a replay has an incident in the period. Probes aren't retried, so they can fail without one.
    fn has_incident(&self, run: &Player) -> bool {
        run.metrics_recorder().latest_incident(run.now()).is_some_and(|it| it.ended.is_none_or(|end| end >= self.from))
    }

    /// Returns the requests of the outage's period that failed at its place.
    fn failed(&self, run: &Player) -> Vec<FailedRequest> {
        let counts = |request: &&FailedRequest| {
            (self.from..=self.until).contains(&request.sent)
                && request.failed >= self.harm.began()
                && (self.places.is_empty() || self.places.contains(&Place::of(request.fate, run.world().config())))
        };
        run.fates().failed().iter().filter(counts).copied().collect()
    }

    /// Returns the user's write that the harm is said to include, if it is the run's only loss.
    fn own_lost_write(&self, loss: &DataLoss) -> Option<&Operation> {
        let recorder = self.player.metrics_recorder();
        let write = recorder.operations().iter().rfind(|write| write.state == OperationState::Lost);
        write.filter(|_| recorder.losses().lost == loss.writes)
    }

    /// Returns how much of the harm a replay has. For an outage, that is the share of the requests that fail, in millionths.
    fn amount(&self, run: &Player, lost_before: u64) -> u64 {
        let (recorder, lasts) = (run.metrics_recorder(), |end: Option<SimTime>| end.is_none_or(|end| end >= self.from));
        match self.harm {
            Harm::LostWrites(loss, _) if let Some(write) = self.own_lost_write(loss) => recorder
                .operations()
                .iter()
                .any(|it| it.request == write.request && it.state == OperationState::Lost)
                .into(),
            Harm::LostWrites(..) => recorder.losses().lost.saturating_sub(lost_before),
            Harm::SplitBrain(_) => recorder.split_brains().iter().any(|split| lasts(split.until)).into(),
            Harm::Outage(_) if !self.has_incident(run) => 0,
            Harm::Outage(_) => {
                self.failed(run).len() as u64 * 1_000_000 / run.fates().sent_in(self.from, self.until).max(1) as u64
            }
            Harm::StaleRead(read) => recorder
                .operations()
                .iter()
                .any(|it| it.request == read.request && it.state == OperationState::Stale)
                .into(),
        }
    }
}
