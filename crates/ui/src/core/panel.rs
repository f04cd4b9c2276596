//! The state of the side panel: which tabs it has, and which one is shown.
//!
//! A lesson, the lesson editor and a program each have a *leading* tab while they are open. Details adds the other five.

use ha_lab_view::forms::settings;

use super::{Event, Lab, Mode};

/// A tab of the side panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tab {
    /// The lesson's step, or the presenter's notes.
    Lesson,
    /// The lesson editor.
    Editor,
    /// The nodes' program.
    Program,
    Why,
    Metrics,
    Log,
    /// The selected machine.
    Machine,
    Settings,
}

impl Tab {
    /// The tabs that Details adds.
    pub const DETAILS: [Self; 5] = [Self::Why, Self::Metrics, Self::Log, Self::Machine, Self::Settings];

    pub fn is_leading(self) -> bool {
        !Self::DETAILS.contains(&self)
    }
}

/// A section of the Settings tab.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Section {
    #[default]
    Main,
    /// A page of the form.
    Form(settings::Page),
    /// Changes to compare the run with.
    Suggestions,
    /// The scenario as YAML.
    Text,
}

/// A part of a tab that is shown on request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fold {
    /// The prediction, in Metrics.
    Theory,
    /// The selected machine's messages, in place of the events in Log.
    Messages,
    /// The items of the selected machine's menu, in its tab.
    Actions,
}

/// The names of tabs in links. Earlier releases wrote `log` while the panel was closed, so that name doesn't open it.
const NAMES: [(&str, Tab, Option<Fold>); 8] = [
    ("theory", Tab::Metrics, Some(Fold::Theory)),
    ("messages", Tab::Log, Some(Fold::Messages)),
    ("why", Tab::Why, None),
    ("metrics", Tab::Metrics, None),
    ("events", Tab::Log, None),
    ("node", Tab::Machine, None),
    ("program", Tab::Program, None),
    ("settings", Tab::Settings, None),
];

#[derive(Default)]
pub(super) struct Panel {
    has_details: bool,
    has_editor: bool,
    /// The tab that is shown if the panel has it.
    chosen: Option<Tab>,
    section: Section,
    unfolded: [bool; 3],
    is_large: bool,
    /// Whether Details was open before the comparison, and the chosen tab.
    before_comparison: Option<(bool, Option<Tab>)>,
    /// The tabs, the shown one and the section, when features were last told.
    published: (Vec<Tab>, Option<Tab>, Section),
}

impl Panel {
    pub fn new(has_details: bool) -> Self {
        Self { has_details, ..Self::default() }
    }
}

impl Lab {
    /// Whether the panel has the [tabs of Details](Tab::DETAILS).
    pub fn details(&self) -> bool {
        self.panel.has_details && !self.is_stage_only() && self.has_clients()
    }

    pub fn set_details(&mut self, is_open: bool) {
        self.panel.has_details = is_open;
        if !is_open {
            self.highlight.clear();
            self.panel.before_comparison.iter_mut().for_each(|(was_open, _)| *was_open = false);
        }
    }

    /// Returns the panel's tabs. Without any, the page has no panel.
    pub fn tabs(&self) -> Vec<Tab> {
        let is_teaching = self.env.is_lesson || self.env.mode == Mode::Presenter;
        let leading = [
            (Tab::Lesson, is_teaching),
            (Tab::Editor, self.panel.has_editor),
            // A comparison has two programs.
            (Tab::Program, self.has_script() && !self.env.is_lesson && !self.is_half()),
        ];
        let all = leading.into_iter().chain(Tab::DETAILS.map(|tab| (tab, self.details())));
        all.filter_map(|(tab, is_there)| (is_there && !self.is_stage_only()).then_some(tab)).collect()
    }

    /// Returns the tab that is shown.
    pub fn tab(&self) -> Option<Tab> {
        let tabs = self.tabs();
        let default = tabs.first().map(|first| if first.is_leading() { *first } else { Tab::Metrics });
        self.panel.chosen.filter(|chosen| tabs.contains(chosen)).or(default)
    }

    pub fn shows(&self, tab: Tab) -> bool {
        self.tab() == Some(tab)
    }

    /// Goes to a tab, and opens Details or the lesson editor if necessary.
    pub fn show_tab(&mut self, tab: Tab) {
        // Otherwise a leading tab that has just appeared would take its place.
        self.sync_panel();
        self.panel.has_details |= !tab.is_leading();
        self.panel.has_editor |= tab == Tab::Editor;
        self.panel.chosen = Some(tab);
    }

    pub fn has_editor(&self) -> bool {
        self.panel.has_editor
    }

    pub fn close_editor(&mut self) {
        self.panel.has_editor = false;
    }

    /// Returns the section of Settings, while that tab is shown.
    pub fn section(&self) -> Option<Section> {
        self.shows(Tab::Settings).then_some(self.panel.section)
    }

    pub fn show_settings(&mut self, section: Section) {
        self.show_tab(Tab::Settings);
        self.panel.section = section;
    }

    pub fn is_unfolded(&self, fold: Fold) -> bool {
        self.panel.unfolded[fold as usize]
    }

    pub fn set_unfolded(&mut self, fold: Fold, is_unfolded: bool) {
        self.panel.unfolded[fold as usize] = is_unfolded;
    }

    /// Whether the user has given the panel more room.
    pub fn is_panel_large(&self) -> bool {
        self.panel.is_large
    }

    pub fn toggle_panel_size(&mut self) {
        self.panel.is_large ^= true;
    }

    /// Goes to a leading tab that has appeared, or to the results of a new comparison, and tells the features of any change.
    pub fn sync_panel(&mut self) {
        // A lesson decides what to show of its comparisons.
        let is_comparing = self.twin.is_some() && !self.keeps_schedule && self.env.mode != Mode::Presenter;
        let panel = &mut self.panel;
        if is_comparing && panel.before_comparison.is_none() {
            panel.before_comparison = Some((panel.has_details, panel.chosen));
            (panel.has_details, panel.chosen) = (true, Some(Tab::Metrics));
        } else if let Some(before) = panel.before_comparison.take_if(|_| !is_comparing) {
            (panel.has_details, panel.chosen) = before;
        }
        let tabs = self.tabs();
        let new = tabs.iter().find(|tab| tab.is_leading() && !self.panel.published.0.contains(tab));
        self.panel.chosen = new.copied().or(self.panel.chosen);
        let current = (tabs, self.tab(), self.panel.section);
        if self.panel.published != current {
            self.panel.published = current;
            self.events.push(Event::PanelChanged);
            self.dirty = true;
        }
    }

    /// Returns the name that a link has for the shown tab.
    pub(super) fn tab_name(&self) -> Option<&'static str> {
        let tab = self.tab()?;
        let found =
            NAMES.iter().find(|(_, other, fold)| *other == tab && fold.is_none_or(|fold| self.is_unfolded(fold)));
        found.map(|(name, ..)| *name)
    }

    /// Goes to the tab that a link names.
    pub fn show_named_tab(&mut self, name: &str) {
        let Some(&(_, tab, wanted)) = NAMES.iter().find(|(other, ..)| *other == name) else { return };
        self.show_tab(tab);
        for fold in NAMES.iter().filter(|(_, other, _)| *other == tab).filter_map(|(.., fold)| *fold) {
            self.set_unfolded(fold, wanted == Some(fold));
        }
    }
}
