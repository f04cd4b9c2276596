//! The stage on the whole page.

use ha_lab_systems::ha::kubernetes::inspect;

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
