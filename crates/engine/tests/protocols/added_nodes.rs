//! Adding a data node while the system runs.

use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{Action, ActionError, Scenario, Scheduled, Target, parse, preset, read, to_yaml};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::Node;
use ha_lab_systems::measure::Health;

const S: u64 = 1_000_000;

/// Returns a built-in scenario without its faults, after ten seconds.
fn running(name: &str) -> Player {
    let mut scenario = parse(preset(name).unwrap().json).unwrap();
    scenario.faults.scheduled.clear();
    let mut player = Player::new(scenario);
    wait(&mut player, 10);
    player
}

fn wait(player: &mut Player, seconds: u64) {
    player.seek(player.now().after(seconds * S));
    assert_eq!(player.violation(), None);
}

fn add(player: &mut Player) -> MachineId {
    player.act(Action::AddNode).unwrap();
    *player.run().layout().data.last().unwrap()
}

fn kill(player: &mut Player, on: Target) {
    player.act(Action::MachineCrash { on }).unwrap();
}

fn process(player: &Player, machine: MachineId) -> &Node {
    player.world().machine(machine).process().unwrap()
}

fn takes_writes(player: &Player) -> bool {
    player.metrics_recorder().service(player.now()).writes == Health::Up
}

#[test]
fn a_standby_starts_empty_and_votes_once_it_has_caught_up() {
    let mut player = running("crash");
    let d = add(&mut player);
    assert_eq!(process(&player, d).data().unwrap().log_end().index, 0);
    assert_eq!((player.run().layout().voters().count(), player.run().layout().majority()), (3, 2));
    wait(&mut player, 5);
    assert!(process(&player, d).data().unwrap().log_end().index > 0);
    assert_eq!((player.run().layout().voters().count(), player.run().layout().majority()), (4, 3));
    assert_eq!(player.metrics().probes.outages, 0);
}

#[test]
fn a_standby_that_has_not_caught_up_does_not_block_a_failover() {
    let mut player = running("crash");
    kill(&mut player, Target::Master);
    let d = add(&mut player);
    wait(&mut player, 15);
    assert!(takes_writes(&player));
    assert_ne!(player.run().resolve(Target::Master), Ok(d));
    assert!(!player.run().layout().is_learner(d), "it has caught up with the next master");
}

#[test]
fn five_nodes_survive_two_failures() {
    for name in ["crash", "leader-crash", "leader-crash-zookeeper"] {
        let mut player = running(name);
        assert_eq!(player.run().layout().data.len(), 3, "{name}");
        add(&mut player);
        add(&mut player);
        wait(&mut player, 25);
        kill(&mut player, Target::Node(0));
        kill(&mut player, Target::Node(1));
        wait(&mut player, 60);
        assert!(takes_writes(&player), "{name}");
    }
}

#[test]
fn an_added_standby_can_become_master_whoever_decides() {
    for name in ["crash", "redis-sentinel", "manager-lease", "operator-at-night", "shared-storage", "dns-long-ttl"] {
        let mut player = running(name);
        let d = add(&mut player);
        let on = Target::of(player.run().layout(), d);
        wait(&mut player, 30);
        if player.world().config().votes() {
            player.act(Action::Switchover { to: Some(on) }).unwrap();
        } else {
            for standby in 1..player.run().layout().initial_nodes() as u8 {
                kill(&mut player, Target::Node(standby));
            }
            wait(&mut player, 1);
            kill(&mut player, Target::Master);
        }
        wait(&mut player, 120);
        assert_eq!(player.run().resolve(Target::Master), Ok(d), "{name}");
    }
}

#[test]
fn an_added_worker_is_given_a_shard() {
    let mut player = running("worker-crash");
    let worker = add(&mut player);
    wait(&mut player, 40);
    assert!(process(&player, worker).data_nodes().any(|node| node.log_end().index > 0));
    assert!(takes_writes(&player));
}

#[test]
fn an_added_node_serves_the_pool_when_all_others_are_down() {
    let mut player = running("pool-crash");
    let initial = player.run().layout().data.len() as u8;
    add(&mut player);
    (0..initial).for_each(|index| kill(&mut player, Target::Node(index)));
    wait(&mut player, 15);
    assert!(takes_writes(&player));
}

#[test]
fn the_past_stays_as_it_was() {
    let mut player = running("crash");
    kill(&mut player, Target::Master);
    wait(&mut player, 10);
    let (at, hash, machines) = (player.now(), player.hash(), player.run().layout().machines());
    wait(&mut player, 1);
    add(&mut player);
    wait(&mut player, 10);
    assert_eq!(player.metrics().probes.outages, 1);
    player.seek(at);
    assert_eq!((player.hash(), player.run().layout().machines()), (hash, machines));
}

#[test]
fn actions_on_an_added_node_are_saved_carried_over_and_undone() {
    let mut player = running("crash");
    add(&mut player);
    wait(&mut player, 5);
    kill(&mut player, Target::Node(3));
    wait(&mut player, 5);
    let (mut restored, now) = Session::from_json(&player.session().to_json()).unwrap().resume();
    restored.seek(now);
    assert_eq!(restored.hash(), player.hash());
    assert_eq!(player.carry_over(player.scenario().clone()).kept, 2);
    assert_eq!(player.carry_over(parse(preset("single-node").unwrap().json).unwrap()).kept, 0);
    player.as_scenario().validate().unwrap();

    assert!(player.undo() && player.undo());
    let mut untouched = running("crash");
    untouched.seek(now);
    assert_eq!(player.hash(), untouched.hash());
}

#[test]
fn a_schedule_may_refer_only_to_the_nodes_that_it_adds() {
    let mut scenario = Scenario::default();
    scenario.faults.scheduled =
        vec![Scheduled::at(S, Action::AddNode), Scheduled::at(S, Action::Freeze { on: Target::Node(4) })];
    assert!(scenario.validate().is_err());
    scenario.faults.scheduled.push(Scheduled::at(0, Action::AddNode));
    scenario.validate().unwrap();
}

#[test]
fn the_number_of_nodes_is_limited() {
    for (name, max) in [("single-node", 1), ("crash", 5), ("leader-crash", 7), ("worker-crash", 8), ("pool-crash", 8)] {
        let mut player = running(name);
        while player.act(Action::AddNode).is_ok() {}
        assert_eq!(player.can(&Action::AddNode), Err(ActionError::TooManyNodes(max)), "{name}");
        player.seek(SimTime::from_us(50 * S));
        assert!(player.run().layout().data.len() == max && takes_writes(&player), "{name}");
    }
}

#[test]
fn a_standby_joins_the_side_of_the_node_beside_which_it_is_added() {
    for split in ["partition A | B C P1 clients", "cut A B"] {
        let cuts = if split.starts_with("cut") { ", 1s: cut A C, 1s: cut A P1" } else { "" };
        let scenario = read(&format!("events: [1s: {split}{cuts}, 9s: add_node_beside C]")).unwrap();
        assert_eq!(read(&to_yaml(&scenario)).unwrap(), scenario);
        let mut player = Player::new(scenario);
        wait(&mut player, 20);
        let [a, b, _, d] = player.run().layout().data[..] else { panic!("no node was added") };
        assert!(!player.world().network().passes(a, d) && player.world().network().passes(b, d), "{split}");
        assert_eq!(process(&player, d).data().unwrap().voter().master, Some(b), "{split}");
        assert_eq!(player.metrics().split_brains, 0, "{split}");
        player.act(Action::Heal).unwrap();
        assert!(player.world().network().passes(a, d));
    }
}

#[test]
fn a_node_that_was_added_beside_another_survives_saving_and_a_restart() {
    let mut player = running("crash");
    player.act(Action::AddNodeBeside { on: Target::Node(2) }).unwrap();
    player.act(Action::AddNodeBeside { on: Target::Node(3) }).unwrap();
    kill(&mut player, Target::Node(4));
    assert_eq!(Session::from_json(&player.session().to_json()).unwrap(), player.session());
    player.restart(None);
    assert_eq!(player.run().layout().data.len(), 5);
}
