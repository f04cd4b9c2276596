//! A stored text that the user edits, possibly in several tabs.

use super::{Store, save_soon, web};

/// A key of [`Store::Local`] whose value its owner holds in memory.
///
/// The owner calls [`Self::change`] for each edit, which costs nothing. On `Event::Saving`, if [`Self::is_changed`], it first
/// handles what [`Self::read`] returns, and then calls [`Self::write`]. An empty text stands for none.
pub struct Document {
    name: &'static str,
    /// The text that this tab has last read or written.
    known: String,
    is_changed: bool,
    is_refused: bool,
}

impl Document {
    pub fn new(name: &'static str) -> Self {
        Self { name, known: String::new(), is_changed: false, is_refused: false }
    }

    /// Returns the stored text, unless this tab has read or written it already.
    pub fn read(&mut self) -> Option<&str> {
        let stored = web::get(Store::Local, self.name).unwrap_or_default();
        (stored != self.known).then(|| {
            self.known = stored;
            self.known.as_str()
        })
    }

    /// Records an edit, and schedules a save.
    pub fn change(&mut self) {
        self.is_changed = true;
        save_soon();
    }

    /// Whether there are edits to write. After a refusal there still are, so that the next save tries again.
    pub fn is_changed(&self) -> bool {
        self.is_changed || self.is_refused
    }

    /// Whether the browser has refused the last write.
    pub fn is_refused(&self) -> bool {
        self.is_refused
    }

    /// Stores a text, unless it is the known one. Returns whether the browser accepted it.
    pub fn write(&mut self, text: String) -> bool {
        if text.is_empty() && !self.known.is_empty() {
            Store::Local.remove(self.name);
        }
        let is_stored = text.is_empty() || text == self.known || Store::Local.write(self.name, &text);
        if is_stored {
            self.known = text;
        }
        (self.is_changed, self.is_refused) = (false, !is_stored);
        is_stored
    }
}
