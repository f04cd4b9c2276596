//! The scenario as YAML, a section of Settings. Typing changes the run, and changes to the run appear in the text.

#[cfg(test)]
mod tests;
mod view;

use ha_lab_view::edit::Edit;
use ha_lab_view::export::file_name;
use ha_lab_view::forms::scenario_text::ScenarioText;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::Html;

use crate::browser::{self, Store, Timeout};
use crate::core::{Effect, Event, Feature, Lab, Link, Section, Slot, Slots, migrations};
use crate::widgets::button::Button;

/// The pause in typing after which the text is read.
const PAUSE_MS: u32 = 600;
/// The storage key of the [draft](ScenarioText::draft), which survives a reload.
const TYPED: &str = "typed";
const FIELD: &str = "scenario-text";

#[derive(Default)]
pub struct TextView {
    is_open: bool,
    editor: ScenarioText,
    pause: Option<Timeout>,
    /// Whether the field gets the focus once it is rendered.
    wants_focus: bool,
}

#[derive(Clone)]
pub enum Msg {
    /// The field's whole text, and the part that was just inserted.
    Typed(String, Option<String>),
    /// The user has stopped typing.
    Paused,
    Restore,
    Revert,
    SelectLine(usize),
    Copy,
    Save,
}

impl Feature for TextView {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn start(&mut self, lab: &Lab, _: &Link<Msg>) {
        let Some(stored) = Store::Tab.get(TYPED).filter(|_| !lab.is_embedded()) else { return };
        self.editor = ScenarioText::remembering(migrations::purge_scenario_text(TYPED, &stored));
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Typed(text, inserted) => {
                if let Some(configuration) = configuration_in(&text, inserted.as_deref()) {
                    return vec![Effect::Publish(Event::ConfigurationPasted(configuration.into()))];
                }
                self.type_in(&text, lab);
                let link = link.clone();
                self.pause = Some(Timeout::new(PAUSE_MS, move || link.emit(Msg::Paused)));
            }
            Msg::Paused => return self.apply(lab),
            Msg::Restore => {
                self.editor.restore();
                browser::focus(FIELD);
                return self.apply(lab);
            }
            Msg::Revert => {
                self.editor.revert(&lab.player().as_scenario());
                browser::focus(FIELD);
            }
            Msg::SelectLine(line) => select(self.editor.span_of(line)),
            Msg::Copy => {
                let (copied, effects, t) =
                    (browser::copy(self.editor.text()), link.effects.clone(), lab.lang().text_view());
                yew::platform::spawn_local(async move {
                    effects.emit(Effect::Notify(if copied.await { t.copied } else { t.not_copied }.into()));
                });
            }
            Msg::Save => {
                let name = file_name::of_scenario(lab.player().scenario(), lab.lang(), "scenario", None, "yaml");
                return vec![Effect::Download(name, browser::data_url("application/yaml", self.editor.text()))];
            }
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::ScenarioTextOpened(text) => {
                self.type_in(text, lab);
                let mut effects = self.apply(lab);
                if !self.editor.is_applied() || !self.editor.warnings().is_empty() {
                    effects.push(Effect::ShowSettings(Section::Text));
                }
                return effects;
            }
            Event::PanelChanged => {
                let was_open = std::mem::replace(&mut self.is_open, lab.section() == Some(Section::Text));
                if self.is_open && !was_open {
                    self.editor.follow(&lab.player().as_scenario());
                }
            }
            Event::Applying(effect) if matches!(**effect, Effect::ShowSettings(Section::Text)) => {
                self.wants_focus = true;
            }
            Event::Applied | Event::RunReplaced if self.is_open => self.editor.follow(&lab.player().as_scenario()),
            Event::Rendered if std::mem::take(&mut self.wants_focus) => {
                // On a touch screen, the keyboard would cover the stage.
                if browser::matches("(pointer: coarse)") {
                    browser::focus(view::PANEL);
                } else {
                    // The cursor is at the end, but the text is read from its start.
                    browser::focus_in_place(browser::by_id(FIELD));
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        // A lesson has its own page, and a comparison has two scenarios.
        if lab.env().is_lesson || lab.twin().is_some() {
            return None;
        }
        match slot {
            Slot::Toolbar => {
                let button =
                    Button { test_id: "text-open".into(), text: lab.lang().text_view().open, ..Button::default() };
                Some(button.html(&link.effects, Effect::ShowSettings(Section::Text)))
            }
            Slot::Section(Section::Text) => Some(view::section(&self.editor, lab, link)),
            _ => None,
        }
    }
}

impl TextView {
    fn type_in(&mut self, text: &str, lab: &mut Lab) {
        let masked = ScenarioText::without_pasted_secrets(self.editor.text(), text);
        if masked.is_some() {
            lab.notify(lab.lang().text_view().masked);
        }
        self.editor.type_in(masked.as_deref().unwrap_or(text));
        if !lab.is_embedded()
            && let Some(draft) = self.editor.draft()
        {
            Store::Tab.set(TYPED, &draft);
        }
    }

    fn apply(&mut self, lab: &Lab) -> Vec<Effect> {
        let Some(scenario) = self.editor.apply(&lab.player().as_scenario()) else { return Vec::new() };
        let speed =
            Some(scenario.view.speed_permille).filter(|speed| *speed != lab.player().scenario().view.speed_permille);
        let edit = Effect::Edit(Box::new(Edit::typed(lab.player(), scenario, lab.lang())));
        std::iter::once(edit).chain(speed.map(Effect::ResetSpeed)).collect()
    }
}

/// Returns the inserted part or the whole text, if that is a product's configuration and the text is not a valid scenario.
fn configuration_in<'a>(text: &'a str, inserted: Option<&'a str>) -> Option<&'a str> {
    let is_scenario = || ha_lab_engine::scenario::read(text).is_ok();
    inserted.into_iter().chain([text]).find(|part| ha_lab_import::recognize(part).is_some()).filter(|_| !is_scenario())
}

fn select((start, end): (usize, usize)) {
    if let Some(field) = browser::by_id(FIELD).and_then(|field| field.dyn_into::<HtmlTextAreaElement>().ok()) {
        let _ = field.set_selection_range(start as u32, end as u32);
        let _ = field.focus();
    }
}
