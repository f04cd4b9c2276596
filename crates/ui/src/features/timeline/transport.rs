//! The playback buttons, the clock and the speed.

use ha_lab_engine::player::{SPEEDS, StepBy};
use ha_lab_sim::SimTime;
use ha_lab_systems::sort;
use ha_lab_text::{clock, times};
use yew::{Callback, Event, Html, html};

use crate::core::{Effect, Lab};
use crate::widgets::button::Button;
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;

pub fn view(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let (t, playing) = (lab.lang().texts(), lab.pace().playing);
    let button = |test_id: &str, icon, title| Button {
        test_id: test_id.to_owned(),
        class: "icon",
        icon: Some(icon),
        title,
        ..Button::default()
    };
    let (icon, title) = if playing { (Icon::Pause, t.pause) } else { (Icon::Play, t.play) };
    let is_at_start = lab.player().now() == SimTime::ZERO;
    let history = |test_id, icon, text, effect| {
        Button { class: "text undo", text, ..button(test_id, icon, text) }.html(effects, effect)
    };
    html! {
        <div class="transport">
            { Button { class: "primary play", pressed: Some(playing), ..button("play", icon, title) }.html(effects, Effect::TogglePlay) }
            { button("restart", Icon::Restart, t.restart_same).html(effects, Effect::Restart { new_seed: false }) }
            { speed_menu(lab, effects) }
            <span class="steppers">
                if !playing {
                    { Button { disabled: is_at_start, ..button("step-back", Icon::Back, t.step_back) }
                        .html(effects, Effect::StepBack(StepBy::Event)) }
                    { button("step-forward", Icon::Forward, t.step_forward).html(effects, Effect::StepForward(StepBy::Event)) }
                }
            </span>
            if lab.can_undo() { { history("undo", Icon::Undo, t.undo, Effect::Undo) } }
            if lab.can_redo() { { history("redo", Icon::Redo, t.redo, Effect::Redo) } }
        </div>
    }
}

/// Renders the way to the latest simulated time, while the playhead is paused before it.
pub fn back_to_now(lab: &Lab, effects: &Callback<Effect>) -> Option<Html> {
    let is_past = !lab.pace().playing && lab.player().now() < lab.player().explored() && !lab.env().is_lesson;
    let button =
        Button { class: "quiet", test_id: "to-end".into(), text: lab.lang().texts().back_to_now, ..Button::default() };
    is_past.then(|| button.html(effects, Effect::SeekEnd))
}

pub fn clock_view(lab: &Lab) -> Html {
    let now = clock(lab.player().now().us());
    let (coarse, fine) = now.split_at(now.len() - 3);
    html! { <span class="clock" data-testid="clock">{ coarse.to_owned() }<small>{ fine.to_owned() }</small></span> }
}

fn speed_menu(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let (t, speed) = (lab.lang().texts(), lab.pace().speed_permille);
    let mut speeds: Vec<u32> = SPEEDS.to_vec();
    if !speeds.contains(&speed) {
        speeds.push(speed);
        sort::by_key(&mut speeds, |one| *one);
    }
    let options = speeds.clone();
    let is_auto = lab.pace().auto_permille.is_some();
    let selected = speeds.iter().position(|option| *option == speed).filter(|_| !is_auto).map_or(0, |index| index + 1);
    let effects = effects.clone();
    let onchange = move |event: Event| {
        let speed = selected_index(&event).checked_sub(1).and_then(|index| speeds.get(index));
        effects.emit(speed.map_or(Effect::ResetSpeed(1_000), |speed| Effect::SetSpeed(*speed)));
    };
    let option =
        |option: u32| html! { <option selected={option == speed && !is_auto}>{ times(option.into()) }</option> };
    html! {
        <select data-testid="speed" aria-label={t.speed} title={t.speed} data-index={selected.to_string()} {onchange}>
            <option selected={is_auto}>{ t.auto_speed }</option>
            { for options.into_iter().map(option) }
        </select>
    }
}

/// Renders the actual speed, if it differs from the chosen one.
pub fn speed_note(lab: &Lab) -> Option<Html> {
    let (t, now) = (lab.lang().texts(), lab.player().now());
    // Above 10×, the fractions of the measured speed are noise.
    let rounded = |reached: u32| {
        let step = if reached > 10_000 { 1_000 } else { 100 };
        if reached > step { reached / step * step } else { reached }
    };
    let speed = lab.pace().speed_now(now);
    let (label, speed) = if lab.pace().playing && speed != lab.pace().speed_permille {
        (if speed > lab.pace().speed_permille { t.fast_forward } else { t.slowed_to }, speed)
    } else {
        (t.reaches, rounded(lab.pace().reached_permille()?))
    };
    Some(
        html! { <span class="note speed-note" data-testid="speed-note">{ label }{ " " }{ times(speed.into()) }</span> },
    )
}
