//! Finds the Services, disruption budgets and autoscaler of a Deployment, and names the resources that are left.

use ha_lab_systems::ha::kubernetes::{DisruptionBudget, PodCount};
use ha_lab_systems::sort;

use super::record::{Record, invalid};
use super::resource::Resource;
use super::{DeploymentNote, fields, selector};
use crate::{ImportError, Reason};

const BUDGET: &str = "PodDisruptionBudget";
/// The kinds that need no mention.
const HARMLESS: &str = "Deployment Namespace ConfigMap Secret ServiceAccount Role RoleBinding ClusterRole \
    ClusterRoleBinding CustomResourceDefinition Kustomization ServiceMonitor PodMonitor";

#[derive(Default)]
pub(super) struct Related<'a> {
    pub services: Vec<&'a Resource>,
    pub budgets: Vec<&'a Resource>,
    pub autoscalers: Vec<&'a Resource>,
}

/// Whether a Service, a budget or an autoscaler is for a workload.
fn applies(resource: &Resource, workload: &Resource) -> bool {
    let root = resource.root();
    resource.namespace() == workload.namespace()
        && match resource.kind.as_str() {
            "Service" => {
                root.text("spec.type") != "ExternalName"
                    && root.stated("spec.selector").is_some_and(|labels| selector::has_labels(workload, labels))
            }
            // An empty selector has matched all pods only since `policy/v1`.
            BUDGET => root.get("spec.selector").is_some_and(|labels| {
                selector::matches(workload, labels)
                    && !(labels.is_empty() && root.text("apiVersion") == "policy/v1beta1")
            }),
            _ => {
                root.text("spec.scaleTargetRef.kind") == workload.kind
                    && root.text("spec.scaleTargetRef.name") == workload.name()
            }
        }
}

impl Record {
    pub fn related<'a>(&mut self, deployment: &Resource, all: &'a [Resource]) -> Related<'a> {
        let (mut related, mut unmatched, mut others) = (Related::default(), Vec::new(), Vec::new());
        let is_neighbour =
            |other: &&Resource| other.root().get("spec.template").is_some() && other.title() != deployment.title();
        let neighbours: Vec<&Resource> = all.iter().filter(is_neighbour).collect();
        // Of several variants of a resource, the one in the Deployment's own file counts.
        let (near, far): (Vec<_>, Vec<_>) = all.iter().partition(|resource| resource.id.file == deployment.id.file);
        for resource in near.into_iter().chain(far) {
            let list = match resource.kind.as_str() {
                "Service" => &mut related.services,
                BUDGET => &mut related.budgets,
                "HorizontalPodAutoscaler" => &mut related.autoscalers,
                kind => {
                    others.extend(HARMLESS.split(' ').all(|own| own != kind).then(|| resource.title()));
                    continue;
                }
            };
            if !applies(resource, deployment) {
                unmatched.push(resource.title());
            } else if list.iter().any(|known| known.name() == resource.name()) {
                others.push(format!("{} ({})", resource.title(), resource.root().place()));
            } else {
                list.push(resource);
                if let Some(other) = neighbours.iter().find(|other| applies(resource, other)) {
                    self.note(DeploymentNote::SharedSelector(resource.title(), other.title()));
                }
            }
        }
        if !unmatched.is_empty() {
            self.note(DeploymentNote::NotMatching(sort::distinct(unmatched)));
        }
        if !others.is_empty() {
            self.note(DeploymentNote::OtherResources(sort::distinct(others)));
        }
        related
    }

    pub fn services(&mut self, services: &[&Resource]) -> Result<(), ImportError> {
        if services.is_empty() {
            self.note(DeploymentNote::NoService);
        }
        for service in services {
            let root = service.root();
            self.used("Service", service.name(), root);
            self.check("Service", root.get("spec"), &fields::SERVICE)?;
            if let Some(headless) = root.get("spec.clusterIP").filter(|address| address.value() == "None") {
                self.unmodelled("Service.clusterIP: None", headless);
            }
        }
        Ok(())
    }

    pub fn budget(&mut self, budgets: &[&Resource]) -> Result<Option<DisruptionBudget>, ImportError> {
        let mut budget = DisruptionBudget::default();
        let [min_name, max_name] = ["minAvailable", "maxUnavailable"].map(|key| format!("{BUDGET}.{key}"));
        let root = match budgets {
            [] => {
                self.assume(BUDGET, "off", Reason::NotSet);
                return Ok(None);
            }
            [only] => only.root(),
            [_, second, ..] => {
                self.note(DeploymentNote::SecondBudget(second.root().place()));
                self.assume(&max_name, "0", Reason::Simplified(second.root().place()));
                budget.max_unavailable = Some(PodCount::Pods(0));
                return Ok(Some(budget));
            }
        };
        self.check(BUDGET, root.get("spec"), &fields::BUDGET)?;
        match (root.get("spec.minAvailable"), root.get("spec.maxUnavailable")) {
            (Some(_), Some(max)) => return Err(invalid("minAvailable + maxUnavailable", max)),
            (None, None) => {
                self.unmodelled(BUDGET, root);
                return Ok(None);
            }
            (min, None) => budget.min_available = Some(self.pods(&min_name, min, "1")?),
            (None, max) => budget.max_unavailable = Some(self.pods(&max_name, max, "1")?),
        }
        let policy = root.get("spec.unhealthyPodEvictionPolicy");
        budget.always_evict_unhealthy =
            self.text("unhealthyPodEvictionPolicy", policy, "IfHealthyBudget", "") == "AlwaysAllow";
        Ok(Some(budget))
    }
}
