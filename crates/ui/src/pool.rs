//! A pool on the page: its nodes' cards, its balancers, and what is configured.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, Status};
use ha_lab_systems::ha::pool::inspect::{Load, Pressure, Standing, balancers, load, options};
use ha_lab_systems::ha::pool::{Strategy, WINDOW};
use ha_lab_text::{PoolOptions, pool, status};
use ha_lab_view::pool::{Place, WorkerView, places, workers};
use ha_lab_view::{Density, Health, Wording, form, whole};
use yew::{Html, html};

use super::app::{Ask, Msg, on};
use super::icons::Icon;
use super::lab::{Dialog, Lab};
use super::parts::{Button, class_list};
use super::stage::{badge, chip, flags, place};

/// The cards of all nodes.
#[inline(never)]
pub fn cards(lab: &Lab, ask: &Ask) -> Html {
    html! { <>{ for workers(lab.player.world()).iter().map(|worker| card(lab, worker, ask)) }</> }
}

/// For tests.
fn word(standing: Standing) -> &'static str {
    match standing {
        Standing::In => "in",
        Standing::Warming(_) => "warming",
        Standing::Out => "out",
        Standing::Regardless => "regardless",
        Standing::Ejected(_) => "ejected",
        Standing::Draining(_) => "draining",
        Standing::Unknown => "unknown",
    }
}

fn card(lab: &Lab, worker: &WorkerView, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let machine = worker.machine;
    let number = machine.number();
    let name = lab.names.heading(lab.lang, machine);
    let Wording { badge: is, line, ends: [busy, waiting], flags: odd } = lab.speaker().worker(worker);
    let dense = lab.plan.density;
    let selected = lab.selected == machine;
    let classes = class_list(&[
        ("box node", true),
        (is.tone.word(), true),
        ("selected", selected),
        ("compact", dense == Density::Compact),
        ("chipped", dense == Density::Chip),
    ]);
    let on_it = Target::of(&lab.player.world().config().layout, machine);
    let cells = places(worker).map(|place| {
        html! { <i class={match place {
            Place::Busy => "",
            Place::Taken => "queued",
            Place::Idle => "missing",
            Place::Free => "empty",
        }}></i> }
    });
    let button = |test: String, class: &'static str, text: &'static str, action: Action| {
        Button { test, class, text, title: &format!("{text}: {name}"), ..Button::default() }.html(ask, Msg::Act(action))
    };
    let kill = if worker.health == Health::Down {
        button(format!("restart-{number}"), "go", t.restart_node, Action::Restart { on: on_it })
    } else {
        button(format!("kill-{number}"), "kill", t.kill, Action::MachineCrash { on: on_it })
    };
    let drain = if worker.draining {
        button(format!("ready-{number}"), "go", t.undrain, Action::Ready { on: on_it })
    } else {
        button(format!("drain-{number}"), "", t.drain, Action::Drain { on: on_it })
    };
    let small = dense == Density::Chip;
    let more = format!("{}: {name}", t.more_about);
    let load = format!(
        "{} · {}",
        pool::busy(lab.lang, worker.busy, worker.servers),
        pool::waiting(lab.lang, worker.queued, worker.queue)
    );
    html! {
        <article class={classes} style={place(lab.plan.rect(machine))} key={format!("m{machine:?}")}
            data-testid={format!("node-{number}")} data-role="worker" data-state={worker.health.word()}
            data-standing={word(worker.standing)} aria-label={format!("{name}: {}", is.word)} onclick={on(ask, Msg::Select(machine))}>
            <div class="top">
                <button type="button" class="name" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                    title={format!("{}: {name}", t.node)}
                    onclick={on(ask, Msg::Select(machine))}><span>{ name.clone() }</span></button>
                { badge(is, 12) }
            </div>
            <p class="line">{ line }</p>
            <div class="bar" aria-hidden="true">{ for cells }</div>
            <div class="ends" title={load}><span>{ busy }</span><span>{ waiting }</span></div>
            <div class="acts">
                { kill }
                if !small { { drain } }
                // Beside "restart" a small card has no room for more; "break something" has it all.
                if !small || worker.health != Health::Down {
                    { Button { class: "menu", icon: Some(Icon::Dots), title: &more, ..Button::default() }
                        .html(ask, Msg::Open(Dialog::Faults(machine))) }
                }
            </div>
            { flags(odd) }
        </article>
    }
}

/// What a balancer says of the pool: its line, and how it is to be taken.
#[inline(never)]
pub fn balancer_line(lab: &Lab) -> (String, Pressure) {
    match load(lab.player.world()) {
        Some(now) => (pool::load(lab.lang, now), now.pressure()),
        None => (status(lab.lang, Status::Up).to_owned(), Pressure::Calm),
    }
}

/// A warning before anything breaks, and while it does.
#[inline(never)]
pub fn alarm(lab: &Lab) -> Html {
    let Some(now) = load(lab.player.world()) else { return html! {} };
    let class = match now.pressure() {
        Pressure::Calm => return html! {},
        Pressure::Tight => "alarm pressure",
        Pressure::Over => "alarm pressure split",
    };
    // Beside the last balancer, where there is room: it may stand there for long.
    let last = lab.player.world().config().layout.balancers.last();
    let style = last
        .map(|id| lab.plan.rect(*id))
        .filter(|rect| !lab.narrow && rect.right() + 200.0 < lab.plan.width)
        .map(|rect| format!("left:{}px;top:{}px;right:auto", whole(rect.right() + 14.0), whole(rect.y - 14.0)));
    html! {
        <p {class} {style} role="status" data-testid="pressure">{ Icon::Alert.html() }{ pool::pressure(lab.lang, now) }</p>
    }
}

fn strategy(options: &PoolOptions, strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::RoundRobin => options.round_robin.name,
        Strategy::Weighted => options.weighted.name,
        Strategy::Random => options.random.name,
        Strategy::LeastConnections => options.least_connections.name,
        Strategy::TwoChoices => options.two_choices.name,
        Strategy::ConsistentHash => options.consistent_hash.name,
    }
}

/// What is configured, in a word each.
#[inline(never)]
pub fn chips(lab: &Lab, ask: &Ask) -> Html {
    let Some(options) = options(lab.player.world()) else { return html! {} };
    let p = lab.lang.pool_options();
    let t = lab.lang.texts();
    let balancer = &options.balancer;
    let checks = match balancer.check {
        None => t.none,
        Some(check) if check.deep => p.deep.name,
        Some(_) => t.yes,
    };
    let yes = |is: bool| if is { t.yes } else { t.none };
    let client_budget = lab.player.world().config().clients.retry_budget;
    let budget = client_budget.or(balancer.retries.and_then(|retries| retries.budget));
    let page = form::Page::Balancer;
    html! {
        <>
            { chip(ask, p.strategy.name, strategy(p, balancer.strategy), page) }
            { chip(ask, p.check.name, checks, page) }
            { chip(ask, p.ejection.name, yes(balancer.ejection.is_some()), page) }
            { chip(ask, p.budget.name, yes(budget.is_some()), page) }
        </>
    }
}

/// What the inspector says of a node or a balancer.
#[inline(never)]
pub fn facts(lab: &Lab, machine: MachineId) -> Vec<(&'static str, String)> {
    let t = lab.lang.texts();
    let world = lab.player.world();
    if let Some(worker) = workers(world).iter().find(|worker| worker.machine == machine) {
        return vec![
            (t.busy_servers, format!("{} / {}", worker.busy, worker.servers)),
            (t.waiting_requests, format!("{} / {}", worker.queued, worker.queue)),
            (t.as_balancer_sees_it, pool::standing(lab.lang, worker.standing)),
        ];
    }
    let Some((_, balancer)) = balancers(world).find(|(id, _)| *id == machine) else { return Vec::new() };
    let p = lab.lang.pool_options();
    let mut facts = Vec::new();
    if let Some(options) = options(world) {
        facts.push((p.strategy.name, strategy(p, options.balancer.strategy).to_owned()));
    }
    if let Some(Load { permille, one_less_permille, .. }) = load(world) {
        let percent = |permille: u32| ha_lab_text::ppm(lab.lang, permille.div_ceil(10) * 10_000);
        facts.push((t.utilisation, percent(permille)));
        facts.push((t.one_node_less, one_less_permille.map_or_else(|| t.none.to_owned(), percent)));
    }
    let lately = balancer.sent_lately() / WINDOW as u32;
    facts.push((t.requests_a_second, lately.to_string()));
    facts.push((t.retries_made, balancer.retries().to_string()));
    if let Some(tokens) = balancer.tokens() {
        facts.push((t.retry_tokens, tokens.left().to_string()));
    }
    facts
}
