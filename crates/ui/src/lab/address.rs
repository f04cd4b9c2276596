//! The address bar holds the moment: who reloads, goes back, keeps a bookmark or sends the address on comes to exactly here.
//!
//! A run keeps one entry of the browser's history; another scenario begins a new one, so that the back button leads to the
//! run before it. People can write addresses by hand, too: `?scenario=split-brain&at=12s&seed=7`.

use ha_lab_engine::moment::{Moment, MomentError, Origin, Shown};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Scenario, Target, parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_text::{self as i18n, Lang};
use ha_lab_view::entry::Entry;

use super::{Lab, Tab, twin};
use crate::{browser, lesson, spacetime};

/// What a moment in an address begins with.
pub(super) const MOMENT: &str = "#m=";
/// The moment that this tab has written into its address last, or has opened.
const KNOWN: &str = "address";
/// What was asked for behind the `?`, and has been played.
const ASKED: &str = "asked";
/// Longer addresses are cut by some browsers and servers; then only the tab keeps the moment.
const LONGEST: usize = 16_000;

/// The names of the inspector's pages in links.
const TABS: [(Tab, &str); 4] =
    [(Tab::Log, "log"), (Tab::Node, "node"), (Tab::Messages, "messages"), (Tab::Theory, "theory")];
/// The names of the two views in links.
const STAGE: &str = "stage";
const SPACETIME: &str = "spacetime";
/// The fields that ask for a moment; `assets/start.js` knows them, too.
const FIELDS: [&str; 4] = ["scenario", "seed", "start", "at"];

/// What the address asked for when the page was opened; index.html has found out whether it does.
pub(super) fn asked_at_first() -> Option<Result<Moment, MomentError>> {
    if browser::root().has_attribute("data-moment") { asked() } else { None }
}

/// What the address asks for; none if it says nothing, or only what this tab knows better.
#[inline(never)]
fn asked() -> Option<Result<Moment, MomentError>> {
    let (hash, search) = (browser::hash(), browser::search());
    let is_known = |name: &str, asked: &str| browser::tab_kept(name).as_deref() == Some(asked);
    // A guest begins as its host asks, each time.
    let is_guest = browser::is_guest();
    if let Some(word) = hash.strip_prefix(MOMENT) {
        if is_guest {
            return Some(Moment::from_link(word).map(|moment| varied(moment, asked_for)));
        }
        return (!is_known(KNOWN, word)).then(|| Moment::from_link(word));
    }
    let is_new = FIELDS.iter().any(|name| asked_for(name).is_some()) && (is_guest || !is_known(ASKED, &search));
    is_new.then(|| written(asked_for))
}

/// What the address says of this behind the `?`.
pub fn asked_for(name: &str) -> Option<String> {
    let search = browser::search();
    let mut fields = search.trim_start_matches('?').split('&').filter_map(|field| field.split_once('='));
    let value = fields.find(|(known, _)| *known == name)?.1.replace('+', " ");
    Some(browser::unescaped(&value).unwrap_or(value))
}

/// The fields with numbers that cannot be used, each with the reason.
pub fn misread(lang: Lang, field: impl Fn(&str) -> Option<String>) -> impl Iterator<Item = (&'static str, String)> {
    let numbers = [("seed", Entry::SEED), ("start", Entry::TIME), ("at", Entry::TIME), ("end", Entry::TIME)];
    numbers.into_iter().filter_map(move |(name, entry)| Some((name, entry.complaint(lang, &field(name)?)?)))
}

/// The moment that somebody has written in fields that can be read: a ready scenario, when, and with which seed; or as a link
/// has it. Without either it is the scenario of a first visit. Numbers that are [`misread`] are left out.
///
/// # Errors
///
/// Says what is wrong with it.
pub fn written(field: impl Fn(&str) -> Option<String>) -> Result<Moment, MomentError> {
    if let Some(word) = field("moment") {
        return Moment::from_link(&word).map(|moment| varied(moment, field));
    }
    let scenario = match field("scenario") {
        Some(name) => {
            let ready = preset(name.trim()).ok_or(MomentError::Unknown(name))?;
            parse(ready.json).expect("ready scenarios are valid")
        }
        None => Scenario::default(),
    };
    Ok(varied(beginning(scenario.seed, scenario), field))
}

fn beginning(seed: u64, scenario: Scenario) -> Moment {
    let session = Session { scenario, seed, actions: Vec::new(), undone: Vec::new(), now: SimTime::ZERO };
    Moment { session, hash: None, shown: Shown::default() }
}

/// With the seed and the time that the fields name. Of another trace, nothing is promised and nothing is marked.
fn varied(mut moment: Moment, field: impl Fn(&str) -> Option<String>) -> Moment {
    let session = &mut moment.session;
    let at = field("start").or_else(|| field("at")).and_then(|text| Entry::TIME.read(&text));
    let seed = field("seed").and_then(|text| Entry::SEED.read(&text));
    let asked = (at.map_or(session.now, SimTime::from_us), seed.unwrap_or(session.seed));
    if asked != (session.now, session.seed) {
        (session.now, session.seed) = asked;
        (moment.hash, moment.shown.event, moment.shown.outage) = (None, None, None);
    }
    moment
}

impl Lab {
    /// The moment that is shown now.
    pub fn moment(&self) -> Moment {
        let Moment { session, hash, .. } = Moment::of(&self.player);
        // A step may end amid a microsecond. A link leads to the end of it, where the trace is a longer one.
        let is_amid = self.player.run().next_at().is_some_and(|next| next <= session.now);
        Moment { session, hash: hash.filter(|_| !is_amid), shown: self.shown() }
    }

    /// What the page shows of it, or will when it gets there.
    pub(super) fn shown(&self) -> Shown {
        let layout = &self.player.world().config().layout;
        let (event, why, outage) = match self.awaited.as_ref().filter(|_| self.is_on_its_way()) {
            Some(awaited) => (awaited.event, awaited.why, awaited.outage),
            None => (self.chosen, self.chosen.is_some() && self.asks_why, self.incident),
        };
        Shown {
            lang: Some(self.lang.tag().to_owned()),
            select: Some(Target::of(layout, self.selected)),
            tab: TABS.iter().find(|(tab, _)| *tab == self.tab).map(|(_, name)| (*name).to_owned()),
            speed_permille: Some(self.pace.speed_permille),
            view: Some(if self.spacetime.is_some() { SPACETIME } else { STAGE }.to_owned()),
            event,
            why,
            outage,
        }
    }

    /// The address that leads here, from anywhere.
    pub fn link(&self) -> String {
        let moment = self.moment();
        let word = twin::word(&moment, &Origin::of(&moment.session.scenario), self.beside.as_deref());
        format!("{}{MOMENT}{word}", browser::place_of_page())
    }

    /// What the address asks for, or the beginning of what is played.
    pub fn asked_moment(&self) -> Moment {
        asked().and_then(Result::ok).unwrap_or_else(|| beginning(self.player.seed(), self.player.scenario().clone()))
    }

    /// Writes the moment into the address bar; `anew` begins another entry of the history.
    pub(super) fn write_address(&mut self, anew: bool) {
        // Who is on the way to a moment has the address of where it goes. A guest has no address bar.
        if self.numbers || self.resume_to.is_some() || self.embed.is_some() {
            return;
        }
        // A link or the back button changes the address at once, and the page hears of it later: until then it is left alone.
        if !anew && self.seen_hash != Some(browser::hash()) {
            return;
        }
        let moment = self.moment();
        let origin = self.origin.get_or_insert_with(|| Origin::of(&moment.session.scenario));
        let word = twin::word(&moment, origin, self.beside.as_deref());
        if word.len() <= LONGEST && browser::write_address(&format!("{MOMENT}{word}"), anew) {
            // The page itself remembers it, too: a browser may keep nothing.
            browser::tab_keep(KNOWN, &word);
            self.address = word;
            self.seen_hash = Some(browser::hash());
        }
    }

    /// Opens the moment that the address asks for, if it is another than this one.
    #[inline(never)]
    pub fn open_address(&mut self) {
        let (hash, search) = (browser::hash(), browser::search());
        // The next save puts the moment in the place of `#lab` or `#stage`, even if time stands still.
        (self.seen_hash, self.saved) = (Some(hash.clone()), None);
        let word = hash.strip_prefix(MOMENT);
        if word == Some(&self.address) {
            return;
        }
        // The page has begun with it: the rest comes now.
        if let Some(begun) = self.asked.take() {
            self.present(&begun.shown);
            if begun.is_link {
                // Whoever goes to another moment leaves the lesson that this tab was at.
                lesson::forget();
                self.has_opened(word, &search);
                if word.is_none() {
                    self.tell_misread();
                }
                return;
            }
        }
        let Some(asked) = asked() else { return };
        self.has_opened(word, &search);
        match asked {
            Ok(moment) => self.open(moment),
            Err(why) => self.say(i18n::no_moment(self.lang, &why)),
        }
    }

    /// Says which numbers of the address were left out.
    pub fn tell_misread(&mut self) {
        let lang = self.lang;
        let said: Vec<_> = misread(lang, asked_for).map(|(name, why)| i18n::passed_over(lang, name, &why)).collect();
        if !said.is_empty() {
            self.say(said.join(" "));
        }
    }

    /// Plays to a moment, and shows it as it was shown.
    pub fn open(&mut self, Moment { session, hash, shown }: Moment) {
        self.resume(session);
        self.left = None;
        self.promised = hash;
        self.present(&shown);
    }

    fn has_opened(&mut self, word: Option<&str>, search: &str) {
        if self.embed.is_some() {
            return;
        }
        if let Some(word) = word {
            browser::tab_keep(KNOWN, word);
            word.clone_into(&mut self.address);
        } else {
            browser::tab_keep(ASKED, search);
        }
    }

    /// Shows what a moment wants to be shown beside it.
    pub fn present(&mut self, shown: &Shown) {
        if let Some(lang) = &shown.lang {
            self.speak_in(Lang::from_tag(lang));
        }
        if let Some(machine) = shown.select.and_then(|target| self.player.run().resolve(target).ok()) {
            self.selected = machine;
        }
        if let Some((tab, _)) = TABS.iter().find(|(_, name)| shown.tab.as_deref() == Some(*name)) {
            self.tab = *tab;
        }
        if let Some(speed) = shown.speed_permille {
            self.pace.set_speed(speed);
        }
        // A small frame and a hall have the stage alone.
        let is_diagram = shown.view.as_ref().map(|view| view == SPACETIME && !self.is_small() && !self.is_hall());
        if let Some(is_diagram) = is_diagram.filter(|is_diagram| *is_diagram != self.spacetime.is_some()) {
            spacetime::fulfil(self, spacetime::Wish::Show(is_diagram), &yew::Callback::noop());
        }
        if self.is_on_its_way() {
            self.awaited = Some(Box::new(shown.clone()));
        } else {
            self.mark(shown);
        }
    }

    /// The moment is reached that a link promised: whether it is the same one is for the trace to say.
    #[inline(never)]
    pub(super) fn arrive(&mut self) {
        // The page and its address say so at once.
        (self.rendered_at, self.saved_at) = (f64::MIN, f64::MIN);
        let awaited = self.awaited.take();
        if self.promised.take().is_some_and(|promised| promised != self.player.hash()) {
            self.say(self.lang.texts().link_differs);
        } else if let Some(shown) = awaited {
            self.mark(&shown);
        }
    }
}
