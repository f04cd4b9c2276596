//! Compares failover times in the lab with those of real systems.
//!
//! Each file in `tests/measured` holds the write outages of a real system, and the `halab` arguments that simulate the same
//! experiment. A comparison is *fitted* if a parameter of the simulation was taken from those very runs, and *predicted* if none
//! was. `docs/contributing/fidelity.md` describes the measurements.

use std::fs;
use std::path::Path;

use ha_lab_test_support::{cli, sampling};
use serde::Deserialize;
use serde_json::Value;

/// Returns the number of simulated failovers for each file.
fn runs() -> u64 {
    sampling::times(sampling::sample_or(100, 400))
}

/// The bound on the error of a predicted median, in per cent.
const PREDICTED_WITHIN: f64 = 7.0;
/// The bound on the error of a fitted median, in per cent.
const FITTED_WITHIN: f64 = 3.0;
/// The error of the ZooKeeper preset on a machine that it was not fitted to, in per cent.
const ZOOKEEPER_SHORT_BY: f64 = 14.0;

/// The measurements of one real system with one set of flags.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Measured {
    system: String,
    version: String,
    /// What differed from the system's defaults, or from a plain `kill -9`.
    flags: String,
    #[expect(dead_code, reason = "documents the measurement")]
    hardware: String,
    /// Arguments of `halab` that take nothing from these runs.
    predicted: Option<Vec<String>>,
    /// Arguments of `halab` with parameters that come from these runs.
    fitted: Option<Vec<String>>,
    /// From the fault to the first write that succeeded.
    outages_ms: Vec<f64>,
}

#[derive(Clone, Copy, Debug)]
enum Kind {
    Predicted,
    Fitted,
}

#[derive(Debug)]
struct Sample(Vec<f64>);

impl Sample {
    fn of(mut times: Vec<f64>) -> Self {
        times.sort_unstable_by(f64::total_cmp);
        Self(times)
    }

    fn quantile(&self, percent: usize) -> f64 {
        self.0[(self.0.len() * percent).div_ceil(100).max(1) - 1]
    }

    /// Counts the outages that are at most this long.
    fn count_up_to(&self, time: f64) -> usize {
        self.0.partition_point(|outage| *outage <= time)
    }

    /// Returns the Kolmogorov-Smirnov distance. It uses integers, so that rounding can't decide a case at the limit.
    fn distance(&self, other: &Self) -> f64 {
        let (ours, theirs) = (self.0.len(), other.0.len());
        let gap = |time: &f64| (self.count_up_to(*time) * theirs).abs_diff(other.count_up_to(*time) * ours);
        self.0.iter().chain(&other.0).map(gap).max().expect("a failover") as f64 / (ours * theirs) as f64
    }
}

/// Runs `halab failover` or `halab study`, and returns each run's outage in milliseconds.
fn simulate(arguments: &[&str]) -> Sample {
    let printed: Value = serde_json::from_str(&cli::prints(&[arguments, &["--json"]].concat())).expect("JSON");
    let us = |time: &Value| time.as_f64().expect("the service comes back");
    let outage_ms = |run: &Value| match run["probes"]["outages_us"].as_array() {
        // A study splits an outage in two if a write that was in flight still succeeds.
        Some(outages) => outages.iter().map(us).sum::<f64>() / 1_000.0,
        None => us(&run["outage_us"]) / 1_000.0,
    };
    Sample::of(printed["runs"].as_array().expect("a list of runs").iter().map(outage_ms).collect())
}

/// The measurements of one file, and their simulation.
struct Row {
    real: Sample,
    lab: Sample,
    command: String,
}

fn error_percent(lab: f64, real: f64) -> f64 {
    100.0 * (lab / real - 1.0)
}

impl Row {
    fn median_error_percent(&self) -> f64 {
        error_percent(self.lab.quantile(50), self.real.quantile(50))
    }

    #[track_caller]
    fn assert_median_within(&self, percent: f64) {
        let error = self.median_error_percent();
        assert!(error.abs() <= percent, "the median is off by {error:+.1} %; to repeat: {}", self.command);
    }

    /// The limit is 0.15 for 200 measurements, where chance alone gives up to 0.1. Chance grows as samples shrink.
    #[track_caller]
    fn assert_same_distribution(&self) {
        let limit = 0.15 * (200.0 / self.real.0.len().min(200) as f64).sqrt();
        let distance = self.real.distance(&self.lab);
        assert!(distance <= limit, "the Kolmogorov-Smirnov distance is {distance:.3}; to repeat: {}", self.command);
    }
}

/// Simulates the files whose names have this prefix, and prints the rows of `docs/contributing/fidelity.md`. Takes only the first
/// file unless tests run at full size.
fn compare(prefix: &str, kind: Kind) -> Vec<Row> {
    compare_with_seeds(prefix, kind, |_| 1)
}

/// The same, with a first seed for each file.
fn compare_with_seeds(prefix: &str, kind: Kind, first_seed: fn(u64) -> u64) -> Vec<Row> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/measured");
    let mut files: Vec<_> = fs::read_dir(folder).expect("a folder").map(|file| file.expect("a file").path()).collect();
    files.retain(|file| file.file_name().is_some_and(|name| name.to_string_lossy().starts_with(prefix)));
    files.sort();
    assert!(!files.is_empty(), "no measurements begin with {prefix}");
    let mut rows = Vec::new();
    files.truncate(sampling::sample_or(1, files.len()));
    for (index, file) in (0..).zip(files) {
        let text = fs::read_to_string(&file).expect("a readable file");
        let Measured { system, version, flags, predicted, fitted, outages_ms, .. } =
            serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let arguments = match kind {
            Kind::Predicted => predicted,
            Kind::Fitted => fitted,
        };
        let arguments = arguments.unwrap_or_else(|| panic!("{} has no {kind:?} arguments", file.display()));
        let (runs, seed) = (runs().to_string(), first_seed(index).to_string());
        let arguments: Vec<_> =
            arguments.iter().map(String::as_str).chain(["--runs", &runs, "--seed", &seed]).collect();
        let row = Row {
            real: Sample::of(outages_ms),
            lab: simulate(&arguments),
            command: format!("halab {}", arguments.join(" ")),
        };
        let cell = |sample: &Sample| [10, 50, 90].map(|percent| format!("{:.0}", sample.quantile(percent))).join(" / ");
        println!(
            "{kind:?}: | {system} {version} | {flags} | {} | {} | {} | {:+.1} % | {:.2} |",
            row.real.0.len(),
            cell(&row.real),
            cell(&row.lab),
            row.median_error_percent(),
            row.real.distance(&row.lab),
        );
        rows.push(row);
    }
    rows
}

fn assert_predicted(prefix: &str) {
    for row in compare(prefix, Kind::Predicted) {
        row.assert_median_within(PREDICTED_WITHIN);
        row.assert_same_distribution();
    }
}

/// Merges the rows into one.
fn pooled(rows: Vec<Row>) -> Row {
    let command = rows.iter().map(|row| row.command.as_str()).collect::<Vec<_>>().join("; ");
    let (real, lab): (Vec<_>, Vec<_>) = rows.into_iter().map(|row| (row.real.0, row.lab.0)).unzip();
    let row = Row { real: Sample::of(real.concat()), lab: Sample::of(lab.concat()), command };
    println!("pooled: {:+.1} %, {:.2}", row.median_error_percent(), row.real.distance(&row.lab));
    row
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn etcd_3_4_is_predicted() {
    assert_predicted("etcd-");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn etcd_3_5_is_predicted() {
    assert_predicted("etcd35-");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_killed_redis_master_is_predicted() {
    assert_predicted("redis-");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_frozen_redis_master_is_predicted() {
    assert_predicted("frozen-redis-");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn patroni_is_predicted() {
    assert_predicted("patroni-kill-both");
}

/// The preset's restart time of PostgreSQL comes from these runs.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn patronis_restart_in_place_is_fitted() {
    for row in compare("patroni-kill-postgres", Kind::Fitted) {
        row.assert_median_within(PREDICTED_WITHIN);
        row.assert_same_distribution();
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn keepalived_is_predicted() {
    assert_predicted("keepalived-silent");
    // The real runs are all within 30 ms, so the lab's disk and network alone move the whole distribution.
    for row in compare("keepalived-stop", Kind::Predicted) {
        row.assert_median_within(PREDICTED_WITHIN);
    }
}

/// Consul 1.7.3 has no pre-vote. Three servers with `raft_multiplier` 1 were killed 50 times; only quantiles were kept.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn consul_is_predicted() {
    let runs = runs().to_string();
    let no_pre_vote = "system.cluster.manager.etcd.pre_vote=false";
    let lab = simulate(&[
        "failover",
        "leader-crash",
        "--timings",
        "hashicorp-raft",
        "--set",
        no_pre_vote,
        "--runs",
        &runs,
        "--seed",
        "1",
    ]);
    // The tails of 50 measurements are less certain than their median.
    for (percent, real_ms, within) in [(10, 2_260.0, 10.0), (50, 2_910.0, PREDICTED_WITHIN), (90, 3_460.0, 10.0)] {
        let error = error_percent(lab.quantile(percent), real_ms);
        println!("Consul p{percent}: {real_ms} measured, {:.0} simulated, {error:+.1} %", lab.quantile(percent));
        assert!(error.abs() <= within, "p{percent} is off by {error:+.1} %");
    }
}

/// The preset has the JVM times of another machine.
#[test]
#[ignore = "needs all four files: ./dev prove runs it"]
fn prove_only_zookeeper_is_predicted_too_short() {
    let error = pooled(compare("zookeeper-", Kind::Predicted)).median_error_percent();
    assert!(
        (error + ZOOKEEPER_SHORT_BY).abs() < 1.0,
        "the median is off by {error:+.1} %: correct docs/contributing/fidelity.md"
    );
}

/// The simulation is given the mean time of six steps, from the logs of the same runs.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn zookeeper_can_be_fitted() {
    for row in compare("zookeeper-", Kind::Fitted) {
        row.assert_median_within(FITTED_WITHIN);
        row.assert_same_distribution();
    }
}

/// The preset's JVM times come from these runs. The machine's speed drifted between the settings, so only their pooled
/// distribution is compared.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_zookeeper_preset_is_fitted() {
    let rows = compare_with_seeds("preset-zookeeper-", Kind::Fitted, |index| 1 + index * runs());
    for row in &rows {
        row.assert_median_within(FITTED_WITHIN);
    }
    if sampling::is_full_size() {
        pooled(rows).assert_same_distribution();
    }
}

#[test]
fn the_readmes_repeat_the_manuals_blind_result() {
    let manual = include_str!("../../docs/contributing/fidelity.md");
    let table = manual.lines().skip_while(|line| !line.starts_with("| seed | experiments |")).skip(2);
    let rows: Vec<Vec<&str>> =
        table.take_while(|line| line.starts_with('|')).map(|line| line.split('|').map(str::trim).collect()).collect();
    let (total, rows) = rows.split_last().unwrap();
    let [[same, all], [same_single, single], ..] = [4, 5, 6, 7, 8].map(|column| {
        let cells = rows.iter().filter_map(|row| row[column].split_once(" of "));
        let counts: Vec<_> = cells.map(|(same, all)| [same, all].map(|count| count.parse::<u32>().unwrap())).collect();
        let sums = [0, 1].map(|part| counts.iter().map(|count| count[part]).sum::<u32>());
        assert_eq!(total[column], format!("{} of {}", sums[0], sums[1]));
        sums
    });
    for page in [manual, include_str!("../../README.md"), include_str!("../../docs/trust.md")] {
        assert!(
            page.contains(&format!("**{same} of {all}**")) && page.contains(&format!("**{same_single} of {single}**"))
        );
    }
    let parts =
        [format!("在 {all} 个"), format!("**{same} 个**"), format!("有 {single} 个"), format!("**{same_single} 个**")];
    for page in [include_str!("../../README.zh-CN.md"), include_str!("../../docs/trust.zh-CN.md")] {
        assert!(parts.iter().all(|part| page.contains(part)), "{parts:?}");
    }
}
