//! Ranks Deployments by how directly users reach them.

use crate::resource::{Field, Resource};
use crate::selector::applies;

/// The kinds that route outside requests to Services.
const ROUTES: [&str; 6] = ["Ingress", "HTTPRoute", "GRPCRoute", "Route", "IngressRoute", "VirtualService"];
/// Words in the names and namespaces of a cluster's own tools.
const TOOLS: &str = "kube system ingress traefik monitoring grafana prometheus jaeger zipkin kibana argocd";
const FRONT_ENDS: &str = "frontend front storefront web ui gateway";

/// How users reach an app, most directly first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Exposure {
    /// An Ingress sends it the path `/`.
    Root,
    Route,
    LoadBalancer,
    NodePort,
    Service,
    NoService,
    /// It is a database, or a tool of the cluster.
    Infrastructure,
}

/// A Deployment that can be picked.
pub(crate) struct App {
    pub name: String,
    pub exposure: Exposure,
    is_front_end: bool,
}

fn has_word(name: &str, words: &str) -> bool {
    name.split('-').any(|word| words.split(' ').any(|known| known == word))
}

/// Whether a route, or a part of it, names a Service.
fn names(field: Field, service: &str) -> bool {
    field.list().into_iter().any(|item| names(item, service))
        || field.entries().any(|(key, value)| {
            let is_reference = matches!(key, "name" | "serviceName" | "host") && value.value() == service;
            is_reference || key != "port" && names(value, service)
        })
}

impl App {
    pub(super) fn new(name: String, deployment: &Resource, all: &[Resource]) -> Self {
        let of_service = |service: &Resource| {
            let routes = all
                .iter()
                .filter(|other| ROUTES.contains(&other.kind.as_str()) && other.namespace() == service.namespace());
            let specs: Vec<Field> = routes.filter_map(|route| route.root().get("spec")).collect();
            let is_routed = specs.iter().any(|spec| names(*spec, service.name()));
            let mut paths = specs.iter().flat_map(|spec| spec.items("rules")).flat_map(|rule| rule.items("http.paths"));
            let is_root =
                paths.any(|path| !path.text("path").contains(char::is_alphanumeric) && names(path, service.name()));
            match service.root().text("spec.type") {
                _ if is_root => Exposure::Root,
                _ if is_routed => Exposure::Route,
                "LoadBalancer" => Exposure::LoadBalancer,
                "NodePort" => Exposure::NodePort,
                _ => Exposure::Service,
            }
        };
        let is_infrastructure = has_word(deployment.name(), TOOLS)
            || has_word(deployment.namespace(), TOOLS)
            || deployment.root().items("spec.template.spec.containers").into_iter().all(super::container::keeps_data);
        let services = all.iter().filter(|other| other.kind == "Service" && applies(other, deployment));
        let exposure = if is_infrastructure {
            Exposure::Infrastructure
        } else {
            services.map(of_service).min().unwrap_or(Exposure::NoService)
        };
        Self { name, exposure, is_front_end: has_word(deployment.name(), FRONT_ENDS) }
    }

    /// Returns a key that is lowest for the app that users most likely reach.
    pub fn rank(&self) -> (Exposure, bool) {
        (self.exposure, !self.is_front_end)
    }
}
