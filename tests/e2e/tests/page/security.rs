//! Crafted addresses and markup must not make the lab load code from anywhere but its own folder.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ha_lab_browser::Browser;
use ha_lab_e2e::lab::page_folder;
use ha_lab_serve::{Body, Request, Server, folder};
use serde_json::json;

fn text(text: &str) -> Body {
    Body { bytes: text.as_bytes().to_vec().into(), is_gzip: false }
}

fn foreign_script() -> Body {
    text("window.injected = true")
}

/// Another origin that answers every request with a script, and its number of requests.
fn other_host() -> (Server, Arc<AtomicUsize>) {
    let requests = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&requests);
    let server = Server::start(0, move |_| {
        count.fetch_add(1, Ordering::Relaxed);
        Some(foreign_script())
    });
    (server.expect("a port"), requests)
}

/// A site with `page` as its home page, the lab in `ha-lab/` and other people's scripts in `uploads/`. Like nginx and Python's
/// `http.server`, it decodes a path before it resolves `..`.
fn site(page: String) -> Server {
    let lab = folder(page_folder());
    let server = Server::start(0, move |request| {
        let decoded = request.path.replace("%2E", ".").replace("%2F", "/").replace("%5C", "/");
        let mut segments = Vec::new();
        for segment in decoded.split('/').filter(|segment| !segment.is_empty()) {
            if segment == ".." {
                segments.pop();
            } else {
                segments.push(segment);
            }
        }
        match segments[..] {
            ["index.html"] => Some(text(&page)),
            ["ha-lab", path] => lab(Request { path, ..request }),
            ["uploads", _] => Some(foreign_script()),
            _ => None,
        }
    });
    server.expect("a port")
}

#[test]
fn a_crafted_address_loads_no_script_from_outside_the_labs_folder() {
    let ((other, requests), site) = (other_host(), site(String::new()));
    let other_address = other.url().replace("http://", "");
    let browser = Browser::start();
    for path in [
        format!("/{other_address}%2E%2E%2Fha-lab%2Findex%2Ehtml"),
        format!("&sol;{other_address}%2E%2E%2Fha-lab%2Findex%2Ehtml"),
        "uploads/%2E%2E%2Fha-lab%2Findex.html".to_owned(),
        "uploads/..%5Cha-lab%5Cindex.html".to_owned(),
    ] {
        browser.goto(&format!("{}{path}", site.url()));
        let found = browser.eval(
            "return [document.title.includes('HA Lab'), new URL(document.baseURI).origin === origin, 'injected' in window]",
        );
        assert_eq!(found, json!([true, true, false]), "{path}: is the lab, has its base on this host, ran the script");
    }
    assert_eq!(requests.load(Ordering::Relaxed), 0, "requests to the other host");
}

#[test]
fn an_image_named_current_script_does_not_redirect_the_element() {
    let (other, _) = other_host();
    let site = site(format!(
        "<!doctype html><title>t</title><img name=currentScript src='{}picture.png'>
         <script src=ha-lab/ha-lab.js></script><ha-lab id=a></ha-lab>",
        other.url()
    ));
    let browser = Browser::start();
    browser.goto(&site.url());
    let frame = browser.eval("return a.shadowRoot.querySelector('iframe').src.split('?')[0]");
    assert_eq!(frame, format!("{}ha-lab/index.html", site.url()));
}
