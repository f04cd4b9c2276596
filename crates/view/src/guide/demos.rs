//! The demo runs in `assets/texts/one-machine-dies.json`. They contrast four glossary terms by killing one machine in
//! different systems. Their results are simulated, not stored.

use ha_lab_engine::scenario::{Run, Scenario, Text};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::MetricsRecorder;
use serde::Deserialize;

/// The terms and the runs that illustrate them.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Demos {
    /// The IDs of the glossary terms.
    pub words: Vec<String>,
    /// The runs to compare.
    pub runs: Vec<Demo>,
}

/// One demo run.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Demo {
    /// The name of a built-in scenario.
    pub scenario: String,
    /// What the run demonstrates.
    pub shows: Text,
}

/// The results of a demo run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DemoResult {
    /// The length of the run.
    pub until_us: Micros,
    /// The start and end of each outage.
    pub down: Vec<(Micros, Micros)>,
    /// The total downtime of the worst shard, which is what that shard's users saw.
    pub downtime_us: Micros,
    /// Requests that failed or have an unknown outcome.
    pub failed: u64,
    /// All completed requests.
    pub requests: u64,
    /// Acknowledged writes that were lost.
    pub lost: u64,
}

/// Runs a scenario to its end, with its own seed.
pub fn observe(scenario: &Scenario) -> DemoResult {
    let until = SimTime::from_us(scenario.until_us);
    let mut run = Run::new(scenario, scenario.seed);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(until, &mut recorder);
    let metrics = recorder.strict_metrics(until);
    let outages = recorder.outages();
    let shards = outages.iter().map(|outage| outage.shard).max().map_or(0, |last| last + 1);
    let of_shard = |shard| {
        let of_this_shard = outages.iter().filter(|outage| outage.shard == shard);
        of_this_shard.map(|outage| outage.outage_us(until)).sum::<Micros>()
    };
    let end = |ended: Option<SimTime>| ended.unwrap_or(until).us();
    DemoResult {
        until_us: scenario.until_us,
        down: outages.iter().map(|outage| (outage.started.us(), end(outage.ended))).collect(),
        downtime_us: (0..shards).map(of_shard).max().unwrap_or(0),
        failed: metrics.writes.failed + metrics.writes.unknown + metrics.reads.failed,
        requests: metrics.writes.acked
            + metrics.writes.failed
            + metrics.writes.unknown
            + metrics.reads.served
            + metrics.reads.failed,
        lost: metrics.writes.lost,
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};

    use super::*;

    fn result_of(name: &str) -> DemoResult {
        observe(&parse(preset(name).unwrap().json).unwrap())
    }

    const SECOND: Micros = 1_000_000;

    #[test]
    fn five_systems_react_differently_to_a_dead_machine() {
        let restart = result_of("single-node");
        assert!(restart.downtime_us > 10 * SECOND, "a restart: {restart:?}");
        let failover = result_of("crash");
        assert!(
            failover.downtime_us < restart.downtime_us / 2 && failover.downtime_us > SECOND,
            "a failover: {failover:?}"
        );
        let tolerant = result_of("no-interruption");
        assert_eq!((tolerant.downtime_us, tolerant.failed), (0, 0), "no interruption at all: {tolerant:?}");
        let balanced = result_of("only-balancer");
        assert!(balanced.downtime_us > 10 * SECOND, "balanced, and down: {balanced:?}");
        let distributed = result_of("no-copies");
        assert!(distributed.downtime_us > 10 * SECOND, "distributed, and down: {distributed:?}");
        assert_eq!(distributed.lost, 0);
    }

    #[test]
    fn the_demos_refer_to_existing_scenarios_and_terms() {
        let runs: Demos = serde_json::from_str(include_str!("../../../../assets/texts/one-machine-dies.json")).unwrap();
        let glossary = super::super::Glossary::parse(include_str!("../../../../assets/texts/glossary.json")).unwrap();
        assert!(runs.words.iter().all(|word| glossary.place(word).is_some()), "{:?}", runs.words);
        for demo in &runs.runs {
            assert!(preset(&demo.scenario).is_some(), "{}", demo.scenario);
            assert!(!demo.shows.en.is_empty() && !demo.shows.zh.is_empty(), "{}", demo.scenario);
        }
    }
}
