//! The course map, with the reader's progress, and what the last step of a lesson leads to.

use ha_lab_engine::lesson::built_in_lessons;
use ha_lab_text::lesson::task;
use ha_lab_text::{Lang, chapter_time, core_path, read_of, solved_of, up_next};
use ha_lab_view::lesson::{CHALLENGES, Chapter, CourseProgress, Playback, SUMMARY, challenge_key, chapters, either};
use yew::{Html, html};

use super::{LessonPlayer, Msg, builtin, chapter, course_index};
use crate::browser::Store;
use crate::core::{Dialog, Effect, Lab, Link, Slot, Slots, Tab, drill_attempts, migrations};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::{dialog, search_field};

const MAP_STYLE: &str = include_str!("../../../../../../assets/styles/course-map.css");
/// The local storage key of the progress.
pub(super) const PROGRESS_KEY: &str = "course-progress";
/// The built-in lesson that comes before the first chapter.
const INTRODUCTION: &str = "first-ten-minutes";
const INTRODUCTION_MINUTES: usize = 10;
const DRILL_MINUTES: usize = 5;
/// The prefix of the names of famous outages.
const OUTAGE_PREFIX: &str = "outage-";

pub fn load_progress() -> CourseProgress {
    CourseProgress::read(Store::Local.get(PROGRESS_KEY).as_deref(), migrations::course_progress_1().as_deref())
}

/// Records the current step, and returns the progress. It is read again first, because another tab may have added to it.
pub fn record_progress(playback: &Playback) -> CourseProgress {
    let mut progress = load_progress();
    progress.record(playback);
    Store::Local.set(PROGRESS_KEY, &progress.to_text());
    progress
}

pub(super) fn translated(lang: Lang, texts: [&'static str; 2]) -> &'static str {
    texts[usize::from(lang == Lang::Zh)]
}

/// Returns the message that opens a chapter or a built-in lesson at a step.
pub(super) fn open(name: &'static str, step: usize) -> Msg {
    chapter::find(name).map_or(Msg::OpenBuiltin(name, step), |chapter| Msg::OpenChapter(chapter, step))
}

/// Returns the name of the lesson that is playing, if it is on the map.
pub(super) fn name_of(playback: &Playback) -> Option<&'static str> {
    let mut names =
        chapters().iter().map(|chapter| chapter.name).chain(built_in_lessons().iter().map(|lesson| lesson.name));
    names.find(|name| Some(*name) == playback.name.as_deref())
}

/// Returns the chapter that follows the lesson that is playing. On the core path, that is the next one on the path.
pub fn next_chapter(playback: &Playback) -> Option<&'static Chapter> {
    match playback.name.as_deref()? {
        INTRODUCTION => chapters().first(),
        SUMMARY => None,
        name => {
            let (current, later) =
                chapters()[chapters().iter().position(|chapter| chapter.name == name)?..].split_first()?;
            let mut later = later.iter().filter(|chapter| chapter.name != SUMMARY);
            later.clone().find(|chapter| current.is_core() && chapter.is_core()).or(later.next())
        }
    }
}

/// Whether the lesson that is playing is the last chapter of the core path, which leads to the guided drill.
pub fn ends_core_path(playback: &Playback) -> bool {
    chapters().iter().rfind(|chapter| chapter.is_core()).map(|chapter| chapter.name) == playback.name.as_deref()
}

/// A challenge of the course.
struct Challenge {
    chapter: &'static Chapter,
    step: usize,
    heading: [&'static str; 2],
    is_solved: bool,
}

fn challenges(state: &LessonPlayer) -> impl Iterator<Item = Challenge> {
    chapters().iter().flat_map(move |chapter| {
        chapter.challenges.iter().map(move |&(step, heading)| {
            let is_solved = state.solved.contains(challenge_key(Some(chapter.name), step, heading[0]));
            Challenge { chapter, step, heading, is_solved }
        })
    })
}

/// Renders where the reader can go from the last step, besides the main button.
pub fn ending(state: &LessonPlayer, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let (w, next) = (lab.lang().lesson(), next_chapter(playback));
    if ends_core_path(playback) {
        return html! { <div class="l-ending" data-testid="lesson-ending"><p>{ w.core_done }</p></div> };
    }
    // After homework, the course's "Challenge 1" could be handed in by mistake.
    let has_own = if name_of(playback).is_some() {
        playback.step().challenge.is_some()
    } else {
        playback.lesson.steps.iter().any(|step| step.challenge.is_some())
    };
    let challenge = challenges(state).find(|challenge| !challenge.is_solved).filter(|_| !has_own);
    let button = |test_id: &str, text| Button { test_id: test_id.to_owned(), text, ..Button::default() };
    html! {
        <div class="l-ending" data-testid="lesson-ending">
            if playback.name.as_deref() == Some(CHALLENGES) {
                { Button { class: "primary", ..button("ending-import", lab.lang().import_dialog().open) }
                    .html(&link.effects, Effect::Open(Dialog::Import)) }
            }
            <p>{ next.map_or_else(|| w.the_end.to_owned(), |next| up_next(lab.lang(), translated(lab.lang(), next.title))) }</p>
            if let Some(Challenge { chapter, step, .. }) = challenge {
                { button("ending-challenge", w.try_challenge).html(link, Msg::OpenChapter(chapter, step)) }
            }
            if next.is_some() { { button("ending-map", w.course_map).html(&link.effects, Effect::Open(Dialog::Course)) } }
        </div>
    }
}

/// A lesson on the map.
struct Entry<'a> {
    name: &'static str,
    title: &'a str,
    /// The indexes of its core steps.
    steps: Vec<usize>,
    /// The index and the heading of each step that is listed.
    headings: Vec<(usize, &'a str)>,
    minutes: Option<usize>,
    chapter: Option<&'static Chapter>,
}

/// Renders the course dialog.
pub fn view(state: &LessonPlayer, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let (w, footer) = (lab.lang().lesson(), footer(state, lab, link));
    let body = html! {
        <>
            if !state.is_package {
                { search_field::view(lab, "course-search", &state.query, link.reform(Msg::Search), &link.effects) }
            }
            if state.query.trim().is_empty() { { body(state, lab, link) } } else { { slots.top(Slot::SearchResults) } }
        </>
    };
    let content =
        dialog::Content { title: w.course_map, description: w.course_explain, body, footer, ..Default::default() };
    content.html(lab, &link.effects, slots)
}

fn body(state: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let built_in = builtin::summaries().iter().map(|builtin::Summary { name, title, core, steps }| Entry {
        name,
        title: either(lab.lang(), title),
        steps: core.clone(),
        headings: steps.iter().map(|(index, text)| (*index, first_line(either(lab.lang(), text)))).collect(),
        minutes: (*name == INTRODUCTION).then_some(INTRODUCTION_MINUTES),
        chapter: None,
    });
    let (introduction, lectures): (Vec<_>, Vec<_>) = built_in.partition(|entry| entry.name == INTRODUCTION);
    let entries = chapters().iter().map(|chapter| Entry {
        name: chapter.name,
        title: translated(lab.lang(), chapter.title),
        steps: chapter.core_steps.to_vec(),
        headings: chapter.headings.iter().map(|(index, heading)| (*index, translated(lab.lang(), *heading))).collect(),
        minutes: chapter.challenges.is_empty().then_some(chapter.minutes),
        chapter: Some(chapter),
    });
    let (outages, course): (Vec<_>, Vec<_>) = entries.partition(|entry| entry.name.starts_with(OUTAGE_PREFIX));
    let (core, more): (Vec<_>, Vec<_>) =
        introduction.into_iter().chain(course).partition(|entry| entry.chapter.is_none_or(Chapter::is_core));
    let (summary, more): (Vec<_>, Vec<_>) = more.into_iter().partition(|entry| entry.name == SUMMARY);
    // The sum is an estimate, so it is rounded to five minutes.
    let minutes =
        (core.iter().chain(&summary).filter_map(|entry| entry.minutes).sum::<usize>() + DRILL_MINUTES + 2) / 5 * 5;
    let suggested =
        core.iter().chain(&summary).chain(&more).find(|entry| !progress(state, entry).1).map(|entry| entry.name);
    let list = |entries: &[Entry]| -> Html {
        entries.iter().map(|entry| row(state, lab, entry, suggested == Some(entry.name), link)).collect()
    };
    let challenge = |(Challenge { chapter, step, heading, is_solved }, number): (Challenge, usize)| {
        html! {
            <li><button type="button" class={class_list(&[("done", is_solved)])} data-testid={format!("map-challenge-{}", step + 1)}
                onclick={on(link, Msg::OpenChapter(chapter, step))}>
                if is_solved { { Icon::Check.sized(12) }<span class="sr">{ lab.lang().challenge().solved_before }</span> }
                { format!("{number}. {}", translated(lab.lang(), heading)) }
            </button></li>
        }
    };
    let lectures =
        html! { <><h3>{ w.lessons }</h3><ul class="c-list" data-testid="lectures">{ list(&lectures) }</ul></> };
    let (for_teachers, for_others) = if state.is_teaching { (Some(lectures), None) } else { (None, Some(lectures)) };
    html! {
        <div class="body c-map">
            <Styles css={MAP_STYLE} />
            <section>
                { for_teachers }
                <div data-testid="course">
                    <h3 class="c-core">{ core_path(lab.lang(), minutes) }</h3>
                    <ol class="c-list c-path" data-testid="core-path">{ list(&core) }{ drill_row(lab, link) }{ list(&summary) }</ol>
                    <h3>{ w.more_chapters }</h3><ul class="c-list">{ levels_row(lab, link) }{ list(&more) }</ul>
                </div>
            </section>
            <section>
                { course_index::view(lab, link) }
                <h3>{ w.challenges }</h3>
                <ul class="c-challenges" data-testid="challenges">{ for challenges(state).zip(1..).map(challenge) }</ul>
                <h3>{ w.famous }</h3><ul class="c-list" data-testid="famous">{ list(&outages) }</ul>
                { for_others }
            </section>
        </div>
    }
}

/// Returns whether each of a lesson's steps is done, or each of its challenges solved, and whether all are.
fn progress(state: &LessonPlayer, entry: &Entry) -> (Vec<bool>, bool) {
    let own = challenges(state).filter(|challenge| challenge.chapter.name == entry.name);
    let mut done: Vec<bool> = own.map(|challenge| challenge.is_solved).collect();
    if done.is_empty() {
        done = entry.steps.iter().map(|step| state.course.is_done(entry.name, *step)).collect();
    }
    let is_complete = !done.contains(&false);
    (done, is_complete)
}

fn row(state: &LessonPlayer, lab: &Lab, entry: &Entry, is_suggested: bool, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let (done, is_complete) = progress(state, entry);
    let count = done.iter().filter(|is_done| **is_done).count();
    let has_challenges = entry.chapter.is_some_and(|chapter| !chapter.challenges.is_empty());
    let label = if has_challenges { solved_of } else { read_of }(lab.lang(), count, done.len());
    let step = state.course.resume_among(entry.name, &entry.steps);
    let kind = if entry.chapter.is_some() { "chapter" } else { "lesson" };
    let is_expanded = state.expanded == Some(entry.name);
    let is_open = state.playback.as_ref().is_some_and(|playback| playback.name.as_deref() == Some(entry.name));
    html! {
        <li key={entry.name}>
            <button type="button" class={class_list(&[("done", is_complete), ("begun", count > 0)])}
                data-testid={format!("{kind}-{}", entry.name)} aria-current={is_open.then_some("true")}
                onclick={on(link, open(entry.name, step))}>
                <i class="c-mark">if is_complete { { Icon::Check.sized(12) } }</i>
                <b>{ entry.title.to_owned() }</b>
                if is_suggested { <em>{ if count == 0 { w.start_here } else { w.continue_here } }</em> }
                <span class="c-time">{ entry.minutes.map(|minutes| chapter_time(lab.lang(), minutes)) }</span>
                <span class="c-progress">
                    { label }
                    <span aria-hidden="true">{ for done.iter().map(|is_done| html! { <i class={is_done.then_some("done")}></i> }) }</span>
                </span>
            </button>
            <button type="button" class="c-toggle" data-testid={format!("steps-{}", entry.name)} aria-expanded={is_expanded.to_string()}
                aria-label={format!("{}: {}", task::texts(lab.lang()).all_steps, entry.title)} title={task::texts(lab.lang()).all_steps}
                onclick={on(link, Msg::ToggleSteps(entry.name))}>{ Icon::Right.sized(12) }</button>
            if is_expanded { { steps(state, lab, entry, link) } }
        </li>
    }
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default().trim_start_matches("## ")
}

fn steps(state: &LessonPlayer, lab: &Lab, entry: &Entry, link: &Link<Msg>) -> Html {
    let current =
        state.playback.as_ref().filter(|playback| playback.key == entry.name).map(|playback| playback.progress.step);
    let step = |&(index, heading): &(usize, &str)| {
        html! {
            <li><button type="button" data-testid={format!("step-{}-{}", entry.name, index + 1)} onclick={on(link, open(entry.name, index))}
                aria-current={(current == Some(index)).then_some("step")}>
                { heading.to_owned() }
                if !entry.steps.contains(&index) { <small>{ lab.lang().lesson().optional }</small> }
                if state.course.is_done(entry.name, index) { { Icon::Check.sized(12) } }
            </button></li>
        }
    };
    let (core, optional): (Vec<_>, Vec<_>) = entry.headings.iter().partition(|(index, _)| entry.steps.contains(index));
    html! { <ol class="c-steps">{ for core.into_iter().chain(optional).map(step) }</ol> }
}

/// Renders the guided drill, which follows the chapters of the core path.
fn drill_row(lab: &Lab, link: &Link<Msg>) -> Html {
    let is_done = drill_attempts::has_finished_guided();
    html! {
        <li key="drill">
            <button type="button" class={class_list(&[("c-drill", true), ("begun done", is_done)])} data-testid="map-drill"
                onclick={on(link, Msg::OpenDrill)}>
                <i class="c-mark">if is_done { { Icon::Check.sized(12) } }</i>
                <b>{ ha_lab_drill::text::page(lab.lang()).guided_title }</b>
                <span class="c-time">{ chapter_time(lab.lang(), DRILL_MINUTES) }</span>
                <span class="c-progress"></span>
            </button>
        </li>
    }
}

/// Renders the way to the levels, which aren't a lesson.
fn levels_row(lab: &Lab, link: &Link<Msg>) -> Html {
    let [title, size] = ha_lab_text::stage::script::course_entry(lab.lang());
    let onclick = on(&link.effects, Effect::Publish(crate::core::Event::LevelsChosen));
    html! {
        <li key="levels">
            <button type="button" class="c-drill" data-testid="map-levels" {onclick}>
                <i class="c-mark"></i><b>{ title }</b><span class="c-time">{ size }</span><span class="c-progress"></span>
            </button>
        </li>
    }
}

/// Renders the switch for the teachers' controls, and the button that opens the editor.
fn footer(state: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Html {
    if lab.is_embedded() || state.is_package {
        return html! {};
    }
    let w = lab.lang().lesson();
    html! {
        <div class="dialog-foot">
            { Button { test_id: "map-teach".into(), class: "text", text: w.for_teachers, pressed: Some(state.is_teaching),
                ..Button::default() }.html(link, Msg::ToggleTeaching) }
            if state.is_teaching {
                <span class="grow">{ w.teaching_explain }</span>
                { Button { test_id: "lesson-make".into(), text: w.make, ..Button::default() }
                    .html(&link.effects, Effect::ShowTab(Tab::Editor)) }
            }
        </div>
    }
}
