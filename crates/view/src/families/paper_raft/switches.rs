//! The stage's switches that change the scenario.

use ha_lab_engine::families::paper_raft::SafetyRule;
use ha_lab_engine::scenario::{Network, Scenario, Setup};

/// Returns the scenario with a safety rule left out, or put back.
pub fn toggle_rule(old: &Scenario, rule: SafetyRule) -> Scenario {
    let mut scenario = old.clone();
    if let Setup::PaperRaft(raft) = &mut scenario.system {
        let is_left_out = |other: &SafetyRule| raft.without.contains(other) != (*other == rule);
        raft.without = SafetyRule::ALL.into_iter().filter(is_left_out).collect();
    }
    scenario.forget_story_of(old);
    scenario
}

/// Returns the scenario that plays by itself instead of by hand, or the reverse. Its steps don't carry over.
pub fn toggle_by_hand(old: &Scenario) -> Scenario {
    let mut scenario = Scenario { network: Network::default(), ..old.clone() };
    if let Setup::PaperRaft(raft) = &mut scenario.system {
        raft.by_hand ^= true;
    }
    scenario.faults.scheduled.clear();
    scenario.forget_story_of(old);
    scenario
}
