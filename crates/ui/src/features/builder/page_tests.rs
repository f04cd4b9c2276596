//! Tests of building a service, on the whole page.

use ha_lab_systems::ha::service::Tier;
use ha_lab_view::edit::build::TierPanel;

use super::Msg;
use crate::headless::Headless;

#[test]
fn a_system_built_from_one_machine_fails_over() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("scenario-open");
    page.click("blank-system");
    assert!(!page.has("kill-1"));
    page.click("add-database-0");
    assert!(page.has("kill-1"));
    page.click("add-database-0");
    page.wait_until("there are two standbys", |page| page.machines(&[("data-role", "standby")]).len() == 2);
    page.fail_over();
}

#[test]
fn five_etcd_members_are_split_between_two_zones_in_10_clicks() {
    let mut page = Headless::open_simple("?lang=en");
    for id in ["build-open", "template-0", "tier-open-database"] {
        page.click(id);
    }
    // Choosing from a list takes two clicks.
    let panel = TierPanel::of(page.lab().player().scenario(), Tier::Database, page.lab().lang());
    let (_, step) = panel.pickers.iter().flat_map(|picker| &picker.choices).find(|(name, _)| name == "etcd").unwrap();
    page.send(Msg::Adjust(step.clone().unwrap()));
    for id in ["panel-done", "add-zone", "add-database-1", "add-database-1", "zone-link-0-1"] {
        page.click(id);
    }
    assert_eq!(page.machines(&[]).len(), 6, "the members and the clients");
    page.wait_until("only the zone with three members has a majority", |page| {
        let zones = [page.get("zone-0"), page.get("zone-1")];
        zones.each_ref().map(|zone| zone.attribute("data-state")) == [Some("majority"), Some("minority")]
    });
}

#[test]
fn a_panel_changes_the_running_system_and_undo_takes_that_back() {
    let mut page = Headless::open_simple("?lang=en&scenario=web-service");
    if !page.is_playing() {
        page.apply(crate::core::Effect::TogglePlay);
    }
    page.wait_ms(2_000);
    let (scenario, machines, now) = (page.lab().player().scenario().clone(), page.machines(&[]).len(), page.clock_ms());
    for id in ["build-open", "tier-open-apps", "tier-live", "more-0"] {
        page.click(id);
    }
    page.wait_ms(500);
    assert!(page.has("tier-panel"));
    page.send(Msg::Field(crate::widgets::fields::Msg::Set("/service/app/worker/queue".into(), 7.into())));
    page.send(Msg::Commit);
    let queue = |page: &Headless| page.lab().player().world().config().service.as_ref().unwrap().app.worker.queue;
    assert_eq!((queue(&page), page.machines(&[]).len()), (7, machines + 1));
    assert!(page.clock_ms() > now);
    assert_eq!(*page.lab().player().scenario(), scenario);
    assert!(page.has("tier-panel"));
    for _ in 0..2 {
        page.apply(crate::core::Effect::Undo);
        page.wait_ms(100);
    }
    assert_eq!((queue(&page), page.machines(&[]).len()), (scenario.service.unwrap().app.worker.queue, machines));
}
