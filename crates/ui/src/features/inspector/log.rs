//! The event log, oldest first. A click highlights an event and seeks to it.

use std::rc::Rc;

use ha_lab_engine::player::RecordedEvent;
use ha_lab_sim::{Event, Retention, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::{self, CallResult};
use ha_lab_text::families::service::tier_facts::with_repeats;
use ha_lab_text::{clock, event, unbroken};
use ha_lab_view::inspector::log_folding::fold;
use yew::{Callback, Html, Properties, component, html};

use crate::core::{Effect, Lab};
use crate::widgets::button::on;
use crate::widgets::event_kind::{EventKind, is_role_change};
use crate::widgets::styles::class_list;

/// Which events the log shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Filter {
    /// The main events of the run.
    #[default]
    KeyEvent,
    /// Faults, and changes of a machine's status.
    Faults,
    /// Failure detection, elections and role changes.
    Roles,
    Messages,
    /// Client requests.
    Requests,
    /// In a service: calls that failed or were rejected, at any tier.
    Failures,
    All,
}

const MAX_ROWS: usize = 120;
/// The maximum number of recent events that are searched for matching rows.
const MAX_SCANNED: usize = 20_000;

/// An event in the log.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub order: u64,
    at: SimTime,
    pub text: String,
    kind: EventKind,
    is_highlighted: bool,
    /// Whether the event is in the highlighted chain of causes.
    is_cause: bool,
}

/// Whether an event is noise: a machine starting at time zero, or the replication of the probe's writes.
fn is_noise(lab: &Lab, filter: Filter, recorded: &RecordedEvent) -> bool {
    match recorded.event {
        Event::Machine { status: Status::Up, .. } => recorded.at == SimTime::ZERO,
        Event::Sent { from, to, brief, .. } | Event::Arrived { from, to, brief, .. } => {
            filter != Filter::All
                && ha_lab_view::stage::card::node::is_probe_message(lab.player().world(), from, to, &brief)
        }
        _ => false,
    }
}

impl Filter {
    fn accepts(self, event: &Event<Ha>) -> bool {
        let is_probe = match event {
            Event::Sent { brief, .. } | Event::Arrived { brief, .. } => brief.is_probe,
            Event::Note { note, .. } => {
                matches!(note, Note::Issued { id, .. } | Note::Finished { id, .. } | Note::Acknowledged { id, .. } if id.is_probe)
            }
            _ => false,
        };
        match self {
            Self::KeyEvent => event.tier() == Retention::KeyEvent,
            Self::Faults => matches!(event, Event::Fault { .. } | Event::Machine { .. }),
            Self::Roles => matches!(event, Event::Note { note, .. } if is_role_change(note)),
            Self::Messages => {
                !is_probe && matches!(event, Event::Sent { .. } | Event::Lost { .. } | Event::Held { .. })
            }
            Self::Requests => {
                !is_probe
                    && matches!(
                        event,
                        Event::Note {
                            note: Note::Issued { .. }
                                | Note::Finished { .. }
                                | Note::Acknowledged { .. }
                                | Note::Tries { .. }
                                | Note::Service(service::Note::FellBack { .. }),
                            ..
                        }
                    )
            }
            Self::Failures => matches!(
                event,
                Event::Note {
                    note: Note::Service(
                        service::Note::Rejected { .. } | service::Note::Called { result: CallResult::Failed(_), .. }
                    ),
                    ..
                }
            ),
            Self::All => !is_probe,
        }
    }

    fn is_key_event(self) -> bool {
        matches!(self, Self::KeyEvent | Self::Faults | Self::Roles)
    }
}

/// Returns the rows that match the filter, newest first.
pub fn rows(lab: &Lab, filter: Filter, only_selected: bool) -> Rc<Vec<Row>> {
    let is_shown = |recorded: &&RecordedEvent| {
        let passes = filter.accepts(&recorded.event) && !is_noise(lab, filter, recorded);
        passes && (!only_selected || recorded.event.machine() == Some(lab.selected()))
    };
    let row = |recorded: &RecordedEvent| Row {
        order: recorded.order,
        at: recorded.at,
        text: unbroken(&lab.names().reword(lab.lang(), &event(lab.lang(), &recorded.event, lab.names()))),
        kind: EventKind::of(&recorded.event),
        is_highlighted: lab.highlight().event == Some(recorded.order),
        is_cause: lab.highlight().chain.iter().any(|cause| cause.order == recorded.order),
    };
    let (story, selected) = (lab.player().key_events().iter().rev().filter(is_shown), lab.highlight().event);
    let folded = if !filter.is_key_event() {
        fold(lab.player().recent_events().rev().take(MAX_SCANNED).filter(is_shown), selected, MAX_ROWS)
    } else if lab.player().world().config().is_service() {
        fold(story, selected, MAX_ROWS)
    } else {
        story.take(MAX_ROWS).map(|recorded| (recorded, 0)).collect()
    };
    let with_count = |(recorded, more)| match (row(recorded), more) {
        (row, 0) => row,
        (row, more) => Row { text: with_repeats(lab.lang(), &row.text, more), ..row },
    };
    Rc::new(folded.into_iter().map(with_count).collect())
}

#[derive(Properties, PartialEq)]
pub struct LogProps {
    /// Newest first.
    pub rows: Rc<Vec<Row>>,
    /// The text to show if there are no rows.
    pub empty: &'static str,
    /// The tooltip of each row.
    pub tooltip: &'static str,
    pub effects: Callback<Effect>,
}

#[component]
pub fn Log(props: &LogProps) -> Html {
    if props.rows.is_empty() {
        return html! { <p class="fine">{ props.empty }</p> };
    }
    html! {
        // The box is laid out in reverse, so that it stays scrolled to the newest event.
        <div class="log"><ol>
            { for props.rows.iter().rev().map(|row| html! {
                <li key={row.order} class={class_list(&[(row.kind.class(), true), ("lit", row.is_cause)])}>
                    <button type="button" title={props.tooltip} aria-current={row.is_highlighted.then_some("true")}
                        onclick={on(&props.effects, Effect::Highlight(Some(row.order)))}>
                        <time>{ clock(row.at.us()) }</time>
                        { row.kind.icon().sized(12) }
                        <span>{ row.text.clone() }</span>
                    </button>
                </li>
            }) }
        </ol></div>
    }
}
