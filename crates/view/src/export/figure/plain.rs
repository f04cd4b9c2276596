//! A figure with only the caption and the stage: the plain look, and the poster of an embedded lab.

use ha_lab_engine::player::{Pace, Player};
use ha_lab_engine::scenario::Drawing;
use ha_lab_text::Names;

use super::FigureOptions;
use super::headline::{self, Headline};
use super::stage::Scene;
use super::svg::{Paint, Svg};
use crate::drawing::geometry::{Point, Rect};
use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};

/// What the stage gets beyond its usual height, so that messages can be followed along its wires.
pub(super) const WIRE_HEIGHT: f64 = 32.0;

/// Draws the playhead, as high as its content. Returns the SVG and its caption.
pub fn plain(player: &Player, options: &FigureOptions) -> (String, String) {
    let (names, w) = (Names::of_player(player), options.width);
    let caption = headline::text(player, options.lang, &names);
    let headline = Headline::new(&caption, w);
    let (least, scale) = lay_out(player, &names, w, 0.0);
    let (top, stage_height) = (headline.height(), least.height * scale + WIRE_HEIGHT);
    let (stage, scale) = lay_out(player, &names, w, stage_height);

    let h = top + stage_height + super::logs::height(player, w);
    let mut svg = Svg::new(Some(player), options, w, h, &super::title_and_time(player, options));
    svg.rect(Rect { x: 0.0, y: 0.0, w, h }, 0.0, Paint::fill("--bg"));
    headline.draw(&mut svg, 0.0, top);
    svg.open_scaled_group(Point::new(0.0, top), scale);
    let mut paused = Pace::new(player.scenario().view.speed_permille);
    paused.playing = false;
    let scene = Scene { player, stage: &stage, names: &names, options };
    scene.draw(&mut svg, &paused, "--bg");
    svg.close_group();
    super::logs::draw(player, &names, top + stage_height, w, &mut svg);
    (svg.finish(), caption)
}

/// Lays out the system, and returns the scale at which it fits `width`.
pub(super) fn lay_out(player: &Player, names: &Names, width: f64, height: f64) -> (StageLayout, f64) {
    let drawing = player.scenario().view.drawing();
    let (stage, scale) = lay_out_drawing(player, names, (width, height), &drawing);
    if height <= 0.0 && drawing.hides_anything() {
        // Rows can be higher than a service's columns.
        let (whole, whole_scale) = lay_out_drawing(player, names, (width, 0.0), &drawing.without_hiding());
        if stage.height * scale > whole.height * whole_scale {
            return lay_out_drawing(player, names, (width, whole.height * whole_scale), &drawing);
        }
    }
    (stage, scale)
}

pub(super) fn lay_out_drawing(
    player: &Player,
    names: &Names,
    (width, height): (f64, f64),
    drawing: &Drawing,
) -> (StageLayout, f64) {
    let options = StageOptions::of(player, names).with_buttons(false).with_drawing(player, names, drawing);
    let config = player.world().config();
    if options.service.is_some() || !options.subset.is_whole() {
        let (size, zoom) = ((width, height), Zoom::WHOLE);
        return fit_stage(&config.layout, RouterKind::from(&config.router), size, &options.read_only(), zoom);
    }
    let at_height =
        |height| StageLayout::with_options(&config.layout, RouterKind::from(&config.router), (width, height), &options);
    let scale = width / at_height(0.0).width;
    (at_height(height / scale), scale)
}
