//! MySQL Group Replication's majorities and membership.

use super::{Outcome, database};

fn group(expel_timeout: u32, events: &str) -> Outcome {
    database(&format!("mysql-group-replication, member_expel_timeout: {expel_timeout}"), events).run(150, 1)
}

#[test]
fn a_majority_commits() {
    assert_eq!(group(30, "10s: kill C").outages(), [0.0; 0]);
    assert!(group(5, "10s: kill B C").is_down());
}

/// MySQL 9.6 took these times.
#[test]
fn a_failover_waits_for_one_expulsion() {
    for (expel_timeout, measured) in [(5, 22.9), (30, 38.5)] {
        let run = group(expel_timeout, "10s: kill A");
        assert!((run.downtime() / measured - 1.0).abs() < 0.1, "{:?}", run.outages());
        assert_eq!((run.promoted_nodes(), run.metrics().writes.lost), (vec![1], 0));
    }
}

#[test]
fn the_group_shrinks_when_members_leave_and_grows_when_they_return() {
    assert_eq!(group(5, "10s: stop B, 40s: stop C").outages(), [0.0; 0]);
    assert!(group(5, "10s: stop B, 40s: kill C").is_down());
    assert!(
        !group(5, "10s: stop B, 20s: kill C, 30s: kill A, 50s: restart A B C, 60s: promote A, 80s: kill A").is_down()
    );
}

#[test]
fn restarts_do_not_restore_a_lost_majority() {
    assert!(group(5, "10s: kill A B, 20s: restart A B").is_down());
    assert!(!group(5, "10s: kill B, 12s: restart B, 60s: kill A").is_down());
}

#[test]
fn promote_makes_a_primary_without_a_majority_a_group_of_its_own() {
    let run = |command| super::database("mysql-group-replication", &format!("5s: kill B C for 5s{command}")).run(60, 1);
    assert!(run("").is_down());
    let forced = run(", 30s: promote A");
    assert!(!forced.is_down() && forced.metrics().writes.lost == 0, "{:?}", forced.outages());
}

fn promoted_in_any_run(settings: &str, events: &str) -> Vec<Vec<usize>> {
    let setup = database(settings, events);
    let mut all: Vec<_> = (1..=12).map(|seed| setup.run(90, seed).promoted_nodes()).collect();
    all.sort();
    all.dedup();
    all
}

/// MySQL 9.6 elected B in all three cases.
#[test]
fn the_first_member_is_elected_even_if_it_was_cut_off_from_the_primary() {
    for (nodes, events) in [
        (3, "10s: cut A B, 12s: kill A"),
        (3, "10s: cut A B, 20s: kill A"),
        (4, "10s: cut A B, 10s: cut A C, 12s: kill A"),
    ] {
        let setup = database(&format!("mgr, nodes: {nodes}"), events);
        for run in setup.runs(90) {
            assert_eq!(
                (run.promoted_nodes(), run.is_down(), run.metrics().writes.lost),
                (vec![1], false, 0),
                "{events}"
            );
        }
    }
}

#[test]
fn a_cut_between_the_two_oldest_members_can_expel_either() {
    assert_eq!(promoted_in_any_run("mgr", "10s: cut A B"), [vec![], vec![1]]);
    assert_eq!(promoted_in_any_run("mgr", "10s: cut A C"), [[0; 0]]);
    assert_eq!(promoted_in_any_run("mgr", "10s: cut B C"), [[0; 0]]);
}

#[test]
fn a_member_expels_itself_although_the_primary_has_crashed_since() {
    assert!(database("mgr", "10s: cut A C, 28s: kill A").runs(120).all(|run| run.is_down()));
    assert!(database("mgr", "10s: cut A C, 18s: kill A").runs(120).all(|run| !run.is_down()));
    assert!(database("mgr, nodes: 4", "10s: cut A C, 28s: kill A").runs(120).all(|run| !run.is_down()));
}

/// MySQL 9.6 blocked writes for all of the 120 s that followed, and resumed when the link was repaired.
#[test]
fn a_member_that_joins_across_a_cut_link_blocks_writes() {
    let events = "2s: kill A, 32s: cut A C, 35s: restart A";
    assert!(group(5, events).is_down());
    assert!(!group(5, &format!("{events}, 55s: heal")).is_down());
    assert!(!group(5, &format!("{events}, 55s: kill A")).is_down());
}

/// MySQL 9.6 took 21.2 to 22.1 s in five runs, and 24.2 to 25.4 s in four.
#[test]
fn a_primary_that_restarts_at_once_sometimes_delays_the_election() {
    let longest_s = |events| {
        let setup = database("mgr, nodes: 4", events);
        let lengths = (1..=12).map(|seed| setup.run(60, seed).outages()[0]);
        lengths.fold((f64::MAX, 0.0_f64), |(least, most), it| (least.min(it), most.max(it)))
    };
    let (least, most) = longest_s("10s: kill process on A, 11s: restart A");
    assert!(least < 22.5 && (24.0..26.0).contains(&most), "{least} to {most} s");
    assert!(longest_s("10s: kill process on A").1 < 23.5);
}
