//! What the layout depends on besides the machines: names, zones and a partition.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cards, Drawing, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_text::Names;

use super::Density;
use crate::export::figure::{TextStyle, width};
use crate::families;
use crate::families::cluster::manager;
use crate::families::service::stage::Plan;
use crate::stage::partition::Cuts;
use crate::stage::{Subset, reduced};

/// The inputs of [`StageLayout::with_options`](super::StageLayout::with_options). The default is short names,
/// without zones or a partition.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct StageOptions {
    /// Whether every box is only as high as its content, as in a lesson.
    pub(crate) is_lesson: bool,
    /// Whether the cards leave out the row of buttons, as in a figure.
    pub(crate) without_buttons: bool,
    /// Whether the data nodes are the members of an ensemble.
    pub(super) ensemble: bool,
    /// Whether their cards show the variables of the user's program.
    pub(super) has_variables: bool,
    /// Whether the clients' routes meet in a plain dot, because how they find their server is beside the point.
    pub(super) has_junction: bool,
    /// The width of each machine's custom name, in units of the font size.
    pub(super) name_widths: Vec<f64>,
    /// The machines of each zone.
    pub(super) zones: Vec<Vec<MachineId>>,
    /// The machines on each side of a partition.
    pub(super) sides: Vec<Vec<MachineId>>,
    /// The tiers and zones, if the system is a service.
    pub(crate) service: Option<Plan>,
    /// What is drawn.
    pub(crate) subset: Subset,
    /// The rows, if the cards are minimal, or a part of a Kubernetes cluster is hidden.
    /// Only [`fit_stage`](crate::stage::layout::scaling::fit_stage) uses them.
    pub(crate) reduced: Option<reduced::Plan>,
    /// The manager's box, if the system has a manager.
    pub(crate) manager: Option<manager::Plan>,
}

impl StageOptions {
    /// Returns the options for a run at its playhead.
    pub fn of(player: &Player, names: &Names) -> Self {
        let config = player.world().config();
        let name_width = |machine| names.own(machine).map_or(0.0, |name| width(name, TextStyle::bold(1.0, "")));
        let machines_of = |zone: &Vec<Target>| {
            names.machines().filter(|machine| zone.contains(&Target::of(&config.layout, *machine))).collect()
        };
        let ensemble = config.shape().decider == Decider::Members;
        Self {
            is_lesson: false,
            without_buttons: false,
            subset: Subset::default(),
            reduced: None,
            manager: None,
            has_variables: config.is_scripted(),
            ensemble,
            has_junction: matches!(config.router, Router::Discovery)
                && (ensemble || config.is_scripted() || config.layout.data.len() == 1),
            name_widths: names.machines().map(name_width).collect(),
            zones: player.scenario().network.zones.iter().map(machines_of).collect(),
            sides: Cuts::of(player.world()).sides(config),
            service: None,
        }
        .with_plans(player, names, &Subset::default())
    }

    fn with_plans(mut self, player: &Player, names: &Names, subset: &Subset) -> Self {
        families::of_system(player.world().config()).for_each(|family| family.plan(&mut self, player, names, subset));
        self
    }

    /// Leaves out what the scenario's author has hidden, for an embedded lab, a figure or a clip.
    #[must_use]
    pub fn as_authored(self, player: &Player, names: &Names) -> Self {
        self.with_drawing(player, names, &player.scenario().view.drawing())
    }

    /// Draws only what an author has chosen.
    #[must_use]
    pub fn with_drawing(self, player: &Player, names: &Names, drawing: &Drawing) -> Self {
        if drawing.is_whole() {
            return self;
        }
        let subset = Subset::of(player, drawing);
        let options = self.with_plans(player, names, &subset);
        let has_manager = options.manager.as_ref().is_some_and(manager::Plan::has_rows);
        let tiers = options.service.as_ref().map(|plan| plan.of_subset(player.run().layout(), &subset, has_manager));
        let has_rows = subset.cards == Cards::Minimal || matches!(tiers, Some(None));
        Self {
            reduced: (has_rows && subset.queue.is_none()).then(|| reduced::later::plan(player, names, &subset)),
            service: tiers.flatten().or(options.service),
            subset,
            ..options
        }
    }

    /// Gives these machines of a service a card of their own, even if their tier is collapsed.
    #[must_use]
    pub fn with_open(mut self, machines: &[MachineId]) -> Self {
        if let Some(plan) = &mut self.service {
            plan.open.extend(machines);
        }
        self
    }

    /// Sets whether a database's cards have their row of buttons.
    #[must_use]
    pub fn with_buttons(mut self, has_buttons: bool) -> Self {
        self.without_buttons = !has_buttons;
        self
    }

    /// Makes a database's boxes only as high as their content. A lesson's text needs the room, or else the picture is enlarged.
    #[must_use]
    pub fn for_lesson(mut self) -> Self {
        self.is_lesson = true;
        if let Some(manager) = &mut self.manager {
            manager.is_low = true;
        }
        self
    }

    /// Leaves no room for the buttons that add to a service.
    #[must_use]
    pub fn read_only(mut self) -> Self {
        if let Some(plan) = &mut self.service {
            plan.is_editable = false;
        }
        self
    }

    /// Returns the height of a data node's card in a lesson. It has a name, a gauge and two lines, as in `lesson-page.css`.
    pub(crate) fn lesson_card_height(&self, density: Density) -> f64 {
        let below = match (self.without_buttons, density) {
            (false, _) => 25.0,
            // A narrow card has a third line in place of its buttons.
            (true, Density::Chip) => 13.0,
            (true, _) => 0.0,
        };
        // The chips of shards are higher than a timer.
        64.0 + below + if self.manager.is_some() { 4.0 } else { 0.0 }
    }

    pub(crate) fn without_partition(self) -> Self {
        Self { sides: Vec::new(), ..self }
    }
}
