//! The chips above the stage, which show the main settings and open them.

use ha_lab_engine::explain::Quorum;
use ha_lab_systems::ha::config::{Decision, ReplicationMode};
use ha_lab_systems::ha::manager::{EnsembleConfig, Protocol, Reads};
use ha_lab_systems::ha::pool::inspect::options;
use ha_lab_systems::ha::shape::Masters;
use ha_lab_text::option_name;
use ha_lab_text::stage::cluster as i18n;
use ha_lab_view::forms::settings;
use ha_lab_view::stage::card::cluster::survives;
use ha_lab_view::stage::router_name;
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::labels::strategy_name;

/// Renders the main settings as chips. A click on one opens its settings page.
pub fn chips(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let (t, lang) = (lab.lang().texts(), lab.lang());
    let config = lab.player().world().config();
    let shape = config.shape();
    match (shape.masters, config.ensemble()) {
        (Masters::Nobody, _) => return pool_chips(lab, effects),
        (Masters::EachShard, _) => return cluster_chips(lab, effects),
        (Masters::One, Some(ensemble)) if !shape.is_managed() => return ensemble_chips(lab, ensemble, effects),
        (Masters::One, _) => {}
    }
    let nodes = &config.nodes;
    let replication = match nodes.replication.mode {
        _ if config.layout.storage.is_some() => option_name!(lang, shared_storage),
        ReplicationMode::Async | ReplicationMode::SharedStorage => option_name!(lang, asynchronous),
        ReplicationMode::SemiSync { .. } => option_name!(lang, semi_sync),
        ReplicationMode::Sync => option_name!(lang, sync),
    };
    let decision = match nodes.decision {
        Decision::Alone { .. } => option_name!(lang, alone),
        Decision::Script(_) => {
            return chip(
                effects,
                option_name!(lang, decision),
                ha_lab_text::stage::script::name(lang),
                settings::Page::System,
            );
        }
        Decision::Majority => option_name!(lang, majority),
        Decision::Operator { .. } => option_name!(lang, by_operator),
        Decision::Manager(_) => option_name!(lang, by_manager),
        Decision::Sentinels(_) => option_name!(lang, by_sentinels),
    };
    let fencing = [
        (nodes.fencing.stonith.is_some(), "STONITH"),
        (nodes.fencing.lease.is_some() || matches!(nodes.decision, Decision::Manager(_)), option_name!(lang, lease)),
        (nodes.fencing.epochs, option_name!(lang, epochs)),
    ];
    let fencing: Vec<_> = fencing.iter().filter(|(is_on, _)| *is_on).map(|(_, name)| *name).collect();
    let fencing = if fencing.is_empty() { option_name!(lang, no_fencing).to_owned() } else { fencing.join(" + ") };
    let router = router_name(lang, config.router);
    let single = config.layout.data.len() == 1;
    html! {
        <>
            if single {
                { chip(effects, option_name!(lang, system), option_name!(lang, single), settings::Page::System) }
            } else {
                { chip(effects, option_name!(lang, replication), replication, settings::Page::Replication) }
                { chip(effects, option_name!(lang, decision), decision, settings::Page::Failover) }
                { chip(effects, t.chip_fencing, &fencing, settings::Page::Failover) }
                if shape.is_managed() { { members_chip(lab, effects) } }
            }
            // A row of deciders leaves no room for a second row of chips, and the stage shows the router anyway.
            if config.layout.deciders().is_empty() {
                { chip(effects, option_name!(lang, router), router, settings::Page::Router) }
            }
        </>
    }
}

/// Renders an ensemble's protocol, size and read level. The router would need a second row, and the stage shows it anyway.
fn ensemble_chips(lab: &Lab, ensemble: &EnsembleConfig, effects: &Callback<Effect>) -> Html {
    let o = lab.lang().options();
    let protocol = match ensemble.protocol {
        Protocol::Raft(_) => o.etcd.name,
        Protocol::Zab(_) => o.zookeeper.name,
    };
    let reads = match ensemble.reads {
        Reads::Majority => o.majority_reads.name,
        Reads::Local => o.local_reads.name,
        Reads::Linearizable => o.linearizable.name,
    };
    html! {
        <>
            { chip(effects, "", protocol, settings::Page::System) }
            { members_chip(lab, effects) }
            { chip(effects, o.read_level.name, reads, settings::Page::System) }
        </>
    }
}

/// Renders one chip. The protocol's chip has an empty `name`, because the row would otherwise be too long.
fn chip(effects: &Callback<Effect>, name: &'static str, value: &str, page: settings::Page) -> Html {
    html! {
        <button type="button" class="chip" onclick={on(effects, Effect::Open(Dialog::Settings(page)))}>
            { name }<b>{ value.to_owned() }</b>
        </button>
    }
}

fn pool_chips(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let Some(options) = options(lab.player().world()) else { return html! {} };
    let p = lab.lang().pool_options();
    let t = lab.lang().texts();
    let balancer = &options.balancer;
    let checks = match balancer.check {
        None => t.none,
        Some(check) if check.deep => p.deep.name,
        Some(_) => t.yes,
    };
    let yes_or_none = |is_on: bool| if is_on { t.yes } else { t.none };
    let client_budget = lab.player().world().config().clients.retry_budget;
    let budget = client_budget.or(balancer.retries.and_then(|retries| retries.budget));
    let page = settings::Page::Balancer;
    html! {
        <>
            { chip(effects, p.strategy.name, strategy_name(p, balancer.strategy), page) }
            { chip(effects, p.check.name, checks, page) }
            { chip(effects, p.ejection.name, yes_or_none(balancer.ejection.is_some()), page) }
            { chip(effects, p.budget.name, yes_or_none(budget.is_some()), page) }
        </>
    }
}

fn cluster_chips(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let config = lab.player().world().config();
    let (o, c) = (lab.lang().options(), lab.lang().cluster_options());
    let Some(cluster) = config.cluster() else { return html! {} };
    let protocol = match cluster.manager.protocol {
        Protocol::Raft(_) => o.etcd.name,
        Protocol::Zab(_) => o.zookeeper.name,
    };
    let replication = match config.nodes.replication.mode {
        ReplicationMode::Async | ReplicationMode::SharedStorage => o.asynchronous.name,
        ReplicationMode::SemiSync { .. } => o.semi_sync.name,
        ReplicationMode::Sync => o.sync.name,
    };
    html! {
        <>
            { chip(effects, "", protocol, settings::Page::System) }
            { members_chip(lab, effects) }
            { chip(effects, c.shards.name, &i18n::cut(lab.lang(), cluster.workers.shards, cluster.workers.copies), settings::Page::System) }
            { chip(effects, o.replication.name, replication, settings::Page::Replication) }
        </>
    }
}

/// Renders the size of the ensemble, and how many failures it tolerates.
fn members_chip(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let members = Quorum::of(lab.player().world()).map_or(0, |quorum| quorum.voters);
    let (losses, even) = survives(members);
    let class = if even { "chip even" } else { "chip" };
    let page = if has_lease(lab) { settings::Page::Failover } else { settings::Page::System };
    html! {
        <button type="button" {class} title={i18n::survives(lab.lang(), members, losses, even)}
            onclick={on(effects, Effect::Open(Dialog::Settings(page)))}>
            { lab.lang().options().members.name }
            <b>{ i18n::survives_briefly(lab.lang(), members, losses) }</b>
            if even { { Icon::Alert.sized(12) } }
        </button>
    }
}

/// Whether the system has one master, which holds a lease from the manager.
fn has_lease(lab: &Lab) -> bool {
    let shape = lab.player().world().config().shape();
    shape.is_managed() && shape.masters == Masters::One
}
