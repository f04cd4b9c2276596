//! Tests of the sides that a network's state amounts to.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::inspect::short_name;

use super::*;

fn run(name: &str, seconds: u64) -> Player {
    let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
    player.seek(SimTime::from_us(seconds * 1_000_000));
    player
}

/// Returns each side as its data nodes and voters, the number of its other machines, and its heading.
fn sides(player: &Player) -> Vec<String> {
    let (world, layout) = (player.world(), &player.world().config().layout);
    let describe = |(index, side): (usize, &Vec<MachineId>)| {
        let nodes = side.iter().filter(|id| layout.voters().any(|voter| voter == **id));
        let names: Vec<String> = nodes.map(|id| short_name(layout.part(*id))).collect();
        format!(
            "{}+{} {}",
            names.concat(),
            side.len() - names.len(),
            Heading::of_side(world, index, side, Lang::En).text
        )
    };
    Cuts::of(world).sides(world.config()).iter().enumerate().map(describe).collect()
}

fn cut(player: &mut Player, from: Target, to: Target) {
    player.act(Action::Cut { from, to, both_ways: true }).unwrap();
}

#[test]
fn the_sides_follow_the_playhead() {
    let mut player = run("split-brain-prevented", 12);
    assert_eq!(sides(&player), ["A+1 1 of 3 votes: no majority", "BW+1 2 of 3 votes: majority"]);
    for seconds in [26, 9] {
        player.seek(SimTime::from_us(seconds * 1_000_000));
        assert!(sides(&player).is_empty());
    }
}

#[test]
fn a_system_without_votes_has_no_majority_to_show() {
    assert_eq!(sides(&run("split-brain", 12)), ["A+1 Side 1", "B+1 Side 2"]);
}

#[test]
fn a_manager_counts_its_members_and_redis_its_sentinels() {
    let cluster = run("expired-lease-no-token", 11);
    assert_eq!(sides(&cluster), ["A+2 0 of 3 votes: no majority", "BC+5 3 of 3 votes: majority"]);
    let mut redis = run("redis-sentinel", 1);
    let groups = vec![vec![Target::Node(1)], vec![Target::Node(0), Target::Sentinel(0), Target::Sentinel(1)]];
    redis.act(Action::Partition { groups }).unwrap();
    assert_eq!(sides(&redis)[0], "A+2 2 of 3 votes: majority");
}

#[test]
fn a_voter_that_is_down_does_not_count() {
    let mut player = run("split-brain-prevented", 12);
    player.act(Action::MachineCrash { on: Target::Witness }).unwrap();
    assert_eq!(sides(&player)[1], "BW+1 1 of 3 votes: no majority");
}

#[test]
fn cut_links_become_a_partition_once_they_separate_nodes() {
    let mut player = run("crash", 1);
    cut(&mut player, Target::Node(0), Target::Node(1));
    assert!(sides(&player).is_empty());
    cut(&mut player, Target::Node(0), Target::Node(2));
    // The proxy and its clients reach both sides.
    assert_eq!(sides(&player), ["A+0 1 of 3 votes: no majority", "BC+0 2 of 3 votes: majority"]);
    cut(&mut player, Target::Node(0), Target::Proxy(0));
    assert_eq!(sides(&player), ["A+0 1 of 3 votes: no majority", "BC+3 2 of 3 votes: majority"]);
    cut(&mut player, Target::Node(1), Target::Node(2));
    assert_eq!(sides(&player).len(), 3);
}

#[test]
fn single_and_one_way_cuts_are_no_partition() {
    for (name, seconds) in [("fence-race", 10), ("asymmetric-link", 11)] {
        assert!(sides(&run(name, seconds)).is_empty(), "{name}");
    }
}

#[test]
fn clients_can_be_a_side_of_their_own() {
    let mut player = run("crash", 1);
    let groups = vec![vec![Target::Node(0)], vec![Target::ClientGroup(0), Target::Proxy(0)]];
    player.act(Action::Partition { groups }).unwrap();
    assert_eq!(sides(&player), ["ABC+1 3 of 3 votes: majority", "+2 0 of 3 votes: no majority"]);
}

#[test]
fn a_line_splits_the_machines_by_their_centers() {
    let mut player = run("split-brain", 1);
    let config = player.world().config().clone();
    let stage = StageLayout::new(&config.layout, RouterKind::Address, 1_000.0, 430.0);
    assert_eq!(split_by_line(&stage, Point::new(5.0, 0.0), Point::new(5.0, 100.0)), None);
    let (top, bottom) = (Point::new(500.0, 100.0), Point::new(501.0, 200.0));
    let split = split_by_line(&stage, top, bottom).unwrap();
    assert_eq!(split_by_line(&stage, bottom, top).as_ref(), Some(&split));
    assert_eq!(ha_lab_systems::sort::distinct(split[0].clone()), suggestion(player.world()));
    player.act(split_action(&config.layout, &split, None)).unwrap();
    assert_eq!(sides(&player), ["A+1 Side 1", "B+1 Side 2"]);
}

#[test]
fn a_split_of_one_run_also_applies_to_a_run_without_its_witness() {
    let (with, mut without) = (run("split-brain-prevented", 1), run("split-brain", 1));
    let layout = &with.world().config().layout;
    let split =
        [vec![layout.data[0], layout.clients[0]], vec![layout.data[1], layout.witness.unwrap(), layout.clients[1]]];
    let action = split_action(layout, &split, Some(&without.world().config().layout));
    without.act(action).unwrap();
    assert_eq!(sides(&without), ["A+1 Side 1", "B+1 Side 2"]);
}

#[test]
fn a_zone_without_power_is_down() {
    for (seconds, text) in [(11, "Zone 1"), (13, "Zone 1: down")] {
        let player = run("power-loss", seconds);
        let config = player.world().config();
        let options = crate::stage::layout::StageOptions::of(&player, &ha_lab_text::Names::of(config));
        let stage = StageLayout::with_options(&config.layout, RouterKind::Proxy, (1_000.0, 430.0), &options);
        assert_eq!(stage.areas[0].machines, config.layout.data);
        assert_eq!(Heading::of(player.world(), &stage.areas[0], Lang::En).text, text);
    }
}

#[test]
fn a_side_counts_the_member_that_it_has_added() {
    let text = "database: {product: etcd, nodes: 3, spare_members: 1, strict_reconfig_check: false}
events: [5s: partition A B | C D, 8s: add_member D]";
    let mut player = Player::new(ha_lab_engine::scenario::read(text).unwrap());
    player.seek(SimTime::from_secs(12));
    assert!(sides(&player)[0].ends_with("2 of 4 votes: no majority"), "{:?}", sides(&player));
}
