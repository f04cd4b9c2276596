//! The trait that every feature implements. `CONTRIBUTING.md` has a recipe for a new panel.

use std::ops::Deref;

use ha_lab_engine::lesson::Panel;
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_view::timeline::scale::Scale;
use yew::{Callback, Html};

use super::{Dialog, Effect, Event, Lab, Menu, Section, Slots, Tab};

/// A part of the application with its own state, messages and view.
///
/// A feature reads the [`Lab`], and changes it through its methods. For anything else outside itself, it returns [`Effect`]s.
pub trait Feature: Default + 'static {
    /// The messages that the feature's view sends to it. Use [`Infallible`](std::convert::Infallible) if there are none.
    type Msg: 'static;

    /// Whether the feature's texts are shown as they are written. By default they describe the run, so the lab's terms in them are
    /// replaced with the words of the scenario's product and author.
    const IS_VERBATIM: bool = false;

    /// Runs once, when the feature is registered. Outside the main module, it may have missed events by then.
    fn start(&mut self, _lab: &Lab, _link: &Link<Self::Msg>) {}

    /// Handles one of the feature's own messages.
    fn update(&mut self, _msg: Self::Msg, _lab: &mut Lab, _link: &Link<Self::Msg>) -> Vec<Effect> {
        Vec::new()
    }

    /// Reacts to an event. Call [`Lab::request_render`] if this changes the view.
    fn on_event(&mut self, _event: &Event, _lab: &mut Lab, _link: &Link<Self::Msg>) -> Vec<Effect> {
        Vec::new()
    }

    /// Returns the feature's content for a slot of the page, if it has any.
    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Self::Msg>, slots: Slots) -> Option<Html>;

    /// Returns what a keyboard shortcut means to this feature.
    fn shortcut(&self, _key: &Key, _lab: &Lab) -> Shortcut<Self::Msg> {
        Shortcut::Unhandled
    }

    /// Returns a time that playback must not pass in this frame.
    fn play_limit(&self, _lab: &Lab) -> Option<SimTime> {
        None
    }

    /// Returns a time that a seek must not pass, unless the run has already been simulated beyond it.
    fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.play_limit(lab)
    }

    /// Whether the feature needs more frames although the run is paused, for example to finish a search.
    fn is_busy(&self, _lab: &Lab) -> bool {
        false
    }

    /// Whether a message is frequent, such as a worker's progress. The page then renders at the next tick instead of at once.
    fn is_frequent(_msg: &Self::Msg) -> bool {
        false
    }
}

/// A feature's callbacks. It dereferences to the callback for the feature's own messages.
pub struct Link<M> {
    pub messages: Callback<M>,
    pub effects: Callback<Effect>,
}

impl<M: 'static> Link<M> {
    /// Returns the link for a part of the feature. `wrap` turns that part's messages into the feature's.
    pub fn map<N: 'static>(&self, wrap: fn(N) -> M) -> Link<N> {
        Link { messages: self.messages.reform(wrap), effects: self.effects.clone() }
    }
}

impl<M> Deref for Link<M> {
    type Target = Callback<M>;

    fn deref(&self) -> &Callback<M> {
        &self.messages
    }
}

impl<M> Clone for Link<M> {
    fn clone(&self) -> Self {
        Self { messages: self.messages.clone(), effects: self.effects.clone() }
    }
}

#[cfg(test)]
impl<M: 'static> Link<M> {
    /// Returns a link that discards everything.
    pub fn noop() -> Self {
        Self { messages: Callback::noop(), effects: Callback::noop() }
    }
}

/// A key press that no input field or dialog has taken.
pub struct Key {
    /// The value of `KeyboardEvent.key`.
    pub name: String,
    pub shift: bool,
    /// Whether a control has the focus, so that the arrow keys may be meant for it.
    pub on_control: bool,
}

/// A feature's answer to a [`Key`].
pub enum Shortcut<M> {
    Unhandled,
    /// Sends this message to the feature.
    Send(M),
    /// Leaves the key to the browser, and disables all other shortcuts.
    Blocked,
}

/// A place on the page that features can fill.
///
/// A *list* shows the content of all features, in the order of `features/mod.rs` ([`Slots::all`]). Every other slot shows only
/// that of the last feature that fills it ([`Slots::top`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slot {
    /// Replaces the whole page.
    Page,
    /// The heading, in place of the scenario's title.
    Title,
    /// List: the first items of the header's menu.
    Toolbar,
    /// The main area.
    Main,
    /// The logs and the user's own value, beside the picture.
    Data,
    /// The sequence figure of a lesson's step or an embedded lab, beside the picture or in its place.
    Sequence,
    /// The side panel, if it has any tabs.
    Panel,
    /// The content of a tab. For the tabs of Details, it is a list.
    Tab(Tab),
    /// The content of a section of Settings that isn't a form.
    Section(Section),
    /// The causes of the highlighted event, above the log.
    Causes,
    /// The footer of the lab.
    Footer,
    /// The status of the service, its availability and its lost writes.
    Status,
    /// List: marks on the timeline, which has this scale.
    TimelineMarks(Scale),
    /// A panel that a lesson's step asks for, unless it has a slot of its own.
    LessonPanel(Panel),
    Dialog(Dialog),
    /// Why a file couldn't be opened, in the list of scenarios.
    FileErrors,
    /// The results of the last [`Event::Searched`], as the body of a dialog.
    SearchResults,
    /// The picture of the featured scenario with this position.
    Thumbnail(usize),
    /// The open [`Menu`].
    Menu,
    /// A card above the page or the open dialog.
    Popover,
    /// A message at the edge of any page.
    Banner,
    /// The live region for screen readers.
    Announcement,

    /// The drawn system.
    Picture,
    /// The background of the drawn system, behind its links.
    PictureGround,
    /// The switch between etcd and ZooKeeper, in the manager's box.
    ManagerSwitch,
    /// The buttons of a service's picture that come first in the tab order.
    PictureTools,
    /// List: marks on top of the drawn system.
    PictureMarks,
    /// The sentence that narrates the run, and the phases of a failover.
    Caption,
    /// List: the controls in the row below the picture.
    StageTools,
    /// The quick settings among those.
    QuickSettings,
    /// List: the items in the menu that opens from a machine's name.
    MachineMenu(MachineId),
    /// List: the items of another menu on the stage.
    MenuItems(Menu),
    /// The warning of a split brain, a lost majority or an overload.
    Alarm,
    /// A suggestion of what to open next.
    NextStep,
    /// The items of the stage's legend.
    Legend,
}
