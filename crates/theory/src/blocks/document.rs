//! Reads block diagrams from JSON, field by field like every model, and writes them back in the same format.

use serde_json::{Map, Value as Json};

use super::{ARCHITECTURES, Block, Kind, KnownPart};
use crate::explore::{Amount, Architecture, Inputs};
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::models::Single;
use crate::problem::{Range, ValidationError};

impl HasFields for Block {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.optional_text("name", &mut self.name, limits::NAME_CHARS);
        if visitor.is_reading() {
            self.kind = infer_kind(visitor);
        }
        match &mut self.kind {
            Kind::Part(part) => part.fields(visitor),
            Kind::Known(known) => {
                visitor.availability("availability", &mut known.availability);
                let mut mttr_hours = (known.mttr_hours > 0.0).then_some(known.mttr_hours);
                visitor.optional_number("mttr_hours", &mut mttr_hours, Range::closed("hours", limits::HOURS));
                known.mttr_hours = mttr_hours.unwrap_or_default();
            }
            Kind::Built(inputs) => architecture_fields(inputs, visitor),
            Kind::Series(blocks) => visitor.parts("series", blocks, limits::BLOCKS),
            Kind::Parallel { needed, blocks } => {
                visitor.parts("parallel", blocks, limits::BLOCKS);
                let most = if blocks.is_empty() { limits::BLOCKS } else { blocks.len() };
                visitor.count("needed", needed, (1, most as u32));
            }
        }
    }
}

/// Infers a block's kind from the fields present.
fn infer_kind(visitor: &Fields) -> Kind {
    if visitor.has("series") {
        Kind::Series(Vec::new())
    } else if visitor.has("parallel") {
        Kind::Parallel { needed: 1, blocks: Vec::new() }
    } else if visitor.has("architecture") {
        Kind::Built(Box::new(Inputs::of(Architecture::Pair)))
    } else if visitor.has("availability") {
        Kind::Known(KnownPart::default())
    } else {
        Kind::Part(Single::default())
    }
}

/// Reads the inputs of an architecture, under the names and in the units of the models.
fn architecture_fields(inputs: &mut Inputs, visitor: &mut Fields) {
    let words = ARCHITECTURES.map(|architecture| (architecture.name(), architecture));
    visitor.word("architecture", &mut inputs.architecture, true, &words);
    if !visitor.is_fine() {
        return visitor.give_up();
    }
    for &input in inputs.architecture.inputs() {
        let (name, unit, factor) = input.field();
        if input.amount() == Amount::Count {
            let mut count = inputs.get(input) as u32;
            visitor.count(name, &mut count, (1, limits::NODES));
            inputs.set(input, f64::from(count));
        } else {
            let range = input.range();
            let mut number = inputs.get(input) / factor;
            visitor.number(
                name,
                &mut number,
                Range { unit, from: range.from / factor, to: range.to / factor, ..range },
            );
            inputs.set(input, number * factor);
        }
    }
    if !visitor.is_fine() {
        return;
    }
    for error in inputs.answer().err().unwrap_or_default() {
        match error.input {
            Some(input) => visitor.wrong(input.field().0, error.wrong),
            None => visitor.wrong_here(error.wrong),
        }
    }
}

/// Checks the number of blocks and their nesting depth.
pub(crate) fn check_size(block: &Block, visitor: &mut Fields) {
    let (found, most) = (block.count(), limits::BLOCKS);
    if found > most {
        visitor.wrong("block", ValidationError::Items { found, most });
    }
    let (found, most) = (block.depth(), limits::BLOCK_DEPTH);
    if found > most {
        visitor.wrong("block", ValidationError::Deep { found, most });
    }
}

/// Serialises a diagram as a request for `halab theory`.
pub fn to_request(block: &Block) -> String {
    let params = [("model".to_owned(), "blocks".into()), ("block".to_owned(), json(block))];
    let request =
        [("family".to_owned(), "composite".into()), ("params".to_owned(), Json::Object(params.into_iter().collect()))];
    let request = Json::Object(request.into_iter().collect());
    serde_json::to_string_pretty(&request).unwrap_or_default()
}

fn json(block: &Block) -> Json {
    let mut fields = Map::new();
    let mut put = |name: &str, value: Json| fields.insert(name.to_owned(), value);
    if !block.name.is_empty() {
        put("name", block.name.as_str().into());
    }
    let list = |blocks: &[Block]| Json::Array(blocks.iter().map(json).collect());
    match &block.kind {
        Kind::Part(part) => {
            put("mttf_hours", part.mttf_hours.into());
            put("mttr_hours", part.mttr_hours.into());
        }
        Kind::Known(known) => {
            put("availability", known.availability.text().into());
            if known.mttr_hours > 0.0 {
                put("mttr_hours", known.mttr_hours.into());
            }
        }
        Kind::Built(inputs) => {
            put("architecture", inputs.architecture.name().into());
            for &input in inputs.architecture.inputs() {
                let (name, _, factor) = input.field();
                let value = inputs.get(input) / factor;
                put(name, if input.amount() == Amount::Count { (value as u32).into() } else { value.into() });
            }
        }
        Kind::Series(blocks) => {
            put("series", list(blocks));
        }
        Kind::Parallel { needed, blocks } => {
            put("needed", (*needed).into());
            put("parallel", list(blocks));
        }
    }
    Json::Object(fields)
}
