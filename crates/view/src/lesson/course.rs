//! The chapters in `assets/course/`, as listed by `build.rs`.

/// A course chapter, or a case study of a famous outage. Its text is fetched when it is opened, and parsed by
/// [`Lesson::from_prose`](ha_lab_engine::lesson::Lesson::from_prose).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The name used in URLs.
    pub name: &'static str,
    /// The name of its English file.
    pub en: &'static str,
    /// The name of its Chinese file.
    pub zh: &'static str,
    /// Its title, in English and in Chinese.
    pub title: [&'static str; 2],
    /// The number of steps.
    pub steps: usize,
}

/// Returns all chapters, in order.
pub fn chapters() -> &'static [Chapter] {
    include!(concat!(env!("OUT_DIR"), "/chapters.rs"))
}
