//! `./dev bench page`: measures the page's load times and its frame times.
//!
//! Usage: `bench [QUERY]`. Frames are timed for the default scenario and the largest stage.
//! With `QUERY`, only the frames of that scenario are timed.
//! `bench views` times only the space-time diagram, the studies of 100 runs and the drills, and `bench loading` only the loading.
//! `bench why` times only "Why?", and `bench phone` only the frame rate on a slow phone.

mod loading;
mod phone;
mod why;

use std::time::{Duration, Instant};
use std::{env, thread};

use ha_lab_e2e::lab::repository;
use ha_lab_e2e::{DESKTOP, Lab};
use serde_json::Value;

const FRAMES_FOR: Duration = Duration::from_secs(30);
const KILL_AFTER: Duration = Duration::from_secs(5);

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
        hundred_runs();
        return drills();
    }
    if args == ["why"] {
        return why::run();
    }
    if args == ["phone"] {
        return phone::run();
    }
    if args == ["loading"] {
        return loading::run();
    }
    assert!(args.len() < 2, "usage: bench [views|loading|phone|why|QUERY]");
    if let [query] = args.as_slice() {
        // An address can open paused or playing.
        return frames(query, |lab| {
            lab.pause();
            lab.get("play").click();
        });
    }
    loading::run();
    frames("", |_| {});
    frames("", |lab| {
        lab.get("scenario-open").click();
        let file = repository().join("benches/largest-stage.json").canonicalize().expect("it is in the repository");
        lab.get("file-input").type_text(&file.to_string_lossy());
        lab.wait_until("the largest stage is shown", || lab.machines("").len() > 13);
    });
    phone::run();
    spacetime();
    hundred_runs();
    drills();
    why::run();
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
    lab.show_diagram();
    let number = |name: &str| {
        let text = lab.get("spacetime").attribute(name).unwrap_or_default();
        text.parse::<u64>().unwrap_or_default()
    };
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
        lab.menu("what-if");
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

/// Times five drills from the change of address to the alert, and from the last answer to the debrief.
fn drills() {
    let seconds = [1, 2, 3, 4, 5].map(|number| {
        let (lab, start) = (Lab::open("", DESKTOP), Instant::now());
        lab.browser.eval(&format!("location.hash = 'drill={number}&level=2&v=2'"));
        lab.get("drill-alert").wait();
        let opening = start.elapsed();
        lab.get("drill-diagnose").click();
        let choose = |name: &str| lab.css(&format!("button[data-testid^='drill-{name}-']")).wait().click();
        choose("place");
        choose("cause");
        lab.get("drill-confirm").click();
        choose("prevention");
        let start = Instant::now();
        lab.get("drill-finish").click();
        lab.get("drill-score").wait();
        [opening, start.elapsed()].map(|time| time.as_secs_f64())
    });
    println!();
    for (index, (name, goal)) in [("opening a drill", 2), ("its debrief", 5)].into_iter().enumerate() {
        let median = quantile(&mut seconds.map(|times| times[index]), 0.5);
        println!("{median:>10.1} s  {name}, the median of five; the goal is {goal}");
    }
}

fn quantile(values: &mut [f64], share: f64) -> f64 {
    values.sort_by(f64::total_cmp);
    values[((values.len() - 1) as f64 * share).round() as usize]
}
