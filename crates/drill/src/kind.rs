//! Kinds of cause, and the files that they are built from.

use ha_lab_engine::scenario::Text;

use crate::file::{self, Error};
use crate::generator::LEVELS;

/// The maximum size of a kind's file.
pub const MAX_KIND_BYTES: usize = 32 << 10;

macro_rules! files {
    ($folder:literal: $($name:literal),*) => {
        &[$(($name, include_str!(concat!("../../../assets/drills/", $folder, "/", $name, ".yaml")))),*]
    };
}

/// A drill number selects by position, so a change to these lists or their files needs a new [`GENERATOR`](crate::GENERATOR).
const KINDS: &[(&str, &str)] = files!("kinds":
    "gray-failure", "bad-release", "slow-dependency", "traffic-spike", "retry-storm", "cache-stampede", "full-disk", "slow-disk",
    "lost-majority", "one-way-partition", "split-brain", "stuck-virtual-ip", "zone-loss"
);
pub const SYSTEMS: &[(&str, &str)] = files!("systems": "shop", "two-zones");
pub const DESIGN_CHANGES: &str = include_str!("../../../assets/drills/design-changes.yaml");
pub const DISTRACTIONS: &str = include_str!("../../../assets/drills/distractions.yaml");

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
    pub fn built_in() -> Vec<Self> {
        KINDS.iter().map(|(_, source)| Self::read(source).expect("the built-in kinds are valid")).collect()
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
