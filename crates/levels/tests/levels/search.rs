//! The search breaks programs with one mistake, and no correct one. `HALAB_UPDATE=1` searches again, and rewrites the found runs.

use std::collections::BTreeMap;
use std::sync::Mutex;

use ha_lab_engine::player::Player;
use ha_lab_levels::search::{self, Counterexample, RUNS, Search};
use ha_lab_levels::{Check, Harm, Level, debugger, text};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::script;
use ha_lab_test_support::is_updating;
use ha_lab_test_support::sampling::{is_full_size, on_all_cores, sample_or};
use ha_lab_text::Lang;

const CORRECT: [(&str, &str); 3] = [
    ("raft", include_str!("../programs/raft.rhai")),
    ("ballots", include_str!("../programs/ballots.rhai")),
    ("waiting", include_str!("../programs/waiting.rhai")),
];
const FOUND: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/programs/found.txt");

/// Returns each mutant's name and source, and whether the search is known to miss it.
fn mutants() -> Vec<(&'static str, String, bool)> {
    let blocks = include_str!("../programs/mutants.txt").split("\n\n").filter(|block| !block.starts_with('#'));
    let mutant = |block: &'static str| {
        let lines: Vec<&str> = block.lines().collect();
        let [old, new] = [lines[1], lines[2]].map(|line| line.get(2..).unwrap_or_default().replace("\\n", "\n"));
        let (_, source) = CORRECT.into_iter().find(|(name, _)| lines[0].starts_with(name)).unwrap();
        assert_eq!(source.matches(&old).count(), 1, "{block}");
        (lines[0], source.replace(&old, &new), lines.len() > 3)
    };
    blocks.map(mutant).collect()
}

fn found_runs() -> BTreeMap<String, Counterexample> {
    let entry = |line: &str| {
        line.split_once(" = ").map(|(name, run)| (name.to_owned(), Counterexample::from_json(run).unwrap()))
    };
    std::fs::read_to_string(FOUND).unwrap().lines().map(|line| entry(line).unwrap()).collect()
}

fn searched(source: &str, runs: u64, threads: usize) -> Option<Counterexample> {
    Search::new(source, runs, None).run(threads, |_| true).found().cloned()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_correct_programs_pass_the_levels_and_survive_the_search() {
    on_all_cores(CORRECT.into_iter().chain([("level 8", Level::LAST.solution())]), |(name, source)| {
        assert_eq!(Check::up_to(Level::LAST, source).unwrap().finish().passed, 8, "{name}");
        assert_eq!(searched(source, sample_or(10, 3 * RUNS), 1), None, "{name}");
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_search_finds_the_stored_runs() {
    let (stored, all) = (found_runs(), Mutex::new(BTreeMap::new()));
    let is_early = |name: &str| stored.get(name).is_some_and(|found| found.run <= 8);
    on_all_cores(
        mutants()
            .into_iter()
            .filter(|(name, _, is_missed)| is_updating() || is_full_size() || !is_missed && is_early(name)),
        |mutant| {
            let (name, source, is_missed) = mutant;
            let found = if is_missed && is_updating() { None } else { searched(&source, RUNS, 1) };
            if is_updating() {
                let found = found.or(stored.get(name).cloned());
                all.lock().unwrap().extend(found.map(|found| (name, format!("{name} = {}\n", found.to_json()))));
            } else {
                assert_eq!(found.as_ref(), stored.get(name).filter(|_| !is_missed), "{name}");
            }
        },
    );
    if is_updating() {
        std::fs::write(FOUND, all.into_inner().unwrap().into_values().collect::<String>()).unwrap();
    }
}

/// The player's metrics and the debugger share no code with the search's monitor.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_found_run_shows_its_harm_in_the_player_and_spares_the_correct_program() {
    let stored = found_runs();
    on_all_cores(mutants(), |(name, source, is_missed)| {
        let Some(found) = stored.get(name) else { return assert!(is_missed, "{name}") };
        let (_, correct) = CORRECT.into_iter().find(|(base, _)| name.starts_with(base)).unwrap();
        assert_eq!(search::replay(found, correct).finish().harm, None, "{name}");
        let replay = search::replay(found, &source).finish();
        let mut player = Player::new(replay.scenario.clone());
        player.seek(replay.end);
        let programs = player.run().layout().data.iter().filter_map(|node| script::on(player.world(), *node));
        let serving = programs.filter(|program| program.serves).count();
        player.seek(SimTime::from_us(found.until_us));
        let (metrics, call) =
            (player.metrics_recorder().strict_metrics(player.now()), debugger::culprit(&player, &replay));
        let shows = match replay.harm.as_ref().and_then(Harm::violation).expect(name) {
            "lost_writes" => metrics.writes.lost > 0,
            // A master that thaws can serve and step down in one instant.
            "two_masters" => {
                serving >= 2 || serving == 1 && call.as_ref().is_some_and(|call| call.answer() == Some(true))
            }
            "error" => player.violation().is_some(),
            _ => call.is_some(),
        };
        assert!(shows && call.is_some() == replay.line.is_some(), "{name}: {:?}", replay.harm);
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn threads_agree_and_no_fault_of_a_found_run_can_be_left_out() {
    let source = Level::LAST.solution().replace("copies >= 2", "true");
    let found = searched(&source, 40, 1).unwrap();
    assert_eq!(searched(&source, 40, 3).as_ref(), Some(&found));
    for index in 0..found.faults.len() {
        let mut smaller = found.clone();
        smaller.faults.remove(index);
        assert_eq!(search::replay(&smaller, &source).finish().harm, None, "{found:?} without {index}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn lost_writes_are_blamed_on_the_follow_that_discards_them() {
    // A node that has forgotten its epoch follows the old master.
    let source = Level::LAST.solution().replace("load(\"epoch\", 0)", "0");
    let replay = Check::up_to(Level::LAST, &source).unwrap().finish().replay.unwrap();
    let verdict = text::what_happened(Lang::En, &replay);
    assert!(verdict.contains("followed A on line 53"), "{verdict}");
    let call = debugger::culprit(&Player::new(replay.scenario.clone()), &replay).unwrap();
    assert!(call.at == replay.end && call.heading(Lang::En).ends_with("gets `beat` from A"));
    assert!(call.details(Lang::En).contains(&("Line 53".into(), "`follow(\"A\")`".into())));
}

#[test]
fn a_step_stops_at_a_promotion_that_runs_the_same_lines_as_the_idle_ticks() {
    let player = crate::play(ha_lab_levels::system("fn on_tick() { if now() > 2000 { promote(); } }"), 1);
    let filter = debugger::Filter { node: Some(1), has_repeats: false };
    let step = debugger::step(&player, None, true, filter).unwrap();
    assert!((2_000_000..2_200_000).contains(&step.at.us()) && !step.effects().is_empty(), "{step:?}");
}

#[test]
fn a_kept_run_of_format_1_opens() {
    let kept =
        r#"{"format":1,"counterexample":{"run":7,"has_clients":false,"faults":[[1000000,"heal"]],"until_us":3000000}}"#;
    assert_eq!(Counterexample::from_json(kept).unwrap().faults.len(), 1);
    assert_eq!(Counterexample::from_json(&kept.replace("\"format\":1", "\"format\":2")), None);
}
