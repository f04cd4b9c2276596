//! The heading of a tier: its name, its main settings, and its load, errors and latency.

use ha_lab_systems::ha::config::{ReplicationMode, Router, SystemKind};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::pool::{BalancerConfig, WorkerConfig};
use ha_lab_systems::ha::protection::CallPolicy;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::measure::Level;
use ha_lab_text::families::service::stage as say;
use ha_lab_text::length;
use ha_lab_text::stage::tiers;

use super::{Label, Source, fits};
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::families::cluster::manager;
use crate::families::service::stage::Column;
use crate::families::service::stage::measures::BUTTON;
use crate::stage::Card;
use crate::stage::card::text::Tone;

/// The heading of a column.
#[derive(Clone, Debug)]
pub struct Heading {
    /// The tier's name in files and tests, or `failover`.
    pub id: &'static str,
    /// The tier.
    pub tier: Tier,
    /// Its bounds.
    pub rect: Rect,
    /// The tier's name.
    pub title: Label,
    /// The main settings that fit.
    pub subtitle: Label,
    /// The calls per second, whether they fail, and their mean response time.
    pub metrics: Label,
    /// Whether more than 1 % of the calls failed.
    pub is_failing: bool,
}

impl Heading {
    /// Whether its texts are side by side, instead of one below the other.
    pub fn is_row(&self) -> bool {
        self.rect.h <= BUTTON
    }
}

/// Returns the texts whose condition holds.
fn those(texts: &[(bool, &str)]) -> Vec<String> {
    texts.iter().filter(|(applies, _)| *applies).map(|(_, text)| (*text).to_owned()).collect()
}

impl Source<'_> {
    /// Returns a heading. A healthy tier has only its name.
    pub(super) fn heading(&self, column: &Column, cards: &[Card]) -> Heading {
        let (rect, lang) = (column.heading, self.lang);
        let (id, title) = match column.tier {
            _ if column.is_failover && self.world.config().shape().is_managed() => {
                ("failover", lang.service_stage().manager)
            }
            _ if column.is_failover => ("failover", lang.service_stage().failover),
            tier @ Tier::Apps if self.world.config().layout.is_direct_pool => {
                (tier.descriptor().id, lang.service_stage().servers)
            }
            tier => (tier.descriptor().id, tiers::heading(lang, tier, self.world.config())),
        };
        let (bold, small) = (TextStyle::bold(13.0, ""), TextStyle::plain(11.5, ""));
        let is_notable = |card: &Card| card.tone == Tone::Warn || self.shows_numbers(card.machine);
        let is_notable = cards.iter().any(|card| column.machines.contains(&card.machine) && is_notable(card));
        let has_record = column.is_failover && self.stage.manager.as_ref().is_some_and(|frame| !frame.has_header());
        let title = manager::product(self.player).filter(|_| has_record).unwrap_or(title);
        let (metrics, is_failing) = if is_notable && !has_record { self.metrics(column) } else { Default::default() };
        let settings = match column.is_failover {
            _ if has_record || !is_notable && !self.view.shows_settings => Vec::new(),
            true => self.failover_settings(),
            false => self.settings(column.tier),
        };
        let is_too_long = !column.is_failover && !fits(title, rect.w, bold);
        let short = match (column.tier, column.machines.first()) {
            (Tier::Ingress, Some(ingress)) => self.names.heading(lang, *ingress),
            (tier, _) => tiers::tier(lang, tier).to_owned(),
        };
        let title = self.label(if is_too_long { &short } else { title }, rect.w, bold);
        let beside = |used: f64| if rect.h <= BUTTON { rect.w - 28.0 - used } else { rect.w };
        let metrics = self.list(&metrics, beside(title.width(true)), small);
        let subtitle = self.list(&settings, beside(title.width(true) + metrics.width(false)), small);
        Heading { id, tier: column.tier, rect, title, subtitle, metrics, is_failing }
    }

    /// Returns a tier's load, failures and latency, and whether more than 1 % of its calls fail.
    fn metrics(&self, column: &Column) -> (Vec<String>, bool) {
        let (lang, is_clients) = (self.lang, column.tier == Tier::Clients);
        let servers = if column.tier == Tier::Apps {
            self.world.config().layout.machines_of(Tier::Apps)
        } else {
            column.machines.clone()
        };
        let (rate, calls) = self.steady_calls(&|counts| {
            if is_clients { counts.calls_from(&column.machines) } else { counts.calls_to(&servers) }
        });
        let ended = calls.served + calls.misses + calls.failed;
        // The counts cover the last two seconds, so they outlast an outage.
        let is_failing = calls.failed * 100 > ended && self.status.is_some_and(|status| status.level != Level::Up);
        let mut metrics = Vec::new();
        if calls.sent + ended > 0 && !self.player.scenario().view.plain {
            let has_retries = is_clients && crate::stage::rates::retries(self.player).is_some();
            metrics.push(if has_retries { say::calls_with_retries(lang, rate) } else { say::calls(lang, rate) });
            let is_down = self.status.is_some_and(|status| status.level == Level::Down);
            metrics
                .extend(calls.mean_response_us().filter(|_| !(is_clients && is_down)).map(|us| say::latency(lang, us)));
        }
        (metrics, is_failing)
    }

    /// Returns a tier's main settings, the most important first.
    fn settings(&self, tier: Tier) -> Vec<String> {
        let (config, lang, t) = (self.world.config(), self.lang, self.lang.service_stage());
        let (service, ttl) = (config.service.as_ref(), |us| format!("TTL {}", length(lang, us)));
        let is_entry =
            config.layout.entry_points().iter().any(|id| config.layout.tier(config.layout.part(*id)) == tier);
        let keepalived = those(&[(is_entry && matches!(config.ingress, Some(Ingress::Keepalived(_))), "keepalived")]);
        let own = match (tier, &config.system) {
            (Tier::Clients, _) => Some(self.retry_settings(&config.clients.call_policy())),
            (Tier::Ingress, _) => config.ingress.as_ref().and_then(|ingress| {
                let (manager, is_dns) = (ingress.traffic_manager()?, matches!(ingress, Ingress::Dns(_)));
                Some(those(&[(is_dns, &ttl(manager.ttl_us)), (manager.check.is_none(), t.manual)]))
            }),
            (Tier::LoadBalancers, _) => return self.balancer_settings(config.load_balancers(), keepalived),
            (Tier::Apps, _) if config.layout.is_direct_pool => None,
            (Tier::Apps, SystemKind::Pool(pool)) => Some(self.server_settings(&pool.worker, None)),
            (Tier::Apps, _) => {
                service.map(|service| self.server_settings(&service.app.worker, Some(&service.app.database)))
            }
            (Tier::Cache, _) => service.and_then(|service| service.cache).map(|cache| {
                those(&[
                    (true, &ttl(cache.ttl_us)),
                    (cache.coalesce, t.coalescing),
                    (cache.ttl_jitter_permille > 0, t.jitter),
                ])
            }),
            (Tier::Router, _) => Some(match config.router {
                Router::Dns(dns) => vec!["DNS".to_owned(), ttl(dns.ttl_us)],
                _ if config.shape().has_conflicts() => Vec::new(),
                _ if config.has_haproxy_router() => vec!["HAProxy".to_owned(), t.finds_master.to_owned()],
                _ if config.shards() > 1 => vec![t.finds_shard.to_owned()],
                _ => vec![t.finds_master.to_owned()],
            }),
            (Tier::Database, _) => Some(self.database_settings()),
            // Any other tier is a side tier, which shows how the app servers protect their calls to it.
            _ => service.and_then(|service| service.call_policy(tier)).map(|call| {
                let timeout = say::timeout(lang, call.timeout_us);
                those(&[
                    (call.bulkhead.is_some(), t.bulkhead),
                    (call.circuit_breaker.is_some(), t.breaker),
                    (true, &timeout),
                ])
            }),
        };
        [keepalived, own.unwrap_or_default()].concat()
    }

    fn retry_settings(&self, policy: &CallPolicy) -> Vec<String> {
        let (t, retries) = (self.lang.service_stage(), policy.attempts.saturating_sub(1));
        let backoff = if policy.full_jitter { t.jitter } else { t.backoff };
        those(&[
            (retries > 0, &say::retries(self.lang, retries)),
            (policy.circuit_breaker.is_some(), t.breaker),
            (retries > 0 && policy.retry_budget.is_some(), t.retry_budget),
            (retries > 0 && policy.backoff_us > 0, backoff),
            (policy.rate_limit.is_some(), t.rate_limit),
        ])
    }

    fn balancer_settings(&self, balancer: Option<&BalancerConfig>, keepalived: Vec<String>) -> Vec<String> {
        let (Some(balancer), t) = (balancer, self.lang.service_stage()) else { return keepalived };
        let protection =
            those(&[(balancer.rate_limit.is_some(), t.rate_limit), (balancer.circuit_breaker.is_some(), t.breaker)]);
        let most = balancer.retries.map_or(0, |retries| retries.most);
        let retries = those(&[(most > 0, &say::retries(self.lang, most))]);
        let product = balancer.product.iter().map(|product| product.title().to_owned()).collect();
        [product, protection, keepalived, retries].concat()
    }

    fn server_settings(&self, worker: &WorkerConfig, database: Option<&CallPolicy>) -> Vec<String> {
        let t = self.lang.service_stage();

        those(&[
            (worker.rate_limit.is_some(), t.rate_limit),
            (database.is_some_and(|policy| policy.circuit_breaker.is_some()), t.breaker),
            (worker.shed_after_us.is_some(), t.shedding),
            // Above Kubernetes nodes, "workers" would read as their number.
            (
                !self.world.config().layout.is_on_kubernetes(),
                &self.names.literal(self.lang, say::workers(self.lang, worker.servers)),
            ),
        ])
    }

    fn database_settings(&self) -> Vec<String> {
        let (config, o) = (self.world.config(), self.lang.options());
        let product = self.player.scenario().product.as_deref().and_then(ha_lab_engine::scenario::products::overview);
        let kind = match config.nodes.replication.mode {
            _ if config.shape().decider == Decider::Members => {
                manager::product(self.player).filter(|_| product.is_none())
            }
            _ if config.layout.data.len() == 1 => Some(o.single.name),
            _ if config.layout.storage.is_some() => Some(o.shared_storage.name),
            _ if config.is_scripted() || config.shape().has_conflicts() => None,
            ReplicationMode::Async | ReplicationMode::SharedStorage => Some(o.asynchronous.name),
            ReplicationMode::SemiSync { .. } => Some(o.semi_sync.name),
            ReplicationMode::Sync => Some(o.sync.name),
        };
        product.map(|product| product.title.as_str()).into_iter().chain(kind).map(str::to_owned).collect()
    }

    fn failover_settings(&self) -> Vec<String> {
        let (layout, t) = (&self.world.config().layout, self.lang.texts());
        let stage = self.lang.service_stage();
        those(&[
            (
                !layout.members.is_empty(),
                if self.world.config().shards() > 1 { stage.assigns_shards } else { stage.picks_master },
            ),
            (!layout.sentinels.is_empty(), "Sentinel"),
            (layout.witness.is_some(), t.witness),
            (layout.fencer.is_some(), "STONITH"),
            (layout.operator.is_some(), stage.manual),
            (layout.storage.is_some(), t.storage),
        ])
    }
}
