//! Reports whether a run, or the runs of a study, met the scenario's objectives.

use std::io::{self, Write};

use ha_lab_engine::scenario::Objective;
use ha_lab_study::RunResult;
use ha_lab_systems::measure::{Attainment, Attainments};
use ha_lab_text::{self as i18n, Lang};
use serde_json::{Value, json};

/// The results as JSON spells them, in the order in which a study lists them.
const RESULTS: [&str; 3] = ["kept", "missed", "not_measured"];

/// The results for availability, RTO and RPO, in this order.
fn results(attainments: Attainments) -> [&'static str; 3] {
    [attainments.availability, attainments.recovery, attainments.data_loss].map(|attainment| match attainment {
        Attainment::Kept => RESULTS[0],
        Attainment::Missed => RESULTS[1],
        _ => RESULTS[2],
    })
}

/// For each objective, how many runs had each result.
fn counts(runs: &[RunResult]) -> [[(&'static str, usize); 3]; 3] {
    [0, 1, 2].map(|index| {
        RESULTS.map(|result| (result, runs.iter().filter(|run| results(run.attainments)[index] == result).count()))
    })
}

fn descriptions(objective: &Objective) -> [String; 3] {
    [
        format!("{} available", i18n::ppm(Lang::En, objective.availability_ppm)),
        format!("recovery within {}", i18n::length(Lang::En, objective.rto_us)),
        format!("at most {} writes lost", objective.rpo_writes),
    ]
}

fn to_json(objective: &Objective, [availability, rto, rpo]: [Value; 3]) -> Value {
    json!({
        "availability_ppm": objective.availability_ppm,
        "rto_us": objective.rto_us,
        "rpo_writes": objective.rpo_writes,
        "results": { "availability": availability, "rto": rto, "rpo": rpo },
    })
}

fn print(objective: &Objective, results: [String; 3], out: &mut impl Write) -> io::Result<()> {
    let parts = descriptions(objective).into_iter().zip(results);
    let parts: Vec<_> =
        parts.map(|(description, result)| format!("{description}: {}", result.replace('_', " "))).collect();
    writeln!(out, "objective     {}", parts.join("; "))
}

pub fn run_json(objective: &Objective, attainments: Attainments) -> Value {
    to_json(objective, results(attainments).map(Value::from))
}

pub fn study_json(objective: &Objective, runs: &[RunResult]) -> Value {
    to_json(objective, counts(runs).map(|counts| counts.into_iter().collect()))
}

pub fn print_run(objective: &Objective, attainments: Attainments, out: &mut impl Write) -> io::Result<()> {
    print(objective, results(attainments).map(str::to_owned), out)
}

pub fn print_study(objective: &Objective, runs: &[RunResult], out: &mut impl Write) -> io::Result<()> {
    let describe = |counts: [(&str, usize); 3]| {
        let occurred = counts.iter().filter(|(_, count)| *count > 0);
        occurred.map(|(result, count)| format!("{result} in {count} of {}", runs.len())).collect::<Vec<_>>().join(", ")
    };
    print(objective, counts(runs).map(describe), out)
}
