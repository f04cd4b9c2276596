//! The root component. It owns the core and the features, routes messages to them and applies their effects.

mod address;
mod document;
mod effects;
mod frame;
#[cfg(test)]
pub mod headless;
#[cfg(test)]
mod history_tests;
mod keys;
mod loading;
#[cfg(test)]
mod loading_tests;
mod measure;
mod needs;
mod page;
#[cfg(test)]
mod page_tests;
#[cfg(test)]
mod prerender;
#[cfg(test)]
mod reload_tests;
mod session;
#[cfg(test)]
mod session_tests;
mod startup;

use wasm_bindgen::JsCast as _;
use web_sys::KeyboardEvent;
use yew::{Callback, Component, Context, Html, Properties};

pub use self::loading::{Fetch, linked};
use crate::browser::{self, store};
use crate::core::{Dialog, Effect, Envelope, Event, Lab, Page, Registry, Slot};
use crate::features::{Features, Group};

/// The application.
pub struct App {
    lab: Lab,
    features: Registry,
    /// Receives the effects of views, and of work that finishes later.
    effects: Callback<Effect>,
    loader: loading::Loader,
    frames: frame::FrameLoop,
    document: document::Document,
    address: address::AddressBar,
    session: session::SavedSession,
    /// The sizes for which the system was last laid out.
    measured: Option<measure::Measurement>,
}

#[derive(Properties)]
pub struct Props {
    pub fetch: Fetch,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::fn_addr_eq(self.fetch, other.fetch)
    }
}

pub enum Msg {
    /// An animation frame, with its time in milliseconds.
    Frame(f64),
    /// Something needs a frame, in case the frame loop has stopped.
    Wake,
    /// A group has arrived, or all attempts to fetch it have failed.
    Fetched(Group, Option<Features>),
    Resized,
    AddressChanged,
    /// The browser has gone to another entry of the history.
    Traversed,
    /// The tab has been hidden or shown.
    VisibilityChanged,
    /// The user's edits have paused.
    SaveDue,
    /// Another tab has written to the store.
    StoredElsewhere,
    /// The page is about to be unloaded.
    Leaving,
    /// A key press that no element has handled.
    Key(KeyboardEvent),
    Effect(Effect),
    Feature(Envelope),
}

impl Component for App {
    type Message = Msg;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        listen(ctx);
        Self::new(ctx.props().fetch, &ctx.link().callback(|msg| msg))
    }

    fn update(&mut self, _: &Context<Self>, msg: Msg) -> bool {
        self.handle(msg)
    }

    fn view(&self, _: &Context<Self>) -> Html {
        self.page()
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        self.document.rendered(&self.lab);
        self.document.report_ready(&self.lab);
        self.publish(&Event::Rendered);
        if is_first || self.lab.dirty() {
            self.frames.request();
        }
        // Any view can change the space around the stage, so it is measured after every render.
        let measured = Some(measure::Measurement::take(&self.lab));
        self.frames.on_rendered();
        if measured != self.measured {
            self.measured = measured;
            ctx.link().send_message(Msg::Resized);
        }
    }
}

impl App {
    /// Starts the app. Whatever `send` receives must be passed to [`Self::handle`].
    fn new(fetch: Fetch, send: &Callback<Msg>) -> Self {
        store::start(unless_panicked(send.reform(|()| Msg::SaveDue)));
        let (lab, effects) = (startup::waiting_lab(), send.reform(Msg::Effect));
        let features = Registry::new(send.reform(Msg::Feature), effects.clone());
        let mut app = Self {
            document: document::Document::new(&lab),
            lab,
            features,
            effects,
            loader: loading::Loader::new(fetch, send.clone()),
            frames: frame::FrameLoop::new(send.reform(Msg::Frame)),
            address: address::AddressBar::default(),
            session: session::SavedSession::default(),
            measured: None,
        };
        app.read_address();
        app.settle();
        app
    }

    /// Handles a message, and returns whether the page needs to be rendered.
    fn handle(&mut self, msg: Msg) -> bool {
        let mut renders = true;
        match msg {
            Msg::Frame(at_ms) => {
                return self.frame(at_ms);
            }
            Msg::Wake => {
                self.frames.request();
                return false;
            }
            Msg::Key(event) => return self.shortcut(&event).is_some_and(|msg| self.handle(msg)),
            Msg::VisibilityChanged => {
                self.save_all();
                // A tab that the browser had frozen has missed the events.
                self.publish(&Event::StoredElsewhere);
            }
            Msg::SaveDue => self.save_work(),
            Msg::StoredElsewhere if self.lab.is_small_frame() => return false,
            Msg::StoredElsewhere => self.publish(&Event::StoredElsewhere),
            Msg::Leaving => {
                self.save_all();
                self.publish(&Event::Leaving);
                return false;
            }
            Msg::Fetched(group, features) => self.on_fetched(group, features),
            Msg::Resized => measure::fit(&mut self.lab),
            Msg::Traversed if self.lab.is_embedded() || !self.address.has_moved_without_hashchange() => return false,
            Msg::AddressChanged | Msg::Traversed => self.read_address(),
            Msg::Effect(effect) => self.apply(effect),
            Msg::Feature(envelope) => {
                let is_frequent = envelope.is_frequent;
                let effects = self.features.deliver(envelope, &mut self.lab);
                renders = !is_frequent || !effects.is_empty();
                self.apply_all(effects);
            }
        }
        self.settle();
        self.lab.request_render();
        self.frames.request();
        renders
    }

    fn page(&self) -> Html {
        if !self.lab.has_started() {
            return page::before_start(&self.lab, &self.effects);
        }
        let slots = self.features.slots(&self.lab);
        slots.top(Slot::Page).unwrap_or_else(|| page::view(&self.lab, &self.effects, slots))
    }

    /// Gives the lab the run of this visit, and starts the features.
    fn restore(&mut self) {
        let mut restored = None;
        if !self.lab.is_embedded() {
            (self.lab, restored) = startup::lab(self.lab.lang(), *self.lab.env());
        }
        self.address = address::AddressBar::new(restored);
        session::restore_replaced(&mut self.lab, self.address.is_from_link());
        session::offer_last_run(&mut self.lab);
        self.loader.register(&mut self.features, &self.lab);
        self.measured = None;
    }

    /// Opens the snapshot and the page that the address leads to, as soon as their code has arrived.
    fn read_address(&mut self) {
        if !self.loader.has_registered() {
            if self.loader.postpones_address(needs::of_address(&self.lab)) {
                return;
            }
            self.restore();
        }
        if self.loader.postpones_address(needs::of_address(&self.lab)) {
            return;
        }
        // The next save then replaces a fragment such as `#lab` with a snapshot, even while the run is paused.
        self.session.invalidate();
        let revisited = address::AddressBar::revisited(&self.lab);
        if let Some(entry) = &revisited
            && self.lab.has_started()
            && self.lab.lesson_in_history() != Some(&entry.lesson)
        {
            self.publish(&Event::LessonRevisited(entry.lesson.as_str().into()));
        }
        if !self.lab.is_embedded() && self.address.open(&mut self.lab) {
            self.publish(&Event::LoadedFromLink);
        }
        self.publish_pending();
        self.publish(&Event::AddressRead);
        self.address.restore_tab(&mut self.lab);
        let page = Page::from_hash(&browser::hash());
        if page != self.lab.page() && !self.lab.is_small_frame() {
            self.lab.show_page(page);
            self.publish(&Event::PageChanged);
        }
        if let Some(entry) = revisited.filter(|entry| entry.has_course_map || self.lab.has_started()) {
            self.lab.set_dialog(entry.has_course_map.then_some(Dialog::Course));
        }
        self.lab.mark_started();
        self.publish_pending();
        self.address.arrive(&self.lab);
    }

    /// Publishes an event to all features, and applies their effects.
    fn publish(&mut self, event: &Event) {
        if matches!(event, Event::RunReplaced | Event::Renamed) {
            self.address.forget_origin();
            self.session.invalidate();
        }
        let effects = self.features.publish(event, &mut self.lab);
        self.apply_all(effects);
    }

    /// Publishes the events that the core has recorded.
    fn publish_pending(&mut self) {
        for event in self.lab.take_events() {
            self.publish(&event);
        }
    }

    /// Applies effects, after the events that preceded them.
    fn apply_all(&mut self, effects: Vec<Effect>) {
        self.publish_pending();
        for effect in effects {
            self.apply(effect);
        }
    }

    /// Updates everything that is derived from the core's state.
    fn settle(&mut self) {
        self.lab.follow_machines();
        self.lab.drop_stale_highlight();
        self.lab.sync_twin();
        self.lab.sync_panel();
        self.loader.sync(&mut self.lab);
        self.lab.refresh_plans();
        for event in self.document.sync(&self.lab) {
            self.publish(&event);
        }
        self.publish_pending();
        self.address.follow(&self.lab);
    }
}

/// Returns a callback that does nothing after a panic. The state is unreliable then, and must not overwrite what is saved.
fn unless_panicked(callback: Callback<()>) -> Callback<()> {
    Callback::from(move |()| {
        if !browser::root().has_attribute("data-panic") {
            callback.emit(());
        }
    })
}

/// Subscribes to the window's events.
fn listen(ctx: &Context<App>) {
    let link = ctx.link().clone();
    browser::listen("keydown", move |event| {
        if let Some(key) = event.dyn_into::<KeyboardEvent>().ok().filter(|key| !key.default_prevented()) {
            // After a long frame, Yew delays messages. By then Space would have scrolled the page.
            if link.get_component().is_some_and(|app| app.shortcut(&key).is_some()) {
                key.prevent_default();
            }
            link.send_message(Msg::Key(key));
        }
    });
    let forward = |name: &str, msg: fn() -> Msg| {
        let send = unless_panicked(ctx.link().callback(move |()| msg()));
        browser::listen(name, move |_| send.emit(()));
    };
    forward(browser::WAKE_EVENT, || Msg::Wake);
    forward("hashchange", || Msg::AddressChanged);
    forward("popstate", || Msg::Traversed);
    browser::listen("click", |event| _ = browser::follow_link_in_frame(&event));
    forward("resize", || Msg::Resized);
    forward("visibilitychange", || Msg::VisibilityChanged);
    forward("storage", || Msg::StoredElsewhere);
    forward("pagehide", || Msg::Leaving);
    browser::listen("mouseup", |_| browser::refocus_stage("button, a, summary"));
    // A select stays open after `mouseup`, until an option is chosen.
    browser::listen("change", |_| browser::refocus_stage("select:not(:focus-visible)"));
}
