//! Parses a search phrase into filters: "lost heartbeats to B after A crashed", "A 宕机之后发给 B 的消息".
//!
//! There is no grammar. The phrase is split into runs of words, and each run must match the label of one filter.

use std::mem::discriminant;

use ha_lab_systems::sort;

use super::search::Filter;

/// Longer phrases aren't parsed.
const MAX_WORDS: usize = 32;
/// The beam width: how many partial parses are kept at each word.
const BEAM_WIDTH: usize = 16;

/// Words that the parser ignores.
const STOP_WORDS: [&str; 17] = [
    "all", "every", "the", "message", "messages", "what", "which", "that", "is", "was", "were", "went", "sent", "got",
    "show", "me", "and",
];
const STOP_WORDS_ZH: [&str; 8] = ["所有", "全部", "消息", "每一", "每", "的", "哪些", "什么"];
/// Synonyms of the words in filter labels.
const SYNONYMS: [(&str, &str); 7] = [
    ("reached", "to"),
    ("reaching", "to"),
    ("by", "from"),
    ("since", "after"),
    ("until", "before"),
    ("dropped", "lost"),
    ("died", "down"),
];
const SYNONYMS_ZH: [(&str, &str); 6] =
    [("发往", "发给"), ("收到", "发给"), ("到达", "发给"), ("发出", "来自"), ("以后", "之后"), ("以前", "之前")];

/// Splits a text into lowercase words. Each Chinese character is a word.
fn words(text: &str) -> Vec<String> {
    let mut spaced = String::new();
    for letter in text.to_lowercase().chars() {
        match letter {
            _ if !letter.is_alphanumeric() => spaced.push(' '),
            '\u{2e80}'.. => spaced.extend([' ', letter, ' ']),
            _ => spaced.push(letter),
        }
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

/// Splits a phrase into words, replacing synonyms and dropping stop words.
fn query_words(typed: &str) -> Vec<String> {
    let typed = SYNONYMS_ZH.iter().fold(typed.to_owned(), |typed, (other, canonical)| typed.replace(other, canonical));
    let typed = STOP_WORDS_ZH.iter().fold(typed, |typed, stop_word| typed.replace(stop_word, " "));
    let canonical =
        |word: String| SYNONYMS.iter().find(|(other, _)| *other == word).map_or(word, |synonym| synonym.1.to_owned());
    words(&typed).into_iter().filter(|word| !STOP_WORDS.contains(&word.as_str())).map(canonical).collect()
}

/// Strips a suffix, so that "crashed" and "crashes" match.
fn stem(word: &str) -> &str {
    let mut stems = ["ed", "es", "s", "e"].into_iter().filter_map(|ending| word.strip_suffix(ending));
    stems.find(|stem| stem.len() > 2).unwrap_or(word)
}

/// Whether `typed` is a prefix of `word`. A single letter is a machine name, and must match exactly.
fn is_prefix(typed: &str, word: &str) -> bool {
    typed == word || typed.len() > 1 && word.starts_with(stem(typed))
}

/// Whether `text` has all typed words, in any order. If only one word was typed, even a single letter matches as a
/// prefix.
pub(crate) fn matches_words(typed: &str, text: &str) -> bool {
    let (typed, text) = (query_words(typed), words(text));
    let is_in = |typed: &String| text.iter().any(|word| is_prefix(typed, word));
    matches!(&typed[..], [only] if text.iter().any(|word| word.starts_with(only))) || typed.iter().all(is_in)
}

/// Returns the parses of a phrase into two or more filters, best first. Each parse is a list of indexes into `parts`.
pub(crate) fn parses(typed: &str, parts: &[(Filter, String)]) -> Vec<Vec<usize>> {
    let typed = query_words(typed);
    if typed.len() > MAX_WORDS {
        return Vec::new();
    }
    let names: Vec<Vec<String>> = parts.iter().map(|(_, name)| words(name)).collect();
    // For each number of words consumed: the filters matched, and how many words of their labels weren't typed.
    let mut read: Vec<Vec<(Vec<usize>, usize)>> = vec![Vec::new(); typed.len() + 1];
    read[0].push((Vec::new(), 0));
    for from in 0..=typed.len() {
        sort::by_key(&mut read[from], |(matched, untyped)| (matched.len(), *untyped));
        read[from].truncate(BEAM_WIDTH);
        for (matched, untyped) in read[from].clone() {
            let is_free = |part: &usize| {
                matched.iter().all(|other| discriminant(&parts[*other].0) != discriminant(&parts[*part].0))
            };
            for part in (0..parts.len()).filter(is_free) {
                // Each word of a label matches at most once.
                let mut left: Vec<&String> = names[part].iter().collect();
                // Most words occur in the label of some event, so a time filter also requires "before" or "after".
                let mut is_complete = !matches!(parts[part].0, Filter::After(_) | Filter::Before(_));
                for (at, word) in typed.iter().enumerate().skip(from) {
                    let Some(position) = left.iter().position(|name| is_prefix(word, name)) else { break };
                    is_complete |= ["after", "before", "后", "前"].contains(&left.remove(position).as_str());
                    if is_complete {
                        read[at + 1].push(([&matched[..], &[part]].concat(), untyped + left.len()));
                    }
                }
            }
        }
    }
    // Keep only the parses with the fewest filters.
    let all = read.pop().unwrap_or_default();
    let fewest = all.first().map_or(0, |(matched, _)| matched.len());
    all.into_iter().map(|(matched, _)| matched).filter(|matched| fewest > 1 && matched.len() == fewest).collect()
}
