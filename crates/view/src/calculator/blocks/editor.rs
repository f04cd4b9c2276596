//! The state of the block diagram editor: the selected block and its fields, the undo history, and the last valid
//! result.
//!
//! An invalid value stays in its field with an error, while the diagram keeps the last valid one. The invalid text
//! follows its block through other edits until the user corrects it or undoes it.

use ha_lab_text::{Lang, calculator};
use ha_lab_theory::blocks::{ARCHITECTURES, Answer, Block, BlockError, BlockPath, Kind, KnownPart, to_request};
use ha_lab_theory::explore::{self, Amount, FormulaParts, Input, Time};
use ha_lab_theory::models::Model;
use ha_lab_theory::{Problem, Range, Request, Share, ValidationError, limits};
use ha_lab_typed::NoText;

use super::drafts::{Drafts, has_error};
use super::edit::{self, Edit, PartKind};
use super::example::{Example, example};
use super::layout::{DiagramLayout, Direction};
use crate::calculator::{Field, FieldState};

/// Seconds per hour.
const HOUR_S: f64 = 3_600.0;
/// Maximum number of undo steps.
const MAX_UNDO: usize = 100;

/// Why an edit was rejected, or why the diagram has no result.
#[derive(Clone, Debug, PartialEq)]
pub enum EditorError {
    /// The diagram has no blocks.
    Empty,
    /// The edit would exceed the maximum number of blocks.
    TooMany,
    /// The edit would exceed the maximum nesting depth.
    TooDeep,
    /// The result for a block, or for the whole diagram, is out of numeric range.
    Refused(BlockError),
}

/// The block diagram editor.
#[derive(Clone, Debug, PartialEq)]
pub struct Editor {
    /// The diagram. The root is always a series.
    pub root: Block,
    /// The path to the selected block. Empty if nothing is selected.
    pub spot: BlockPath,
    /// The fields of the selected block.
    pub entries: Vec<FieldState>,
    /// The diagram that `answer` was computed for.
    pub shown: Block,
    /// The last valid result.
    pub answer: Answer,
    /// The overall availability if the weakest block had a tenth of its downtime.
    pub better: Option<Share>,
    /// `answer`, in the form that the calculator uses for architectures.
    pub whole: explore::Answer,
    /// The current error.
    pub told: Option<EditorError>,
    /// The errors in the file that was opened last.
    pub file: Option<Vec<Problem>>,
    /// Invalid input in blocks that aren't selected.
    drafts: Drafts,
    undo_stack: Vec<UndoState>,
    redo_stack: Vec<UndoState>,
    /// The field being typed into. Consecutive changes to it are one undo step.
    typing: Option<&'static str>,
    /// The example and its language, until the user edits it.
    unedited_example: Option<(Example, Lang)>,
}

/// An entry of the undo history.
#[derive(Clone, Debug, PartialEq)]
struct UndoState {
    root: Block,
    spot: BlockPath,
    drafts: Drafts,
}

fn to_calculator_answer(answer: &Answer) -> explore::Answer {
    explore::Answer {
        availability: answer.availability,
        outages_per_year: answer.per_year(),
        causes: Vec::new(),
        in_full: None,
        parts: FormulaParts::default(),
    }
}

fn one_nine_better(root: &Block, answer: &Answer) -> Option<Share> {
    let weakest = &answer.blocks[answer.weakest];
    root.with(&weakest.spot, Share::but(weakest.availability.down / 10.0))
}

impl Editor {
    /// Creates an editor that shows the first example.
    pub fn new(lang: Lang) -> Self {
        let root = example(lang);
        let answer = root.answer().expect("the example is valid");
        let mut editor = Self {
            shown: root.clone(),
            whole: to_calculator_answer(&answer),
            better: one_nine_better(&root, &answer),
            answer,
            root,
            spot: Vec::new(),
            entries: Vec::new(),
            told: None,
            file: None,
            drafts: Drafts::default(),
            undo_stack: Vec::new(),
            redo_stack: Vec::new(),
            typing: None,
            unedited_example: Some((Example::Shop, lang)),
        };
        editor.look(editor.answer.blocks[editor.answer.weakest].spot.clone());
        editor
    }

    /// Translates the diagram, if it is still an unedited example.
    pub fn speak(&mut self, lang: Lang) {
        let Some((example_kind, _)) = self.unedited_example.filter(|(_, current)| *current != lang) else { return };
        self.drafts = self.all_drafts();
        self.entries.clear();
        (self.root, self.unedited_example) = (example_kind.block(lang), Some((example_kind, lang)));
        (self.undo_stack, self.redo_stack) = (Vec::new(), Vec::new());
        self.recompute();
        self.look(self.spot.clone());
    }

    /// Returns the selected block.
    pub fn here(&self) -> Option<&Block> {
        if self.spot.is_empty() { None } else { self.root.at(&self.spot) }
    }

    /// Returns the current error message.
    pub fn says(&self, lang: Lang) -> Option<String> {
        let w = lang.numbers();
        let Some(error) = &self.told else {
            let unused = self.root.at(self.drafts.first()?)?;
            return Some(calculator::unused(lang, &calculator::block(lang, unused)));
        };
        Some(match error {
            EditorError::Empty => w.b_empty.into(),
            EditorError::TooMany => w.b_too_many.into(),
            EditorError::TooDeep => w.b_too_deep.into(),
            EditorError::Refused(BlockError { spot: path, wrong: reason }) => {
                let reason = calculator::wrong(lang, reason, Amount::Factor);
                match self.root.at(path).filter(|_| !path.is_empty()) {
                    Some(block) => calculator::refused(lang, &calculator::block(lang, block), &reason),
                    None => reason,
                }
            }
        })
    }

    /// Whether the result is up to date and all fields are valid.
    pub fn is_good(&self) -> bool {
        self.shown == self.root && self.drafts.first().is_none() && !has_error(&self.entries)
    }

    /// Whether a block has an invalid field.
    pub fn is_wrong_at(&self, path: &[usize]) -> bool {
        if path == self.spot { has_error(&self.entries) } else { self.drafts.has(path) }
    }

    /// Selects a block.
    pub fn look(&mut self, path: BlockPath) {
        self.drafts = self.all_drafts();
        self.spot = if self.root.at(&path).is_some() { path } else { Vec::new() };
        self.typing = None;
        self.file = None;
        self.fill_fields();
    }

    /// Returns the drafts, including the selected block's.
    fn all_drafts(&self) -> Drafts {
        let mut drafts = self.drafts.clone();
        drafts.put(&self.spot, &self.entries);
        drafts
    }

    /// Moves the selection in a direction.
    pub fn walk(&mut self, direction: Direction) {
        if let Some(path) = DiagramLayout::of(&self.root).towards(&self.spot, direction) {
            self.look(path);
        }
    }

    /// Whether an edit applies to the selected block.
    pub fn can(&self, edit: &Edit) -> bool {
        edit::apply(&self.root, &self.spot, edit).is_some()
    }

    /// Applies an edit to the selected block.
    pub fn act(&mut self, edit: &Edit) {
        let Some((root, path)) = edit::apply(&self.root, &self.spot, edit) else { return };
        self.told = None;
        if root.count() > limits::BLOCKS {
            self.told = Some(EditorError::TooMany);
        } else if root.depth() > limits::BLOCK_DEPTH {
            self.told = Some(EditorError::TooDeep);
        } else if root != self.root {
            self.push_undo(matches!(edit, Edit::Rename(_)).then_some("name"));
            if matches!(edit, Edit::Rename(_)) {
                self.root = root;
            } else {
                self.drafts = self.all_drafts().after(&self.root, &self.spot, edit);
                (self.root, self.spot) = (root, path);
                self.fill_fields();
            }
            self.recompute();
        }
        self.forget_example_if_edited();
    }

    /// Clears `unedited_example` if the diagram differs from the example. The page saves an edited diagram and doesn't
    /// translate it.
    fn forget_example_if_edited(&mut self) {
        self.unedited_example =
            self.unedited_example.filter(|(example_kind, lang)| self.root == example_kind.block(*lang));
    }

    /// Returns an unused block name: `stem` and a number.
    pub fn fresh_name(&self, stem: &str) -> String {
        fn has(block: &Block, name: &str) -> bool {
            block.name == name || block.blocks().iter().any(|block| has(block, name))
        }
        let names = (1..=limits::BLOCKS + 1).map(|number| format!("{stem} {number}"));
        names.into_iter().find(|name| !has(&self.root, name)).unwrap_or_default()
    }

    /// Undoes the last edit.
    pub fn undo(&mut self) {
        if let Some(before) = self.undo_stack.pop() {
            let current = self.restore(before);
            self.redo_stack.push(current);
        }
    }

    /// Redoes the last undone edit.
    pub fn redo(&mut self) {
        if let Some(after) = self.redo_stack.pop() {
            let current = self.restore(after);
            self.undo_stack.push(current);
        }
    }

    /// Whether undo and redo are available, in that order.
    pub fn can_undo(&self) -> (bool, bool) {
        (!self.undo_stack.is_empty(), !self.redo_stack.is_empty())
    }

    /// Replaces the diagram.
    pub fn replace(&mut self, root: Block) {
        let is_series = matches!(root.kind, Kind::Series(_));
        let root = if is_series { root } else { Block::series("", vec![root]) };
        self.push_undo(None);
        (self.root, self.unedited_example) = (root, None);
        self.drafts = Drafts::default();
        self.entries.clear();
        self.recompute();
        self.look(self.answer.blocks[self.answer.weakest].spot.clone());
    }

    /// Replaces the diagram with an example.
    pub fn begin_again(&mut self, example_kind: Example, lang: Lang) {
        self.replace(example_kind.block(lang));
        self.unedited_example = Some((example_kind, lang));
    }

    /// Opens a file. If it is invalid, sets `file` and keeps the diagram.
    pub fn open(&mut self, text: Option<&str>) {
        match text.map(parse_diagram) {
            Some(Ok(root)) => self.replace(root),
            Some(Err(problems)) => self.file = Some(problems),
            None => self.refuse(NoText::Unreadable),
        }
    }

    /// Reports a file that couldn't be read as text.
    pub fn refuse(&mut self, reason: NoText) {
        self.file = Some(vec![Problem { field: String::new(), wrong: ValidationError::NoText(reason) }]);
    }

    /// Restores the diagram of an earlier visit. Does nothing if it is invalid.
    pub fn resume(&mut self, stored: &str) {
        if let Ok(root) = parse_diagram(stored) {
            self.start_with(root);
        }
    }

    /// Replaces the diagram, and clears the undo history.
    pub fn start_with(&mut self, root: Block) {
        self.replace(root);
        self.undo_stack.clear();
    }

    /// Whether the diagram is this example, unedited.
    pub fn is_example(&self, example_kind: Example) -> bool {
        self.unedited_example.is_some_and(|(current, _)| current == example_kind)
    }

    /// Serializes the diagram in the format that `halab theory` reads.
    pub fn written(&self) -> String {
        to_request(&self.root)
    }

    /// Sets a field's text.
    pub fn type_in(&mut self, field: Field, text: String) {
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.field == field) {
            entry.text = text;
            self.commit_fields(field);
        }
    }

    /// Sets a field from its slider.
    pub fn slide(&mut self, field: Field, step: u32) {
        let nodes = self.nodes();
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.field == field) {
            entry.slide(step, nodes);
            self.commit_fields(field);
        }
    }

    /// Changes a field's unit and keeps its value.
    pub fn measure(&mut self, field: Field, unit: usize) {
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.field == field) {
            entry.measure(unit);
            self.commit_fields(field);
        }
    }

    /// Returns the number of nodes in the selected block, which limits its sliders.
    pub fn nodes(&self) -> u32 {
        match self.here().map(|block| &block.kind) {
            Some(Kind::Built(inputs)) => inputs.nodes(),
            Some(Kind::Parallel { blocks, .. }) => blocks.len() as u32,
            _ => 1,
        }
    }

    /// Returns the kind of the selected block, or `None` for a group or an empty selection.
    pub fn is(&self) -> Option<PartKind> {
        match &self.here()?.kind {
            Kind::Part(_) => Some(PartKind::Part),
            Kind::Known(known) => Some(if known.mttr_hours > 0.0 { PartKind::Known } else { PartKind::Promised }),
            Kind::Built(inputs) => Some(PartKind::Built(inputs.architecture)),
            Kind::Series(_) | Kind::Parallel { .. } => None,
        }
    }

    /// Returns all kinds of leaf block, in menu order.
    pub fn kinds() -> Vec<PartKind> {
        [PartKind::Part, PartKind::Known, PartKind::Promised]
            .into_iter()
            .chain(ARCHITECTURES.map(PartKind::Built))
            .collect()
    }

    fn restore(&mut self, UndoState { root, spot: path, drafts }: UndoState) -> UndoState {
        let drafts_now = self.all_drafts();
        let root = std::mem::replace(&mut self.root, root);
        let before = UndoState { root, spot: self.spot.clone(), drafts: drafts_now };
        self.drafts = drafts;
        self.entries.clear();
        self.recompute();
        self.look(path);
        self.forget_example_if_edited();
        before
    }

    /// Pushes the current state onto the undo history, unless the user is still typing in the same field.
    fn push_undo(&mut self, typing: Option<&'static str>) {
        self.redo_stack.clear();
        if typing.is_some() && typing == self.typing {
            return;
        }
        self.typing = typing;
        let (root, path) = (self.root.clone(), self.spot.clone());
        self.undo_stack.push(UndoState { root, spot: path, drafts: self.all_drafts() });
        if self.undo_stack.len() > MAX_UNDO {
            self.undo_stack.remove(0);
        }
    }

    /// Fills the fields from the selected block's draft, or else from the block.
    fn fill_fields(&mut self) {
        if let Some(entries) = self.drafts.take(&self.spot) {
            self.entries = entries;
            // The draft may have become valid, for example "4 needed" in a group that has grown to four.
            if let Some(field) = self.entries.iter().find(|entry| entry.wrong.is_some()).map(|entry| entry.field) {
                self.commit_fields(field);
            }
            return;
        }
        let time = |input: Input, hours: f64| FieldState::of(Field::Input(input), hours * HOUR_S, Time::Hour);
        let Some(block) = self.here() else {
            self.entries.clear();
            return;
        };
        self.entries = match &block.kind {
            Kind::Part(part) => vec![time(Input::Mttf, part.mttf_hours), time(Input::Mttr, part.mttr_hours)],
            Kind::Known(known) => {
                let availability = FieldState::of(Field::Availability, known.availability.up, Time::Hour);
                let mttr = (known.mttr_hours > 0.0).then(|| time(Input::Mttr, known.mttr_hours));
                [availability].into_iter().chain(mttr).collect()
            }
            Kind::Built(inputs) => {
                let all = inputs.architecture.inputs().iter();
                all.map(|input| FieldState::of(Field::Input(*input), inputs.get(*input), input.unit())).collect()
            }
            Kind::Parallel { needed, .. } => {
                vec![FieldState::of(Field::Input(Input::Needed), f64::from(*needed), Time::Hour)]
            }
            Kind::Series(_) => Vec::new(),
        };
    }

    /// Writes the fields to the diagram, if they are valid.
    fn commit_fields(&mut self, field: Field) {
        self.told = None;
        let typed = self.read();
        let is_incomplete = self.entries.iter().any(|entry| entry.field == field && entry.is_incomplete());
        if let (true, Some(before)) = (is_incomplete && self.typing == Some(field.name()), self.undo_stack.last()) {
            // The number is incomplete, so also revert the digits typed before, such as the "1" of "1,0".
            self.root = before.root.clone();
            return self.recompute();
        }
        if let Some(kind) = typed {
            if self.here().is_some_and(|block| block.kind == kind) {
                return self.recompute();
            }
            self.push_undo(Some(field.name()));
            self.unedited_example = None;
            if let Some(block) = self.root.at_mut(&self.spot) {
                block.kind = kind;
            }
            self.recompute();
        }
    }

    /// Parses the fields into a block. If any is invalid, marks it and returns `None`.
    fn read(&mut self) -> Option<Kind> {
        for entry in &mut self.entries {
            match entry.read() {
                Ok(value) => (entry.value, entry.wrong) = (value, None),
                Err(error) => entry.wrong = Some(error),
            }
        }
        let mut kind = self.here()?.kind.clone();
        for entry in self.entries.iter_mut().filter(|entry| entry.wrong.is_none()) {
            put_value(&mut kind, entry);
        }
        if has_error(&self.entries) {
            return None;
        }
        if let Kind::Built(inputs) = &kind
            && let Err(errors) = inputs.answer()
        {
            for input_error in errors {
                let is_affected =
                    |entry: &&mut FieldState| input_error.input.is_none_or(|input| entry.field == Field::Input(input));
                if let Some(entry) = self.entries.iter_mut().find(is_affected) {
                    entry.wrong = Some(input_error.wrong);
                }
            }
            return None;
        }
        Some(kind)
    }

    /// Recomputes the result, or sets the error.
    fn recompute(&mut self) {
        if self.root.blocks().is_empty() {
            self.told = Some(EditorError::Empty);
            return;
        }
        match self.root.answer() {
            Ok(answer) => {
                (self.whole, self.better) = (to_calculator_answer(&answer), one_nine_better(&self.root, &answer));
                (self.answer, self.shown, self.told) = (answer, self.root.clone(), None);
            }
            Err(refusal) => self.told = Some(EditorError::Refused(refusal)),
        }
    }
}

/// Writes a field's value to a block.
fn put_value(kind: &mut Kind, entry: &mut FieldState) {
    let (field, value) = (entry.field, entry.value);
    let hours = value / HOUR_S;
    match (kind, field) {
        (Kind::Part(part), Field::Input(Input::Mttf)) => part.mttf_hours = hours,
        (Kind::Part(part), Field::Input(Input::Mttr)) => part.mttr_hours = hours,
        (Kind::Known(known), Field::Input(Input::Mttr)) => known.mttr_hours = hours,
        // Skip an unchanged value: the stored unavailability is more precise than `1 - value`.
        (Kind::Known(KnownPart { availability, .. }), Field::Availability) if (availability.up - value).abs() > 0.0 => {
            let down = ha_lab_theory::complement(value);
            *availability = Share { up: value, down };
        }
        (Kind::Built(inputs), Field::Input(input)) => inputs.set(input, value),
        (Kind::Parallel { needed, blocks }, Field::Input(Input::Needed)) => {
            let expected = Range::closed("", (1.0, blocks.len() as f64));
            if expected.has(value) {
                *needed = value as u32;
            } else {
                entry.wrong = Some(ValidationError::Range { found: value, expected });
            }
        }
        _ => {}
    }
}

/// Parses a diagram file.
fn parse_diagram(text: &str) -> Result<Block, Vec<Problem>> {
    match Request::parse(text)?.model {
        Model::Composite(composite) => Ok(composite.block),
        other => {
            let error = ValidationError::Family { found: format!("\"{}\"", other.family()), right: vec!["composite"] };
            Err(vec![Problem { field: "family".into(), wrong: error }])
        }
    }
}

#[cfg(test)]
mod tests;
