//! Which Deployment is imported, with which resources, and what limits its results.

use ha_lab_import::review::Assumption;
use ha_lab_import::{DeploymentNote, DeploymentProblem, Import, Note, Options, Problem, import_reached_app};
use ha_lab_systems::ha::kubernetes::Topology;

use super::{AUTOSCALER, budget, manifest, resource};
use crate::support::{files, imported, in_folder, try_folder, used};

fn app(name: &str, service: &str) -> String {
    let text =
        manifest("replicas: 3", "", "") + &resource("Service", &format!("selector: {{app: shop}}, type: {service}"));
    format!("---\n{}", text.replace("shop", name).replace("nginx", "example"))
}

fn replicas(import: &Import) -> u8 {
    import.scenario.service.as_ref().unwrap().app.nodes
}

#[test]
fn the_app_that_users_reach_is_suggested_and_the_default_stays_on_offer() {
    let etcd = resource("Pod", "containers: [{name: etcd, image: etcd}]");
    let ingress = resource(
        "Ingress",
        "rules: [{http: {paths: [{path: /cart, backend: {serviceName: cart}}, {backend: {service: {name: till}}}]}}]",
    );
    for (text, default) in [
        (app("cart", "ClusterIP") + &app("till", "LoadBalancer"), "cart"),
        (app("cart", "NodePort") + &app("till", "ClusterIP") + &ingress, "cart"),
        (app("grafana", "LoadBalancer") + &app("till", "ClusterIP"), "grafana"),
        (etcd + &app("till", "NodePort"), "product/etcd"),
    ] {
        let (texts, mut options) = ([("a.yaml", text.as_str())], Options::default());
        let chosen = |import: &Import| import.choices[0].names[import.choices[0].chosen].clone();
        assert_eq!(
            (chosen(&imported(&texts)).as_str(), imported(&texts).reached_app.as_deref()),
            (default, Some("till"))
        );
        let on_page = import_reached_app(&files(&texts), &options).unwrap();
        assert!(chosen(&on_page) == "till" && on_page.choices[0].names == [default, "till"]);
        options.pick.push(default.into());
        assert_eq!(chosen(&import_reached_app(&files(&texts), &options).unwrap()), default);
    }
}

#[test]
fn environments_are_never_mixed() {
    let (web, autoscaler) =
        (manifest("", "", ""), resource("HorizontalPodAutoscaler", &format!("{AUTOSCALER}, minReplicas: 5")));
    let both = web.clone() + &autoscaler;
    assert_eq!(replicas(&in_folder(&[("eu.yaml", &web), ("us.yaml", &both)])), 1);
    let folders = [("eu/web.yaml", web.as_str()), ("us/web.yaml", &web), ("us/hpa.yaml", &autoscaler)];
    assert_eq!([&[][..], &["shop@us/web.yaml"]].map(|pick| replicas(&try_folder(&folders, pick).unwrap())), [1, 5]);
    assert_eq!(replicas(&in_folder(&[("base/web.yaml", &web), ("prod/hpa.yaml", &autoscaler)])), 1);
    assert_eq!(replicas(&in_folder(&[("apps/web.yaml", &web), ("scaling/hpa.yaml", &autoscaler)])), 5);
}

#[test]
fn what_changes_scheduling_or_replicas_is_a_caveat() {
    let twin = manifest("", "", "").replace("name: shop", "name: canary");
    for (text, name) in [
        (manifest("", "nodeSelector: {disk: ssd}", ""), "pod.nodeSelector"),
        (manifest("replica: 3", "", ""), "replica"),
        (manifest("", "", "") + &resource("ScaledObject", "minReplicaCount: 3"), "ScaledObject/shop"),
        (app("shop", "ClusterIP") + &twin, "Deployment/canary"),
    ] {
        assert_eq!(imported(&[("a.yaml", &text)]).caveats(), [Assumption::NoEffect(vec![name.into()])]);
    }
    for name in ["kustomization.yaml", "prod/kustomization.yml", "Kustomization"] {
        let import = in_folder(&[("a.yaml", &manifest("", "", "")), (name, "resources: [a.yaml]\nreplicas: []")]);
        assert_eq!(import.caveats(), [Assumption::NotKustomized]);
    }
    assert_eq!(imported(&[("a.yaml", &app("shop", "NodePort"))]).caveats(), []);
}

#[test]
fn host_ports_and_a_budget_without_a_limit_are_modelled() {
    let options = |text: &str| imported(&[("a.yaml", text)]).scenario.kubernetes().unwrap().deployment;
    let with_port = |port| manifest("", "", "").replace("80}", &format!("80, hostPort: {port}}}"));
    let rules = [with_port(80), manifest("", "hostNetwork: true", ""), with_port(0)]
        .map(|text| options(&text).pod_anti_affinity);
    assert_eq!(rules, [Some(Topology::Node), Some(Topology::Node), None]);
    let text = manifest("replicas: 3", "", "") + &budget("minAvailable: null");
    assert_eq!(options(&text).disruption_budget.unwrap().desired_healthy(3), 3);
}

#[test]
fn a_database_is_recognized_without_its_image() {
    for (text, keeps_data) in [
        (manifest("", "", "").replace("80}", "3306}"), true),
        (manifest("", "", "").replace("name: web", "name: stock-db"), true),
        (manifest("", "", "volumeMounts: [{name: a, mountPath: /var/lib/postgresql/data}]"), true),
        (manifest("", "", "env: [{name: MYSQL_DATABASE, value: stock}]"), false),
    ] {
        let notes = imported(&[("a.yaml", &text)]).notes;
        assert_eq!(
            notes.iter().any(|note| matches!(note, Note::Deployment(DeploymentNote::Stateful(_)))),
            keeps_data,
            "{text}"
        );
    }
}

#[test]
fn a_patch_with_an_image_is_refused() {
    let patch = resource("Deployment", "replicas: 2, template: {spec: {containers: [{name: web, image: web}]}}");
    assert_eq!(
        try_folder(&[("a.yaml", &patch)], &[]).unwrap_err().problem,
        Problem::Deployment(DeploymentProblem::Incomplete)
    );
}

#[test]
fn many_resources_without_separators_are_all_read() {
    for image in ["example", "nginx"] {
        let apps: String = (0..50).map(|number| app(&format!("app{number}"), "ClusterIP")).collect();
        let import =
            try_folder(&[("a.yaml", &apps.replace("---\n", "").replace("example", image))], &["app1"]).unwrap();
        assert_eq!((import.choices[0].names.len(), used(&import, "replicas").as_str()), (50, "3 a.yaml:24"));
    }
}

#[test]
fn a_backend_that_is_a_service_stands_for_its_pods() {
    for host in ["api", "api.default.svc.cluster.local"] {
        let front = manifest(
            "",
            "volumes: [{name: c, configMap: {name: shop}}]",
            "volumeMounts: [{name: c, mountPath: /etc/nginx/conf.d}]",
        );
        let file =
            format!("a.conf: 'upstream u {{ server {host}:80; }} server {{ location / {{ proxy_pass http://u; }} }}'");
        let text = front + &resource("ConfigMap", &file).replace("spec:", "data:") + &app("api", "ClusterIP");
        assert_eq!(imported(&[("a.yaml", &text)]).nodes.count, 3);
    }
}
