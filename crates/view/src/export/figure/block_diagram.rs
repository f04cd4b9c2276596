//! The figure of a reliability block diagram, with the availability of each part.

use crate::text::evaluate;
use ha_lab_text::calculator;
use ha_lab_theory::blocks::Block;

use super::FigureOptions;
use super::svg::{Paint, Svg, TextStyle};
use crate::calculator::blocks::{DiagramLayout, Editor};
use crate::drawing::fixed::tenths;
use crate::drawing::geometry::{Point, Rect};

/// Draws a block diagram, no larger than its natural size.
pub(crate) fn block_diagram(root: Block, options: &FigureOptions) -> String {
    let lang = options.lang;
    let mut editor = Editor::new(lang);
    editor.replace(root);
    let layout = DiagramLayout::of(&editor.root);
    let options = FigureOptions { height: options.height.min(layout.height), ..options.clone() };
    let mut svg = Svg::new(None, &options, layout.width, layout.height, lang.numbers().b_diagram);
    for wire in &layout.wires {
        let points: Vec<String> = wire.iter().map(|(x, y)| format!("{} {}", tenths(*x), tenths(*y))).collect();
        svg.path(&format!("M{}", points.join("L")), Paint::line("--edge", 1.75));
    }
    let paint = Paint::fill("--surface").framed("--edge", 1.25);
    for (x, y) in layout.ends {
        svg.circle(Point::new(x, y), 5.0, paint);
    }
    for shape in &layout.shapes {
        let (Some(block), Rect { x, y, w, h }) = (editor.root.at(&shape.spot), shape.rect) else { continue };
        let name = calculator::block(lang, block);
        if shape.is_frame {
            svg.rect(shape.rect, 8.0, Paint::line("--line", 1.0));
            svg.text(Point::new(x + 8.0, y + 15.0), w - 16.0, TextStyle::plain(11.0, "--muted"), &name);
            continue;
        }
        svg.rect(shape.rect, 8.0, paint);
        let line = |offset| Point::new(x + w / 2.0, y + h / 2.0 + offset);
        svg.text(line(-3.0), w - 8.0, TextStyle::bold(12.5, "--ink").centred(), &name);
        if let Some(place) = editor.answer.place(&shape.spot) {
            let availability = evaluate::percent(lang, editor.answer.blocks[place].availability);
            svg.text(line(13.0), w - 8.0, TextStyle::plain(12.5, "--ink").centred(), &availability);
        }
    }
    for ((x, y), needed, of) in &layout.marks {
        svg.rect(Rect { x: x - 17.0, y: y - 10.0, w: 34.0, h: 20.0 }, 10.0, paint);
        svg.text(Point::new(*x, y + 4.0), 40.0, TextStyle::bold(11.0, "--ink").centred(), &format!("{needed}/{of}"));
    }
    svg.finish()
}
