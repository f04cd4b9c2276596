//! The cards of a cluster's workers and ensemble members.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_text::{ClusterTexts, cluster as i18n, doing, gist, node_name};
use ha_lab_view::cluster::{ShardView, WorkerStatus, WorkerView, member_view, routes, workers};
use ha_lab_view::simple_card::{self, name_width};
use ha_lab_view::{CardText, Density, Health, Placement, SLIM, tenths};
use yew::{Callback, Html, html};

use super::card::{Card, action_button, badge, ballots, click, name_button, ring};
use crate::core::{Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::labels::shard_role;
use crate::widgets::styles::{Styles, class_list, position_style};

const STYLES: &str = include_str!("../../../../../assets/styles/cluster.css");

/// Renders the cards of all workers.
#[inline(never)]
pub fn cards(lab: &Lab, effects: &Callback<Effect>) -> Html {
    html! { <>{ for workers(lab.player().world()).iter().map(|worker| card(lab, worker, effects)) }</> }
}

/// Returns the value of `data-standing`, which the browser tests read.
fn status_id(status: WorkerStatus) -> &'static str {
    match status {
        WorkerStatus::Owner => "owner",
        WorkerStatus::Holder => "holder",
        WorkerStatus::Idle => "idle",
        WorkerStatus::Claiming => "claiming",
        WorkerStatus::Failsafe => "failsafe",
        WorkerStatus::Spare => "spare",
        WorkerStatus::Gone => "gone",
    }
}

fn shard_list(lab: &Lab, shards: &[ShardView]) -> Html {
    let w = lab.lang().cluster_texts();
    html! {
        <ul class="shards">
            { for shards.iter().map(|shard| {
                let (class, wording) = shard_role(w, shard.hold);
                let title = format!("{}: {wording}", i18n::shard(lab.lang(), shard.shard));
                html! {
                    <li key={shard.shard} class={class} title={title.clone()} data-shard={(shard.shard + 1).to_string()}>
                        <span aria-hidden="true">{ shard.shard + 1 }</span><span class="sr">{ title }</span>
                    </li>
                }
            }) }
        </ul>
    }
}

fn card(lab: &Lab, worker: &WorkerView, effects: &Callback<Effect>) -> Html {
    let (t, w, machine) = (lab.lang().texts(), lab.lang().cluster_texts(), worker.machine);
    let is_small = lab.plan().density == Density::Chip;
    let button = if worker.standing == WorkerStatus::Spare {
        action_button(lab, machine, ("join", "go", w.join), |on| Action::Join { on }, effects)
    } else if is_small {
        html! {}
    } else if let Some(&shard) = worker.ownerless.first().filter(|_| worker.health != Health::Down) {
        action_button(lab, machine, ("accept", "kill", w.accept_loss), |_| Action::AcceptLoss { shard }, effects)
    } else if worker.leaving {
        action_button(lab, machine, ("ready", "go", t.undrain), |on| Action::Ready { on }, effects)
    } else if lab.details() && worker.health == Health::Up {
        action_button(lab, machine, ("drain", "", t.drain), |on| Action::Drain { on }, effects)
    } else {
        html! {}
    };
    let card = Card {
        machine,
        health: worker.health,
        class: "worker",
        density: if is_small { Density::Chip } else { Density::Compact },
        role: "holder",
        standing: Some(status_id(worker.standing)),
        text: lab.card_formatter().holder(worker),
        has_ring: true,
        tags: sequence(w, worker),
        bar: shard_list(lab, &worker.shards),
        button,
        // It doesn't fit beside "Restart" on a small card, or beside "Accept loss" on a large one. The toolbar opens the same dialog.
        has_faults_button: if is_small { worker.health != Health::Down } else { worker.ownerless.is_empty() },
    };
    card.html(lab, effects)
}

/// Renders the sequence number of a worker's ephemeral node, and a mark if the worker is the coordinator.
fn sequence(w: &'static ClusterTexts, worker: &WorkerView) -> Html {
    let Some(number) = worker.sequence else { return html! {} };
    let title = format!("{}: {}", w.sequence_node, node_name(number));
    html! {
        <>
            <span class="seq" {title} data-testid={format!("sequence-{}", worker.machine.number())}>{ format!("#{number}") }</span>
            if worker.coordinates {
                <span class="seq lead" title={w.coordinates}>
                    { Icon::ArrowUp.sized(11) }<span class="sr">{ w.coordinates }</span>
                </span>
            }
        </>
    }
}

/// Below this width, a member's box shows a shorter role. Below [`SLIM`], it also has no ring and less text.
const TIGHT: f64 = 186.0;

/// Renders the box of an ensemble member.
#[inline(never)]
pub fn member(lab: &Lab, at: &Placement, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().texts();
    let w = lab.lang().cluster_texts();
    let machine = at.machine;
    let number = machine.number();
    let view = member_view(lab.player(), machine);
    let name = lab.names().heading(lab.lang(), machine);
    let wording = lab.names().spoken_by(machine);
    let CardText { badge: role_badge, line, .. } = lab.card_formatter().member(machine, &view, at.rect.w);
    let title = if view.health == Health::Up {
        let numbers = i18n::member_numbers(lab.lang(), (view.term, view.committed, view.last), &wording);
        format!("{} · {numbers}", doing(lab.lang(), view.doing, &wording))
    } else {
        doing(lab.lang(), view.doing, &wording)
    };
    let line =
        if lab.details() || view.health != Health::Up { line } else { gist::term(lab.lang(), view.term, &wording) };
    let votes = simple_card::ballots(lab.player(), machine, view.doing);
    let selected = lab.details() && lab.selected() == machine;
    let classes = class_list(&[
        ("box small node member", true),
        (role_badge.tone.word(), true),
        ("selected", selected),
        ("long", name_width(&name) > 3.0),
        ("tight", at.rect.w < TIGHT),
        ("slim", at.rect.w < SLIM),
    ]);
    let target = Target::of(&lab.player().world().config().layout, machine);
    let kill = if view.health == Health::Down {
        let title = format!("{}: {name}", t.restart_node);
        Button {
            test_id: format!("restart-{number}"),
            class: "go",
            icon: Some(Icon::Refresh),
            title: &title,
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::Restart { on: target }))
    } else {
        let title = format!("{}: {name}", t.kill);
        Button {
            test_id: format!("kill-{number}"),
            class: "kill",
            icon: Some(Icon::Cross),
            title: &title,
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::MachineCrash { on: target }))
    };
    let role_word = view.role.map_or("none", |role| if role == Role::Leader { "leader" } else { "member" });
    html! {
        <article class={classes} style={format!("{};--name:{}", position_style(at.rect), tenths(name_width(&name)))}
            key={format!("m{machine:?}")} data-testid={format!("node-{number}")} data-role={role_word} data-state={view.health.word()}
            aria-label={format!("{} {name}: {}", w.member, role_badge.word)} title={title} onclick={on(effects, click(lab, machine))}>
            { ring(lab, machine) }
            { name_button(lab, machine, "who", effects, html! { <>
                <b>{ name.clone() }{ badge(role_badge, 11) }</b>
                if let Some(votes) = votes { { ballots(votes) } } else { <span>{ line }</span> }
            </> }) }
            { kill }
        </article>
    }
}

/// Returns a balancer's route for each shard: "1 → A · 2 → B", or "1→A 2→B" in a narrow box.
#[inline(never)]
pub fn balancer_line(lab: &Lab, machine: MachineId) -> String {
    let name = |to: Option<MachineId>| to.map_or_else(|| "?".to_owned(), |to| lab.names().name(lab.lang(), to));
    let routes = routes(lab.player().world(), machine);
    let (arrow, separator) = if lab.plan().rect(machine).w < 200.0 { ("→", " ") } else { (" → ", " · ") };
    let routes: Vec<String> = (1..).zip(routes).map(|(shard, (_, to))| format!("{shard}{arrow}{}", name(to))).collect();
    routes.join(separator)
}

/// Renders the network between the workers and the manager.
#[inline(never)]
pub fn network(lab: &Lab) -> Html {
    let Some(network) = &lab.plan().network else { return html! {} };
    // The style sheet is mounted here, so that it applies exactly while a cluster is drawn.
    let lines = network.lines.iter().map(|line| html! { <path class="wire" d={line.d.clone()} /> });
    html! { <><Styles css={STYLES} /><g class="net">{ for lines }</g></> }
}
