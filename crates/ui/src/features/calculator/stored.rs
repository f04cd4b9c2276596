//! What the calculator stores: its inputs for this tab, and the user's block diagram for later visits.

use ha_lab_view::calculator::Calculator;
use ha_lab_view::calculator::blocks::Example;
use ha_lab_view::calculator::evaluate::Form;
use serde_json::{Value, json};

use super::adviser::Adviser;
use super::lab_system::LabSystem;
use super::{State, editor};
use crate::browser::Store;
use crate::core::Lab;
use crate::widgets::years::Years;

/// The tab storage key of the inputs.
const INPUTS_KEY: &str = "calculator";

impl State {
    /// Returns the calculator with the inputs from before a reload, or else with the defaults.
    pub(super) fn restore(lab: &Lab) -> Self {
        let stored = Store::Tab.get(INPUTS_KEY).filter(|_| !lab.is_embedded());
        let stored: Value = stored.and_then(|json| json.parse().ok()).unwrap_or_default();
        let choices = stored["adviser"].as_array().into_iter().flatten();
        let mut state = Self {
            calculator: Calculator::from_stored(&stored["calculator"]),
            lab_system: LabSystem::default(),
            stored_diagram: editor::document(),
            has_unsaved_inputs: false,
            is_diagram_hidden: false,
            evaluation: Form::from_stored(&stored["incidents"]),
            adviser: Adviser::with_choices(choices.map(|index| Some(index.as_u64()? as usize))),
            years: Years::default(),
        };
        state.lab_system.is_edited = stored["is_edited"] == true;
        match stored["diagram"].as_str() {
            Some("lab") => state.lab_system.show(&mut state.calculator, lab),
            Some(_) => editor::open(&mut state.calculator, lab.lang()),
            None => {}
        }
        state
    }

    pub(super) fn save(&mut self, lab: &Lab) {
        if self.stored_diagram.is_changed() {
            self.store_diagram();
        }
        if std::mem::take(&mut self.has_unsaved_inputs) && !lab.is_embedded() {
            let has_diagram = self.calculator.board().is_some() || self.is_diagram_hidden;
            let inputs = json!({
                "calculator": self.calculator.to_stored(),
                "incidents": self.evaluation.to_stored(),
                "adviser": self.adviser.choices,
                "diagram": has_diagram.then(|| if self.lab_system.is_shown(&self.calculator) { "lab" } else { "own" }),
                "is_edited": self.lab_system.is_edited,
            });
            Store::Tab.set(INPUTS_KEY, &inputs.to_string());
        }
    }

    /// Shows the diagram that another tab has stored. Undo returns to this tab's.
    pub(super) fn follow_diagram(&mut self) {
        if let Some(editor) = self.calculator.board_mut()
            && let Some(text) = self.stored_diagram.read().filter(|text| !text.is_empty())
        {
            editor.open(Some(text));
        }
    }

    /// Stores the diagram for the next visit, unless it is the default example or the lab's system.
    pub(super) fn store_diagram(&mut self) {
        self.follow_diagram();
        if let Some(editor) = self.calculator.board() {
            let is_own = !self.lab_system.is_shown(&self.calculator) && !editor.is_example(Example::Shop);
            self.stored_diagram.write(if is_own { editor.written() } else { String::new() });
        }
    }
}
