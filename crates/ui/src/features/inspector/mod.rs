//! Two tabs of the side panel: the log with the messages, and the selected machine's state.

mod cluster;
mod log;
mod machine;
mod majority;
mod messages;
#[cfg(test)]
mod page_tests;
mod pool;
mod positions;
mod reasons;
mod service;

use ha_lab_engine::lesson::Panel;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::kubernetes::inspect::is_free_slot;
use ha_lab_text::families::service::tier_facts;
use ha_lab_text::inspector::panel;
use ha_lab_text::only;
use yew::{Callback, Html, html};

use self::log::{Filter, Log, rows};
use crate::core::{Effect, Feature, Fold, Lab, Link, MainView, Slot, Slots, Tab};
use crate::widgets::button::{Button, fold_button};
use crate::widgets::form::selected_index;

#[derive(Default)]
pub struct Inspector {
    filter: Filter,
    /// Whether the log shows only the events of the selected machine.
    only_selected: bool,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Drops the message in flight that has this ID.
    DropMessage(u64),
    Filter(Filter),
    ToggleOnlySelected,
}

impl Feature for Inspector {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::DropMessage(id) => {
                // The button is about to disappear, and the next Tab should lead to the next message.
                crate::browser::focus("messages");
                return ha_lab_view::stage::messages::drop_action(lab.player(), id)
                    .map(Effect::Act)
                    .into_iter()
                    .collect();
            }
            Msg::Filter(filter) => self.filter = filter,
            Msg::ToggleOnlySelected => self.only_selected ^= true,
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::Tab(Tab::Log) => Some(self.log_tab(lab, link, slots)),
            Slot::Tab(Tab::Machine) => Some(machine_tab(lab, &link.effects, slots)),
            Slot::LessonPanel(Panel::Log) => Some(events(lab, Filter::KeyEvent, false, &link.effects)),
            Slot::LessonPanel(Panel::Node) => Some(machine::diagram(lab)),
            _ => None,
        }
    }
}

impl Inspector {
    fn log_tab(&self, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
        let (t, effects, lists_messages) = (panel::texts(lab.lang()), &link.effects, lab.is_unfolded(Fold::Messages));
        let toggle = |test_id: &str, text, is_pressed| Button {
            test_id: test_id.into(),
            class: "text",
            text,
            pressed: Some(is_pressed),
            ..Button::default()
        };
        let is_diagram = lab.main_view() == MainView::Spacetime;
        let other_view = Effect::ShowMainView(if is_diagram { MainView::Stage } else { MainView::Spacetime });
        html! { <>
            <div class="tab-tools">
                <div class="st-switch" role="group">
                    { toggle("log-events", t.events, !lists_messages).html(effects, Effect::Unfold(Fold::Messages, false)) }
                    { toggle("log-messages", lab.lang().texts().messages, lists_messages)
                        .html(effects, Effect::Unfold(Fold::Messages, true)) }
                </div>
                { toggle("log-diagram", t.diagram, is_diagram).html(effects, other_view) }
            </div>
            if lists_messages {
                <div class="tab-tools">{ picker(lab, effects) }</div>
                { messages::view(lab, link) }
            } else {
                <div class="tab-tools">{ self.filters(lab, link) }</div>
                <div class="tab-log" data-testid="log">
                    { slots.top(Slot::Causes) }{ events(lab, self.filter, self.only_selected, effects) }
                </div>
            }
        </> }
    }

    fn filters(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let t = lab.lang().texts();
        let mut filters = vec![
            (Filter::KeyEvent, t.filter_key_events),
            (Filter::Faults, t.filter_faults),
            (Filter::Roles, t.filter_roles),
            (Filter::Messages, t.filter_messages),
            (Filter::Requests, t.filter_requests),
            (Filter::All, t.filter_all),
        ];
        if lab.player().world().config().is_service() || self.filter == Filter::Failures {
            filters.insert(filters.len() - 1, (Filter::Failures, tier_facts::texts(lab.lang()).filter_failures));
        }
        let (on_filter, listed) = (link.clone(), filters.clone());
        let onchange = move |event: yew::Event| {
            if let Some((filter, _)) = listed.get(selected_index(&event)) {
                on_filter.emit(Msg::Filter(*filter));
            }
        };
        let selected = filters.iter().position(|(filter, _)| *filter == self.filter).unwrap_or(0);
        let only = &only(lab.lang(), &lab.names().heading(lab.lang(), lab.selected()));
        html! { <>
            <label>{ t.filter }
                <select data-testid="log-filter" data-index={selected.to_string()} {onchange}>
                    { for filters.into_iter().map(|(filter, name)| html! { <option selected={self.filter == filter}>{ name }</option> }) }
                </select>
            </label>
            { Button { test_id: "log-only".into(), class: "text", text: only, title: t.filter_node, pressed: Some(self.only_selected),
                ..Button::default() }.html(link, Msg::ToggleOnlySelected) }
        </> }
    }
}

fn events(lab: &Lab, filter: Filter, only_selected: bool, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().texts();
    html! { <Log rows={rows(lab, filter, only_selected)} empty={t.log_empty} tooltip={t.go_to_snapshot} effects={effects.clone()} /> }
}

fn machine_tab(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    html! { <>
        <div class="tab-tools">
            { picker(lab, effects) }
            { fold_button(lab, effects, "node-actions", Fold::Actions, panel::texts(lab.lang()).actions.into()) }
        </div>
        if lab.is_unfolded(Fold::Actions) { <div class="node-actions">{ slots.all(Slot::MachineMenu(lab.selected())) }</div> }
        { machine::view(lab, effects) }
    </> }
}

/// Renders the list from which any machine can be selected, also one without a card of its own.
fn picker(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let world = lab.player().world();
    let all = world.config().layout.parts().into_iter().map(|(machine, _)| machine);
    let machines: Vec<MachineId> =
        all.filter(|machine| *machine == lab.selected() || !is_free_slot(world, *machine)).collect();
    let selected = machines.iter().position(|machine| *machine == lab.selected()).unwrap_or(0);
    let option = |machine: &MachineId| {
        html! { <option selected={*machine == lab.selected()}>{ lab.names().heading(lab.lang(), *machine) }</option> }
    };
    let (options, effects): (Html, _) = (machines.iter().map(option).collect(), effects.clone());
    let onchange = move |event: yew::Event| {
        if let Some(machine) = machines.get(selected_index(&event)) {
            effects.emit(Effect::Select(*machine));
        }
    };
    html! {
        <label>{ panel::texts(lab.lang()).machine }
            <select data-testid="node-picker" data-index={selected.to_string()} {onchange}>{ options }</select>
        </label>
    }
}
