//! The calculator: the availability of an architecture, the evaluation of a real system, and the adviser.
//!
//! It replaces the whole page, and each of its tabs has an address.

mod adviser;
mod cards;
mod diagram;
mod editor;
mod evaluate;
mod fields;
mod in_lesson;
mod math;
mod overrides;
mod page;
mod ranking;
#[cfg(test)]
mod tests;
mod years;

use ha_lab_theory::explore::{Architecture, Basis, Input};
use ha_lab_view::calculator::{Calculator, Field};
use ha_lab_view::evaluate::Form;
use yew::Html;

use self::adviser::{Adviser, AdviserMsg};
use self::editor::EditorMsg;
use self::evaluate::EvaluateMsg;
pub use self::in_lesson::LessonCalculator;
use crate::core::{CalculatorTab, Effect, Event, Feature, Key, Lab, Link, Page, Shortcut, Slot, Slots};
use crate::widgets::years::{Years, YearsMsg};

#[derive(Default)]
pub struct CalculatorPage {
    /// The inputs and results, once the page has been opened.
    state: Option<State>,
}

struct State {
    /// The architecture and its inputs. All tabs share some of them.
    calculator: Calculator,
    evaluation: Form,
    adviser: Adviser,
    years: Years,
}

#[derive(Clone)]
pub enum Msg {
    /// Chooses an architecture.
    Architecture(Architecture),
    /// Chooses whether up times are entered as MTTF or as MTBF.
    Basis(Basis),
    /// The text of a field.
    Text(Field, String),
    /// The step of a field's slider.
    Slide(Field, u32),
    /// The index of a field's unit.
    Unit(Field, usize),
    /// Chooses the input that the chart varies.
    Sweep(Input),
    /// Switches to the block diagram.
    ShowDiagram,
    Editor(EditorMsg),
    Evaluate(EvaluateMsg),
    Adviser(AdviserMsg),
    Years(YearsMsg),
}

impl Feature for CalculatorPage {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let Some(state) = &mut self.state else { return Vec::new() };
        let calculator = &mut state.calculator;
        match msg {
            Msg::Architecture(architecture) => calculator.choose(architecture),
            Msg::Basis(basis) => calculator.count_from(basis),
            Msg::Text(field, text) => calculator.type_in(field, text),
            Msg::Slide(field, step) => calculator.slide(field, step),
            Msg::Unit(field, unit) => calculator.measure(field, unit),
            Msg::Sweep(input) => calculator.moved = input,
            Msg::ShowDiagram => editor::open(calculator, lab.lang),
            Msg::Editor(edit) => editor::update(calculator, edit, lab.lang),
            Msg::Evaluate(msg) => return evaluate::update(&mut state.evaluation, calculator, msg, lab.lang),
            Msg::Adviser(msg) => return state.adviser.update(calculator, msg, link),
            Msg::Years(msg) => {
                years::update(&mut state.years, calculator, msg, link);
                return Vec::new();
            }
        }
        if let Some(editor) = calculator.board() {
            editor::store(editor);
        }
        state.recompute(lab.page);
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::PageChanged) && lab.page != Page::Lab {
            self.state.get_or_insert_with(State::new).recompute(lab.page);
        }
        match (event, self.state.as_mut().and_then(|state| state.calculator.board_mut())) {
            (Event::LanguageChanged, Some(editor)) => editor.speak(lab.lang),
            (Event::Rendered, Some(editor)) if lab.page != Page::Lab => diagram::reveal_selection(editor),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let (Slot::Page, Page::Calculator(tab)) = (slot, lab.page) else { return None };
        Some(page::view(self.state.as_ref()?, tab, lab, link, slots))
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        let has_diagram =
            lab.page == Page::CALCULATOR && self.state.as_ref().is_some_and(|state| state.calculator.board().is_some());
        match key.name.as_str() {
            "u" if has_diagram => Shortcut::Send(Msg::Editor(EditorMsg::Undo)),
            "U" if has_diagram => Shortcut::Send(Msg::Editor(EditorMsg::Redo)),
            _ => Shortcut::Unhandled,
        }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Years(YearsMsg::Worker(_)))
    }
}

impl State {
    fn new() -> Self {
        Self {
            calculator: Calculator::new(),
            evaluation: Form::default(),
            adviser: Adviser::default(),
            years: Years::default(),
        }
    }

    /// Updates the results of the open tab from the shared inputs.
    fn recompute(&mut self, page: Page) {
        match page {
            Page::Calculator(CalculatorTab::Evaluate) => self.evaluation.settle(self.calculator.budget),
            Page::Calculator(CalculatorTab::Choose) => self.adviser.update_sizings(&self.calculator),
            Page::Calculator(CalculatorTab::Compute) | Page::Lab => {}
        }
    }
}

/// Returns the name of the current model, for the names of saved files.
fn model_name(calculator: &Calculator) -> &'static str {
    if calculator.board().is_some() { "blocks" } else { calculator.shown.architecture.name() }
}
