//! The formula as `MathML`: with symbols, with the current values, and with a legend of the symbols.

use ha_lab_text::Lang;
use ha_lab_text::calculator::{digits, share, symbol};
use ha_lab_theory::explore::Symbol;
use ha_lab_view::calculator::Calculator;
use ha_lab_view::calculator::blocks::{self, Editor, fit};
use ha_lab_view::calculator::formula::{Line, Math, formula, name, symbols};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::math::identifier;

/// Renders the formula of an architecture.
pub fn card(calculator: &Calculator, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let lines = formula(&calculator.shown, &calculator.answer);
    let relative_error = calculator
        .answer
        .parts
        .approximation()
        .map(|approximation| approximation / calculator.answer.availability.down - 1.0);
    let space = if lang == Lang::En { " " } else { "" };
    let sign = if relative_error.is_some_and(|relative_error| relative_error < 0.0) { "−" } else { "+" };
    html! {
        <section class="n-card n-formula" data-testid="n-formula">
            <h2>{ w.formula }</h2>
            <p class="fine">{ w.formula_explain }</p>
            <div class="n-lines" tabindex="0" role="region" aria-label={w.formula}>
                { for lines.iter().map(equation) }
            </div>
            if let Some(relative_error) = relative_error {
                <p class="fine">
                    { w.formula_near }{ space }{ w.formula_off }{ " " }
                    <b data-testid="n-formula-off">{ format!("{sign}{}", share(lang, relative_error.abs(), 2)) }</b>
                    { lang.full_stop() }
                </p>
            }
            <table class="table n-symbols">
                <thead><tr>
                    <th scope="col">{ w.symbol }</th><th scope="col">{ w.meaning }</th>
                    <th scope="col">{ w.unit }</th><th scope="col">{ w.now }</th>
                </tr></thead>
                <tbody>
                    { for symbols(&lines).into_iter().map(|item| html! {
                        <tr>
                            <td>{ math(&symbol_name(item)) }</td>
                            <td>{ symbol(lang, item) }</td>
                            <td>{ if is_time(item) { w.hours } else { w.no_unit } }</td>
                            <td>{ match item.value(&calculator.shown, &calculator.answer) {
                                Some(value) => digits(value, 4),
                                None => String::from(if item == Symbol::J { w.runs } else { w.of_each }),
                            } }</td>
                        </tr>
                    }) }
                </tbody>
            </table>
        </section>
    }
}

/// Renders the formula of a block diagram.
pub fn of_diagram(editor: &Editor, lab: &Lab) -> Html {
    let w = lab.lang().numbers();
    html! {
        <section class="n-card n-formula" data-testid="n-formula">
            <h2>{ w.formula }</h2>
            <p class="fine">{ w.b_formula_explain }</p>
            <div class="n-lines" tabindex="0" role="region" aria-label={w.formula}>
                { for blocks::formula(&editor.shown, &editor.answer).iter().map(equation) }
            </div>
        </section>
    }
}

fn is_time(symbol: Symbol) -> bool {
    use Symbol as S;
    matches!(symbol, S::Mttf | S::MttfOwn | S::Mttr | S::Tf | S::Tm | S::Tt | S::Tb | S::Te)
}

/// Renders an equation. Each equals sign after the first starts a new `<math>` element, so that the line can wrap there.
fn equation(line: &Line) -> Html {
    let equals = || html! { <mo>{ if line.near { "≈" } else { "=" } }</mo> };
    let first = html! { <mrow>{ expression(&line.left) }{ equals() }{ expression(&line.symbols) }</mrow> };
    let numbers = line.numbers.iter().map(expression);
    let result = line.result.map(|result| html! { <mn>{ digits(result, 4) }</mn> });
    html! {
        <p class="n-line">
            { math(&first) }
            { for numbers.chain(result).map(|next| math(&html! { <mrow>{ equals() }{ next }</mrow> })) }
        </p>
    }
}

fn math(body: &Html) -> Html {
    html! { <math>{ body.clone() }</math> }
}

fn symbol_name(symbol: Symbol) -> Html {
    let [letters, subscript] = name(symbol);
    let letters = identifier(letters);
    if subscript.is_empty() {
        letters
    } else {
        html! { <msub>{ letters }{ identifier(subscript) }</msub> }
    }
}

/// Renders an expression as `MathML`.
fn expression(term: &Math) -> Html {
    match term {
        Math::Symbol(symbol) => symbol_name(*symbol),
        Math::Numbered(symbol, index) => html! { <msub>{ identifier(name(*symbol)[0]) }{ identifier(index) }</msub> },
        Math::Of(symbol, of) => html! { <msub>{ identifier(name(*symbol)[0]) }<mtext>{ fit(of, 24) }</mtext></msub> },
        Math::Number(text) => html! { <mn>{ text.clone() }</mn> },
        Math::Op(op) => html! { <mo>{ *op }</mo> },
        Math::Row(parts) => html! { <mrow>{ for parts.iter().map(expression) }</mrow> },
        Math::Over(operands) => html! { <mfrac>{ grouped(&operands[0]) }{ grouped(&operands[1]) }</mfrac> },
        Math::Power(operands) => html! { <msup>{ grouped(&operands[0]) }{ grouped(&operands[1]) }</msup> },
        Math::Big(op, limits) => {
            html! { <munderover><mo>{ *op }</mo>{ grouped(&limits[0]) }{ grouped(&limits[1]) }</munderover> }
        }
        Math::Choose(operands) => html! {
            <mrow><mo>{ "(" }</mo><mfrac linethickness="0">{ grouped(&operands[0]) }{ grouped(&operands[1]) }</mfrac><mo>{ ")" }</mo></mrow>
        },
    }
}

/// Renders an expression as exactly one element, which fractions and powers require.
fn grouped(term: &Math) -> Html {
    html! { <mrow>{ expression(term) }</mrow> }
}
