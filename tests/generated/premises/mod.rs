//! Checks what the caption, Why?, the phases and the labels assert against the trace.

mod cluster;
mod conditions;
mod facts;
mod judge;
mod kubernetes;
mod labels;
mod phases;
mod planted;
mod sentences;
mod traffic;
mod true_sentences;
mod verdict;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use ha_lab_engine::explain::Assessment;
use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Preset, Scenario, preset, read};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_test_support::sampling::{is_one_seed, on_all_cores};
use ha_lab_text::playback::caption::Caption;
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

use self::facts::{Facts, Trace};
use self::judge::{Judge, Sentence};
use self::verdict::{Verdict, checked_rules};
use crate::description::Description;
use crate::naive::SECOND;
use crate::search::{Findings, check_seeds};
use crate::waits::{database_seeds, service_seeds, service_with_faults, with_faults};

/// The time between two captions. It doesn't divide the usual intervals.
const STEP_US: usize = 930_000;

/// The built-in scenarios with sentences that the generator doesn't reach, and for how many seconds each one runs.
const BUILT_IN: &[(&str, u64)] = &[
    ("cache-stampede", 14),
    ("dns-long-ttl", 22),
    ("failsafe", 45),
    ("kubernetes-bad-release", 30),
    ("kubernetes-control-plane", 25),
    ("kubernetes-drain", 35),
    ("kubernetes-node-failure", 70),
    ("kubernetes-one-node", 30),
    ("kubernetes-readiness", 45),
    ("kubernetes-rollout", 30),
    ("kubernetes-slow-start", 50),
    ("one-zone", 15),
    ("overload", 18),
    ("planned-switchover", 15),
    ("poison-write", 20),
    ("retry-storm", 20),
    ("slow-dependency", 16),
    ("slow-dependency-bulkhead", 16),
    ("stale-arp", 25),
    ("two-proxies", 16),
    ("two-zones", 18),
    ("vip-failover", 18),
    ("vip-split-brain", 18),
    ("vip-weight-too-small", 16),
];

/// How often each rule has had each verdict.
static VERDICTS: Mutex<BTreeMap<(Verdict, &str), usize>> = Mutex::new(BTreeMap::new());

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_sentences_have_their_premises() {
    std::thread::scope(|scope| {
        scope.spawn(check_databases);
        scope.spawn(check_services);
        if !is_one_seed() {
            scope.spawn(check_built_in_scenarios);
        }
    });
    let (verdicts, rules) = (VERDICTS.lock().expect("the lock is not poisoned"), checked_rules());
    for ((verdict, name), count) in verdicts.iter() {
        if *verdict == Verdict::Unchecked {
            println!("{name}: unchecked {count} times");
        } else {
            assert!(rules.contains(name), "the name of this rule isn't a literal: {name}");
        }
    }
    let mut unseen: BTreeSet<_> =
        rules.into_iter().filter(|name| !verdicts.contains_key(&(Verdict::Holds, name))).collect();
    println!("rules that held for no caption or phase: {unseen:#?}");
    let with_true_sentence = planted::require_verdict(true_sentences::TRUE_SENTENCES, Verdict::Holds);
    unseen.retain(|name| !with_true_sentence.contains(name));
    assert!(
        is_one_seed() || unseen.is_empty(),
        "these rules never hold; add a true sentence to true_sentences.rs: {unseen:#?}"
    );
}

fn check_databases() {
    let rules = [
        "this many voters are up",
        "they have this fault",
        "a side has this many votes",
        "a mark names whom it happened to",
    ];
    check_seeds(&database_seeds(52), with_faults, check, &rules);
}

fn check_services() {
    check_seeds(&service_seeds(27), service_with_faults, check, &["they still send requests to it"]);
}

fn check_built_in_scenarios() {
    let violations = Mutex::new(Vec::new());
    on_all_cores(BUILT_IN, |(name, seconds)| {
        let mut findings = Findings::default();
        check_until(&scenario(name), seconds * SECOND, &mut findings);
        let found = findings.violations().map(|(rule, details)| format!("{name}: {rule}: {details}"));
        violations.lock().expect("the lock is not poisoned").extend(found);
    });
    let violations = violations.into_inner().expect("the lock is not poisoned");
    assert!(violations.is_empty(), "{violations:#?}");
}

/// Returns the built-in scenario with this name, or else reads the text as YAML.
fn scenario(name_or_yaml: &str) -> Scenario {
    ha_lab_script::install();
    preset(name_or_yaml).map_or_else(|| read(name_or_yaml).expect(name_or_yaml), Preset::scenario)
}

#[test]
fn faults_of_different_kinds_at_one_time_have_a_mark_each() {
    let scenario = read("database: 3\nevents: [3s: kill A, 3s: slow B 5x, 3s: gray C]").unwrap();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(3_500_000));
    let names = Names::of_player(&player);
    let writer = ha_lab_view::timeline::marks::MarkWriter::new(Lang::En, &names, player.run().layout());
    let marks = writer.marks(player.key_events().iter(), SimTime::ZERO, std::iter::empty());
    assert_eq!(marks.iter().map(|mark| mark.labels(Lang::En)[1].clone()).collect::<Vec<_>>(), ["A", "B", "C"]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let last_fault_us = scenario.faults.scheduled.iter().filter_map(|it| it.at_us).max().unwrap_or(0);
    check_until(scenario, last_fault_us + 15 * SECOND, findings);
}

fn check_until(scenario: &Scenario, end_us: Micros, findings: &mut Findings) {
    let mut player = Player::new(scenario.clone());
    let mut facts = Facts::at_start(player.world());
    let mut trace = Trace::default();
    player.simulate_into(SimTime::ZERO, SimTime::from_us(end_us), &mut trace);
    for at in (0..end_us).step_by(STEP_US).skip(1).map(SimTime::from_us) {
        if player.play(at, || false) < at {
            return;
        }
        facts.read(&mut trace, at);
        labels::check_sides(&player, &facts, findings);
        let (judge, names) = (Judge { facts: &facts, world: player.world(), scenario }, Names::of_player(&player));
        let mut require = |sentence: &Sentence, text: &dyn Fn() -> String| {
            let (name, verdict) = judge.sentence(sentence);
            *VERDICTS.lock().expect("the lock is not poisoned").entry((verdict, name)).or_default() += 1;
            if verdict != Verdict::Unchecked {
                findings.require(name, verdict == Verdict::Holds, || format!("at {} ms: {}", at.us() / 1_000, text()));
            }
        };
        let (assessment, mut captions) = (Assessment::of(&player), vec![Narration::of(&player).caption]);
        if let Some(phase) = assessment.phase {
            require(&Sentence::Phase(phase), &|| format!("{phase:?}: {}", captions[0].text(Lang::En, &names)));
        }
        // Why? can choose any chain that waits.
        for chain in Chain::all(player.run()).into_iter().filter(|chain| chain.waits() && assessment.point.is_some()) {
            captions.extend(assessment.clone().of_causes(&player, Some(chain), &|_| false).map(Caption::of_reason));
        }
        for caption in &captions {
            for sentence in Sentence::all_of(caption) {
                require(&sentence, &|| caption.text(Lang::En, &names));
            }
        }
    }
    labels::check_marks(&player, &facts, findings);
}
