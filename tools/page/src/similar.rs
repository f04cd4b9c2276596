//! Orders byte strings so that gzip finds more repetitions in their concatenation.
//!
//! gzip can only refer to the last 32 KB. So the next string is always the one that shares the most *snippets*, which are
//! short runs of bytes, with the strings just before it. The constants are those that compressed the main module best.

/// The length of a snippet in bytes.
const SNIPPET: usize = 6;
/// A snippet that more strings contain says little about their similarity.
const MAX_HOLDERS: usize = 200;
/// A string of this length halves the scores that the strings before it have given.
const HALVING_BYTES: f64 = 10_000.0;

/// Returns the indices of `strings` in their new order. Strings that share nothing keep their order.
pub fn order(strings: &[&[u8]]) -> Vec<usize> {
    let holders = holders(strings);
    let mut shared = vec![Vec::new(); strings.len()];
    for holders in &holders {
        for holder in holders {
            shared[*holder].push(holders);
        }
    }
    // Long strings share more snippets anyway, so a score is divided by the length to the power of 3/4.
    let scales: Vec<f64> = strings.iter().map(|string| (string.len().max(1) as f64).powi(3).sqrt().sqrt()).collect();
    let mut scores = vec![0.0_f64; strings.len()];
    let (mut left, mut order): (Vec<usize>, _) = ((0..strings.len()).rev().collect(), Vec::new());
    while let Some(best) = (0..left.len()).max_by(|a, b| scores[left[*a]].total_cmp(&scores[left[*b]])) {
        let next = left.remove(best);
        order.push(next);
        let decay = HALVING_BYTES / (HALVING_BYTES + strings[next].len() as f64);
        for other in &left {
            scores[*other] *= decay;
        }
        for holders in &shared[next] {
            let rarity = 1.0 / holders.len() as f64;
            for holder in *holders {
                scores[*holder] += rarity / scales[*holder];
            }
        }
    }
    order
}

/// Returns, for each snippet that a few strings share, the indices of those strings.
fn holders(strings: &[&[u8]]) -> Vec<Vec<usize>> {
    // Each number holds a snippet and its string's index. In an unoptimized build, numbers sort much faster than slices.
    let mut found = Vec::new();
    for (index, string) in strings.iter().enumerate() {
        let mut snippet = 0;
        for (position, byte) in string.iter().enumerate() {
            snippet = (snippet << 8 | u64::from(*byte)) % (1 << (8 * SNIPPET));
            if position + 1 >= SNIPPET {
                found.push(u128::from(snippet) << 64 | index as u128);
            }
        }
    }
    found.sort_unstable();
    found.dedup();
    let shared = found.chunk_by(|a, b| a >> 64 == b >> 64).filter(|same| (2..=MAX_HOLDERS).contains(&same.len()));
    shared.map(|same| same.iter().map(|key| *key as usize).collect()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn similar_strings_become_neighbours_and_the_others_keep_their_order() {
        let strings = ["the master crashes", "", "election timeout", "quorum", "the master freezes", "lease timeout"];
        assert_eq!(order(&strings.map(str::as_bytes)), [0, 4, 1, 2, 5, 3]);
    }
}
