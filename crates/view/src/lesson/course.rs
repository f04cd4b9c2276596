//! The course: every chapter in `assets/course/`, as `build.rs` lists them.

/// A chapter of the course, or a famous outage. It is written as prose ([`Lesson::from_prose`](ha_lab_engine::lesson::Lesson::from_prose)),
/// which is fetched when somebody opens it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// What it is called in addresses of the page.
    pub name: &'static str,
    /// The name of its English file.
    pub en: &'static str,
    /// The name of its Chinese file.
    pub zh: &'static str,
    /// Its title, in English and in Chinese.
    pub title: [&'static str; 2],
    /// How many steps it has.
    pub steps: usize,
}

/// All chapters, in order.
pub fn chapters() -> &'static [Chapter] {
    include!(concat!(env!("OUT_DIR"), "/chapters.rs"))
}
