//! The page's state: the player, what is selected and open, and one frame of time.

mod address;
mod choice;
mod file;
mod fit;
mod kept;
mod moving;
mod shown;
mod speech;
mod twin;
mod wires;

use std::cell::RefCell;
use std::rc::Rc;

pub use address::{asked_for, misread, written};
use ha_lab_engine::moment::{Origin, Shown};
use ha_lab_engine::player::{CarriedOver, Flight, Pace, Player, Session, Told};
use ha_lab_engine::scenario::{self, Action, Scenario};
use ha_lab_engine::why::Cause;
use ha_lab_sim::{MachineId, Micros, SimTime};
use ha_lab_study::predict::Prediction;
use ha_lab_systems::ha::config::Part;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::measure::{Breach, Live};
use ha_lab_text::{Lang, Names};
use ha_lab_view::{self as view, Path, Plan, form};
use litemap::LiteMap;
pub use moving::RING;
pub use shown::{Dialog, Filter, Tab, Unusable};

use super::compare::Beside;
use super::embed::{self, Embed};
use super::explain::Explainer;
use super::guide::Guide;
use super::lesson::{self, Class};
use super::paint::Painter;
use super::years::Years;
use super::years::from_lab::{FromLab, Left};
use super::{browser, numbers, spacetime};

/// The ways of messages from one machine to another, found once for each size of the page.
type Routes = LiteMap<(u8, u8), Rc<(Path, bool)>>;

/// Engine time in one frame.
const SLICE_MS: f64 = 8.0;
/// The same while the lab is on its way to a moment: nobody watches, somebody waits.
const RESUME_MS: f64 = 40.0;
/// Real time between two renderings of figures and texts.
const RENDER_MS: f64 = 100.0;
/// Real time between two announcements to screen readers.
const SPEAK_MS: f64 = 2_000.0;

/// The page's state.
pub struct Lab {
    /// What is played.
    pub player: Player,
    /// How fast.
    pub pace: Pace,
    /// Language of the page.
    pub lang: Lang,
    /// Theme of the page.
    pub dark: bool,
    /// The visitor asked for less motion.
    pub calm: bool,
    /// Names of the machines.
    pub names: Names,
    /// The drawn system.
    pub plan: Plan,
    /// How much smaller than drawn it is shown.
    pub scale: f64,
    /// What it is like to be a guest in another page; none in a page of its own.
    pub embed: Option<Embed>,
    /// The screen is narrow: everything stands in one column.
    pub narrow: bool,
    /// The selected machine.
    pub selected: MachineId,
    /// The event that is marked everywhere: its number in the trace.
    pub chosen: Option<u64>,
    /// What led to it, latest first; the event itself is among it.
    pub lit: Rc<[Cause]>,
    /// What led to it is listed.
    pub asks_why: bool,
    /// The course of events that it belongs to.
    chosen_on: u32,
    /// What the inspector shows.
    pub tab: Tab,
    /// What the log shows.
    pub filter: Filter,
    /// The log shows only events of the selected machine.
    pub only_selected: bool,
    /// The inspector has the room of the figures.
    pub is_tall: bool,
    /// What is open.
    pub dialog: Option<Dialog>,
    /// The other end for faults of a wire.
    pub other: MachineId,
    /// Chosen amounts of faults, by name.
    pub amounts: LiteMap<&'static str, usize>,
    /// What is wrong with the file that was opened.
    pub unusable: Option<Unusable>,
    /// Settings that are not applied yet.
    pub draft: Option<form::Draft>,
    /// The open item of a list in the settings, by its pointer.
    pub entry: Option<String>,
    /// Title and story of the ready scenarios.
    pub shelf: Vec<Scenario>,
    /// What could be another in the present scenario, once somebody has asked.
    pub offers: Vec<view::compare::Offer>,
    /// A short message to the visitor.
    pub notice: Option<String>,
    /// A broken promise that has been said.
    breach: Option<Breach>,
    notice_until: f64,
    /// A newer version of the page waits to be loaded, and that is said.
    pub renewal: bool,
    /// The hint of the first visit is shown.
    pub hint: bool,
    /// Which outage is taken apart; none: the one that goes on, or the last one.
    pub incident: Option<usize>,
    /// It is compared with those before it.
    pub outages_beside: bool,
    /// Which figure is shared.
    pub figure: view::figure::What,
    /// How often such an outage is assumed to happen.
    pub outage_interval: view::OutageInterval,
    /// What was said to screen readers last.
    pub spoken: String,
    to_say: Vec<String>,
    spoke_at: f64,
    heard: u64,
    /// How writes seemed to be served when it was looked at last.
    seemed: Live,
    painter: Option<Painter>,
    /// The space-time diagram, while it stands in the place of the stage.
    pub spacetime: Option<Box<spacetime::Shown>>,
    /// What theory says of the scenario if its machines fail once in so long.
    pub predicted: RefCell<Option<(Micros, Rc<Prediction>)>>,
    routes: RefCell<Routes>,
    last_frame: Option<f64>,
    rendered_at: f64,
    saved_at: f64,
    /// What was saved then.
    saved: Option<Box<kept::Place>>,
    told_unkept: bool,
    /// Where the lab is on its way to.
    resume_to: Option<SimTime>,
    /// How addresses name the scenario, once one was written.
    origin: Option<Origin>,
    /// The moment that stands in the address bar.
    address: String,
    /// What stood behind `#` when the page last read or wrote the address.
    seen_hash: Option<String>,
    /// The hash of the trace that a link has promised for there.
    promised: Option<u64>,
    /// What it wants to be marked there.
    awaited: Option<Box<Shown>>,
    /// What the page was opened with: until the whole program is here.
    asked: Option<Box<kept::Asked>>,
    /// The playhead is being dragged: time stands still.
    pub held: bool,
    /// Something has changed since the last frame was painted.
    pub dirty: bool,
    /// The whole program is here; before, only what the first visit needs until a machine can be killed.
    pub whole: bool,
    /// The Numbers view is shown, and the lab stands still.
    pub numbers: bool,
    /// Which part of it.
    pub part: numbers::Part,
    /// The real system that is evaluated there.
    pub evaluation: Option<Box<view::evaluate::Form>>,
    /// Who says which architecture fits.
    pub adviser: Option<Box<numbers::Adviser>>,
    /// What the Numbers view shows, once it has been opened.
    pub desk: Option<Box<view::desk::Desk>>,
    /// Years of it by simulation, once they were asked for.
    pub years: Option<Box<Years>>,
    /// The way from the running system to years.
    pub to_years: Option<Box<FromLab>>,
    /// What was played before an outage of years was opened.
    pub left: Option<Left>,
    /// Everything about lessons, once the whole program is here.
    pub class: Option<Box<Class>>,
    /// Terms that explain themselves, scenarios that can be searched, and the way on; from then on as well.
    pub guide: Option<Box<Guide>>,
    /// The pause point to which a lesson plays.
    pub goal: Option<SimTime>,
    /// The moment in words.
    pub explainer: Explainer,
    /// The run that is watched beside this one.
    pub beside: Option<Box<Beside>>,
    /// This is the lab of such a run: it follows the other one.
    follows: bool,
}

/// What a lab begins with: the run, where it is on its way to, how it is played, what was left for it, and what a link has asked
/// for.
type Begun = (Player, Option<SimTime>, Pace, Option<Left>, Option<Box<kept::Asked>>);

/// Where main.css lays the page out for a phone.
const NARROW: &str = "(max-width: 940px)";

impl Lab {
    /// The lab of this visit: what the tab was at before a reload, or the first scenario.
    pub fn new() -> Self {
        let embed = Embed::here();
        let begun = if let Some(kept) = kept::take_up(embed.is_some()) {
            (kept.player, Some(kept.to), kept.pace, kept.left, kept.asked)
        } else {
            let scenario = Scenario::default();
            let pace = Pace::new(scenario.view.speed_permille);
            (Player::new(scenario), None, pace, None, None)
        };
        Self::begun(embed, begun)
    }

    fn begun(embed: Option<Embed>, (mut player, resume_to, mut pace, left, asked): Begun) -> Self {
        // The machines say who they are before the first picture.
        let resume_to = resume_to.map(|to| embed::first_look(embed.as_ref(), to));
        player.seek(if resume_to.is_some() { player.now() } else { embed::first_look(embed.as_ref(), player.now()) });
        let root = browser::root();
        let config = player.world().config();
        let layout = config.layout.clone();
        // What `fit` will find, so that the first picture is already right.
        let (room, narrow) = fit::expected(embed.as_ref());
        let (plan, scale) = fit::drawn(embed.as_ref(), &layout, &config.router, room);
        if let Some(embed) = &embed {
            pace.playing = embed.autoplay;
        }
        Self {
            pace,
            lang: Lang::from_tag(&root.get_attribute("lang").unwrap_or_default()),
            dark: root.get_attribute("data-theme").as_deref() == Some("dark"),
            calm: browser::matches("(prefers-reduced-motion: reduce)"),
            names: Names::in_scenario(player.scenario(), player.world().config()),
            plan,
            scale,
            embed,
            narrow,
            selected: layout.data[0],
            chosen: None,
            lit: Rc::default(),
            asks_why: false,
            chosen_on: 0,
            tab: Tab::Log,
            filter: Filter::Story,
            only_selected: false,
            is_tall: false,
            dialog: None,
            other: layout.data.get(1).copied().unwrap_or(layout.data[0]),
            amounts: LiteMap::new(),
            unusable: None,
            draft: None,
            entry: None,
            shelf: Vec::new(),
            offers: Vec::new(),
            notice: None,
            breach: None,
            notice_until: 0.0,
            renewal: false,
            hint: resume_to.is_none(),
            incident: None,
            outages_beside: false,
            figure: view::figure::What::default(),
            outage_interval: browser::kept("once")
                .and_then(|kept| view::OutageInterval::from_kept(&kept))
                .unwrap_or_default(),
            spoken: String::new(),
            to_say: Vec::new(),
            spoke_at: 0.0,
            heard: player.world().events(),
            seemed: Live::Up,
            painter: None,
            spacetime: None,
            predicted: RefCell::default(),
            routes: RefCell::default(),
            last_frame: None,
            rendered_at: 0.0,
            saved_at: 0.0,
            saved: None,
            told_unkept: false,
            resume_to,
            origin: None,
            address: String::new(),
            seen_hash: None,
            // Compared when the lab gets there.
            promised: asked.as_ref().and_then(|asked| asked.hash),
            awaited: None,
            asked,
            held: false,
            dirty: true,
            whole: root.get_attribute("data-part").is_none(),
            numbers: false,
            part: numbers::Part::Compute,
            evaluation: None,
            adviser: None,
            desk: None,
            years: None,
            to_years: None,
            left,
            class: None,
            guide: None,
            goal: None,
            explainer: Explainer::default(),
            beside: None,
            follows: false,
            player,
        }
    }

    /// Plays another scenario.
    pub fn load(&mut self, scenario: Scenario) {
        self.begin(Player::new(scenario));
    }

    /// Plays the same with other settings. What was done by hand is done again, as far as that makes sense.
    #[inline(never)]
    pub fn change(&mut self, scenario: Scenario) {
        let CarriedOver { player, kept, dropped } = self.player.carry_over(scenario);
        self.begin(player);
        if kept + dropped.len() > 0 {
            self.say(ha_lab_text::carried_over(self.lang, kept, &dropped));
        }
    }

    fn begin(&mut self, player: Player) {
        // The browser's back button leads to here.
        self.write_address(false);
        self.put_on(player);
        self.resume_to = None;
        self.left = None;
        self.write_address(true);
        self.save();
    }

    /// Takes a session up again where it was left, and plays there.
    #[inline(never)]
    pub fn resume(&mut self, session: Session) {
        let (player, to) = session.resume();
        self.put_on(player);
        self.pace.playing = false;
        self.resume_to = Some(to);
    }

    fn put_on(&mut self, player: Player) {
        self.player = player;
        self.beside = None;
        self.origin = None;
        (self.promised, self.awaited, self.saved) = (None, None, None);
        self.predicted.take();
        let slow_at_faults = self.pace.slow_at_faults;
        self.pace = Pace::new(self.player.scenario().view.speed_permille);
        self.pace.slow_at_faults = slow_at_faults;
        self.hint = false;
        self.notice = None;
        self.incident = None;
        self.chosen = None;
        if let Some(shown) = &mut self.spacetime {
            shown.begin_anew();
        }
        self.heard = 0;
        let layout = self.player.world().config().layout.clone();
        self.names = Names::in_scenario(self.player.scenario(), self.player.world().config());
        self.selected = layout.data[0];
        self.other = layout.data.get(1).copied().unwrap_or(layout.clients[0]);
        self.draw_anew();
    }

    /// Does something to the system, now.
    pub fn act(&mut self, action: Action) {
        let there = self.beside.is_some().then(|| action.clone());
        match self.player.act(action) {
            Ok(acted) if acted.moved_to_redo > 0 => {
                let notice = ha_lab_text::moved_to_redo(self.lang, acted.moved_to_redo);
                self.say(notice);
            }
            Ok(_) => self.notice = None,
            Err(_) if there.is_some_and(|action| self.can_beside(&action)) => self.notice = None,
            Err(why) => self.say(ha_lab_text::unable_among(self.lang, &why, &self.names)),
        }
        self.hint = false;
        self.resume_to = None;
        // Whoever does something to a guest that stands still wants to see what comes of it.
        self.pace.playing |= self.embed.is_some();
        self.pace.ease(self.player.now());
        // How to write a session down comes with the whole program; soon after, it is saved anyway.
        if self.whole {
            self.save();
        }
    }

    /// The playhead was moved.
    pub fn moved(&mut self) {
        self.resume_to = None;
        self.pace.hurry();
        self.heard = self.player.world().events();
        self.to_say.clear();
        self.incident = None;
        self.hint = false;
        if let Some(shown) = &mut self.spacetime {
            shown.go_along();
        }
        self.dirty = true;
    }

    /// Goes to a moment; who comes into the past is told what that means.
    pub fn go(&mut self, to: SimTime) {
        let was_past = self.player.now() < self.player.explored();
        self.player.seek(to);
        self.moved();
        if !was_past && self.player.now() < self.player.explored() {
            self.say(self.lang.texts().in_the_past);
        }
    }

    /// Goes to a moment however far: what was never played is played a slice in each frame.
    pub fn set_out(&mut self, to: SimTime) {
        self.player.seek(to.min(self.player.explored()));
        self.moved();
        (self.promised, self.awaited) = (None, None);
        self.resume_to = (self.player.now() < to).then_some(to);
    }

    /// The master, as pictures see it.
    pub fn master(&self) -> Option<MachineId> {
        current_master(self.player.world())
    }

    /// Whether something has happened, and somebody serves. A guest that stands at its beginning waits for its visitor.
    pub fn serves(&self) -> bool {
        let world = self.player.world();
        let waits = self.embed.is_some() && self.resume_to.is_none() && !self.pace.playing;
        world.events() > 0 && (waits || self.master().is_some() || !world.config().shape().has_roles())
    }

    /// Whether it plays to a moment that was asked for.
    pub fn is_on_its_way(&self) -> bool {
        self.resume_to.is_some()
    }

    /// The moment that is played, or to which it is on its way.
    pub fn destination(&self) -> SimTime {
        self.resume_to.unwrap_or(self.player.now())
    }

    /// Whether this is the large picture for a hall.
    pub fn is_hall(&self) -> bool {
        self.class.as_ref().is_some_and(|class| class.is_hall())
    }

    /// Undoes the last action, with those that belong to the same click.
    pub fn undo(&mut self) -> bool {
        let Some(last) = self.player.actions().last().cloned() else { return false };
        self.player.undo();
        while self.player.actions().last().is_some_and(|one| wires::are_one_click(one, &last)) {
            self.player.undo();
        }
        true
    }

    /// Redoes the next action, with those that belong to the same click.
    pub fn redo(&mut self) -> bool {
        let Some(first) = self.player.next_redo().cloned() else { return false };
        self.player.redo();
        while self.player.next_redo().is_some_and(|one| wires::are_one_click(one, &first)) {
            self.player.redo();
        }
        true
    }

    /// Whether it is a guest whom nobody can see.
    fn is_out_of_sight(&self) -> bool {
        self.embed.is_some() && browser::root().has_attribute("data-unseen")
    }

    /// Time stands still for a while: what passes until the next frame does not count.
    pub fn rest(&mut self) {
        self.last_frame = None;
    }

    /// One frame: plays on, paints, and tells whether figures and texts are to be rendered again.
    pub fn frame(&mut self, at: f64) -> bool {
        let elapsed_us = (at - self.last_frame.unwrap_or(at)).max(0.0) * 1_000.0;
        self.last_frame = Some(at);
        let start = browser::now_ms();
        let slice_ms = if self.resume_to.is_some() { RESUME_MS } else { SLICE_MS };
        let enough = || browser::now_ms() - start > slice_ms;
        let is_seen = !self.is_out_of_sight();
        if let Some(to) = self.resume_to {
            // A defect of the lab itself holds the run before it gets there.
            let is_held = |player: &Player| player.breach().is_some_and(|breach| breach.because.is_none());
            if self.player.play(to, enough) >= to || is_held(&self.player) {
                self.moved();
                self.arrive();
            }
        } else {
            let now = self.player.now();
            // Who reads the story does not miss what it tells.
            let stands = self.held || self.dialog == Some(Dialog::Story) || !is_seen;
            let wanted = if stands { 0 } else { self.pace.want_us(now, elapsed_us as u64) };
            if wanted > 0 {
                let until = now.after(wanted);
                let until = self.embed.as_ref().map_or(until, |embed| embed.stop(now, until));
                let until = self.goal.map_or(until, |goal| until.min(goal).max(now));
                let until = if self.class.is_some() { lesson::stop(self, until).max(now) } else { until };
                if self.pace.slow_at_faults && self.player.play_to_trouble(until, enough) {
                    self.pace.ease(self.player.now());
                } else {
                    if !self.pace.slow_at_faults {
                        self.player.play(until, enough);
                    }
                    self.pace.played(elapsed_us as u64, wanted, self.player.now().since(now));
                }
                if self.goal.is_some_and(|goal| goal <= self.player.now()) {
                    lesson::arrive(self);
                }
            }
        }
        if self.class.is_some() {
            lesson::look(self);
        }
        let moves = self.pace.playing && is_seen || self.resume_to.is_some();
        self.lead();
        if moves || self.dirty {
            self.paint();
        }
        let is_time = at - self.rendered_at >= RENDER_MS;
        let spoke = is_time && self.whole && (self.speak(at) | self.explain(at, moves));
        let render = is_time && (moves || self.dirty || spoke);
        if render {
            self.rendered_at = at;
            self.dirty = false;
        }
        if self.player.breach() != self.breach {
            self.tell_breach();
        }
        if self.notice.is_some() && start > self.notice_until {
            self.notice = None;
            self.dirty = true;
        }
        self.save_in_time(start);
        render
    }

    // ---- small questions of the components ---------------------------------------------------------

    /// The number of the part a machine plays.
    pub fn part(&self, machine: MachineId) -> Part {
        self.player.world().config().layout.part(machine)
    }

    /// What the cards say. In a hall it is less, in larger letters.
    pub fn speaker(&self) -> view::Speaker<'_> {
        let density = match self.plan.density {
            view::Density::Full if self.is_hall() => view::Density::Compact,
            density => density,
        };
        view::Speaker { world: self.player.world(), names: &self.names, lang: self.lang, density }
    }

    /// The outage that is taken apart: the chosen one, or the foremost.
    pub fn shown_incident(&self) -> usize {
        let ledger = self.player.ledger();
        self.incident.filter(|chosen| *chosen < ledger.incidents().len()).unwrap_or_else(|| view::foremost(ledger))
    }

    /// Whether a message is there for the probe alone.
    pub fn is_of_probe(&self, flight: &Flight) -> bool {
        view::is_of_probe(self.player.world(), flight.from, flight.to, &flight.brief)
    }

    /// The story, the future of the playhead included.
    pub fn whole_story(&self) -> impl DoubleEndedIterator<Item = &Told> {
        self.player.story().iter().chain(self.player.story_ahead())
    }

    /// The ready scenarios, read when they are first asked for.
    pub fn fill_shelf(&mut self) {
        if self.shelf.is_empty() {
            self.shelf = scenario::presets().iter().filter_map(|preset| scenario::parse(preset.json).ok()).collect();
        }
    }
}
