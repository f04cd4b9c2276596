//! The layout of the calculator's page.

use yew::{Html, MouseEvent, html};

use super::{Msg, State, adviser, cards, diagram, evaluate, fields, math, ranking, years};
use crate::browser;
use crate::core::{CalculatorTab, Lab, Link, Page, Slots};
use crate::widgets::charts::CHART_STYLE;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms_style;
use crate::widgets::{dialog, header};

/// What is added to it for the other parts.
const PARTS_STYLE: &str = include_str!("../../../../../assets/styles/advice.css");

/// The links to the parts of this view.
fn tabs(lab: &Lab, current: CalculatorTab) -> Html {
    let t = lab.lang.evaluate();
    let name = |part: CalculatorTab| match part {
        CalculatorTab::Compute => t.compute,
        CalculatorTab::Evaluate => t.nav,
        CalculatorTab::Choose => lab.lang.choose().nav,
    };
    html! {
        <nav class="views n-parts" aria-label={t.ways}>
            { for CalculatorTab::ALL.into_iter().map(|part| html! {
                <a href={Page::Calculator(part).hash()} data-testid={format!("part-{}", &Page::Calculator(part).hash()[1..])}
                    aria-current={(part == current).then_some("page")}>{ name(part) }</a>
            }) }
        </nav>
    }
}

/// The whole page in this view.
pub fn view(state: &State, tab: CalculatorTab, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let State { desk, evaluation, adviser, years } = state;
    let w = lab.lang.numbers();
    let skip = |event: MouseEvent| {
        // A link to the result would lead away from this view.
        event.prevent_default();
        browser::focus("n-result");
    };
    html! {
        <div class="app on-numbers">
            <Styles css={CHART_STYLE} />
            { terms_style() }
            <a class="skip" href="#n-result" onclick={skip}>{ w.skip }</a>
            <header class="head">
                { header::brand(lab.lang) }
                { header::nav(lab, &link.effects) }
                <h1 class="grow">{ w.title }</h1>
                { tabs(lab, tab) }
                { header::preferences(lab, &link.effects) }
            </header>
            if tab != CalculatorTab::Compute { <Styles css={PARTS_STYLE} /> }
            if tab == CalculatorTab::Evaluate {
                { evaluate::view(lab, desk, evaluation, link) }
            } else if tab == CalculatorTab::Choose {
                { adviser::view(lab, desk, adviser, link) }
            } else {
            <main class="numbers">
                { fields::inputs(lab, desk, link) }
                <div class="n-out">
                    { cards::result(lab, desk) }
                    <div class="n-cards">
                        if let Some(board) = desk.board() {
                            { diagram::card(lab, board, link) }
                            { ranking::help(lab, board) }
                            { cards::budget(lab, desk, link) }
                            { ranking::alone(lab, board) }
                            { ranking::card(lab, board) }
                            { years::view(lab, desk, years, link) }
                            { math::of_diagram(lab, board) }
                        } else {
                            { cards::causes(lab, desk) }
                            { cards::sweep(lab, desk, link) }
                            { cards::nodes(lab, desk) }
                            { cards::budget(lab, desk, link) }
                            { years::view(lab, desk, years, link) }
                            { math::card(lab, desk) }
                            { cards::article(lab, desk, link) }
                        }
                    </div>
                </div>
            </main>
            }
            { dialog::overlays(lab, slots) }
            <div class="sr" role="status" aria-live="polite">
                { match tab {
                    CalculatorTab::Compute => cards::spoken(lab, desk),
                    CalculatorTab::Evaluate => evaluate::spoken(lab, evaluation),
                    CalculatorTab::Choose => String::new(),
                } }
            </div>
        </div>
    }
}
