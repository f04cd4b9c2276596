//! Compares the recorder's availability, status and chart with the naive calculation. `probes` checks the availability
//! under a light load.

use ha_lab_engine::scenario::{Action, Run, Scenario};
use ha_lab_sim::{Micros, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::measure::{Level, MetricsRecorder, ServiceStatus, Share, TrafficBucket};

use crate::description::Description;
use crate::generator::generate;
use crate::naive::{Counts, Log, SECOND};
use crate::search::{Check, Findings, assert_exemptions_are_needed, check_seeds, search};

/// The time between two looks at the status. It doesn't divide the usual intervals.
const STEP_US: usize = 370_000;
/// How long the share has to be steady, besides the client timeout, before the status is checked.
const STEADY_US: Micros = 2 * SECOND;

/// The longest window of the status, and the outcomes with which it stays shorter.
const LONGEST_WINDOW_US: Micros = 5 * SECOND;
const ENOUGH_OUTCOMES: u64 = 20;
/// The least delay after which the status may take a request for lost.
const OVERDUE_US: Micros = 250_000;

/// The scenarios of `./dev prove generated` in which slow requests are guessed to fail for longer after a failure than the
/// check allows, by seed, each with the lowest provisional share.
const KNOWN_GUESSES: [(u64, f64); 1] = [(1_000_106, 0.98)];

const AVAILABILITY: &str = "availability is the mean of the share";
const TWO_POINTS: &str = "availability is within two points of the share of good requests";
const CHART: &str = "the chart counts each request when it was sent";
const UP: &str = "the status is up while all requests are good";
const DOWN: &str = "the status is down while all requests are bad";
const NOT_UP: &str = "the status is not up while some requests are bad";
const DEGRADED: &str = "the status is degraded while some requests are bad";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_runs_match_a_naive_calculation() {
    search(104, generate, check, &[AVAILABILITY, TWO_POINTS, CHART, UP, DOWN, NOT_UP, DEGRADED]);
}

/// The seeds have a rate limit, a flapping circuit breaker, latencies near the timeout, a client group that dies, and rare
/// failures at a high load.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_runs_with_rare_features_match_a_naive_calculation() {
    check_seeds(&[509, 1_902, 243, 809, 876, 664], generate, check, &[TWO_POINTS, NOT_UP]);
}

#[test]
fn generated_runs_need_their_exemptions() {
    let strict: Check = |_, scenario, findings| check_within(None, scenario, findings);
    assert_exemptions_are_needed(&KNOWN_GUESSES.map(|(seed, _)| seed), generate, strict, &[UP]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let known = KNOWN_GUESSES.iter().find(|(seed, _)| *seed == scenario.seed);
    check_within(known.map(|(_, lowest)| *lowest), scenario, findings);
}

/// Checks a run, except for provisional statuses with a share of at least `lowest_guess`.
fn check_within(lowest_guess: Option<f64>, scenario: &Scenario, findings: &mut Findings) {
    let mut run = Run::new(scenario, scenario.seed);
    let mut sinks = (MetricsRecorder::new(run.world().config()), Log::new(scenario));
    run.start(&mut (&mut sinks as &mut dyn Sink<Ha>));
    let mut statuses = Vec::new();
    for now_us in (0..scenario.until_us).step_by(STEP_US).chain([scenario.until_us]) {
        run.run_until(SimTime::from_us(now_us), &mut (&mut sinks as &mut dyn Sink<Ha>));
        statuses.push((now_us, sinks.0.status(run.now())));
    }
    let (recorder, mut log) = sinks;
    let traffic = recorder.traffic(run.now());
    // Only the naive calculation learns how the last requests end.
    run.run_until(run.now().after(log.timeout_us + 1), &mut (&mut log as &mut dyn Sink<Ha>));

    let light_from_us =
        log.requests.iter().find(|request| request.is_light_load).map_or(Micros::MAX, |request| request.sent_us);
    let is_known = |status: &ServiceStatus| {
        status.is_provisional && lowest_guess.is_some_and(|lowest| status.share.fraction() >= lowest)
    };
    for (now_us, status) in statuses.into_iter().filter(|(_, status)| !status.as_ref().is_some_and(is_known)) {
        if now_us < light_from_us {
            check_status(&log, now_us, status, findings);
        } else {
            check_light_status(&log, now_us, status, findings);
        }
    }
    check_chart(&log, &traffic, scenario.until_us, findings);
    let settled = traffic.iter().filter(|bucket| bucket.until.us() + log.timeout_us < scenario.until_us);
    let availabilities: Vec<_> = settled.filter_map(|bucket| Some((bucket.until.us(), bucket.availability?))).collect();
    // A long pause in the requests is not measured, so the measured time is then no longer the time on the clock.
    let has_pause = log.requests.windows(2).any(|pair| pair[1].sent_us - pair[0].sent_us > log.timeout_us + SECOND);
    let is_whole =
        |(end_us, availability): &&(Micros, Share)| !has_pause || log.sent_in(availability.all..*end_us).is_empty();
    for (_, availability) in availabilities
        .iter()
        .filter(is_whole)
        .filter(|(end_us, _)| end_us + log.timeout_us < light_from_us)
        .rev()
        .step_by(10)
    {
        // A period's availability ends with its last request.
        let until_us = availability.all;
        let (naive, downtime_us) = (log.downtime(until_us), (availability.all - availability.good) as f64);
        findings.require(AVAILABILITY, naive.range().contains(&downtime_us), || {
            format!("at {until_us} µs the downtime is {downtime_us:.0} µs, but {naive:.0?} by the trace")
        });
    }
    if let Some((until_us, availability)) = availabilities.last() {
        check_share_of_requests(scenario, &log, *until_us, *availability, findings);
    }
}

/// Checks the status at a time, if the requests before it had a steady share.
fn check_status(log: &Log, now_us: Micros, status: Option<ServiceStatus>, findings: &mut Findings) {
    let Some(from_us) = now_us.checked_sub(log.timeout_us + STEADY_US) else { return };
    if log.count(from_us..from_us + STEADY_US).share().is_none() {
        return;
    }
    let (all, level) = (log.count(from_us..now_us + 1), status.map(|status| status.level));
    let details = || format!("at {now_us} µs it is {status:?}, after {all:?} since {from_us} µs");
    if all.bad == 0 {
        if has_clean_window(log, from_us, now_us) {
            // So that a crash shows within a second, the status may take the requests that a fault delays for failures.
            let is_after_fault = log.faults_us.iter().any(|at_us| {
                (from_us..=now_us).contains(at_us) || *at_us < from_us && log.is_silent(now_us - OVERDUE_US..now_us)
            });
            let is_guess = is_after_fault && status.is_some_and(|status| status.is_provisional);
            let is_unmeasured = status.is_none() && log.sent_in(now_us - SECOND..now_us).is_empty();
            findings.require(UP, level == Some(Level::Up) || is_guess || is_unmeasured, details);
        }
    } else if all.good == 0 {
        findings.require(DOWN, level == Some(Level::Down), details);
    } else if let Some((lowest, highest)) = partial_shares(log, from_us, now_us) {
        findings.require(NOT_UP, level > Some(Level::Up), details);
        if lowest >= 0.1 {
            let is_near = |status: ServiceStatus| (lowest - 0.1..=highest + 0.1).contains(&status.share.fraction());
            findings.require(DEGRADED, level == Some(Level::Degraded) && status.is_some_and(is_near), || {
                format!("{}; each second's share was {lowest:.2} to {highest:.2}", details())
            });
        }
    }
}

/// Checks the status under a light load, if all requests and probes have fared alike since the 30th request before it.
fn check_light_status(log: &Log, now_us: Micros, status: Option<ServiceStatus>, findings: &mut Findings) {
    let settled = log.sent_in(0..now_us.saturating_sub(log.timeout_us + STEADY_US));
    let Some(first) = settled.iter().filter(|request| !request.is_probe).nth_back(30) else { return };
    let Some(status) = status.filter(|status| !status.is_provisional) else { return };
    let all = log.count_at(first.sent_us..now_us + 1, Micros::MAX, |_| true);
    let details = || format!("at {now_us} µs it is {status:?}, after {all:?} since {} µs", first.sent_us);
    if all.bad == 0 {
        findings.require(UP, status.level == Level::Up, details);
    } else if all.good == 0 {
        findings.require(DOWN, status.level == Level::Down, details);
    }
}

/// Whether the window of the status has no bad request, given that there is none since `from_us`.
///
/// The window is longer if requests are few, or if probes show that some kind of request still fails.
fn has_clean_window(log: &Log, from_us: Micros, now_us: Micros) -> bool {
    let are_enough = log.count(from_us..from_us + STEADY_US).good >= ENOUGH_OUTCOMES;
    let last_us = log.sent_in(0..from_us + STEADY_US).last().map_or(0, |request| request.sent_us);
    are_enough && !log.sent_in(from_us..now_us).iter().any(|request| log.is_bad(request))
        || log.count(last_us.saturating_sub(LONGEST_WINDOW_US)..now_us).bad == 0
}

/// Returns the lowest and the highest share of any second in a period, if it stays between 10 % and 90 %.
///
/// For the lowest share, a request that is still in flight is bad, because nobody can tell yet.
fn partial_shares(log: &Log, from_us: Micros, now_us: Micros) -> Option<(f64, f64)> {
    let (mut lowest, mut highest) = (1.0_f64, 0.0_f64);
    for start_us in (from_us..=now_us - SECOND).step_by(100_000) {
        let (middle_us, end_us) = (start_us + SECOND / 2, start_us + SECOND);
        let second = log.count(start_us..end_us);
        // A short outage also gives some seconds a partial share.
        let has_pause = log.count(start_us..middle_us).bad == 0 || log.count(middle_us..end_us).bad == 0;
        let share = second
            .share()
            .filter(|share| (0.1..=0.9).contains(share) && second.sent() >= ENOUGH_OUTCOMES && !has_pause)?;
        let known = log.count_at(start_us..end_us, now_us, |request| !request.is_probe);
        (lowest, highest) = (lowest.min(known.good as f64 / known.sent() as f64), highest.max(share));
    }
    Some((lowest, highest))
}

fn check_chart(log: &Log, traffic: &[TrafficBucket], now_us: Micros, findings: &mut Findings) {
    // What is sent in the very last microsecond has no period of its own.
    for bucket in traffic.iter().filter(|bucket| bucket.until.us() < now_us) {
        let period = bucket.from.us()..bucket.until.us();
        let naive = log.count_at(period.clone(), now_us, |request| !request.is_probe);
        let requests = log.sent_in(period.clone()).iter().filter(|request| !request.is_probe).count() as u64;
        let of_users =
            (bucket.served_requests, bucket.failed_requests, bucket.requests) == (naive.good, naive.bad, requests);
        let shown = Counts { good: bucket.served, bad: bucket.failed, pending: bucket.pending };
        let has_probes = log.sent_in(period).iter().any(|request| request.is_probe && request.is_light_load);
        findings.require(CHART, of_users && (has_probes || (shown, bucket.sent) == (naive, naive.sent())), || {
            format!("{bucket:?}, but {naive:?} and {requests} requests")
        });
    }
}

/// Compares the availability with the share of the users' requests that were good, if the load is steady and 40/s or more.
fn check_share_of_requests(
    scenario: &Scenario,
    log: &Log,
    until_us: Micros,
    availability: Share,
    findings: &mut Findings,
) {
    let changes_load = scenario.faults.scheduled.iter().any(|event| matches!(event.action, Action::Load { .. }));
    if log.rate() < 40 || changes_load || log.has_stopped_client {
        return;
    }
    let all = log.count_at(0..until_us, Micros::MAX, |request| !request.is_probe);
    let Some(share) = all.share() else { return };
    // Requests arrive at random, so an outage catches more or fewer of them by chance. Among thousands of scenarios, three
    // standard errors are exceeded too often.
    let chance = 4.0 * (share * (1.0 - share) / all.sent() as f64).sqrt();
    findings.require(TWO_POINTS, (availability.fraction() - share).abs() <= chance.max(0.02), || {
        format!("at {until_us} µs it is {:.3}, but {share:.3} were good: {all:?}", availability.fraction())
    });
}
