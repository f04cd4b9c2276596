//! The editor's fields for a challenge: its goals, the settings that students may change, its hints and its solution.

use ha_lab_engine::lesson::{Challenge, Condition, Step, limits};
use ha_lab_text::lesson::{claimed, figure};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::lesson::{ChallengeEdit, Declaration, Edit, Field, GoalLimit, Setting, settings, unused_metrics};
use yew::{Callback, Html, html};

use super::{Editor, Msg, edit, field, rounded};
use crate::core::{Lab, Link};
use crate::features::lessons::editor::attached;
use crate::widgets::button::Button;
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::number_field::NumberField;

pub fn view(lab: &Lab, editor: &Editor, index: usize, step: &Step, link: &Link<Msg>) -> Html {
    let Some(challenge) = &step.challenge else { return html! {} };
    let w = lab.lang().lesson();
    let change = link.reform(move |change| edit(Edit::Challenge(index, change)));
    let until = rounded(challenge.goal.until.unwrap_or(step.snapshot.session.now));
    html! {
        <div class="m-asks" data-testid={format!("maker-challenge-fields-{index}")}>
            <fieldset class="m-field m-list">
                <legend>{ w.goals }</legend>
                { for challenge.goal.facts.iter().enumerate().map(|(row, goal)| goal_row(lab, row, goal, &change)) }
                if let Some(most) = challenge.machines {
                    <p class="m-row">
                        <label>{ format!("{} {}", w.machine_limit, w.at_most) }
                            <NumberField id="maker-machines" label={format!("{} {}", w.machine_limit, w.at_most)} lang={lab.lang()}
                                input={NumberInput::MACHINES} value={most.to_string()} on_input={change.reform(ChallengeEdit::Machines)} />
                        </label>
                        { remove_button(lab, w.machine_limit, &change, ChallengeEdit::ToggleMachines) }
                    </p>
                }
                <p class="m-row">
                    { goal_selector(lab, challenge, &change) }
                    <label>{ w.judged_until }
                        <NumberField id="maker-until" label={w.judged_until} lang={lab.lang()} input={NumberInput::LESSON_TIME}
                            value={until} on_input={change.reform(ChallengeEdit::Until)} />
                    </label>
                </p>
            </fieldset>
            { editor.start_check.view(lab) }
            { free_settings(lab, step, challenge, &change) }
            { attached::view(editor, lab, index, step, link) }
            if !editor.start_check.meets_goal() { { editor.solvability.view(Some(index), lab, link) } }
            { help_fields(lab, editor, index, challenge, link) }
        </div>
    }
}

pub fn remove_button<E: Clone + 'static>(lab: &Lab, name: &str, change: &Callback<E>, edit: E) -> Html {
    let title = format!("{} {name}", lab.lang().lesson().drop);
    Button { class: "quiet icon", icon: Some(Icon::Cross), title: &title, ..Button::default() }.html(change, edit)
}

fn goal_row(lab: &Lab, row: usize, goal: &Condition, change: &Callback<ChallengeEdit>) -> Html {
    let w = lab.lang().lesson();
    let content = match GoalLimit::of(goal) {
        Some(GoalLimit { metric, is_minimum, value, input, .. }) => {
            let label = format!("{} {}", figure(lab.lang(), metric), if is_minimum { w.at_least } else { w.at_most });
            html! {
                <label>{ label.clone() }
                    <NumberField id={format!("maker-goal-{}", metric.name())} {label} lang={lab.lang()} {input} {value}
                        on_input={change.reform(move |text| ChallengeEdit::Limit(row, text))} />
                </label>
            }
        }
        None => html! { <span>{ claimed(lab.lang(), goal) }</span> },
    };
    html! { <p class="m-row">{ content }{ remove_button(lab, &claimed(lab.lang(), goal), change, ChallengeEdit::DropGoal(row)) }</p> }
}

/// Renders a selector that makes the chosen edit, and returns to its prompt. `options` has an option for each edit.
pub fn adder<E: Clone + 'static>(
    test_id: &'static str,
    prompt: &'static str,
    options: Html,
    edits: Vec<E>,
    change: &Callback<E>,
) -> Html {
    let (is_empty, change) = (edits.is_empty(), change.clone());
    let onchange = move |event: yew::Event| {
        if let Some(edit) = selected_index(&event).checked_sub(1).and_then(|position| edits.get(position)) {
            change.emit(edit.clone());
        }
    };
    html! {
        <select aria-label={prompt} data-testid={test_id} data-index="0" disabled={is_empty} {onchange}>
            <option selected=true>{ prompt }</option>
            { options }
        </select>
    }
}

fn goal_selector(lab: &Lab, challenge: &Challenge, change: &Callback<ChallengeEdit>) -> Html {
    let w = lab.lang().lesson();
    let metrics = unused_metrics(challenge)
        .into_iter()
        .map(|metric| (figure(lab.lang(), metric), ChallengeEdit::AddGoal(metric)));
    let machines = challenge.machines.is_none().then_some((w.machine_limit, ChallengeEdit::ToggleMachines));
    let (names, edits): (Vec<_>, Vec<_>) = metrics.chain(machines).unzip();
    adder(
        "maker-add-goal",
        w.add_goal,
        names.into_iter().map(|name| html! { <option>{ name }</option> }).collect(),
        edits,
        change,
    )
}

fn free_settings(lab: &Lab, step: &Step, challenge: &Challenge, change: &Callback<ChallengeEdit>) -> Html {
    let (w, all) = (lab.lang().lesson(), settings(step, lab.lang()));
    let chosen = challenge.free.iter().map(|path| {
        let name = Setting::name_of(path, &all);
        html! {
            <span class="m-chip">
                { name.clone() }{ remove_button(lab, &name, change, ChallengeEdit::ToggleSetting(path.clone())) }
            </span>
        }
    });
    let offered: Vec<&Setting> =
        all.iter().filter(|setting| !setting.is_free && challenge.free.len() < limits::FREE).collect();
    let groups = offered.chunk_by(|a, b| a.tab == b.tab).map(|group| {
        let option =
            |setting: &&Setting| html! { <option value={setting.path.clone()}>{ setting.name.clone() }</option> };
        html! { <optgroup label={group[0].tab}>{ for group.iter().map(option) }</optgroup> }
    });
    let edits = offered.iter().map(|setting| ChallengeEdit::ToggleSetting(setting.path.clone())).collect();
    html! {
        <fieldset class="m-field m-list">
            <legend>{ w.free_settings }</legend>
            <p class="m-row"><>{ for chosen }</>{ adder("maker-add-setting", w.add_setting, groups.collect(), edits, change) }</p>
        </fieldset>
    }
}

fn help_fields(lab: &Lab, editor: &Editor, index: usize, challenge: &Challenge, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let button = |text, disabled, declaration| {
        Button { class: "small-text", text, disabled, ..Button::default() }
            .html(link, edit(Edit::Declare(index, declaration)))
    };
    html! {
        <>
            <ol>{ for (0..challenge.hints.len()).map(|hint| html! {
                <li>
                    { field(lab, editor, Field::Hint(index, hint), w.hint, 1, link) }
                    { button(w.drop_hint, false, Declaration::DropHint(hint)) }
                </li>
            }) }</ol>
            { button(w.add_hint, challenge.hints.len() >= limits::HINTS, Declaration::AddHint) }
            { field(lab, editor, Field::Solution(index), w.solution, 2, link) }
        </>
    }
}
