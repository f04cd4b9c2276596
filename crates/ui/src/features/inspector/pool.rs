//! The inspector's facts for a pool's nodes and balancers.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::pool::WINDOW;
use ha_lab_systems::ha::pool::inspect::{Load, balancers, load, options};
use ha_lab_text::families::service::pool;
use ha_lab_view::families::service::pool_cards::workers;

use crate::core::Lab;
use crate::widgets::labels::strategy_name;

/// Returns the variables of a node or a balancer, as names and values.
pub fn facts(lab: &Lab, machine: MachineId) -> Vec<(&'static str, String)> {
    let t = lab.lang().texts();
    let world = lab.player().world();
    if let Some(worker) = workers(world).iter().find(|worker| worker.machine == machine) {
        return vec![
            (t.busy_servers, format!("{} / {}", worker.busy, worker.servers)),
            (t.waiting_requests, format!("{} / {}", worker.queued, worker.queue)),
            (t.as_balancer_sees_it, pool::standing(lab.lang(), worker.standing)),
        ];
    }
    let Some((_, balancer)) = balancers(world).find(|(id, _)| *id == machine) else { return Vec::new() };
    let p = lab.lang().pool_options();
    let mut facts = Vec::new();
    if let Some(options) = options(world) {
        facts.push((p.strategy.name, strategy_name(p, options.balancer.strategy).to_owned()));
    }
    if let Some(Load { permille, one_less_permille, .. }) = load(world) {
        let percent = |permille: u32| ha_lab_text::ppm(lab.lang(), permille.div_ceil(10) * 10_000);
        facts.push((t.utilisation, percent(permille)));
        facts.push((t.one_node_less, one_less_permille.map_or_else(|| t.none.to_owned(), percent)));
    }
    let per_second = balancer.sent_lately() / WINDOW as u32;
    facts.push((t.requests_a_second, per_second.to_string()));
    facts.push((t.retries_made, balancer.retries().to_string()));
    // A service lists the budget with the balancer's calls.
    if let Some(tokens) = balancer.tokens().filter(|_| !world.config().is_service()) {
        facts.push((t.retry_tokens, tokens.left().to_string()));
    }
    facts
}
