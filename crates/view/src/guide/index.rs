//! Full-text search over a few hundred short texts in English and Chinese.
//!
//! English is split into words. Chinese has no spaces, so it is split into bigrams. Case, character width and
//! punctuation are ignored. Rare tokens score higher than common ones, and texts that match more of the query rank
//! first.

use std::collections::BTreeMap;

use ha_lab_systems::sort;
use litemap::LiteMap;

/// Words that the search ignores.
const STOP_WORDS: &[&str] = &[
    "a", "an", "and", "are", "at", "be", "by", "can", "did", "do", "does", "for", "from", "had", "has", "have", "how",
    "i", "if", "in", "is", "it", "its", "me", "my", "of", "on", "or", "our", "so", "that", "the", "there", "this",
    "to", "was", "we", "were", "what", "when", "which", "who", "why", "with",
];
const STOP_WORDS_ZH: &[&str] = &[
    "为什么",
    "什么",
    "怎么办",
    "怎么",
    "怎样",
    "如何",
    "会不会",
    "请问",
    "我们",
    "我的",
    "一个",
    "出现",
    "时候",
    "的",
    "了",
    "吗",
    "呢",
    "会",
    "是",
    "在",
];

/// Suffixes that stemming removes, as in `masters`, `crashed` and `crashes`.
const SUFFIXES: &[&str] = &["ing", "ed", "es", "s"];

/// The minimum score of a result, as a fraction of the best score.
const MIN_RELATIVE_SCORE: f64 = 0.3;

/// An inverted index from tokens to the texts that contain them, with weights.
#[derive(Clone, Debug, Default)]
pub(crate) struct Index {
    postings: BTreeMap<String, LiteMap<usize, f64>>,
    texts: usize,
}

impl Index {
    /// Adds `text` to the document `number`. Matches in text with a higher `weight` score higher.
    pub fn add(&mut self, number: usize, text: &str, weight: f64) {
        self.texts = self.texts.max(number + 1);
        for token in tokenize(text) {
            let best_weight = self.postings.entry(token).or_default().entry(number).or_default();
            *best_weight = best_weight.max(weight);
        }
    }

    /// Returns the numbers of the matching documents, best first. An empty query matches nothing.
    pub fn find(&self, query: &str) -> Vec<usize> {
        let query_tokens = sort::distinct(tokenize(query));
        // For each document: its score, and how many query tokens it matches.
        let mut scores: LiteMap<usize, (f64, f64)> = LiteMap::new();
        for token in &query_tokens {
            let mut token_scores: LiteMap<usize, f64> = LiteMap::new();
            // Match prefixes too, because the user may still be typing.
            let prefixed =
                self.postings.range(token.clone()..).take_while(|(indexed, _)| indexed.starts_with(token.as_str()));
            for (indexed, postings) in prefixed {
                let idf = libm::log((self.texts + 1) as f64 / postings.len() as f64);
                let match_factor = if indexed == token { 1.0 } else { 0.6 };
                for (number, weight) in postings {
                    let score = token_scores.entry(*number).or_default();
                    *score = score.max(idf * match_factor * weight);
                }
            }
            for (number, score) in token_scores {
                let (sum, matched) = scores.entry(number).or_default();
                *sum += score;
                *matched += 1.0;
            }
        }
        let mut found: Vec<(usize, f64)> = scores
            .into_iter()
            .map(|(number, (sum, matched))| (number, sum * matched / query_tokens.len() as f64))
            .collect();
        sort::by(&mut found, |a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
        let floor = found.first().map_or(0.0, |(_, best)| best * MIN_RELATIVE_SCORE);
        found.into_iter().filter(|(_, score)| *score >= floor).map(|(number, _)| number).collect()
    }
}

pub(super) fn is_han(letter: char) -> bool {
    letter >= '\u{2e80}'
}

/// Converts text to lowercase half-width characters, and replaces everything but letters and digits with spaces.
pub(super) fn normalize(text: &str) -> String {
    let narrow = text.chars().map(ha_lab_typed::half_width);
    narrow.flat_map(char::to_lowercase).map(|letter| if letter.is_alphanumeric() { letter } else { ' ' }).collect()
}

/// Splits a text into search tokens.
pub(super) fn tokenize(text: &str) -> Vec<String> {
    let mut text = normalize(text);
    for stop_word in STOP_WORDS_ZH {
        text = text.replace(stop_word, " ");
    }
    let mut tokens = Vec::new();
    for word in text.split_whitespace() {
        let letters: Vec<char> = word.chars().collect();
        for run in letters.chunk_by(|a, b| is_han(*a) == is_han(*b)) {
            if is_han(run[0]) {
                tokens.extend(run.windows(run.len().min(2)).map(|pair| pair.iter().collect::<String>()));
            } else {
                let word: String = run.iter().collect();
                if !STOP_WORDS.contains(&&*word) {
                    tokens.push(stem(&word).to_owned());
                }
            }
        }
    }
    tokens
}

fn stem(word: &str) -> &str {
    let without = SUFFIXES.iter().filter_map(|ending| word.strip_suffix(ending)).find(|rest| rest.len() >= 4);
    without.unwrap_or(word)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn index() -> Index {
        let mut index = Index::default();
        for (number, text) in
            ["Two masters at once 出现双主", "The master crashes 主节点崩溃", "A slow disk 磁盘变慢"].iter().enumerate()
        {
            index.add(number, text, 1.0);
        }
        index
    }

    #[test]
    fn width_case_suffixes_and_punctuation_are_ignored() {
        for query in [
            "two masters",
            "TWO MASTER!",
            "ｔｗｏ　ｍａｓｔｅｒｓ",
            "Why are there two masters?",
            "双主",
            "为什么会出现双主？",
        ] {
            assert_eq!(index().find(query).first(), Some(&0), "{query}");
        }
    }

    #[test]
    fn a_prefix_matches() {
        assert_eq!(index().find("cras"), [1]);
        assert_eq!(index().find("磁盘"), [2]);
        assert_eq!(index().find("磁"), [2]);
    }

    #[test]
    fn empty_and_unknown_queries_match_nothing() {
        for query in ["", "  ", "the", "什么", "xylophone"] {
            assert_eq!(index().find(query), [0; 0], "{query}");
        }
    }
}
