//! Reports how we know that the lab behaves like a scenario's products. Without a product, it adds nothing to the output.

use std::io::{self, Write};

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::tables_of;
use ha_lab_text::evidence::summary;
use serde_json::{Value, json};

use crate::language::{lang, pick};
use crate::output::row;

pub fn print(scenario: &Scenario, out: &mut impl Write) -> io::Result<()> {
    tables_of(scenario)
        .into_iter()
        .try_for_each(|product| row(out, pick("evidence", "依据"), &summary(lang(), product)))
}

pub fn add_to(output: &mut Value, scenario: &Scenario) {
    for product in tables_of(scenario) {
        output["evidence"][&product.name] = json!(product.evidence());
    }
}
