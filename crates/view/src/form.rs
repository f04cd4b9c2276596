//! The settings as a form: which fields there are, with which names, units and choices.
//!
//! The form works on the scenario's JSON document: a field is a JSON pointer (RFC 6901), so that what the reader of
//! scenarios complains about can be shown at the field that it is about, and a draft may be wrong for a while.
//!
//! What stands in a list has a head with which items are added, and each item a line that says what it is; its fields
//! follow it. Nothing of a document is changed by showing it, and what it holds can always be chosen again, even if the
//! system has no such thing any more.

mod draft;
mod lists;
mod options;
mod replaced;
mod unit;

use std::borrow::Cow;

pub use draft::Draft;
use ha_lab_engine::scenario::{
    Backup, Dns, LENGTHS, Lease, MinReplicas, Proxy, RetryBudget, Router, Setup, Stonith, mended, to_value,
};
use ha_lab_systems::sort;
use ha_lab_text::{self as i18n, Label, Lang, Options, Texts};
pub use lists::{change_list, field_of, toggled};
pub(super) use options::{ALL, Which};
pub use replaced::Replaced;
use serde_json::{Value, json};
pub use unit::Unit;

use super::{cluster_form, machines_form, pool_form, schedule_form};

/// A page of the form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// What is built.
    System,
    /// When a write is acknowledged.
    Replication,
    /// Detection, decision, fencing, promotion.
    Failover,
    /// How a pool is balanced, and what its nodes can carry.
    Balancer,
    /// How clients find the master.
    Router,
    /// Those who use it.
    Clients,
    /// Machines and wires.
    Machines,
    /// Random failures and what is promised.
    Failures,
    /// What is done, and when.
    Schedule,
    /// What the scenario is about.
    About,
    /// Defaults of real systems, to lay over all that.
    Timings,
    /// The whole document.
    Document,
}

impl Page {
    /// All of them, in order.
    pub const ALL: [Self; 12] = [
        Self::System,
        Self::Replication,
        Self::Failover,
        Self::Balancer,
        Self::Router,
        Self::Clients,
        Self::Machines,
        Self::Failures,
        Self::Schedule,
        Self::About,
        Self::Timings,
        Self::Document,
    ];

    /// What it is called.
    pub fn name(self, t: &Texts) -> &'static str {
        match self {
            Self::System => t.tab_system,
            Self::Replication => t.tab_replication,
            Self::Failover => t.tab_failover,
            Self::Balancer => t.tab_balancer,
            Self::Router => t.tab_router,
            Self::Clients => t.tab_clients,
            Self::Machines => t.tab_machines,
            Self::Failures => t.tab_failures,
            Self::Schedule => t.tab_schedule,
            Self::About => t.tab_about,
            Self::Timings => t.tab_timings,
            Self::Document => "JSON",
        }
    }
}

/// How a field is filled in.
#[derive(Clone, Debug, PartialEq)]
pub enum Control {
    /// A number.
    Number(Unit),
    /// Yes or no.
    Flag,
    /// A text: a long one, or one line.
    Text(bool),
    /// Present with these contents, or null.
    Present(Value),
    /// One of several.
    Choice(Vec<Choice>),
    /// Any of several machines, as a list. With the list of such lists in which a machine may stand once, if there is one.
    Set(Vec<Choice>, Option<String>),
    /// The head of a list, to which one more item like this can be added; none if it is as long as it may be.
    List(Option<Value>),
    /// An item of a list, which can be removed. The inner fields that follow belong to it.
    Item(Item),
}

/// What can be chosen.
#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    /// The heading under which it stands; empty: under none.
    pub group: &'static str,
    /// What it is called.
    pub name: Cow<'static, str>,
    /// What it means, in a sentence.
    pub explain: &'static str,
    /// The field's contents when it is chosen anew.
    pub contents: Value,
}

/// An item of a list in a line.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Item {
    /// What the list is in order of, such as a time; may be empty.
    pub lead: String,
    /// What it says.
    pub title: String,
    /// Its fields are shown when it is opened, not always.
    pub folds: bool,
}

/// A field of the form.
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    /// Where it is in the document.
    pub pointer: String,
    /// Its name and explanation.
    pub label: Label,
    /// How it is filled in.
    pub control: Control,
    /// It belongs to the field above it.
    pub inner: bool,
}

/// The pointer of a field that the reader of scenarios names by its path: `system.single_node` → `/system/single_node`.
pub fn pointer(path: &str) -> String {
    let mut pointer = String::new();
    for part in path.replace('[', ".").replace(']', "").split('.').filter(|part| !part.is_empty()) {
        pointer.push('/');
        pointer.push_str(part);
    }
    pointer
}

/// The name of the variant that a value holds: `"async"` or `{"semi_sync": {…}}`.
pub fn variant(value: &Value) -> &str {
    match value {
        Value::Object(fields) => fields.keys().next().map_or("", String::as_str),
        other => other.as_str().unwrap_or_default(),
    }
}

/// Collects the fields of a page, as far as the document has them at the moment.
pub(super) struct Form<'a> {
    document: &'a Value,
    lang: Lang,
    fields: Vec<Field>,
}

impl<'a> Form<'a> {
    pub(super) fn document(&self) -> &'a Value {
        self.document
    }

    /// What stands there; null if nothing does.
    pub(super) fn value(&self, pointer: &str) -> &'a Value {
        self.document.pointer(pointer).unwrap_or(&Value::Null)
    }

    pub(super) fn add(&mut self, pointer: &str, label: Label, control: Control, inner: bool) {
        if self.document.pointer(pointer).is_some() {
            self.fields.push(Field { pointer: pointer.to_owned(), label, control, inner });
        }
    }

    /// The number of what may be absent, below the switch for it.
    pub(super) fn number_if_any(&mut self, pointer: &str, label: Label, unit: Unit) {
        if !self.value(pointer).is_null() {
            self.add(pointer, label, Control::Number(unit), true);
        }
    }

    /// Numbers that belong to the field above; they are there only while it has them.
    pub(super) fn inner(&mut self, base: &str, fields: &[(&str, Label, Unit)]) {
        for (name, label, unit) in fields {
            self.add(&format!("{base}/{name}"), *label, Control::Number(*unit), true);
        }
    }

    pub(super) fn choice(&mut self, pointer: &str, label: Label, choices: Vec<Choice>) {
        self.add(pointer, label, Control::Choice(choices), false);
    }

    /// Whether a manager's lease or Sentinels decide: then some things cannot be had, and are only there to be put right.
    fn is_managed(&self) -> bool {
        let decides =
            |who| self.document.pointer("/system/master_standby/decision").and_then(|it| it.get(who)).is_some();
        decides("manager") || decides("sentinels")
    }

    /// Whether something that cannot be had under them is shown all the same.
    fn may_have(&self, pointer: &str) -> bool {
        !self.is_managed() || !self.value(pointer).is_null()
    }

    fn unless_managed(&mut self, pointer: &str, label: Label, contents: Value) {
        if self.may_have(pointer) {
            self.present(pointer, label, contents);
        }
    }

    /// A list with its items; `each` adds the fields of one and says what the item is in a line.
    pub(super) fn list(
        &mut self,
        pointer: &str,
        label: Label,
        item: Value,
        each: &mut dyn FnMut(&mut Self, &str, usize) -> Item,
    ) {
        let Some(items) = self.document.pointer(pointer).and_then(Value::as_array) else { return };
        let item = (items.len() < most_items(pointer)).then_some(item);
        self.add(pointer, label, Control::List(item), false);
        for index in 0..items.len() {
            let (at, place) = (format!("{pointer}/{index}"), self.fields.len());
            self.add(&at, label, Control::Item(Item::default()), false);
            let said = each(self, &at, index);
            self.fields[place].control = Control::Item(said);
        }
    }

    pub(super) fn present(&mut self, pointer: &str, label: Label, contents: Value) {
        self.add(pointer, label, Control::Present(contents), false);
    }
}

impl Choice {
    /// One with a fixed name.
    pub(super) fn new(label: Label, contents: Value) -> Self {
        Self { group: "", name: Cow::Borrowed(label.name), explain: label.explain, contents }
    }

    /// The same under a heading.
    pub(super) fn under(self, group: &'static str) -> Self {
        Self { group, ..self }
    }
}

/// How long a list may be.
fn most_items(pointer: &str) -> usize {
    let is_it = |path: &str| path.len() + 1 == pointer.len() && pointer[1..].split('/').eq(path.split('.'));
    LENGTHS.iter().find(|length| is_it(length.path)).map_or(usize::MAX, |length| length.max)
}

/// Which of these is chosen while a field holds this value: the very same one, or else the one of its variant.
pub fn chosen(choices: &[Choice], value: &Value) -> Option<usize> {
    let is_same_kind = |choice: &Choice| variant(&choice.contents) == variant(value);
    choices
        .iter()
        .position(|choice| choice.contents == *value)
        .or_else(|| choices.iter().position(is_same_kind).filter(|_| !variant(value).is_empty()))
}

/// A variant without options.
pub(super) fn plain(name: &'static str, label: Label) -> Choice {
    Choice::new(label, json!(name))
}

/// A variant with options.
pub(super) fn tagged(name: &'static str, label: Label, contents: Value) -> Choice {
    Choice::new(label, Value::from_iter([(name, contents)]))
}

/// The fields of a page for a document in its present state.
pub fn fields(document: &Value, page: Page, lang: Lang) -> Vec<Field> {
    let o = lang.options();
    let mut form = Form { document, lang, fields: Vec::new() };
    match page {
        Page::System => system(&mut form, lang),
        Page::Replication => replication(&mut form, o),
        Page::Failover => failover(&mut form, lang),
        Page::Balancer => pool_form::fields(&mut form, lang),
        Page::Router => router(&mut form, o),
        Page::Clients => clients(&mut form, lang),
        Page::Machines => machines_form::fields(&mut form, lang),
        Page::Failures => failures(&mut form, lang),
        Page::Schedule => schedule_form::fields(&mut form, lang),
        Page::About => about(&mut form, lang),
        Page::Timings | Page::Document => {}
    }
    form.fields
}

pub(super) fn setup(document: &Value) -> String {
    format!("/system/{}", variant(&document["system"]))
}

/// Options of a whole system that have a place of their own in the form.
const PLACED: Which = Which::AllBut(&[
    "nodes",
    "standbys",
    "never_promoted",
    "members",
    "spare_members",
    "idempotence",
    "cold_start",
    "recovery_us",
    "failback_after_us",
    "announce_again_us",
]);

/// What a system is called.
fn name_of(system: &Setup, lang: Lang) -> Label {
    i18n::option(lang, "system", variant(&to_value(system))).unwrap_or(Label { name: "", explain: "" })
}

fn system(form: &mut Form, lang: Lang) {
    let o = lang.options();
    let setup = setup(form.document);
    // What a first visit shows stands first.
    let mut systems = Setup::all();
    sort::by_key(&mut systems, |system| *system != Setup::default());
    form.choice(
        "/system",
        o.system,
        systems.iter().map(|system| Choice::new(name_of(system, lang), to_value(system))).collect(),
    );
    cluster_form::fields(form, lang);
    form.options(&setup, Which::Only(&["nodes", "standbys", "never_promoted"]));
    form.options(&format!("{setup}/standby"), ALL);
    form.options(&setup, Which::Only(&["cold_start"]));
    cluster_form::logs(form, lang);
    form.options(&setup, PLACED);
    let backup = format!("{setup}/backup");
    form.unless_managed(&backup, o.backup, to_value(&Backup::default()));
    form.inner_options(&backup, ALL);
    form.options("", Which::Only(&["seed"]));
}

fn replication(form: &mut Form, o: &Options) {
    let setup = setup(form.document);
    let on_workers = "/system/cluster/data/workers/replication";
    let is_on_workers = form.document.pointer(on_workers).is_some();
    let base = if is_on_workers { on_workers.to_owned() } else { format!("{setup}/replication") };
    let mode = format!("{base}/mode");
    let mut modes = vec![
        plain("async", o.asynchronous),
        tagged("semi_sync", o.semi_sync, json!({ "standbys": 1 })),
        plain("sync", o.sync),
        plain("shared_storage", o.shared_storage),
    ];
    if is_on_workers || form.is_managed() {
        modes.pop();
    }
    form.choice(&mode, o.replication, modes);
    form.inner_options(&format!("{mode}/semi_sync"), ALL);
    let durability = |received, synced| vec![plain("received", received), plain("synced", synced)];
    form.choice(&format!("{base}/durability"), o.durability, durability(o.received, o.synced));
    let alone = durability(o.received_alone, o.synced_alone);
    form.choice(&format!("{setup}/durability"), o.durability_alone, alone);
    let fallback = format!("{base}/fallback");
    form.choice(
        &fallback,
        o.fallback,
        vec![plain("strict", o.strict), tagged("degrade", o.degrade, json!({ "after_us": 2_000_000 }))],
    );
    form.inner_options(&format!("{fallback}/degrade"), ALL);
    let min = format!("{setup}/min_replicas");
    form.present(&min, o.min_replicas, to_value(&MinReplicas::default()));
    form.inner_options(&min, ALL);
}

fn failover(form: &mut Form, lang: Lang) {
    let o = lang.options();
    let setup = setup(form.document);
    cluster_form::failover(form, lang);
    form.options(&format!("{setup}/detection"), ALL);
    let limit = format!("{setup}/detection/limit");
    form.choice(
        &limit,
        o.detection,
        vec![
            tagged("missed", o.missed, json!({ "heartbeats": 3 })),
            tagged("phi", o.phi, json!({ "threshold_milli": 8_000 })),
        ],
    );
    form.inner_options(&format!("{limit}/missed"), ALL);
    form.inner_options(&format!("{limit}/phi"), ALL);
    let decision = format!("{setup}/decision");
    form.choice(
        &decision,
        o.decision,
        vec![
            plain("majority", o.majority),
            tagged("alone", o.alone, json!({ "canvass_us": 1_000_000 })),
            tagged("operator", o.by_operator, json!({ "reaction_lo_us": 5_000_000, "reaction_hi_us": 15_000_000 })),
            cluster_form::manager_lease(o),
            cluster_form::sentinels(o),
        ],
    );
    cluster_form::lease(form, lang);
    form.inner_options(&format!("{decision}/alone"), ALL);
    form.inner_options(&format!("{decision}/sentinels"), ALL);
    let min = format!("{decision}/sentinels/min_replicas");
    form.present(&min, o.min_replicas, to_value(&MinReplicas::default()));
    form.inner_options(&min, ALL);
    form.inner_options(&format!("{decision}/operator"), ALL);
    if form.value(&decision) == "majority" || !form.value(&format!("{decision}/alone")).is_null() {
        let monitor = format!("{setup}/monitor");
        form.present(&monitor, o.monitor, to_value(&ha_lab_systems::ha::config::Monitor::default()));
        form.inner_options(&monitor, ALL);
    }
    let fencing = format!("{setup}/fencing");
    form.options(&fencing, ALL);
    let lease = format!("{fencing}/lease");
    form.unless_managed(&lease, o.lease, to_value(&Lease::default()));
    form.inner_options(&lease, ALL);
    let stonith = format!("{fencing}/stonith");
    form.unless_managed(&stonith, o.stonith, to_value(&Stonith::default()));
    let first = &["delay_us", "success_ppm", "tries", "stagger_us"];
    form.inner_options(&stonith, Which::Only(first));
    form.inner_options(&stonith, Which::AllBut(first));
    form.options(&setup, Which::Only(&["recovery_us"]));
    if form.may_have(&format!("{setup}/failback_after_us")) {
        form.options(&setup, Which::Only(&["failback_after_us"]));
    }
    if form.document["router"] == "vip" {
        form.options(&setup, Which::Only(&["announce_again_us"]));
    }
}

fn router(form: &mut Form, o: &Options) {
    // Who has balancers has no router; one is only there to be put right.
    let has_balancers = mended(form.document).shape().has_balancers;
    if has_balancers && form.document["router"] == to_value(&Router::default()) {
        return;
    }
    form.choice(
        "/router",
        o.router,
        vec![
            tagged("proxy", o.proxy, to_value(&Proxy::default())),
            plain("vip", o.vip),
            tagged("dns", o.dns, to_value(&Dns::default())),
            plain("discovery", o.discovery),
        ],
    );
    form.inner_options("/router/proxy", ALL);
    form.inner_options("/router/dns", ALL);
}

fn clients(form: &mut Form, lang: Lang) {
    form.options("/clients", Which::AllBut(&["canary_us"]));
    form.present("/clients/retry_budget", lang.pool_options().client_budget, to_value(&RetryBudget::default()));
    form.inner_options("/clients/retry_budget", ALL);
    form.options("/clients", Which::Only(&["canary_us"]));
}

fn failures(form: &mut Form, lang: Lang) {
    machines_form::random_failures(form, lang);
    schedule_form::recurring(form, lang);
    form.options("/objective", ALL);
}

fn about(form: &mut Form, lang: Lang) {
    let s = lang.schedule_options();
    form.add("/title/en", s.title_en, Control::Text(false), false);
    form.add("/title/zh", s.title_zh, Control::Text(false), false);
    form.add("/story/en", s.story_en, Control::Text(true), false);
    form.add("/story/zh", s.story_zh, Control::Text(true), false);
    form.options("", Which::Only(&["until_us"]));
    form.options("/view", ALL);
}

#[cfg(test)]
mod tests;
