//! Parses a step with `"stage": false`, which has none of the fields that need a run.

use super::{Node, Reader};
use crate::lesson::{Step, limits};
use crate::scenario::Expected;

impl Reader {
    pub(super) fn is_text_only(&mut self, step: &Node) -> bool {
        let Some(stage) = self.field_since(4, step, "stage") else { return false };
        if !stage.value.is_boolean() {
            self.reject(&stage, Expected::Bool);
        }
        stage.value == false
    }

    pub(super) fn text_step(&mut self, node: &Node) -> Step {
        self.object(node, &["stage", "text", "notes", "question", "importance"]);
        let question = node.field("question").and_then(|question| {
            if question.field("forecast").is_some() {
                self.object(&question, &["ask", "choices"]);
                return None;
            }
            self.question(&question, None)
        });
        Step {
            text: self.text(node, "text", limits::TEXT),
            notes: self.text(node, "notes", limits::TEXT),
            importance: node.field("importance").map_or_default(|field| self.importance(&field)),
            question,
            ..Step::text_only()
        }
    }
}
