//! The cards of a cluster's workers and ensemble members.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_text::{ClusterTexts, cluster as i18n, doing, node_name};
use ha_lab_view::cluster::{ShardView, WorkerStatus, WorkerView, member_view, routes, workers};
use ha_lab_view::{CardText, Density, Health, Placement, SLIM};
use yew::{Callback, Html, html};

use super::picture::{badge, flags};
use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::labels::shard_role;
use crate::widgets::styles::{Styles, class_list, position_style};

/// What only a cluster needs of the style sheet.
const STYLES: &str = include_str!("../../../../../assets/styles/cluster.css");

/// The cards of all workers.
pub fn cards(lab: &Lab, effects: &Callback<Effect>) -> Html {
    html! { <>{ for workers(lab.player.world()).iter().map(|worker| card(lab, worker, effects)) }</> }
}

/// For tests.
fn word(standing: WorkerStatus) -> &'static str {
    match standing {
        WorkerStatus::Owner => "owner",
        WorkerStatus::Holder => "holder",
        WorkerStatus::Idle => "idle",
        WorkerStatus::Claiming => "claiming",
        WorkerStatus::Failsafe => "failsafe",
        WorkerStatus::Spare => "spare",
        WorkerStatus::Gone => "gone",
    }
}

fn marks(lab: &Lab, shards: &[ShardView]) -> Html {
    let w = lab.lang.cluster_texts();
    html! {
        <ul class="shards">
            { for shards.iter().map(|shard| {
                let (class, words) = shard_role(w, shard.hold);
                let title = format!("{}: {words}", i18n::shard(lab.lang, shard.shard));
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
    let t = lab.lang.texts();
    let w = lab.lang.cluster_texts();
    let machine = worker.machine;
    let number = machine.number();
    let name = lab.names.heading(lab.lang, machine);
    let CardText { badge: is, line, ends: [left, right], flags: odd } = lab.speaker().holder(worker);
    let small = lab.plan.density == Density::Chip;
    let selected = lab.selected == machine;
    let classes = class_list(&[
        ("box node worker", true),
        (is.tone.word(), true),
        ("selected", selected),
        ("compact", !small),
        ("chipped", small),
    ]);
    let on_it = Target::of(&lab.player.world().config().layout, machine);
    let button = |test_id: String, class: &'static str, text: &'static str, action: Action| {
        Button { test_id, class, text, title: &format!("{text}: {name}"), ..Button::default() }
            .html(effects, Effect::Act(action))
    };
    let kill = if worker.health == Health::Down {
        button(format!("restart-{number}"), "go", t.restart_node, Action::Restart { on: on_it })
    } else {
        button(format!("kill-{number}"), "kill", t.kill, Action::MachineCrash { on: on_it })
    };
    let second = if let Some(shard) = worker.ownerless.first().filter(|_| worker.health != Health::Down) {
        button(format!("accept-{number}"), "kill", w.accept_loss, Action::AcceptLoss { shard: *shard })
    } else if worker.standing == WorkerStatus::Spare {
        button(format!("join-{number}"), "go", w.join, Action::Join { on: on_it })
    } else if worker.leaving {
        button(format!("ready-{number}"), "go", t.undrain, Action::Ready { on: on_it })
    } else if worker.health == Health::Up {
        button(format!("drain-{number}"), "", t.drain, Action::Drain { on: on_it })
    } else {
        html! {}
    };
    let more = format!("{}: {name}", t.more_about);
    // A small card has no room for more beside "restart", nor a large one beside "accept loss"; "break something" has it all.
    let has_menu = if small { worker.health != Health::Down } else { worker.ownerless.is_empty() };
    html! {
        <article class={classes} style={position_style(lab.plan.rect(machine))} key={format!("m{machine:?}")}
            data-testid={format!("node-{number}")} data-role="holder" data-state={worker.health.word()}
            data-standing={word(worker.standing)} aria-label={format!("{name}: {}", is.word)} onclick={on(effects, Effect::Select(machine))}>
            <div class="top">
                <button type="button" class="name" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                    title={format!("{}: {name}", w.worker)} onclick={on(effects, Effect::Select(machine))}>
                    <svg class="ring" width="19" height="19" viewBox="-9.5 -9.5 19 19" aria-hidden="true">
                        <circle r="7" /><circle class="run" r="7" id={lab.id(&format!("ring-{number}"))} />
                    </svg>
                    <span>{ name.clone() }</span>
                </button>
                { sequence(w, worker) }
                { badge(is, 12) }
            </div>
            <p class="line" title={line.clone()}>{ line.clone() }</p>
            { marks(lab, &worker.shards) }
            <div class="ends" title={line}><span>{ left }</span><span>{ right }</span></div>
            <div class="acts">
                { kill }
                if !small || worker.standing == WorkerStatus::Spare { { second } }
                if has_menu {
                    { Button { class: "menu", icon: Some(Icon::More), title: &more, ..Button::default() }
                        .html(effects, Effect::Open(Dialog::Faults(machine))) }
                }
            </div>
            { flags(odd) }
        </article>
    }
}

/// The number of its ephemeral node, and whether it coordinates the others.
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

/// Below this width a member's box has a shorter role; below [`SLIM`] no ring, and fewer letters.
const TIGHT: f64 = 186.0;

/// A member of the manager.
pub fn member(lab: &Lab, at: &Placement, effects: &Callback<Effect>) -> Html {
    let t = lab.lang.texts();
    let w = lab.lang.cluster_texts();
    let machine = at.machine;
    let number = machine.number();
    let view = member_view(&lab.player, machine);
    let name = lab.names.heading(lab.lang, machine);
    let words = lab.names.spoken_by(machine);
    let CardText { badge: is, line, .. } = lab.speaker().member(machine, &view, at.rect.w);
    let title = if view.health == Health::Up {
        let numbers = i18n::member_numbers(lab.lang, (view.term, view.committed, view.last), &words);
        format!("{} · {numbers}", doing(lab.lang, view.doing, &words))
    } else {
        doing(lab.lang, view.doing, &words)
    };
    let selected = lab.selected == machine;
    let classes = class_list(&[
        ("box small node member", true),
        (is.tone.word(), true),
        ("selected", selected),
        ("tight", at.rect.w < TIGHT),
        ("slim", at.rect.w < SLIM),
    ]);
    let on_it = Target::of(&lab.player.world().config().layout, machine);
    let kill = if view.health == Health::Down {
        let title = format!("{}: {name}", t.restart_node);
        Button {
            test_id: format!("restart-{number}"),
            class: "go",
            icon: Some(Icon::Refresh),
            title: &title,
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::Restart { on: on_it }))
    } else {
        let title = format!("{}: {name}", t.kill);
        Button {
            test_id: format!("kill-{number}"),
            class: "kill",
            icon: Some(Icon::Cross),
            title: &title,
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::MachineCrash { on: on_it }))
    };
    let role_word = view.role.map_or("none", |role| if role == Role::Leader { "leader" } else { "member" });
    html! {
        <article class={classes} style={position_style(at.rect)} key={format!("m{machine:?}")}
            data-testid={format!("node-{number}")} data-role={role_word} data-state={view.health.word()}
            aria-label={format!("{} {name}: {}", w.member, is.word)} title={title} onclick={on(effects, Effect::Select(machine))}>
            <svg class="ring" width="19" height="19" viewBox="-9.5 -9.5 19 19" aria-hidden="true">
                <circle r="7" /><circle class="run" r="7" id={lab.id(&format!("ring-{number}"))} />
            </svg>
            <button type="button" class="who" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                onclick={on(effects, Effect::Select(machine))}>
                <b>{ name }{ badge(is, 11) }</b><span>{ line }</span>
            </button>
            { kill }
        </article>
    }
}

/// Where a balancer leads the requests of each shard: "1 → A · 2 → B", or "1→A 2→B" in a narrow box.
pub fn balancer_line(lab: &Lab, machine: MachineId) -> String {
    let name = |to: Option<MachineId>| to.map_or_else(|| "?".to_owned(), |to| lab.names.name(lab.lang, to));
    let routes = routes(lab.player.world(), machine);
    let (arrow, then) = if lab.plan.rect(machine).w < 200.0 { ("→", " ") } else { (" → ", " · ") };
    let routes: Vec<String> = (1..).zip(routes).map(|(shard, (_, to))| format!("{shard}{arrow}{}", name(to))).collect();
    routes.join(then)
}

/// The line between workers and manager, and its name.
pub fn network(lab: &Lab) -> Html {
    let Some(network) = &lab.plan.network else { return html! {} };
    // Within the picture, so that it comes and goes with it.
    let lines = network.lines.iter().map(|line| html! { <path class="wire" d={line.d.clone()} /> });
    html! { <><Styles css={STYLES} /><g class="net">{ for lines }</g></> }
}
