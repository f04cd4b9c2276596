//! Compares the state diagrams with the transitions that nodes make under random faults and repairs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use ha_lab_engine::scenario::{Run, parse, presets_with_clients};
use ha_lab_sim::{Domain, Event, MachineId, Rng, SimTime, Sink};
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::{Ha, Part};
use ha_lab_test_support::sampling::{on_all_cores, sample_or, seeds, times};
use ha_lab_text::{Lang, Names, Terminology};
use ha_lab_view::forms::actions;
use ha_lab_view::inspector::state_diagram::{Diagram, State, diagram, raft_diagram, zab_diagram};
use ha_lab_view::stage::card::node::only_node;

/// The number of events per run.
const EVENTS: usize = 40_000;
/// With this many seeds, every transition in the diagrams occurs.
const FULL_COVERAGE_SEEDS: u64 = 2_000;

/// Collects notes and machine events, oldest first.
#[derive(Default)]
struct Recorder(Vec<Event<Ha>>);

impl Sink<Ha> for Recorder {
    fn event(&mut self, _: SimTime, _: u64, event: &Event<Ha>) {
        if matches!(event, Event::Note { .. } | Event::Machine { .. }) {
            self.0.push(*event);
        }
    }
}

/// A node that has a diagram.
struct Node {
    id: MachineId,
    terminology: Terminology,
    diagram: Diagram,
    state: Option<State>,
    /// The transitions that it has made since it started.
    made: BTreeSet<(State, State)>,
    /// Its events since it started.
    events: Vec<Event<Ha>>,
}

type Transitions = BTreeMap<&'static str, BTreeSet<(State, State)>>;

fn name(terminology: Terminology) -> &'static str {
    match terminology {
        Terminology::Pair => "master and standby",
        Terminology::Raft => "Raft",
        Terminology::Zab => "Zab",
    }
}

fn drawn(terminology: Terminology) -> Diagram {
    match terminology {
        Terminology::Pair => diagram(352.0),
        Terminology::Raft => raft_diagram(352.0),
        Terminology::Zab => zab_diagram(352.0),
    }
}

/// Runs a built-in scenario with a random action every few seconds, and returns its nodes' transitions.
fn transitions_of(seed: u64) -> Transitions {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 0x7e57, 9);
    let preset = presets_with_clients()[rng.below(presets_with_clients().len() as u64) as usize];
    let scenario = parse(preset.json).expect("built-in scenarios are valid");
    let mut run = Run::new(&scenario, seed);
    let config = run.world().config().clone();
    let names = Names::of(&config);
    let has_diagram = |part: &Part| match part {
        Part::Member(_) => true,
        Part::Data(_) => !config.layout.is_pool() && config.shards() <= 1,
        _ => false,
    };
    let parts = config.layout.parts();
    let mut nodes: Vec<Node> = parts
        .iter()
        .filter(|(_, part)| has_diagram(part))
        .map(|(id, _)| {
            let terminology = names.spoken_by(*id).terminology;
            Node {
                id: *id,
                terminology,
                diagram: drawn(terminology),
                state: None,
                made: BTreeSet::new(),
                events: Vec::new(),
            }
        })
        .collect();
    let mut made = Transitions::new();
    let mut recorder = Recorder::default();
    run.start(&mut recorder);
    let mut next = SimTime::from_us(rng.between(1_000_000, 10_000_000));
    for _ in 0..if nodes.is_empty() { 0 } else { EVENTS } {
        if run.next_at().is_none_or(|at| at > next) {
            run.run_until(next, &mut recorder);
            let mut machine = || parts[rng.below(parts.len() as u64) as usize].0;
            let (on, to) = (machine(), machine());
            let list = match rng.below(4) {
                0 if on != to => actions::between(&config.layout, on, to, &names, Lang::En),
                1 => actions::on_system(&config, scenario.network.zones.len(), &names, Lang::En),
                _ => actions::on_machine(&config, on, Lang::En),
            };
            // Kubernetes' Service has no faults of its own.
            if list.is_empty() {
                continue;
            }
            let amounts = &list[rng.below(list.len() as u64) as usize].amounts;
            // Ignore actions that don't apply in the current state.
            let _ = run.act(&amounts[rng.below(amounts.len() as u64) as usize].1, &mut recorder);
            next = run.now().after(rng.between(10_000, 6_000_000));
        } else {
            run.advance(&mut recorder);
        }
        for node in &mut nodes {
            let process = run.world().machine(node.id).process();
            let state =
                process.and_then(|process| State::of(only_node(process).map_or(process.role(), DataNode::role)));
            let events: Vec<_> = recorder.0.iter().filter(|event| event.machine() == Some(node.id)).copied().collect();
            if events.iter().any(|event| matches!(event, Event::Machine { status, .. } if !status.has_process())) {
                node.state = None;
                node.made.clear();
                node.events.clear();
            }
            if let (Some(before), Some(after)) = (node.state, state)
                && (before != after || !events.is_empty())
            {
                let transitions = node.diagram.went(before, events.iter(), after);
                node.made.extend(&transitions);
                made.entry(name(node.terminology)).or_default().extend(transitions);
            }
            node.events.extend(events);
            // Skip a node that has just started, because it has no previous state.
            if let Some(current) = state.filter(|current| node.state.is_some_and(|before| before != *current)) {
                let highlighted = node.diagram.last_step(current, node.events.iter().rev());
                assert!(
                    highlighted.is_none_or(|transition| node.made.contains(&transition)),
                    "seed {seed}, {}: {highlighted:?} is highlighted but never happened; \
                     again: HALAB_SEED={seed} cargo test --test view state_diagrams -- --include-ignored",
                    preset.name
                );
            }
            node.state = state;
        }
        recorder.0.clear();
    }
    made
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_diagrams_show_exactly_the_transitions_that_nodes_make() {
    let all: Mutex<Transitions> = Mutex::default();
    on_all_cores(seeds(sample_or(20, 60)), |seed| {
        let made = transitions_of(seed);
        let mut all = all.lock().expect("the lock is not poisoned");
        for (kind, transitions) in made {
            for transition in &transitions {
                let diagram = [Terminology::Pair, Terminology::Raft, Terminology::Zab]
                    .into_iter()
                    .find(|terminology| name(*terminology) == kind);
                let arrows = diagram.map(drawn).expect("a kind that has a diagram").arrows;
                let shown = arrows.iter().any(|arrow| (arrow.from, arrow.to) == *transition);
                assert!(
                    shown,
                    "{kind}: the diagram lacks {transition:?}; \
                     again: HALAB_SEED={seed} cargo test --test view state_diagrams -- --include-ignored"
                );
            }
            all.entry(kind).or_default().extend(transitions);
        }
    });
    if times(60) < FULL_COVERAGE_SEEDS {
        return;
    }
    let all = all.into_inner().expect("the lock is not poisoned");
    for terminology in [Terminology::Pair, Terminology::Raft, Terminology::Zab] {
        let never: Vec<_> = drawn(terminology).arrows.into_iter().map(|arrow| (arrow.from, arrow.to)).collect();
        let never: Vec<_> =
            never.into_iter().filter(|transition| !all[name(terminology)].contains(transition)).collect();
        assert!(never.is_empty(), "{}: no node made the transitions {never:?}", name(terminology));
    }
}
