//! `./dev bench page`: measures the page's load time, compared with an empty page, and its frame times.
//!
//! Usage: `bench EMPTY_FOLDER PAGE_FOLDER [QUERY]`. Frames are timed for the default scenario and the largest stage.
//! With `QUERY`, only the frames of that scenario are timed.
//! `bench views` times only the space-time diagram and the studies of 100 runs.

use std::path::Path;
use std::time::{Duration, Instant};
use std::{env, thread};

use ha_lab_browser::Browser;
use ha_lab_e2e::lab::repository;
use ha_lab_e2e::{DESKTOP, Lab, server};
use serde_json::{Value, json};

const PAIRS: usize = 15;
const FRAMES_FOR: Duration = Duration::from_secs(30);
const KILL_AFTER: Duration = Duration::from_secs(5);

/// Records when the page is ready, in milliseconds since the start of navigation.
const WATCH_READY: &str = "
    const watch = new MutationObserver(() => {
      if (document.documentElement?.dataset.ready === '1' && !window.readyAt) {
        window.readyAt = performance.now();
        watch.disconnect();
      }
    });
    watch.observe(document, {attributes: true, childList: true, subtree: true, attributeFilter: ['data-ready']});";

/// Records how long the callbacks of each animation frame took, including their microtasks (Yew renders in one).
const WATCH_FRAMES: &str = "
    window.frameTimes = [];
    const ask = window.requestAnimationFrame.bind(window);
    let frame = -1, sum = 0;
    window.requestAnimationFrame = callback => ask(time => {
      if (time !== frame) {
        if (frame >= 0) window.frameTimes.push(sum);
        [frame, sum] = [time, 0];
      }
      const start = performance.now();
      try { callback(time); } finally { queueMicrotask(() => { sum += performance.now() - start; }); }
    });";

fn main() {
    let args: Vec<String> = env::args().skip(1).collect();
    if args == ["views"] {
        spacetime();
        return hundred_runs();
    }
    let (empty, page, queries) = match args.as_slice() {
        [empty, page, queries @ ..] if queries.len() < 2 => (empty, page, queries),
        _ => panic!("usage: bench EMPTY_FOLDER PAGE_FOLDER [QUERY]"),
    };
    if let [query] = queries {
        // An address can open paused or playing.
        return frames(query, |lab| {
            lab.pause();
            lab.get("play").click();
        });
    }
    ready(Path::new(empty), Path::new(page));
    frames("", |_| {});
    frames("", |lab| {
        lab.get("scenario-open").click();
        let file = repository().join("benches/largest-stage.json").canonicalize().expect("it is in the repository");
        lab.get("file-input").type_text(&file.to_string_lossy());
        lab.wait_until("the largest stage is shown", || lab.machines("").len() > 13);
    });
    spacetime();
    hundred_runs();
}

fn ready(empty: &Path, page: &Path) {
    println!("\nready: processor 4 times slower, 10 Mbit/s, 40 ms, a fresh profile each time");
    println!("{:>10} {:>10} {:>8}", "empty, ms", "page, ms", "ratio");
    let (mut empties, mut pages) = (Vec::new(), Vec::new());
    let mut fetched = Value::Null;
    for _ in 0..PAIRS {
        let (empty_ms, _) = time_until_ready(empty);
        let (page_ms, files) = time_until_ready(page);
        println!("{empty_ms:>10.0} {page_ms:>10.0} {:>8.2}", page_ms / empty_ms);
        empties.push(empty_ms);
        pages.push(page_ms);
        fetched = files;
    }
    let (empty_ms, page_ms) = (quantile(&mut empties, 0.5), quantile(&mut pages, 0.5));
    println!("{empty_ms:>10.0} {page_ms:>10.0} {:>8.2}  median", page_ms / empty_ms);
    println!("\nfetched until ready, gzip -9:");
    let mut total = 0;
    for file in fetched.as_array().into_iter().flatten() {
        let bytes = file[1].as_u64().unwrap_or_default();
        total += bytes;
        println!("{bytes:>10}  {}", file[0].as_str().unwrap_or_default());
    }
    println!("{total:>10}  in total");
}

fn time_until_ready(folder: &Path) -> (f64, Value) {
    let server = server::start_gzipped(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let browser = Browser::start();
    browser.resize(DESKTOP.width, DESKTOP.height);
    browser.chromium("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": WATCH_READY }));
    browser.chromium("Network.enable", &json!({}));
    let bytes_per_second = 10_000_000 / 8;
    browser.chromium(
        "Network.emulateNetworkConditions",
        &json!({"offline": false, "latency": 40, "downloadThroughput": bytes_per_second, "uploadThroughput": bytes_per_second}),
    );
    browser.chromium("Emulation.setCPUThrottlingRate", &json!({ "rate": 4 }));
    browser.goto(&server.url());
    let start = Instant::now();
    loop {
        if let Some(ready_ms) = browser.eval("return window.readyAt ?? null").as_f64() {
            let files = browser.eval(
                "return performance.getEntries()
                   .filter(e => e.encodedBodySize > 0 && e.startTime <= window.readyAt)
                   .map(e => [e.name.split('/').pop() || 'index.html', e.encodedBodySize]);",
            );
            browser.quit();
            return (ready_ms, files);
        }
        assert!(start.elapsed() < Duration::from_secs(30), "{} does not get ready", folder.display());
        thread::sleep(Duration::from_millis(100));
    }
}

fn frames(query: &str, prepare: impl Fn(&Lab)) {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(WATCH_FRAMES);
    lab.visit(query);
    prepare(&lab);
    let machines = lab.machines("").len();
    println!("\nframes: 1280 × 720, {machines} machines on the stage, {} s with a failover", FRAMES_FOR.as_secs());
    let first = || lab.machines(":is([data-role='master'], [data-role='leader'])[data-state='up']").into_iter().next();
    lab.wait_until("there is a master or a leader", || first().is_some());
    let master = first().expect("the wait has found one");
    lab.browser.eval("window.frameTimes.length = 0");
    thread::sleep(KILL_AFTER);
    lab.get(&format!("kill-{master}")).click();
    thread::sleep(FRAMES_FOR.saturating_sub(KILL_AFTER));
    let times = lab.browser.eval("return window.frameTimes");
    let mut times: Vec<f64> = times.as_array().into_iter().flatten().filter_map(Value::as_f64).collect();
    assert!(times.len() >= 100, "the run isn't playing: {} frames", times.len());
    println!("{:>10} frames", times.len());
    for (name, share, goal) in [("median", 0.5, "the goal is 4"), ("p99", 0.99, "the goal is 8"), ("longest", 1.0, "")]
    {
        println!("{:>10.2} ms {name:<8} {goal}", quantile(&mut times, share));
    }
}

/// The number of messages visible in the space-time diagram.
const MESSAGES: u64 = 10_000;
const DIAGRAM_FOR: Duration = Duration::from_secs(10);

/// Times the diagram's frames with all messages of an ensemble, during playback and while panning.
fn spacetime() {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(WATCH_FRAMES);
    lab.visit("?scenario=leader-crash&at=60s");
    lab.get("show-diagram").click();
    lab.get("spacetime").wait();
    let number = |name: &str| {
        let text = lab.get("spacetime").attribute(name).unwrap_or_default();
        text.parse::<u64>().unwrap_or_default()
    };
    // The diagram opens on the key messages of the last outage.
    lab.get("st-all").wait().click();
    lab.get("st-follow").wait().click();
    lab.wait_until("the start time is reached", || number("data-until") >= 59_000_000);
    for family in ["pulse", "probe"] {
        lab.get(&format!("fold-{family}")).click();
    }
    let mut shown = 0;
    lab.wait_until("enough messages are visible", || {
        shown = number("data-shown");
        if shown < MESSAGES {
            lab.get("st-out").click();
            thread::sleep(Duration::from_millis(300));
        }
        shown >= MESSAGES
    });
    println!("\nspace-time diagram: 1280 × 720, {shown} messages visible");
    let measure = |label: &str, prepare: &dyn Fn()| {
        prepare();
        lab.browser.eval("window.frameTimes.length = 0");
        thread::sleep(DIAGRAM_FOR);
        let times = lab.browser.eval("return window.frameTimes");
        let mut times: Vec<f64> = times.as_array().into_iter().flatten().filter_map(Value::as_f64).collect();
        println!("{:>10} frames, {label}", times.len());
        for (name, share, goal) in [("median", 0.5, "the goal is 8"), ("p99", 0.99, ""), ("longest", 1.0, "")] {
            println!("{:>10.2} ms {name:<8} {goal}", quantile(&mut times, share));
        }
    };
    measure("during playback", &|| lab.get("play").click());
    measure("while panning", &|| {
        lab.pause();
        lab.browser.eval(
            "const canvas = document.getElementById('spacetime');
             let down = 1;
             setInterval(() => {
               down = -down;
               canvas.dispatchEvent(new WheelEvent('wheel', {deltaY: 9 * down, shiftKey: true, bubbles: true, cancelable: true}));
             }, 16);",
        );
    });
}

/// Times 100 runs from the click to the last result, for a comparison and for a challenge.
fn hundred_runs() {
    println!("\n100 runs");
    let time = |lab: &Lab, label: &str, button: &str, is_done: &dyn Fn() -> bool| {
        lab.get(button).wait();
        lab.pause();
        let start = Instant::now();
        lab.get(button).click();
        lab.wait_until("all runs have finished", is_done);
        println!("{:>10.1} s  {label}", start.elapsed().as_secs_f64());
    };
    for scenario in ["async-loss", "leader-crash"] {
        let lab = Lab::open(&format!("?scenario={scenario}&at=5s"), DESKTOP);
        lab.get("what-if").click();
        lab.css("[data-testid^='offer-']").click();
        time(&lab, &format!("{scenario}, compared"), "worlds-start", &|| {
            lab.browser.find("[data-testid='worlds-start'], [data-testid='worlds-stop']").is_none()
        });
    }
    for step in [2, 4, 8, 12] {
        let lab = Lab::open(&format!("?lesson=8-challenges&step={step}"), DESKTOP);
        time(&lab, &format!("the challenge of step {step}, judged; the goal is 5"), "judge", &|| {
            !lab.get("judged").text().is_empty()
        });
    }
}

fn quantile(values: &mut [f64], share: f64) -> f64 {
    values.sort_by(f64::total_cmp);
    values[((values.len() - 1) as f64 * share).round() as usize]
}
