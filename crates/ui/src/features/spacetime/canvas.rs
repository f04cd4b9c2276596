//! The canvas on which the space-time diagram is drawn.

use ha_lab_view::drawing::geometry::{Point, Rect};
use ha_lab_view::export::figure::TextStyle;
use ha_lab_view::inspector::spacetime::{Painter, Stroke};
use ha_lab_view::stage::marks::Mark;
use wasm_bindgen::JsCast as _;
use web_sys::js_sys::Array;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use crate::browser;

/// The ID of the `<canvas>` element.
pub const ID: &str = "spacetime";
/// The maximum number of lines in one path. Browsers are slow to stroke paths with thousands.
const LINES_PER_PATH: usize = 400;

/// A canvas, with a cache of the colours from the style sheet.
pub struct Canvas {
    context: CanvasRenderingContext2d,
    colours: Vec<(&'static str, String)>,
    family: String,
    /// The current font's size, and whether it is bold.
    font: (f64, bool),
    /// The width and height, in CSS pixels.
    pub size: (f64, f64),
}

impl Canvas {
    /// Sets up the page's canvas at the screen's resolution. Returns `None` if the element is missing or has no area.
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

    /// Whether the element still has the size that the canvas was set up for. Also true if the element is gone.
    pub fn fits(&self) -> bool {
        browser::by_id(ID)
            .is_none_or(|element| (f64::from(element.client_width()), f64::from(element.client_height())) == self.size)
    }

    pub fn clear(&self) {
        self.context.clear_rect(0.0, 0.0, self.size.0, self.size.1);
    }

    fn colour(&mut self, name: &'static str) -> String {
        if let Some((_, colour)) = self.colours.iter().find(|(cached, _)| *cached == name) {
            return colour.clone();
        }
        let colour = browser::style_property(name);
        self.colours.push((name, colour.clone()));
        colour
    }
}

impl Painter for Canvas {
    fn lines(&mut self, lines: &[(Point, Point)], stroke: Stroke) {
        if lines.is_empty() {
            return;
        }
        let colour = self.colour(stroke.colour);
        let context = &self.context;
        context.set_stroke_style_str(&colour);
        context.set_line_width(stroke.width);
        context.set_global_alpha(stroke.strength);
        if stroke.dashed {
            let _ = context.set_line_dash(&Array::of2(&4.into(), &3.into()));
        }
        for chunk in lines.chunks(LINES_PER_PATH) {
            context.begin_path();
            for (from, to) in chunk {
                context.move_to(from.x, from.y);
                context.line_to(to.x, to.y);
            }
            context.stroke();
        }
        if stroke.dashed {
            let _ = context.set_line_dash(&Array::new());
        }
        context.set_global_alpha(1.0);
    }

    fn fill(&mut self, rect: Rect, colour: &'static str, strength: f64) {
        let colour = self.colour(colour);
        let context = &self.context;
        context.set_global_alpha(strength);
        context.set_fill_style_str(&colour);
        context.fill_rect(rect.x, rect.y, rect.w, rect.h);
        context.set_global_alpha(1.0);
    }

    fn mark(&mut self, at: Point, Mark { shape, tint, size }: Mark) {
        let colour = self.colour(tint.property());
        let context = &self.context;
        context.begin_path();
        if shape.is_round() {
            let _ = context.arc(at.x, at.y, size, 0.0, std::f64::consts::TAU);
        }
        for (index, (x, y)) in shape.corners().iter().enumerate() {
            let (x, y) = (at.x + x * size, at.y + y * size);
            if index == 0 { context.move_to(x, y) } else { context.line_to(x, y) }
        }
        if shape.corners().len() > 2 {
            context.close_path();
        }
        if let Some(width) = shape.outline() {
            context.set_stroke_style_str(&colour);
            context.set_line_width(width);
            context.stroke();
        } else {
            context.set_fill_style_str(&colour);
            context.fill();
        }
    }

    fn cross(&mut self, at: Point, size: f64) {
        let strokes = [
            (Point::new(at.x - size, at.y - size), Point::new(at.x + size, at.y + size)),
            (Point::new(at.x + size, at.y - size), Point::new(at.x - size, at.y + size)),
        ];
        self.lines(&strokes, Stroke::new("--down-line", 2.2));
    }

    fn text(&mut self, at: Point, style: TextStyle, text: &str) {
        let colour = self.colour(style.colour);
        let context = &self.context;
        if self.font != (style.size, style.bold) {
            let weight = if style.bold { 650 } else { 400 };
            context.set_font(&format!("{weight} {}px {}", style.size, self.family));
            self.font = (style.size, style.bold);
        }
        context.set_fill_style_str(&colour);
        context.set_text_align(style.anchor);
        let _ = context.fill_text(text, at.x, at.y);
    }
}
