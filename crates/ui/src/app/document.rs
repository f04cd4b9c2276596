//! The parts of the document that Yew doesn't render: the title, the attributes of `<html>`, and the focus around dialogs.

use ha_lab_text::{Lang, text};
use ha_lab_view::text::choose::ChooseTexts;
use ha_lab_view::text::evaluate::EvaluateTexts;
use web_sys::Element;

use crate::browser;
use crate::core::{CalculatorTab, Event, Lab, Page};
use crate::widgets::{dialog, form};

/// What the document was last set to.
pub struct Document {
    lang: Lang,
    dark: bool,
    title: &'static str,
    /// Whether `data-ready` has been set.
    is_ready: bool,
    /// The element that had the focus when the dialog was opened.
    focused: Option<Element>,
}

impl Document {
    pub fn new(lab: &Lab) -> Self {
        Self { lang: lab.lang(), dark: lab.env().dark, title: "", is_ready: false, focused: None }
    }

    /// Copies the language and the theme to `<html>`, and returns an event for each that has changed.
    pub fn sync(&mut self, lab: &Lab) -> Vec<Event> {
        let mut events = Vec::new();
        if std::mem::replace(&mut self.lang, lab.lang()) != lab.lang() {
            let _ = browser::root().set_attribute("lang", lab.lang().tag());
            events.push(Event::LanguageChanged);
        }
        if std::mem::replace(&mut self.dark, lab.env().dark) != lab.env().dark {
            let _ = browser::root().set_attribute("data-theme", lab.env().theme());
            events.push(Event::LayoutChanged);
        }
        events
    }

    /// Remembers the focus before a dialog opens.
    pub fn opening_dialog(&mut self, lab: &Lab) {
        if lab.dialog().is_none() {
            self.focused = browser::focused();
        }
        // On a slow machine `rendered` comes late, and an Escape before that would be lost.
        browser::spawn_local(async { dialog::show_modal() });
    }

    pub fn rendered(&mut self, lab: &Lab) {
        let title = title(lab.lang(), lab.page());
        if std::mem::replace(&mut self.title, title) != title {
            browser::document().set_title(title);
        }
        if lab.dialog().is_some() {
            dialog::show_modal();
        } else if self.focused.is_some() {
            // Only now, because nothing behind a modal dialog can take the focus.
            browser::focus_in_place(self.focused.take());
        }
        form::sync_selects();
    }

    /// Sets `data-ready`, the first time that the lab is ready.
    pub fn report_ready(&mut self, lab: &Lab) {
        if !self.is_ready && is_ready(lab) {
            self.is_ready = true;
            let _ = browser::root().set_attribute("data-ready", "1");
        }
    }
}

fn title(lang: Lang, page: Page) -> &'static str {
    match page {
        Page::Lab => text!(lang, page_title),
        Page::Calculator(CalculatorTab::Compute) => lang.numbers().page_title,
        Page::Calculator(CalculatorTab::Evaluate) => EvaluateTexts::of(lang).page_title,
        Page::Calculator(CalculatorTab::Choose) => ChooseTexts::of(lang).page_title,
        Page::Drill => ha_lab_drill::text::page(lang).page_title,
    }
}

/// Whether the first machine can be killed: the system serves, or an embedded lab has reached its starting point.
fn is_ready(lab: &Lab) -> bool {
    if !lab.has_started() {
        return false;
    }
    if lab.is_embedded() {
        return !lab.is_seeking() && !lab.awaits_families();
    }
    let world = lab.player().world();
    // A link or a lesson step can open paused in the middle of an election.
    let is_paused = || !lab.pace().playing && !lab.is_seeking();
    world.events() > 0 && (lab.master().is_some() || is_paused() || !world.config().shape().has_roles())
}
