//! Says why a node is not master, and why a client group gets no answer.

use ha_lab_engine::explain::chain::{Chain, End};
use ha_lab_engine::explain::manager;
use ha_lab_engine::scenario::Run;
use ha_lab_sim::{MachineId, Status};
use ha_lab_systems::ha::wait::{Goal, Rule};

use super::master_word;
use crate::analysis::why::chain::{clauses, timer};
use crate::inspector::log::product_rules;
use crate::{Lang, Names};

/// Says why a node is not master or leader, unless it is that, or never can be.
pub fn wait_of_candidate(lang: Lang, run: &Run, node: MachineId, names: &Names) -> Option<String> {
    let (world, chain) = (run.world(), Chain::of_candidate(run, node)?);
    let (name, word) = (names.name(lang, node), master_word(lang, names, node));
    let is_up = |id: &MachineId| world.machine(*id).status() == Status::Up;
    if names.is_scripted && is_up(&node) {
        return Some(names.finish(lang, crate::stage::script::stays_standby(lang, &name)));
    }
    let master = if world.config().members().contains(&node) { manager(world) } else { chain.master(world) };
    let lacks_votes = chain.timer().is_none()
        && chain.needs.iter().any(|need| need.by == node && matches!(need.goal, Goal::Vote(..)));
    let why = ends(lang, &chain, names);
    let first = match master.filter(|master| is_up(master) && is_up(&node)).map(|master| names.name(lang, master)) {
        Some(master) => say!(lang, "{master} is the {word}.", "{master} 是{word}。"),
        None if lacks_votes => say!(lang, "{name} can't get enough votes.", "{name} 得不到足够的票。"),
        None if why.is_some() => return why,
        None => say!(lang, "{name} is not next in line to take over.", "目前轮不到 {name} 接管。"),
    };
    Some(followed_by(lang, names.finish(lang, first), why))
}

/// Says what a client group's requests wait for, if they wait.
pub fn wait_of_clients(lang: Lang, run: &Run, group: MachineId, names: &Names) -> Option<String> {
    let chain = Chain::of_clients(run, group)?;
    let caller = names.name(lang, chain.caller);
    let first = say!(lang, "Requests from {caller} are blocked.", "{caller} 的请求受阻。");
    Some(followed_by(lang, names.finish(lang, first), ends(lang, &chain, names)))
}

fn followed_by(lang: Lang, first: String, second: Option<String>) -> String {
    let Some(second) = second else { return first };
    say!(lang, "{first} {second}", "{first}{second}")
}

/// Describes a chain's faults, rules and timer.
fn ends(lang: Lang, chain: &Chain, names: &Names) -> Option<String> {
    let ends: Vec<_> = chain.ends.iter().copied().filter(|end| matches!(end, End::Fault(..) | End::Rule(..))).collect();
    let text = match (chain.timer(), &ends[..]) {
        (Some((machine, timeout, _)), _) => timer(lang, (machine, timeout), &ends, names),
        (None, []) => return None,
        (None, [.., End::Rule(node, Rule::Product(hold))]) if *node == chain.caller => {
            product_rules::hold(lang, &names.name(lang, *node), *hold, names)
        }
        (None, _) => clauses(lang, &ends, false, names) + words!(lang, ".", "。"),
    };
    Some(names.finish(lang, text))
}
