//! What the browser may store of a typed text, so that it survives a reload.
//!
//! Invariant: a configuration is never stored. Secrets can't all be recognized, so text that was pasted or opened is stored
//! only once it is a valid scenario, and known secrets are masked in everything that is stored.

use ha_lab_engine::scenario::read;
use ha_lab_typed::secrets::{contains_secret, mask_secrets};

use super::ScenarioText;
use crate::forms::pasted;

/// The most characters that one key press or one word of an input method inserts.
const MAX_TYPED_CHARS: usize = 12;

/// Whether an edit has inserted more than the user can have typed.
pub(super) fn is_paste(before: &str, after: &str) -> bool {
    after[pasted::inserted(before, after)].chars().nth(MAX_TYPED_CHARS).is_some()
}

/// Returns a valid scenario's text without the secrets in its comments, or `None` if it isn't valid.
fn of_scenario(text: &str) -> Option<String> {
    let scenario = read(text).ok()?;
    if !contains_secret(text) {
        return Some(text.to_owned());
    }
    // A setting or a title can look like a secret, and must keep its value.
    let in_comment = |line: &str| match line.split_once('#') {
        Some((code, comment)) => format!("{code}#{}", mask_secrets(comment)),
        None => line.to_owned(),
    };
    let candidates = [mask_secrets(text), text.split_inclusive('\n').map(in_comment).collect()];
    candidates.into_iter().find(|masked| read(masked).is_ok_and(|read| read == scenario))
}

impl ScenarioText {
    /// Returns what may be stored of the text, if anything.
    pub fn draft(&mut self) -> Option<String> {
        let valid = of_scenario(&self.text);
        self.has_paste &= valid.is_none();
        valid.or_else(|| (!self.has_paste).then(|| mask_secrets(&self.text)))
    }

    /// Returns what may stay of a stored draft. Earlier releases stored every text as it was.
    pub fn purged(stored: &str) -> Option<String> {
        of_scenario(stored).or_else(|| (!contains_secret(stored)).then(|| stored.to_owned()))
    }

    /// Returns the text with the secrets of a pasted configuration masked, if it has any. They could otherwise end up in the
    /// scenario's description, and so in links.
    pub fn without_pasted_secrets(before: &str, after: &str) -> Option<String> {
        let masked = pasted::masked(before, after)?;
        let is_scenario = read(after).is_ok() && (read(&masked).is_err() || !is_inside_text(before, after));
        (!is_scenario).then_some(masked)
    }
}

/// Whether the lines that were pasted are indented, as they are inside a description.
fn is_inside_text(before: &str, after: &str) -> bool {
    after[pasted::inserted(before, after)].lines().skip(1).all(|line| line.is_empty() || line.starts_with(' '))
}
