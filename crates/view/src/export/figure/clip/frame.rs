//! One frame of a clip, laid out like the page: the caption, the failover's steps, the stage and the footer.

use std::collections::BTreeSet;

use ha_lab_engine::player::{Pace, Player};
use ha_lab_text::{Lang, Names};

use super::{ClipOptions, WIDTHS, footer};
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::headline::{self, Headline};
use crate::export::figure::plain::{WIRE_HEIGHT, lay_out};
use crate::export::figure::stage::Scene;
use crate::export::figure::svg::{Paint, Svg, TextStyle};
use crate::export::figure::timeline::Timeline;
use crate::export::figure::{FigureOptions, heading, legend, logs};
use crate::families::service::stage::{Condition, conditions};
use crate::playback::narration::{Narration, Progress};
use crate::stage::card::node::is_probe_message;
use crate::stage::card::text::Icon;
use crate::stage::layout::StageLayout;
use crate::stage::legend::Key;
use crate::stage::marks::{Shape, mark};
use crate::stage::partition::Cuts;

/// The measures of the wide or the narrow layout. A frame is laid out at `width`, and then scaled to its size in pixels.
#[derive(Clone, Copy, Debug)]
struct Format {
    width: f64,
    default_pixels: u16,
}

const WIDE: Format = Format { width: 800.0, default_pixels: 960 };
const NARROW: Format = Format { width: 400.0, default_pixels: 720 };
/// Below this many pixels, the text of the wide layout is too small to read.
const MIN_WIDE_PIXELS: u16 = 640;

pub(super) const MARGIN: f64 = 14.0;
/// The heights of the row of steps, with the space below it, and of the legend.
const STEPS_HEIGHT: f64 = 34.0;
const LEGEND_HEIGHT: f64 = 22.0;
/// The most height that a service takes for its mechanisms in the wide layout, without [`WIRE_HEIGHT`].
const SERVICE_HEIGHT: f64 = 360.0;

/// What the stage needs over a whole clip, so that all frames can have one size and one legend.
#[derive(Clone, Debug)]
pub(super) struct Extent {
    format: Format,
    height: f64,
    logs_height: f64,
    /// The cuts and the machines' conditions at the last measurement. The layout changes only with these.
    measured_for: (Cuts, Vec<Condition>),
    shapes: BTreeSet<Shape>,
    /// The last layout, and the keys that any frame uses.
    stage: Option<StageLayout>,
    keys: Vec<Key>,
}

impl Extent {
    pub(super) fn new(options: &ClipOptions) -> Self {
        let is_narrow = options.for_phones || options.width.is_some_and(|pixels| pixels < MIN_WIDE_PIXELS);
        Self {
            format: if is_narrow { NARROW } else { WIDE },
            height: 0.0,
            logs_height: 0.0,
            measured_for: Default::default(),
            shapes: BTreeSet::new(),
            stage: None,
            keys: Vec::new(),
        }
    }

    /// Makes space for the stage at the playhead.
    pub(super) fn include(&mut self, player: &Player, names: &Names, lang: Lang) {
        let world = player.world();
        self.logs_height = self.logs_height.max(logs::height(player, self.format.width));
        let current = (Cuts::of(world), conditions(world));
        if current != self.measured_for {
            let (stage, scale) = lay_out(player, names, self.format.width, 0.0);
            let is_limited = stage.service.as_ref().is_some_and(|service| !service.is_upright);
            let height =
                if is_limited { stage.height.min(stage.least_height.max(SERVICE_HEIGHT)) } else { stage.height };
            (self.height, self.measured_for) = (self.height.max(height * scale + WIRE_HEIGHT), current);
            self.stage = Some(stage);
        }
        for key in self.stage.iter().flat_map(|stage| crate::stage::legend::of_cards(player, stage, lang)) {
            if key.is_used && !self.keys.contains(&key) {
                self.keys.push(key);
            }
        }
        let flights = player.flights().filter(|flight| !is_probe_message(world, flight.from, flight.to, &flight.brief));
        let shapes = flights.map(|flight| mark(flight.brief.kind).shape);
        // A service's sample of messages has no responses.
        self.shapes.extend(shapes.filter(|shape| *shape != Shape::Ring || !world.config().has_tiers()));
    }
}

/// What all frames of a clip share.
#[derive(Clone, Debug)]
pub(super) struct Canvas {
    /// The language, the colors and the size in pixels.
    pub(super) options: FigureOptions,
    pub(super) timeline: Timeline,
    extent: Extent,
    /// The height above the steps.
    caption_height: f64,
}

impl Canvas {
    pub(super) fn new<'a>(
        options: ClipOptions,
        extent: Extent,
        captions: impl Iterator<Item = &'a str>,
        timeline: Timeline,
        is_plain: bool,
    ) -> Self {
        let (format, lang) = (extent.format, options.lang);
        let caption_height = captions.map(|caption| Headline::new(caption, format.width).height()).fold(0.0, f64::max);
        let legend_height = LEGEND_HEIGHT + legend::height(&extent.keys, format.width - 2.0 * MARGIN);
        let details_height = STEPS_HEIGHT + legend_height + footer::STATUS_HEIGHT + timeline.height();
        let height = caption_height + extent.height + extent.logs_height + if is_plain { 0.0 } else { details_height };
        let width = f64::from(options.width.unwrap_or(format.default_pixels).clamp(*WIDTHS.start(), *WIDTHS.end()));
        let options =
            FigureOptions { lang, palette: options.palette, width, height: (height * width / format.width).ceil() };
        Self { options, timeline, extent, caption_height }
    }

    /// Draws the playhead of a run that plays at this speed.
    pub(super) fn draw(&self, player: &Player, speed_permille: u32) -> String {
        let (options, format) = (&self.options, self.extent.format);
        let (w, h) = (format.width, options.height * format.width / options.width);
        let names = Names::of_player(player);
        let (title, is_plain) = (heading(player, options), player.scenario().view.is_plain());
        let mut svg = Svg::new(Some(player), options, w, h, &title);
        let footer_height = if is_plain { 0.0 } else { footer::STATUS_HEIGHT + self.timeline.height() };
        let footer = Rect { x: 0.0, y: h - footer_height, w, h: footer_height };
        svg.rect(Rect { x: 0.0, y: 0.0, w, h: footer.y }, 0.0, Paint::fill("--bg"));

        Headline::new(&headline::text(player, options.lang, &names), w).draw(&mut svg, 0.0, self.caption_height);
        let (stage, scale) = lay_out(player, &names, w, self.extent.height);
        let top = self.caption_height + if is_plain { 0.0 } else { STEPS_HEIGHT };
        svg.open_scaled_group(Point::new(0.0, top), scale);
        let scene = Scene { player, stage: &stage, names: &names, options };
        scene.draw(&mut svg, &Pace::new(speed_permille), "--bg");
        svg.close_group();
        logs::draw(player, &names, top + self.extent.height, w, &mut svg);
        if is_plain {
            return svg.finish();
        }

        let below = Point::new(w / 2.0, self.caption_height);
        match &Narration::of(player).progress {
            Some(progress) => steps(&mut svg, progress, &Names::of(player.world().config()), below, w - MARGIN),
            None => svg.text(
                Point::new(below.x, below.y + 16.0),
                w - 2.0 * MARGIN,
                TextStyle::plain(14.0, "--muted").centred(),
                &title,
            ),
        }

        let shapes: Vec<Shape> = self.extent.shapes.iter().copied().collect();
        let baseline = Point::new(MARGIN, footer.y - 8.0);
        legend::keys(&self.extent.keys, baseline, w - 2.0 * MARGIN, &mut svg);
        legend::messages(&shapes, baseline, w, &mut svg);
        footer::draw(&mut svg, footer, player, &self.timeline, speed_permille);
        svg.finish()
    }
}

/// Draws the steps of a failover as a row of pills, centered below `top`. They shrink to fit `max_width`.
fn steps(svg: &mut Svg, progress: &Progress, names: &Names, top: Point, max_width: f64) {
    const CHECK_WIDTH: f64 = 14.0;
    const GAP: f64 = 5.0;
    let lang = svg.options.lang;
    // A pill keeps its width when it gets its check mark.
    let pill_width = |svg: &Svg, name: &str| svg.width(name, TextStyle::plain(13.5, "")) + CHECK_WIDTH + 16.0;
    let total = progress.steps.iter().map(|step| pill_width(svg, step.name_with(lang, names)) + GAP).sum::<f64>() - GAP;
    let scale = (max_width / total).min(1.0);
    svg.open_scaled_group(Point::new(top.x - scale * total / 2.0, top.y), scale);
    let mut x = 0.0;
    for step in &progress.steps {
        let (name, is_done) = (step.name_with(lang, names), progress.current.is_none_or(|current| *step < current));
        let (fill, style) = match progress.current {
            _ if is_done => ("--up-soft", TextStyle::plain(13.5, "--up")),
            Some(current) if current == *step => ("--accent", TextStyle::bold(13.5, "--on-accent")),
            _ => ("--sunken", TextStyle::plain(13.5, "--muted")),
        };
        let pill = Rect { x, y: 0.0, w: pill_width(svg, name), h: 23.0 };
        svg.rect(pill, pill.h / 2.0, Paint::fill(fill));
        if is_done {
            svg.icon(Point::new(x + 8.0, 6.0), 11.0, Icon::Check, style.colour);
        }
        let middle = pill.centre().x + if is_done { CHECK_WIDTH / 2.0 } else { 0.0 };
        svg.text(Point::new(middle, 16.3), pill.w, style.centred(), name);
        x = pill.right() + GAP;
    }
    svg.close_group();
}
