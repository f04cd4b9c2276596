//! What a product's defaults amount to: its timing preset, and the scenario of a typical deployment.

use crate::scenario::defaults::complete;
use ha_lab_systems::ha::manager::DataPath;
use ha_lab_typed::Path;
use serde_json::{Value, json};

use super::super::Setup;
use super::super::document::{Text, VERSION};
use super::super::parse::parse_lenient;
use super::super::timings::{Sourced, Timing, merge, set_in};
use super::super::write::to_value;
use super::fields::{self, CLUSTER_ENSEMBLE, LEASE_ENSEMBLE};
use super::values::Values;
use super::{Product, product};

impl Product {
    /// Returns the timing preset: the product's model, with the fields that the defaults of its settings determine.
    pub fn preset(&self) -> Timing {
        // Every preset assumes one local network.
        let latency = json!({ "lo_us": 200, "hi_us": 800 });
        let mut settings =
            json!({ "network": { "between_nodes": latency, "to_clients": latency }, "view": { "eye_times": false } });
        merge(&self.model, &mut settings, &Path::default());
        if let Some(ensemble) = self.ensemble.as_deref().and_then(product) {
            let defaults = Path::of(CLUSTER_ENSEMBLE).get(&ensemble.preset().settings).cloned();
            set_in(&mut settings, LEASE_ENSEMBLE, defaults.expect("an ensemble's preset is a cluster"));
        }
        for (path, value) in Values::defaults(self).fields() {
            if !self.preset_keeps.contains(&path) {
                set_in(&mut settings, &path, value);
            }
        }
        // A preset doesn't turn a system into a pool.
        let balancer = settings.pointer("/system/pool/balancer").cloned();
        if balancer.is_some() {
            Path::of("system").remove(&mut settings);
        }
        let same = |text: String| Text { en: text.clone(), zh: text };
        let is_in_preset =
            |fields: &[String]| fields.is_empty() || fields.iter().any(|path| !self.preset_keeps.contains(path));
        let defaults = self.settings.iter().filter(|setting| setting.needs.is_none() && is_in_preset(&setting.fields));
        let defaults = defaults.filter(|setting| !self.preset_keeps.contains(&setting.name));
        let defaults = defaults.map(|setting| Sourced {
            what: same(setting.name.clone()),
            value: same(setting.default_text()),
            source: setting.source.clone(),
            status: setting.status,
        });
        Timing {
            name: self.name.clone(),
            of: self.title.clone(),
            complete: self.complete,
            settings,
            balancer,
            values: defaults.chain(self.facts.iter().cloned()).collect(),
            leaves_out: self.leaves_out.clone(),
        }
    }

    /// Returns the scenario document of a typical deployment: all settings at their defaults, no title and no faults. Returns
    /// `None` if `nodes` is not in [`Self::node_range`].
    pub fn deployment(&self, nodes: usize) -> Option<Value> {
        let document = self.base_document();
        let field = fields::node_field(document).filter(|_| self.node_range().contains(&nodes))?;
        let mut fields = Values::defaults(self).fields();
        fields.push((field.path.to_owned(), (nodes - field.others).into()));
        let mut scenario = parse_lenient(&fields::write(document, fields));
        if let Setup::Cluster(cluster) = &mut scenario.system
            && let DataPath::Workers(workers) = &mut cluster.data
        {
            workers.copies = workers.copies.min(workers.count);
        }
        Some(to_value(&scenario))
    }

    /// Whether a document has this product's kind of system. HAProxy's preset, for example, also applies to the proxy of a
    /// database, but that doesn't make the database an HAProxy.
    pub fn describes(&self, document: &Value) -> bool {
        parse_lenient(document).shape() == parse_lenient(self.base_document()).shape()
    }

    /// Returns the preset combined with the deployment's own fields, as a complete document.
    pub(super) fn base_document(&self) -> &Value {
        self.base_document.get_or_init(|| self.combine_base_document())
    }

    fn combine_base_document(&self) -> Value {
        // The deployment's fields come first because a preset adapts to a pool, and last because they override it.
        let mut document = self.preset().over(&self.deployment.fields);
        merge(&self.deployment.fields, &mut document, &Path::default());
        document["version"] = VERSION.into();
        document["product"] = self.name.as_str().into();
        complete(&document)
    }
}
