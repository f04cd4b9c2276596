//! Effects, which a feature asks the app to apply, and events, which the app publishes to all features.

use std::rc::Rc;

use ha_lab_engine::lesson::{CalculatorModel, HandIn, Lesson};
use ha_lab_engine::player::StepBy;
use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_engine::snapshot::{ComparedRun, Snapshot};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_view::edit::Edit;
use ha_lab_view::export::figure::FigureKind;
use ha_lab_view::families::cluster::manager::ManagerProduct;
use ha_lab_view::inspector::spacetime::Spacetime;
use ha_lab_view::results::compare::Alternative;
use ha_lab_view::sequence::ShownSequence;

use super::{Dialog, Fold, MainView, Menu, Page, Section, Tab, Why};

/// A request for something outside the feature that makes it. Views emit effects, and updates return them.
#[derive(Clone, Debug)]
pub enum Effect {
    TogglePlay,
    StepForward(StepBy),
    StepBack(StepBy),
    /// Moves the playhead, and simulates up to that time if necessary.
    Seek(SimTime),
    /// Moves the playhead to another step of a run by hand, at once and without a notice.
    JumpTo(SimTime),
    /// Seeks to the latest time that has been simulated.
    SeekEnd,
    /// Starts or stops dragging the playhead.
    Scrub(bool),
    /// Sets the speed, in thousandths of real time.
    SetSpeed(u32),
    /// Sets the speed that a scenario recommends, or Auto if that is the default one.
    ResetSpeed(u32),
    /// Pauses in a step of the latest failover.
    PauseAtStep(ha_lab_text::playback::caption::Step),
    /// Loads a scenario, and shows the controls for building.
    Build(Box<Scenario>),
    /// Hides the controls that Build has shown.
    StopBuilding,
    Faster,
    Slower,
    ToggleSlowAtFaults,
    Restart {
        new_seed: bool,
    },

    /// Injects a fault, or makes a repair, at the playhead.
    Act(Action),

    /// Cuts or repairs the link with this index in the plan.
    ToggleLink(usize),
    Undo,
    Redo,

    /// Starts a scenario. Like every effect that replaces the user's work, it can be undone.
    Load(Box<Scenario>),
    /// Starts an imported scenario, and leaves the dialog open. The text names the step for undo and redo.
    LoadUndoably(Box<Scenario>, &'static str),
    /// Starts the built-in scenario with this index.
    LoadBuiltin(usize),
    /// Restarts with changed settings, and keeps the user's actions.
    Reconfigure(Box<Scenario>),
    /// Edits the scenario in a way that can be undone.
    Edit(Box<Edit>),
    /// Opens a snapshot, with the second run of a comparison if it has one.
    OpenSnapshot(Box<Snapshot>, Option<Box<ComparedRun>>),
    /// Opens another run, and keeps the current one to return to.
    StartExcursion(Box<Excursion>),
    /// Returns to the run from before the excursion.
    EndExcursion,
    /// Runs this scenario beside the current one.
    Compare(Box<Scenario>),
    /// Runs a suggested change beside the current scenario, and pauses at this time, if one is given.
    CompareChange(Box<Alternative>, Option<SimTime>),
    /// Opens two runs side by side at the playhead's time, as an excursion.
    CompareReplays(Box<[Scenario; 2]>),
    /// Ends the comparison, and keeps the run with this index.
    KeepRun(usize),
    /// An effect that the stage of the second run emitted.
    FromTwin(Box<Effect>),

    Select(MachineId),
    /// Goes to the tab of this machine.
    Inspect(MachineId),
    /// Opens or closes Details, and remembers the choice.
    ToggleDetails,
    /// Opens a menu, or closes it if it is open.
    ToggleMenu(Menu),
    /// Highlights the event with this index in the trace and seeks to it, or clears the highlight.
    Highlight(Option<u64>),
    Why(Why),
    /// Goes to a tab of the side panel, and opens it if necessary.
    ShowTab(Tab),
    ShowSettings(Section),
    /// Shows or hides a part of a tab.
    Unfold(Fold, bool),
    /// Gives the side panel more room, or its usual size.
    TogglePanelSize,
    CloseEditor,
    /// Shows or hides the controls that a lesson's step leaves out.
    ToggleAllControls,
    /// Switches between what a lesson's step draws and the whole system.
    ToggleWholeSystem,
    ShowMainView(MainView),

    Open(Dialog),
    CloseDialog,
    /// Closes the popover if one is open, and otherwise the dialog.
    CloseTopmost,
    Navigate(Page),
    /// Shows a notice for a few seconds.
    Notify(String),
    /// Shows a notice that the file with this name was read in this encoding, which is a guess.
    ReportEncoding(String, &'static str),
    /// Gives the current notice a button with this label.
    Offer(&'static str, Box<Effect>),
    /// Hides the notice and the hint.
    Dismiss,
    ToggleLanguage,
    ToggleTheme,

    /// Copies a link to the clipboard.
    CopyLink(String),
    /// Saves a file, given by its name and a data URL.
    Download(String, String),
    Print,
    /// Stores a preference for later visits, unless the lab is embedded.
    Store(&'static str, String),
    /// Saves the session and loads the new version of the application.
    Upgrade,
    /// Fetches the parts of the page that have failed to load.
    RetryLoading,
    /// Drops the commands that wait for a part of the page.
    CancelLoading,
    /// Publishes an event to all features.
    Publish(Event),
}

impl Effect {
    /// Whether an open menu stays open. Every command closes it, but a notice or background work doesn't.
    pub fn keeps_menu(&self) -> bool {
        matches!(self, Self::ToggleMenu(_) | Self::Notify(_) | Self::Store(..) | Self::Publish(_))
    }
}

/// A run that is opened temporarily, paused at a time of interest.
#[derive(Clone, Debug)]
pub struct Excursion {
    pub scenario: Scenario,
    pub at: SimTime,
    /// The index of the outage to show in the breakdown.
    pub outage: Option<usize>,
}

/// Something that happened, which any feature may react to.
#[derive(Clone, Debug)]
pub enum Event {
    /// The simulation had its turn in this frame. `played` is false if it was paused or seeking.
    Frame {
        played: bool,
    },
    /// Ten times a second, when the text on the page may change. `at_ms` is the frame's time.
    Tick {
        at_ms: f64,
        is_moving: bool,
    },
    /// Canvases need to be painted.
    Paint,
    /// Yew has updated the DOM.
    Rendered,
    /// The size, the elements or the colours of the main area have changed.
    LayoutChanged,

    /// The playhead jumped.
    Seeked,
    RunReplaced,
    /// The user has built, imported or changed the lab's system. Holds its earlier scenario, unless the system is new.
    SystemChanged(Option<Box<Scenario>>),
    /// The tab has a session from an earlier release, whose system may be missing from Your systems.
    UnlistedSession(Box<ha_lab_engine::player::Session>),
    /// A machine got another name.
    Renamed,
    /// A comparison started, ended or got another second run.
    TwinChanged,

    /// The side panel has other tabs, or shows another tab or section.
    PanelChanged,
    DialogChanged,
    /// The user closed the popover.
    PopoverClosed,
    PageChanged,
    MainViewChanged,
    LanguageChanged,
    /// Back or Forward has led to an entry with another [lesson step](super::HistoryEntry::lesson). [`Event::AddressRead`] follows.
    LessonRevisited(Rc<str>),
    /// The app has read the address: after loading, and whenever the fragment or the entry of the history changes.
    AddressRead,
    /// The page was loaded from a link to a snapshot. [`Event::AddressRead`] follows.
    LoadedFromLink,
    /// Changed [documents](crate::browser::Document) have to be written now: the edits have paused, or the tab is hidden or closed.
    Saving,
    /// Another tab may have stored something.
    StoredElsewhere,
    /// A group of features has arrived.
    GroupLoaded,
    /// The page is about to be unloaded.
    Leaving,

    /// The app is about to apply this effect.
    Applying(Box<Effect>),
    /// The app has applied it.
    Applied,

    /// The user chose this event of the trace, or none.
    HighlightChosen(Option<u64>),
    WhyAsked(Why),
    /// The user dropped or chose these files, whose kind isn't known yet.
    FilesChosen(Rc<[web_sys::File]>),
    /// The user pasted this text outside a field.
    TextPasted(Rc<str>),
    /// The user chose a built-in lesson or a chapter, by its name and the index of a step.
    LessonChosen(&'static str, usize),
    /// The user wants to write their own failover.
    LevelsChosen,
    /// The user chose the level of it with this number.
    LevelChosen(u8),
    /// The user opened a file with this program.
    ProgramOpened(Rc<str>),
    /// The user opened a file with this block diagram.
    DiagramOpened(Rc<str>),
    /// The user typed this into a search field.
    Searched(Rc<str>),
    /// The user pressed Enter in a search field.
    SearchSubmitted,
    /// The user opened a file that contains a lesson.
    LessonOpened(Rc<Lesson>),
    /// The JSON or the link of that file. It has the lesson's scenarios as the author wrote them.
    LessonTextOpened(Rc<str>),
    /// The user wants to go on writing the lesson of the last visit, beside its run if that was saved.
    DraftContinued(Option<Box<Snapshot>>),
    /// The user opened a lesson in Markdown.
    MarkdownOpened(Rc<OpenedMarkdown>),
    /// The user dropped these pictures on the lesson editor.
    PicturesDropped(Rc<[web_sys::File]>),
    /// The user opened a file that contains a hand-in. The lab already shows its run.
    HandInOpened(Rc<HandIn>),
    /// The user opened a scenario in YAML. If it has mistakes, they want to correct them.
    ScenarioTextOpened(Rc<str>),
    /// The user dropped or chose files that may be a product's configuration.
    ConfigurationOpened(Rc<[web_sys::File]>),
    /// The user pasted a product's configuration.
    ConfigurationPasted(Rc<str>),
    /// A lesson's step shows this model in the calculator.
    ModelShown(CalculatorModel),
    /// The user wants another node.
    NodeRequested,
    /// The user chose a quick setting's value, by the setting's index and its own.
    QuickSettingChosen(usize, usize),
    /// The user wants the manager with this name.
    ManagerChosen(ManagerProduct),
    /// The user wants to calculate this architecture.
    ArchitectureChosen(ha_lab_theory::explore::Architecture),

    /// The user wants to export this figure.
    FigureChosen(FigureKind),
    /// The part of the space-time diagram that is in view, for exporting it.
    DiagramInView(Rc<Spacetime>),
    /// The sequence figure that Why? shows, for exporting it.
    SequenceInView(Rc<ShownSequence>),
}

/// The files of a lesson in Markdown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OpenedMarkdown {
    /// Their name, without the language and the extension.
    pub stem: String,
    /// The text of each language, which may be empty.
    pub en: String,
    pub zh: String,
    /// The files that came with them, among which are the pictures.
    pub beside: Vec<web_sys::File>,
}
