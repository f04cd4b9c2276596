//! Choosing the run to start with: the one in the address, the tab's saved session, or the default scenario.

use ha_lab_engine::player::{Pace, Player, Session};
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;

use super::{address, measure, session};
use crate::browser;
use crate::core::{Controls, Environment, Lab, Mode};

/// Where an embedded lab starts instead of zero, so that messages are in flight and there is something to measure.
const EMBED_START: SimTime = SimTime::from_us(2_000_000);

/// A run to continue.
pub struct Start {
    /// The run at time zero, with the user's actions still ahead.
    pub player: Player,
    /// The time to seek to.
    pub to: SimTime,
    /// The hash that the trace must have there, according to a link.
    pub hash: Option<u64>,
    pub pace: Pace,
    pub suspended: Option<Box<Session>>,
    pub restored: Option<Restored>,
}

/// The view state to restore once the second part of the program has loaded.
pub struct Restored {
    pub shown: ViewState,
    /// Whether it comes from the address, rather than from the saved session.
    pub is_link: bool,
}

impl Start {
    /// Returns a start that is paused at a snapshot.
    #[inline(never)]
    fn at(Snapshot { session, hash, shown }: Snapshot) -> Self {
        let (player, to) = session.resume();
        let mut pace = Pace::new(player.scenario().view.speed_permille);
        pace.playing = false;
        // An embedded lab doesn't stay at zero, so the hash wouldn't match.
        let hash = hash.filter(|_| to > SimTime::ZERO);
        Self { player, to, hash, pace, suspended: None, restored: Some(Restored { shown, is_link: true }) }
    }
}

/// Returns the lab for this visit, and the view state that is left to restore.
pub fn lab() -> (Lab, Option<Restored>) {
    let root = browser::root();
    let env = environment();
    let is_embedded = env.mode != Mode::Standalone;
    let lang = Lang::from_tag(&root.get_attribute("lang").unwrap_or_default());
    let first_time = |at: SimTime| if is_embedded && at == SimTime::ZERO { EMBED_START } else { at };

    // `assets/start.js` sets the attribute, so that a plain visit doesn't need the code that reads links.
    let requested = if root.has_attribute("data-moment") { address::requested(is_embedded) } else { None };
    let start = match requested {
        Some(Ok(snapshot)) => Some(Start::at(snapshot)),
        _ if is_embedded => None,
        _ => session::load(),
    };
    // Each player seeks before the first render, so that the machines have their roles.
    let (mut lab, restored) = if let Some(Start { mut player, to, hash, pace, suspended, restored }) = start {
        player.seek(player.now());
        let mut lab = Lab::new(player, pace, lang, env);
        lab.seek_in_background(first_time(to), hash);
        lab.suspended = suspended;
        (lab, restored)
    } else {
        let scenario = Scenario::default();
        let pace = Pace::new(scenario.view.speed_permille);
        let mut player = Player::unmeasured(scenario);
        player.seek(first_time(SimTime::ZERO));
        (Lab::new(player, pace, lang, env), None)
    };
    if is_embedded {
        lab.pace.playing = browser::search().contains("autoplay") && !env.reduced_motion;
    }
    (lab, restored)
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
