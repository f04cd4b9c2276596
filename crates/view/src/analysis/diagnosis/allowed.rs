//! Keeps a suggested change within what the scenario's products and a challenge allow.

use ha_lab_engine::lesson::Step;
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::{self, Product, SettingProblem};
use ha_lab_study::judge::{Submission, graded_scenario};
use serde_json::Value;

/// The ends of the pointers that describe the machines and the people around a product, and not its configuration.
const OUTSIDE_PRODUCTS: [&str; 12] = [
    "/standbys",
    "/members",
    "/nodes",
    "/balancers",
    "/servers",
    "/start_up_us",
    "/recovery_us",
    "/backup",
    "/restore_us",
    "/reaction_lo_us",
    "/stonith/delay_us",
    "/circuit_breaker/open_us",
];

/// Returns the products of a document, each with the start of the pointers that only its settings can change.
pub(super) fn products_of(document: &Value) -> Vec<(&'static Product, Option<&'static str>)> {
    let system = document["product"].as_str().and_then(products::product).map(|product| (product, Some("/system/")));
    let in_front = products::service_products(document).into_iter();
    let in_front = in_front.map(|product| (product, product.is_load_balancer().then_some("/service/load_balancers/")));
    system.into_iter().chain(in_front).collect()
}

/// Makes a change of the field at `pointer` through the settings of the product that it concerns, if there is one.
///
/// A value beyond a setting's limits becomes the lower limit if the change `lowers` it, or else the upper one. Returns `None` if the
/// change violates a rule of the product, or if the product has no such setting.
pub(crate) fn by_products(before: &Value, changed: Value, pointer: &str, lowers: bool) -> Option<Value> {
    let is_outside = OUTSIDE_PRODUCTS.iter().any(|ending| pointer.ends_with(ending));
    for (product, scope) in products_of(before) {
        let (old, new) = (product.read(before), product.read(&changed));
        let is_changed = |name: &str, text: &str| !old.iter().any(|it| it.setting.name == name && it.text == text);
        let readings = new.iter().map(|reading| (reading.setting.name.as_str(), reading.text.as_str()));
        let given: Vec<_> = readings.filter(|(name, text)| is_changed(name, text)).collect();
        if given.is_empty() {
            if !is_outside && scope.is_some_and(|scope| pointer.starts_with(scope)) {
                return None;
            }
            continue;
        }
        // The settings of a part apply only once it is switched on.
        let is_new = |(name, _): &(&str, &str)| !old.iter().any(|it| it.setting.name == *name);
        let base = if is_outside || given.iter().any(is_new) { &changed } else { before };
        let error = match product.apply(base, &given) {
            Ok(applied) => return Some(applied.document),
            Err(error) => error,
        };
        let SettingProblem::OutOfRange { min, max } = &error.problem else { return None };
        let mut given = given;
        given[error.index].1 = if lowers { min } else { max };
        return Some(product.apply(base, &given).ok()?.document);
    }
    Some(changed)
}

/// Whether the product can have the changed scenario's number of nodes, and the challenge allows its settings and machines.
pub(crate) fn is_allowed(before: &Scenario, changed: &Scenario, challenge: Option<&Step>) -> bool {
    let nodes = |scenario: &Scenario| scenario.layout().data.len();
    let fits = |product: &Product| nodes(changed) == nodes(before) || product.node_range().contains(&nodes(changed));
    before.product.as_deref().and_then(products::product).is_none_or(fits)
        && challenge.is_none_or(|step| is_attempt(step, changed) && Submission::new(step, changed).is_ok())
}

/// Whether a scenario differs from a challenge's own only in the free settings.
pub(crate) fn is_attempt(step: &Step, scenario: &Scenario) -> bool {
    // Each graded run has its own seed and fault times.
    let is_same = |graded| Scenario { seed: scenario.seed, faults: scenario.faults.clone(), ..graded } == *scenario;
    graded_scenario(step, scenario).is_ok_and(is_same)
}
