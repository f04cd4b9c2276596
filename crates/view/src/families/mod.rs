//! The list of the families of systems, with what each draws. The page fetches that code on demand.

pub mod cluster;
pub(crate) mod kubernetes;
pub mod multi_writer;
pub mod paper_raft;
pub mod service;

use ha_lab_engine::causes::Harm;
use ha_lab_engine::explain::Situation;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::sequence::Options;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::{Config, Family, Ha, Layout};
use ha_lab_text::families::cluster::manager::ShardNews;
use ha_lab_text::{Lang, Names, NodeActivity};
use serde::{Deserialize, Serialize};

use self::cluster::lock::Lock;
pub use self::later::conditions;
pub(crate) use self::later::*;
use self::service::stage::{Condition, Moving, Plan, ServiceStage};
use crate::drawing::geometry::Path;
use crate::export::figure::FigureOptions;
use crate::guide::thumbnail::Thumbnail;
use crate::sequence::Figure;
use crate::stage::card::Tag;
use crate::stage::layout::{Placement, StageLayout, StageOptions};
use crate::stage::waiting::Waiting;
use crate::stage::{Card, Picture, Subset, View};

/// Each client group or router, and the machine to which it sends requests now.
pub(crate) type Routes = Vec<(MachineId, Option<MachineId>)>;

/// What a family draws in its own way. If no family of a system answers, it is drawn like a master with its standbys.
pub(crate) trait Stage {
    /// Adds the boxes that the layout needs for it, of which this subset is drawn.
    fn plan(&self, _options: &mut StageOptions, _player: &Player, _names: &Names, _subset: &Subset) {}

    /// Returns the whole picture.
    fn picture(&self, _view: View, _waiting: Option<&Waiting>) -> Option<Picture> {
        None
    }

    /// Returns the cards of all data nodes.
    fn data_cards(&self, _view: View) -> Option<Vec<Card>> {
        None
    }

    /// Returns the card of a machine that isn't a data node.
    fn small_card(&self, _view: View, _place: &Placement) -> Option<Card> {
        None
    }

    /// Adds to the cards, after all have been made.
    fn annotate(&self, _view: View, _cards: &mut [Card]) {}

    /// Returns what a data node that is up is doing.
    fn activity(&self, _player: &Player, _node: MachineId) -> Option<NodeActivity> {
        None
    }

    /// Returns where requests go now.
    fn routes(&self, _world: &World<Ha>) -> Option<Routes> {
        None
    }

    /// Returns the value of `x` on a machine, if that isn't in a log.
    fn value(&self, _view: View, _machine: MachineId) -> Option<Tag> {
        None
    }

    /// Returns [`Caption::own`](ha_lab_text::playback::caption::Caption::own).
    fn caption(&self, _player: &Player, _situation: &Situation) -> Option<[[String; 2]; 2]> {
        None
    }

    /// Returns how a harm happened, for "Why?".
    fn account(&self, _player: &Player, _harm: &Harm, _lang: Lang) -> Option<String> {
        None
    }

    /// Returns [`data_buttons`].
    fn data_buttons(
        &self,
        _player: &Player,
        _value: &str,
        _names: &Names,
        _lang: Lang,
    ) -> Option<Vec<Vec<DataButton>>> {
        None
    }

    /// Whether requests wait in a data node's own queue.
    fn has_queue(&self, _world: &World<Ha>, _node: MachineId) -> bool {
        false
    }

    /// Returns what the caption says about shards.
    fn shard_news(&self, _player: &Player, _situation: &Situation) -> Option<ShardNews> {
        None
    }
}

/// A family that draws nothing in its own way, or not on this stage.
struct Usual;

impl Stage for Usual {}

/// Returns what a system's families draw, in the order in which their answers count.
pub(crate) fn of_system(config: &Config) -> impl Iterator<Item = &'static dyn Stage> {
    config.families().map(stage)
}

/// Whether a system has a stage of its own instead of cards. The functions below have an answer only for such a system.
pub fn has_own_stage(scenario: &Scenario) -> bool {
    scenario.paper_raft().is_some()
}

/// What the user has opened on such a stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnStageView {
    /// The ID of the message whose comparison is shown.
    pub message: Option<u64>,
    /// Whether the user has switched the sequence figure on or off.
    pub toggles_sequence: bool,
    /// Whether the safety rules are listed.
    pub shows_rules: bool,
}

/// Returns the height that its stage needs at this width.
pub(crate) fn own_height(scenario: &Scenario, width: f64) -> Option<f64> {
    Some(paper_raft::size::height(scenario.paper_raft()?.servers, scenario.view.sequence, width))
}

/// Returns its picture in the list of scenarios.
pub(crate) fn own_thumbnail(scenario: &Scenario) -> Option<Thumbnail> {
    Some(paper_raft::size::thumbnail(scenario.paper_raft()?.servers))
}

/// Draws its stage as a figure.
pub(crate) fn own_figure(player: &Player, options: &FigureOptions) -> Option<String> {
    player.scenario().paper_raft().map(|_| paper_raft::figure::logs(player, options))
}

/// Returns its sequence figure, which has every message and no subject. Returns `None` before the first message, too.
pub fn own_sequence(player: &Player, options: &Options, lang: Lang) -> Option<Figure> {
    player.scenario().paper_raft().and_then(|_| Figure::of_paper_raft(player, options, lang))
}

/// Says why it has no sequence figure yet.
pub(crate) fn own_sequence_missing(scenario: &Scenario, lang: Lang) -> Option<&'static str> {
    scenario.paper_raft().map(|_| ha_lab_text::families::paper_raft::board::texts(lang).no_sequence)
}

/// A button beside the stage.
#[derive(Clone, Debug)]
pub struct DataButton {
    /// Its test ID.
    pub id: String,
    /// Its label.
    pub label: String,
    /// What it does.
    pub action: ha_lab_engine::scenario::Action,
}

/// Adds the fields of the page System that only one family has.
pub(crate) fn system_fields(form: &mut crate::forms::settings::Form, lang: Lang) {
    multi_writer::form::fields(form, lang);
}

/// Returns the options that the stage offers, if a system has none of the usual ones.
pub(crate) fn quick_settings(scenario: &Scenario) -> Option<&'static [&'static str]> {
    scenario.multi_writer().map(|_| multi_writer::QUICK_SETTINGS)
}

/// Returns what the calculator says about a system besides its block diagram.
pub fn calculator_note(scenario: &Scenario, lang: Lang) -> Option<String> {
    multi_writer::quorums::quorums(scenario, lang)
}

/// Returns the rows of buttons that take the place of Write and Read, if any node takes writes. `value` is that of the next write.
pub fn data_buttons(player: &Player, value: &str, names: &Names, lang: Lang) -> Vec<Vec<DataButton>> {
    of_system(player.world().config()).find_map(|it| it.data_buttons(player, value, names, lang)).unwrap_or_default()
}

/// Says whether the copies agree, if any node takes writes. Returns that too.
pub fn agreement(player: &Player, lang: Lang) -> Option<(bool, &'static str)> {
    let agree = player.metrics_recorder().copies()?.differ_since(player.now()).is_none();
    Some((agree, ha_lab_text::families::multi_writer::stage::agreement(lang, agree)))
}

/// Lets a split page run and draw every system.
pub fn install() {
    ha_lab_engine::families::install();
    ha_lab_text::families::install();
    later::install();
}

mod later {
    use self::cluster::lock;
    use self::service::stage as service;
    #[allow(clippy::wildcard_imports, reason = "it is a part of this list")]
    use super::*;

    ha_lab_systems::on_demand! {
        pub(super) fn stage(family: Family) -> &'static dyn Stage = |family| match family {
            Family::PaperRaft | Family::Kubernetes => &Usual,
            Family::Cluster => &cluster::Cluster,
            Family::Service => &super::service::Service,
            Family::MultiWriter => &super::multi_writer::Writers,
        };

        // The others are for a layout that has a service's tiers, a manager's box, a lock or members.
        pub(crate) fn fit_tiers(layout: &Layout, plan: &Plan, size: (f64, f64), zoom: (f64, f64)) -> (StageLayout, f64) = service::fit;
        pub(crate) fn route(tiers: &ServiceStage, from: MachineId, to: MachineId) -> (Path, bool) = ServiceStage::route;
        pub(crate) fn moving(player: &Player, stage: &StageLayout, speed_permille: u32, is_calm: bool) -> Vec<Moving> = service::moving;
        /// See [`service::conditions`].
        pub fn conditions(world: &World<Ha>) -> Vec<Condition> = service::conditions;
        pub(crate) fn lock(player: &Player) -> Option<Lock> = Lock::of;
        pub(crate) fn fit_lock(
            layout: &Layout,
            queue: &[MachineId],
            options: &StageOptions,
            size: (f64, f64),
            zoom: (f64, f64),
        ) -> (StageLayout, f64) = lock::fit;
        pub(crate) fn show_contenders(view: View, picture: &mut Picture) = lock::show_contenders;
        pub(crate) fn member_activity(player: &Player, member: MachineId) -> NodeActivity =
            |player, member| cluster::cards::member_view(player, member).doing;
    }
}
