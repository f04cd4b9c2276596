//! The footer of a clip's frame: the status, the clock, and a timeline that fills up to the playhead.

use std::fmt::Write as _;

use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Level, TrafficBucket};
use ha_lab_text::{Lang, Names, clip as say, clock, count, length, status};

use super::frame::MARGIN;
use crate::figure::svg::{Paint, Svg, TextStyle, width};
use crate::timeline_chart::{fallback_share, outcome_shares};
use crate::timeline_marks::{MarkKind, MarkWriter};
use crate::{Icon, Point, Rect, place_labels, tenths};

/// The height of the footer.
pub(super) const HEIGHT: f64 = 102.0;
/// The width of the clock with the speed beside it.
const CLOCK_WIDTH: f64 = 150.0;
/// The intervals between ticks, in milliseconds.
const TICKS_MS: [u64; 23] = [
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 120_000, 300_000, 600_000,
    1_200_000, 3_600_000, 7_200_000, 10_800_000,
];

/// The marks and the chart of a clip's stretch.
#[derive(Clone, Debug)]
pub(super) struct Timeline {
    from: SimTime,
    to: SimTime,
    /// Each mark's time, color, and full and short label.
    marks: Vec<(SimTime, &'static str, [String; 2])>,
}

impl Timeline {
    /// Creates the timeline of a stretch, whose end the player must have reached.
    pub(super) fn new(player: &Player, (from, to): (SimTime, SimTime), lang: Lang) -> Self {
        let config = player.world().config();
        let names = Names::in_scenario(player.scenario(), config);
        let events = player.story().iter().filter(|record| (from..=to).contains(&record.at));
        let marks = MarkWriter::new(lang, &names, &config.layout).marks(events, SimTime::ZERO, std::iter::empty());
        let marks = marks.iter().map(|mark| {
            let colour = match mark.kind {
                MarkKind::Promotion => "--accent",
                MarkKind::Repair | MarkKind::Order => "--muted",
                MarkKind::Freeze | MarkKind::Breaker | MarkKind::Cut | MarkKind::Fault => "--down",
            };
            (mark.at, colour, mark.labels(lang))
        });
        Self { from, to, marks: marks.collect() }
    }

    pub(super) fn stretch(&self) -> (SimTime, SimTime) {
        (self.from, self.to)
    }

    fn length_us(&self) -> Micros {
        self.to.since(self.from).max(1)
    }

    fn x(&self, track: Rect, at: SimTime) -> f64 {
        track.x + track.w * at.since(self.from) as f64 / self.length_us() as f64
    }

    /// Draws the shares of served, fallback, failed and pending requests, one on top of the other.
    fn chart(&self, svg: &mut Svg, track: Rect, traffic: &[TrafficBucket]) {
        svg.rect(track, 0.0, Paint::fill("--sunken"));
        let mut paths = [const { String::new() }; 4];
        let buckets = traffic.iter().enumerate().zip(outcome_shares(traffic));
        for ((index, bucket), [served, failed, pending]) in buckets.filter(|((_, bucket), _)| bucket.until > self.from)
        {
            let fallbacks = served * fallback_share(traffic, index);
            let shares = [served - fallbacks, fallbacks, failed, pending];
            let [left, right] = [bucket.from, bucket.until].map(|at| tenths(self.x(track, at.min(self.to))));
            let mut bottom = track.bottom();
            for (path, share) in paths.iter_mut().zip(shares).filter(|(_, share)| *share > 0.0) {
                let top = bottom - track.h * share;
                let _ = write!(path, "M{left} {}H{right}V{}H{left}z", tenths(top), tenths(bottom));
                bottom = top;
            }
        }
        let [served, fallbacks, failed, pending] = &paths;
        // They differ in lightness as well as in hue, for color-blind readers.
        svg.faded(0.45, |svg| svg.path(served, Paint::fill("--up")));
        svg.faded(0.6, |svg| svg.path(fallbacks, Paint::fill("--warn-line")));
        svg.path(failed, Paint::fill("--down-line"));
        svg.faded(0.3, |svg| svg.path(pending, Paint::fill("--muted")));
    }

    fn ticks(&self, svg: &mut Svg, track: Rect) {
        let most = (track.w / 70.0) as u64;
        let Some(step_us) = TICKS_MS.iter().map(|ms| ms * 1_000).find(|us| self.length_us() / us < most) else {
            return;
        };
        for us in (self.from.us().div_ceil(step_us)..=self.to.us() / step_us).map(|number| number * step_us) {
            let (label, style) = (length(svg.options.lang, us), TextStyle::plain(12.0, "--muted").centred());
            let (x, half) = (self.x(track, SimTime::from_us(us)), width(&label, style) / 2.0);
            svg.rect(Rect { x: x - 0.5, y: track.bottom(), w: 1.0, h: 4.0 }, 0.0, Paint::fill("--edge"));
            svg.text(
                Point::new(x.clamp(half + 2.0, track.right() + MARGIN - half - 2.0), track.bottom() + 17.0),
                track.w,
                style,
                &label,
            );
        }
    }

    /// Draws the marks up to `now`. Their labels leave space for those that come later.
    fn marks(&self, svg: &mut Svg, track: Rect, now: SimTime) {
        let style = |colour| TextStyle::bold(12.5, colour);
        let sizes = self.marks.iter().map(|(at, colour, labels)| {
            (self.x(track, *at) - track.x, labels.each_ref().map(|label| svg.widest(label, style(colour)) + 8.0))
        });
        let places = place_labels(&sizes.collect::<Vec<_>>(), track.w);
        for ((at, colour, labels), place) in self.marks.iter().zip(places).filter(|((at, ..), _)| *at <= now) {
            let (x, rise) = (self.x(track, *at), if place.is_some() { 16.0 } else { 3.0 });
            svg.rect(Rect { x: x - 0.7, y: track.y - rise, w: 1.4, h: track.h + rise }, 0.0, Paint::fill(colour));
            if let Some(place) = place {
                let (x, style) =
                    if place.is_before { (x - 4.0, style(colour).to_the_left()) } else { (x + 4.0, style(colour)) };
                svg.text(Point::new(x, track.y - 5.0), track.w, style, &labels[usize::from(place.is_short)]);
            }
        }
    }
}

/// Draws the footer into `area`.
pub(super) fn draw(svg: &mut Svg, area: Rect, player: &Player, timeline: &Timeline, speed_permille: u32) {
    let now = player.now();
    svg.rect(Rect { h: 1.0, ..area }, 0.0, Paint::fill("--line"));
    let row = Rect { x: MARGIN, y: area.y + 8.0, w: area.w - 2.0 * MARGIN - CLOCK_WIDTH, h: 25.0 };
    badges(svg, row, player);
    let (time, style) = (clock(now.us()), TextStyle::bold(15.0, "--ink"));
    // Left-aligned, so that the digits stay in place.
    let at = Point::new(area.right() - MARGIN - svg.widest(&time, style), row.y + 18.0);
    svg.text(at, area.w, style, &time);
    if let Some(speed) = say::speed(speed_permille) {
        svg.text(Point::new(at.x - 8.0, at.y), area.w, TextStyle::plain(13.5, "--muted").to_the_left(), &speed);
    }

    let track = Rect { x: MARGIN, y: area.y + 56.0, w: area.w - 2.0 * MARGIN, h: 22.0 };
    timeline.chart(svg, track, &player.metrics_recorder().traffic(now));
    timeline.ticks(svg, track);
    timeline.marks(svg, track, now);
    let x = timeline.x(track, now);
    svg.rect(Rect { x: x - 1.0, y: track.y - 2.0, w: 2.0, h: track.h + 2.0 }, 0.0, Paint::fill("--accent"));
    svg.circle(Point::new(x, track.bottom()), 5.5, Paint::fill("--accent").framed("--surface", 1.5));
}

/// Draws the status, a split brain, the lost writes and the availability, as far as they fit into `row`.
fn badges(svg: &mut Svg, row: Rect, player: &Player) {
    let (lang, recorder, now) = (svg.options.lang, player.metrics_recorder(), player.now());
    let current = recorder.status(now);
    let (icon, fill, ink) = match current.map(|current| current.level) {
        Some(Level::Up) => (Some(Icon::Check), "--up-soft", "--up"),
        Some(Level::Degraded) => (Some(Icon::Alert), "--warn-soft", "--warn"),
        Some(Level::Down) => (Some(Icon::Cross), "--down-soft", "--down"),
        None => (None, "--sunken", "--muted"),
    };
    let writes = recorder.metrics(now).writes;
    let lost = || format!("{} {}", count(writes.lost), status::lost_writes(lang, writes.lost, writes.conflicting));
    let badges = [
        Some((status::label(lang, current, now), icon, fill, ink)),
        recorder
            .split_brain_now()
            .map(|_| (lang.texts().split_brain_now.to_owned(), Some(Icon::Alert), "--down", "--surface")),
        (writes.lost > 0).then(|| (lost(), Some(Icon::Alert), "--down-soft", "--down")),
    ];
    let mut x = row.x;
    for (label, icon, fill, ink) in badges.into_iter().flatten() {
        let (style, indent) = (TextStyle::bold(14.0, ink), if icon.is_some() { 16.0 } else { 0.0 });
        let pill = Rect { x, w: svg.widest(&label, style) + indent + 18.0, ..row };
        if x > row.x && pill.right() > row.right() {
            return;
        }
        svg.rect(pill, pill.h / 2.0, Paint::fill(fill));
        if let Some(icon) = icon {
            svg.icon(Point::new(x + 10.0, row.y + 6.5), 12.0, icon, ink);
        }
        svg.text(Point::new(pill.centre().x + indent / 2.0, row.y + 17.6), pill.w, style.centred(), &label);
        x = pill.right() + 6.0;
    }
    if let Some(share) = recorder.run_availability(now) {
        let text = say::availability(lang, share);
        let style = TextStyle::plain(13.5, "--muted").to_the_left();
        if x + svg.widest(&text, style) < row.right() && row.w > 2.0 * CLOCK_WIDTH {
            svg.text(Point::new(row.right() - 12.0, row.y + 18.0), row.w, style, &text);
        }
    }
}
