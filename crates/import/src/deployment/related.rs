//! Finds the Services, disruption budgets and autoscaler of a Deployment, and names the resources that are left.

use ha_lab_systems::ha::kubernetes::{DisruptionBudget, PodCount};
use ha_lab_systems::sort;

use super::record::Record;
use super::{DeploymentNote, fields};
use crate::paths;
use crate::resource::Resource;
use crate::selector::applies;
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

/// Whether a resource is nearer to another version of the Deployment, or its path names an environment that the Deployment's doesn't.
fn is_of_other_environment(resource: &Resource, deployment: &Resource, twins: &[&Resource]) -> bool {
    let file = &resource.id.file;
    let nearness = |other: &Resource| (other.id.file == *file, paths::shared_folders(&other.id.file, file));
    twins.iter().any(|twin| nearness(twin) > nearness(deployment))
        || paths::environments(file).iter().any(|name| !paths::environments(&deployment.id.file).contains(name))
}

impl Record {
    pub(crate) fn related<'a>(&mut self, deployment: &Resource, all: &'a [Resource]) -> Related<'a> {
        let (mut related, mut unmatched, mut others) = (Related::default(), Vec::new(), Vec::new());
        let is_neighbour =
            |other: &&Resource| other.root().get("spec.template").is_some() && other.title() != deployment.title();
        let neighbours: Vec<&Resource> = all.iter().filter(is_neighbour).collect();
        let is_twin =
            |other: &&Resource| other.title() == deployment.title() && other.namespace() == deployment.namespace();
        let twins: Vec<&Resource> = all.iter().filter(is_twin).collect();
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
            } else if is_of_other_environment(resource, deployment, &twins)
                || list.iter().any(|known| known.name() == resource.name())
            {
                others.push(format!("{} ({})", resource.title(), resource.root().place()));
            } else {
                list.push(resource);
                let sharing: Vec<String> =
                    neighbours.iter().filter(|other| applies(resource, other)).map(|other| other.title()).collect();
                if !sharing.is_empty() {
                    self.note(DeploymentNote::SharedSelector(resource.title(), sort::distinct(sharing).join(", ")));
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
            (None, None) => {
                self.note(DeploymentNote::BudgetWithoutLimit(root.place()));
                self.assume(&max_name, "0", Reason::Simplified(root.place()));
                budget.max_unavailable = Some(PodCount::Pods(0));
            }
            (min, None) => budget.min_available = Some(self.pods(&min_name, min, "1")?),
            (_, max) => budget.max_unavailable = Some(self.pods(&max_name, max, "1")?),
        }
        let policy = root.get("spec.unhealthyPodEvictionPolicy");
        budget.always_evict_unhealthy =
            self.text("unhealthyPodEvictionPolicy", policy, "IfHealthyBudget", "") == "AlwaysAllow";
        Ok(Some(budget))
    }
}
