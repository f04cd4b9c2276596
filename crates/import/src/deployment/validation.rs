//! Finds what the API server would reject, among the fields that the lab reads (`pkg/apis/{apps,core,policy}/validation`).

use ha_lab_typed::yaml::Content;

use self::Violation::{Conflicts, Exceeds, MustBe, Needs, NotBelow, Quoted};
use super::container::{HANDLERS, PROBES};
use super::product;
use super::related::Related;
use crate::resource::{Field, Resource, known_kind};
use crate::{Defect, DefectKind, selector, template};

/// Why the API server rejects a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Violation {
    /// It conflicts with this field.
    Conflicts(&'static str),
    /// It is more than this field or value.
    Exceeds(&'static str),
    /// It has to be less than this field.
    NotBelow(&'static str),
    /// It needs one of these fields, which are separated by `|`.
    Needs(&'static str),
    /// It has none of these values, which are separated by `|`.
    MustBe(&'static str),
    /// It is a number in quotes.
    Quoted,
}

struct Validator(Vec<Defect>);

pub(super) fn defects(deployment: &Resource, related: &Related) -> Vec<Defect> {
    let mut validator = Validator(Vec::new());
    for resource in [&[deployment][..], &related.services, &related.budgets, &related.autoscalers].concat() {
        validator.one_of(resource.root(), "kind", known_kind(&resource.kind).unwrap_or_default());
    }
    if let Some(spec) = deployment.root().get("spec") {
        validator.deployment(deployment, spec);
    }
    for spec in related.budgets.iter().filter_map(|budget| budget.root().get("spec")) {
        validator.reject(
            spec.get("minAvailable").and(spec.get("maxUnavailable")),
            "maxUnavailable",
            Conflicts("minAvailable"),
        );
        validator.pod_count(spec, "minAvailable");
        validator.pod_count(spec, "maxUnavailable");
        validator.one_of(spec, "unhealthyPodEvictionPolicy", "IfHealthyBudget|AlwaysAllow");
    }
    validator.0
}

/// Returns a number, or its default if it is missing. Returns `None` for a variable.
fn number(parent: Field, path: &str, default: u64) -> Option<u64> {
    parent.get(path).map_or(Some(default), |field| field.value().trim_end_matches('%').parse().ok())
}

impl Validator {
    /// Records a defect at a field, if there is one.
    fn reject(&mut self, field: Option<Field>, name: &'static str, violation: Violation) {
        let kind = DefectKind::Rejected(name, violation);
        let field = field
            .filter(|field| !template::has_variable(field.value()) && self.0.iter().all(|known| known.kind != kind));
        self.0.extend(field.map(|field| Defect::new(kind, product(), field.place())));
    }

    fn one_of(&mut self, parent: Field, path: &'static str, values: &'static str) {
        self.reject(
            parent.stated(path).filter(|field| values.split('|').all(|value| value != field.value())),
            path,
            MustBe(values),
        );
    }

    fn require(&mut self, parent: Field, name: &'static str, keys: &'static str) {
        self.reject(keys.split('|').all(|key| parent.stated(key).is_none()).then_some(parent), name, Needs(keys));
    }

    fn numbers(&mut self, parent: Field, keys: &'static str) {
        let is_quoted =
            |field: &Field| matches!(&field.node.content, Content::Quoted(text) if text.parse::<u64>().is_ok());
        keys.split(' ').for_each(|key| self.reject(parent.get(key).filter(is_quoted), key, Quoted));
    }

    fn pod_count(&mut self, parent: Field, key: &'static str) {
        self.numbers(parent, key);
        let share = parent.get(key).filter(|field| field.value().ends_with('%'));
        self.reject(share.filter(|_| number(parent, key, 0) > Some(100)), key, Exceeds("100%"));
    }

    fn deployment(&mut self, deployment: &Resource, spec: Field) {
        if deployment.root().text("apiVersion") == "apps/v1" {
            self.require(spec, "spec", "selector");
        }
        let selector = spec.stated("selector").filter(|labels| !selector::matches(deployment, *labels));
        self.reject(selector, "selector", Conflicts("template.metadata.labels"));
        self.numbers(spec, "replicas minReadySeconds progressDeadlineSeconds");
        let (ready, deadline) = ("minReadySeconds", "progressDeadlineSeconds");
        if number(spec, deadline, 600).is_some_and(|seconds| number(spec, ready, 0) >= Some(seconds)) {
            self.reject(spec.get(ready).or(spec.get(deadline)), ready, NotBelow(deadline));
        }
        self.one_of(spec, "strategy.type", "RollingUpdate|Recreate");
        if let Some(rolling) = spec.stated("strategy.rollingUpdate") {
            self.reject(
                (spec.text("strategy.type") == "Recreate").then_some(rolling),
                "rollingUpdate",
                Conflicts("Recreate"),
            );
            let is_stuck = ["maxSurge", "maxUnavailable"].iter().all(|key| number(rolling, key, 1) == Some(0));
            self.reject(is_stuck.then_some(rolling), "maxSurge: 0", Conflicts("maxUnavailable: 0"));
            self.numbers(rolling, "maxSurge");
            self.pod_count(rolling, "maxUnavailable");
        }
        spec.get("template.spec").into_iter().for_each(|pod| self.pod(pod));
    }

    fn pod(&mut self, pod: Field) {
        const GRACE: &str = "terminationGracePeriodSeconds";
        self.one_of(pod, "restartPolicy", "Always");
        self.numbers(pod, GRACE);
        for toleration in pod.items("tolerations") {
            let seconds = toleration.get("tolerationSeconds").filter(|_| toleration.text("effect") != "NoExecute");
            self.reject(seconds, "tolerationSeconds", Needs("effect: NoExecute"));
            self.reject(
                toleration.stated("value").filter(|_| toleration.text("operator") == "Exists"),
                "value",
                Conflicts("operator: Exists"),
            );
            self.numbers(toleration, "tolerationSeconds");
            self.one_of(toleration, "operator", "Exists|Equal");
            self.one_of(toleration, "effect", "NoSchedule|PreferNoSchedule|NoExecute");
        }
        for rule in pod.items("topologySpreadConstraints") {
            for key in ["maxSkew", "topologyKey", "whenUnsatisfiable"] {
                self.require(rule, "topologySpreadConstraints", key);
            }
            self.reject(rule.get("maxSkew").filter(|skew| skew.value() == "0"), "maxSkew", MustBe("≥ 1"));
            self.one_of(rule, "whenUnsatisfiable", "DoNotSchedule|ScheduleAnyway");
            self.one_of(rule, "nodeTaintsPolicy", "Honor|Ignore");
        }
        for container in pod.items("containers") {
            let sleep = "lifecycle.preStop.sleep.seconds";
            if number(pod, GRACE, 30).is_some_and(|seconds| number(container, sleep, 0) > Some(seconds)) {
                self.reject(container.get(sleep), sleep, Exceeds(GRACE));
            }
            for name in PROBES {
                container.stated(name).into_iter().for_each(|probe| self.probe(name, probe));
            }
        }
    }

    fn probe(&mut self, name: &'static str, probe: Field) {
        self.numbers(probe, "initialDelaySeconds periodSeconds timeoutSeconds failureThreshold successThreshold");
        if name != "readinessProbe" && number(probe, "successThreshold", 1) > Some(1) {
            self.one_of(probe, "successThreshold", "1");
        }
        let handlers: Vec<_> = HANDLERS.into_iter().filter_map(|key| Some((key, probe.get(key)?))).collect();
        match handlers[..] {
            [] => self.require(probe, name, "httpGet|tcpSocket|exec|grpc"),
            [(key, handler)] => self.require(handler, key, if key == "exec" { "command" } else { "port" }),
            [(first, _), (second, handler), ..] => self.reject(Some(handler), second, Conflicts(first)),
        }
    }
}
