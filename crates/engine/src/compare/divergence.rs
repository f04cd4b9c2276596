//! Finds the first role change, outage or write outcome on which two runs diverge.
//!
//! Events that happen in both runs at nearly the same time count as equal. The tolerance is based on the probe's
//! resolution.

use ha_lab_sim::{Event, Micros, SimTime, Sink};
use ha_lab_systems::ha::client::Client;
use ha_lab_systems::ha::message::{OpKind, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Ha, Part};
use ha_lab_systems::measure::MetricsRecorder;
use litemap::LiteMap;

use crate::player::Session;
use crate::scenario::{Action, Run, Scenario};

/// Simulated time between two comparisons.
const STEP_US: Micros = 1_000_000;
/// The maximum number of requests that have finished on only one side and are waiting for a match.
const MAX_UNMATCHED: usize = 16_384;

/// A significant event in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyEvent {
    /// This machine became master.
    Master(Part),
    /// This many acknowledged writes were lost, in a failover or in conflicts.
    Lost(u64),
    /// An outage began.
    Down,
    /// An outage ended.
    Back,
    /// A request finished with this outcome.
    Request(Outcome),
}

/// The first divergence between two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The time of the earlier event.
    pub at: SimTime,
    /// The affected shard, or 0 if there is only one.
    pub shard: u8,
    /// The event on each side, or `None` if that side had no corresponding event.
    pub of: [Option<KeyEvent>; 2],
}

/// A search for the first divergence between two runs. See the [module](super).
#[derive(Clone, Debug)]
pub struct DivergenceSearch {
    sides: [Side; 2],
    now: SimTime,
    /// The tolerance within which two events count as simultaneous.
    tolerance_us: Micros,
    /// The time within which every request finishes.
    request_deadline_us: Micros,
    /// Whether the loads have been the same so far. Otherwise the same request is sent at different times.
    has_same_requests: bool,
    /// The first divergence in request outcomes.
    request: Option<Divergence>,
    /// The first divergence in lost writes, if a side has no failovers that would report them.
    loss: Option<Divergence>,
    first: Option<Divergence>,
}

#[derive(Clone, Debug)]
struct Side {
    run: Run,
    sinks: (MetricsRecorder, Outcomes),
    actions: Vec<(SimTime, Action)>,
    done: usize,
}

/// The outcomes of requests that haven't finished on the other side yet.
#[derive(Clone, Debug)]
struct Outcomes {
    /// Whether reads count. They do in stateless systems, where all requests are alike, and in services, whose tiers can fail any request.
    reads: bool,
    ended: LiteMap<RequestId, (SimTime, Outcome)>,
}

impl Sink<Ha> for Outcomes {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { note: Note::Finished { id, kind, outcome, .. }, .. } = event else { return };
        if !id.is_probe && (*kind == OpKind::Write || self.reads && *kind == OpKind::Read) {
            if self.ended.len() == MAX_UNMATCHED {
                ha_lab_systems::ha::limits::drop_first(&mut self.ended);
            }
            self.ended.insert(*id, (at, *outcome));
        }
    }
}

impl Side {
    fn new(Session { scenario, seed, actions, .. }: Session) -> Self {
        let mut run = Run::new(&scenario, seed);
        let outcomes =
            Outcomes { reads: !run.shape().stores_data || scenario.service.is_some(), ended: LiteMap::new() };
        let mut sinks = (MetricsRecorder::new(run.world().config()), outcomes);
        run.start(&mut (&mut sinks as &mut dyn Sink<Ha>));
        Self { run, sinks, actions, done: 0 }
    }

    fn run_until(&mut self, until: SimTime) {
        let sinks = &mut (&mut self.sinks as &mut dyn Sink<Ha>);
        while let Some((at, action)) = self.actions.get(self.done).filter(|(at, _)| *at <= until) {
            self.run.run_until(*at, sinks);
            // Skip actions that don't apply to this run, as the player does.
            let _ = self.run.act(action, sinks);
            self.done += 1;
        }
        self.run.run_until(until, sinks);
    }

    fn metrics_recorder(&self) -> &MetricsRecorder {
        &self.sinks.0
    }

    /// Returns each failover of a shard: its time, the new master and the number of lost writes.
    fn promotions(&self, shard: u8) -> Vec<(SimTime, (Part, u64))> {
        let failovers = self.metrics_recorder().failovers().iter().filter(|failover| failover.shard == shard);
        failovers
            .map(|failover| (failover.at, (self.run.layout().part(failover.to), failover.lost + failover.at_risk)))
            .collect()
    }

    /// Returns the starts and ends of the incidents. Only the probes measure one shard of several.
    fn outages(&self, shard: u8) -> Vec<(SimTime, KeyEvent)> {
        let recorder = self.metrics_recorder();
        let periods: Vec<_> = if recorder.shards() > 1 {
            recorder.outages().iter().filter(|it| it.shard == shard).map(|it| (it.started, it.ended)).collect()
        } else {
            recorder.service_incidents(self.run.now()).iter().map(|it| (it.started, it.ended)).collect()
        };
        let events = periods.into_iter().flat_map(|(from, to)| [(Some(from), KeyEvent::Down), (to, KeyEvent::Back)]);
        events.filter_map(|(at, event)| Some((at?, event))).collect()
    }

    /// Returns what decides when the users send their requests.
    fn load(&self) -> (Option<Micros>, Option<u32>) {
        let (world, first) = (self.run.world(), self.run.layout().clients.first());
        let client = first.and_then(|id| world.machine(*id).process()?.client());
        (world.config().clients.mean_gap_us, client.map(Client::load_permille))
    }
}

impl DivergenceSearch {
    /// Starts comparing two sessions from time zero, using their scenarios, seeds and actions.
    pub fn new(sessions: [Session; 2]) -> Self {
        let scenario = &sessions[0].scenario;
        let (tolerance, deadline_us) = (tolerance_us(scenario), request_deadline_us(scenario));
        let sides = sessions.map(Side::new);
        Self {
            sides,
            now: SimTime::ZERO,
            tolerance_us: tolerance,
            request_deadline_us: deadline_us,
            has_same_requests: true,
            request: None,
            loss: None,
            first: None,
        }
    }

    /// Returns the time up to which the runs have been compared.
    pub fn now(&self) -> SimTime {
        self.now
    }

    /// Returns the first divergence found so far.
    pub fn first(&self) -> Option<Divergence> {
        self.first
    }

    /// Whether the first divergence is final.
    pub fn is_settled(&self) -> bool {
        self.first.is_some_and(|first| self.now > first.at.after(self.request_deadline_us))
    }

    /// Continues up to `until`, or until `should_stop` returns true. `should_stop` is called after each simulated second.
    pub fn look(&mut self, until: SimTime, mut should_stop: impl FnMut() -> bool) {
        while self.now < until && !self.is_settled() {
            self.now = until.min(self.now.after(STEP_US));
            for side in &mut self.sides {
                side.run_until(self.now);
            }
            self.compare();
            if should_stop() {
                return;
            }
        }
    }

    fn compare(&mut self) {
        self.has_same_requests &= self.sides[0].load() == self.sides[1].load();
        if self.has_same_requests {
            self.match_requests();
        }
        self.loss = self.loss.or_else(|| self.loss_divergence());
        let shards = self.sides.each_ref().map(|side| side.metrics_recorder().shards());
        let divergences = (0..shards[0].min(shards[1]))
            .flat_map(|shard| [self.master_divergence(shard), self.outage_divergence(shard)]);
        self.first = divergences.flatten().chain(self.request).chain(self.loss).min_by_key(|difference| difference.at);
    }

    /// Removes requests that have finished on both sides, and records the earliest whose outcomes differ.
    fn match_requests(&mut self) {
        let [a, b] = &mut self.sides;
        let (a, b) = (&mut a.sinks.1.ended, &mut b.sinks.1.ended);
        a.retain(|id, (at, outcome)| {
            let Some((other_at, other)) = b.remove(id) else { return true };
            let at = other_at.min(*at);
            if other != *outcome && self.request.is_none_or(|first| at < first.at) {
                let outcomes = [*outcome, other].map(|outcome| Some(KeyEvent::Request(outcome)));
                self.request = Some(Divergence { at, shard: 0, of: outcomes });
            }
            false
        });
    }

    fn master_divergence(&self, shard: u8) -> Option<Divergence> {
        let [a, b] = self.sides.each_ref().map(|side| side.promotions(shard));
        let (at, events) = self.first_difference(&a, &b)?;
        let events = match events {
            [Some((first, lost)), Some((second, other_lost))] if first == second => {
                [lost, other_lost].map(|lost| Some(KeyEvent::Lost(lost)))
            }
            events => events.map(|promotion| promotion.map(|(part, _)| KeyEvent::Master(part))),
        };
        Some(Divergence { at, shard, of: events })
    }

    fn loss_divergence(&self) -> Option<Divergence> {
        let recorders = self.sides.each_ref().map(Side::metrics_recorder);
        let (lost, losses) = (recorders.map(MetricsRecorder::lost), recorders.map(MetricsRecorder::last_loss));
        let last = losses.into_iter().flatten().max_by_key(|loss| loss.until)?;
        let has_conflicts = self.sides.iter().any(|side| side.run.shape().has_conflicts());
        // The other side may be about to lose the same writes.
        (has_conflicts && lost[0] != lost[1] && self.now > last.until.after(self.tolerance_us)).then(|| Divergence {
            at: last.from,
            shard: 0,
            of: lost.map(|writes| Some(KeyEvent::Lost(writes))),
        })
    }

    fn outage_divergence(&self, shard: u8) -> Option<Divergence> {
        let [a, b] = self.sides.each_ref().map(|side| side.outages(shard));
        self.first_difference(&a, &b).map(|(at, events)| Divergence { at, shard, of: events })
    }

    /// Returns the first event on which the two sides differ.
    fn first_difference<T: Copy + PartialEq>(
        &self,
        a: &[(SimTime, T)],
        b: &[(SimTime, T)],
    ) -> Option<(SimTime, [Option<T>; 2])> {
        let after = |at: SimTime| at.after(self.tolerance_us);
        for index in 0..a.len().max(b.len()) {
            let (first, second) = (a.get(index).copied(), b.get(index).copied());
            let at = first.into_iter().chain(second).map(|(at, _)| at).min()?;
            // The other side may be about to do the same.
            if self.now <= after(at) {
                return None;
            }
            let events = [first, second]
                .map(|event| event.filter(|(event_at, _)| *event_at <= after(at)).map(|(_, event)| event));
            if events[0] != events[1] {
                return Some((at, events));
            }
        }
        None
    }
}

/// Returns the tolerance: the probe's resolution plus the latency of two slow messages.
fn tolerance_us(scenario: &Scenario) -> Micros {
    2 * (scenario.clients.probe_us.unwrap_or_default() + scenario.network.between_nodes.hi_us) + 10_000
}

/// Returns twice the longest a client waits across all attempts, which leaves time for an outage to be confirmed.
fn request_deadline_us(scenario: &Scenario) -> Micros {
    let clients = &scenario.clients;
    let attempts = u32::from(clients.attempts);
    let pauses = clients.backoff_us.saturating_mul((1 << attempts.min(16)) - 1);
    clients.timeout_us.saturating_mul(attempts.into()).saturating_add(pauses).saturating_mul(2)
}
