//! Rendering a lesson's text: paragraphs, headings, code and tables.

use ha_lab_engine::scenario::Text;
use ha_lab_text::unbroken;
use ha_lab_view::lesson::{Line, Span, either, lines};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::terms::terms;

/// The words of a choice: one line, and nothing in it that could be clicked by itself.
pub fn line_of(lab: &Lab, text: &Text) -> Html {
    let pieces = lines(either(lab.lang, text)).into_iter().filter_map(|line| match line {
        Line::Words(pieces) => Some(pieces),
        Line::Heading(_) | Line::Code(_) | Line::Table(_) => None,
    });
    let pieces = pieces.flatten().map(|piece| match piece {
        Span::Plain(text) | Span::Link(text, _) => html! { { unbroken(text) } },
        Span::Strong(text) => html! { <strong>{ unbroken(text) }</strong> },
        Span::Code(text) => html! { <code>{ text.to_owned() }</code> },
    });
    html! { <>{ for pieces }</> }
}

/// A text as paragraphs.
pub fn paragraphs(lab: &Lab, text: &Text) -> Html {
    html! { <>{ for lines(either(lab.lang, text)).into_iter().map(|line| shown(line, &|words| html! { { words } })) }</> }
}

/// The same beside the stage: terms explain themselves, and the program that can be changed has a place of its own.
pub fn explained(lab: &Lab, text: &Text, program: Option<&str>) -> Html {
    let lines = lines(either(lab.lang, text)).into_iter();
    let lines = lines
        .filter(|line| !matches!(line, Line::Code(code) if program.is_some_and(|program| code.starts_with(program))));
    html! { <>{ for lines.map(|line| shown(line, &|words| terms(lab, &words))) }</> }
}

fn shown(line: Line, words: &impl Fn(String) -> Html) -> Html {
    let all = |pieces: &[Span]| -> Html { pieces.iter().map(|one| piece(*one, words)).collect() };
    match line {
        Line::Heading(title) => html! { <h3>{ title.to_owned() }</h3> },
        Line::Code(code) => html! { <pre tabindex="0"><code>{ code }</code></pre> },
        Line::Words(pieces) => html! { <p>{ all(&pieces) }</p> },
        Line::Table(rows) => html! {
            <table class="table l-table" data-testid="lesson-table">
                <thead><tr>{ for rows[0].iter().map(|cell| html! { <th scope="col">{ all(cell) }</th> }) }</tr></thead>
                <tbody>{ for rows[1..].iter().map(|row| html! {
                    <tr>{ for row.iter().map(|cell| html! { <td>{ all(cell) }</td> }) }</tr>
                }) }</tbody>
            </table>
        },
    }
}

fn piece(piece: Span, words: &impl Fn(String) -> Html) -> Html {
    match piece {
        Span::Plain(text) => words(unbroken(text)),
        Span::Strong(text) => html! { <strong>{ words(unbroken(text)) }</strong> },
        Span::Code(text) => html! { <code>{ text.to_owned() }</code> },
        Span::Link(text, to) => {
            html! { <a href={to.to_owned()} target="_blank" rel="noopener">{ text.to_owned() }</a> }
        }
    }
}
