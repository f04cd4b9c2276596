//! The similarity of two words, for suggesting what a misspelt name means.

use ha_lab_typed::json::shorten;

/// Returns the name that a misspelt, shortened or extended name probably means.
pub fn closest<'a>(found: &str, known: &[&'a str]) -> Option<&'a str> {
    let found = shorten(found).to_lowercase();
    let candidates = known.iter().filter_map(|name| {
        let lower = name.to_lowercase();
        let (distance, shorter) = (edit_distance(&found, &lower), found.len().min(lower.len()));
        let is_part = shorter > 3 && (lower.starts_with(&found) || found.starts_with(&lower));
        // Two swapped letters count as two edits, which is too many for a short name.
        let is_swap = distance == 2 && found.len() == lower.len() && found.chars().all(|ch| lower.contains(ch));
        (is_part || is_swap || distance <= (shorter + 1) / 3).then_some((distance, *name))
    });
    candidates.min_by_key(|(distance, _)| *distance).map(|(_, name)| name)
}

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
