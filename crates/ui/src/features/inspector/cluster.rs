//! The inspector's facts and tables for a cluster's workers, ensemble members and balancers.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::manager::Member;
use ha_lab_systems::ha::manager::registry::{Registry, Shard};
use ha_lab_systems::ha::shards::{Gateway, Worker};
use ha_lab_text::families::cluster::cards as i18n;
use ha_lab_text::node_name;
use ha_lab_view::families::cluster::cards as cluster;
use ha_lab_view::families::cluster::cards::{ShardView, lease_left, routes, session_time_left, workers};
use yew::{Callback, Html, html};

use crate::core::{Effect, Lab};
use crate::widgets::button::Button;
use crate::widgets::labels::shard_role;
use crate::widgets::terms::terms;

/// Returns the variables of a cluster's worker, member or balancer, as names and values.
pub fn facts(lab: &Lab, machine: MachineId) -> Vec<(&'static str, String)> {
    let t = lab.lang().texts();
    let w = lab.lang().cluster_texts();
    let world = lab.player().world();
    let Some(process) = world.machine(machine).process() else { return Vec::new() };
    let name = |machine| lab.names().name(lab.lang(), machine);
    let mut facts = Vec::new();
    if let Some(member) = process.member().filter(|_| lab.names().manager.is_some()) {
        facts.push((w.registry_revision, member.registry().revision().to_string()));
    }
    let registrar = process.holder().map(Worker::registrar).or(process.gateway().map(Gateway::registrar));
    let Some(registrar) = registrar else { return facts };
    facts.push((w.registry_revision, registrar.map().revision().to_string()));
    facts.push((w.talks_to, name(registrar.member())));
    if let Some(gateway) = process.gateway() {
        facts.push((w.open_requests, gateway.open_requests().to_string()));
    }
    if process.holder().is_some() {
        let lease = registrar.lease_and_expiry();
        facts.push((w.lease_number, lease.map_or_else(|| t.none.to_owned(), |(lease, _)| lease.to_string())));
        if let Some((left, _)) = lease_left(world, world.machine(machine)) {
            facts.push((w.claim_left, i18n::time_left(lab.lang(), left)));
        }
        let index = world.config().layout.data_index(machine).unwrap_or_default() as u8;
        if let Some(sequence) = registrar.map().worker(index).and_then(|entry| entry.sequence) {
            facts.push((w.sequence_node, node_name(sequence)));
        }
        if let Some(contender) = process.holder().and_then(Worker::contender) {
            let waits = contender.waits_for().map(|path| path.to_string());
            let leads = contender.leads().then(|| w.coordinates.to_owned());
            facts.push((w.coordinator, leads.or(waits).unwrap_or_else(|| t.none.to_owned())));
        }
        if let Some(left) = session_time_left(world, index) {
            facts.push((w.manager_waits, i18n::time_left(lab.lang(), left)));
        }
    }
    facts
}

/// Renders the tables of a cluster's worker, member or balancer.
pub fn tables(lab: &Lab, machine: MachineId, effects: &Callback<Effect>) -> Html {
    let Some(process) = lab.player().world().machine(machine).process() else { return html! {} };
    if let Some(worker) = process.holder() {
        return html! { <>if lab.has_shards() { { shard_table(lab, worker, machine) } } { ownerless(lab, effects) }</> };
    }
    if process.gateway().is_some() {
        return html! { <>{ route_table(lab, machine) } { ownerless(lab, effects) }</> };
    }
    match process.member() {
        Some(member) if lab.names().manager.is_some() => {
            html! { <>{ registry_tables(lab, member) } { ownerless(lab, effects) }</> }
        }
        _ => html! {},
    }
}

/// Renders each shard that has no owner, with the reason and a button to accept the data loss.
fn ownerless(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let Some(registry) = cluster::registry(lab.player().world()) else { return html! {} };
    let w = lab.lang().cluster_texts();
    let item = |(shard, entry): (u8, &Shard)| {
        let action = Action::AcceptLoss { shard };
        let title = format!("{}: {}", lab.lang().actions().accept_loss.explain, i18n::shard(lab.lang(), shard));
        let test_id = format!("accept-shard-{}", shard + 1);
        let button = Button { test_id, class: "kill", text: w.accept_loss, title: &title, ..Button::default() };
        html! {
            <div class="ownerless" key={shard}>
                <p class="fine">{ i18n::why_without_owner(lab.lang(), shard, entry.is_lost()) }</p>
                { button.html(effects, Effect::Act(action)) }
            </div>
        }
    };
    html! { <>{ for cluster::ownerless(&registry).map(item) }</> }
}

fn table(lab: &Lab, title: &'static str, headers: &[&'static str], rows: impl Iterator<Item = Vec<String>>) -> Html {
    let row = |cells: Vec<String>| html! { <tr>{ for cells.into_iter().map(|cell| html! { <td>{ cell }</td> }) }</tr> };
    html! {
        <>
            <h2 class="sub">{ terms(lab, title) }</h2>
            <table class="table">
                <thead><tr>{ for headers.iter().map(|header| html! { <th scope="col">{ terms(lab, header) }</th> }) }</tr></thead>
                <tbody>{ for rows.map(row) }</tbody>
            </table>
        </>
    }
}

/// Renders the state of a worker's copy of each shard.
fn shard_table(lab: &Lab, worker: &Worker, machine: MachineId) -> Html {
    let t = lab.lang().texts();
    let w = lab.lang().cluster_texts();
    let card = workers(lab.player().world()).into_iter().find(|worker| worker.machine == machine);
    let sync = lab.player().world().config().agrees_in_sync();
    let row = |shard: &ShardView| {
        let node = worker.node(shard.shard)?;
        let mut row = vec![
            (shard.shard + 1).to_string(),
            shard_role(w, shard.hold).1.to_owned(),
            node.as_master().map_or(node.voter().epoch, |master| master.epoch).to_string(),
            format!("{}/{}", node.committed(), node.log_end().index),
        ];
        if sync {
            row.push(lab.names().members(lab.lang(), node.voter().in_sync.members));
        }
        Some(row)
    };
    let shards = card.map_or_default(|card| card.shards);
    let headers = [w.shard, t.status, w.token, t.log_tail, t.in_sync];
    table(lab, w.shards, &headers[..if sync { 5 } else { 4 }], shards.iter().filter_map(row))
}

/// Renders a balancer's route for each shard.
fn route_table(lab: &Lab, machine: MachineId) -> Html {
    let w = lab.lang().cluster_texts();
    let name = |to: Option<MachineId>| to.map_or_else(|| w.no_route.to_owned(), |to| lab.names().name(lab.lang(), to));
    let routes = routes(lab.player().world(), machine);
    let rows = (1_u32..).zip(routes).map(|(shard, (_, to))| vec![shard.to_string(), name(to)]);
    table(lab, w.shards, &[w.shard, w.owner], rows)
}

/// Renders a member's registry: the shards, the workers and any znodes.
fn registry_tables(lab: &Lab, member: &Member) -> Html {
    let t = lab.lang().texts();
    let w = lab.lang().cluster_texts();
    let world = lab.player().world();
    let registry: &Registry = member.registry();
    let leads = member.serves_as_leader().is_some();
    let name = |worker: u8| lab.names().node(worker);
    let shards = (1_u32..).zip(registry.shards()).map(|(number, shard)| {
        let owner = shard.owner.map_or_else(|| t.none.to_owned(), name);
        let owner = shard.successor.map_or(owner.clone(), |to| format!("{owner} → {}", name(to)));
        let holders = lab.names().members(lab.lang(), shard.holders);
        let in_sync = lab.names().members(lab.lang(), shard.in_sync.members);
        vec![number.to_string(), owner, shard.token.to_string(), holders, in_sync]
    });
    let left = |worker: u8| session_time_left(world, worker).filter(|_| leads);
    let workers = registry.workers().flat_map(|(worker, entry)| {
        let left = left(worker).map_or_else(|| "–".to_owned(), |left| i18n::time_left(lab.lang(), left));
        let state = if entry.draining { w.draining_word } else { "" };
        let waits = ha_lab_text::families::cluster::manager::texts(lab.lang()).queued;
        let queued = registry.queued(worker).map(move |it| [it.lease.to_string(), "–".to_owned(), waits.to_owned()]);
        let rows = [[entry.lease.to_string(), left, state.to_owned()]].into_iter().chain(queued);
        rows.map(|cells| [name(worker)].into_iter().chain(cells).collect()).collect::<Vec<Vec<String>>>()
    });
    let nodes: Vec<Vec<String>> = member
        .applied()
        .tree
        .nodes()
        .map(|(path, node)| {
            let owner = node.owner.map_or_else(|| w.persistent.to_owned(), |(worker, _)| name(worker));
            vec![path.to_string(), node.version.to_string(), owner, member.watches_on(path).to_string()]
        })
        .collect();
    html! {
        <>
            { table(lab, w.shards, &[w.shard, w.owner, w.token, w.holders, t.in_sync], shards) }
            { table(lab, w.workers, &[w.worker, w.lease_number, w.lasts, ""], workers) }
            if !nodes.is_empty() {
                { table(lab, w.znodes, &[w.znode, w.znode_version, w.znode_owner, w.znode_watches], nodes.into_iter()) }
            }
        </>
    }
}
