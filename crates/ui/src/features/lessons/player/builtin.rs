//! The built-in lessons.

use std::sync::OnceLock;

use ha_lab_engine::lesson::{BuiltInLesson, Importance, Lesson, Step, built_in_lessons};
use ha_lab_engine::scenario::Text;

/// Returns the built-in lesson with this name.
pub fn find(name: &str) -> Option<Lesson> {
    let builtin = built_in_lessons().iter().find(|builtin| builtin.name == name.trim())?;
    Lesson::parse(builtin.json).ok()
}

/// What the course map shows of a built-in lesson.
pub struct Summary {
    pub name: &'static str,
    pub title: Text,
    /// The indexes of the core steps.
    pub core: Vec<usize>,
    /// The index and the text of each step that isn't unlisted.
    pub steps: Vec<(usize, Text)>,
}

/// Returns the summary of each lesson. The lessons are parsed only once.
pub fn summaries() -> &'static [Summary] {
    static SUMMARIES: OnceLock<Vec<Summary>> = OnceLock::new();
    let summary = |builtin: &BuiltInLesson| {
        let Lesson { title, steps, .. } = Lesson::parse(builtin.json).unwrap_or_default();
        let core = (0..steps.len()).filter(|step| steps[*step].importance == Importance::Core).collect();
        let listed = steps.into_iter().enumerate().filter(|(_, step)| step.importance != Importance::Unlisted);
        let text = |step: Step| {
            step.question.filter(|_| step.text == Text::default()).map_or(step.text, |question| question.ask)
        };
        Summary { name: builtin.name, title, core, steps: listed.map(|(index, step)| (index, text(step))).collect() }
    };
    SUMMARIES.get_or_init(|| built_in_lessons().iter().map(summary).collect())
}
