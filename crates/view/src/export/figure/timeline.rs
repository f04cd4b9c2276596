//! The timeline in a clip or a service's figure: a chart that fills up to the playhead, with marks and ticks.

use std::fmt::Write as _;

use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_text::{Lang, Names, length};

use super::svg::{Paint, Svg, TextStyle, width};
use crate::drawing::fixed::tenths;
use crate::drawing::geometry::{Point, Rect};
use crate::stage::rates;
use crate::timeline::brackets::{self, Bracket};
use crate::timeline::chart::{ChartKind, TimelineChart, place_labels};
use crate::timeline::marks::{MarkKind, MarkWriter};

/// The space above the chart for the marks, and below it for the ticks.
const ABOVE: f64 = 20.0;
const BELOW: f64 = 24.0;
/// How far a tick's label may reach beyond the chart.
const OVERHANG: f64 = 12.0;
/// The height of a rate's label.
const LINE: f64 = 15.0;
/// The room for the rates after the chart's end.
const RATES_WIDTH: f64 = 185.0;
/// The space above the chart for the brackets and their labels.
const BRACKETS: f64 = 22.0;
/// The intervals between ticks, in milliseconds.
const TICKS_MS: [u64; 23] = [
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 120_000, 300_000, 600_000,
    1_200_000, 3_600_000, 7_200_000, 10_800_000,
];

/// The marks and the chart of a stretch of a run.
#[derive(Clone, Debug)]
pub(super) struct Timeline {
    from: SimTime,
    to: SimTime,
    /// Each mark's time, color, and full and short label.
    marks: Vec<(SimTime, &'static str, [String; 2])>,
    /// The requests per second at the top of a service's chart. Other charts show shares.
    top_rate: Option<f64>,
    /// The height of the row of brackets, which is 0 if the stretch has no incident.
    for_brackets: f64,
}

impl Timeline {
    /// Creates the timeline of a stretch, whose end the player must have reached.
    pub(super) fn new(player: &Player, (from, to): (SimTime, SimTime), lang: Lang) -> Self {
        let config = player.world().config();
        let names = Names::of_player(player);
        let events = player.key_events().iter().filter(|record| (from..=to).contains(&record.at));
        let marks = MarkWriter::new(lang, &names, &config.layout).marks(events, SimTime::ZERO, std::iter::empty());
        let marks = marks.iter().map(|mark| {
            let colour = match mark.kind {
                MarkKind::Promotion | MarkKind::Kubernetes => "--accent",
                MarkKind::Repair | MarkKind::Order => "--muted",
                MarkKind::Freeze | MarkKind::Breaker | MarkKind::Cut | MarkKind::Fault => "--down",
            };
            (mark.at, colour, mark.labels(lang))
        });
        let chart = || TimelineChart::new(ChartKind::Requests, &player.metrics_recorder().traffic(player.now()));
        let top_rate = config.has_tiers().then(|| chart().top_rate()).flatten();
        let for_brackets = if brackets_since(player, from, lang).is_empty() { 0.0 } else { BRACKETS };
        Self { from, to, marks: marks.collect(), top_rate, for_brackets }
    }

    /// Returns the height with the marks and the ticks.
    pub(super) fn height(&self) -> f64 {
        ABOVE + BELOW + self.for_brackets + if self.top_rate.is_some() { 56.0 } else { 22.0 }
    }

    /// Draws the timeline up to the playhead. `at` is its top left corner.
    pub(super) fn draw(&self, svg: &mut Svg, at: Point, w: f64, player: &Player) {
        let for_rates = if self.top_rate.is_some() { (0.36 * w).min(RATES_WIDTH) } else { 0.0 };
        let (now, whole) =
            (player.now(), Rect { x: at.x, y: at.y + ABOVE, w: w - for_rates, h: self.height() - ABOVE - BELOW });
        let track = Rect { y: whole.y + self.for_brackets, h: whole.h - self.for_brackets, ..whole };
        self.chart(svg, track, &TimelineChart::of(ChartKind::Requests, player.metrics_recorder(), now));
        self.ticks(svg, track);
        self.marks(svg, whole, now);
        if self.for_brackets > 0.0 {
            self.brackets(svg, track, player);
        }
        let x = self.x(track, now);
        svg.rect(Rect { x: x - 1.0, y: track.y - 2.0, w: 2.0, h: track.h + 2.0 }, 0.0, Paint::fill("--accent"));
        svg.circle(Point::new(x, track.bottom()), 5.5, Paint::fill("--accent").framed("--surface", 1.5));
        self.rates(svg, track, at.x + w + OVERHANG, player);
    }

    /// Draws the brackets of the latest incident on top of the chart, with their labels above them.
    fn brackets(&self, svg: &mut Svg, track: Rect, player: &Player) {
        let all = brackets_since(player, self.from, svg.options.lang);
        for bracket in &all {
            let [left, right] = [bracket.span.0, bracket.span.1].map(|at| tenths(self.x(track, at.min(self.to))));
            let (top, bottom) = (tenths(track.y - 5.0), tenths(track.y));
            svg.path(&format!("M{left} {bottom}V{top}H{right}V{bottom}"), Paint::line(bracket.ink(), 1.5));
        }
        let width_of = |label: &str| svg.widest(label, TextStyle::bold(12.0, ""));
        let labels = brackets::place_labels(&all, track.w, |at| self.x(track, at) - track.x, width_of);
        let labels: Vec<_> =
            labels.into_iter().map(|(left, bracket, label)| (left, bracket, label, width_of(label))).collect();
        for (left, bracket, label, w) in labels {
            svg.rect(
                Rect { x: track.x + left, y: track.y - BRACKETS + 1.0, w, h: LINE },
                0.0,
                Paint::fill("--surface"),
            );
            svg.text(Point::new(track.x + left, track.y - 9.5), w + 1.0, TextStyle::bold(12.0, bracket.ink()), label);
        }
    }

    /// Draws the rates beside the playhead. Each is as level with its value as the others allow.
    fn rates(&self, svg: &mut Svg, track: Rect, right: f64, player: &Player) {
        let Some(top_rate) = self.top_rate else { return };
        let (labels, x) = (rates::labels(player, svg.options.lang), self.x(track, player.now()));
        let style = |label: &rates::RateLabel| TextStyle::bold(12.0, label.series.ink());
        let widths: Vec<f64> = labels.iter().map(|label| svg.widest(&label.text, style(label)) + 6.0).collect();
        let (is_before, mut free) = (widths.iter().any(|w| x + 8.0 + w > right), track.y);
        for (index, (label, w)) in labels.iter().zip(widths).enumerate() {
            let level = track.bottom() - track.h * label.rate / top_rate - LINE / 2.0;
            let y = level.min(track.bottom() - (labels.len() - index) as f64 * LINE).max(free);
            let rect = Rect { x: if is_before { x - 8.0 - w } else { x + 8.0 }, y, w, h: LINE - 1.0 };
            svg.rect(rect, 3.0, Paint::fill("--sunken"));
            svg.text(Point::new(rect.centre().x, y + 11.3), w, style(label).centred(), &label.text);
            free = y + LINE;
        }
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

    /// Draws the layers, one on top of the other.
    fn chart(&self, svg: &mut Svg, track: Rect, chart: &TimelineChart) {
        svg.rect(track, 0.0, Paint::fill("--sunken"));
        let mut paths = [const { String::new() }; 5];
        for (period, shares) in chart.layers(self.top_rate).filter(|([_, until], _)| *until > self.from) {
            let [left, right] = period.map(|at| tenths(self.x(track, at.min(self.to))));
            let mut bottom = track.bottom();
            for (path, share) in paths.iter_mut().zip(shares).filter(|(_, share)| *share > 0.0) {
                let top = (bottom - track.h * share).max(track.y);
                let _ = write!(path, "M{left} {}H{right}V{}H{left}z", tenths(top), tenths(bottom));
                bottom = top;
            }
        }
        let [served, fallbacks, failed, pending, retries] = &paths;
        // They differ in lightness as well as in hue, for color-blind readers.
        svg.faded(0.45, |svg| svg.path(served, Paint::fill("--up")));
        svg.faded(0.6, |svg| svg.path(fallbacks, Paint::fill("--warn-line")));
        svg.path(failed, Paint::fill("--down-line"));
        svg.faded(0.3, |svg| svg.path(pending, Paint::fill("--muted")));
        svg.faded(0.45, |svg| svg.path(retries, Paint::fill("--p6")));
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
                Point::new(x.clamp(half + 2.0, track.right() + OVERHANG - half), track.bottom() + 17.0),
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

/// Returns the brackets of the latest incident that end after a time.
fn brackets_since(player: &Player, from: SimTime, lang: Lang) -> Vec<Bracket> {
    let mut all = brackets::brackets(player, player.metrics_recorder().latest_incident(player.now()), true, lang);
    all.retain(|bracket| bracket.span.1 >= from);
    all
}
