//! A student's program and solved levels, as the browser stores them.

use ha_lab_engine::scenario::{read_back, to_value};
use serde::{Deserialize, Serialize};

use crate::Level;

const FORMAT: u64 = 1;
/// The most replaced programs that are kept.
const MAX_EARLIER: usize = 20;

/// A student's work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    format: u64,
    pub level: Level,
    pub source: String,
    /// The programs that were replaced, newest first.
    pub earlier: Vec<String>,
    /// The highest level that has passed or been revealed.
    reached: u8,
    /// The levels that were reached with a revealed solution. They never count as solved.
    pub revealed: Vec<Level>,
}

impl Progress {
    pub fn new(source: &str) -> Self {
        Self {
            format: FORMAT,
            level: Level::FIRST,
            source: source.to_owned(),
            earlier: Vec::new(),
            reached: 0,
            revealed: Vec::new(),
        }
    }

    /// Returns `None` if the text is damaged, or from a newer release.
    pub fn from_json(text: &str) -> Option<Self> {
        read_back(text).ok().filter(|progress: &Self| progress.format == FORMAT)
    }

    pub fn to_json(&self) -> String {
        to_value(self).to_string()
    }

    pub fn is_solved(&self, level: Level) -> bool {
        level.number() <= self.reached && !self.revealed.contains(&level)
    }

    /// Whether a level has passed, or its solution has been revealed.
    pub fn has_reached(&self, level: Level) -> bool {
        level.number() <= self.reached
    }

    pub fn record_pass(&mut self, level: u8) {
        self.reached = self.reached.max(level);
    }

    /// Replaces the program with the level's solution, which also solves the levels before it.
    pub fn reveal(&mut self) {
        self.revealed.extend(Level::all().filter(|level| level.number() > self.reached && *level <= self.level));
        self.record_pass(self.level.number());
        self.replace(self.level.solution());
    }

    /// Replaces the program, and keeps the old one.
    pub fn replace(&mut self, source: &str) {
        let old = std::mem::replace(&mut self.source, source.to_owned());
        self.earlier.retain(|other| *other != old && other != source);
        if old != source {
            self.earlier.insert(0, old);
        }
        self.earlier.truncate(MAX_EARLIER);
    }

    /// Adds what another tab has stored since this one last did. Its program becomes an earlier one.
    pub fn merge(&mut self, other: Self) {
        self.revealed.extend(other.revealed.iter().filter(|level| level.number() > self.reached));
        self.record_pass(other.reached);
        let own = self.source.clone();
        for source in other.earlier.into_iter().rev().chain([other.source, own]) {
            self.replace(&source);
        }
    }
}
