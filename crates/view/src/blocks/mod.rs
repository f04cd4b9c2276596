//! Block diagrams on the page: the drawing ([`DiagramLayout`]), what can be done to a diagram ([`Edit`]), the formula, and the board
//! on which it is edited ([`Editor`]). Nothing here knows the browser.
//!
//! The outermost block is always a series, and the only one that may be empty; then the last good answer stays.
//!
//! ```
//! use ha_lab_text::Lang;
//! use ha_lab_view::blocks::{Edit, Editor};
//!
//! let mut board = Editor::new(Lang::En);
//! let before = board.answer.availability.down;
//! board.look(vec![2]);
//! board.act(&Edit::Beside);
//! assert!(board.answer.availability.down < before, "a second one beside it helps");
//! board.undo();
//! assert_eq!(board.answer.availability.down, before);
//! ```

mod drafts;
mod edit;
mod editor;
mod example;
mod formula;
mod layout;

pub use edit::{Edit, PartKind};
pub use editor::{Editor, EditorError};
pub use example::{Example, example};
pub use formula::formula;
pub use layout::{DiagramLayout, Direction, Shape, fit, letters_of};

/// Released names of items that have been renamed.
mod compat {
    #[doc(hidden)]
    pub use super::Edit as Act;
    #[doc(hidden)]
    pub use super::PartKind as Is;
    #[doc(hidden)]
    #[deprecated = "use `Editor`"]
    pub type Board = super::Editor;
    #[doc(hidden)]
    pub use super::EditorError as Told;
    #[doc(hidden)]
    #[deprecated = "use `DiagramLayout`"]
    pub type Picture = super::DiagramLayout;
    #[doc(hidden)]
    pub use super::Direction as Towards;
}
pub use compat::*;
