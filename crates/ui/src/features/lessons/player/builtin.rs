//! The built-in lessons.

use std::sync::OnceLock;

use ha_lab_engine::lesson::{BuiltInLesson, Importance, Lesson, built_in_lessons};
use ha_lab_engine::scenario::Text;

/// Returns the built-in lesson with this name.
pub fn find(name: &str) -> Option<Lesson> {
    let builtin = built_in_lessons().iter().find(|builtin| builtin.name == name.trim())?;
    Lesson::parse(builtin.json).ok()
}

/// Returns each lesson's name, title and core steps. The lessons are parsed only once.
pub fn summaries() -> &'static [(&'static str, Text, Vec<usize>)] {
    static SUMMARIES: OnceLock<Vec<(&str, Text, Vec<usize>)>> = OnceLock::new();
    let summary = |builtin: &BuiltInLesson| {
        let lesson = Lesson::parse(builtin.json).unwrap_or_default();
        let core = (0..lesson.steps.len()).filter(|step| lesson.steps[*step].importance == Importance::Core).collect();
        (builtin.name, lesson.title, core)
    };
    SUMMARIES.get_or_init(|| built_in_lessons().iter().map(summary).collect())
}
