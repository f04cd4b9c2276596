//! The keyboard: everything that a mouse can do.

use ha_lab_engine::player::StepBy;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{SimTime, Status};
use ha_lab_view::form;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, KeyboardEvent};

use super::app::Msg;
use super::lab::{Dialog, Lab, Tab};

/// What a key does, among the texts of a language.
type What = fn(&ha_lab_text::Texts) -> &'static str;

/// The keys and what they do, for the help.
pub const KEYS: [(&str, What); 25] = [
    ("␣", |t| t.key_play),
    ("← →", |t| t.key_step),
    ("⇧ ← →", |t| t.key_story),
    (", .", |t| t.key_speed),
    ("Home End", |t| t.key_ends),
    ("u U", |t| t.key_undo),
    ("r R", |t| t.key_restart_run),
    ("1 … 9", |t| t.key_select),
    ("k", |t| t.key_kill),
    ("f", |t| t.key_freeze),
    ("m", |t| t.key_menu),
    ("c", |t| t.key_links),
    ("n N", |t| t.key_tabs),
    ("o", |t| t.key_scenarios),
    ("s", |t| t.key_settings),
    ("g", |t| t.slow_at_faults),
    ("y", |t| t.link_open),
    ("PageUp PageDown", |t| t.key_lesson),
    ("a", |t| t.key_add),
    ("v", |t| t.key_view),
    ("d", |t| t.key_diagram),
    ("l", |t| t.key_language),
    ("t", |t| t.key_theme),
    ("?", |t| t.key_help),
    ("Esc", |t| t.key_close),
];

/// What a key asks for now; nothing if it belongs to a field, a dialog or the browser.
#[inline(never)]
pub fn meaning(event: &KeyboardEvent, lab: &Lab) -> Option<Msg> {
    if event.key() == "Escape" && lab.dialog.is_none() && super::guide::is_open(lab) {
        return Some(Msg::Close);
    }
    // In a small frame they stay with the page around.
    if lab.is_small() && !lab.is_hall()
        || event.ctrl_key()
        || event.meta_key()
        || event.alt_key()
        || lab.dialog.is_some()
        || lab.class.as_ref().is_some_and(|class| class.hand_out.is_some())
    {
        return None;
    }
    let tag = event.target().and_then(|target| target.dyn_into::<Element>().ok()).map(|element| element.tag_name());
    let tag = tag.as_deref().unwrap_or_default();
    if matches!(tag, "INPUT" | "SELECT" | "TEXTAREA") {
        return None;
    }
    if lab.numbers {
        return super::numbers::key(&event.key(), lab);
    }
    let has_focus = !matches!(tag, "BODY" | "MAIN" | "HTML");
    if let Some(msg) = super::lesson::key(&event.key(), lab, has_focus || event.shift_key()) {
        return Some(msg);
    }
    let world = lab.player.world();
    let on = Target::of(&world.config().layout, lab.selected);
    let status = world.machine(lab.selected).status();
    Some(match event.key().as_str() {
        // What was reached by Tab is pressed. After a click the stage has the focus again.
        " " if matches!(tag, "BUTTON" | "SUMMARY") => return None,
        " " | "p" => Msg::Play,
        "ArrowRight" => Msg::Step(if event.shift_key() { StepBy::Story } else { StepBy::Event }, true),
        "ArrowLeft" => Msg::Step(if event.shift_key() { StepBy::Story } else { StepBy::Event }, false),
        "." => Msg::Faster(true),
        "," => Msg::Faster(false),
        "Home" => Msg::Seek(SimTime::ZERO),
        "End" => Msg::End,
        "u" => Msg::Undo,
        "U" => Msg::Redo,
        "r" => Msg::Restart(false),
        "R" => Msg::Restart(true),
        "k" if status.has_process() => Msg::Act(Action::MachineCrash { on }),
        "k" => Msg::Act(Action::Restart { on }),
        "f" if status == Status::Frozen => Msg::Act(Action::Thaw { on }),
        "f" => Msg::Act(Action::Freeze { on }),
        "m" => Msg::Open(Dialog::Faults(lab.selected)),
        "c" => {
            super::browser::focus("link-0");
            return None;
        }
        "N" => Msg::Tall,
        "n" => Msg::Tab(match lab.tab {
            Tab::Log => Tab::Node,
            Tab::Node => Tab::Messages,
            Tab::Messages => Tab::Theory,
            Tab::Theory => Tab::Log,
        }),
        "o" => Msg::Open(Dialog::Scenarios),
        "s" => Msg::Open(Dialog::Settings(form::Page::System)),
        "g" => Msg::SlowAtFaults,
        "y" => Msg::Open(Dialog::Link),
        "v" => Msg::Elsewhere,
        "d" if !lab.is_small() => Msg::Spacetime(super::spacetime::Wish::Show(lab.spacetime.is_none())),
        "l" => Msg::Lang,
        "t" => Msg::Theme,
        "?" => Msg::Open(Dialog::Help),
        "Escape" if lab.chosen.is_some() => Msg::Choose(None),
        "Escape" => Msg::Dismiss,
        digit => {
            let number = digit.parse::<usize>().ok().filter(|number| (1..=9).contains(number))?;
            Msg::Select(
                lab.plan
                    .places
                    .iter()
                    .filter(|place| matches!(place.part, ha_lab_systems::ha::Part::Data(_)))
                    .nth(number - 1)?
                    .machine,
            )
        }
    })
}
