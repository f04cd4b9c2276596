//! The stage: clients, router, nodes and the wires between them. Still parts are HTML and SVG; what moves is
//! painted on the canvas.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::cluster::{EnsembleConfig, Protocol, Reads};
use ha_lab_systems::ha::config::{Decision, ReplicationMode, Router};
use ha_lab_systems::ha::pool::inspect::Pressure;
use ha_lab_systems::ha::shape::Masters;
use ha_lab_systems::ha::{NodeKind, Part};
use ha_lab_systems::sort;
use ha_lab_text::{Lang, cuts_power, holds, option_name, sentinel_believes, status, text, was_called};
use ha_lab_view::{self as view, Badge, Flag, Health, Place, Rect, form, whole};
use yew::{Html, html};

use super::app::{Ask, Msg, on};
use super::icons::Icon;
use super::lab::{Dialog, Lab};
use super::node_card::card;
use super::parts::{Button, class_list};
use super::said::{alarm, hint, notice, story};

/// The stage with its controls.
pub fn view(lab: &Lab, ask: &Ask) -> Html {
    if lab.beside.is_some() {
        return super::compare::view(lab, ask);
    }
    html! {
        <main class="stage" id="stage" tabindex="-1" data-testid="stage" aria-label={text!(lab.lang, stage)}>
            <div class="above">
                <div class="chips">if lab.whole { { chips(lab, ask) } }</div>
                if lab.whole && !lab.is_small() { { super::spacetime::switch(lab, ask) } }
            </div>
            if lab.narrow { <div class="foreword">if lab.whole { { story(lab, ask) } } { alarm(lab, ask) }</div> }
            { picture(lab, ask) }
            if lab.whole && lab.narrow { { super::explain::card(lab, ask) } }
            if lab.whole && lab.narrow { { super::guide::way_on(lab, ask) } }
            { notice(lab, ask) }
            <ul class="legend" aria-label={text!(lab.lang, legend)}>if lab.whole { { super::legend::view(lab) } }</ul>
        </main>
    }
}

/// The system with all that moves in it.
pub fn picture(lab: &Lab, ask: &Ask) -> Html {
    // A window that is too low is scrolled; what stands below the picture stays below it.
    let height = if lab.narrow { lab.plan.height } else { lab.plan.least_height };
    let size = if lab.is_small() || lab.is_half() && !lab.narrow {
        let [width, height] = [lab.plan.width, lab.plan.height].map(whole);
        let scale = view::fixed(lab.scale, 3);
        format!("flex:none;width:{width}px;height:{height}px;--k:{scale};transform:scale({scale})")
    } else {
        format!("{}height:{}px", if lab.narrow { "" } else { "min-" }, whole(height.ceil()))
    };
    let ways = view::way_leads_to(lab.player.world());
    html! {
        <div class="picture" id={lab.id("picture")} style={size}>
            { wires(lab, &ways, ask) }
            <canvas id={lab.id("canvas")} aria-hidden="true"></canvas>
            { for lab.plan.places.iter().filter(|place| !matches!(place.part, Part::Data(_)))
                .map(|place| helper(lab, place, &ways, ask)) }
            { hub(lab, &ways) }
            { cards(lab, ask) }
            if lab.class.is_some() && !lab.is_half() { { super::lesson::on_stage(lab, ask) } }
            if lab.chosen.is_some() { { super::chosen::on_stage(lab) } }
            if lab.whole && !lab.narrow && !lab.is_small() && !lab.is_half() {
                { super::explain::in_corners(lab, told(lab, ask), ask) }
            } else if !lab.narrow {
                if lab.whole && !lab.is_half() { { story(lab, ask) } }
                { alarm(lab, ask) }
            }
            { hint(lab) }
        </div>
    }
}

/// The tale is short, so an alarm and the way on stand below it, and the other corner belongs to the explanation.
fn told(lab: &Lab, ask: &Ask) -> Html {
    html! { <>{ story(lab, ask) }{ alarm(lab, ask) }{ super::guide::way_on(lab, ask) }</> }
}

/// The nodes that clients are led to.
fn cards(lab: &Lab, ask: &Ask) -> Html {
    let world = lab.player.world();
    if !world.config().shape().has_roles() {
        return super::pool::cards(lab, ask);
    }
    if super::cluster::has_shards(lab) {
        return super::cluster::cards(lab, ask);
    }
    let window = if lab.whole { view::window(view::leading_log(world)) } else { Vec::new() };
    let nodes = view::nodes(&lab.player);
    html! { <>{ for nodes.iter().map(|node| card(lab, node, &window, ask)) }</> }
}

pub(super) fn place(rect: Rect) -> String {
    let [x, y, w, h] = [rect.x, rect.y, rect.w, rect.h].map(whole);
    format!("left:{x}px;top:{y}px;width:{w}px;height:{h}px")
}

/// What is configured, in a word each; a click leads to the options.
#[inline(never)]
fn chips(lab: &Lab, ask: &Ask) -> Html {
    let (t, lang) = (lab.lang.texts(), lab.lang);
    let config = lab.player.world().config();
    let shape = config.shape();
    match (shape.masters, config.ensemble()) {
        (Masters::Nobody, _) => return super::pool::chips(lab, ask),
        (Masters::EachShard, _) => return super::cluster::chips(lab, ask),
        (Masters::One, Some(ensemble)) if !shape.is_managed() => return ensemble_chips(lab, ensemble, ask),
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
                { chip(ask, option_name!(lang, system), option_name!(lang, single), form::Page::System) }
            } else {
                { chip(ask, option_name!(lang, replication), replication, form::Page::Replication) }
                { chip(ask, option_name!(lang, decision), decision, form::Page::Failover) }
                { chip(ask, t.chip_fencing, &fencing, form::Page::Failover) }
                if shape.is_managed() { { super::cluster::members_chip(lab, ask) } }
            }
            // A tier of deciders leaves no room for two rows; the stage shows the router anyway.
            if config.layout.deciders().is_empty() {
                { chip(ask, option_name!(lang, router), router, form::Page::Router) }
            }
        </>
    }
}

/// How the members of an ensemble agree, and what their clients may read. The router would take a second row; the stage shows it.
#[inline(never)]
fn ensemble_chips(lab: &Lab, ensemble: &EnsembleConfig, ask: &Ask) -> Html {
    let o = lab.lang.options();
    let protocol = match ensemble.protocol {
        Protocol::Raft(_) => o.etcd.name,
        Protocol::Zab(_) => o.zookeeper.name,
    };
    let reads = match ensemble.reads {
        Reads::Local => o.local_reads.name,
        Reads::Linearizable => o.linearizable.name,
    };
    html! {
        <>
            { chip(ask, "", protocol, form::Page::System) }
            { super::cluster::members_chip(lab, ask) }
            { chip(ask, o.read_level.name, reads, form::Page::System) }
        </>
    }
}

/// How clients find the master, in a word.
fn router_name(lang: Lang, router: Router) -> &'static str {
    match router {
        Router::Proxy { .. } => option_name!(lang, proxy),
        Router::Vip => "VIP",
        Router::Dns { .. } => option_name!(lang, dns),
        Router::Discovery | Router::Balancer => option_name!(lang, discovery),
    }
}

/// One of them. The protocol goes without a name: with it, the row would be too long.
pub(super) fn chip(ask: &Ask, name: &'static str, value: &str, page: form::Page) -> Html {
    html! {
        <button type="button" class="chip" onclick={on(ask, Msg::Open(Dialog::Settings(page)))}>
            { name }<b>{ value.to_owned() }</b>
        </button>
    }
}

type Ways = [(MachineId, Option<MachineId>)];

/// Whether a link is part of the way that requests take now.
fn is_used(lab: &Lab, link: &view::Link, ways: &Ways) -> bool {
    match link.ends {
        (a, Some(b)) => {
            ways.contains(&(a, Some(b)))
                || matches!(
                    (lab.part(a), lab.part(b)),
                    (Part::Client(_), Part::Proxy(_) | Part::Balancer(_)) if is_next_hop(lab, a, b)
                )
        }
        _ if link.net => false,
        (a, None) => matches!(lab.part(a), Part::Client(_)) || ways.iter().any(|(_, to)| *to == Some(a)),
    }
}

fn is_next_hop(lab: &Lab, site: MachineId, to: MachineId) -> bool {
    let process = lab.player.world().machine(site).process();
    let next = process.and_then(|process| match &process.kind {
        NodeKind::Client(client) => client.next_hop(),
        _ => None,
    });
    next == Some(to)
}

fn wires(lab: &Lab, ways: &Ways, ask: &Ask) -> Html {
    let world = lab.player.world();
    let is_dead = |id: MachineId| !world.machine(id).status().has_process();
    let (w, h) = (lab.plan.width, lab.plan.height);
    let lines = lab.plan.links.iter().enumerate().map(|(index, link)| {
        let (cut, impaired) = lab.link_state(link);
        let dead = is_dead(link.ends.0) || link.ends.1.is_some_and(is_dead);
        let used = is_used(lab, link, ways);
        let class =
            class_list(&[("wire", true), ("used", used && !cut), ("dead", dead), ("cut", cut), ("impaired", impaired)]);
        html! {
            <g key={link.name.clone()}>
                <path class={class} d={link.path.d.clone()} />
                if lab.whole { <path class="hit" d={link.path.d.clone()} onclick={on(ask, Msg::Link(index))} /> }
            </g>
        }
    });
    html! {
        <>
            <svg viewBox={format!("0 0 {} {}", whole(w), whole(h))} aria-hidden="true">
                if lab.plan.network.is_some() { { super::cluster::network(lab) } }
                { for lines }
            </svg>
            if lab.whole { { handles(lab, ask) } }
        </>
    }
}

/// A button on each link.
#[inline(never)]
fn handles(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let handles = lab.plan.links.iter().enumerate().map(|(index, link)| {
        let (cut, impaired) = lab.link_state(link);
        let name = |id| lab.names.name(lab.lang, id);
        let other = if link.net { lab.lang.cluster_texts().net_label } else { t.clients };
        let other = link.ends.1.map_or_else(|| other.to_owned(), name);
        let what = if cut || impaired { t.mend_link } else { t.cut_link };
        let state = if cut {
            t.link_cut
        } else if impaired {
            t.link_impaired
        } else {
            ""
        };
        let title = format!("{what}: {} – {other} {state}", name(link.ends.0)).trim_end().to_owned();
        let style = format!("left:{}px;top:{}px", whole(link.handle.x), whole(link.handle.y));
        html! {
            <button type="button" key={link.name.clone()} id={lab.id(&format!("link-{index}"))}
                class={class_list(&[("handle", true), ("cut", cut), ("impaired", impaired)])} style={style}
                data-testid={format!("link-{}", link.name)} title={title.clone()} aria-label={title}
                data-state={if cut { "cut" } else if impaired { "impaired" } else { "up" }}
                onclick={on(ask, Msg::Link(index))}>
                { if cut || impaired { Icon::Chain } else { Icon::Scissors }.html() }
            </button>
        }
    });
    html! { <>{ for handles }</> }
}

pub(super) fn is_selected(lab: &Lab, machine: MachineId) -> bool {
    lab.selected == machine
}

/// A machine without data: client site, proxy, witness, name server, fencing device, operator.
fn helper(lab: &Lab, at: &Place, ways: &Ways, ask: &Ask) -> Html {
    let machine = at.machine;
    let world = lab.player.world();
    let health = Health::of(world.machine(machine).status());
    let name = lab.names.heading(lab.lang, machine);
    let leads_to = ways.iter().find(|(who, _)| *who == machine).and_then(|(_, to)| *to);
    let selected = is_selected(lab, machine);
    if let Part::Client(_) = at.part {
        return html! {
            <div class={class_list(&[("box site", true), ("failing", health == Health::Down)])} style={place(at.rect)}
                key={format!("m{machine:?}")}
                data-testid={format!("node-{}", machine.number())} data-role="client" data-state={health.word()}>
                <button type="button" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                    onclick={on(ask, Msg::Select(machine))}>
                    { Icon::Screen.sized(24) }
                    <span>{ name }</span>
                </button>
            </div>
        };
    }
    if let Part::Member(_) = at.part {
        return super::cluster::member(lab, at, ask);
    }
    device(lab, at, leads_to, ask)
}

/// What is neither client nor data node.
#[inline(never)]
fn device(lab: &Lab, at: &Place, leads_to: Option<MachineId>, ask: &Ask) -> Html {
    let machine = at.machine;
    let world = lab.player.world();
    let health = Health::of(world.machine(machine).status());
    let name = lab.names.heading(lab.lang, machine);
    let state = status(lab.lang, world.machine(machine).status());
    let process = world.machine(machine).process();
    let selected = is_selected(lab, machine);
    let (icon, kind, role) = match at.part {
        Part::Witness => (Icon::Eye, text!(lab.lang, witness), "witness"),
        Part::Dns => (Icon::Book, text!(lab.lang, dns), "dns"),
        Part::Fencer => (Icon::Bolt, text!(lab.lang, fencer), "fencer"),
        Part::Operator => (Icon::Person, text!(lab.lang, operator), "operator"),
        Part::Storage => (Icon::Disk, text!(lab.lang, storage), "storage"),
        Part::Sentinel(_) => (Icon::Eye, "", "sentinel"),
        Part::Balancer(_) => (Icon::Router, text!(lab.lang, balancer), "balancer"),
        _ => (Icon::Router, text!(lab.lang, proxy), "proxy"),
    };
    let title = if matches!(at.part, Part::Witness | Part::Proxy(_) | Part::Balancer(_)) {
        format!("{kind} {name}")
    } else {
        name
    };
    let is_balancer = matches!(at.part, Part::Balancer(_));
    let (pool_line, pressure) = if !is_balancer {
        (String::new(), Pressure::Calm)
    } else if !world.config().shape().has_roles() {
        super::pool::balancer_line(lab)
    } else {
        (super::cluster::balancer_line(lab, machine), Pressure::Calm)
    };
    let line = if health != Health::Up {
        state.to_owned()
    } else if is_balancer {
        pool_line
    } else if let (Part::Proxy(_), Some(to)) = (at.part, leads_to) {
        format!("→ {}", lab.names.name(lab.lang, to))
    } else if let Part::Proxy(_) = at.part {
        text!(lab.lang, no_target).to_owned()
    } else {
        match process.map(|process| &process.kind) {
            Some(NodeKind::Fencer(fencer)) => {
                let data = &world.config().layout.data;
                let at_work = data.iter().enumerate().filter(|(index, _)| fencer.is_at_work(*index)).map(|(_, id)| *id);
                cuts_power(lab.lang, at_work, &lab.names)
            }
            Some(NodeKind::Operator(operator)) => {
                was_called(lab.lang, operator.calls().iter().map(|call| call.node), &lab.names)
            }
            Some(NodeKind::Storage(storage)) => {
                let epochs = world.config().nodes.fencing.epochs;
                holds(lab.lang, storage.log().last_index(), epochs.then_some(storage.reserved()))
            }
            Some(NodeKind::Sentinel(sentinel)) => sentinel_believes(lab.lang, sentinel, &lab.names),
            Some(NodeKind::Dns(dns)) => format!("→ {}", lab.names.name(lab.lang, dns.record().0)),
            _ => state.to_owned(),
        }
    };
    let more = format!("{}: {title}", text!(lab.lang, more_about));
    let classes = class_list(&[
        ("box small node", true),
        ("selected", selected),
        ("down", health == Health::Down),
        ("frozen", health == Health::Frozen),
        ("warn", health == Health::Up && pressure > Pressure::Calm),
    ]);
    html! {
        <div class={classes}
            style={place(at.rect)} key={format!("m{machine:?}")} data-testid={format!("node-{}", machine.number())}
            data-role={role} data-state={health.word()} onclick={on(ask, Msg::Select(machine))}>
            { icon.sized(18) }
            <button type="button" class="who" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                onclick={on(ask, Msg::Select(machine))}>
                <b>{ title.clone() }</b><span>{ line }</span>
            </button>
            { Button { class: "menu quiet", icon: Some(Icon::Dots), title: &more, ..Button::default() }
                .html(ask, Msg::Open(Dialog::Faults(machine))) }
        </div>
    }
}

/// Where the clients' ways meet.
fn hub(lab: &Lab, ways: &Ways) -> Html {
    let Some(rect) = lab.plan.hub else { return html! {} };
    let name = match lab.player.world().config().router {
        Router::Vip => option_name!(lab.lang, vip),
        other => router_name(lab.lang, other),
    };
    let targets = sort::distinct(ways.iter().filter_map(|(_, to)| *to));
    let to = lab.names.list(lab.lang, targets.into_iter());
    let to = if to.is_empty() { "→ ?".to_owned() } else { format!("→ {to}") };
    html! {
        <div class="box small hub" style={place(rect)} key="hub">
            { Icon::Route.sized(16) }
            <div class="who"><b>{ name }</b><span>{ to }</span></div>
        </div>
    }
}

/// Its badge: a sign and a word.
pub(super) fn badge(badge: Badge, size: u32) -> Html {
    html! { <span class="badge">{ Icon::from(badge.sign).sized(size) }<span>{ badge.word }</span></span> }
}

/// What is special about it, or odd.
pub(super) fn flags(flags: [Option<Flag>; 2]) -> Html {
    let flag = |Flag { word, is_bad }: Flag| {
        if is_bad {
            html! { <span class="flag bad">{ Icon::Alert.sized(11) }{ word }</span> }
        } else {
            html! { <span class="flag">{ word }</span> }
        }
    };
    html! { <>{ for flags.into_iter().flatten().map(flag) }</> }
}
