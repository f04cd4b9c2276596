//! The features, and their registration. A feature may use `core`, `widgets` and `browser`, but not another feature.

mod announcer;
mod builder;
mod calculator;
mod captions;
mod compare;
mod drill;
mod drop_message;
mod edit;
mod embed;
mod explain;
mod faults;
mod glossary;
mod help;
mod import;
mod inspector;
mod lessons;
mod menu;
mod metrics;
mod partition;
mod predict;
mod scenarios;
mod schedule;
mod settings;
mod share;
mod spacetime;
mod stage;
mod status;
mod text_view;
mod timeline;
mod upgrade;
mod weak_spots;
mod why;
mod years;

use crate::core::{Lab, Registry};

/// Registers the features of the first load, which has a size budget.
pub fn register_first_load(features: &mut Registry, lab: &Lab) {
    features.add::<stage::Stage>(lab);
    features.add::<upgrade::UpgradeBanner>(lab);
}

/// Registers the other features of a [small frame](Lab::is_small_frame). The embed binary contains only these.
pub fn register_small_frame(features: &mut Registry, lab: &Lab) {
    features.add::<stage::FailedRequests>(lab);
    features.add::<captions::Captions>(lab);
    features.add::<announcer::Announcer>(lab);
    features.add::<timeline::Timeline>(lab);
    features.add::<partition::Partition>(lab);
    features.add::<drop_message::DropMessage>(lab);
    features.add::<embed::Embed>(lab);
}

/// Registers all other features, once the second part of the program has loaded.
///
/// The order is that of the lists on the page. In other slots, a later feature replaces the content of an earlier one.
pub fn register_rest(features: &mut Registry, lab: &Lab) {
    features.add::<stage::StageDetails>(lab);
    features.add::<stage::FailedRequests>(lab);
    features.add::<captions::Captions>(lab);
    features.add::<announcer::Announcer>(lab);
    features.add::<status::Status>(lab);
    features.add::<metrics::Metrics>(lab);
    features.add::<timeline::Timeline>(lab);
    features.add::<explain::Explainer>(lab);
    features.add::<glossary::Glossary>(lab);
    features.add::<scenarios::Scenarios>(lab);
    features.add::<compare::Compare>(lab);
    features.add::<faults::Faults>(lab);
    features.add::<edit::Editor>(lab);
    features.add::<builder::Builder>(lab);
    features.add::<partition::Partition>(lab);
    features.add::<weak_spots::WeakSpots>(lab);
    features.add::<schedule::Schedule>(lab);
    features.add::<drop_message::DropMessage>(lab);
    features.add::<settings::Settings>(lab);
    features.add::<text_view::TextView>(lab);
    features.add::<share::Share>(lab);
    features.add::<import::Importer>(lab);
    features.add::<help::Help>(lab);
    features.add::<menu::Menus>(lab);
    features.add::<spacetime::Diagram>(lab);
    features.add::<years::YearsDialog>(lab);
    features.add::<predict::Predict>(lab);
    features.add::<inspector::Inspector>(lab);
    features.add::<lessons::Lessons>(lab);
    features.add::<why::Causes>(lab);
    features.add::<why::OutageAnswer>(lab);
    features.add::<embed::Embed>(lab);
    features.add::<calculator::LessonCalculator>(lab);
    features.add::<calculator::CalculatorPage>(lab);
    features.add::<drill::OnCall>(lab);
}
