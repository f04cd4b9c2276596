//! Seeded changes to the files in `tests/files`: damage never causes a panic, and a harmless change never changes the result.

use std::path::Path;

use ha_lab_engine::scenario::to_yaml;
use ha_lab_import::properties::check;
use ha_lab_import::{File, recognize};
use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::sampling::{sample_or, seeds};

const SCRAPS: [&str; 20] = [
    "{",
    "}",
    ";",
    "\"",
    "'",
    "\\",
    "#",
    "!",
    ":",
    "=",
    "\n",
    "\t",
    "{{ x }}",
    "${X:-",
    "{% for x in y %}",
    "主",
    "-1",
    "0",
    "99999999999999999999",
    "10.1.2.3",
];

fn files() -> Vec<File> {
    let entries = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/files")).unwrap();
    let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    let read =
        |path: &Path| File::new(path.file_name().unwrap().to_str().unwrap(), std::fs::read_to_string(path).unwrap());
    paths.iter().map(|path| read(path)).collect()
}

fn below(rng: &mut Rng, count: usize) -> usize {
    rng.between(0, count.max(1) as u64 - 1) as usize
}

fn damage(text: &str, rng: &mut Rng) -> String {
    let mut words: Vec<&str> = text.split_inclusive([' ', '\n', '=', ':']).collect();
    for _ in 0..=below(rng, 4) {
        let (at, other) = (below(rng, words.len()), below(rng, words.len()));
        match below(rng, 6) {
            0 => words[at] = "",
            1 => words.swap(at, other),
            2 => words.insert(at, words[other]),
            3 => words.truncate(at.max(other) + 1),
            4 => words[at] = SCRAPS[below(rng, SCRAPS.len())],
            _ => words.insert(at, SCRAPS[below(rng, SCRAPS.len())]),
        }
    }
    words.concat()
}

#[test]
fn the_files_cover_every_product() {
    let mut products: Vec<_> =
        files().iter().map(|file| recognize(&file.text).expect(&file.name).name.as_str()).collect();
    products.sort_unstable();
    products.dedup();
    assert_eq!(products, ["etcd", "haproxy", "keepalived", "nginx", "patroni", "redis-sentinel", "zookeeper"]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn damaged_files_give_a_valid_scenario_or_an_error() {
    let files = files();
    let mut outcomes = [0, 0];
    for seed in seeds(sample_or(300, 5_000)) {
        let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
        let mut damaged = Vec::new();
        for number in 0..=below(&mut rng, 3) {
            let file = &files[below(&mut rng, files.len())];
            damaged.push(File::new(number.to_string(), damage(&file.text, &mut rng)));
        }
        let outcome = std::panic::catch_unwind(|| check(&damaged).is_some());
        outcomes[usize::from(outcome.unwrap_or_else(|_| panic!("seed {seed}: {damaged:#?}")))] += 1;
    }
    assert!(outcomes == [0, 1] || outcomes == [1, 0] || outcomes.iter().all(|count| *count > 30), "{outcomes:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_damaged_deployment_gives_a_plan_or_an_error() {
    for seed in seeds(sample_or(75, 3_000)) {
        let text = damage(include_str!("deployments/shop.yaml"), &mut Rng::keyed(seed, Domain::Schedule, 0, 0));
        let plan = || check(&[File::new("f", &text)]).as_ref().map(ha_lab_import::review::Plan::new);
        assert!(std::panic::catch_unwind(plan).is_ok(), "seed {seed}: {text}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn line_breaks_comments_and_the_file_name_change_nothing() {
    for file in files() {
        let expected = check(std::slice::from_ref(&file)).expect(&file.name).scenario;
        for (start, line_break) in [("\u{feff}", "\r\n"), ("# 注释: ttl 1 { inter 1\n\n", "\n"), ("", "\r")] {
            let text = format!("{start}{}", file.text.replace('\n', line_break));
            let imported = check(&[File::new("notes.txt", text)]).expect(&file.name);
            assert_eq!(imported.scenario, expected, "{}: {start:?}, {line_break:?}", file.name);
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_address_in_place_of_any_word_stays_out_of_the_scenario() {
    for file in files() {
        let words: Vec<&str> = file.text.split_inclusive([' ', '\n', '=', ',']).collect();
        for seed in seeds(sample_or(10, 500)) {
            let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
            let address =
                ["198.51.100.77", "ip-198-51-100-77", "db.intranet.example", "[fd00::198]"][below(&mut rng, 4)];
            let mut changed: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
            let word = &mut changed[below(&mut rng, words.len())];
            *word = format!("{address}{}", word.chars().last().unwrap());
            let Some(imported) = check(&[File::new("file", changed.concat())]) else { continue };
            let yaml = to_yaml(&imported.scenario);
            assert!(!yaml.contains("198") && !yaml.contains("intranet"), "{}, seed {seed}:\n{yaml}", file.name);
        }
    }
}
