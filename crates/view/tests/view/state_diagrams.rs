//! The state diagrams of the inspector beside what nodes do when somebody breaks and mends things at random.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use ha_lab_engine::scenario::{Run, parse, presets};
use ha_lab_sim::{Domain, Event, MachineId, Rng, SimTime, Sink};
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::{Ha, Part};
use ha_lab_test_support::sampling::{on_all_cores, seeds, times};
use ha_lab_text::{Dialect, Lang, Names};
use ha_lab_view::{Diagram, State, actions, diagram, only_node, raft_diagram, zab_diagram};

/// Events of one run.
const EVENTS: usize = 40_000;
/// From so many seeds on every way of the diagrams has been gone.
const ENOUGH: u64 = 2_000;

/// What was said, oldest first.
#[derive(Default)]
struct Heard(Vec<Event<Ha>>);

impl Sink<Ha> for Heard {
    fn event(&mut self, _: SimTime, _: u64, event: &Event<Ha>) {
        if matches!(event, Event::Note { .. } | Event::Machine { .. }) {
            self.0.push(*event);
        }
    }
}

/// A node that has a diagram.
struct Node {
    id: MachineId,
    dialect: Dialect,
    diagram: Diagram,
    state: Option<State>,
    /// The ways that it has gone since it was started.
    gone: BTreeSet<(State, State)>,
    /// All that it said since it was started.
    said: Vec<Event<Ha>>,
}

type Gone = BTreeMap<&'static str, BTreeSet<(State, State)>>;

fn name(dialect: Dialect) -> &'static str {
    match dialect {
        Dialect::Pair => "master and standby",
        Dialect::Raft => "Raft",
        Dialect::Zab => "Zab",
    }
}

fn drawn(dialect: Dialect) -> Diagram {
    match dialect {
        Dialect::Pair => diagram(352.0),
        Dialect::Raft => raft_diagram(352.0),
        Dialect::Zab => zab_diagram(352.0),
    }
}

/// A ready scenario in which something that the page offers is done every few seconds: the ways that its nodes went.
fn ways_of(seed: u64) -> Gone {
    let mut dice = Rng::keyed(seed, Domain::Schedule, 0x7e57, 9);
    let preset = presets()[dice.below(presets().len() as u64) as usize];
    let scenario = parse(preset.json).expect("a ready scenario is right");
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
            let dialect = names.spoken_by(*id).dialect;
            Node { id: *id, dialect, diagram: drawn(dialect), state: None, gone: BTreeSet::new(), said: Vec::new() }
        })
        .collect();
    let mut gone = Gone::new();
    let mut heard = Heard::default();
    run.start(&mut heard);
    let mut next = SimTime::from_us(dice.between(1_000_000, 10_000_000));
    for _ in 0..if nodes.is_empty() { 0 } else { EVENTS } {
        if run.next_at().is_none_or(|at| at > next) {
            run.run_until(next, &mut heard);
            let mut machine = || parts[dice.below(parts.len() as u64) as usize].0;
            let (on, to) = (machine(), machine());
            let list = match dice.below(4) {
                0 if on != to => actions::between(&config.layout, on, to, &names, Lang::En),
                1 => actions::on_system(&config.layout, scenario.network.zones.len(), &names, Lang::En),
                _ => actions::on_machine(&config, on, Lang::En),
            };
            let amounts = &list[dice.below(list.len() as u64) as usize].amounts;
            // What cannot be done now is not done.
            let _ = run.act(&amounts[dice.below(amounts.len() as u64) as usize].1, &mut heard);
            next = run.now().after(dice.between(10_000, 6_000_000));
        } else {
            run.advance(&mut heard);
        }
        for node in &mut nodes {
            let process = run.world().machine(node.id).process();
            let state =
                process.and_then(|process| State::of(only_node(process).map_or(process.role(), DataNode::role)));
            let said: Vec<_> = heard.0.iter().filter(|event| event.machine() == Some(node.id)).copied().collect();
            if said.iter().any(|event| matches!(event, Event::Machine { status, .. } if !status.has_process())) {
                node.state = None;
                node.gone.clear();
                node.said.clear();
            }
            if let (Some(before), Some(after)) = (node.state, state)
                && (before != after || !said.is_empty())
            {
                let went = node.diagram.went(before, said.iter(), after);
                node.gone.extend(&went);
                gone.entry(name(node.dialect)).or_default().extend(went);
            }
            node.said.extend(said);
            // In the instant in which it starts, only it can tell.
            if let Some(here) = state.filter(|here| node.state.is_some_and(|before| before != *here)) {
                let lit = node.diagram.last_step(here, node.said.iter().rev());
                assert!(
                    lit.is_none_or(|way| node.gone.contains(&way)),
                    "seed {seed}, {}: {lit:?} lights up and never happened; again: HALAB_SEED={seed} cargo test --test view state_diagrams",
                    preset.name
                );
            }
            node.state = state;
        }
        heard.0.clear();
    }
    gone
}

#[test]
fn the_diagrams_show_the_ways_that_nodes_go_and_no_others() {
    let all: Mutex<Gone> = Mutex::default();
    on_all_cores(seeds(60), |seed| {
        let gone = ways_of(seed);
        let mut all = all.lock().expect("nobody panics with it");
        for (kind, ways) in gone {
            for way in &ways {
                let diagram = [Dialect::Pair, Dialect::Raft, Dialect::Zab].into_iter().find(|one| name(*one) == kind);
                let arrows = diagram.map(drawn).expect("a kind that has a diagram").arrows;
                let shown = arrows.iter().any(|arrow| (arrow.from, arrow.to) == *way);
                assert!(
                    shown,
                    "{kind}: nobody drew {way:?}; again: HALAB_SEED={seed} cargo test --test view state_diagrams"
                );
            }
            all.entry(kind).or_default().extend(ways);
        }
    });
    if times(60) < ENOUGH {
        return;
    }
    let all = all.into_inner().expect("nobody panicked with it");
    for dialect in [Dialect::Pair, Dialect::Raft, Dialect::Zab] {
        let never: Vec<_> = drawn(dialect).arrows.into_iter().map(|arrow| (arrow.from, arrow.to)).collect();
        let never: Vec<_> = never.into_iter().filter(|way| !all[name(dialect)].contains(way)).collect();
        assert!(never.is_empty(), "{}: nobody ever went {never:?}", name(dialect));
    }
}
