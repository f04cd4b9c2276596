//! The settings of a service: its ingress, app servers, cache and dependency, and the overload protection at every hop.

use ha_lab_engine::scenario::{Check, RetryBudget, parse_lenient, to_value};
use ha_lab_systems::ha::ingress::{TrackScript, TrafficManager, Vrrp};
use ha_lab_systems::ha::protection::{Bulkhead, CircuitBreaker, RateLimit};
use ha_lab_systems::ha::service::{CacheConfig, DependencyConfig};
use ha_lab_text::{self as i18n, Lang};
use serde_json::Value;

use super::pool_form;
use crate::forms::settings::{ALL, Choice, Control, Form, Which, plain, tagged, variant};

/// Adds the switch of an optional part of the object at `at`, and the part's options.
pub(crate) fn optional(form: &mut Form, at: &str, name: &str, default: Value, lang: Lang) {
    let (pointer, owner) = (format!("{at}/{name}"), at.rsplit('/').next().unwrap_or_default());
    if let Some(label) = i18n::option(lang, owner, name) {
        form.present(&pointer, label, default);
        form.inner_options(&pointer, ALL);
    }
}

/// Adds the rate limit of the caller or server at `at`.
pub(crate) fn rate_limit(form: &mut Form, at: &str, lang: Lang) {
    optional(form, at, "rate_limit", to_value(&RateLimit::default()), lang);
}

/// Adds the circuit breaker, the bulkhead and the rate limit of the caller at `at`.
pub(crate) fn protection(form: &mut Form, at: &str, lang: Lang) {
    optional(form, at, "circuit_breaker", to_value(&CircuitBreaker::default()), lang);
    optional(form, at, "bulkhead", to_value(&Bulkhead::default()), lang);
    rate_limit(form, at, lang);
}

fn call_policy(form: &mut Form, at: &str, lang: Lang) {
    form.options(at, ALL);
    let budget = format!("{at}/retry_budget");
    form.present(&budget, lang.pool_options().budget, to_value(&RetryBudget::default()));
    form.inner_options(&budget, ALL);
    protection(form, at, lang);
}

/// Adds the ingress, if the system has machines that it can lead to.
pub(crate) fn ingress(form: &mut Form, lang: Lang) {
    let (s, current) = (lang.service_options(), form.value("/ingress"));
    let machines = parse_lenient(form.document()).layout().entry_points().len();
    if machines == 0 && current.is_null() {
        return;
    }
    let manager = to_value(&TrafficManager::default());
    let choices = vec![
        Choice::new(s.no_ingress, Value::Null),
        tagged("keepalived", s.keepalived, to_value(&Vrrp::default())),
        tagged("dns", s.by_dns, manager.clone()),
        tagged("global_balancer", s.global_balancer, manager),
    ];
    form.choice("/ingress", s.ingress, choices);
    let base = format!("/ingress/{}", variant(current));
    let at = |field: &str| format!("{base}/{field}");
    let steering = vec![plain("nearest", s.nearest), plain("failover", s.first_region)];
    form.add(&at("steering"), s.steering, Control::Choice(steering), true);
    // A global balancer doesn't use the TTL, and the machines' own settings replace the shared ones.
    let unused: &[&str] = match variant(current) {
        "global_balancer" => &["ttl_us"],
        _ if current.pointer("/keepalived/instances/0").is_some() => &["advert_us", "preempt", "preempt_delay_us"],
        _ => &[],
    };
    form.inner_options(&base, Which::AllBut(unused));
    let priorities = (0..machines).map(|position| Vrrp::default().priority(position).into());
    pool_form::numbers(form, &at("priorities"), s.priorities, priorities.collect());
    optional(form, &base, "track_script", to_value(&TrackScript::default()), lang);
    form.present(&at("check"), s.ingress_check, to_value(&Check::default()));
    form.inner_options(&at("check"), ALL);
}

/// Adds the fields of the page of the app servers.
pub(crate) fn apps(form: &mut Form, lang: Lang) {
    let is_on_kubernetes = form.value("/service/kubernetes").is_object();
    if let ([count], true) = (form.options("/service/app", Which::Only(&["nodes"])), is_on_kubernetes) {
        count.label.name = lang.kubernetes().replicas;
    }
    pool_form::worker(form, "/service/app/worker", lang);
    if form.value("/system/stateless").is_object() {
        form.options("/service/app/fallbacks", Which::Only(&["skip_dependency"]));
        return;
    }
    form.options("/service/app", Which::AllBut(&["nodes"]));
    call_policy(form, "/service/app/database", lang);
    form.options("/service/app/fallbacks", ALL);
}

/// Adds the fields of the page of the cache.
pub(crate) fn cache(form: &mut Form, lang: Lang) {
    let (s, at) = (lang.service_options(), "/service/cache");
    form.present(at, s.cache, to_value(&CacheConfig::default()));
    form.options(at, ALL);
    form.choice("/service/cache/hashing", s.hashing, vec![plain("consistent", s.hash_ring), plain("modulo", s.modulo)]);
    let starts = vec![plain("steady", s.steady), plain("preloaded", s.preloaded), plain("cold", s.cold)];
    form.choice("/service/cache/start", s.cache_start, starts);
    rate_limit(form, at, lang);
    call_policy(form, "/service/cache/call", lang);
}

/// Adds the fields of the page of the dependency.
pub(crate) fn dependency(form: &mut Form, lang: Lang) {
    let is_pool = form.value("/system/pool").is_object();
    let at = if is_pool { "/system/pool/dependency" } else { "/service/dependency" };
    form.present(at, lang.service_options().dependency, to_value(&DependencyConfig::default()));
    form.options(at, ALL);
    pool_form::worker(form, &format!("{at}/worker"), lang);
    call_policy(form, &format!("{at}/call"), lang);
    if form.value(at).is_object() || form.value("/system/pool/skip_dependency") == true {
        form.options("/system/pool", Which::Only(&["skip_dependency"]));
    }
}
