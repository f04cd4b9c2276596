//! The settings dialog. Its changes are a draft, and the run stays as it is until they are applied.

mod pages;
mod product;
mod timings;

use ha_lab_engine::scenario;
use ha_lab_view::forms::settings::{Draft, Page};
use yew::Html;

use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::fields;

#[derive(Default)]
pub struct Settings {
    draft: Option<Draft>,
    /// The JSON pointer of the list item that is expanded.
    open_item: Option<String>,
}

#[derive(Clone)]
pub enum Msg {
    Field(fields::Msg),
    /// Replaces the whole document with this text.
    Document(String),
    /// Applies the defaults of the real system with this index.
    Timing(usize),
    /// Chooses the product with this index, or none.
    Product(Option<usize>),
    /// Sets the product's setting with this name to a text.
    Setting(&'static str, String),
    Apply,
    /// Runs the draft beside the current run.
    Compare,
}

impl Feature for Settings {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let Some(draft) = &mut self.draft else { return Vec::new() };
        match msg {
            Msg::Field(fields::Msg::Set(pointer, value)) => draft.set(&pointer, value),
            Msg::Field(fields::Msg::OpenItem(pointer)) => self.open_item = pointer,
            Msg::Document(text) => draft.type_in(text),
            Msg::Timing(index) => {
                if let Some(timing) = scenario::timings::timings().get(index) {
                    draft.lay(timing);
                }
            }
            Msg::Product(index) => {
                draft.choose_product(index.and_then(|index| scenario::products::products().get(index)));
            }
            Msg::Setting(name, text) => draft.type_setting(name, text),
            Msg::Apply => {
                let Some(mut scenario) = draft.scenario() else { return Vec::new() };
                scenario.forget_story_of(lab.player().scenario());
                return vec![Effect::Reconfigure(Box::new(scenario))];
            }
            Msg::Compare => return draft.scenario().map(Box::new).map(Effect::Compare).into_iter().collect(),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match (event, lab.dialog()) {
            (Event::DialogChanged, Some(Dialog::Settings(_))) => {
                self.draft.get_or_insert_with(|| Draft::of(lab.player().scenario()));
            }

            (Event::DialogChanged, None) => *self = Self::default(),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::Toolbar => {
                let button =
                    Button { test_id: "settings-open".into(), text: lab.lang().texts().settings, ..Button::default() };
                Some(button.html(&link.effects, Effect::Open(Dialog::Settings(Page::System))))
            }
            Slot::Dialog(Dialog::Settings(page)) => {
                Some(pages::view(lab, self.draft.as_ref()?, self.open_item.as_deref(), page, link, slots))
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn opened(lab: &mut Lab) -> Settings {
        let mut settings = Settings::default();
        lab.set_dialog(Some(Dialog::Settings(Page::System)));
        settings.on_event(&Event::DialogChanged, lab, &Link::noop());
        settings
    }

    #[test]
    fn only_a_valid_draft_is_applied() {
        let mut lab = Lab::with_builtin("crash");
        let mut settings = opened(&mut lab);
        let mut apply = |seed| {
            settings.update(Msg::Field(fields::Msg::Set("/seed".into(), seed)), &mut lab, &Link::noop());
            settings.update(Msg::Apply, &mut lab, &Link::noop())
        };
        assert!(apply(json!("many")).is_empty());
        assert!(matches!(&apply(json!(77))[..], [Effect::Reconfigure(scenario)] if scenario.seed == 77));
    }

    #[test]
    fn closing_the_dialog_discards_the_draft() {
        let mut lab = Lab::with_builtin("crash");
        let mut settings = opened(&mut lab);
        lab.set_dialog(None);
        settings.on_event(&Event::DialogChanged, &mut lab, &Link::noop());
        assert!(settings.update(Msg::Apply, &mut lab, &Link::noop()).is_empty());
    }
}
