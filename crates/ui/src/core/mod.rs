//! The state that all features share, and the interface between a feature and the app. It imports no feature.

mod answer;
mod builtin;
mod click;
mod data;
pub mod drill_attempts;
mod edits;
mod effect;
mod feature;
mod getters;
mod highlight;
mod history;
mod lab;
mod layout;
mod links;
mod loading;
pub mod log;
pub mod migrations;
mod navigation;
mod notice;
mod panel;
mod pictures;
mod place;
mod playback;
mod registry;
mod replace;
pub mod request;
mod reword;
mod snapshot;
mod step;
#[cfg(test)]
mod tests;
mod twin;

pub use builtin::{builtin_index, builtin_scenarios, is_builtin};
pub use effect::{Effect, Event, Excursion, OpenedMarkdown};
pub use feature::{Feature, Key, Link, Shortcut, Slot};
pub use highlight::Why;
pub use history::HistoryEntry;
pub use lab::{Environment, Lab, TermLinks};
pub use loading::Loading;
pub use navigation::{LessonLayout, StepData};
pub use panel::{Fold, Section, Tab};
pub use place::{CalculatorTab, Controls, Dialog, MainView, Menu, Mode, Page};
pub use playback::{Advance, Replay};
pub use registry::{Envelope, Registry, Slots};
pub use twin::Twin;
