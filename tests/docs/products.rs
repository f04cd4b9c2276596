//! Generates `docs/products.md` from the product tables.

use std::fmt::{self, Write as _};

use ha_lab_engine::scenario::products::{Evidence, Product, Setting, products};
use ha_lab_text::Lang;
use ha_lab_text::forms::products as text;

use crate::generated_page::assert_current;

const INTRODUCTION: &str = "\
Each table lists the settings that the lab models, under the product's own names. You can use them in a \
[scenario](scenario-format.md), with [`--set`](scenario-format.md#--set-fieldvalue), and in the page's Settings. `halab list PRODUCT` \
prints a table, in Chinese with `--lang zh`.

- Case, spaces and punctuation in names don't matter: `election_timeout` is `election-timeout`.
- A bare number is in the setting's unit. Times can also have their own unit, as in `500ms` or `2min`.
- A setting that would have no effect is rejected, with the reason. So are values that violate one of the product's rules.
- The product `kubernetes` is a leader election with a Lease. Pods and nodes are [a different model](kubernetes.md), whose control plane \
is compared with the real one.
- nginx and HAProxy can be the load balancers of a pool or of a [service](services.md), and keepalived its ingress.
- *Compared* means that we tried a setting [on the real program](trust.md), and that the lab agrees. *From source* \
means that the model follows the program's source or manual. *Timings only* means that a generic protocol runs with the product's timeouts.
";

fn evidence(evidence: Evidence) -> &'static str {
    match evidence {
        Evidence::Compared => "compared",
        Evidence::FromSource => "from source",
        Evidence::TimingsOnly => "generic model, its timings only",
    }
}

fn code(name: &str) -> String {
    format!("`{name}`")
}

fn list(names: &[String]) -> String {
    names.iter().map(|name| code(name)).collect::<Vec<_>>().join(", ")
}

fn write_settings(page: &mut String, table: &Product, settings: &[Setting]) -> fmt::Result {
    writeln!(
        page,
        "| setting | unit | default | in the simulation | evidence | source |\n| --- | --- | --- | --- | --- | --- |"
    )?;
    for setting in settings {
        let aliases =
            if setting.aliases.is_empty() { String::new() } else { format!(" (or {})", list(&setting.aliases)) };
        let needs = setting.needs.as_ref().map_or_default(|needs| format!(" Needs `{needs}`."));
        let (name, help, default) = (&setting.name, &setting.help.en, setting.default_text());
        let (unit, source) =
            (text::unit(Lang::En, &setting.unit), text::source(Lang::En, &setting.source.en, setting.status));
        writeln!(
            page,
            "| `{name}`{aliases} | {unit} | `{default}` | {help}{needs} | {} | {source} |",
            evidence(table.evidence_for(setting))
        )?;
    }
    Ok(())
}

/// Writes the settings that a product has only as a tier of a service.
fn write_tier(page: &mut String, product: &Product) -> fmt::Result {
    let Some(tier) = product.in_service().filter(|_| !product.service_settings.is_empty()) else { return Ok(()) };
    writeln!(
        page,
        "\n### {} as an ingress\n\nIn front of load balancers, it also has these settings. {} These settings take \
         a list with one value for each machine, such as `[false, true]`: {}.\n",
        product.name,
        ha_lab_text::guide::evidence::summary(Lang::En, tier),
        list(
            &tier
                .settings
                .iter()
                .filter(|setting| setting.per_node)
                .map(|setting| setting.name.clone())
                .collect::<Vec<_>>()
        )
    )?;
    write_settings(page, tier, &product.service_settings)?;
    writeln!(page, "\n- **Not modelled:** {}", tier.leaves_out.en)
}

fn write_product(page: &mut String, product: &Product) -> fmt::Result {
    writeln!(page, "\n## {}\n\n{}\n", product.title, text::deployment(Lang::En, product))?;
    write_settings(page, product, &product.settings)?;
    if !product.facts.is_empty() {
        writeln!(page, "\n| for reference | value | source |\n| --- | --- | --- |")?;
    }
    for fact in &product.facts {
        let source = text::source(Lang::En, &fact.source.en, fact.status);
        writeln!(page, "| {} | {} | {source} |", fact.what.en, fact.value.en)?;
    }
    let words = product.words.iter().map(|(term, word)| {
        let chinese = if word.zh == word.en { String::new() } else { format!(" ({})", word.zh) };
        format!("`{}`: {}{chinese}", term.name(), word.en)
    });
    writeln!(page, "\n- **[Words](scenario-format.md#vocabulary):** {}", words.collect::<Vec<_>>().join(", "))?;
    text::remarks(Lang::En, product, code)
        .iter()
        .try_for_each(|(label, content)| writeln!(page, "- **{label}:** {content}"))?;
    write_tier(page, product)
}

fn write_page(page: &mut String) -> fmt::Result {
    writeln!(page, "{INTRODUCTION}")?;
    writeln!(page, "| product | name | also accepted | evidence |\n| --- | --- | --- | --- |")?;
    for product in products() {
        let anchor = product.title.to_lowercase().replace(['(', ')', '/'], "").replace(' ', "-");
        let as_ingress = product.in_service().map(Product::evidence).filter(|as_tier| *as_tier > product.evidence());
        let model = as_ingress.map_or_else(
            || evidence(product.evidence()).to_owned(),
            |as_tier| {
                format!(
                    "{} in front of load balancers, and otherwise {}",
                    evidence(as_tier),
                    evidence(product.evidence())
                )
            },
        );
        writeln!(
            page,
            "| [{}](#{anchor}) | `{}` | {} | {model} |",
            product.title,
            product.name,
            list(&product.aliases)
        )?;
    }
    products().iter().try_for_each(|product| write_product(page, product))
}

#[test]
fn the_page_of_products_is_current() {
    let mut page = String::new();
    write_page(&mut page).unwrap();
    assert_current("products", "Products", "assets/products", &page);
    let compared = page.lines().filter(|row| row.starts_with("| [") && row.contains("| compared")).count();
    assert!(
        compared == 9 && include_str!("../../README.md").contains("nine programs"),
        "the README needs {compared} programs"
    );
}
