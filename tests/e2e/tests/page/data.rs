//! The user's own value, and the logs side by side.

use ha_lab_e2e::{Lab, PHONE};

#[test]
fn on_a_phone_you_step_a_write_and_lose_it() {
    let lab = Lab::open_simple("?lang=en&scenario=async-loss&at=3s", PHONE);
    for id in ["data-stepwise", "write-0"] {
        lab.get(id).click();
    }
    lab.wait_until("A has the write", || lab.get("log-row-0").text().contains("x=1"));
    lab.get("data-next").click();
    lab.wait_until("it is acknowledged", || lab.get("operations").text().contains("only A has it"));
    lab.get("kill-0").click();
    lab.wait_until("it is lost", || lab.get("operations").text().contains("then lost"));
    lab.pause();
    lab.assert_fits_the_width();
    lab.assert_accessible("the data");
    lab.close();
}

#[test]
fn the_widest_value_does_not_widen_a_phones_page() {
    let lab = Lab::open_simple("?lang=en", PHONE);
    let events = format!("[1s: cut A B, 1s: cut A C, 1.1s: write x = {} on A, 2s: kill A]", "W".repeat(24));
    crate::files::open(&lab, "wide.yaml", &format!("database: {{replication: {{mode: async}}}}\nevents: {events}"));
    lab.wait_until("the caption has the value", || lab.get("caption").text().contains("WW is lost"));
    lab.assert_fits_the_width();
    lab.close();
}
