//! Compares the lab with the recorded experiments on the real programs. `docs/contributing/fidelity.md` has the method.

mod comparison;
mod known;
mod locks;
mod recorded;
mod simulated;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use comparison::{Comparison, Difference};
use ha_lab_engine::scenario::products::{Evidence, Setting, products, tables_of};
use ha_lab_engine::scenario::to_value;
use ha_lab_test_support::{is_updating, sampling};
use known::{is_as_listed, known_differences};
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

/// Returns the manual's section on the known differences.
fn manual() -> String {
    let page = std::fs::read_to_string(root().join("docs/contributing/fidelity-tables.md")).unwrap();
    page[page.find("## Known differences").unwrap()..page.find("## Imported").unwrap()].to_owned()
}

/// Returns a row of `agreement.csv`.
fn result_row(label: &str, comparisons: &[&Comparison<'_>]) -> String {
    let count = |holds: &dyn Fn(&Comparison<'_>) -> bool| comparisons.iter().filter(|it| holds(it)).count();
    let [outcomes, times] =
        [Difference::Outcome, Difference::Time].map(|difference| count(&|it| it.agrees(difference)));
    let reads = match count(&|it| it.experiment.client.has_reader) {
        0 => "-".to_owned(),
        readers => format!("{} of {readers}", readers - count(&|it| !it.agrees(Difference::Reads))),
    };
    let losses = count(&|it| it.experiment.runs.iter().any(|run| run.lost > 0));
    let [single, races] = [false, true].map(|is_race| match count(&|it| it.is_race() == is_race) {
        0 => "-".to_owned(),
        all => format!("{} of {all}", count(&|it| it.is_race() == is_race && it.agrees(Difference::Outcome))),
    });
    let mut widths: Vec<u64> = comparisons.iter().map(|it| it.range_ms()).collect();
    widths.sort_unstable();
    let [median, widest] = [widths.len() / 2, widths.len() - 1].map(|rank| widths[rank] as f64 / 1e3);
    format!(
        "{label},{},{outcomes},{single},{races},{times},{reads},{losses},{median:.1} s,{widest:.1} s\n",
        comparisons.len()
    )
}

/// `HALAB_EXPERIMENTS` selects experiments by parts of their names.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn only_the_known_differences_remain() {
    let (filter, manual) = (std::env::var("HALAB_EXPERIMENTS").unwrap_or_default(), manual());
    let mut experiments = experiments();
    experiments.retain(|experiment| filter.split(' ').any(|part| experiment.name.contains(part)));
    assert!(!experiments.is_empty(), "no experiment matches {filter}");
    let experiments: Vec<_> = sampling::sample_every(if filter.is_empty() { 6 } else { 1 }, experiments).collect();
    let comparisons = compare(&experiments, sampling::is_full_size());
    let all: Vec<_> = comparisons.iter().inspect(|comparison| println!("{comparison}")).collect();
    if sampling::is_full_size() {
        let products = all.chunk_by(|first, second| first.experiment.product == second.experiment.product);
        let rows: Vec<_> =
            products.map(|own| result_row(&own[0].experiment.product, own)).chain([result_row("all", &all)]).collect();
        let header = "product,experiments,same outcome,with one outcome,in races,same times,same read times,\
             lost writes,median range,widest range";
        let (table, file) =
            (format!("{header}\n{}", rows.concat()), root().join("tests/measured/results/agreement.csv"));
        println!("\n{table}");
        if filter.is_empty() {
            if is_updating() {
                std::fs::write(&file, &table).unwrap();
            }
            assert!(std::fs::read_to_string(file).unwrap() == table, "run HALAB_UPDATE=1 ./dev fidelity compare");
        }
    }
    let known = known_differences(&manual);
    let changed = all.iter().filter(|it| !is_as_listed(&known, it));
    let changed: Vec<_> = changed.map(|comparison| &comparison.experiment.name).collect();
    assert!(changed.is_empty(), "differences.json lists other differences or lower bounds for {changed:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_known_difference_fails_when_it_exceeds_its_bound() {
    let mut experiment = experiments().into_iter().find(|it| it.name == "etcd/1-01").unwrap();
    let is_allowed = |comparison: &Comparison<'_>, cells: &str| {
        is_as_listed(&known_differences(&format!("| `etcd/1-01` | {cells} |")), comparison)
    };
    assert!(!is_allowed(&Comparison::of(&experiment, false), "time | 70 s"), "it agrees");

    experiment.runs[0].requests.gap_ms += 60_000;
    let slower = Comparison::of(&experiment, false);
    assert!(is_allowed(&slower, "time | 70 s"));
    assert!(!is_allowed(&slower, "time | 50 s"));
    assert!(!is_allowed(&slower, "reads | 70 s"));

    experiment.runs[0].lost = 1;
    let lossy = Comparison::of(&experiment, false);
    let outcomes = Vec::from_iter(lossy.lab_outcomes()).join("`, `");
    assert!(is_allowed(&lossy, &format!("outcome | 70 s, `{outcomes}`")));
    assert!(!is_allowed(&lossy, &format!("outcome | 50 s, `{outcomes}`")));
    assert!(!is_allowed(&lossy, "outcome | 70 s, `[E] down`"));
}

#[test]
fn every_data_store_has_six_experiments_that_read_and_can_lose_writes() {
    let mut all = experiments();
    all.retain(|experiment| {
        let mut events = experiment.events.iter().map(|(_, line)| line);
        experiment.runs.iter().all(|run| run.reads.is_some())
            && events.any(|line| line.starts_with("cut A"))
            && events.any(|line| line == "kill A" || line == "process_crash A")
    });
    for product in ["etcd", "mongodb", "mysql-group-replication", "patroni", "redis-sentinel", "zookeeper"] {
        assert!(all.iter().filter(|it| it.product == product).count() >= 6, "{product}");
    }
}

/// A setting is compared if the lab agrees with the real program under at least two of its values.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_tables_list_the_settings_that_were_compared() {
    let manual = manual();
    let differing: BTreeSet<_> = known_differences(&manual).into_iter().flat_map(|row| row.experiments).collect();
    let mut values: BTreeMap<(&str, &str), BTreeSet<String>> = BTreeMap::new();
    let counts = |it: &&Experiment| it.lock_manager().is_none() && !differing.contains(it.name.as_str());
    for experiment in experiments().iter().filter(counts) {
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

#[test]
fn each_member_returns_the_same_value_as_the_real_one() {
    let all = recorded::recordings("values");
    assert_eq!(all.len(), 10);
    let mut differing = Vec::new();
    for experiment in &all {
        let simulation = simulated::Simulation::of(experiment).unwrap();
        let other = (1..=3).map(|seed| simulation.values(seed)).find(|values| *values != experiment.values);
        differing.extend(other.map(|values| (&experiment.name, values)));
    }
    assert_eq!(differing, []);
}
