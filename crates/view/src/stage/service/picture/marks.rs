//! The shapes that draw a mechanism: slots, dots in a tube, bars and a switch.

use std::fmt::Write as _;

use ha_lab_systems::ha::protection::BreakerState;

use crate::{Rect, tenths};

const EMPTY: &str = "--wire";
/// The narrowest slot. More slots than fit are drawn as a bar.
const MIN_PITCH: f64 = 4.0;

/// A number of things, and their color.
pub(super) type Group = (usize, &'static str);

/// What a mechanism looks like.
pub(super) enum Marks {
    None,
    /// Groups of taken slots, and the number of all slots.
    Slots(Vec<Group>, usize),
    /// Groups of requests, and the most that the queue holds. If that many don't fit, each dot stands for several.
    Dots(Vec<Group>, usize),
    /// Upright bars, each with its filled share.
    Levels(Vec<f64>, &'static str),
    Switch(BreakerState),
}

/// A filled path.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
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
    pub(super) fn bar(part: u64, whole: u64, colour: &'static str) -> Self {
        Self::Slots(vec![((part.min(whole) * 1_000 / whole.max(1)) as usize, colour)], 1_000)
    }

    /// Returns the shapes within `area`, from back to front.
    pub(super) fn draw(&self, area: Rect) -> Vec<Area> {
        match self {
            Self::None => Vec::new(),
            Self::Slots(groups, all) => slots(groups, *all, area),
            Self::Dots(groups, most) => dots(groups, *most, area),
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
            Self::Switch(state) => switch(*state, area),
        }
    }
}

fn slots(groups: &[Group], all: usize, area: Rect) -> Vec<Area> {
    // Work that began before a limit was lowered can exceed it.
    let all = all.max(groups.iter().map(|(count, _)| count).sum()).max(1);
    let pitch = (area.w / all as f64).min(area.h + 2.0);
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

fn dots(groups: &[Group], most: usize, area: Rect) -> Vec<Area> {
    let (radius, y) = (area.h.min(16.0) / 2.0, area.centre().y);
    let (length, pitch) = (area.w - 2.0 * radius, 1.45 * radius);
    let fitting = (length / pitch) as usize + 1;
    let all = fitting.max(most).max(groups.iter().map(|(count, _)| count).sum());
    let dot = |index: usize| capsule(area.x + radius + index as f64 * pitch, y, 0.0, 0.6 * radius);
    let scaled = |count: usize| (count * fitting).div_ceil(all);
    let group = |(from, to, colour)| Area { d: (scaled(from)..scaled(to)).map(dot).collect(), colour };
    [Area { d: capsule(area.x + radius, y, length, radius), colour: "--line" }]
        .into_iter()
        .chain(ranges(groups).map(group))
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
