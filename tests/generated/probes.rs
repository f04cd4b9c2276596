//! Checks that probes only measure, against a plain count of the users' requests in runs without probes.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::{Action, Run, Scenario};
use ha_lab_sim::{Domain, Event, Micros, Rng, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::RequestId;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::measure::MetricsRecorder;

use crate::description::Description;
use crate::generator::generate;
use crate::search::{Check, Findings, assert_exemptions_are_needed, check_seeds, search};

const TOLERANCE: f64 = 0.03;
/// The requests after which the first comparison is made. One run with a race can still decide it, so a comparison that
/// fails gets more seeds.
const MIN_REQUESTS: u64 = 2_000;
const MAX_SEEDS: u64 = 100;

/// The scenarios of `./dev prove generated` that miss the tolerance, by seed, each with a bound on its difference.
/// `docs/metrics.md` states these limits.
const KNOWN_DIFFERENCES: [(u64, f64); 11] = [
    // Probes change what the users get. They share the users' connections, routes, log and disks.
    (108, 0.17),
    (237, 0.58),
    (420, 0.17),
    (809, 0.07),
    (928, 0.05),
    (1_000_331, 0.05),
    // The users get the same, but the availability is too low.
    (59, 0.07),
    (168, 0.05),
    (283, 0.05),
    (359, 0.05),
    (904, 0.07),
];

const SAME_SERVICE: &str = "probes don't change the share of requests that are served";
const NO_LIMIT: &str = "probes make no run reach a limit";
const SAME_SHARE: &str = "availability is the share of requests that are served without probes";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_probes_only_measure() {
    search(52, with_light_load, check, &[SAME_SERVICE, NO_LIMIT, SAME_SHARE]);
}

/// A new master without a standby, and write probes that time out while the users only read.
#[test]
fn generated_probes_leave_the_connections_of_readers_open() {
    check_seeds(&[443, 875, 56], with_light_load, check, &[SAME_SERVICE]);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn prove_only_generated_probes_need_their_exemptions() {
    let seeds = KNOWN_DIFFERENCES.map(|(seed, _)| seed);
    let strict: Check = |_, scenario, findings| check_within(TOLERANCE, scenario, findings);
    assert_exemptions_are_needed(&seeds, with_light_load, strict, &[SAME_SERVICE, SAME_SHARE]);
}

fn with_light_load(seed: u64) -> Description {
    let mut rng = Rng::keyed(seed, Domain::Schedule, u64::MAX, 1);
    let mut pick = |values: &[&'static str]| values[rng.below(values.len() as u64) as usize];
    let mut description = Description::default();
    description.set("until", "120s");
    description.set("load", pick(&["1/s", "2.5/s", "2.5/s", "5/s", "10/s", "20/s", "39/s"]));
    description.set("clients/read", pick(&["0%", "5%", "25%", "50%", "80%", "95%", "100%"]));
    description.set("clients/canary", pick(&["50ms", "50ms", "200ms", "1s", "off"]));
    for (path, value) in generate(seed).settings {
        // A lost probe delays the requests behind it on their connection, which `docs/metrics.md` states as a limit.
        if path != "network/loss" && !value.contains(": loss ") {
            description.set(&path, value);
        }
    }
    description
}

/// The users' requests that were sent before the end of a run, and those that succeeded within the timeout.
#[derive(Default)]
struct PlainCount {
    until_us: Micros,
    timeout_us: Micros,
    sent_at: BTreeMap<RequestId, SimTime>,
    sent: u64,
    served: u64,
    has_reached_limit: bool,
}

impl Sink<Ha> for PlainCount {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { note, .. } = *event else { return };
        match note {
            Note::Issued { id, .. } if !id.is_probe && at.us() < self.until_us => {
                self.sent_at.insert(id, at);
                self.sent += 1;
            }
            Note::Finished { id, outcome: Outcome::Done, .. } => {
                self.served +=
                    u64::from(self.sent_at.remove(&id).is_some_and(|sent| at.since(sent) <= self.timeout_us));
            }
            Note::LimitReached(_) => self.has_reached_limit = true,
            _ => {}
        }
    }
}

impl PlainCount {
    /// Counts one more run, and returns the availability that the lab reports for it.
    fn add_run(&mut self, scenario: &Scenario, seed: u64) -> f64 {
        (self.until_us, self.timeout_us) = (scenario.until_us, scenario.clients.timeout_us);
        self.sent_at.clear();
        let (mut run, end) = (Run::new(scenario, seed), SimTime::from_us(scenario.until_us));
        let mut sinks = (MetricsRecorder::new(run.world().config()), std::mem::take(self));
        run.start(&mut (&mut sinks as &mut dyn Sink<Ha>));
        run.run_until(end, &mut (&mut sinks as &mut dyn Sink<Ha>));
        *self = sinks.1;
        run.run_until(end.after(self.timeout_us), &mut (self as &mut dyn Sink<Ha>));
        sinks.0.run_availability(end).map_or(1.0, |share| share.good as f64 / share.all as f64)
    }

    fn share(&self) -> f64 {
        self.served as f64 / self.sent as f64
    }
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let known = KNOWN_DIFFERENCES.iter().find(|(seed, _)| *seed == scenario.seed);
    check_within(known.map_or(TOLERANCE, |(_, bound)| *bound), scenario, findings);
}

fn check_within(tolerance: f64, scenario: &Scenario, findings: &mut Findings) {
    let mut unprobed = scenario.clone();
    unprobed.clients.probe_us = None;
    // Availability is a mean over time, so it is a share of all requests only under a steady load.
    let is_steady = !scenario.faults.scheduled.iter().any(|event| matches!(event.action, Action::Load { .. }))
        && !crate::naive::Log::of(&unprobed).has_stopped_client;
    let (mut with, mut without, mut availability) = (PlainCount::default(), PlainCount::default(), 0.0);
    let agrees = |share: f64, plain: &PlainCount| (share - plain.share()).abs() <= tolerance;
    for runs in 1..=MAX_SEEDS {
        availability += (with.add_run(scenario, scenario.seed + runs) - availability) / runs as f64;
        without.add_run(&unprobed, scenario.seed + runs);
        if without.sent >= MIN_REQUESTS
            && agrees(with.share(), &without)
            && (!is_steady || agrees(availability, &without))
        {
            break;
        }
    }
    let details = || {
        format!(
            "availability {availability:.3}; served {:.3} with probes, {:.3} without",
            with.share(),
            without.share()
        )
    };
    findings.require(NO_LIMIT, !with.has_reached_limit || without.has_reached_limit, details);
    findings.require(SAME_SERVICE, agrees(with.share(), &without), details);
    if is_steady {
        findings.require(SAME_SHARE, agrees(availability, &without), details);
    }
}
