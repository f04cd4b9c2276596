//! The drawn system: clients, routers, nodes and the links between them, as HTML and SVG. Moving messages are on a canvas above.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::pool::inspect::Pressure;
use ha_lab_systems::ha::{NodeKind, Part};
use ha_lab_text::{Lang, cuts_power, holds, option_name, sentinel_believes, status, text, was_called};
use ha_lab_view as view;
use ha_lab_view::simple_card::name_width;
use ha_lab_view::{Health, Placement, tenths, whole};
use yew::{Callback, Html, html};

use super::alarms::{alarm, hint};
use super::card::{click, faults_button, name_button};
use super::node_card::card;
use super::{cluster, pool, service};
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Renders the system, and the canvas for its messages.
pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    // The minimum height makes a short window scroll, so that the picture doesn't overlap what is below it.
    let height = if lab.env().narrow { lab.plan().height } else { lab.plan().least_height };
    let size = if lab.is_stage_only() || lab.env().is_lesson || lab.is_half() && !lab.env().narrow {
        let [width, height] = [lab.plan().width, lab.plan().height].map(whole);
        let scale = view::fixed(lab.scale(), 3);
        format!("flex:none;width:{width}px;height:{height}px;--k:{scale};transform:scale({scale})")
    } else if lab.scale() < 0.99 {
        scaled_style(lab)
    } else {
        format!("{}height:{}px", if lab.env().narrow { "" } else { "min-" }, whole(height.ceil()))
    };
    if lab.plan().service.is_some() {
        return service::view(lab, size, effects, slots);
    }
    let routes = view::current_routes(lab.player().world());
    html! {
        <div class="picture" id={lab.id("picture")} style={size}>
            { slots.top(Slot::PictureGround).unwrap_or_default() }
            { wires(lab, &routes, effects) }
            <canvas id={lab.id("canvas")} aria-hidden="true"></canvas>
            { for lab.plan().places.iter().filter(|place| !matches!(place.part, Part::Data(_)))
                .map(|place| machine_box(lab, place, &routes, effects)) }
            { for lab.plan().hubs.iter().map(|at| hub(lab, at, &routes)) }
            { cards(lab, effects) }
            { slots.all(Slot::PictureMarks) }
            if !lab.env().narrow { { alarm(lab, effects) } }
            { hint(lab) }
        </div>
    }
}

/// Renders the cards of the data nodes.
fn cards(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let world = lab.player().world();
    if !world.config().shape().has_roles() {
        return pool::cards(lab, effects);
    }
    if lab.has_shards() {
        return cluster::cards(lab, effects);
    }
    let window =
        (lab.env().loaded && (lab.details() || lab.shows_logs())).then(|| view::window(view::leading_log(world)));
    let nodes = view::nodes(lab.player());
    html! { <>{ for nodes.iter().map(|node| card(lab, node, window.as_deref(), effects)) }</> }
}

/// Returns the style of a picture that is scaled down within a page. Its margins take back the space that it doesn't fill.
#[inline(never)]
fn scaled_style(lab: &Lab) -> String {
    let (height, unused) = (whole(lab.plan().height), whole((lab.plan().height * (1.0 - lab.scale())).ceil()));
    format!(
        "--k:{};flex:none;width:calc(100%/var(--k));height:{height}px;margin:0 calc(100% - 100%/var(--k)) -{unused}px 0;\
         transform:scale(var(--k));transform-origin:0 0",
        view::fixed(lab.scale(), 3)
    )
}

/// Returns a short name for how clients find the master.
pub fn router_name(lang: Lang, router: Router) -> &'static str {
    match router {
        Router::Proxy { .. } => option_name!(lang, proxy),
        Router::Vip => "VIP",
        Router::Dns { .. } => option_name!(lang, dns),
        Router::Discovery | Router::Balancer => option_name!(lang, discovery),
    }
}

/// Each client or router, and the machine to which it currently sends requests.
type Routes = [(MachineId, Option<MachineId>)];

/// Whether requests are currently routed over a link.
fn is_used(lab: &Lab, link: &view::Link, routes: &Routes) -> bool {
    match link.ends {
        (a, Some(b)) => {
            routes.contains(&(a, Some(b)))
                || matches!(
                    (lab.part(a), lab.part(b)),
                    (Part::Client(_), Part::Proxy(_) | Part::Balancer(_)) if is_next_hop(lab, a, b)
                )
        }
        _ if link.net => false,
        (a, None) => matches!(lab.part(a), Part::Client(_)) || routes.iter().any(|(_, to)| *to == Some(a)),
    }
}

fn is_next_hop(lab: &Lab, client: MachineId, to: MachineId) -> bool {
    let process = lab.player().world().machine(client).process();
    let next = process.and_then(|process| match &process.kind {
        NodeKind::Client(client) => client.next_hop(),
        _ => None,
    });
    next == Some(to)
}

fn wires(lab: &Lab, routes: &Routes, effects: &Callback<Effect>) -> Html {
    let world = lab.player().world();
    let is_dead = |id: MachineId| !world.machine(id).status().has_process();
    let (w, h) = (lab.plan().width, lab.plan().height);
    let lines = lab.plan().links.iter().enumerate().map(|(index, link)| {
        let (cut, impaired) = lab.link_state(link);
        let dead = is_dead(link.ends.0) || link.ends.1.is_some_and(is_dead);
        let used = is_used(lab, link, routes);
        let class =
            class_list(&[("wire", true), ("used", used && !cut), ("dead", dead), ("cut", cut), ("impaired", impaired)]);
        html! {
            <g key={link.name.clone()}>
                <path class={class} d={link.path.d.clone()} />
                if lab.env().loaded { <path class="hit" d={link.path.d.clone()} onclick={on(effects, Effect::ToggleLink(index))} /> }
            </g>
        }
    });
    html! {
        <>
            <svg viewBox={format!("0 0 {} {}", whole(w), whole(h))} aria-hidden="true">
                if lab.plan().network.is_some() { { cluster::network(lab) } }
                { for lines }
            </svg>
            if lab.env().loaded { { handles(lab, effects) } }
        </>
    }
}

/// Renders a button on each link that cuts or repairs it.
#[inline(never)]
fn handles(lab: &Lab, effects: &Callback<Effect>) -> Html {
    // The simple view has handles only on broken links.
    let links =
        lab.plan().links.iter().enumerate().filter(|(_, link)| lab.details() || lab.link_state(link) != (false, false));
    html! { <>{ for links.map(|(index, _)| handle(lab, index, effects)) }</> }
}

/// Renders the button of the link with this index in the plan.
pub fn handle(lab: &Lab, index: usize, effects: &Callback<Effect>) -> Html {
    let (t, link) = (lab.lang().texts(), &lab.plan().links[index]);
    let (cut, impaired) = lab.link_state(link);
    let name = |id| lab.names().name(lab.lang(), id);
    let other = if link.net { lab.lang().cluster_texts().net_label } else { t.clients };
    let other = link.ends.1.map_or_else(|| other.to_owned(), name);
    let verb = if cut || impaired { t.mend_link } else { t.cut_link };
    let state = if cut {
        t.link_cut
    } else if impaired {
        t.link_impaired
    } else {
        ""
    };
    let title = format!("{verb}: {} – {other} {state}", name(link.ends.0)).trim_end().to_owned();
    let style = format!("left:{}px;top:{}px", whole(link.handle.x), whole(link.handle.y));
    html! {
        <button type="button" key={link.name.clone()} id={lab.id(&format!("link-{index}"))}
            class={class_list(&[("handle", true), ("cut", cut), ("impaired", impaired)])} style={style}
            data-testid={format!("link-{}", link.name)} title={title.clone()} aria-label={title}
            data-state={if cut { "cut" } else if impaired { "impaired" } else { "up" }}
            onclick={on(effects, Effect::ToggleLink(index))}>
            { if cut || impaired { Icon::Chain } else { Icon::Scissors }.html() }
        </button>
    }
}

/// Renders a machine other than a data node: clients, an ensemble member or a [`device`].
fn machine_box(lab: &Lab, at: &Placement, routes: &Routes, effects: &Callback<Effect>) -> Html {
    let machine = at.machine;
    let world = lab.player().world();
    let health = Health::of(world.machine(machine).status());
    let name = lab.names().heading(lab.lang(), machine);
    let target = routes.iter().find(|(from, _)| *from == machine).and_then(|(_, to)| *to);
    if let Part::Client(_) = at.part {
        let content = html! { <>{ Icon::Screen.sized(24) }<span>{ name }</span></> };
        return html! {
            <div class={class_list(&[("box site", true), ("failing", health == Health::Down)])} style={position_style(at.rect)}
                key={format!("m{machine:?}")}
                data-testid={format!("node-{}", machine.number())} data-role="client" data-state={health.word()}>
                if lab.details() { { name_button(lab, machine, "", effects, content) } } else { { content } }
            </div>
        };
    }
    if let Part::Member(_) = at.part {
        return cluster::member(lab, at, effects);
    }
    device(lab, at, target, effects)
}

/// Renders a proxy, balancer, witness, Sentinel, DNS server, fencing device, storage or operator.
fn device(lab: &Lab, at: &Placement, target: Option<MachineId>, effects: &Callback<Effect>) -> Html {
    let machine = at.machine;
    let world = lab.player().world();
    let health = Health::of(world.machine(machine).status());
    let name = lab.names().heading(lab.lang(), machine);
    let state = status(lab.lang(), world.machine(machine).status());
    let selected = lab.details() && lab.selected() == machine;
    let (icon, kind, role) = match at.part {
        Part::Witness => (Icon::Eye, text!(lab.lang(), witness), "witness"),
        Part::Dns => (Icon::Book, text!(lab.lang(), dns), "dns"),
        Part::Fencer => (Icon::Bolt, text!(lab.lang(), fencer), "fencer"),
        Part::Operator => (Icon::Person, text!(lab.lang(), operator), "operator"),
        Part::Storage => (Icon::Disk, text!(lab.lang(), storage), "storage"),
        Part::Sentinel(_) => (Icon::Eye, "", "sentinel"),
        Part::Balancer(_) => (Icon::Router, text!(lab.lang(), balancer), "balancer"),
        _ => (Icon::Router, text!(lab.lang(), proxy), "proxy"),
    };
    let title = if matches!(at.part, Part::Witness | Part::Proxy(_) | Part::Balancer(_))
        && lab.names().own(machine).is_none()
    {
        format!("{kind} {name}")
    } else {
        name
    };
    let is_balancer = matches!(at.part, Part::Balancer(_));
    let (pool_line, pressure) = if !is_balancer {
        (String::new(), Pressure::Calm)
    } else if !world.config().shape().has_roles() {
        pool::balancer_line(lab)
    } else {
        (cluster::balancer_line(lab, machine), Pressure::Calm)
    };
    let line = if health != Health::Up {
        state.to_owned()
    } else if is_balancer {
        pool_line
    } else if let (Part::Proxy(_), Some(to)) = (at.part, target) {
        format!("→ {}", lab.names().name(lab.lang(), to))
    } else if let Part::Proxy(_) = at.part {
        text!(lab.lang(), no_target).to_owned()
    } else {
        activity(lab, machine).unwrap_or_else(|| state.to_owned())
    };
    let classes = class_list(&[
        ("box small node", true),
        ("selected", selected),
        ("down", health == Health::Down),
        ("frozen", health == Health::Frozen),
        ("warn", health == Health::Up && pressure > Pressure::Calm),
    ]);
    html! {
        <div class={classes}
            style={format!("{};--name:{}", position_style(at.rect), tenths(name_width(&title)))} key={format!("m{machine:?}")}
            data-testid={format!("node-{}", machine.number())} data-role={role} data-state={health.word()}
            onclick={on(effects, click(lab, machine))}>
            { icon.sized(18) }
            { name_button(lab, machine, "who", effects, html! { <><b>{ title }</b><span>{ line }</span></> }) }
            if lab.details() { { faults_button(lab, machine, "menu quiet", effects) } }
        </div>
    }
}

/// Says what a fencing device, operator, storage, Sentinel or DNS server is doing.
#[inline(never)]
fn activity(lab: &Lab, machine: MachineId) -> Option<String> {
    let world = lab.player().world();
    Some(match &world.machine(machine).process()?.kind {
        NodeKind::Fencer(fencer) => {
            let data = &world.config().layout.data;
            let fenced = data.iter().enumerate().filter(|(index, _)| fencer.is_at_work(*index)).map(|(_, id)| *id);
            cuts_power(lab.lang(), fenced, lab.names())
        }
        NodeKind::Operator(operator) => {
            was_called(lab.lang(), operator.calls().iter().map(|call| call.node), lab.names())
        }
        NodeKind::Storage(storage) => {
            let epochs = world.config().nodes.fencing.epochs;
            holds(lab.lang(), storage.log().last_index(), epochs.then_some(storage.reserved()))
        }
        NodeKind::Sentinel(sentinel) => sentinel_believes(lab.lang(), sentinel, lab.names()),
        NodeKind::Dns(dns) => format!("→ {}", lab.names().name(lab.lang(), dns.record().0)),
        _ => return None,
    })
}

/// Renders the point where the clients' routes meet, such as a virtual IP.
#[inline(never)]
fn hub(lab: &Lab, at: &view::Hub, routes: &Routes) -> Html {
    let name = match lab.player().world().config().router {
        Router::Vip => option_name!(lab.lang(), vip),
        other => router_name(lab.lang(), other),
    };
    let to = lab.names().list(lab.lang(), at.targets(routes).into_iter());
    let to = if to.is_empty() { "→ ?".to_owned() } else { format!("→ {to}") };
    html! {
        <div class="box small hub" style={position_style(at.rect)} key={format!("hub{:?}", at.clients[0])}>
            { Icon::Route.sized(16) }
            <div class="who"><b>{ name }</b><span>{ to }</span></div>
        </div>
    }
}
