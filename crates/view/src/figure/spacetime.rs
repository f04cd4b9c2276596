//! The space-time diagram as a still picture.

use std::fmt::Write as _;

use ha_lab_engine::player::Player;
use ha_lab_text::Names;

use super::svg::{Paint, Svg, TextStyle};
use super::{FigureOptions, caption, what_and_when};
use crate::spacetime::{Painter, Renderer, Spacetime, Stroke};
use crate::{Mark, Point, Rect, tenths};

/// Room for the title and the names of the machines.
const HEAD: f64 = 62.0;
/// Below the last moment.
const FOOT: f64 = 10.0;
/// The narrowest picture whose words can be read.
const LEAST: f64 = 480.0;

/// Draws the last outage with what led to it, or what happened last.
pub fn spacetime(player: &Player, look: &FigureOptions) -> String {
    let mut diagram = Spacetime::new(player, look.width.max(LEAST), (look.height - HEAD - FOOT).max(200.0));
    diagram.follow(player);
    diagram.show_last(player);
    spacetime_as(player, &diagram, look)
}

/// Draws what somebody has in sight.
pub fn spacetime_as(player: &Player, shown: &Spacetime, look: &FigureOptions) -> String {
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let mut diagram = shown.clone();
    let (width, height) = (look.width.max(LEAST), (look.height - HEAD - FOOT).max(200.0));
    diagram.resize(player, width, height);
    let width = diagram.lanes.width;
    let title = format!("{}. {}", what_and_when(player, look), look.lang.spacetime().title);
    let mut svg = Svg::new(look, width, height + HEAD + FOOT, &title);
    caption(&mut svg, player, width, 0.8);
    let lanes = &diagram.lanes;
    for machine in &lanes.machines {
        let name = names.heading(look.lang, *machine);
        svg.text(
            Point::new(lanes.x(*machine), HEAD - 10.0),
            lanes.pitch - 4.0,
            TextStyle::bold(11.5, "--ink").centred(),
            &name,
        );
    }
    svg.open_window(Rect { x: 0.0, y: HEAD, w: width, h: height });
    let drawing = Renderer { it: &diagram, player, names: &names, lang: look.lang, chosen: None, lit: &[] };
    drawing.draw(&mut svg);
    svg.close_window();
    svg.finish()
}

impl Painter for Svg<'_> {
    fn lines(&mut self, lines: &[(Point, Point)], ink: Stroke) {
        if lines.is_empty() {
            return;
        }
        let mut d = String::with_capacity(lines.len() * 24);
        for (from, to) in lines {
            let [x, y, to_x, to_y] = [from.x, from.y, to.x, to.y].map(tenths);
            let _ = write!(d, "M{x} {y}L{to_x} {to_y}");
        }
        let paint = Paint::line(ink.colour, ink.width);
        self.faded(ink.strength, |svg| svg.path(&d, if ink.dashed { paint.dashed("4 3") } else { paint }));
    }

    fn fill(&mut self, rect: Rect, colour: &'static str, strength: f64) {
        self.faded(strength, |svg| svg.rect(rect, 0.0, Paint::fill(colour)));
    }

    fn mark(&mut self, at: Point, mark: Mark) {
        Svg::mark(self, at, mark);
    }

    fn cross(&mut self, at: Point, size: f64) {
        Svg::cross(self, at, size);
    }

    fn text(&mut self, at: Point, of: TextStyle, text: &str) {
        Svg::text(self, at, f64::INFINITY, of, text);
    }
}
