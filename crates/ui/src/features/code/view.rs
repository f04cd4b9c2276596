//! Renders the panel: the levels, the goal, the editor, the buttons and the open section.

use ha_lab_levels::{Level, text};
use ha_lab_text::Lang;
use ha_lab_text::stage::script::editor as texts;
use yew::{Html, html};

use super::hand_in::Delivery;
use super::{CodePanel, LEVEL_FIELD, Msg, Section, editor, verdict};
use crate::browser;
use crate::core::{Effect, Event, Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;

const STYLES: &str = concat!(
    include_str!("../../../../../assets/styles/text-view.css"),
    include_str!("../../../../../assets/styles/code.css")
);

pub fn button<'a>(test_id: &str, class: &'static str, text: &'a str) -> Button<'a> {
    Button { test_id: test_id.to_owned(), class, text, ..Button::default() }
}

/// Renders a text with code between backticks.
pub fn prose(text: &str) -> Html {
    text.split('`')
        .enumerate()
        .map(|(index, part)| {
            if index % 2 == 1 {
                html! { <code>{ part }</code> }
            } else {
                part.into()
            }
        })
        .collect()
}

pub fn panel(state: &CodePanel, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t, level) = (lab.lang(), texts(lab.lang()), state.work.level());
    html! {
        <>
            <Styles css={STYLES} />
            <section class="text-view code-panel" data-testid="code-panel" aria-labelledby="code-title">
                <div class="text-view-head">
                    <h2 id="code-title">{ level.map_or_else(|| t.program.to_owned(), |level| text::heading(lang, level)) }</h2>
                    if level.is_some() {
                        <div class="code-levels" role="group" aria-label={t.levels}>
                            { for Level::all().map(|level| level_button(state, level, lang, link)) }
                        </div>
                    } else if !lab.is_embedded() {
                        { button("code-to-levels", "text", t.to_levels).html(&link.effects, Effect::Publish(Event::LevelsChosen)) }
                    }
                </div>
                { level.map(|level| html! { <p class="code-goal" data-testid="code-goal">{ level.goal(lang) }</p> }) }
                { editor::view(state.work.source(), verdict::marks(state, lab), t.program, link) }
                <p class="fine" id="code-keys">{ t.keys }</p>
                { actions(state, lang, link) }
                <div id="code-verdict" data-testid="code-verdict" role="status">{ verdict::view(state, lab, link) }</div>
                if lab.has_script() { { state.debugger.view(state.on_stage(lab), lab, link) } }
                { verdict::output(lab) }
                <div class="code-tabs">{ tabs(state, lang, link) }</div>
                if let Some(open) = state.section {
                    <div class="code-section" data-testid="code-section" tabindex="0">{ section(state, open, lab, link) }</div>
                }
            </section>
        </>
    }
}

fn level_button(state: &CodePanel, level: Level, lang: Lang, link: &Link<Msg>) -> Html {
    let (progress, t, number) = (state.work.progress(), texts(lang), level.number().to_string());
    let (class, icon, status) = match progress.revealed.contains(&level) {
        true => ("code-revealed", None, Some(t.revealed)),
        false if progress.is_solved(level) => ("code-passed", Some(Icon::Check), Some(t.solved)),
        false => ("", None, None),
    };
    let title = text::heading(lang, level) + status.map_or_default(|status| format!(" · {status}")).as_str();
    Button {
        icon,
        title: &title,
        pressed: Some(level == progress.level),
        ..button(&format!("code-level-{number}"), class, &number)
    }
    .html(link, Msg::Choose(level))
}

fn actions(state: &CodePanel, lang: Lang, link: &Link<Msg>) -> Html {
    let (t, next) = (texts(lang), verdict::passed_level(state).and_then(Level::next));
    let progress = state.check.as_ref().filter(|_| !state.is_preview).map(ha_lab_levels::Check::progress);
    let searched = state.searching.as_ref().filter(|it| it.is_running()).map(|it| it.search.progress());
    let is_last = verdict::passed_level(state) == Some(Level::LAST);
    let may_search = state.work.level().is_none() || state.work.progress().has_reached(Level::LAST);
    let search = button(
        "code-search",
        if is_last { "primary" } else { "" },
        if searched.is_some() { t.stop_search } else { t.search },
    );
    let check = button(
        "code-check",
        if next.is_some() || is_last { "" } else { "primary" },
        if progress.is_some() { t.cancel } else { t.check },
    );
    html! {
        <div class="code-actions">
            { check.html(link, Msg::Check) }
            { Button { title: t.run_explain, ..button("code-run", "", t.run) }.html(link, Msg::Run) }
            { next.map(|next| button("code-next", "primary", t.next).html(link, Msg::Choose(next))) }
            if may_search { { Button { title: t.search_explain, ..search }.html(link, Msg::Search) } }
            { progress.or(searched).map(|(done, all)| crate::widgets::progress::bar(done, all, text::checking(lang, done, all))) }
        </div>
    }
}

fn tabs(state: &CodePanel, lang: Lang, link: &Link<Msg>) -> Html {
    let t = texts(lang);
    let all = [
        (Section::StartingPoint, "code-start", t.starting_point),
        (Section::Hints, "code-hints", t.hints),
        (Section::Functions, "code-functions", t.functions),
        (Section::HandIn, "code-hand-in", lang.homework().hand_in),
        (Section::More, "code-more", t.more),
    ];
    let shown = all.into_iter().filter(|(section, ..)| state.work.level().is_some() || *section == Section::Functions);
    shown
        .map(|(section, id, text)| {
            Button { pressed: Some(state.section == Some(section)), ..button(id, "quiet", text) }
                .html(link, Msg::Toggle(section))
        })
        .collect()
}

fn section(state: &CodePanel, section: Section, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t, level) = (lab.lang(), texts(lab.lang()), state.work.progress().level);
    match section {
        Section::StartingPoint => html! { <pre>{ level.starting_point(lang) }</pre> },
        Section::Hints => html! {
            <>
                <ol aria-live="polite">{ for level.hints(lang).take(state.hints + 1).map(|hint| html! { <li>{ prose(hint) }</li> }) }</ol>
                if level.hints(lang).count() > state.hints + 1 { { button("code-next-hint", "", t.next_hint).html(link, Msg::NextHint) } }
                else { <p class="fine">{ t.last_hint }</p> }
            </>
        },
        Section::Functions => {
            let entry = |(call, en, zh)| html! { <li><code>{ call }</code>{ " " }{ if lang == Lang::Zh { zh } else { en } }</li> };
            html! { <ul>{ for text::REFERENCE.map(entry) }</ul> }
        }
        Section::HandIn => state.author.view(state.work.source(), state.grade.of(state.work.source()), lab, link),
        Section::More => more(state, lab, link),
    }
}

fn more(state: &CodePanel, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t, progress) = (lab.lang(), texts(lab.lang()), state.work.progress());
    let url = format!("{}?{LEVEL_FIELD}={}", browser::public_url(), progress.level.number());
    let earlier = progress.earlier.iter().zip(1..).map(|(source, number)| {
        button(&format!("code-earlier-{number}"), "", &text::earlier_version(lang, number, source))
            .html(link, Msg::Replace(source.clone()))
    });
    html! {
        <>
            <div class="code-actions">
                { button("code-link", "", t.copy_link).html(&link.effects, Effect::CopyLink(url)) }
                { button("code-save", "", t.download).html(link, Msg::Deliver(Delivery::Source)) }
                { button("code-reset", "", t.start_over).html(link, Msg::Replace(Level::FIRST.starting_point(lang).to_owned())) }
            </div>
            <p>{ button("code-reveal", "", t.reveal).html(link, Msg::Reveal) }{ " " }{ t.reveal_explain }</p>
            if !progress.earlier.is_empty() { <p>{ t.earlier }</p><div class="code-actions">{ for earlier }</div> }
        </>
    }
}
