//! One event, four pictures: stage, diagram, state machine and log agree on its machine, its time and what it leaves.

use std::collections::BTreeMap;

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_engine::scenario::{parse, presets};
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::{Lang, Names, event};

use super::{HEIGHT, Recorder, WIDTH, open};
use crate::cluster::member_view;
use crate::selection::{just_now, last_change, place};
use crate::spacetime::{EventKind, LaneState, Location, Renderer, Spacetime};
use crate::{Health, Point, RouterKind, Shape, StageLayout, State, StateMachine, Tint, nodes};

/// The diagram of a whole run, and the other pictures at the playhead.
struct Views {
    player: Player,
    names: Names,
    plan: StageLayout,
    diagram: Spacetime,
    drawn: Recorder,
}

/// What the pictures disagree about.
type Agreement = Result<(), String>;

fn demand(holds: bool, otherwise: &str) -> Agreement {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

impl Views {
    /// With every event of the story lit, and the playhead at the start.
    fn of(whole: &Player) -> Self {
        let config = whole.world().config();
        let names = Names::in_scenario(whole.scenario(), config);
        let mut diagram = open(whole);
        let end = diagram.end();
        diagram.axis.fit(end);
        let lit: Vec<u64> = whole.story().iter().map(|told| told.order).collect();
        let mut drawn = Recorder::default();
        Renderer { it: &diagram, player: whole, names: &names, lang: Lang::En, chosen: None, lit: &lit }
            .draw(&mut drawn);
        let plan = StageLayout::new(&config.layout, RouterKind::from(&config.router), WIDTH, HEIGHT);
        Self { player: Player::new(whole.scenario().clone()), names, plan, diagram, drawn }
    }

    /// The diagram has its sign and its ring at the playhead, on the machines that the stage frames.
    fn where_and_when(&self, told: &RecordedEvent, turn: EventKind) -> Agreement {
        let lanes = &self.diagram.lanes;
        let (x, machines) = match place(&told.event) {
            Location::Lane(machine) => (lanes.x(machine), vec![machine]),
            Location::Between(a, b) => (f64::midpoint(lanes.x(a), lanes.x(b)), vec![a, b]),
            Location::All => (lanes.gutter + 6.0, Vec::new()),
        };
        for machine in machines {
            demand(lanes.machines.contains(&machine), "its machine has no lane")?;
            demand(self.plan.places.iter().any(|place| place.machine == machine), "its machine is not on the stage")?;
        }
        let spot = Point::new(x, self.diagram.y_at(self.player.now()));
        let near = |at: &Point| at.distance(spot) < 2.5;
        let has = |looks| self.drawn.marks.iter().any(|(at, mark)| (mark.shape, mark.tint) == looks && near(at));
        let has_sign = turn.mark().map_or_else(|| self.drawn.crosses.iter().any(near), |it| has((it.shape, it.tint)));
        demand(has_sign, "the diagram has no sign for it")?;
        demand(has((Shape::Ring, Tint::Accent)), "the diagram does not light it")
    }

    /// The log has it at the playhead, and names the machine that is marked.
    fn log(&self, told: &RecordedEvent) -> Agreement {
        demand(just_now(&self.player, Some(told.order)).is_some(), "the log does not have it")?;
        let Location::Lane(machine) = place(&told.event) else { return Ok(()) };
        // Whichever member leads the manager, it speaks as the manager.
        if matches!(told.event, Event::Note { note: Note::Registry(_), .. }) {
            return Ok(());
        }
        Lang::ALL.into_iter().try_for_each(|lang| {
            let (said, name) = (event(lang, &told.event, &self.names), self.names.name(lang, machine));
            let is_named = said.contains(&name) || name.len() > 2 && said.to_lowercase().contains(&name.to_lowercase());
            demand(is_named, &format!("the log does not name {name}: {said}"))
        })
    }

    /// The inspector tells of this very event, and a promotion is the arrow to the master's box.
    fn step(&self, told: &RecordedEvent) -> Agreement {
        let Event::Note { machine, note, .. } = told.event else { return Ok(()) };
        let is_told = last_change(&self.player, machine, Some(told.order)).is_some_and(|it| it.order == told.order);
        demand(is_told == note.is_turn(), "the inspector tells of another event")?;
        let Some(states) = StateMachine::of(&self.player, &self.names, machine, WIDTH) else { return Ok(()) };
        let step = states.step_of(&self.player, told);
        let rises = matches!(note, Note::BecameMaster { .. });
        let is_rise = matches!(step, Some((_, State::Master | State::Leader)));
        demand(told.at == SimTime::ZERO || rises == is_rise, &format!("the state machine marks {step:?}"))
    }

    /// Card, bar and box say the same of a machine.
    fn state(&self, machine: MachineId) -> Agreement {
        let bar = self.diagram.spells.at(machine, self.player.now()).ok_or("it has no bar")?;
        let health = match bar {
            LaneState::Down => Health::Down,
            LaneState::Frozen => Health::Frozen,
            LaneState::Starts => Health::Starting,
            LaneState::Leads | LaneState::Serves | LaneState::Seeks | LaneState::Helps => Health::Up,
        };
        let real = Health::of(self.player.world().machine(machine).status());
        demand(health == real, &format!("its card says {real:?}, its bar {bar:?}"))?;
        let Some(states) = StateMachine::of(&self.player, &self.names, machine, WIDTH) else { return Ok(()) };
        let card = nodes(&self.player).into_iter().find(|card| card.machine == machine);
        let role = card.map_or_else(|| member_view(&self.player, machine).role, |card| card.role);
        let here = states.here;
        // The card of a member without a vote says that, and its bar what it does meanwhile; no box is for it.
        if matches!((role, here), (Some(Role::Outside | Role::Joining), None)) {
            return Ok(());
        }
        demand(role.and_then(State::of) == here, &format!("its card says {role:?}, its state machine {here:?}"))?;
        let expected = match role.filter(|_| health == Health::Up) {
            None => return Ok(()),
            Some(Role::Master | Role::Leader) => LaneState::Leads,
            Some(Role::Standby | Role::Follower) => LaneState::Serves,
            Some(_) => LaneState::Seeks,
        };
        demand(bar == expected, &format!("its card says {role:?}, its bar {bar:?}"))
    }
}

#[test]
fn the_four_pictures_agree_about_every_story_event_of_every_ready_scenario() {
    let mut wrong: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut events = 0;
    for preset in presets() {
        let mut whole = Player::new(parse(preset.json).expect("valid"));
        whole.seek(SimTime::from_us(whole.scenario().until_us));
        let mut pictures = Views::of(&whole);
        for told in whole.story() {
            let Some(turn) = EventKind::of(told.at, &told.event) else { continue };
            pictures.player.seek(told.at);
            let state = told.event.machine().map_or(Ok(()), |machine| pictures.state(machine));
            let all = [pictures.where_and_when(told, turn), pictures.log(told), pictures.step(told), state];
            for what in all.into_iter().filter_map(Result::err) {
                wrong.entry(what).or_default().push(format!("{} at {:?}: {:?}", preset.name, told.at, told.event));
            }
            events += 1;
        }
        for outage in whole.metrics_recorder().incidents() {
            // A shard's outage is a part of the service's.
            let y = pictures.diagram.y_at(outage.started.after(outage.outage_us(whole.now()) / 2));
            let is_marked = pictures.drawn.fills.iter().any(|(rect, colour)| {
                matches!(*colour, "--down-line" | "--warn-line") && rect.y - 2.5 <= y && y <= rect.bottom() + 2.5
            });
            if !is_marked {
                wrong.entry("an outage is not marked".into()).or_default().push(format!("{}: {outage:?}", preset.name));
            }
        }
    }
    let said = wrong.iter().map(|(what, all)| {
        let some: Vec<_> = all.iter().step_by(all.len().div_ceil(12)).cloned().collect();
        format!("{what}, {} times:\n  {}", all.len(), some.join("\n  "))
    });
    assert!(wrong.is_empty(), "{}", said.collect::<Vec<_>>().join("\n"));
    assert!(events > 1_000, "{events}");
}
