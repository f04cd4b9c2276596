//! What a reload goes on with: the scenario, the moment, what was done by hand, what was shown, and how fast it played.
//!
//! The tab keeps it, so each tab has its own, and a copy of a tab has a copy. A browser may refuse to keep anything; the page
//! says so once.

use ha_lab_engine::moment::{Moment, Shown};
use ha_lab_engine::player::{Pace, Player, Session};
use ha_lab_engine::scenario::{read_back, to_value};
use ha_lab_sim::{Micros, SimTime};

use super::{Lab, address};
use crate::browser;

/// What decides the run.
const SESSION: &str = "session";
/// The run that was left for an outage of years.
const LEFT: &str = "left";
/// Whether it played, how fast, and whether it slowed down at faults.
const PACE: &str = "pace";
/// What the page showed of it.
const SHOWN: &str = "shown";
/// What the page after a defect was told: `1`, to go to just before it; `0`, to begin anew.
const RESUME: &str = "resume";
/// How far before the last moment that was kept somebody wants to be who looks for a defect.
const BEFORE_US: Micros = 1_000_000;
/// Real time between two savings of the session.
const SAVE_MS: f64 = 2_000.0;
/// The same while the lab stands still, which is when people copy its address.
const SAVE_STILL_MS: f64 = 400.0;

/// Changes with everything that is worth keeping: playhead, course of events, actions, whether it plays, what is shown.
pub(super) type Place = (SimTime, u32, usize, bool, Shown);

/// What a link or a reload asks for beside the run.
pub(super) struct Asked {
    /// What is promised of the trace.
    pub hash: Option<u64>,
    pub shown: Shown,
    /// It comes from the address, and not from what the tab has kept.
    pub is_link: bool,
}

/// What is gone on with.
pub(super) struct TakenUp {
    /// The run at its start, with everything that was done still to come.
    pub player: Player,
    /// The moment to go to.
    pub to: SimTime,
    /// As it played there.
    pub pace: Pace,
    /// What was played before an outage of years was opened.
    pub left: Option<Box<Session>>,
    /// What a link has promised of the trace there, and what the page is to show.
    pub asked: Option<Box<Asked>>,
}

impl TakenUp {
    /// The moment that the address asks for. It stands still there.
    #[inline(never)]
    fn begin(moment: Moment) -> Self {
        let (player, to) = moment.session.resume();
        let mut pace = Pace::new(player.scenario().view.speed_permille);
        pace.playing = false;
        // A guest does not stay at the very beginning.
        let hash = moment.hash.filter(|_| to > SimTime::ZERO);
        let asked = Asked { hash, shown: moment.shown, is_link: true };
        Self { player, to, pace, left: None, asked: Some(Box::new(asked)) }
    }
}

/// What this tab was at before the page was loaded; none on a first visit, and none for guests in other pages.
pub(super) fn take_up(is_guest: bool) -> Option<TakenUp> {
    if let Some(Ok(moment)) = address::asked_at_first() {
        return Some(TakenUp::begin(moment));
    }
    if is_guest {
        return None;
    }
    match browser::tab_kept(SESSION) {
        Some(text) => read(&text),
        None => adopt(&browser::kept(SESSION)?),
    }
}

/// Pages of 2026 kept one session for all tabs: it belongs to the first tab that comes for it.
#[inline(never)]
fn adopt(text: &str) -> Option<TakenUp> {
    let taken_up = read(text)?;
    if browser::tab_keep(SESSION, text) {
        browser::forget(SESSION);
    }
    Some(taken_up)
}

#[inline(never)]
fn read(text: &str) -> Option<TakenUp> {
    let wish = browser::tab_kept(RESUME).or_else(|| browser::kept(RESUME));
    browser::tab_forget(RESUME);
    browser::forget(RESUME);
    if wish.as_deref() == Some("0") {
        forget();
        browser::forget(SESSION);
        return None;
    }
    let (player, mut to) = Session::from_json(text).ok()?.resume();
    let mut pace = Pace::new(player.scenario().view.speed_permille);
    if let Some([playing, speed_permille, slow_at_faults]) = browser::tab_kept(PACE).and_then(|kept| numbers(&kept)) {
        pace.set_speed(speed_permille);
        (pace.playing, pace.slow_at_faults) = (playing == 1, slow_at_faults == 1);
    }
    if wish.is_some() {
        to = SimTime::from_us(to.us().saturating_sub(BEFORE_US));
        pace.playing = false;
    }
    let left = browser::tab_kept(LEFT).and_then(|left| Session::from_json(&left).ok()).map(Box::new);
    // A defect may lie in what was shown.
    let asked = shown().filter(|_| wish.is_none()).map(|shown| Box::new(Asked { hash: None, shown, is_link: false }));
    Some(TakenUp { player, to, pace, left, asked })
}

/// What was shown before a reload. Who comes by a plain address sees the stage, and a language in the address counts.
fn shown() -> Option<Shown> {
    let text = browser::tab_kept(SHOWN).filter(|_| !browser::hash().is_empty())?;
    let shown: Shown = read_back(&text).ok()?;
    Some(Shown { lang: shown.lang.filter(|_| address::asked_for("lang").is_none()), ..shown })
}

fn forget() {
    for name in [SESSION, PACE, LEFT, SHOWN] {
        browser::tab_forget(name);
    }
}

fn numbers(text: &str) -> Option<[u32; 3]> {
    let numbers: Result<Vec<u32>, _> = text.split(' ').map(str::parse).collect();
    numbers.ok()?.try_into().ok()
}

impl Lab {
    /// Keeps what a reload, or a restart after a defect, goes on with.
    #[inline(never)]
    pub fn save(&mut self) {
        if self.embed.is_some() || self.follows {
            return;
        }
        self.saved_at = browser::now_ms();
        self.saved = Some(Box::new(self.place()));
        let mut session = self.player.session();
        // Who is on the way to a moment is kept there.
        session.now = self.resume_to.unwrap_or(session.now);
        let Pace { playing, speed_permille, slow_at_faults, .. } = self.pace;
        let pace = format!("{} {speed_permille} {}", u8::from(playing), u8::from(slow_at_faults));
        let left = self.left.as_ref().map_or_else(String::new, |left| left.to_json());
        let shown = to_value(&self.shown()).to_string();
        let all = [(SESSION, &session.to_json()), (PACE, &pace), (LEFT, &left), (SHOWN, &shown)];
        let is_kept = all.iter().all(|(name, text)| browser::tab_keep(name, text));
        if !is_kept {
            // What was kept before is of another moment: better nothing than that.
            forget();
        }
        self.has_kept(is_kept);
        self.write_address(false);
    }

    /// Saves if something has changed since it last did, every now and then.
    pub(super) fn save_in_time(&mut self, now_ms: f64) {
        let every_ms = if self.pace.playing { SAVE_MS } else { SAVE_STILL_MS };
        if self.whole && self.embed.is_none() && now_ms - self.saved_at > every_ms && self.has_changed() {
            self.save();
        }
    }

    /// The browser has kept something, or refused to: that is said once.
    pub fn has_kept(&mut self, is_kept: bool) {
        if !is_kept && !self.told_unkept {
            self.told_unkept = true;
            self.say(self.lang.texts().cannot_store);
        }
    }

    #[inline(never)]
    fn has_changed(&self) -> bool {
        self.saved.as_deref() != Some(&self.place())
    }

    fn place(&self) -> Place {
        (self.player.now(), self.player.branch(), self.player.actions().len(), self.pace.playing, self.shown())
    }
}
