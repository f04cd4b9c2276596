//! Imports the configuration files that the real programs ran with, and checks the predictions in `docs/contributing/fidelity-tables.md`.
//!
//! `./dev fidelity --record` writes the files in `tests/measured/imported`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use ha_lab_test_support::{cli, sampling};
use serde::Deserialize;
use serde_json::Value;

/// The goal for the error of a predicted median.
const GOAL: f64 = 0.1;
/// The systems and faults that miss the goal. The manual gives the cause of each.
const MISSES: [(&str, &str); 3] = [("etcd", "machine"), ("zookeeper", "process"), ("zookeeper", "stop")];

/// The measurements of one system.
#[derive(Deserialize)]
struct Measured {
    /// The paths below `tests/measured/configs`.
    files: Vec<String>,
    /// The interval between the client's writes.
    every_ms: u32,
    /// The options of `halab failover` that describe the client.
    options: String,
    outages_ms: BTreeMap<String, Vec<f64>>,
}

/// A row of the table, with its medians in milliseconds.
pub struct Row {
    pub system: &'static str,
    pub fault: &'static str,
    /// The measured outages, sorted.
    pub outages_ms: Vec<f64>,
    pub every_ms: u32,
    pub measured: f64,
    pub predicted: f64,
}

/// Returns the rows that have a prediction in this column of `predictions.csv`.
fn rows(column: usize) -> Vec<Row> {
    let measurements = measurements();
    let row = |line: &'static str| {
        let cells: Vec<_> = line.split(',').collect();
        let predicted = Some(cells[column]).filter(|cell| !cell.is_empty())?.parse().expect("a number");
        let (system, fault, every_ms) = (cells[0], cells[1], measurements[cells[0]].every_ms);
        let mut outages_ms = measurements[system].outages_ms[fault].clone();
        outages_ms.sort_unstable_by(f64::total_cmp);
        Some(Row { system, fault, measured: median(&outages_ms), outages_ms, every_ms, predicted })
    };
    include_str!("../measured/results/predictions.csv").lines().skip(1).filter_map(row).collect()
}

pub fn table() -> Vec<Row> {
    rows(2)
}

/// Returns the rows whose options include a load, with their predictions from the files alone.
pub fn without_load() -> Vec<Row> {
    rows(3)
}

impl Row {
    fn meets_goal(&self) -> bool {
        // The client can't resolve less than its own interval.
        (self.predicted - self.measured).abs() <= f64::from(self.every_ms).max(GOAL * self.measured)
    }
}

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/measured").join(name)
}

fn measurements() -> BTreeMap<String, Measured> {
    let read = |path: PathBuf| {
        let measured = serde_json::from_str(&fs::read_to_string(&path).expect("a readable file")).expect("JSON");
        (path.file_stem().expect("a name").to_string_lossy().into_owned(), measured)
    };
    fs::read_dir(folder("imported")).expect("a folder").map(|file| read(file.expect("a file").path())).collect()
}

fn median(times: &[f64]) -> f64 {
    let mut times = times.to_vec();
    times.sort_unstable_by(f64::total_cmp);
    f64::midpoint(times[(times.len() - 1) / 2], times[times.len() / 2])
}

/// Runs `halab import` and `halab failover`, and returns each run's outage in milliseconds.
fn predict(row: &Row, measured: &Measured, runs: usize) -> Vec<f64> {
    let files: Vec<_> = measured.files.iter().map(|file| folder("configs").join(file).display().to_string()).collect();
    let import: Vec<_> = ["import"].into_iter().chain(files.iter().map(String::as_str)).collect();
    // Two tests predict the same system and fault at once.
    let path = format!(
        "{}/imported-{}-{}-{}.yaml",
        env!("CARGO_TARGET_TMPDIR"),
        row.system,
        row.fault,
        measured.options.len()
    );
    fs::write(&path, cli::prints(&import)).expect("a writable folder");
    let options = format!("--fault {} {} --runs {runs} --seed 1 --json", row.fault, measured.options);
    let failover: Vec<_> = ["failover", &path].into_iter().chain(options.split(' ')).collect();
    let report: Value = serde_json::from_str(&cli::prints(&failover)).expect("JSON");
    let outage_ms = |run: &Value| run["outage_us"].as_f64().expect("the system recovers") / 1_000.0;
    report["runs"].as_array().expect("a list of runs").iter().map(outage_ms).collect()
}

#[test]
fn the_table_has_every_measurement_and_only_the_known_misses() {
    let (table, measurements) = (table(), measurements());
    assert_eq!(table.len(), measurements.values().map(|measured| measured.outages_ms.len()).sum::<usize>());
    let misses: Vec<_> = table.iter().filter(|row| !row.meets_goal()).map(|row| (row.system, row.fault)).collect();
    assert_eq!(misses, MISSES);
}

/// At full size, the medians must be those of the table. Otherwise a small sample of one fault per system has to fit them.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_imported_files_give_the_predictions_in_the_table() {
    check_predictions(table(), &measurements());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_readme_counts_what_the_files_alone_predict() {
    let mut measurements = measurements();
    let (loaded, mut rows): (Vec<_>, Vec<_>) =
        table().into_iter().partition(|row| measurements[row.system].options.contains("--set"));
    assert!(
        loaded.iter().map(|row| (row.system, row.fault)).eq(without_load().iter().map(|row| (row.system, row.fault)))
    );
    rows.extend(without_load());
    let (met, all) = (rows.iter().filter(|row| row.meets_goal()).count(), rows.len());
    assert!(include_str!("../../docs/contributing/fidelity.md").contains(&format!("alone), {met} of the {all} rows")));
    for measured in measurements.values_mut() {
        measured.options = format!("--every {}ms", measured.every_ms);
    }
    check_predictions(without_load(), &measurements);
}

fn check_predictions(rows: Vec<Row>, measurements: &BTreeMap<String, Measured>) {
    let runs = sampling::sample_or(20, 100);
    let is_sampled = |row: &Row| sampling::is_full_size() || row.fault == "machine" || row.system == "stack";
    sampling::on_all_cores(rows.into_iter().filter(is_sampled), |row| {
        let times = predict(&row, &measurements[row.system], runs);
        let below = times.iter().filter(|time| **time < row.predicted - 1.0).count();
        let above = times.iter().filter(|time| **time > row.predicted + 1.0).count();
        // By chance, more than 16 of 20 runs are on one side of the median in 3 of 1,000 samples.
        let most = sampling::sample_or(16, runs / 2);
        assert!(
            below.max(above) <= most,
            "{}, {}: the median is {:.0} ms, unlike in predictions.csv",
            row.system,
            row.fault,
            median(&times)
        );
    });
}
