//! Opening what the user has chosen, dropped or pasted. It is a feature of its own, so that the main module needs no parsers.

use std::rc::Rc;

use ha_lab_import::is_configuration;
use ha_lab_typed::NoText;
use yew::Html;

use super::files::{self, FileError};
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Page, Slot, Slots};

#[derive(Default)]
pub struct FileOpener {
    /// Why the last file could not be opened.
    error: Option<FileError>,
    /// Why a dropped or pasted file could not be opened, until the dialog opens to show it.
    pending_error: Option<FileError>,
}

#[derive(Clone)]
pub enum Msg {
    /// A single file has been read.
    Read(web_sys::File, Result<String, NoText>),
    /// Opens this YAML, which has mistakes, in the text view.
    Correct(Rc<str>),
}

impl Feature for FileOpener {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Read(file, Ok(text)) if file.name().to_lowercase().ends_with(".rhai") => {
                vec![Effect::Publish(Event::ProgramOpened(text.into()))]
            }
            Msg::Read(file, Ok(text)) if is_configuration(&text) => {
                vec![Effect::Publish(Event::ConfigurationOpened([file].into()))]
            }
            Msg::Read(_, text) => self.open(text, lab),
            Msg::Correct(text) => vec![Effect::CloseDialog, Effect::Publish(Event::ScenarioTextOpened(text))],
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let is_importing = lab.dialog() == Some(Dialog::Import);
        match event {
            Event::DialogChanged => self.error = self.pending_error.take(),
            Event::FilesChosen(files) => match &files[..] {
                [] => {}
                [file] if !is_importing => files::read(file, link),
                _ => return vec![Effect::Publish(Event::ConfigurationOpened(Rc::clone(files)))],
            },
            Event::TextPasted(text) if is_importing || is_configuration(text) => {
                return vec![Effect::Publish(Event::ConfigurationPasted(Rc::clone(text)))];
            }
            // Every scenario and every link has one of these characters. Other text was pasted by accident.
            Event::TextPasted(text) if text.contains([':', '：', '#']) => return self.open(Ok(text.to_string()), lab),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::FileErrors).then(|| files::errors(lab, self.error.as_ref(), link))
    }
}

impl FileOpener {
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
}
