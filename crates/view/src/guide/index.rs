//! Full-text search for a few hundred short texts, in English and Chinese at once.
//!
//! Texts are cut into words, and Chinese, which has no spaces, into pairs of neighbouring characters. Letter case, width of
//! characters and punctuation do not matter. What few texts have counts more than what many have, and who has most of what was
//! typed comes first.

use std::collections::BTreeMap;

use ha_lab_systems::sort;
use litemap::LiteMap;

/// Words that say nothing of what is looked for.
const FILLERS: &[&str] = &[
    "a", "an", "and", "are", "at", "be", "by", "can", "did", "do", "does", "for", "from", "had", "has", "have", "how",
    "i", "if", "in", "is", "it", "its", "me", "my", "of", "on", "or", "our", "so", "that", "the", "there", "this",
    "to", "was", "we", "were", "what", "when", "which", "who", "why", "with",
];
const FILLERS_ZH: &[&str] = &[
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

/// Letters that are only an ending: `masters`, `crashed`, `crashes`.
const ENDINGS: &[&str] = &["ing", "ed", "es", "s"];

/// What share of the best result's score another one needs to be one at all.
const FLOOR: f64 = 0.3;

/// Where each piece of text occurs, and how much it counts there.
#[derive(Clone, Debug, Default)]
pub struct Index {
    places: BTreeMap<String, LiteMap<usize, f64>>,
    texts: usize,
}

impl Index {
    /// Adds a text under its number; what is said with more weight counts more.
    pub fn add(&mut self, number: usize, text: &str, weight: f64) {
        self.texts = self.texts.max(number + 1);
        for piece in pieces(text) {
            let here = self.places.entry(piece).or_default().entry(number).or_default();
            *here = here.max(weight);
        }
    }

    /// The numbers of the texts that fit, the best one first; none if nothing was asked for.
    pub fn find(&self, query: &str) -> Vec<usize> {
        let asked = sort::distinct(pieces(query));
        // Of each text: its score, and how much of the query it has.
        let mut scores: LiteMap<usize, (f64, f64)> = LiteMap::new();
        for piece in &asked {
            let mut here: LiteMap<usize, f64> = LiteMap::new();
            // A word may not have been typed to its end.
            let longer = self.places.range(piece.clone()..).take_while(|(known, _)| known.starts_with(piece.as_str()));
            for (known, places) in longer {
                let rare = libm::log((self.texts + 1) as f64 / places.len() as f64);
                let whole = if known == piece { 1.0 } else { 0.6 };
                for (number, weight) in places {
                    let score = here.entry(*number).or_default();
                    *score = score.max(rare * whole * weight);
                }
            }
            for (number, score) in here {
                let (sum, had) = scores.entry(number).or_default();
                *sum += score;
                *had += 1.0;
            }
        }
        let mut found: Vec<(usize, f64)> =
            scores.into_iter().map(|(number, (sum, had))| (number, sum * had / asked.len() as f64)).collect();
        sort::by(&mut found, |a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
        let floor = found.first().map_or(0.0, |(_, best)| best * FLOOR);
        found.into_iter().filter(|(_, score)| *score >= floor).map(|(number, _)| number).collect()
    }
}

fn is_han(letter: char) -> bool {
    letter >= '\u{2e80}'
}

/// Small letters of half width; a space for everything that is neither letter nor digit.
fn plain(text: &str) -> String {
    let narrow = text.chars().map(|letter| match letter {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(letter as u32 - 0xfee0).unwrap_or(letter),
        _ => letter,
    });
    narrow.flat_map(char::to_lowercase).map(|letter| if letter.is_alphanumeric() { letter } else { ' ' }).collect()
}

/// What a text is compared by.
fn pieces(text: &str) -> Vec<String> {
    let mut text = plain(text);
    for filler in FILLERS_ZH {
        text = text.replace(filler, " ");
    }
    let mut pieces = Vec::new();
    for word in text.split_whitespace() {
        let letters: Vec<char> = word.chars().collect();
        for run in letters.chunk_by(|a, b| is_han(*a) == is_han(*b)) {
            if is_han(run[0]) {
                pieces.extend(run.windows(run.len().min(2)).map(|pair| pair.iter().collect::<String>()));
            } else {
                let word: String = run.iter().collect();
                if !FILLERS.contains(&&*word) {
                    pieces.push(stem(&word).to_owned());
                }
            }
        }
    }
    pieces
}

fn stem(word: &str) -> &str {
    let without = ENDINGS.iter().filter_map(|ending| word.strip_suffix(ending)).find(|rest| rest.len() >= 4);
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
    fn width_case_endings_and_punctuation_do_not_matter() {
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
    fn a_word_is_found_before_it_is_typed_to_its_end() {
        assert_eq!(index().find("cras"), [1]);
        assert_eq!(index().find("磁盘"), [2]);
        assert_eq!(index().find("磁"), [2]);
    }

    #[test]
    fn nothing_is_found_for_nothing() {
        for query in ["", "  ", "the", "什么", "xylophone"] {
            assert_eq!(index().find(query), [0; 0], "{query}");
        }
    }
}
