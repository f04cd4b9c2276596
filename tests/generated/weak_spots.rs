//! Compares a row of the weak spots with the naive results of the run that it opens.

use ha_lab_engine::scenario::Scenario;
use ha_lab_study::faults::{Batch, FaultRun, Outcome, single_failures};

use crate::description::Description;
use crate::generator::generate_healthy;
use crate::naive::{Log, Request, SECOND};
use crate::search::{Check, Findings, assert_exemptions_are_needed, check_seeds, search};

const OUTCOME: &str = "a row's result is what its run ends with";
const DOWNTIME: &str = "a row's downtime is that of its run";
const FAILED: &str = "a row's failed requests are those of its run";
const RECOVERY: &str = "a row's recovery time is when its run stops failing";

/// The scenarios of `./dev prove generated` whose downtime is too long, by seed, each with a bound on the excess. Their
/// outage counts until the last client group happens to send a read, which `docs/metrics.md` states as a limit.
const KNOWN_EXCESS_US: [(u64, f64); 1] = [(81, 60_000.0)];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_weak_spots_agree_with_their_runs() {
    search(26, generate_healthy, check, &[OUTCOME, DOWNTIME, FAILED, RECOVERY]);
}

/// In these seeds, an outage ends with a slow answer, lies between two requests, fails all probes but not all requests, or
/// fails only a few probes.
#[test]
fn generated_weak_spots_under_a_light_load_agree_with_their_runs() {
    check_seeds(&[81, 376, 280, 236, 253, 463], generate_healthy, check, &[OUTCOME, DOWNTIME, RECOVERY]);
}

/// In these seeds, requests fail again shortly after a quiet period.
#[test]
fn generated_weak_spots_are_watched_until_their_failures_end() {
    check_seeds(&[1_000_038, 1_000_152], generate_healthy, check, &[OUTCOME]);
}

#[test]
fn generated_weak_spots_need_their_exemptions() {
    let strict: Check = |_, scenario, findings| check_within(0.0, scenario, findings);
    assert_exemptions_are_needed(&KNOWN_EXCESS_US.map(|(seed, _)| seed), generate_healthy, strict, &[DOWNTIME]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let known = KNOWN_EXCESS_US.iter().find(|(seed, _)| *seed == scenario.seed);
    check_within(known.map_or(0.0, |(_, us)| *us), scenario, findings);
}

fn check_within(excess_us: f64, scenario: &Scenario, findings: &mut Findings) {
    // One row of each scenario is enough, and half of them are about the first master.
    let failures = single_failures(scenario);
    let index = if scenario.seed % 4 < 2 { scenario.seed % 2 } else { scenario.seed / 4 };
    let fault = failures[index as usize % failures.len()].clone();
    for row in Batch::new(scenario, scenario.seed, vec![fault]).finish() {
        check_row(&row, &row.scenario(scenario), excess_us, findings);
    }
}

fn check_row(row: &FaultRun, replay: &Scenario, excess_us: f64, findings: &mut Findings) {
    let (log, end_us) = (Log::of(replay), replay.until_us);
    let mut healthy = replay.clone();
    healthy.faults.scheduled.clear();
    let usual = Log::of(&healthy).count(0..end_us);
    let last_seconds = end_us.saturating_sub(log.timeout_us + 5 * SECOND).max(row.at_us)..end_us - log.timeout_us;
    let last = log.count(last_seconds.clone());
    let (Some(share), Some(usual_share)) = (last.share(), usual.share()) else { return };
    let writes = log
        .count_at(last_seconds, u64::MAX, |request| (request.is_light_load || !request.is_probe) && !request.is_read);
    let agrees = match row.outcome {
        // "No impact" and "Recovers" would tell the reader that the service works.
        Outcome::Unaffected | Outcome::Recovers => share > 0.05 && share >= usual_share - (1.0 - usual_share) - 0.03,
        Outcome::Down => share <= 0.1,
        Outcome::WritesFail => writes.good == 0 && share > 0.0,
        Outcome::Degraded => share > 0.0 && log.count(end_us.saturating_sub(30 * SECOND)..end_us).bad > 0,
        Outcome::Inconclusive => usual.bad > 0,
    };
    findings.require(OUTCOME, agrees, || format!("{row:?} ends with {last:?}, and has {usual:?} without the fault"));
    // Otherwise the row's numbers are differences from the baseline.
    if usual.bad > 0 {
        return;
    }
    // The last requests have no outcome yet, so the row has a guess for them.
    let settled = log.downtime(end_us - log.timeout_us).range();
    let is_clean = log.count(end_us.saturating_sub(log.timeout_us + 5 * SECOND)..end_us).bad == 0;
    let mut most_us = *settled.end() + if is_clean { 0.0 } else { log.timeout_us as f64 };
    // Under a light load, an outage can begin and end anywhere between two requests.
    if log.requests.iter().any(|request| request.is_light_load) {
        most_us = most_us.max(log.longest_downtime_us(end_us) as f64);
    }
    let range = *settled.start()..=most_us + excess_us;
    findings.require(DOWNTIME, range.contains(&(row.downtime_us as f64)), || format!("{row:?}, but {range:.0?}"));

    let has_failed = |request: &&Request| {
        !request.is_probe && request.end.is_some_and(|(at_us, is_done)| !is_done && at_us <= end_us)
    };
    let failed = log.requests.iter().filter(has_failed).count() as u64;
    findings.require(FAILED, row.failed_requests == failed, || format!("{row:?}, but {failed} failed"));

    if let Some(recovery_us) = row.recovery_us {
        let has_cost = row.downtime_us > 0 || log.count(0..end_us).bad > 0;
        findings.require(OUTCOME, has_cost, || format!("{row:?}, but there was nothing to recover from"));
        let recovered_us = row.at_us + recovery_us;
        let before = log.count_with_probes(recovered_us.saturating_sub(log.timeout_us + 2 * SECOND)..recovered_us);
        let after = log.count(recovered_us + SECOND / 5..end_us - log.timeout_us);
        findings.require(RECOVERY, before.bad > 0 && after.share().is_none_or(|share| share >= 0.99), || {
            format!("{row:?}, with {before:?} just before the recovery, and {after:?} after it")
        });
    }
}
