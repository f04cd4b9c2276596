//! Availability under a high load, by its definition in `docs/metrics.md`, from a plain list of every request in the trace.
//!
//! It shares no code with the metrics recorder. It keeps everything, and computes its results afterwards, so it never has
//! to guess.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use ha_lab_engine::scenario::{Run, Scenario};
use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Sink, Status};
use ha_lab_systems::ha::message::{Command, OpKind};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Ha, own_value};

pub const SECOND: Micros = 1_000_000;
const SLICE_US: Micros = 100_000;
/// The users' requests per second from which probes no longer count.
const RATE_WITHOUT_PROBES: u64 = 40;
/// How much the wait for the first answer may add to an outage once probes no longer count.
const DENSE_SHIFT_US: Micros = SLICE_US;

/// A probe or a user's request.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    pub sent_us: Micros,
    pub is_probe: bool,
    /// Whether the load was so low that probes counted.
    pub is_light_load: bool,
    pub is_read: bool,
    /// When the client finished it, after all attempts, and whether it succeeded.
    pub end: Option<(Micros, bool)>,
    /// When its client machine stopped, if it was in flight then.
    abandoned_us: Option<Micros>,
}

/// What is known about a request at some time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Good,
    Bad,
    Pending,
    /// Its client stopped before it had an outcome.
    LeftOut,
}

/// The number of requests with each fate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    pub good: u64,
    pub bad: u64,
    pub pending: u64,
}

impl Counts {
    /// Returns the share of good requests among those with an outcome.
    pub fn share(self) -> Option<f64> {
        (self.good + self.bad > 0).then(|| self.good as f64 / (self.good + self.bad) as f64)
    }

    pub fn sent(self) -> u64 {
        self.good + self.bad + self.pending
    }
}

/// The time that counts against availability.
#[derive(Clone, Copy, Debug)]
pub struct Downtime {
    pub us: f64,
    /// How far an exact result may differ, because it places the edges of a complete outage more precisely.
    pub slack_us: f64,
    /// How much it can fall and rise if the degraded ones among the seconds with a high load count as one slice each.
    pub pooling_us: (f64, f64),
}

impl Downtime {
    /// Returns the results that the definition allows, with a millisecond for rounding.
    pub fn range(self) -> RangeInclusive<f64> {
        let slack_us = self.slack_us + 1_000.0;
        self.us + self.pooling_us.0 - slack_us..=self.us + self.pooling_us.1 + slack_us
    }
}

/// The requests and faults of a run.
pub struct Log {
    pub timeout_us: Micros,
    /// In the order of sending.
    pub requests: Vec<Request>,
    /// The times of all faults and repairs.
    pub faults_us: Vec<Micros>,
    /// Whether a client machine has stopped, and with it a part of the load.
    pub has_stopped_client: bool,
    /// Each client machine with its load, and whether it is up.
    clients: BTreeMap<MachineId, (u64, bool)>,
    mean_gap_us: Option<Micros>,
    /// The indexes of the requests in flight.
    in_flight: BTreeMap<(MachineId, bool, u32), usize>,
}

impl Sink<Ha> for Log {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        match *event {
            // Operations on `x` are not part of the load.
            Event::Note { note: Note::Issued { key: own_value::KEY, .. }, .. } => {}
            Event::Note { machine, note: Note::Issued { id, kind, .. }, .. } => {
                self.in_flight.insert((machine, id.is_probe, id.ordinal), self.requests.len());
                let (is_probe, is_read) = (id.is_probe, kind == OpKind::Read);
                let is_light_load = self.rate() < RATE_WITHOUT_PROBES;
                self.requests.push(Request {
                    sent_us: at.us(),
                    is_probe,
                    is_light_load,
                    is_read,
                    end: None,
                    abandoned_us: None,
                });
            }
            Event::Note { machine, note: Note::Finished { id, outcome, .. }, .. } => {
                if let Some(index) = self.in_flight.remove(&(machine, id.is_probe, id.ordinal)) {
                    self.requests[index].end = Some((at.us(), outcome == Outcome::Done));
                }
            }
            Event::Machine { machine, status, .. } => {
                let Some((load_permille, is_up)) = self.clients.get_mut(&machine) else { return };
                *is_up = status == Status::Up;
                if *is_up {
                    return;
                }
                if !status.has_process() {
                    *load_permille = 1000;
                }
                self.has_stopped_client = true;
                for (_, index) in self.in_flight.iter().filter(|((client, ..), _)| *client == machine) {
                    self.requests[*index].abandoned_us.get_or_insert(at.us());
                }
            }
            Event::Fault { fault, .. } => {
                self.faults_us.push(at.us());
                if let Fault::Command(machine, Command::Load(permille)) = fault {
                    self.clients.entry(machine).and_modify(|(load_permille, _)| *load_permille = permille.into());
                }
            }
            _ => {}
        }
    }
}

impl Log {
    pub fn new(scenario: &Scenario) -> Self {
        Self {
            timeout_us: scenario.clients.timeout_us,
            requests: Vec::new(),
            faults_us: Vec::new(),
            has_stopped_client: false,
            clients: scenario.layout().clients.into_iter().map(|machine| (machine, (1000, true))).collect(),
            mean_gap_us: scenario.clients.mean_gap_us,
            in_flight: BTreeMap::new(),
        }
    }

    /// Runs a scenario until every request that was sent before its end has an outcome.
    pub fn of(scenario: &Scenario) -> Self {
        let (mut run, mut log) = (Run::new(scenario, scenario.seed), Self::new(scenario));
        let until = SimTime::from_us(scenario.until_us + log.timeout_us + 1);
        let mut sink: &mut dyn Sink<Ha> = &mut log;
        run.start(&mut sink);
        run.run_until(until, &mut sink);
        log
    }

    /// Returns the requests per second that all users together are set to send now.
    pub fn rate(&self) -> u64 {
        let permille: u64 = self.clients.values().filter(|(_, is_up)| *is_up).map(|(permille, _)| permille).sum();
        self.mean_gap_us.map_or(0, |gap_us| permille * 1000 / gap_us)
    }

    /// Returns what is known about a request at `now_us`.
    pub fn fate(&self, request: &Request, now_us: Micros) -> Fate {
        let deadline_us = request.sent_us + self.timeout_us;
        let has_happened = |at_us: Micros| at_us <= deadline_us.min(now_us);
        match request.end {
            _ if request.abandoned_us.is_some_and(has_happened) => Fate::LeftOut,
            Some((at_us, true)) if has_happened(at_us) => Fate::Good,
            Some((at_us, false)) if has_happened(at_us) => Fate::Bad,
            _ if now_us > deadline_us => Fate::Bad,
            _ => Fate::Pending,
        }
    }

    /// Whether a request was bad in the end.
    pub fn is_bad(&self, request: &Request) -> bool {
        self.fate(request, Micros::MAX) == Fate::Bad
    }

    /// Returns the requests that were sent in a period.
    pub fn sent_in(&self, period: Range<Micros>) -> &[Request] {
        let index = |us| self.requests.partition_point(|request| request.sent_us < us);
        &self.requests[index(period.start)..index(period.end.max(period.start))]
    }

    /// Counts some of the requests that were sent in a period, as they are known at `now_us`.
    pub fn count_at(&self, period: Range<Micros>, now_us: Micros, is_counted: fn(&Request) -> bool) -> Counts {
        let mut counts = Counts::default();
        for request in self.sent_in(period).iter().filter(|request| is_counted(request)) {
            match self.fate(request, now_us) {
                Fate::Good => counts.good += 1,
                Fate::Bad => counts.bad += 1,
                Fate::Pending => counts.pending += 1,
                Fate::LeftOut => {}
            }
        }
        counts
    }

    /// Counts what makes up a period's share, by the final outcomes.
    pub fn count(&self, period: Range<Micros>) -> Counts {
        self.count_at(period, Micros::MAX, |request| !request.is_probe)
    }

    /// Counts the requests of a period, and the probes that were sent under a light load.
    pub fn count_with_probes(&self, period: Range<Micros>) -> Counts {
        self.count_at(period, Micros::MAX, |request| request.is_light_load || !request.is_probe)
    }

    /// Returns the most downtime that the users' requests leave room for. Around each failed request or probe, that is the
    /// time from the sending of the last good request to the answer to the next one.
    pub fn longest_downtime_us(&self, until_us: Micros) -> Micros {
        let (mut total_us, mut from_us, mut has_failed) = (0, 0, false);
        for request in self.sent_in(0..until_us) {
            match request.end {
                _ if self.is_bad(request) => has_failed = true,
                Some((answered_us, true)) if !request.is_probe => {
                    if std::mem::take(&mut has_failed) {
                        total_us += answered_us.saturating_sub(from_us);
                        from_us = from_us.max(answered_us);
                    }
                    from_us = from_us.max(request.sent_us);
                }
                _ => {}
            }
        }
        total_us + if has_failed { until_us.saturating_sub(from_us) } else { 0 }
    }

    /// Whether no good answer arrived in a period.
    pub fn is_silent(&self, period: Range<Micros>) -> bool {
        let candidates = self.sent_in(period.start.saturating_sub(self.timeout_us)..period.end);
        !candidates.iter().any(|request| matches!(request.end, Some((at_us, true)) if period.contains(&at_us)))
    }

    /// Returns how much longer an outage may count, because it lasts until its first good requests are answered.
    fn held_us(&self, period: Range<Micros>) -> Micros {
        let waited_us = |request: &Request| Some((request.end?.0 - request.sent_us).min(DENSE_SHIFT_US));
        self.sent_in(period).iter().filter(|request| !self.is_bad(request)).filter_map(waited_us).max().unwrap_or(0)
    }

    /// Returns the downtime from the start of the run: the sum of each slice's length times its bad share.
    pub fn downtime(&self, until_us: Micros) -> Downtime {
        let mut downtime = Downtime { us: 0.0, slack_us: 0.0, pooling_us: (0.0, 0.0) };
        let mut before_second_us = 0.0;
        let (mut share, mut share_from_us, mut explained_faults) = (1.0, 0, 0);
        // An edge just after the end may be placed just before it.
        for from_us in (0..).step_by(SLICE_US as usize) {
            let next = self.count(from_us..from_us + SLICE_US).share();
            if let Some(next) = next {
                if (next == 0.0) != (share == 0.0) {
                    downtime.slack_us += (from_us - share_from_us).max(SLICE_US) as f64;
                }
                if share == 0.0 && next > 0.0 {
                    downtime.slack_us += self.held_us(from_us..from_us + SLICE_US) as f64;
                }
                let faults = self.faults_us.partition_point(|at_us| *at_us < from_us + self.timeout_us);
                if next == 0.0 && share > 0.0 && faults > explained_faults {
                    downtime.slack_us += DENSE_SHIFT_US as f64;
                    explained_faults = faults;
                }
                (share, share_from_us) = (next, from_us);
            }
            downtime.us += (1.0 - share) * until_us.saturating_sub(from_us).min(SLICE_US) as f64;
            let end_us = from_us + SLICE_US;
            if end_us.is_multiple_of(SECOND) && end_us <= until_us {
                let second = end_us - SECOND..end_us;
                let is_dense = self.sent_in(second.clone()).iter().all(|request| !request.is_light_load);
                if let Some(pooled) = self.count(second).share().filter(|_| is_dense) {
                    let change_us = (1.0 - pooled) * SECOND as f64 - (downtime.us - before_second_us);
                    downtime.pooling_us.0 += change_us.min(0.0);
                    downtime.pooling_us.1 += change_us.max(0.0);
                }
                before_second_us = downtime.us;
            }
            if from_us >= until_us && (next.is_some() || self.sent_in(from_us..Micros::MAX).is_empty()) {
                break;
            }
        }
        downtime
    }
}
