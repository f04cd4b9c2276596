//! MongoDB's arbiters and write concern.

use super::database;

#[test]
fn an_arbiter_votes_but_confirms_no_write() {
    assert!(database("mongodb, arbiters: 1, w: majority", "10s: kill B").run(60, 1).is_down());
    for run in database("mongodb, arbiters: 1", "10s: kill A").runs(60) {
        assert_eq!((run.promoted_nodes(), run.is_down(), run.metrics().reads.stale), (vec![1], false, 0));
    }
}

#[test]
fn only_majority_writes_survive_a_partition() {
    let lost =
        |w: &str| database(&format!("mongodb, w: {w}"), "10s: partition A | B C").run(60, 1).metrics().writes.lost;
    assert!(lost("1") > 0);
    assert_eq!(lost("majority"), 0);
}

#[test]
fn two_letters_are_two_nodes_even_if_they_spell_a_group() {
    assert_eq!(database("mongodb, nodes: 5", "10s: kill D B").faults.len(), 2);
}
