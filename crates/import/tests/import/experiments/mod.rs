//! Compares the lab with the recorded experiments on the real programs. `docs/experiments.md` has the method.

mod comparison;
mod recorded;
mod simulated;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use comparison::Comparison;
use ha_lab_engine::scenario::products::{Evidence, Setting, products, tables_of};
use ha_lab_engine::scenario::to_value;
use ha_lab_test_support::sampling;
use recorded::{Experiment, experiments, root};

fn compare(experiments: &[Experiment], all_seeds: bool) -> Vec<Comparison<'_>> {
    let all = Mutex::new(Vec::new());
    sampling::on_all_cores(experiments, |experiment| {
        let comparison = Comparison::of(experiment, all_seeds);
        all.lock().unwrap().push(comparison);
    });
    let mut all = all.into_inner().unwrap();
    all.sort_by_key(|comparison| &comparison.experiment.name);
    all
}

fn manual() -> String {
    std::fs::read_to_string(root().join("docs/experiments.md")).unwrap_or_default()
}

/// Returns what the manual's table of known differences lists for an experiment.
fn known_difference<'a>(manual: &'a str, name: &str) -> Option<&'a str> {
    let row = manual.lines().find(|line| line.starts_with('|') && line.contains(&format!("`{name}`")))?;
    row.split('|').nth(2).map(str::trim)
}

/// Returns a row of the manual's table of results.
fn result_row(label: &str, comparisons: &[&Comparison<'_>]) -> String {
    let count = |holds: &dyn Fn(&Comparison<'_>) -> bool| comparisons.iter().filter(|it| holds(it)).count();
    let (outcomes, times, races) =
        (count(&|it| it.has_same_outcome()), count(&|it| it.has_same_times()), count(&|it| it.is_race()));
    let mut widths: Vec<u64> =
        comparisons.iter().map(|it| it.gaps_ms().end().saturating_sub(*it.gaps_ms().start())).collect();
    widths.sort_unstable();
    let [median, widest] = [widths.len() / 2, widths.len() - 1].map(|rank| widths[rank] as f64 / 1e3);
    format!("| {label} | {} | {outcomes} | {times} | {races} | {median:.1} s | {widest:.1} s |", comparisons.len())
}

/// `HALAB_EXPERIMENTS` selects experiments by parts of their names.
#[test]
fn only_the_known_differences_remain() {
    let (filter, manual) = (std::env::var("HALAB_EXPERIMENTS").unwrap_or_default(), manual());
    let mut experiments = experiments();
    experiments.retain(|experiment| filter.split(' ').any(|part| experiment.name.contains(part)));
    assert!(!experiments.is_empty(), "no experiment matches {filter}");
    let comparisons = compare(&experiments, sampling::is_full_size());
    let all: Vec<_> = comparisons.iter().inspect(|comparison| println!("{comparison}")).collect();
    if sampling::is_full_size() {
        let products = all.chunk_by(|first, second| first.experiment.product == second.experiment.product);
        let rows: Vec<_> =
            products.map(|own| result_row(&own[0].experiment.product, own)).chain([result_row("all", &all)]).collect();
        let table = rows.join("\n");
        println!(
            "\n| product | experiments | same outcome | same times | races | median range | widest range |\n{table}"
        );
        assert!(!filter.is_empty() || manual.contains(&table), "update the results in docs/experiments.md");
    }
    let changed = all.iter().filter(|it| it.difference() != known_difference(&manual, &it.experiment.name));
    let changed: Vec<_> = changed.map(|comparison| &comparison.experiment.name).collect();
    assert!(changed.is_empty(), "docs/experiments.md lists other differences for {changed:?}");
}

/// A setting is compared if the lab agrees with the real program under at least two of its values.
#[test]
fn the_tables_list_the_settings_that_were_compared() {
    let manual = manual();
    let mut values: BTreeMap<(&str, &str), BTreeSet<String>> = BTreeMap::new();
    for experiment in experiments().iter().filter(|experiment| known_difference(&manual, &experiment.name).is_none()) {
        let scenario = experiment.scenario().unwrap();
        let table = tables_of(&scenario).into_iter().find(|table| table.name == experiment.product).unwrap();
        for reading in table.read(&to_value(&scenario)).into_iter().filter(|reading| reading.is_active) {
            values.entry((&table.name, &reading.setting.name)).or_default().insert(reading.text);
        }
    }
    let mut wrong = Vec::new();
    for table in products().iter().map(|product| product.in_service().unwrap_or(product)) {
        let names = |holds: &dyn Fn(&Setting) -> bool| {
            table.settings.iter().filter(|it| holds(it)).map(|it| &it.name).collect::<Vec<_>>()
        };
        let derived = names(&|setting| {
            values.get(&(table.name.as_str(), setting.name.as_str())).is_some_and(|values| values.len() > 1)
        });
        if derived != names(&|setting| table.evidence_for(setting) == Evidence::Compared) {
            wrong.push(format!("{}.json needs \"compared\": {derived:?}", table.name));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn patroni_has_run_with_every_pair_of_values() {
    let all: Vec<_> = experiments().into_iter().filter(|it| it.product == "patroni").map(|it| it.settings).collect();
    let distinct = |names: &[&String]| {
        all.iter()
            .map(|settings| names.iter().map(|name| settings[*name].to_string()).collect::<Vec<_>>())
            .collect::<BTreeSet<_>>()
            .len()
    };
    for first in all[0].keys() {
        assert!(distinct(&[first]) > 1, "{first}");
        for second in all[0].keys().filter(|second| *second > first) {
            assert_eq!(distinct(&[first, second]), distinct(&[first]) * distinct(&[second]), "{first}, {second}");
        }
    }
}
