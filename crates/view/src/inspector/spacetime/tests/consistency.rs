//! Tests that the stage, the space-time diagram, the state machine and the event log agree on each event's machine,
//! time and resulting state.

use std::collections::BTreeMap;

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_engine::scenario::{parse, presets_with_clients};
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::Note;
use ha_lab_test_support::sampling::sample_every;
use ha_lab_text::{Lang, Names, event};

use super::{HEIGHT, Recorder, WIDTH, open};
use crate::drawing::geometry::Point;
use crate::families::cluster::cards::member_view;
use crate::inspector::selection::{just_now, last_change, place};
use crate::inspector::spacetime::{EventKind, LaneState, Location, Renderer, Spacetime};
use crate::inspector::state_diagram::State;
use crate::inspector::state_machine::StateMachine;
use crate::stage::card::node::{Health, nodes};
use crate::stage::layout::{RouterKind, StageLayout};
use crate::stage::marks::{Shape, Tint};

/// The diagram of a whole run, and the other views at the playhead.
struct Views {
    player: Player,
    names: Names,
    stage: StageLayout,
    diagram: Spacetime,
    drawn: Recorder,
}

/// The error describes how the views disagree.
type Agreement = Result<(), String>;

fn ensure(holds: bool, otherwise: &str) -> Agreement {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

impl Views {
    /// Draws the diagram with every key event highlighted, and puts the playhead at the start.
    fn of(full_run: &Player) -> Self {
        let config = full_run.world().config();
        let names = Names::in_scenario(full_run.scenario(), config);
        let mut diagram = open(full_run);
        let end = diagram.end();
        diagram.axis.fit(end);
        let lit: Vec<u64> = full_run.key_events().iter().map(|record| record.order).collect();
        let mut drawn = Recorder::default();
        Renderer { it: &diagram, player: full_run, names: &names, lang: Lang::En, chosen: None, lit: &lit }
            .draw(&mut drawn);
        let stage = StageLayout::new(&config.layout, RouterKind::from(&config.router), WIDTH, HEIGHT);
        Self { player: Player::new(full_run.scenario().clone()), names, stage, diagram, drawn }
    }

    /// Checks that the diagram marks and highlights the event at the playhead, on the same machines as the stage.
    fn position(&self, record: &RecordedEvent, kind: EventKind) -> Agreement {
        let lanes = &self.diagram.lanes;
        let (x, machines) = match place(&record.event) {
            Location::Lane(machine) => (lanes.x(machine), vec![machine]),
            Location::Between(a, b) => (f64::midpoint(lanes.x(a), lanes.x(b)), vec![a, b]),
            Location::All => (lanes.gutter + 6.0, Vec::new()),
        };
        for machine in machines {
            ensure(lanes.machines.contains(&machine), "its machine has no lane")?;
            ensure(self.stage.places.iter().any(|place| place.machine == machine), "its machine is not on the stage")?;
        }
        let point = Point::new(x, self.diagram.y_at(self.player.now()));
        let near = |at: &Point| at.distance(point) < 2.5;
        let has = |style| self.drawn.marks.iter().any(|(at, mark)| (mark.shape, mark.tint) == style && near(at));
        let has_sign =
            kind.mark().map_or_else(|| self.drawn.crosses.iter().any(near), |mark| has((mark.shape, mark.tint)));
        ensure(has_sign, "the diagram has no mark for it")?;
        ensure(has((Shape::Ring, Tint::Accent)), "the diagram does not highlight it")
    }

    /// Checks that the event log has the event at the playhead, and names the marked machine.
    fn log(&self, record: &RecordedEvent) -> Agreement {
        ensure(just_now(&self.player, Some(record.order)).is_some(), "the log does not have it")?;
        let Location::Lane(machine) = place(&record.event) else { return Ok(()) };
        // The log attributes registry events to "the manager", not to its leader.
        if matches!(record.event, Event::Note { note: Note::Registry(_), .. }) {
            return Ok(());
        }
        Lang::ALL.into_iter().try_for_each(|lang| {
            let (text, name) = (event(lang, &record.event, &self.names), self.names.name(lang, machine));
            let is_named = text.contains(&name) || name.len() > 2 && text.to_lowercase().contains(&name.to_lowercase());
            ensure(is_named, &format!("the log does not name {name}: {text}"))
        })
    }

    /// Checks that the inspector shows this event, and that a promotion is a transition to the master state.
    fn step(&self, record: &RecordedEvent) -> Agreement {
        let Event::Note { machine, note, .. } = record.event else { return Ok(()) };
        let is_shown =
            last_change(&self.player, machine, Some(record.order)).is_some_and(|change| change.order == record.order);
        ensure(is_shown == note.is_turn(), "the inspector shows another event")?;
        let Some(states) = StateMachine::of(&self.player, &self.names, machine, WIDTH) else { return Ok(()) };
        let step = states.step_of(&self.player, record);
        let is_promotion = matches!(note, Note::BecameMaster { .. });
        let shows_promotion = matches!(step, Some((_, State::Master | State::Leader)));
        ensure(
            record.at == SimTime::ZERO || is_promotion == shows_promotion,
            &format!("the state machine marks {step:?}"),
        )
    }

    /// Checks that a machine's card, bar and state machine agree.
    fn state(&self, machine: MachineId) -> Agreement {
        let bar = self.diagram.spells.at(machine, self.player.now()).ok_or("it has no bar")?;
        let health = match bar {
            LaneState::Down => Health::Down,
            LaneState::Frozen => Health::Frozen,
            LaneState::Starts => Health::Starting,
            LaneState::Leads | LaneState::Serves | LaneState::Seeks | LaneState::Helps => Health::Up,
        };
        let real = Health::of(self.player.world().machine(machine).status());
        ensure(health == real, &format!("its card says {real:?}, its bar {bar:?}"))?;
        let Some(states) = StateMachine::of(&self.player, &self.names, machine, WIDTH) else { return Ok(()) };
        if matches!(states.here, Some(State::Closed | State::Open | State::HalfOpen)) {
            return Ok(());
        }
        let card = nodes(&self.player).into_iter().find(|card| card.machine == machine);
        let role = card.map_or_else(|| member_view(&self.player, machine).role, |card| card.role);
        let current = states.here;
        // A non-voting member has no state in the diagram. Its card shows its membership, and its bar its activity.
        if matches!((role, current), (Some(Role::Outside | Role::Joining), None)) {
            return Ok(());
        }
        ensure(role.and_then(State::of) == current, &format!("its card says {role:?}, its state machine {current:?}"))?;
        let expected = match role.filter(|_| health == Health::Up) {
            None => return Ok(()),
            Some(Role::Master | Role::Leader) => LaneState::Leads,
            Some(Role::Standby | Role::Follower) => LaneState::Serves,
            Some(_) => LaneState::Seeks,
        };
        ensure(bar == expected, &format!("its card says {role:?}, its bar {bar:?}"))
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_four_views_agree_on_every_key_event_of_every_built_in_scenario() {
    let mut errors: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut events = 0;
    for preset in sample_every(2, presets_with_clients()) {
        let mut full_run = Player::new(parse(preset.json).expect("valid"));
        full_run.seek(SimTime::from_us(full_run.scenario().until_us));
        let mut views = Views::of(&full_run);
        for record in full_run.key_events() {
            let Some(kind) = EventKind::of(record.at, &record.event) else { continue };
            views.player.seek(record.at);
            let state = record.event.machine().map_or(Ok(()), |machine| views.state(machine));
            let all = [views.position(record, kind), views.log(record), views.step(record), state];
            for error in all.into_iter().filter_map(Result::err) {
                errors
                    .entry(error)
                    .or_default()
                    .push(format!("{} at {:?}: {:?}", preset.name, record.at, record.event));
            }
            events += 1;
        }
        for outage in full_run.metrics_recorder().outages() {
            // A shard's outage lies within the service's outage.
            let y = views.diagram.y_at(outage.started.after(outage.outage_us(full_run.now()) / 2));
            let is_marked = views.drawn.fills.iter().any(|(rect, colour)| {
                matches!(*colour, "--down-line" | "--warn-line") && rect.y - 2.5 <= y && y <= rect.bottom() + 2.5
            });
            if !is_marked {
                errors
                    .entry("an outage is not marked".into())
                    .or_default()
                    .push(format!("{}: {outage:?}", preset.name));
            }
        }
    }
    let text = errors.iter().map(|(error, all)| {
        let some: Vec<_> = all.iter().step_by(all.len().div_ceil(12)).cloned().collect();
        format!("{error}, {} times:\n  {}", all.len(), some.join("\n  "))
    });
    assert!(errors.is_empty(), "{}", text.collect::<Vec<_>>().join("\n"));
    assert!(events > 1_000, "{events}");
}
