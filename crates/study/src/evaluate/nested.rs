//! JSON records that hold their downtime one level down, and so become several rows.
//!
//! | the field holds | as in |
//! | --- | --- |
//! | durations that begin at the record's time | Heroku's `"downtime": [{"system": "Apps", "minutes": 40}]` |
//! | incidents with their own start | `"outages": [{"start": …, "end": …}]` under each service |
//! | a duration for each date | Upptime's `"dailyMinutesDown": {"2025-02-03": 16}` |

use super::column::{Column, Name};
use super::datetime;
use super::json::{MAX_ROWS, Node, flatten, join, label, set};
use super::sheet::Row;
use crate::limits;

/// The number of fields whose names are examined in one object.
const MAX_FIELDS: usize = limits::INCIDENT_COLUMNS;
/// The most memory that is spent on repeating a record's cells in each of its rows.
const MAX_REPEATED_BYTES: usize = 8 * limits::INCIDENT_BYTES;
/// Longer names of services are cut, because every day's row repeats them.
const MAX_NAME_CHARS: usize = 200;
/// Upptime's field. It is known by name, because it has no dates in it if no site was ever down.
const UPPTIME_DAYS: &str = "dailyMinutesDown";

/// How a field holds downtime.
enum Shape {
    /// The column that has the durations.
    Durations(String),
    Incidents,
    Days,
}

/// Returns the rows of the records, if they hold their downtime in one of these ways.
pub fn rows(records: &[&Node], keys: &mut Vec<String>) -> Option<Vec<Row>> {
    let mut fields = records.iter().flat_map(|record| record.fields().iter().take(MAX_FIELDS));
    let (field, shape) = fields.find_map(|(key, value)| Some((key, shape(key, value)?)))?;
    // An incident that says how long it lasted is counted once, whatever else it lists.
    if !matches!(shape, Shape::Days) && records.iter().copied().any(has_own_extent) {
        return None;
    }
    if matches!(shape, Shape::Days) {
        keys.extend(["service".to_owned(), "date".to_owned(), join("", field)]);
    }
    let first_day = records.iter().find_map(|record| record.get(field)?.fields().first());
    let (mut rows, mut spare_bytes) = (Vec::new(), MAX_REPEATED_BYTES);
    for (record, position) in records.iter().zip(1..).filter(|(record, _)| record.line().is_some()) {
        let mut shared = Row::new(record.line()?);
        shared.record = Some(position);
        let room = MAX_ROWS - rows.len();
        if matches!(shape, Shape::Days) {
            // Only the name is kept. Upptime's `time` is a response time, and its `status` is today's.
            let name: String = label(record).unwrap_or_default().chars().take(MAX_NAME_CHARS).collect();
            set("service", &name, keys, &mut shared);
            let days = record.get(field).map_or(&[][..], Node::fields);
            let days = days.iter().map(|(day, length)| (day, label(length).unwrap_or_default()));
            // A service that was never down can still be selected.
            let no_downtime = first_day.filter(|_| days.len() == 0).map(|(day, _)| (day, "0"));
            rows.extend(days.chain(no_downtime).take(room).map(|(day, length)| {
                let mut row = shared.clone();
                set("date", day, keys, &mut row);
                set(&join("", field), length, keys, &mut row);
                row
            }));
            continue;
        }
        for (key, value) in record.fields().iter().filter(|(key, _)| key != field) {
            flatten(&join("", key), value, keys, &mut shared);
        }
        let items = record.get(field).and_then(items);
        let bytes: usize = shared.cells().map(|cell| cell.len() + size_of::<String>()).sum();
        spare_bytes = spare_bytes.checked_sub(bytes.saturating_mul(items.map_or(0, <[Node]>::len)))?;
        for item in items.unwrap_or_default().iter().take(room) {
            let mut row = shared.clone();
            row.line = item.line().unwrap_or(row.line);
            if matches!(shape, Shape::Incidents) {
                row.record = Some(rows.len() as u64 + 1);
            }
            flatten(field, item, keys, &mut row);
            rows.push(row);
        }
        if let Shape::Durations(column) = &shape
            && items.is_none_or(<[Node]>::is_empty)
            && room > 0
        {
            // An empty list says that nothing was down. A missing one says nothing.
            set(column, if items.is_some() { "0" } else { "" }, keys, &mut shared);
            rows.push(shared);
        }
    }
    Some(rows)
}

fn items(node: &Node) -> Option<&[Node]> {
    if let Node::Array(items) = node { Some(items) } else { None }
}

fn shape(key: &str, value: &Node) -> Option<Shape> {
    if let Some((first, Node::Scalar(_))) = value.fields().first() {
        return (is_date(first) && Name::new(key).rank(Column::Length).is_some()).then_some(Shape::Days);
    }
    if key == UPPTIME_DAYS {
        return Some(Shape::Days);
    }
    let item = items(value)?.first()?;
    let start = scalars(item).find(|(key, text)| Name::new(key).rank(Column::Start).is_some() && is_date(text));
    if let Some((key, _)) = start {
        // A list with a mere `time`, such as a monitor's log or an incident's updates, has more than outages in it.
        return (Name::new(key).rank(Column::Start)?.tier <= 1 && has_own_extent(item)).then_some(Shape::Incidents);
    }
    let is_length = |(name, text): &(&str, &str)| {
        text.starts_with(char::is_numeric) && Name::new(name).rank(Column::Length).is_some()
    };
    scalars(item).find(is_length).map(|(name, _)| Shape::Durations(join(key, name)))
}

/// The fields of an object that have a plain value.
fn scalars(node: &Node) -> impl Iterator<Item = (&str, &str)> {
    node.fields().iter().take(MAX_FIELDS).filter_map(|(key, value)| match value {
        Node::Scalar(text) if !text.is_empty() => Some((key.as_str(), text.as_str())),
        _ => None,
    })
}

/// Whether a node is an object with a date in one of its own fields.
pub(crate) fn has_date(node: &Node) -> bool {
    scalars(node).any(|(_, text)| text.len() != 5 && is_date(text))
}

fn is_date(text: &str) -> bool {
    datetime::start_of(text).is_some_and(|timestamp| timestamp.day.is_some())
}

/// Whether an object has an end or a duration, also in an object inside it.
fn has_own_extent(node: &Node) -> bool {
    let is_extent = |(key, text): (&str, &str)| {
        let name = Name::new(key);
        name.rank(Column::End).is_some() && datetime::start_of(text).is_some()
            || name.rank(Column::Length).is_some() && text.contains(char::is_numeric)
    };
    scalars(node).any(is_extent) || node.fields().iter().any(|(_, value)| has_own_extent(value))
}
