//! Keeps a suggested change within what the scenario's products and a challenge allow.

use ha_lab_engine::lesson::Step;
use ha_lab_engine::scenario::products::{self, Product, SettingProblem};
use ha_lab_engine::scenario::{Scenario, time_text};
use ha_lab_study::judge::{Submission, graded_scenario};
use ha_lab_typed::{Bare, Stored};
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
    let of_pool = || products::product(document.pointer("/system/pool/balancer/product")?.as_str()?);
    system.or_else(|| Some((of_pool()?, Some("/system/pool/balancer/")))).into_iter().chain(in_front).collect()
}

/// A changed document that its products accept.
pub(crate) struct Fitted {
    pub(crate) document: Value,
    /// The settings that a product's rules made change too, with their values.
    pub(super) companions: Vec<(&'static str, String)>,
}

/// Makes a change of the field at `pointer` through the settings of the product that it concerns, if there is one.
///
/// A value beyond a setting's limits becomes the lower limit if the change `lowers` it, or else the upper one. Returns `None` if the
/// change violates a rule of the product, or if the product has no such setting.
pub(crate) fn by_products(before: &Value, changed: Value, pointer: &str, lowers: bool) -> Option<Fitted> {
    let is_outside = OUTSIDE_PRODUCTS.iter().any(|ending| pointer.ends_with(ending));
    for (product, scope) in products_of(before) {
        let (old, new) = (product.read(before), product.read(&changed));
        let is_changed = |name: &str, text: &str| !old.iter().any(|it| it.setting.name == name && it.text == text);
        let readings = new.iter().map(|reading| (reading.setting.name.as_str(), reading.text.clone()));
        let given: Vec<_> = readings.filter(|(name, text)| is_changed(name, text)).collect();
        if given.is_empty() {
            if !is_outside && scope.is_some_and(|scope| pointer.starts_with(scope)) {
                return None;
            }
            continue;
        }
        // The settings of a part apply only once it is switched on.
        let is_new = |(name, _): &(&str, String)| !old.iter().any(|it| it.setting.name == *name);
        let base = if is_outside || given.iter().any(is_new) { &changed } else { before };
        return fit(product, base, given, Some(lowers));
    }
    Some(Fitted { document: changed, companions: Vec::new() })
}

/// Applies a product's settings. If a time violates a rule, the rule's other times change by the same factor. A value beyond its
/// limits is refused, unless `lowers` says which limit to take.
pub(super) fn fit(
    product: &'static Product,
    document: &Value,
    mut given: Vec<(&'static str, String)>,
    lowers: Option<bool>,
) -> Option<Fitted> {
    let (asked, old) = (given.len(), product.read(document));
    let old_us = |name: &str| time_us(&old.iter().find(|it| it.setting.name == name)?.text);
    // A round adds a setting, or brings one within its limits.
    for _ in 0..=2 * old.len() {
        let texts: Vec<_> = given.iter().map(|(name, text)| (*name, text.as_str())).collect();
        let error = match product.apply(document, &texts) {
            Ok(applied) => return Some(Fitted { document: applied.document, companions: given.split_off(asked) }),
            Err(error) => error,
        };
        let (name, text) = &mut given[error.index];
        match error.problem {
            SettingProblem::OutOfRange { min, max } => *text = if lowers? { min } else { max },
            SettingProblem::Rule { values, .. } => {
                let factor = time_us(text)? as f64 / old_us(name)?.max(1) as f64;
                let (other, _) = values.iter().find(|(other, _)| given.iter().all(|(name, _)| name != other))?;
                let setting = product.setting(other)?;
                given.push((&setting.name, scaled_time(setting, old_us(other)?, factor)?));
            }
            _ => return None,
        }
    }
    None
}

/// Reads a time as a product's table writes it.
pub(super) fn time_us(text: &str) -> Option<u64> {
    Stored::Microseconds.read(text, Bare::Steps(1)).ok()?.try_into().ok()
}

/// Multiplies a setting's time, and rounds it down to whole units if that leaves one. Returns `None` if the setting is no time.
pub(super) fn scaled_time(setting: &products::Setting, us: u64, factor: f64) -> Option<String> {
    let (symbol, unit_us) = setting.unit.time()?;
    let us = (us as f64 * factor).round() as u64;
    Some(if us >= unit_us { format!("{}{symbol}", us / unit_us) } else { time_text(us - us % 1_000) })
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
