//! The keys of a service: its tiers, its ingress and its load, and the defaults that make a short file a working service.

use ha_lab_typed::Path;
use ha_lab_typed::json::shorten;
use ha_lab_typed::yaml::{Content, Entry, Node};
use serde_json::{Value, json};

use super::balancer_product::{load_balancer_named, load_balancers};
use super::compile::{Compiler, Keys, top_level_name};
use super::mistake::{MistakeKind, Noun, Wanted, summary};
use super::rate::{Rate, Workload};
use super::section::{INGRESSES, SERVICE_TIERS, Section, places_of};
use super::tier::Nodes;
use super::values::{field_named, is_off, keys_at};
use crate::families::kubernetes::yaml as kubernetes;
use crate::families::kubernetes::yaml::deployment_field;
use crate::scenario::products::Product;
use crate::scenario::{Latency, Scenario, Setup, Supervisor, to_value};

/// The latency between the machines of a service.
pub(super) const LAN: Latency = Latency { lo_us: 200, hi_us: 500 };

impl Compiler {
    /// Applies the defaults of a service if the keys describe one, and makes tiers without a database a pool.
    pub(super) fn start_service(&mut self, keys: &Keys) {
        let is_on = |name: &&str| keys.get(name).is_some_and(|entry| !is_off(&entry.value));
        let has_tiers = SERVICE_TIERS.iter().any(is_on);
        if has_tiers || INGRESSES.iter().chain(&["zones"]).any(is_on) {
            self.use_lan();
        }
        if !has_tiers {
            return;
        }
        let has_system = keys.get("system").is_some_and(|system| system.value.get("pool").is_none());
        if self.base.is_none() {
            self.replace_default("clients.sites", 1.into());
            self.replace_default("clients.mean_gap_us", 20_000.into());
            self.replace_default("clients.read_permille", 800.into());
            let scenario = self.scenario();
            if is_on(&"kubernetes") {
                self.replace_default("until_us", kubernetes::UNTIL_US.into());
            }
            if keys.get("database").is_none() && !has_system && is_on(&"kubernetes") {
                self.set(&Path::of("system.stateless"), json!({}));
            } else if keys.get("database").is_none() && !has_system {
                self.add(&Section::of("app", true), true);
            } else if keys.get("database").is_some() && scenario.product.is_none() && !scenario.shape().has_balancers {
                // A single proxy would be a single point of failure that the author didn't ask for.
                self.replace_default("router", "discovery".into());
            }
        }
        if !self.is_pool() {
            let is_new_deployment = is_on(&"kubernetes") && self.scenario().service.is_none();
            self.add(&Section::of("app", false), false);
            if is_new_deployment {
                self.set(&Path::of("service.app.nodes"), 1.into());
            }
        }
        // A virtual IP needs a second machine to move to.
        let balancers = Section::of("load_balancers", self.is_pool());
        if ["keepalived", "load_balancers"].iter().all(is_on)
            && balancers.path.get(&self.document).is_none_or(Value::is_null)
        {
            self.set(&balancers.path.key("balancers"), 2.into());
        }
    }

    /// Replaces the network that is slowed down so you can watch by a LAN, unless the scenario is based on a service.
    pub(super) fn use_lan(&mut self) {
        if !self.base.as_ref().is_some_and(Scenario::is_service) {
            self.replace_default("network.between_nodes", to_value(&LAN));
            self.replace_default("network.to_clients", to_value(&Latency { lo_us: 5_000, hi_us: 10_000 }));
            self.replace_default("view.eye_times", false.into());
        }
    }

    /// Sets a field, unless a product or a built-in scenario has changed it.
    fn replace_default(&mut self, field: &str, value: Value) {
        let path = Path::of(field);
        if path.get(&to_value(&self.scenario())) == path.get(&to_value(&Scenario::default())) {
            self.set(&path, value);
        }
    }

    /// Adds a section's object to the document, unless it is there.
    fn add(&mut self, section: &Section, is_pool: bool) {
        if section.path.get(&self.document).is_none_or(Value::is_null) {
            self.set(&section.path, section.initial_options(is_pool));
        }
    }

    /// Compiles a tier, the ingress or the supervisor. Returns `None` if its machines are unknown.
    pub(super) fn section(&mut self, name: &'static str, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let is_pool = self.is_pool();
        let section = Section::of(name, is_pool);
        let is_ingress = INGRESSES.contains(&name);
        if is_off(value) && name != "app" && !(is_pool && name == "load_balancers") {
            if section.path.get(&self.document).is_some() {
                self.set(&if is_ingress { section.path.parent() } else { section.path }, Value::Null);
            }
            return Some(());
        }
        if is_pool && section.path.to_string().starts_with("service") {
            return self.check(*line, Err(MistakeKind::needs_database(key)));
        }
        self.add(&section, is_pool);
        self.record(&section.path, *line, key, "{…}");
        if is_ingress {
            self.record(&section.path.parent(), *line, key, "{…}");
        }
        let (entries, is_deployment) = (value.entries().unwrap_or_default(), self.is_deployment(&section));
        let mut entries = if is_deployment { kubernetes::flattened(entries) } else { entries.to_vec() };
        if name == "load_balancers" {
            self.count_backups(&mut entries)?;
        }
        let is_replicas = |entry: &Entry| is_deployment && entry.key.eq_ignore_ascii_case("replicas");
        let own = |entry: &Entry| {
            if is_replicas(entry) { Some("nodes") } else { field_named(&entry.key, section.own_keys()) }
        };
        if let Some(replicas) = entries.iter().find(|entry| is_replicas(entry)).filter(|_| value.get("nodes").is_some())
        {
            return self.check(replicas.line, Err(MistakeKind::Conflict("nodes".into(), replicas.key.clone())));
        }
        let find = |name| entries.iter().find(|entry| own(entry) == Some(name));
        // A section can be just its product, its name or its nodes.
        let short = Some(value).filter(|value| value.entries().is_none() && value.content != Content::Empty);
        let short = short.filter(|value| value.flag() != Some(true));
        let word =
            short.filter(|value| value.text().is_some() && !Nodes::is_meant(value) && name != "app" && !is_ingress);
        let (short_product, short_name) =
            if section.own_keys().contains(&"product") { (word, None) } else { (None, word) };

        match find("product").map(|entry| &entry.value).or(short_product) {
            Some(product) if name == "supervisor" => {
                let supervisor = self.check(product.line, supervisor_named(summary(product)))?;
                self.set(&section.path, to_value(&supervisor));
            }
            Some(product) => {
                let product = self.check(product.line, load_balancer_named(summary(product)))?;
                self.install(&section, product);
            }
            None => {}
        }
        let nodes = find("nodes").map(|entry| (entry.key.as_str(), &entry.value));
        if let Some((key, nodes)) = nodes.or(short.filter(|_| word.is_none()).map(|nodes| (key.as_str(), nodes))) {
            self.count(&section, key, nodes)?;
        }
        if let Some(name) = find("name").map(|entry| &entry.value).or(short_name) {
            let text =
                self.check(name.line, name.text().ok_or_else(|| MistakeKind::node("name", name, Wanted::Text)))?;
            self.rename(key, &[((section.machine)(0), text, name.line)]);
        }
        let options = entries.iter().filter(|entry| own(entry).is_none());
        let options = options.flat_map(|entry| script_settings(name, entry));
        self.options(&section, options.flat_map(|entry| pool_fallbacks(is_pool && name == "app", entry)).collect());
        Some(())
    }

    /// Sets the number of a tier's machines, and their names.
    fn count(&mut self, section: &Section, key: &str, value: &Node) -> Option<()> {
        let Some(field) = section.count else {
            let example = section.options().first().map_or("", |(key, _)| key).to_owned();
            return self.check(value.line, Err(MistakeKind::node(key, value, Wanted::Keys(example))));
        };
        let nodes = self.check(value.line, Nodes::read(key, value, section.machine))?;
        self.set_count(&section.path.key(field), &nodes, 0)
    }

    /// Applies the product's settings, and then the lab's own options.
    fn options(&mut self, section: &Section, entries: Vec<&Entry>) {
        let product = section.product(&self.document);
        // No setting of a product takes a mapping.
        let is_setting = |entry: &&Entry| match (product, section.field(&entry.key)) {
            (None, _) => false,
            (Some(product), None) => product.has_setting(&entry.key),
            (Some(product), Some(_)) => product.setting(&entry.key).is_some() && entry.value.entries().is_none(),
        };
        let (settings, options): (Vec<&Entry>, Vec<&Entry>) = entries.into_iter().partition(is_setting);
        if let Some(product) = product.filter(|_| !settings.is_empty()) {
            self.apply_in_service(section, product, &settings);
        }
        let mut seen: Vec<(Path, &str)> = Vec::new();
        let is_deployment = self.is_deployment(section);
        for Entry { line, key, value, .. } in options {
            let Some(path) = section.field(key).or_else(|| deployment_field(key).filter(|_| is_deployment)) else {
                self.report(*line, || unknown_key(section, product, key, is_deployment));
                continue;
            };
            if let Some((_, first)) = seen.iter().find(|(other, _)| *other == path) {
                self.report(*line, || MistakeKind::Conflict((*first).to_owned(), key.clone()));
            }
            self.field_at(&path, key, value);
            self.record(&path, *line, key, summary(value));
            seen.push((path, key));
        }
    }

    /// Compiles the request rate of all client groups together.
    pub(super) fn load(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let rate = self.check(*line, Rate::read(key, summary(value)))?;
        if let Some(warning) = rate.warning(summary(value)) {
            self.warn(*line, warning);
        }
        let workload = Workload::of(&self.scenario());
        let too_high = || MistakeKind::node(key, value, Wanted::Range("0/s".into(), workload.max_rate().to_string()));
        self.check(*line, if rate <= workload.max_rate() { Ok(()) } else { Err(too_high()) })?;
        self.set(&Path::of("clients.mean_gap_us"), workload.gap_us_for(rate).into());
        Some(())
    }

    fn is_pool(&self) -> bool {
        matches!(self.scenario().system, Setup::Pool(_))
    }

    fn is_deployment(&self, section: &Section) -> bool {
        section.key == "app" && self.scenario().kubernetes().is_some()
    }
}

/// Returns the settings in keepalived's block for its script, which mean what they mean outside it. Returns any other entry as it
/// is, and also a `track_script` whose times have their units, because that is the JSON field.
fn script_settings<'a>(section: &str, entry: &'a Entry) -> &'a [Entry] {
    let has_bare_interval =
        entry.value.get("interval").is_some_and(|interval| summary(interval).parse::<f32>().is_ok());
    let is_block = match field_named(&entry.key, &["vrrp_script", "track_script"]) {
        Some("track_script") => has_bare_interval,
        name => name.is_some(),
    };
    entry.value.entries().filter(|_| section == "keepalived" && is_block).unwrap_or(std::slice::from_ref(entry))
}

/// Returns the entries in a pool's `fallbacks`, which has no object of its own in JSON. Returns any other entry as it is.
fn pool_fallbacks(is_pool_app: bool, entry: &Entry) -> &[Entry] {
    let is_block = is_pool_app && field_named(&entry.key, &["fallbacks"]).is_some();
    entry.value.entries().filter(|_| is_block).unwrap_or(std::slice::from_ref(entry))
}

/// The supervisors whose defaults can be chosen by name.
const SUPERVISORS: [(&str, Supervisor); 2] = [("systemd", Supervisor::SYSTEMD), ("kubernetes", Supervisor::KUBERNETES)];

fn supervisor_named(name: &str) -> Result<Supervisor, MistakeKind> {
    let names = SUPERVISORS.map(|(name, _)| name);
    let wanted = if name.eq_ignore_ascii_case("k8s") { "kubernetes" } else { name };
    let found = SUPERVISORS.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(wanted));
    found.map(|(_, supervisor)| supervisor).ok_or_else(|| MistakeKind::unknown(Noun::Choice, name, &names))
}

fn unknown_key(section: &Section, product: Option<&Product>, key: &str, is_deployment: bool) -> MistakeKind {
    let places = places_of(key);
    let owner = load_balancers().find(|other| other.setting(key).is_some());
    if places
        .iter()
        .any(|place| place == section.key || section.path == Path::of("system.pool") && place == "app.fallbacks")
        || section.key == "app" && key == "database"
    {
        // Only a pool lacks some of its section's keys.
        MistakeKind::needs_database(key)
    } else if section.key == "kubernetes" && (key == "replicas" || deployment_field(key).is_some()) {
        MistakeKind::Elsewhere(shorten(key), vec!["app".into()])
    } else if section.key == "app" && places.is_empty() && deployment_field(key).is_some() {
        MistakeKind::needs_kubernetes(key)
    } else if section.count.is_some() && ["count", "replicas", "instances"].contains(&key) {
        MistakeKind::Unknown {
            noun: Noun::Key,
            found: key.to_owned(),
            closest: Some("nodes".into()),
            known: Vec::new(),
        }
    } else if top_level_name(key).is_some_and(|name| name != "product") {
        MistakeKind::Indented(shorten(key))
    } else if let Some(owner) = owner.filter(|_| section.key == "load_balancers" && product.is_none()) {
        MistakeKind::NeedsProduct(shorten(key), owner.name.clone())
    } else if !places.is_empty() && key != "product" {
        MistakeKind::Elsewhere(shorten(key), places)
    } else {
        let settings = product.iter().flat_map(|product| &product.settings).map(|setting| setting.name.as_str());
        let options = section.options().into_iter().map(|(key, _)| key);
        let mut known: Vec<&str> = section.own_keys().to_vec();
        if is_deployment {
            known = [vec!["replicas"], keys_at(&Path::of(kubernetes::DEPLOYMENT))].concat();
        }
        for name in settings.chain(options) {
            known.extend(Some(name).filter(|name| !known.contains(name)));
        }
        MistakeKind::unknown(Noun::Key, key, &known)
    }
}
