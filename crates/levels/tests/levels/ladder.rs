//! Each level needs its own idea, and catches the usual mistakes.

use ha_lab_levels::{Check, HandIn, Harm, Level, Progress, Report, text};
use ha_lab_test_support::sampling::{on_all_cores, sample_or};
use ha_lab_text::Lang;

use super::{play, solution};

fn check(source: &str) -> Report {
    Check::up_to(Level::LAST, source).unwrap().finish()
}

fn changed(level: u8, changes: &[(&str, &str)]) -> String {
    changes.iter().fold(solution(level).to_owned(), |source, (old, new)| {
        assert!(source.contains(old), "{old}");
        source.replace(old, new)
    })
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn each_solution_passes_its_level_and_fails_the_next() {
    on_all_cores(Level::all(), |level| {
        let report = Check::with_seeds(sample_or(5, 100), level.solution()).unwrap().finish();
        assert_eq!(report.passed, level.number(), "{:?}", text::failure(Lang::En, &report));
        // The stage plays the same run from its schedule.
        let replay = report.replay.unwrap();
        // The check has ended 2 s before the scenario. Lost writes are counted only after the call that has lost them.
        let checked_at = ha_lab_sim::SimTime::from_us(replay.scenario.until_us - 2_000_000);
        let mut player = play(replay.scenario, 0);
        player.seek(replay.end);
        match replay.harm {
            Some(Harm::TwoMasters { .. } | Harm::FollowsReplaced { .. }) => {
                assert!(player.metrics_recorder().dual_master());
            }
            Some(Harm::LostWrites { count, .. }) => {
                player.seek(checked_at);
                assert_eq!(player.metrics_recorder().losses().lost, count);
            }
            _ => assert_eq!(player.run().skipped(), []),
        }
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn wrong_solutions_fail_for_their_own_reason() {
    let at = |ms| {
        format!(r#"fn on_tick() {{ if now() > {ms} {{ if me == "B" {{ promote(); }} else {{ follow("B"); }} }} }}"#)
    };
    let compare = "compare(m.last, last_entry()) < 0";
    let wrong = [
        ("doing nothing", String::new(), 1, "couldn't write"),
        ("the starting point", Level::FIRST.starting_point(Lang::Zh).to_owned(), 1, "couldn't write"),
        ("never serving", changed(8, &[("now() < this.lease", "false")]), 1, "couldn't write"),
        ("an early fixed time", at(2_500), 1, "before anything had failed"),
        ("a late fixed time", at(4_600), 1, "couldn't write"),
        (
            "handing over to all",
            changed(1, &[("send(peers[0], ", "broadcast("), ("follow(sender);", "")]),
            1,
            "Two masters",
        ),
        ("following nobody", changed(1, &[("follow(sender);", "")]), 1, "doesn't follow"),
        ("waiting for all copies", changed(8, &[("copies >= 2", "copies == 3")]), 1, "couldn't write"),
        ("a short timeout", changed(2, &[("2000", "300")]), 2, "Two masters"),
        ("voting against a live master", changed(4, &[("QUIET = 1000", "QUIET = 0")]), 3, "Two masters"),
        ("voting twice", changed(8, &[(" && is_new", "")]), 4, "had already won"),
        ("a long lease", changed(8, &[("LEASE = 900", "LEASE = 2500")]), 5, "Two masters"),
        ("timing the lease from the reply", changed(8, &[("m.sent + LEASE", "now() + LEASE")]), 5, "old replies"),
        ("acknowledging alone", changed(8, &[("copies >= 2", "true")]), 6, "Writes are lost"),
        (
            "electing the longest log",
            changed(8, &[(compare, "m.last.index < last_entry().index")]),
            7,
            "logs many writes",
        ),
        ("comparing only epochs", changed(8, &[(compare, "m.last.epoch < last_entry().epoch")]), 7, "falls behind"),
        (
            "taking the epoch from the log",
            changed(8, &[(r#"load("epoch", 0)"#, "last_entry().epoch")]),
            8,
            "had already won",
        ),
    ];
    on_all_cores(wrong, |(name, source, level, reason)| {
        let failure = text::failure(Lang::En, &check(&source)).unwrap_or_default();
        assert!(failure.starts_with(&format!("Level {level} ")) && failure.contains(reason), "{name}: {failure}");
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn other_reasonable_choices_pass() {
    let by_rank = "1500 + 600 * [\"A\", \"B\", \"C\"].index_of(me)";
    on_all_cores([("random(1500, 3000)", "random(3000, 5000)"), ("random(1500, 3000)", by_rank)], |change| {
        assert_eq!(text::failure(Lang::En, &check(&changed(8, &[change]))), None, "{change:?}");
    });
}

#[test]
fn every_level_has_its_texts_in_both_languages() {
    for level in Level::all() {
        for part in [Level::title, Level::goal, Level::in_raft] {
            assert!(part(level, Lang::En).len() > 5 && !part(level, Lang::Zh).is_ascii());
        }
        let shape = |lang| (level.hints(lang).count(), level.starting_point(lang).lines().count());
        assert!(shape(Lang::En) == shape(Lang::Zh) && shape(Lang::En).0 > 1 && shape(Lang::En).1 > 0);
    }
}

#[test]
fn progress_and_hand_ins_of_format_1_open() {
    let stored = r#"{"format":1,"level":4,"source":"// new","earlier":["// old"],"reached":2,"revealed":[1]}"#;
    let mut progress = Progress::from_json(stored).unwrap();
    progress.reveal();
    progress.record_pass(5);
    assert_eq!(Level::all().filter(|level| progress.is_solved(*level)).map(Level::number).collect::<Vec<_>>(), [2, 5]);
    assert_eq!(progress.earlier, ["// new", "// old"]);
    let header = serde_json::json!({"code_hand_in": {"format": 1, "student": {"name": "Ada", "number": "7"}, "revealed": [1, 3, 4]}});
    let hand_in = HandIn::from_value(&header).unwrap().unwrap();
    assert_eq!((hand_in.file_name(), hand_in.revealed), ("7-Ada-code.json".into(), progress.revealed));
}
