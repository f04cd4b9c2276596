//! The `postMessage` protocol between the lab and the embedding page, version 1.
//!
//! Each message is an object with `"ha-lab": 1`. Commands have the field `do`, and events have `event`. The lab exchanges messages only
//! with its parent window, and only if that has the origin named in the lab's URL.

use ha_lab_engine::scenario::{Target, to_value};
use ha_lab_engine::snapshot::MAX_BYTES;
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::measure::Level;
use ha_lab_text as i18n;
use serde_json::{Value, json};
use wasm_bindgen::JsValue;
use web_sys::MessageEvent;
use web_sys::js_sys::JSON;

use crate::browser;
use crate::core::Lab;

const VERSION: u64 = 1;

/// The embedding page, and what has been reported to it.
pub struct Host {
    origin: String,
    has_sent_ready: bool,
    failovers: usize,
    /// The number of incidents, and whether the last one is over.
    incidents: (u64, bool),
    /// In thousandths of a percent.
    availability: Option<u64>,
    /// The level, and the percentage that succeeds while the service is degraded. `None` until it has been reported.
    status: Option<(&'static str, Option<u64>)>,
    height: f64,
    /// The commands that wait for a seek to end, and all that arrived after them.
    pub queue: Vec<Value>,
}

impl Host {
    pub fn new(origin: String) -> Self {
        Self {
            origin,
            has_sent_ready: false,
            failovers: 0,
            incidents: (0, true),
            availability: None,
            status: None,
            height: 0.0,
            queue: Vec::new(),
        }
    }

    /// Returns the command in a message, if that comes from the embedding page.
    pub fn command_in(&self, event: &MessageEvent) -> Option<Value> {
        let parent = browser::window().parent().ok().flatten().map(JsValue::from)?;
        if event.source().map(JsValue::from) != Some(parent) || event.origin() != self.origin {
            return None;
        }
        let text = JSON::stringify(&event.data()).ok()?.as_string()?;
        if text.len() > MAX_BYTES {
            self.post("refused", json!({ "do": null, "why": format!("the command is longer than {MAX_BYTES} bytes") }));
            return None;
        }
        serde_json::from_str(&text).ok().filter(|command: &Value| command["ha-lab"] == VERSION)
    }

    /// Posts the height that the frame needs, if that has changed.
    pub fn report_height(&mut self, height: f64) {
        // A hidden frame has no width, and so no meaningful height.
        if browser::viewport().0 > 0.0 && (height - self.height).abs() > 1.5 {
            self.height = height;
            self.post("size", json!({ "height": height }));
        }
    }

    /// Posts an event to the embedding page.
    pub fn post(&self, event: &str, mut payload: Value) {
        payload["ha-lab"] = VERSION.into();
        payload["event"] = event.into();
        let parent = browser::window().parent().ok().flatten();
        let message = JSON::parse(&payload.to_string()).unwrap_or_default();
        // An opaque origin can't be named as the target.
        let origin = if ["null", "file://"].contains(&self.origin.as_str()) { "*" } else { &self.origin };
        if let Some(parent) = parent {
            let _ = parent.post_message(&message, origin);
        }
    }

    /// Posts the events since the last call. After a seek backwards, events are posted again when they happen again.
    pub fn report(&mut self, lab: &Lab, is_over: bool) {
        let (now, recorder) = (lab.player().now(), lab.player().metrics_recorder());
        if !std::mem::replace(&mut self.has_sent_ready, true) {
            self.post("ready", json!({ "at_s": seconds(now) }));
        }
        for failover in recorder.failovers().iter().skip(self.failovers) {
            let layout = &lab.player().world().config().layout;
            let to = to_value(&Target::of(layout, failover.to));
            let name = short_name(layout.part(failover.to));
            let at_s = seconds(failover.at);
            self.post("failover", json!({ "at_s": at_s, "to": to, "name": name, "planned": failover.planned }));
        }
        self.failovers = recorder.failovers().len();
        let incident = recorder.latest_incident(now);
        let last = incident.map_or((0, true), |incident| (incident.number, incident.ended.is_some()));
        if let Some(incident) = incident.filter(|_| last.0 >= self.incidents.0 && last != self.incidents) {
            let lasted_s = incident.length_us() as f64 / 1e6;
            self.post("outage", json!({ "at_s": seconds(incident.started), "over": last.1, "lasted_s": lasted_s }));
        }
        self.incidents = last;
        let share = recorder.run_availability(now);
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
        let (now, recorder) = (lab.player().now(), lab.player().metrics_recorder());
        let status = recorder.status(now);
        let level = status.map_or("not_measured", |status| status.level.name());
        let degraded = status.filter(|status| status.level == Level::Degraded);
        let percent = degraded.map(|status| i18n::results::status::whole_percent(status.share));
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
