//! The English grammar that replacing a word needs: plurals, capitals, articles and word boundaries.

/// Product names that stay in lower case at the start of a sentence.
const LOWER_CASE: [&str; 5] = ["etcd", "keepalived", "nginx", "orchestrator", "systemd"];

/// Returns the regular plural.
pub(crate) fn plural(word: &str) -> String {
    // "Standbys" is the lab's only exception.
    let has_consonant_y = |stem: &&str| !stem.ends_with(['a', 'e', 'i', 'o', 'u']) && !word.ends_with("tandby");
    match word.strip_suffix('y').filter(has_consonant_y) {
        Some(stem) => format!("{stem}ies"),
        None if ["s", "x", "z", "ch", "sh"].iter().any(|end| word.ends_with(end)) => format!("{word}es"),
        None => format!("{word}s"),
    }
}

/// Returns the word as it starts a sentence. Names such as `etcd` and `vCenter` keep their spelling.
pub(crate) fn capitalized(word: &str) -> String {
    let first = word.split(' ').next().unwrap_or_default();
    let mut letters = word.chars();
    match letters.next() {
        Some(initial) if !LOWER_CASE.contains(&first) && !first.contains(char::is_uppercase) => {
            initial.to_uppercase().chain(letters).collect()
        }
        _ => word.to_owned(),
    }
}

/// Returns the article that a word takes, and the word without it. An article that isn't given follows from the spelling.
pub(crate) fn split_article(word: &str) -> (&'static str, &str) {
    let given =
        ["a", "an"].into_iter().find_map(|article| Some((article, word.strip_prefix(article)?.strip_prefix(' ')?)));
    given.unwrap_or((if starts_with_vowel_sound(word) { "an" } else { "a" }, word))
}

fn starts_with_vowel_sound(word: &str) -> bool {
    // An abbreviation is read letter by letter: "an LB", "a UPS".
    if word.bytes().take(2).all(|letter| letter.is_ascii_uppercase()) {
        return word.starts_with(['A', 'E', 'F', 'H', 'I', 'L', 'M', 'N', 'O', 'R', 'S', 'X']);
    }
    let word = word.to_ascii_lowercase();
    word.starts_with(['a', 'e', 'i', 'o', 'u'])
        && !["eu", "one", "uni", "use", "uti"].iter().any(|start| word.starts_with(start))
}

/// Replaces the indefinite article at the end of a text, if it has one.
pub(crate) fn correct_article(text: &mut String, article: &str) {
    let Some(words) = text.strip_suffix(' ') else { return };
    let before = words.trim_end_matches(joins_identifier);
    let article = match &words[before.len()..] {
        "a" | "an" => article.to_owned(),
        // Within a sentence, "A" is a node.
        "A" | "An" if before.is_empty() || before.ends_with(". ") => capitalized(article),
        _ => return,
    };
    text.replace_range(before.len()..text.len() - 1, &article);
}

/// Whether a term next to this character is part of a longer word, an identifier, a path or a JSON string.
pub(crate) fn joins_identifier(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-_./=`\"".contains(letter)
}

/// Whether the text that follows a term makes it part of an identifier. A full stop doesn't.
pub(crate) fn continues_identifier(after: &str) -> bool {
    match after.strip_prefix('.') {
        Some(rest) => rest.starts_with(|letter: char| letter.is_ascii_alphanumeric()),
        None => after.starts_with(joins_identifier),
    }
}
