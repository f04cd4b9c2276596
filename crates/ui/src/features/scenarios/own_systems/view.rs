//! Renders the user's own systems in the scenario menu.

use ha_lab_text::forms::import_dialog;
use yew::{Callback, Html, html};

use super::{Msg, OwnSystems, Row};
use crate::browser;
use crate::core::Lab;
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;

/// How many systems are shown above the built-in scenarios. The others are folded.
const UNFOLDED: usize = 4;

pub fn view(state: &OwnSystems, lab: &Lab, link: &Callback<Msg>) -> Html {
    let (t, rows) = (lab.lang().own_systems(), &state.rows);
    if rows.is_empty() {
        return html! {};
    }
    let cards = || rows.iter().enumerate().map(|(index, row)| card(index, row, lab, link));
    html! {
        <section class="w-own" data-testid="own-systems">
            <h3>{ t.title }</h3>
            <div class="cards w-told">{ for cards().take(UNFOLDED) }</div>
            if rows.len() > UNFOLDED {
                <details>
                    <summary><h3>{ t.older }</h3><span>{ rows.len() - UNFOLDED }</span></summary>
                    <div class="cards w-told">{ for cards().skip(UNFOLDED) }</div>
                </details>
            }
        </section>
    }
}

fn card(index: usize, row: &Row, lab: &Lab, link: &Callback<Msg>) -> Html {
    let t = lab.lang().own_systems();
    let state = match row {
        Row { is_removed: true, .. } => t.removed.to_owned(),
        Row { is_stored: false, .. } => t.not_stored.to_owned(),
        _ => browser::date_text(row.system.changed_ms, lab.lang().tag()),
    };
    let title = &import_dialog::remove(lab.lang(), &row.name);
    // One button does both, so that it keeps the focus.
    let toggle = Button { test_id: format!("own-system-remove-{index}"), class: "w-remove quiet", ..Button::default() };
    let toggle = if row.is_removed {
        Button { text: t.put_back, ..toggle }
    } else {
        Button { icon: Some(Icon::Cross), title, ..toggle }
    };
    let is_current = row.system.session.scenario == *lab.player().scenario();
    html! {
        <div key={index}>
            <button type="button" data-testid={format!("own-system-{index}")} disabled={row.is_removed}
                aria-current={is_current.then_some("true")} onclick={on(link, Msg::Open(index))}>
                <b>{ row.name.clone() }</b><span>{ row.machines.clone() }</span><span>{ state }</span>
            </button>
            { toggle.html(link, Msg::ToggleRemoved(index)) }
        </div>
    }
}
