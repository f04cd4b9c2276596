//! Embedding: small frames, `<ha-lab>`, strict policies, sandboxed frames and `file:` URLs.

use std::fs;

use ha_lab_browser::{Browser, key};
use ha_lab_e2e::lab::{page_folder, repository};
use ha_lab_e2e::server::{POLICY, with_policy};
use ha_lab_e2e::{DESKTOP, FRAME, Lab, PHONE, Size};
use ha_lab_serve::{Body, Server, folder};
use ha_lab_test_support::sampling::sample_every;
use serde_json::{Value, json};

const PATRONI: &str = "
    title: Patroni with failsafe mode
    database:
      product: patroni
      nodes: [postgresql0, postgresql1, postgresql2]
      ttl: 30s
      failsafe_mode: true
    events:
      - 15s: kill etcd
      - 75s: kill postgresql2
";

/// Serves a host page, with the lab in `lab/`.
fn host(page: &str) -> Server {
    let (page, lab) = (page.to_owned(), folder(page_folder()));
    Server::start(0, move |request| match request.path {
        "index.html" => Some(Body { bytes: page.clone().into_bytes().into(), is_gzip: false }),
        // Some hosts serve a folder without its trailing slash.
        "lab" => lab(ha_lab_serve::Request { path: "index.html", ..request }),
        // The lab under a strict content security policy.
        "lab/strict.html" => {
            let page = fs::read_to_string(page_folder().join("index.html")).ok()?;
            Some(Body { bytes: with_policy(POLICY, &page).into_bytes().into(), is_gzip: false })
        }
        "scorm.html" => {
            let page = fs::read_to_string(repository().join("tests/hosts/scorm/index.html")).ok()?;
            Some(Body { bytes: page.replace("ha-lab/", "lab/").into_bytes().into(), is_gzip: false })
        }
        "patroni.yaml" => Some(Body { bytes: PATRONI.as_bytes().to_vec().into(), is_gzip: false }),
        path => lab(ha_lab_serve::Request { path: path.strip_prefix("lab/")?, ..request }),
    })
    .expect("a port")
}

fn open_browser(server: &Server, size: Size) -> Browser {
    let browser = Browser::start();
    browser.resize(size.width, size.height);
    browser.goto(&server.url());
    browser
}

/// Waits until a JavaScript expression is neither null nor false, and returns its value.
fn until(browser: &Browser, description: &str, code: &str) -> Value {
    let start = std::time::Instant::now();
    while start.elapsed().as_secs() < 120 {
        let value = browser.eval(&format!("return {code}"));
        if !matches!(value, Value::Null | Value::Bool(false)) {
            return value;
        }
        ha_lab_browser::pace::poll_delay(browser, start);
    }
    let screenshot = repository().join("target/failed-embed.png");
    fs::write(&screenshot, browser.screenshot()).expect("the screenshot can be written");
    panic!("timed out waiting until {description}: {}\n{}", screenshot.display(), browser.errors().join("\n"));
}

/// Switches to the frame that the expression `frame` returns.
fn enter(browser: &Browser, frame: &str) {
    let frame = browser.eval(&format!("return {frame}"));
    browser.command("POST", "/frame", &json!({ "id": frame })).expect("there is a frame");
}

fn leave(browser: &Browser) {
    browser.command("POST", "/frame/parent", &json!({})).expect("there is a parent frame");
}

const READY: &str =
    "document.querySelector(\"html[data-ready='1']:not([data-loading]) [data-testid='play']\") !== null";
const IS_PAUSED: &str = "document.querySelector(\"[data-testid='play']\").getAttribute('aria-pressed') === 'false'";

#[test]
fn a_small_frame_shows_the_stage_the_availability_play_and_kill() {
    for (width, height) in sample_every(4, [(640, 400), (800, 450), (1280, 720), (375, 480), (320, 400)]) {
        let lab = Lab::open("?embed&lang=en", Size { width, height });
        let master = lab.master();
        lab.assert_fits_the_width();
        lab.assert_in_view(&[
            "stage",
            "caption",
            "ribbon",
            "clock",
            "play",
            "availability",
            "full",
            &format!("kill-{master}"),
        ]);
        let rect_of = |id: &str| format!("document.querySelector(\"[data-testid='{id}']\").getBoundingClientRect()");
        let do_not_overlap = format!("return {}.right <= {}.left", rect_of("clock"), rect_of("availability"));
        assert!(!lab.is_playing(), "an embedded lab starts paused");
        lab.shot(&format!("embed-{width}-1"));
        lab.get(&format!("kill-{master}")).click();
        lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
        lab.shot(&format!("embed-{width}-2"));
        assert_eq!(
            lab.browser.eval(&do_not_overlap),
            true,
            "the clock overlaps the availability at {width} × {height}"
        );
        lab.assert_in_view(&["stage", "play", "availability", &format!("restart-{master}")]);
        lab.assert_accessible("in a small frame");
        lab.close();
    }
}

#[test]
fn the_tab_key_leads_through_a_small_frame_in_a_few_steps() {
    let lab = Lab::open("?embed&lang=en", FRAME);
    let stops = lab.browser.eval(
        "return [...document.querySelectorAll('a, button, select, [tabindex]')]
           .filter(e => e.tabIndex >= 0 && e.checkVisibility()).map(e => e.dataset.testid ?? e.outerHTML)",
    );
    let stops = stops.as_array().expect("a list");
    assert!(stops.len() <= 8, "{stops:#?}");
    lab.close();
}

#[test]
fn the_full_lab_continues_at_the_same_time() {
    let lab = Lab::open("?embed&lang=en&scenario=crash&start=3s", FRAME);
    lab.get("full").click();
    lab.wait_until("there is another tab", || {
        let tabs = lab.browser.command("GET", "/window/handles", &Value::Null).expect("tabs");
        tabs.as_array().is_some_and(|tabs| tabs.len() == 2)
    });
    let tabs = lab.browser.command("GET", "/window/handles", &Value::Null).expect("tabs");
    lab.browser.command("POST", "/window", &json!({ "handle": tabs[1] })).expect("the tab is open");
    lab.wait_until("the full lab opens at the same time", || {
        lab.browser.find("[data-testid='clock']").is_some() && (lab.clock() - 3.0).abs() < 0.001
    });
    lab.close();
}

#[test]
fn an_element_takes_commands_and_emits_events() {
    let page = "<!doctype html><html lang=zh><title>t</title><script src=lab/ha-lab.js></script>
        <ha-lab id=a title='<b>\"x'></ha-lab><ha-lab id=b scenario='\"><img src=x onerror=window.bad=1>' theme=dark></ha-lab>
        <script>window.events = []; for (const event of ['ready', 'status', 'failover', 'outage', 'availability', 'end', 'refused'])
          a.addEventListener(event, (e) => events.push([event, e.detail]));</script>";
    let server = host(page);
    let browser = open_browser(&server, DESKTOP);
    until(&browser, "the lab is ready", "events.some(([event]) => event === 'ready')");
    assert_eq!(browser.eval("return events.some(([event]) => event === 'failover')"), false);
    browser.eval("a.kill('master')");
    until(&browser, "a standby has taken over", "events.some(([event]) => event === 'failover')");
    until(&browser, "the outage is over", "events.some(([event, what]) => event === 'outage' && what.over)");
    until(
        &browser,
        "availability fell",
        "events.some(([event, what]) => event === 'availability' && what.percent < 100)",
    );
    let statuses = "events.filter(([event]) => event === 'status').map(([, what]) => what.status).join()";
    until(&browser, "the service was down and is up again", &format!("{statuses}.endsWith('up,down,up')"));
    browser.eval("a.kill('nobody')");
    until(
        &browser,
        "the command is rejected",
        "events.some(([event, what]) => event === 'refused' && what.why.includes('nobody'))",
    );
    assert_eq!(browser.eval("return window.bad ?? null"), Value::Null, "attributes are escaped");

    // Messages from any window but the parent are ignored.
    enter(&browser, "a.shadowRoot.querySelector('iframe')");
    assert_eq!(
        browser.eval("const is = document.documentElement; return [is.lang, is.dataset.theme, is.dataset.frame]"),
        json!(["zh-CN", "light", "ha-lab-0."]),
        "the frame has the page's language and theme, and its own storage prefix"
    );
    browser.eval("window.postMessage({ 'ha-lab': 1, do: 'pause' }, '*')");
    std::thread::sleep(std::time::Duration::from_millis(500));
    assert_eq!(browser.eval(&format!("return {IS_PAUSED}")), false, "a message from another window was accepted");
    leave(&browser);
    browser.eval("a.pause(); document.documentElement.lang = 'en'; document.body.style.color = '#eee'");
    enter(&browser, "a.shadowRoot.querySelector('iframe')");
    until(&browser, "the lab is paused", IS_PAUSED);
    until(
        &browser,
        "the frame follows the page's language and theme",
        "document.documentElement.lang + document.documentElement.dataset.theme === 'endark'",
    );
}

#[test]
fn a_clip_stops_at_its_end_time() {
    let page = "<!doctype html><html lang=en><title>t</title><script src=lab/ha-lab.js></script>
        <ha-lab id=a scenario=crash start=2s end=3s autoplay></ha-lab>
        <script>a.addEventListener('end', (e) => { window.end = e.detail.at_s })</script>";
    let server = host(page);
    let browser = open_browser(&server, DESKTOP);
    assert_eq!(until(&browser, "the clip has ended", "window.end"), 3.0);
}

#[test]
fn a_strict_policy_changes_nothing() {
    let server = host("");
    let browser = Browser::start();
    for (size, query) in
        [(FRAME, "?embed&lang=en"), (DESKTOP, "?lang=en"), (DESKTOP, "?lang=en&scenario=leader-crash-zookeeper")]
    {
        browser.resize(size.width, size.height);
        browser.goto(&format!("{}lab/strict.html{query}", server.url()));
        until(&browser, "the lab is ready", READY);
        let placed = "new Set([...document.querySelectorAll('.node')].map(e => e.getBoundingClientRect().x)).size > 2";
        until(&browser, "the machines are laid out", placed);
        // The policy blocks one inline script, which only adds a missing trailing slash.
        let errors = browser.errors();
        assert!(errors.len() <= 1, "{}", errors.join("\n"));
    }
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn it_runs_without_an_origin_without_a_host_and_without_a_slash() {
    let server = host(
        "<!doctype html><title>t</title><iframe sandbox=allow-scripts src='lab/?embed' width=640 height=400></iframe>",
    );
    let browser = open_browser(&server, DESKTOP);
    enter(&browser, "document.querySelector('iframe')");
    until(&browser, "the lab runs in a sandbox", READY);
    let index = page_folder().join("index.html").canonicalize().expect("the page is built");
    for address in [format!("file://{}?embed", index.display()), format!("{}lab?embed", server.url())] {
        // If the navigation fails, the previous page must not pass for this one.
        browser.goto("about:blank");
        browser.goto(&address);
        until(&browser, &format!("{address} runs"), READY);
    }
}

#[test]
fn a_frame_plays_only_while_it_is_visible() {
    let page = "<!doctype html><html lang=en><title>t</title><div style='height:3000px'>above</div>
        <iframe src='lab/?embed&autoplay&lang=en' width=640 height=400></iframe>";
    let server = host(page);
    let browser = open_browser(&server, DESKTOP);
    let frame = "document.querySelector('iframe').contentDocument.documentElement";
    until(&browser, "the lab is ready", &format!("{frame}.dataset.ready === '1'"));
    std::thread::sleep(std::time::Duration::from_secs(2));
    // The status says how long the run has lasted.
    let number = format!("{frame}.querySelector('.guest-figure').textContent");
    let before = browser.eval(&format!("return {number}"));
    std::thread::sleep(std::time::Duration::from_secs(2));
    assert_eq!(browser.eval(&format!("return {number}")), before, "the lab kept running while out of view");
    browser.eval("scrollTo(0, 3000)");
    until(&browser, "the lab plays once it is visible", &format!("{number} !== {before}"));

    // The wheel scrolls the host page, which also gets the keys back after a click.
    browser.eval("window.keys = []; addEventListener('keydown', (e) => keys.push(e.key))");
    let top =
        browser.eval("return document.querySelector('iframe').getBoundingClientRect().top").as_f64().expect("a number");
    browser.click_at(300.0, top + 200.0);
    std::thread::sleep(std::time::Duration::from_millis(300));
    browser.press(&[key::RIGHT]);
    until(&browser, "the host page receives the key", "keys.includes('ArrowRight')");
    let scrolled = browser.eval("return scrollY").as_f64().expect("a number");
    browser.turn_wheel(300.0, top + 200.0, -300);
    until(&browser, "the page scrolls", &format!("scrollY < {scrolled} - 100"));
}

/// A page with `<ha-lab id=a>`, whose events are listed in `events`.
fn element(attributes: &str) -> Server {
    element_with(attributes, "")
}

fn element_with(attributes: &str, content: &str) -> Server {
    host(&format!(
        "<!doctype html><html lang=en><title>t</title><script src=lab/ha-lab.js></script>
        <ha-lab id=a {attributes}>{content}</ha-lab>
        <script>window.events = {{ ready: [], failover: [], outage: [], end: [], refused: [], failed: [], size: [] }};
          for (const event in events) a.addEventListener(event, (e) => events[event].push(e.detail));
          window.inside = (css) => a.shadowRoot.querySelector('iframe').contentDocument.querySelector(css);</script>"
    ))
}

#[test]
fn an_element_plays_seeks_and_loads() {
    let server = element("controls=all height=680 seed=77 start=4s");
    let browser = open_browser(&server, DESKTOP);
    let wait_for_text = |css: &str, words: &str| wait_for_text(&browser, css, words);
    assert_eq!(until(&browser, "the lab is ready", "events.ready[0]?.at_s"), 4.0);
    wait_for_text("#tab-settings", "Settings");
    browser.eval("inside('#tab-settings').click()");
    wait_for_text("[data-testid=seed]", "77");
    // The lab must keep answering during a seek of thirty years.
    browser.eval("a.seek(1e9); a.seek(-1)");
    until(&browser, "the lab responds", "events.refused.length === 1");
    browser.eval("a.load({ start: 1.125 }); a.seek(20); a.kill(); a.seek(30); a.pause()");
    let at_s = until(&browser, "a standby has taken over", "events.failover[0]?.at_s").as_f64().expect("a time");
    assert!((21.0..25.0).contains(&at_s), "the kill waits for the seek, and the failover is at {at_s}");
    wait_for_text("[data-testid=clock]", "00:30.0");
    browser.eval("a.play()");
    until(&browser, "the lab plays", "!inside('[data-testid=clock]').textContent.includes('00:30.0')");
    browser.eval("a.pause(); a.load({ scenario: 'crash', seed: 'seven' })");
    until(&browser, "the invalid seed is reported", "events.refused[1]?.why.includes('seven')");
    let snapshot =
        json!({ "moment": 1, "of": "crash", "at": 12_000_000, "hash": "1", "shown": { "view": "spacetime" } });
    browser.eval(&format!("a.load({{ moment: '{}' }})", super::links::packed(&browser, &snapshot)));
    wait_for_text(".notice", "another version");
    wait_for_text("[data-testid=clock]", "00:12.0");
    until(&browser, "the link's view is restored", "inside('[data-testid=spacetime]') !== null");
}

fn wait_for_text(browser: &Browser, css: &str, words: &str) {
    until(browser, &format!("{css} says {words}"), &format!("inside('{css}')?.textContent.includes('{words}')"));
}

#[test]
fn inline_yaml_plays_by_itself_in_the_small_program_and_ends_with_a_replay_button() {
    let server = element_with("", &format!("<script type=text/yaml>{PATRONI}</script>"));
    let browser = open_browser(&server, DESKTOP);
    wait_for_text(&browser, ".ribbon", "postgresql2");
    wait_for_text(&browser, "[data-testid=caption]", "failsafe mode");
    browser.eval("a.seek('1m 58s')");
    until(&browser, "the run has ended", "events.end.length === 1");
    wait_for_text(&browser, "[data-testid=restart]", "Replay");
    assert_eq!(browser.eval("return events.size.length"), 1, "the height has changed");
    let programs = "return inside('html').ownerDocument.defaultView.performance.getEntriesByType('resource')
        .map(({ name }) => name.split('/').pop().replace(/-[0-9a-f]{16}/, ''))
        .filter(name => !/[.](js|css)$|_embed|_families/.test(name))";
    assert_eq!(browser.eval(programs), json!(["app_bg.wasm"]), "besides its own group, and that of etcd");
}

#[test]
fn an_embedded_script_fetches_the_interpreter_and_runs() {
    let yaml = "database: {nodes: 3, script: 'fn on_tick() { this.started = now() > 2000; }'}";
    let server = element_with("start=3s autoplay=false", &format!("<script type=text/yaml>{yaml}</script>"));
    wait_for_text(&open_browser(&server, DESKTOP), ".variables", "started=true");
}

#[test]
fn a_sequence_figure_starts_with_empty_lanes_and_keeps_the_lab_on_one_screen() {
    let yaml = "database: 3\nview: {sequence: beside, cards: minimal, buttons: [{label: Write, do: write x}]}";
    let server = element_with("", &format!("<script type=text/yaml>{yaml}</script>"));
    let browser = open_browser(&server, PHONE);
    wait_for_text(&browser, ".sequence-names", "Client");
    let height = until(&browser, "the lab has its height", "events.size.at(-1)?.height");
    assert!(height.as_f64().unwrap() <= 640.0, "{height}");
    assert_eq!(browser.eval("return inside('.sequence li')"), Value::Null);
    browser.eval("inside('.embed-controls button').click()");
    wait_for_text(&browser, ".sequence ol", "write x");
    assert_eq!(browser.eval("return events.size.at(-1).height"), height);
}

#[test]
fn an_authors_button_keeps_the_focus_while_it_can_do_nothing() {
    let yaml = "database: 3\nview: {buttons: [{label: Stop, do: kill A}]}";
    let server = element_with("", &format!("<script type=text/yaml>{yaml}</script>"));
    let browser = open_browser(&server, DESKTOP);
    wait_for_text(&browser, ".embed-controls button", "Stop");
    browser.eval("const button = inside('.embed-controls button'); button.focus(); button.click()");
    until(&browser, "the button is unavailable", "!!inside('.embed-controls [aria-disabled]')");
    assert_eq!(browser.eval("return inside('button').ownerDocument.activeElement.textContent"), "Stop");
}

#[test]
fn a_mistake_is_shown_in_place_of_the_lab_until_a_file_is_loaded() {
    let server = element("src=missing.yaml autoplay=false");
    let browser = open_browser(&server, DESKTOP);
    wait_for_text(&browser, "[role=alert]", "HTTP 404");
    assert_eq!(browser.eval("return inside('.node')"), Value::Null);
    for (what, error) in
        [("'split-brian'", "split-brain"), ("{ moment: '1.q1bK' }", "incomplete"), ("'seed: 1\\nsed: 2'", "ine 2")]
    {
        browser.eval(&format!("a.load({what})"));
        wait_for_text(&browser, "[role=alert]", error);
    }
    browser.eval("a.load('patroni.yaml'); a.kill('postgresql1'); a.do('freeze postgresql2')");
    until(&browser, "both machines have failed", "!!inside('[data-state=down]') && !!inside('[data-state=frozen]')");
    assert_eq!(browser.eval("return events.failed.length"), 4);
}

#[test]
fn a_plain_lab_shows_the_authors_captions_and_highlights_without_statistics_or_kill_buttons() {
    let story = "view: {plain: true}\nevents: [0s: say \"The <b>master\", 9s: say \"Later\", 9s: highlight A B]";
    for system in ["database: patroni", "app: 2\ndatabase: 2"] {
        let server = element_with("autoplay=false", &format!("<script type=text/yaml>{system}\n{story}</script>"));
        let browser = open_browser(&server, DESKTOP);
        wait_for_text(&browser, "[data-testid=authored-caption]", "The <b>master");
        let visible = "return ['play', 'highlight', 'availability', 'ribbon', 'kill']
            .filter(id => inside(`[data-testid^=${id}]`)?.checkVisibility())";
        assert_eq!(browser.eval(visible), json!(["play"]));
        browser.eval("a.seek(10)");
        wait_for_text(&browser, "[data-testid=authored-caption]", "Later");
        assert_eq!(browser.eval(visible), json!(["play", "highlight"]));
        browser.eval("a.kill()");
        until(&browser, "the lab's own caption is back", "inside('[data-testid=caption]') !== null");
        assert_eq!(browser.eval(visible), json!(["play"]));
    }
}

#[test]
fn a_poster_stands_in_until_the_reader_comes_near_and_on_paper() {
    let server = element_with("style='margin-top:2000px'", "<img id=poster slot=poster src=lab/ha-lab.svg alt=Lab>");
    for wake in ["a.scrollIntoView()", "scrollTo(0, 900)", "a.pause()"] {
        let browser = open_browser(&server, DESKTOP);
        let frame = "a.shadowRoot.querySelector('iframe')";
        until(&browser, "the poster is shown", "poster.checkVisibility()");
        browser.eval_async("await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
        assert_eq!(browser.eval(&format!("return {frame}.src")), "");
        let height = browser.eval("return a.offsetHeight");
        browser.eval(wake);
        until(&browser, "the lab loads", &format!("{frame}.src !== ''"));
        browser.eval("a.scrollIntoView()");
        let is_replaced = "events.ready.length === 1 && !poster.checkVisibility({ visibilityProperty: true })";
        until(&browser, "the lab has replaced it", is_replaced);
        assert_eq!(browser.eval("return a.offsetHeight"), height, "the page doesn't jump");
        browser.emulate_print(true);
        until(&browser, "the poster is printed", &format!("poster.checkVisibility() && !{frame}.checkVisibility()"));
        browser.emulate_print(false);
    }
}

#[test]
fn a_lab_has_its_height_before_the_page_is_parsed() {
    let content = "<script type=text/yaml>database: 3</script><script>window.first = a.offsetHeight</script>";
    let server = element_with("height=480", content);
    let browser = open_browser(&server, DESKTOP);
    assert_eq!(browser.eval("return [first, a.offsetHeight]"), json!([480, 480]));
}

#[test]
fn a_minimal_lab_has_only_the_authors_words_and_colours() {
    let yaml = "<script type=text/yaml>
database: {nodes: [eins, zwei, drei]}
words: {master: Leiter, standby: Reserve, down: Defekt, play: Start, pause: Halt, replay: Nochmal, full_lab: Labor}
view: {cards: minimal, hide: [clients, proxy], buttons: [{label: Ausfall, do: kill eins}]}
events:
  - on crash: say \"Weg.\"
</script>";
    let server = element_with("lang=de style='--ha-lab-background: #fbf6ea; --ha-lab-font: Georgia'", yaml);
    let browser = open_browser(&server, DESKTOP);
    wait_for_text(&browser, ".embed", "Leiter");
    browser.eval("inside('.embed-controls button').click()");
    wait_for_text(&browser, "[data-testid=authored-caption]", "Weg.");
    let text = browser.eval("return inside('main').innerText");
    let mut words = text.as_str().expect("a text").split(|sign: char| !sign.is_alphabetic());
    assert!(words.all(|word| yaml.contains(word) && word.len() != 1), "{text}");
    let style =
        "return getComputedStyle(inside('.embed')).fontFamily + getComputedStyle(inside('body')).backgroundColor";
    assert_eq!(browser.eval(style), "Georgia, sans-serifrgb(251, 246, 234)");
}

#[test]
fn an_authors_switch_runs_the_same_faults_with_the_other_value() {
    let page = include_str!("../../../../examples/pages/patroni-replication.html");
    let lab = page.split("<ha-lab>").nth(1).and_then(|rest| rest.split("</ha-lab>").next()).expect("a lab");
    let server = element_with("", lab);
    let browser = open_browser(&server, DESKTOP);
    wait_for_text(&browser, "[data-testid=authored-caption]", "It is lost");
    browser.eval("inside('[data-testid=own-value-2]').click()");
    wait_for_text(&browser, "[data-testid=authored-caption]", "every acknowledged write");
}

#[test]
fn five_tiers_fit_the_screen_of_a_phone() {
    let server = element("scenario=web-service");
    let browser = open_browser(&server, PHONE);
    until(&browser, "the lab has its height", "events.ready.length === 1 && events.size.length > 0");
    let fits = "a.offsetHeight <= innerHeight && inside('html').scrollHeight <= inside('html').clientHeight";
    until(&browser, "it fits", fits);
}

#[test]
fn a_lab_in_a_scrolling_container_loads_before_it_is_seen() {
    let server = host(
        "<!doctype html><html lang=en><title>t</title><script src=lab/ha-lab.js></script>
        <div id=box style='height:500px;overflow:auto'>
        <ha-lab id=a scenario=crash style='margin-top:3000px'><img slot=poster src=lab/ha-lab.svg alt=Lab></ha-lab></div>",
    );
    let (browser, source) = (open_browser(&server, DESKTOP), "a.shadowRoot.querySelector('iframe').src");
    browser.eval_async("await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    assert_eq!(browser.eval(&format!("return {source}")), "");
    browser.eval("box.scrollTop = 2200");
    until(&browser, "the lab loads 300 px below the container's edge", &format!("{source} !== ''"));
}

/// Counts the animation frames and timers that a page has asked for, and each interval as a million.
const COUNT_CALLS: &str = "window.calls = 0;
    for (const [name, weight] of [['requestAnimationFrame', 1], ['setTimeout', 1], ['setInterval', 1e6]]) {
      const real = window[name].bind(window);
      window[name] = (...given) => { calls += weight; return real(...given) };
    }";

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_lab_that_is_paused_or_out_of_view_asks_for_no_frames_or_timers() {
    let server = host(
        "<!doctype html><html lang=en><title>t</title><script src=lab/ha-lab.js></script>
        <ha-lab id=a scenario=crash autoplay></ha-lab><div style='height:3000px'></div>",
    );
    let browser = Browser::start();
    if browser.is_firefox() {
        return;
    }
    browser.resize(DESKTOP.width, DESKTOP.height);
    browser.chromium("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": COUNT_CALLS }));
    let calls =
        || browser.eval("return calls + (window.a?.shadowRoot.querySelector('iframe').contentWindow.calls ?? 0)");
    let assert_idle = |when: &str| {
        let is_idle = |_| {
            let before = calls();
            std::thread::sleep(std::time::Duration::from_secs(3));
            calls() == before
        };
        assert!((0..6).any(is_idle), "the lab is still working {when}");
        assert!(calls().as_u64() < Some(1_000_000), "an interval is running {when}");
    };
    browser.goto(&server.url());
    browser.eval("a.addEventListener('availability', () => { window.plays = true }); a.kill()");
    for (stop, resume) in [("scrollTo(0, 3000)", "scrollTo(0, 0)"), ("a.pause()", "a.play()")] {
        until(&browser, "the lab plays", "window.plays");
        browser.eval(stop);
        assert_idle(stop);
        browser.eval(&format!("window.plays = false; {resume}"));
    }
    until(&browser, "the lab plays again", "window.plays");
    browser.goto(&format!("{}lab/?scenario=crash&at=12s&details=1", server.url()));
    until(&browser, "the full lab is ready", READY);
    assert_idle("on its own page");
}

#[test]
fn a_bare_clip_loops_and_prints_with_its_link() {
    let server = element("scenario=crash start=2s end=2.2s controls=none autoplay loop");
    let browser = open_browser(&server, DESKTOP);
    until(&browser, "the clip has ended twice", "events.end.length > 1");
    let present = "return ['stage', 'play', 'availability'].map(id => inside(`[data-testid=${id}]`) !== null)";
    assert_eq!(browser.eval(present), json!([true, false, false]));
    let visible = "['iframe', 'a'].filter(tag => a.shadowRoot.querySelector(tag).checkVisibility()).join()";
    assert_eq!(browser.eval(&format!("return {visible}")), "iframe");
    browser.emulate_print(true);
    until(&browser, "the printout has the lab and the link", &format!("{visible} === 'iframe,a'"));
    browser.eval("a.append('Two masters')");
    until(&browser, "the author's content replaces both", &format!("{visible} === ''"));
    browser.emulate_print(false);
    let link = "a.shadowRoot.querySelector('a').text";
    assert_eq!(browser.eval(&format!("return {link}.includes('?scenario=crash&start=2s')")), true);
    assert_eq!(browser.eval(&format!("a.load('flapping'); return {link}.split('?')[1]")), "scenario=flapping");
}

#[test]
fn without_webassembly_there_is_a_picture_and_a_link() {
    let server = host(
        "<!doctype html><title>t</title><script>delete window.WebAssembly</script><script src=lab/ha-lab.js></script>
        <ha-lab id=a moment='#m=1.abc'></ha-lab><ha-lab><p id=own>Two masters</p></ha-lab>",
    );
    let browser = open_browser(&server, DESKTOP);
    until(&browser, "the picture is there", "a.shadowRoot.querySelector('img').naturalWidth > 0");
    let found = "const link = a.shadowRoot.querySelector('a');
        return [link.hash, link.checkVisibility(), own.checkVisibility(), a.shadowRoot.querySelector('iframe')]";
    assert_eq!(browser.eval(found), json!(["#m=1.abc", true, true, null]));
}

#[test]
fn an_old_browser_keeps_the_picture_or_the_poster_and_names_the_versions() {
    let server = host(&format!(
        "<!doctype html><title>t</title><script>{}</script><script src=lab/ha-lab.js></script>
         <ha-lab id=a scenario=crash></ha-lab><ha-lab id=b lang=zh><p id=own slot=poster>Two masters</p></ha-lab>",
        crate::loading::OLD_BROWSERS[0]
    ));
    let browser = open_browser(&server, DESKTOP);
    until(&browser, "the picture is there", "a.shadowRoot.querySelector('img').offsetHeight > 100");
    let found =
        "const names = (lab, start) => lab.shadowRoot.querySelector('p').innerText.includes(start + ' Safari 16.4');
        return [names(a, 'needs'), names(b, '需要'), own.checkVisibility(), a.shadowRoot.querySelector('iframe')]";
    assert_eq!(browser.eval(found), json!([true, true, true, null]));
}

#[test]
fn the_script_has_at_most_17_kb() {
    let bytes = fs::read(page_folder().join("ha-lab.js")).expect("the page is built").len();
    assert!(bytes <= 17 * 1_024, "{bytes}");
}

#[test]
fn only_the_named_origin_can_send_commands_and_receive_events() {
    let other = host("");
    let named = other.url().trim_end_matches('/').to_owned();
    let server = host(&format!(
        "<!doctype html><title>t</title><iframe id=a src='lab/?embed&origin={named}' width=640 height=400></iframe>
        <script>window.events = 0; addEventListener('message', () => events++)</script>"
    ));
    let browser = open_browser(&server, DESKTOP);
    let bar = "a.contentDocument.querySelector('[data-ready]:not([data-loading]) [data-testid=play]')";
    // The lab's listener was added first, so it has run by the time this one does.
    let plays_on_command = || {
        browser.eval_async(&format!(
            "const frame = a.contentWindow, drawn = () => new Promise(done => frame.requestAnimationFrame(done));
             await drawn(); await drawn();
             const delivered = new Promise(done => frame.addEventListener('message', done));
             window.eval(`a.contentWindow.postMessage({{ 'ha-lab': 1, do: 'play' }}, origin)`);
             await delivered; await drawn(); await drawn();
             return {bar}.getAttribute('aria-pressed')"
        ))
    };
    until(&browser, "the lab is ready", &format!("{bar} !== null"));
    assert_eq!(plays_on_command(), "false");
    assert_eq!(browser.eval("return events"), 0);
    browser.eval("a.src = 'lab/?embed&origin=' + location.origin");
    until(&browser, "the named origin receives events", "events > 0");
    assert_eq!(plays_on_command(), "true");
    // Discard the browser's reports of undelivered messages.
    browser.errors();
}

/// A SCORM 1.2 platform with the package in a frame. Like Moodle, it completes a finished activity that has reported no status.
fn learning_platform(status: &str) -> Server {
    host(&format!(
        "<!doctype html><title>t</title><script>window.calls = []; window.lessonStatus = '{status}';
          window.API = {{ LMSGetValue: () => lessonStatus }};
          for (const name of ['Initialize', 'SetValue', 'Commit', 'Finish']) API['LMS' + name] = (...given) => {{
            calls.push([name, ...given].join(' ').trim());
            if (name === 'SetValue') lessonStatus = given[1];
            if (name === 'Finish' && lessonStatus === 'not attempted') lessonStatus = 'completed';
            return 'true';
          }};
        </script><iframe id=a src=scorm.html width=800 height=600></iframe>"
    ))
}

const ACTIVITY: &str = "a.contentDocument.querySelector('ha-lab')";

/// Leaves the activity, and returns the status that the platform has recorded.
fn leave_the_activity(browser: &Browser) -> Value {
    browser.eval("a.src = 'about:blank'");
    until(browser, "the activity has finished", "calls.includes('Finish') && lessonStatus")
}

#[test]
fn a_learning_platform_is_notified_of_completion() {
    let server = learning_platform("not attempted");
    let browser = open_browser(&server, DESKTOP);
    let (incomplete, completed) =
        ("SetValue cmi.core.lesson_status incomplete", "SetValue cmi.core.lesson_status completed");
    assert_eq!(browser.eval("return calls"), json!(["Initialize", incomplete, "Commit"]));
    browser.eval(&format!("const lab = {ACTIVITY}; lab.kill(); lab.seek(9); lab.pause()"));
    until(&browser, "the activity is completed", "lessonStatus === 'completed'");
    assert_eq!(leave_the_activity(&browser), "completed");
    let calls = browser.eval("return calls");
    assert_eq!(calls, json!(["Initialize", incomplete, "Commit", completed, "Commit", "Finish"]));
}

#[test]
fn a_learning_platform_gives_no_credit_for_a_visit_and_takes_none_away() {
    for (before, after) in [("not attempted", "incomplete"), ("completed", "completed")] {
        let server = learning_platform(before);
        assert_eq!(leave_the_activity(&open_browser(&server, DESKTOP)), after);
    }
}

#[test]
fn a_learning_platform_gives_no_credit_for_pressing_play() {
    let server = learning_platform("not attempted");
    let browser = open_browser(&server, DESKTOP);
    // The refusal of the last command shows that the lab has handled those before it.
    browser.eval(&format!(
        "const lab = {ACTIVITY}; lab.addEventListener('refused', () => {{ window.isThere = true }});
         lab.play(); lab.seek(60); lab.kill('nobody')"
    ));
    until(&browser, "a minute has passed", "window.isThere");
    // Events of that minute are sent at the end of the frame.
    browser.eval_async("await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    assert_eq!(leave_the_activity(&browser), "incomplete");
}

#[test]
fn the_theme_follows_the_text_colour_in_any_syntax() {
    let server = host("<!doctype html><title>t</title><script src=lab/ha-lab.js></script><p id=text></p>");
    let browser = open_browser(&server, DESKTOP);
    let theme = |colour: &str| {
        browser.eval(&format!(
            "text.style.color = '{colour}';
             const lab = text.appendChild(document.createElement('ha-lab'));
             const address = new URL(lab.shadowRoot.querySelector('iframe').src);
             lab.remove();
             return address.searchParams.get('theme')"
        ))
    };
    for (light_text, dark_text) in [
        ("#eee", "rgb(20 20 20 / 87%)"),
        ("hsl(220 20% 90%)", "hsl(220 20% 10%)"),
        ("oklch(0.93 0.01 255)", "oklch(0.21 0.03 265)"),
        ("oklab(0.9 0 -0.02)", "oklab(0 0 0)"),
        ("lab(92 0 -3)", "lab(10 2 -15)"),
        ("lch(92 5 20)", "lch(30 60 350)"),
        ("color(display-p3 0.9 0.9 1)", "color(display-p3 0 0 0.4)"),
        ("color-mix(in oklch, white 90%, blue)", "color-mix(in srgb, black 90%, blue)"),
    ] {
        assert_eq!(theme(light_text), "dark", "{light_text}");
        assert_eq!(theme(dark_text), "light", "{dark_text}");
    }
}
