//! Uses the page at random, reloads it or closes its tab at random points, and compares the state before and after.
//!
//! A seed chooses the steps: `HALAB_SEED=7 ./dev e2e reload_at_random`. `./dev prove at_random` tries many seeds.

use ha_lab_e2e::{DESKTOP, Lab};
use ha_lab_test_support::sampling::{sample_or, seeds};
use serde_json::{Value, json};

use crate::at_random::Rng;

/// Reads what the page shows, once that has been the same for several frames.
const STATE: &str = "
    const all = (css, read) => [...document.querySelectorAll(css)].map(read);
    const read = () => JSON.stringify({
      run: {
        title: all('[data-testid=scenario-open]', (it) => it.textContent),
        playhead: all('#ribbon', (it) => it.ariaValueNow),
        later: all('#ribbon .after', (it) => it.getAttribute('style')),
        machines: all('[data-testid^=node-][data-state]', (it) => [it.dataset.testid, it.dataset.state, it.dataset.role]),
      },
      look: [document.documentElement.lang, document.documentElement.dataset.theme],
      tab: all('[role=tab][aria-selected=true]', (it) => it.id),
      typed: all('.maker textarea, #code-text, #e-list', (it) => it.value),
    });
    let [state, frames] = [read(), 0];
    while (frames < 4) {
      await new Promise(requestAnimationFrame);
      [state, frames] = [read(), read() === state ? frames + 1 : 0];
    }
    return JSON.parse(state);";

/// One user, and what they have written.
struct Visitor {
    lab: Lab,
    rng: Rng,
    history: Vec<String>,
    /// Whether the run is the user's own, so that a later visit offers it.
    has_own_run: bool,
    systems: Vec<String>,
    lesson_steps: Vec<String>,
    program: Option<String>,
}

#[test]
#[ignore = "./dev prove runs it; CI runs a_reload_or_a_later_visit_loses_nothing"]
fn a_reload_or_a_later_visit_loses_nothing() {
    for seed in seeds(sample_or(1, 3)) {
        let mut visitor = Visitor::new(seed);
        for _ in 0..sample_or(4, 12) {
            for _ in 0..=visitor.rng.below(5) {
                visitor.step();
            }
            if visitor.rng.below(3) == 0 { visitor.reopen() } else { visitor.reload() }
        }
        // Even the smallest sample does both.
        visitor.reload();
        visitor.reopen();
        visitor.lab.close();
    }
}

impl Visitor {
    fn new(seed: u64) -> Self {
        let lab = Lab::open_simple("", DESKTOP);
        let history = vec![format!("HALAB_SEED={seed}")];
        Self {
            lab,
            rng: Rng(seed),
            history,
            has_own_run: false,
            systems: Vec::new(),
            lesson_steps: Vec::new(),
            program: None,
        }
    }

    fn press(&self, keys: &[&str]) {
        // A field would take the keys.
        self.lab.browser.eval("document.activeElement.blur()");
        self.lab.browser.press(keys);
    }

    /// Does something at random.
    fn step(&mut self) {
        if self.lab.browser.find("#e-list").is_some() {
            self.lab.get("view-lab").click();
        }
        let (lab, text) = (&self.lab, format!("Text {}", self.rng.below(1_000_000)));
        lab.get("ribbon").wait();
        let description = match self.rng.below(12) {
            0 | 1 => {
                let keys = [self.rng.pick(&["1", "2", "3"]), self.rng.pick(&["k", "f"])];
                self.press(&keys);
                self.has_own_run = true;
                "inject a fault"
            }
            2 => {
                let key = self.rng.pick(&["u", "U", "n", "l", "t"]);
                self.press(&[key]);
                self.has_own_run &= !key.eq_ignore_ascii_case("u");
                key
            }
            3..6 => {
                lab.pause();
                lab.get("ribbon").drag(0.5, self.rng.below(90) as f64 / 100.0);
                "drag the playhead"
            }
            6 => {
                lab.paste(&format!("title: {text}"));
                lab.wait_until("the system is open", || lab.get("scenario-open").text() == text);
                self.systems.push(text);
                self.has_own_run = true;
                "paste a system"
            }
            7..9 => {
                self.press(&["a"]);
                let is_ready =
                    "return document.activeElement.matches('.maker textarea') && !document.activeElement.value";
                lab.wait_until("a new step has the focus", || lab.browser.eval(is_ready) == true);
                lab.browser.eval(&format!("document.execCommand('insertText', false, {})", json!(text)));
                self.lesson_steps.push(text);
                "write a lesson's step"
            }
            9 | 10 => {
                self.open_levels();
                lab.fill("code-text", &format!("// {text}"));
                self.program = Some(format!("// {text}"));
                "write a program"
            }
            _ => {
                lab.browser.eval("location.hash = '#evaluate'");
                lab.fill("e-list", &text);
                "type an incident list"
            }
        };
        self.history.push(description.into());
    }

    fn open_levels(&self) {
        for id in ["course-open", "map-levels"] {
            self.lab.get(id).click();
        }
        self.lab.get("dialog").wait_gone();
        self.lab.get("code-goal").wait();
    }

    fn paused_state(&self) -> Value {
        if self.lab.browser.find("#e-list").is_none() {
            self.lab.pause();
        }
        self.lab.browser.eval_async(STATE)
    }

    /// Waits until the page has the parts of this state with these names.
    fn expect(&self, before: &Value, names: &[&str]) {
        let mut last = Value::Null;
        self.lab.wait_until(&format!("the page shows {before} after {:?}", self.history), || {
            let state = self.lab.browser.eval_async(STATE);
            if state != last {
                println!("the page shows {state}");
                last = state;
            }
            names.iter().all(|name| last[name] == before[name])
        });
    }

    fn reload(&mut self) {
        let before = self.paused_state();
        self.history.push("reload".into());
        self.lab.browser.command("POST", "/refresh", &json!({})).expect("the page reloads");
        self.expect(&before, &["run", "look", "tab", "typed"]);
    }

    /// Closes the tab, and looks for everything in a new one.
    fn reopen(&mut self) {
        let before = self.paused_state();
        self.history.push("reopen".into());
        self.lab.browser.close_all_pages();
        self.lab.browser.resize(DESKTOP.width, DESKTOP.height);
        self.lab.visit("");
        if self.has_own_run && before["run"]["playhead"] != json!([]) {
            self.lab.get("notice-action").click();
            self.expect(&before, &["run", "look"]);
        } else {
            self.has_own_run = false;
            self.expect(&before, &["look"]);
        }
        let lab = &self.lab;
        let expect_all = |css: &str, texts: &[String]| {
            let description = format!("{css} has {texts:?} after {:?}", self.history);
            let read =
                format!("return [...document.querySelectorAll({css:?})].map((it) => it.value ?? it.textContent)");
            lab.wait_until(&description, || {
                let shown = lab.browser.eval(&read).to_string();
                texts.iter().all(|text| shown.contains(text))
            });
        };
        if !self.systems.is_empty() {
            lab.get("scenario-open").click();
            expect_all("[data-testid=own-systems]", &self.systems);
            lab.browser.press(&[ha_lab_browser::key::ESCAPE]);
            lab.get("dialog").wait_gone();
        }
        if !self.lesson_steps.is_empty() {
            lab.menu("editor-open");
            expect_all("[data-testid=maker-steps]", &self.lesson_steps);
        }
        if self.program.is_some() {
            self.open_levels();
            expect_all("#code-text", self.program.as_slice());
        }
    }
}
