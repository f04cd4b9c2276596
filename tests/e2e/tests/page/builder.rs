//! Building a service on the stage.

use std::cell::Cell;

use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};

/// A lab that counts your clicks, from the first page on.
struct Builder {
    lab: Lab,
    clicks: Cell<u32>,
}

impl Builder {
    /// Opens the first page, and starts from one machine.
    fn blank(size: Size) -> Self {
        let builder = Self { lab: Lab::open_simple("?lang=en", size), clicks: Cell::new(0) };
        builder.click("build-open");
        builder.click("template-0");
        builder.wait_for_nodes("", 2);
        builder
    }

    fn click(&self, id: &str) {
        // On a phone, the timeline covers the bottom of the page.
        self.lab.get(id).wait();
        self.lab
            .browser
            .eval(&format!("document.querySelector(\"[data-testid='{id}']\").scrollIntoView({{block: 'center'}})"));
        self.lab.get(id).click();
        self.clicks.set(self.clicks.get() + 1);
    }

    /// Chooses the database, which takes one click each for the panel, the list, the product and closing the panel.
    fn choose_database(&self, name: &str) {
        self.click("tier-open-database");
        self.lab.get("pick-product").wait();
        let options = "[...document.querySelector('#pick-product').options]";
        let index = self.lab.browser.eval(&format!("return {options}.findIndex(option => option.text === '{name}')"));
        self.lab.choose("pick-product", usize::try_from(index.as_u64().expect("the product is offered")).unwrap());
        self.clicks.set(self.clicks.get() + 2);
        self.lab.get("kill-2").wait();
        self.lab.assert_accessible("the database's panel");
        self.click("panel-done");
    }

    fn wait_for_nodes(&self, filter: &str, count: usize) {
        self.lab.wait_until(&format!("there are {count} cards {filter}"), || self.lab.machines(filter).len() == count);
    }

    fn status(&self) -> String {
        self.lab.get("status").attribute("data-status").unwrap_or_default()
    }
}

#[test]
fn a_web_service_is_built_in_15_clicks_and_survives_its_database_primary() {
    let builder = Builder::blank(DESKTOP);
    let lab = &builder.lab;
    builder.click("add-tier");
    lab.assert_accessible("the tiers to add");
    builder.click("offer-nginx-keepalived");
    builder.click("add-apps-0");
    builder.choose_database("Master and standbys");
    // The clients, two load balancers, three app servers, two data nodes and their witness.
    builder.wait_for_nodes("", 9);
    lab.wait_until("the service is up", || builder.status() == "up");

    let primary = lab.master();
    builder.click(&format!("kill-{primary}"));
    assert!(builder.clicks.get() <= 15, "{} clicks", builder.clicks.get());
    lab.wait_until("errors reach the clients", || ["degraded", "down"].contains(&builder.status().as_str()));
    lab.wait_until("the standby has taken over", || lab.master_now().is_some_and(|now| now != primary));
    lab.wait_until("the errors stop", || builder.status() == "up");
    assert!(lab.availability() < 100.0);

    lab.get("tier-open-load_balancers").click();
    lab.get("pick-ingress").wait();
    let chosen =
        lab.browser.eval("return ['product', 'ingress'].map(id => document.getElementById(`pick-${id}`).value).join()");
    assert_eq!(chosen, "nginx,keepalived (VIP)");
    builder.lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_finger_moves_a_machine_and_the_text_and_undo_follow() {
    let builder = Builder::blank(PHONE);
    builder.click("build-open");
    builder.click("template-1");
    let lab = &builder.lab;
    let is_in_zone = |zone: u8| {
        let label = format!("document.querySelector(\"[data-testid='zone-label-{zone}'] .sr\").textContent");
        lab.browser.eval(&format!("return {label}.split(', ').includes('A')")) == true
    };
    builder.click("add-zone");
    builder.click("zone-open-1");
    lab.get("zone-name").type_text("Oslo");
    builder.click("zone-save");
    lab.wait_until("the zone has its name", || lab.get("zone-open-1").text().contains("Oslo"));
    let distance = lab.browser.eval(
        "const [card, zone] = ['node-0', 'zone-1'].map(id => document.querySelector(`[data-testid='${id}']`).getBoundingClientRect());
         return (zone.left + zone.width / 2 - card.left) / card.width",
    );
    lab.get("node-0").slide(0.3, distance.as_f64().unwrap());
    lab.wait_until("A is in the second zone", || is_in_zone(1));
    lab.assert_fits_the_width();
    builder.click("undo");
    lab.wait_until("A is back", || is_in_zone(0));
    builder.click("menu-open");
    builder.click("text-open");
    lab.wait_until("the text has the zone", || {
        lab.browser.eval("return document.querySelector('textarea')?.value.includes('Oslo')") == true
    });
    builder.lab.close();
}
