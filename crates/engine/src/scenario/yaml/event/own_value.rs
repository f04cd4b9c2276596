//! The events of the user's own value: `write x`, `write x delayed` and `read x from clients2 on B`.

use ha_lab_typed::json::shorten;

use super::super::mistake::MistakeKind;
use super::{Line, Word, join};
use crate::scenario::{Action, Target};

fn is_preposition(word: &Word) -> bool {
    ["from", "on", "to", "at"].iter().any(|keyword| word.is(keyword))
}

impl Line<'_> {
    /// Reads a write or a read. The kind of machine decides what it is for, so `read x from B` also works.
    pub(super) fn own_request(&mut self) -> Result<Action, MistakeKind> {
        let (is_write, count) = (self.verb.1 == "write", self.words.len());
        let example = format!("{} x on {}", self.verb.0, self.directory.name(Target::Node(0)));
        let usage = MistakeKind::Usage { found: shorten(self.text), example };
        self.words.retain(|word| !(is_write && word.is("delayed")));
        let delayed = self.words.len() < count;
        self.skip("x");
        let (mut from, mut on, mut names) = (None, None, self.words.split(is_preposition));
        if names.next().is_some_and(|other| !other.is_empty()) {
            return Err(usage);
        }
        for name in names.map(join) {
            let machine = match self.directory.find(&name).as_deref() {
                Some([machine]) => *machine,
                None if !name.is_empty() => return Err(self.directory.unknown(&name)),
                _ => return Err(usage),
            };
            let field = if matches!(machine, Target::Site(_)) { &mut from } else { &mut on };
            if field.replace(machine).is_some() {
                return Err(usage);
            }
        }
        Ok(if is_write { Action::Write { from, on, delayed } } else { Action::Read { from, on } })
    }
}
