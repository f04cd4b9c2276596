//! The shapes that draw a mechanism: slots, dots in a tube, bars and a switch.

use std::fmt::Write as _;

use ha_lab_systems::ha::protection::BreakerState;

use crate::drawing::fixed::tenths;
use crate::drawing::geometry::Rect;

const EMPTY: &str = "--wire";
/// The narrowest slot. More slots than fit are drawn as a bar.
const MIN_PITCH: f64 = 4.0;

/// A number of things, and their color.
pub type Group = (usize, &'static str);

/// What a mechanism looks like.
#[derive(Clone, Debug, PartialEq)]
pub enum Marks {
    /// Nothing.
    None,
    /// Groups of taken slots, and the number of all slots.
    Slots(Vec<Group>, usize),
    /// The color of each queued request, the oldest first, and the most that the queue holds. If that many don't fit, each dot
    /// stands for several.
    Queue(Vec<&'static str>, usize),
    /// Several marks side by side.
    Row(Vec<Marks>),
    /// Upright bars, each with its filled share.
    Levels(Vec<f64>, &'static str),
    /// A circuit breaker.
    Switch(BreakerState),
}

/// A filled path.
#[derive(Clone, Debug, PartialEq)]
pub struct Area {
    /// The SVG path data.
    pub d: String,
    /// The color, as a CSS custom property.
    pub colour: &'static str,
}

fn boxes(rects: impl IntoIterator<Item = Rect>, colour: &'static str) -> Area {
    let mut d = String::new();
    for Rect { x, y, w, h } in rects {
        let _ = write!(d, "M{} {}h{}v{}H{}z", tenths(x), tenths(y), tenths(w), tenths(h), tenths(x));
    }
    Area { d, colour }
}

/// Returns the path data of a horizontal line with round ends. With a length of 0 it is a dot.
fn capsule(x: f64, y: f64, length: f64, r: f64) -> String {
    let [x, top, bottom, end, r] = [x, y - r, y + r, x + length, r].map(tenths);
    format!("M{x} {top}H{end}A{r} {r} 0 0 1 {end} {bottom}H{x}A{r} {r} 0 0 1 {x} {top}z")
}

/// Returns the positions that each group takes, one group after the other.
fn ranges(groups: &[Group]) -> impl Iterator<Item = (usize, usize, &'static str)> {
    groups.iter().scan(0, |end, (count, colour)| {
        *end += count;
        Some((*end - count, *end, *colour))
    })
}

impl Marks {
    /// Returns a bar that is filled to `part` of `whole`.
    pub(crate) fn bar(part: u64, whole: u64, colour: &'static str) -> Self {
        Self::Slots(vec![((part.min(whole) * 1_000 / whole.max(1)) as usize, colour)], 1_000)
    }

    /// Returns the shapes within `area`, from back to front.
    pub fn draw(&self, area: Rect) -> Vec<Area> {
        match self {
            Self::None => Vec::new(),
            Self::Slots(groups, all) => slots(groups, *all, area),
            Self::Queue(requests, most) => queue(requests, *most, area),
            Self::Row(all) => {
                let pitch = (area.w + 4.0) / all.len() as f64;
                let part = |index: usize| Rect { x: area.x + index as f64 * pitch, w: pitch - 4.0, ..area };
                all.iter().enumerate().flat_map(|(index, marks)| marks.draw(part(index))).collect()
            }
            Self::Levels(shares, colour) => {
                let pitch = area.w / shares.len().max(1) as f64;
                let bar = |(index, share): (usize, f64)| Rect {
                    x: area.x + index as f64 * pitch,
                    y: area.bottom() - share * area.h,
                    w: pitch - 1.0,
                    h: share * area.h,
                };
                vec![
                    boxes(shares.iter().map(|_| 1.0).enumerate().map(bar), EMPTY),
                    boxes(shares.iter().copied().enumerate().map(bar), colour),
                ]
            }
            Self::Switch(_) if area.h < 10.0 => Vec::new(),
            Self::Switch(state) => switch(*state, area),
        }
    }
}

fn slots(groups: &[Group], all: usize, area: Rect) -> Vec<Area> {
    // Work that began before a limit was lowered can exceed it.
    let all = all.max(groups.iter().map(|(count, _)| count).sum()).max(1);
    let pitch = (area.w / all as f64).min(20.0);
    let part = |from: usize, to: usize, gap: f64| Rect {
        x: area.x + from as f64 * pitch,
        w: (to - from) as f64 * pitch - gap,
        ..area
    };
    let group = |(from, to, colour)| {
        if pitch < MIN_PITCH {
            boxes([part(from, to, 0.0)], colour)
        } else {
            boxes((from..to).map(|slot| part(slot, slot + 1, 1.5)), colour)
        }
    };
    [(0, all, EMPTY)].into_iter().chain(ranges(groups)).map(group).collect()
}

/// Draws a tube with the oldest request at its right end.
fn queue(requests: &[&'static str], most: usize, area: Rect) -> Vec<Area> {
    let (radius, y) = (area.h / 2.0, area.centre().y);
    let (length, pitch) = (area.w - 2.0 * radius, 1.45 * radius);
    let fitting = (length / pitch) as usize + 1;
    let dots = (requests.len() * fitting).div_ceil(fitting.max(most).max(requests.len()));
    let dot = |index: usize| Area {
        d: capsule(area.right() - radius - index as f64 * pitch, y, 0.0, 0.6 * radius),
        colour: requests[(2 * index + 1) * requests.len() / (2 * dots)],
    };
    [Area { d: capsule(area.x + radius, y, length, radius), colour: "--sunken" }]
        .into_iter()
        .chain((0..dots).map(dot))
        .collect()
}

fn switch(state: BreakerState, area: Rect) -> Vec<Area> {
    const LEVER: f64 = 26.0;
    let (rise, colour) = match state {
        BreakerState::Closed => (0, "--up"),
        BreakerState::HalfOpen => (5, "--warn-line"),
        BreakerState::Open => (10, "--down-line"),
    };
    let (y, hinge) = (area.bottom() - 2.0, area.x + 20.0);
    let wires = [area.x, hinge + LEVER].map(|x| Rect { x, y: y - 1.0, w: 20.0, h: 2.0 });
    let lever = format!("M{} {}l{LEVER} -{rise}v3l-{LEVER} {rise}z", tenths(hinge), tenths(y - 1.5));
    vec![
        boxes(wires, "--edge"),
        Area { d: lever + &capsule(hinge, y, 0.0, 2.5) + &capsule(hinge + LEVER, y, 0.0, 2.5), colour },
    ]
}
