//! Editing the system on the stage: the button that adds a node, the items of a machine's menu, and the quick settings.

mod controls;
mod menu;
#[cfg(test)]
mod page_tests;

use std::cell::OnceCell;

use ha_lab_sim::MachineId;
use ha_lab_view::edit::{self, Addition, Edit, QuickSetting};
use yew::Html;

pub use self::controls::Controls;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};

#[derive(Default)]
pub struct Editor {
    /// The quick settings of the current scenario, in the current language.
    settings: OnceCell<Vec<QuickSetting>>,
    /// The text of the name field, once it has been changed.
    typed: Option<String>,
    /// Why the typed name was refused.
    error: Option<String>,
    /// The selection at the last event. The name field in the side panel belongs to it.
    selected: Option<MachineId>,
}

#[derive(Clone)]
pub enum Msg {
    /// Removes the data node with this index.
    Remove(u8),
    Type(String),
    /// Gives a machine the typed name.
    Rename(MachineId),
}

impl Feature for Editor {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Remove(index) => {
                vec![edit::remove_node(lab.player(), index, lab.names(), lab.lang()).map_or_else(Effect::Notify, apply)]
            }
            Msg::Type(text) => {
                (self.typed, self.error) = (Some(text), None);
                Vec::new()
            }
            Msg::Rename(machine) => {
                match self.typed.as_deref().map(|typed| edit::rename(lab.player(), machine, typed, lab.lang())) {
                    Some(Ok(Some(edit))) => vec![apply(edit)],
                    Some(Err(why)) => {
                        self.error = Some(why);
                        Vec::new()
                    }
                    None | Some(Ok(None)) => lab.menu().map(Effect::ToggleMenu).into_iter().collect(),
                }
            }
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::RunReplaced | Event::LanguageChanged) {
            self.settings.take();
        }
        let resets_name = match event {
            Event::Applying(effect) => {
                matches!(**effect, Effect::ToggleMenu(_) | Effect::ToggleDetails | Effect::Inspect(_))
            }
            event => matches!(event, Event::RunReplaced | Event::Renamed),
        };
        if self.selected.replace(lab.selected()) != Some(lab.selected()) || resets_name {
            (self.typed, self.error) = (None, None);
        }
        match *event {
            Event::NodeRequested => add_node(lab),
            Event::QuickSettingChosen(setting, value) => self.select(setting, value, lab),
            _ => Vec::new(),
        }
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        if !lab.is_editable() {
            return None;
        }
        match slot {
            Slot::QuickSettings => Some(self.quick_settings(lab, link)),
            Slot::MachineMenu(machine) => Some(menu::items(self, lab, machine, link)),
            _ => None,
        }
    }
}

impl Editor {
    fn settings(&self, lab: &Lab) -> &[QuickSetting] {
        self.settings.get_or_init(|| edit::quick_settings(lab.player().scenario(), lab.lang()))
    }

    fn quick_settings(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let settings = if lab.has_script() { &[] } else { self.settings(lab) };
        // The first screen has few controls, and replication matters only after a fault or with the logs.
        let is_first_screen = lab.is_default_scenario() && lab.player().actions().is_empty() && !lab.shows_logs();
        let settings = settings.iter().take(if is_first_screen { 1 } else { usize::MAX });
        controls::quick_settings(settings.map(QuickSetting::to_select), &link.effects)
    }

    fn select(&self, setting: usize, value: usize, lab: &Lab) -> Vec<Effect> {
        let edit = self.settings(lab).get(setting).and_then(|setting| setting.select(value, lab.player(), lab.lang()));
        let compare = Box::new(Effect::Compare(Box::new(lab.player().scenario().clone())));
        let offer = Effect::Offer(ha_lab_text::inspector::panel::texts(lab.lang()).compare_with_before, compare);
        edit.map_or_else(Vec::new, |edit| vec![apply(edit), offer])
    }
}

fn apply(edit: Edit) -> Effect {
    Effect::Edit(Box::new(edit))
}

fn add_node(lab: &Lab) -> Vec<Effect> {
    match edit::add_node(lab.player(), lab.names(), lab.lang()) {
        // An action in the past has a notice of its own.
        Ok(Addition::Live(_)) if lab.player().actions_done() < lab.player().actions().len() => {
            vec![Effect::Act(edit::add_action(lab.player()))]
        }
        Ok(Addition::Live(notice)) => vec![Effect::Act(edit::add_action(lab.player())), Effect::Notify(notice)],
        Ok(Addition::Edit(edit)) => vec![apply(edit)],
        Err(why) => vec![Effect::Notify(why)],
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Target};
    use ha_lab_sim::SimTime;

    use super::*;

    fn send(editor: &mut Editor, lab: &mut Lab, msg: Msg) {
        apply_all(editor.update(msg, lab, &Link::noop()), lab);
    }

    fn publish(editor: &mut Editor, lab: &mut Lab, event: &Event) {
        apply_all(editor.on_event(event, lab, &Link::noop()), lab);
    }

    fn apply_all(effects: Vec<Effect>, lab: &mut Lab) {
        for effect in effects {
            match effect {
                Effect::Edit(edit) => lab.edit(*edit),
                Effect::Act(action) => lab.act(action),
                _ => {}
            }
        }
        lab.follow_machines();
    }

    #[test]
    fn a_node_is_drawn_only_after_it_was_added() {
        let (mut editor, mut lab) = (Editor::default(), Lab::with_builtin("crash"));
        let before = lab.plan().places.len();
        lab.seek_silently(SimTime::from_us(2_000_000));
        publish(&mut editor, &mut lab, &Event::NodeRequested);
        assert_eq!(lab.plan().places.len(), before + 1);
        lab.select_on_stage(lab.player().run().layout().data[3]);
        lab.seek(SimTime::from_us(1_000_000));
        assert_eq!((lab.plan().places.len(), lab.selected().index()), (before, 0));
    }

    #[test]
    fn in_a_partition_a_node_joins_the_side_of_the_button() {
        let (mut editor, mut lab) = (Editor::default(), Lab::with_builtin("crash"));
        let others =
            vec![Target::Node(1), Target::Node(2), Target::Proxy(0), Target::ClientGroup(0), Target::ClientGroup(1)];
        lab.act(Action::Partition { groups: vec![vec![Target::Node(0)], others] });
        publish(&mut editor, &mut lab, &Event::NodeRequested);
        let (network, data) = (lab.player().world().network(), &lab.player().run().layout().data);
        assert_eq!([0, 1, 2].map(|other| network.passes(data[other], data[3])), [false, true, true]);
    }

    #[test]
    fn edits_and_actions_are_undone_and_redone_in_order() {
        let (mut editor, mut lab) = (Editor::default(), Lab::with_builtin("crash"));
        let state = |lab: &Lab| (lab.player().scenario().clone(), lab.player().actions().to_vec());
        let mut states = vec![state(&lab)];
        publish(&mut editor, &mut lab, &Event::NodeRequested);
        states.push(state(&lab));
        send(&mut editor, &mut lab, Msg::Type("db-1".into()));
        send(&mut editor, &mut lab, Msg::Rename(MachineId::from_index(0)));
        states.push(state(&lab));
        publish(&mut editor, &mut lab, &Event::QuickSettingChosen(0, 0));
        states.push(state(&lab));
        lab.act(Action::Freeze { on: Target::Node(1) });
        states.push(state(&lab));
        assert!(states.windows(2).all(|pair| pair[0] != pair[1]));
        for expected in states.iter().rev().skip(1) {
            lab.undo();
            assert_eq!(state(&lab), *expected);
        }
        assert!(!lab.can_undo());
        for expected in &states[1..] {
            lab.redo();
            assert_eq!(state(&lab), *expected);
        }
        assert!(!lab.can_redo());
    }
}
