//! A failover in the lab takes as long as one of the real system.
//!
//! Each file of `tests/measured` holds how long nobody could write after the leader of a real system was killed, over and over,
//! and the arguments with which `halab failover` does the same to the lab's: `docs/fidelity.md` says how both are measured. To
//! add a system, or other flags of one, add a file.
//!
//! The medians must be within 10 %, and the Kolmogorov-Smirnov distance, the greatest difference between the shares of
//! failovers that were over by any moment, at most 0.15. With 200 measured failovers chance alone gives 0.1.
#![cfg(not(target_arch = "wasm32"))]

#[path = "support/often.rs"]
mod often;
#[path = "support/halab.rs"]
mod program;

use std::fs;
use std::path::Path;

use serde::Deserialize;
use serde_json::Value;

/// Kills in the lab for each file, usually.
const RUNS: u64 = 400;
/// The greatest Kolmogorov-Smirnov distance.
const DISTANCE: f64 = 0.15;

/// One real system with its flags.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Measured {
    system: String,
    version: String,
    /// What was not as the system has it by default.
    flags: String,
    #[expect(dead_code, reason = "for who repeats it")]
    hardware: String,
    /// The same for the lab: what `halab failover` is told.
    halab: Vec<String>,
    /// From the kill to the first write that succeeded, in milliseconds.
    outages_ms: Vec<f64>,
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

    /// How many were over after this long.
    fn over_by(&self, time: f64) -> usize {
        self.0.partition_point(|one| *one <= time)
    }

    /// In whole numbers, so that no rounding decides at the limit.
    fn distance(&self, other: &Self) -> f64 {
        let (ours, theirs) = (self.0.len(), other.0.len());
        let apart = |time: &f64| (self.over_by(*time) * theirs).abs_diff(other.over_by(*time) * ours);
        self.0.iter().chain(&other.0).map(apart).max().expect("a failover") as f64 / (ours * theirs) as f64
    }
}

fn in_the_lab(arguments: &[&str]) -> Sample {
    let printed: Value = serde_json::from_str(&program::prints(arguments)).expect("JSON");
    let runs = printed["runs"].as_array().expect("a list of runs");
    Sample::of(runs.iter().map(|run| run["outage_us"].as_f64().expect("it comes back") / 1_000.0).collect())
}

/// What the Kolmogorov-Smirnov distance is asked of. The median is asked of each setting.
#[derive(Clone, Copy, PartialEq)]
enum Alike {
    EachSetting,
    AllTogether,
}

/// Compares all files whose name begins so, and prints a table.
fn compare(system: &str, alike: Alike) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/measured");
    let mut files: Vec<_> =
        fs::read_dir(folder).expect("the folder is there").map(|file| file.expect("it").path()).collect();
    files.retain(|file| file.file_name().is_some_and(|name| name.to_string_lossy().starts_with(system)));
    files.sort();
    assert!(!files.is_empty(), "nothing was measured of {system}");
    // What is compared together shares its kills, and no seed is used twice in it.
    let runs = often::times(RUNS) / if alike == Alike::AllTogether { files.len() as u64 } else { 1 };
    let mut off = Vec::new();
    let (mut all_real, mut all_lab) = (Vec::new(), Vec::new());
    println!("| system | flags | | p10 | median | p90 | KS |\n| --- | --- | --- | --- | --- | --- | --- |");
    for file in files {
        let text = fs::read_to_string(&file).expect("it can be read");
        let measured: Measured =
            serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let Measured { system, version, flags, halab, outages_ms, .. } = measured;
        let seed = if alike == Alike::AllTogether { all_lab.len() + 1 } else { 1 };
        let (runs, seed) = (runs.to_string(), seed.to_string());
        let mut arguments = vec!["failover"];
        arguments.extend(halab.iter().map(String::as_str));
        arguments.extend(["--runs", &runs, "--seed", &seed]);
        let command = format!("halab {}", arguments.join(" "));
        arguments.push("--json");
        let (real, lab) = (Sample::of(outages_ms), in_the_lab(&arguments));
        let distance = real.distance(&lab);
        let row = |sample: &Sample| [10, 50, 90].map(|percent| format!("{:.0}", sample.quantile(percent))).join(" | ");
        println!("| {system} {version} | {flags} | measured | {} | |", row(&real));
        println!("| | | lab | {} | {distance:.3} |", row(&lab));
        let ratio = lab.quantile(50) / real.quantile(50);
        if !(0.9..=1.1).contains(&ratio) || alike == Alike::EachSetting && distance > DISTANCE {
            off.push(format!("{system} {flags}: median × {ratio:.3}, distance {distance:.3}; to repeat: {command}"));
        }
        all_real.extend(real.0);
        all_lab.extend(lab.0);
    }
    let together = Sample::of(all_real).distance(&Sample::of(all_lab));
    println!("all settings together: {together:.3}");
    if together > DISTANCE {
        off.push(format!("all settings together: distance {together:.3}"));
    }
    assert!(off.is_empty(), "the lab takes another time than the real system:\n{}", off.join("\n"));
}

#[test]
fn etcd() {
    compare("etcd-", Alike::EachSetting);
}

#[test]
fn redis_sentinel() {
    compare("redis-", Alike::EachSetting);
}

/// The lab is given how fast the machine was: the mean time of each step, out of ZooKeeper's log.
#[test]
fn zookeeper() {
    compare("zookeeper-", Alike::EachSetting);
}

/// On the machine that the preset's times are from, settings were measured one after the other, and differ by its drift.
#[test]
fn zookeeper_as_the_preset_has_it() {
    compare("preset-zookeeper-", Alike::AllTogether);
}
