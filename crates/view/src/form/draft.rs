//! The settings while they are being changed: the document, and its text if it was changed as text.
//!
//! What was typed stays as it was typed, right or wrong, until a field or a system's timings change the document. As long as
//! the text is no document, the other pages have no fields: one that was changed there would throw the text away.

use ha_lab_engine::scenario::timings::Timing;
use ha_lab_engine::scenario::{Problem, Scenario, parse, settle_numbers, to_text, to_value};
use ha_lab_text::Lang;
use serde_json::{Value, json};

use super::replaced::{Replaced, replaced};

/// Settings that are not applied yet.
#[derive(Clone, Debug, PartialEq)]
pub struct Draft {
    /// The last document.
    document: Value,
    /// What was typed on the page of the whole document.
    typed: Option<String>,
    /// What was typed is a document.
    is_whole: bool,
    is_changed: bool,
    /// The name of the preset that made the last change, and the document before it.
    last_preset: Option<(String, Value)>,
    /// What is wrong.
    pub problems: Vec<Problem>,
}

impl Draft {
    /// The settings as they are in force.
    pub fn of(scenario: &Scenario) -> Self {
        Self {
            document: with_room(to_value(scenario)),
            typed: None,
            is_whole: true,
            is_changed: false,
            last_preset: None,
            problems: Vec::new(),
        }
    }

    /// The document; while what is typed is none, the last that was one.
    pub fn document(&self) -> &Value {
        &self.document
    }

    /// The document as the fields show it; nothing while what is typed is none.
    pub fn fields(&self) -> &Value {
        if self.is_whole { &self.document } else { &Value::Null }
    }

    /// The whole as text: as it was typed, if it was.
    pub fn text(&self) -> String {
        self.typed.clone().unwrap_or_else(|| to_text(&self.document))
    }

    /// The text was changed.
    pub fn type_in(&mut self, text: String) {
        self.problems = check(&text);
        let mut document = serde_json::from_str(&text).ok().filter(Value::is_object);
        document.iter_mut().for_each(settle_numbers);
        self.is_whole = document.is_some();
        self.document = document.map_or_else(|| std::mem::take(&mut self.document), with_room);
        (self.typed, self.is_changed, self.last_preset) = (Some(text), true, None);
    }

    /// A field was changed.
    pub fn set(&mut self, pointer: &str, value: Value) {
        if !self.is_whole {
            return;
        }
        if let Some(place) = self.document.pointer_mut(pointer) {
            *place = value;
            self.document = with_room(std::mem::take(&mut self.document));
            self.written();
        }
    }

    /// The timings of a real system are laid over it.
    pub fn lay(&mut self, timing: &Timing) {
        // A second click must not clear the list of what the first one replaced.
        if self.is_whole && self.before(timing).is_none() {
            let before = self.document.clone();
            self.document = timing.over(&before);
            self.written();
            self.last_preset = Some((timing.name.clone(), before));
        }
    }

    /// Returns the settings that this preset replaced, if it made the last change.
    pub fn replaced_by(&self, timing: &Timing, lang: Lang) -> Vec<Replaced> {
        self.before(timing).map(|before| replaced(before, &self.document, lang)).unwrap_or_default()
    }

    fn before(&self, timing: &Timing) -> Option<&Value> {
        self.last_preset.as_ref().filter(|(name, _)| *name == timing.name).map(|(_, before)| before)
    }

    /// The scenario, if nothing is wrong.
    pub fn scenario(&self) -> Option<Scenario> {
        parse(&self.text()).ok()
    }

    /// Whether there is something to lose.
    pub fn is_changed(&self) -> bool {
        self.is_changed
    }

    fn written(&mut self) {
        (self.typed, self.is_changed, self.last_preset) = (None, true, None);
        self.problems = check(&to_text(&self.document));
    }
}

/// With room for the options that a scenario does not mention while they are off.
fn with_room(mut document: Value) -> Value {
    let unmentioned = [
        ("/machines", "names", json!([])),
        ("/system/cluster/manager/etcd", "blocks_on_disk", json!(false)),
        ("/system/master_standby/decision/manager/ensemble/etcd", "blocks_on_disk", json!(false)),
        ("/system/master_standby", "never_promoted", json!(0)),
        ("/system/pool/balancer", "panic_permille", json!(0)),
        ("/system/pool/balancer/retries", "only_failed_connections", json!(false)),
        ("/system/pool/balancer/retries", "same_worker_after_us", Value::Null),
        ("/system/master_standby", "min_replicas", Value::Null),
        ("/system/master_standby", "copy_us", json!(0)),
        ("/system/master_standby", "monitor", Value::Null),
        ("/system/master_standby/fencing/stonith", "exclude_fenced", json!(false)),
        ("/system/master_standby/decision/manager", "agent", Value::Null),
        ("/system/master_standby/decision/manager/claim", "retry_timeout_us", Value::Null),
        ("/system/cluster/data/workers/claim", "retry_timeout_us", Value::Null),
    ];
    for (at, name, off) in unmentioned {
        if let Some(part) = document.pointer_mut(at).and_then(Value::as_object_mut) {
            part.entry(name).or_insert(off);
        }
    }
    document
}

fn check(text: &str) -> Vec<Problem> {
    parse(text).err().map_or_else(Vec::new, |problems| problems.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_typed_stays_as_it_was_typed() {
        let mut draft = Draft::of(&Scenario::default());
        let whole = draft.text();
        for text in ["", "{", "{\"version\": 1,", "{ \"version\" : 1 ,\n\n \"seed\":7}", "[1]"] {
            draft.type_in(text.into());
            assert_eq!(draft.text(), text);
        }
        assert!(draft.scenario().is_none() && !draft.problems.is_empty(), "a list is no scenario");
        draft.type_in("{ \"version\" : 1 ,\n \"seed\":7 }".into());
        assert_eq!(draft.scenario().map(|scenario| scenario.seed), Some(7), "and it is what is applied");
        draft.type_in(whole);
        assert_eq!(draft.scenario(), Some(Scenario::default()));
        assert!(draft.is_changed() && !Draft::of(&Scenario::default()).is_changed());
    }

    #[test]
    fn a_preset_lists_what_it_replaced_until_the_next_change() {
        let preset =
            |name: &str| ha_lab_engine::scenario::timings::timings().iter().find(|one| one.name == name).unwrap();
        let (patroni, etcd) = (preset("patroni"), preset("etcd"));
        let mut draft = Draft::of(&Scenario::default());
        draft.set("/system/master_standby/replication/mode", json!("sync"));
        draft.lay(patroni);
        draft.lay(patroni);
        let rows = draft.replaced_by(patroni, Lang::En);
        let row = |path: &str| rows.iter().find(|row| row.path == path).map(|row| (&*row.from, &*row.to));
        let labels = Lang::En.options();
        assert_eq!(row("system.master_standby.replication.mode"), Some((labels.sync.name, labels.asynchronous.name)));
        assert_eq!(row("network.between_nodes.lo_us"), Some(("140 ms", "0.2 ms")));
        assert_eq!(draft.replaced_by(etcd, Lang::En), []);
        draft.set("/seed", json!(8));
        assert_eq!(draft.replaced_by(patroni, Lang::En), []);

        let mut draft = Draft::of(&Scenario::default());
        draft.lay(etcd);
        let first = &draft.replaced_by(etcd, Lang::Zh)[0];
        assert_eq!((&*first.path, first.name), ("system", Lang::Zh.options().system.name));
    }

    /// A field of another page does not throw away what was typed and is not finished.
    #[test]
    fn half_a_text_is_not_lost_to_a_field() {
        let mut draft = Draft::of(&Scenario::default());
        draft.type_in("{\"version\": 1, \"seed\": 7".into());
        assert!(draft.fields().is_null() && draft.document().is_object());
        draft.set("/seed", json!(8));
        assert_eq!(draft.text(), "{\"version\": 1, \"seed\": 7");
        draft.type_in("{\"version\": 1, \"seed\": 7}".into());
        draft.set("/seed", json!(8));
        assert_eq!(draft.scenario().map(|scenario| scenario.seed), Some(8));
    }
}
