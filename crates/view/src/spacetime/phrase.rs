//! A question that is typed in one go, taken apart: "lost heartbeats to B after A crashed", "A 宕机之后发给 B 的消息".
//!
//! There is no grammar. The phrase is cut into runs of words, each of which stands in the name of one part.

use std::mem::discriminant;

use ha_lab_systems::sort;

use super::search::Filter;

/// A longer phrase is no question.
const MOST_WORDS: usize = 32;
/// Ways of reading the beginning of a phrase that are followed further.
const MOST_READINGS: usize = 16;

/// What people add to a question, and what changes nothing in it.
const FILLERS: [&str; 17] = [
    "all", "every", "the", "message", "messages", "what", "which", "that", "is", "was", "were", "went", "sent", "got",
    "show", "me", "and",
];
const FILLERS_ZH: [&str; 8] = ["所有", "全部", "消息", "每一", "每", "的", "哪些", "什么"];
/// Other words for those that the parts have in their names.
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

/// The words of a text in lower case. In Chinese each character is one.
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

/// Those that count, as the names of the parts have them.
fn words_typed(typed: &str) -> Vec<String> {
    let typed = SYNONYMS_ZH.iter().fold(typed.to_owned(), |typed, (other, ours)| typed.replace(other, ours));
    let typed = FILLERS_ZH.iter().fold(typed, |typed, filler| typed.replace(filler, " "));
    let ours = |word: String| SYNONYMS.iter().find(|(other, _)| *other == word).map_or(word, |it| it.1.to_owned());
    words(&typed).into_iter().filter(|word| !FILLERS.contains(&word.as_str())).map(ours).collect()
}

/// "crashed" and "crashes" are one word.
fn stem(word: &str) -> &str {
    let mut stems = ["ed", "es", "s", "e"].into_iter().filter_map(|ending| word.strip_suffix(ending));
    stems.find(|stem| stem.len() > 2).unwrap_or(word)
}

/// Whether what was typed is the beginning of a word. One letter is the name of a machine, and begins nothing.
fn begins(typed: &str, word: &str) -> bool {
    typed == word || typed.len() > 1 && word.starts_with(stem(typed))
}

/// Whether all that was typed is in a text, in whatever order. The first letter that somebody types finds what begins with it.
pub fn fits(typed: &str, text: &str) -> bool {
    let (typed, text) = (words_typed(typed), words(text));
    let is_in = |typed: &String| text.iter().any(|word| begins(typed, word));
    matches!(&typed[..], [only] if text.iter().any(|word| word.starts_with(only))) || typed.iter().all(is_in)
}

/// The ways to read a phrase as several of these named parts, the closest first: each a list of their numbers.
pub fn readings(typed: &str, parts: &[(Filter, String)]) -> Vec<Vec<usize>> {
    let typed = words_typed(typed);
    if typed.len() > MOST_WORDS {
        return Vec::new();
    }
    let names: Vec<Vec<String>> = parts.iter().map(|(_, name)| words(name)).collect();
    // For each number of words that are read: which parts they were read as, and how much of their names was not typed.
    let mut read: Vec<Vec<(Vec<usize>, usize)>> = vec![Vec::new(); typed.len() + 1];
    read[0].push((Vec::new(), 0));
    for from in 0..=typed.len() {
        sort::by_key(&mut read[from], |(taken, untyped)| (taken.len(), *untyped));
        read[from].truncate(MOST_READINGS);
        for (taken, untyped) in read[from].clone() {
            let is_free =
                |part: &usize| taken.iter().all(|it| discriminant(&parts[*it].0) != discriminant(&parts[*part].0));
            for part in (0..parts.len()).filter(is_free) {
                // Each word of a name serves once.
                let mut left: Vec<&String> = names[part].iter().collect();
                // Most words stand in the name of some moment: it is meant only with "before" or "after".
                let mut is_meant = !matches!(parts[part].0, Filter::After(_) | Filter::Before(_));
                for (at, word) in typed.iter().enumerate().skip(from) {
                    let Some(place) = left.iter().position(|name| begins(word, name)) else { break };
                    is_meant |= ["after", "before", "后", "前"].contains(&left.remove(place).as_str());
                    if is_meant {
                        read[at + 1].push(([&taken[..], &[part]].concat(), untyped + left.len()));
                    }
                }
            }
        }
    }
    // What can be said with fewer parts was not meant as more.
    let all = read.pop().unwrap_or_default();
    let fewest = all.first().map_or(0, |(taken, _)| taken.len());
    all.into_iter().map(|(taken, _)| taken).filter(|taken| fewest > 1 && taken.len() == fewest).collect()
}
