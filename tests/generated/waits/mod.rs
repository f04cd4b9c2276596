//! Treats each chain of waits as a prediction, and checks it by running a copy forward. The checks know no protocol.

mod cases;
pub mod rules;
mod trial;
mod wrong;

use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Domain, Micros, Origin, Rng, SimTime};
use ha_lab_systems::ha::Part;
use ha_lab_test_support::sampling::{is_one_seed, sample_or};

use self::rules::{COUNTDOWN, EXISTS, LOAD, MATTERS, Moment, NAMED, OTHERS, REAL, STUCK, TIMER_ENDS};
use self::trial::Trial;
use crate::description::{Description, EVENT};
use crate::generator::{FIRST_KUBERNETES_SEED, generate_database, generate_service, machines, seeds_of_every_system};
use crate::naive::SECOND;
use crate::search::{Findings, check_seeds};

/// The rules that have to apply to some database. In services, [`LOAD`] has to as well.
const RULES: &[&str] = &[EXISTS, REAL, TIMER_ENDS, COUNTDOWN, STUCK, NAMED, OTHERS, MATTERS];
/// Added to the seeds of services, so that a known failure's seed names one scenario. It keeps them in their ranges.
const SERVICE_OFFSET: u64 = 100_000;
/// How long after each fault the chains are checked, unless the next fault comes first.
const MOMENTS_US: [Micros; 4] = [700_000, 4 * SECOND, 13 * SECOND, 45 * SECOND];

const FAULTS: &[&str] = &[
    "kill NODE",
    "kill NODE",
    "kill SERVER",
    "kill SERVER",
    "process_crash SERVER",
    "stop SERVER",
    "freeze SERVER",
    "isolate SERVER",
    "cut SERVER MACHINE",
    "cut MACHINE -> SERVER",
    "partition NODE MACHINE | SERVER",
    "slow SERVER 20x",
    "slow_disk SERVER 1000x",
    "disk_full SERVER",
    "wipe_disk NODE",
    "gray NODE",
    "hang NODE",
    "loss MACHINE SERVER 30%",
    "delay MACHINE SERVER 400ms",
    "database_crash NODE",
    "manager_full",
    "load 4x",
    "restart SERVER",
];

/// The faults that only a service has, or that only hit its tiers.
const FAULTS_OF_SERVICES: &[&str] = &[
    "kill TIER",
    "kill TIER",
    "kill TIER",
    "process_crash TIER",
    "freeze TIER",
    "gray TIER",
    "hang TIER",
    "isolate TIER",
    "cut TIER TIER",
    "cut MACHINE -> TIER",
    "slow TIER 20x",
    "stop TIER",
    "kill nginx on TIER",
    "drain TIER",
    "load 10x",
];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_chains_predict_what_writes_wait_for() {
    check_seeds(&database_seeds(sample_or(20, 52)), with_faults, check, RULES);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_chains_predict_what_requests_wait_for_in_a_service() {
    check_seeds(&service_seeds(sample_or(26, 39)), service_with_faults, check, &[RULES, &[LOAD]].concat());
}

/// Returns seeds for [`with_faults`].
pub fn database_seeds(count: u64) -> Vec<u64> {
    seeds_of_every_system(count).into_iter().filter(|seed| *seed < FIRST_KUBERNETES_SEED).collect()
}

/// Returns seeds for [`service_with_faults`].
pub fn service_seeds(count: u64) -> Vec<u64> {
    let offset = if is_one_seed() { 0 } else { SERVICE_OFFSET };
    seeds_of_every_system(count).into_iter().map(|seed| seed + offset).collect()
}

/// Returns a seed's data system with faults. The first one hits the first master.
pub fn with_faults(seed: u64) -> Description {
    add_faults(generate_database(seed), seed, FAULTS)
}

pub fn service_with_faults(seed: u64) -> Description {
    add_faults(generate_service(seed), seed, &[FAULTS, FAULTS_OF_SERVICES, FAULTS_OF_SERVICES].concat())
}

/// Adds two to five overlapping faults.
fn add_faults(mut description: Description, seed: u64, templates: &[&str]) -> Description {
    let machines = machines(&description.scenario().expect("a generated scenario is valid"));
    let mut rng = Rng::keyed(seed, Domain::Schedule, u64::MAX, 2);
    let (mut left, mut at_ms) = (rng.between(2, 5), 3_000);
    while left > 0 {
        let is_first = description.settings.iter().all(|(path, _)| path != EVENT);
        let template = templates[rng.below(templates.len() as u64) as usize];
        let fill = |word: &str| {
            let fits = |part: Part| match word {
                "NODE" | "SERVER" if is_first => part == Part::Data(0),
                "NODE" => matches!(part, Part::Data(_)),
                "SERVER" => !matches!(part, Part::Client(_) | Part::Operator),
                "TIER" => !matches!(part, Part::Client(_) | Part::Member(_) | Part::Sentinel(_) | Part::Operator),
                _ => word == "MACHINE",
            };
            let names: Vec<_> = machines.iter().filter(|(part, _)| fits(*part)).collect();
            names.get(rng.below(names.len().max(1) as u64) as usize).map_or(word.to_owned(), |(_, name)| name.clone())
        };
        let mut changed = description.clone();
        changed.set(EVENT, format!("{at_ms}ms: {}", template.split(' ').map(fill).collect::<Vec<_>>().join(" ")));
        if changed.scenario().is_ok() {
            (description, left, at_ms) = (changed, left - 1, at_ms + rng.between(300, 20_000));
        }
    }
    description
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    check_chains(scenario, &MOMENTS_US, Some, findings);
}

/// Checks the chains at some times after each fault. The rules see each chain only as `alter` returns it.
fn check_chains(
    scenario: &Scenario,
    moments_us: &[Micros],
    alter: fn(Chain) -> Option<Chain>,
    findings: &mut Findings,
) {
    let mut calm = scenario.clone();
    let faults = std::mem::take(&mut calm.faults.scheduled);
    let mut player = Player::new(calm);
    // Some generated timeouts and limits fail requests without a fault.
    if Trial::run(&player, &[], 5 * SECOND).fails() {
        return;
    }
    let mut applied = Vec::new();
    for (index, fault) in faults.iter().enumerate() {
        let at = SimTime::from_us(fault.at_us.expect("each fault has a time"));
        player.play(at, || false);
        let hit = player.run().would_hit(Origin::Hand, &fault.action);
        applied.extend(hit.filter(|_| player.act(fault.action.clone()).is_ok()));
        let next_us = faults.get(index + 1).and_then(|next| next.at_us).unwrap_or(Micros::MAX);
        for moment in moments_us.iter().map(|us| at.after(*us)).filter(|moment| moment.us() < next_us) {
            player.play(moment, || false);
            Moment { player: &player, applied: &applied, alter }.check(findings);
        }
    }
}
