//! The stage in a figure or a clip. It has the page's picture, without the buttons.

use ha_lab_engine::player::{Pace, Player};
use ha_lab_sim::SimTime;
use ha_lab_text::Names;

use super::headline::Headline;
use super::svg::{Paint, Svg, TextStyle};
use super::timeline::Timeline;
use super::{FigureOptions, caption, cards, legend, small_cards, title_and_time};
use crate::stage::database::{FailureLabel, LinkState, Logs, Paths, Picture, Traffic, Wire};
use crate::{CardFormatter, Link, Point, Rect, RouterKind, Shape, StageLayout, StageOptions, captions, spotlight};

/// The heights of the title and the legend.
const HEADER_HEIGHT: f64 = 40.0;
const FOOTER_HEIGHT: f64 = 30.0;
const MARGIN: f64 = 18.0;
/// The height from which a service's figure has room for its timeline.
const TIMELINE_FROM_HEIGHT: f64 = 560.0;

/// Draws the stage. A service also gets its timeline, if the figure is high enough.
pub fn stage(player: &Player, options: &FigureOptions) -> String {
    if player.scenario().view.plain {
        return super::plain(player, options).0;
    }
    let headline = |width| captions::caption(player, options.lang).map(|text| Headline::new(text, width));
    let top = |width| HEADER_HEIGHT + headline(width).map_or(0.0, |headline| headline.height());
    let config = player.world().config();
    let names = Names::in_scenario(player.scenario(), config);
    let has_timeline = config.is_service() && options.height >= TIMELINE_FROM_HEIGHT && player.now() > SimTime::ZERO;
    let timeline = has_timeline.then(|| Timeline::new(player, (SimTime::ZERO, player.now()), options.lang));
    let below = timeline.as_ref().map_or(0.0, Timeline::height);
    let lay_out = |keys_height: f64| {
        let size = (options.width, options.height - top(options.width) - keys_height - FOOTER_HEIGHT - below);
        StageLayout::with_options(
            &config.layout,
            RouterKind::from(&config.router),
            size,
            &StageOptions::of(player, &names, false).read_only(),
        )
    };
    // A database's detailed cards have their own labels.
    let keys_of = |stage: &StageLayout| {
        if config.is_service() { crate::legend::of_cards(player, stage, &names, options.lang) } else { Vec::new() }
    };
    let keys_height = legend::height(&keys_of(&lay_out(0.0)), options.width - 2.0 * MARGIN);
    let stage = lay_out(keys_height);
    let keys: Vec<_> = keys_of(&stage).into_iter().filter(|key| key.is_used).collect();
    let top = top(stage.width);
    let height = top + stage.height + keys_height + FOOTER_HEIGHT + below;
    let mut svg = Svg::new(Some(player), options, stage.width, height, &title_and_time(player, options));
    caption(&mut svg, player, stage.width, 1.0);
    if let Some(headline) = headline(stage.width) {
        headline.draw(&mut svg, HEADER_HEIGHT, top);
    }
    svg.open_group(0.0, top);
    let scene = Scene { player, stage: &stage, names: &names, options };
    let mut paused = Pace::new(player.scenario().view.speed_permille);
    paused.playing = false;
    let shapes = scene.draw(&mut svg, &paused, true);
    scene.spotlight(&mut svg, "--surface");
    svg.close_group();
    let baseline = Point::new(MARGIN, height - below - 11.0);
    legend::keys(&keys, baseline, options.width - 2.0 * MARGIN, &mut svg);
    legend::messages(&shapes, baseline, stage.width, &mut svg);
    if let Some(timeline) = timeline {
        timeline.draw(&mut svg, Point::new(MARGIN, height - below), stage.width - 2.0 * MARGIN, player);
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
    /// Outlines the machines that the author highlights, and fades the rest into the background.
    pub(super) fn spotlight(&self, svg: &mut Svg, background: &'static str) {
        let outlines = spotlight::outlines(self.stage, &captions::highlighted(self.player));
        if !outlines.is_empty() {
            svg.faded(0.4, |svg| svg.path(&spotlight::veil(self.stage, &outlines), Paint::fill(background)));
        }
        for outline in outlines {
            svg.rect(outline, 13.0, Paint::line("--accent", 2.0));
        }
    }

    /// Marks the machines that an import assumed.
    pub(super) fn assumed(&self, svg: &mut Svg) {
        let (text, style) = (self.options.lang.texts().assumed, TextStyle::plain(11.0, "--muted"));
        for rect in crate::assumed::outlines(self.player, self.stage) {
            svg.rect(rect, 12.0, Paint::line("--muted", 1.5).dashed("2 3"));
            let label = Rect { x: rect.x + 8.0, y: rect.y - 7.0, w: svg.width(text, style) + 8.0, h: 13.0 };
            svg.rect(label, 4.0, Paint::fill("--surface"));
            svg.name(Point::new(label.x + 4.0, label.y + 10.0), label.w, style, text);
        }
    }

    /// Draws a run that plays at this pace, as Details or the simple view shows it. Returns the shapes of its messages.
    pub(super) fn draw(&self, svg: &mut Svg, pace: &Pace, details: bool) -> Vec<Shape> {
        let Self { player, stage, names, options } = *self;
        if let Some(service) = &stage.service {
            return self.service(service, svg, pace.speed_permille);
        }
        let formatter = CardFormatter { world: player.world(), names, lang: options.lang, density: stage.density };
        let picture = Picture::of(player, stage, formatter, details);
        self.areas(svg);
        for line in stage.network.iter().flat_map(|network| &network.lines) {
            svg.path(&line.d, Paint::line("--wire", 3.0));
        }
        for link in &stage.links {
            wire(link, picture.wire(link), svg);
        }
        self.headings(svg);
        for card in stage.places.iter().filter_map(|place| picture.small_card(place)) {
            small_cards::draw(&card, svg);
        }
        for hub in &stage.hubs {
            if hub.is_junction() {
                svg.circle(hub.rect.centre(), hub.rect.w / 2.0, Paint::fill("--accent-line"));
            } else {
                small_cards::hub(hub.rect, &picture.hub(hub), svg);
            }
        }
        for card in picture.cards(if details { Logs::ExceptInElections } else { Logs::Hidden }) {
            if details { cards::detailed(&card, stage.density, names, svg) } else { cards::simple(&card, svg) }
        }
        self.assumed(svg);
        let mut shapes = Vec::new();
        picture.traffic(pace, false, &mut Paths::default(), |traffic| {
            if let Traffic::Moving(_, mark, _) | Traffic::Held(_, mark) = traffic {
                shapes.push(mark.shape);
            }
            svg.traffic(traffic);
        });
        for label in picture.failures(pace.speed_permille) {
            failure(&label, stage.width, svg);
        }
        shapes
    }
}

fn wire(link: &Link, Wire { state, is_used, is_dead }: Wire, svg: &mut Svg) {
    let intact = if is_used { Paint::line("--accent-line", 2.5) } else { Paint::line("--wire", 2.0) };
    let paint = match state {
        LinkState::Cut => Paint::line("--down-line", 2.0).dashed("6 6"),
        LinkState::Impaired => Paint::line("--warn-line", 2.0).dashed("10 4"),
        LinkState::Up if is_dead => intact.dashed("2 6"),
        LinkState::Up => intact,
    };
    svg.path(&link.path.d, paint);
    if state == LinkState::Cut {
        svg.circle(link.handle, 10.0, Paint::fill("--down-soft").framed("--down-line", 1.0));
        svg.cross(link.handle, 4.0);
    }
}

/// Draws a failure's label, within the stage's width.
fn failure(FailureLabel { at, text, .. }: &FailureLabel, stage_width: f64, svg: &mut Svg) {
    let style = TextStyle::bold(12.5, "--down");
    let w = (svg.widest(text, style) + 14.0).min(stage_width);
    let pill = Rect { x: (at.x - w / 2.0).min(stage_width - w).max(0.0), y: at.y - 24.0, w, h: 21.0 };
    svg.rect(pill, pill.h / 2.0, Paint::fill("--down-soft").framed("--down-line", 1.0));
    svg.text(Point::new(pill.centre().x, pill.y + 15.0), w, style.centred(), text);
}
