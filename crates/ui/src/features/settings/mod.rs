//! The Settings tab. A valid change applies at once: to the run, or to the second run of a comparison.
//!
//! The form edits a draft, which keeps an invalid value until the user has corrected it.

mod form;
#[cfg(test)]
mod page_tests;
mod product;
mod sections;
mod timings;
mod what_if;

use ha_lab_engine::scenario::{self, Scenario};
use ha_lab_view::edit::{Edit, forget_outdated_texts};
use ha_lab_view::forms::settings::{Draft, Page};
use yew::Html;

use crate::core::{Effect, Event, Feature, Lab, Link, Section, Slot, Slots, Tab};
use crate::widgets::button::Button;
use crate::widgets::fields;

#[derive(Default)]
pub struct Settings {
    /// The settings, once the tab has been shown.
    editing: Option<Editing>,
}

struct Editing {
    draft: Draft,
    /// The scenario from which the draft was made.
    original: Scenario,
    /// The pages that have settings for the draft's system.
    pages: Vec<Page>,
    /// The key of the setting whose change has yet to be applied.
    pending: Option<String>,
    /// The key of the setting whose next change starts a comparison.
    trial: Option<String>,
    /// The key of the setting that was changed last, and the scenario before that.
    previous: Option<(String, Scenario)>,
    /// The JSON pointer of the list item that is expanded.
    open_item: Option<String>,
}

#[derive(Clone)]
pub enum Msg {
    Field(fields::Msg),
    /// Applies the defaults of the real system with this index.
    Timing(usize),
    /// Chooses the product with this index, or none.
    Product(Option<usize>),
    /// The text of the product's setting with this name.
    Setting(&'static str, String),
    /// Applies what has been typed.
    Commit,
    /// Discards what hasn't been applied.
    Revert,
    /// Lets the next change of the setting with this key start a comparison, or cancels that.
    WhatIf(Option<String>),
    CompareWithPrevious,
}

/// Returns the scenario that the tab edits.
fn edited(lab: &Lab) -> &Scenario {
    lab.twin().map_or(lab, |twin| &twin.lab).player().scenario()
}

impl Feature for Settings {
    type Msg = Msg;

    fn start(&mut self, lab: &Lab, _: &Link<Msg>) {
        self.follow(lab);
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.editing.as_mut().and_then(|editing| editing.update(msg, lab)).into_iter().collect()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::RunReplaced | Event::TwinChanged | Event::Renamed => {
                self.editing.take_if(|editing| editing.scenario().as_ref() != Some(edited(lab)));
            }
            Event::PanelChanged => self.editing.iter_mut().for_each(|editing| editing.trial = None),
            _ => return Vec::new(),
        }
        self.follow(lab);
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::Toolbar => {
                let button =
                    Button { test_id: "settings-open".into(), text: lab.lang().texts().settings, ..Button::default() };
                Some(button.html(&link.effects, Effect::ShowSettings(Section::Main)))
            }
            Slot::Tab(Tab::Settings) => {
                let (editing, section) = (self.editing.as_ref()?, lab.section()?);
                let body = slots.top(Slot::Section(section)).unwrap_or_else(|| form::view(editing, section, lab, link));
                Some(sections::view(editing, section, body, lab, &link.effects))
            }
            _ => None,
        }
    }
}

impl Settings {
    fn follow(&mut self, lab: &Lab) {
        if lab.shows(Tab::Settings) && self.editing.is_none() {
            self.editing = Some(Editing::of(edited(lab), lab));
        }
    }
}

impl Editing {
    fn of(scenario: &Scenario, lab: &Lab) -> Self {
        let draft = Draft::of(scenario);
        let pages = sections::pages_of(&draft, lab.lang());
        Self { draft, original: scenario.clone(), pages, pending: None, trial: None, previous: None, open_item: None }
    }

    /// Returns the draft's scenario, if it is valid, without a built-in description that no longer applies.
    fn scenario(&self) -> Option<Scenario> {
        let mut scenario = self.draft.scenario()?;
        forget_outdated_texts(&mut scenario, &self.original);
        Some(scenario)
    }

    fn update(&mut self, msg: Msg, lab: &Lab) -> Option<Effect> {
        let is_typing = matches!(msg, Msg::Field(fields::Msg::Type(..)) | Msg::Setting(..));
        match msg {
            Msg::Field(fields::Msg::Set(pointer, value) | fields::Msg::Type(pointer, value)) => {
                self.draft.set(&pointer, value);
                self.pending = Some(pointer);
            }
            Msg::Timing(index) => {
                let timing = scenario::timings::timings().get(index)?;
                self.draft.lay(timing);
                self.pending = Some(timing.name.clone());
            }
            Msg::Product(index) => {
                self.draft.choose_product(index.and_then(|index| scenario::products::products().get(index)));
                self.pending = Some(product::KEY.to_owned());
            }
            Msg::Setting(name, text) => {
                self.draft.type_setting(name, text);
                self.pending = Some(name.to_owned());
            }
            Msg::Commit => {}
            Msg::Field(fields::Msg::OpenItem(pointer)) => self.open_item = pointer,
            Msg::Revert => *self = Self::of(edited(lab), lab),
            Msg::WhatIf(key) => self.trial = key,
            Msg::CompareWithPrevious => {
                return self.previous.take().map(|(_, before)| Effect::Compare(Box::new(before)));
            }
        }
        if is_typing { None } else { self.apply(lab) }
    }

    /// Returns the effect that applies the pending change, if the draft is valid and differs from the run.
    fn apply(&mut self, lab: &Lab) -> Option<Effect> {
        self.pending.as_ref()?;
        self.pages = sections::pages_of(&self.draft, lab.lang());
        let scenario = self.scenario()?;
        let key = self.pending.take()?;
        if scenario == *edited(lab) {
            return None;
        }
        if self.trial.take().is_some() || lab.is_half() {
            self.previous = None;
            return Some(Effect::Compare(Box::new(scenario)));
        }
        self.previous = Some((key, edited(lab).clone()));
        Some(Effect::Edit(Box::new(Edit::of_settings(lab.player(), scenario, lab.lang()))))
    }
}
