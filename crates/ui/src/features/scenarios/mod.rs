//! Choosing what to run: the dialog with built-in scenarios, own systems and files, and the suggestion of what to open next.

mod catalog;
mod files;
mod folder;
mod next_step;
mod own_systems;
#[cfg(test)]
mod page_tests;
mod transfer;

use std::cell::OnceCell;
use std::rc::Rc;

use ha_lab_import::is_configuration;
use ha_lab_typed::NoText;
use ha_lab_view::guide::{Index, search};
use yew::Html;

use self::files::FileError;
use self::next_step::Position;
use self::own_systems::OwnSystems;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Page, Slot, Slots, builtin_scenarios};
use crate::widgets::dialog;

#[derive(Default)]
pub struct Scenarios {
    /// The text of the search field.
    query: String,
    /// The search index, which is built on first use.
    index: Option<Index>,
    /// Why the last file could not be opened.
    error: Option<FileError>,
    /// Why a dropped or pasted file could not be opened, until the dialog opens to show it.
    pending_error: Option<FileError>,
    position: OnceCell<Position>,
    own: OwnSystems,
}

#[derive(Clone)]
pub enum Msg {
    Search(String),
    /// The user dropped or chose these files.
    Files(Vec<web_sys::File>),
    /// A single file has been read.
    Read(web_sys::File, Result<String, NoText>),
    Pasted(String),
    /// Opens this YAML, which has mistakes, in the text view.
    Correct(Rc<str>),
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

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let is_importing = lab.dialog() == Some(Dialog::Import);
        let import = |event| vec![Effect::Publish(event)];
        match msg {
            Msg::Search(query) => {
                self.index.get_or_insert_with(|| search(builtin_scenarios()));
                self.query = query;
            }
            Msg::Files(files) => match &files[..] {
                [] => {}
                [file] if !is_importing => {
                    let read = file.clone();
                    files::read(file, link.reform(move |text| Msg::Read(read.clone(), text)));
                }
                _ => return import(Event::ConfigurationOpened(files.into())),
            },
            Msg::Read(file, Ok(text)) if is_configuration(&text) => {
                return import(Event::ConfigurationOpened([file].into()));
            }
            Msg::Read(_, text) => return self.open(text, lab),
            Msg::Pasted(text) if is_importing || is_configuration(&text) => {
                return import(Event::ConfigurationPasted(text.into()));
            }
            // Every scenario and every link has one of these characters. Other text was pasted by accident.
            Msg::Pasted(text) if text.contains([':', '：', '#']) => return self.open(Ok(text), lab),
            Msg::Pasted(_) => {}
            Msg::Own(msg) => return self.own.update(msg),
            Msg::Correct(text) => return vec![Effect::CloseDialog, Effect::Publish(Event::ScenarioTextOpened(text))],
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.own.on_event(event, lab);
        match event {
            Event::DialogChanged => (self.query, self.error) = (String::new(), self.pending_error.take()),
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
                let body = catalog::view(self, lab, files::errors(lab, self.error.as_ref(), link), link);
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
    /// Opens a scenario, a lesson or a snapshot, or shows in the dialog why that isn't possible.
    fn open(&mut self, text: Result<String, NoText>, lab: &Lab) -> Vec<Effect> {
        let is_open = lab.dialog() == Some(Dialog::Scenarios);
        // Another page or dialog may have unsaved work.
        if !is_open && (lab.page() != Page::Lab || lab.dialog().is_some()) {
            return Vec::new();
        }
        match text.map_err(FileError::NoText).and_then(|text| files::open(&text, lab.lang())) {
            Ok(effects) => effects,
            Err(error) if is_open => {
                self.error = Some(error);
                Vec::new()
            }
            Err(error) => {
                self.pending_error = Some(error);
                vec![Effect::Open(Dialog::Scenarios)]
            }
        }
    }

    fn position(&self, lab: &Lab) -> &Position {
        self.position.get_or_init(|| Position::find(lab.player().scenario()))
    }
}
