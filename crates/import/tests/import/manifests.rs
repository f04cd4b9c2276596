//! What the containers of Kubernetes workloads get from the objects that they refer to.

use ha_lab_import::Import;

use crate::support::{assumed, imported, machines, try_folder, unresolved, used};

const ZOO_CFG: &str = r#""tickTime=700\nsyncLimit=2\n""#;

fn object(kind: &str, namespace: &str, rest: &str) -> String {
    format!("apiVersion: v1\nkind: {kind}\nmetadata: {{name: m, namespace: {namespace}}}\n{rest}\n---\n")
}

/// Returns a workload in the namespace `prod`, with more fields for its container and for its pod.
fn workload(image: &str, container: &str, pod: &str) -> String {
    let spec = format!(
        "spec: {{replicas: 3, template: {{spec: {{containers: [{{image: {image}, {container} }} ], {pod} }} }} }}"
    );
    object("StatefulSet", "prod", &spec)
}

fn tick(import: &Import) -> String {
    assumed(import, "tickTime")
        .map_or_else(|| used(import, "tickTime").split(' ').next().unwrap().into(), str::to_owned)
}

#[test]
fn variables_come_from_the_objects_of_the_same_namespace() {
    let other = object("ConfigMap", "test", "data: {ZOO_TICK_TIME: '900'}");
    for (from, own) in [
        ("envFrom: [{configMapRef: {name: m} }]", object("ConfigMap", "prod", "data: {ZOO_TICK_TIME: '700'}")),
        ("envFrom: [{prefix: ZOO_, secretRef: {name: m} }]", object("Secret", "prod", "data: {TICK_TIME: NzAw}")),
        (
            "env: [{name: ZOO_TICK_TIME, valueFrom: {secretKeyRef: {name: m, key: k} } }]",
            object("Secret", "prod", "stringData: {k: '700'}"),
        ),
    ] {
        let text = other.clone() + &workload("zookeeper", from, "");
        let (whole, lacking) = (imported(&[("f", &(text.clone() + &own))]), imported(&[("f", &text)]));
        assert_eq!((tick(&whole).as_str(), whole.has_gaps()), ("700ms", false), "{from}");
        assert_eq!(
            (tick(&lacking).as_str(), unresolved(&lacking).len(), lacking.has_gaps()),
            ("2000ms", 1, true),
            "{from}"
        );
    }
}

#[test]
fn a_container_has_only_what_it_mounts() {
    let data = object("ConfigMap", "prod", &format!("data: {{a: {ZOO_CFG}, b: {} }}", ZOO_CFG.replace("700", "800")));
    let (mount, items) = ("volumeMounts: [{name: v, mountPath: /conf}]", "{name: m, items: [{key: a, path: zoo.cfg}]}");
    let volume = |source: &str| format!("volumes: [{{name: v, {source} }}]");
    let init = "initContainers: [{image: busybox, env: [{name: ZOO_TICK_TIME, value: '900'}]}]";
    for (container, pod, expected) in [
        (mount, volume(&format!("configMap: {items}")), "700ms"),
        (mount, volume(&format!("projected: {{sources: [{{configMap: {items} }}]}}")), "700ms"),
        ("volumeMounts: [{name: v, mountPath: /conf/zoo.cfg, subPath: a}]", volume("configMap: {name: m}"), "700ms"),
        ("", volume("configMap: {name: m}"), "2000ms"),
        ("", init.into(), "2000ms"),
    ] {
        assert_eq!(
            tick(&imported(&[("f", &(workload("zookeeper", container, &pod) + &data))])),
            expected,
            "{container} {pod}"
        );
    }
}

#[test]
fn the_pods_of_a_listed_workload_are_not_counted_again() {
    let pod = |number: u8| {
        let metadata =
            format!(r#"{{"name": "zk-{number}", "ownerReferences": [{{"kind": "StatefulSet", "name": "zk"}}]}}"#);
        format!(r#"{{"kind": "Pod", "metadata": {metadata}, "spec": {{"containers": [{{"image": "zookeeper"}}]}}}}"#)
    };
    let set = r#"{"kind": "StatefulSet", "metadata": {"name": "zk"},
        "spec": {"replicas": 3, "template": {"spec": {"containers": [{"image": "zookeeper"}]}}}},"#;
    for owner in [set, ""] {
        let list =
            format!(r#"{{"apiVersion": "v1", "kind": "List", "items": [{owner}{}]}}"#, [0, 1, 2].map(pod).join(", "));
        assert_eq!(machines(&imported(&[("f", &list)])), "zk-0 zk-1 zk-2");
    }
}

#[test]
fn namespaces_and_clusters_are_separate_systems() {
    let first = workload("zookeeper", "", "");
    for (second, name) in
        [(first.replace("prod", "test"), "namespace/test"), (first.replace("name: m", "name: n"), "n")]
    {
        let text = first.clone() + &second.replace("replicas: 3", "replicas: 5");
        assert_eq!([&[][..], &[name]].map(|pick| try_folder(&[("f", &text)], pick).unwrap().nodes.count), [3, 5]);
    }
}

#[test]
fn no_name_in_a_secret_gets_into_the_scenario() {
    let data = r#"stringData: {haproxy.cfg: "backend b\n balance random\n server hunter1 a\n server hunter2 b\n"}"#;
    let pod = workload(
        "haproxy",
        "volumeMounts: [{name: v, mountPath: /etc/haproxy}]",
        "volumes: [{name: v, secret: {secretName: m} }]",
    );
    let import = imported(&[("f", &(pod + &object("Secret", "prod", data)))]);
    assert_eq!(import.nodes.count, 2);
    assert!(!import.scenario.to_json().contains("hunter"));
}
