//! The menu's item for the import, which is there before the importer has loaded.

use std::convert::Infallible;

use yew::Html;

use crate::core::{Dialog, Effect, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;

#[derive(Default)]
pub struct ImportButton;

impl Feature for ImportButton {
    type Msg = Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, _: Slots) -> Option<Html> {
        (slot == Slot::Toolbar).then(|| {
            Button { test_id: "import-open".into(), text: lab.lang().import_dialog().open, ..Button::default() }
                .html(&link.effects, Effect::Open(Dialog::Import))
        })
    }
}
