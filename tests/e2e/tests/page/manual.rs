//! The site that `./dev docs` builds, served below `/ha-lab/`.

use ha_lab_browser::Browser;
use ha_lab_e2e::lab::repository;
use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};
use ha_lab_serve::{Server, folder};
use ha_lab_test_support::sampling::sample_every;

use crate::hosts::{LAB, built_site, until};

/// Returns a browser, the server, and the address of the lab.
fn open(size: Size) -> (Browser, Server, String) {
    let server = Server::start(0, folder(built_site("published"))).expect("a port");
    let (browser, home) = (Browser::start(), format!("{}ha-lab/", server.url()));
    browser.resize(size.width, size.height);
    (browser, server, home)
}

fn follow(browser: &Browser, link: &str) {
    let link = format!("document.querySelector('{link}')");
    until(browser, &link, &format!("Boolean({link})"));
    browser.goto(browser.eval(&format!("return {link}.href")).as_str().expect("an address"));
}

#[test]
fn a_lab_without_the_manual_has_no_link_to_it() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.get("menu-open").click();
    lab.get("help").wait();
    assert!(!lab.get("manual").is_shown());
    lab.close();
}

#[test]
fn the_lab_and_the_manual_link_to_each_other() {
    let (browser, _server, home) = open(DESKTOP);
    for (page, title) in [("using.html", "The HA Lab manual"), ("guide/teach.zh-CN.html", "第一次故障转移")] {
        browser.goto(&format!("{home}manual/{page}"));
        follow(&browser, "#open-lab");
        let menu = "document.querySelector('[data-testid=menu-open]')";
        until(&browser, "the lab has started", &format!("Boolean({menu})"));
        browser.eval(&format!("{menu}.click()"));
        follow(&browser, "[data-testid=manual]");
        assert_eq!(browser.eval("return document.querySelector('main h1').textContent"), title);
    }
}

#[test]
fn the_search_finds_english_and_chinese() {
    let (browser, _server, home) = open(DESKTOP);
    for (query, page) in [
        ("postmortem", "guide/on-call.html"),
        ("脑裂", "guide/first-failover.zh-CN.html"),
        ("nginx冻结", "services.zh-CN.html"),
        ("作业批改名单", "guide/teach.zh-CN.html"),
        ("机房", "zones.html"),
        ("机房", "services.zh-CN.html"),
    ] {
        browser.goto(&format!("{home}manual/using.html?search={query}"));
        until(&browser, query, &format!("Boolean(document.querySelector('#mdbook-searchresults [href^=\"{page}\"]'))"));
    }
}

#[test]
fn the_guide_runs_its_labs_on_a_phone() {
    let (browser, _server, home) = open(PHONE);
    let files = repository().join("docs/guide").read_dir().expect("the guide").flatten();
    let guides = files.map(|file| format!("guide/{}", file.file_name().to_string_lossy().replace(".md", ".html")));
    let subjects = ["data", "embedding", "importing", "kubernetes", "scripts", "services"];
    let subjects = subjects.iter().flat_map(|name| [format!("{name}.html"), format!("{name}.zh-CN.html")]);
    let mut pages: Vec<_> = guides.chain(subjects).collect();
    pages.sort();
    for page in sample_every(7, pages) {
        browser.goto(&format!("{home}manual/{page}"));
        browser.eval(&format!("{LAB}.scrollIntoView({{ block: 'center', behavior: 'instant' }})"));
        let text = format!("{LAB}.shadowRoot?.querySelector('iframe')?.contentDocument?.body?.innerText");
        let clients = if page.contains("zh-CN") { "客户端" } else { "Clients" };
        // The first recipe hides its clients.
        let word = if page.starts_with("guide/recipes") { "pg1" } else { clients };
        until(&browser, &format!("{page} shows its lab"), &format!("{text}?.includes('{word}')"));
        let overflow = "const main = document.querySelector('main');
            return main.getBoundingClientRect().left + main.scrollWidth > innerWidth";
        assert_eq!(browser.eval(overflow), false, "{page} is too wide");
    }
}
