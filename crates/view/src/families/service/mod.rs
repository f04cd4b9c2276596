//! Pools and services.

use ha_lab_engine::player::Player;
use ha_lab_sim::World;
use ha_lab_systems::ha::Ha;
use ha_lab_text::Names;

use super::{Routes, Stage};
use crate::stage::card::pool::active_routes;
use crate::stage::layout::StageOptions;
use crate::stage::service::{Plan, picture};
use crate::stage::waiting::Waiting;
use crate::stage::{Picture, Subset, View};

pub(super) struct Service;

impl Stage for Service {
    fn plan(&self, options: &mut StageOptions, player: &Player, names: &Names, _: &Subset) {
        options.service.get_or_insert_with(|| Plan::of(player, names));
    }

    fn picture(&self, view: View, waiting: Option<&Waiting>) -> Option<Picture> {
        Some(picture(view, view.stage.service.as_ref()?, waiting))
    }

    fn routes(&self, world: &World<Ha>) -> Option<Routes> {
        (!world.config().shape().has_roles()).then(|| active_routes(world))
    }
}
