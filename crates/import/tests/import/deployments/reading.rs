//! What is read from manifests, what is named as left out, and what is refused.

use ha_lab_engine::scenario::read;
use ha_lab_import::properties::check;
use ha_lab_import::{
    DeploymentNote, DeploymentProblem, Foreign, Import, Note, Options, Problem, import, is_configuration,
};
use ha_lab_systems::ha::kubernetes::{Deployment, PodCount, Topology};

use super::{ANTI_AFFINITY, AUTOSCALER, budget, json_list, manifest, resource};
use crate::support::{assumed, files, imported, used};

#[track_caller]
fn of(text: &str) -> Import {
    check(&files(&[("f", text)]));
    imported(&[("f", text)])
}

fn options(import: &Import) -> Deployment {
    import.scenario.kubernetes().unwrap().deployment
}

fn picked(text: &str, name: &str) -> Import {
    let mut options = Options::default();
    options.pick.push(name.into());
    import(&files(&[("f", text)]), &options).unwrap()
}

fn unmodelled(import: &Import) -> Vec<&str> {
    import.unmodelled.iter().map(|row| row.setting.as_str()).collect()
}

macro_rules! has_note {
    ($import:expr, $($note:tt)+) => {
        $import.notes.iter().any(|note| matches!(note, Note::Deployment(DeploymentNote::$($note)+)))
    };
}

#[test]
fn every_modelled_field_reaches_the_scenario() {
    let text = manifest(
        "replicas: 4\nminReadySeconds: 7\nstrategy: {rollingUpdate: {maxSurge: 50%, maxUnavailable: 0}}",
        "terminationGracePeriodSeconds: 45",
        "startupProbe: {tcpSocket: {port: 80}, failureThreshold: 20, periodSeconds: 0}\n\
         readinessProbe: {httpGet: {port: 80}, periodSeconds: 2, successThreshold: 2}\n\
         livenessProbe: {exec: {command: [check]}, initialDelaySeconds: 9, timeoutSeconds: 4}\n\
         lifecycle: {preStop: {sleep: {seconds: 6}}}\nenv: [{name: PASSWORD, value: hunter2}]",
    );
    let import = imported(&[
        ("a", &budget("minAvailable: 75%")),
        ("b", &text),
        ("c", &resource("Service", "selector: {app: shop}")),
    ]);
    let expected = "kubernetes: 3\napp: {replicas: 4, startup: 5s, minReadySeconds: 7, maxSurge: 50%, maxUnavailable: 0, \
        terminationGracePeriodSeconds: 45, startupProbe: {dependsOn: port, failureThreshold: 20}, preStop: 6s, \
        readinessProbe: {periodSeconds: 2, successThreshold: 2}, livenessProbe: {initialDelaySeconds: 9, timeoutSeconds: 4}, \
        minAvailable: 75%}";
    assert_eq!(import.scenario.service, read(expected).unwrap().service);
    assert_eq!([used(&import, "replicas"), used(&import, "Service")], ["4 b:5", "shop c:2"]);
    assert_eq!(assumed(&import, "livenessProbe.dependsOn"), Some("app"));
    assert!(!format!("{import:?}").contains("hunter2"));
    assert_eq!(import.with_nodes(5).unwrap().scenario.kubernetes().unwrap().nodes, 5);
}

#[test]
fn lists_json_and_pasted_text_give_the_same_scenario() {
    let plain = manifest("replicas: 2", "", "");
    let list = format!("apiVersion: v1\nitems:\n- {}\nkind: List\n", plain.replace('\n', "\n  "));
    for text in [
        json_list().to_string(),
        format!("{:#}", json_list()),
        format!("$ kubectl get deploy -o json\n{:#}", json_list()),
        format!("$ kubectl get deploy -o yaml\n{list}"),
        format!("cat > shop.yaml <<'EOF'\n{plain}EOF\nkubectl create -f shop.yaml\n"),
        json_list().to_string().replace('"', "").replace(':', ": "),
        format!("kubectl apply -f - <<EOF\n{plain}EOF\n"),
        format!("\u{feff}{}", plain.replace('\n', "\r\n")),
        list,
    ] {
        assert!(is_configuration(&text));
        assert_eq!((of(&text).scenario, of(&text).unmodelled), (of(&plain).scenario, vec![]), "{text}");
    }
}

#[test]
fn a_hook_is_a_sleep_or_is_named() {
    for (command, ms, is_understood) in [
        ("sleep, '15'", 15_000, true),
        ("/bin/bash, -ec, '/bin/sleep 0.5s;'", 500, true),
        ("/usr/bin/env, sh, -c, exec sleep 1m", 60_000, true),
        ("sh, -c, sleep 3 && nginx -s quit", 3_000, false),
        ("sh, -c, nginx -s quit; sleep 3", 0, false),
        ("sh, -c, sleep 3 &", 0, false),
        ("sh, -c, sleep $WAIT", 0, false),
        ("sh, -c, sleep, '3'", 0, false),
        ("sleep 3", 0, false),
    ] {
        let import = of(&manifest("", "", &format!("lifecycle: {{preStop: {{exec: {{command: [{command}]}}}}}}")));
        let is_named = has_note!(import, UnknownHook(_)) || has_note!(import, CommandsAfterSleep(_));
        assert_eq!((options(&import).pre_stop_us / 1_000, !is_named), (ms, is_understood), "{command}");
    }
}

#[test]
fn only_a_toleration_of_the_unreachable_taint_counts() {
    for (toleration, seconds) in [
        ("key: node.kubernetes.io/unreachable, effect: NoExecute, tolerationSeconds: 20", Some(20)),
        ("key: node.kubernetes.io/unreachable, operator: Exists", None),
        ("key: node.kubernetes.io/unreachable, value: 'true'", Some(0)),
        ("operator: Exists", None),
        ("operator: Exists, effect: NoSchedule", Some(300)),
        ("key: node.kubernetes.io/not-ready, effect: NoExecute, tolerationSeconds: 20", Some(300)),
    ] {
        let import = of(&manifest("", &format!("tolerations: [{{{toleration}}}]"), ""));
        assert_eq!(options(&import).toleration_us.map(|us| us / 1_000_000), seconds, "{toleration}");
    }
}

#[test]
fn scheduling_rules_count_only_if_required_and_for_the_same_pods() {
    let with = |pod: &str| of(&manifest("replicas: 3", pod, ""));
    let apart = with(ANTI_AFFINITY);
    assert_eq!((options(&apart).pod_anti_affinity, apart.nodes.count), (Some(Topology::Node), 4));
    assert!(has_note!(apart.with_nodes(2).unwrap(), Pending(1)));
    let spread = "topologySpreadConstraints:\n- {maxSkew: 2, topologyKey: topology.kubernetes.io/zone, \
        whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: shop}}}";
    assert_eq!(
        (options(&with(spread)).topology_spread.unwrap().max_skew, with(spread).scenario.network.zones.len()),
        (2, 3)
    );
    for pod in [
        ANTI_AFFINITY.replace("shop", "cart"),
        ANTI_AFFINITY.replace("required", "preferred"),
        ANTI_AFFINITY.replace("hostname", "rack"),
        format!("{ANTI_AFFINITY}\n      namespaces: [other]"),
        spread.replace("shop", "cart"),
        spread.replace("DoNotSchedule", "ScheduleAnyway"),
    ] {
        assert_eq!((with(&pod).scenario, with(&pod).unmodelled.len()), (with("").scenario, 1), "{pod}");
    }
}

#[test]
fn a_budget_and_a_service_need_the_namespace_and_the_labels() {
    let (plain, both) =
        (manifest("", "", ""), budget("maxUnavailable: 1") + &resource("Service", "selector: {app: shop}"));
    for others in
        [both.replace("app: shop", "app: shop, tier: web"), both.replace("name: shop", "name: shop, namespace: test")]
    {
        let import = of(&(plain.clone() + &others));
        assert!(
            options(&import).disruption_budget.is_none()
                && has_note!(import, NoService)
                && has_note!(import, NotMatching(_))
        );
    }
    let for_all = resource("PodDisruptionBudget", "minAvailable: 1, selector: {}").replace("shop", "all");
    let twice = of(&(plain + &both + &for_all));
    assert_eq!(options(&twice).disruption_budget.unwrap().max_unavailable, Some(PodCount::Pods(0)));
}

#[test]
fn what_is_left_out_is_named() {
    let pod = "initContainers: [{name: wait}]\nreadinessProbe: {tcpSocket: {port: 80}}\n\
        volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]";
    let others =
        resource("HorizontalPodAutoscaler", &format!("{AUTOSCALER}, minReplicas: 2")) + &resource("Ingress", "");
    let import = of(&(manifest("replicas: 5\nminReadySeconds: ${WAIT}", pod, "") + &others));
    assert_eq!(unmodelled(&import), ["pod.initContainers", "HorizontalPodAutoscaler", "volumes.persistentVolumeClaim"]);
    assert!(
        has_note!(import, UnknownField(..)) && has_note!(import, Stateful(_)) && has_note!(import, OtherResources(_))
    );
    assert!(used(&import, "replicas").starts_with("2 ") && assumed(&import, "minReadySeconds").is_some());
}

#[test]
fn one_deployment_and_one_container_are_chosen() {
    let sidecar = "containers:\n      - {name: log, image: log, livenessProbe: {tcpSocket: {port: 9}}}";
    let shop = manifest("replicas: 2", "", "").replace("containers:", sidecar);
    let text = manifest("replicas: 3", "", "").replace("shop", "jobs")
        + "---\n"
        + &shop
        + &resource("Service", "selector: {app: shop}");
    assert_eq!(of(&text).choices.iter().map(|choice| choice.chosen).collect::<Vec<_>>(), [1, 1]);
    assert_eq!(unmodelled(&of(&text)), ["containers[log]", "containers[log].livenessProbe"]);
    assert_eq!(used(&picked(&text, "jobs"), "replicas"), "3 f:5");
    assert!(options(&picked(&text, "container/log")).liveness_probe.is_some());
}

#[test]
fn a_known_product_comes_first_unless_a_deployment_is_picked() {
    let text =
        manifest("", "", "").replace("nginx", "shop") + "---\n" + include_str!("../../files/kubernetes-zookeeper.yaml");
    assert_eq!(of(&text).scenario.product.as_deref(), Some("zookeeper"));
    assert!(picked(&text, "shop").scenario.kubernetes().is_some());
}

#[test]
fn an_app_is_not_mistaken_for_a_product_that_it_uses() {
    for container in [
        "env:\n- name: ETCD_ENDPOINTS\n  value: http://etcd:2379\n- name: ETCD_NAME\n  value: a",
        "args:\n- --name=shop\n- --data-dir=/data\n- --heartbeat-interval=5",
        "env:\n- name: CONFIG\n  value: |\n    scope: a\n    ttl: 30\n    postgresql:\n      port: 1\n    retry_timeout: 3",
    ] {
        assert!(
            of(&manifest("", "", container).replace("nginx", "shop")).scenario.kubernetes().is_some(),
            "{container}"
        );
    }
}

#[test]
fn an_nginx_is_an_app_unless_it_has_backends() {
    let with = |configuration: &str| {
        let map = format!(
            "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: site}}\ndata:\n  a.conf: |\n    {configuration}\n"
        );
        let mount = "volumeMounts: [{name: site, mountPath: /etc/nginx/conf.d}]";
        of(&(manifest("", "volumes: [{name: site, configMap: {name: site}}]", mount) + &map)).scenario
    };
    assert!(with("server { listen 80; location / { root /www; } }").kubernetes().is_some());
    assert!(with("upstream app { server a:80; server b:80; }").kubernetes().is_none());
}

#[test]
fn a_refusal_names_its_cause() {
    let problem = |spec| import(&files(&[("f", &manifest(spec, "", ""))]), &Options::default()).unwrap_err().problem;
    for (spec, expected) in [
        ("replicas: 10", DeploymentProblem::TooManyPods(10, 3)),
        ("replicas: 400", DeploymentProblem::TooManyPods(400, 100)),
        ("replicas: 0", DeploymentProblem::ScaledToZero),
        ("minReadySeconds: 5s", DeploymentProblem::Invalid("minReadySeconds".into())),
        ("strategy: Recreate", DeploymentProblem::Invalid("strategy".into())),
        ("strategy: {{ strategy }}", DeploymentProblem::Template),
        ("{% if big %}\nreplicas: 3\n{% endif %}", DeploymentProblem::Template),
    ] {
        assert_eq!(problem(spec), Problem::Deployment(expected));
    }
    assert_eq!(problem("replicas: {{ .Values.count }}"), Problem::Foreign("f".into(), Foreign::Helm));
}
