//! Checks the options of an embedded lab, which a block in a documentation page has next to its scenario.

use ha_lab_view::export::embed::warnings;
use ha_lab_view::forms::number_input::NumberInput;

use crate::language::{lang, tr};
use crate::poster;

/// The attributes of `<ha-lab>` that a block can set, one on each line.
const OPTIONS: &str = include_str!("../../../adapters/options.txt");

/// Returns what is wrong with an option.
pub fn mistake(name: &str, value: &str) -> Option<String> {
    let known: Vec<_> = OPTIONS.lines().collect();
    if !known.contains(&name) {
        return Some(format!("unknown option \"{name}\". The options are: {}.", known.join(", ")));
    }
    let check_number = |input: NumberInput| Some(format!("{name}: {}", input.complaint(lang(), value)?));
    match name {
        "poster" if poster::is_off(value) => None,
        "poster" if NumberInput::TIME.read(value) > Some(poster::LATEST_US) => {
            Some(tr!("poster: choose a time in the first hour.", "poster：请选择第一个小时之内的时间。"))
        }
        "start" | "end" | "poster" => check_number(NumberInput::TIME),
        "seed" => check_number(NumberInput::SEED),
        // These are attributes of any HTML element.
        "id" | "title" => None,
        _ => warnings(lang(), &[(name.to_owned(), value.to_owned())]).pop(),
    }
}
