//! What the builder does for each tier: the options that it starts with, those that its panel shows, and how it is removed.

use ha_lab_engine::scenario::{Router, Scenario, Setup};
use ha_lab_systems::ha::service::{CacheConfig, DependencyConfig, Tier};
use ha_lab_text::Lang;

use super::tiers::{timeout_us, use_real_timings};
use super::{Builder, Database, Outcome};
use crate::forms::settings::Page;

const SUPERVISOR: &str = "/machines/supervisor";

/// Returns the tiers that you can add without further choices, each with an explanation, in the order of the menu.
pub(super) fn addable(lang: Lang) -> Vec<(Tier, &'static str)> {
    let t = lang.build();
    vec![
        (Tier::Apps, t.apps_explain),
        (Tier::Cache, t.cache_explain),
        (Tier::Dependency, t.dependency_explain),
        (Tier::Database, t.database_explain),
    ]
}

/// Returns the page of the settings dialog that has a tier's options, and their JSON pointer.
pub(super) fn options(scenario: &Scenario, tier: Tier) -> (Page, &'static str) {
    let is_pool = scenario.layout().is_pool();
    match tier {
        Tier::Clients => (Page::Clients, "/clients"),
        Tier::Ingress if scenario.service.is_none() && !is_pool => (Page::Router, "/ingress"),
        Tier::Ingress => (Page::Balancer, "/ingress"),
        Tier::LoadBalancers if is_pool => (Page::Balancer, "/system/pool/balancer"),
        Tier::LoadBalancers => (Page::Balancer, "/service/load_balancers"),
        Tier::Apps if is_pool => (Page::Balancer, "/system/pool"),
        Tier::Apps => (Page::Apps, "/service/app"),
        Tier::Dependency if is_pool => (Page::Dependency, "/system/pool/dependency"),
        Tier::Dependency => (Page::Dependency, "/service/dependency"),
        Tier::Cache => (Page::Cache, "/service/cache"),
        Tier::Kubernetes => (Page::Kubernetes, "/service/kubernetes/deployment"),
        Tier::Router => (Page::Router, "/router"),
        Tier::Database => (Page::System, "/system"),
    }
}

/// Returns the options that a tier's panel shows, by their pointers: relative to the tier's options, or else absolute.
pub(super) fn main_settings(tier: Tier) -> &'static [&'static str] {
    match tier {
        Tier::Clients => {
            &["read_permille", "timeout_us", "attempts", "backoff_us", "full_jitter", "retry_budget", "circuit_breaker"]
        }
        Tier::Ingress => {
            &["dns/steering", "dns/ttl_us", "dns/check", "global_balancer/steering", "global_balancer/check"]
        }
        Tier::LoadBalancers => &[
            "/ingress/keepalived/preempt",
            "strategy",
            "check",
            "check/deep",
            "timeout_us",
            "retries",
            "retries/most",
            "circuit_breaker",
            "rate_limit",
            "rate_limit/per_second",
        ],
        Tier::Apps => &[
            "worker/service_us",
            "worker/servers",
            "worker/queue",
            "worker/rate_limit",
            "worker/rate_limit/per_second",
            "worker/shed_after_us",
            "worker/crash_after_us",
            "database/timeout_us",
            "database/attempts",
            "database/circuit_breaker",
            "database/bulkhead",
            "database/bulkhead/calls",
            "fallbacks/read_only_us",
            SUPERVISOR,
        ],
        Tier::Dependency => &[
            "share_permille",
            "worker/service_us",
            "call/timeout_us",
            "call/circuit_breaker",
            "call/bulkhead",
            "call/bulkhead/calls",
            "/service/app/fallbacks/skip_dependency",
            "/system/pool/skip_dependency",
        ],
        Tier::Cache => &[
            "ttl_us",
            "ttl_jitter_permille",
            "hashing",
            "coalesce",
            "warm_up_items",
            "/service/app/fallbacks/stale_cache",
        ],
        Tier::Router => &["proxy/check_us", "proxy/fall", "dns/ttl_us"],
        Tier::Database => &[SUPERVISOR],
        Tier::Kubernetes => &[
            "startup_us",
            "readiness_probe",
            "readiness_probe/depends_on",
            "liveness_probe",
            "startup_probe",
            "pre_stop_us",
            "toleration_us",
            "pod_anti_affinity",
            "disruption_budget",
        ],
    }
}

impl Builder {
    pub(super) fn add_tier(&mut self, tier: Tier) -> Outcome {
        if matches!(tier, Tier::Dependency | Tier::Kubernetes) && !self.scenario().shape().stores_data {
            use_real_timings(self.scenario());
        } else {
            self.service();
        }
        let scenario = self.scenario();
        let (cache_us, dependency_us) = (timeout_us(scenario, 100_000), timeout_us(scenario, 500_000));
        match tier {
            Tier::Cache => self.service().cache.get_or_insert_with(CacheConfig::default).call.timeout_us = cache_us,
            Tier::Dependency => {
                let dependency = match &mut scenario.system {
                    Setup::Pool(pool) => &mut pool.dependency,
                    _ => &mut scenario.service.get_or_insert_default().dependency,
                };
                let DependencyConfig { worker, call, .. } = dependency.get_or_insert_default();
                (worker.service_us, worker.servers, worker.queue, call.timeout_us) = (20_000, 16, 16, dependency_us);
            }
            Tier::Database => return self.set_database(Database::Replicated),
            Tier::Kubernetes => self.run_on_kubernetes(),
            Tier::Clients | Tier::Ingress | Tier::LoadBalancers | Tier::Apps | Tier::Router => {}
        }
        Ok(())
    }

    pub(super) fn remove_tier(&mut self, tier: Tier) -> Outcome {
        let (t, scenario) = (self.lang.build(), &mut self.session.scenario);
        let is_pool = scenario.layout().is_pool();
        match (tier, &mut scenario.service) {
            (Tier::Kubernetes, _) => return self.leave_kubernetes(),
            (Tier::Clients, _) => return Err(t.last_clients.to_owned()),
            (Tier::LoadBalancers, _) if is_pool => return Err(t.needs_balancer.to_owned()),
            (Tier::Apps | Tier::Database, None) => return Err(t.last_tier.to_owned()),
            (Tier::Router, _) if scenario.system.shape().has_balancers => return Err(t.set_by_database.to_owned()),
            (Tier::Database, _) => return self.set_database(Database::None),
            (Tier::Router, _) => scenario.router = Router::Discovery,
            (Tier::Ingress, _) => scenario.ingress = None,
            (Tier::Apps, service) => (*service, scenario.ingress) = (None, None),
            (Tier::LoadBalancers, Some(service)) => (service.load_balancers, scenario.ingress) = (None, None),
            (Tier::Cache, Some(service)) => (service.cache, service.app.fallbacks.stale_cache) = (None, false),
            (Tier::Dependency, Some(service)) => {
                (service.dependency, service.app.fallbacks.skip_dependency) = (None, false);
            }
            (Tier::Dependency, None) if let Setup::Pool(pool) = &mut scenario.system => {
                (pool.dependency, pool.skip_dependency) = (None, false);
            }
            (_, None) => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_side_tier_can_be_added_and_has_a_tab() {
        for tier in Tier::sides() {
            let (page, _) = options(&Scenario::default(), tier);
            assert!(addable(Lang::En).iter().any(|(other, _)| *other == tier), "{tier:?}");
            assert!(Page::ALL.contains(&page) && Page::BEHAVIOR.contains(&page), "{tier:?}");
        }
    }
}
