//! An embedded lab: its options, its height, and how a scenario that plays by itself starts, ends and is paced.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_engine::scenario::{Cue, Drawing, Scenario, SequencePlace, closest};
use ha_lab_sim::{Event, Micros, SimTime};
use ha_lab_systems::ha::note::Note;
use ha_lab_text::export::embed as say;
use ha_lab_text::{Lang, Names};

use crate::families;
use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageOptions};

/// Where an embedded lab starts instead of zero, so that messages are in flight and there is something to measure.
pub const START: SimTime = SimTime::from_us(2_000_000);

// These are real time, at the scenario's own speed.
/// How long the run continues after its last event, if the scenario's duration doesn't cover that.
const AFTERMATH_US: Micros = 60_000_000;
/// How long playback stays at the scenario's own speed after a fault or a change of role, so that you can read the caption.
const READING_US: Micros = 3_000_000;
/// How long the whole run would take at the speed of its uneventful stretches.
const OVERVIEW_US: Micros = 20_000_000;

/// The scales of a stage. A smaller one is used if it saves a row of machines, which is at least [`ROW_HEIGHT`] high.
const SCALES: [f64; 4] = [1.0, 0.95, 0.9, 0.85];
const ROW_HEIGHT: f64 = 46.0;

/// The width of a phone, and the height that its screen has for the tiers of a service.
const PHONE_WIDTH: f64 = 440.0;
const PHONE_STAGE_HEIGHT: f64 = 400.0;

/// The height of a sequence figure with ten rows.
const USUAL_FIGURE_HEIGHT: f64 = 400.0;
/// The greatest height of a lab with a sequence figure. It fits the screen of a small phone or laptop, and the figure scrolls.
const SCREEN_HEIGHT: f64 = 640.0;
/// The least height that the rest of such a lab leaves to the stage and the figure.
const LEAST_SCENE_HEIGHT: f64 = 340.0;

/// The options that authors write, as attributes or in the URL.
const OPTIONS: [&str; 14] = [
    "scenario", "yaml", "src", "moment", "lesson", "seed", "start", "end", "loop", "autoplay", "controls", "theme",
    "lang", "height",
];
/// The other fields of an embedded lab's URL. `<ha-lab>` lists the attributes that it doesn't know in `unknown`.
const OTHER_FIELDS: [&str; 11] =
    ["background", "accent", "font", "step", "challenge", "embed", "origin", "at", "details", "unread", "unknown"];
const OFF: [&str; 4] = ["false", "0", "no", "off"];
const ON: [&str; 5] = ["", "true", "1", "yes", "on"];

/// Whether the value of an option such as `autoplay` turns it on.
pub fn is_on(value: &str) -> bool {
    !OFF.contains(&value)
}

/// Returns a warning for each unknown option, and for each value that an option doesn't have.
pub fn warnings(lang: Lang, fields: &[(String, String)]) -> Vec<String> {
    let mut warnings = Vec::new();
    for (name, value) in fields {
        let (name, value) = (name.as_str(), value.as_str());
        let values: &[&str] = match name {
            "controls" => &["few", "all", "none"],
            "theme" => &["light", "dark"],
            "autoplay" | "loop" if value != name && is_on(value) && !ON.contains(&value) => &["true", "false"],
            _ => &[],
        };
        if !values.is_empty() && !values.contains(&value) {
            warnings.push(say::unknown_value(lang, (name, value), values, closest(value, values)));
        }
        let names = if name == "unknown" { value } else { name }.split(',');
        let unknown = names.filter(|name| !OPTIONS.contains(name) && !OTHER_FIELDS.contains(name));
        warnings.extend(unknown.map(|name| say::unknown_option(lang, name, &OPTIONS, closest(name, &OPTIONS))));
    }
    warnings
}

/// Converts real time to simulated time, at the scenario's own speed.
fn simulated_us(scenario: &Scenario, real_us: Micros) -> Micros {
    real_us / 1_000 * u64::from(scenario.view.speed_permille)
}

/// Returns where a scenario that plays by itself starts: at [`START`], or before its first event if that is earlier.
pub fn start(scenario: &Scenario, actions: impl Iterator<Item = SimTime>) -> SimTime {
    if scenario.is_by_hand() {
        return SimTime::ZERO;
    }
    let scheduled = scenario.faults.scheduled.iter().map(|scheduled| scheduled.span_us().0);
    let cues = scenario.captions.iter().flat_map(|cue| [cue.at_us, cue.end_us().unwrap_or(0)]).filter(|us| *us > 0);
    SimTime::from_us(scheduled.chain(cues).chain(actions.map(SimTime::us)).map(|us| us / 2).fold(START.us(), u64::min))
}

/// Returns where a run ends: after the scenario's duration, or later if the result of an event or an action needs it.
pub fn end(player: &Player) -> SimTime {
    let scenario = player.scenario();
    let aftermath_us = simulated_us(scenario, AFTERMATH_US);
    let scheduled = scenario.faults.scheduled.iter().map(|scheduled| (scheduled.span_us().1, 0));
    let actions = player.actions().iter().map(|(at, _)| (at.us(), aftermath_us / 2));
    let extend = |end_us, (at_us, needed_us)| if at_us + needed_us < end_us { end_us } else { at_us + aftermath_us };
    let end_us = scheduled.chain(actions).fold(scenario.until_us, extend);
    SimTime::from_us(scenario.captions.iter().map(Cue::needed_until_us).fold(end_us, u64::max))
}

/// Returns the speed of a run that plays by itself: the scenario's own just after something has happened, and faster otherwise.
pub fn speed_permille(player: &Player, end: SimTime) -> u32 {
    let own = player.scenario().view.speed_permille;
    let reading_us = simulated_us(player.scenario(), READING_US);
    let mut recent = player.key_events().iter().rev().take_while(|record| player.now().since(record.at) < reading_us);
    if recent.any(changes_caption) {
        return own;
    }
    own.saturating_mul(
        u32::try_from(end.us() / simulated_us(player.scenario(), OVERVIEW_US)).unwrap_or(u32::MAX).max(1),
    )
}

fn changes_caption(record: &RecordedEvent) -> bool {
    match record.event {
        Event::Note { note, .. } => matches!(
            note,
            Note::Suspected { .. } | Note::BecameMaster { .. } | Note::SteppedDown { .. } | Note::Failsafe { .. }
        ),
        Event::Fault { .. } => true,
        _ => false,
    }
}

/// Returns the height that a legible stage of this width needs. A partition doesn't change it, so the frame keeps its size.
pub fn stage_height(player: &Player, names: &Names, width: f64) -> f64 {
    let drawing = player.scenario().view.drawing();
    let own = height_of(player, names, width, &drawing);
    // Rows can be higher than a service's columns.
    if drawing.hides_anything() { own.min(height_of(player, names, width, &drawing.without_hiding())) } else { own }
}

/// Returns the height of the stage with the sequence figure, if the scenario has one. Without its height, that is estimated.
pub fn scene_height(player: &Player, names: &Names, width: f64, figure: Option<f64>) -> f64 {
    // These match `embed.css` and `sequence-scene.css`.
    const SIDE_BY_SIDE_WIDTH: f64 = 680.0;
    const AROUND_FIGURE: f64 = 28.0;
    if let Some(own) = families::own_height(player.scenario(), width) {
        return own;
    }
    let figure_width = (0.44 * width).clamp(376.0, 560.0) + 16.0;
    let figure = figure.unwrap_or(USUAL_FIGURE_HEIGHT) + AROUND_FIGURE;
    match player.scenario().view.sequence {
        None => stage_height(player, names, width),
        Some(SequencePlace::Alone) => figure,
        Some(_) if width < SIDE_BY_SIDE_WIDTH => stage_height(player, names, width) + figure,
        Some(_) => stage_height(player, names, width - figure_width).max(figure),
    }
}

/// Returns the height of a lab whose scene would like to be `scene` high, with `around` above and below it.
pub fn total_height(scenario: &Scenario, scene: f64, around: f64) -> f64 {
    let can_scroll = scenario.view.sequence.is_some() && !families::has_own_stage(scenario);
    let most = if can_scroll { (SCREEN_HEIGHT - around).max(LEAST_SCENE_HEIGHT) } else { scene };
    (scene.min(most) + around).ceil()
}

fn height_of(player: &Player, names: &Names, width: f64, drawing: &Drawing) -> f64 {
    let options = StageOptions::of(player, names).with_drawing(player, names, drawing).without_partition();
    let options = options.with_open(&crate::playback::captions::ever_highlighted(player));
    let config = player.world().config();
    if config.has_tiers() || options.reduced.is_some() {
        let (stage, scale) =
            fit_stage(&config.layout, RouterKind::from(&config.router), (width, 0.0), &options.read_only(), Zoom::NONE);
        let most = if width <= PHONE_WIDTH { PHONE_STAGE_HEIGHT } else { f64::INFINITY };
        return (stage.height * scale).min(most);
    }
    let options = options.with_buttons(!player.scenario().view.is_plain());
    let heights = SCALES.map(|scale| {
        let (stage, own) =
            fit_stage(&config.layout, RouterKind::from(&config.router), (width / scale, 0.0), &options, Zoom::FIT);
        (stage.height * own, scale)
    });
    let (height, scale) =
        heights.into_iter().fold(heights[0], |best, next| if next.0 < best.0 - ROW_HEIGHT { next } else { best });
    height * scale
}

/// Estimates the height of a whole lab of this width, so that its poster can reserve that before the lab has loaded.
pub fn frame_height(player: &Player, width: f64, has_controls: bool) -> f64 {
    let (scenario, is_phone) = (player.scenario(), width <= PHONE_WIDTH);
    let is_full = has_controls && !scenario.view.is_plain();
    let own_controls = scenario.view.buttons.len() + 2 * usize::from(scenario.view.control.is_some());
    let rows = [
        // The caption, the playback bar, the title with the timeline, the description, the logs, and the author's controls.
        (has_controls || !scenario.captions.is_empty(), if is_phone { 70.0 } else { 48.0 }),
        (has_controls, 36.0),
        (is_full, 96.0),
        (is_full && !scenario.story.en.is_empty(), 56.0),
        (crate::data::wants_logs(player) == Some(true) && scenario.view.sequence.is_none(), 180.0),
        (true, 40.0 * own_controls.div_ceil(if is_phone { 2 } else { 4 }) as f64),
    ];
    let around: f64 = rows.iter().filter(|(is_shown, _)| *is_shown).map(|(_, height)| height).sum();
    total_height(
        scenario,
        scene_height(player, &Names::in_scenario(scenario, player.world().config()), width, None),
        around,
    )
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Scheduled, Target, parse, preset};

    use super::*;

    fn at(seconds: u64) -> SimTime {
        SimTime::from_us(seconds * 1_000_000)
    }

    fn player(name: &str) -> Player {
        Player::new(parse(preset(name).unwrap().json).unwrap())
    }

    fn warnings_for(query: &[(&str, &str)]) -> Vec<String> {
        warnings(Lang::En, &query.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect::<Vec<_>>())
    }

    #[test]
    fn a_misspelt_option_or_value_gets_a_suggestion() {
        for (field, suggestion) in [
            (("senario", "crash"), "“scenario”?"),
            (("unknown", "autopaly"), "“autoplay”?"),
            (("controls", "non"), "“none”?"),
            (("theme", "blue"), "light, dark"),
            (("autoplay", "flase"), "“false”?"),
        ] {
            let found = warnings_for(&[field]);
            assert!(found.len() == 1 && found[0].contains(suggestion), "{found:?}");
        }
        let valid =
            [("embed", ""), ("loop", "loop"), ("autoplay", "false"), ("controls", "all"), ("scenario", "crash")];
        assert_eq!(warnings_for(&valid), [""; 0]);
    }

    #[test]
    fn a_run_starts_before_its_first_event_and_ends_after_its_last() {
        let mut scenario = Scenario::default();
        assert_eq!((start(&scenario, [].into_iter()), end(&Player::new(scenario.clone()))), (START, at(60)));
        scenario.faults.scheduled = [2, 75].map(|seconds| Scheduled::at(at(seconds).us(), Action::Heal)).into();
        assert_eq!((start(&scenario, [].into_iter()), end(&Player::new(scenario))), (at(1), at(135)));
    }

    #[test]
    fn a_late_action_moves_the_end() {
        let mut player = Player::new(Scenario::default());
        for (seconds, node, end_s) in [(5, 1, 60), (50, 2, 110)] {
            player.seek(at(seconds));
            player.act(Action::MachineCrash { on: Target::Node(node) }).unwrap();
            assert_eq!(end(&player), at(end_s));
        }
    }

    #[test]
    fn playback_slows_down_when_something_happens() {
        let mut player = player("crash");
        let speeds = [8, 11, 25].map(|seconds| {
            player.seek(at(seconds));
            speed_permille(&player, at(60))
        });
        assert_eq!(speeds, [3_000, 1_000, 3_000]);
    }

    #[test]
    fn a_lab_with_a_sequence_figure_fits_one_screen() {
        let yaml = "database: 3\nview: {sequence: beside, cards: minimal, buttons: [{label: Write, do: write x}]}";
        let player = Player::new(ha_lab_engine::scenario::read(yaml).unwrap());
        for width in [375.0, 600.0, 700.0, 1_000.0] {
            assert!(frame_height(&player, width, true) <= SCREEN_HEIGHT, "at {width}");
        }
    }

    #[test]
    fn a_partition_does_not_change_the_height() {
        let mut player = player("split-brain");
        let names = Names::of(player.world().config());
        let before = stage_height(&player, &names, 375.0);
        player.seek(at(15));
        assert_ne!(StageOptions::of(&player, &names), StageOptions::of(&player, &names).without_partition());
        assert_eq!(stage_height(&player, &names, 375.0).to_bits(), before.to_bits());
    }
}
