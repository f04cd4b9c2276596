//! Reads where pods may run and stay: tolerations, anti-affinity and spread constraints.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::kubernetes::{Deployment, Topology, TopologySpread};

use super::record::{DAY_S, Record};
use super::{DeploymentNote, fields};
use crate::resource::{Field, Resource};
use crate::selector;
use crate::{ImportError, Reason};

/// The taint of a node that has stopped reporting.
pub(crate) const UNREACHABLE: &str = "node.kubernetes.io/unreachable";

/// Whether a toleration keeps Kubernetes from adding its default one (`DefaultTolerationSeconds`).
fn replaces_default(toleration: &Field) -> bool {
    matches!(toleration.text("key"), "" | UNREACHABLE) && matches!(toleration.text("effect"), "" | "NoExecute")
}

/// Returns the index of the toleration that counts on an unreachable node, which is the first that matches.
pub(super) fn toleration_index(pod: Field) -> Option<usize> {
    pod.items("tolerations").iter().position(|toleration| {
        replaces_default(toleration) && (toleration.text("operator") == "Exists" || toleration.text("value").is_empty())
    })
}

fn topology(rule: Field) -> Option<(Topology, &'static str)> {
    match rule.text("topologyKey") {
        "kubernetes.io/hostname" => Some((Topology::Node, "node")),
        "topology.kubernetes.io/zone" | "failure-domain.beta.kubernetes.io/zone" => Some((Topology::Zone, "zone")),
        _ => None,
    }
}

impl Record {
    /// Returns how long a pod stays on an unreachable node, or `None` for forever.
    pub fn toleration(&mut self, pod: Field) -> Result<Option<Micros>, ImportError> {
        const NAME: &str = "tolerationSeconds";
        let (tolerations, index) = (fields::list(pod, "tolerations")?, toleration_index(pod));
        for (at, toleration) in tolerations.iter().enumerate() {
            self.check("tolerations", Some(*toleration), &fields::TOLERATION)?;
            if Some(at) != index {
                self.unmodelled(&format!("tolerations[{at}]"), *toleration);
            } else if toleration.text("effect").is_empty() {
                // It also lets the scheduler use nodes that are down or cordoned.
                self.unmodelled(&format!("tolerations[{at}] (NoSchedule)"), *toleration);
            }
        }
        let default_us = Deployment::default().toleration_us.unwrap_or_default();
        let Some(toleration) = index.map(|at| tolerations[at]).or(tolerations.iter().copied().find(replaces_default))
        else {
            return self.seconds(NAME, None, default_us, DAY_S).map(Some);
        };
        if index.is_none() || toleration.text(NAME).starts_with('-') {
            self.used(NAME, "0s", toleration);
            Ok(Some(0))
        } else if let Some(seconds) = toleration.get(NAME) {
            self.seconds(NAME, Some(seconds), default_us, DAY_S).map(Some)
        } else {
            self.used(NAME, "∞", toleration);
            Ok(None)
        }
    }

    pub(crate) fn anti_affinity(&mut self, deployment: &Resource, pod: Field) -> Result<Option<Topology>, ImportError> {
        const NAME: &str = "podAntiAffinity";
        self.check("affinity", pod.get("affinity"), &fields::AFFINITY)?;
        self.check(NAME, pod.get("affinity.podAntiAffinity"), &fields::ANTI_AFFINITY)?;
        let mut terms = Vec::new();
        for term in fields::list(pod, "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution")? {
            // With these, a term may not apply between two revisions, and would block a rollout only in the lab.
            let is_narrowed = ["matchLabelKeys", "mismatchLabelKeys", "namespaceSelector"]
                .iter()
                .any(|key| term.stated(key).is_some());
            match topology(term) {
                Some(topology) if !is_narrowed && self.selects_own_pods(deployment, term) => {
                    terms.push((topology, term));
                }
                _ => self.unmodelled(NAME, term),
            }
        }
        // Pods in different zones are on different nodes too.
        let widest = terms.into_iter().min_by_key(|((topology, _), _)| *topology != Topology::Zone);
        match widest {
            Some(((_, name), term)) => self.used(NAME, name, term),
            None => self.assume(NAME, "off", Reason::NotSet),
        }
        Ok(widest.map(|((topology, _), _)| topology))
    }

    /// Returns the anti-affinity that a port of the node amounts to. With `hostNetwork`, every declared port is one.
    pub(crate) fn host_port(&mut self, pod: Field) -> Option<Topology> {
        let key = if pod.text("hostNetwork") == "true" { "containerPort" } else { "hostPort" };
        let ports = pod.items("containers").into_iter().flat_map(|container| container.items("ports"));
        let port = ports.filter_map(|port| port.stated(key)).find(|port| port.value() != "0")?;
        self.used("hostPort", port.value(), port);
        self.note(DeploymentNote::HostPort(port.place()));
        Some(Topology::Node)
    }

    /// Returns the first constraint that can leave a pod Pending. The lab has only one.
    pub fn spread(&mut self, deployment: &Resource, pod: Field) -> Result<Option<TopologySpread>, ImportError> {
        const NAME: &str = "topologySpreadConstraints";
        let mut spread: Option<TopologySpread> = None;
        for (index, rule) in fields::list(pod, NAME)?.into_iter().enumerate() {
            let is_required = !rule.text("whenUnsatisfiable").to_lowercase().contains("anyway");
            match topology(rule) {
                Some((topology, name))
                    if is_required && self.selects_own_pods(deployment, rule) && spread.is_none() =>
                {
                    self.check(NAME, Some(rule), &fields::SPREAD)?;
                    self.used(NAME, name, rule);
                    let spread = spread.get_or_insert_default();
                    spread.topology = topology;
                    spread.max_skew = self.number("maxSkew", rule.get("maxSkew"), 1, 100, "")?.max(1) as u8;
                    spread.honor_taints =
                        self.text("nodeTaintsPolicy", rule.get("nodeTaintsPolicy"), "Ignore", "") == "Honor";
                }
                _ => self.unmodelled(&format!("{NAME}[{index}]"), rule),
            }
        }
        Ok(spread)
    }

    /// Whether a rule counts the Deployment's own pods. If not, that is noted.
    fn selects_own_pods(&mut self, deployment: &Resource, rule: Field) -> bool {
        let namespaces = rule.items("namespaces");
        let is_in_namespace = namespaces.is_empty()
            || rule.get("namespaceSelector").is_some()
            || namespaces.iter().any(|namespace| namespace.value() == deployment.namespace());
        let is_own =
            is_in_namespace && rule.get("labelSelector").is_some_and(|labels| selector::matches(deployment, labels));
        if !is_own {
            self.note(DeploymentNote::OtherPods(rule.place()));
        }
        is_own
    }
}
