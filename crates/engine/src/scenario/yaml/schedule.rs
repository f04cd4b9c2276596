//! The key `events`: the times of events, and the schedule that they compile to.

use ha_lab_systems::ha::action::SCHEDULED;
use ha_lab_typed::Path;
use ha_lab_typed::yaml::{Content, Entry, Node};
use serde_json::{Value, json};

use super::compile::Compiler;
use super::event;
use super::mistake::{MistakeKind, Noun, Wanted, summary};
use super::partitions::WrittenPartition;
use super::schema::names_in;
use super::units::Unit;
use super::values::field_named;
use crate::scenario::cue::MAX_CUES;
use crate::scenario::ranges::LONGEST;
use crate::scenario::{Cue, STEP_US, Scheduled, to_value};

/// How long a run goes on after an event that is in its last quarter or later. It covers a failover with a 30 s lease.
const AFTERMATH_US: u64 = 45_000_000;

/// Returns the length of a run that has these events and no `until`.
pub(super) fn implied_until_us(default_us: u64, events: &[Scheduled], cues: &[Cue]) -> u64 {
    let late = events.iter().map(|event| event.span_us().1).filter(|at_us| *at_us > default_us / 4 * 3);
    let ends = late.map(|at_us| at_us.saturating_add(AFTERMATH_US)).chain(cues.iter().map(Cue::needed_until_us));
    ends.fold(default_us, u64::max).min(LONGEST.unsigned_abs())
}

/// The time of an event.
#[derive(Clone, Copy, Debug)]
pub(super) enum Time {
    At(i64),
    /// A random instant in this range.
    Between(i64, i64),
}

impl Time {
    fn read(text: &str) -> Result<Self, MistakeKind> {
        let one = |text: &str| Unit::Microseconds.read("events", text.trim());
        let range = ["..", " to ", "-", "–", "~", "～", "到"].iter().find_map(|separator| text.split_once(separator));
        match range.filter(|(from, _)| !from.is_empty()) {
            Some((from, to)) => Ok(Self::Between(one(from)?, one(to)?)),
            None => one(text).map(Self::At),
        }
    }

    /// Returns the schedule's entries for an event at this time.
    pub(super) fn entries(self, event: &event::Event) -> Result<Vec<Value>, MistakeKind> {
        let mut entries: Vec<Value> = event.actions.iter().map(|action| self.entry(&to_value(action))).collect();
        if let Some((duration_us, actions)) = &event.end {
            let Self::At(at_us) = self else { return Err(MistakeKind::DurationWithoutTime) };
            let end = Self::At(at_us.saturating_add_unsigned(*duration_us));
            entries.extend(actions.iter().map(|action| end.entry(&to_value(action))));
        }
        Ok(entries)
    }

    fn entry(self, action: &Value) -> Value {
        match self {
            Self::At(at_us) => json!({ "at_us": at_us, "do": action }),
            Self::Between(from_us, to_us) => json!({ "between_us": [from_us, to_us], "do": action }),
        }
    }
}

/// Reads the key of an event: a time, `on promotion`, or `on promotion after 20s`.
fn read_key(key: &str) -> Result<(Time, Option<&'static str>), MistakeKind> {
    let lowercase = key.to_ascii_lowercase();
    let Some(rest) = lowercase.strip_prefix("on ") else { return Ok((Time::read(key)?, None)) };
    let (name, time) = rest.split_once(" after ").unwrap_or((rest, "0s"));
    let name = match name.trim() {
        "failover" => "promotion",
        "kill" => "crash",
        other => other,
    };
    let triggers = names_in(&Path::of("captions[0].on"));
    let trigger = field_named(name.trim_end_matches('s'), triggers)
        .ok_or_else(|| MistakeKind::unknown(Noun::Choice, name, triggers))?;
    Ok((Time::At(Unit::Microseconds.read("events", time.trim())?), Some(trigger)))
}

/// Splits an event that is in quotes as a whole, such as `"5s: kill A"`, into its key and its action.
fn quoted_event(item: &Node, may_lack_time: bool) -> Option<(&str, Node)> {
    let Content::Quoted(text) = &item.content else { return None };
    // A time such as 1:30 has a colon of its own, which a digit follows.
    let is_separator =
        |(at, colon): &(usize, &str)| !text[at + colon.len()..].starts_with(|ch: char| ch.is_ascii_digit());
    let (at, colon) = text.match_indices([':', '：']).find(is_separator)?;
    let (key, action) = (&text[..at], &text[at + colon.len()..]);
    let action = Node { line: item.line, content: Content::Plain(action.trim().to_owned()) };
    (!may_lack_time || read_key(key.trim()).is_ok()).then_some((key.trim(), action))
}

/// The events that were compiled so far.
struct Schedule {
    entries: Vec<Value>,
    cues: Vec<Value>,
    /// The events that read a role as the machine that has it at the start.
    first_holders: Vec<FirstHolder>,
    partitions: Vec<WrittenPartition>,
}

struct FirstHolder {
    line: usize,
    /// The index of the event's first entry.
    index: usize,
    /// The event with the machine's name.
    example: String,
}

impl Compiler {
    /// Compiles the events. They replace the document's schedule, unless `keeps_schedule` or all of them are cues.
    pub(super) fn events(&mut self, Entry { key, value, .. }: &Entry, keeps_schedule: bool, has_until: bool) {
        let earlier = self.document["faults"]["scheduled"].as_array().filter(|_| keeps_schedule);
        let cues = self.document["captions"].as_array().cloned().unwrap_or_default();
        let entries = earlier.cloned().unwrap_or_default();
        let mut schedule = Schedule { entries, cues, first_holders: Vec::new(), partitions: Vec::new() };
        let items = match &value.content {
            Content::List(items) => &items[..],
            Content::Empty => &[],
            _ => std::slice::from_ref(value),
        };
        let is_by_hand = self.scenario().is_by_hand();
        for item in items {
            if self.is_full() {
                break;
            }
            let fields = names_in(&Path::of("faults.scheduled[0]"));
            let long_form = item.get("at").and_then(Node::text).zip(item.get("do"));
            match (item.entries(), long_form) {
                (Some([first, _]), Some((time, action))) => self.timed(first.line, time, action, &mut schedule),
                (Some(entries), _) if entries.iter().any(|entry| field_named(&entry.key, fields).is_some()) => {
                    let entry = self.value(key, item, &entry_path(&schedule.entries));
                    schedule.entries.extend(entry);
                }
                (Some(entries), _) => {
                    for Entry { line, key, value, .. } in entries {
                        self.timed(*line, key, value, &mut schedule);
                    }
                }
                (None, _) if let Some((time, action)) = quoted_event(item, is_by_hand) => {
                    self.timed(item.line, time, &action, &mut schedule);
                }
                (None, _) if is_by_hand && item.text().is_some() => {
                    let last_us = schedule.entries.iter().filter_map(|entry| entry["at_us"].as_u64()).max();
                    let time = Unit::Microseconds.write((last_us.unwrap_or(0) + STEP_US).cast_signed());
                    self.timed(item.line, &time, item, &mut schedule);
                }
                (None, _) => self.report(item.line, || MistakeKind::node(key, item, Wanted::Event)),
            }
        }
        let has_only_cues = schedule.entries.is_empty() && !schedule.cues.is_empty();
        let cues = (!schedule.cues.is_empty()).then_some(("captions", schedule.cues));
        for (field, list) in cues.into_iter().chain((!has_only_cues).then_some(("faults.scheduled", schedule.entries)))
        {
            self.record(&Path::of(field), value.line, key, &list.len().to_string());
            self.set(&Path::of(field), list.into());
        }
        self.combine_partitions(&schedule.partitions);
        for first_holder in schedule.first_holders {
            self.check_first_holder(first_holder);
        }
        if !has_until {
            let scenario = self.scenario();
            let events = if has_only_cues { &[] } else { &scenario.faults.scheduled[..] };
            self.document["until_us"] = implied_until_us(scenario.until_us, events, &scenario.captions).into();
        }
    }

    /// Reports an event that follows another one, which may have moved the role.
    fn check_first_holder(&mut self, FirstHolder { line, index, example }: FirstHolder) {
        let events = self.scenario().faults.scheduled;
        let first = events.iter().enumerate().min_by_key(|(_, event)| event.span_us().0);
        if first.is_some_and(|(first, _)| first != index) {
            self.report(line, || MistakeKind::DurationOfRole(example));
        }
    }

    /// Compiles `TIME: ACTION`, or a time with a list of actions.
    fn timed(&mut self, line: usize, key: &str, value: &Node, schedule: &mut Schedule) {
        let Some((time, trigger)) = self.check(line, read_key(key)) else { return };
        let actions =
            if let Content::List(actions) = &value.content { &actions[..] } else { std::slice::from_ref(value) };
        for action in actions {
            if schedule.entries.len() > SCHEDULED || schedule.cues.len() > MAX_CUES || self.is_full() {
                return;
            }
            if self.cue((line, key), (time, trigger), action, &mut schedule.cues) {
                if schedule.cues.len() > MAX_CUES {
                    self.report(action.line, || MistakeKind::TooManyCaptions(MAX_CUES));
                }
                continue;
            }
            if trigger.is_some() {
                let (found, example) = (format!("{key}: {}", summary(action)), format!("{key}: say \"…\""));
                return self.report(action.line, || MistakeKind::Usage { found, example });
            }
            let entries = self.entries(key, time, action, schedule);
            self.warn_of_names(action.line);
            for entry in self.check(action.line, entries).unwrap_or_default() {
                let path = entry_path(&schedule.entries);
                self.record(&path, line, "events", key);
                if let Some(text) = action.text() {
                    self.record(&path.key("do"), action.line, text.split_whitespace().next().unwrap_or(text), text);
                }
                schedule.entries.push(entry);
            }
            if schedule.entries.len() > SCHEDULED {
                self.report(action.line, || MistakeKind::TooManyActions(SCHEDULED));
            }
        }
    }

    /// Compiles a caption or a highlight, as a line or a mapping. Returns false if the event is neither.
    fn cue(
        &mut self,
        (line, key): (usize, &str),
        (time, trigger): (Time, Option<&str>),
        event: &Node,
        cues: &mut Vec<Value>,
    ) -> bool {
        let path = Path::of("captions").index(cues.len());
        let text = event.text().unwrap_or_default();
        let cue = if let Some(cue) = event::cue::parse(text, &self.directory) {
            self.warn_of_names(event.line);
            self.record(&path, event.line, text.split_whitespace().next().unwrap_or(text), text);
            self.check(event.line, cue).map(|cue| to_value(&cue))
        } else if event::cue::VERBS.iter().any(|verb| event.get(verb).is_some()) {
            self.value(key, event, &path)
        } else {
            return false;
        };
        if let Some(mut cue) = cue {
            let (Time::At(at_us) | Time::Between(at_us, _)) = time;
            cue["at_us"] = at_us.into();
            if let Some(trigger) = trigger {
                cue["on"] = trigger.into();
            }
            self.record(&path.key("at_us"), line, "events", key);
            if let Time::Between(_, end_us) = time {
                if cue.get("for_us").is_some() {
                    self.report(line, || MistakeKind::DurationWithoutTime);
                }
                cue["for_us"] = end_us.saturating_sub(at_us).into();
            }
            cues.push(cue);
        }
        true
    }

    /// Returns the schedule's entries for one action.
    fn entries(
        &mut self,
        key: &str,
        time: Time,
        action: &Node,
        schedule: &mut Schedule,
    ) -> Result<Vec<Value>, MistakeKind> {
        if action.content == Content::Empty {
            return Err(MistakeKind::node(key, action, Wanted::OneAction));
        }
        let Some(text) = action.text() else {
            let path = entry_path(&schedule.entries).key("do");
            return Ok(self.value(key, action, &path).iter().map(|action| time.entry(action)).collect());
        };
        let event = event::parse(text, &self.directory)?;
        let entries = time.entries(&event)?;
        self.written.push((time, text.to_owned()));
        schedule.partitions.extend(WrittenPartition::of(&event, text, action.line, schedule.entries.len()));
        if let Some(example) = event.without_roles {
            schedule.first_holders.push(FirstHolder { line: action.line, index: schedule.entries.len(), example });
        }
        Ok(entries)
    }
}

/// Returns the path of the schedule's next entry.
fn entry_path(schedule: &[Value]) -> Path {
    Path::of("faults.scheduled").index(schedule.len())
}
