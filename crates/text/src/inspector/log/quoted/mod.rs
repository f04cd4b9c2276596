//! The English log in its released wording, which the `log` blocks of existing lessons quote.
//!
//! Only the check of a lesson uses this module. It covers key events, because a `log` block
//! sees no others. When you reword the English message of a key event, add or update its row in `templates.rs`.

mod templates;

use ha_lab_sim::Event;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, sentinel};
use templates::TEMPLATES;

use crate::inspector::log::event::unfinished;
use crate::inspector::log::fault::fault_clause;
use crate::{Lang, Names, length};

const EN: Lang = Lang::En;

/// Returns a key event's current English log message, but with the number of discarded entries even if probes are among them.
pub fn with_counts(event: &Event<Ha>, names: &Names) -> String {
    crate::event(EN, event, &without_probes(names))
}

/// Returns a key event's English log message as it was released.
pub fn event(event: &Event<Ha>, names: &Names) -> String {
    let names = without_probes(names);
    let names = names.identifiers();
    let text = unfinished(EN, event, &names);
    let released = match *event {
        // The current message rounds the time, so it can't be converted.
        Event::Note { machine, note: Note::Sentinel(sentinel::Note::Waits { for_us }), .. } => {
            let (actor, time) = (names.name(EN, machine), length(EN, for_us));
            format!("{actor} begins no failover for {time}: the last attempt was too recent (twice failover-timeout).")
        }
        // The origin, such as " (manual).", follows the description.
        Event::Fault { ref fault, .. } => {
            let (description, origin) = text.split_at(fault_clause(EN, fault, &names).len());
            reword(description) + &reword(origin)
        }
        // A second sentence, about lost writes, follows the status.
        Event::Machine { machine, status, .. } => {
            let status = unfinished(EN, &Event::Machine { machine, status, lost_writes: 0 }, &names);
            text.replacen(&status, &reword(&status), 1)
        }
        _ => match text.split_once(": ") {
            Some((shard, rest)) if is_shard(shard) => format!("{shard}: {}", reword(rest)),
            _ => reword(&text),
        },
    };
    names.finish(EN, released)
}

fn without_probes(names: &Names) -> Names {
    let mut names = names.clone();
    names.has_probes = false;
    names
}

/// Whether the text is a shard's label, such as "shard 2".
fn is_shard(text: &str) -> bool {
    text.strip_prefix("shard ").is_some_and(|number| number.parse::<u8>().is_ok())
}

/// Converts a sentence or clause to its released wording, using the most specific template that it matches.
fn reword(text: &str) -> String {
    let matches = TEMPLATES.iter().filter_map(|(current, released)| Some((values(current, text)?, released)));
    let filled_length = |values: &[(&str, &str)]| values.iter().map(|(_, value)| value.len()).sum::<usize>();
    let Some((values, released)) = matches.min_by_key(|(values, _)| filled_length(values)) else {
        return text.to_owned();
    };
    fill(released, |name| values.iter().filter(|(key, _)| *key == name).map(|(_, value)| reword(value)).collect())
}

/// Splits a template into its leading text, and each placeholder's name with the text after it.
fn split(template: &str) -> (&str, Vec<(&str, &str)>) {
    let mut pieces = template.split('{');
    (pieces.next().unwrap_or_default(), pieces.filter_map(|piece| piece.split_once('}')).collect())
}

/// Returns the value of each placeholder, or `None` if the text doesn't match the template.
fn values<'a>(template: &'a str, text: &'a str) -> Option<Vec<(&'a str, &'a str)>> {
    let (start, placeholders) = split(template);
    let mut rest = text.strip_prefix(start)?;
    let mut values = Vec::new();
    for (index, (name, after)) in placeholders.iter().enumerate() {
        let is_last = index + 1 == placeholders.len();
        let (value, remainder) = if is_last { (rest.strip_suffix(after)?, "") } else { rest.split_once(after)? };
        values.push((*name, value));
        rest = remainder;
    }
    rest.is_empty().then_some(values)
}

/// Replaces each placeholder of a template with its value.
fn fill(template: &str, value: impl Fn(&str) -> String) -> String {
    let (start, placeholders) = split(template);
    placeholders.into_iter().fold(start.to_owned(), |text, (name, after)| text + &value(name) + after)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This also covers the messages that no built-in scenario logs.
    #[test]
    fn no_template_hides_another() {
        for (current, released) in TEMPLATES {
            assert_eq!(reword(&fill(current, str::to_uppercase)), fill(released, str::to_uppercase));
        }
    }
}
