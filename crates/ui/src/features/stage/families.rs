//! The parts of the picture that only some families have. The page fetches them with those families.

use ha_lab_view::families::service::stage::{ServiceStage, Tiers};
use yew::{Callback, Html};

use super::{lock, manager, tiers};
use crate::core::{Effect, Lab, Slots};

ha_lab_systems::on_demand! {
    pub(super) fn tiers_ground(service: &ServiceStage, tiers: &Tiers) -> Html = tiers::ground;
    pub(super) fn tiers_labels(lab: &Lab, service: &ServiceStage, tiers: &Tiers, effects: &Callback<Effect>) -> Html = tiers::labels;
    pub(super) fn manager(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Option<Html> = manager::view;
    pub(super) fn lock(lab: &Lab) -> Option<Html> = lock::view;
}
