//! Renaming a machine, and keeping all names unique.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{NameOf, Scenario, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::limits::SEATS;
use ha_lab_text::{Lang, Names, edit};

use super::{Change, Edit};

/// The longest name that fits on a card.
pub(super) const MAX_CHARS: usize = 16;

/// Returns the edit that gives a machine the typed name, or its default name if nothing was typed. `None` if nothing would change.
///
/// # Errors
///
/// Returns a sentence that says what is wrong with the name.
pub fn rename(player: &Player, machine: MachineId, typed: &str, lang: Lang) -> Result<Option<Edit>, String> {
    let config = player.world().config();
    let names = Names::in_scenario(player.scenario(), config);
    let default = Names::of(config).heading(lang, machine);
    let typed = tidy(typed);
    let (old, new) = (names.heading(lang, machine), if typed.is_empty() { &default } else { &typed });
    if *new == old {
        return Ok(None);
    }
    if typed.chars().count() > MAX_CHARS {
        return Err(edit::too_long(lang, MAX_CHARS, typed.chars().count()));
    }
    let is_new_name = |name: &str| name.to_lowercase() == new.to_lowercase();
    let has_new_name = |other: MachineId| match names.own(other) {
        Some(own) => is_new_name(own),
        None => {
            Lang::ALL.iter().any(|lang| is_new_name(&names.heading(*lang, other)))
                || is_new_name(&short_name(config.layout.part(other)))
        }
    };
    if names.machines().any(|other| other != machine && has_new_name(other)) {
        return Err(edit::name_taken(lang, new));
    }
    let mut scenario = player.scenario().clone();
    let on = Target::of(&config.layout, machine);
    // Only a node that has yet to be added can still have this name.
    scenario.machines.names.retain(|entry| entry.on != on && !is_new_name(&entry.name));
    if *new != default {
        set_name(&mut scenario, on, new.clone());
    }
    name_future_nodes(&mut scenario);
    if scenario.validate().is_err() {
        return Err(lang.edit().invisible_name.to_owned());
    }
    let title = edit::renaming(lang, &old, new);
    Ok(Some(Edit { change: Change::Names(scenario.machines.names), title, notice: String::new(), starts_over: false }))
}

/// Returns a typed name without surrounding or repeated spaces.
pub(super) fn tidy(typed: &str) -> String {
    typed.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Gives the first free number or letter to each machine whose default name is another machine's custom name.
pub(super) fn keep_names_unique(scenario: &mut Scenario) {
    name_future_nodes(scenario);
    let layout = scenario.layout();
    let defaults: Vec<_> =
        layout.parts().into_iter().map(|(machine, part)| (Target::of(&layout, machine), short_name(part))).collect();
    for (on, default) in &defaults {
        let names = &scenario.machines.names;
        let is_named = |on: Target| names.iter().any(|entry| entry.on == on);
        let is_custom = |name: &str| names.iter().any(|entry| entry.name.eq_ignore_ascii_case(name));
        if !is_named(*on) && is_custom(default) {
            let is_default = |name: &str| defaults.iter().any(|(on, other)| !is_named(*on) && other == name);
            let stem = default.trim_end_matches(|letter: char| letter.is_ascii_digit());
            let mut numbered = (1..=u8::MAX).map(|number| format!("{stem}{number}"));
            if let Some(free) = numbered.find(|name| !is_custom(name) && !is_default(name)) {
                set_name(scenario, *on, free);
            }
        }
    }
    scenario.machines.names.retain(|entry| !defaults.contains(&(entry.on, entry.name.clone())));
}

/// Names a machine that has no custom name.
pub(super) fn set_name(scenario: &mut Scenario, on: Target, name: String) {
    let added = matches!(on, Target::Node(index) if usize::from(index) >= scenario.layout().data.len());
    scenario.machines.names.push(NameOf { on, name, added });
}

/// Gives the first free letter to each node, present or future, whose own letter is another machine's name.
pub(super) fn name_future_nodes(scenario: &mut Scenario) {
    for index in 0..SEATS as u8 {
        let names = &scenario.machines.names;
        let is_named = |index: u8| names.iter().any(|entry| entry.on == Target::Node(index));
        let letter = |index: u8| Names::data(index).to_string();
        let is_taken = |index: u8| names.iter().any(|entry| entry.name.eq_ignore_ascii_case(&letter(index)));
        if !is_named(index) && is_taken(index) {
            // W is the witness.
            let free = (0..b'W' - b'A').find(|other| !is_taken(*other) && (*other > index || is_named(*other)));
            if let Some(free) = free {
                set_name(scenario, Target::Node(index), letter(free));
            }
        }
    }
}
