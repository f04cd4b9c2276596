//! What is ready to be taught: every file in `assets/lessons/`.

/// A ready lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ready {
    /// What it is called in addresses of the page: the name of its file.
    pub name: &'static str,
    /// The document.
    pub json: &'static str,
}

/// All ready lessons, by name.
pub fn ready() -> &'static [Ready] {
    include!(concat!(env!("OUT_DIR"), "/lessons.rs"))
}
