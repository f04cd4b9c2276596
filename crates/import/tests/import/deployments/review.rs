//! The review of a Deployment. Every finding's diff is applied, and must give the system that was simulated.

use ha_lab_import::review::DeploymentTopic::{
    self, AllAtOnce, DrainBlocked, LongToleration, NoBudget, NoPreStop, NoReadiness, NoReadinessOrPreStop, OneReplica,
    RolloutBlocked, SlowStart,
};
use ha_lab_import::review::{Plan, Review, Topic};
use ha_lab_import::{File, Options, import};
use ha_lab_study::Progress;
use ha_lab_study::faults::{Completion, Outcome};

use super::{ANTI_AFFINITY, AUTOSCALER, budget, json_list, manifest, resource};

const PROBE: &str = "readinessProbe: {httpGet: {port: 80}, periodSeconds: 2}\n";
const HOOK: &str = "lifecycle: {preStop: {sleep: {seconds: 3}}}\n";

#[track_caller]
fn finds(text: &str, expected: &[DeploymentTopic]) -> Review {
    let mut options = Options::default();
    (options.nodes, options.startup_us) = (Some(3), Some(12_000_000));
    let review = Plan::new(&import(&[File::new("f", text)], &options).unwrap()).run(2, &Progress::default());
    let topics: Vec<_> = review.findings.iter().map(|finding| finding.experiment.topic).collect();
    assert!(
        topics.len() == expected.len() && expected.iter().all(|topic| topics.contains(&Topic::Deployment(*topic))),
        "{topics:?}"
    );
    for experiment in review.findings.iter().map(|finding| &finding.experiment) {
        let patch = diffy::Patch::from_str(experiment.diff.as_ref().expect("a diff")).unwrap();
        let files = match patch.modified().unwrap() {
            "f" => vec![File::new("f", diffy::apply(text, &patch).unwrap())],
            new => vec![File::new("f", text), File::new(new, diffy::apply("", &patch).unwrap())],
        };
        assert_eq!(import(&files, &options).unwrap().scenario, experiment.systems[1]);
        assert!(!text.starts_with('{') || serde_json::from_str::<serde_json::Value>(&files[0].text).is_ok());
    }
    review
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_sound_deployment_has_costs_but_no_findings() {
    let review = finds(&(manifest("replicas: 3", "", &[PROBE, HOOK].concat()) + &budget("minAvailable: 2")), &[]);
    let outcomes: Vec<_> = review.disruptions.iter().map(|run| run.outcome).collect();
    assert_eq!(outcomes, [Outcome::Recovers, Outcome::Unaffected, Outcome::Unaffected]);
    // Three pods start in turn, each in 12 s and up to one probe period.
    assert!(matches!(review.disruptions[2].completion, Some(Completion::FinishedAfterUs(36_000_000..=43_000_000))));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn one_replica_with_a_budget() {
    let text = manifest("", "", HOOK) + &budget("minAvailable: 1") + &resource("HorizontalPodAutoscaler", AUTOSCALER);
    let review = finds(&text.replace('\n', "\r\n"), &[OneReplica, LongToleration, DrainBlocked, NoReadiness]);
    assert!(review.disruptions[1].is_unfinished());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_toleration_is_added_before_the_others_and_a_variable_stays() {
    finds(
        &manifest("replicas: ${COUNT}", "tolerations:\n- operator: Exists", &[PROBE, "lifecycle: {}"].concat()),
        &[LongToleration, NoPreStop],
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn json_stays_json() {
    finds(&format!("{:#}\n", json_list()), &[NoReadinessOrPreStop]);
    let mut list = json_list();
    list["items"][0]["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] =
        serde_json::json!({ "tcpSocket": { "port": 80 } });
    finds(&format!("{list:#}\n"), &[NoPreStop, NoBudget]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_slow_start_needs_a_startup_probe() {
    let container = [PROBE, HOOK, "livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}"].concat();
    finds(&manifest("replicas: 3", "", &container), &[SlowStart]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_strategy_can_stop_all_pods_or_none() {
    let container = [PROBE, HOOK].concat();
    finds(manifest("replicas: 2\nstrategy:\n  type: Recreate", "", &container).trim_end(), &[AllAtOnce, NoBudget]);
    finds(
        &(manifest("replicas: 3", ANTI_AFFINITY, &container) + &budget("minAvailable: '100%'")),
        &[RolloutBlocked, DrainBlocked],
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_database_gets_no_second_instance() {
    finds(&manifest("strategy: {type: Recreate}", "", &[PROBE, HOOK].concat()).replace("nginx", "mysql:8"), &[]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_line_with_a_comment_has_its_finding_but_no_diff() {
    let text = manifest("replicas: 2\nstrategy:\n  type: Recreate # plum-7731", "", &[PROBE, HOOK].concat());
    let review = Plan::new(&import(&[File::new("f", text)], &Options::default()).unwrap()).run(2, &Progress::default());
    let finding = review.findings.iter().find(|finding| finding.experiment.topic == Topic::Deployment(AllAtOnce));
    assert_eq!(finding.unwrap().experiment.diff, None);
}
