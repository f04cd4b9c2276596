//! Converts between Rhai's values and those that the engine can clone, compare and hash.

use ha_lab_systems::ha::script::{Error, Fields, Value};
use rhai::{Dynamic, Map};

use crate::limits::{ITEM_BYTES, STATE_BYTES, VALUE_DEPTH};

pub(crate) fn to_map(fields: &Fields) -> Map {
    let mut map = Map::new();
    map.extend(fields.iter().map(|(name, value)| ((**name).into(), to_dynamic(value))));
    map
}

pub(crate) fn to_dynamic(value: &Value) -> Dynamic {
    match value {
        Value::Nothing => Dynamic::UNIT,
        Value::Flag(flag) => (*flag).into(),
        Value::Number(number) => (*number).into(),
        Value::Character(character) => (*character).into(),
        Value::Text(text) => (**text).into(),
        Value::List(items) => Dynamic::from_array(items.iter().map(to_dynamic).collect()),
        Value::Map(fields) => Dynamic::from_map(to_map(fields)),
    }
}

pub(crate) fn to_fields(state: &Dynamic) -> Result<Fields, Error> {
    match to_value(state, STATE_BYTES)? {
        Value::Map(fields) => Ok(fields),
        _ => Err(error!(
            "`this` has to stay a map. Set its fields, as in `this.count = 0;`.",
            "`this` 必须是映射。请给它的字段赋值，如 `this.count = 0;`。"
        )),
    }
}

pub fn to_value(value: &Dynamic, max_bytes: usize) -> Result<Value, Error> {
    Reader { used: 0, max_bytes }.read(value, 0)
}

struct Reader {
    used: usize,
    max_bytes: usize,
}

impl Reader {
    fn read(&mut self, value: &Dynamic, depth: usize) -> Result<Value, Error> {
        self.used += ITEM_BYTES + value.as_immutable_string_ref().map_or(0, |text| text.len());
        if self.used > self.max_bytes || depth > VALUE_DEPTH {
            let bytes = self.max_bytes;
            return Err(error!(
                "A value is larger than {bytes} bytes, or nested more than {VALUE_DEPTH} deep.",
                "值超过 {bytes} 字节，或嵌套超过 {VALUE_DEPTH} 层。"
            ));
        }
        Ok(match value {
            _ if let Ok(number) = value.as_int() => Value::Number(number),
            _ if let Ok(text) = value.as_immutable_string_ref() => Value::Text(text.as_str().into()),
            _ if let Ok(flag) = value.as_bool() => Value::Flag(flag),
            _ if let Ok(character) = value.as_char() => Value::Character(character),
            _ if value.is_unit() => Value::Nothing,
            _ if let Ok(items) = value.as_array_ref() => {
                Value::List(items.iter().map(|item| self.read(item, depth + 1)).collect::<Result<_, _>>()?)
            }
            _ if let Ok(map) = value.as_map_ref() => {
                let fields = map.iter().map(|(name, value)| {
                    self.used += name.len();
                    Ok((name.as_str().into(), self.read(value, depth + 1)?))
                });
                Value::Map(fields.collect::<Result<_, Error>>()?)
            }
            _ => {
                return Err(error!(
                    "Only numbers, strings, booleans, arrays and maps can be kept or sent. Does a call lack its `()`?",
                    "只能保存或发送数字、字符串、布尔值、数组和映射。调用函数时是不是漏了 `()`？"
                ));
            }
        })
    }
}
