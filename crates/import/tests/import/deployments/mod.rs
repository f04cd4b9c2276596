//! Ordinary Kubernetes Deployments, and the manifests that their tests share.

mod reading;
mod review;
mod scope;
mod validation;

/// Returns a Deployment with more lines in its spec, its pod and its container.
fn manifest(spec: &str, pod: &str, container: &str) -> String {
    let indented = |text: &str, depth| text.lines().map(|line| " ".repeat(depth) + line + "\n").collect::<String>();
    [
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: shop}\nspec:\n",
        &indented(spec, 2),
        "  selector:\n    matchLabels: {app: shop}\n  template:\n    metadata:\n      labels: {app: shop}\n    spec:\n",
        &indented(pod, 6),
        "      containers:\n      - name: web\n        image: nginx\n        ports: [{containerPort: 80}]\n",
        &indented(container, 8),
    ]
    .concat()
}

/// Returns another document.
fn resource(kind: &str, spec: &str) -> String {
    format!("---\napiVersion: v1\nkind: {kind}\nmetadata: {{name: shop}}\nspec: {{{spec}}}\n")
}

fn budget(limit: &str) -> String {
    resource("PodDisruptionBudget", &format!("{limit}, selector: {{matchLabels: {{app: shop}}}}"))
}

const AUTOSCALER: &str = "scaleTargetRef: {kind: Deployment, name: shop}, maxReplicas: 9";
const ANTI_AFFINITY: &str = "affinity:\n  podAntiAffinity:\n    requiredDuringSchedulingIgnoredDuringExecution:\n    \
    - topologyKey: kubernetes.io/hostname\n      labelSelector: {matchExpressions: [{key: app, operator: In, values: [shop]}]}";

/// Returns a `List` as `kubectl get -o json` prints it.
fn json_list() -> serde_json::Value {
    let container = serde_json::json!({
        "name": "web", "image": "shop", "resources": {}, "env": [{ "name": "LICENCE", "value": "hunter2" }],
    });
    serde_json::json!({ "apiVersion": "v1", "kind": "List", "items": [{
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "shop", "namespace": "default" },
        "spec": {
            "replicas": 2, "progressDeadlineSeconds": 600, "selector": { "matchLabels": { "app": "shop" } },
            "template": { "metadata": { "labels": { "app": "shop" } }, "spec": { "containers": [container] } },
        },
        "status": { "replicas": 7 },
    }] })
}
