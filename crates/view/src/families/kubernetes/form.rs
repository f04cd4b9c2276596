//! The settings of a Kubernetes cluster and its Deployment.

use ha_lab_engine::scenario::to_value;
use ha_lab_systems::ha::kubernetes::{DisruptionBudget, KubernetesConfig, PodCount, Probe, TopologySpread};
use ha_lab_text::{Label, Lang};
use serde_json::Value;

use crate::families::service::form::optional;
use crate::forms::settings::{ALL, Choice, Control, Form, Which, plain};

const CLUSTER: &str = "/service/kubernetes";
const DEPLOYMENT: &str = "/service/kubernetes/deployment";

pub(crate) fn fields(form: &mut Form, lang: Lang) {
    let (k, at) = (lang.kubernetes_options(), |field: &str| format!("{DEPLOYMENT}/{field}"));
    form.present(CLUSTER, k.kubernetes, to_value(&KubernetesConfig::default()));
    form.options(CLUSTER, Which::Only(&["nodes", "max_pods"]));
    form.options(DEPLOYMENT, ALL);
    for probe in ["readiness_probe", "liveness_probe", "startup_probe"] {
        optional(form, DEPLOYMENT, probe, to_value(&Probe::default()), lang);
        let targets =
            [("port", k.probe_port), ("app", k.probe_app), ("load", k.probe_load), ("database", k.probe_database)];
        form.add(
            &(at(probe) + "/depends_on"),
            k.depends_on,
            Control::Choice(targets.map(|(name, label)| plain(name, label)).into()),
            true,
        );
    }
    let unset = || Choice::new(k.unset, Value::Null);
    let pod_count = |form: &mut Form, field: &str, label: Label, is_optional: bool| {
        let counts = [(k.pods, PodCount::Pods(1)), (k.replica_share, PodCount::SharePermille(250))]
            .map(|(label, count)| Choice::new(label, to_value(&count)));
        form.choice(&at(field), label, is_optional.then(unset).into_iter().chain(counts).collect());
        form.inner_options(&at(field), ALL);
    };
    form.choice(
        &at("strategy"),
        k.deployment_strategy,
        vec![plain("rolling_update", k.rolling_update), plain("recreate", k.recreate)],
    );
    pod_count(form, "max_surge", k.max_surge, false);
    pod_count(form, "max_unavailable", k.max_unavailable, false);
    let topologies = || vec![plain("node", k.by_node), plain("zone", k.by_zone)];
    form.choice(&at("pod_anti_affinity"), k.pod_anti_affinity, [vec![unset()], topologies()].concat());
    optional(form, DEPLOYMENT, "topology_spread", to_value(&TopologySpread::default()), lang);
    form.add(&at("topology_spread/topology"), k.topology, Control::Choice(topologies()), true);
    optional(form, DEPLOYMENT, "disruption_budget", to_value(&DisruptionBudget::default()), lang);
    // A budget has only one of its two limits.
    let limits = [
        ("disruption_budget/min_available", k.min_available),
        ("disruption_budget/max_unavailable", k.max_unavailable),
    ];
    let has_none = limits.iter().all(|(field, _)| form.value(&at(field)).is_null());
    for (field, label) in limits {
        if has_none || !form.value(&at(field)).is_null() {
            pod_count(form, field, label, true);
        }
    }
    form.options(CLUSTER, Which::AllBut(&["nodes", "max_pods"]));
}

/// Adds only the numbers, among which are the quick settings.
pub(crate) fn numbers(form: &mut Form) {
    form.options(CLUSTER, ALL);
    form.options(DEPLOYMENT, ALL);
}
