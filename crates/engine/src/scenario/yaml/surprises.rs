//! Finds the valid lines that do something else than they suggest, and that only the whole scenario reveals.

use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::manager::registry::ttl_us;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_typed::Path;

use super::compile::Compiler;
use super::validation::Source;
use super::warning::WarningKind;
use crate::scenario::{Action, Manager, Scenario, Setup, Target};

const WORKERS_TTL: &str = "system.cluster.data.workers.claim.ttl_us";
const MASTER_TTL: &str = "system.master_standby.decision.manager.claim.ttl_us";
const DEPLOYMENT: &str = "service.kubernetes.deployment";

impl Scenario {
    /// Returns the warning that the manager raises or lowers the TTL, if it does.
    #[doc(hidden)]
    pub fn ttl_warning(&self) -> Option<WarningKind> {
        let (manager, _, lease) = self.system.manager()?;
        let (asked_us, granted_us) = (lease.ttl_us, ttl_us(&self.config(self.seed)));
        let is_session = matches!(manager, Manager::Zookeeper(_));
        (asked_us != granted_us).then_some(WarningKind::TtlAdjusted { asked_us, granted_us, is_session })
    }
}

impl Compiler {
    /// Warns of such lines. `scenario` is the validated document.
    pub(super) fn warn_of_surprises(&mut self, scenario: &Scenario) {
        if let Some(warning) = scenario.ttl_warning() {
            let path = if scenario.system.name() == "cluster" { WORKERS_TTL } else { MASTER_TTL };
            self.warn(self.source_at(&Path::of(path)).map_or(1, |source| source.line), warning);
        }
        self.warn_of_switchovers(scenario);
        self.warn_of_progress_deadline(scenario);
        self.warn_of_priority_tie(scenario);
    }

    fn warn_of_priority_tie(&mut self, scenario: &Scenario) {
        let Some(vrrp) = scenario.ingress.as_ref().and_then(Ingress::vrrp) else { return };
        let layout = scenario.config(scenario.seed).layout;
        let machines = layout.entry_points();
        let holder = vrrp.first_master(machines.len());
        if (0..holder).any(|other| vrrp.priority(other) == vrrp.priority(holder)) {
            let line = self.source_at(&Path::of("ingress.keepalived")).map_or(1, |source| source.line);
            self.warn(line, WarningKind::PriorityTie(self.directory.name(Target::of(&layout, machines[holder]))));
        }
    }

    /// It isn't an error, because saved scenarios with such a Deployment have to keep loading.
    fn warn_of_progress_deadline(&mut self, scenario: &Scenario) {
        let Some(cluster) = scenario.kubernetes() else { return };
        let (deadline_us, min_ready_us) = (cluster.deployment.deadline_us(), cluster.deployment.min_ready_us);
        if deadline_us <= min_ready_us {
            let line_of = |field| Some(self.source_at(&Path::of(DEPLOYMENT).key(field))?.line);
            let line = line_of("progress_deadline_us").or_else(|| line_of("min_ready_us")).unwrap_or(1);
            self.warn(line, WarningKind::DeadlineBeforeReady { deadline_us, min_ready_us });
        }
    }

    fn warn_of_switchovers(&mut self, scenario: &Scenario) {
        let is_zab =
            matches!(&scenario.system, Setup::Cluster(cluster) if matches!(cluster.manager, Manager::Zookeeper(_)));
        for (index, event) in scenario.faults.scheduled.iter().enumerate() {
            let Action::Switchover { to } = event.action else { continue };
            let warning = match (scenario.shape().decider, to) {
                (Decider::Sentinels, Some(to)) => WarningKind::SentinelsChoose(self.directory.name(to)),
                (Decider::Members, _) if is_zab => WarningKind::ZabSwitchover,
                _ => continue,
            };
            if let Some(source) = self.source_of_event(index) {
                self.warn(source.line, warning);
            }
        }
    }

    fn source_of_event(&self, index: usize) -> Option<&Source> {
        self.source_at(&Path::of("faults.scheduled").index(index).key("do"))
    }
}
