//! Decides whether a selector matches the pods of a workload.

use super::resource::{Field, Resource};

fn label<'a>(workload: &'a Resource, key: &str) -> Option<&'a str> {
    workload.root().get("spec.template.metadata.labels")?.child(key).map(Field::value)
}

/// Whether the pods have all of these labels, as a Service requires.
pub(super) fn has_labels(workload: &Resource, labels: Field) -> bool {
    labels.node.entries().is_some() && labels.entries().all(|(key, value)| label(workload, key) == Some(value.value()))
}

/// Whether a `LabelSelector` matches. An empty one matches all pods, and a malformed one none.
pub(super) fn matches(workload: &Resource, selector: Field) -> bool {
    let holds = |expression: Field| {
        let own = label(workload, expression.text("key"));
        let is_in = expression.items("values").iter().any(|value| own == Some(value.value()));
        match expression.text("operator") {
            "In" => is_in,
            "NotIn" => !is_in,
            "Exists" => own.is_some(),
            "DoesNotExist" => own.is_none(),
            _ => false,
        }
    };
    selector.node.entries().is_some()
        && selector.entries().all(|(key, field)| match key {
            "matchLabels" => has_labels(workload, field),
            "matchExpressions" => field.is_empty() || !field.list().is_empty() && field.list().into_iter().all(holds),
            _ => false,
        })
}
