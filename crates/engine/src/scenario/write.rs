//! JSON serialization.
//!
//! A single non-generic serializer produces the same text as `serde_json`, whose serializer would be instantiated twice
//! per type (for text and for values) and enlarge the page. Values are produced by parsing the text.

use std::fmt::{self, Write};

use serde::ser::{
    Impossible, Serialize, SerializeMap, SerializeSeq, SerializeStruct, SerializeStructVariant, SerializeTuple,
    Serializer,
};
use serde_json::Value;

type Name = &'static str;
type WriteResult = Result<(), fmt::Error>;

/// Serializes to pretty-printed JSON.
pub fn to_text(contents: &impl Serialize) -> String {
    Writer::default().write(contents)
}

/// Serializes to a JSON value.
pub fn to_value(contents: &impl Serialize) -> Value {
    // Unlike the generic `from_str`, this is compiled in serde_json, which the tests' profile optimizes.
    to_text(contents).parse().expect("the writer produces valid JSON")
}

#[derive(Default)]
struct Writer {
    text: String,
    depth: usize,
    /// Whether the innermost array or object is still empty.
    empty: bool,
}

impl Writer {
    fn write(mut self, contents: &impl Serialize) -> String {
        contents.serialize(&mut self).expect("a scenario contains only types that JSON can represent");
        self.text
    }

    #[inline(never)]
    fn open(&mut self, bracket: char) {
        self.text.push(bracket);
        self.depth += 1;
        self.empty = true;
    }

    #[inline(never)]
    fn close(&mut self, bracket: char) {
        self.depth -= 1;
        if !self.empty {
            self.line();
        }
        self.text.push(bracket);
        self.empty = false;
    }

    #[inline(never)]
    fn item(&mut self) {
        if !self.empty {
            self.text.push(',');
        }
        self.empty = false;
        self.line();
    }

    fn line(&mut self) {
        self.text.push('\n');
        for _ in 0..self.depth {
            self.text.push_str("  ");
        }
    }

    #[inline(never)]
    fn name(&mut self, name: Name) {
        self.item();
        // The names of fields and variants need no escapes.
        self.text.push('"');
        self.text.push_str(name);
        self.text.push_str("\": ");
    }

    #[inline(never)]
    fn number(&mut self, number: impl fmt::Display) -> WriteResult {
        write!(self.text, "{number}")
    }

    #[inline(never)]
    fn quoted(&mut self, text: &str) -> WriteResult {
        write!(self.text, "{}", Value::from(text))
    }
}

/// Rejects types that never occur in a scenario.
macro_rules! never {
    ($($name:ident $kind:ty),*) => {
        $(fn $name(self, _: $kind) -> WriteResult {
            Err(fmt::Error)
        })*
    };
}

impl Serializer for &mut Writer {
    type Ok = ();
    type Error = fmt::Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Impossible<(), fmt::Error>;
    type SerializeTupleVariant = Impossible<(), fmt::Error>;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    never! { serialize_f32 f32, serialize_char char, serialize_bytes &[u8], serialize_unit_struct Name }

    fn serialize_bool(self, value: bool) -> WriteResult {
        self.text.push_str(if value { "true" } else { "false" });
        Ok(())
    }

    fn serialize_i8(self, number: i8) -> WriteResult {
        self.number(i64::from(number))
    }

    fn serialize_i16(self, number: i16) -> WriteResult {
        self.number(i64::from(number))
    }

    fn serialize_i32(self, number: i32) -> WriteResult {
        self.number(i64::from(number))
    }

    fn serialize_i64(self, number: i64) -> WriteResult {
        self.number(number)
    }

    fn serialize_u8(self, number: u8) -> WriteResult {
        self.number(u64::from(number))
    }

    fn serialize_u16(self, number: u16) -> WriteResult {
        self.number(u64::from(number))
    }

    fn serialize_u32(self, number: u32) -> WriteResult {
        self.number(u64::from(number))
    }

    fn serialize_u64(self, number: u64) -> WriteResult {
        self.number(number)
    }

    /// A draft can contain a float, which validation then reports.
    fn serialize_f64(self, number: f64) -> WriteResult {
        write!(self.text, "{number:?}")
    }

    fn serialize_str(self, text: &str) -> WriteResult {
        self.quoted(text)
    }

    fn serialize_none(self) -> WriteResult {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> WriteResult {
        value.serialize(self)
    }

    fn serialize_unit(self) -> WriteResult {
        self.text.push_str("null");
        Ok(())
    }

    fn serialize_unit_variant(self, _: Name, _: u32, variant: Name) -> WriteResult {
        self.quoted(variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> WriteResult {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: Name,
        _: u32,
        variant: Name,
        value: &T,
    ) -> WriteResult {
        self.open('{');
        self.name(variant);
        value.serialize(&mut *self)?;
        self.close('}');
        Ok(())
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Self, fmt::Error> {
        self.open('[');
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, fmt::Error> {
        self.serialize_seq(None)
    }

    fn serialize_tuple_struct(self, _: Name, _: usize) -> Result<Self::SerializeTupleStruct, fmt::Error> {
        Err(fmt::Error)
    }

    fn serialize_tuple_variant(
        self,
        _: Name,
        _: u32,
        _: Name,
        _: usize,
    ) -> Result<Self::SerializeTupleVariant, fmt::Error> {
        Err(fmt::Error)
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self, fmt::Error> {
        self.open('{');
        Ok(self)
    }

    fn serialize_struct(self, _: Name, _: usize) -> Result<Self, fmt::Error> {
        self.open('{');
        Ok(self)
    }

    fn serialize_struct_variant(self, _: Name, _: u32, variant: Name, _: usize) -> Result<Self, fmt::Error> {
        self.open('{');
        self.name(variant);
        self.open('{');
        Ok(self)
    }
}

impl SerializeMap for &mut Writer {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> WriteResult {
        self.item();
        key.serialize(&mut **self)?;
        self.text.push_str(": ");
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> WriteResult {
        value.serialize(&mut **self)
    }

    fn end(self) -> WriteResult {
        self.close('}');
        Ok(())
    }
}

impl SerializeSeq for &mut Writer {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> WriteResult {
        self.item();
        value.serialize(&mut **self)
    }

    fn end(self) -> WriteResult {
        self.close(']');
        Ok(())
    }
}

impl SerializeTuple for &mut Writer {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> WriteResult {
        SerializeSeq::serialize_element(self, value)
    }

    fn end(self) -> WriteResult {
        self.close(']');
        Ok(())
    }
}

impl SerializeStruct for &mut Writer {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_field<T: Serialize + ?Sized>(&mut self, name: Name, value: &T) -> WriteResult {
        self.name(name);
        value.serialize(&mut **self)
    }

    fn end(self) -> WriteResult {
        self.close('}');
        Ok(())
    }
}

impl SerializeStructVariant for &mut Writer {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_field<T: Serialize + ?Sized>(&mut self, name: Name, value: &T) -> WriteResult {
        SerializeStruct::serialize_field(self, name, value)
    }

    fn end(self) -> WriteResult {
        self.close('}');
        self.close('}');
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::{parse, presets};
    use super::*;

    #[test]
    fn any_json_value_round_trips() {
        let draft = serde_json::json!({
            "version": 1, "seed": -2, "title": { "en": "a \"b\"\n", "zh": "…" }, "none": null, "half": 0.5, "huge": 1e300,
            "list": [true, {}, [], { "x": [1, 2] }],
        });
        assert_eq!(to_value(&draft), draft);
    }

    #[test]
    fn a_scenario_is_written_as_serde_json_writes_it() {
        let everything = include_str!("../../../../tests/data/everything.json");
        let cluster = include_str!("../../../../tests/data/cluster.json");
        let pool = include_str!("../../../../tests/data/pool.json");
        for text in presets().iter().map(|preset| preset.json).chain([everything, cluster, pool]) {
            let mut scenario = parse(text).expect("a valid scenario");
            scenario.title.en.push_str("\"\\/\u{0}\u{1f}\n\r\t\u{8}\u{c}\u{7f}é😀");
            assert_eq!(to_text(&scenario), serde_json::to_string_pretty(&scenario).unwrap());
            assert_eq!(to_value(&scenario), serde_json::to_value(&scenario).unwrap());
        }
    }
}
