//! The frame that the cards of all data nodes share, and the parts of a card.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_text::{text, unbroken};
use ha_lab_view::simple_card::{Ballots, name_width};
use ha_lab_view::{Badge, CardText, Density, Flag, Health, tenths};
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab, Menu};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// The width that a card's first row needs besides the name: its padding, the timer ring and the badge.
const BESIDE_NAME: f64 = 122.0;

/// A data node's card.
pub struct Card {
    pub machine: MachineId,
    pub health: Health,
    /// A further class.
    pub class: &'static str,
    pub density: Density,
    /// The values of `data-role` and `data-standing`, which the browser tests read.
    pub role: &'static str,
    pub standing: Option<&'static str>,
    pub text: CardText,
    /// Whether a detailed card has a timer ring beside its name.
    pub has_ring: bool,
    /// Goes after the name on a detailed card.
    pub tags: Html,
    /// The bar below the name, such as the log or a timer.
    pub bar: Html,
    /// The button beside Kill.
    pub button: Html,
    /// Whether a detailed card has space for the button that opens the faults.
    pub has_faults_button: bool,
}

impl Card {
    /// Renders the card: detailed under Details, and otherwise simple.
    pub fn html(self, lab: &Lab, effects: &Callback<Effect>) -> Html {
        let Self { machine, health, density, role, standing, .. } = self;
        let CardText { badge: role_badge, line, ends: [left, right], flags: card_flags } = self.text;
        let (name, rect) = (lab.names().heading(lab.lang(), machine), lab.plan().rect(machine));
        let width = name_width(&name);
        let classes = class_list(&[
            ("box node card", true),
            (role_badge.tone.word(), true),
            (self.class, true),
            ("plain", !lab.details()),
            ("selected", lab.details() && lab.selected() == machine),
            ("compact", density == Density::Compact),
            ("chipped", density == Density::Chip),
            ("long", width > 2.0 && width * 15.0 + BESIDE_NAME > rect.w),
        ]);
        html! {
            <article class={classes} style={format!("{};--name:{}", position_style(rect), tenths(width))} key={format!("m{machine:?}")}
                data-testid={format!("node-{}", machine.number())} data-role={role} data-state={health.word()} data-standing={standing}
                aria-label={format!("{name}: {}", role_badge.word)} onclick={on(effects, click(lab, machine))}>
                <div class="top">
                    { name_button(lab, machine, "name", effects, html! { <>
                        if lab.details() && self.has_ring { { ring(lab, machine) } }
                        <span>{ name.clone() }</span>
                    </> }) }
                    if lab.details() { { self.tags } }
                    { badge(role_badge, 12) }
                </div>
                <p class="line">{ unbroken(&line) }</p>
                { self.bar }
                if lab.details() { <div class="ends"><span>{ left }</span><span>{ right }</span></div> }
                <div class="acts">
                    { kill_button(lab, machine, health, effects) }
                    { self.button }
                    if lab.details() && lab.env().loaded && self.has_faults_button { { faults_button(lab, machine, "menu", effects) } }
                </div>
                { flags(card_flags) }
            </article>
        }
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
pub fn action_button(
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

/// Renders the button that opens a machine's faults.
#[inline(never)]
pub fn faults_button(lab: &Lab, machine: MachineId, class: &'static str, effects: &Callback<Effect>) -> Html {
    let title = format!("{}: {}", text!(lab.lang(), more_about), lab.names().heading(lab.lang(), machine));
    Button { class, icon: Some(Icon::More), title: &title, ..Button::default() }
        .html(effects, Effect::Open(Dialog::Faults(machine)))
}

/// Renders a machine's timer as a ring. The animation fills it.
pub fn ring(lab: &Lab, machine: MachineId) -> Html {
    html! {
        <svg class="ring" width="19" height="19" viewBox="-9.5 -9.5 19 19" aria-hidden="true">
            <circle r="7" /><circle class="run" r="7" id={lab.id(&format!("ring-{}", machine.number()))} />
        </svg>
    }
}

/// Renders a machine's timer as a bar. It is as long as the ring's circumference, so the animation fills both alike.
pub fn timer_bar(lab: &Lab, machine: MachineId) -> Html {
    html! {
        <svg class="timer" viewBox="0 0 44 1" preserveAspectRatio="none" aria-hidden="true">
            <path d="M0 .5H44" id={lab.id(&format!("ring-{}", machine.number()))} />
        </svg>
    }
}

/// Renders one box for each voter. Received votes are filled, and a line marks the majority.
#[inline(never)]
pub fn ballots(Ballots { votes, needed, voters, .. }: Ballots) -> Html {
    let ballot = |number: u32| {
        let class = class_list(&[("cast", number <= votes), ("majority", number == needed)]);
        html! { <i {class}>if number <= votes { { Icon::Check.sized(11) } }</i> }
    };
    html! {
        <div class={class_list(&[("ballots", true), ("won", votes >= needed)])} data-testid="ballots" aria-hidden="true">
            { for (1..=voters).map(ballot) }
        </div>
    }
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
