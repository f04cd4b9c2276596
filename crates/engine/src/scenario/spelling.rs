//! The similarity of two words, for suggesting what a misspelt name means.

use ha_lab_typed::json::shorten;
use strsim::levenshtein;

/// Returns the name that a misspelt, shortened or extended name probably means.
pub fn closest<'a>(found: &str, known: &[&'a str]) -> Option<&'a str> {
    let found = shorten(found).to_lowercase();
    let candidates = known.iter().filter_map(|name| {
        let lower = name.to_lowercase();
        let (distance, shorter) = (levenshtein(&found, &lower), found.chars().count().min(lower.chars().count()));
        let is_part = found.len().min(lower.len()) > 3 && (lower.starts_with(&found) || found.starts_with(&lower));
        // Two swapped letters count as two edits, which is too many for a short name.
        let is_swap = distance == 2 && found.len() == lower.len() && found.chars().all(|ch| lower.contains(ch));
        (is_part || is_swap || distance <= (shorter + 1) / 3).then_some((distance, *name))
    });
    candidates.min_by_key(|(distance, _)| *distance).map(|(_, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn edits_are_counted_in_characters() {
        assert_eq!(closest("nödes", &["zones", "nodes"]), Some("nodes"));
        assert_eq!(closest("北京机方", &["上海机房", "北京机房"]), Some("北京机房"));
        assert_eq!(closest("广州", &["上海", "北京"]), None);
    }
}
