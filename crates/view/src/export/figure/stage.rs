//! The stage in a figure or a clip. It has the page's picture, without the buttons.

use ha_lab_engine::player::{Pace, Player};
use ha_lab_engine::scenario::Drawing;
use ha_lab_sim::SimTime;
use ha_lab_text::Names;

use super::headline::Headline;
use super::svg::{Paint, Svg, TextStyle};
use super::timeline::Timeline;
use super::{FigureOptions, caption, cards, legend, logs, title_and_time};
use crate::drawing::geometry::{Point, Rect};
use crate::families::cluster::lock::{LockMarks, PADLOCK};
use crate::families::cluster::manager;
use crate::families::service::figure as tiers;
use crate::families::service::stage::GaugeChoice;
use crate::playback::captions;
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};
use crate::stage::marks::Shape;
use crate::stage::{FailureLabel, HubLabel, Paths, Traffic, View, Wire, WireLabel, WireState, spotlight};

/// The heights of the title and the legend.
const HEADER_HEIGHT: f64 = 40.0;
const FOOTER_HEIGHT: f64 = 30.0;
const MARGIN: f64 = 18.0;
/// The height from which a service's figure has room for its timeline.
const TIMELINE_FROM_HEIGHT: f64 = 560.0;

/// Draws the stage. A service also gets its timeline, if the figure is high enough.
pub fn stage(player: &Player, options: &FigureOptions) -> String {
    if let Some(own) = crate::families::own_figure(player, options) {
        return own;
    }
    if player.scenario().view.is_plain() || !player.scenario().view.drawing().is_whole() {
        return super::plain(player, options).0;
    }
    with_title(player, options, &Drawing::default())
}

/// Draws the stage, or a part of it, with its title and legend.
pub(crate) fn with_title(player: &Player, options: &FigureOptions, drawing: &Drawing) -> String {
    let headline = |width| captions::caption(player, options.lang).map(|text| Headline::new(text, width));
    let top = |width| HEADER_HEIGHT + headline(width).map_or(0.0, |headline| headline.height());
    let config = player.world().config();
    let names = Names::of_player(player);
    let has_timeline = config.has_tiers() && options.height >= TIMELINE_FROM_HEIGHT && player.now() > SimTime::ZERO;
    let timeline = has_timeline.then(|| Timeline::new(player, (SimTime::ZERO, player.now()), options.lang));
    let timeline_height = timeline.as_ref().map_or(0.0, Timeline::height);
    let below = timeline_height + logs::height(player, options.width);
    let lay_out = |keys_height: f64| {
        let size = (options.width, options.height - top(options.width) - keys_height - FOOTER_HEIGHT - below);
        if !drawing.is_whole() {
            return super::plain::lay_out_drawing(player, &names, size, drawing);
        }
        let options = StageOptions::of(player, &names).with_buttons(false).read_only();
        (StageLayout::with_options(&config.layout, RouterKind::from(&config.router), size, &options), 1.0)
    };
    let keys_of = |stage: &StageLayout| crate::stage::legend::of_cards(player, stage, options.lang);
    let keys_height = legend::height(&keys_of(&lay_out(0.0).0), options.width - 2.0 * MARGIN);
    let (stage, scale) = lay_out(keys_height);
    let width = stage.width * scale;
    let keys: Vec<_> = keys_of(&stage).into_iter().filter(|key| key.is_used).collect();
    let top = top(width);
    let height = top + stage.height * scale + keys_height + FOOTER_HEIGHT + below;
    let mut svg = Svg::new(Some(player), options, width, height, &title_and_time(player, options));
    caption(&mut svg, player, width, 1.0);
    if let Some(headline) = headline(width) {
        headline.draw(&mut svg, HEADER_HEIGHT, top);
    }
    svg.open_scaled_group(Point::new(0.0, top), scale);
    let scene = Scene { player, stage: &stage, names: &names, options };
    let mut paused = Pace::new(player.scenario().view.speed_permille);
    paused.playing = false;
    let shapes = scene.draw(&mut svg, &paused, "--surface");
    svg.close_group();
    let baseline = Point::new(MARGIN, height - below - 11.0);
    legend::keys(&keys, baseline, options.width - 2.0 * MARGIN, &mut svg);
    legend::messages(&shapes, baseline, width, &mut svg);
    logs::draw(player, &names, height - below, options.width, &mut svg);
    if let Some(timeline) = timeline {
        timeline.draw(&mut svg, Point::new(MARGIN, height - timeline_height), width - 2.0 * MARGIN, player);
    }
    svg.finish()
}

/// The inputs of the stage figure.
pub(super) struct Scene<'a> {
    pub(super) player: &'a Player,
    pub(super) stage: &'a StageLayout,
    pub(super) names: &'a Names,
    pub(super) options: &'a FigureOptions,
}

impl Scene<'_> {
    /// Outlines the machines that the author highlights, and fades the wires and headings into the background.
    fn spotlight(&self, svg: &mut Svg, background: &'static str) {
        let outlines = spotlight::outlines(self.stage, &captions::highlighted(self.player));
        if !outlines.is_empty() {
            svg.faded(0.4, |svg| svg.path(&spotlight::veil(self.stage, &outlines), Paint::fill(background)));
        }
        for outline in outlines {
            svg.rect(outline, 13.0, Paint::line("--accent", 2.0));
        }
    }

    /// Draws the manager's box, without its members.
    fn manager(&self, view: View, svg: &mut Svg) {
        let Some((frame, content)) = self.stage.manager.as_ref().zip(view.manager_box()) else { return };
        let [fill, edge] = content.record_colours;
        svg.rect(frame.rect, 10.0, Paint::fill("--sunken").framed("--edge", 1.0));
        if frame.record.h > 0.5 {
            svg.rect(frame.record, 6.0, Paint::fill(fill).framed(edge, 1.0));
        }
        if let Some(product) = manager::product(self.player).filter(|_| frame.has_header()) {
            let at = Point::new(frame.header.right() - 3.0, frame.header.centre().y + 4.7);
            svg.verbatim(at, TextStyle::bold(13.0, "--accent").to_the_left(), product);
        }
        content.insets.iter().for_each(|(rect, each)| cards::inset(*rect, each, svg));
    }

    /// Marks the machines that an import assumed.
    fn assumed(&self, svg: &mut Svg) {
        let (text, style) = (self.options.lang.texts().assumed, TextStyle::plain(11.0, "--muted"));
        for rect in crate::stage::assumed::outlines(self.player, self.stage) {
            svg.rect(rect, 12.0, Paint::line("--muted", 1.5).dashed("2 3"));
            let label = Rect { x: rect.x + 8.0, y: rect.y - 7.0, w: svg.width(text, style) + 8.0, h: 13.0 };
            svg.rect(label, 4.0, Paint::fill("--surface"));
            svg.name(Point::new(label.x + 4.0, label.y + 10.0), label.w, style, text);
        }
    }

    /// Draws a run that plays at this pace. Returns the shapes of its messages.
    pub(super) fn draw(&self, svg: &mut Svg, pace: &Pace, background: &'static str) -> Vec<Shape> {
        let Self { player, stage, names, options } = *self;
        let focus: Vec<_> =
            captions::highlighted(player).into_iter().map(|machine| (machine, GaugeChoice::default())).collect();
        let view = View {
            has_buttons: false,
            focus: &focus,
            speed_permille: pace.speed_permille,
            ..View::new(player, stage, names, options.lang)
        };
        let picture = view.picture();
        let tiers = stage.service.as_deref().zip(picture.tiers.as_ref());
        match tiers {
            Some((service, tiers)) => tiers::ground(service, tiers, svg),
            None => self.areas(svg),
        }
        self.manager(view, svg);
        for line in stage.network.iter().flat_map(|network| &network.lines) {
            svg.path(
                &line.d,
                if stage.reduced.is_some() { Paint::line("--edge", 1.2) } else { Paint::line("--wire", 3.0) },
            );
        }
        picture.wires.iter().for_each(|each| wire(each, svg));
        let mut shapes = Vec::new();
        view.traffic(pace, false, &mut Paths::default(), |traffic| {
            // In a still picture with labels, the marks would only cover them.
            if !pace.playing && stage.is_minimal() && stage.subset.has_labels {
                return;
            }
            if let Traffic::Moving(_, mark, _) | Traffic::Held(_, mark) = traffic {
                shapes.push(mark.shape);
            }
            svg.traffic(traffic);
        });
        match tiers {
            Some((service, tiers)) => tiers::labels(service, tiers, !player.scenario().view.is_plain(), svg),
            None => self.headings(svg),
        }
        picture.wires.iter().filter_map(|wire| wire.label.as_ref()).for_each(|label| wire_label(label, svg));
        self.spotlight(svg, background);
        picture.hubs.iter().for_each(|each| hub(each, svg));
        picture.cards.iter().for_each(|card| cards::draw(card, view, svg));
        if let Some(marks) = view.lock_marks() {
            lock(&marks, svg);
        }
        self.assumed(svg);
        for (tag, rect) in picture.cards.iter().filter_map(|card| card.tag.as_ref().zip(card.tag_rect())) {
            pill(rect, ["--surface", "--edge"], TextStyle::plain(11.0, tag.ink), &tag.text, svg);
        }
        picture.failures.iter().for_each(|label| failure(label, stage, svg));
        shapes
    }
}

fn lock(marks: &LockMarks, svg: &mut Svg) {
    for arrow in &marks.arrows {
        svg.path(&arrow.d, Paint::line("--muted", 1.8));
        if let Some((at, text)) = arrow.label {
            svg.text(at, f64::INFINITY, TextStyle::plain(12.0, "--muted").centred(), text);
        }
    }
    if let Some(at) = marks.padlock {
        svg.open_group(at.x, at.y);
        svg.path(PADLOCK.0, Paint::line("--warn", 2.5));
        svg.path(PADLOCK.1, Paint::fill("--warn"));
        svg.close_group();
    }
}

fn wire(wire: &Wire, svg: &mut Svg) {
    let (_, colour, dashes) = wire.state.style();
    svg.path(&wire.d, Paint::line(colour, wire.width).dashed(dashes));
    if !wire.heads.is_empty() {
        svg.path(&wire.heads, Paint::fill(wire.state.head_colour()));
    }
    if let Some(at) = wire.handle.filter(|_| wire.state == WireState::Cut) {
        svg.circle(at, 10.0, Paint::fill("--down-soft").framed("--down-line", 1.0));
        svg.cross(at, 4.0);
    }
}

fn wire_label(WireLabel { rect, lines, .. }: &WireLabel, svg: &mut Svg) {
    svg.faded(0.75, |svg| svg.rect(*rect, 4.0, Paint::fill("--bg")));
    for (index, line) in lines.iter().enumerate() {
        let at = Point::new(rect.centre().x, rect.y + 11.0 + index as f64 * WireLabel::LINE);
        svg.verbatim(at, TextStyle::plain(WireLabel::SIZE, "--ink").centred(), line);
    }
}

fn hub(HubLabel { rect, text }: &HubLabel, svg: &mut Svg) {
    let Some((name, targets)) = text else {
        return svg.circle(rect.centre(), rect.w / 2.0, Paint::fill("--accent-line"));
    };
    svg.rect(*rect, rect.h / 2.0, Paint::fill("--surface").framed("--edge", 1.5));
    let middle = Point::new(rect.centre().x, rect.centre().y + 4.8);
    svg.name(middle, rect.w - 20.0, TextStyle::bold(13.5, "--ink").centred(), &format!("{name} {targets}"));
}

/// Draws a failure's label, within the stage's width.
fn failure(label @ FailureLabel { at, text, .. }: &FailureLabel, stage: &StageLayout, svg: &mut Svg) {
    let (colours, style) = (["--down-soft", "--down-line"], TextStyle::bold(12.5, "--down"));
    if stage.service.is_some() {
        return pill(label.small_rect(), colours, TextStyle::plain(11.0, "--down"), text, svg);
    }
    let w = (svg.widest(text, style) + 14.0).min(stage.width);
    pill(
        Rect { x: (at.x - w / 2.0).min(stage.width - w).max(0.0), y: at.y - 24.0, w, h: 21.0 },
        colours,
        style,
        text,
        svg,
    );
}

fn pill(rect: Rect, [fill, edge]: [&'static str; 2], style: TextStyle, text: &str, svg: &mut Svg) {
    svg.rect(rect, rect.h / 2.0, Paint::fill(fill).framed(edge, 1.0));
    svg.text(Point::new(rect.centre().x, rect.centre().y + 0.36 * style.size), rect.w, style.centred(), text);
}
