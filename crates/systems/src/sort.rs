//! Sorting of short lists with little generated code. The standard library's sort is compiled again for each type and
//! order, at 4 KB of WebAssembly each. These functions sort indexes, and so share one
//! copy. Use the standard library for long lists and hot paths.

use std::cmp::Ordering;

/// Sorts by a comparison. The sort is stable.
///
/// ```
/// let mut names = ["standby", "master", "witness"];
/// ha_lab_systems::sort::by(&mut names, |one, other| one.len().cmp(&other.len()));
/// assert_eq!(names, ["master", "standby", "witness"]);
/// ```
pub fn by<T>(list: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let mut order: Vec<usize> = (0..list.len()).collect();
    sort_indexes(&mut order, &|a, b| compare(&list[a], &list[b]));
    for position in 0..list.len() {
        // An earlier swap may have moved the item that belongs here.
        let mut from = order[position];
        while from < position {
            from = order[from];
        }
        list.swap(position, from);
    }
}

/// Sorts by a key. The sort is stable.
pub fn by_key<T, K: Ord>(list: &mut [T], key: impl Fn(&T) -> K) {
    by(list, |a, b| key(a).cmp(&key(b)));
}

/// Returns the distinct items, sorted.
pub fn distinct<T: Ord>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut list: Vec<T> = items.into_iter().collect();
    by(&mut list, T::cmp);
    list.dedup();
    list
}

/// Collects items into a `BTreeMap`, a `BTreeSet` or a JSON object. `collect` would compile a sort for each kind of iterator.
pub fn into_tree<T, C: Default + Extend<T>>(items: impl IntoIterator<Item = T>) -> C {
    let mut tree = C::default();
    tree.extend(items);
    tree
}

#[inline(never)]
fn sort_indexes(order: &mut [usize], compare: &dyn Fn(usize, usize) -> Ordering) {
    order.sort_by(|a, b| compare(*a, *b));
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::{Domain, Rng};

    use super::*;

    #[test]
    fn sorting_matches_the_standard_library() {
        let mut rng = Rng::keyed(1, Domain::Step, 0, 0);
        for length in 0..200 {
            let list: Vec<(u64, usize)> = (0..length).map(|position| (rng.below(20), position)).collect();
            let (mut actual, mut expected) = (list.clone(), list.clone());
            by_key(&mut actual, |(key, _)| *key);
            expected.sort_by_key(|(key, _)| *key);
            assert_eq!(actual, expected, "{list:?}");
        }
    }
}
