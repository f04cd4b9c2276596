//! Fakes of the browser's APIs, for unit tests and the opening picture. `browser` exports them in place of the real ones.
//!
//! Each test's thread has its own address, clock and timers. The document has no elements, so nothing is focused or painted.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::task::{Context, Waker};

use web_sys::{Element, Event};

/// The time between two frames. At this rate, the app updates its texts in every frame.
const FRAME_MS: u32 = 100;

/// A timer's callback, until it has run or is cancelled.
type TimerCallback = Rc<Cell<Option<Box<dyn FnOnce()>>>>;

#[derive(Default)]
struct Entry {
    search: String,
    hash: String,
    state: Option<String>,
}

impl Entry {
    fn new(address: &str, state: Option<&str>) -> Self {
        let (search, hash) = address.split_at(address.find('#').unwrap_or(address.len()));
        Self { search: search.into(), hash: hash.into(), state: state.map(str::to_owned) }
    }
}

#[derive(Default)]
struct Window {
    /// The history's current entry, those that Back leads to, and those that Forward leads to, each with the nearest last.
    entry: Entry,
    earlier: Vec<Entry>,
    later: Vec<Entry>,
    /// Whether a `hashchange` event is due.
    has_new_hash: bool,
    /// The attributes of `<html>`.
    attributes: BTreeMap<String, String>,
    now_ms: u32,
    /// The timers with their deadlines, in the order in which they were set.
    timers: Vec<(u32, TimerCallback)>,
    /// The name and the URL of each saved file.
    downloads: Vec<(String, String)>,
}

impl Window {
    fn push(&mut self, entry: Entry) {
        self.earlier.push(std::mem::replace(&mut self.entry, entry));
        self.later.clear();
    }
}

thread_local! {
    static WINDOW: RefCell<Window> = RefCell::default();
    /// While [`click`] runs: how many handlers it has called.
    static CLICKED: Cell<Option<u32>> = const { Cell::new(None) };
}

/// Replaces the window with a new one at this address, such as `?lang=en#numbers`. The storage stays.
pub fn load(address: &str) {
    WINDOW.set(Window { entry: Entry::new(address, None), ..Window::default() });
}

/// Replaces the window with a new one that has the same address and history.
pub fn reload() {
    let Window { entry, earlier, later, .. } = WINDOW.take();
    WINDOW.set(Window { entry, earlier, later, ..Window::default() });
}

/// Goes to the previous or the next entry of the history. Returns false if there is none.
pub fn traverse(is_forward: bool) -> bool {
    WINDOW.with_borrow_mut(|Window { entry, earlier, later, has_new_hash, .. }| {
        let (from, to) = if is_forward { (later, earlier) } else { (earlier, later) };
        let Some(next) = from.pop() else { return false };
        *has_new_hash |= next.hash != entry.hash && next.search == entry.search;
        to.push(std::mem::replace(entry, next));
        true
    })
}

pub fn hash() -> String {
    WINDOW.with_borrow(|window| window.entry.hash.clone())
}

pub fn search() -> String {
    WINDOW.with_borrow(|window| window.entry.search.clone())
}

pub fn page_url() -> String {
    "https://example.org/".into()
}

pub fn history_state() -> Option<String> {
    WINDOW.with_borrow(|window| window.entry.state.clone())
}

pub fn write_history(state: Option<&str>, url: Option<&str>, push: bool) -> bool {
    let url = url.map_or_else(hash, str::to_owned);
    let address = url.strip_prefix(&page_url()).map_or_else(|| format!("{}{url}", search()), str::to_owned);
    let entry = Entry::new(&address, state);
    WINDOW.with_borrow_mut(|window| if push { window.push(entry) } else { window.entry = entry });
    true
}

pub fn set_hash(new_hash: &str) {
    if new_hash != hash() {
        write_history(None, Some(new_hash), true);
        WINDOW.with_borrow_mut(|window| window.has_new_hash = true);
    }
}

/// Whether [`set_hash`] has changed the fragment since the last call.
pub fn take_hash_change() -> bool {
    WINDOW.with_borrow_mut(|window| std::mem::take(&mut window.has_new_hash))
}

/// The `<html>` element.
pub struct Root;

pub fn root() -> Root {
    Root
}

#[allow(clippy::unused_self, clippy::unnecessary_wraps, reason = "the signatures are those of `Element`")]
impl Root {
    pub fn set_scroll_top(&self, _: i32) {}

    pub fn get_attribute(&self, name: &str) -> Option<String> {
        WINDOW.with_borrow(|window| window.attributes.get(name).cloned())
    }

    pub fn has_attribute(&self, name: &str) -> bool {
        self.get_attribute(name).is_some()
    }

    pub fn toggle_attribute_with_force(&self, name: &str, is_set: bool) -> Result<(), ()> {
        WINDOW.with_borrow_mut(|window| window.attributes.remove(name));
        if is_set { self.set_attribute(name, "") } else { Ok(()) }
    }

    pub fn set_attribute(&self, name: &str, value: &str) -> Result<(), ()> {
        WINDOW.with_borrow_mut(|window| window.attributes.insert(name.into(), value.into()));
        Ok(())
    }
}

pub fn by_id(_id: &str) -> Option<Element> {
    None
}

pub fn focused() -> Option<Element> {
    None
}

pub fn focus(_id: &str) {}

pub fn listen(_name: &str, _listener: impl FnMut(Event) + 'static) {}

pub fn intercept(_name: &str, _listener: impl FnMut(Event) + 'static) {}

pub fn wake() {}

pub fn dispatch_event(_name: &str) {}

pub fn random() -> f64 {
    0.5
}

pub fn matches(_query: &str) -> bool {
    false
}

pub fn viewport() -> (f64, f64) {
    (1_280.0, 720.0)
}

pub fn style_property(_name: &str) -> String {
    String::new()
}

pub fn with_light_theme<T>(read: impl FnOnce() -> T) -> T {
    read()
}

pub fn date_text(unix_ms: u64, _lang: &str) -> String {
    format!("{unix_ms} ms")
}

pub fn download(name: &str, url: &str) {
    WINDOW.with_borrow_mut(|window| window.downloads.push((name.into(), url.into())));
}

/// Returns the name and the text of the file that was saved last.
pub fn last_download() -> (String, String) {
    let (name, url) = WINDOW.with_borrow(|window| window.downloads.last().cloned()).expect("a file was saved");
    let mut parts = url.split_once(',').expect("a data URL").1.split('%');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        bytes.push(u8::from_str_radix(&part[..2], 16).expect("an escaped byte"));
        bytes.extend(part[2..].bytes());
    }
    (name, String::from_utf8(bytes).expect("a text"))
}

/// Returns the time in milliseconds. Only [`run_next_timer`] advances it, so work is never cut short by a time budget.
pub fn now_ms() -> f64 {
    WINDOW.with_borrow(|window| window.now_ms.into())
}

/// A timer, which is cancelled when it is dropped.
pub struct Timeout(TimerCallback);

pub type AnimationFrame = Timeout;

impl Timeout {
    pub fn new(after_ms: u32, callback: impl FnOnce() + 'static) -> Self {
        let timer: TimerCallback = Rc::new(Cell::new(Some(Box::new(callback))));
        WINDOW
            .with_borrow_mut(|window| window.timers.push((window.now_ms.saturating_add(after_ms), Rc::clone(&timer))));
        Self(timer)
    }

    pub fn forget(mut self) {
        self.0 = TimerCallback::default();
    }
}

impl Drop for Timeout {
    fn drop(&mut self) {
        self.0.take();
    }
}

pub fn request_animation_frame(callback: impl FnOnce(f64) + 'static) -> AnimationFrame {
    Timeout::new(FRAME_MS, || callback(now_ms()))
}

/// Runs a future that waits for nothing, after the current task.
pub fn spawn_local(future: impl Future<Output = ()> + 'static) {
    let run = || assert!(std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())).is_ready());
    Timeout::new(0, run).forget();
}

/// Runs the first timer that is due by `until_ms`. If there is none, it advances the clock to that time and returns `false`.
pub fn run_next_timer(until_ms: u32) -> bool {
    let timer = WINDOW.with_borrow_mut(|window| {
        let next = (0..window.timers.len()).min_by_key(|index| window.timers[*index].0);
        let next = next.filter(|index| window.timers[*index].0 <= until_ms).map(|index| window.timers.remove(index));
        window.now_ms = next.as_ref().map_or(until_ms, |(at_ms, _)| *at_ms);
        next.map(|(_, timer)| timer)
    });
    if let Some(callback) = timer.as_ref().and_then(|timer| timer.take()) {
        callback();
    }
    timer.is_some()
}

/// Wraps a click handler so that [`click`] can call it.
///
/// Yew has no way to read the listeners of a virtual element, but it drops them with the element. So the wrapper calls the handler
/// if it is dropped by `click`.
pub fn clickable(handler: impl Fn()) -> impl Fn() {
    struct Clickable<F: Fn()>(F);

    impl<F: Fn()> Clickable<F> {
        fn call(&self) {
            self.0();
        }
    }

    impl<F: Fn()> Drop for Clickable<F> {
        fn drop(&mut self) {
            if let Some(count) = CLICKED.get() {
                CLICKED.set(Some(count + 1));
                self.call();
            }
        }
    }

    let clickable = Clickable(handler);
    move || clickable.call()
}

/// Calls the [`clickable`] handlers that only this element owns, and returns their number.
pub fn click(element: yew::virtual_dom::VTag) -> u32 {
    CLICKED.set(Some(0));
    drop(element);
    CLICKED.take().unwrap_or_default()
}

/// The files that the page fetches on demand.
pub mod texts {
    use std::fs;

    pub fn load(name: &'static str, callback: impl FnOnce(Option<String>) + 'static) {
        let read = |folder| fs::read_to_string(format!("{}/../../assets/{folder}/{name}", env!("CARGO_MANIFEST_DIR")));
        let text = read("texts").or_else(|_| read("course")).ok();
        super::Timeout::new(0, || callback(text)).forget();
    }
}
