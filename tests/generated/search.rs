//! Runs a check on many generated scenarios, counts how often each rule applied and failed, and shrinks the failures.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use ha_lab_engine::scenario::Scenario;
use ha_lab_test_support::sampling::{is_one_seed, on_all_cores, sample_every, sample_or};

use crate::description::Description;
use crate::generator::{FIRST_KUBERNETES_SEED, TURNS, seeds_of_every_system};
use crate::known_failures::{KNOWN_FAILURES, KnownFailure};

/// The most scenarios that are tried to shrink one failure.
const MAX_SHRINK_ATTEMPTS: usize = 150;

/// A check of one scenario. It reads its premises from the scenario, so that it also holds for a shrunk one.
pub type Check = fn(&Description, &Scenario, &mut Findings);

/// The rules that applied to one scenario, each with its first violation.
#[derive(Default)]
pub struct Findings(BTreeMap<&'static str, Option<String>>);

impl Findings {
    /// Records that a rule applies, and the details if it doesn't hold.
    pub fn require(&mut self, rule: &'static str, holds: bool, details: impl FnOnce() -> String) {
        let violation = self.0.entry(rule).or_default();
        if !holds {
            violation.get_or_insert_with(details);
        }
    }

    /// Returns whether a rule holds, if it applies.
    pub fn holds(&self, rule: &str) -> Option<bool> {
        self.0.get(rule).map(Option::is_none)
    }

    /// Returns the rules that don't hold, each with its first violation.
    pub fn violations(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.0.iter().filter_map(|(rule, violation)| Some((*rule, violation.as_deref()?)))
    }

    fn of(description: &Description, check: Check) -> Self {
        let mut findings = Self::default();
        if let Ok(scenario) = description.scenario() {
            let result = catch_unwind(AssertUnwindSafe(|| check(description, &scenario, &mut findings)));
            findings.require(NO_PANIC, result.is_ok(), || "see the message above".to_owned());
        }
        findings
    }
}

const NO_PANIC: &str = "nothing panics";

/// Calls [`search_seeds`] with `count` seeds at full size. The sample has each system once.
pub fn search(count: u64, generate: fn(u64) -> Description, check: Check, rules: &[&str]) {
    search_seeds(sample_or(TURNS as u64, count), generate, check, rules);
}

/// Like [`search`], for a slow check. Its sample is every third seed of the usual one, which still has every range of seeds.
pub fn search_slowly(count: u64, generate: fn(u64) -> Description, check: Check, rules: &[&str]) {
    let seeds = seeds_of_every_system(sample_or(TURNS as u64, count));
    check_seeds(&sample_every(3, seeds).collect::<Vec<_>>(), generate, check, rules);
}

/// Calls [`check_seeds`] with [`seeds_of_every_system`].
pub fn search_seeds(count: u64, generate: fn(u64) -> Description, check: Check, rules: &[&str]) {
    check_seeds(&seeds_of_every_system(count), generate, check, rules);
}

/// Checks the scenarios of some seeds, and panics with a shrunk scenario for each rule that failed, unless [`KNOWN_FAILURES`]
/// lists the seed.
///
/// `rules` have to apply to at least one scenario, so that a premise can't switch a rule off unnoticed.
pub fn check_seeds(seeds: &[u64], generate: fn(u64) -> Description, check: Check, rules: &[&str]) {
    check_except(KNOWN_FAILURES, seeds, generate, check, rules);
}

fn check_except(known: &[KnownFailure], seeds: &[u64], generate: fn(u64) -> Description, check: Check, rules: &[&str]) {
    let results = Mutex::new(BTreeMap::<&str, (Vec<u64>, BTreeMap<u64, String>)>::new());
    on_all_cores(seeds, |&seed| {
        for (rule, violation) in Findings::of(&generate(seed), check).0 {
            let mut results = results.lock().expect("the lock is not poisoned");
            let (applied, violations) = results.entry(rule).or_default();
            applied.push(seed);
            violations.extend(violation.map(|details| (seed, details)));
        }
    });
    let results = results.into_inner().expect("the lock is not poisoned");
    let mut report = String::new();
    for (rule, (applied, violations)) in &results {
        let on_kubernetes = applied.iter().filter(|seed| **seed >= FIRST_KUBERNETES_SEED).count();
        println!(
            "{rule}: failed in {} of {} scenarios ({on_kubernetes} on Kubernetes)",
            violations.len(),
            applied.len()
        );
        let Surprises { new, passing } = Surprises::of(known, rule, seeds, violations);
        if !passing.is_empty() {
            let _ = writeln!(report, "\n{rule}: remove these seeds from known_failures.rs: {passing:?}");
        }
        if let Some(seed) = new.first() {
            let details = &violations[seed];
            let (small, details) = shrink(generate(*seed), details.clone(), check, rule);
            let path = save(&small, &rule.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-"));
            let _ =
                writeln!(report, "\n{rule}: {details}\nHALAB_SEED={seed}, or: halab run {}\n\n{small}", path.display());
        }
    }
    assert!(report.is_empty(), "{report}");
    let unused: Vec<_> = rules.iter().filter(|rule| !results.contains_key(**rule)).collect();
    // `HALAB_SEED` selects one scenario, to which not every rule applies.
    assert!(unused.is_empty() || is_one_seed(), "these rules applied to no scenario: {unused:?}");
}

/// The seeds for which a rule's result isn't what the known failures say.
pub struct Surprises {
    /// The seeds that violate the rule, and aren't listed.
    pub new: Vec<u64>,
    /// The listed seeds that don't violate it.
    pub passing: Vec<u64>,
}

impl Surprises {
    /// Compares the violations of a rule among `seeds` with the known ones, and prints them.
    pub fn of(known: &[KnownFailure], rule: &str, seeds: &[u64], violations: &BTreeMap<u64, String>) -> Self {
        let cause = |seed: &u64| known.iter().find(|it| it.rule == rule && it.seeds.contains(seed)).map(|it| it.cause);
        for (seed, details) in violations {
            println!("  seed {seed}, {}: {rule}: {details}", cause(seed).unwrap_or("NEW"));
        }
        let is_passing = |seed: &u64| cause(seed).is_some() && !violations.contains_key(seed);
        Self {
            new: violations.keys().copied().filter(|seed| cause(seed).is_none()).collect(),
            passing: seeds.iter().copied().filter(is_passing).collect(),
        }
    }
}

/// Panics unless each of the exempt `seeds` still violates one of `rules` in `strict`, the check without its exemptions.
pub fn assert_exemptions_are_needed(seeds: &[u64], generate: fn(u64) -> Description, strict: Check, rules: &[&str]) {
    on_all_cores(seeds, |&seed| {
        let findings = Findings::of(&generate(seed), strict).0;
        let is_needed = rules.iter().any(|rule| findings.get(rule).is_some_and(Option::is_some));
        assert!(
            is_needed,
            "seed {seed} no longer violates {rules:?}: remove its exemption, and update docs/metrics.md"
        );
    });
}

/// Simplifies a scenario for as long as it violates the rule. Returns it with the details of its violation.
fn shrink(mut best: Description, mut details: String, check: Check, rule: &str) -> (Description, String) {
    // After a success, the search continues at the same position, because the steps before it have just failed.
    let (mut position, mut failures_in_a_row) = (0, 0);
    for _ in 0..MAX_SHRINK_ATTEMPTS {
        let mut candidates = best.simpler();
        if failures_in_a_row >= candidates.len() {
            break;
        }
        position %= candidates.len();
        let candidate = candidates.swap_remove(position);
        if let Some(violation) = Findings::of(&candidate, check).0.remove(rule).flatten() {
            (best, details, failures_in_a_row) = (candidate, violation, 0);
        } else {
            (position, failures_in_a_row) = (position + 1, failures_in_a_row + 1);
        }
    }
    (best, details)
}

/// Writes a scenario to a file in the directory for test files.
pub fn save(description: &Description, name: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("generated-{name}.yaml"));
    std::fs::write(&path, description.to_string()).expect("the directory for test files can be written");
    path
}

#[test]
fn a_generated_failure_shrinks_to_its_cause() {
    const RULE: &str = "there is no cache";
    let check: Check = |_, scenario, findings| {
        findings.require(RULE, scenario.layout().service.caches.is_empty(), String::new);
    };
    let has_cache = |description: &Description| Findings::of(description, check).0[RULE].is_some();
    let large = (0..200).map(crate::generator::generate).find(has_cache).expect("a scenario with a cache");
    let (small, _) = shrink(large.clone(), String::new(), check, RULE);
    assert!(has_cache(&small) && small.settings.len() <= 4 && large.settings.len() > 10, "{large}\n{small}");
}

#[test]
fn the_exemption_of_a_generated_seed_fails_unless_its_rule_is_violated() {
    let check: Check = |_, _, findings| {
        findings.require("holds", true, String::new);
        findings.require("is violated", false, String::new);
    };
    let passes =
        |rule| catch_unwind(|| assert_exemptions_are_needed(&[0], crate::generator::generate, check, &[rule])).is_ok();
    assert_eq!(["is violated", "holds", "doesn't apply"].map(passes), [true, false, false]);
}

#[test]
fn a_generated_failure_passes_only_while_it_is_listed_and_fails() {
    const RULE: &str = "the seed is even";
    let generate =
        |seed| Description { settings: vec![("database".into(), "3".into()), ("seed".into(), format!("{seed}"))] };
    let check: Check = |_, scenario, findings| findings.require(RULE, scenario.seed % 2 == 0, String::new);
    let passes = |rule, seeds| {
        let known = [KnownFailure { rule, cause: "it is odd", seeds }];
        catch_unwind(|| check_except(&known, &[0, 1, 2, 3], generate, check, &[RULE])).is_ok()
    };
    assert!(passes(RULE, &[1, 3]));
    assert!(!passes(RULE, &[1]) && !passes(RULE, &[1, 2, 3]) && !passes("another rule", &[1, 3]));
}
