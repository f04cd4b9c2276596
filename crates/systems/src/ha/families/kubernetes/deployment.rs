//! The Deployment controller: sizes the replica sets during rollouts and scaling (`pkg/controller/deployment`).

use ha_lab_sim::Outbox;

use super::{Cluster, Deployment, Note, Release, ReplicaSet, Strategy};
use crate::ha::Ha;
use crate::sort;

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
    let [before, after] = [cluster.replicas, replicas].map(|replicas| i32::from(replicas + options.surge(replicas)));
    cluster.replicas = replicas;
    let sizes = cluster.replica_sets.iter().map(|set| i32::from(set.replicas));
    let mut active: Vec<(usize, i32)> = sizes.enumerate().filter(|(_, size)| *size > 0).collect();
    if let [(only, _)] = active[..] {
        return resize(cluster, only, replicas, out);
    }
    let mut left = after - active.iter().map(|(_, size)| size).sum::<i32>();
    // The largest comes first. Between equals, the newer one grows first, and the older one shrinks first.
    sort::by_key(&mut active, |(index, size)| (-size, if left > 0 { usize::MAX - index } else { *index }));
    for (_, size) in &mut active {
        let wanted = (*size * after + before / 2) / before - *size;
        let change = match left {
            0 => 0,
            1.. => wanted.min(left),
            _ => wanted.max(left),
        };
        (*size, left) = (*size + change, left - change);
    }
    for (index, size) in active {
        resize(cluster, index, u8::try_from(size + std::mem::take(&mut left)).unwrap_or(0), out);
    }
}

/// Takes the next step of a rollout, if one is possible.
pub(super) fn reconcile(cluster: &mut Cluster, options: &Deployment, out: &mut Outbox<Ha>) {
    match options.strategy {
        Strategy::RollingUpdate => roll(cluster, options, out),
        Strategy::Recreate => recreate(cluster, out),
    }
    let current = cluster.current();
    if cluster.is_rolling_out && [available(cluster, current), cluster.count(|_| true)] == [cluster.replicas; 2] {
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
        let spare = cluster.count(|pod| pod.is_available).saturating_sub(min_available);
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
    cluster.count(|pod| pod.spec.version == set.version && pod.is_available)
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
