//! The settings of a pool: load balancing and worker capacity.

use ha_lab_engine::scenario::{Check, Ejection, Retries, RetryBudget, WarmUp, to_value};
use ha_lab_text::Lang;

use super::cluster_form;
use super::form::{ALL, Control, Form, Which, plain, setup};

/// Adds the balancing strategy. The weighted strategy is offered only if `weights` is set.
pub(super) fn strategy(form: &mut Form, at: &str, lang: Lang, weights: bool) {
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
pub(super) fn ejection(form: &mut Form, at: &str, lang: Lang) {
    let p = lang.pool_options();
    form.present(at, p.ejection, to_value(&Ejection::default()));
    form.inner_options(at, ALL);
}

/// Adds the fields of the Balancer page. Other systems than a pool have none.
pub(super) fn fields(form: &mut Form, lang: Lang) {
    let (o, p) = (lang.options(), lang.pool_options());
    let setup = setup(form.document());
    let balancer = format!("{setup}/balancer");
    let at = |field: &str| format!("{balancer}/{field}");
    form.options(&balancer, Which::Only(&["balancers"]));
    strategy(form, &at("strategy"), lang, true);
    if form.document().pointer(&at("strategy")).and_then(serde_json::Value::as_str) == Some("weighted") {
        let nodes = form.document().pointer(&format!("{setup}/nodes")).and_then(serde_json::Value::as_u64).unwrap_or(1);
        cluster_form::list(form, &at("weights"), lang.cluster_options().weights, (nodes.min(8), 1), lang);
    }
    form.present(&at("check"), p.check, to_value(&Check::default()));
    form.inner_options(&at("check"), ALL);
    ejection(form, &at("ejection"), lang);
    form.present(&at("retries"), p.retries, to_value(&Retries::default()));
    form.inner_options(&at("retries"), ALL);
    let budget = at("retries/budget");
    form.add(&budget, p.budget, Control::Present(to_value(&RetryBudget::default())), true);
    form.inner_options(&budget, ALL);
    form.options(&balancer, Which::AllBut(&["balancers"]));

    let worker = format!("{setup}/worker");
    let at = |field: &str| format!("{worker}/{field}");
    form.options(&worker, Which::Only(&["service_us"]));
    form.choice(&at("service"), p.scatter, vec![plain("fixed", o.fixed), plain("exponential", o.exponential)]);
    form.options(&worker, Which::AllBut(&["service_us"]));
    form.present(&at("warm_up"), p.warm_up, to_value(&WarmUp::default()));
    form.inner_options(&at("warm_up"), ALL);
}
