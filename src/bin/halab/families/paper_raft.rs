//! The report of a run of the paper's Raft: what the servers decided, and their state at the end.

use std::io::{self, Write};

use ha_lab_engine::scenario::{AppliedAction, Scenario};
use ha_lab_sim::{Event, MachineId, Output, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::paper_raft::{Message, Violation, note_of, server};
use ha_lab_text as i18n;
use ha_lab_text::families::paper_raft::{board, violation};
use ha_lab_view::families::paper_raft::{Board, Bodies, State, sentence, state, step_name};
use serde_json::{Value, json};

use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::output::{left, row, widest};
use crate::report::Report;

/// The most notes that are printed.
const MAX_NOTES: usize = 1_000;

/// The first events to print, each with its message, and the number of later ones.
pub struct RaftNotes {
    /// The messages in flight, if the run is by hand. Then every message and decision is printed, and otherwise the key ones.
    bodies: Option<Bodies>,
    events: Vec<(SimTime, Event<Ha>, Option<Message>)>,
    more: u64,
}

impl RaftNotes {
    pub fn of(scenario: &Scenario) -> Self {
        Self { bodies: scenario.is_by_hand().then(Bodies::default), events: Vec::new(), more: 0 }
    }
}

impl Sink<Ha> for RaftNotes {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let message = self.bodies.as_mut().and_then(|bodies| bodies.event(event));
        let is_printed = match event {
            _ if let Some(note) = note_of(event) => self.bodies.is_some() || note.is_key(),
            Event::Arrived { .. } | Event::Lost { .. } => message.is_some(),
            _ => false,
        };
        if is_printed && self.events.len() < MAX_NOTES {
            self.events.push((at, *event, message));
        } else {
            self.more += u64::from(is_printed);
        }
    }

    fn answer(&mut self, _: MachineId, _: u64, effects: &[Output<Ha>]) {
        if let Some(bodies) = &mut self.bodies {
            bodies.answer(effects);
        }
    }
}

impl Report<'_> {
    /// Returns the error about the first step of the scenario that couldn't be done.
    pub fn check_raft_steps(&self) -> Result<(), Error> {
        let Some(step) = self.run.skipped().first().filter(|_| self.scenario.is_by_hand()) else { return Ok(()) };
        let names = i18n::Names::in_scenario(self.scenario, self.run.world().config());
        let (name, why) = (step_name(&step.action, &names, lang()), i18n::unable_among(lang(), &step.why, &names));
        let at = i18n::length(lang(), step.at.us());
        Err(Error::Usage(tr!("{}, at {at}: {}", "{}，{at}：{}", self.name, board::failed_step(lang(), &name, &why))))
    }

    /// Returns the field `raft`, which has the scenario's own names.
    pub fn raft_json(&self) -> Option<Value> {
        self.scenario.paper_raft()?;
        let (world, names) = (self.run.world(), i18n::Names::in_scenario(self.scenario, self.run.world().config()));
        let name = |index: u8| names.identifier(MachineId::from_index(index.into()));
        let servers = self.run.layout().data.iter().filter_map(|id| {
            let server = server(world, *id)?;
            Some(json!({
                "name": name(server.id),
                "role": state(world, *id)?.name(),
                "term": server.term(),
                "voted_for": server.persistent.voted_for.map(name),
                "commit_index": server.commit_index,
                "log": server.persistent.log.iter().map(|entry| entry.term).collect::<Vec<_>>(),
            }))
        });
        let violation = self.run.raft_violation().map(Violation::name);
        Some(json!({ "violation": violation, "servers": servers.collect::<Vec<_>>() }))
    }

    pub fn print_raft(&self, out: &mut impl Write) -> io::Result<()> {
        let RaftNotes { events, more, .. } = self.raft_notes;
        let mut steps = self.applied.iter().peekable();
        let print_step = |out: &mut _, step: &AppliedAction| {
            row(out, &i18n::clock(step.at.us()), &step_name(&step.resolved, self.names, lang()))
        };
        for (at, event, message) in events {
            while let Some(step) = steps.next_if(|step| step.at <= *at) {
                print_step(out, step)?;
            }
            let time = if self.scenario.is_by_hand() { String::new() } else { i18n::clock(at.us()) };
            if let (Event::Arrived { from, to, .. } | Event::Lost { from, to, .. }, Some(message)) = (event, message) {
                let [from, to] = [from, to].map(|id| self.name_of(*id));
                row(out, "", &format!("  {from} → {to}  {}", board::message(lang(), message)))?;
            }
            if !matches!(event, Event::Arrived { .. }) {
                row(out, &time, &format!("    {}", sentence(event, self.names, lang())))?;
            }
        }
        steps.try_for_each(|step| print_step(out, step))?;
        if *more > 0 {
            row(out, "", &tr!("{more} later events are left out.", "省略了之后的 {more} 个事件。"))?;
        }
        let waiting = Board::messages_of(self.run.world(), self.names, lang());
        if self.scenario.is_by_hand() && self.run.raft_violation().is_none() && !waiting.is_empty() {
            writeln!(out, "\n{}", board::in_flight(lang(), waiting.len()))?;
            waiting.iter().try_for_each(|message| writeln!(out, "  {} ({})", message.title, message.fields))?;
        }
        writeln!(out)?;
        self.print_servers(out)?;
        match self.run.raft_violation() {
            Some(violated) => writeln!(out, "\n{}", violation(lang(), violated, self.names)),
            None => Ok(()),
        }
    }

    fn print_servers(&self, out: &mut impl Write) -> io::Result<()> {
        let world = self.run.world();
        let heading = [
            pick("server", "服务器"),
            pick("role", "角色"),
            pick("term", "任期"),
            "votedFor",
            "commitIndex",
            pick("log", "日志"),
        ];
        let mut rows = vec![heading.map(str::to_owned)];
        rows.extend(self.run.layout().data.iter().filter_map(|id| {
            let server = server(world, *id)?;
            let terms: Vec<String> = server.persistent.log.iter().map(|entry| entry.term.to_string()).collect();
            Some([
                self.name_of(*id),
                state(world, *id).map(|state| State::label(state, lang()))?.to_owned(),
                server.term().to_string(),
                server.persistent.voted_for.map_or("–".to_owned(), |vote| self.names.node(vote)),
                server.commit_index.to_string(),
                terms.join(" "),
            ])
        }));
        for cells in &rows {
            let padded =
                cells.iter().enumerate().map(|(at, cell)| left(cell, widest(rows.iter().map(|row| &row[at])) + 2));
            writeln!(out, "{}", padded.collect::<String>().trim_end())?;
        }
        Ok(())
    }
}
