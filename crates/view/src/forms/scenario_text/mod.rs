//! The text view's state: a scenario as YAML that follows the lab, and that changes the lab when you type.
//!
//! Invariant: typed text is never lost. Text that hasn't been applied is not replaced, and the last typed text can be restored.

mod draft;
mod patch;
#[cfg(test)]
mod tests;

use ha_lab_engine::scenario::{ReadError, Scenario, Text, Warning, parse, preset, read, read_with_warnings, to_yaml};
use ha_lab_engine::snapshot::base_preset;

/// A scenario that shows the most common forms.
pub const EXAMPLE: &str = "\
database:
  product: patroni
  nodes: [pg1, pg2, pg3]
  failsafe_mode: true
clients: {timeout: 2s}
events:
  - 10s: kill primary
  - 60s: restart old primary
  - 80s: freeze pg2 for 5s
  - 90s: cut pg2 pg3
  - 100s: partition etcd | pg2
  - 140s: heal
";

/// A scenario's text in an editor.
#[derive(Clone, Debug, Default)]
pub struct ScenarioText {
    text: String,
    /// The lab's scenario as the text describes it. `None` until the editor first follows the lab.
    scenario: Option<Scenario>,
    state: State,
    /// The last text that was typed or opened.
    typed: Option<String>,
    /// Whether the lab has changed since the text was last applied.
    is_outdated: bool,
    /// The lines that had a second meaning when the text was last applied.
    warnings: Vec<Warning>,
    /// Whether something was pasted or opened since the text was last a valid scenario.
    has_paste: bool,
}

#[derive(Clone, Debug, Default)]
enum State {
    #[default]
    Applied,
    /// The text has changed since it was read. Holds the mistakes that it had then, so that their list doesn't flicker.
    Typing(Option<ReadError>),
    Invalid(ReadError),
}

/// Returns the scenario without a built-in story. That story is long, and any edit would make it untrue.
fn described(scenario: &Scenario) -> Scenario {
    let built_in = || base_preset(scenario).and_then(preset).and_then(|preset| parse(preset.json).ok());
    let is_built_in =
        scenario.story == Scenario::default().story || built_in().is_some_and(|other| other.story == scenario.story);
    Scenario { story: if is_built_in { Text::default() } else { scenario.story.clone() }, ..scenario.clone() }
}

/// Gives a typed scenario the built-in story that its text leaves out, unless the edit has made that untrue.
fn with_hidden_story(mut typed: Scenario, running: &Scenario) -> Scenario {
    if typed.story == Text::default() && described(running).story == Text::default() {
        let mut described = Scenario { story: running.story.clone(), ..typed.clone() };
        described.forget_story_of(running);
        typed.story = described.story;
    }
    typed
}

fn describes(text: &str, scenario: &Scenario) -> bool {
    read(text).is_ok_and(|read| described(&read) == *scenario)
}

impl ScenarioText {
    /// Returns an editor that remembers a text from before a reload.
    pub fn remembering(typed: Option<String>) -> Self {
        Self { typed, ..Self::default() }
    }

    /// Returns the text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the mistakes that the text had when it was last read.
    pub fn error(&self) -> Option<&ReadError> {
        match &self.state {
            State::Applied | State::Typing(None) => None,
            State::Typing(Some(error)) | State::Invalid(error) => Some(error),
        }
    }

    /// Returns the lines that have a second meaning, unless the text has mistakes.
    pub fn warnings(&self) -> &[Warning] {
        if self.error().is_some() { &[] } else { &self.warnings }
    }

    /// Whether the text is what the lab runs.
    pub fn is_applied(&self) -> bool {
        matches!(self.state, State::Applied)
    }

    /// Whether the lab has changed while the text had mistakes. Applying the text would undo that change.
    pub fn is_outdated(&self) -> bool {
        self.is_outdated
    }

    /// Whether some lines of the last typed text are no longer shown.
    pub fn can_restore(&self) -> bool {
        let is_shown = |line: &str| self.text.contains(line.trim());
        self.typed.as_ref().is_some_and(|typed| *typed != self.text && !typed.lines().all(is_shown))
    }

    /// Replaces the text. [`Self::apply`] reads it.
    pub fn type_in(&mut self, text: &str) {
        let text = text.replace("\r\n", "\n");
        self.has_paste |= draft::is_paste(&self.text, &text);
        self.text = text;
        self.typed = Some(self.text.clone());
        self.state = State::Typing(self.error().cloned());
    }

    /// Types the last typed text again.
    pub fn restore(&mut self) {
        if let Some(typed) = self.typed.take() {
            self.type_in(&typed);
        }
    }

    /// Reads what was typed. Returns the scenario to run, if it is valid and differs from the `running` one.
    pub fn apply(&mut self, running: &Scenario) -> Option<Scenario> {
        if !matches!(self.state, State::Typing(_)) {
            return None;
        }
        let (scenario, warnings) =
            read_with_warnings(&self.text).map_err(|error| self.state = State::Invalid(error)).ok()?;
        self.warnings = warnings;
        (self.state, self.is_outdated, self.scenario) = (State::Applied, false, Some(described(&scenario)));
        (self.scenario != Some(described(running))).then(|| with_hidden_story(scenario, running))
    }

    /// Updates the text after the lab's scenario may have changed, unless the text hasn't been applied.
    pub fn follow(&mut self, running: &Scenario) {
        if self.scenario.as_ref() == Some(running) {
            return;
        }
        let new = described(running);
        match self.scenario.take() {
            Some(old) if old == new => {}
            old if !self.is_applied() => self.is_outdated = old.is_some(),
            old => {
                // An edit keeps or clears the title. With another title, the comments are about another scenario.
                let old = old.filter(|old| new.title == old.title || new.title == Text::default());
                self.text = match (self.typed.as_ref().filter(|typed| describes(typed, &new)), old) {
                    (Some(typed), _) => typed.clone(),
                    (None, Some(old)) => patch::update(&self.text, &old, &new),
                    (None, None) => to_yaml(&new),
                };
                self.warnings = read_with_warnings(&self.text).map_or_default(|(_, warnings)| warnings);
            }
        }
        self.scenario = Some(new);
    }

    /// Replaces a text that has mistakes with that of the lab's scenario. [`Self::restore`] brings it back.
    pub fn revert(&mut self, running: &Scenario) {
        (self.state, self.is_outdated, self.scenario) = (State::Applied, false, None);
        self.has_paste = false;
        self.follow(running);
    }

    /// Returns the start and the end of a line in UTF-16 code units, which browsers count in.
    pub fn span_of(&self, line: usize) -> (usize, usize) {
        let mut lengths = self.text.split('\n').map(|line| line.encode_utf16().count());
        let start: usize = lengths.by_ref().take(line.saturating_sub(1)).map(|length| length + 1).sum();
        (start, start + lengths.next().unwrap_or(0))
    }
}
