//! Checks that the numbers of one run agree with each other.

use ha_lab_engine::explain::{Incident, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Objective, Scenario, read};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_study::{RunResult, Study};
use ha_lab_systems::measure::{Attainment, Attainments, Failover, Metrics, ServiceIncident};

use crate::description::Description;
use crate::generator::{generate, generate_many_faults};
use crate::search::{Findings, search};

const DOWNTIME: &str = "the availability, the downtime and the incidents agree";
const PHASES: &str = "the phases add up to the length of the incident";
const LOSSES: &str = "the failovers and the largest loss have only writes that are lost";
const VERDICTS: &str = "the verdicts follow from the numbers";
const STUDY: &str = "a study has the numbers of the run";
const RULES: [&str; 5] = [DOWNTIME, PHASES, LOSSES, VERDICTS, STUDY];

/// What the lab reports about one run.
#[derive(Clone)]
struct Numbers {
    objective: Objective,
    metrics: Metrics,
    incidents: Vec<ServiceIncident>,
    /// The last incident's length, and the sum of its phases.
    breakdown_us: Option<(Micros, Micros)>,
    failovers: Vec<Failover>,
    verdicts: Attainments,
    study: RunResult,
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_runs_have_numbers_that_agree() {
    for generator in [generate, generate_many_faults] {
        search(52, generator, check, &RULES);
    }
}

#[test]
fn a_generated_master_that_returns_with_lost_writes_puts_others_at_risk() {
    let yaml = "seed: 296\nuntil: 28s\ndatabase: {product: redis-sentinel, down-after-milliseconds: 1000}
router: {dns: {ttl: 6s}}\nevents: [5970ms: kill A for 700ms, 18500ms: switchover]";
    let numbers = Numbers::of(&read(yaml).expect("the scenario is valid"));
    assert!(numbers.metrics.writes.at_risk > 0 && numbers.has_one_loss(), "{:?}", numbers.metrics.writes);
}

#[test]
fn each_generated_rule_on_numbers_can_fail() {
    let scenario = read("scenario: async-loss\nuntil: 30s").expect("the scenario is valid");
    let numbers = Numbers::of(&scenario);
    let errors: [fn(&mut Numbers); RULES.len()] = [
        |numbers| numbers.metrics.downtime_us /= 2,
        |numbers| numbers.breakdown_us = numbers.breakdown_us.map(|(length_us, sum_us)| (length_us, sum_us + 1)),
        |numbers| numbers.failovers[0].lost += 1,
        |numbers| numbers.verdicts.data_loss = Attainment::Kept,
        |numbers| numbers.study.writes.at_risk += 1,
    ];
    let holds = |numbers: &Numbers, rule| {
        let mut findings = Findings::default();
        numbers.check(&mut findings);
        findings.holds(rule)
    };
    for (rule, error) in RULES.into_iter().zip(errors) {
        let mut wrong = numbers.clone();
        error(&mut wrong);
        assert_eq!([holds(&numbers, rule), holds(&wrong, rule)], [Some(true), Some(false)], "{rule}");
    }
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    Numbers::of(scenario).check(findings);
}

impl Numbers {
    fn of(scenario: &Scenario) -> Self {
        let mut player = Player::new(scenario.clone());
        player.seek(SimTime::from_us(scenario.until_us));
        // The player stops at an invariant violation.
        let (recorder, now, objective) = (player.metrics_recorder(), player.now(), &scenario.objective);
        let breakdown_us = Incident::at_playhead(&player, None).map(|incident| {
            let periods = incident.periods(&player, &mut WaitSamples::default());
            (incident.record.length_us(), periods.iter().map(|period| period.us).sum())
        });
        Self {
            objective: objective.clone(),
            metrics: player.metrics(),
            incidents: recorder.measured_incidents(now),
            breakdown_us,
            failovers: recorder.failovers().to_vec(),
            verdicts: recorder.attainments(now, objective.availability_ppm, objective.rto_us, objective.rpo()),
            study: Study { seed: scenario.seed, runs: 1, until: now }.run(scenario, 1).remove(0),
        }
    }

    fn check(&self, findings: &mut Findings) {
        let Self { metrics, incidents, study, .. } = self;
        let details = || {
            let metrics = Metrics { per_node: Vec::new(), ..metrics.clone() };
            format!("{metrics:?}, {incidents:?}, {:?}, {:?}", self.failovers, self.verdicts)
        };
        findings.require(DOWNTIME, self.has_one_downtime(), details);
        if let Some((length_us, sum_us)) = self.breakdown_us {
            findings.require(PHASES, length_us == sum_us, || format!("{sum_us} µs of phases in {length_us} µs"));
        }
        findings.require(LOSSES, self.has_one_loss(), details);
        findings.require(VERDICTS, self.has_right_verdicts(), details);
        let lengths_us = study.outages.iter().map(|outage| outage.length_us).chain(study.open_us);
        let is_same = (study.availability, study.downtime_us, study.writes, study.attainments)
            == (metrics.availability.time, metrics.downtime_us, metrics.writes, self.verdicts);
        findings.require(STUDY, is_same && lengths_us.eq(incidents.iter().map(ServiceIncident::length_us)), details);
    }

    fn has_one_downtime(&self) -> bool {
        let Self { metrics, incidents, .. } = self;
        let Some(time) = metrics.availability.time else { return incidents.is_empty() && metrics.downtime_us == 0 };
        let ended: Vec<_> = incidents.iter().filter(|it| it.ended.is_some()).map(|it| it.unavailable_us).collect();
        metrics.downtime_us == time.all - time.good
            && incidents.iter().map(|incident| incident.unavailable_us).sum::<Micros>() <= metrics.downtime_us
            && metrics.incidents == incidents.len() as u64
            && metrics.mttf_us == time.good.checked_div(metrics.incidents)
            && metrics.mttr_us == ended.iter().sum::<Micros>().checked_div(ended.len() as u64)
            && metrics.achieved_recovery_us == incidents.iter().map(ServiceIncident::length_us).max()
    }

    fn has_one_loss(&self) -> bool {
        let Metrics { writes, achieved_loss, .. } = self.metrics;
        let sum = |count: fn(&Failover) -> u64| self.failovers.iter().map(count).sum::<u64>();
        achieved_loss.max(writes.conflicting).max(sum(|failover| failover.lost)) <= writes.lost
            && (achieved_loss > 0) == (writes.lost > 0)
            && self.failovers.iter().all(|failover| failover.lost <= achieved_loss)
            && sum(|failover| failover.at_risk) <= writes.at_risk
            && writes.lost + writes.at_risk <= writes.acked
    }

    fn has_right_verdicts(&self) -> bool {
        let Self { metrics, objective, verdicts, .. } = self;
        let is_too_low = metrics.availability.time.is_some_and(|time| {
            u128::from(time.good) * 1_000_000 < u128::from(time.all) * u128::from(objective.availability_ppm)
        });
        let cases = [
            (verdicts.availability, is_too_low),
            (verdicts.recovery, metrics.achieved_recovery_us > Some(objective.rto_us)),
            (verdicts.data_loss, !objective.rpo().allows(metrics.achieved_loss, metrics.achieved_loss_us)),
        ];
        let is_complete = metrics.measured_until.is_none();
        cases.into_iter().all(|(verdict, is_missed)| match verdict {
            Attainment::Missed => is_missed,
            Attainment::Kept => !is_missed && is_complete,
            Attainment::NotMeasured => !is_missed || !is_complete,
        })
    }
}
