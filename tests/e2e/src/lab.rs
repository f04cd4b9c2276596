//! The page object of the tests. It finds elements by test ID, never by appearance.
//!
//! The `data-testid` attributes are the same in every language and theme: `stage`, `node-<id>` (with `data-role` and `data-state`),
//! `kill-<id>`, `restart-<id>`, `availability`, `incident-card`, `phase-<name>`, `play` (with `aria-pressed`), `step-forward`,
//! `step-back`, `undo`, `redo`, `speed`, `clock`, `ribbon`, `lang`, `scenario-open`, `menu-open`, `details`, `panel`, `tab-<name>`,
//! `file-input`, `error-box`, `story`. `<html data-ready="1">` means that the first event is shown and the kill button works.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, thread};

use ha_lab_browser::{Browser, COLLECT_ERRORS, Handle, Kind, Size, pace};
use ha_lab_serve::Server;

use crate::{axe, server};

/// Long enough for a failover at the default speed, on a busy machine.
const TIMEOUT: Duration = Duration::from_mins(2);
/// Long enough for the page to load on a busy machine. It is shorter because a page that never loads fails every test.
const LOAD_TIMEOUT: Duration = Duration::from_mins(1);

/// A browser and a server for the page.
pub struct Lab {
    pub browser: Browser,
    server: Server,
    init_scripts: server::InitScripts,
}

/// A selector for an element. It is resolved on each use, because rendering replaces elements.
pub struct Locator<'a> {
    lab: &'a Lab,
    css: String,
}

impl Lab {
    /// Opens the page with the side panel, which shows Metrics, and waits until it is ready. `query` is empty or starts with `?`.
    ///
    /// # Panics
    ///
    /// If the page is not built or does not get ready.
    pub fn open(query: &str, size: Size) -> Self {
        let lab = Self::start(size);
        lab.visit(query);
        lab
    }

    /// Starts a browser without opening the page, so that a test can set preferences first. The side panel will be open.
    ///
    /// # Panics
    ///
    /// If the page is not built.
    pub fn start(size: Size) -> Self {
        let lab = Self::start_simple(size);
        lab.before_each_page("try { localStorage['ha-lab.details'] ??= '1' } catch {}");
        lab
    }

    /// Like [`Self::open`], but without the side panel, as on a first visit.
    pub fn open_simple(query: &str, size: Size) -> Self {
        let lab = Self::start_simple(size);
        lab.visit(query);
        lab
    }

    /// Like [`Self::start`], but without the side panel.
    ///
    /// # Panics
    ///
    /// If the page is not built.
    pub fn start_simple(size: Size) -> Self {
        let folder = page_folder();
        let init_scripts = server::InitScripts::default();
        let server = server::start(&folder, &init_scripts)
            .unwrap_or_else(|error| panic!("no page in {} ({error}): build it with ./dev build", folder.display()));
        let browser = Browser::start();
        browser.resize(size.width, size.height);
        let lab = Self { browser, server, init_scripts };
        if lab.browser.kind() == Kind::WebKit {
            lab.before_each_page(COLLECT_ERRORS);
        }
        if let Some(script) = pace::script() {
            // Caching the site on each first visit is slow. The `offline` tests cover the service worker with their own
            // servers.
            lab.before_each_page("delete Navigator.prototype.serviceWorker");
            // `Browser` has already installed it in Chromium.
            if lab.browser.kind() != Kind::Chromium {
                lab.before_each_page(&script);
            }
        }
        lab
    }

    /// Navigates to the page, and waits until it is ready.
    pub fn visit(&self, query: &str) {
        self.browser.goto(&format!("{}{query}", self.server.url()));
        self.wait(LOAD_TIMEOUT, "the page is ready and fully loaded", || {
            self.browser.find("html[data-ready='1']:not([data-loading])").is_some()
        });
        self.browser.settle();
    }

    /// Runs `code` before the page's own scripts, in every page that is loaded from now on.
    ///
    /// # Panics
    ///
    /// If the server has panicked.
    pub fn before_each_page(&self, code: &str) {
        self.init_scripts.lock().expect("the lock is not poisoned").push(code.to_owned());
    }

    /// Returns the page's URL, with a trailing slash.
    pub fn url(&self) -> String {
        self.server.url()
    }

    /// The element with this `data-testid`.
    pub fn get(&self, id: &str) -> Locator<'_> {
        self.css(&format!("[data-testid='{id}']"))
    }

    pub fn css(&self, css: &str) -> Locator<'_> {
        Locator { lab: self, css: css.to_owned() }
    }

    /// Waits for a condition. On timeout, saves a screenshot and reports `description`.
    ///
    /// # Panics
    ///
    /// On timeout.
    pub fn wait_until(&self, description: &str, condition: impl FnMut() -> bool) {
        self.wait(TIMEOUT, description, condition);
    }

    fn wait(&self, timeout: Duration, description: &str, mut condition: impl FnMut() -> bool) {
        let start = Instant::now();
        while !condition() {
            if start.elapsed() > timeout {
                self.fail(&format!("timed out after {timeout:?} waiting until {description}"));
            }
            pace::poll_delay(&self.browser, start);
        }
    }

    /// The id of the only machine that is master and up, if there is exactly one.
    pub fn master_now(&self) -> Option<String> {
        match self.machines("[data-role='master'][data-state='up']").as_slice() {
            [only] => Some(only.clone()),
            _ => None,
        }
    }

    /// Waits until there is one master, and returns its ID.
    pub fn master(&self) -> String {
        self.wait_until("there is one master", || self.master_now().is_some());
        self.master_now().expect("the wait has found one")
    }

    /// The ids of the machines that match, in the order of the page.
    pub fn machines(&self, filter: &str) -> Vec<String> {
        let code = format!(
            "return [...document.querySelectorAll(\"[data-testid^='node-']:not(.panel *){filter}\")].map(e => e.dataset.testid.slice(5))"
        );
        let ids = self.browser.eval(&code);
        ids.as_array().into_iter().flatten().filter_map(|id| id.as_str().map(str::to_owned)).collect()
    }

    /// The availability in the footer, in percent.
    ///
    /// # Panics
    ///
    /// If the footer shows no number.
    pub fn availability(&self) -> f64 {
        let text = self.get("availability").text();
        number(&text).unwrap_or_else(|| panic!("no number in the availability: '{text}'"))
    }

    /// The playhead's position in seconds, read from the clock (`1:02:03.4`, `02:03.4` or `3.4`).
    ///
    /// # Panics
    ///
    /// If the clock shows no time.
    pub fn clock(&self) -> f64 {
        // A phone hides the clock, and WebDriver reads only visible text.
        let text = self.get("clock").retry("read", |browser, _| {
            let text = browser.eval("return document.querySelector('[data-testid=clock]')?.innerText");
            text.as_str().map(str::to_owned).ok_or_else(|| "the clock is gone".to_owned())
        });
        let digits: String = text.chars().filter(|letter| letter.is_ascii_digit() || ".:".contains(*letter)).collect();
        let parts: Result<Vec<f64>, _> = digits.split(':').map(str::parse).collect();
        let Ok(parts) = parts else { panic!("no time on the clock: '{text}'") };
        parts.iter().fold(0.0, |sum, part| sum * 60.0 + part)
    }

    pub fn is_playing(&self) -> bool {
        self.get("play").attribute("aria-pressed").as_deref() == Some("true")
    }

    /// Pauses the simulation if it is running.
    pub fn pause(&self) {
        if self.is_playing() {
            self.get("play").click();
            self.wait_until("the lab is paused", || !self.is_playing());
        }
    }

    /// Clicks an item of the header's menu.
    pub fn menu(&self, item: &str) {
        self.get("menu-open").click();
        self.css(&format!("[data-testid='menu'] [data-testid='{item}']")).click();
    }

    /// Clicks an item of a machine's menu.
    pub fn machine_menu(&self, machine: &str, item: &str) {
        self.css(&format!("#name-{machine}")).click();
        self.css(&format!("[data-testid='menu'] [data-testid='{item}']")).click();
    }

    /// Goes to a tab of the open side panel, such as `why`, `metrics`, `log`, `node` or `settings`.
    pub fn tab(&self, name: &str) {
        self.get(&format!("tab-{name}")).click();
        self.wait_for_tab(name);
    }

    pub fn wait_for_tab(&self, name: &str) {
        self.css(&format!("[data-testid='tab-{name}'][aria-selected='true']")).wait();
    }

    /// Goes to the tab of a machine that the side panel doesn't show yet.
    pub fn inspect(&self, machine: &str) {
        self.machine_menu(machine, "menu-inspect");
        self.wait_for_tab("node");
    }

    /// Goes to the section of Settings that has this English name.
    pub fn settings(&self, section: &str) {
        self.menu("settings-open");
        let button = self.get(&format!("page-{section}"));
        button.click();
        button.wait_gone();
    }

    /// Goes to Metrics in the open side panel, and unfolds the prediction.
    pub fn show_theory(&self) {
        self.tab("metrics");
        if self.get("predict-row").attribute("aria-expanded").as_deref() == Some("false") {
            // The metrics above the button grow while the run plays, so a click at its position could miss it.
            self.browser.eval("document.querySelector('[data-testid=predict-row]').click()");
        }
        self.css("[data-testid='predict-row'][aria-expanded='true']").wait();
    }

    /// Goes to Log in the open side panel, and replaces the stage with the space-time diagram.
    pub fn show_diagram(&self) {
        self.tab("log");
        self.get("log-diagram").click();
        self.get("spacetime").wait();
    }

    /// Pastes a text into the page, outside any field.
    pub fn paste(&self, text: &str) {
        self.browser.eval(&format!(
            "const clipboardData = new DataTransfer(); clipboardData.setData('text/plain', {text:?});
             document.body.dispatchEvent(new ClipboardEvent('paste', {{ clipboardData, bubbles: true }}))"
        ));
    }

    /// Replaces a field's text at once, without the key presses that an editor would react to.
    pub fn fill(&self, id: &str, text: &str) {
        self.get(id).click();
        self.browser.eval(&format!(
            "document.activeElement.select(); document.execCommand('insertText', false, {})",
            serde_json::json!(text)
        ));
    }

    /// Checks accessibility with axe-core.
    ///
    /// # Panics
    ///
    /// If there are violations; the message lists them.
    pub fn assert_accessible(&self, context: &str) {
        let violations = axe::violations(&self.browser);
        assert!(violations.is_empty(), "axe-core, {context}:\n{violations}");
    }

    /// # Panics
    ///
    /// If the page is wider than its window; the message names the elements that stick out.
    pub fn assert_fits_the_width(&self) {
        let overflowing = self.browser.eval(
            "const width = document.documentElement.clientWidth;
             if (document.documentElement.scrollWidth <= width) return '';
             return [...document.querySelectorAll('body *')].filter(e => e.getBoundingClientRect().right > width + 1)
               .slice(0, 8).map(e => `${e.tagName}.${e.className} ${e.dataset.testid ?? ''}`).join('\\n') || 'unknown';",
        );
        assert_eq!(overflowing, "", "the page scrolls sideways because of");
    }

    /// Returns the text of the first match, if any. Unlike the driver, it also reads rows that the log has scrolled past.
    pub fn content(&self, css: &str) -> String {
        let text = self.browser.eval(&format!("return document.querySelector({css:?})?.innerText"));
        text.as_str().unwrap_or_default().to_owned()
    }

    /// Selects an option of a `<select>` by index.
    pub fn choose(&self, id: &str, index: usize) {
        self.get(id).wait();
        self.browser.eval(&format!(
            "const list = document.querySelector(\"[data-testid='{id}']\");
             list.selectedIndex = {index};
             list.dispatchEvent(new Event('change', {{bubbles: true}}));"
        ));
    }

    /// # Panics
    ///
    /// If one of these elements is not fully visible without scrolling; the message names it.
    pub fn assert_in_view(&self, ids: &[&str]) {
        let outside = self.browser.eval(&format!(
            "return {ids:?}.filter(id => {{
               const r = document.querySelector(`[data-testid='${{id}}']`)?.getBoundingClientRect();
               return !r || r.top < 0 || r.left < 0 || r.bottom > innerHeight + 1 || r.right > innerWidth + 1;
             }}).join(', ');"
        ));
        assert_eq!(outside, "", "outside of the window");
    }

    /// Saves a screenshot as `target/shots/NAME.png`.
    ///
    /// # Panics
    ///
    /// If it cannot be written.
    pub fn shot(&self, name: &str) -> PathBuf {
        let folder = repository().join("target/shots");
        fs::create_dir_all(&folder).expect("target/shots can be made");
        let path = folder.join(format!("{name}.png"));
        fs::write(&path, self.browser.screenshot()).expect("the screenshot can be written");
        path
    }

    /// Fails the test, with the console's errors and a screenshot that is named after it.
    fn fail(&self, reason: &str) -> ! {
        // A browser that hangs makes the screenshot panic too, which would hide the reason.
        eprintln!("{reason}");
        let screenshot =
            self.shot(&format!("failed-{}", thread::current().name().unwrap_or("main").replace("::", "-")));
        panic!("{reason}\n  screenshot: {}\n  {}", screenshot.display(), self.browser.errors().join("\n  "));
    }

    /// Checks the console for errors. Every test ends with this call.
    ///
    /// # Panics
    ///
    /// If the console shows errors.
    pub fn close(self) {
        let errors = self.browser.errors();
        assert!(errors.is_empty(), "the browser logged errors:\n{}", errors.join("\n"));
    }
}

impl Locator<'_> {
    fn try_handle(&self) -> Option<Handle> {
        self.lab.browser.find(&self.css)
    }

    /// Acts on the element, retrying while it is missing, hidden, covered or stale.
    fn retry<T>(&self, action: &str, act: impl Fn(&Browser, &Handle) -> Result<T, String>) -> T {
        let mut result = None;
        let mut last_error = String::from("there is no such element");
        let description = format!("{} can be {action}", self.css);
        let start = Instant::now();
        while result.is_none() && start.elapsed() < TIMEOUT {
            if let Some(handle) = self.try_handle() {
                match act(&self.lab.browser, &handle) {
                    Ok(value) => result = Some(value),
                    Err(error) => last_error = error,
                }
            }
            if result.is_none() {
                pace::poll_delay(&self.lab.browser, start);
            }
        }
        result.unwrap_or_else(|| self.lab.fail(&format!("timed out waiting until {description}: {last_error}")))
    }

    pub fn click(&self) {
        self.retry("clicked", Browser::click);
    }

    pub fn text(&self) -> String {
        self.retry("read", Browser::text)
    }

    pub fn attribute(&self, name: &str) -> Option<String> {
        self.retry("queried", |browser, handle| browser.attribute(handle, name))
    }

    pub fn type_text(&self, text: &str) {
        self.retry("typed into", |browser, handle| browser.type_into(handle, text));
    }

    /// Drags inside the element, see [`Browser::drag`].
    pub fn drag(&self, from: f64, to: f64) {
        self.retry("dragged in", |browser, handle| {
            browser.drag(handle, from, to);
            Ok(())
        });
    }

    /// Touches the middle of the element for `for_ms`.
    pub fn touch(&self, for_ms: u32) {
        self.retry("touched", |browser, handle| {
            browser.touch(handle, &[0.5], for_ms);
            Ok(())
        });
    }

    /// Slides a finger inside the element; see [`Browser::drag`].
    pub fn slide(&self, from: f64, to: f64) {
        self.retry("touched", |browser, handle| {
            browser.touch(handle, &[from, f64::midpoint(from, to), to], 0);
            Ok(())
        });
    }

    /// Moves a stylus through positions inside the element; see [`Browser::drag`].
    pub fn pen(&self, positions: &[f64]) {
        self.retry("touched", |browser, handle| {
            browser.pen(handle, positions);
            Ok(())
        });
    }

    pub fn is_shown(&self) -> bool {
        self.try_handle().is_some_and(|handle| self.lab.browser.is_displayed(&handle) == Ok(true))
    }

    pub fn wait(&self) -> &Self {
        self.lab.wait_until(&format!("{} is shown", self.css), || self.is_shown());
        self
    }

    pub fn wait_gone(&self) {
        self.lab.wait_until(&format!("{} is gone", self.css), || !self.is_shown());
    }
}

/// Returns the first number in a text.
pub fn number(text: &str) -> Option<f64> {
    let start = text.find(|letter: char| letter.is_ascii_digit())?;
    let rest = &text[start..];
    let end = rest.find(|letter: char| !letter.is_ascii_digit() && letter != '.').unwrap_or(rest.len());
    rest[..end].trim_end_matches('.').parse().ok()
}

/// Returns the root of the repository.
pub fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns the directory of the built page: `dist/`, or `HALAB_DIST` if it is set.
pub fn page_folder() -> PathBuf {
    std::env::var_os("HALAB_DIST").map_or_else(|| repository().join("dist"), PathBuf::from)
}

#[cfg(test)]
mod tests {
    use super::number;

    #[test]
    fn numbers_are_found_among_words() {
        assert_eq!(number("93.86 %"), Some(93.86));
        assert_eq!(number("可用性 99.5%"), Some(99.5));
        assert_eq!(number("–"), None);
    }
}
