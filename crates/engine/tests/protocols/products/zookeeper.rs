//! ZooKeeper's local reads.

use std::collections::BTreeMap;

use ha_lab_systems::ha::message::{OpKind, Pos};
use ha_lab_systems::ha::note::{self, Note};

use super::{Outcome, database};

/// Returns when a client group first read an older version of a key than it had seen before it sent the read.
fn first_step_back(run: &Outcome) -> Option<f64> {
    let (mut seen, mut required) = (BTreeMap::<_, Pos>::new(), BTreeMap::new());
    for (at, _, note) in &run.notes {
        match *note {
            Note::Issued { id, key, .. } => _ = required.insert(id, seen.get(&(id.client_group, key)).copied()),
            Note::Finished { id, kind, key, outcome: note::Outcome::Done, version } => {
                if kind == OpKind::Read && Some(version) < required[&id] {
                    return Some(*at);
                }
                let newest = seen.entry((id.client_group, key)).or_default();
                *newest = version.max(*newest);
            }
            _ => {}
        }
    }
    None
}

#[test]
fn a_client_that_changes_member_never_reads_an_older_value() {
    for events in [
        // B lags when the clients move to it.
        "3s: delay A B 2s, 8s: cut clients A",
        "3s: slow_disk B C 500x, 8s: kill -9 A",
        // A still takes itself for the leader when the clients return to it.
        "5s: freeze A, 24s: kill -9 B C, 26s: thaw A",
    ] {
        for run in database("zookeeper", events).set("clients.mean_gap_us", 50_000).runs(35) {
            assert_eq!(first_step_back(&run), None, "{events}");
            assert!(run.reads(true).any(|at| at > 15.0), "{events}");
        }
    }
}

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
