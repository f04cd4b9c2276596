//! The stage on the whole page.

use ha_lab_sim::SimTime;
use ha_lab_systems::ha::kubernetes::inspect;

use crate::core::Effect;
use crate::headless::Headless;

#[test]
fn replicas_change_at_the_playhead_also_while_paused() {
    let mut page = Headless::open_simple("?lang=en&scenario=kubernetes&at=3s");
    let state = |page: &Headless| {
        let (player, world) = (page.lab().player(), page.lab().player().world());
        (player.now().us(), inspect::cluster(world).unwrap().replicas)
    };
    let (now_us, replicas) = state(&page);
    page.click("more-replicas");
    page.click("more-replicas");
    assert_eq!(state(&page), (now_us, replicas + 2));
    page.assert_says("ribbon", &format!("Scale to {}", replicas + 2));
    for _ in 0..=replicas {
        page.click("fewer-replicas");
    }
    assert_eq!(state(&page), (now_us, 1));
}

#[test]
fn the_first_election_is_no_failover_and_an_ensemble_has_a_leader() {
    for (at, has_steps) in [("1ms", false), ("300ms", false), ("600ms", false), ("1s", false), ("12s", true)] {
        let page = Headless::open_simple(&format!("?lang=en&scenario=leader-crash&at={at}"));
        assert_eq!(page.has("steps"), has_steps, "{at}");
        assert!(!page.body().markup().contains("the master"), "{at}");
    }
}

#[test]
fn a_pod_on_a_dead_node_can_be_deleted_from_its_menu() {
    let mut page = Headless::open_simple("?lang=en&lesson=kubernetes&step=4");
    let pod = page.lab().player().run().layout().service.apps[0];
    page.apply(crate::core::Effect::ToggleMenu(crate::core::Menu::Machine(pod)));
    page.assert_says("menu-shortcut", "Delete");
    page.click("menu-shortcut");
    page.wait_for("task-result", "Goal met.");
}

#[test]
fn a_pool_warns_before_it_breaks_and_a_node_can_be_drained() {
    let mut page = Headless::open("?lang=en&scenario=overload-cascade");
    page.click("play");
    page.wait_until("the pool is close to overload", |page| page.has("pressure"));
    page.assert_says("node-6", "if one fails");
    let wait_for_standing = |page: &mut Headless, node: &str, standing: &str| {
        page.wait_until(standing, |page| page.get(node).attribute("data-standing") == Some(standing));
    };
    let name = page.body().all(|element| element.attribute("id") == Some("name-1")).remove(0);
    page.click_on(name);
    page.click("drain-1");
    wait_for_standing(&mut page, "node-1", "draining");
    page.click("ready-1");
    wait_for_standing(&mut page, "node-1", "in");
    page.click("kill-2");
    wait_for_standing(&mut page, "node-2", "out");
}

#[test]
fn writes_on_both_sides_of_a_partition_conflict_when_it_heals() {
    let mut page = Headless::open_simple("?lang=en&scenario=both-values-kept&at=35s");
    page.click("split-nodes");
    page.wait_for("split-nodes", "Heal");
    page.click("write-on-0");
    page.click("write-on-1");
    for (id, words) in [("stage", "x = 4"), ("stage", "x = 5"), ("agreement", "differ")] {
        page.wait_for(id, words);
    }
    page.click("split-nodes");
    page.wait_for("stage", "x = 4 | 5");
}

#[test]
fn acting_before_a_fault_forks_the_run() {
    let mut page = Headless::open_simple("?lang=en");
    page.wait_ms(3_000);
    let first = page.fail_over();
    page.apply(Effect::TogglePlay);
    page.apply(Effect::Seek(SimTime::from_secs(1)));
    assert_eq!(page.masters(), [first]);
    page.click("kill-2");
    page.apply(Effect::Seek(SimTime::from_secs(30)));
    assert_eq!((page.masters(), page.down()), (vec![first], vec![2]), "the first kill belongs to another branch now");
}

#[test]
fn undo_takes_the_kill_back_and_redo_repeats_it() {
    let mut page = Headless::open_simple("?lang=en&at=2s");
    for (button, down) in [("kill-0", vec![0]), ("undo", vec![]), ("redo", vec![0])] {
        page.click(button);
        assert_eq!(page.down(), down, "{button}");
    }
}
