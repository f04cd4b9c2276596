//! Lessons, as far as they need no browser: how one is played, what a class answers, how one is made, and what the window in
//! the hall and the lecturer's tell each other.

mod address;
mod answers;
mod course;
mod draft;
mod drawing;
mod gap;
mod playing;
pub mod program;
mod said;
mod words;

pub use address::address;
pub use answers::{Advice, Answers, MOST_HANDS};
pub use course::{Chapter, chapters};
pub use draft::{Draft, Edit, Field};
pub use drawing::{Drawing, Grid, Pen, curve_of};
pub use gap::Gap;
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;
pub use playing::{Move, Playing, Progress};
pub use said::{Beat, Here, Operation, Remedy, Said, Speed, Watch, Whole};
pub use words::{Line, Piece, lines};

/// The letter of a choice.
pub fn letter(choice: usize) -> char {
    char::from(b'A' + choice.min(25) as u8)
}

/// A text in this language, or in the other one if only that is there.
pub fn either(lang: Lang, text: &Text) -> &str {
    let (first, second) = match lang {
        Lang::En => (&text.en, &text.zh),
        Lang::Zh => (&text.zh, &text.en),
    };
    if first.trim().is_empty() { second } else { first }
}
