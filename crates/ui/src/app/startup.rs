//! Choosing the run to start with: the one in the address, the tab's saved session, or the default scenario.

use ha_lab_engine::player::{Pace, Player, Session};
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::{ComparedRun, Snapshot, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;

use super::{address, measure, session};
use crate::browser;
use crate::core::{Controls, Environment, Lab, Mode};

/// When a machine that was killed in the opening picture dies, so that the chart starts with a healthy system.
const EARLY_KILL: SimTime = SimTime::from_us(3_000_000);

/// A run to continue.
pub struct Start {
    /// The run at time zero, with the user's actions still ahead.
    pub player: Player,
    /// The time to seek to.
    pub to: SimTime,
    /// The hash that the trace must have there, according to the link or the saved session.
    pub hash: Option<u64>,
    pub pace: Pace,
    pub suspended: Option<Box<Session>>,
    pub restored: Option<Restored>,
}

/// The view state to restore when the address is read.
pub struct Restored {
    pub shown: ViewState,
    /// The second run of a comparison, from the saved session.
    pub twin: Option<ComparedRun>,
    /// Whether it comes from the address, rather than from the saved session.
    pub is_link: bool,
}

impl Start {
    /// Returns a start that is paused at a snapshot.
    fn at(Snapshot { session, hash, shown }: Snapshot) -> Self {
        let (player, to) = session.resume();
        let mut pace = Pace::new(player.scenario().view.speed_permille).or_auto();
        pace.playing = false;
        let hash = hash.filter(|_| to > SimTime::ZERO);
        Self { player, to, hash, pace, suspended: None, restored: Some(Restored { shown, twin: None, is_link: true }) }
    }
}

/// Returns the lab for this visit, and the view state that is left to restore.
pub fn lab(lang: Lang, env: Environment) -> (Lab, Option<Restored>) {
    let start = match address::requested() {
        Some(Ok(snapshot)) => Some(Start::at(snapshot)),
        _ => session::load(),
    };
    let Some(Start { mut player, to, hash, pace, suspended, restored }) = start else {
        return (default_lab(lang, env), None);
    };
    // Each player seeks before the first render, so that the machines have their roles.
    player.seek(player.now());
    let mut lab = Lab::new(player, pace, lang, env);
    if restored.as_ref().is_some_and(|restored| restored.is_link) {
        lab.seek_in_background(to, hash);
    } else {
        lab.seek_to_saved(to, hash);
    }
    lab.restore_suspended(suspended);
    (lab, restored)
}

/// Returns the paused lab that stands in until the code for this visit has arrived. An embedded lab opens its run in this one.
pub fn waiting_lab() -> Lab {
    let mut lab = default_lab(language(), environment());
    lab.pause();
    lab.set_speed(lab.pace().speed_permille);
    lab
}

fn default_lab(lang: Lang, env: Environment) -> Lab {
    let scenario = Scenario::default();
    let pace = Pace::new(scenario.view.speed_permille).or_auto();
    let mut player = Player::new(scenario);
    // `assets/opening.js` repeats the click as soon as the lab is ready.
    player.seek(if browser::root().has_attribute("data-early-kill") { EARLY_KILL } else { SimTime::ZERO });
    Lab::new(player, pace, lang, env)
}

fn language() -> Lang {
    Lang::from_tag(&browser::root().get_attribute("lang").unwrap_or_default())
}

/// Reads the environment from the attributes that `assets/start.js` has set.
fn environment() -> Environment {
    let root = browser::root();
    let mode = match root.get_attribute("data-embed").as_deref() {
        None => Mode::Standalone,
        Some("all") => Mode::Embedded(Controls::All),
        Some("none") => Mode::Embedded(Controls::None),
        Some(_) => Mode::Embedded(Controls::Few),
    };
    let mut env = Environment {
        mode,
        dark: root.get_attribute("data-theme").as_deref() == Some("dark"),
        details: mode == Mode::Embedded(Controls::All)
            || mode == Mode::Standalone && root.has_attribute("data-details"),
        reduced_motion: browser::matches("(prefers-reduced-motion: reduce)"),
        ..Environment::default()
    };
    measure::estimate(&mut env);
    env
}
