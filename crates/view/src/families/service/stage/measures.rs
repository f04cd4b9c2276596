//! The measures of the forms that a service's stage can take.

use crate::stage::card::parts::HEIGHTS;

/// The side of a "+" button, and the height of other buttons (WCAG 2.5.8).
pub(crate) const BUTTON: f64 = 24.0;
pub(super) const ADD_WIDTH: f64 = 80.0;
/// The height of a zone's name, note and buttons, one below the other.
pub(super) const LABEL_HEIGHT: f64 = 66.0;
/// The height of a card without mechanisms: with its state on one line, and on two.
pub(super) const CARD_HEIGHT: (f64, f64) = (48.0, HEIGHTS[2]);

/// The measures of one form. A pair is the least and the most.
pub(super) struct Measures {
    pub is_upright: bool,
    /// The size of a card across the flow.
    pub card: (f64, f64),
    pub row_gap: (f64, f64),
    pub column_gap: (f64, f64),
    pub margin: f64,
    /// The distance between the edges of a band and its cards.
    pub padding: f64,
    pub band_gap: f64,
    /// The space for the headings beside the bands, if they are there.
    pub gutter: f64,
    /// The space for a heading in front of each column, if it is there.
    pub heading: f64,
    /// The space for a zone's name and buttons along the flow, if they are at one of its ends.
    pub label: f64,
    /// The space for them across the flow, if they are in a row at its top.
    pub label_row: f64,
}

impl Measures {
    /// Whether this is [`DENSE`].
    pub fn is_dense(&self) -> bool {
        self.heading + self.gutter == 0.0
    }
}

/// Tiers as columns, with each zone's name at its end.
pub(super) const WIDE: Measures = Measures {
    is_upright: false,
    card: CARD_HEIGHT,
    row_gap: (12.0, 22.0),
    column_gap: (34.0, 130.0),
    margin: 12.0,
    padding: 11.0,
    band_gap: 28.0,
    gutter: 50.0,
    heading: 0.0,
    label: 116.0,
    label_row: 0.0,
};
/// Tiers as columns that are close together, with each zone's name at its top.
pub(super) const TIGHT: Measures =
    Measures { column_gap: (22.0, 130.0), margin: 8.0, label: 0.0, label_row: 26.0, ..WIDE };
/// Tiers as rows, each below its heading. Three zones fit a phone.
pub(super) const UPRIGHT: Measures = Measures {
    is_upright: true,
    card: (108.0, 180.0),
    row_gap: (6.0, 14.0),
    column_gap: (28.0, 40.0),
    margin: 3.0,
    padding: 3.0,
    band_gap: 6.0,
    gutter: 0.0,
    heading: 36.0,
    label: LABEL_HEIGHT + 4.0,
    label_row: 0.0,
};
/// Tiers as rows, each beside its heading.
pub(super) const UPRIGHT_WITH_GUTTER: Measures =
    Measures { gutter: 116.0, heading: 0.0, label: LABEL_HEIGHT + 14.0, ..UPRIGHT };

/// Tiers as rows without headings. A card can have a single row, so that whole zones fit a phone.
pub(super) const DENSE: Measures = Measures { column_gap: (12.0, 30.0), heading: 0.0, label: 48.0, ..UPRIGHT };
