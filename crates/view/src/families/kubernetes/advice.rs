//! The settings behind each wait of Kubernetes.

use ha_lab_engine::explain::WaitPhase;
use ha_lab_engine::scenario::Scenario;

use crate::analysis::diagnosis::settings::Change::{Add, AtLeast, AtMost, Choose, Halve, SwitchOn, Times};
use crate::analysis::diagnosis::settings::Rule;

const MORE_REPLICAS: Rule = ("/app/nodes", Add(1));
const READINESS: Rule = ("/deployment/readiness_probe", SwitchOn);
const RETRY: Rule = ("/clients/attempts", Add(1));

pub(crate) fn rules(wait: WaitPhase, scenario: &Scenario) -> Option<&'static [Rule]> {
    scenario.kubernetes()?;
    Some(match wait {
        WaitPhase::NodeNotReady => &[("/node_monitor_grace_period_us", Halve), RETRY, MORE_REPLICAS],
        WaitPhase::Endpoints => &[("/pre_stop_us", AtLeast(5_000_000)), ("/endpoint_delay_us", Halve), RETRY],
        WaitPhase::Toleration => {
            &[("/toleration_us", AtMost(30_000_000)), ("/pod_anti_affinity", Choose("node")), MORE_REPLICAS]
        }
        WaitPhase::Scheduling => &[("/kubernetes/nodes", Add(1))],
        WaitPhase::PodStart => &[
            READINESS,
            ("/deployment/strategy", Choose("rolling_update")),
            MORE_REPLICAS,
            ("/disruption_budget", SwitchOn),
            ("/readiness_probe/period_us", Halve),
        ],
        WaitPhase::FailingPod => &[
            READINESS,
            ("/readiness_probe/depends_on", Choose("app")),
            ("/readiness_probe/period_us", Halve),
            ("/deployment/liveness_probe", SwitchOn),
        ],
        WaitPhase::CrashLoop => {
            &[READINESS, ("/min_ready_us", AtLeast(30_000_000)), ("/deployment/strategy", Choose("rolling_update"))]
        }
        WaitPhase::Liveness => &[
            ("/startup_probe/failure_threshold", Times(10)),
            ("/liveness_probe/depends_on", Choose("app")),
            ("/liveness_probe/initial_delay_us", AtLeast(120_000_000)),
            ("/liveness_probe/failure_threshold", Times(4)),
        ],
        WaitPhase::Readiness => {
            &[("/readiness_probe/depends_on", Choose("app")), ("/readiness_probe/failure_threshold", Times(4))]
        }
        WaitPhase::ControlPlane => &[RETRY],
        _ => return None,
    })
}
