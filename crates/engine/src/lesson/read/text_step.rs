//! Parses a step with `"stage": false`, which has none of the fields that need a run.

use super::{Node, Reader};
use crate::lesson::{Step, limits};

impl Reader {
    pub(super) fn is_text_only(&mut self, step: &Node) -> bool {
        self.flag_since(4, step, "stage") == Some(false)
    }

    pub(super) fn text_step(&mut self, node: &Node) -> Step {
        self.object(node, &["stage", "text", "notes", "question", "importance", "checks"]);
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
            text_checks: self.text_checks(node),
            ..Step::text_only()
        }
    }
}
