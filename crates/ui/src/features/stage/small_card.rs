//! The small cards of clients, routers, a manager's members and other helpers.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_systems::ha::Part;
use ha_lab_view::database_stage::{Kind, Member, Picture, SmallCard};
use ha_lab_view::simple_card::name_width;
use ha_lab_view::{Health, Hub, Placement, SLIM, Tone, tenths};
use yew::{Callback, Html, html};

use super::card::{badge, click, faults_button, name_button};
use super::gauge::{ballots, ring};
use crate::core::{Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Below this width, a member's box shows a shorter role. Below [`SLIM`], it also has no ring and less text.
const TIGHT: f64 = 186.0;

pub fn view(lab: &Lab, card: SmallCard, effects: &Callback<Effect>) -> Html {
    match &card.kind {
        Kind::Clients => clients(lab, card, effects),
        Kind::Device => device(lab, card, effects),
        Kind::Member(more) => member(lab, &card, more, effects),
    }
}

fn clients(lab: &Lab, card: SmallCard, effects: &Callback<Effect>) -> Html {
    let SmallCard { place: Placement { machine, rect, .. }, name, health, tone, .. } = card;
    let content = html! { <>{ Icon::Screen.sized(24) }<span>{ name }</span></> };
    html! {
        <div class={class_list(&[("box site", true), ("failing", tone == Tone::Down)])} style={position_style(rect)}
            key={format!("m{machine:?}")}
            data-testid={format!("node-{}", machine.number())} data-role="client" data-state={health.word()}>
            if lab.details() { { name_button(lab, machine, "", effects, content) } } else { { content } }
        </div>
    }
}

fn device(lab: &Lab, card: SmallCard, effects: &Callback<Effect>) -> Html {
    let SmallCard { place: Placement { machine, part, rect }, name, health, tone, line, .. } = card;
    let (icon, role) = match part {
        Part::Witness => (Icon::Eye, "witness"),
        Part::Dns => (Icon::Book, "dns"),
        Part::Fencer => (Icon::Bolt, "fencer"),
        Part::Operator => (Icon::Person, "operator"),
        Part::Storage => (Icon::Disk, "storage"),
        Part::Sentinel(_) => (Icon::Eye, "sentinel"),
        Part::Balancer(_) => (Icon::Router, "balancer"),
        _ => (Icon::Router, "proxy"),
    };
    let selected = lab.details() && lab.selected() == machine;
    html! {
        <div class={class_list(&[("box small node", true), ("selected", selected), (tone.word(), tone != Tone::Standby)])}
            style={format!("{};--name:{}", position_style(rect), tenths(name_width(&name)))} key={format!("m{machine:?}")}
            data-testid={format!("node-{}", machine.number())} data-role={role} data-state={health.word()}
            onclick={on(effects, click(lab, machine))}>
            { icon.sized(18) }
            { name_button(lab, machine, "who", effects, html! { <><b>{ name }</b><span>{ line }</span></> }) }
            if lab.details() { { faults_button(lab, machine, "menu quiet", effects) } }
        </div>
    }
}

fn member(lab: &Lab, card: &SmallCard, member: &Member, effects: &Callback<Effect>) -> Html {
    let (Placement { machine, rect, .. }, name) = (card.place, &card.name);
    let (t, number) = (lab.lang().texts(), machine.number());
    let classes = class_list(&[
        ("box small node member", true),
        (card.tone.word(), true),
        ("selected", lab.details() && lab.selected() == machine),
        ("long", name_width(name) > 3.0),
        ("tight", rect.w < TIGHT),
        ("slim", rect.w < SLIM),
    ]);
    let target = Target::of(&lab.player().world().config().layout, machine);
    let (id, class, icon, verb, action) = match card.health {
        Health::Down => ("restart", "go", Icon::Refresh, t.restart_node, Action::Restart { on: target }),
        _ => ("kill", "kill", Icon::Power, t.kill, Action::MachineCrash { on: target }),
    };
    let (test_id, title) = (format!("{id}-{number}"), format!("{verb}: {name}"));
    let kill = Button { test_id, class, icon: Some(icon), title: &title, ..Button::default() };
    html! {
        <article class={classes} style={format!("{};--name:{}", position_style(rect), tenths(name_width(name)))}
            key={format!("m{machine:?}")} data-testid={format!("node-{number}")} data-role={member.role} data-state={card.health.word()}
            aria-label={format!("{} {name}: {}", lab.lang().cluster_texts().member, member.badge.word)} title={member.detail.clone()}
            onclick={on(effects, click(lab, machine))}>
            { ring(lab, machine) }
            { name_button(lab, machine, "who", effects, html! { <>
                <b>{ name.clone() }{ badge(member.badge, 11) }</b>
                if let Some(votes) = member.ballots { { ballots(votes) } } else { <span>{ card.line.clone() }</span> }
            </> }) }
            { kill.html(effects, Effect::Act(action)) }
        </article>
    }
}

/// Renders the point where the clients' routes meet, such as a virtual IP.
pub fn hub(picture: &Picture, hub: &Hub) -> Html {
    if hub.is_junction() {
        let style =
            format!("{};position:absolute;border-radius:50%;background:var(--accent-line)", position_style(hub.rect));
        return html! { <div {style} key={format!("hub{:?}", hub.clients[0])}></div> };
    }
    let (name, targets) = picture.hub(hub);
    html! {
        <div class="box small hub" style={position_style(hub.rect)} key={format!("hub{:?}", hub.clients[0])}>
            { Icon::Route.sized(16) }
            <div class="who"><b>{ name }</b><span>{ targets }</span></div>
        </div>
    }
}
