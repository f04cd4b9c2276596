//! Fetching the groups of features that aren't in the main module.
//!
//! Nothing blocks. An effect or an address that [needs](super::needs) a missing group is postponed until that has arrived. A needed
//! group is fetched at once, and the others one at a time while nothing else is being fetched.

use std::pin::Pin;

use yew::Callback;

use super::{App, Msg, needs};
use crate::browser::{self, BusyControl};
use crate::core::{Effect, Event, Lab, Loading, Page, Registry};
use crate::features::{self, Features, Group};

/// A function that fetches a group's code. Its result is `None` if that fails.
pub type Fetch = fn(Group) -> Pin<Box<dyn Future<Output = Option<Features>>>>;

/// The groups that are fetched before they are needed, unless the lab is embedded.
const PREFETCHED: [Group; 4] = [Group::Menus, Group::Families, Group::Tools, Group::Pages];
/// The maximum number of postponed effects. Beyond it, the oldest is dropped.
const MAX_POSTPONED: usize = 32;

/// The [`Fetch`] of a program that is built in one piece.
pub fn linked(group: Group) -> Pin<Box<dyn Future<Output = Option<Features>>>> {
    Box::pin(std::future::ready(Some(match group {
        Group::Menus => Features::MENUS,
        Group::Families => Features::FAMILIES,
        Group::Embed => Features::EMBED,
        Group::Lessons => Features::LESSONS,
        Group::Tools => Features::TOOLS,
        Group::Pages => Features::PAGES,
        Group::Code => Features::CODE,
        Group::Sequence => Features::SEQUENCE,
    })))
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum State {
    #[default]
    Missing,
    Fetching,
    Failed,
    Loaded,
}

/// The state of each group, and what waits for them.
pub struct Loader {
    fetch: Fetch,
    send: Callback<Msg>,
    states: [State; Group::COUNT],
    /// The groups that have arrived before the lab has its run, or `None` once it has.
    unregistered: Option<Vec<Features>>,
    /// The groups that the postponed address needs.
    for_address: Vec<Group>,
    postponed: Vec<(Group, Effect)>,
    control: BusyControl,
    /// Whether `<html>` has the attribute `data-loading`, which holds back the offline copy.
    is_incomplete: bool,
}

impl Loader {
    pub fn new(fetch: Fetch, send: Callback<Msg>) -> Self {
        let (states, for_address, postponed) = Default::default();
        Self {
            fetch,
            send,
            states,
            unregistered: Some(Vec::new()),
            for_address,
            postponed,
            control: BusyControl::new(),
            is_incomplete: false,
        }
    }

    /// Whether the features have been registered.
    pub fn has_registered(&self) -> bool {
        self.unregistered.is_none()
    }

    /// Registers the features of the main module, and of the groups that have arrived. Later ones are registered as they arrive.
    pub fn register(&mut self, registry: &mut Registry, lab: &Lab) {
        features::register_main(registry, lab);
        for features in self.unregistered.take().unwrap_or_default() {
            features.register(registry, lab);
        }
    }

    /// Postpones the address if one of the groups that it needs is missing, and returns whether it did.
    pub fn postpones_address(&mut self, mut groups: Vec<Group>) -> bool {
        self.drop_commands();
        groups.retain(|group| self.request(*group));
        self.for_address = groups;
        !self.for_address.is_empty()
    }

    /// Postpones an effect if its group is missing, and returns whether it did.
    pub fn postpones(&mut self, effect: &Effect, lab: &Lab) -> bool {
        let missing = needs::of_effect(effect, lab).filter(|group| self.request(*group));
        // What the user asked for earlier must not replace the dialog that they use now.
        if missing.is_some() || matches!(effect, Effect::Open(_) | Effect::CloseTopmost) {
            self.drop_commands();
        }
        let Some(group) = missing else { return false };
        if self.postponed.len() == MAX_POSTPONED {
            self.postponed.remove(0);
        }
        self.postponed.push((group, effect.clone()));
        true
    }

    /// Drops the postponed effects, except events, which may carry the user's files.
    fn drop_commands(&mut self) {
        self.postponed.retain(|(_, effect)| matches!(effect, Effect::Publish(_)));
    }

    /// Fetches a group that the user has asked for, and returns whether they have to wait.
    fn request(&mut self, group: Group) -> bool {
        match self.state(group) {
            State::Loaded => return false,
            State::Missing | State::Failed => self.start(group),
            State::Fetching => {}
        }
        self.control.mark();
        true
    }

    /// Fetches the groups that have failed again.
    pub fn retry(&mut self) {
        self.states = self.states.map(|state| if state == State::Failed { State::Missing } else { state });
    }

    /// Forgets everything that is postponed.
    pub fn cancel(&mut self, lab: &Lab) {
        self.postponed.clear();
        if !std::mem::take(&mut self.for_address).is_empty() {
            browser::set_hash(lab.page().hash());
        }
    }

    /// Starts the fetches that are due, and tells the page whether the user is waiting.
    pub fn sync(&mut self, lab: &mut Lab) {
        let mut needed = self.for_address.clone();
        needed.extend(self.postponed.iter().map(|(group, _)| *group));
        let can_cancel = !needed.is_empty() && (lab.has_started() || Page::from_hash(&browser::hash()) != Page::Lab);
        needed.extend(
            needs::of_view(lab)
                .into_iter()
                .chain(needs::of_run(lab))
                .filter(|group| self.state(*group) != State::Loaded),
        );
        let prefetched: &[Group] = if lab.is_embedded() { &[] } else { &PREFETCHED };
        for &group in needed.iter().chain(prefetched) {
            let is_due = needed.contains(&group) || needed.is_empty() && !self.states.contains(&State::Fetching);
            if is_due && self.state(group) == State::Missing {
                self.start(group);
            }
        }

        let has_failed = needed.iter().any(|group| self.state(*group) == State::Failed);
        lab.show_loading((!needed.is_empty()).then_some(Loading { has_failed, can_cancel }));
        if has_failed || !can_cancel {
            self.control.clear();
        }
        let is_incomplete = needed.iter().chain(prefetched).any(|group| self.state(*group) != State::Loaded);
        if std::mem::replace(&mut self.is_incomplete, is_incomplete) != is_incomplete {
            let _ = browser::root().toggle_attribute_with_force("data-loading", is_incomplete);
        }
    }

    fn state(&self, group: Group) -> State {
        self.states[group as usize]
    }

    fn start(&mut self, group: Group) {
        self.states[group as usize] = State::Fetching;
        let (fetch, send) = (self.fetch, self.send.clone());
        browser::with_retries(move || fetch(group), move |features| send.emit(Msg::Fetched(group, features)));
    }
}

impl App {
    /// Registers the features that have arrived, and does what was waiting for them.
    pub(super) fn on_fetched(&mut self, group: Group, features: Option<Features>) {
        let loader = &mut self.loader;
        loader.states[group as usize] = if features.is_some() { State::Loaded } else { State::Failed };
        let Some(features) = features else { return };
        let was_waiting = self.lab.lacks_interpreter();
        features.install();
        match &mut loader.unregistered {
            Some(waiting) => waiting.push(features),
            None => features.register(&mut self.features, &self.lab),
        }
        if was_waiting && !self.lab.lacks_interpreter() {
            self.lab.rebuild_run();
        }
        let due: Vec<_> = loader.postponed.extract_if(.., |(needed, _)| *needed == group).collect();
        if loader.for_address.contains(&group) {
            self.read_address();
        }
        self.publish(&Event::GroupLoaded);
        self.apply_all(due.into_iter().map(|(_, effect)| effect).collect());
    }
}
