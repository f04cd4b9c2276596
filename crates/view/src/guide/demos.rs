//! What four big words mean, shown by runs in which one machine dies: `assets/texts/one-machine-dies.json`. What is said of a run is
//! played, not typed in.

use ha_lab_engine::scenario::{Run, Scenario, Text};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::MetricsRecorder;
use serde::Deserialize;

/// The words and the runs.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Demos {
    /// Terms of the glossary.
    pub words: Vec<String>,
    /// What to compare.
    pub runs: Vec<Demo>,
}

/// A run, and what it shows.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Demo {
    /// A ready scenario.
    pub scenario: String,
    /// What one sees in it.
    pub shows: Text,
}

/// What was observed in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DemoResult {
    /// How long it was.
    pub until_us: Micros,
    /// When a part of the service was down: from and to.
    pub down: Vec<(Micros, Micros)>,
    /// How long the worst part was down: that is what its users saw.
    pub downtime_us: Micros,
    /// Requests that were not answered as they should.
    pub failed: u64,
    /// All requests that were finished.
    pub requests: u64,
    /// Acknowledged writes that were lost.
    pub lost: u64,
}

/// Plays a scenario to its end, with its own seed.
pub fn observe(scenario: &Scenario) -> DemoResult {
    let until = SimTime::from_us(scenario.until_us);
    let mut run = Run::new(scenario, scenario.seed);
    let mut ledger = MetricsRecorder::new(run.world().config());
    run.start(&mut ledger);
    run.run_until(until, &mut ledger);
    let figures = ledger.metrics(until);
    let incidents = ledger.incidents();
    let shards = incidents.iter().map(|incident| incident.shard).max().map_or(0, |last| last + 1);
    let of_shard = |shard| {
        let own = incidents.iter().filter(|incident| incident.shard == shard);
        own.map(|incident| incident.outage_us(until)).sum::<Micros>()
    };
    let end = |ended: Option<SimTime>| ended.unwrap_or(until).us();
    DemoResult {
        until_us: scenario.until_us,
        down: incidents.iter().map(|incident| (incident.started.us(), end(incident.ended))).collect(),
        downtime_us: (0..shards).map(of_shard).max().unwrap_or(0),
        failed: figures.writes.failed + figures.writes.unknown + figures.reads.failed,
        requests: figures.writes.acked
            + figures.writes.failed
            + figures.writes.unknown
            + figures.reads.served
            + figures.reads.failed,
        lost: figures.writes.lost,
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};

    use super::*;

    fn seen(name: &str) -> DemoResult {
        observe(&parse(preset(name).unwrap().json).unwrap())
    }

    const SECOND: Micros = 1_000_000;

    #[test]
    fn one_machine_dies_and_five_systems_answer_in_five_ways() {
        let restart = seen("single-node");
        assert!(restart.downtime_us > 10 * SECOND, "a restart: {restart:?}");
        let failover = seen("crash");
        assert!(
            failover.downtime_us < restart.downtime_us / 2 && failover.downtime_us > SECOND,
            "a failover: {failover:?}"
        );
        let tolerant = seen("no-interruption");
        assert_eq!((tolerant.downtime_us, tolerant.failed), (0, 0), "no interruption at all: {tolerant:?}");
        let balanced = seen("only-balancer");
        assert!(balanced.downtime_us > 10 * SECOND, "balanced, and down: {balanced:?}");
        let distributed = seen("no-copies");
        assert!(distributed.downtime_us > 10 * SECOND, "distributed, and down: {distributed:?}");
        assert_eq!(distributed.lost, 0);
    }

    #[test]
    fn the_card_names_runs_and_words_that_exist() {
        let runs: Demos = serde_json::from_str(include_str!("../../../../assets/texts/one-machine-dies.json")).unwrap();
        let glossary = super::super::Glossary::parse(include_str!("../../../../assets/texts/glossary.json")).unwrap();
        assert!(runs.words.iter().all(|word| glossary.place(word).is_some()), "{:?}", runs.words);
        for one in &runs.runs {
            assert!(preset(&one.scenario).is_some(), "{}", one.scenario);
            assert!(!one.shows.en.is_empty() && !one.shows.zh.is_empty(), "{}", one.scenario);
        }
    }
}
