//! The events that only change the picture: `say "TEXT" "中文" for 5s` and `highlight A B for 5s`.

use ha_lab_typed::json::shorten;

use super::{Directory, Line, MAX_BYTES, MistakeKind, Unit, split};
use crate::scenario::{Cue, Target, Text};

const SAY: &str = "say";
pub(in crate::scenario::yaml) const VERBS: [&str; 2] = [SAY, "highlight"];
/// Input methods and editors often use the opening and the closing quote for each other.
const QUOTES: [char; 3] = ['"', '“', '”'];

/// Parses a cue without its time. Returns `None` if the line has another verb.
pub(in crate::scenario::yaml) fn parse(text: &str, directory: &Directory) -> Option<Result<Cue, MistakeKind>> {
    let text = text.trim();
    let (typed, rest) = text.split_at(text.find(|ch: char| !ch.is_ascii_alphabetic()).unwrap_or(text.len()));
    let verb = VERBS.into_iter().find(|verb| typed.eq_ignore_ascii_case(verb))?;
    let usage = || {
        let node = directory.name(Target::Node(0));
        let example = if verb == SAY { format!("say \"{node} is down.\"") } else { format!("{verb} {node}") };
        MistakeKind::Usage { found: shorten(text), example }
    };
    let read = || {
        let (say, rest) = match verb {
            SAY => quoted(rest.trim_start()).map(|(say, rest)| (Some(say), rest)).ok_or_else(usage)?,
            _ => (None, rest),
        };
        let words = (rest.len() <= MAX_BYTES).then(|| split(rest)).ok_or_else(usage)?;
        let mut line = Line { text, verb: (verb, verb, None), fields: &[], words, roles: Vec::new(), directory };
        let for_us = line.take_option("for", Unit::Microseconds)?.map(u64::try_from);
        let for_us = for_us.transpose().map_err(|_| usage())?;
        let highlight = if say.is_none() { line.names(false)?.concat() } else { Vec::new() };
        let is_complete = line.words.is_empty() && (say.is_some() || !highlight.is_empty());
        is_complete.then_some(Cue { at_us: 0, on: None, say, highlight, for_us }).ok_or_else(usage)
    };
    Some(read())
}

/// Reads one text in quotes, or one for each language. Returns it and the rest of the line.
fn quoted(text: &str) -> Option<(Text, &str)> {
    let quotes: &[char] = if text.starts_with('\'') { &['\''] } else { &QUOTES };
    let (body, rest) = text.strip_prefix(quotes)?.rsplit_once(quotes)?;
    let is_chinese = |text: &str| text.contains(|ch| ('\u{4e00}'..='\u{9fff}').contains(&ch));
    // A text may contain quotes, so the second one starts only where the language changes.
    let pairs = body.match_indices(quotes).filter_map(|(at, quote)| {
        let (first, after) = (&body[..at], &body[at + quote.len()..]);
        let second = after.trim_start_matches([' ', ',', '，', '\u{3000}']).strip_prefix(quotes)?;
        let pair = if is_chinese(second) { (first, second) } else { (second, first) };
        (is_chinese(pair.1) && !is_chinese(pair.0) && !pair.0.is_empty()).then_some(pair)
    });
    let (en, zh) = pairs.min_by_key(|(en, zh)| en.len() + zh.len()).unwrap_or((body, body));
    let [en, zh] = [en, zh].map(|text| text.replace("\\\"", "\""));
    Some((Text { en, zh }, rest))
}

/// Puts each `say "…"` in YAML's quotes, line for line. Otherwise a colon in it would end a key, and `#` start a comment.
pub(in crate::scenario::yaml) fn repair(text: &str) -> String {
    let repaired = |line: &str| {
        let (head, event) = line.split_at(line.find("say ")?);
        let key = head.trim_matches([' ', '-']);
        let is_time = (key.starts_with(|ch: char| ch.is_ascii_digit()) || key.starts_with("on "))
            && key.ends_with(':')
            && !key.contains('{');
        let (_, rest) = quoted(event[SAY.len()..].trim_start())?;
        let comment = rest.find(" #").map_or(0, |at| rest.len() - at);
        let event = event[..event.len() - comment].replace('\'', "''");
        (is_time || key == "do:" || head.trim() == "-").then(|| format!("{head}'{event}'"))
    };
    text.lines().map(|line| repaired(line).unwrap_or_else(|| line.to_owned()) + "\n").collect()
}
