//! The dialog that offers every fault and repair, and the items in a machine's menu that fire its timer or inject a typical fault.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::kubernetes::inspect::is_free_slot;
use ha_lab_systems::ha::timer_to_fire;
use ha_lab_view::forms::actions::{self, ActionButton};
use litemap::LiteMap;
use yew::{Html, html};

use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::dialog;
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::text::colon;

#[derive(Default)]
pub struct Faults {
    /// The other end for network faults, if the user has chosen one.
    other: Option<MachineId>,
    /// The index of the chosen amount, by the fault's name.
    amounts: LiteMap<&'static str, usize>,
}

#[derive(Clone)]
pub enum Msg {
    /// Shows the faults of this machine.
    Target(MachineId),
    /// Sets the other end for network faults.
    Other(MachineId),
    /// Chooses an amount, by the fault's name and the amount's index.
    Amount(&'static str, usize),
}

/// The button that opens the dialog.
#[derive(Default)]
pub struct FaultsButton;

impl Feature for FaultsButton {
    type Msg = std::convert::Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Self::Msg>, _: Slots) -> Option<Html> {
        let text = lab.lang().texts().actions_more;
        let button = || Button { test_id: "faults-open".into(), icon: Some(Icon::Bolt), text, ..Button::default() };
        (slot == Slot::Toolbar).then(|| button().html(&link.effects, Effect::Open(Dialog::Faults(lab.selected()))))
    }
}

impl Feature for Faults {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Target(machine) => return vec![Effect::Open(Dialog::Faults(machine))],
            Msg::Other(machine) => self.other = Some(machine),
            Msg::Amount(name, index) => _ = self.amounts.insert(name, index),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match (event, lab.dialog()) {
            (Event::RunReplaced, _) => self.other = None,
            // A link needs two different ends.
            (Event::DialogChanged, Some(Dialog::Faults(machine))) if machine == self.other(lab) => {
                self.other = lab.player().world().config().layout.data.iter().copied().find(|other| *other != machine);
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let t = lab.lang().texts();
        match slot {
            Slot::MachineMenu(machine) => menu_items(lab, machine, link),
            Slot::Dialog(Dialog::Faults(machine)) => {
                let (title, body) = (t.actions_more.trim_end_matches('…'), view(self, lab, machine, link));
                let content = dialog::Content { title, description: t.actions_explain, body, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            _ => None,
        }
    }
}

impl Faults {
    /// Returns the other end for network faults. The default is the second node, or the clients if there is only one.
    fn other(&self, lab: &Lab) -> MachineId {
        let layout = &lab.player().world().config().layout;
        self.other
            .filter(|other| lab.has_machine(*other))
            .or(layout.data.get(1).copied())
            .unwrap_or_else(|| layout.clients[0])
    }
}

fn menu_items(lab: &Lab, machine: MachineId, link: &Link<Msg>) -> Option<Html> {
    let world = lab.player().world();
    let fire_timer = timer_to_fire(world.machine(machine)).map(|timer| {
        let action = Action::FireTimer { on: Target::of(lab.player().run().layout(), machine) };
        ("fire-timer", (ha_lab_text::stage::by_hand::fire_timer(lab.lang(), timer), action))
    });
    let shortcuts = actions::shortcuts(world, machine, lab.lang()).into_iter().map(|item| ("menu-shortcut", item));
    let item = |(test_id, (text, action)): (&str, (String, Action))| {
        Button { test_id: test_id.into(), text: &text, ..Button::default() }.html(&link.effects, Effect::Act(action))
    };
    let items: Vec<Html> = shortcuts.chain(fire_timer).map(item).collect();
    (!items.is_empty()).then(|| html! { <>{ for items }</> })
}

fn view(state: &Faults, lab: &Lab, machine: MachineId, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let other = state.other(lab);
    let config = lab.player().world().config().clone();
    let layout = &config.layout;
    let machines: Vec<_> = layout
        .parts()
        .into_iter()
        .map(|(id, _)| id)
        .filter(|id| *id == machine || !is_free_slot(lab.player().world(), *id))
        .collect();
    let pick = |label: &'static str,
                selected: MachineId,
                choices: Vec<MachineId>,
                msg: fn(MachineId) -> Msg,
                test_id: &'static str| {
        let link = link.clone();
        let listed = choices.clone();
        let position = choices.iter().position(|id| *id == selected).unwrap_or(0);
        let onchange = move |event: yew::Event| {
            if let Some(id) = listed.get(selected_index(&event)) {
                link.emit(msg(*id));
            }
        };
        html! {
            <label>{ label }
                <select {onchange} data-testid={test_id} aria-label={(label.is_empty()).then_some(t.to)} data-index={position.to_string()}>
                    { for choices.iter().map(|id| html! {
                        <option selected={*id == selected}>{ lab.names().heading(lab.lang(), *id) }</option>
                    }) }
                </select>
            </label>
        }
    };
    let others: Vec<_> = machines.iter().copied().filter(|id| *id != machine).collect();
    let name = lab.names().name(lab.lang(), machine);
    let list = |buttons: Vec<ActionButton>| {
        html! { <div class="acts-list">{ for buttons.iter().map(|button| action_row(state, lab, button, link)) }</div> }
    };
    html! {
        <div class="body">
            <h3 class="section">{ pick(t.act_on, machine, machines, Msg::Target, "act-on") }</h3>
            { list(actions::on_machine(lab.player().world().config(), machine, lab.lang())) }
            <h3 class="section">
                { t.actions_network }{ colon(lab.lang()) }{ name }{ " –" }
                { pick("", other, others, Msg::Other, "act-other") }
            </h3>
            { list(actions::between(layout, machine, other, lab.names(), lab.lang())) }
            <h3 class="section">{ t.actions_system }</h3>
            { list(actions::on_system(
                lab.player().world().config(), lab.player().scenario().network.zones.len(), lab.names(), lab.lang(),
            )) }
        </div>
    }
}

fn action_row(state: &Faults, lab: &Lab, button: &ActionButton, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let name = button.label.name;
    let index = state.amounts.get(name).copied().unwrap_or(0).min(button.amounts.len().saturating_sub(1));
    let action = button.amounts[index].1.clone();
    let amount = (button.amounts.len() > 1).then(|| {
        let link = link.clone();
        let onchange = move |event: yew::Event| link.emit(Msg::Amount(name, selected_index(&event)));
        html! {
            <select {onchange} data-index={index.to_string()} aria-label={format!("{}: {name}", t.how_much)}>
                { for button.amounts.iter().enumerate().map(|(position, (amount, _))| html! {
                    <option selected={position == index}>{ amount.clone() }</option>
                }) }
            </select>
        }
    });
    let refusal = lab.player().can(&action).err().map(|why| ha_lab_text::unable_among(lab.lang(), &why, lab.names()));
    let disabled = refusal.is_some();
    let on_click = link.clone();
    let onclick = move |_| {
        on_click.effects.emit(Effect::CloseTopmost);
        on_click.effects.emit(Effect::Act(action.clone()));
    };
    html! {
        <div class="act" key={name}>
            <b>{ name }</b>
            <p>{ button.label.explain }</p>
            <div class="do">
                { amount }
                <button type="button" disabled={disabled} title={refusal} aria-label={format!("{}: {name}", t.do_it)} {onclick}>
                    { t.do_it }
                </button>
            </div>
        </div>
    }
}
