//! `halab list`: the built-in scenarios, the products, or the settings of one product.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::scenario::products::{Product, products};
use ha_lab_engine::scenario::{self, Text};
use serde_json::json;

use crate::error::Error;
use crate::language::localized;
use crate::output::write_json;
use crate::product_table;
use crate::products::ProductParser;

/// List the built-in scenarios, or the settings of a product
#[derive(clap::Args)]
pub struct Args {
    /// Print this product's settings, with their units, defaults and sources
    #[arg(value_parser = ProductParser(products().iter().map(|product| (product.name.as_str(), product)).collect()))]
    product: Option<&'static Product>,
    /// List the products instead of the scenarios
    #[arg(long, conflicts_with = "product")]
    products: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    match args.product {
        Some(product) if args.json => write_json(out, &product_table::json(product))?,
        Some(product) => product_table::print(product, out)?,
        None if args.products => {
            let title = |product: &Product| Text { en: product.title.clone(), zh: product.title.clone() };
            print_rows(
                &products().iter().map(|product| (product.name.as_str(), title(product))).collect::<Vec<_>>(),
                args.json,
                out,
            )?;
        }
        None => {
            let title = |json| scenario::parse(json).map_or_default(|scenario| scenario.title);
            let rows = scenario::presets().iter().map(|built_in| (built_in.name, title(built_in.json)));
            print_rows(&rows.collect::<Vec<_>>(), args.json, out)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints names with their titles.
fn print_rows(rows: &[(&str, Text)], as_json: bool, out: &mut impl Write) -> io::Result<()> {
    if as_json {
        return write_json(
            out,
            &rows.iter().map(|(name, title)| json!({ "name": name, "title": title })).collect::<Vec<_>>(),
        );
    }
    let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    rows.iter().try_for_each(|(name, title)| writeln!(out, "{name:width$}  {}", localized(title)))
}
