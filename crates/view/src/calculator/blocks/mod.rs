//! Reliability block diagrams: their layout ([`DiagramLayout`]), edits ([`Edit`]), formula and editor ([`Editor`]).
//!
//! The root is always a series. It is the only group that may be empty, in which case the last valid result stays.
//!
//! ```
//! use ha_lab_text::Lang;
//! use ha_lab_view::calculator::blocks::{Edit, Editor};
//!
//! let mut editor = Editor::new(Lang::En);
//! let before = editor.answer.availability.down;
//! editor.look(vec![2]);
//! editor.act(&Edit::Beside);
//! assert!(editor.answer.availability.down < before, "a parallel copy reduces the downtime");
//! editor.undo();
//! assert_eq!(editor.answer.availability.down, before);
//! ```

mod drafts;
mod edit;
mod editor;
mod example;
mod formula;
mod layout;
mod system;

pub use edit::{Edit, PartKind};
pub use editor::{Editor, EditorError};
pub use example::{Example, example};
pub use formula::formula;
pub use layout::{DiagramLayout, Direction, Shape, fit, letters_of};
pub use system::of_scenario;
