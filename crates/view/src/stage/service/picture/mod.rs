//! What a service's stage shows at the playhead, as texts, colors and paths. The page and the figures both draw this.

mod cards;
mod failures;
mod headings;
mod load;
mod marks;
mod meters;
mod pills;
mod summaries;
#[cfg(test)]
mod tests;
mod wires;
mod zones;

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::{Calls, TierCounts};
use ha_lab_text::{Lang, Names};

pub use self::cards::{Card, Gauge};
pub use self::headings::Heading;
pub use self::load::Load;
pub use self::marks::Area;
pub use self::meters::Meter;
pub use self::summaries::Summary;
pub(super) use self::wires::barrier;
pub use self::wires::{Wire, WireState};
pub use self::zones::{Zone, ZoneLink};
use super::ServiceStage;
use super::measures::CARD_HEIGHT;
use crate::figure::{TextStyle, width};
use crate::partition::Cuts;
use crate::{Rect, StageLayout};

/// The smallest font size to which a text shrinks. A text that is still too long is truncated.
const MIN_FONT_SIZE: f64 = 11.0;

/// A service's stage at one time.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Picture {
    /// The heading of each column.
    pub headings: Vec<Heading>,
    /// The zones.
    pub zones: Vec<Zone>,
    /// The links between zones.
    pub zone_links: Vec<ZoneLink>,
    /// The links that are worth drawing.
    pub wires: Vec<Wire>,
    /// The card of each machine, in the order in which requests pass. A collapsed cell has one card for all of its machines.
    pub cards: Vec<Card>,
    /// What the cards of collapsed cells stand for.
    #[doc(hidden)]
    pub summaries: Vec<Summary>,
    /// The load slider.
    pub load: Load,
    /// The button that ends a partition, unless it runs between zones, whose links have buttons of their own.
    pub heal: Option<Rect>,
}

/// One line of text, in the words of the scenario's product.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Label {
    /// The text, which may be empty.
    pub text: String,
    /// The font size at which it fits.
    pub size: f64,
}

impl Picture {
    /// Returns the picture of a run that plays at this speed, or `None` if the stage is not that of a service.
    pub fn of(
        player: &Player,
        stage: &StageLayout,
        (names, lang): (&Names, Lang),
        speed_permille: u32,
    ) -> Option<Self> {
        let (world, service) = (player.world(), stage.service.as_deref()?);
        let counts = player.metrics_recorder().tiers().map(|tiers| tiers.last_second(player.now())).unwrap_or_default();
        let sides = Cuts::of(world).sides(world.config());
        let rates = Tier::ALL.iter().flat_map(|tier| crate::rates::by_machine(player, *tier)).collect();
        let source = Source { player, world, stage, service, names, lang, counts, rates, sides };
        let zone_links = source.zone_links();
        let is_split = !source.sides.is_empty() && !zone_links.iter().any(|link| link.is_cut);
        let beside_clients = service.cells[0].add;
        let mut cards = source.cards(is_split, speed_permille);
        let summaries = source.sum_up(&mut cards);
        pills::thin_out(&mut cards);
        Some(Self {
            headings: service.columns.iter().map(|column| source.heading(column)).collect(),
            zones: service.zones.iter().map(|zone| source.zone(zone)).collect(),
            wires: source.wires(&zone_links),
            cards,
            summaries,
            load: source.load(),
            heal: is_split.then_some(Rect { x: service.slider.x, w: service.slider.w, ..beside_clients }),
            zone_links,
        })
    }

    /// Returns what a card stands for, if it sums up several machines.
    #[doc(hidden)]
    pub fn summary(&self, card: &Card) -> Option<&Summary> {
        self.summaries.iter().find(|summary| summary.machines[0] == card.machine)
    }
}

impl Label {
    /// Returns the most that it takes in a regular or a bold font.
    pub(crate) fn width(&self, bold: bool) -> f64 {
        widest(&self.text, TextStyle { bold, ..TextStyle::plain(self.size, "") })
    }
}

impl Card {
    /// Whether a button with this word fits beside the name.
    #[doc(hidden)]
    pub fn has_room_for(&self, word: &str) -> bool {
        self.name.width(true) + widest(word, TextStyle::bold(MIN_FONT_SIZE, "")) + 23.0 <= self.rect.w
    }

    /// Whether the name needs the whole first line, so that the button goes below it.
    #[doc(hidden)]
    pub fn has_long_name(&self) -> bool {
        self.name.width(true) > self.rect.w - 28.0
    }

    /// Whether the state is too long for one line, and has room for two.
    #[doc(hidden)]
    pub fn wraps(&self) -> bool {
        self.line.width(false) > self.rect.w - 14.0 && self.meters.is_empty() && self.rect.h > CARD_HEIGHT.1 - 4.0
    }
}

/// Returns the width of a text in the widest common font, Verdana or its like.
pub(super) fn widest(text: &str, style: TextStyle) -> f64 {
    let wide_letters = text.chars().filter(|letter| *letter >= '\u{2e80}').count() as f64 * style.size;
    let others = width(text, style) - wide_letters * if style.bold { 1.05 } else { 1.0 };
    wide_letters + others * if style.bold { 1.15 } else { 1.06 }
}

/// Whether a text fits in the smallest font.
fn fits(text: &str, max_width: f64, style: TextStyle) -> bool {
    widest(text, TextStyle { size: MIN_FONT_SIZE, ..style }) <= max_width
}

/// What a picture is read from.
struct Source<'a> {
    player: &'a Player,
    world: &'a World<Ha>,
    stage: &'a StageLayout,
    service: &'a ServiceStage,
    names: &'a Names,
    lang: Lang,
    /// The traffic of the last whole second.
    counts: TierCounts,
    /// The calls per second to each machine.
    rates: Vec<(MachineId, u64)>,
    /// The machines on each side of a partition.
    sides: Vec<Vec<MachineId>>,
}

impl Source<'_> {
    fn process(&self, machine: MachineId) -> Option<&Node> {
        self.world.machine(machine).process()
    }

    fn rate_to(&self, machines: &[MachineId]) -> u64 {
        crate::rates::sum_of(&self.rates, machines)
    }

    /// Returns the calls per second that `select` picks, and their sum over the last two seconds.
    fn steady_calls(&self, select: &dyn Fn(&TierCounts) -> Calls) -> (u64, Calls) {
        // A longer period would keep the response time and the failures from before a change, if calls are few.
        let recent = self.player.metrics_recorder().tiers().map(|tiers| select(&tiers.recent(self.player.now())));
        (crate::rates::calls(self.player, &|counts| select(counts).sent), recent.unwrap_or_default())
    }

    /// Whether nothing passes between two machines, in either direction.
    fn is_cut(&self, a: MachineId, b: MachineId) -> bool {
        !self.world.network().passes(a, b) && !self.world.network().passes(b, a)
    }

    /// Returns a text in the largest font up to the style's at which it fits.
    fn label(&self, text: &str, max_width: f64, style: TextStyle) -> Label {
        let text = self.names.reword_early(self.lang, text).into_owned();
        let size = (style.size * max_width / widest(&text, style).max(1.0)).clamp(MIN_FONT_SIZE, style.size);
        Label { text, size: (size * 10.0).floor() / 10.0 }
    }

    /// Joins as many parts as fit, from the first one that fits by itself.
    fn list(&self, parts: &[String], max_width: f64, style: TextStyle) -> Label {
        let mut list = String::new();
        for part in parts {
            let longer = if list.is_empty() { part.clone() } else { format!("{list} · {part}") };
            if fits(&self.names.reword_early(self.lang, &longer), max_width, style) {
                list = longer;
            } else if !list.is_empty() {
                break;
            }
        }
        self.label(&list, max_width, style)
    }
}
