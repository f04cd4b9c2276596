//! Compares the predicted failover with simulated crashes of the master, where all premises of the prediction hold.

use ha_lab_engine::scenario::{Scenario, read};
use ha_lab_sim::Micros;
use ha_lab_study::failover::{CRASH_BETWEEN_US, Trial, victim};
use ha_lab_study::faults::healthy;
use ha_lab_study::predict::{Assumption, Prediction, Rates};

use crate::description::Description;
use crate::generator::generate_healthy;
use crate::naive::{Log, SECOND};
use crate::search::{Findings, check_seeds, search};

const SERVES: &str = "a system with a predicted availability of 99 % serves its load";
const FAILOVER: &str = "the predicted failover time is the simulated one";
const NO_FAILOVER: &str = "a system that is predicted to stay down does";

/// The numbers of crashes after which the mean is compared. A close mean ends the comparison early.
const CRASHES: [usize; 3] = [2, 8, 32];
/// The share of the mean that the derivation may leave out.
const SLACK: f64 = 0.15;
/// The half-width of the confidence interval, in standard errors. One comparison in thousands is outside it by chance.
const STANDARD_ERRORS: f64 = 4.0;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_failovers_are_as_predicted() {
    search(26, generate_healthy, check, &[SERVES, FAILOVER]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let scenario = healthy(scenario);
    let prediction = Prediction::of(&scenario, Rates { mttf_us: 720.0 * 3_600e6, mttr_us: 600e6 });
    if prediction.premises.iter().any(|premise| premise.broken.is_some()) {
        return;
    }
    let usual = Log::of(&scenario).count(2 * SECOND..scenario.until_us);
    if prediction.availability.up >= 0.99 {
        findings
            .require(SERVES, usual.share() >= Some(0.9), || format!("{:?}, but {usual:?}", prediction.availability));
    }
    if victim(&scenario).is_none() || usual.bad > 0 {
        return;
    }
    let Some(predicted_us) = prediction.failover_us().map(|us| us - prediction.unseen_us) else {
        let outage_us = crash(&scenario, scenario.seed, 40 * SECOND);
        return findings.require(NO_FAILOVER, outage_us.is_none(), || format!("it recovers after {outage_us:?} µs"));
    };
    let limit_us = 3 * predicted_us as Micros + 30 * SECOND;
    let mut outages_us = Vec::new();
    for crashes in CRASHES {
        for seed in (scenario.seed..).take(crashes).skip(outages_us.len()) {
            outages_us.push(crash(&scenario, seed, limit_us).unwrap_or(limit_us) as f64);
        }
        let mean_us = outages_us.iter().sum::<f64>() / crashes as f64;
        let variance = outages_us.iter().map(|us| (us - mean_us).powi(2)).sum::<f64>() / (crashes - 1) as f64;
        let (miss_us, chance_us) =
            ((mean_us - predicted_us).abs(), STANDARD_ERRORS * (variance / crashes as f64).sqrt());
        let is_close = miss_us <= SLACK * mean_us;
        let agrees = miss_us <= SLACK * mean_us + chance_us;
        if is_close || crashes == CRASHES[2] || !agrees && crashes == CRASHES[1] {
            return findings.require(FAILOVER, agrees, || {
                format!("{predicted_us:.0} µs, but {mean_us:.0} ± {chance_us:.0} µs in {crashes} crashes")
            });
        }
    }
}

/// Crashes the master, and returns the outage if it ends within the limit.
fn crash(scenario: &Scenario, seed: u64, limit_us: Micros) -> Option<Micros> {
    let mut trial = Trial::new(scenario, seed).expect("the system has a master");
    (0..(CRASH_BETWEEN_US.1 + limit_us) / SECOND).find_map(|_| trial.go_on())?.outage_us
}

#[test]
fn a_generated_outage_that_nginx_prolongs_breaks_a_premise() {
    let scenario = |max_fails: u32| {
        let database =
            "database: {decision: {manager: {claim: {ttl: 4s}}}}\nrouter: {proxy: {shutdown_sessions: true}}";
        read(&format!("{database}\nload_balancers: {{product: nginx, proxy_read_timeout: 1s, max_fails: {max_fails}}}"))
            .unwrap()
    };
    let is_broken = |scenario: &Scenario| {
        let premises = Prediction::of(scenario, Rates::NEVER).premises;
        premises
            .iter()
            .any(|premise| premise.assumption == Assumption::NoLingeringRejection && premise.broken.is_some())
    };
    let (ejecting, not_ejecting) = (scenario(1), scenario(0));
    assert!(crash(&ejecting, 4, 40 * SECOND) > Some(10 * SECOND), "the outage lasts for fail_timeout");
    assert!(crash(&not_ejecting, 4, 40 * SECOND).is_some_and(|us| us < 8 * SECOND));
    assert!(is_broken(&ejecting) && !is_broken(&not_ejecting));
}

/// The premises hold for few of the services on Kubernetes, so a small sample may have none.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_databases_behind_kubernetes_fail_over_as_predicted() {
    check_seeds(&[1_000_020, 1_000_030], generate_healthy, check, &[FAILOVER, NO_FAILOVER]);
}

/// The seeds have a timeout below the latency, a rate limit behind a virtual IP, a fencing delay, a retry storm, and
/// MongoDB with users who only read.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_systems_with_rare_features_are_as_predicted() {
    check_seeds(&[469, 509, 44, 456, 274, 378], generate_healthy, check, &[FAILOVER]);
}
