//! The scenarios that the switch or the slider of an embedded lab chooses from.

use ha_lab_engine::scenario::products::product;
use ha_lab_engine::scenario::{Scenario, SetError, read, set_key, to_value};
use ha_lab_text::export::embed as say;
use ha_lab_text::forms::products::setting_error;
use ha_lab_text::{Lang, mistake};

/// Returns the scenario for each value of `view.control`, or the message that says why one can't be set.
pub fn positions(scenario: &Scenario, lang: Lang) -> Result<Vec<Scenario>, String> {
    let Some(control) = &scenario.view.control else { return Ok(Vec::new()) };
    if control.values.len() < 2 || ![0, control.values.len()].contains(&control.labels.len()) {
        return Err(say::control_lists(lang).to_owned());
    }
    let key = control.setting.as_str();
    let position = |value: &String| {
        with_setting(scenario, key, value, lang).map_err(|why| say::bad_control(lang, key, value, &why))
    };
    control.values.iter().map(position).collect()
}

fn with_setting(scenario: &Scenario, key: &str, value: &str, lang: Lang) -> Result<Scenario, String> {
    let (document, name) = (to_value(scenario), key.trim_start_matches("database.").trim_start_matches("pool."));
    let changed = match scenario.product.as_deref().and_then(product).filter(|product| product.has_setting(name)) {
        Some(product) => {
            product.apply(&document, &[(name, value)]).map_err(|error| setting_error(lang, &error))?.document
        }
        None => match set_key(&document, key, value) {
            Ok((changed, _)) => changed,
            Err(SetError::Yaml(error)) => return Err(mistake(lang, &error.mistakes[0].kind)),
            Err(SetError::Amount { .. }) => return Err(say::needs_amount(lang).to_owned()),
        },
    };
    read(&changed.to_string()).map_err(|error| mistake(lang, &error.mistakes[0].kind))
}
