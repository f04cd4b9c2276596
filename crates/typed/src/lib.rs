//! Parsing of user input: numbers with units, files in the encodings that editors save, strict JSON, and YAML.
//!
//! Ambiguous input is returned with both readings rather than guessed, and incomplete input is not mistaken for a smaller number.
//! Errors are data rather than text, so that `ha-lab-text` can translate them.

mod encoding;
mod file;
pub mod json;
mod number;
mod path;
mod problem;
pub mod secrets;
mod width;
pub mod yaml;

pub use encoding::encoding_of;
pub use file::{Found, NoText, max_file_bytes, text_of, text_within};
pub use json::diagnose::{Cause, Diagnosis, diagnose};
pub use number::{AmountError, Bare, Stored};
pub use number::{Decimal, NumberError, Quantity, is_clearly, read};
pub use path::{Path, Step};
pub use problem::Problem;
pub use width::half_width;
