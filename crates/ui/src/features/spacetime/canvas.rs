//! The canvas on which the space-time diagram is drawn.

use ha_lab_view::figure::TextStyle;
use ha_lab_view::spacetime::{Painter, Stroke};
use ha_lab_view::{Mark, Point, Rect};
use wasm_bindgen::JsCast as _;
use web_sys::js_sys::Array;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use crate::browser;

/// The element's name.
pub const ID: &str = "spacetime";
/// Lines that are drawn at once. Browsers are slow with paths of thousands.
const AT_ONCE: usize = 400;

/// A canvas, with the colours that it has asked the style sheet for.
pub struct Canvas {
    context: CanvasRenderingContext2d,
    colours: Vec<(&'static str, String)>,
    family: String,
    /// The font that is set: its size and whether it is bold.
    font: (f64, bool),
    /// Width and height.
    pub size: (f64, f64),
}

impl Canvas {
    /// The canvas of the page, if it is there, at the resolution of the screen.
    pub fn new() -> Option<Self> {
        let canvas: HtmlCanvasElement = browser::by_id(ID)?.dyn_into().ok()?;
        let (width, height) = (f64::from(canvas.client_width()), f64::from(canvas.client_height()));
        if width < 1.0 || height < 1.0 {
            return None;
        }
        let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        let ratio = browser::window().device_pixel_ratio().clamp(1.0, 3.0);
        canvas.set_width((width * ratio) as u32);
        canvas.set_height((height * ratio) as u32);
        let _ = context.set_transform(ratio, 0.0, 0.0, ratio, 0.0, 0.0);
        let family = browser::style_property("--font");
        Some(Self { context, colours: Vec::new(), family, font: (0.0, false), size: (width, height) })
    }

    /// Whether its element still has the size for which it draws.
    pub fn fits(&self) -> bool {
        browser::by_id(ID).is_none_or(|it| (f64::from(it.client_width()), f64::from(it.client_height())) == self.size)
    }

    /// An empty picture.
    pub fn clear(&self) {
        self.context.clear_rect(0.0, 0.0, self.size.0, self.size.1);
    }

    fn colour(&mut self, name: &'static str) -> String {
        if let Some((_, colour)) = self.colours.iter().find(|(known, _)| *known == name) {
            return colour.clone();
        }
        let colour = browser::style_property(name);
        self.colours.push((name, colour.clone()));
        colour
    }
}

impl Painter for Canvas {
    fn lines(&mut self, lines: &[(Point, Point)], ink: Stroke) {
        if lines.is_empty() {
            return;
        }
        let colour = self.colour(ink.colour);
        let c = &self.context;
        c.set_stroke_style_str(&colour);
        c.set_line_width(ink.width);
        c.set_global_alpha(ink.strength);
        if ink.dashed {
            let _ = c.set_line_dash(&Array::of2(&4.into(), &3.into()));
        }
        for some in lines.chunks(AT_ONCE) {
            c.begin_path();
            for (from, to) in some {
                c.move_to(from.x, from.y);
                c.line_to(to.x, to.y);
            }
            c.stroke();
        }
        if ink.dashed {
            let _ = c.set_line_dash(&Array::new());
        }
        c.set_global_alpha(1.0);
    }

    fn fill(&mut self, rect: Rect, colour: &'static str, strength: f64) {
        let colour = self.colour(colour);
        let c = &self.context;
        c.set_global_alpha(strength);
        c.set_fill_style_str(&colour);
        c.fill_rect(rect.x, rect.y, rect.w, rect.h);
        c.set_global_alpha(1.0);
    }

    fn mark(&mut self, at: Point, Mark { shape, tint, size }: Mark) {
        let colour = self.colour(tint.property());
        let c = &self.context;
        c.begin_path();
        if shape.is_round() {
            let _ = c.arc(at.x, at.y, size, 0.0, std::f64::consts::TAU);
        }
        for (index, (x, y)) in shape.corners().iter().enumerate() {
            let (x, y) = (at.x + x * size, at.y + y * size);
            if index == 0 { c.move_to(x, y) } else { c.line_to(x, y) }
        }
        if shape.corners().len() > 2 {
            c.close_path();
        }
        if let Some(width) = shape.outline() {
            c.set_stroke_style_str(&colour);
            c.set_line_width(width);
            c.stroke();
        } else {
            c.set_fill_style_str(&colour);
            c.fill();
        }
    }

    fn cross(&mut self, at: Point, size: f64) {
        let strokes = [
            (Point::new(at.x - size, at.y - size), Point::new(at.x + size, at.y + size)),
            (Point::new(at.x + size, at.y - size), Point::new(at.x - size, at.y + size)),
        ];
        self.lines(&strokes, Stroke::new("--down-line", 2.2));
    }

    fn text(&mut self, at: Point, of: TextStyle, text: &str) {
        let colour = self.colour(of.colour);
        let c = &self.context;
        if self.font != (of.size, of.bold) {
            let weight = if of.bold { 650 } else { 400 };
            c.set_font(&format!("{weight} {}px {}", of.size, self.family));
            self.font = (of.size, of.bold);
        }
        c.set_fill_style_str(&colour);
        c.set_text_align(of.anchor);
        let _ = c.fill_text(text, at.x, at.y);
    }
}
