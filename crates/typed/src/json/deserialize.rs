//! Deserializes a JSON value while tracking the current path for error messages.
//!
//! The deserializer is deliberately not generic, so each type's code is compiled once. Stacking general-purpose
//! adapters duplicated that code until it made up a quarter of the page's size.

use std::fmt;

use serde::de::value::StrDeserializer;
use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, Expected, MapAccess, SeqAccess, Unexpected,
    VariantAccess, Visitor,
};
use serde::forward_to_deserialize_any;
use serde_json::{Map, Value, map};

use crate::{Path, Problem, Step};

type Error = DeserializeError;
type Names = &'static [&'static str];

/// Deserializes a document. Unlike `serde_json`, it accepts a struct only as an object.
///
/// # Errors
///
/// Returns the first error.
pub fn deserialize<T: DeserializeOwned>(document: &Value) -> Result<T, DeserializeError> {
    T::deserialize(Node { value: document, trail: &Trail::Start })
}

/// A deserialization error. Boxed because it is returned through every level of the call stack.
#[derive(Debug)]
pub struct DeserializeError(Box<Detail>);

#[derive(Debug)]
struct Detail {
    kind: SchemaError,
    location: Option<Location>,
}

#[derive(Debug, Default)]
struct Location {
    path: Path,
    /// The number of trailing path steps that are variant names rather than field names.
    variants: usize,
}

/// The way in which a value doesn't match its Rust type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SchemaError {
    /// The object lacks this field.
    MissingField(&'static str),
    /// The field is unknown. Holds the valid names.
    UnknownField(Names),
    /// The variant is unknown. Holds the valid names.
    UnknownVariant(Names),
    /// The variant takes no options.
    UnexpectedOptions,
    /// The variant requires options.
    MissingOptions,
    /// The list has the wrong number of items for this type.
    Length(ValueType),
    /// The value is not of this type.
    Type(ValueType),
}

/// The type that a value must have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ValueType {
    /// An integer from 0 to this maximum.
    Unsigned(i64),
    /// Any number.
    Float,
    /// `true` or `false`.
    Bool,
    /// A string.
    String,
    /// A list.
    List,
    /// A list of two items.
    Pair,
    /// An object.
    Object,
    /// Another type, as its `Deserialize` implementation describes it.
    Other(String),
}

impl ValueType {
    /// Recognises the type that a visitor expects. Serde offers only its description.
    #[inline(never)]
    fn of(expected: &dyn Expected) -> Self {
        let description = expected.to_string();
        match description.as_str() {
            "u8" => Self::Unsigned(u8::MAX.into()),
            "u32" => Self::Unsigned(u32::MAX.into()),
            "u64" => Self::Unsigned(i64::MAX),
            "f64" => Self::Float,
            "a boolean" => Self::Bool,
            "a string" => Self::String,
            "a sequence" => Self::List,
            other if other.starts_with("struct ") => Self::Object,
            other if other.starts_with("a tuple") => Self::Pair,
            _ => Self::Other(description),
        }
    }
}

impl Error {
    fn new(kind: SchemaError) -> Self {
        Self(Box::new(Detail { kind, location: None }))
    }

    /// Records the location, unless a more specific one is already set.
    #[inline(never)]
    fn at(mut self, trail: &Trail<'_>) -> Self {
        self.0.location.get_or_insert_with(|| trail.location());
        self
    }

    /// Returns the path of the enclosing field or list item. It differs from the problem's path if the error is in an enum
    /// variant as a whole, whose name is the last step of that path.
    pub fn field(&self) -> Path {
        let steps = self.0.location.as_ref().map(|at| &at.path.0[..at.path.0.len() - at.variants]);
        Path(steps.unwrap_or_default().to_vec())
    }

    /// Returns the error's path and kind.
    pub fn into_problem(self) -> Problem<SchemaError> {
        Problem { path: self.0.location.unwrap_or_default().path, kind: self.0.kind }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl std::error::Error for Error {}

impl serde::de::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(SchemaError::Type(ValueType::Other(message.to_string())))
    }

    #[inline(never)]
    fn invalid_type(_: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::new(SchemaError::Type(ValueType::of(expected)))
    }

    #[inline(never)]
    fn invalid_value(_: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::new(SchemaError::Type(ValueType::of(expected)))
    }

    #[inline(never)]
    fn invalid_length(_: usize, expected: &dyn Expected) -> Self {
        Self::new(SchemaError::Length(ValueType::of(expected)))
    }

    #[inline(never)]
    fn unknown_variant(_: &str, known: Names) -> Self {
        Self::new(SchemaError::UnknownVariant(known))
    }

    #[inline(never)]
    fn unknown_field(_: &str, known: Names) -> Self {
        Self::new(SchemaError::UnknownField(known))
    }

    #[inline(never)]
    fn missing_field(field: &'static str) -> Self {
        Self::new(SchemaError::MissingField(field))
    }

    /// Cannot happen: a [`Value`] has each field once.
    #[inline(never)]
    fn duplicate_field(field: &'static str) -> Self {
        Self::new(SchemaError::MissingField(field))
    }
}

/// The path from the document root, as a linked list on the stack.
enum Trail<'a> {
    Start,
    Key(&'a Trail<'a>, &'a str),
    Index(&'a Trail<'a>, usize),
    Variant(&'a Trail<'a>, &'a str),
}

impl Trail<'_> {
    fn location(&self) -> Location {
        let (mut steps, mut trail, mut variants) = (Vec::new(), self, 0);
        loop {
            let (before, step) = match *trail {
                Trail::Start => break,
                Trail::Key(before, key) => (before, Step::Key(key.to_owned())),
                Trail::Index(before, index) => (before, Step::Index(index)),
                Trail::Variant(before, name) => {
                    variants += usize::from(variants == steps.len());
                    (before, Step::Key(name.to_owned()))
                }
            };
            steps.push(step);
            trail = before;
        }
        steps.reverse();
        Location { path: Path(steps), variants }
    }
}

/// A value and its path.
#[derive(Clone, Copy)]
struct Node<'a> {
    value: &'a Value,
    trail: &'a Trail<'a>,
}

impl Node<'_> {
    #[inline(never)]
    fn error(self, kind: SchemaError) -> Error {
        Error::new(kind).at(self.trail)
    }

    #[inline(never)]
    fn expected(self, expected: &dyn Expected) -> Error {
        self.error(SchemaError::Type(ValueType::of(expected)))
    }

    fn unsigned<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_u64() {
            Some(number) => visitor.visit_u64(number).map_err(|error: Error| error.at(self.trail)),
            None => Err(self.expected(&visitor)),
        }
    }

    fn items<'de, V: Visitor<'de>>(self, items: &[Value], visitor: V) -> Result<V::Value, Error> {
        let items = Items { rest: items.iter(), index: 0, trail: self.trail };
        visitor.visit_seq(items).map_err(|error: Error| error.at(self.trail))
    }

    fn fields<'de, V: Visitor<'de>>(self, fields: &Map<String, Value>, visitor: V) -> Result<V::Value, Error> {
        let fields = Fields { rest: fields.iter(), current: None, trail: self.trail };
        visitor.visit_map(fields).map_err(|error: Error| error.at(self.trail))
    }
}

impl<'de> Deserializer<'de> for Node<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value {
            Value::Null => self.deserialize_unit(visitor),
            Value::Bool(_) => self.deserialize_bool(visitor),
            Value::Number(number) if number.is_u64() => self.deserialize_u64(visitor),
            Value::Number(number) if number.is_i64() => self.deserialize_i64(visitor),
            Value::Number(number) => {
                visitor.visit_f64(number.as_f64().unwrap_or(f64::NAN)).map_err(|error: Error| error.at(self.trail))
            }
            Value::String(_) => self.deserialize_str(visitor),
            Value::Array(_) => self.deserialize_seq(visitor),
            Value::Object(_) => self.deserialize_map(visitor),
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.value.is_null() { visitor.visit_unit() } else { Err(self.expected(&visitor)) }
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_bool() {
            Some(value) => visitor.visit_bool(value),
            None => Err(self.expected(&visitor)),
        }
    }

    fn deserialize_u8<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.unsigned(visitor)
    }

    fn deserialize_u16<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.unsigned(visitor)
    }

    fn deserialize_u32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.unsigned(visitor)
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.unsigned(visitor)
    }

    fn deserialize_i64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_i64() {
            Some(number) => visitor.visit_i64(number).map_err(|error: Error| error.at(self.trail)),
            None => self.unsigned(visitor),
        }
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_str() {
            Some(text) => visitor.visit_str(text).map_err(|error: Error| error.at(self.trail)),
            None => Err(self.expected(&visitor)),
        }
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.value.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_array() {
            Some(items) => self.items(items, visitor),
            None => Err(self.expected(&visitor)),
        }
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_array() {
            Some(items) if items.len() == len => self.items(items, visitor),
            Some(_) => Err(self.error(SchemaError::Length(ValueType::of(&visitor)))),
            None => Err(self.expected(&visitor)),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.value.as_object() {
            Some(fields) => self.fields(fields, visitor),
            None => Err(self.expected(&visitor)),
        }
    }

    /// Accepts only objects: positional fields would parse but escape validation.
    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, _: Names, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, variants: Names, visitor: V) -> Result<V::Value, Error> {
        let (name, options) = match self.value {
            Value::String(name) => (name, None),
            Value::Object(fields) if fields.len() == 1 => match fields.iter().next() {
                Some((name, options)) => (name, Some(options)),
                None => return Err(self.error(SchemaError::UnknownVariant(variants))),
            },
            _ => return Err(self.error(SchemaError::UnknownVariant(variants))),
        };
        visitor.visit_enum(Variant { name, options, trail: self.trail })
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    forward_to_deserialize_any! {
        i8 i16 i32 f32 f64 char bytes byte_buf unit_struct tuple_struct identifier ignored_any
    }
}

struct Items<'a> {
    rest: std::slice::Iter<'a, Value>,
    index: usize,
    trail: &'a Trail<'a>,
}

impl<'de> SeqAccess<'de> for Items<'_> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Error> {
        let Some(value) = self.rest.next() else { return Ok(None) };
        let index = self.index;
        self.index += 1;
        seed.deserialize(Node { value, trail: &Trail::Index(self.trail, index) }).map(Some)
    }
}

/// A field name or map key. JSON encodes numeric keys as strings.
struct Name<'a>(&'a str);

impl<'de> Deserializer<'de> for Name<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_str(self.0)
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0.parse() {
            Ok(number) => visitor.visit_u64(number),
            Err(_) => visitor.visit_str(self.0),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(self, name: &'static str, all: Names, visitor: V) -> Result<V::Value, Error> {
        StrDeserializer::new(self.0).deserialize_enum(name, all, visitor)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 f32 f64 char str string bytes byte_buf option unit unit_struct newtype_struct seq tuple
        tuple_struct map struct identifier ignored_any
    }
}

struct Fields<'a> {
    rest: map::Iter<'a>,
    current: Option<(&'a str, &'a Value)>,
    trail: &'a Trail<'a>,
}

impl Fields<'_> {
    #[inline(never)]
    fn step(&mut self) -> Option<&str> {
        self.current = self.rest.next().map(|(name, value)| (name.as_str(), value));
        self.current.map(|(name, _)| name)
    }
}

impl<'de> MapAccess<'de> for Fields<'_> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        let trail = self.trail;
        let Some(name) = self.step() else { return Ok(None) };
        match seed.deserialize(Name(name)) {
            Ok(key) => Ok(Some(key)),
            Err(error) => Err(Error::at(error, &Trail::Key(trail, name))),
        }
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, Error> {
        let (name, value) = self.current.unwrap_or(("", &Value::Null));
        seed.deserialize(Node { value, trail: &Trail::Key(self.trail, name) })
    }
}

/// A name, alone or with its options: `"heal"`, `{"thaw": {"on": "master"}}`.
#[derive(Clone, Copy)]
struct Variant<'a> {
    name: &'a str,
    options: Option<&'a Value>,
    trail: &'a Trail<'a>,
}

impl Variant<'_> {
    #[inline(never)]
    fn error(self, kind: SchemaError) -> Error {
        Error::new(kind).at(&Trail::Variant(self.trail, self.name))
    }
}

impl<'de> EnumAccess<'de> for Variant<'_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Error> {
        match seed.deserialize(StrDeserializer::new(self.name)) {
            Ok(variant) => Ok((variant, self)),
            Err(error) => Err(Error::at(error, self.trail)),
        }
    }
}

impl<'de> VariantAccess<'de> for Variant<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        if self.options.is_none_or(Value::is_null) { Ok(()) } else { Err(self.error(SchemaError::UnexpectedOptions)) }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Error> {
        let Some(value) = self.options else { return Err(self.error(SchemaError::MissingOptions)) };
        seed.deserialize(Node { value, trail: &Trail::Variant(self.trail, self.name) })
    }

    fn tuple_variant<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Error> {
        let Some(value) = self.options else { return Err(self.error(SchemaError::MissingOptions)) };
        Node { value, trail: &Trail::Variant(self.trail, self.name) }.deserialize_tuple(len, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, _: Names, visitor: V) -> Result<V::Value, Error> {
        match self.options {
            Some(Value::Object(fields)) => {
                let trail = &Trail::Variant(self.trail, self.name);
                Node { value: &Value::Null, trail }.fields(fields, visitor)
            }
            _ => Err(self.error(SchemaError::MissingOptions)),
        }
    }
}
