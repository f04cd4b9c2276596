//! Tests of editing the system.

use ha_lab_engine::scenario::{Action, Decision, Setup, Target, parse, preset, presets_with_clients};
use ha_lab_engine::snapshot::{PresetDiff, Snapshot};
use ha_lab_sim::MachineId;
use ha_lab_systems::measure::Health;
use ha_lab_text::Names;

use super::*;

fn built_in(name: &str) -> Scenario {
    parse(preset(name).unwrap().json).unwrap()
}

fn wait(player: &mut Player, seconds: u64) {
    player.seek(player.now().after(seconds * 1_000_000));
}

fn apply(player: &mut Player, edit: Edit) {
    match edit.change {
        Change::Names(names) => drop(player.rename(names)),
        Change::Run(session) => {
            let (resumed, now) = session.resume();
            *player = resumed;
            player.seek(now);
        }
    }
    player.scenario().validate().unwrap();
}

fn names(player: &Player) -> Names {
    Names::in_scenario(player.scenario(), player.world().config())
}

fn node_names(player: &Player) -> String {
    names(player).list(Lang::En, player.run().layout().data.iter().copied())
}

fn add(player: &mut Player) {
    match add_node(player, &names(player), Lang::En).unwrap() {
        Addition::Live(_) => drop(player.act(Action::AddNode).unwrap()),
        Addition::Edit(edit) => apply(player, edit),
    }
    wait(player, 5);
}

fn remove(player: &mut Player, index: u8) {
    apply(player, remove_node(player, index, &names(player), Lang::En).unwrap());
}

fn set_name(player: &mut Player, index: usize, typed: &str) -> Result<(), String> {
    let edit = rename(player, player.run().layout().data[index], typed, Lang::En)?;
    apply(player, edit.unwrap());
    Ok(())
}

fn kill_master(player: &mut Player) {
    player.act(Action::MachineCrash { on: Target::Master }).unwrap();
    wait(player, 20);
}

#[test]
fn a_system_built_from_one_machine_fails_over_at_every_size() {
    for standbys in 1..=4 {
        let mut player = Player::new(blank_scenario());
        (0..standbys).for_each(|_| add(&mut player));
        kill_master(&mut player);
        assert_eq!(player.metrics_recorder().service(player.now()).writes, Health::Up, "{standbys} standbys");
        assert_eq!((player.metrics().failovers, player.metrics().writes.lost), (1, 0));
        assert_eq!(add_node(&player, &names(&player), Lang::En).is_err(), standbys == 4);
    }
}

#[test]
fn masters_are_added_by_replaying_the_run_up_to_their_limit() {
    let player = |product: &str| Player::new(ha_lab_engine::scenario::read(&format!("database: {product}")).unwrap());
    let mut masters = player("multi-master");
    for nodes in 3..=4 {
        add(&mut masters);
        assert_eq!(masters.run().layout().data.len(), nodes);
    }
    for (player, reason) in [(masters, "4"), (player("mysql-dual-master"), "two nodes")] {
        let refusal = add_node(&player, &names(&player), Lang::En).unwrap_err();
        assert!(refusal.contains(reason), "{refusal}");
    }
}

#[test]
fn a_shorter_timeout_replays_the_same_fault_with_a_shorter_outage() {
    let mut player = Player::new(Scenario::default());
    wait(&mut player, 5);
    kill_master(&mut player);
    let before = player.metrics().probes.downtime_us;
    let settings = quick_settings(player.scenario(), Lang::En);
    assert_eq!(settings.iter().map(|setting| setting.name).collect::<Vec<_>>(), ["Failure timeout", "Replication"]);
    let timeout = &settings[0];
    assert!(timeout.select(timeout.selected, &player, Lang::En).is_none());
    let edit = timeout.select(timeout.selected - 1, &player, Lang::En).unwrap();
    assert!(
        edit.notice.starts_with("Failure timeout: 3 s → 2 s. Replaying the same fault. Last time"),
        "{}",
        edit.notice
    );
    apply(&mut player, edit);
    assert_eq!(player.now().us(), 4_000_000);
    wait(&mut player, 21);
    assert!((1..before).contains(&player.metrics().probes.downtime_us));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_scenario_has_two_quick_settings_whose_values_differ() {
    for preset in presets_with_clients() {
        let scenario = built_in(preset.name);
        let settings = quick_settings(&scenario, Lang::En);
        assert_eq!(settings.len(), 2, "{}", preset.name);
        for setting in settings {
            for (index, (name, changed)) in setting.choices.iter().enumerate() {
                assert_eq!(*changed == scenario, index == setting.selected, "{}: {} {name}", preset.name, setting.name);
                assert!(setting.choices[..index].iter().all(|(other, _)| other != name), "{}: {name}", preset.name);
            }
        }
    }
}

#[test]
fn a_lease_is_renewed_in_proportion_and_stays_within_the_managers_bounds() {
    let scenario = built_in("manager-lease");
    for (_, changed) in &quick_settings(&scenario, Lang::En)[0].choices {
        let Setup::MasterStandby(options) = &changed.system else { unreachable!() };
        let Decision::Manager(lease) = &options.decision else { unreachable!() };
        assert!(lease.lease.keep_alive_us * 2 <= lease.lease.ttl_us);
        assert_eq!(ha_lab_systems::ha::manager::registry::ttl_us(&changed.config(0)), lease.lease.ttl_us);
    }
}

#[test]
fn names_are_taken_as_typed_and_survive_in_a_link() {
    let mut player = Player::new(Scenario::default());
    add(&mut player);
    let hash = player.hash();
    set_name(&mut player, 0, "\u{3000}北京  主库 ").unwrap();
    set_name(&mut player, 3, "postgresql-node4").unwrap();
    assert_eq!((node_names(&player).as_str(), player.hash()), ("北京 主库, B, C, postgresql-node4", hash));
    let link = Snapshot::of(&player).to_link_from(&PresetDiff::of(player.scenario()));
    let (mut opened, now) = Snapshot::from_link(&link).unwrap().session.resume();
    opened.seek(now);
    assert_eq!((node_names(&opened), opened.hash()), (node_names(&player), hash));
    set_name(&mut player, 0, "").unwrap();
    assert!(node_names(&player).starts_with("A, "));
    assert!(rename(&player, MachineId::from_index(1), " B", Lang::En).unwrap().is_none());
}

#[test]
fn a_bad_name_is_explained() {
    let mut player = Player::new(Scenario::default());
    for (typed, reason) in
        [("b", "already"), ("p1", "already"), ("postgresql-node17", "has 17"), ("a\u{200b}b", "invisible")]
    {
        assert!(set_name(&mut player, 0, typed).unwrap_err().contains(reason), "{typed}");
    }
}

#[test]
fn an_added_node_never_gets_a_name_that_is_in_use() {
    let mut player = Player::new(Scenario::default());
    set_name(&mut player, 1, "D").unwrap();
    add(&mut player);
    add(&mut player);
    assert_eq!(node_names(&player), "A, D, C, B, E");
}

#[test]
fn removing_a_node_keeps_the_names_and_faults_of_the_others() {
    let mut player = Player::new(Scenario::default());
    add(&mut player);
    player.act(Action::Freeze { on: Target::Node(1) }).unwrap();
    player.act(Action::Freeze { on: Target::Node(2) }).unwrap();
    remove(&mut player, 1);
    assert_eq!(node_names(&player), "A, C, D");
    assert_eq!(
        player.actions().iter().map(|(_, action)| action).collect::<Vec<_>>(),
        [&Action::Freeze { on: Target::Node(1) }]
    );
    remove(&mut player, 0);
    remove(&mut player, 0);
    assert_eq!(node_names(&player), "D");
    assert!(remove_node(&player, 0, &names(&player), Lang::En).is_err());
}

#[test]
fn every_built_in_scenario_can_lose_a_node_or_says_why_not() {
    for preset in presets_with_clients() {
        let player = Player::new(built_in(preset.name));
        let nodes = player.run().layout().data.len();
        let Some(last) = nodes.checked_sub(1) else { continue };
        match remove_node(&player, last as u8, &names(&player), Lang::En).map(|edit| edit.change) {
            Ok(Change::Run(session)) => assert_eq!(session.scenario.layout().data.len(), nodes - 1, "{}", preset.name),
            Ok(Change::Names(_)) => unreachable!("removing a node replaces the run"),
            Err(why) => assert!(why.starts_with("You can't remove"), "{}: {why}", preset.name),
        }
    }
}

#[test]
fn members_and_workers_leave_and_return_while_the_system_runs() {
    for name in ["leader-crash", "worker-crash", "pool-crash"] {
        let mut scenario = built_in(name);
        scenario.faults.scheduled.clear();
        let mut player = Player::new(scenario);
        let node = player.run().layout().data[1];
        let mut toggle = || {
            wait(&mut player, 10);
            let action = membership_change(&player, node).unwrap();
            player.act(action.clone()).unwrap();
            action
        };
        let (leave, back) = (toggle(), toggle());
        assert_eq!((leave.undo(), toggle()), (Some(back), leave), "{name}");
    }
    assert_eq!(membership_change(&Player::new(Scenario::default()), MachineId::from_index(1)), None);
}

#[test]
fn the_first_screen_has_the_first_quick_setting_of_the_default_scenario() {
    for lang in Lang::ALL {
        assert_eq!(QuickSelect::of_first_screen(lang), quick_settings(&Scenario::default(), lang)[0].to_select());
    }
}
