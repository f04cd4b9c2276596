//! Choosing what to run: the dialog with built-in scenarios, own systems and files, and the suggestion of what to open next.

mod catalog;
mod files;
mod folder;
mod next_step;
mod opener;
mod own_systems;
#[cfg(test)]
mod page_tests;
mod transfer;

use std::cell::OnceCell;

use ha_lab_view::guide::{Index, search};
use yew::Html;

use self::next_step::Position;
pub use self::opener::FileOpener;
use self::own_systems::OwnSystems;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots, builtin_scenarios};
use crate::widgets::dialog;

#[derive(Default)]
pub struct Scenarios {
    /// The text of the search field.
    query: String,
    /// The search index, which is built on first use.
    index: Option<Index>,
    position: OnceCell<Position>,
    own: OwnSystems,
}

#[derive(Clone)]
pub enum Msg {
    Search(String),
    /// The user dropped or chose these files.
    Files(Vec<web_sys::File>),
    Pasted(String),
    Own(own_systems::Msg),
}

impl Feature for Scenarios {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn start(&mut self, lab: &Lab, link: &Link<Msg>) {
        if !lab.is_embedded() && !lab.is_audience() {
            transfer::listen(link);
        }
    }

    fn update(&mut self, msg: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Search(query) => {
                self.index.get_or_insert_with(|| search(builtin_scenarios()));
                self.query = query;
                Vec::new()
            }
            Msg::Files(files) => vec![Effect::Publish(Event::FilesChosen(files.into()))],
            Msg::Pasted(text) => vec![Effect::Publish(Event::TextPasted(text.into()))],
            Msg::Own(msg) => self.own.update(msg),
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.own.on_event(event, lab);
        match event {
            Event::DialogChanged => self.query.clear(),
            Event::RunReplaced => _ = self.position.take(),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::NextStep => Some(next_step::view(self.position(lab), lab, &link.effects)),
            Slot::Dialog(Dialog::Scenarios) => {
                let t = lab.lang().texts();
                let body = catalog::view(self, lab, slots.all(Slot::FileErrors), link);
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
