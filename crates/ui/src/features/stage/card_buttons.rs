//! The buttons on a card and in its menu.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_text::text;
use ha_lab_view::stage::card::node::Health;
use ha_lab_view::stage::{Card, Control, Form};
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab, Menu};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;

/// Returns the effect of a click on a machine's name, which usually opens its menu. A collapsed card opens.
pub fn click(lab: &Lab, &Card { machine, form, .. }: &Card) -> Effect {
    if form == Form::Collapsed || lab.is_stage_only() || lab.is_half() {
        Effect::Select(machine)
    } else {
        Effect::ToggleMenu(Menu::Machine(machine))
    }
}

/// Renders the button that a machine's name is.
pub fn name_button(lab: &Lab, card: &Card, effects: &Callback<Effect>, content: Html) -> Html {
    let (machine, effect) = (card.machine, click(lab, card));
    let opens = matches!(effect, Effect::ToggleMenu(_)) || card.form == Form::Collapsed;
    let pressed = (!opens).then(|| (lab.selected() == machine).to_string());
    let expanded = opens.then(|| (lab.menu() == Some(Menu::Machine(machine))).to_string());
    html! {
        <button type="button" class="name" id={lab.id(&Menu::Machine(machine).opener())} tabindex={lab.tab_index()} aria-pressed={pressed}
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
        .html_once(effects, Effect::Act(action(target)))
}

/// Renders Kill, or Restart if the machine is down, as a word or else as an icon.
pub fn kill_button(lab: &Lab, machine: MachineId, health: Health, has_word: bool, effects: &Callback<Effect>) -> Html {
    let (t, on) = (lab.lang().texts(), Target::of(&lab.player().world().config().layout, machine));
    let (id, class, icon, verb, action) = match health {
        Health::Down => ("restart", "go", Icon::Refresh, t.restart_node, Action::Restart { on }),
        _ => ("kill", "kill", Icon::Power, t.kill, Action::MachineCrash { on }),
    };
    let (test_id, title) =
        (format!("{id}-{}", machine.number()), format!("{verb}: {}", lab.names().heading(lab.lang(), machine)));
    let (icon, text) = if has_word { (None, verb) } else { (Some(icon), "") };
    Button { test_id, class, icon, text, title: &title, ..Button::default() }.html_once(effects, Effect::Act(action))
}

/// Renders the button beside Kill.
pub fn control_button(
    lab: &Lab,
    machine: MachineId,
    health: Health,
    control: Control,
    effects: &Callback<Effect>,
) -> Html {
    let (t, w) = (lab.lang().texts(), lab.lang().cluster_texts());
    match control {
        Control::Freeze => freeze_button(lab, machine, health, effects),
        Control::Join => action_button(lab, machine, ("join", "go", w.join), |on| Action::Join { on }, effects),
        Control::Reinit => {
            let [_, label] = ha_lab_text::playback::lag::needs_reinit(lab.lang());
            action_button(lab, machine, ("reinit", "go", label), |on| Action::Reinit { on }, effects)
        }
        Control::AcceptLoss(shard) => {
            action_button(lab, machine, ("accept", "kill", w.accept_loss), |_| Action::AcceptLoss { shard }, effects)
        }
        Control::Drain => action_button(lab, machine, ("drain", "", t.drain), |on| Action::Drain { on }, effects),
        Control::Uncordon => action_button(
            lab,
            machine,
            ("ready", "go", lab.lang().kubernetes_options().uncordon.name),
            |on| Action::Ready { on },
            effects,
        ),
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
pub fn faults_button(lab: &Lab, machine: MachineId, effects: &Callback<Effect>) -> Html {
    let title = format!("{}: {}", text!(lab.lang(), more_about), lab.names().heading(lab.lang(), machine));
    Button { class: "menu quiet", icon: Some(Icon::More), title: &title, ..Button::default() }
        .html(effects, Effect::Open(Dialog::Faults(machine)))
}
