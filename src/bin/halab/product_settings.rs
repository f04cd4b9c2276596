//! `--set` with a product's own names, and the scenario's product under `--timings`.

use ha_lab_engine::scenario::is_top_level_key;
use ha_lab_engine::scenario::products::{Product, product, products, service_products};
use ha_lab_engine::scenario::timings::Timing;
use ha_lab_text::forms::products as text;
use serde_json::Value as Json;

use crate::error::Error;
use crate::language::{lang, pick, tr};

/// Returns the document with a preset applied. As on the page, the preset's product becomes the scenario's, which turns on its own
/// rules, unless the preset covers only a part of the system.
pub fn with_preset(document: &Json, preset: &Timing) -> Json {
    let mut changed = preset.over(document);
    if product(&preset.name).is_some_and(|product| product.describes(&changed)) {
        changed["product"] = preset.name.as_str().into();
    }
    changed
}

/// Returns the product's setting that the key of a `--set` is meant as, or `None` for a scenario's own key. With `has_product`, an
/// unknown name that is not a path is meant as a setting.
pub fn name_in<'a>(keys: &'a str, document: &Json, preset: Option<&Timing>, has_product: bool) -> Option<&'a str> {
    // In YAML, the settings are below these keys.
    if let Some(name) = ["database.", "pool."].iter().find_map(|tier| keys.strip_prefix(tier)) {
        let names = [preset.map(|preset| preset.name.as_str()), document["product"].as_str()];
        return names
            .into_iter()
            .flatten()
            .filter_map(product)
            .any(|product| product.has_setting(name))
            .then_some(name);
    }
    let first = keys.split(['.', '[']).next().unwrap_or_default();
    let is_setting = has_product && first == keys || products().iter().any(|product| has_setting(product, keys));
    (is_setting && !is_top_level_key(first)).then_some(keys)
}

fn has_setting(product: &Product, name: &str) -> bool {
    product.has_setting(name) || product.in_service().is_some_and(|table| table.has_setting(name))
}

/// Applies settings of the preset's product, the scenario's and its tiers', and reports those that were adjusted on standard error.
pub fn apply(mut document: Json, preset: Option<&Timing>, settings: &[(&str, String)]) -> Result<Json, Error> {
    // Without a database, the load balancers are those of a pool.
    let own = document["product"].as_str().or(document["system"]["pool"]["balancer"]["product"].as_str());
    let names = [preset.map(|preset| preset.name.as_str()), own];
    // The load balancers come before the ingress, since both have a `weight`.
    let tiers: Vec<&Product> = service_products(&document).into_iter().rev().collect();
    let table = |name| tiers.iter().copied().find(|tier| tier.name == name).or_else(|| product(name));
    let mut available: Vec<&Product> = names.into_iter().flatten().filter_map(table).collect();
    available.dedup_by_key(|product| &product.name);
    available.extend(tiers.iter().filter(|tier| !names.contains(&Some(tier.name.as_str()))));
    // The preset's product takes the names that it has. The last product takes the rest, and reports those that it lacks.
    let Some(last) = available.last() else { return Err(no_product(settings[0].0)) };
    let owner = |name: &str| &available.iter().find(|product| product.has_setting(name)).unwrap_or(last).name;
    for product in &available {
        let own = settings.iter().filter(|(name, _)| *owner(name) == product.name);
        let given: Vec<_> = own.map(|(name, text)| (*name, text.as_str())).collect();
        let applied =
            product.apply(&document, &given).map_err(|error| Error::Usage(text::setting_error(lang(), &error)))?;
        for (name, value) in &applied.adjusted {
            eprintln!("halab: {}", text::adjusted(lang(), name, value));
        }
        document = applied.document;
    }
    Ok(document)
}

/// Returns the error for a product's setting in a scenario without a product.
fn no_product(name: &str) -> Error {
    let owners = products().iter().filter(|product| has_setting(product, name));
    let options: Vec<String> = owners.map(|product| format!("--timings {}", product.name)).collect();
    let options = options.join(pick(" or ", " 或 "));
    Error::Usage(tr!(
        "{name} is a product's setting, but the scenario has no product. Add {options}.",
        "{name} 是产品的参数，但该场景没有指定产品。请加上 {options}。"
    ))
}
