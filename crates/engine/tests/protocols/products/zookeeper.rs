//! ZooKeeper's local reads.

use ha_lab_systems::ha::note::Note;

use super::database;

#[test]
fn a_leader_without_a_quorum_serves_reads_until_it_steps_down() {
    for run in database("zookeeper", "10s: kill B C").runs(30) {
        let stepped_down = run.first(|note| matches!(note, Note::SteppedDown { .. })).unwrap();
        assert!(stepped_down > 18.0 && run.reads(false).next().unwrap() >= stepped_down);
    }
}

#[test]
fn a_follower_serves_no_new_client_while_its_leader_is_silent() {
    for run in database("zookeeper", "10s: kill A").runs(30) {
        assert!(run.reads(true).find(|at| *at > 10.1).unwrap() > run.promotions().last().unwrap().0);
    }
}
