//! The names and values of the settings that can change while a system runs.

use ha_lab_engine::scenario::{Setting, SettingValue};
use ha_lab_systems::ha::options::{FieldType, Unit};
use ha_lab_systems::ha::service::Tier;

use crate::stage::tiers;
use crate::{Label, Lang, about, length, ppm};

/// Returns the name of the tier that a setting concerns. For a call to the cache, that is the cache.
pub fn subject(lang: Lang, setting: Setting) -> &'static str {
    let side = Tier::sides().find(|tier| setting.object().split('.').any(|key| key == tier.descriptor().id));
    tiers::tier(lang, side.unwrap_or(setting.tier()))
}

ha_lab_systems::on_demand! {
    fn option(lang: Lang, part: &str, field: &str) -> Option<Label> = crate::option;
}

/// Returns a setting's own label. Until the page has fetched the labels, that is its name in the scenario.
pub fn label(lang: Lang, setting: Setting) -> Label {
    let (parent, field) = (setting.path().rsplit('.').nth(1).unwrap_or_default(), setting.field().name);
    let field = if field == "retry_budget" { "budget" } else { field };
    let find = |field: &str| is_installed().then(|| option(lang, parent, field))?;
    find(&format!("has_{field}")).or_else(|| find(field)).unwrap_or(Label { name: field, explain: "" })
}

/// Returns a setting's name, after that of its feature: "Bulkhead › Concurrent calls".
pub fn name(lang: Lang, setting: Setting) -> String {
    let own = label(lang, setting).name;
    setting.parent().map_or_else(|| own.to_owned(), |feature| format!("{} › {own}", label(lang, feature).name))
}

fn value(lang: Lang, setting: Setting, value: SettingValue) -> String {
    match (value, setting.field().holds) {
        (SettingValue::Number(us), FieldType::Number { unit: Unit::Ms | Unit::Seconds, .. }) => length(lang, us.into()),
        (SettingValue::Number(share), FieldType::Number { unit: Unit::Permille, .. }) => {
            ppm(lang, share.saturating_mul(1_000))
        }
        (SettingValue::Number(count), _) => count.to_string(),
        (SettingValue::Switch(true), _) => words!(lang, "on", "开启").into(),
        _ => words!(lang, "off", "关闭").into(),
    }
}

/// Describes a change in full: "Dependency › Bulkhead = on".
pub(crate) fn change(lang: Lang, setting: Setting, to: SettingValue) -> String {
    format!("{} › {} = {}", subject(lang, setting), name(lang, setting), value(lang, setting, to))
}

/// Describes a change for the timeline: "Bulkhead: on".
pub fn mark(lang: Lang, setting: Setting, to: SettingValue) -> String {
    about(lang, label(lang, setting).name, &value(lang, setting, to))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_has_a_label() {
        let unlabelled: Vec<_> =
            Setting::all().filter(|setting| label(Lang::En, *setting).explain.is_empty()).collect();
        assert_eq!(unlabelled, []);
    }
}
