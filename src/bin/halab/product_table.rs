//! Prints a product's table, as text or as JSON.

use std::io::{self, Write};

use ha_lab_engine::scenario::Text;
use ha_lab_engine::scenario::products::Product;
use ha_lab_engine::scenario::timings::Status;
use ha_lab_text::forms::products as text;
use ha_lab_text::guide::evidence;
use ha_lab_text::{Lang, about};
use serde_json::{Value as Json, json};

use crate::language::{lang, localized, pick};

pub fn print(product: &Product, out: &mut impl Write) -> io::Result<()> {
    let (lang, t) = (lang(), lang().products());
    let line = |label, content: &str| about(lang, label, content);
    let source = |source: &Text, status| line(t.source, &text::source(lang, &localized(source), status));
    writeln!(out, "{} ({})\n{}", product.title, product.name, text::deployment(lang, product))?;
    writeln!(out, "{}", evidence::summary(lang, product))?;
    let own = product.settings.iter().map(|setting| (setting, ""));
    let as_ingress = product.service_settings.iter().map(|setting| (setting, pick(", as an ingress", "，用作入口时")));
    for (setting, scope) in own.chain(as_ingress) {
        let unit = Some(text::unit(lang, &setting.unit)).filter(|unit| !unit.is_empty());
        writeln!(out, "\n{}{}{scope}", setting.name, unit.map_or_default(|unit| format!(" ({unit})")))?;
        writeln!(out, "  {}\n  {}", localized(&setting.help), text::default(lang, setting))?;
        if !setting.aliases.is_empty() {
            writeln!(out, "  {}", line(t.aliases, &setting.aliases.join(", ")))?;
        }
        writeln!(out, "  {}", source(&setting.source, setting.status))?;
        let table = product.in_service().filter(|_| !scope.is_empty()).unwrap_or(product);
        writeln!(out, "  {}", line(pick("Evidence", "依据"), evidence::label(lang, table.evidence_for(setting))))?;
    }
    for fact in &product.facts {
        let (what, value) = (localized(&fact.what), localized(&fact.value));
        writeln!(out, "\n{}\n  {}", about(lang, &what, &value), source(&fact.source, fact.status))?;
    }
    writeln!(out)?;
    for (label, content) in text::remarks(lang, product, str::to_owned) {
        writeln!(out, "{}", line(label, &content))?;
    }
    Ok(())
}

pub fn json(product: &Product) -> Json {
    let settings = product.settings.iter().map(|setting| {
        json!({
            "name": setting.name,
            "aliases": setting.aliases,
            "evidence": product.evidence_for(setting),
            "unit": text::unit(Lang::En, &setting.unit),
            "default": setting.default_text(),
            "needs": setting.needs,
            "help": setting.help,
            "source": setting.source,
            "is_verified": setting.status == Status::Verified,
        })
    });
    json!({
        "name": product.name,
        "title": product.title,
        "aliases": product.aliases,
        "settings": settings.collect::<Vec<_>>(),
        "rules": product.rules,
        "groups": product.groups().map(|(name, _)| name).collect::<Vec<_>>(),
        "settings_not_modelled": product.not_modelled,
        "not_modelled": product.leaves_out,
    })
}
