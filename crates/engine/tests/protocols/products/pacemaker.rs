//! The fence race of a two-node Pacemaker cluster.

use std::collections::BTreeSet;

use super::database;

/// Returns the ends of 30 runs: whether B was promoted, and whether the service is down.
fn ends(settings: &str) -> BTreeSet<(bool, bool)> {
    let setup = database(settings, "15s: cut A B");
    (1..=30).map(|seed| setup.run(60, seed)).map(|run| (!run.promoted_nodes().is_empty(), run.is_down())).collect()
}

#[test]
fn either_node_can_win_unless_one_has_a_delay() {
    assert!(ends("pacemaker").is_superset(&[(false, false), (true, false)].into()));
    assert_eq!(ends("pacemaker, pcmk_delay_base: 1s"), [(false, false)].into());
}
