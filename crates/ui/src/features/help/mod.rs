//! The help dialog, with the keyboard shortcuts, and the dialog with the version and the licences.

mod about;
#[cfg(test)]
mod page_tests;

use std::convert::Infallible;

use yew::{Callback, Html, html};

pub use self::about::About;
use crate::core::{Dialog, Effect, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::symbols::Symbol;
use crate::widgets::{dialog, manual};

#[derive(Default)]
pub struct Help;

impl Feature for Help {
    type Msg = Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, slots: Slots) -> Option<Html> {
        (slot == Slot::Dialog(Dialog::Help)).then(|| {
            let (title, body) = (lab.lang().texts().help_title, help(lab, &link.effects));
            dialog::Content { class: "slim", title, body, ..Default::default() }.html(lab, &link.effects, slots)
        })
    }
}

/// Looks up the description of a shortcut.
type Description = fn(&ha_lab_text::Texts) -> &'static str;

/// The shortcuts and their descriptions.
const KEYS: [(&str, Description); 26] = [
    ("␣", |t| t.key_play),
    ("← →", |t| t.key_step),
    ("⇧ ← →", |t| t.key_next_event),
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
    ("i", |t| t.details_explain),
    ("v", |t| t.key_view),
    ("d", |t| t.key_diagram),
    ("l", |t| t.key_language),
    ("t", |t| t.key_theme),
    ("?", |t| t.key_help),
    ("Esc", |t| t.key_close),
];

fn help(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().texts();
    let w = lab.lang().guide();
    // The calculator and the drills have no menu.
    let title = ha_lab_text::guide::about::title(lab.lang());
    let about = Button { test_id: "about".into(), text: &title, ..Button::default() };
    html! {
        <div class="body" tabindex="0">
            <p>{ t.help_what }</p>
            <p>{ t.help_honest }</p>
            <p>{ t.help_time }</p>
            <p class="fine">{ t.mtbf_note }</p>
            <p>{ Button { test_id: "words-open".into(), icon: Some(Icon::Book), text: w.words, title: w.words_explain, ..Button::default() }
                .html(effects, Effect::Open(Dialog::Glossary)) }{ " " }{ manual::link(lab.lang()) }{ " " }
                { about.html(effects, Effect::Open(Dialog::About)) }</p>
            <h3 class="section">{ ha_lab_text::inspector::panel::texts(lab.lang()).symbols }</h3>
            <ul class="legend" data-testid="symbols">{ for Symbol::ALL.map(|symbol| symbol.item(symbol.name(lab.lang()))) }</ul>
            <h3 class="section">{ t.keys }</h3>
            <dl class="help">
                { for KEYS.iter().map(|(keys, description)| html! {
                    <div><dt>{ description(t) }</dt><dd>{ for keys.split(' ').map(|key| html! {
                        <><kbd>{ if key == "␣" { t.key_space } else { key } }</kbd>{ " " }</>
                    }) }</dd></div>
                }) }
            </dl>
        </div>
    }
}
