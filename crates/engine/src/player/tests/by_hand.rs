//! Dropping a message and firing a timer.

use ha_lab_sim::{Loss, MachineId, Wire};
use ha_lab_systems::ha::manager::registry::Note as RegistryNote;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::timer_to_fire;

use super::schedule::built_in;
use super::*;

/// Fires a machine's timer, and returns the notes that this causes at once.
fn fire(player: &mut Player, on: Target) -> Vec<Note> {
    let before = player.world().events();
    player.act(Action::FireTimer { on }).expect("a timer is running");
    let notes =
        player.recent_events().filter(|record| record.order >= before).filter_map(|record| match record.event {
            Event::Note { note, .. } => Some(note),
            _ => None,
        });
    notes.collect()
}

fn assert_replays(player: &Player) {
    let (mut resumed, now) = Session::from_json(&player.session().to_json()).expect("a valid session").resume();
    resumed.seek(now);
    assert_eq!(resumed.hash(), player.hash());
}

#[test]
fn a_standby_and_a_sentinel_suspect_the_master_until_it_answers() {
    for (name, on) in [("crash", Target::Node(1)), ("redis-sentinel", Target::Sentinel(0))] {
        let mut player = built_in(name, 3_000);
        assert!(fire(&mut player, on).iter().any(|note| matches!(note, Note::Suspected { .. })), "{name}");
        assert_replays(&player);
        player.seek(at(8_000));
        let is_trusted =
            |record: &RecordedEvent| matches!(record.event, Event::Note { note: Note::Trusted { .. }, .. });
        assert!(player.key_events().iter().any(is_trusted), "{name}");
        assert_eq!(player.run().resolve(Target::Master), Ok(MachineId::from_index(0)), "{name}");
    }
}

#[test]
fn a_quorum_of_sentinels_that_time_out_early_starts_a_failover() {
    let mut player = built_in("redis-sentinel", 3_000);
    player.act(crash()).expect("it is up");
    player.seek(at(3_500));
    for sentinel in 0..3 {
        fire(&mut player, Target::Sentinel(sentinel));
    }
    player.seek(at(5_000));
    let agrees = |(_, machine): (MachineId, &ha_lab_sim::Machine<Ha>)| {
        machine.process().and_then(|node| node.sentinel()).is_some_and(|sentinel| sentinel.memory().epoch > 0)
    };
    assert!(player.world().machines().any(agrees));
}

#[test]
fn a_follower_starts_an_election() {
    for (name, expected) in [("leader-crash", "Candidate"), ("leader-crash-zookeeper", "Looking")] {
        let mut player = built_in(name, 3_000);
        let leader = player.run().resolve(Target::Master).expect("there is a leader");
        let notes = format!("{:?}", fire(&mut player, Target::Node(u8::from(leader.index() == 0))));
        assert!(notes.contains(expected), "{name}: {notes}");
    }
}

#[test]
fn a_worker_gives_up_its_lease() {
    let mut player = built_in("manager-lease", 3_000);
    let notes = fire(&mut player, Target::Node(0));
    assert!(notes.iter().any(|note| matches!(note, Note::Registry(RegistryNote::LeaseLost { .. }))), "{notes:?}");
}

#[test]
fn only_a_running_timer_can_be_fired() {
    let mut player = built_in("crash", 3_000);
    let [client, frozen] = [Target::ClientGroup(0), Target::Node(1)];
    player.act(Action::Freeze { on: frozen }).expect("it is up");
    for on in [client, frozen] {
        assert_eq!(player.can(&Action::FireTimer { on }), Err(ActionError::NoTimer(on)));
    }
}

#[test]
fn a_dropped_message_leaves_a_loss_and_replays() {
    for wire in [Wire::Datagram, Wire::Connection] {
        let mut player = built_in("crash", 3_000);
        while !player.flights().any(|flight| flight.wire == wire && !flight.held) {
            player.seek(player.now().after(10_000));
        }
        let flight = *player.flights().find(|flight| flight.wire == wire && !flight.held).expect("it is in flight");
        let earlier = player
            .world()
            .in_flight()
            .filter(|other| (other.from, other.to) == (flight.from, flight.to) && other.id < flight.id);
        let position = earlier.count() as u16;
        let [from, to] = [flight.from, flight.to].map(|machine| Target::of(player.run().layout(), machine));
        assert_eq!(player.can(&Action::DropMessage { from, to, position: 999 }), Err(ActionError::NoMessage));
        player.act(Action::DropMessage { from, to, position }).expect("it is in flight");
        assert_eq!(player.losses().last().map(|lost| (lost.flight.id, lost.why)), Some((flight.id, Loss::Dropped)));
        player.seek(player.now().after(2_000_000));
        let arrived =
            player.recent_events().any(|record| matches!(record.event, Event::Arrived { id, .. } if id == flight.id));
        assert_eq!(arrived, wire == Wire::Connection);
        assert_replays(&player);
    }
}

#[test]
fn random_drops_and_early_timers_cause_no_unexplained_violation() {
    let names = [
        "crash",
        "frozen-lease",
        "leader-crash",
        "leader-crash-zookeeper",
        "redis-sentinel",
        "worker-crash",
        "manager-lease",
    ];
    for (seed, name) in (0..).zip(names) {
        let (mut player, mut rng) = (built_in(name, 8_000), Rng::keyed(seed, Domain::Step, 0, 0));
        let layout = player.run().layout().clone();
        for _ in 0..150 {
            player.seek(player.now().after(rng.below(150_000)));
            let [one, other] = [(); 2].map(|()| MachineId::from_index(rng.below(layout.machines() as u64) as usize));
            let (on, to) = (Target::of(&layout, one), Target::of(&layout, other));
            let _ = player.act(Action::DropMessage { from: on, to, position: rng.below(2) as u16 });
            if timer_to_fire(player.world().machine(one)).is_some() {
                player.act(Action::FireTimer { on }).expect("its timer is running");
            }
        }
        assert!(player.violation().is_none_or(|violation| violation.because.is_some()), "{name}");
        assert_replays(&player);
    }
}
