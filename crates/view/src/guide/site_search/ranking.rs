//! Ranks entries with BM25 over their weighted fields. An entry whose name the query contains gets a bonus.

use std::collections::BTreeMap;

use ha_lab_systems::sort;
use ha_lab_text::guide::site_search::ResultKind;

use super::Entry;
use crate::guide::index::{is_han, normalize, tokenize};

/// The weights of a word in a name and in the keywords. In a text of [`USUAL_TOKENS`], it has the weight 1.
const NAME_WEIGHT: f64 = 5.0;
const KEYWORD_WEIGHT: f64 = 2.5;
const USUAL_TOKENS: f64 = 110.0;

/// BM25's k1: the weight at which a word has half of its highest score.
const SATURATION: f64 = 2.0;

/// The share of the query, by the rarity of its words, below which a match is loose.
const CLOSE_MATCH: f64 = 0.7;

/// The least score of a result, as a share of the best.
const MIN_RELATIVE_SCORE: f64 = 0.25;

/// The factor by which each result lowers the later ones of its kind, so that the first few are of several kinds.
const REPEAT_FACTOR: f64 = 0.85;

const MAX_QUERY_CHARS: usize = 200;

pub(super) struct Ranking {
    /// For each token, the entries that have it and its weight in them.
    postings: BTreeMap<String, Vec<(usize, f64)>>,
    /// Each entry's kind, and the tokens of each of its names.
    entries: Vec<(ResultKind, Vec<Vec<String>>)>,
    /// Phrases, and what replaces them.
    synonyms: Vec<(String, String)>,
}

/// Returns a text's words between spaces, also where Latin letters meet Han characters.
fn spaced(text: &str) -> String {
    let letters: Vec<char> = normalize(text).chars().collect();
    let runs: Vec<String> = letters.chunk_by(|a, b| is_han(*a) == is_han(*b)).map(|run| run.iter().collect()).collect();
    format!(" {} ", runs.join(" ").split_whitespace().collect::<Vec<_>>().join(" "))
}

impl Ranking {
    /// The first phrase in each list of `synonyms` replaces the others.
    pub(super) fn new(entries: &[Entry], synonyms: &[Vec<String>]) -> Self {
        let form = |phrase: &String| if phrase.starts_with(is_han) { phrase.clone() } else { spaced(phrase) };
        let synonyms = synonyms
            .iter()
            .flat_map(|list| list.iter().skip(1).map(move |other| (form(other), form(&list[0]))))
            .collect();
        let mut ranking = Self { postings: BTreeMap::new(), entries: Vec::new(), synonyms };
        for (index, entry) in entries.iter().enumerate() {
            let names = [&entry.title.en, &entry.title.zh].into_iter().chain(&entry.names);
            let names: Vec<Vec<String>> =
                names.map(|name| ranking.tokens(name)).filter(|name| !name.is_empty()).collect();
            let text = ranking.tokens(&format!("{} {}", entry.text.en, entry.text.zh));
            let text_weight = 2.0 / (1.0 + text.len() as f64 / USUAL_TOKENS);
            let keywords = sort::distinct(ranking.tokens(&entry.keywords));
            for (tokens, weight) in
                [(sort::distinct(names.concat()), NAME_WEIGHT), (keywords, KEYWORD_WEIGHT), (text, text_weight)]
            {
                for token in tokens {
                    let list = ranking.postings.entry(token).or_default();
                    match list.last_mut() {
                        Some((last, sum)) if *last == index => *sum += weight,
                        _ => list.push((index, weight)),
                    }
                }
            }
            ranking.entries.push((entry.kind, names));
        }
        ranking
    }

    fn tokens(&self, text: &str) -> Vec<String> {
        let mut text = spaced(text);
        for (phrase, replacement) in &self.synonyms {
            if text.contains(phrase) {
                text = text.replace(phrase, replacement);
            }
        }
        // `tokenize` stems "nines" to "nine", but "leases" to "leas".
        let stem = |token: String| if token.len() > 4 { token.trim_end_matches('e').to_owned() } else { token };
        tokenize(&text).into_iter().map(stem).collect()
    }

    fn query_tokens(&self, query: &str) -> Vec<String> {
        sort::distinct(self.tokens(&query.chars().take(MAX_QUERY_CHARS).collect::<String>()))
    }

    /// Returns how many words of the query a text has.
    pub(super) fn overlap(&self, text: &str, query: &str) -> usize {
        let tokens = self.tokens(text);
        self.query_tokens(query).iter().filter(|token| tokens.contains(token)).count()
    }

    /// Returns a token's rarity, and its weight in each entry. One that no entry has may be the start of a word.
    fn look_up(&self, token: &String) -> (f64, Vec<f64>) {
        let is_known = self.postings.contains_key(token);
        let matching = self
            .postings
            .range(token.clone()..)
            .take_while(|(word, _)| *word == token || !is_known && word.starts_with(token));
        let mut weights = vec![0.0_f64; self.entries.len()];
        for (index, weight) in matching.flat_map(|(_, list)| list) {
            weights[*index] = weights[*index].max(*weight);
        }
        let count = weights.iter().filter(|weight| **weight > 0.0).count();
        // In Chinese, an unknown pair of characters usually spans two words.
        let rarity = if count == 0 && token.starts_with(is_han) {
            1.5
        } else {
            libm::log(1.0 + self.entries.len() as f64 / (count + 3) as f64)
        };
        (rarity, weights)
    }

    /// Returns the indexes of the matching entries, best first, and whether each is a loose match.
    pub(super) fn rank(&self, query: &str) -> Vec<(usize, bool)> {
        let tokens = self.query_tokens(query);
        let words: Vec<(f64, Vec<f64>)> = tokens.iter().map(|token| self.look_up(token)).collect();
        let all: f64 = words.iter().map(|(rarity, _)| rarity).sum();
        let share_of = |name: &Vec<String>| -> Option<f64> {
            name.iter().map(|token| Some(words[tokens.binary_search(token).ok()?].0 / all)).sum()
        };
        let (mut unmodelled, mut found) = (Vec::new(), Vec::new());
        for (index, (kind, names)) in self.entries.iter().enumerate() {
            let matched = words
                .iter()
                .map(|(rarity, weights)| (rarity / all, weights[index]))
                .filter(|(_, weight)| *weight > 0.0);
            let coverage: f64 = matched.clone().map(|(share, _)| share).sum();
            let score: f64 = matched.map(|(share, weight)| share * weight / (weight + SATURATION)).sum();
            let named = names.iter().filter_map(share_of).fold(0.0, f64::max).min(1.0);
            match kind {
                ResultKind::NotModelled => unmodelled.extend((named > 0.0).then_some((index, false))),
                _ if coverage > 0.0 => found.push((
                    index,
                    prior(*kind) * score * (1.0 + coverage) * (1.0 + named * 0.6),
                    coverage < CLOSE_MATCH,
                )),
                _ => {}
            }
        }
        sort::by(&mut found, |a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
        let floor = found.first().map_or(0.0, |best| best.1 * MIN_RELATIVE_SCORE);
        found.retain(|(_, score, _)| *score >= floor);
        let mut factors = [1.0; ResultKind::COUNT];
        for (index, score, _) in &mut found {
            let factor = &mut factors[self.entries[*index].0 as usize];
            *score *= *factor;
            *factor *= REPEAT_FACTOR;
        }
        sort::by(&mut found, |a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
        // Whatever else has the words of something that isn't modelled is about another thing.
        let is_other = !unmodelled.is_empty();
        unmodelled
            .into_iter()
            .chain(found.into_iter().map(|(index, _, is_loose)| (index, is_loose || is_other)))
            .collect()
    }
}

/// Returns how likely an entry of this kind is to answer a question. A challenge withholds its answer.
fn prior(kind: ResultKind) -> f64 {
    match kind {
        ResultKind::Challenge => 0.7,
        ResultKind::Product => 1.1,
        _ => 1.0,
    }
}
