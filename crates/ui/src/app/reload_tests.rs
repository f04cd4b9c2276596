//! Uses the page at random, reloads or closes it at random points, and compares the state before and after.
//!
//! `HALAB_SEED=7` replays a seed. `reload_at_random` in `tests/e2e` does the same in a browser, with typing.

use std::fmt::Debug;

use ha_lab_engine::scenario::Action;
use ha_lab_sim::{Domain, Rng, SimTime};
use ha_lab_test_support::sampling::{sample_or, seeds};
use ha_lab_view::edit::Edit;

use super::headless::Headless;
use crate::core::{Effect, Event, Page, Tab, Why, builtin_index};

const STEPS: usize = 30;
const KEYS: [&str; 20] = [
    "k",
    "k",
    "k",
    "f",
    "1",
    "2",
    "3",
    "u",
    "u",
    "U",
    "r",
    "Home",
    "End",
    "ArrowLeft",
    "ArrowRight",
    "n",
    "i",
    "d",
    "l",
    "a",
];
const SCENARIOS: [&str; 3] = ["crash", "split-brain", "failsafe"];

/// What a later visit must restore, as far as the page shows it.
#[derive(Debug)]
struct Work {
    draft_steps: Option<usize>,
    program: Option<String>,
}

impl Work {
    fn of(page: &Headless) -> Self {
        let body = page.body();
        Self {
            draft_steps: body.find("maker-steps").map(|list| list.children().len()),
            program: body.find("code-goal").map(|_| body.get("code-text").value().to_owned()),
        }
    }
}

/// Returns what a reload must restore, by name.
fn state(page: &Headless) -> [(&'static str, String); 9] {
    let lab = page.lab();
    let text = |part: &dyn Debug| format!("{part:?}");
    let mut view = lab.view_state();
    // A lesson's step chooses its own view, and a comparison opens its results.
    if lab.env().has_step {
        (view.tab, view.view, view.answer) = (None, None, None);
    } else if lab.twin().is_some() {
        view.tab.get_or_insert_with(|| "metrics".into());
    }
    [
        ("page", text(&lab.page())),
        ("run", text(&lab.session())),
        // The run is simulated only when the page shows it.
        ("end of the timeline", text(&(lab.page() == Page::Lab).then(|| lab.player().explored()))),
        ("view", text(&view)),
        ("second run", text(&lab.twin().map(|twin| twin.lab.player().scenario()))),
        ("undo history", lab.edits_to_json()),
        ("run before the lesson", text(&lab.before_lesson())),
        ("lesson's step", text(&page.body().find("lesson-step").map(|label| label.text()))),
        ("work", text(&Work::of(page))),
    ]
}

/// Reloads the page, and asserts that its state is the same.
fn reload(page: &mut Headless, history: &[String]) {
    let before = state(page);
    page.reload();
    for ((name, before), (_, after)) in before.iter().zip(&state(page)) {
        let same = before.chars().zip(after.chars()).take_while(|(old, new)| old == new).count();
        let [before, after] =
            [before, after].map(|text| text.chars().skip(same.saturating_sub(40)).take(120).collect::<String>());
        assert!(before == after, "the {name} differs after {history:?}\n  before: {before}\n  after:  {after}");
    }
}

fn pick<T: Copy>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.below(all.len() as u64) as usize]
}

/// Does something at random, and returns its description.
fn step(page: &mut Headless, rng: &mut Rng) -> String {
    if page.lab().page() != Page::Lab {
        page.apply(Effect::Navigate(Page::Lab));
    }
    let (player, lang) = (page.lab().player(), page.lab().lang());
    let mut changed = player.scenario().clone();
    changed.clients.timeout_us += 100_000;
    let (description, effect) = match rng.below(24) {
        0..10 => {
            let key = pick(rng, &KEYS);
            page.try_press(key);
            return format!("press {key}");
        }
        10 => {
            page.paste(&format!("title: System {}", rng.below(1_000)));
            return "paste a system".into();
        }
        11 if page.has("lesson-leave") => {
            let buttons = ["lesson-next", "choice-A", "lesson-leave"];
            let is_enabled = |id: &&str| page.body().find(id).is_some_and(|it| it.attribute("disabled").is_none());
            let button = pick(rng, &buttons.into_iter().filter(is_enabled).collect::<Vec<_>>());
            page.click(button);
            return format!("click {button}");
        }
        11 => ("open a lesson", Effect::Publish(Event::LessonChosen("who-may-write", 0))),
        12..15 => ("go on", Effect::Seek(player.now().after(rng.below(8_000_000)))),
        15 | 16 => ("go back", Effect::Seek(SimTime::from_us(rng.below(player.now().us() + 1)))),
        17 => ("change a setting", Effect::Edit(Box::new(Edit::of_settings(player, changed, lang)))),
        18 => ("open a scenario", Effect::LoadBuiltin(builtin_index(pick(rng, &SCENARIOS)).unwrap())),
        19 => ("add a node", Effect::Act(Action::AddNode)),
        20 => ("ask why", Effect::Why(Why::Harm(None))),
        21 => ("compare", Effect::Compare(Box::new(changed))),
        22 => ("open a program", Effect::Publish(Event::ProgramOpened(format!("// {}", rng.below(1_000)).into()))),
        _ => ("go to the calculator", Effect::Navigate(Page::CALCULATOR)),
    };
    page.apply(effect);
    description.into()
}

fn pause(page: &mut Headless) {
    if page.is_playing() {
        page.apply(Effect::TogglePlay);
    }
}

/// Closes the tab, and asserts that a later visit has the user's run, and the work that was in view.
fn reopen(page: &mut Headless, history: &[String]) {
    let (run, work) = (page.lab().own_run(), Work::of(page));
    page.reopen("");
    if let Some(run) = run {
        page.click("notice-action");
        assert!(page.lab().session() == run, "another run after {history:?}");
    }
    if work.draft_steps.is_some() {
        page.apply(Effect::ShowTab(Tab::Editor));
        assert_eq!(Work::of(page).draft_steps, work.draft_steps, "after {history:?}");
    }
    if work.program.is_some() {
        page.apply(Effect::Publish(Event::LevelsChosen));
        assert_eq!(Work::of(page).program, work.program, "after {history:?}");
    }
}

fn visit(seed: u64) {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
    let (mut page, mut history) = (Headless::open_simple(""), vec![format!("seed {seed}")]);
    for _ in 0..STEPS {
        history.push(step(&mut page, &mut rng));
        match rng.below(8) {
            0 | 1 => {
                pause(&mut page);
                history.push("reload".into());
                reload(&mut page, &history);
            }
            2 => {
                pause(&mut page);
                history.push("reopen".into());
                reopen(&mut page, &history);
            }
            _ => {}
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_reload_or_a_later_visit_loses_nothing() {
    // Each thread has its own storage.
    let failed = seeds(sample_or(4, 100)).filter(|&seed| std::thread::spawn(move || visit(seed)).join().is_err());
    assert_eq!(failed.collect::<Vec<_>>(), [0; 0], "the seeds that fail");
}
