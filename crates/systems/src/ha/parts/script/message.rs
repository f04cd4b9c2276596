//! The messages between nodes that run a program, and their summaries in the trace.

use super::{EpochLabels, Value};
use crate::ha::message::Brief;

/// A summary has three numbers of four bytes. The label leaves two bytes for a hash of the whole message.
const LABEL_BYTES: usize = 10;

/// A message between two nodes that run a program.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// The program's own. The engine's newest epoch goes with it, so that a later promotion gets a higher one.
    Own { value: Value, summary: [u32; 3], newest_epoch: u32 },
    /// Precedes a master's entries. A new master sends it unasked, because a standby may already be following it.
    Labels { epoch: u32, labels: EpochLabels, is_reply: bool },
}

impl Message {
    pub(in crate::ha) fn own(value: Value, newest_epoch: u32) -> Self {
        let (text, mut bytes) = (value.to_string(), [0; 12]);
        let label = name(&value).unwrap_or(&text);
        let label = &label[..label.floor_char_boundary(LABEL_BYTES)];
        let hash = text.bytes().fold(0_u16, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
        bytes[..label.len()].copy_from_slice(label.as_bytes());
        bytes[LABEL_BYTES..].copy_from_slice(&hash.to_le_bytes());
        let summary = std::array::from_fn(|index| u32::from_le_bytes(bytes.as_chunks().0[index]));
        Self::Own { value, summary, newest_epoch }
    }
}

/// Returns the word that says what kind of message a value is, or else the whole value.
pub fn label(value: &Value) -> String {
    name(value).map_or_else(|| value.to_string(), str::to_owned)
}

/// Returns the text that says what kind of message a value is.
fn name(value: &Value) -> Option<&str> {
    match value {
        Value::Text(text) => Some(text),
        Value::List(items) => items.iter().find_map(name),
        Value::Map(fields) => {
            let kinds = fields.iter().filter(|(key, _)| matches!(&**key, "kind" | "type"));
            kinds.chain(fields.iter()).find_map(|(_, value)| name(value))
        }
        _ => None,
    }
}

/// Returns the short label of a program's own message.
pub fn label_of(brief: &Brief) -> String {
    let bytes = [brief.epoch, brief.number, brief.encoded_detail].map(u32::to_le_bytes);
    let label = std::str::from_utf8(&bytes.as_flattened()[..LABEL_BYTES]).unwrap_or_default();
    label.chars().filter(|character| !character.is_control()).collect()
}
