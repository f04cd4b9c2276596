//! The calculator in a lesson: the step's model, its availability, and the inputs of the selected block.
//!
//! It has its own state, so a lesson never replaces the user's diagram.

use ha_lab_engine::lesson::{CalculatorModel, Panel};
use ha_lab_text::{Lang, calculator as i18n};
use ha_lab_theory::blocks::{Block, Kind};
use ha_lab_theory::explore::{Inputs, Period};
use ha_lab_view::calculator::Calculator;
use ha_lab_view::drawing::fixed::fixed;
use yew::{Html, html};

use super::editor::{self, EditorMsg};
use super::{Msg, cards, diagram, fields};
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::charts::CHART_STYLE;
use crate::widgets::styles::{Styles, class_list};

#[derive(Default)]
pub struct LessonCalculator {
    /// The step's model, and the calculator with the reader's changes to it.
    shown: Option<(CalculatorModel, Calculator)>,
}

impl LessonCalculator {
    fn show(&mut self, model: CalculatorModel, lang: Lang) {
        let mut calculator = Calculator::new();
        calculator.compose(lang);
        if let Some(editor) = calculator.board_mut() {
            editor.replace(model.block(lang == Lang::Zh));
            // A part has times to change, and a group doesn't.
            let mut path = editor.spot.clone();
            while editor.root.at(&path).is_some_and(|block| !block.blocks().is_empty()) {
                path.push(0);
            }
            editor.look(path);
        }
        self.shown = Some((model, calculator));
    }
}

impl Feature for LessonCalculator {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let Some((_, calculator)) = &mut self.shown else { return Vec::new() };
        match msg {
            Msg::Text(field, text) => calculator.type_in(field, text),
            Msg::Slide(field, step) => calculator.slide(field, step),
            Msg::Unit(field, unit) => calculator.measure(field, unit),
            Msg::Editor(msg @ (EditorMsg::Select(_) | EditorMsg::MoveSelection(_))) => {
                editor::update(calculator, msg, lab.lang());
            }
            _ => {}
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match (event, &self.shown) {
            (Event::ModelShown(model), _) | (Event::LanguageChanged, Some((model, _))) => {
                self.show(model.clone(), lab.lang());
            }
            (Event::Rendered, Some((_, calculator))) if lab.env().is_lesson => {
                calculator.board().into_iter().for_each(diagram::reveal_selection);
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        let (_, calculator) = self.shown.as_ref().filter(|_| slot == Slot::LessonPanel(Panel::Calculator))?;
        let (editor, answer, lang) = (calculator.board()?, calculator.said(), lab.lang());
        let downtime = i18n::time(lang, answer.downtime_s(Period::Year));
        let classes = [("l-model", true), ("single", editor.root.count() <= 2)];
        Some(html! {
            <div class={class_list(&classes)}>
                <Styles css={CHART_STYLE} />
                <dl class="l-results" aria-live="polite">
                    { cards::tile(lab, lang.numbers().availability, cards::percent(lab, answer.availability), "n-availability") }
                    { cards::tile(lab, i18n::downtime_in(lang, Period::Year), downtime, "n-downtime") }
                </dl>
                if let [Block { kind: Kind::Built(inputs), .. }] = editor.shown.blocks() {
                    { causes(inputs, lang) }
                } else {
                    <div class="l-blocks" id="b-scroll">{ diagram::picture(editor, lab, link) }</div>
                }
                <div class="l-inputs">
                    { for editor.entries.iter().map(|entry| {
                        fields::row(calculator, lab, entry.field, editor::label(lang, editor, entry.field), true, link)
                    }) }
                </div>
            </div>
        })
    }
}

/// Renders where an architecture's downtime comes from. Its diagram would be a single block.
fn causes(inputs: &Inputs, lang: Lang) -> Html {
    let Ok(answer) = inputs.answer() else { return html! {} };
    let bar = |&(cause, down): &(_, f64)| {
        let style = format!("width:{}%", fixed(100.0 * down / answer.availability.down, 1));
        html! { <p>{ i18n::cause(lang, cause) }<b>{ i18n::time(lang, down * Period::Year.seconds()) }</b><i {style}></i></p> }
    };
    html! {
        <div class="l-causes" data-testid="n-causes">
            <h2>{ i18n::architecture(lang, inputs.architecture).name }</h2>
            { for answer.causes.iter().map(bar) }
        </div>
    }
}
