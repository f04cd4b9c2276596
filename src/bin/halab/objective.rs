//! Reports whether a run, or the runs of a study, met the scenario's objectives.

use std::io::{self, Write};

use ha_lab_engine::scenario::Objective;
use ha_lab_study::RunResult;
use ha_lab_systems::ha::Rpo;
use ha_lab_systems::measure::{Attainment, Attainments};
use ha_lab_text as i18n;
use serde_json::{Value, json};

use crate::language::{clauses, items, lang, pick, tr};
use crate::output::row;

/// The results as JSON spells them, in the order in which a study lists them.
const RESULTS: [&str; 3] = ["kept", "missed", "not_measured"];

/// The results for availability, RTO and RPO, in this order.
fn results(attainments: Attainments) -> [&'static str; 3] {
    [attainments.availability, attainments.recovery, attainments.data_loss].map(|attainment| match attainment {
        Attainment::Kept => RESULTS[0],
        Attainment::Missed => RESULTS[1],
        Attainment::NotMeasured => RESULTS[2],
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
        tr!("{} available", "可用性 {}", i18n::ppm(lang(), objective.availability_ppm)),
        tr!("recovery within {}", "{}内恢复", i18n::length(lang(), objective.rto_us)),
        match objective.rpo() {
            Rpo::Writes(writes) => tr!("at most {writes} writes lost", "最多丢失 {writes} 次写入"),
            Rpo::Time(us) => tr!("at most {} of data lost", "最多丢失 {}的数据", i18n::length(lang(), us)),
        },
    ]
}

fn to_json(objective: &Objective, [availability, rto, rpo]: [Value; 3]) -> Value {
    json!({
        "availability_ppm": objective.availability_ppm,
        "rto_us": objective.rto_us,
        "rpo_writes": objective.rpo_writes,
        "rpo_us": objective.rpo_us,
        "results": { "availability": availability, "rto": rto, "rpo": rpo },
    })
}

fn print(objective: &Objective, results: [String; 3], out: &mut impl Write) -> io::Result<()> {
    let parts = descriptions(objective).into_iter().zip(results);
    let parts = parts.map(|(description, result)| tr!("{description}: {result}", "{description}：{result}"));
    row(out, pick("objective", "目标"), &clauses(parts))
}

fn result_text(result: &str) -> String {
    match result {
        "kept" => tr!("kept", "达标"),
        "missed" => tr!("missed", "未达标"),
        _ => tr!("not measured", "未测量"),
    }
}

pub fn run_json(objective: &Objective, attainments: Attainments) -> Value {
    to_json(objective, results(attainments).map(Value::from))
}

pub fn study_json(objective: &Objective, runs: &[RunResult]) -> Value {
    to_json(objective, counts(runs).map(|counts| counts.into_iter().collect()))
}

pub fn print_run(objective: &Objective, attainments: Attainments, out: &mut impl Write) -> io::Result<()> {
    print(objective, results(attainments).map(result_text), out)
}

pub fn print_study(objective: &Objective, runs: &[RunResult], out: &mut impl Write) -> io::Result<()> {
    let describe = |counts: [(&str, usize); 3]| {
        let occurred = counts.iter().filter(|(_, count)| *count > 0);
        let all = runs.len();
        items(occurred.map(|(result, count)| tr!("{} in {count} of {all}", "{count}/{all} 次{}", result_text(result))))
    };
    print(objective, counts(runs).map(describe), out)
}
