//! The commands of the embedding page. Their refusals are for its author, and those about the protocol are in English.

use ha_lab_engine::scenario::{Action, Target, read_back, read_event};
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, read_error, unable_among};
use ha_lab_view::forms::number_input::NumberInput;
use serde_json::{Value, json};

use super::{Embed, Request, warn};
use crate::core::{Lab, request};

/// The maximum number of queued commands.
const MAX_QUEUED: usize = 100;

/// Runs the commands that were waiting for a seek to end.
pub fn run_queued(embed: &mut Embed, lab: &mut Lab) {
    if !lab.is_seeking() {
        for command in embed.host.as_mut().map_or_default(|host| std::mem::take(&mut host.queue)) {
            submit(embed, lab, command);
        }
    }
}

/// Runs a `load` command that was waiting for the code of its system. Then it submits the commands that have followed it.
pub fn resume(embed: &mut Embed, lab: &mut Lab, command: &Value) {
    let later = embed.host.as_mut().map_or_default(|host| std::mem::take(&mut host.queue));
    for command in [command.clone()].into_iter().chain(later) {
        submit(embed, lab, command);
    }
}

/// Runs a command, or queues it: a kill that follows a seek must happen at the seek's target. A refusal is sent with its reason.
pub fn submit(embed: &mut Embed, lab: &mut Lab, command: Value) {
    let Some(host) = &mut embed.host else { return };
    let must_wait = match command["do"].as_str() {
        Some("load" | "look") => false,
        Some("kill" | "restart" | "act") if lab.is_seeking() => true,
        _ => !host.queue.is_empty() || embed.postponed.is_some(),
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
        warn(&format!("{}: {why}", command["do"]));
        host.post("refused", json!({ "do": command["do"], "why": why }));
    }
    lab.request_render();
}

fn execute(embed: &mut Embed, lab: &mut Lab, command: &Value) -> Result<(), String> {
    let name = command["do"].as_str().unwrap_or_default();
    if let Some(why) = embed.failure.as_ref().filter(|_| !matches!(name, "load" | "look")) {
        return Err(why.clone());
    }
    match name {
        "play" => lab.play(),
        "pause" => lab.pause(),
        "seek" => lab.seek_far(time(lab.lang(), &command["at_s"])?),
        "kill" | "restart" => act(lab, machine_actions(lab, name, &command["on"])?)?,
        "act" => act(lab, actions(lab, &command["action"])?)?,
        "load" => load(embed, lab, command)?,
        "look" => {
            super::look::apply(&|name| command[name].as_str().map(str::to_owned));
            if let Some(theme) = command["theme"].as_str() {
                lab.switch_theme(theme == "dark");
            }
            if let Some(lang) = command["lang"].as_str() {
                lab.switch_language(Lang::from_tag(lang));
                embed.page_language = Some(lang.to_owned());
            }
        }
        other => return Err(format!("there is no command '{other}'")),
    }
    Ok(())
}

fn load(embed: &mut Embed, lab: &mut Lab, command: &Value) -> Result<(), String> {
    let field = |name: &str| match &command[name] {
        Value::Null => None,
        Value::String(text) => Some(text.clone()),
        // Six decimals keep the parser from reading the point in 1.125 as a thousands separator.
        Value::Number(number) if number.is_f64() => number.as_f64().map(|number| format!("{number:.6}")),
        other => Some(other.to_string()),
    };
    if let Some((name, why)) = request::invalid_fields(lab.lang(), field).next() {
        return Err(format!("{name}: {why}"));
    }
    if let Some(host) = &mut embed.host {
        host.queue.clear();
    }
    let Some(source) = embed.read(lab, &field, Request::Command(command.clone()))? else { return Ok(()) };
    let plays = embed.autoplay.unwrap_or(!source.snapshot.session.scenario.is_by_hand());
    if source.plays_until.is_some() && plays && !lab.env().reduced_motion {
        lab.play();
    }
    embed.load(lab, source);
    Ok(())
}

/// Reads a number of seconds, or a time with units.
fn time(lang: Lang, at: &Value) -> Result<SimTime, String> {
    if let Value::String(text) = at {
        let complaint = || format!("at_s: {}", NumberInput::TIME.complaint(lang, text).unwrap_or_default());
        return NumberInput::TIME.read(text).map(SimTime::from_us).ok_or_else(complaint);
    }
    let seconds = at.as_f64().filter(|seconds| (0.0..=1e9).contains(seconds));
    let seconds = seconds.ok_or_else(|| format!("at_s: {at} is not a time from 0 to 1e9 seconds"))?;
    Ok(SimTime::from_us((seconds * 1e6) as u64))
}

/// Returns the actions that kill or restart a target as in JSON, or the machines of a name. The default is the master.
fn machine_actions(lab: &Lab, verb: &str, on: &Value) -> Result<Vec<Action>, String> {
    let target = if on.is_null() { Some(Target::Master) } else { read_back(&on.to_string()).ok() };
    match (target, on) {
        (Some(on), _) => Ok(vec![if verb == "kill" { Action::MachineCrash { on } } else { Action::Restart { on } }]),
        (None, Value::String(name)) => event(lab, &format!("{verb} {name}")),
        (None, _) => Err(format!("there is no machine {on}")),
    }
}

/// Reads an action as in JSON, or an event as in YAML.
fn actions(lab: &Lab, action: &Value) -> Result<Vec<Action>, String> {
    match (read_back(&action.to_string()), action) {
        (Ok(action), _) => Ok(vec![action]),
        (Err(_), Value::String(text)) => event(lab, text),
        (Err(why), _) => Err(format!("{action} is not an action: {why}")),
    }
}

fn event(lab: &Lab, text: &str) -> Result<Vec<Action>, String> {
    read_event(text, lab.player().scenario()).map_err(|error| read_error(lab.lang(), &error))
}

/// Applies the actions that are possible. It fails only if none is, because a group may have a machine that is down already.
pub fn act(lab: &mut Lab, actions: Vec<Action>) -> Result<(), String> {
    let mut results = Vec::new();
    for action in actions {
        let result = lab.player().can(&action).map(drop).map_err(|why| unable_among(lab.lang(), &why, lab.names()));
        results.push(result.map(|()| lab.act(action)));
    }
    results.into_iter().reduce(|first, next| first.or_else(|why| next.map_err(|_| why))).unwrap_or(Ok(()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(lab: &mut Lab, command: &Value) -> Result<(), String> {
        let result = execute(&mut Embed::default(), lab, command);
        lab.advance(0, None);
        result
    }

    #[test]
    fn commands_take_names_units_events_and_json() {
        let mut lab = Lab::with_builtin("crash");
        for command in [
            json!({ "do": "seek", "at_s": "1s 500ms" }),
            json!({ "do": "kill", "on": "B" }),
            json!({ "do": "restart", "on": { "node": 1 } }),
            json!({ "do": "act", "action": "cut a c" }),
            json!({ "do": "act", "action": "heal" }),
            json!({ "do": "act", "action": { "freeze": { "on": "master" } } }),
        ] {
            assert_eq!(run(&mut lab, &command), Ok(()), "{command}");
        }
        let actions = lab.player().actions();
        assert_eq!(actions[0], (SimTime::from_us(1_500_000), Action::MachineCrash { on: Target::Node(1) }));
        assert_eq!(actions.len(), 5);
    }

    #[test]
    fn a_refusal_names_its_cause() {
        for (command, cause) in [
            (json!({ "do": "seek", "at_s": "soon" }), "soon"),
            (json!({ "do": "kill", "on": "nobody" }), "nobody"),
            (json!({ "do": "act", "action": "kil a" }), "kill"),
            (json!({ "do": "act", "action": { "freze": {} } }), "freze"),
        ] {
            let why = run(&mut Lab::with_builtin("crash"), &command).unwrap_err();
            assert!(why.contains(cause), "{why}");
        }
    }
}
