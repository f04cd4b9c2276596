//! Offline use: the service worker, updates between builds, and the single-file page.

use std::collections::BTreeSet;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU16, AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::{env, fs, process, thread};

use ha_lab_e2e::lab::page_folder;
use ha_lab_e2e::{DESKTOP, FRAME, Lab};
use ha_lab_serve::{Request, Server, folder};
use serde_json::{Value, json};

/// A host that serves the lab in a subfolder. Its files can be replaced.
struct Host {
    server: Server,
    files: Arc<Mutex<PathBuf>>,
}

impl Host {
    fn start() -> Self {
        let files = Arc::new(Mutex::new(page_folder()));
        let current = Arc::clone(&files);
        let server = Server::start(0, move |request| {
            let path = request.path.strip_prefix("some/lab/")?;
            folder(current.lock().expect("the lock is not poisoned").clone())(Request { path, ..request })
        });
        Self { server: server.expect("a port"), files }
    }

    fn url(&self) -> String {
        format!("{}some/lab/", self.server.url())
    }

    fn deploy(&self, files: &Path) {
        files.clone_into(&mut self.files.lock().expect("the lock is not poisoned"));
    }
}

/// A proxy in front of a [`Host`], like a CDN, that can answer every request with a status of its own.
struct Proxy {
    url: String,
    /// 200 passes requests on.
    status: Arc<AtomicU16>,
}

impl Proxy {
    fn start(host: &Host) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let url = format!("http://{}/some/lab/", listener.local_addr().expect("an address"));
        let upstream = host.server.url().trim_start_matches("http://").trim_end_matches('/').to_owned();
        let status = Arc::new(AtomicU16::new(200));
        let shared = Arc::clone(&status);
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let (upstream, status) = (upstream.clone(), Arc::clone(&shared));
                thread::spawn(move || Self::answer(&client, &upstream, &status));
            }
        });
        Self { url, status }
    }

    fn answer(mut client: &TcpStream, upstream: &str, status: &AtomicU16) -> io::Result<()> {
        let lines = BufReader::new(client).lines().map_while(Result::ok);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let status = status.load(Ordering::Relaxed);
        write!(client, "HTTP/1.1 {status} Status\r\nConnection: close\r\n")?;
        if status != 200 {
            return write!(client, "Content-Type: text/html\r\nCache-Control: no-store\r\n\r\n<title>{status}</title>");
        }
        let mut upstream = TcpStream::connect(upstream)?;
        write!(upstream, "{}\r\n\r\n", head.join("\r\n"))?;
        upstream.shutdown(Shutdown::Write)?;
        let mut response = BufReader::new(upstream);
        response.skip_until(b'\n')?;
        io::copy(&mut response, &mut client).map(drop)
    }
}

/// A temporary folder, which is removed on drop.
pub struct Folder(pub PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = env::temp_dir().join(format!("ha-lab-{name}-{}-{number}", process::id()));
        fs::create_dir_all(&path).expect("a folder");
        Self(path)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}

const BUILD: &str = "return document.querySelector('meta[name=ha-lab-build]').content";

fn build(lab: &Lab) -> String {
    lab.browser.eval(BUILD).as_str().expect("the page has a build ID").to_owned()
}

/// Returns a copy of the page with every checksum changed, as in a new build.
pub fn next_build() -> Folder {
    let next = Folder::new("next");
    let files: Vec<_> =
        page_folder().read_dir().expect("the page is built").map(|file| file.expect("a file").path()).collect();
    let name = |file: &Path| file.file_name().expect("a name").to_string_lossy().into_owned();
    let checksum = |text: &str| {
        text.get(..16).filter(|sum| sum.bytes().all(|letter| letter.is_ascii_hexdigit())).map(str::to_owned)
    };
    let page = fs::read_to_string(page_folder().join("index.html")).expect("there is a page");
    let checksums: BTreeSet<_> =
        page.match_indices(['-', '"']).filter_map(|(at, _)| checksum(&page[at + 1..])).collect();
    let rehash = |text: String| {
        checksums.iter().fold(text, |text, sum| text.replace(sum, &sum.chars().rev().collect::<String>()))
    };
    for file in &files {
        let to = next.0.join(rehash(name(file)));
        match fs::read_to_string(file) {
            Ok(text) => fs::write(to, rehash(text)).expect("the file can be written"),
            Err(_) => drop(fs::copy(file, to).expect("the file can be copied")),
        }
    }
    next
}

fn visit(lab: &Lab, address: &str) {
    lab.browser.goto(address);
    lab.wait_until(&format!("{address} is ready"), || {
        lab.browser.find("html[data-ready='1']:not([data-loading])").is_some()
    });
}

fn wait_until_cached(lab: &Lab) {
    lab.wait_until("the service worker is active", || {
        lab.browser.eval("return !!navigator.serviceWorker.controller") == true
    });
}

fn kill_the_master(lab: &Lab) {
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    // A link to a snapshot opens paused.
    lab.browser.eval("document.querySelector(\"[data-testid='play'][aria-pressed='false']\")?.click()");
    lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
}

fn simulate_years(lab: &Lab) {
    lab.browser.eval("location.hash = '#numbers'");
    lab.get("y-run").wait();
    lab.choose("y-amount", 2);
    lab.browser.eval("document.querySelector(\"[data-testid='y-run']\").click()");
    lab.get("y-done").wait();
    assert_eq!(lab.get("y-done").text(), "100,000 years simulated.");
}

fn tabs(lab: &Lab) -> Vec<Value> {
    lab.browser.command("GET", "/window/handles", &Value::Null).expect("tabs").as_array().expect("a list").clone()
}

fn go_to_tab(lab: &Lab, tab: &Value) {
    lab.browser.command("POST", "/window", &json!({ "handle": tab })).expect("the tab is open");
}

#[test]
fn after_one_visit_the_lab_works_offline() {
    let (lab, host) = (Lab::start(DESKTOP), Host::start());
    let url = host.url();
    visit(&lab, &format!("{url}?lang=en"));
    wait_until_cached(&lab);
    drop(host);
    for query in ["?lang=en", "index.html?lang=en&scenario=crash"] {
        visit(&lab, &format!("{url}{query}"));
        kill_the_master(&lab);
    }
    simulate_years(&lab);
    visit(&lab, &format!("{url}?embed&lang=en"));
    kill_the_master(&lab);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_new_build_waits_for_consent_and_is_never_mixed_with_the_old_one() {
    let (lab, host, next) = (Lab::start(DESKTOP), Host::start(), next_build());
    let url = format!("{}?lang=en", host.url());
    visit(&lab, &url);
    wait_until_cached(&lab);
    let old = build(&lab);
    host.deploy(&next.0);

    lab.browser.command("POST", "/window/new", &json!({ "type": "tab" })).expect("another tab");
    let [first, second] = tabs(&lab).try_into().expect("two tabs");
    go_to_tab(&lab, &second);
    visit(&lab, &url);
    assert_eq!(build(&lab), old, "the update has not been accepted yet");
    lab.get("renewal").wait();
    lab.shot("renewal");
    lab.pause();
    let before = lab.clock();
    lab.get("renew").click();
    lab.wait_until("the new build has loaded", || {
        lab.browser.find("html[data-ready='1']:not([data-loading]) [data-testid='clock']").is_some()
            && build(&lab) != old
    });
    // A fresh run would be playing.
    lab.wait_until("the session is restored", || !lab.is_playing() && (lab.clock() - before).abs() < 3.0);
    assert!(!lab.get("renewal").is_shown());
    simulate_years(&lab);

    // The first tab still needs files of the old build, which the host no longer has.
    go_to_tab(&lab, &first);
    assert_eq!(build(&lab), old);
    simulate_years(&lab);
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_new_build_takes_over_once_no_page_is_open() {
    let (lab, host, next) = (Lab::start(DESKTOP), Host::start(), next_build());
    visit(&lab, &host.url());
    wait_until_cached(&lab);
    let old = build(&lab);
    host.deploy(&next.0);
    visit(&lab, &host.url());
    lab.get("renewal").wait();
    lab.wait_until("the new build has taken over", || {
        lab.browser.close_all_pages();
        thread::sleep(std::time::Duration::from_secs(1));
        visit(&lab, &host.url());
        build(&lab) != old
    });
    lab.close();
}

#[test]
fn another_page_in_the_labs_folder_does_not_hold_back_a_new_build() {
    let (lab, host, next) = (Lab::start(DESKTOP), Host::start(), next_build());
    fs::write(next.0.join("manual.html"), "<!doctype html><title>Manual</title><iframe src='./?embed'></iframe>")
        .expect("a page");
    visit(&lab, &host.url());
    wait_until_cached(&lab);
    let old = build(&lab);
    host.deploy(&next.0);
    visit(&lab, &host.url());
    lab.get("renewal").wait();
    lab.browser.goto(&format!("{}manual.html", host.url()));
    let tab = lab.browser.command("POST", "/window/new", &json!({ "type": "tab" })).expect("another tab");
    go_to_tab(&lab, &tab["handle"]);
    visit(&lab, &host.url());
    assert_ne!(build(&lab), old);
    assert!(!lab.get("renewal").is_shown());
}

#[test]
fn another_page_at_the_same_address_replaces_the_offline_copy() {
    let (lab, host, other) = (Lab::start(DESKTOP), Host::start(), Folder::new("other"));
    visit(&lab, &host.url());
    wait_until_cached(&lab);
    fs::write(other.0.join("index.html"), "<!doctype html><title>Another page</title>").expect("a page");
    host.deploy(&other.0);
    lab.browser.goto(&host.url());
    assert_eq!(lab.browser.eval("return document.title"), "Another page");
    lab.browser.goto(&host.url());
    lab.wait_until("the offline copy is removed", || lab.browser.eval_async(STORED) == 0);
}

/// Counts service workers and caches.
const STORED: &str = "return (await navigator.serviceWorker.getRegistrations()).length + (await caches.keys()).length";

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn an_http_error_keeps_the_offline_copy_unless_the_lab_is_gone() {
    let (lab, host) = (Lab::start(DESKTOP), Host::start());
    let proxy = Proxy::start(&host);
    visit(&lab, &proxy.url);
    wait_until_cached(&lab);
    let title = |status: u16| {
        proxy.status.store(status, Ordering::Relaxed);
        lab.browser.goto(&proxy.url);
        lab.browser.eval("return document.title").as_str().expect("a title").to_owned()
    };
    for temporary in [429, 408, 503] {
        assert!(title(temporary).contains("HA Lab"), "{temporary}");
        assert_eq!(lab.browser.eval_async(STORED), 2, "{temporary}");
    }
    // The offline copy is shown if the host answers late, so these may take several tries.
    for challenge in [403, 202] {
        lab.wait_until("the host's page is shown", || title(challenge) == challenge.to_string());
        assert_eq!(lab.browser.eval_async(STORED), 2, "{challenge}");
    }
    lab.wait_until("the lab is gone", || title(404) == "404");
    lab.wait_until("the offline copy is removed", || lab.browser.eval_async(STORED) == 0);
}

#[test]
fn an_embedded_lab_registers_no_service_worker_or_manifest() {
    let (lab, host) = (Lab::start(FRAME), Host::start());
    visit(&lab, &format!("{}?embed", host.url()));
    thread::sleep(std::time::Duration::from_secs(1));
    let count = "return (await navigator.serviceWorker.getRegistrations()).length + document.querySelectorAll('[rel=manifest]').length";
    assert_eq!(lab.browser.eval_async(count), 0);
    lab.close();
}

#[test]
fn the_lab_can_be_installed() {
    let (lab, host) = (Lab::start(DESKTOP), Host::start());
    visit(&lab, &host.url());
    wait_until_cached(&lab);
    if lab.browser.is_firefox() {
        // Desktop Firefox can't install web apps.
        return;
    }
    let manifest = lab.browser.chromium("Page.getAppManifest", &json!({}));
    assert_eq!((&manifest["errors"], &manifest["url"]), (&json!([]), &json!(format!("{}manifest.json", host.url()))));
    let errors = lab.browser.chromium("Page.getInstallabilityErrors", &json!({}));
    assert_eq!(errors["installabilityErrors"], json!([]));
    lab.close();
}

/// Opens the single-file page from a disk, without a network. `before` runs before the page's scripts.
fn from_a_disk(before: &str) -> (Lab, Folder) {
    let file = env::var_os("HALAB_SINGLE").expect("HALAB_SINGLE is the path of the single-file page: run ./dev e2e");
    let (lab, folder) = (Lab::start(DESKTOP), Folder::new("stick"));
    let page = fs::read_to_string(file).expect("the file can be read");
    let copy = folder.0.join("ha-lab.html");
    fs::write(&copy, page.replacen("<head>", &format!("<head><script>{{{before}}}</script>"), 1))
        .expect("the file can be written");
    if !lab.browser.is_firefox() {
        lab.browser.chromium("Network.enable", &json!({}));
        let offline = json!({ "offline": true, "latency": 0, "downloadThroughput": 0, "uploadThroughput": 0 });
        lab.browser.chromium("Network.emulateNetworkConditions", &offline);
    }
    lab.browser.goto(&format!("file://{}?details=1&lang=en", copy.display()));
    (lab, folder)
}

#[test]
fn one_file_on_a_disk_is_the_whole_lab() {
    let (lab, _folder) = from_a_disk(
        "const real = Worker; window.workers = 0; window.Worker = function (...all) { workers++; return new real(...all) }",
    );
    kill_the_master(&lab);
    lab.css(".tiles .term").wait(); // The glossary is embedded in the file.
    lab.pause();
    let (before, address) = (lab.clock(), lab.browser.url());
    assert!(address.starts_with("file://") && address.contains(".html?details=1&lang=en#m="), "{address}");
    visit(&lab, &address);
    assert!((lab.clock() - before).abs() < 0.2, "a reload resumes at the same time");
    simulate_years(&lab);
    assert!(lab.browser.eval("return workers").as_u64() > Some(0), "the years ran in workers");
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn without_workers_the_page_simulates_on_its_main_thread() {
    let refused = "window.Worker = function () { throw new DOMException('no workers here', 'SecurityError') };";
    let dead = "const real = Worker; window.Worker = function () { return new real('data:,nonsense(') };";
    for workers in [refused, dead] {
        let (lab, _folder) = from_a_disk(&format!(
            "{workers}
             window.longest = 0;
             let last = performance.now();
             setInterval(() => {{ const now = performance.now(); longest = Math.max(longest, now - last); last = now }}, 10);"
        ));
        lab.wait_until("the page is ready", || lab.browser.find("html[data-ready='1']:not([data-loading])").is_some());
        lab.pause();
        lab.browser.eval("window.longest = 0");
        lab.get("y-open").click();
        lab.get("y-run").click();
        lab.get("y-worst-open").wait();
        println!("the page was busy for at most {} ms", lab.browser.eval("return longest"));
        lab.close();
    }
}

#[test]
fn a_browser_that_cannot_unpack_the_file_shows_an_error() {
    let (lab, _folder) = from_a_disk("delete window.DecompressionStream");
    lab.css(".failure[role='alert']").wait();
    assert!(lab.css(".failure").text().contains("needs Safari 16.4"));
}
