//! Runs the whole app in a unit test, with all features, on the fakes in [`browser::fake`].
//!
//! A test clicks buttons and reads text in the virtual DOM. Typing and choosing need browser events, so for those it sends the
//! field's message. Nothing is laid out, focused or painted, and there is no [`Event::Rendered`](crate::core::Event::Rendered).

mod element;

use std::any::Any;
use std::sync::mpsc::{self, Receiver};

use yew::Callback;

pub use self::element::Element;
use super::{App, Fetch, Msg, linked};
use crate::browser::{self, Store, fake, store};
use crate::core::{Effect, Key, Lab};

/// The time that passes after each action: enough for a seek, and for the texts that follow it.
const ACTION_MS: u32 = 300;
/// The time between two checks of a condition, and the number of checks before a test fails.
const POLL_MS: u32 = 500;
const MAX_POLLS: u32 = 240;

/// The page in one tab.
pub struct Headless {
    app: App,
    inbox: Receiver<Msg>,
}

impl Headless {
    /// Opens the page with its side panel. `address` is its query and fragment.
    pub fn open(address: &str) -> Self {
        Store::Local.set("details", "1");
        Self::open_simple(address)
    }

    /// Opens the page without its side panel, as on a first visit.
    pub fn open_simple(address: &str) -> Self {
        Self::open_with(address, linked)
    }

    /// Opens the page without its side panel, with this way to fetch its groups.
    pub fn open_with(address: &str, fetch: Fetch) -> Self {
        fake::load(address);
        Self::start(fetch)
    }

    fn start(fetch: Fetch) -> Self {
        // In a browser, `assets/start.js` sets these attributes.
        let setting = |name| browser::query(name).or_else(|| Store::Local.get(name)).unwrap_or_default();
        let details = (setting("details") == "1").then_some(("data-details", String::new()));
        for (name, value) in [("lang", setting("lang"))].into_iter().chain(details) {
            let _ = browser::root().set_attribute(name, &value);
        }
        ha_lab_systems::on_demand::withhold();
        let (sender, inbox) = mpsc::channel();
        let send = Callback::from(move |msg| _ = sender.send(msg));
        let mut app = App::new(fetch, &send);
        app.handle(Msg::Wake);
        let mut page = Self { app, inbox };
        page.wait_ms(ACTION_MS);
        page
    }

    /// Loads the page again in the same tab, at this address.
    pub fn visit(&mut self, address: &str) {
        self.app.handle(Msg::Leaving);
        *self = Self::open_simple(address);
    }

    /// Switches to another tab, without letting time pass.
    pub fn hide(&mut self) {
        self.app.handle(Msg::VisibilityChanged);
    }

    /// Reports that another tab has written to the store.
    pub fn hear_other_tab(&mut self) {
        self.act(Msg::StoredElsewhere);
    }

    /// Closes the tab, and opens this address in a new one.
    pub fn reopen(&mut self, address: &str) {
        self.app.handle(Msg::Leaving);
        store::close_tab();
        *self = Self::open_simple(address);
    }

    /// Reloads the page, and keeps its history.
    pub fn reload(&mut self) {
        // A browser reads the address before the page learns of the reload.
        let hash = browser::hash();
        self.app.handle(Msg::Leaving);
        assert_eq!(browser::hash(), hash, "the reload would open an outdated address");
        fake::reload();
        *self = Self::start(linked);
    }

    /// Presses the browser's Back. Returns false if that would leave the page.
    pub fn back(&mut self) -> bool {
        self.traverse(false)
    }

    /// Presses the browser's Forward. Returns false if it is disabled.
    pub fn forward(&mut self) -> bool {
        self.traverse(true)
    }

    fn traverse(&mut self, is_forward: bool) -> bool {
        let has_moved = fake::traverse(is_forward);
        self.act(Msg::Traversed);
        has_moved
    }

    pub fn lab(&self) -> &Lab {
        &self.app.lab
    }

    /// Returns the playhead's time in milliseconds.
    pub fn clock_ms(&self) -> u64 {
        self.lab().player().now().us() / 1_000
    }

    pub fn is_playing(&self) -> bool {
        self.lab().pace().playing
    }

    /// Renders the page.
    pub fn body(&self) -> Element {
        Element::around(self.app.page())
    }

    /// Returns the element with this `data-testid` or `id`.
    #[track_caller]
    pub fn get(&self, id: &str) -> Element {
        self.body().get(id)
    }

    pub fn has(&self, id: &str) -> bool {
        self.body().find(id).is_some()
    }

    #[track_caller]
    pub fn text(&self, id: &str) -> String {
        self.get(id).text()
    }

    /// Asserts that an element's text contains these words.
    #[track_caller]
    pub fn assert_says(&self, id: &str, words: &str) {
        let text = self.text(id);
        assert!(text.contains(words), "'{id}' doesn't say '{words}': {text}");
    }

    /// Returns the numbers of the machines whose cards have all of these attributes.
    pub fn machines(&self, attributes: &[(&str, &str)]) -> Vec<u8> {
        let cards = self.body().all(|it| attributes.iter().all(|(name, value)| it.attribute(name) == Some(value)));
        cards.iter().filter_map(|card| card.attribute("data-testid")?.strip_prefix("node-")?.parse().ok()).collect()
    }

    /// Returns the numbers of the machines that are shown as master and up.
    pub fn masters(&self) -> Vec<u8> {
        self.machines(&[("data-role", "master"), ("data-state", "up")])
    }

    /// Returns the numbers of the machines that are shown as down.
    pub fn down(&self) -> Vec<u8> {
        self.machines(&[("data-state", "down")])
    }

    #[track_caller]
    pub fn click(&mut self, id: &str) {
        let element = self.get(id);
        self.click_on(element);
    }

    /// Clicks an element. No other element of the same render may still exist.
    #[track_caller]
    pub fn click_on(&mut self, element: Element) {
        element.click();
        self.wait_ms(ACTION_MS);
    }

    /// Presses a key while the stage has the focus.
    #[track_caller]
    pub fn press(&mut self, name: &str) {
        assert!(self.try_press(name), "'{name}' is no shortcut");
    }

    /// Like [`Self::press`], and returns whether the key is a shortcut here.
    pub fn try_press(&mut self, name: &str) -> bool {
        let key = Key { name: name.into(), shift: false, on_control: false };
        self.app.key_message(&key, "MAIN").map(|msg| self.act(msg)).is_some()
    }

    /// Sends a message to the feature that takes its type.
    pub fn send(&mut self, msg: impl Any) {
        self.act(Msg::Feature(self.app.features.envelope_for(msg)));
    }

    pub fn apply(&mut self, effect: Effect) {
        self.act(Msg::Effect(effect));
    }

    /// Kills the master, waits for the failover, and returns the killed machine.
    pub fn fail_over(&mut self) -> u8 {
        self.wait_until("there is a master", |page| page.masters().len() == 1);
        let old = self.masters()[0];
        self.click(&format!("kill-{old}"));
        self.wait_until("a standby is promoted", |page| matches!(page.masters()[..], [new] if new != old));
        old
    }

    /// Lets time pass: frames, timers and background work.
    pub fn wait_ms(&mut self, duration_ms: u32) {
        let until_ms = browser::now_ms() as u32 + duration_ms;
        loop {
            if let Ok(msg) = self.inbox.try_recv() {
                self.app.handle(msg);
            } else if fake::take_hash_change() {
                self.app.handle(Msg::AddressChanged);
            } else if !fake::run_next_timer(until_ms) {
                return;
            }
        }
    }

    #[track_caller]
    pub fn wait_until(&mut self, description: &str, condition: impl Fn(&Self) -> bool) {
        for _ in 0..MAX_POLLS {
            if condition(self) {
                return;
            }
            self.wait_ms(POLL_MS);
        }
        panic!("timed out waiting until {description}: {}", self.body().text());
    }

    /// Waits until an element exists, and its text contains these words.
    #[track_caller]
    pub fn wait_for(&mut self, id: &str, words: &str) {
        let says = |page: &Self| page.body().find(id).is_some_and(|element| element.text().contains(words));
        self.wait_until(&format!("'{id}' says '{words}'"), says);
    }

    fn act(&mut self, msg: Msg) {
        self.app.handle(msg);
        self.wait_ms(ACTION_MS);
    }
}
