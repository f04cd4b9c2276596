//! The names of a system's settings outside their form, where no tab or heading says what they belong to.

use ha_lab_engine::scenario::Scenario;
use ha_lab_text::lesson::editor;
use ha_lab_text::{Lang, Names};
use serde_json::Value;

use crate::edit::quick_names;
use crate::forms::settings::{self, Draft, Field, Page};
use crate::results::compare::value_text;

/// A field of the settings form.
pub(super) struct NamedField {
    pub page: Page,
    pub field: Field,
    /// Its label in the scenario's words. One that several settings have comes after its tab and its parent.
    pub name: String,
}

/// Returns the fields of a scenario, in the order of the form.
pub(super) fn named_fields(scenario: &Scenario, lang: Lang) -> Vec<NamedField> {
    let (draft, names, quick) =
        (Draft::of(scenario), Names::in_scenario(scenario, &scenario.config(0)), quick_names(scenario, lang));
    let of_page = |&page| settings::fields(draft.document(), page, lang).into_iter().map(move |field| (page, field));
    let all: Vec<(Page, Field)> = Page::ALL.iter().flat_map(of_page).collect();
    let named = |(index, (page, field)): (usize, &(Page, Field))| {
        let label = field.label.name;
        let mut name = match quick.iter().find(|(end, _)| field.pointer.ends_with(end)) {
            Some((_, quick)) if !label.to_lowercase().contains(&quick.to_lowercase()) => format!("{quick} › {label}"),
            _ => label.to_owned(),
        };
        let is_shared = all.iter().any(|(_, other)| other.label.name == label && other.pointer != field.pointer);
        if is_shared || label.parse::<usize>().is_ok() {
            let is_parent = |(tab, other): &&(Page, Field)| {
                tab == page
                    && !other.inner
                    && (field.inner || field.pointer.starts_with(&format!("{}/", other.pointer)))
            };
            let parent = all[..index].iter().rfind(is_parent).map(|(_, parent)| parent.label.name);
            let parts = [Some(page.name(lang.texts())), owner(&field.pointer, lang), parent, Some(&name)];
            name = parts.into_iter().flatten().collect::<Vec<_>>().join(" › ");
        }
        NamedField { page: *page, field: field.clone(), name: names.reword(lang, &name).into_owned() }
    };
    all.iter().enumerate().map(named).collect()
}

/// Returns what a field belongs to, where the form shows that only by its position or its explanation.
fn owner(pointer: &str, lang: Lang) -> Option<&'static str> {
    let owners = [
        ("/network/between_nodes/", lang.options().between_nodes.name),
        ("/network/to_clients/", lang.options().to_clients.name),
        ("/system/pool/worker/", editor::workers(lang)),
    ];
    owners.into_iter().find(|(start, _)| pointer.starts_with(start)).map(|(_, name)| name)
}

/// Returns a line such as "Proxies: 1 → 2" for each setting that a solution changes or adds.
pub fn changes(start: &Scenario, solution: &Scenario, lang: Lang) -> Vec<String> {
    let (drafts, names) = ([start, solution].map(Draft::of), Names::in_scenario(solution, &solution.config(0)));
    let line = |NamedField { field, name, .. }| {
        let [from, to] = drafts.each_ref().map(|draft| value_text(&field, draft.document(), lang));
        let is_new = drafts[0].document().pointer(&field.pointer).is_none_or(Value::is_null);
        let is_off = drafts[1].document().pointer(&field.pointer).is_none_or(Value::is_null);
        let values = if is_new { (!is_off).then_some(to)? } else { (from != to).then(|| format!("{from} → {to}"))? };
        let colon = if lang == Lang::Zh { "：" } else { ": " };
        (!values.is_empty()).then(|| format!("{name}{colon}{}", names.reword(lang, &values)))
    };
    named_fields(solution, lang).into_iter().filter_map(line).collect()
}
