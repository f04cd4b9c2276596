//! A level, and its files in `assets/levels`.

use ha_lab_script::tokens::code;
use ha_lab_text::Lang;
use serde::{Deserialize, Serialize};

const SOLUTIONS: [&str; 8] = [
    include_str!("../../../assets/levels/1.rhai"),
    include_str!("../../../assets/levels/2.rhai"),
    include_str!("../../../assets/levels/3.rhai"),
    include_str!("../../../assets/levels/4.rhai"),
    include_str!("../../../assets/levels/5.rhai"),
    include_str!("../../../assets/levels/6.rhai"),
    include_str!("../../../assets/levels/7.rhai"),
    include_str!("../../../assets/levels/8.rhai"),
];

/// A level's number, from 1 to 8.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "u8")]
pub struct Level(u8);

impl TryFrom<u8> for Level {
    type Error = &'static str;

    fn try_from(number: u8) -> Result<Self, Self::Error> {
        Self::all().find(|level| level.0 == number).ok_or("no such level")
    }
}

impl Level {
    pub const FIRST: Self = Self(1);
    pub const LAST: Self = Self(SOLUTIONS.len() as u8);

    pub fn all() -> impl DoubleEndedIterator<Item = Self> + Clone {
        (1..=Self::LAST.0).map(Self)
    }

    pub fn number(self) -> u8 {
        self.0
    }

    pub fn next(self) -> Option<Self> {
        Self::try_from(self.0 + 1).ok()
    }

    pub fn solution(self) -> &'static str {
        SOLUTIONS[usize::from(self.0 - 1)]
    }

    /// Returns the level whose solution differs from a program only in spaces and comments.
    pub fn of_solution(source: &str) -> Option<Self> {
        Self::all()
            .find(|level| code(level.solution()).map(|token| token.text).eq(code(source).map(|token| token.text)))
    }

    fn section(self, lang: Lang) -> &'static str {
        let all = match lang {
            Lang::En => include_str!("../../../assets/levels/levels.en.md"),
            Lang::Zh => include_str!("../../../assets/levels/levels.zh.md"),
        };
        all.split("\n## ").nth(self.0.into()).unwrap_or_default()
    }

    pub fn title(self, lang: Lang) -> &'static str {
        self.section(lang).lines().next().unwrap_or_default()
    }

    pub fn goal(self, lang: Lang) -> &'static str {
        self.section(lang).lines().nth(2).unwrap_or_default()
    }

    /// Returns a few lines to begin with. Those of the first level are a whole program.
    pub fn starting_point(self, lang: Lang) -> &'static str {
        self.section(lang).split("```").nth(1).unwrap_or_default().trim_start_matches("rhai").trim_start()
    }

    pub fn hints(self, lang: Lang) -> impl Iterator<Item = &'static str> {
        self.section(lang).lines().filter_map(|line| line.strip_prefix("- "))
    }

    /// Returns the part of Raft that its solution adds.
    pub fn in_raft(self, lang: Lang) -> &'static str {
        self.section(lang).lines().find_map(|line| line.strip_prefix("> ")).unwrap_or_default()
    }
}
