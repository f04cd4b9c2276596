//! The similarity of two words, for suggesting what a misspelt name means.

/// Returns the Levenshtein distance of two words, in bytes.
pub(crate) fn edit_distance(from: &str, to: &str) -> usize {
    let mut row: Vec<usize> = (0..=to.len()).collect();
    for old in from.bytes() {
        let mut diagonal = row[0];
        row[0] += 1;
        for (index, new) in to.bytes().enumerate() {
            let distance = (diagonal + usize::from(old != new)).min(row[index] + 1).min(row[index + 1] + 1);
            diagonal = std::mem::replace(&mut row[index + 1], distance);
        }
    }
    row[to.len()]
}
