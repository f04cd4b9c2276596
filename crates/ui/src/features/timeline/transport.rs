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
    let t = lab.lang.texts();
    let playing = lab.pace.playing;
    let icon = |test_id: &str, icon, title, disabled| Button {
        test_id: test_id.to_owned(),
        class: "icon",
        icon: Some(icon),
        title,
        disabled,
        ..Button::default()
    };
    let now = clock(lab.player.now().us());
    let (coarse, fine) = now.split_at(now.len() - 3);
    let speed = lab.pace.speed_permille;
    let mut speeds: Vec<u32> = SPEEDS.to_vec();
    if !speeds.contains(&speed) {
        speeds.push(speed);
        sort::by_key(&mut speeds, |one| *one);
    }
    let options = speeds.clone();
    let selected = speeds.iter().position(|option| *option == speed).unwrap_or(0);
    let on_speed = effects.clone();
    let onchange = move |event: Event| {
        if let Some(speed) = speeds.get(selected_index(&event)) {
            on_speed.emit(Effect::SetSpeed(*speed));
        }
    };
    // Above 10×, the fractions of the measured speed are noise.
    let rounded = |reached: u32| {
        let step = if reached > 10_000 { 1_000 } else { 100 };
        if reached > step { reached / step * step } else { reached }
    };
    let now_at = lab.player.now();
    let note = if lab.pace.playing && lab.pace.is_calm(now_at) {
        Some((t.slowed_to, lab.pace.speed_now(now_at)))
    } else {
        lab.pace.reached_permille().map(|reached| (t.reaches, rounded(reached)))
    };
    let past = lab.player.now() < lab.player.explored();
    html! {
        <div class="transport">
            { icon("restart", Icon::Restart, t.restart_same, false).html(effects, Effect::Restart { new_seed: false }) }
            { icon("restart-new", Icon::NewSeed, t.restart_new, false).html(effects, Effect::Restart { new_seed: true }) }
            <span class="sep"></span>
            { icon("step-back", Icon::Back, t.step_back, lab.player.now() == SimTime::ZERO)
                .html(effects, Effect::StepBack(StepBy::Event)) }
            { Button { test_id: "play".into(), class: "primary play", icon: Some(if playing { Icon::Pause } else { Icon::Play }),
                title: if playing { t.pause } else { t.play }, pressed: Some(playing), ..Button::default() }
                .html(effects, Effect::TogglePlay) }
            { icon("step-forward", Icon::Forward, t.step_forward, false).html(effects, Effect::StepForward(StepBy::Event)) }
            <span class="clock" data-testid="clock">{ coarse.to_owned() }<small>{ fine.to_owned() }</small></span>
            <label><span>{ t.speed }</span>
                <select data-testid="speed" aria-label={t.speed} data-index={selected.to_string()} {onchange}>
                    { for options.iter().map(|option| html! {
                        <option selected={*option == speed}>{ times((*option).into()) }</option>
                    }) }
                </select>
            </label>
            if let Some((label, speed)) = note { <span class="note">{ label }{ " " }{ times(speed.into()) }</span> }
            { Button { class: "text slow", test_id: "slow-at-faults".into(), icon: Some(Icon::Snail), text: t.slow_at_faults,
                pressed: Some(lab.pace.slow_at_faults), ..Button::default() }
                .html(effects, Effect::ToggleSlowAtFaults) }
            <span class="sep"></span>
            { Button { class: "text undo", test_id: "undo".into(), icon: Some(Icon::Undo), text: t.undo,
                disabled: !lab.can_undo(), ..Button::default() }
                .html(effects, Effect::Undo) }
            { Button { class: "text undo", test_id: "redo".into(), icon: Some(Icon::Redo), text: t.redo,
                disabled: !lab.can_redo(), ..Button::default() }
                .html(effects, Effect::Redo) }
            <span class="end">
                if past {
                    { Button { class: "text", test_id: "to-end".into(), text: t.back_to_now, ..Button::default() }
                        .html(effects, Effect::SeekEnd) }
                }
                <span>{ format!("{} {}", t.seed, lab.player.seed()) }</span>
                if !past { <span class="wide">{ "· " }{ t.drag_hint }</span> }
            </span>
        </div>
    }
}
