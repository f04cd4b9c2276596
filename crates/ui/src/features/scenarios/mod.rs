//! Choosing what to run: the dialog with built-in scenarios, own systems and files, and the suggestion of what to open next.

mod catalog;
mod exports;
mod files;
mod folder;
mod markdown;
mod next_step;
mod opener;
mod own_systems;
#[cfg(test)]
mod page_tests;
#[cfg(test)]
mod saved_file_tests;
mod thumbnails;
mod transfer;

use std::cell::OnceCell;

use yew::Html;

use self::next_step::Position;
pub use self::opener::FileOpener;
use self::own_systems::OwnSystems;
pub use self::thumbnails::Thumbnails;
pub use self::transfer::Transfer;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::dialog;

#[derive(Default)]
pub struct Scenarios {
    /// The text of the search field.
    query: String,
    /// Whether all scenarios are listed, instead of the featured ones.
    shows_all: bool,
    position: OnceCell<Position>,
    own: OwnSystems,
}

#[derive(Clone)]
pub enum Msg {
    Search(String),
    ToggleAll,
    /// The user chose these files.
    Files(Vec<web_sys::File>),
    Own(own_systems::Msg),
}

impl Feature for Scenarios {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Search(query) => {
                self.query = query;
                vec![Effect::Publish(Event::Searched(self.query.as_str().into()))]
            }
            Msg::ToggleAll => {
                self.shows_all ^= true;
                Vec::new()
            }
            Msg::Files(files) => vec![Effect::Publish(Event::FilesChosen(files.into()))],
            Msg::Own(msg) => self.own.update(msg),
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.own.on_event(event, lab);
        match event {
            Event::DialogChanged => (self.query, self.shows_all) = (String::new(), false),
            Event::RunReplaced => _ = self.position.take(),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::NextStep if !lab.has_script() => Some(next_step::view(self.position(lab), lab, &link.effects)),
            Slot::Dialog(Dialog::Scenarios) => {
                let t = lab.lang().texts();
                let body = catalog::view(self, lab, link, slots);
                let footer = files::buttons(lab, link);
                let content = dialog::Content {
                    title: t.choose_scenario,
                    description: t.choose_explain,
                    body,
                    footer,
                    ..Default::default()
                };
                Some(content.html(lab, &link.effects, slots))
            }
            _ => None,
        }
    }
}

impl Scenarios {
    fn position(&self, lab: &Lab) -> &Position {
        self.position.get_or_init(|| Position::find(lab.player().scenario()))
    }
}
