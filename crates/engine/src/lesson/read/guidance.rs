//! Parses the fields of version 4, which guide the reader: a step's subject, its place on the path, and "Your turn".

use ha_lab_typed::json::quote;

use super::{Node, Previous, Reader};
use crate::lesson::{Importance, Subject, Turn, TurnOption, limits};
use crate::player::Session;
use crate::scenario::{Advice, Expected, read_event};
use crate::snapshot::{Snapshot, SnapshotError};

impl Reader {
    pub(super) fn importance(&mut self, node: &Node) -> Importance {
        let found = Importance::ALL.into_iter().find(|importance| node.value.as_str() == Some(importance.name()));
        if found.is_none() {
            self.reject(node, Expected::OneOf(Importance::ALL.map(|importance| importance.name().to_owned()).into()));
        }
        found.unwrap_or_default()
    }

    /// Reads a list whose items are a machine's name, or an object with the name and words of its card.
    pub(super) fn subject(&mut self, step: &Node, snapshot: &Snapshot) -> Vec<Subject> {
        let items = self.items(step, "subject", limits::SUBJECTS);
        items.iter().filter_map(|item| self.subject_item(item, snapshot)).collect()
    }

    fn subject_item(&mut self, item: &Node, snapshot: &Snapshot) -> Option<Subject> {
        let Some(fields) = item.value.as_object() else {
            return Some(Subject { machine: self.machine(item, snapshot)?, shows: String::new() });
        };
        let Some((name, words)) = fields.iter().next().filter(|_| fields.len() == 1) else {
            self.reject(item, Expected::Once);
            return None;
        };
        let path = item.path.key(name);
        let machine = self.machine(&Node { path: path.clone(), value: &name.as_str().into() }, snapshot);
        let node = Node { path, value: words };
        match words.as_str() {
            Some(shows) if shows.chars().count() <= limits::NAME => {
                return Some(Subject { machine: machine?, shows: shows.to_owned() });
            }
            Some(_) => self.reject(&node, Expected::Characters(limits::NAME)),
            None => self.reject(&node, Expected::Text),
        }
        None
    }

    pub(super) fn turn(&mut self, node: &Node, snapshot: &Snapshot) -> Option<Turn> {
        if !self.object(node, &["ask", "goal", "choices"]) {
            return None;
        }
        let ask = self.required_text(node, "ask", limits::QUESTION);
        let choices = self.choices(node, &["text", "right", "why", "moment", "do"]);
        let options: Vec<TurnOption> = (choices.into_iter())
            .filter_map(|(field, choice)| Some(TurnOption { choice, snapshot: self.changed_run(&field, snapshot)? }))
            .collect();
        let latest = options.iter().map(|option| &option.snapshot).max_by_key(|snapshot| snapshot.session.now)?;
        let (goal, start) = (self.goal(node, Some(latest))?, latest.session.now);
        let field = node.field("goal")?;
        match field.field("until") {
            None => self.missing(&field, "until"),
            Some(until) if goal.until == Some(start) => self.advise(&until, Advice::Later { at_us: start.us() }),
            Some(_) => {}
        }
        Some(Turn { ask, goal, options })
    }

    /// Returns the run of a choice: its `moment`, or else the step's, with the event in `do` at that time.
    fn changed_run(&mut self, choice: &Node, step: &Snapshot) -> Option<Snapshot> {
        let mut snapshot = self.snapshot(choice, &Previous::Snapshot(Box::new(step.clone())))?;
        let Some(event) = choice.field("do") else { return Some(snapshot) };
        let Some(line) = event.value.as_str() else {
            self.reject(&event, Expected::Text);
            return None;
        };
        let session = &mut snapshot.session;
        let actions = read_event(line, &session.scenario).map_err(|error| self.report_nested(&event, error.into()));
        let now = session.now;
        session.actions.retain(|(at, _)| *at <= now);
        session.actions.extend(actions.ok()?.into_iter().map(|action| (now, action)));
        // Reading the session back checks that the actions apply to its system.
        if let Err(error) = Session::from_json(&session.to_json()) {
            self.report_nested(&event, SnapshotError::from(error).problems(quote(event.value)));
        }
        Some(Snapshot { hash: None, ..snapshot })
    }
}
