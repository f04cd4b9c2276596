//! The built-in lessons, from `assets/lessons/`.

/// A built-in lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltInLesson {
    /// The name used in URLs, which is the file's stem.
    pub name: &'static str,
    /// The lesson document.
    pub json: &'static str,
}

/// Returns all built-in lessons, sorted by name.
pub fn built_in_lessons() -> &'static [BuiltInLesson] {
    include!(concat!(env!("OUT_DIR"), "/lessons.rs"))
}
