//! Choosing what a step draws, by clicking on the picture.

use ha_lab_engine::lesson::{Panel, Step};
use ha_lab_engine::scenario::{Cards, StagePart};
use ha_lab_text::lesson::panel_name;
use ha_lab_text::stage::drawing as say;
use ha_lab_view::lesson::picker::{self, Pick};
use ha_lab_view::lesson::{Declaration, Edit};
use yew::{Html, html};

use super::{DraftMsg, Editor, Msg};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::styles::position_style;

/// The panels that are a part of the picture, and are chosen with it.
pub(super) const SEQUENCE_PANELS: [Panel; 2] = [Panel::Sequence, Panel::SequenceAlone];

fn declare(index: usize, change: Declaration) -> Msg {
    Msg::Draft(DraftMsg::Edit(Edit::Declare(index, change)))
}

impl Editor {
    /// Returns the selected step, if the stage has its system.
    pub fn step_on_stage(&self, lab: &Lab) -> Option<&Step> {
        let step = self.draft.lesson.steps.get(self.draft.open.filter(|_| lab.has_editor())?)?;
        (!step.is_text_only && step.snapshot.session.scenario == *lab.player().scenario()).then_some(step)
    }

    /// Closes the whole system when another step is opened, so that the author sees what its reader will.
    pub fn follow_open_step(&mut self, lab: &mut Lab) {
        if std::mem::replace(&mut self.drawn_step, self.draft.open) != self.draft.open {
            lab.show_whole(false);
            lab.hide_hint();
        }
    }

    /// Whether the stage has the whole system, with a button on everything that can be left out.
    pub fn is_picking(&self, lab: &Lab) -> bool {
        self.picked_step.is_some() && self.picked_step == self.draft.open && self.step_on_stage(lab).is_some()
    }
}

/// Renders the buttons on the picture.
pub fn overlay(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
    let (index, step) = editor.draft.open.filter(|_| editor.is_picking(lab)).zip(editor.step_on_stage(lab))?;
    let button = |(number, Pick { rect, name, is_hidden, change }): (usize, Pick)| {
        html! {
            <button type="button" class="m-pick" style={position_style(rect)} data-testid={format!("pick-{number}")} title={name.clone()}
                aria-label={name} aria-pressed={(!is_hidden).to_string()} onclick={on(link, declare(index, change))}></button>
        }
    };
    Some(picker::picks(lab.stage_view(), &step.drawing).into_iter().enumerate().map(button).collect())
}

pub(super) fn panel_checkbox(lab: &Lab, index: usize, step: &Step, panel: Panel, link: &Link<Msg>) -> Html {
    html! {
        <label><input type="checkbox" checked={step.panels().contains(&panel)} data-testid={format!("maker-show-{index}-{}", panel.name())}
            onchange={link.reform(move |_| declare(index, Declaration::Toggle(panel)))} />{ panel_name(lab.lang(), panel) }</label>
    }
}

/// Renders the button that starts the choice, and then what has no place of its own in the picture.
pub(super) fn fields(editor: &Editor, lab: &Lab, index: usize, step: &Step, link: &Link<Msg>) -> Html {
    let (lang, t, is_picking) = (lab.lang(), say::texts(lab.lang()), editor.is_picking(lab));
    let config = lab.player().world().config();
    let checkbox = |part: StagePart| {
        html! {
            <label><input type="checkbox" checked={!step.drawing.hide_parts.contains(&part)}
                data-testid={format!("maker-part-{}", part as u8)}
                onchange={link.reform(move |_| declare(index, Declaration::TogglePart(part)))} />{ say::part(lang, part) }</label>
        }
    };
    let (parts, has_lock) = (picker::parts(config), ha_lab_view::families::cluster::lock::exists(config));
    let kinds: Vec<Cards> = Cards::ALL.into_iter().filter(|cards| *cards != Cards::Lock || has_lock).collect();
    let selected = kinds.iter().position(|cards| *cards == step.drawing.cards).unwrap_or_default();
    let options: Html = (kinds.iter().enumerate())
        .map(|(place, cards)| html! { <option selected={place == selected}>{ say::cards(lang, *cards) }</option> })
        .collect();
    let onchange = link.reform(move |event: yew::Event| {
        declare(index, Declaration::Cards(kinds.get(selected_index(&event)).copied().unwrap_or_default()))
    });
    let text = if is_picking { t.done } else { t.choose };
    let toggle = Button { test_id: "maker-pick".into(), class: "small-text", text, ..Button::default() };
    html! { <>
        <p class="m-row m-add">{ toggle.html(link, Msg::Draft(DraftMsg::Pick(index))) }</p>
        if is_picking {
            <p class="fine">{ t.choose_help }</p>
            <fieldset class="m-field m-panels">
                <legend>{ t.drawn }</legend>
                <>{ for parts.into_iter().map(checkbox) }</>
                <>{ for SEQUENCE_PANELS.map(|panel| panel_checkbox(lab, index, step, panel, link)) }</>
                <label>
                    { t.cards }<select data-testid="maker-cards" data-index={selected.to_string()} {onchange}>{ options }</select>
                </label>
            </fieldset>
        }
    </> }
}
