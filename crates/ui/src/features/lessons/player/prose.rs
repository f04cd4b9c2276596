//! Renders a lesson's text: paragraphs, headings, code, lists, tables, formulas and pictures.

use ha_lab_engine::scenario::Text;
use ha_lab_text::unbroken;
use ha_lab_view::lesson::{Line, ListItem, Span, blocks, either};
use yew::{Html, html};

use super::{formula, picture};
use crate::core::Lab;
use crate::widgets::terms::lesson_terms;
use crate::widgets::text::localized;

fn lines<'a>(lab: &Lab, text: &'a Text) -> Vec<Line<'a>> {
    blocks(either(lab.lang(), text), lab.lesson_markup())
}

/// Renders a text as one line without links, so that it can be the label of a choice.
pub fn inline(lab: &Lab, text: &Text) -> Html {
    let render = |span| match span {
        Span::Link(text, _) => html! { { unbroken(text) } },
        Span::Picture(shown) => picture::view(lab, shown, false),
        other => render_span(lab, other, &Html::from),
    };
    let line = |line| match line {
        Line::Words(spans) => spans.into_iter().map(render).collect(),
        Line::List(items) => items
            .into_iter()
            .flat_map(|item| [Span::Plain(item.marker)].into_iter().chain(item.spans))
            .map(render)
            .collect(),
        Line::Formula(tex) => formula::view(&tex),
        Line::Heading(_) | Line::Code(_) | Line::Table(_) => Html::default(),
    };
    lines(lab, text).into_iter().map(line).collect()
}

/// Renders a text as paragraphs.
pub fn paragraphs(lab: &Lab, text: &Text) -> Html {
    let lang = fallback(lab, text);
    html! { <>{ for lines(lab, text).into_iter().map(|line| render_line(lab, line, lang, &|text| html! { { text } })) }</> }
}

/// Renders a text as paragraphs with glossary terms. It omits the code block of `javascript`, which has its own editor.
pub fn with_terms(lab: &Lab, text: &Text, javascript: Option<&str>) -> Html {
    let lines = lines(lab, text).into_iter();
    let lines = lines.filter(
        |line| !matches!(line, Line::Code(code) if javascript.is_some_and(|javascript| code.starts_with(javascript))),
    );
    html! { <>{ for lines.map(|line| render_line(lab, line, fallback(lab, text), &|text| lesson_terms(lab, &text))) }</> }
}

/// Returns the tag of a text's language if it is not the page's, so that screen readers pronounce it correctly.
fn fallback(lab: &Lab, text: &Text) -> Option<&'static str> {
    localized(lab.lang(), text).trim().is_empty().then(|| lab.lang().other().tag())
}

fn render_line(lab: &Lab, line: Line, lang: Option<&'static str>, render_text: &impl Fn(String) -> Html) -> Html {
    let render_spans =
        |spans: &[Span]| -> Html { spans.iter().map(|span| render_span(lab, *span, render_text)).collect() };
    match line {
        Line::Heading(title) => html! { <h3 aria-level="2" {lang}>{ title.to_owned() }</h3> },
        Line::Code(code) => html! { <pre tabindex="0"><code>{ code }</code></pre> },
        Line::Formula(tex) => html! { <div class="l-formula" tabindex="0">{ formula::view(&tex) }</div> },
        Line::Words(spans) => html! { <p {lang}>{ render_spans(&spans) }</p> },
        Line::List(items) => render_list(&items, lang, &render_spans),
        Line::Table(rows) => html! {
            <table class="table l-table" {lang} data-testid="lesson-table">
                <thead><tr>{ for rows[0].iter().map(|cell| html! { <th scope="col">{ render_spans(cell) }</th> }) }</tr></thead>
                <tbody>{ for rows[1..].iter().map(|row| html! {
                    <tr>{ for row.iter().map(|cell| html! { <td>{ render_spans(cell) }</td> }) }</tr>
                }) }</tbody>
            </table>
        },
    }
}

/// Renders the items on the level of the first, each with those nested in it.
fn render_list(items: &[ListItem], lang: Option<&'static str>, render_spans: &dyn Fn(&[Span]) -> Html) -> Html {
    let entries: Vec<&[ListItem]> = items.chunk_by(|_, next| next.is_nested && !items[0].is_nested).collect();
    let render = |list: &[&[ListItem]]| {
        let first = list[0][0].number();
        // Markdown lets you number every item 1.
        let is_counted = list.iter().all(|entry| entry[0].number() == Some(1));
        let rows = list.iter().map(|entry| {
            let value = entry[0].number().filter(|_| !is_counted).map(|number| number.to_string());
            html! { <li {value}>{ render_spans(&entry[0].spans) }{ render_list(&entry[1..], None, render_spans) }</li> }
        });
        let rows: Html = rows.collect();
        if first.is_some() {
            html! { <ol class="l-list" {lang}>{ rows }</ol> }
        } else {
            html! { <ul class="l-list" {lang}>{ rows }</ul> }
        }
    };
    entries.chunk_by(|one, next| one[0].number().is_some() == next[0].number().is_some()).map(render).collect()
}

fn render_span(lab: &Lab, span: Span, render_text: &impl Fn(String) -> Html) -> Html {
    match span {
        Span::Plain(text) => render_text(unbroken(text)),
        Span::Strong(text) => html! { <strong>{ render_text(unbroken(text)) }</strong> },
        Span::Code(text) => html! { <code>{ text.to_owned() }</code> },
        Span::Emphasis(text) => html! { <em class="l-italic">{ render_text(unbroken(text)) }</em> },
        Span::Formula(tex) => formula::view(tex),
        Span::Picture(shown) => picture::view(lab, shown, true),
        Span::Link(text, url) => {
            html! { <a href={url.to_owned()} target="_blank" rel="noopener">{ text.to_owned() }</a> }
        }
    }
}
