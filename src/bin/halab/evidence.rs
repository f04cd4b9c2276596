//! Reports how we know that the lab behaves like a scenario's products and its Kubernetes cluster, if it has any.

use std::io::{self, Write};

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::{Evidence, tables_of};
use ha_lab_text::guide::evidence::summaries;
use serde_json::{Value, json};

use crate::language::{lang, pick};
use crate::output::row;

pub fn print(scenario: &Scenario, out: &mut impl Write) -> io::Result<()> {
    summaries(lang(), scenario).iter().try_for_each(|summary| row(out, pick("evidence", "依据"), summary))
}

pub fn add_to(output: &mut Value, scenario: &Scenario) {
    if scenario.kubernetes().is_some() {
        // The key `kubernetes` belongs to the product of that name, which is its leader election.
        output["evidence"]["kubernetes-control-plane"] = json!(Evidence::Compared);
        output["evidence"]["kubelet"] = json!(Evidence::FromSource);
        output["evidence"]["kube-proxy"] = json!(Evidence::FromSource);
    }
    for product in tables_of(scenario) {
        output["evidence"][&product.name] = json!(product.evidence());
    }
}
