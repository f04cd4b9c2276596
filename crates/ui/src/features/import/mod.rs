//! Importing configuration files: the lab runs their system, and a dialog shows its review.
//!
//! Invariant: the files' text stays in this feature's memory. Only the scenario reaches the lab, and so storage and links.

mod button;
mod files;
mod input;
#[cfg(test)]
mod page_tests;
mod questions;
mod report;
mod review;
mod view;

use ha_lab_engine::scenario::Scenario;
use ha_lab_import::{CountSource, ImportError, NodeCount, Options, Problem, import_reached_app as import};
use ha_lab_view::export::file_name;
use ha_lab_view::results::weak_spots;
use ha_lab_view::text::review::ReviewTexts;
use yew::Html;

pub use self::button::ImportButton;
use self::files::{Decoded, EXAMPLE, Files, Read};
use self::review::{Reviewed, Run};
use crate::browser;
use crate::browser::pool::PoolMessage;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Page, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::weak_spots::{OPENED, way_back};

#[derive(Default)]
pub struct Importer {
    files: Files,
    options: Options,
    /// The system of the files, or why they have none. `None` without files.
    outcome: Option<Result<Reviewed, ImportError>>,
    /// The text in the box for pasting, while that is open.
    pasted: Option<String>,
    shown: Shown,
    /// The scenario that represents this import among the user's systems.
    listed: Option<Box<Scenario>>,
    /// Whether the lab is returning from another page, which closes the dialog.
    is_returning: bool,
    /// The id of the element that gets the focus once it is rendered.
    focus: Option<&'static str>,
}

/// What the lab runs.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Shown {
    #[default]
    Other,
    /// The imported system.
    System,
    /// The run that was opened last from the review.
    Replay,
}

#[derive(Clone)]
pub enum Msg {
    Chosen(Vec<web_sys::File>),
    Read(Vec<Decoded>),
    Example,
    Remove(usize),
    /// Brings back the files that the last ones replaced.
    KeepBoth,
    TogglePasting,
    Typed(String),
    AddPasted,
    Nodes(usize),
    Startup(Option<ha_lab_sim::Micros>),
    Sentinels(usize),
    DcsMembers(usize),
    ScriptStops(Option<bool>),
    /// Puts the machine with this name on the shared host with this index, or on its own.
    Host(String, Option<usize>),
    /// Imports this section for the choice with this index.
    Pick(usize, String),
    /// Closes the dialog, with the imported system running. A broken one runs as if it were fixed.
    Run,
    Open(Run),
    /// Returns from a run to the review.
    Back,
    /// Starts the review again, after its workers have failed.
    Retry,
    Save,
    Worker(PoolMessage),
}

impl Feature for Importer {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Chosen(files) => {
                self.begin_adding(lab);
                self.files.read(&files, link.reform(Msg::Read));
            }
            Msg::Read(files) => {
                let files = self.files.note_encodings(files);
                return self.add(files, lab, link);
            }
            Msg::Example => {
                self.begin_adding(lab);
                return self.add(EXAMPLE.map(|(name, text)| (name.into(), Ok(text.into()))).into(), lab, link);
            }
            Msg::Remove(index) => {
                self.files.remove(index);
                return self.files_changed(lab, link);
            }
            Msg::KeepBoth => {
                self.files.keep_both();
                return self.files_changed(lab, link);
            }
            Msg::TogglePasting => {
                self.pasted = self.pasted.is_none().then(String::new);
                self.focus = Some(input::PASTE_BOX);
            }
            Msg::Typed(text) => self.pasted = Some(text),
            Msg::AddPasted => {
                let text = self.pasted.take().unwrap_or_default();
                return self.add_pasted(text, lab, link);
            }
            Msg::Nodes(count) => {
                self.options.nodes = Some(count);
                return self.answered(lab, link);
            }
            Msg::Startup(us) => {
                self.options.startup_us = us;
                return self.import(lab, link);
            }
            Msg::Sentinels(count) => {
                self.options.sentinels = Some(count);
                return self.answered(lab, link);
            }
            Msg::DcsMembers(count) => {
                self.options.dcs_members = Some(count);
                return self.answered(lab, link);
            }
            Msg::ScriptStops(answer) => {
                self.options.script_stops_keepalived = answer;
                return self.import(lab, link);
            }
            Msg::Host(name, host) => {
                questions::move_to_host(&mut self.options.same_host, name, host);
                return self.import(lab, link);
            }
            Msg::Pick(index, name) => {
                if let Some(Ok(Reviewed { import, .. })) = &self.outcome {
                    self.options.pick.retain(|picked| !import.choices[index].names.contains(picked));
                }
                self.options.pick.push(name.clone());
                // The other answers may be about a product that is no longer imported.
                if import(&self.files.list, &self.options).is_err() {
                    self.options = Options::default();
                    self.options.pick.push(name);
                }
                return self.import(lab, link);
            }
            Msg::Back => {
                self.focus = Some(OPENED);
                return vec![Effect::EndExcursion, Effect::Dismiss, Effect::TogglePlay, Effect::Open(Dialog::Import)];
            }
            Msg::Retry => return self.import(lab, link),
            Msg::Run => {
                let load = if self.shown == Shown::System { Vec::new() } else { self.load(lab) };
                lab.play();
                return load.into_iter().chain([Effect::CloseDialog]).collect();
            }
            Msg::Open(run) => {
                let excursion = self.reviewed_mut().and_then(|reviewed| reviewed.open(run));
                return excursion
                    .map_or_else(Vec::new, |run| vec![Effect::StartExcursion(Box::new(run)), Effect::TogglePlay]);
            }
            Msg::Save => return self.reviewed().map(|reviewed| download(reviewed, lab)).into_iter().collect(),
            Msg::Worker(message) => {
                if let Some(reviewed) = self.reviewed_mut() {
                    reviewed.handle(message);
                }
            }
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let has_unsaved_work = lab.dialog() == Some(Dialog::HandIn);
        match event {
            Event::ConfigurationOpened(files) if !has_unsaved_work => {
                return self.update(Msg::Chosen(files.to_vec()), lab, link);
            }
            Event::ConfigurationPasted(text) if !has_unsaved_work => {
                return self.add_pasted(text.to_string(), lab, link);
            }
            Event::PageChanged if std::mem::take(&mut self.is_returning) => return vec![Effect::Open(Dialog::Import)],
            Event::RunReplaced => {
                let scenario = lab.player().scenario();
                self.shown = match self.reviewed() {
                    Some(reviewed) if reviewed.is_replay(scenario) => Shown::Replay,
                    Some(reviewed) if weak_spots::is_same_system(&reviewed.import.scenario, scenario) => Shown::System,
                    _ => Shown::Other,
                };
            }
            Event::Rendered => self.focus.take().into_iter().for_each(browser::focus),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let t = lab.lang().import_dialog();
        let open = |button: Button| button.html(&link.effects, Effect::Open(Dialog::Import));
        match slot {
            Slot::Dialog(Dialog::Import) => Some(view::dialog(self, lab, link, slots)),
            Slot::Banner if lab.dialog() == Some(Dialog::Import) => Some(report::printed(self.reviewed()?, lab)),
            Slot::StageTools if lab.is_editable() => match self.shown {
                Shown::Other => None,
                Shown::System => {
                    let (text, icon) = (ReviewTexts::of(lab.lang()).title, Some(Icon::Book));
                    Some(open(Button { test_id: "import-review".into(), text, icon, ..Button::default() }))
                }
                Shown::Replay => {
                    Some(way_back("import", t.back, self.reviewed()?.result(lab.lang())?, link, Msg::Back))
                }
            },
            _ => None,
        }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Worker(_))
    }
}

impl Importer {
    fn reviewed(&self) -> Option<&Reviewed> {
        self.outcome.as_ref()?.as_ref().ok()
    }

    fn reviewed_mut(&mut self) -> Option<&mut Reviewed> {
        self.outcome.as_mut()?.as_mut().ok()
    }

    /// Prepares for more files. They join those in the open dialog, unless those are the example.
    fn begin_adding(&mut self, lab: &Lab) {
        self.files.refused.clear();
        self.files.replaced.clear();
        if lab.dialog() != Some(Dialog::Import) || self.files.is_example() {
            (self.files, self.options, self.listed) = Default::default();
        }
    }

    fn add_pasted(&mut self, text: String, lab: &Lab, link: &Link<Msg>) -> Vec<Effect> {
        self.begin_adding(lab);
        self.files.add((lab.lang().import_dialog().pasted.to_owned(), Ok(text)));
        self.add(Vec::new(), lab, link)
    }

    fn add(&mut self, files: Vec<Read>, lab: &Lab, link: &Link<Msg>) -> Vec<Effect> {
        self.files.add_all(files);
        std::iter::once(Effect::Open(Dialog::Import)).chain(self.files_changed(lab, link)).collect()
    }

    /// Imports the files, without those of the user's answers that they have made obsolete.
    fn files_changed(&mut self, lab: &Lab, link: &Link<Msg>) -> Vec<Effect> {
        let files = &self.files.list;
        if self.options != Options::default() {
            if let Ok(plain) = import(files, &Options::default()) {
                let is_open = |machines: &NodeCount| machines.source == CountSource::Assumed;
                self.options.dcs_members.take_if(|_| !plain.dcs_members.as_ref().is_some_and(is_open));
                self.options.script_stops_keepalived.take_if(|_| !plain.asks_about_script());
                self.options.nodes.take_if(|_| !is_open(&plain.nodes));
                self.options.sentinels.take_if(|_| !plain.sentinels.as_ref().is_some_and(is_open));
            }
            if import(files, &self.options).is_err() {
                self.options = Options::default();
            }
        }
        // The control that was used may be gone, and the result starts at the top.
        self.focus = Some(view::TOP);
        self.import(lab, link)
    }

    /// Imports the files with a new number of machines, and takes those that are gone off their hosts.
    fn answered(&mut self, lab: &Lab, link: &Link<Msg>) -> Vec<Effect> {
        while let Err(ImportError { problem: Problem::NoSuchMachine(name, _), .. }) =
            import(&self.files.list, &self.options)
        {
            questions::move_to_host(&mut self.options.same_host, name, None);
        }
        self.import(lab, link)
    }

    /// Imports the files, starts their review, and has the lab run their system unless that is broken.
    fn import(&mut self, lab: &Lab, link: &Link<Msg>) -> Vec<Effect> {
        let mut imported = (!self.files.list.is_empty()).then(|| import(&self.files.list, &self.options));
        if let Some(Ok(imported)) = &mut imported {
            self.files.products =
                imported.files.iter().map(|(_, product)| product.map(|product| product.title.as_str())).collect();
            imported.files.extend(self.files.skipped.iter().map(|name| (name.clone(), None)));
        }
        self.outcome = imported.map(|imported| Ok(Reviewed::start(imported?, &link.reform(Msg::Worker))));
        self.shown = Shown::Other;
        let load = if self.reviewed().is_some_and(|reviewed| !reviewed.import.is_broken()) {
            self.load(lab)
        } else {
            Vec::new()
        };
        self.is_returning = !load.is_empty() && lab.page() != Page::Lab;
        load
    }

    /// Has the lab run the imported system, and lists it among the user's systems.
    fn load(&mut self, lab: &Lab) -> Vec<Effect> {
        let Some(reviewed) = self.reviewed() else { return Vec::new() };
        let scenario = Box::new(ha_lab_view::results::import::scenario(&reviewed.import));
        let load = Effect::LoadUndoably(scenario.clone(), lab.lang().import_dialog().undo_title);
        let is_new = !self.files.is_example() && self.listed.as_ref() != Some(&scenario);
        let changed = is_new.then(|| Effect::Publish(Event::SystemChanged(self.listed.replace(scenario))));
        std::iter::once(load).chain(changed).collect()
    }
}

/// Returns the effect that saves the review as Markdown.
fn download(reviewed: &Reviewed, lab: &Lab) -> Effect {
    let markdown = ha_lab_view::analysis::review::markdown(
        lab.lang(),
        &reviewed.import,
        &reviewed.review,
        Some(&browser::public_url()),
    );
    let name = file_name::of_scenario(&reviewed.import.scenario, lab.lang(), "review", None, "md");
    Effect::Download(name, browser::data_url("text/markdown", &markdown))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_states_its_nodes_and_their_names() {
        let files = EXAMPLE.map(|(name, text)| ha_lab_import::File::new(name, text));
        let imported = import(&files, &Options::default()).expect("the example is valid");
        assert!(matches!(imported.nodes.source, CountSource::Listed(_)));
        assert!(imported.scenario.to_json().contains("pg-west"));
    }

    #[test]
    fn loading_an_import_can_be_undone_even_after_an_excursion() {
        let mut lab = Lab::with_builtin("crash");
        let (before, imported) =
            (lab.player().scenario().clone(), Lab::with_builtin("failsafe").player().scenario().clone());
        lab.load_undoably(imported.clone(), "Importing");
        lab.start_excursion(crate::core::Excursion {
            scenario: Scenario::default(),
            at: ha_lab_sim::SimTime::ZERO,
            outage: None,
        });
        lab.undo();
        assert_eq!(*lab.player().scenario(), imported);
        lab.undo();
        assert_eq!(*lab.player().scenario(), before);
    }
}
