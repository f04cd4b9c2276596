//! The list of running features, behind one interface that hides their types.

use std::any::Any;

use ha_lab_sim::SimTime;
use litemap::LiteMap;
use yew::virtual_dom::VList;
use yew::{Callback, Html};

use super::{Effect, Event, Feature, Key, Lab, Link, Shortcut, Slot, reword};

/// A message on its way to the feature that it belongs to.
pub struct Envelope {
    feature: usize,
    msg: Box<dyn Any>,
    /// See [`Feature::is_frequent`].
    pub is_frequent: bool,
}

impl Envelope {
    fn new<F: Feature>(feature: usize, msg: F::Msg) -> Self {
        Self { feature, is_frequent: F::is_frequent(&msg), msg: Box::new(msg) }
    }
}

/// The running features.
pub struct Registry {
    /// By position in the list of all features, so that the order doesn't depend on which group arrives first.
    features: LiteMap<usize, Box<dyn AnyFeature>>,
    envelopes: Callback<Envelope>,
    effects: Callback<Effect>,
}

impl Registry {
    /// Returns an empty registry, whose features will send their messages and effects to these callbacks.
    pub fn new(envelopes: Callback<Envelope>, effects: Callback<Effect>) -> Self {
        Self { features: LiteMap::new(), envelopes, effects }
    }

    /// Registers and starts the feature at this position, unless another group has brought it.
    pub fn add<F: Feature>(&mut self, index: usize, lab: &Lab) {
        if self.features.contains_key(&index) {
            return;
        }
        let messages = self.envelopes.reform(move |msg| Envelope::new::<F>(index, msg));
        let link = Link { messages, effects: self.effects.clone() };
        let mut feature = F::default();
        feature.start(lab, &link);
        self.features.insert(index, Box::new(Registered { feature, index, link }));
    }

    /// Delivers a message, and returns the feature's effects.
    pub fn deliver(&mut self, envelope: Envelope, lab: &mut Lab) -> Vec<Effect> {
        self.features[&envelope.feature].update(envelope.msg, lab)
    }

    /// Addresses a message to the last feature that takes its type.
    #[cfg(test)]
    pub fn envelope_for(&self, msg: impl Any) -> Envelope {
        let (&feature, _) =
            self.features.iter().rfind(|(_, feature)| feature.takes(&msg)).expect("a feature's message");
        Envelope { feature, msg: Box::new(msg), is_frequent: false }
    }

    /// Publishes an event, and returns the effects of all features.
    pub fn publish(&mut self, event: &Event, lab: &mut Lab) -> Vec<Effect> {
        let mut effects = Vec::new();
        for (_, feature) in self.features.iter_mut() {
            effects.append(&mut feature.on_event(event, lab));
        }
        effects
    }

    /// Returns the answer of the last feature that handles or blocks a key.
    pub fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Envelope> {
        let mut answers = self.features.values().rev().map(|feature| feature.shortcut(key, lab));
        answers.find(|answer| !matches!(answer, Shortcut::Unhandled)).unwrap_or(Shortcut::Unhandled)
    }

    /// Returns the earliest [`Feature::seek_limit`].
    pub fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.features.values().filter_map(|feature| feature.seek_limit(lab)).min()
    }

    /// Returns the earliest [`Feature::play_limit`].
    pub fn play_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.features.values().filter_map(|feature| feature.play_limit(lab)).min()
    }

    /// Whether any feature [is busy](Feature::is_busy).
    pub fn is_busy(&self, lab: &Lab) -> bool {
        self.features.values().any(|feature| feature.is_busy(lab))
    }

    /// Returns the slots of the page.
    pub fn slots<'a>(&'a self, lab: &'a Lab) -> Slots<'a> {
        Slots { features: &self.features, lab, effects: &self.effects }
    }
}

/// Renders [`Slot`]s. With it, a view can include the content of other features without knowing them.
#[derive(Clone, Copy)]
pub struct Slots<'a> {
    features: &'a LiteMap<usize, Box<dyn AnyFeature>>,
    lab: &'a Lab,
    effects: &'a Callback<Effect>,
}

impl<'a> Slots<'a> {
    /// Returns the content of the last feature that fills the slot.
    pub fn top(self, slot: Slot) -> Option<Html> {
        self.features.values().rev().find_map(|feature| feature.view(slot, self))
    }

    /// Returns the content of all features that fill the slot.
    pub fn all(self, slot: Slot) -> Html {
        let keyed = self.features.iter().filter_map(|(&index, feature)| {
            // Without a key, a feature's elements would be replaced whenever another feature's appear.
            Some(VList::with_children(vec![feature.view(slot, self)?], Some(index.into())))
        });
        keyed.collect()
    }

    /// Returns the callback for the effects of this run.
    pub fn effects(self) -> &'a Callback<Effect> {
        self.effects
    }

    /// Returns the same slots for another run, with its own callback for effects.
    pub fn for_run(self, lab: &'a Lab, effects: &'a Callback<Effect>) -> Self {
        Self { lab, effects, ..self }
    }
}

/// The object-safe form of [`Feature`].
trait AnyFeature {
    #[cfg(test)]
    fn takes(&self, msg: &dyn Any) -> bool;
    fn update(&mut self, msg: Box<dyn Any>, lab: &mut Lab) -> Vec<Effect>;
    fn on_event(&mut self, event: &Event, lab: &mut Lab) -> Vec<Effect>;
    fn view(&self, slot: Slot, slots: Slots) -> Option<Html>;
    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Envelope>;
    fn play_limit(&self, lab: &Lab) -> Option<SimTime>;
    fn seek_limit(&self, lab: &Lab) -> Option<SimTime>;
    fn is_busy(&self, lab: &Lab) -> bool;
}

struct Registered<F: Feature> {
    feature: F,
    index: usize,
    link: Link<F::Msg>,
}

impl<F: Feature> AnyFeature for Registered<F> {
    #[cfg(test)]
    fn takes(&self, msg: &dyn Any) -> bool {
        msg.is::<F::Msg>()
    }

    fn update(&mut self, msg: Box<dyn Any>, lab: &mut Lab) -> Vec<Effect> {
        let msg = msg.downcast().expect("an envelope is addressed to the feature whose message it holds");
        self.feature.update(*msg, lab, &self.link)
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab) -> Vec<Effect> {
        self.feature.on_event(event, lab, &self.link)
    }

    fn view(&self, slot: Slot, slots: Slots) -> Option<Html> {
        let link = Link { messages: self.link.messages.clone(), effects: slots.effects.clone() };
        let mut html = self.feature.view(slot, slots.lab, &link, slots)?;
        if slots.lab.names.has_words() {
            reword::finish(&mut html, slots.lab, F::IS_VERBATIM);
        }
        Some(html)
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Envelope> {
        match self.feature.shortcut(key, lab) {
            Shortcut::Unhandled => Shortcut::Unhandled,
            Shortcut::Send(msg) => Shortcut::Send(Envelope::new::<F>(self.index, msg)),
            Shortcut::Blocked => Shortcut::Blocked,
        }
    }

    fn play_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.feature.play_limit(lab)
    }

    fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.feature.seek_limit(lab)
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        self.feature.is_busy(lab)
    }
}
