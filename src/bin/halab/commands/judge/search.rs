//! Searches for a run that breaks a student's program, and reports it.

use ha_lab_levels::search::{self, Search};
use ha_lab_levels::{Replay, text};
use ha_lab_text::Names;
use serde_json::{Value, json};

use crate::language::{lang, pick, tr};
use crate::progress;

/// The result of a search.
pub struct Searched {
    search: Search,
    replay: Option<Replay>,
}

pub fn column() -> &'static str {
    pick("Search", "搜索结果")
}

impl Searched {
    /// Searches on all cores, until it is over or Ctrl-C is pressed.
    pub fn of(name: &str, source: &str, runs: u64) -> Self {
        let search = progress::track(name, |progress| {
            progress.expect(runs);
            Search::new(source, runs, None).run(progress::cores(), |done| {
                progress.reach(done);
                !progress.is_stopped()
            })
        });
        let replay = search.found().map(|found| search::replay(found, source).finish());
        Self { search, replay }
    }

    pub fn is_complete(&self) -> bool {
        self.search.is_over()
    }

    pub fn runs(&self) -> u64 {
        self.search.found().map_or(self.search.progress().0, |found| found.run)
    }

    fn harm(&self) -> Option<String> {
        let replay = self.replay.as_ref()?;
        Some(text::harm(lang(), replay.harm.as_ref()?, replay.line))
    }

    /// Returns the result in a sentence or two.
    pub fn summary(&self) -> String {
        match self.harm() {
            Some(harm) => tr!("{} {harm}", "{}{harm}", text::broken_by(lang(), self.runs(), false)),
            None => text::nothing_found(lang(), &self.search),
        }
    }

    fn faults(&self) -> Vec<String> {
        let Some((found, replay)) = self.search.found().zip(self.replay.as_ref()) else { return Vec::new() };
        let steps = found.steps(lang(), &Names::of(&replay.scenario.config(found.run)));
        steps.into_iter().map(|(at, fault)| tr!("{}: {fault}", "{}：{fault}", text::seconds(lang(), at.us()))).collect()
    }

    fn link(&self) -> Option<String> {
        self.replay.as_ref().map(|replay| format!("#m={}", replay.to_link()))
    }

    /// Returns the summary, the faults and the link.
    pub fn lines(&self) -> Vec<String> {
        let details = self.faults().into_iter().chain(self.link()).map(|line| format!("  {line}"));
        [self.summary()].into_iter().chain(details).collect()
    }

    /// Returns the run that it has found, if any.
    pub fn to_json(&self) -> Option<Value> {
        let replay = self.replay.as_ref()?;
        Some(json!({
            "harm": replay.harm.as_ref()?.violation(),
            "reason": self.harm(),
            "line": replay.line,
            "run": self.runs(),
            "faults": self.faults(),
            "link": self.link(),
        }))
    }
}
