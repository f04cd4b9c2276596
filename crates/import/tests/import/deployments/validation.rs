//! Manifests that the API server rejects are imported, with a warning at the line.

use ha_lab_import::DefectKind;

use super::{budget, manifest};
use crate::support::imported;

fn rolling(limits: &str) -> String {
    manifest(&format!("strategy: {{rollingUpdate: {{{limits}}}}}"), "", "")
}

fn spread(more: &str) -> String {
    manifest("", &format!("topologySpreadConstraints: [{{maxSkew: 1, topologyKey: rack, {more}}}]"), "")
}

#[test]
fn each_violation_is_named_at_its_line() {
    for (text, field, line) in [
        (manifest("", "", "lifecycle: {preStop: {sleep: {seconds: 45}}}"), "lifecycle.preStop.sleep.seconds", 15),
        (manifest("", "", "readinessProbe: {httpGet: {path: /}}"), "httpGet", 15),
        (manifest("", "", "readinessProbe: {periodSeconds: 2}"), "readinessProbe", 15),
        (manifest("", "", "livenessProbe: {grpc: {port: 1}, successThreshold: 2}"), "successThreshold", 15),
        (manifest("", "restartPolicy: Never", ""), "restartPolicy", 11),
        (manifest("", "tolerations: [{operator: Exists, tolerationSeconds: 20}]", ""), "tolerationSeconds", 11),
        (manifest("minReadySeconds: 600", "", ""), "minReadySeconds", 5),
        (manifest("replicas: '2'", "", ""), "replicas", 5),
        (manifest("strategy: {type: recreate}", "", ""), "strategy.type", 5),
        (manifest("strategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}", "", ""), "rollingUpdate", 5),
        (manifest("", "", "").replace("Deployment", "deployment"), "kind", 2),
        (manifest("", "", "").replacen("app: shop", "app: other", 1), "selector", 5),
        (manifest("", "", "") + &budget("minAvailable: 1").replace("PodD", "Podd"), "kind", 17),
        (manifest("", "", "") + &budget("minAvailable: 1, maxUnavailable: 1"), "maxUnavailable", 19),
        (rolling("maxUnavailable: 150%"), "maxUnavailable", 5),
        (rolling("maxSurge: \"1\""), "maxSurge", 5),
        (rolling("maxSurge: 0, maxUnavailable: 0%"), "maxSurge: 0", 5),
        (spread("whenUnsatisfiable: ''"), "topologySpreadConstraints", 11),
        (spread("whenUnsatisfiable: DoNotShedule"), "whenUnsatisfiable", 11),
    ] {
        let defects = imported(&[("a.yaml", &text)]).defects;
        let is_expected = |kind| matches!(kind, DefectKind::Rejected(own, _) if own == field);
        assert!(
            matches!(&defects[..], [only] if is_expected(only.kind) && only.place.line == line),
            "{text}{:?}",
            defects.first().map(|it| (it.kind, it.place.line))
        );
    }
}

#[test]
fn valid_neighbours_and_variables_get_no_warning() {
    for text in [
        manifest("", "terminationGracePeriodSeconds: 45", "lifecycle: {preStop: {sleep: {seconds: 45}}}"),
        manifest("minReadySeconds: 600\nprogressDeadlineSeconds: 601", "", ""),
        manifest("replicas: \"${N}\"", "restartPolicy: ${POLICY}", ""),
        rolling("maxSurge: '150%'"),
        spread("whenUnsatisfiable: ScheduleAnyway"),
    ] {
        assert!(imported(&[("a.yaml", &text)]).defects.is_empty(), "{text}");
    }
}
