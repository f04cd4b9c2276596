//! Opening what the user has chosen, dropped or pasted. It is a feature of its own, so that the main module needs no parsers.

use std::rc::Rc;

use ha_lab_import::is_configuration;
use ha_lab_typed::NoText;
use ha_lab_view::lesson::markdown_file::{MarkdownName, has_lab_block};
use ha_lab_view::lesson::picture_files::is_picture;
use yew::Html;

use super::files::{self, FileError};
use super::{exports, markdown};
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
    /// The name and the content of a single file.
    Read(String, Result<String, NoText>),
    /// One more of several files has been read.
    ReadSeveral(markdown::Reading),
    /// A single file has turned out to be a product's configuration.
    Import(web_sys::File),
    /// Opens this YAML, which has mistakes, in the text view.
    Correct(Rc<str>),
}

impl Feature for FileOpener {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Read(name, Ok(text)) if is_program(&name) => vec![Effect::Publish(Event::ProgramOpened(text.into()))],
            Msg::Read(name, content) if let Some(export) = exports::of_file(&name, &content) => {
                self.refuse(FileError::Export(export), lab)
            }
            Msg::Read(name, Ok(text)) if let Some(name) = MarkdownName::of(&name) => {
                markdown::open(vec![(name, text)], Vec::new())
            }
            Msg::ReadSeveral(reading) => reading.advance(link).unwrap_or_else(|error| self.refuse(error, lab)),
            Msg::Read(_, Ok(text)) => self.open(&text, lab),
            Msg::Read(_, Err(why)) => self.refuse(FileError::NoText(why), lab),
            Msg::Import(file) => vec![Effect::Publish(Event::ConfigurationOpened([file].into()))],
            Msg::Correct(text) => vec![Effect::CloseDialog, Effect::Publish(Event::ScenarioTextOpened(text))],
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let is_importing = lab.dialog() == Some(Dialog::Import);
        match event {
            Event::DialogChanged => self.error = self.pending_error.take(),
            Event::FilesChosen(files) => match &files[..] {
                [] => {}
                _ if is_importing => return vec![Effect::Publish(Event::ConfigurationOpened(Rc::clone(files)))],
                _ if lab.has_editor() && files.iter().all(|file| is_picture(&file.name())) => {
                    return vec![Effect::Publish(Event::PicturesDropped(Rc::clone(files)))];
                }
                [file] => files::read(file, link),
                _ => return self.update(Msg::ReadSeveral(markdown::Reading::new(Rc::clone(files))), lab, link),
            },
            Event::TextPasted(text) if is_importing || is_configuration(text) && !has_lab_block(text) => {
                return vec![Effect::Publish(Event::ConfigurationPasted(Rc::clone(text)))];
            }
            // Every scenario and every link has one of these characters. Other text was pasted by accident.
            Event::TextPasted(text) if text.contains([':', '：', '#']) && expects_paste(lab) => {
                return match exports::of_text(text) {
                    Some(export) => self.refuse(FileError::Export(export), lab),
                    None => self.open(text, lab),
                };
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::FileErrors).then(|| files::errors(lab, self.error.as_ref(), link))
    }
}

impl FileOpener {
    /// Opens a document on the page where it belongs, or shows why that isn't possible.
    fn open(&mut self, text: &str, lab: &Lab) -> Vec<Effect> {
        files::open(text, lab).unwrap_or_else(|error| self.refuse(error, lab))
    }

    /// Shows an error in the dialog.
    fn refuse(&mut self, error: FileError, lab: &Lab) -> Vec<Effect> {
        if lab.dialog() == Some(Dialog::Scenarios) {
            self.error = Some(error);
            return Vec::new();
        }
        self.pending_error = Some(error);
        vec![Effect::Open(Dialog::Scenarios)]
    }
}

/// Whether pasted text is meant to be opened. On another page or in another dialog, it has probably missed a field.
fn expects_paste(lab: &Lab) -> bool {
    lab.dialog().map_or(lab.page() == Page::Lab, |dialog| dialog == Dialog::Scenarios)
}

fn is_program(name: &str) -> bool {
    exports::has_extension(name, "rhai")
}

/// Whether a file is a product's configuration, and not one of the page's own files that quotes one.
pub fn is_for_import(name: &str, content: &Result<String, NoText>) -> bool {
    let is_only_configuration = |text| is_configuration(text) && !has_lab_block(text);
    !is_program(name)
        && exports::of_file(name, content).is_none()
        && content.as_deref().is_ok_and(is_only_configuration)
}
