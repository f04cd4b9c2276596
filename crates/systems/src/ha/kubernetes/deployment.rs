//! The Deployment controller: sizes the replica sets during rollouts and scaling (`pkg/controller/deployment`).

use ha_lab_sim::Outbox;

use super::{Cluster, Deployment, Note, Release, ReplicaSet, Strategy};
use crate::ha::Ha;

/// How many old replica sets are kept once they are empty (`revisionHistoryLimit`).
const HISTORY: usize = 10;

/// Starts the rollout of a new version.
pub(super) fn roll_out(cluster: &mut Cluster, release: Release) {
    let version = cluster.replica_sets.last().map_or(1, |set| set.version + 1);
    let revision = cluster.current().revision + 1;
    let is_unused = |set: &ReplicaSet| {
        set.replicas == 0
            && set.revision + 1 < revision
            && cluster.pods.iter().all(|pod| pod.spec.version != set.version)
    };
    if let Some(oldest) =
        cluster.replica_sets.iter().position(is_unused).filter(|_| cluster.replica_sets.len() > HISTORY)
    {
        cluster.replica_sets.remove(oldest);
    }
    cluster.replica_sets.push(ReplicaSet { version, revision, release, replicas: 0 });
    cluster.is_rolling_out = true;
}

/// Starts the rollout of the previous revision's version.
pub(super) fn undo(cluster: &mut Cluster) {
    let newest = cluster.current().revision;
    if let Some(previous) =
        cluster.replica_sets.iter_mut().filter(|set| set.revision < newest).max_by_key(|set| set.revision)
    {
        previous.revision = newest + 1;
        cluster.is_rolling_out = true;
    }
}

/// Changes the replicas. During a rolling update, each replica set keeps its proportion, and the largest gets the remainder.
pub(super) fn scale(cluster: &mut Cluster, options: &Deployment, replicas: u8, out: &mut Outbox<Ha>) {
    let [before, after] = [cluster.replicas, replicas].map(|replicas| u16::from(replicas + options.surge(replicas)));
    cluster.replicas = replicas;
    let size = |index: &usize| u16::from(cluster.replica_sets[*index].replicas);
    let active: Vec<usize> = (0..cluster.replica_sets.len()).filter(|index| size(index) > 0).collect();
    let Some(largest) = active.iter().copied().max_by_key(size) else { return };
    let mut left = if active.len() == 1 { replicas } else { after as u8 };
    for index in active.into_iter().filter(|index| *index != largest) {
        let share = (u16::from(cluster.replica_sets[index].replicas) * after + before / 2) / before;
        let share = share.min(left.into()) as u8;
        resize(cluster, index, share, out);
        left -= share;
    }
    resize(cluster, largest, left, out);
}

/// Takes the next step of a rollout, if one is possible.
pub(super) fn reconcile(cluster: &mut Cluster, options: &Deployment, out: &mut Outbox<Ha>) {
    match options.strategy {
        Strategy::RollingUpdate => roll(cluster, options, out),
        Strategy::Recreate => recreate(cluster, out),
    }
    let current = cluster.current();
    if cluster.is_rolling_out && [available(cluster, current), cluster.count(&|_| true)] == [cluster.replicas; 2] {
        cluster.is_rolling_out = false;
        out.note(Note::RolledOut { version: current.version }.into());
    }
}

fn roll(cluster: &mut Cluster, options: &Deployment, out: &mut Outbox<Ha>) {
    let (current, replicas) = (cluster.current(), cluster.replicas);
    let total: u8 = cluster.replica_sets.iter().map(|set| set.replicas).sum();
    let wanted = replicas.min(current.replicas + (replicas + options.surge(replicas)).saturating_sub(total));
    if wanted != current.replicas {
        return resize(cluster, cluster.current_index(), wanted, out);
    }
    let min_available = options.min_available(replicas);
    let removable = total.saturating_sub(min_available + unavailable(cluster, current));
    if removable > 0 {
        // Unavailable pods go first, so that they can't block the rollout.
        shrink_old(cluster, removable, unavailable, out);
        let spare = cluster.count(&|pod| pod.is_available).saturating_sub(min_available);
        shrink_old(cluster, spare, |_, set| set.replicas, out);
    }
}

fn recreate(cluster: &mut Cluster, out: &mut Outbox<Ha>) {
    shrink_old(cluster, u8::MAX, |_, set| set.replicas, out);
    if cluster.pods.iter().all(|pod| pod.spec.version == cluster.current().version) {
        resize(cluster, cluster.current_index(), cluster.replicas, out);
    }
}

/// Takes up to `total` replicas from the old replica sets, oldest first, and up to `most` from each.
fn shrink_old(cluster: &mut Cluster, mut total: u8, most: fn(&Cluster, ReplicaSet) -> u8, out: &mut Outbox<Ha>) {
    let current = cluster.current_index();
    for index in (0..cluster.replica_sets.len()).filter(|index| *index != current) {
        let set = cluster.replica_sets[index];
        let taken = total.min(most(cluster, set));
        resize(cluster, index, set.replicas - taken, out);
        total -= taken;
    }
}

fn available(cluster: &Cluster, set: ReplicaSet) -> u8 {
    cluster.count(&|pod| pod.spec.version == set.version && pod.is_available)
}

fn unavailable(cluster: &Cluster, set: ReplicaSet) -> u8 {
    set.replicas.saturating_sub(available(cluster, set))
}

fn resize(cluster: &mut Cluster, index: usize, to: u8, out: &mut Outbox<Ha>) {
    let set = &mut cluster.replica_sets[index];
    let from = std::mem::replace(&mut set.replicas, to);
    if from != to {
        out.note(Note::Scaled { version: set.version, from, to }.into());
    }
}
