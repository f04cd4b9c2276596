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
    let t = lab.lang().texts();
    let playing = lab.pace().playing;
    let icon_button = |test_id: &str, icon, title, disabled, effect| {
        Button { test_id: test_id.to_owned(), class: "icon", icon: Some(icon), title, disabled, ..Button::default() }
            .html(effects, effect)
    };
    // Yew matches children by position. Without an empty child in place of a missing one, a button under the pointer would
    // turn into its neighbour.
    let history_button = |test_id: &str, icon, text, is_possible: bool, effect| {
        let (test_id, disabled) = (test_id.to_owned(), !is_possible);
        let button = Button { class: "text undo", test_id, icon: Some(icon), text, disabled, ..Button::default() };
        // The simple view shows only the buttons that would do something.
        if lab.details() || is_possible { button.html(effects, effect) } else { Html::default() }
    };
    let (icon, title) = if playing { (Icon::Pause, t.pause) } else { (Icon::Play, t.play) };
    let play = Button {
        test_id: "play".into(),
        class: "primary play",
        icon: Some(icon),
        title,
        pressed: Some(playing),
        ..Button::default()
    }
    .html(effects, Effect::TogglePlay);
    let restart = icon_button("restart", Icon::Restart, t.restart_same, false, Effect::Restart { new_seed: false });
    let undo = history_button("undo", Icon::Undo, t.undo, lab.can_undo(), Effect::Undo);
    let redo = history_button("redo", Icon::Redo, t.redo, lab.can_redo(), Effect::Redo);
    if !lab.details() {
        return html! { <div class="transport">{ play }{ restart }{ speed_menu(lab, effects) }{ undo }{ redo }</div> };
    }
    let past = lab.player().now() < lab.player().explored();
    let is_at_start = lab.player().now() == SimTime::ZERO;
    html! {
        <div class="transport">
            { restart }
            { icon_button("restart-new", Icon::NewSeed, t.restart_new, false, Effect::Restart { new_seed: true }) }
            <span class="sep"></span>
            { icon_button("step-back", Icon::Back, t.step_back, is_at_start, Effect::StepBack(StepBy::Event)) }
            { play }
            { icon_button("step-forward", Icon::Forward, t.step_forward, false, Effect::StepForward(StepBy::Event)) }
            { clock_view(lab) }
            { speed_menu(lab, effects) }
            { speed_note(lab).unwrap_or_default() }
            { Button { class: "text slow", test_id: "slow-at-faults".into(), icon: Some(Icon::Snail), text: t.slow_at_faults,
                pressed: Some(lab.pace().slow_at_faults), ..Button::default() }
                .html(effects, Effect::ToggleSlowAtFaults) }
            <span class="sep"></span>
            { undo }
            { redo }
            <span class="end">
                if past {
                    { Button { class: "text", test_id: "to-end".into(), text: t.back_to_now, ..Button::default() }
                        .html(effects, Effect::SeekEnd) }
                }
                <span>{ format!("{} {}", t.seed, lab.player().seed()) }</span>
                if !past { <span class="wide">{ "· " }{ t.drag_hint }</span> }
            </span>
        </div>
    }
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
        <label>
            if lab.details() { <span>{ t.speed }</span> }
            <select data-testid="speed" aria-label={t.speed} title={t.speed} data-index={selected.to_string()} {onchange}>
                <option selected={is_auto}>{ t.auto_speed }</option>
                { for options.into_iter().map(option) }
            </select>
        </label>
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
