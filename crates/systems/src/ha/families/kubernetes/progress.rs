//! A rollout's progress deadline (`syncRolloutStatus`). Missing it only sets a condition: nothing is rolled back.

use ha_lab_sim::{LocalTime, Outbox};

use super::{Cluster, KubernetesConfig, Note, Pod, Timer, set_timer};
use crate::ha::Ha;

/// The Deployment's `Progressing` condition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Progress {
    /// The numbers whose increase is progress (`DeploymentProgressing`).
    counts: [i64; 5],
    made_at: LocalTime,
    is_overdue: bool,
}

impl Cluster {
    /// Whether the rollout has made no progress within its deadline.
    pub fn is_past_deadline(&self) -> bool {
        self.is_rolling_out && self.progress.is_overdue
    }
}

pub(super) fn check(now: LocalTime, cluster: &mut Cluster, options: &KubernetesConfig, out: &mut Outbox<Ha>) {
    if !cluster.is_rolling_out {
        return;
    }
    let current = cluster.current();
    let counts = [
        current.revision.into(),
        cluster.count(|pod| pod.spec.version == current.version).into(),
        -i64::from(cluster.count(|pod| pod.spec.version != current.version)),
        cluster.count(Pod::is_healthy).into(),
        cluster.count(|pod| pod.is_available).into(),
    ];
    let progress = &mut cluster.progress;
    if std::mem::replace(&mut progress.counts, counts).iter().zip(counts).any(|(before, count)| count > *before) {
        (progress.made_at, progress.is_overdue) = (now, false);
    }
    match options.deployment.deadline_us().saturating_sub(now.since(progress.made_at)) {
        _ if progress.is_overdue => {}
        0 => {
            progress.is_overdue = true;
            out.note(Note::ProgressDeadlineExceeded { version: current.version }.into());
        }
        // Otherwise, the next check of the nodes comes first.
        left_us if left_us <= options.node_monitor_period_us => set_timer(out, Timer::Progress, left_us),
        _ => {}
    }
}
