//! Where two runs part: the first role, outage or fate of a write that differs.
//!
//! What happens to both, only a moment earlier or later, is the same. How long a moment is, the probe says: it cannot tell more.

use litemap::LiteMap;

use crate::ha::note::{Note, Outcome};
use crate::ha::{Ha, Part, message::OpKind, message::RequestId};
use crate::measure::Ledger;
use crate::player::Session;
use crate::scenario::{Action, Run, Scenario};
use crate::sim::{Event, Micros, SimTime, Sink};

/// Simulated time between two comparisons.
const STEP_US: Micros = 1_000_000;
/// Requests that are through on one side only, and wait for their twins.
const WAITING: usize = 16_384;

/// Something that people would tell of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Turn {
    /// This machine became master.
    Master(Part),
    /// Another node became master, and so many acknowledged writes were gone.
    Lost(u64),
    /// An outage began.
    Down,
    /// An outage was over.
    Back,
    /// A request ended so for its client.
    Request(Outcome),
}

/// The first difference: what happened on each side at that moment; none: nothing of the kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    /// When it happened first.
    pub at: SimTime,
    /// Of which shard; 0 where there is one.
    pub shard: u8,
    /// On either side.
    pub of: [Option<Turn>; 2],
}

/// Two runs, looked at together. See the [module](super).
#[derive(Clone, Debug)]
pub struct Parting {
    sides: [Side; 2],
    now: SimTime,
    /// What comes closer together than this is the same.
    moment_us: Micros,
    /// After that long everything that was asked is answered.
    patience_us: Micros,
    /// Among the requests alone.
    request: Option<Difference>,
    first: Option<Difference>,
}

#[derive(Clone, Debug)]
struct Side {
    run: Run,
    heard: (Ledger, Fates),
    actions: Vec<(SimTime, Action)>,
    done: usize,
}

/// How requests ended that the other side is not through with.
#[derive(Clone, Debug)]
struct Fates {
    /// Reads count only where nothing is stored: then all requests are alike.
    reads: bool,
    ended: LiteMap<RequestId, (SimTime, Outcome)>,
}

impl Sink<Ha> for Fates {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { note: Note::Finished { id, kind, outcome, .. }, .. } = event else { return };
        if !id.canary && (*kind == OpKind::Write || self.reads && *kind == OpKind::Read) {
            if self.ended.len() == WAITING {
                crate::ha::limits::drop_first(&mut self.ended);
            }
            self.ended.insert(*id, (at, *outcome));
        }
    }
}

impl Side {
    fn new(Session { scenario, seed, actions, .. }: Session) -> Self {
        let mut run = Run::new(&scenario, seed);
        let fates = Fates { reads: !run.shape().stores_data, ended: LiteMap::new() };
        let mut heard = (Ledger::new(run.world().config()), fates);
        run.start(&mut (&mut heard as &mut dyn Sink<Ha>));
        Self { run, heard, actions, done: 0 }
    }

    fn run_until(&mut self, until: SimTime) {
        let heard = &mut (&mut self.heard as &mut dyn Sink<Ha>);
        while let Some((at, action)) = self.actions.get(self.done).filter(|(at, _)| *at <= until) {
            self.run.run_until(*at, heard);
            // What cannot be done in this course of events is passed over, as the player does it.
            let _ = self.run.act(action, heard);
            self.done += 1;
        }
        self.run.run_until(until, heard);
    }

    fn ledger(&self) -> &Ledger {
        &self.heard.0
    }

    /// Who became master of a shard, when, and how many writes that lost.
    fn masters(&self, shard: u8) -> Vec<(SimTime, (Part, u64))> {
        let of = self.ledger().failovers().iter().filter(|failover| failover.shard == shard);
        of.map(|failover| (failover.at, (self.run.layout().part(failover.to), failover.lost))).collect()
    }

    /// The beginnings and ends of a shard's outages.
    fn outages(&self, shard: u8) -> Vec<(SimTime, Turn)> {
        let of = self.ledger().incidents().iter().filter(|incident| incident.shard == shard);
        let turns = of.flat_map(|one| [(Some(one.started), Turn::Down), (one.ended, Turn::Back)]);
        turns.filter_map(|(at, turn)| Some((at?, turn))).collect()
    }
}

impl Parting {
    /// Of two sessions; what counts is their scenarios, seeds and actions, from the start.
    pub fn new(sessions: [Session; 2]) -> Self {
        let scenario = &sessions[0].scenario;
        let (moment_us, patience_us) = (moment_us(scenario), patience_us(scenario));
        let sides = sessions.map(Side::new);
        Self { sides, now: SimTime::ZERO, moment_us, patience_us, request: None, first: None }
    }

    /// How far it has looked.
    pub fn now(&self) -> SimTime {
        self.now
    }

    /// The first difference among all that has been looked at.
    pub fn first(&self) -> Option<Difference> {
        self.first
    }

    /// Whether nothing that is still to come could be the first.
    pub fn is_settled(&self) -> bool {
        self.first.is_some_and(|first| self.now > first.at.after(self.patience_us))
    }

    /// Looks on, up to `until` or until it is `enough`, which is asked after each simulated second.
    pub fn look(&mut self, until: SimTime, mut enough: impl FnMut() -> bool) {
        while self.now < until && !self.is_settled() {
            self.now = until.min(self.now.after(STEP_US));
            for side in &mut self.sides {
                side.run_until(self.now);
            }
            self.compare();
            if enough() {
                return;
            }
        }
    }

    fn compare(&mut self) {
        self.match_requests();
        let shards = self.sides.each_ref().map(|side| side.ledger().shards());
        let all = (0..shards[0].min(shards[1])).flat_map(|shard| [self.masters_part(shard), self.outages_part(shard)]);
        self.first = all.flatten().chain(self.request).min_by_key(|difference| difference.at);
    }

    /// Requests with which both sides are through go; whose ends differ is remembered.
    fn match_requests(&mut self) {
        let [a, b] = &mut self.sides;
        let (a, b) = (&mut a.heard.1.ended, &mut b.heard.1.ended);
        a.retain(|id, (at, outcome)| {
            let Some((then, other)) = b.remove(id) else { return true };
            let at = then.min(*at);
            if other != *outcome && self.request.is_none_or(|first| at < first.at) {
                let of = [*outcome, other].map(|outcome| Some(Turn::Request(outcome)));
                self.request = Some(Difference { at, shard: 0, of });
            }
            false
        });
    }

    fn masters_part(&self, shard: u8) -> Option<Difference> {
        let [a, b] = self.sides.each_ref().map(|side| side.masters(shard));
        let (at, of) = self.first_of(&a, &b)?;
        let of = match of {
            [Some((one, lost)), Some((other, gone))] if one == other => [lost, gone].map(|lost| Some(Turn::Lost(lost))),
            of => of.map(|one| one.map(|(part, _)| Turn::Master(part))),
        };
        Some(Difference { at, shard, of })
    }

    fn outages_part(&self, shard: u8) -> Option<Difference> {
        let [a, b] = self.sides.each_ref().map(|side| side.outages(shard));
        self.first_of(&a, &b).map(|(at, of)| Difference { at, shard, of })
    }

    /// The first turn that both sides have not had in common.
    fn first_of<T: Copy + PartialEq>(
        &self,
        a: &[(SimTime, T)],
        b: &[(SimTime, T)],
    ) -> Option<(SimTime, [Option<T>; 2])> {
        let after = |at: SimTime| at.after(self.moment_us);
        for place in 0..a.len().max(b.len()) {
            let (one, other) = (a.get(place).copied(), b.get(place).copied());
            let at = one.into_iter().chain(other).map(|(at, _)| at).min()?;
            // The other side may be about to do the same.
            if self.now <= after(at) {
                return None;
            }
            let then = [one, other].map(|turn| turn.filter(|(when, _)| *when <= after(at)).map(|(_, what)| what));
            if then[0] != then[1] {
                return Some((at, then));
            }
        }
        None
    }
}

/// What a probe can tell apart, and two messages that may each take longer than usual.
fn moment_us(scenario: &Scenario) -> Micros {
    2 * (scenario.clients.canary_us.unwrap_or_default() + scenario.network.between_nodes.hi_us) + 10_000
}

/// The longest that a client waits, with all its attempts; and as long again until an outage is certain.
fn patience_us(scenario: &Scenario) -> Micros {
    let clients = &scenario.clients;
    let attempts = u32::from(clients.attempts);
    let pauses = clients.backoff_us.saturating_mul((1 << attempts.min(16)) - 1);
    clients.timeout_us.saturating_mul(attempts.into()).saturating_add(pauses).saturating_mul(2)
}
