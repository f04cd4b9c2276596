//! The settings of load balancers and their workers, in a pool or a service.

use ha_lab_engine::scenario::{Balancer, Check, Ejection, PassiveCheck, Retries, RetryBudget, WarmUp, to_value};
use ha_lab_systems::ha::limits::APPS;
use ha_lab_systems::ha::protection::Bulkhead;
use ha_lab_text::{Label, Lang};
use serde_json::Value;

use super::form as service_form;
use crate::families::cluster::form as cluster_form;
use crate::forms::settings::{ALL, Choice, Control, Form, Unit, Which, plain};

/// Adds the balancing strategy. The weighted strategy is offered only if `weights` is set.
pub(crate) fn strategy(form: &mut Form, at: &str, lang: Lang, weights: bool) {
    let p = lang.pool_options();
    let mut all = vec![
        plain("round_robin", p.round_robin),
        plain("weighted", p.weighted),
        plain("random", p.random),
        plain("least_connections", p.least_connections),
        plain("two_choices", p.two_choices),
        plain("consistent_hash", p.consistent_hash),
    ];
    if !weights {
        all.remove(1);
    }
    form.choice(at, p.strategy, all);
}

/// Adds the fields for ejecting failing workers.
pub(crate) fn ejection(form: &mut Form, at: &str, lang: Lang) {
    let p = lang.pool_options();
    form.present(at, p.ejection, to_value(&Ejection::default()));
    form.inner_options(at, ALL);
}

/// Whether the system is a pool or a service, which have the Balancer page.
pub(crate) fn has_page(form: &Form) -> bool {
    form.value("/service").is_object() || form.value("/system/pool").is_object()
}

/// Adds the fields of the Balancer page.
pub(crate) fn fields(form: &mut Form, lang: Lang) {
    let tier = "/service/load_balancers";
    form.present(tier, lang.service_options().load_balancers, to_value(&Balancer::default()));
    balancer(form, tier, "/service/app/nodes", lang);
    balancer(form, "/system/pool/balancer", "/system/pool/nodes", lang);
    worker(form, "/system/pool/worker", lang);
    if has_page(form) {
        service_form::ingress(form, lang);
    }
}

/// Adds the fields of the load balancers at `base`. The number of their workers is at `workers`.
fn balancer(form: &mut Form, base: &str, workers: &str, lang: Lang) {
    let p = lang.pool_options();
    let at = |field: &str| format!("{base}/{field}");
    let s = lang.service_options();
    let products =
        vec![Choice::new(s.no_balancer_product, Value::Null), plain("nginx", s.nginx), plain("haproxy", s.haproxy)];
    if base.starts_with("/service") {
        form.choice(&at("product"), s.balancer_product, products);
    }
    form.options(base, Which::Only(&["balancers"]));
    strategy(form, &at("strategy"), lang, true);
    if form.value(&at("strategy")) == "weighted" {
        let (count, label) = (form.value(workers).as_u64().unwrap_or(1), lang.cluster_options().weights);
        if base.starts_with("/service") {
            numbers(form, &at("weights"), label, vec![1.into(); count.min(APPS as u64) as usize]);
        } else {
            cluster_form::list(form, &at("weights"), label, (count.min(8), 1), lang);
        }
    }
    form.present(&at("check"), p.check, to_value(&Check::default()));
    form.inner_options(&at("check"), ALL);
    ejection(form, &at("ejection"), lang);
    // A balancer can't have both.
    if form.value(&at("ejection")).is_null() || form.value(&at("passive_check")).is_object() {
        service_form::optional(form, base, "passive_check", to_value(&PassiveCheck::default()), lang);
    }
    form.present(&at("retries"), p.retries, to_value(&Retries::default()));
    form.inner_options(&at("retries"), ALL);
    let budget = at("retries/budget");
    form.add(&budget, p.budget, Control::Present(to_value(&RetryBudget::default())), true);
    form.inner_options(&budget, ALL);
    form.options(base, Which::AllBut(&["balancers"]));
    service_form::optional(form, base, "max_connections", to_value(&Bulkhead::default()), lang);
    service_form::protection(form, base, lang);
}

/// Adds the capacity of the workers at `base`.
pub(crate) fn worker(form: &mut Form, base: &str, lang: Lang) {
    let (o, p) = (lang.options(), lang.pool_options());
    let at = |field: &str| format!("{base}/{field}");
    form.options(base, Which::Only(&["service_us"]));
    form.choice(&at("service"), p.scatter, vec![plain("fixed", o.fixed), plain("exponential", o.exponential)]);
    form.options(base, Which::AllBut(&["service_us"]));
    service_form::rate_limit(form, base, lang);
    form.present(&at("warm_up"), p.warm_up, to_value(&WarmUp::default()));
    form.inner_options(&at("warm_up"), ALL);
}

/// Adds an optional list with one number for each machine of a tier, whose machines are numbered from 1.
pub(crate) fn numbers(form: &mut Form, at: &str, label: Label, defaults: Vec<Value>) {
    const NAMES: [&str; APPS] = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12"];
    form.present(at, label, defaults.into());
    for (index, name) in NAMES.into_iter().enumerate() {
        form.add(&format!("{at}/{index}"), Label { name, explain: "" }, Control::Number(Unit::Count), true);
    }
}
