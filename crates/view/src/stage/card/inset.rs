//! Content that a card places itself, such as a Service's endpoints. Colors are CSS custom properties.

use ha_lab_engine::scenario::Action;

use super::marks::Marks;
use crate::export::figure::TextStyle;

/// A small part of a card.
#[derive(Clone, Debug, PartialEq)]
pub enum Inset {
    /// A text with its color and background.
    Chip(String, &'static str, &'static str),
    /// A name on the left, and a value with its color on the right.
    Row(String, String, &'static str),
    /// One line of text.
    Text(String, TextStyle),
    /// Shapes, such as a bar.
    Marks(Marks),
    /// A button with its test ID, its text and its action. Figures leave it out.
    Button(&'static str, String, Action),
}
