//! The load-balanced pool: draining, crashes and the overload warning.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};

fn open(lab: &Lab, preset: &str) {
    lab.get("scenario-open").click();
    lab.get("scenario-search").type_text(preset);
    lab.get(&format!("preset-{preset}")).click();
    lab.wait_until("the nodes are there", || !lab.machines("[data-role='worker']").is_empty());
}

#[test]
fn a_pool_with_a_warning_and_a_draining_node_is_accessible() {
    let lab = Lab::open("?lang=en", DESKTOP);
    open(&lab, "overload-cascade");
    lab.wait_until("the pool is close to overload", || lab.get("pressure").is_shown());
    assert!(lab.get("node-6").text().contains("if one fails"), "{}", lab.get("node-6").text());
    lab.machine_menu("1", "drain-1");
    lab.wait_until("the node is draining", || {
        lab.get("node-1").attribute("data-standing").as_deref() == Some("draining")
    });
    lab.shot("pool-draining");
    lab.assert_accessible("a pool");
    lab.close();
}

#[test]
fn a_pool_fits_a_phone_in_chinese() {
    let lab = Lab::open_simple("?lang=zh", PHONE);
    open(&lab, "pool-crash");
    lab.inspect("5");
    lab.wait_until("the load is known", || lab.get("inspector").text().contains("利用率"));
    lab.assert_fits_the_width();
    lab.shot("pool-phone");
    lab.close();
}
