//! The layout of the calculator's page.

use ha_lab_view::text::choose::ChooseTexts;
use ha_lab_view::text::evaluate::EvaluateTexts;
use yew::{Html, MouseEvent, html};

use super::{Msg, State, adviser, cards, diagram, evaluate, fields, math, ranking, years};
use crate::browser;
use crate::core::{CalculatorTab, Lab, Link, Page, Slots};
use crate::widgets::charts::CHART_STYLE;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms_style;
use crate::widgets::{dialog, header};

/// The additional styles of the evaluation and adviser tabs.
const TABS_STYLE: &str = include_str!("../../../../../assets/styles/advice.css");

fn tabs(lab: &Lab, current: CalculatorTab) -> Html {
    let t = EvaluateTexts::of(lab.lang());
    let name = |tab: CalculatorTab| match tab {
        CalculatorTab::Compute => t.compute,
        CalculatorTab::Evaluate => t.nav,
        CalculatorTab::Choose => ChooseTexts::of(lab.lang()).nav,
    };
    html! {
        <nav class="views n-parts" aria-label={t.ways}>
            { for CalculatorTab::ALL.into_iter().map(|tab| html! {
                <a href={Page::Calculator(tab).hash()} data-testid={format!("part-{}", &Page::Calculator(tab).hash()[1..])}
                    aria-current={(tab == current).then_some("page")}>{ name(tab) }</a>
            }) }
        </nav>
    }
}

/// Renders the whole page.
pub fn view(state: &State, tab: CalculatorTab, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let State { calculator, lab_system, evaluation, adviser, years, .. } = state;
    let w = lab.lang().numbers();
    let skip = |event: MouseEvent| {
        // Following the link would change the fragment, which selects the page.
        event.prevent_default();
        browser::focus("n-result");
    };
    html! {
        <div class="app on-numbers">
            <Styles css={CHART_STYLE} />
            { terms_style() }
            <a class="skip" href="#n-result" onclick={skip}>{ w.skip }</a>
            <header class="head">
                { header::brand(lab.lang()) }
                { header::nav(lab, &link.effects) }
                <h1 class="grow">{ w.title }</h1>
                { tabs(lab, tab) }
                { header::preferences(lab, &link.effects) }
            </header>
            if tab != CalculatorTab::Compute { <Styles css={TABS_STYLE} /> }
            if tab == CalculatorTab::Evaluate {
                { evaluate::view(calculator, evaluation, lab, link) }
            } else if tab == CalculatorTab::Choose {
                { adviser::view(calculator, adviser, lab, link) }
            } else {
                <main class="numbers">
                    { fields::inputs(calculator, lab_system.view(calculator, lab, link), lab, link) }
                    <div class="n-out">
                        { cards::result(calculator, lab) }
                        <div class="n-cards">
                            if let Some(editor) = calculator.board() {
                                { diagram::card(editor, lab, link) }
                                { ranking::improvement(editor, lab) }
                                { cards::budget(calculator, lab, link) }
                                { ranking::without_repair(editor, lab) }
                                { ranking::card(editor, lab) }
                                { years::view(calculator, years, lab, link) }
                                { math::of_diagram(editor, lab) }
                            } else {
                                { cards::causes(calculator, lab) }
                                { cards::sweep(calculator, lab, link) }
                                { cards::nodes(calculator, lab) }
                                { cards::budget(calculator, lab, link) }
                                { years::view(calculator, years, lab, link) }
                                { math::card(calculator, lab) }
                                { cards::article(calculator, lab, link) }
                            }
                        </div>
                    </div>
                </main>
            }
            { dialog::overlays(lab, slots) }
            <div class="sr" role="status" aria-live="polite">
                { match tab {
                    CalculatorTab::Compute => cards::announcement(calculator, lab),
                    CalculatorTab::Evaluate => evaluate::announcement(evaluation, lab),
                    CalculatorTab::Choose => String::new(),
                } }
            </div>
        </div>
    }
}
