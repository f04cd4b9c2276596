//! The steps that the stage offers: the tiers and machines that can be added, the moves between zones, and each tier's panel.

use ha_lab_engine::scenario::{Dns, Proxy, Router, Scenario, Setting, Target, to_value};
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::edit::build as text;
use ha_lab_text::stage::tiers;
use ha_lab_text::{Lang, Names};
use serde_json::Value;

use super::super::quick;
use super::super::renumber::with_index;
use super::machines::{balancers, count};
use super::tier_options::{addable, main_settings, options};
use super::tiers::{balancer_products, can_have_read_replicas};
use super::{Database, Entry, Step};
use crate::forms::settings::{self, Field, Page};

/// A step with the text of its button.
#[derive(Clone, Debug)]
pub struct Offer {
    /// A name that is the same in every language, such as `nginx-keepalived`.
    pub id: String,
    /// The heading of the offers that belong together; may be empty.
    pub group: String,
    /// The label.
    pub name: String,
    /// A one-sentence explanation; may be empty.
    pub explain: &'static str,
    /// The step.
    pub step: Step,
}

impl Offer {
    fn new(id: &str, name: &str, explain: &'static str, step: Step) -> Self {
        Self { id: id.to_owned(), group: String::new(), name: name.to_owned(), explain, step }
    }
}

/// Returns the tiers that a scenario lacks, and its read replicas.
pub fn tiers_to_add(scenario: &Scenario, lang: Lang) -> Vec<Offer> {
    let (t, layout) = (lang.build(), scenario.layout());
    let lacks = |tier| layout.machines_of(tier).is_empty();
    let mut offers = Vec::new();
    for product in balancer_products()
        .into_iter()
        .filter(|_| lacks(Tier::LoadBalancers) || layout.service.kubernetes_service.is_some())
    {
        let entries = [
            ("alone", t.alone, Entry::Direct),
            ("keepalived", t.keepalived_pair, Entry::Keepalived),
            ("dns", t.behind_dns, Entry::Dns),
            ("global", t.behind_global_balancer, Entry::GlobalBalancer),
        ];
        offers.extend(entries.map(|(id, name, entry)| Offer {
            group: ha_lab_text::about(lang, tiers::tier(lang, Tier::LoadBalancers), &product.title),
            ..Offer::new(&format!("{}-{id}", product.name), name, "", Step::AddBalancers(product, entry))
        }));
    }
    for (tier, explain) in addable(lang).into_iter().filter(|(tier, _)| lacks(*tier)) {
        offers.push(Offer::new(tier.descriptor().id, tiers::tier(lang, tier), explain, Step::AddTier(tier)));
    }
    let (k, run) = (lang.kubernetes(), lang.kubernetes_options().kubernetes);
    offers.push(if layout.is_on_kubernetes() {
        Offer::new("leave-kubernetes", k.leave, k.leave_explain, Step::RemoveTier(Tier::Kubernetes))
    } else {
        Offer::new("kubernetes", run.name, run.explain, Step::AddTier(Tier::Kubernetes))
    });
    if lacks(Tier::Router) && !scenario.shape().has_balancers {
        offers.push(Offer::new(
            "database-haproxy",
            t.database_haproxy,
            t.database_haproxy_explain,
            Step::Router(Router::haproxy(1)),
        ));
    }
    if can_have_read_replicas(scenario) && !scenario.has_read_replicas() {
        offers.push(Offer::new("read-replicas", t.read_replicas, t.read_replicas_explain, Step::ReadReplicas(true)));
    }
    offers
}

/// Returns the first machine of each kind of which a tier can have several.
fn kinds(scenario: &Scenario, tier: Tier) -> Vec<Target> {
    let layout = scenario.layout();
    // Nodes and pods share a column.
    let nodes = layout.service.kubernetes_nodes.iter().copied().filter(|_| tier == Tier::Apps);
    let targets = nodes.chain(layout.machines_of(tier)).map(|machine| Target::of(&layout, machine));
    targets.filter(|target| *target == with_index(*target, 0) && *target != with_index(*target, 1)).collect()
}

/// Returns the kind of machine that "+" adds to a tier. With `is_failover`, it is one that takes part in the database's failover.
pub fn machine_to_add(scenario: &Scenario, tier: Tier, is_failover: bool) -> Option<Target> {
    kinds(scenario, tier)
        .into_iter()
        .find(|kind| matches!(kind, Target::Member(_) | Target::Sentinel(_)) == is_failover)
}

/// Returns the moves of a machine to the other zones. Clients and the ingress can also be outside all zones.
pub fn moves(scenario: &Scenario, names: &Names, target: Target, lang: Lang) -> Vec<Offer> {
    let zones = || (0..=u8::MAX).zip(&scenario.network.zones);
    let to = |zone: u8| {
        let name = text::move_to(lang, &names.zone(lang, zone));
        Offer::new(&format!("move-{zone}"), &name, "", Step::Move(target, Some(zone)))
    };
    let mut offers: Vec<Offer> = zones()
        .filter(|(_, zone)| !zone.contains(&target) && super::zones::is_physical(scenario, target))
        .map(|(zone, _)| to(zone))
        .collect();
    if !super::zones::belongs_in_zone(scenario, target) && zones().any(|(_, zone)| zone.contains(&target)) {
        offers.push(Offer::new("move-out", lang.build().leave_zones, "", Step::Move(target, None)));
    }
    offers
}

/// One of several steps, such as the choice of a product.
#[derive(Clone, Debug)]
pub struct Picker {
    /// A name that is the same in every language.
    pub id: &'static str,
    /// The label.
    pub name: &'static str,
    /// The name of each choice, and its step. The current choice has none.
    pub choices: Vec<(String, Option<Step>)>,
}

impl Picker {
    /// Creates a picker from names, steps and whether they are current. If none is, a generic choice comes first.
    fn new<'a>(
        id: &'static str,
        name: &'static str,
        all: impl Iterator<Item = (&'a str, Step, bool)>,
        lang: Lang,
    ) -> Self {
        let mut choices: Vec<_> =
            all.map(|(name, step, is_current)| (name.to_owned(), (!is_current).then_some(step))).collect();
        if choices.iter().all(|(_, step)| step.is_some()) {
            choices.insert(0, (lang.build().generic.to_owned(), None));
        }
        Self { id, name, choices }
    }

    /// Returns the index of the current choice.
    pub fn selected(&self) -> usize {
        self.choices.iter().position(|(_, step)| step.is_none()).unwrap_or(0)
    }
}

/// The number of machines of one kind.
#[derive(Clone, Debug)]
pub struct Counter {
    /// The label.
    pub name: &'static str,
    /// The current number.
    pub count: u8,
    /// The step that removes the last one.
    pub fewer: Step,
    /// The step that adds one.
    pub more: Step,
}

/// The few settings of a tier that matter most.
#[derive(Clone, Debug)]
pub struct TierPanel {
    /// The choices that replace a part of the tier.
    pub pickers: Vec<Picker>,
    /// The numbers of its machines.
    pub counters: Vec<Counter>,
    /// The page of the settings dialog that has the rest.
    pub page: Page,
    /// The JSON pointer of the tier's options.
    base: &'static str,
    /// The fields to show, by their pointers: relative to `base`, or else absolute.
    shown: &'static [&'static str],
}

impl TierPanel {
    /// Returns the panel of one of a scenario's tiers.
    pub fn of(scenario: &Scenario, tier: Tier, lang: Lang) -> Self {
        let t = lang.build();
        let subject = if tier == Tier::Apps && scenario.kubernetes().is_some() { Tier::Kubernetes } else { tier };
        let (page, base) = options(scenario, subject);
        let counter = |kind: Target| {
            let name = match kind {
                Target::ClientGroup(_) => t.client_groups,
                Target::Member(_) => t.manager_members,
                Target::Sentinel(_) => t.sentinels,
                Target::KubernetesNode(_) => lang.kubernetes_options().kubernetes_nodes.name,
                _ if subject == Tier::Kubernetes => lang.kubernetes().replicas,
                _ => t.machines,
            };
            let count = count(scenario, kind);
            Counter {
                name,
                count,
                fewer: Step::RemoveMachine(with_index(kind, count - 1)),
                more: Step::AddMachine(kind, None),
            }
        };
        let counters = kinds(scenario, tier).into_iter().map(counter).collect();
        Self { pickers: pickers(scenario, tier, lang), counters, page, base, shown: main_settings(subject) }
    }

    /// Returns those of the [`fields`](Self::fields) that can change while the system runs.
    pub fn live_fields(&self, document: &Value, lang: Lang) -> Vec<Field> {
        let mut fields = self.fields(document, lang);
        fields.retain(|field| Setting::at(&field.pointer[1..].replace('/', ".")).is_some());
        fields
    }

    /// Returns the panel's fields of the settings form, for a draft of the scenario.
    pub fn fields(&self, document: &Value, lang: Lang) -> Vec<Field> {
        let mut pages = vec![self.page, Page::Apps, Page::Balancer, Page::Machines];
        pages.dedup();
        let mut all: Vec<Field> = Vec::new();
        for field in pages.into_iter().flat_map(|page| settings::fields(document, page, lang)) {
            if !all.contains(&field) {
                all.push(field);
            }
        }
        let pointers = self
            .shown
            .iter()
            .map(|name| if name.starts_with('/') { (*name).to_owned() } else { format!("{}/{name}", self.base) });
        pointers.flat_map(|pointer| all.iter().filter(move |field| field.pointer == pointer).cloned()).collect()
    }
}

fn pickers(scenario: &Scenario, tier: Tier, lang: Lang) -> Vec<Picker> {
    let (t, o, layout) = (lang.build(), lang.options(), scenario.layout());
    let mut pickers = Vec::new();
    if tier == Tier::LoadBalancers && layout.service.kubernetes_service.is_some() {
        return pickers;
    }
    if tier == Tier::LoadBalancers {
        let own = balancers(&mut scenario.clone()).map(|balancers| to_value(balancers)["product"].clone());
        let current = own.as_ref().and_then(Value::as_str).or(scenario.product.as_deref());
        let all = balancer_products().into_iter();
        let all = all.map(|product| (product.title.as_str(), Step::Balancers(product), current == Some(&product.name)));
        pickers.push(Picker::new("product", t.product, all, lang));
    }
    if tier == Tier::Database {
        let current = Database::of(scenario);
        let all =
            Database::all().into_iter().map(|other| (other.name(lang), Step::Database(other), current == Some(other)));
        pickers.push(Picker::new("product", t.product, all, lang));
    }
    if tier == Tier::Ingress
        || layout.entry_points().first().is_some_and(|first| layout.tier(layout.part(*first)) == tier)
    {
        let all = Entry::ALL.map(|entry| (entry.label(lang).name, Step::Entry(entry), entry == Entry::of(scenario)));
        pickers.push(Picker::new("ingress", lang.service_options().ingress.name, all.into_iter(), lang));
    }
    if matches!(tier, Tier::Router | Tier::Database) && !scenario.shape().has_balancers {
        let routers = [
            (o.discovery, Router::Discovery),
            (o.proxy, Router::Proxy(Proxy::default())),
            (o.proxy_haproxy, Router::haproxy(1)),
            (o.vip, Router::Vip),
            (o.dns, Router::Dns(Dns::default())),
        ];
        let kind = |router: &Router| {
            let config = Scenario { router: router.clone(), ..scenario.clone() }.config(0);
            (std::mem::discriminant(router), config.has_haproxy_router())
        };
        // Patroni's proxy is always HAProxy.
        let is_own = |router: &Router| !matches!(router, Router::Proxy(proxy) if proxy.haproxy != kind(router).1);
        let all = routers.into_iter().filter(|(_, router)| is_own(router));
        let all = all
            .map(|(label, router)| (label.name, Step::Router(router.clone()), kind(&router) == kind(&scenario.router)));
        pickers.push(Picker::new("router", o.router.name, all, lang));
    }
    if tier == Tier::Database && can_have_read_replicas(scenario) {
        let all = [(t.from_master, false), (t.from_replicas, true)];
        let all = all.map(|(name, is_on)| (name, Step::ReadReplicas(is_on), is_on == scenario.has_read_replicas()));
        pickers.push(Picker::new("reads", t.reads, all.into_iter(), lang));
    }
    if tier == Tier::Database {
        let settings = quick::on_pages(scenario, &[Page::System, Page::Replication, Page::Failover], lang);
        pickers.extend(["first-setting", "second-setting"].into_iter().zip(settings).map(|(id, setting)| {
            let all = setting.choices.iter().enumerate().map(|(index, (name, changed))| {
                (name.as_str(), Step::Configure(Box::new(changed.clone())), index == setting.selected)
            });
            Picker::new(id, setting.name, all, lang)
        }));
    }
    pickers
}
