//! Draws messages on the canvas that lies above the static parts of the stage.

use ha_lab_view::drawing::geometry::{Path, Point, Rect};
use ha_lab_view::stage::marks::{Mark, Tint};
use wasm_bindgen::JsCast as _;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use crate::browser;

/// A canvas, and the colours of the theme.
pub struct Painter {
    context: CanvasRenderingContext2d,
    canvas: HtmlCanvasElement,
    colours: Vec<String>,
    surface: String,
    size: (f64, f64),
}

impl Painter {
    /// Returns a painter for the canvas with this id, if it exists.
    pub fn new(id: &str) -> Option<Self> {
        let canvas: HtmlCanvasElement = browser::by_id(id)?.dyn_into().ok()?;
        let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        let colours =
            Tint::ALL.iter().chain(&[Tint::Retry]).map(|tint| browser::style_property(tint.property())).collect();
        Some(Self { context, canvas, colours, surface: browser::style_property("--surface"), size: (0.0, 0.0) })
    }

    /// Fits the canvas to the stage, at the resolution of the screen.
    pub fn resize(&mut self, width: f64, height: f64) {
        let ratio = browser::window().device_pixel_ratio().clamp(1.0, 3.0);
        self.canvas.set_width((width * ratio) as u32);
        self.canvas.set_height((height * ratio) as u32);
        let _ = self.context.set_transform(ratio, 0.0, 0.0, ratio, 0.0, 0.0);
        self.size = (width, height);
    }

    /// Whether the canvas is still on the page.
    pub fn is_attached(&self) -> bool {
        self.canvas.is_connected()
    }

    pub fn clear(&self) {
        self.context.clear_rect(0.0, 0.0, self.size.0, self.size.1);
    }

    fn colour(&self, tint: Tint) -> &str {
        &self.colours[tint as usize]
    }

    /// Draws a message.
    pub fn mark(&self, at: Point, mark: Mark, faded: bool) {
        let c = &self.context;
        let Mark { shape, tint, size: s } = mark;
        c.set_global_alpha(if faded { 0.55 } else { 1.0 });
        c.begin_path();
        if shape.is_round() {
            let _ = c.arc(at.x, at.y, s, 0.0, std::f64::consts::TAU);
        }
        self.polygon(at, shape.corners(), s);
        if let Some(width) = shape.outline() {
            c.set_stroke_style_str(self.colour(tint));
            c.set_line_width(width);
            c.stroke();
        } else {
            c.set_fill_style_str(self.colour(tint));
            c.fill();
        }
        c.set_global_alpha(1.0);
    }

    /// Draws a word above a message.
    pub fn label(&self, at: Point, label: &str, tint: Tint) {
        self.text(Point::new(at.x, at.y - 11.0), label, self.colour(tint));
    }

    fn text(&self, at: Point, text: &str, colour: &str) {
        let c = &self.context;
        c.set_font("600 13px system-ui, sans-serif");
        c.set_text_align("center");
        c.set_fill_style_str(colour);
        let _ = c.fill_text(text, at.x, at.y);
    }

    /// Draws a text on a colored pill.
    pub fn pill(&self, rect: Rect, text: &str, tint: Tint) {
        let (c, radius, quarter) = (&self.context, rect.h / 2.0, std::f64::consts::FRAC_PI_2);
        c.begin_path();
        let _ = c.arc(rect.x + radius, rect.y + radius, radius, quarter, 3.0 * quarter);
        let _ = c.arc(rect.right() - radius, rect.y + radius, radius, -quarter, quarter);
        c.set_fill_style_str(self.colour(tint));
        c.fill();
        self.text(Point::new(rect.centre().x, rect.y + 14.5), text, &self.surface);
    }

    fn polygon(&self, at: Point, corners: &[(f64, f64)], size: f64) {
        for (index, (x, y)) in corners.iter().enumerate() {
            let (x, y) = (at.x + x * size, at.y + y * size);
            if index == 0 {
                self.context.move_to(x, y);
            } else {
                self.context.line_to(x, y);
            }
        }
        if corners.len() > 2 {
            self.context.close_path();
        }
    }

    /// Draws the cross for a lost message.
    pub fn cross(&self, at: Point, opacity: f64) {
        let c = &self.context;
        c.set_global_alpha(opacity);
        c.set_stroke_style_str(self.colour(Tint::Down));
        c.set_line_width(2.2);
        c.begin_path();
        let s = 4.5;
        c.move_to(at.x - s, at.y - s);
        c.line_to(at.x + s, at.y + s);
        c.move_to(at.x + s, at.y - s);
        c.line_to(at.x - s, at.y + s);
        c.stroke();
        c.set_global_alpha(1.0);
    }

    /// Draws traffic that is too dense for single messages as a line.
    pub fn stream(&self, path: &Path, tint: Tint, width: f64) {
        let c = &self.context;
        c.set_stroke_style_str(self.colour(tint));
        c.set_global_alpha(0.4);
        c.set_line_width(width);
        c.begin_path();
        for (index, point) in path.points().enumerate() {
            if index == 0 {
                c.move_to(point.x, point.y);
            } else {
                c.line_to(point.x, point.y);
            }
        }
        c.stroke();
        c.set_global_alpha(1.0);
    }
}
