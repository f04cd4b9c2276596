//! The caption above the picture, and below it the steps of a failover or a line about the scenario.

use ha_lab_engine::scenario::preset_index;
use ha_lab_engine::snapshot::base_preset;
use ha_lab_text::families::cluster::manager;
use ha_lab_text::{text, unbroken};
use ha_lab_view::export::figure::{TextStyle, width};
use ha_lab_view::playback::narration::{Narration, Progress};
use ha_lab_view::playback::phases;
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab, builtin_index};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::text::localized;

pub fn view(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let Narration { caption, progress, .. } = lab.narration();
    let description = localized(lab.lang(), &lab.player().scenario().story);
    let is_introduction = lab.is_default_scenario() || description.is_empty();
    let is_blank = description.is_empty() && lab.player().world().config().layout.data.len() == 1;
    let introduction = if is_blank && !lab.player().scenario().is_service() {
        text!(lab.lang(), hint_add)
    } else if lab.has_script() {
        ha_lab_text::stage::script::tagline(lab.lang())
    } else if lab.player().scenario().kubernetes().is_some() {
        lab.lang().kubernetes().tagline
    } else if lab.player().scenario().network.geography.is_some() {
        text!(lab.lang(), tagline_service)
    } else if lab.player().world().config().layout.is_pool()
        || lab.player().scenario().is_service()
        || lab.player().scenario().product.is_some()
    {
        text!(lab.lang(), tagline_pool)
    } else {
        text!(lab.lang(), tagline)
    };
    let about =
        Button { test_id: "story".into(), class: "quiet", text: text!(lab.lang(), read_story), ..Button::default() };
    let reset = Button {
        test_id: "open-original".into(),
        class: "quiet",
        text: text!(lab.lang(), reset_scenario),
        ..Button::default()
    };
    let text = unbroken(&caption.text(lab.lang(), lab.names()));
    // A small frame has room for two lines in the usual font.
    let is_long = lab.is_small_frame() && width(&text, TextStyle::bold(16.0, "")) > 1.6 * lab.env().available.0;
    html! {
        <section class="caption">
            <p class={if is_long { "sentence long" } else { "sentence" }} data-testid="caption">{ text }</p>
            if !lab.is_small_frame() {
                <div class="below">
                    if let Some(progress) = progress {
                        { steps(lab, &progress, effects) }
                    } else if let Some(index) = edited_builtin(lab) {
                        <p data-testid="tagline">{ text!(lab.lang(), edited_version) }</p>
                        { reset.html(effects, Effect::LoadBuiltin(index)) }
                    } else if lab.player().actions_done() == 0 {
                        <p data-testid="tagline" data-verbatim={(!is_introduction).then_some("")}>
                            { if is_introduction { introduction } else { first_sentence(description) } }
                        </p>
                        { cluster_link(lab, effects) }
                    }
                    if !description.is_empty() && !is_introduction {
                        { about.html(effects, Effect::Open(Dialog::Description)) }
                    }
                </div>
            }
        </section>
    }
}

/// Renders the way from the first screen to the other architecture.
fn cluster_link(lab: &Lab, effects: &Callback<Effect>) -> Option<Html> {
    let is_offered = lab.is_default_scenario() && lab.is_editable() && !lab.is_embedded();
    let button = Button {
        test_id: "see-cluster".into(),
        class: "quiet",
        text: manager::texts(lab.lang()).see_cluster,
        ..Button::default()
    };
    is_offered.then(|| button.html(effects, Effect::LoadBuiltin(const { preset_index("worker-crash") })))
}

/// Returns the built-in scenario that the run is named after, if it has started with nodes that the user added.
fn edited_builtin(lab: &Lab) -> Option<usize> {
    lab.player().actions().iter().find(|(at, action)| at.us() == 0 && action.adds_node())?;
    builtin_index(base_preset(lab.player().scenario())?)
}

fn steps(lab: &Lab, progress: &Progress, effects: &Callback<Effect>) -> Html {
    let steps = progress.steps.iter().map(|step| {
        let is_done = progress.current.is_none_or(|current| *step < current);
        let is_reached = phases::is_reached(lab.player(), *step, progress.current);
        html! {
            <li class={is_done.then_some("done")} aria-current={(progress.current == Some(*step)).then_some("step")}>
                <button type="button" data-testid={format!("failover-step-{}", *step as u8)} disabled={!is_reached}
                    title={is_reached.then_some(text!(lab.lang(), go_to_step))} onclick={on(effects, Effect::PauseAtStep(*step))}>
                    if is_done { { Icon::Check.sized(11) } }
                    { step.name_with(lab.lang(), lab.names()) }
                </button>
            </li>
        }
    });
    html! { <ol class="steps" data-testid="steps" aria-label={text!(lab.lang(), failover_steps)}>{ for steps }</ol> }
}

fn first_sentence(text: &str) -> &str {
    let end = text.find(". ").map(|at| at + 1).or_else(|| Some(text.find('。')? + '。'.len_utf8()));
    &text[..end.unwrap_or(text.len())]
}
