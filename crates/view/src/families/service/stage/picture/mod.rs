//! The picture of a service or a pool.

mod cards;
mod failures;
mod headings;
mod load;
mod meters;
mod pills;
mod states;
mod summaries;
#[cfg(test)]
mod tests;
mod wires;
mod zones;

use std::cell::OnceCell;

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::{Calls, ServiceStatus, TierCounts};
use ha_lab_text::{Lang, Names};

pub use self::headings::Heading;
pub use self::load::Load;
pub(super) use self::wires::barrier;
pub use self::zones::{Zone, ZoneLink};
use super::ServiceStage;
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::stage::card::parts::{MIN_FONT_SIZE, widest};
use crate::stage::layout::StageLayout;
use crate::stage::partition::Cuts;
use crate::stage::waiting::Waiting;
use crate::stage::{Picture, View};

/// What surrounds the cards of a service or a pool.
#[derive(Clone, Debug)]
pub struct Tiers {
    /// The heading of each column.
    pub headings: Vec<Heading>,
    /// The zones.
    pub zones: Vec<Zone>,
    /// The links between zones.
    pub zone_links: Vec<ZoneLink>,
    /// The load slider.
    pub load: Load,
    /// The button that ends a partition, unless it runs between zones, whose links have buttons of their own.
    pub heal: Option<Rect>,
}

/// One line of text, in the words of the scenario's product.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    /// The text, which may be empty.
    pub text: String,
    /// The font size at which it fits.
    pub size: f64,
}

pub(crate) fn picture(view: View, service: &ServiceStage, waiting: Option<&Waiting>) -> Picture {
    let (View { player, stage, names, lang, .. }, world) = (view, view.player.world());
    let recorder = player.metrics_recorder();
    let counts = recorder.sent_calls().map_or_default(|tiers| tiers.last_second(player.now()));
    let (sides, status) = (Cuts::of(world).sides(world.config()), recorder.status(player.now()));
    let source = Source {
        view,
        player,
        world,
        stage,
        service,
        names,
        lang,
        status,
        counts,
        rates: OnceCell::new(),
        sides,
        waiting,
    };
    let zone_links = source.zone_links();
    let is_split = !source.sides.is_empty() && !zone_links.iter().any(|link| link.is_cut);
    let mut cards = source.cards(is_split);
    source.add_cluster(&mut cards);
    cards.retain(|card| stage.has(card.machine));
    view.compare_with_record(&mut cards);
    let headings = service
        .columns
        .iter()
        .filter(|column| column.heading.w > 0.0)
        .map(|column| source.heading(column, &cards))
        .collect();
    let (mut cards, wires) = (source.sum_up(&cards), source.wires(&zone_links));
    let failures = source.place_labels(&mut cards);
    let tiers = Tiers {
        headings,
        zones: service.zones.iter().map(|zone| source.zone(zone)).collect(),
        load: source.load(),
        heal: is_split.then_some(Rect { x: service.slider.x, w: service.slider.w, ..service.cells[0].add }),
        zone_links,
    };
    Picture { cards, wires, failures, hubs: Vec::new(), tiers: Some(tiers) }
}

impl Label {
    /// Returns the most that it takes in a regular or a bold font.
    pub(crate) fn width(&self, bold: bool) -> f64 {
        widest(&self.text, TextStyle { bold, ..TextStyle::plain(self.size, "") })
    }
}

/// Whether a text fits in the smallest font.
pub(crate) fn fits(text: &str, max_width: f64, style: TextStyle) -> bool {
    widest(text, TextStyle { size: MIN_FONT_SIZE, ..style }) <= max_width
}

/// What a picture is read from.
pub(crate) struct Source<'a> {
    pub(crate) view: View<'a>,
    waiting: Option<&'a Waiting>,
    status: Option<ServiceStatus>,
    player: &'a Player,
    pub(crate) world: &'a World<Ha>,
    pub(crate) stage: &'a StageLayout,
    pub(crate) service: &'a ServiceStage,
    pub(crate) names: &'a Names,
    pub(crate) lang: Lang,
    /// The traffic of the last whole second.
    counts: TierCounts,
    /// The calls per second to each machine.
    rates: OnceCell<Vec<(MachineId, u64)>>,
    /// The machines on each side of a partition.
    sides: Vec<Vec<MachineId>>,
}

impl Source<'_> {
    fn process(&self, machine: MachineId) -> Option<&Node> {
        self.world.machine(machine).process()
    }

    fn rate_to(&self, machines: &[MachineId]) -> u64 {
        let all = || Tier::ALL.iter().flat_map(|tier| crate::stage::rates::by_machine(self.player, *tier)).collect();
        crate::stage::rates::sum_of(self.rates.get_or_init(all), machines)
    }

    /// Whether a machine shows its numbers even while it is healthy.
    fn shows_numbers(&self, machine: MachineId) -> bool {
        self.view.focus.iter().any(|(focus, _)| *focus == machine)
    }

    /// Whether requests queue up at a machine. A short queue comes and goes too quickly to read.
    fn is_overloaded(&self, machine: MachineId) -> bool {
        let state = self.world.machine(machine);
        state.status() == Status::Up
            && match state.process().and_then(Node::worker) {
                Some(worker) => worker.overflows() || worker.queued() > u16::from(worker.options().servers),
                None => state.waiting() >= meters::BACKLOG,
            }
    }

    /// Returns the calls per second that `select` picks, and their sum over the last two seconds.
    fn steady_calls(&self, select: &dyn Fn(&TierCounts) -> Calls) -> (u64, Calls) {
        // A longer period would keep the response time and the failures from before a change, if calls are few.
        let recent = self.player.metrics_recorder().sent_calls().map(|tiers| select(&tiers.recent(self.player.now())));
        (crate::stage::rates::calls(self.player, &|counts| select(counts).sent), recent.unwrap_or_default())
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
