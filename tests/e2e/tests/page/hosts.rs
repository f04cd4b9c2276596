//! The lab as a copied folder in mdBook, Sphinx and reveal.js, as `docs/site-generators.md` describes. `./dev e2e` builds the sites.

use std::path::PathBuf;

use ha_lab_browser::{Browser, key};
use ha_lab_e2e::DESKTOP;
use ha_lab_e2e::lab::page_folder;
use ha_lab_e2e::server::{POLICY, with_policy};
use ha_lab_serve::{Server, folder};

pub const LAB: &str = "document.querySelector('ha-lab')";

/// The host page's content security policy. The nonce is for the inline scripts of mdBook and the slides.
const HOST_POLICY: &str = "default-src 'none'; script-src 'self' 'nonce-host'; style-src 'self'; img-src 'self' data:; \
    font-src 'self' data:; frame-src 'self'";

/// Returns the folder of a built site.
pub fn built_site(name: &str) -> PathBuf {
    let hosts = std::env::var("HALAB_HOSTS").expect("./dev e2e builds the hosts and says where they are");
    let site = PathBuf::from(hosts).join(name);
    assert!(site.exists(), "{name} is not built");
    site
}

/// Serves the site built from `tests/hosts/NAME`, with the host's policy and the lab's.
fn open(name: &str) -> (Browser, Server) {
    let find = folder(built_site(name));
    let server = Server::start(0, move |request| {
        let mut body = find(request)?;
        if request.path.rsplit('.').next() == Some("html") {
            let page = String::from_utf8_lossy(&body.bytes);
            let page = if request.path.contains("ha-lab/") {
                with_policy(POLICY, &page)
            } else {
                with_policy(HOST_POLICY, &page.replace("<script>", "<script nonce=host>"))
            };
            body.bytes = page.into_bytes().into();
        }
        Some(body)
    })
    .expect("a port");
    let browser = Browser::start();
    browser.resize(DESKTOP.width, DESKTOP.height);
    (browser, server)
}

pub fn until(browser: &Browser, description: &str, code: &str) {
    let start = std::time::Instant::now();
    while start.elapsed().as_secs() < 120 {
        if browser.eval(&format!("return {code}")) == true {
            return;
        }
        ha_lab_browser::pace::poll_delay(browser, start);
    }
    panic!("timed out waiting until {description}\n{}", browser.errors().join("\n"));
}

/// Asserts that both policies are in force, and that the element is still styled.
fn assert_strict(browser: &Browser) {
    let found = browser.eval(&format!(
        "const frame = {LAB}.shadowRoot.querySelector('iframe');
         const runs = (page) => {{
           page.head.append(Object.assign(page.createElement('script'), {{ text: 'document.title = 1' }}));
           return page.title === '1';
         }};
         return [runs(document), runs(frame.contentDocument), frame.offsetWidth === {LAB}.offsetWidth,
           getComputedStyle(frame).display, frame.offsetHeight > 300]"
    ));
    assert_eq!(found, serde_json::json!([false, false, true, "block", true]));
}

fn assert_failover_works(name: &str, page: &str) {
    let (browser, server) = open(name);
    browser.goto(&format!("{}{page}", server.url()));
    browser
        .eval(&format!("{LAB}.addEventListener('failover', () => {{ window.done = true }}); {LAB}.scrollIntoView()"));
    browser.eval(&format!("{LAB}.kill()"));
    until(&browser, "a standby has taken over", "window.done === true");
    assert_strict(&browser);
    assert_chapter_opens(&browser);
}

/// Asserts that the course files have survived the host's build.
fn assert_chapter_opens(browser: &Browser) {
    let lab = browser.eval(&format!("return {LAB}.shadowRoot.querySelector('iframe').src.split('?')[0]"));
    browser.goto(&format!("{}?lang=en&lesson=1-availability", lab.as_str().expect("an address")));
    until(browser, "the chapter is shown", "document.querySelector('[data-testid=lesson-text]') !== null");
}

/// Site generators drop Markdown files, list them as pages or fail on them.
#[test]
fn the_page_ships_no_markdown() {
    let files = page_folder().read_dir().expect("the page is built").map(|file| file.expect("a file").path());
    let markdown: Vec<_> = files.filter(|file| file.extension().is_some_and(|end| end == "md")).collect();
    assert!(markdown.is_empty(), "{markdown:?}");
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn in_a_book_of_mdbook() {
    assert_failover_works("mdbook/book", "master.html");
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn in_a_manual_of_sphinx() {
    assert_failover_works("sphinx/book", "");
}

#[test]
#[ignore = "builds a site: ./dev prove runs it"]
fn in_a_talk_with_reveal_js() {
    let (browser, server) = open("reveal");
    browser.goto(&server.url());
    // Firefox gives each test script its own scope, so shared values go on `window`.
    browser.eval(&format!(
        "for (const event of ['ready', 'availability']) {LAB}.addEventListener(event, (e) => {{ window.at = e.detail.at_s }})"
    ));
    until(&browser, "the lab is ready before its slide is shown", "window.at >= 0");
    std::thread::sleep(std::time::Duration::from_secs(5));
    // The run starts at a time with messages in flight.
    assert_eq!(browser.eval("return window.at <= 2"), true, "the lab played before its slide was shown");
    browser.press(&[key::RIGHT]);
    until(&browser, "the lab plays on its slide", "window.at > 2.5");
    assert_strict(&browser);
    // In the middle of the lab, where there is no button.
    browser.click_at(640.0, 300.0);
    std::thread::sleep(std::time::Duration::from_millis(300));
    browser.press(&[key::RIGHT]);
    until(&browser, "the arrow key still turns the slides", "Reveal.getIndices().h === 2");
    assert_chapter_opens(&browser);
}
