//! What the stage shows at the playhead.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::StagePart;
use ha_lab_sim::MachineId;
use ha_lab_text::{Lang, Names};

use super::waiting::Waiting;
use super::{Card, Wire, database, reduced};
use crate::drawing::geometry::{Point, Rect};
use crate::families;
use crate::families::service::stage::{GaugeChoice, Tiers};
use crate::stage::card::text::CardFormatter;
use crate::stage::layout::{Density, StageLayout};

/// A run, its layout, and how much of it to show.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The run.
    pub player: &'a Player,
    /// Its layout.
    pub stage: &'a StageLayout,
    /// Its machines' names.
    pub names: &'a Names,
    /// The language.
    pub lang: Lang,
    /// How long the texts of large cards are.
    pub density: Density,
    /// Whether the cards have buttons.
    pub has_buttons: bool,
    /// Whether healthy tiers show their settings too.
    pub shows_settings: bool,
    /// The machines that are selected or pointed at. Each shows its numbers, and the chosen mechanism.
    pub focus: &'a [(MachineId, GaugeChoice)],
    /// The playback speed, which decides how long a failure stays labelled.
    pub speed_permille: u32,
    /// Whether a lesson shows it. Its cards then leave the replication mode to the step's text.
    pub is_in_lesson: bool,
}

impl<'a> View<'a> {
    /// Returns the view at normal speed.
    pub fn new(player: &'a Player, stage: &'a StageLayout, names: &'a Names, lang: Lang) -> Self {
        Self {
            player,
            stage,
            names,
            lang,
            density: stage.density,
            has_buttons: true,
            shows_settings: false,
            focus: &[],
            speed_permille: 1_000,
            is_in_lesson: false,
        }
    }

    /// Returns the picture at the playhead.
    pub fn picture(self) -> Picture {
        let mut picture = self.bare_picture(Waiting::of(self.player).as_ref());
        for card in &mut picture.cards {
            self.show_value(card);
        }
        self.explain_links(&mut picture);
        picture
    }

    /// Returns the picture with all links, and without the values of `x`.
    pub(super) fn bare_picture(self, waiting: Option<&Waiting>) -> Picture {
        let mut picture =
            match families::of_system(self.player.world().config()).find_map(|it| it.picture(self, waiting)) {
                Some(picture) => picture,
                None if let Some(own) = &self.stage.reduced => reduced::later::picture(self, own, waiting),
                None => database::picture(self, waiting),
            };
        super::waiting::add_timer(self, waiting, &mut picture.cards);
        if self.stage.has_lock() {
            families::show_contenders(self, &mut picture);
        }
        // A service places its tags together with its other labels.
        if self.stage.service.is_none() && !self.stage.is_minimal() {
            for card in &mut picture.cards {
                self.show_faults(card);
            }
        }
        picture
    }

    pub(crate) fn shows(self, part: StagePart) -> bool {
        self.stage.subset.shows(part)
    }

    pub(crate) fn formatter(self) -> CardFormatter<'a> {
        CardFormatter { world: self.player.world(), names: self.names, lang: self.lang, density: self.density }
    }
}

/// The stage at one time, without its moving messages.
#[derive(Clone, Debug)]
pub struct Picture {
    /// The cards. A collapsed one stands for several machines.
    pub cards: Vec<Card>,
    /// The links that are worth drawing, from back to front.
    pub wires: Vec<Wire>,
    /// Why requests have just failed.
    pub failures: Vec<FailureLabel>,
    /// The points where the routes of a database's clients meet.
    pub hubs: Vec<HubLabel>,
    /// What surrounds the cards of a service or a pool.
    pub tiers: Option<Tiers>,
}

/// A label that says why requests have just failed at a machine.
#[derive(Clone, Debug, PartialEq)]
pub struct FailureLabel {
    /// The machine.
    pub machine: MachineId,
    /// The point above which the label is centered.
    pub at: Point,
    /// The reason.
    pub text: String,
}

/// A virtual IP, a DNS name or service discovery.
#[derive(Clone, Debug)]
pub struct HubLabel {
    /// Its bounds.
    pub rect: Rect,
    /// Its name and where it leads, or `None` for a plain dot.
    pub text: Option<(&'static str, String)>,
}
