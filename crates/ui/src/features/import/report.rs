//! The sections of the review, for the dialog and for printing.

use ha_lab_import::Defect;
use ha_lab_text::forms::import_dialog::labelled;
use ha_lab_text::unbroken;
use ha_lab_view::analysis::review::{Card, card, disruption, question, summary};
use ha_lab_view::results::import::{List, all_lists, choices, confirmed_connections, open_connections, other_notes};
use ha_lab_view::text::import::{ImportTexts, defects, evidence};
use ha_lab_view::text::review::ReviewTexts;
use ha_lab_view::text::weak_spots::FaultTexts;
use yew::{Callback, Html, html};

use super::review::{Reviewed, Run};
use crate::core::Lab;
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::text::localized;
use crate::widgets::weak_spots::OPENED;

/// Renders the review in the dialog. The method and the lists of settings are folded.
pub fn interactive(
    reviewed: &Reviewed,
    [first_questions, other_questions]: [Html; 2],
    lab: &Lab,
    open: &Callback<Run>,
) -> Html {
    let folded = |title: String, content: Html| html! { <details><summary>{ title }</summary>{ content }</details> };
    let list = |list: &List| {
        folded(ha_lab_text::forms::import_dialog::counted(lab.lang(), list.title, list.rows.len()), table(list, lab))
    };
    html! {
        <>
            { first_questions }
            { results(reviewed, lab, Some(open)) }
            <h3>{ lab.lang().import_dialog().settings }</h3>
            { other_questions }
            <div data-testid="import-lists">{ for all_lists(lab.lang(), &reviewed.import).iter().map(list) }</div>
            { folded(FaultTexts::of(lab.lang()).method.to_owned(), method(reviewed, lab)) }
        </>
    }
}

/// Renders the report that is printed instead of the page.
pub fn printed(reviewed: &Reviewed, lab: &Lab) -> Html {
    let import = &reviewed.import;
    let file = |(name, product): &(String, Option<&ha_lab_engine::scenario::products::Product>)| {
        labelled(lab.lang(), name, product.map_or(lab.lang().import_dialog().skipped, |product| &product.title))
    };
    let facts = import.files.iter().map(file).chain(choices(lab.lang(), import));
    html! {
        <section class="im-report im-review" aria-hidden="true" data-testid="import-report">
            <h2>{ labelled(lab.lang(), ReviewTexts::of(lab.lang()).title, localized(lab.lang(), &import.scenario.title)) }</h2>
            <ul>{ for facts.map(|fact| html! { <li>{ fact }</li> }) }</ul>
            if !reviewed.is_done() { <p><b>{ lab.lang().import_dialog().incomplete }</b></p> }
            { results(reviewed, lab, None) }
            { for all_lists(lab.lang(), import).iter().map(|list| html! { <><h3>{ list.title }</h3>{ table(list, lab) }</> }) }
            <h3>{ FaultTexts::of(lab.lang()).method }</h3>
            { method(reviewed, lab) }
        </section>
    }
}

/// Renders what is broken, and then what was simulated. Without `open`, the findings have no buttons.
fn results(reviewed: &Reviewed, lab: &Lab, open: Option<&Callback<Run>>) -> Html {
    let import = &reviewed.import;
    html! {
        <>
            if !import.defects.is_empty() {
                <h3>{ ReviewTexts::of(lab.lang()).defects }</h3>
                { for import.defects.iter().map(|each| defect(each, lab)) }
            }
            if import.is_broken() {
                <p data-testid="import-no-recovery"><b>{ evidence::fixed(lab.lang()).no_recovery }</b></p>
                { connections(reviewed, lab) }
                { notes(reviewed, lab) }
            } else {
                { simulated(reviewed, lab, open) }
            }
        </>
    }
}

fn connections(reviewed: &Reviewed, lab: &Lab) -> Html {
    let (t, import) = (evidence::fixed(lab.lang()), &reviewed.import);
    let list = |test_id: &'static str, [title, method]: [&'static str; 2], lines: Vec<String>| {
        html! {
            if !lines.is_empty() {
                <h3>{ title }</h3>
                <p class="fine">{ method }</p>
                { bullets(test_id, lines) }
            }
        }
    };
    html! {
        <>
            { list("import-open", [t.open, t.open_method], open_connections(lab.lang(), import)) }
            <div class="im-confirmed">
                { list("import-confirmed", [t.confirmed, t.confirmed_method], confirmed_connections(lab.lang(), import)) }
            </div>
        </>
    }
}

fn notes(reviewed: &Reviewed, lab: &Lab) -> Html {
    let notes = other_notes(lab.lang(), &reviewed.import);
    html! {
        if !notes.is_empty() {
            <h3>{ ImportTexts::of(lab.lang()).notes }</h3>
            { bullets("import-notes", notes) }
        }
    }
}

fn bullets(test_id: &'static str, items: Vec<String>) -> Html {
    html! { <ul class="im-notes" data-testid={test_id}>{ for items.into_iter().map(|item| html! { <li>{ item }</li> }) }</ul> }
}

/// Renders the findings, the connections, the notes and the table of failures.
fn simulated(reviewed: &Reviewed, lab: &Lab, open: Option<&Callback<Run>>) -> Html {
    let t = lab.lang().import_dialog();
    let (findings, table) = (&reviewed.review.findings, reviewed.table(open));
    let verdict = reviewed.is_done().then(|| summary(lab.lang(), &reviewed.import, &reviewed.review, table.names));
    let finding = |(index, each)| {
        let is_opened =
            open.is_some() && matches!(reviewed.opened(), Some(Run::Finding { index: opened, .. }) if *opened == index);
        finding(card(lab.lang(), each), index, is_opened, lab, open)
    };
    let (conditional, certain): (Vec<_>, Vec<_>) =
        findings.iter().enumerate().partition(|(_, each)| each.is_conditional());
    let questions = &reviewed.review.questions;
    let question = |each| {
        let (ask, cases) = question(lab.lang(), each);
        html! {
            <div class="im-open" data-testid="import-question">
                <p><b>{ ask }</b></p>
                <ul class="im-notes">{ for cases.into_iter().map(|case| html! { <li>{ case }</li> }) }</ul>
            </div>
        }
    };
    html! {
        <>
            if !reviewed.review.disruptions.is_empty() { { disruptions(reviewed, lab, open) } }
            <h3>{ ReviewTexts::of(lab.lang()).findings }</h3>
            <div>
                { for certain.iter().copied().map(finding) }
                if reviewed.search.is_running() {
                    <p class="fine">{ t.searching }</p>
                } else if certain.is_empty() && reviewed.is_done() {
                    <p>{ ha_lab_view::analysis::review::no_findings(lab.lang(), &reviewed.import, &reviewed.review) }</p>
                }
            </div>
            if !conditional.is_empty() || !questions.is_empty() {
                <h3>{ ReviewTexts::of(lab.lang()).questions }</h3>
                if !questions.is_empty() { <p class="fine">{ ReviewTexts::of(lab.lang()).questions_method }</p> }
                <div>{ for questions.iter().map(question) }{ for conditional.iter().copied().map(finding) }</div>
            }
            { connections(reviewed, lab) }
            { notes(reviewed, lab) }
            <h3>{ ReviewTexts::of(lab.lang()).failures }</h3>
            { table.sentences(lab, &verdict.unwrap_or_default()) }
            { table.rows(lab) }
        </>
    }
}

/// Renders what a node failure, a drain and a rollout cost.
fn disruptions(reviewed: &Reviewed, lab: &Lab, open: Option<&Callback<Run>>) -> Html {
    let t = ReviewTexts::of(lab.lang());
    let run = |(index, run)| {
        let outcome = disruption(lab.lang(), run);
        let title = &labelled(lab.lang(), outcome.label, t.watch);
        let watch = Button {
            test_id: "disruption-watch".into(),
            icon: Some(Icon::Play),
            text: t.watch,
            title,
            ..Button::default()
        };
        let id = (open.is_some() && reviewed.opened() == Some(&Run::Disruption(index))).then_some(OPENED);
        html! {
            <div {id} tabindex="-1">
                <b>{ outcome.label }</b>
                <p>{ unbroken(&outcome.text) }</p>
                if let Some(open) = open { { watch.html(open, Run::Disruption(index)) } }
            </div>
        }
    };
    html! {
        <>
            <h3>{ t.disruptions }</h3>
            <div class="im-runs im-disruptions" data-testid="disruptions">
                { for reviewed.review.disruptions.iter().enumerate().map(run) }
            </div>
            <p class="fine">{ ha_lab_view::analysis::review::disruptions_method(lab.lang(), &reviewed.import) }</p>
        </>
    }
}

fn defect(defect: &Defect, lab: &Lab) -> Html {
    html! {
        <article class="im-finding im-defect" data-testid="defect">
            <h4>{ defects::title(lab.lang(), defect) }</h4>
            <p>{ defects::explanation(lab.lang(), defect) }</p>
            { for defect.diff.as_deref().map(listing) }
        </article>
    }
}

/// Renders a diff or a command.
fn listing(text: &str) -> Html {
    let line = |line: &str| {
        let class = match line.as_bytes() {
            [b'-', b'-', b'-', b' ', ..] | [b'+', b'+', b'+', b' ', ..] | [b'@', ..] => "im-head",
            [b'+', ..] => "im-added",
            [b'-', ..] => "im-removed",
            _ => "",
        };
        html! { <span {class}>{ format!("{line}\n") }</span> }
    };
    html! { <pre class="im-listing" tabindex="0" data-testid="listing">{ for text.lines().map(line) }</pre> }
}

fn finding(card: Card, index: usize, is_opened: bool, lab: &Lab, open: Option<&Callback<Run>>) -> Html {
    let edit = |(text, line): (String, Option<String>)| {
        html! { <p>{ text }if let Some(line) = line { { " " }<code>{ line }</code> }</p> }
    };
    let run = |side: usize| {
        let outcome = &card.runs[side];
        let text = ReviewTexts::of(lab.lang()).watch;
        let title = &labelled(lab.lang(), outcome.label, text);
        let test_id = ["finding-watch", "finding-watch-changed"][side].into();
        let watch = Button { test_id, icon: Some(Icon::Play), text, title, ..Button::default() };
        html! {
            <div>
                <b>{ outcome.label }</b>
                <p>{ unbroken(&outcome.text) }</p>
                if let Some(open) = open { { watch.html(open, Run::Finding { index, side }) } }
            </div>
        }
    };
    let runs = html! { <div class="im-runs">{ run(0) }{ run(1) }</div> };
    let id = is_opened.then_some(OPENED);
    html! {
        <article class={class_list(&[("im-finding", true), ("opened", is_opened)])} {id} tabindex="-1" data-testid="finding">
            <h4>{ card.title }</h4>
            if !card.listings.iter().any(|(_, text)| text.starts_with("--- ")) { { for card.edits.into_iter().map(edit) } }
            <p class="fine">{ card.experiment }</p>
            { runs }
            { for card.listings.iter().map(|(sentence, text)| html! { <><p class="fine">{ *sentence }</p>{ listing(text) }</> }) }
            if let Some(price) = card.price { <p class="fine">{ price }</p> }
        </article>
    }
}

fn table(list: &List, lab: &Lab) -> Html {
    if list.rows.is_empty() {
        return html! { <p class="fine">{ ImportTexts::of(lab.lang()).none }</p> };
    }
    let row =
        |cells: &Vec<String>| html! { <tr>{ for cells.iter().map(|cell| html! { <td>{ cell.clone() }</td> }) }</tr> };
    html! {
        <table class="im-list" aria-label={list.title}>
            <thead><tr>{ for list.headings.iter().map(|heading| html! { <th scope="col">{ *heading }</th> }) }</tr></thead>
            <tbody>{ for list.rows.iter().map(row) }</tbody>
        </table>
    }
}

fn method(reviewed: &Reviewed, lab: &Lab) -> Html {
    let t = FaultTexts::of(lab.lang());
    html! {
        <>
            { for [t.explain, t.definition, t.weighted].map(|text| html! { <p class="fine">{ text }</p> }) }
            { reviewed.table(None).method(lab) }
            <p class="fine">{ ReviewTexts::of(lab.lang()).method }</p>
        </>
    }
}
