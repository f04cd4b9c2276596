//! The inspector: the event log, the selected machine's state, and its messages.

mod cluster;
mod log;
mod machine;
mod majority;
mod messages;
#[cfg(test)]
mod page_tests;
mod pool;
mod reasons;
mod service;

use ha_lab_engine::lesson::Panel;
use ha_lab_systems::ha::Part;
use ha_lab_text::inspector::tier_facts;
use ha_lab_text::only;
use yew::{Callback, Html, html};

use self::log::{Filter, Log, rows};
use crate::core::{Effect, Feature, Key, Lab, Link, Page, Shortcut, Slot, Slots, Tab};
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

#[derive(Default)]
pub struct Inspector {
    filter: Filter,
    /// Whether the log shows only the events of the selected machine.
    only_selected: bool,
    /// Whether the inspector covers the metrics.
    is_tall: bool,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Drops the message in flight that has this ID.
    DropMessage(u64),
    Filter(Filter),
    ToggleOnlySelected,
    ToggleTall,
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
            Msg::ToggleTall => self.is_tall ^= true,
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let t = lab.lang().texts();
        match slot {
            Slot::PanelSections => Some(view(self, lab, link, slots)),
            Slot::LessonPanel(Panel::Log) => Some(html! {
                <Log rows={rows(lab, Filter::Story, false)} empty={t.log_empty} tooltip={t.go_to_moment} effects={link.effects.clone()} />
            }),
            Slot::LessonPanel(Panel::Node) => Some(machine::diagram(lab)),
            _ => None,
        }
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        if key.name == "N" && lab.page() == Page::Lab { Shortcut::Send(Msg::ToggleTall) } else { Shortcut::Unhandled }
    }
}

fn view(state: &Inspector, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let t = lab.lang().texts();
    let name = lab.names().heading(lab.lang(), lab.selected());
    let tab =
        |tab, name: &str, test_id| tab_button(&link.effects, Effect::ShowTab(tab), name, lab.tab() == tab, test_id);
    let node = match lab.part(lab.selected()) {
        Part::Data(_) if lab.has_shards() => {
            format!("{} {name}", lab.lang().cluster_texts().worker)
        }
        Part::Data(_) => format!("{} {name}", t.node),
        Part::Member(_) => format!("{} {name}", lab.lang().cluster_texts().member),
        _ => name,
    };
    let tab_name = match lab.tab() {
        Tab::Log => t.log_heading.to_owned(),
        Tab::Node => node.clone(),
        Tab::Messages => t.messages.to_owned(),
        Tab::Theory => lab.lang().predict().tab.to_owned(),
    };
    html! {
        <section class={class_list(&[("inspector", true), ("tall", state.is_tall)])} aria-label={t.inspector}>
            <div class="tabs">
                { tab(Tab::Log, t.log_heading, "tab-log") }
                { tab(Tab::Node, &node, "tab-node") }
                { tab(Tab::Messages, t.messages, "tab-messages") }
                { tab(Tab::Theory, lab.lang().predict().tab, "tab-theory") }
                <span class="end">
                    if lab.tab() == Tab::Log { { filters(state, lab, link) } }
                    { Button { test_id: "tall".into(), class: "raise", icon: Some(if state.is_tall { Icon::Down } else { Icon::Up }),
                        title: t.more_room, pressed: Some(state.is_tall), ..Button::default() }.html(link, Msg::ToggleTall) }
                </span>
            </div>
            <div class="tab" tabindex="0" role="region" aria-label={tab_name}>
                { match lab.tab() {
                    Tab::Log => html! {
                        <div data-testid="log">
                            { slots.all(Slot::InspectorTab(Tab::Log)) }
                            <Log rows={rows(lab, state.filter, state.only_selected)} empty={t.log_empty} tooltip={t.go_to_moment}
                                effects={link.effects.clone()} />
                        </div>
                    },
                    Tab::Node => html! { <>{ machine::view(lab, &link.effects) }{ slots.all(Slot::InspectorTab(Tab::Node)) }</> },
                    Tab::Messages => messages::view(lab, link),
                    Tab::Theory => slots.all(Slot::InspectorTab(Tab::Theory)),
                } }
            </div>
        </section>
    }
}

fn filters(state: &Inspector, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let mut filters = vec![
        (Filter::Story, t.filter_story),
        (Filter::Faults, t.filter_faults),
        (Filter::Roles, t.filter_roles),
        (Filter::Messages, t.filter_messages),
        (Filter::Requests, t.filter_requests),
        (Filter::All, t.filter_all),
    ];
    if lab.player().world().config().is_service() || state.filter == Filter::Failures {
        filters.insert(filters.len() - 1, (Filter::Failures, tier_facts::texts(lab.lang()).filter_failures));
    }
    let (on_filter, listed) = (link.clone(), filters.clone());
    let onchange = move |event: yew::Event| {
        if let Some((filter, _)) = listed.get(selected_index(&event)) {
            on_filter.emit(Msg::Filter(*filter));
        }
    };
    let selected = filters.iter().position(|(filter, _)| *filter == state.filter).unwrap_or(0);
    html! {
        <>
            <select aria-label={t.filter} data-index={selected.to_string()} {onchange}>
                { for filters.into_iter().map(|(filter, name)| html! {
                    <option selected={state.filter == filter}>{ name }</option>
                }) }
            </select>
            { Button { class: "text", text: &only(lab.lang(), &lab.names().heading(lab.lang(), lab.selected())), title: t.filter_node,
                pressed: Some(state.only_selected), ..Button::default() }.html(link, Msg::ToggleOnlySelected) }
        </>
    }
}

fn tab_button(effects: &Callback<Effect>, effect: Effect, name: &str, pressed: bool, test_id: &str) -> Html {
    html! {
        <button type="button" aria-pressed={pressed.to_string()} data-testid={test_id.to_owned()} onclick={on(effects, effect)}>
            { name.to_owned() }
        </button>
    }
}
