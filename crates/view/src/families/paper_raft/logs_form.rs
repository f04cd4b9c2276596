//! The form in which you type the servers' logs.

use ha_lab_engine::families::paper_raft::read_log;
use ha_lab_engine::scenario::{NameOf, Scenario, Setup, Target};
use ha_lab_systems::ha::paper_raft::MAX_SERVERS;
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_text::{Lang, Names, expected};

/// The fewest servers.
const MIN_SERVERS: usize = 2;

/// What has been typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogsForm {
    /// Each server's name, and the terms of its entries.
    pub logs: Vec<(String, String)>,
    /// The current term, or nothing for the highest in the logs.
    pub term: String,
    /// The name of the server that leads it, or nothing.
    pub leader: String,
}

impl LogsForm {
    /// Returns the form with the logs that a scenario starts with.
    pub fn of(scenario: &Scenario, names: &Names) -> Option<Self> {
        let raft = scenario.paper_raft()?;
        let log = |index: u8| {
            let terms = raft.logs.get(usize::from(index)).into_iter().flatten().map(u32::to_string);
            (names.node(index), terms.collect::<Vec<_>>().join(" "))
        };
        Some(Self {
            logs: (0..raft.servers).map(log).collect(),
            term: raft.term.map_or_default(|it| it.to_string()),
            leader: raft.leader.map_or_default(|leader| names.target(Lang::En, leader)),
        })
    }

    /// Whether a server can be added, and whether one can be removed.
    pub fn can_resize(&self) -> [bool; 2] {
        [self.logs.len() < MAX_SERVERS, self.logs.len() > MIN_SERVERS]
    }

    /// Adds a server with an empty log.
    pub fn add_server(&mut self) {
        let is_free = |name: &String| self.logs.iter().all(|(other, _)| !other.eq_ignore_ascii_case(name));
        let name = (self.logs.len() + 1..).map(|number| format!("S{number}")).take(MAX_SERVERS + 1).find(is_free);
        self.logs.extend(name.map(|name| (name, String::new())));
    }

    /// Returns the scenario with these logs, and without its steps.
    ///
    /// # Errors
    ///
    /// Returns a sentence about the first field that is invalid.
    pub fn apply(&self, old: &Scenario, lang: Lang) -> Result<Scenario, String> {
        let (mut scenario, t) = (old.clone(), texts(lang));
        let Setup::PaperRaft(raft) = &mut scenario.system else { return Ok(scenario) };
        let read = |(name, text): &(String, String)| read_log(text).map_err(|word| say::not_a_term(lang, name, word));
        (raft.servers, raft.logs) = (self.logs.len() as u8, self.logs.iter().map(read).collect::<Result<_, _>>()?);
        let term = Some(self.term.trim()).filter(|term| !term.is_empty());
        raft.term = term.map(|term| term.parse().map_err(|_| say::not_a_term(lang, t.term, term))).transpose()?;
        let find = |name: &str| {
            let index = self.logs.iter().position(|(other, _)| other.eq_ignore_ascii_case(name));
            index.map(|index| Target::Node(index as u8)).ok_or_else(|| say::expected(lang, t.leader, t.a_server))
        };
        raft.leader = Some(self.leader.trim()).filter(|name| !name.is_empty()).map(find).transpose()?;
        let named = |(index, (name, _)): (u8, &(String, String))| NameOf {
            on: Target::Node(index),
            name: name.clone(),
            added: false,
        };
        scenario.machines.names = (0..).zip(&self.logs).map(named).collect();
        scenario.machines.down.clear();
        scenario.faults.scheduled.clear();
        for cue in &mut scenario.captions {
            cue.highlight
                .retain(|target| !matches!(target, Target::Node(index) if usize::from(*index) >= self.logs.len()));
        }
        let Some(problem) = scenario.validate().err().and_then(|problems| problems.0.into_iter().next()) else {
            scenario.forget_story_of(old);
            return Ok(scenario);
        };
        let path = problem.path.clone();
        let is_about = |index: &usize| path.contains(&format!("logs[{index}]"));
        let other = if path.ends_with("leader") { t.leader } else { t.term };
        let field = (0..self.logs.len()).find(is_about).map_or(other, |index| &self.logs[index].0);
        Err(say::expected(lang, field, &expected(lang, &problem.expected)))
    }
}
