//! Compares the numbers that the page shows with those of `halab run`.
//!
//! The page plays a run frame by frame, and restores checkpoints when you seek. The command line runs it once.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Scenario, read};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::Share;
use ha_lab_test_support::cli::prints;
use ha_lab_text::Lang;
use ha_lab_text::results::status;
use serde_json::{Value, json};

use crate::description::Description;
use crate::generator::generate;
use crate::search::{Findings, check_seeds, save, search_slowly};

const JSON: &str = "the page has the numbers of halab run --json";
const TEXT: &str = "halab run prints the availability as the page does";
const SHOW: &str = "halab show prints the same scenario";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_runs_are_the_same_on_the_page_and_the_command_line() {
    search_slowly(26, generate, check, &[JSON, TEXT, SHOW]);
}

#[test]
fn a_generated_run_that_ends_with_two_masters_has_the_same_writes_at_risk() {
    check_seeds(&[452], generate, check, &[JSON]);
}

fn check(description: &Description, scenario: &Scenario, findings: &mut Findings) {
    let path = save(description, &format!("run-{}", scenario.seed));
    let file = path.to_str().expect("the path is UTF-8");
    let shown = prints(&["show", file]);
    findings.require(SHOW, read(&shown).is_ok_and(|again| again == *scenario), || shown.clone());

    let mut player = Player::new(scenario.clone());
    for percent in [70, 35, 100] {
        player.seek(SimTime::from_us(scenario.until_us / 100 * percent));
    }
    // The page stops at an invariant violation.
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let run = |format: &[&str]| {
        prints(&[&["run", file, "--lang", "en", "--until", &format!("{}us", now.us())], format].concat())
    };
    let report: Value = serde_json::from_str(&run(&["--json"])).expect("the report is JSON");
    let (metrics, current, incidents) = (player.metrics(), recorder.status(now), recorder.measured_incidents(now));
    let mut expected = vec![
        ("/trace_hash".to_owned(), json!(format!("{:016x}", player.hash()))),
        ("/run_availability".to_owned(), json!(recorder.run_availability(now).map(Share::fraction))),
        ("/status/level".to_owned(), json!(current.map(|status| status.level.name()))),
        ("/status/share".to_owned(), json!(current.map(|status| status.share.fraction()))),
        ("/status/since_us".to_owned(), json!(current.map(|status| status.since.us()))),
        ("/writes/lost".to_owned(), json!(recorder.losses().lost)),
        ("/writes_at_risk".to_owned(), json!(recorder.losses().at_risk)),
        ("/reads/stale".to_owned(), json!(metrics.reads.stale)),
        ("/downtime_us".to_owned(), json!(metrics.downtime_us)),
        (format!("/service_incidents/{}", incidents.len()), Value::Null),
    ];
    for (index, incident) in incidents.iter().enumerate() {
        expected.push((format!("/service_incidents/{index}/started_us"), json!(incident.started.us())));
        expected.push((format!("/service_incidents/{index}/unavailable_us"), json!(incident.unavailable_us)));
    }
    for (pointer, page) in expected {
        let printed = report.pointer(&pointer).unwrap_or(&Value::Null);
        // Reading a float from JSON may change its last bit.
        let is_same =
            *printed == page || printed.as_f64().zip(page.as_f64()).is_some_and(|(a, b)| (a - b).abs() < 1e-12);
        findings.require(JSON, is_same, || format!("{pointer} is {printed}, but {page} on the page"));
    }
    if let Some(availability) = recorder.run_availability(now) {
        let (text, page) = (run(&[]), status::availability(Lang::En, Some(availability)));
        let is_printed = text.lines().any(|line| line.trim_start().starts_with("availability") && line.contains(&page));
        findings.require(TEXT, is_printed, || format!("the page shows {page}, but:\n{text}"));
    }
    std::fs::remove_file(&path).expect("the file was just written");
}
