//! The log: events as sentences, newest first; a click chooses one and leads to its moment.

use std::rc::Rc;

use ha_lab_engine::player::RecordedEvent;
use ha_lab_sim::{Event, Retention, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::{clock, event, unbroken};
use yew::{Callback, Html, Properties, component, html};

use crate::core::{Effect, Lab};
use crate::widgets::button::on;
use crate::widgets::event_kind::{EventKind, is_role_change};
use crate::widgets::styles::class_list;

/// Which events the log shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Filter {
    /// Turns of the story.
    #[default]
    Story,
    /// Faults and machines.
    Faults,
    /// Changes of role.
    Roles,
    /// Messages.
    Messages,
    /// Requests of the clients.
    Requests,
    /// Everything there is.
    All,
}

/// Rows that are shown at most.
const ROWS: usize = 120;
/// Events that are looked through for them at most.
const LOOK_THROUGH: usize = 20_000;

/// One event.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    order: u64,
    at: SimTime,
    text: String,
    kind: EventKind,
    /// It is the chosen event.
    is_chosen: bool,
    /// It led to it.
    is_lit: bool,
}

/// What nobody wants to read: everything coming up at the very start, and the replication of the probe's writes.
fn is_noise(lab: &Lab, filter: Filter, told: &RecordedEvent) -> bool {
    match told.event {
        Event::Machine { status: Status::Up, .. } => told.at == SimTime::ZERO,
        Event::Sent { from, to, brief, .. } | Event::Arrived { from, to, brief, .. } => {
            filter != Filter::All && ha_lab_view::is_probe_message(lab.player.world(), from, to, &brief)
        }
        _ => false,
    }
}

impl Filter {
    fn lets_pass(self, event: &Event<Ha>) -> bool {
        let is_canary = match event {
            Event::Sent { brief, .. } | Event::Arrived { brief, .. } => brief.canary,
            Event::Note { note, .. } => {
                matches!(note, Note::Issued { id, .. } | Note::Finished { id, .. } | Note::Acknowledged { id, .. } if id.canary)
            }
            _ => false,
        };
        match self {
            Self::Story => event.tier() == Retention::Story,
            Self::Faults => matches!(event, Event::Fault { .. } | Event::Machine { .. }),
            Self::Roles => matches!(event, Event::Note { note, .. } if is_role_change(note)),
            Self::Messages => {
                !is_canary && matches!(event, Event::Sent { .. } | Event::Lost { .. } | Event::Held { .. })
            }
            Self::Requests => {
                !is_canary
                    && matches!(
                        event,
                        Event::Note {
                            note: Note::Issued { .. }
                                | Note::Finished { .. }
                                | Note::Acknowledged { .. }
                                | Note::Tries { .. },
                            ..
                        }
                    )
            }
            Self::All => !is_canary,
        }
    }

    fn is_story(self) -> bool {
        matches!(self, Self::Story | Self::Faults | Self::Roles)
    }
}

/// The rows of the log as it is now.
pub fn rows(lab: &Lab, filter: Filter, only_selected: bool) -> Rc<Vec<Row>> {
    let wanted = |told: &&RecordedEvent| {
        let passes = filter.lets_pass(&told.event) && !is_noise(lab, filter, told);
        passes && (!only_selected || told.event.machine() == Some(lab.selected))
    };
    let row = |told: &RecordedEvent| Row {
        order: told.order,
        at: told.at,
        text: unbroken(&event(lab.lang, &told.event, &lab.names)),
        kind: EventKind::of(&told.event),
        is_chosen: lab.highlight.event == Some(told.order),
        is_lit: lab.highlight.chain.iter().any(|cause| cause.order == told.order),
    };
    let rows = if filter.is_story() {
        lab.player.story().iter().rev().filter(wanted).take(ROWS).map(row).collect()
    } else {
        lab.player.wire().rev().take(LOOK_THROUGH).filter(wanted).take(ROWS).map(row).collect()
    };
    Rc::new(rows)
}

/// Rows, and whom to ask.
#[derive(Properties, PartialEq)]
pub struct LogProps {
    /// Newest first.
    pub rows: Rc<Vec<Row>>,
    /// What is said when there are none.
    pub empty: &'static str,
    /// What a click does.
    pub go: &'static str,
    /// Whom to ask.
    pub effects: Callback<Effect>,
}

/// The list.
#[component]
pub fn Log(props: &LogProps) -> Html {
    if props.rows.is_empty() {
        return html! { <p class="fine">{ props.empty }</p> };
    }
    html! {
        <ol class="log">
            { for props.rows.iter().map(|row| html! {
                <li key={row.order} class={class_list(&[(row.kind.class(), true), ("lit", row.is_lit)])}>
                    <button type="button" title={props.go} aria-current={row.is_chosen.then_some("true")}
                        onclick={on(&props.effects, Effect::Highlight(Some(row.order)))}>
                        <time>{ clock(row.at.us()) }</time>
                        { row.kind.icon().sized(12) }
                        <span>{ row.text.clone() }</span>
                    </button>
                </li>
            }) }
        </ol>
    }
}
