//! The sequence figure as SVG.

use ha_lab_engine::player::Player;
use ha_lab_engine::sequence::{Options, Sequence};
use ha_lab_text::Lang;

use super::FigureOptions;
use super::svg::{Paint, Svg, TextStyle, wrap};
use crate::drawing::geometry::Point;
use crate::sequence::{Figure, Shape};

const PADDING: f64 = 12.0;
const LINE_HEIGHT: f64 = 20.0;
const HEADING: TextStyle = TextStyle::bold(15.0, "--ink");
const REMARK: TextStyle = TextStyle::plain(12.0, "--muted");
const MAX_LINES: usize = 6;

/// Draws the sequence of a run with these choices, or says that it has none.
pub fn of_run(player: &Player, choices: &Options, options: &FigureOptions) -> String {
    let Some(figure) = Figure::of_run(player, choices, options.lang, || Sequence::of(player, choices)) else {
        let (text, width) = (Figure::missing(player, choices, options.lang), options.width.min(480.0));
        let lines = wrapped(text, width, REMARK);
        let mut svg = Svg::new(None, options, width, 2.0 * PADDING + lines.len() as f64 * LINE_HEIGHT, text);
        write(&mut svg, &lines, PADDING, REMARK);
        return svg.finish();
    };
    sequence(&figure, options)
}

/// Draws a figure, as high as its rows need. It is narrower than `options` allows if it has few lanes.
pub fn sequence(figure: &Figure, options: &FigureOptions) -> String {
    let drawing = figure.layout(options.width - 2.0 * PADDING, figure.rows.len());
    let width = drawing.width + 2.0 * PADDING;
    let heading = wrapped(&figure.heading, width, HEADING);
    let remark = figure.remark.as_deref().map_or_default(|remark| wrapped(remark, width, REMARK));
    let top = PADDING + heading.len() as f64 * LINE_HEIGHT + 8.0;
    let height = top + drawing.height + remark.len() as f64 * LINE_HEIGHT + PADDING;
    // Shrinking it to a height would make its labels illegible.
    let options = FigureOptions { width: width.min(options.width), height, ..options.clone() };
    let mut svg = Svg::new(None, &options, width, height, &figure.heading);
    write(&mut svg, &heading, PADDING, HEADING);
    write(&mut svg, &remark, top + drawing.height, REMARK);
    svg.open_group(PADDING, top);
    for shape in &drawing.shapes {
        match *shape {
            Shape::Line { ref d, colour, width, is_dashed } => {
                svg.path(d, Paint::line(colour, width).dashed(if is_dashed { "5 4" } else { "" }));
            }
            Shape::Box { rect, radius, fill, stroke } => svg.rect(rect, radius, Paint::fill(fill).framed(stroke, 1.3)),
            Shape::Text { at, style, ref text } => svg.verbatim(at, style, text),
        }
    }
    svg.close_group();
    svg.finish()
}

fn wrapped(text: &str, width: f64, style: TextStyle) -> Vec<String> {
    // The rules for Chinese also wrap English, and an author's title may be in either language.
    wrap(text, 0.9 * (width - 2.0 * PADDING), MAX_LINES, style, Lang::Zh)
}

fn write(svg: &mut Svg, lines: &[String], top: f64, style: TextStyle) {
    for (number, line) in lines.iter().enumerate() {
        svg.verbatim(Point::new(PADDING + 4.0, top + 15.0 + number as f64 * LINE_HEIGHT), style, line);
    }
}
