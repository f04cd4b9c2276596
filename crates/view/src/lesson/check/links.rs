//! Checks that the links in a lesson's texts lead somewhere.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{LINK_PREFIX, Lesson, built_in_lessons};
use ha_lab_engine::scenario::preset;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_typed::{Quantity, read};

use super::prose;
use crate::lesson::{chapters, is_file_address};

/// Parts of the page that a link can name.
const VIEWS: [&str; 3] = ["#numbers", "#evaluate", "#choose"];

/// What the caller knows about the pages of the crates that this one can't use.
#[derive(Clone, Copy)]
pub struct OtherPages {
    /// Whether an address is that of a drill.
    pub is_drill: fn(&str) -> bool,
    /// Whether there is a level with this number.
    pub is_level: fn(u8) -> bool,
}

/// Returns the targets of the Markdown links in a text. Code is skipped, because `calls[0](x)` is not a link.
pub fn links<'a>(text: &'a str) -> BTreeSet<&'a str> {
    let target = |(part, at): (&'a str, usize)| {
        let is_picture = part[..at].rsplit_once('[').is_some_and(|(before, _)| before.ends_with('!'));
        Some(part[at + 2..].split_once(')').filter(|_| !is_picture)?.0)
    };
    prose(text).flat_map(|part| part.match_indices("](").map(move |(at, _)| (part, at))).filter_map(target).collect()
}

/// Whether a link leads somewhere. Other sites aren't asked.
pub fn is_valid(target: &str, pages: OtherPages) -> bool {
    if target.starts_with("https://") || VIEWS.contains(&target) {
        return true;
    }
    if target.starts_with(['?', '#']) && target.contains(LINK_PREFIX) {
        return Lesson::from_link(target).is_ok();
    }
    if target.starts_with(['?', '#']) && target.contains("#m=") {
        return Snapshot::from_link(target).is_ok();
    }
    if matches!(target.split('=').next(), Some("?drill" | "#drill")) {
        return (pages.is_drill)(target);
    }
    let Some(query) = target.strip_prefix('?') else { return false };
    let (query, view) = query.split_at(query.find('#').unwrap_or(query.len()));
    let field = |name: &str| query.split('&').find_map(|field| field.strip_prefix(name)?.strip_prefix('='));
    if let Some(name) = field("lesson") {
        let step = field("step").map_or(Some(1), |step| step.parse().ok());
        // Only the host has the files.
        return is_file_address(name)
            || step.zip(step_count(name)).is_some_and(|(step, steps)| (1..=steps).contains(&step));
    }
    if let Some(level) = field("failover") {
        return level.parse::<u8>().is_ok_and(pages.is_level);
    }
    let is_time = |at: &str| read(&at.replace('+', " "), Quantity::Time { unit_us: 1_000_000 }).is_ok();
    match field("scenario") {
        Some(name) => preset(name).is_some() && field("at").is_none_or(is_time),
        None => query == "vote" || VIEWS.contains(&view),
    }
}

/// Returns the number of steps in a chapter or a built-in lesson.
fn step_count(name: &str) -> Option<usize> {
    let chapter = chapters().iter().find(|chapter| chapter.name == name).map(|chapter| chapter.steps);
    chapter.or_else(|| {
        Some(Lesson::parse(built_in_lessons().iter().find(|lesson| lesson.name == name)?.json).ok()?.steps.len())
    })
}
