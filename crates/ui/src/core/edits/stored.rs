//! The form in which a tab keeps its undo history across a reload.

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{read_back, to_value};
use ha_lab_sim::SimTime;
use ha_lab_view::edit::Change;
use serde_json::{Value, json};

use super::{Edits, Record};
use crate::core::Lab;

impl Lab {
    /// Returns the edits that can be undone and redone, as JSON.
    pub fn edits_to_json(&self) -> String {
        let list = |records: &[Record]| records.iter().map(write).collect::<Value>();
        json!({ "edits": 1, "done": list(&self.edits.done), "undone": list(&self.edits.undone) }).to_string()
    }

    /// Restores them, unless one of them can't be read.
    pub fn restore_edits(&mut self, json: &str) {
        let document: Value = json.parse().unwrap_or_default();
        let list = |name| document[name].as_array()?.iter().map(read).collect::<Option<Vec<_>>>();
        if let Some((done, undone)) = list("done").zip(list("undone")).filter(|_| document["edits"] == 1) {
            self.edits = Edits { done, undone, actions_of_lesson: None };
        }
    }
}

fn write(record: &Record) -> Value {
    let after = record.after.as_ref().map(|(at, action)| json!([at.us(), to_value(action)]));
    let mut value = json!({ "title": record.title, "starts_over": record.starts_over, "after": after });
    match &record.inverse {
        Change::Names(names) => value["names"] = to_value(names),
        Change::Run(session) => value["run"] = session.to_json().into(),
    }
    value
}

fn read(value: &Value) -> Option<Record> {
    let inverse = match value["run"].as_str() {
        Some(run) => Change::Run(Box::new(Session::from_json(run).ok()?)),
        None => Change::Names(read_back(&value["names"].to_string()).ok()?),
    };
    let after = match value["after"][0].as_u64() {
        Some(at_us) => Some((SimTime::from_us(at_us), read_back(&value["after"][1].to_string()).ok()?)),
        None => None,
    };
    Some(Record {
        inverse,
        title: value["title"].as_str()?.to_owned(),
        starts_over: value["starts_over"].as_bool()?,
        after,
    })
}
