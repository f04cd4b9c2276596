//! The Settings tab, whose changes apply at once.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};

/// The ID of the field for the number of standbys, in the section "System".
pub const STANDBYS: &str = "-system-master_standby-standbys";

/// Types into a field of the settings, and applies it.
pub fn set(lab: &Lab, field: &str, value: &str) {
    lab.wait_until(&format!("{field} is there"), || lab.browser.find(&format!("[id='{field}']")).is_some());
    lab.browser.eval(&format!(
        "const field = document.getElementById('{field}');
         field.value = '{value}';
         for (const kind of ['input', 'change']) field.dispatchEvent(new Event(kind, {{bubbles: true}}));"
    ));
}

pub fn wait_for_standbys(lab: &Lab, count: usize) {
    lab.wait_until(&format!("there are {count} standbys"), || lab.machines("[data-role='standby']").len() == count);
}

#[test]
#[ignore = "./dev prove runs it; CI runs a_change_replays_the_last_fault_and_can_be_undone"]
fn a_changed_option_starts_a_new_run_with_it() {
    let lab = Lab::open("?lang=en", DESKTOP);
    assert_eq!(lab.machines("[data-role='standby']").len(), 2);
    lab.settings("System");
    set(&lab, STANDBYS, "4");
    wait_for_standbys(&lab, 4);
    lab.close();
}

#[test]
fn applied_settings_keep_manual_actions_and_list_the_dropped_ones() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    let other = lab.machines("").into_iter().rfind(|node| *node != master).expect("another one");
    let is_down = |node: &str| lab.machines(&format!("[data-testid='node-{node}'][data-state='down']")).len() == 1;
    lab.get(&format!("kill-{master}")).click();
    lab.wait_until("the master is down", || is_down(&master));
    let wait_for_notice = |words: &[&str]| {
        lab.wait_until(&format!("the notice says {words:?}"), || {
            let notice = lab.browser.eval("return document.querySelector('.notice')?.textContent ?? ''").to_string();
            words.iter().all(|word| notice.contains(word))
        });
    };
    lab.settings("System");
    set(&lab, STANDBYS, "3");
    wait_for_notice(&["Replaying the same fault"]);
    lab.wait_until("the master is killed again at its time", || is_down(&master));

    lab.get(&format!("kill-{other}")).click();
    lab.wait_until("another one is down", || is_down(&other));
    set(&lab, STANDBYS, "1");
    wait_for_notice(&["Removed", "Crash"]);
    lab.close();
}

#[test]
#[ignore = "./dev prove runs it; CI runs a_typed_value_applies_when_it_is_committed_and_valid"]
fn an_invalid_value_is_reported_at_its_field_and_not_applied() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.settings("System");
    for invalid in ["9", "-1", "1.5", "many", ""] {
        set(&lab, STANDBYS, invalid);
        let message = lab.css(&format!("#{STANDBYS}-wrong")).wait().text();
        assert!(!message.is_empty(), "'{invalid}' is invalid, but no error is shown");
        assert_eq!(lab.machines("[data-role='standby']").len(), 2);
        lab.get("settings-revert").click();
        lab.get("settings-revert").wait_gone();
    }
    set(&lab, STANDBYS, "1");
    wait_for_standbys(&lab, 1);
    lab.close();
}

/// Chooses the option of this name.
fn choose(lab: &Lab, field: &str, name: &str) {
    lab.css(&format!("#{field}")).wait();
    lab.browser.eval(&format!(
        "const field = document.getElementById('{field}');
         field.selectedIndex = [...field.options].findIndex(option => option.text === '{name}');
         field.dispatchEvent(new Event('change', {{bubbles: true}}));"
    ));
}

#[test]
fn a_fault_added_to_the_schedule_happens() {
    let lab = Lab::open("?lang=en", DESKTOP);
    // The entry applies before it is complete, and must not happen then.
    lab.pause();
    lab.settings("Scheduled faults");
    lab.get("add/faults/scheduled").click();
    let entry = lab.get("entry/faults/scheduled/0");
    lab.wait_until("the new entry is open", || entry.attribute("aria-expanded").as_deref() == Some("true"));
    lab.wait_until("the entry has the focus", || {
        lab.browser.eval("return document.activeElement.id") == "item-faults-scheduled-0"
    });
    lab.assert_accessible("an entry of a schedule");
    choose(&lab, "-faults-scheduled-0-do", "Crash the machine");
    choose(&lab, "-faults-scheduled-0-do-machine_crash-on", "Node C");
    set(&lab, "-faults-scheduled-0-at_us", "soon");
    lab.get("settings-revert").wait();
    assert!(lab.css("#-faults-scheduled-0-at_us-wrong").text().contains("a number from 0 to"));
    set(&lab, "-faults-scheduled-0-at_us", "2");
    lab.get("settings-revert").wait_gone();
    assert!(entry.text().contains("Crash the machine: Node C"), "{}", entry.text());
    if !lab.is_playing() {
        lab.get("play").click();
    }
    lab.wait_until("the machine crashed by itself", || lab.machines("[data-state='down']").len() == 1);
    assert!(lab.clock() >= 2.0);
    lab.close();
}

#[test]
fn a_zone_is_added_and_removed() {
    let lab = Lab::open("?lang=zh", PHONE);
    lab.settings("Machines and network");
    lab.get("add/network/zones").click();
    lab.css("#-network-zones-0 button").wait().click();
    lab.wait_until("the machine is in the zone", || {
        lab.css("#-network-zones-0 button").attribute("aria-pressed").as_deref() == Some("true")
    });
    lab.assert_fits_the_width();
    assert_eq!(
        lab.browser.eval("const f = document.querySelector('.fields'); return f.scrollWidth - f.clientWidth"),
        0,
        "fields are wider than a phone"
    );
    lab.assert_accessible("zones and clocks");
    lab.get("remove/network/zones/0").click();
    lab.get("remove/network/zones/0").wait_gone();
    lab.close();
}

#[test]
fn a_preset_replaces_the_settings() {
    let lab = Lab::open("?lang=zh", DESKTOP);
    lab.settings("Real systems");
    lab.get("timing-redis-sentinel").wait();
    lab.css("[data-testid='timing-redis-sentinel'] button").click();
    lab.wait_until("the preset is marked as in use", || {
        lab.css("[data-testid='timing-redis-sentinel'] button").attribute("aria-pressed").as_deref() == Some("true")
    });
    let replaced = lab.get("timing-replaced").text();
    assert!(replaced.contains("被替换的设置") && replaced.contains("replication.mode"), "{replaced}");
    lab.assert_accessible("timings of real systems");
    lab.choose("settings-section", 0);
    lab.wait_until("the page says that these are real times", || lab.get("timing-note").text().contains("真实系统"));
    lab.close();
}

#[test]
fn a_product_shows_its_settings_under_its_own_names() {
    let lab = Lab::open("?lang=en", PHONE);
    lab.settings("System");
    set(&lab, "product", "Patroni");
    lab.css("#product-ttl").wait();
    set(&lab, "product-ttl", "5");
    lab.wait_until("the value is rejected", || lab.get("product").text().contains("ttl must be from 20s"));
    lab.get("settings-revert").wait();
    lab.assert_accessible("a product's settings");
    set(&lab, "product-ttl", "1min");
    lab.get("settings-revert").wait_gone();
    // After a reload, the form has the run's value instead of the typed text.
    lab.visit("?lang=en");
    lab.settings("System");
    lab.css("#product-ttl").wait();
    assert_eq!(lab.browser.eval("return document.getElementById('product-ttl').value"), "60");
    lab.close();
}
