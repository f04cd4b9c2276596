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
mod lab_system;
mod math;
mod overrides;
mod page;
#[cfg(test)]
mod page_tests;
mod ranking;
mod stored;
#[cfg(test)]
mod tests;
mod years;

use ha_lab_theory::explore::{Architecture, Basis, Input};
use ha_lab_view::calculator::evaluate::Form;
use ha_lab_view::calculator::{Calculator, Field};
use yew::Html;

use self::adviser::{Adviser, AdviserMsg};
use self::editor::EditorMsg;
use self::evaluate::EvaluateMsg;
pub use self::in_lesson::LessonCalculator;
use self::lab_system::LabSystem;
use crate::browser::{Document, store};
use crate::core::{CalculatorTab, Effect, Event, Feature, Key, Lab, Link, Page, Shortcut, Slot, Slots};
use crate::widgets::years::{Years, YearsMsg};

#[derive(Default)]
pub struct CalculatorPage {
    /// The inputs and results, once the page has been opened.
    state: Option<State>,
    is_open: bool,
    /// The architecture that the page is about to open with.
    wanted: Option<Architecture>,
}

struct State {
    /// The architecture and its inputs. All tabs share some of them.
    calculator: Calculator,
    lab_system: LabSystem,
    stored_diagram: Document,
    has_unsaved_inputs: bool,
    /// Whether the block diagram is put aside while the adviser is open.
    is_diagram_hidden: bool,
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
    /// Shows the block diagram of the system in the lab.
    ShowLabSystem,
    Editor(EditorMsg),
    Evaluate(EvaluateMsg),
    Adviser(AdviserMsg),
    Years(YearsMsg),
}

impl Feature for CalculatorPage {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let Some(state) = &mut self.state else { return Vec::new() };
        state.lab_system.is_edited = true;
        if !matches!(msg, Msg::Years(_) | Msg::Adviser(AdviserMsg::Continue)) {
            state.change();
        }
        let calculator = &mut state.calculator;
        match msg {
            Msg::Architecture(architecture) => calculator.choose(architecture),
            Msg::Basis(basis) => calculator.count_from(basis),
            Msg::Text(field, text) => calculator.type_in(field, text),
            Msg::Slide(field, step) => calculator.slide(field, step),
            Msg::Unit(field, unit) => calculator.measure(field, unit),
            Msg::Sweep(input) => calculator.moved = input,
            Msg::ShowDiagram => editor::open(calculator, lab.lang()),
            Msg::ShowLabSystem => state.lab_system.show(calculator, lab),
            Msg::Editor(edit) => editor::update(calculator, edit, lab.lang()),
            Msg::Evaluate(msg) => return evaluate::update(&mut state.evaluation, calculator, msg, lab.lang()),
            Msg::Adviser(msg) => return state.adviser.update(calculator, msg, link),
            Msg::Years(msg) => {
                years::update(&mut state.years, calculator, msg, link);
                return Vec::new();
            }
        }
        state.store_diagram();
        state.recompute(lab.page());
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match (event, &mut self.state) {
            (Event::ArchitectureChosen(architecture), _) => {
                self.wanted = Some(*architecture);
                self.change_page(lab);
                return vec![Effect::CloseDialog, Effect::Navigate(Page::CALCULATOR)];
            }
            (Event::DiagramOpened(text), state) => {
                state.get_or_insert_with(|| State::restore(lab));
                let open = [Msg::ShowDiagram, Msg::Editor(EditorMsg::OpenFile(Ok(text.to_string())))];
                let effects = open.into_iter().flat_map(|msg| self.update(msg, lab, link));
                return effects.chain([Effect::CloseDialog, Effect::Navigate(Page::CALCULATOR)]).collect();
            }
            (Event::PageChanged, _) => self.change_page(lab),
            (Event::StoredElsewhere, Some(state)) => state.follow_diagram(),
            (Event::Saving, Some(state)) => state.save(lab),
            (Event::LanguageChanged, Some(state)) if state.lab_system.is_shown(&state.calculator) => {
                state.lab_system.show(&mut state.calculator, lab);
            }
            _ => {}
        }
        match (event, self.state.as_mut().and_then(|state| state.calculator.board_mut())) {
            (Event::LanguageChanged, Some(editor)) => editor.speak(lab.lang()),
            (Event::Rendered, Some(editor)) if lab.page() != Page::Lab => diagram::reveal_selection(editor),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let (Slot::Page, Page::Calculator(tab)) = (slot, lab.page()) else { return None };
        Some(page::view(self.state.as_ref()?, tab, lab, link, slots))
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        let has_diagram = lab.page() == Page::CALCULATOR
            && self.state.as_ref().is_some_and(|state| state.calculator.board().is_some());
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

impl CalculatorPage {
    fn change_page(&mut self, lab: &Lab) {
        // A new tab with the calculator's address shows the default architecture, as links to it expect.
        let is_shown = matches!(lab.page(), Page::Calculator(_));
        let is_from_lab = !std::mem::replace(&mut self.is_open, is_shown) && lab.has_started();
        if !self.is_open {
            return;
        }
        let state = self.state.get_or_insert_with(|| State::restore(lab));
        state.change();
        let calculator = &mut state.calculator;
        if std::mem::take(&mut state.is_diagram_hidden) {
            calculator.compose(lab.lang());
        }
        if let Some(architecture) = self.wanted.take() {
            calculator.choose(architecture);
        } else if is_from_lab {
            state.lab_system.arrive(calculator, lab);
        }
        // The adviser needs the MTTF and MTTR of a node, and not those of the selected block.
        if lab.page() == Page::Calculator(CalculatorTab::Choose) && calculator.board().is_some() {
            calculator.choose(calculator.inputs.architecture);
            state.is_diagram_hidden = true;
        }
        state.recompute(lab.page());
    }
}

impl State {
    /// Schedules a save of the inputs. An incident list is too long to store on every key press.
    fn change(&mut self) {
        self.has_unsaved_inputs = true;
        store::save_soon();
    }

    /// Updates the results of the open tab from the shared inputs.
    fn recompute(&mut self, page: Page) {
        match page {
            Page::Calculator(CalculatorTab::Evaluate) => self.evaluation.settle(self.calculator.budget),
            Page::Calculator(CalculatorTab::Choose) => self.adviser.update_sizings(&self.calculator),
            Page::Calculator(CalculatorTab::Compute) | Page::Lab | Page::Drill => {}
        }
    }
}

/// Returns the name of the current model, for the names of saved files.
fn model_name(calculator: &Calculator) -> &'static str {
    if calculator.board().is_some() { "blocks" } else { calculator.shown.architecture.name() }
}
