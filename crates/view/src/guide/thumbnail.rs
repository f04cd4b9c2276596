//! The featured scenarios, and their small pictures: the stage in the middle of the failure, without words.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, Names};

use crate::drawing::geometry::Rect;
use crate::export::figure::card_colours;
use crate::stage::card::text::{Icon, Tone};
use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageOptions};
use crate::stage::{Card, Form, View, Wire};

/// The scenarios that the list opens on, each with the second that its picture shows.
pub const FEATURED: [(&str, u64); 12] = [
    ("crash", 17),
    ("split-brain", 20),
    ("async-loss", 13),
    ("leader-crash", 18),
    ("raft-by-hand", 0),
    ("redis-sentinel", 12),
    ("worker-crash", 14),
    ("web-service", 2),
    ("retry-storm", 16),
    ("cache-stampede", 12),
    ("three-zones", 15),
    ("kubernetes-node-failure", 15),
];

/// The room in which the stage is laid out before it is scaled down.
const SIZE: (f64, f64) = (940.0, 430.0);
pub(crate) const MARGIN: f64 = 24.0;

/// A small picture.
pub struct Thumbnail {
    /// The part of the stage that has machines.
    pub bounds: Rect,
    /// The zones and the sides of a partition.
    pub areas: Vec<Rect>,
    /// The links.
    pub wires: Vec<Wire>,
    /// Each machine's bounds and icon, and the colors of its border and its background.
    pub machines: Vec<(Rect, Option<Icon>, [&'static str; 2])>,
}

/// Simulates a scenario up to a second, and returns its picture.
pub fn thumbnail(scenario: &Scenario, second: u64) -> Thumbnail {
    if let Some(own) = crate::families::own_thumbnail(scenario) {
        return own;
    }
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_secs(second));
    let config = player.world().config();
    let names = Names::in_scenario(scenario, config);
    let options = StageOptions::of(&player, &names).read_only().with_buttons(false);
    let (stage, _) = fit_stage(&config.layout, RouterKind::from(&config.router), SIZE, &options, Zoom::WHOLE);
    let picture = View::new(&player, &stage, &names, Lang::En).picture();
    let zones = stage.service.iter().flat_map(|service| &service.zones).map(|zone| zone.rect);
    let areas: Vec<Rect> = stage.areas.iter().map(|area| area.rect).chain(zones).collect();
    let machine = |card: &Card| {
        let ([edge, fill, soft, _], badge) =
            (card_colours(card.tone), card.badge.filter(|_| card.tone != Tone::Standby));
        let fill =
            if card.form == Form::Bare || matches!(card.tone, Tone::Standby | Tone::Master) { fill } else { soft };
        (card.rect, card.header.is_none().then(|| badge.map_or(card.icon, |badge| badge.sign)), [edge, fill])
    };
    let hubs = picture.hubs.iter().map(|hub| (hub.rect, None, ["--edge", "--surface"]));
    let machines: Vec<_> = picture.cards.iter().map(machine).chain(hubs).collect();
    let around = |a: Rect, b: Rect| {
        let (x, y) = (a.x.min(b.x), a.y.min(b.y));
        Rect { x, y, w: a.right().max(b.right()) - x, h: a.bottom().max(b.bottom()) - y }
    };
    let all = machines.iter().map(|machine| machine.0).chain(areas.iter().copied()).reduce(around).unwrap_or_default();
    Thumbnail {
        bounds: Rect::centred(all.centre().x, all.y - MARGIN, all.w + 2.0 * MARGIN, all.h + 2.0 * MARGIN),
        areas,
        wires: picture.wires,
        machines,
    }
}
