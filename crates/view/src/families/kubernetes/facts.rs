//! What the inspector shows about a node, a pod or the control plane, under the field names of Kubernetes' API.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::kubernetes::{Pod, inspect};
use ha_lab_text::{Lang, Names};

use crate::families::service::tier_facts::Fact;

/// Returns what the control plane has recorded about a machine, which it keeps when the machine dies.
pub(crate) fn facts(world: &World<Ha>, machine: MachineId, names: &Names, lang: Lang) -> Vec<Fact> {
    let Some(cluster) = inspect::cluster(world) else { return Vec::new() };
    let or_dash = |text: String| if text.is_empty() { "–".to_owned() } else { text };
    if let Some(node) = cluster.node(machine) {
        vec![
            ("Ready", if node.is_ready { "True" } else { "Unknown" }.into()),
            ("taints", if node.is_tainted { "unreachable" } else { "–" }.into()),
            ("unschedulable", node.is_cordoned.to_string()),
            ("pods", or_dash(names.list(lang, cluster.pods_on(machine).map(|pod| pod.spec.machine)))),
        ]
    } else if let Some(pod) = cluster.pod(machine) {
        vec![
            ("nodeName", or_dash(names.list(lang, pod.node.into_iter()))),
            ("Ready", if pod.ready_since.is_some() { "True" } else { "False" }.into()),
            ("restartCount", pod.restarts.to_string()),
        ]
    } else if world.config().layout.service.control_plane == Some(machine) {
        let count = |is_counted: &dyn Fn(&Pod) -> bool| {
            cluster.pods.iter().filter(|pod| !pod.is_terminating && is_counted(pod)).count().to_string()
        };
        vec![
            ("revision", cluster.current().revision.to_string()),
            ("spec.replicas", cluster.replicas.to_string()),
            ("updatedReplicas", count(&|pod| pod.spec.version == cluster.current().version)),
            ("readyReplicas", count(&Pod::is_healthy)),
            ("availableReplicas", count(&|pod| pod.is_available)),
        ]
    } else {
        Vec::new()
    }
}
