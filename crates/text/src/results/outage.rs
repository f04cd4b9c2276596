//! Short texts about the state of the service and its outages.

use ha_lab_systems::measure::{Cause, Health, State};

use crate::{Label, Lang, clock};

/// Returns the label of an outage's cause.
pub fn cause(lang: Lang, cause: Cause) -> &'static Label {
    let figures = lang.metric_labels();
    match cause {
        Cause::Fault => &figures.cause_fault,
        Cause::Planned => &figures.cause_planned,
        Cause::Overload => &figures.cause_overload,
        Cause::FalseAlarm => &figures.cause_false_alarm,
        Cause::Unknown => &figures.cause_unknown,
    }
}

/// Describes the current health of the service in a word or two.
pub fn live(lang: Lang, live: Health) -> String {
    let texts = lang.texts();
    match live {
        Health::Up => texts.served.into(),
        Health::Unanswered { since } => {
            let since = clock(since.us());
            say!(lang, "unanswered since {since}", "{since} 起暂无响应")
        }
        Health::Failing => texts.failing.into(),
        Health::PartlyDown => texts.timeline_partly.into(),
        Health::Down => texts.down.into(),
    }
}

/// Returns the name of a state on the timeline.
pub fn state(lang: Lang, state: State) -> &'static str {
    let texts = lang.texts();
    match state {
        State::Up => texts.timeline_up,
        State::PartlyDown => texts.timeline_partly,
        State::ReadsOnly => texts.timeline_reads_only,
        State::WritesOnly => texts.timeline_writes_only,
        State::Down => texts.timeline_down,
        State::SplitBrain => texts.split_brain_now,
    }
}
