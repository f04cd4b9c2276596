//! The editor's fields for a task: what it asks for, its goals, its solution and its explanation.

use ha_lab_engine::lesson::{Condition, LessonTask, Master, Step, TaskCheck, TaskEvent};
use ha_lab_text::lesson::{claimed_in, figure, task_editor as i18n};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::lesson::Field;
use ha_lab_view::lesson::task_editor::{Comparison, TaskEdit, TaskGoal, masters, unused_goals};
use yew::{Callback, Html, html};

use super::challenge::{adder, remove_button};
use super::{DraftMsg, Editor, Msg, field, rounded};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::form::selected_index;
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::class_list;

/// The id of the element that says what the expanded step's task still needs.
pub const STATUS_ID: &str = "maker-task-status";

pub fn view(lab: &Lab, editor: &Editor, index: usize, step: &Step, link: &Link<Msg>) -> Html {
    // A draft of an earlier release may also have a question, which has to be removed first.
    let Some(task) = step.task.as_ref().filter(|_| step.question.is_none()) else { return html! {} };
    let (lang, t) = (lab.lang(), i18n::texts(lab.lang()));
    let change = link.reform(move |change| Msg::Draft(DraftMsg::Task(index, change)));
    let unused = unused_goals(step);
    let options = unused.iter().map(|goal| html! { <option>{ name(lab, step, goal) }</option> }).collect();
    let edits = unused.into_iter().map(TaskEdit::SetGoal).collect();
    html! {
        <div class="m-asks" data-testid={format!("maker-task-fields-{index}")}>
            { field(lab, editor, Field::Ask(index), t.ask, 1, link) }
            <fieldset class="m-field m-list">
                <legend>{ t.goals }</legend>
                { for task.goal.facts.iter().enumerate().map(|(row, goal)| goal_row(lab, step, row, goal, &change)) }
                <p class="m-row">
                    { adder("maker-add-goal", lang.lesson().add_goal, options, edits, &change) }
                    <label>{ t.most_actions }
                        <NumberField id="maker-actions" label={t.most_actions} {lang} input={NumberInput::TASK_ACTIONS}
                            value={task.actions.map_or_default(|most| most.to_string())} placeholder={Some(t.no_limit.to_owned())}
                            on_input={change.reform(TaskEdit::Actions)} />
                    </label>
                </p>
            </fieldset>
            { field(lab, editor, Field::Goal(index), ha_lab_text::stage::drawing::texts(lang).goal_label, 1, link) }
            { solution(lab, editor, index, step, task, link) }
            { field(lab, editor, Field::Why(index, 0), t.why, 1, link) }
        </div>
    }
}

fn name(lab: &Lab, step: &Step, goal: &Condition) -> &'static str {
    match goal {
        Condition::Master(_) if step.snapshot.session.scenario.conventions().has_own_names => {
            lab.lang().by_hand().leader
        }
        Condition::Master(_) => lab.lang().texts().master,
        Condition::Within(metric, _) => figure(lab.lang(), *metric),
    }
}

fn goal_row(lab: &Lab, step: &Step, row: usize, goal: &Condition, change: &Callback<TaskEdit>) -> Html {
    let (lang, w, t) = (lab.lang(), lab.lang().lesson(), i18n::texts(lab.lang()));
    let claimed = |goal: &Condition| claimed_in(lang, goal, &step.snapshot.session.scenario);
    let content = match (TaskGoal::of(goal), goal) {
        (Some(own), _) => {
            let all =
                [(Comparison::AtLeast, w.at_least), (Comparison::AtMost, w.at_most), (Comparison::Exactly, t.exactly)];
            let options =
                all.map(|(other, text)| (text.to_owned(), other == own.comparison, TaskEdit::Compare(row, other)));
            let (value, input) = own.field();
            html! {
                <span class="m-goal">{ name(lab, step, goal) }{ selector(t.comparison, options.into(), change) }
                    <NumberField id={format!("maker-goal-{}", own.metric.name())} label={name(lab, step, goal)} {lang} {input} {value}
                        on_input={change.reform(move |text| TaskEdit::Amount(row, text))} />
                </span>
            }
        }
        (None, Condition::Master(chosen)) if masters(step).contains(chosen) => {
            let option = |master: Master| {
                let other = Condition::Master(master);
                (claimed(&other), other == *goal, TaskEdit::SetGoal(other))
            };
            selector(name(lab, step, goal), masters(step).into_iter().map(option).collect(), change)
        }
        (None, _) => html! { <span>{ claimed(goal) }</span> },
    };
    html! { <p class="m-row">{ content }{ remove_button(lab, &claimed(goal), change, TaskEdit::DropGoal(row)) }</p> }
}

/// Renders a selector. Each option has its text, whether it is selected, and its edit.
fn selector(label: &'static str, options: Vec<(String, bool, TaskEdit)>, change: &Callback<TaskEdit>) -> Html {
    let selected = options.iter().position(|(_, is_selected, _)| *is_selected).unwrap_or_default();
    let items: Html =
        options.iter().map(|(text, selected, _)| html! { <option selected={*selected}>{ text }</option> }).collect();
    let change = change.clone();
    let onchange = move |event: yew::Event| {
        if let Some((.., edit)) = options.get(selected_index(&event)) {
            change.emit(edit.clone());
        }
    };
    html! { <select aria-label={label} data-index={selected.to_string()} {onchange}>{ items }</select> }
}

/// Renders the solution's events, the result of its check, and the button that records it.
fn solution(lab: &Lab, editor: &Editor, index: usize, step: &Step, task: &LessonTask, link: &Link<Msg>) -> Html {
    let (t, checks) = (i18n::texts(lab.lang()), &editor.task_checks);
    let (result, rejected) = (checks.result(step), checks.rejected.as_ref().filter(|(other, _)| *other == index));
    let is_wrong = rejected.is_some() || matches!(result, Some(TaskCheck::MetUnaided | TaskCheck::Missed));
    let event = |event: &TaskEvent| {
        html! { <li><small>{ rounded(step.snapshot.session.now.after(event.after_us)) }</small><code>{ &event.line }</code></li> }
    };
    let record = Button {
        test_id: "maker-record".into(),
        class: "small-text",
        text: if task.solution.is_empty() { t.record } else { t.record_again },
        disabled: task.goal.facts.is_empty() || result == Some(TaskCheck::MetUnaided),
        ..Button::default()
    };
    html! {
        <fieldset class="m-field m-list">
            <legend>{ lab.lang().lesson().solution }</legend>
            if !task.solution.is_empty() { <ul class="m-events" data-testid="maker-events">{ for task.solution.iter().map(event) }</ul> }
            <p class="m-row">
                { record.html(link, Msg::Draft(DraftMsg::Record(index))) }
                <span class={class_list(&[("m-solved", is_wrong)])} role="status" id={STATUS_ID} tabindex="-1">
                    { rejected.map_or_else(|| checks.status(step, lab.lang()), |(_, reason)| reason.clone()) }
                </span>
            </p>
        </fieldset>
    }
}
