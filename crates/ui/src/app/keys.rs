//! Keyboard shortcuts. Features can add their own with [`Feature::shortcut`](crate::core::Feature::shortcut).

use ha_lab_engine::player::StepBy;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{SimTime, Status};
use ha_lab_systems::ha::Part;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, KeyboardEvent};

use super::{App, Msg};
use crate::browser;
use crate::core::{Dialog, Effect, Key, Lab, MainView, Page, Shortcut, Tab};

impl App {
    /// Returns the message for a key press, unless the key belongs to an input field, a dialog or the browser.
    pub(super) fn shortcut(&self, event: &KeyboardEvent) -> Option<Msg> {
        let lab = &self.lab;
        // In a small frame, the keys belong to the page around it.
        if lab.is_small_frame() || !lab.has_started() {
            return None;
        }
        let name = event.key();
        // The browser closes an enlarged picture itself, unless the key is taken from it.
        if name == "Escape" && browser::has_open_popover() {
            return None;
        }
        if name == "Escape" && lab.dialog().is_none() && lab.popover() {
            return Some(Msg::Effect(Effect::CloseTopmost));
        }
        let tag = event.target().and_then(|target| target.dyn_into::<Element>().ok()).map(|element| element.tag_name());
        let tag = tag.as_deref().unwrap_or_default();
        let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
        // A presenter's clicker works wherever the focus is.
        let is_clicker = lab.env().mode.is_presenter() && name.starts_with("Page");
        let is_taken = lab.dialog().is_some() || matches!(tag, "INPUT" | "SELECT" | "TEXTAREA");
        if has_modifier || is_taken && !is_clicker {
            return None;
        }
        let key = Key { name, shift: event.shift_key(), on_control: !matches!(tag, "BODY" | "MAIN" | "HTML") };
        self.key_message(&key, tag)
    }

    /// Returns the message for a shortcut that was pressed on an element with this tag.
    pub(super) fn key_message(&self, key: &Key, tag: &str) -> Option<Msg> {
        let lab = &self.lab;
        match self.features.shortcut(key, lab) {
            Shortcut::Send(envelope) => return Some(Msg::Feature(envelope)),
            Shortcut::Blocked => return None,
            Shortcut::Unhandled => {}
        }
        match key.name.as_str() {
            // Space presses a button that was reached with Tab. After a click, the stage has the focus.
            " " if matches!(tag, "BUTTON" | "SUMMARY") => None,
            _ => effect(key, lab).map(Msg::Effect),
        }
    }
}

fn effect(key: &Key, lab: &Lab) -> Option<Effect> {
    Some(match key.name.as_str() {
        "v" => Effect::Navigate(if lab.page() == Page::Lab { Page::CALCULATOR } else { Page::Lab }),
        "l" => Effect::ToggleLanguage,
        "t" => Effect::ToggleTheme,
        "?" => Effect::Open(Dialog::Help),
        _ if lab.page() == Page::Lab => return lab_effect(key, lab),
        _ => return None,
    })
}

fn lab_effect(key: &Key, lab: &Lab) -> Option<Effect> {
    let world = lab.player().world();
    let on = Target::of(&world.config().layout, lab.selected());
    let status = world.machine(lab.selected()).status();
    let step = if key.shift { StepBy::KeyEvent } else { StepBy::Event };
    Some(match key.name.as_str() {
        " " | "p" => Effect::TogglePlay,
        "ArrowRight" => Effect::StepForward(step),
        "ArrowLeft" => Effect::StepBack(step),
        "." => Effect::Faster,
        "," => Effect::Slower,
        "Home" => Effect::Seek(SimTime::ZERO),
        "End" => Effect::SeekEnd,
        "u" => Effect::Undo,
        "U" => Effect::Redo,
        "r" => Effect::Restart { new_seed: false },
        "R" => Effect::Restart { new_seed: true },
        "k" if status.has_process() => Effect::Act(Action::MachineCrash { on }),
        "k" => Effect::Act(Action::Restart { on }),
        "f" if status == Status::Frozen => Effect::Act(Action::Thaw { on }),
        "f" => Effect::Act(Action::Freeze { on }),
        "m" => Effect::Open(Dialog::Faults(lab.selected())),
        "n" => {
            let tabs = lab.tabs();
            let next = tabs.iter().cycle().skip_while(|tab| !lab.shows(**tab)).nth(1).filter(|_| lab.details());
            Effect::ShowTab(next.copied().unwrap_or(Tab::Metrics))
        }
        "N" => Effect::TogglePanelSize,
        "o" => Effect::Open(Dialog::Scenarios),
        "s" => Effect::ShowTab(Tab::Settings),
        "i" if !lab.is_stage_only() => Effect::ToggleDetails,
        "g" => Effect::ToggleSlowAtFaults,
        "y" => Effect::Open(Dialog::Share),
        "d" if !lab.is_stage_only() => Effect::ShowMainView(match lab.main_view() {
            MainView::Stage => MainView::Spacetime,
            MainView::Spacetime => MainView::Stage,
        }),
        "Escape" if lab.highlight().event.is_some() => Effect::Highlight(None),
        "Escape" if lab.shows(Tab::Why) => Effect::ToggleDetails,
        "Escape" => Effect::Dismiss,
        digit => {
            let number = digit.parse::<usize>().ok().filter(|number| (1..=9).contains(number))?;
            let mut nodes = lab.plan().places.iter().filter(|place| matches!(place.part, Part::Data(_)));
            Effect::Select(nodes.nth(number - 1)?.machine)
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn press(name: &str, lab: &Lab) -> Option<Effect> {
        effect(&Key { name: name.into(), shift: false, on_control: false }, lab)
    }

    #[test]
    fn k_kills_the_selected_machine_and_then_restarts_it() {
        let mut lab = Lab::with_builtin("crash");
        lab.seek_silently(SimTime::from_us(1_000_000));
        let Some(Effect::Act(kill @ Action::MachineCrash { .. })) = press("k", &lab) else {
            panic!("expected a crash")
        };
        lab.act(kill);
        assert!(matches!(press("k", &lab), Some(Effect::Act(Action::Restart { .. }))));
    }

    #[test]
    fn the_calculator_has_no_playback_keys() {
        let mut lab = Lab::with_builtin("crash");
        lab.show_page(Page::CALCULATOR);
        assert!(press(" ", &lab).is_none());
        assert!(matches!(press("v", &lab), Some(Effect::Navigate(Page::Lab))));
    }
}
