//! The strict JSON reader, used for scenarios, lessons, links, system models and requests to the analytical models.
//!
//! Reading has two steps. [`parse`] turns text into a value, and rejects oversized documents and duplicate fields.
//! [`deserialize`] turns the value into a Rust type, and reports errors with their path.
//!
//! ```
//! use ha_lab_typed::json::{self, ParseError};
//!
//! let problem = json::parse(r#"{"clients": {"sites": 1, "sites": 2}}"#, 1_000).unwrap_err();
//! assert_eq!((problem.path.to_string(), problem.kind), ("clients.sites".to_owned(), ParseError::DuplicateField));
//! ```

mod deserialize;
pub(crate) mod diagnose;
mod parse;
mod quote;
mod syntax;

pub use deserialize::{DeserializeError, SchemaError, ValueType, deserialize};
pub use parse::{ParseError, parse, parse_with_duplicate};
pub use quote::{quote, shorten, truncate};
pub use syntax::{Position, SyntaxError, SyntaxErrorKind};
