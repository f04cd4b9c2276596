//! Kinds of cause.

use ha_lab_engine::scenario::Text;

use crate::file::{self, Error};
use crate::{GENERATOR, LEVELS, catalog};

/// The maximum size of a kind's file.
pub const MAX_KIND_BYTES: usize = 32 << 10;

const KEYS: &[&str] = &[
    "drill",
    "kind",
    "title",
    "levels",
    "systems",
    "vary",
    "set",
    "events",
    "changes",
    "place",
    "response",
    "prevention",
    "clues",
    "hints",
    "story",
    "defect",
    "evidence",
    "chapter",
    "logs",
    "actions",
    "distractions",
    "monitored_from",
];

/// A kind of cause. The rest of its file is read when a drill is generated, because it has variables.
#[derive(Clone, Debug)]
pub struct Kind {
    pub name: String,
    pub title: Text,
    pub levels: Vec<u8>,
    pub source: String,
}

impl Kind {
    /// Returns the kinds of generator 1.
    pub fn built_in() -> Vec<Self> {
        catalog::kinds(GENERATOR).to_vec()
    }

    /// Whether a text is meant as a kind, rather than as a scenario or a lesson.
    pub fn is_kind(source: &str) -> bool {
        source.lines().any(|line| line.starts_with("drill:"))
    }

    pub fn read(source: &str) -> Result<Self, Error> {
        let root = file::parse(source)?;
        let format = file::required(&root, "drill")?;
        if format.text() != Some("1") {
            return Err(error!(format.line, "This release reads only “drill: 1”.", "当前版本只能读取“drill: 1”。"));
        }
        file::check_keys(&root, KEYS)?;
        let mut levels = Vec::new();
        for node in file::items(file::required(&root, "levels")?) {
            let level = file::scalar(node)?.parse().ok().filter(|level| LEVELS.contains(level));
            levels.push(level.ok_or_else(|| error!(node.line, "A level is 1, 2 or 3.", "难度只能是 1、2 或 3。"))?);
        }
        if levels.contains(&3) {
            file::required(&root, "defect")?;
        }
        Ok(Self {
            name: file::scalar(file::required(&root, "kind")?)?.to_owned(),
            title: file::text(file::required(&root, "title")?)?,
            levels,
            source: source.to_owned(),
        })
    }
}
