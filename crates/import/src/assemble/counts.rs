//! Decides how many machines a tier has.

use std::ops::RangeInclusive;

use ha_lab_engine::scenario::products::Product;

use crate::part::Machines;
use crate::report::{CountSource, NodeCount, Note};
use crate::{ImportError, Problem};

/// Returns the user's number, or else the one in the files, or else the product's typical one.
pub(super) fn count(
    product: &'static Product,
    range: RangeInclusive<usize>,
    machines: &Machines,
    by_user: Option<usize>,
    notes: &mut Vec<Note>,
) -> Result<NodeCount, ImportError> {
    let listed = machines.names.len();
    let (mut count, source) = match (by_user, &machines.counted) {
        (Some(count), _) => (count, CountSource::User),
        (None, Some(source)) if listed >= *range.start() => (listed, source.clone()),
        (None, Some(_)) if listed > 0 => (*range.start(), CountSource::Assumed),
        (None, _) => (product.typical_nodes().max(listed), CountSource::Assumed),
    };
    if count > *range.end() && by_user.is_none() {
        notes.push(Note::CountReduced(product, count, *range.end()));
        count = *range.end();
    }
    if !range.contains(&count) {
        return Err(Problem::Count(product, count, range).into());
    }
    Ok(NodeCount { product, count, range, source })
}

/// Returns the numbers of machines that a scenario field allows.
pub(super) fn range_of(field: &str) -> RangeInclusive<usize> {
    let range = ha_lab_engine::scenario::range_of(field).expect("a number of machines has a range");
    range.min.unsigned_abs() as usize..=range.max.unsigned_abs() as usize
}
