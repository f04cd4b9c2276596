//! The `postMessage` protocol between the lab and the embedding page, version 1.
//!
//! Each message is an object with `"ha-lab": 1`. Commands have the field `do`, and events have `event`. The lab exchanges messages only
//! with its parent window, and only if that has the origin named in the lab's URL.

use ha_lab_engine::scenario::{Action, Target, read_back, to_value};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::measure::Level;
use ha_lab_text as i18n;
use ha_lab_text::Lang;
use ha_lab_view::{RouterKind, StageLayout};
use serde_json::{Value, json};
use wasm_bindgen::JsValue;
use web_sys::MessageEvent;
use web_sys::js_sys::JSON;

use super::Embed;
use crate::browser;
use crate::core::{EMBED_BAR_HEIGHT, Lab, request};

const VERSION: u64 = 1;
/// The maximum length of a command as JSON, in bytes. No valid command is longer.
const MAX_COMMAND_BYTES: usize = 20_000;
/// The maximum number of queued commands.
const MAX_QUEUED: usize = 100;
/// The smallest scale at which the text on the stage is legible.
const MIN_SCALE: f64 = 0.8;

/// The embedding page, and what has been reported to it.
pub struct Host {
    origin: String,
    has_sent_ready: bool,
    failovers: usize,
    /// The number of outages, and whether the last one is over.
    outages: (usize, bool),
    /// In thousandths of a percent.
    availability: Option<u64>,
    /// The level, and the percentage that succeeds while the service is degraded. `None` until it has been reported.
    status: Option<(&'static str, Option<u64>)>,
    height: f64,
    /// The commands that wait for a seek to end, and all that arrived after them.
    queue: Vec<Value>,
}

impl Host {
    pub fn new(origin: String) -> Self {
        Self {
            origin,
            has_sent_ready: false,
            failovers: 0,
            outages: (0, true),
            availability: None,
            status: None,
            height: 0.0,
            queue: Vec::new(),
        }
    }

    /// Posts an event to the embedding page.
    fn post(&self, event: &str, mut payload: Value) {
        payload["ha-lab"] = VERSION.into();
        payload["event"] = event.into();
        let parent = browser::window().parent().ok().flatten();
        let message = JSON::parse(&payload.to_string()).unwrap_or_default();
        // An opaque origin can't be named as the target.
        let origin = if self.origin == "null" { "*" } else { &self.origin };
        if let Some(parent) = parent {
            let _ = parent.post_message(&message, origin);
        }
    }

    /// Posts the events since the last call. After a seek backwards, events are posted again when they happen again.
    pub fn report(&mut self, lab: &Lab, is_over: bool) {
        let (now, recorder) = (lab.player.now(), lab.player.metrics_recorder());
        let height = preferred_height(lab);
        if (height - self.height).abs() > 0.5 {
            self.height = height;
            self.post("size", json!({ "height": height }));
        }
        if !std::mem::replace(&mut self.has_sent_ready, true) {
            self.post("ready", json!({ "at_s": seconds(now) }));
        }
        for failover in recorder.failovers().iter().skip(self.failovers) {
            let layout = &lab.player.world().config().layout;
            let to = to_value(&Target::of(layout, failover.to));
            let name = short_name(layout.part(failover.to));
            let at_s = seconds(failover.at);
            self.post("failover", json!({ "at_s": at_s, "to": to, "name": name, "planned": failover.planned }));
        }
        self.failovers = recorder.failovers().len();
        let incidents = recorder.incidents();
        let last = (incidents.len(), incidents.last().is_none_or(|last| !last.open()));
        if let Some(incident) = incidents.last().filter(|_| last.0 >= self.outages.0 && last != self.outages) {
            let lasted_s = incident.outage_us(now) as f64 / 1e6;
            self.post("outage", json!({ "at_s": seconds(incident.started), "over": last.1, "lasted_s": lasted_s }));
        }
        self.outages = last;
        let share = recorder.metrics(now).availability.time;
        let share =
            share.map(|share| u128::from(share.good) * 100_000 / u128::from(share.all.max(1))).map(|it| it as u64);
        if share != self.availability {
            self.availability = share;
            self.post(
                "availability",
                json!({ "at_s": seconds(now), "percent": share.map(|share| share as f64 / 1e3) }),
            );
        }
        self.report_status(lab);
        if is_over {
            self.post("end", json!({ "at_s": seconds(now) }));
        }
    }

    fn report_status(&mut self, lab: &Lab) {
        let (now, recorder) = (lab.player.now(), lab.player.metrics_recorder());
        let status = recorder.status(now);
        let level = status.map_or("not_measured", |status| status.level.name());
        let degraded = status.filter(|status| status.level == Level::Degraded);
        let percent = degraded.map(|status| i18n::status::whole_percent(status.share));
        if self.status.replace((level, percent)) != Some((level, percent)) {
            let since_s = status.map(|status| seconds(status.since));
            let availability = recorder.run_availability(now).map(|share| (share.fraction() * 1e5).floor() / 1e3);
            let payload = json!({
                "at_s": seconds(now), "status": level, "since_s": since_s, "percent": percent, "availability": availability,
            });
            self.post("status", payload);
        }
    }
}

fn seconds(at: SimTime) -> f64 {
    at.us() as f64 / 1e6
}

/// Returns the height at which a frame of the current width is legible.
fn preferred_height(lab: &Lab) -> f64 {
    let (config, width) = (lab.player.world().config(), lab.plan.width * lab.scale);
    let plan = StageLayout::new(&config.layout, RouterKind::from(&config.router), width / MIN_SCALE, 0.0);
    (plan.height * MIN_SCALE + EMBED_BAR_HEIGHT).ceil()
}

/// Handles a message, if it comes from the embedding page.
pub fn receive(embed: &mut Embed, lab: &mut Lab, event: &MessageEvent) {
    let parent = browser::window().parent().ok().flatten().map(JsValue::from);
    let is_parent = parent.is_some() && event.source().map(JsValue::from) == parent;
    if !is_parent || embed.host.as_ref().is_none_or(|host| event.origin() != host.origin) {
        return;
    }
    let text = JSON::stringify(&event.data()).ok().and_then(|text| text.as_string()).unwrap_or_default();
    let command: Value =
        if text.len() > MAX_COMMAND_BYTES { Value::Null } else { serde_json::from_str(&text).unwrap_or_default() };
    if command["ha-lab"] == VERSION {
        submit(embed, lab, command);
    }
}

/// Runs the commands that were waiting for a seek to end.
pub fn run_queued(embed: &mut Embed, lab: &mut Lab) {
    if !lab.is_seeking() {
        for command in embed.host.as_mut().map(|host| std::mem::take(&mut host.queue)).unwrap_or_default() {
            submit(embed, lab, command);
        }
    }
}

/// Runs a command, or queues it: a kill that follows a seek must happen at the seek's target. A refusal is sent with its reason.
fn submit(embed: &mut Embed, lab: &mut Lab, command: Value) {
    let Some(host) = &mut embed.host else { return };
    let must_wait = match command["do"].as_str() {
        Some("load" | "look") => false,
        Some("kill" | "restart") if lab.is_seeking() => true,
        _ => !host.queue.is_empty(),
    };
    if must_wait && host.queue.len() < MAX_QUEUED {
        return host.queue.push(command);
    }
    let result = if must_wait {
        Err(format!("{MAX_QUEUED} commands are waiting already"))
    } else {
        execute(embed, lab, &command)
    };
    if let (Err(why), Some(host)) = (result, &embed.host) {
        host.post("refused", json!({ "do": command["do"], "why": why }));
    }
    lab.dirty = true;
}

fn execute(embed: &mut Embed, lab: &mut Lab, command: &Value) -> Result<(), String> {
    let field = |name: &str| match &command[name] {
        Value::Null => None,
        Value::String(text) => Some(text.clone()),
        // Six decimals keep the parser from reading the point in 1.125 as a thousands separator.
        Value::Number(number) if number.is_f64() => number.as_f64().map(|number| format!("{number:.6}")),
        other => Some(other.to_string()),
    };
    // The default target is the master.
    let on = || match &command["on"] {
        Value::Null => Ok(Target::Master),
        on => read_back(&on.to_string()).map_err(|_| format!("there is no machine {on}")),
    };
    match command["do"].as_str().unwrap_or_default() {
        "play" => lab.pace.playing = true,
        "pause" => lab.pace.playing = false,
        "seek" => {
            let at_s = command["at_s"].as_f64().filter(|at_s| (0.0..=1e9).contains(at_s)).ok_or("at_s is no time")?;
            lab.seek_far(SimTime::from_us((at_s * 1e6) as u64));
        }
        "kill" => act(lab, Action::MachineCrash { on: on()? })?,
        "restart" => act(lab, Action::Restart { on: on()? })?,
        "load" => {
            if let Some((name, why)) = request::invalid_fields(lab.lang, field).next() {
                return Err(format!("{name}: {why}"));
            }
            let snapshot = request::from_fields(field).map_err(|why| i18n::no_moment(lab.lang, &why))?;
            if let Some(host) = &mut embed.host {
                host.queue.clear();
            }
            embed.load(lab, snapshot);
        }
        "look" => {
            if let Some(theme) = command["theme"].as_str() {
                lab.env.dark = theme == "dark";
            }
            if let Some(lang) = command["lang"].as_str() {
                lab.lang = Lang::from_tag(lang);
            }
        }
        other => return Err(format!("nothing is called '{other}'")),
    }
    Ok(())
}

fn act(lab: &mut Lab, action: Action) -> Result<(), String> {
    lab.player.can(&action).map_err(|why| i18n::unable(lab.lang, &why))?;
    lab.act(action);
    Ok(())
}
