//! The stage of a service: its tiers and zones, with the numbers of every machine.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::{Lang, Names};

use crate::drawing::geometry::Rect;
use crate::stage::card::node::Health;
use crate::stage::card::simple::Ballots;
use crate::stage::card::text::Tone;
use crate::stage::layout::StageLayout;
#[doc(inline)]
pub use crate::stage::service::{
    Cell, Column, Heading, Label, Load, Moving, ServiceStage, Zone, ZoneBox, ZoneLink, ZoneLinkBox, moving,
};
use crate::stage::service::{GaugeChoice, Tiers};
use crate::stage::{self, FailureLabel, Form, View, rates};
#[doc(inline)]
pub use crate::stage::{Wire, WireState};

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
    /// The load slider.
    pub load: Load,
    /// The button that ends a partition, unless it runs between zones, whose links have buttons of their own.
    pub heal: Option<Rect>,
}

/// A machine's card.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Card {
    /// The machine.
    pub machine: MachineId,
    /// Its bounds.
    pub rect: Rect,
    /// Its name.
    pub name: Label,
    /// Its state, in a few words.
    pub line: Label,
    /// More about its state, for a tooltip. It may be empty.
    pub detail: String,
    /// The color scheme.
    pub tone: Tone,
    /// Whether it runs. A machine whose service has crashed counts as down, although keepalived is still running.
    pub health: Health,
    /// Its role, for tests.
    pub role: &'static str,
    /// The bar along its bottom.
    pub gauge: Gauge,
    /// A tag on its lower edge, such as its side of a partition.
    pub tag: Option<String>,
    /// Why calls to it have just failed.
    pub failure: Option<String>,
}

/// The bar along the bottom of a card.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Gauge {
    /// Nothing.
    None,
    /// The filled share of a bar, and its color as a CSS custom property: busy workers, a queue or a timeout.
    Bar(f64, &'static str),
    /// The votes of a candidate.
    Votes(Ballots),
}

impl ServiceStage {
    /// Returns the bounds of a tier's heading, if the service has that tier.
    pub fn heading(&self, tier: Tier) -> Option<Rect> {
        self.columns.iter().find(|column| column.tier == tier).map(|column| column.heading)
    }
}

impl Picture {
    /// Returns the picture of a run that plays at this speed, or `None` if the stage has no tiers.
    pub fn of(
        player: &Player,
        stage: &StageLayout,
        (names, lang): (&Names, Lang),
        speed_permille: u32,
    ) -> Option<Self> {
        let focus: Vec<_> = names.machines().map(|machine| (machine, GaugeChoice::default())).collect();
        let view = View { focus: &focus, speed_permille, ..View::new(player, stage, names, lang) };
        let stage::Picture { cards, wires, failures, tiers, .. } = view.picture();
        let Tiers { headings, zones, zone_links, load, heal } = tiers?;
        let cards = cards.into_iter().map(|each| card(each, &failures, view)).collect();
        Some(Self { headings, zones, zone_links, wires, cards, load, heal })
    }
}

/// Returns the requests per second of a collapsed card whose servers are all healthy.
fn total_rate(card: &stage::Card, View { player, stage, lang, .. }: View) -> Option<String> {
    let is_server = player.world().machine(card.machine).process()?.worker().is_some();
    let is_wanted = is_server && card.form == Form::Collapsed && card.tone == Tone::Standby;
    let machines: Vec<_> =
        stage.places.iter().filter(|place| place.rect == card.rect).map(|place| place.machine).collect();
    let layout = player.run().layout();
    let rate = is_wanted
        .then(|| rates::sum_of(&rates::by_machine(player, layout.tier(layout.part(card.machine))), &machines))?;
    (rate > 0).then(|| ha_lab_text::stage::service::rate(lang, rate))
}

fn card(mut card: stage::Card, failures: &[FailureLabel], view @ View { player, names, lang, .. }: View) -> Card {
    card.line = total_rate(&card, view).unwrap_or(card.line);
    let (parts, stage::Card { machine, rect, tone, health, role, .. }) = (card.parts(names, lang), card.clone());
    let label = |text: &str, size| Label { text: names.reword_early(lang, text).into_owned(), size };
    let line = card
        .badge
        .filter(|_| tone != Tone::Warn || card.line.is_empty())
        .map_or(card.line.as_str(), |badge| badge.word);
    let gauge = match (card.gauge, player.world().machine(machine).process().and_then(|node| node.worker())) {
        (stage::Gauge::Votes(votes), _) => Gauge::Votes(votes),
        (stage::Gauge::Timer(share), _) => Gauge::Bar(share, if card.is_overdue { "--warn-line" } else { "--edge" }),
        (_, Some(worker)) => Gauge::Bar(f64::from(worker.busy()) / f64::from(worker.options().servers.max(1)), "--up"),
        _ => Gauge::None,
    };
    let failure = failures.iter().find(|label| label.machine == machine).map(|label| label.text.clone());
    let (name, line, tag) = (label(&card.name, parts.name.size), label(line, 11.0), card.tag.map(|tag| tag.text));
    Card { machine, rect, name, line, detail: card.detail, tone, health, role, gauge, tag, failure }
}
