//! Parses text into a JSON value and detects duplicate fields. `serde_json` alone silently keeps the last one.

use std::fmt;

use serde::Deserializer;
use serde::de::{DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use super::SyntaxError;
use crate::{Path, Problem, Step};

/// The reason a text can't be parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ParseError {
    /// The text is longer than the limit.
    TooLarge {
        /// The limit.
        max_bytes: usize,
    },
    /// The text is not valid JSON.
    Syntax(Box<SyntaxError>),
    /// The field appears twice in its object.
    DuplicateField,
}

/// Parses a document of at most `max_bytes` bytes.
///
/// # Errors
///
/// Returns the first syntax error or duplicate field.
pub fn parse(text: &str, max_bytes: usize) -> Result<Value, Problem<ParseError>> {
    let (value, duplicate) = scan(text, max_bytes);
    duplicate.map_or(value, Err)
}

/// Parses a document, and returns its first duplicate field separately, for callers that report other errors first. The value
/// has the last of the duplicates.
///
/// # Errors
///
/// Fails if the text is too large or not valid JSON.
pub fn parse_with_duplicate(
    text: &str,
    max_bytes: usize,
) -> Result<(Value, Option<Problem<ParseError>>), Problem<ParseError>> {
    let (value, duplicate) = scan(text, max_bytes);
    Ok((value?, duplicate))
}

fn scan(text: &str, max_bytes: usize) -> (Result<Value, Problem<ParseError>>, Option<Problem<ParseError>>) {
    if text.len() > max_bytes {
        return (Err(Problem::at_root(ParseError::TooLarge { max_bytes })), None);
    }
    let mut builder = Builder::default();
    let mut parser = serde_json::Deserializer::from_str(text);
    let value = builder.deserialize(&mut parser).and_then(|value| parser.end().map(|()| value));
    let value = value.map_err(|error| Problem::at_root(ParseError::Syntax(Box::new(SyntaxError::new(text, &error)))));
    (value, builder.duplicate.map(|path| Problem { path, kind: ParseError::DuplicateField }))
}

/// Builds a value while tracking the current path.
#[derive(Default)]
struct Builder {
    path: Path,
    /// The first duplicate field.
    duplicate: Option<Path>,
}

impl<'de> DeserializeSeed<'de> for &mut Builder {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<Value, D::Error> {
        parser.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for &mut Builder {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        loop {
            self.path.0.push(Step::Index(items.len()));
            let item = list.next_element_seed(&mut *self)?;
            self.path.0.pop();
            let Some(item) = item else { return Ok(Value::Array(items)) };
            items.push(item);
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some(name) = object.next_key::<String>()? {
            self.path.0.push(Step::Key(name.clone()));
            if self.duplicate.is_none() && fields.contains_key(&name) {
                self.duplicate = Some(self.path.clone());
            }
            fields.insert(name, object.next_value_seed(&mut *self)?);
            self.path.0.pop();
        }
        Ok(Value::Object(fields))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn valid_json_parses_as_in_serde_json() {
        let text = r#"{"a": [1, -2, 0.5, 18446744073709551615, true, null], "b": {"a": "\u4e3b"}}"#;
        assert_eq!(parse(text, text.len()), Ok(serde_json::from_str(text).unwrap()));
        assert_eq!(parse(text, 10), Err(Problem::at_root(ParseError::TooLarge { max_bytes: 10 })));
    }

    #[test]
    fn the_first_duplicate_is_reported_with_its_path() {
        let text = r#"[{"a": 1}, {"a": 1, "\u0061": 2, "b": 1, "b": 2}]"#;
        let duplicate = Problem { path: Path::of("[1].a"), kind: ParseError::DuplicateField };
        assert_eq!(parse(text, 100), Err(duplicate.clone()));
        assert_eq!(parse_with_duplicate(text, 100), Ok((json!([{"a": 1}, {"a": 2, "b": 2}]), Some(duplicate))));
    }

    #[test]
    fn text_after_the_document_is_a_syntax_error() {
        assert!(matches!(parse("{} {}", 100).unwrap_err().kind, ParseError::Syntax(_)));
    }
}
