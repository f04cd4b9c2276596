//! The editor's form: a list of steps, each with a snapshot, a text and an optional question, task or challenge.

mod challenge;
mod declarations;
pub mod task;

use ha_lab_engine::lesson::{ForecastKind, Question, Step, limits};
use ha_lab_engine::scenario::time_text;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_text::lesson::{editor as i18n, pictures};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::lesson::task_editor::{self, TaskEdit};
use ha_lab_view::lesson::{ChallengeEdit, ChoiceLabels, Draft, Edit, Field, either};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::{Html, InputEvent, KeyboardEvent, html};

use super::files::{self, FileMsg};
use super::state::ALERT_ID;
use super::{DraftMsg, Editor, Msg};
use crate::browser;
use crate::core::{Lab, Link};
use crate::features::lessons::player::STYLE;
use crate::features::lessons::player::question::badge;
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::text::{localized, problem_item};

const EDITOR_STYLE: &str = include_str!("../../../../../../assets/styles/lesson-editor.css");

const PICTURE_TYPES: &str = "image/png,image/jpeg,image/gif,image/webp,image/svg+xml";

/// The indexes in [`Editor::unfolded`].
const STEP_OPTIONS: usize = 0;
const LESSON_OPTIONS: usize = 1;

pub fn view(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w, draft) = (lab.lang(), lab.lang().lesson(), &editor.draft);
    let (steps, is_empty) = (&draft.lesson.steps, draft.lesson.steps.is_empty());
    let button = |test_id: &str, text, class, disabled, msg| {
        Button { test_id: test_id.to_owned(), class, text, disabled, ..Button::default() }.html(link, Msg::Draft(msg))
    };
    // The lab's shortcuts don't work in a field.
    let onkeydown = |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.is_composing() {
            browser::focus("stage");
        }
    };
    html! {
        <>
            <div class="maker" {onkeydown} onpaste={files::on_paste(link)}>
                <Styles css={STYLE} />
                <Styles css={EDITOR_STYLE} />
                { confirmation(editor, lab, link).or_else(|| editor.file_errors.view(lab)).unwrap_or_else(|| problems(editor, lab)) }
                if editor.stored.is_refused() { <p class="m-check" data-testid="maker-not-stored">{ lang.texts().cannot_store }</p> }
                <div>{ for draft.warnings(lang, &editor.warnings).into_iter().map(|text| html! { <p class="m-check">{ text }</p> }) }</div>
                { field(lab, editor, Field::Title, w.title, 1, link) }
                { editor.checks.in_editor(None, false, draft.is_markdown()) }
                <ol class="m-steps" data-testid="maker-steps">
                    { for steps.iter().enumerate().map(|(index, step)| step_item(lab, editor, index, step, link)) }
                </ol>
                if draft.has_dropped() { { button("maker-put-back", w.put_back, "small-text", false, DraftMsg::Edit(Edit::PutBack)) } }
                <p class="m-hint">{ if is_empty { w.nothing_yet } else { i18n::next_step(lang) } }</p>
                { fold_button(editor, LESSON_OPTIONS, "maker-lesson-options", i18n::lesson_options(lang), link) }
                if editor.unfolded[LESSON_OPTIONS] {
                    { language_selector(lab, editor, link) }
                    { field(lab, editor, Field::About, w.about, 2, link) }
                }
                <p class="m-row m-add">
                    { button("maker-save", w.save, "small-text", is_empty, DraftMsg::Save) }
                    { button("maker-save-markdown", i18n::save_markdown(lang), "small-text", is_empty,
                        DraftMsg::File(FileMsg::SaveMarkdown)) }
                    { files::chooser("maker-open".into(), lang.texts().open_file, "", FileMsg::Chosen, link) }
                    { button("maker-fresh", w.fresh, "small-text", is_empty, DraftMsg::Clear) }
                </p>
            </div>
            <div class="m-foot">
                { button("lesson-add", w.add, "primary", false, DraftMsg::AddStep) }
                { button("lesson-add-text", i18n::add_text(lang), "", false, DraftMsg::AddText) }
                { button("maker-try", w.try_it, "", is_empty, DraftMsg::Preview) }
                { button("maker-send", w.send, "", is_empty, DraftMsg::Send) }
            </div>
        </>
    }
}

fn fold_button(editor: &Editor, index: usize, test_id: &'static str, label: &'static str, link: &Link<Msg>) -> Html {
    html! {
        <button type="button" class="quiet unfold" data-testid={test_id} aria-expanded={editor.unfolded[index].to_string()}
            onclick={on(link, Msg::Draft(DraftMsg::Unfold(index)))}>
            { if editor.unfolded[index] { Icon::Down } else { Icon::Right }.sized(12) }{ label }
        </button>
    }
}

/// Formats a time of the run for a field, to a hundredth of a second.
fn rounded(time: SimTime) -> String {
    time_text((time.us() + 5_000) / 10_000 * 10_000)
}

pub fn step_id(index: usize) -> String {
    format!("maker-step-{index}")
}

/// Renders the question whether to replace the draft.
fn confirmation(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
    let w = lab.lang().lesson();
    let [question, keep, replace] = if editor.stored.has_conflict() {
        [w.draft_conflict, w.keep_this_draft, w.take_other_draft]
    } else {
        editor.replacement.as_ref().map(|_| [w.replace_draft, w.keep_draft, w.replace])?
    };
    let button = |test_id: &str, text, class, answer| {
        Button { test_id: test_id.to_owned(), text, class, ..Button::default() }
            .html(link, Msg::Draft(DraftMsg::Replace(answer)))
    };
    Some(html! {
        <div class="m-confirm" role="alert" id={ALERT_ID} tabindex="-1">
            <p>{ question }</p>
            { button("maker-keep", keep, "primary", false) }
            { button("maker-replace", replace, "", true) }
        </div>
    })
}

fn language_selector(lab: &Lab, editor: &Editor, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let options = [(None, w.both_languages), (Some(Lang::En), w.en), (Some(Lang::Zh), w.zh)];
    let shown = editor.shown_languages(lab);
    let only = (shown.len() == 1).then(|| shown[0]);
    let hidden = only.map(Lang::other).filter(|hidden| editor.used_languages.contains(hidden));
    let is_included = editor.draft.language.is_none();
    let on_include = link.reform(move |_| edit(Edit::Language(only.filter(|_| is_included))));
    let selected = options.iter().position(|(language, _)| *language == only).unwrap_or_default();
    let onchange = link.reform(move |event: yew::Event| {
        Msg::Draft(DraftMsg::ShowLanguage(options.get(selected_index(&event)).and_then(|(language, _)| *language)))
    });
    html! {
        <p class="m-row m-add">
            <label>{ w.language }
                <select data-testid="maker-language" data-index={selected.to_string()} {onchange}>
                    { for options.iter().enumerate().map(|(i, (_, name))| html! { <option selected={i == selected}>{ *name }</option> }) }
                </select>
            </label>
            if let Some(hidden) = hidden {
                <label><input type="checkbox" checked={is_included} data-testid="maker-include" onchange={on_include} />
                    { i18n::include_language(lab.lang(), if hidden == Lang::En { w.en } else { w.zh }) }</label>
            }
        </p>
    }
}

/// Renders the problems that prevented saving or sending.
fn problems(editor: &Editor, lab: &Lab) -> Html {
    let lang = lab.lang();
    let of_tasks = editor
        .task_gaps
        .iter()
        .map(|(step, gap)| format!("{}{}", i18n::challenge(lang, step + 1, None), either(lang, gap)));
    let parts: Vec<String> = editor.missing.iter().map(|part| part.text(lang)).chain(of_tasks).collect();
    if parts.is_empty() && editor.problems.is_empty() {
        return html! {};
    }
    html! {
        <div class="error" role="alert" id={ALERT_ID} tabindex="-1" data-testid="maker-missing">
            <h3>{ lab.lang().lesson().missing }</h3>
            if parts.is_empty() {
                <ul>{ for editor.problems.iter().map(|problem| problem_item(lab, problem)) }</ul>
            } else {
                <ul class="m-gaps">{ for parts.iter().map(|part| html! { <li>{ part }</li> }) }</ul>
            }
        </div>
    }
}

/// Renders the inputs for a text in the languages that are shown.
fn field(lab: &Lab, editor: &Editor, field: Field, label: &'static str, rows: u32, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let (draft, languages) = (&editor.draft, editor.shown_languages(lab));
    let Some(text) = draft.text(field) else { return html! {} };
    let input = |lang: Lang| {
        let (name, value) = match lang {
            Lang::En => (w.en, &text.en),
            Lang::Zh => (w.zh, &text.zh),
        };
        // Readers get the other language's text while this one is empty.
        let fallback = if languages.len() > 1 { name } else { either(lang.other(), text) };
        let oninput = link.reform(move |event| edit(Edit::Type(field, lang, text_of(&event))));
        html! {
            <textarea rows={rows.to_string()} lang={lang.tag()} aria-label={format!("{label} ({name})")}
                placeholder={draft.language.is_none().then(|| fallback.to_owned())}
                maxlength={field.longest().to_string()} value={value.clone()} {oninput}
                id={field_id(field, lang)} data-testid={field_id(field, lang)} />
        }
    };
    html! {
        <div class="m-field"><span>{ label }</span><div>{ for languages.iter().copied().map(input) }</div></div>
    }
}

/// Returns the content of the text area that the user typed in.
fn text_of(event: &InputEvent) -> String {
    let area = event.target().and_then(|target| target.dyn_into::<HtmlTextAreaElement>().ok());
    area.map_or_default(|area| area.value())
}

pub fn field_id(field: Field, lang: Lang) -> String {
    let lang = if lang == Lang::En { "en" } else { "zh" };
    match field {
        Field::Title => format!("maker-title-{lang}"),
        Field::About => format!("maker-about-{lang}"),
        Field::Text(index) => format!("maker-text-{index}-{lang}"),
        Field::Notes(index) => format!("maker-notes-{index}-{lang}"),
        Field::Ask(index) => format!("maker-ask-{index}-{lang}"),
        Field::Choice(index, choice) => format!("maker-choice-{index}-{choice}-{lang}"),
        Field::Why(index, choice) => format!("maker-why-{index}-{choice}-{lang}"),
        Field::Hint(index, hint) => format!("maker-hint-{index}-{hint}-{lang}"),
        Field::Goal(index) => format!("maker-goal-label-{index}-{lang}"),
        Field::Solution(index) => format!("maker-solution-{index}-{lang}"),
    }
}

/// Renders a step in the list, with its fields if it is expanded.
fn step_item(lab: &Lab, editor: &Editor, index: usize, step: &Step, link: &Link<Msg>) -> Html {
    let (w, draft) = (lab.lang().lesson(), &editor.draft);
    let (is_open, lang) = (draft.open == Some(index), editor.shown_languages(lab)[0]);
    let excerpt = [&step.text, &step.notes].map(|text| either(lang, text)).into_iter().find(|text| !text.is_empty());
    let question_text = draft.text(Field::Ask(index)).map(|ask| either(lang, ask));
    let title = localized(lab.lang(), &step.snapshot.session.scenario.title);
    let excerpt = excerpt
        .or(question_text)
        .filter(|excerpt| !excerpt.is_empty())
        .unwrap_or(if step.is_text_only { "" } else { title })
        .trim_start_matches("## ")
        .lines()
        .next()
        .unwrap_or_default()
        .to_owned();
    let time =
        if step.is_text_only { i18n::text_only(lab.lang()).to_owned() } else { rounded(step.snapshot.session.now) };
    let plays_on = index.checked_sub(1).is_some_and(|before| step.is_ahead_of(&draft.lesson.steps[before]));
    let tool = |test_id: &str, icon, title, disabled, change| {
        Button {
            test_id: format!("{test_id}-{index}"),
            class: "quiet icon",
            icon: Some(icon),
            title,
            disabled,
            ..Button::default()
        }
        .html(link, edit(change))
    };
    html! {
        <li key={index} class={class_list(&[("open", is_open)])}>
            <div class="m-row">
                <button type="button" class="quiet m-what" aria-expanded={is_open.to_string()} id={step_id(index)}
                    data-testid={step_id(index)} onclick={on(link, Msg::Draft(DraftMsg::Select(index)))}>
                    <b>{ index + 1 }</b><small>{ time }</small><span>{ excerpt }</span>
                    if plays_on { <em title={w.pause_point}>{ Icon::Play.sized(10) }<i class="sr">{ w.pause_point }</i></em> }
                </button>
                if is_open {
                    { tool("maker-up", Icon::Up, w.up, index == 0, Edit::Move(index, false)) }
                    { tool("maker-down", Icon::Down, w.down, index + 1 == draft.lesson.steps.len(), Edit::Move(index, true)) }
                    { tool("maker-drop", Icon::Cross, w.drop, false, Edit::Drop(index)) }
                }
            </div>
            if is_open {
                { field(lab, editor, Field::Text(index), if step.challenge.is_some() { w.task } else { w.text }, 4, link) }
                if draft.lesson.has_literal_marks { { literal_marks(lab.lang(), link) } }
                { editor.checks.in_editor(Some(index), true, draft.is_markdown()) }
                if let Some(question) = &step.question { { question_fields(lab, editor, index, question, link) } }
                { editor.step_run.view(lab, draft, index, link) }
                { challenge::view(lab, editor, index, step, link) }
                { task::view(lab, editor, index, step, link) }
                { part_buttons(lab, index, step, link) }
                if !step.is_text_only { { super::picker::fields(editor, lab, index, step, link) } }
                { fold_button(editor, STEP_OPTIONS, "maker-step-options", i18n::step_options(lab.lang()), link) }
                if editor.unfolded[STEP_OPTIONS] {
                    { field(lab, editor, Field::Notes(index), w.notes, 2, link) }
                    if !step.is_text_only { { declarations::view(lab, draft, index, step, link) } }
                    if !draft.lesson.has_literal_marks { <p class="fine">{ i18n::markup_help(lab.lang()) }</p> }
                }
            } else {
                { editor.checks.in_editor(Some(index), false, draft.is_markdown()) }
                { editor.solvability.view(Some(index), lab, link) }
            }
            if draft.overshoots(index) { <p class="m-check" data-testid="maker-overshoot">{ i18n::overshoots(lab.lang()) }</p> }
        </li>
    }
}

/// Renders the buttons that add a picture, and that remove a step's question, task and challenge or add those that it can have.
fn part_buttons(lab: &Lab, index: usize, step: &Step, link: &Link<Msg>) -> Html {
    let (w, t) = (lab.lang().lesson(), ha_lab_text::lesson::task_editor::texts(lab.lang()));
    let button = |name: &str, has: bool, can_add: bool, [add, remove]: [&'static str; 2], msg| {
        let (test_id, text) = (format!("maker-{name}-{index}"), if has { remove } else { add });
        (has || can_add).then(|| Button { test_id, class: "small-text", text, ..Button::default() }.html(link, msg))
    };
    let has_task = step.task.is_some();
    html! { <>
        <p class="m-row m-add">
            { files::chooser(format!("maker-picture-{index}"), pictures::texts(lab.lang()).add, PICTURE_TYPES, FileMsg::AddPictures, link) }
            { button("asks", step.question.is_some(), !has_task, [w.ask, w.no_question], edit(Edit::Asks(index))) }
            { button("task", has_task, task_editor::has_room(step), [t.add, t.remove],
                Msg::Draft(DraftMsg::Task(index, TaskEdit::Toggle))) }
            { button("challenge", step.challenge.is_some(), !has_task && !step.is_text_only && has_clients(step),
                [w.add_challenge, w.drop_challenge], edit(Edit::Challenge(index, ChallengeEdit::Toggle))) }
        </p>
        if task_editor::has_room(step) && !has_task && has_clients(step) { <p class="fine">{ i18n::task_or_challenge(lab.lang()) }</p> }
    </> }
}

/// Whether a step's run has clients, which a challenge and a prediction need.
fn has_clients(step: &Step) -> bool {
    step.snapshot.session.scenario.shape().has_clients
}

/// Renders the fields of a step's question.
fn question_fields(lab: &Lab, editor: &Editor, index: usize, question: &Question, link: &Link<Msg>) -> Html {
    let (w, draft) = (lab.lang().lesson(), &editor.draft);
    if question.forecast.is_some() {
        return html! {
            <div class="m-asks">
                { kind_selector(lab, draft, index, question, link) }
                { field(lab, editor, Field::Ask(index), w.question, 1, link) }
                { field(lab, editor, Field::Why(index, 0), w.why, 1, link) }
            </div>
        };
    }
    let choices = question.choices.iter().enumerate().map(|(choice_index, choice)| {
        let on_toggle = link.clone();
        html! {
            <li key={choice_index}>
                <div class="m-row">
                    { badge(choice_index, ChoiceLabels::of(&question.choices)) }
                    <label><input type="checkbox" checked={choice.right} data-testid={format!("maker-right-{index}-{choice_index}")}
                        onchange={move |_| on_toggle.emit(edit(Edit::Right(index, choice_index)))} />{ w.is_right }</label>
                    <span class="grow"></span>
                    { Button { class: "quiet icon", icon: Some(Icon::Cross), title: w.drop_choice,
                        disabled: question.choices.len() <= limits::CHOICES.0,
                        ..Button::default() }.html(link, edit(Edit::DropChoice(index, choice_index))) }
                </div>
                { field(lab, editor, Field::Choice(index, choice_index), w.choice, 1, link) }
                { field(lab, editor, Field::Why(index, choice_index), w.why, 1, link) }
            </li>
        }
    });
    html! {
        <div class="m-asks">
            if !draft.lesson.steps[index].is_text_only { { kind_selector(lab, draft, index, question, link) } }
            { field(lab, editor, Field::Ask(index), w.question, 1, link) }
            <ol>{ for choices }</ol>
            { Button { test_id: format!("maker-more-{index}"), class: "small-text", text: w.more_choices,
                disabled: question.choices.len() >= limits::CHOICES.1,
                ..Button::default() }.html(link, edit(Edit::MoreChoices(index))) }
        </div>
    }
}

/// Renders the selector for the kind of question and, for a prediction, the time until its outcome.
fn kind_selector(lab: &Lab, draft: &Draft, index: usize, question: &Question, link: &Link<Msg>) -> Html {
    let f = lab.lang().forecast();
    let of = question.forecast.as_ref().map(|forecast| forecast.of);
    let has_clients = has_clients(&draft.lesson.steps[index]);
    let has_one_master = has_clients && !task_editor::masters(&draft.lesson.steps[index]).is_empty();
    let all = [
        (None, f.by_choice, true),
        (Some(ForecastKind::Master), f.by_master, has_one_master),
        (Some(ForecastKind::MasterOrNobody), f.by_master_or_nobody, has_one_master),
        (Some(ForecastKind::Availability), f.by_drawing, has_clients),
    ];
    let offered = all.into_iter().filter(|(kind, _, fits)| *fits || *kind == of);
    let (kinds, names): (Vec<_>, Vec<_>) = offered.map(|(kind, name, _)| (kind, name)).unzip();
    let selected = kinds.iter().position(|kind| *kind == of).unwrap_or_default();
    let now = draft.lesson.steps.get(index).map_or(SimTime::ZERO, |step| step.snapshot.session.now);
    let on_select = link.clone();
    let onchange = move |event: yew::Event| {
        let of = kinds.get(selected_index(&event)).copied().flatten();
        on_select.emit(edit(Edit::Foresee(index, of)));
    };
    let on_input = link.reform(move |text| edit(Edit::After(index, text)));
    html! {
        <p class="m-row">
            <label>{ f.kind }
                <select data-testid={format!("maker-kind-{index}")} data-index={selected.to_string()} {onchange}>
                    { for names.iter().enumerate().map(|(i, name)| html! { <option selected={i == selected}>{ *name }</option> }) }
                </select>
            </label>
            if let Some(forecast) = &question.forecast {
                <label>{ f.after }
                    <NumberField id={format!("maker-after-{index}")} label={f.after.to_owned()} lang={lab.lang()} {on_input}
                        input={NumberInput::WAIT} value={((forecast.until.since(now) / 10_000) as f64 / 1e2).to_string()} />
                </label>
            }
        </p>
    }
}

fn edit(edit: Edit) -> Msg {
    Msg::Draft(DraftMsg::Edit(edit))
}

/// Says why an older lesson has no italics and formulas, and offers them.
fn literal_marks(lang: Lang, link: &Link<Msg>) -> Html {
    let button = Button { test_id: "full-markup".into(), text: i18n::use_full_markup(lang), ..Button::default() };
    html! { <p class="fine">{ i18n::literal_marks(lang) }{ " " }{ button.html(link, edit(Edit::UseFullMarkup)) }</p> }
}
