//! The note for views that use the scenario's system, which lacks the nodes that the user has added.

use ha_lab_text::Lang;

use crate::core::Lab;

/// Returns the note, if the user has added a node.
pub fn note(lab: &Lab) -> Option<&'static str> {
    lab.player().actions().iter().any(|(_, action)| action.adds_node()).then(|| lab.lang().edit().without_added)
}

/// Returns a text followed by the [`note`].
pub fn with_note(lab: &Lab, text: &str) -> String {
    let space = if lab.lang() == Lang::En { " " } else { "" };
    note(lab).map_or_else(|| text.to_owned(), |note| [text, note].join(space))
}
