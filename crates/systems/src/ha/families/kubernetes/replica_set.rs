//! The replica set controller: creates and deletes pods until each replica set has its number. Terminating pods don't count.

use std::cmp::Reverse;

use ha_lab_sim::{MachineId, Outbox};

use super::{Cluster, Note, Pod, PodSpec, ReplicaSet};
use crate::ha::config::Config;
use crate::ha::limits::Limit;
use crate::ha::parts::tie::Tie;
use crate::ha::{Ha, note};
use crate::sort;

pub(super) fn reconcile(cluster: &mut Cluster, config: &Config, out: &mut Outbox<Ha>) {
    let mut is_out_of_slots = false;
    for set in cluster.replica_sets.clone() {
        for pod in surplus(cluster, set, config.seed) {
            out.note(Note::Deleted { pod }.into());
            cluster.delete(pod);
        }
        for _ in cluster.count(|pod| pod.spec.version == set.version)..set.replicas {
            is_out_of_slots |= create(cluster, set, &config.layout.service.apps, out).is_none();
        }
    }
    if is_out_of_slots && !cluster.is_out_of_slots {
        out.note(note::Note::LimitReached(Limit::Pods));
    }
    cluster.is_out_of_slots = is_out_of_slots;
}

fn create(cluster: &mut Cluster, set: ReplicaSet, slots: &[MachineId], out: &mut Outbox<Ha>) -> Option<()> {
    let mut in_turn = (0..slots.len()).map(|step| (cluster.next_slot + step) % slots.len());
    let slot = in_turn.find(|slot| !cluster.is_taken(slots[*slot]))?;
    cluster.pods.push(Pod {
        spec: PodSpec { machine: slots[slot], uid: cluster.next_uid, version: set.version, release: set.release },
        node: None,
        unschedulable: None,
        has_started: false,
        ready_since: None,
        is_available: false,
        is_terminating: false,
        restarts: 0,
        started_at: None,
    });
    (cluster.next_uid, cluster.next_slot) = (cluster.next_uid + 1, slot + 1);
    out.note(Note::Created { pod: slots[slot], version: set.version }.into());
    Some(())
}

/// Returns the pods to delete: first those that serve least, and then those on the fullest nodes (`ActivePodsWithRanks`).
fn surplus(cluster: &Cluster, set: ReplicaSet, seed: u64) -> Vec<MachineId> {
    let mut pods: Vec<&Pod> =
        cluster.pods.iter().filter(|pod| pod.spec.version == set.version && !pod.is_terminating).collect();
    sort::by_key(&mut pods, |pod| {
        let on_node = cluster.count(|other| other.node == pod.node);
        (
            pod.node.is_some(),
            pod.has_started,
            pod.is_healthy(),
            Reverse((on_node, pod.ready_since, pod.restarts, Tie::PodUid.rank(seed, 0, pod.spec.uid))),
        )
    });
    pods[..pods.len().saturating_sub(set.replicas.into())].iter().map(|pod| pod.spec.machine).collect()
}
