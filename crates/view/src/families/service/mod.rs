//! Pools and services.

pub(crate) mod figure;
pub(crate) mod form;
pub(crate) mod marks;
pub mod pool_cards;
pub(crate) mod pool_form;
pub mod stage;
pub mod tier_facts;

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_text::Names;

use self::pool_cards::active_routes;
use self::stage::{Plan, picture};
use super::{Routes, Stage};
use crate::stage::layout::StageOptions;
use crate::stage::waiting::Waiting;
use crate::stage::{Picture, Subset, View};

pub(super) struct Service;

impl Stage for Service {
    fn has_queue(&self, world: &World<Ha>, node: MachineId) -> bool {
        pool_cards::workers(world).iter().any(|worker| worker.machine == node && worker.queued > 0)
    }

    fn plan(&self, options: &mut StageOptions, player: &Player, names: &Names, _: &Subset) {
        options.service.get_or_insert_with(|| Plan::of(player, names));
    }

    fn picture(&self, view: View, waiting: Option<&Waiting>) -> Option<Picture> {
        Some(picture(view, view.stage.service.as_ref()?, waiting))
    }

    fn routes(&self, world: &World<Ha>) -> Option<Routes> {
        (!world.config().shape().stores_data).then(|| active_routes(world))
    }
}
