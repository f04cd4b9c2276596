//! What is said between the lab and the page around it, in messages of version 1.
//!
//! Each message is an object with `"ha-lab": 1`. Those from outside have `do`, those from here `event`. Whoever is not the page
//! around, or has another origin than the address said, is not heard and is told nothing.

use ha_lab_engine::scenario::{Action, Target, read_back, to_value};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_text::{self as i18n, Lang};
use serde_json::{Value, json};
use wasm_bindgen::JsValue;
use web_sys::MessageEvent;
use web_sys::js_sys::JSON;

use super::begin_with;
use crate::browser;
use crate::lab::{Lab, misread, written};

/// The version that is spoken.
const VERSION: u64 = 1;
/// Nothing that can be asked for is longer, in letters.
const LONGEST: usize = 20_000;
/// Most commands that wait.
const WAITING: usize = 100;

/// The page around.
pub struct Host {
    origin: String,
    is_greeted: bool,
    failovers: usize,
    /// How many outages there were, and whether the last one is over.
    outages: (usize, bool),
    /// Thousandths of a percent.
    availability: Option<u64>,
    height: f64,
    /// Commands for the moment to which the lab is on its way, and all that came after them.
    waiting: Vec<Value>,
}

impl Host {
    pub fn new(origin: String) -> Self {
        Self {
            origin,
            is_greeted: false,
            failovers: 0,
            outages: (0, true),
            availability: None,
            height: 0.0,
            waiting: Vec::new(),
        }
    }

    /// Says something.
    fn say(&self, event: &str, mut what: Value) {
        what["ha-lab"] = VERSION.into();
        what["event"] = event.into();
        let parent = browser::window().parent().ok().flatten();
        let message = JSON::parse(&what.to_string()).unwrap_or_default();
        // A page without an origin cannot be named.
        let origin = if self.origin == "null" { "*" } else { &self.origin };
        if let Some(parent) = parent {
            let _ = parent.post_message(&message, origin);
        }
    }

    /// Tells what is new. What was seen before the playhead went back is told again when it happens again.
    pub fn tell(&mut self, lab: &Lab, is_over: bool) {
        let (now, ledger) = (lab.player.now(), lab.player.ledger());
        let height = lab.wanted_height();
        if (height - self.height).abs() > 0.5 {
            self.height = height;
            self.say("size", json!({ "height": height }));
        }
        if !std::mem::replace(&mut self.is_greeted, true) {
            self.say("ready", json!({ "at_s": seconds(now) }));
        }
        for failover in ledger.failovers().iter().skip(self.failovers) {
            let layout = &lab.player.world().config().layout;
            let to = to_value(&Target::of(layout, failover.to));
            let name = short_name(layout.part(failover.to));
            let at_s = seconds(failover.at);
            self.say("failover", json!({ "at_s": at_s, "to": to, "name": name, "planned": failover.planned }));
        }
        self.failovers = ledger.failovers().len();
        let incidents = ledger.incidents();
        let last = (incidents.len(), incidents.last().is_none_or(|last| !last.open()));
        if let Some(incident) = incidents.last().filter(|_| last.0 >= self.outages.0 && last != self.outages) {
            let lasted_s = incident.outage_us(now) as f64 / 1e6;
            self.say("outage", json!({ "at_s": seconds(incident.started), "over": last.1, "lasted_s": lasted_s }));
        }
        self.outages = last;
        let share = ledger.figures(now).availability.time;
        let share =
            share.map(|share| u128::from(share.good) * 100_000 / u128::from(share.all.max(1))).map(|it| it as u64);
        if share != self.availability {
            self.availability = share;
            self.say("availability", json!({ "at_s": seconds(now), "percent": share.map(|share| share as f64 / 1e3) }));
        }
        if is_over {
            self.say("end", json!({ "at_s": seconds(now) }));
        }
    }
}

fn seconds(at: SimTime) -> f64 {
    at.us() as f64 / 1e6
}

/// Does what a message asks for, if it comes from the page around. What cannot be done is answered with the reason.
#[inline(never)]
pub fn hear(lab: &mut Lab, event: &MessageEvent) {
    let Some(host) = lab.embed.as_ref().and_then(|embed| embed.host.as_ref()) else { return };
    let parent = browser::window().parent().ok().flatten().map(JsValue::from);
    let is_parent = parent.is_some() && event.source().map(JsValue::from) == parent;
    if !is_parent || event.origin() != host.origin {
        return;
    }
    let text = JSON::stringify(&event.data()).ok().and_then(|text| text.as_string()).unwrap_or_default();
    let said: Value = if text.len() > LONGEST { Value::Null } else { serde_json::from_str(&text).unwrap_or_default() };
    if said["ha-lab"] != VERSION {
        return;
    }
    take(lab, said);
}

/// Does what has waited, once the lab is there.
pub fn catch_up(lab: &mut Lab) {
    if !lab.is_on_its_way() {
        for said in host_of(lab).map(|host| std::mem::take(&mut host.waiting)).unwrap_or_default() {
            take(lab, said);
        }
    }
}

fn host_of(lab: &mut Lab) -> Option<&mut Host> {
    lab.embed.as_mut()?.host.as_mut()
}

/// Obeys, now or in its turn: a kill after a seek happens where that leads.
fn take(lab: &mut Lab, said: Value) {
    let is_on_its_way = lab.is_on_its_way();
    let Some(host) = host_of(lab) else { return };
    let waits = match said["do"].as_str() {
        Some("load" | "look") => false,
        Some("kill" | "restart") if is_on_its_way => true,
        _ => !host.waiting.is_empty(),
    };
    if waits && host.waiting.len() < WAITING {
        return host.waiting.push(said);
    }
    let done = if waits { Err(format!("{WAITING} commands are waiting already")) } else { obey(lab, &said) };
    if let (Err(why), Some(host)) = (done, host_of(lab)) {
        host.say("refused", json!({ "do": said["do"], "why": why }));
    }
    lab.dirty = true;
}

fn obey(lab: &mut Lab, said: &Value) -> Result<(), String> {
    let field = |name: &str| match &said[name] {
        Value::Null => None,
        Value::String(text) => Some(text.clone()),
        // 1.125 is not to be taken for thousands.
        Value::Number(number) if number.is_f64() => number.as_f64().map(|number| format!("{number:.6}")),
        other => Some(other.to_string()),
    };
    // Whoever is not named is the master.
    let on = || match &said["on"] {
        Value::Null => Ok(Target::Master),
        on => read_back(&on.to_string()).map_err(|_| format!("there is no machine {on}")),
    };
    match said["do"].as_str().unwrap_or_default() {
        "play" => lab.pace.playing = true,
        "pause" => lab.pace.playing = false,
        "seek" => {
            let at_s = said["at_s"].as_f64().filter(|at_s| (0.0..=1e9).contains(at_s)).ok_or("at_s is no time")?;
            lab.set_out(SimTime::from_us((at_s * 1e6) as u64));
        }
        "kill" => act(lab, Action::MachineCrash { on: on()? })?,
        "restart" => act(lab, Action::Restart { on: on()? })?,
        "load" => {
            if let Some((name, why)) = misread(lab.lang, field).next() {
                return Err(format!("{name}: {why}"));
            }
            let moment = written(field).map_err(|why| i18n::no_moment(lab.lang, &why))?;
            if let Some(host) = host_of(lab) {
                host.waiting.clear();
            }
            begin_with(lab, moment);
        }
        "look" => {
            if let Some(theme) = said["theme"].as_str() {
                lab.wear(theme == "dark");
            }
            if let Some(lang) = said["lang"].as_str() {
                lab.speak_in(Lang::from_tag(lang));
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
