//! A data node's card, and the parts that all cards share.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_text::{node_name, text, unbroken};
use ha_lab_view::database_stage::{Card, Control, Gauge};
use ha_lab_view::simple_card::name_width;
use ha_lab_view::{Badge, CardText, Density, Flag, Health, tenths};
use yew::{Callback, Html, html};

use super::gauge::{self, ring};
use crate::core::{Dialog, Effect, Lab, Menu};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// The width that a card's first row needs besides the name: its padding, the timer ring and the badge.
const BESIDE_NAME: f64 = 122.0;

/// Renders a card: detailed under Details, and otherwise simple.
pub fn view(lab: &Lab, card: Card, effects: &Callback<Effect>) -> Html {
    let Card { machine, rect, name, health, role, standing, .. } = card;
    let CardText { badge: role_badge, line, ends: [left, right], flags: card_flags } = card.text;
    let (width, density) = (name_width(&name), lab.plan().density);
    let (has_shards, has_ring) = (matches!(card.gauge, Gauge::Shards(_)), !matches!(card.gauge, Gauge::Load(_)));
    let classes = class_list(&[
        ("box node card", true),
        (role_badge.tone.word(), true),
        ("worker", has_shards),
        ("uneasy", card.is_overdue),
        ("plain", !lab.details()),
        ("selected", lab.details() && lab.selected() == machine),
        ("compact", density == Density::Compact || density == Density::Full && has_shards),
        ("chipped", density == Density::Chip),
        ("long", width > 2.0 && width * 15.0 + BESIDE_NAME > rect.w),
    ]);
    html! {
        <article class={classes} style={format!("{};--name:{}", position_style(rect), tenths(width))} key={format!("m{machine:?}")}
            data-testid={format!("node-{}", machine.number())} data-role={role} data-state={health.word()} data-standing={standing}
            aria-label={format!("{name}: {}", role_badge.word)} onclick={on(effects, click(lab, machine))}>
            <div class="top">
                { name_button(lab, machine, "name", effects, html! { <>
                    if lab.details() && has_ring { { ring(lab, machine) } }
                    <span>{ name.clone() }</span>
                </> }) }
                if let Some(number) = card.sequence.filter(|_| lab.details()) { { sequence(lab, machine, number) } }
                { badge(role_badge, 12) }
            </div>
            <p class="line">{ unbroken(&line) }</p>
            { gauge::view(lab, machine, &card.gauge) }
            if card.election_timer.is_some() { { gauge::timer_bar(lab, machine) } }
            if lab.details() { <div class="ends"><span>{ left }</span><span>{ right }</span></div> }
            <div class="acts">
                { kill_button(lab, machine, health, effects) }
                if let Some(control) = card.control {
                    { control_button(lab, machine, health, control, effects) }
                }
                if lab.details() && card.has_faults_button { { faults_button(lab, machine, "menu", effects) } }
            </div>
            { flags(card_flags) }
        </article>
    }
}

/// Renders the sequence number of a worker's ephemeral node, and a mark if the worker is the coordinator.
fn sequence(lab: &Lab, machine: MachineId, (number, coordinates): (u32, bool)) -> Html {
    let w = lab.lang().cluster_texts();
    let title = format!("{}: {}", w.sequence_node, node_name(number));
    html! {
        <>
            <span class="seq" {title} data-testid={format!("sequence-{}", machine.number())}>{ format!("#{number}") }</span>
            if coordinates {
                <span class="seq lead" title={w.coordinates}>
                    { Icon::ArrowUp.sized(11) }<span class="sr">{ w.coordinates }</span>
                </span>
            }
        </>
    }
}

/// Returns the effect of a click on a machine: Details shows it in the inspector, and the simple view opens its menu.
pub fn click(lab: &Lab, machine: MachineId) -> Effect {
    if lab.details() || lab.is_stage_only() || lab.is_half() {
        Effect::Select(machine)
    } else {
        Effect::ToggleMenu(Menu::Machine(machine))
    }
}

/// Renders the button that a machine's name is.
pub fn name_button(
    lab: &Lab,
    machine: MachineId,
    class: &'static str,
    effects: &Callback<Effect>,
    content: Html,
) -> Html {
    let effect = click(lab, machine);
    let opens_menu = matches!(effect, Effect::ToggleMenu(_));
    let pressed = (!opens_menu).then(|| (lab.selected() == machine).to_string());
    let expanded = opens_menu.then(|| (lab.menu() == Some(Menu::Machine(machine))).to_string());
    html! {
        <button type="button" {class} id={lab.id(&Menu::Machine(machine).opener())} tabindex={lab.tab_index()} aria-pressed={pressed}
            aria-expanded={expanded} onclick={on(effects, effect)}>{ content }</button>
    }
}

/// Renders a button that applies an action to a machine.
fn action_button(
    lab: &Lab,
    machine: MachineId,
    (id, class, text): (&str, &'static str, &'static str),
    action: impl FnOnce(Target) -> Action,
    effects: &Callback<Effect>,
) -> Html {
    let title = format!("{text}: {}", lab.names().heading(lab.lang(), machine));
    let target = Target::of(&lab.player().world().config().layout, machine);
    Button { test_id: format!("{id}-{}", machine.number()), class, text, title: &title, ..Button::default() }
        .html(effects, Effect::Act(action(target)))
}

/// Renders Kill, or Restart if the machine is down.
pub fn kill_button(lab: &Lab, machine: MachineId, health: Health, effects: &Callback<Effect>) -> Html {
    if health == Health::Down {
        action_button(
            lab,
            machine,
            ("restart", "go", text!(lab.lang(), restart_node)),
            |on| Action::Restart { on },
            effects,
        )
    } else {
        action_button(
            lab,
            machine,
            ("kill", "kill", text!(lab.lang(), kill)),
            |on| Action::MachineCrash { on },
            effects,
        )
    }
}

/// Renders the button beside Kill.
fn control_button(lab: &Lab, machine: MachineId, health: Health, control: Control, effects: &Callback<Effect>) -> Html {
    let (t, w) = (lab.lang().texts(), lab.lang().cluster_texts());
    match control {
        Control::Freeze => freeze_button(lab, machine, health, effects),
        Control::Join => action_button(lab, machine, ("join", "go", w.join), |on| Action::Join { on }, effects),
        Control::AcceptLoss(shard) => {
            action_button(lab, machine, ("accept", "kill", w.accept_loss), |_| Action::AcceptLoss { shard }, effects)
        }
        Control::Drain => action_button(lab, machine, ("drain", "", t.drain), |on| Action::Drain { on }, effects),
        Control::Undrain => action_button(lab, machine, ("ready", "go", t.undrain), |on| Action::Ready { on }, effects),
    }
}

/// Renders the button that freezes or thaws a running machine.
pub fn freeze_button(lab: &Lab, machine: MachineId, health: Health, effects: &Callback<Effect>) -> Html {
    match health {
        Health::Down | Health::Starting => html! {},
        Health::Frozen => {
            action_button(lab, machine, ("thaw", "go", text!(lab.lang(), thaw)), |on| Action::Thaw { on }, effects)
        }
        Health::Up => {
            action_button(lab, machine, ("freeze", "", text!(lab.lang(), freeze)), |on| Action::Freeze { on }, effects)
        }
    }
}

/// Renders the button that opens a machine's faults.
pub fn faults_button(lab: &Lab, machine: MachineId, class: &'static str, effects: &Callback<Effect>) -> Html {
    let title = format!("{}: {}", text!(lab.lang(), more_about), lab.names().heading(lab.lang(), machine));
    Button { class, icon: Some(Icon::More), title: &title, ..Button::default() }
        .html(effects, Effect::Open(Dialog::Faults(machine)))
}

/// Renders a card's badge: an icon and a label.
pub fn badge(badge: Badge, size: u32) -> Html {
    html! { <span class="badge">{ Icon::from(badge.sign).sized(size) }<span>{ badge.word }</span></span> }
}

/// Renders a card's notes and warnings.
fn flags(flags: [Option<Flag>; 2]) -> Html {
    let flag = |Flag { word, is_bad }: Flag| {
        if is_bad {
            html! { <span class="flag bad">{ Icon::Alert.sized(11) }{ word }</span> }
        } else {
            html! { <span class="flag">{ word }</span> }
        }
    };
    html! { <>{ for flags.into_iter().flatten().map(flag) }</> }
}
