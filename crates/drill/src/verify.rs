//! Checks that a drill is fair: the outage needs a response, the reference response ends it, the clues identify the cause, and exactly
//! one change to the design prevents it.

use std::sync::LazyLock;

use crate::clue::Signature;
use crate::debrief::REACTION_S;
use crate::file::Error;
use crate::simulation::Simulation;
use crate::{Debrief, Group, LENGTH_S, Message, NEWEST_GENERATOR, Shift, Ticket, catalog};

/// For how long the service must have been healthy at the end of the reference run.
const HEALTHY_S: u32 = 30;

/// The signature of each built-in kind, by its name. A kind has the same clues in every generator.
static KNOWN: LazyLock<Vec<(&str, Signature)>> = LazyLock::new(|| {
    let kinds = catalog::kinds(NEWEST_GENERATOR).iter();
    kinds.filter_map(|kind| Some((kind.name.as_str(), Signature::of(kind)?))).collect()
});

/// Plays a drill without a response, and returns its debrief and everything that makes it unfair.
pub fn verify(ticket: &Ticket) -> Result<(Debrief, Vec<Error>), Error> {
    let debrief = Shift::start(ticket)?.finish(None);
    let problems = [response_problems(&debrief), clue_problems(&debrief), prevention_problems(&debrief)].concat();
    Ok((debrief, problems))
}

fn response_problems(Debrief { drill, alert_s, nothing, reference, .. }: &Debrief) -> Vec<Error> {
    let mut problems = Vec::new();
    if *alert_s <= drill.fault_s {
        problems.push(error!(0, "The alert fires before the fault.", "告警在故障发生之前就触发了。"));
    }
    let places = nothing.monitoring.places();
    for place in drill.places.iter().filter(|place| !places.contains(&place.as_str())) {
        problems.push(error!(0, "The system has no place “{place}”.", "系统中没有“{place}”这个位置。"));
    }
    for order in drill.response.iter().filter(|order| !order.is_possible(&nothing.monitoring)) {
        problems.push(error!(0, "A player can't order “{order}”.", "玩家无法执行“{order}”。"));
    }
    let is_restored =
        reference.monitoring.healthy_since_s().is_some_and(|since_s| since_s + HEALTHY_S <= alert_s + LENGTH_S);
    if !is_restored {
        problems.push(error!(0, "The response doesn't restore the service.", "参考处置没能恢复服务。"));
    }
    if !reference.halves(nothing) {
        let (with, without) = (reference.harm(), nothing.harm());
        problems.push(error!(
            0,
            "The response must halve the harm, but that is {with} with it and {without} without it.",
            "参考处置应使损失至少减半，但处置后为 {with}，不处置为 {without}。"
        ));
    }
    problems
}

fn clue_problems(Debrief { drill, alert_s, nothing, .. }: &Debrief) -> Vec<Error> {
    let (seen, at_s) = (&nothing.monitoring, alert_s + REACTION_S);
    let mut problems = Vec::new();
    for clue in &drill.clues {
        let (name, machine) = (&clue.machine, seen.machine(&clue.machine));
        let is_shown = |group: Group| clue.metric.is_state() || group.metrics().contains(&clue.metric);
        match machine.filter(|machine| is_shown(machine.group)).and_then(|it| Some((it, clue.value(it, at_s)?))) {
            Some((machine, _)) if clue.holds_on(machine, at_s) => {}
            Some((_, value)) => {
                problems.push(error!(
                    clue.line,
                    "The clue doesn't hold: the value is {value}.", "线索不成立：实际值为 {value}。"
                ));
            }
            None => problems.push(error!(
                clue.line,
                "Monitoring shows no such value for {name}.", "监控中没有 {name} 的这项数据。"
            )),
        }
    }
    // No built-in kind has a teacher's log line.
    let has_own_line = seen.feed().iter().any(|(_, line)| matches!(line.message, Message::Own(_)) && line.at_s <= at_s);
    let answers = drill.ticket.possible_answers();
    for (other, signature) in KNOWN.iter().filter(|(name, _)| answers.iter().any(|kind| kind.name == *name)) {
        if *other != drill.cause.id && !has_own_line && signature.contradiction(seen, at_s).is_none() {
            problems.push(error!(0, "The clues of “{other}” fit this outage too.", "“{other}”的线索也符合这次故障。"));
        }
    }
    problems
}

fn prevention_problems(Debrief { drill, alert_s, nothing, .. }: &Debrief) -> Vec<Error> {
    let mut problems = Vec::new();
    for (choice, scenario) in &drill.preventions {
        let outcome = Simulation::new(drill, scenario).finish(alert_s + LENGTH_S);
        let (id, with, without) = (&choice.id, outcome.harm(), nothing.harm());
        if outcome.halves(nothing) != (*id == drill.prevention) {
            problems.push(error!(
                0,
                "The first prevention must halve the harm, and no other. It is {with} with “{id}”, and {without} without it.",
                "第一项预防措施应使损失至少减半，其余各项则不应如此。采用“{id}”后损失为 {with}，不采用为 {without}。"
            ));
        }
    }
    problems
}
