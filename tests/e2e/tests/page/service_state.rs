//! The caption, the status, the table of tiers and the inspector show what happens in a service.

use ha_lab_e2e::{DESKTOP, Lab};

#[test]
fn a_click_on_an_app_server_leads_to_its_circuit_breaker() {
    let lab = Lab::open_simple("?lang=en&scenario=retry-storm-breaker&at=11s", DESKTOP);
    lab.wait_until("the caption names the breaker", || lab.get("caption").text().contains("circuit breaker"));
    lab.browser
        .eval("[...document.querySelectorAll('[id^=name-]')].find(it => it.textContent.includes('app-1')).click()");
    lab.get("menu-inspect").click();
    lab.wait_until("the breaker is open", || lab.css("[data-testid='breaker'] .here").text() == "open");
    lab.assert_accessible("a circuit breaker in the inspector");
    lab.close();
}

#[test]
fn fallback_answers_are_counted_separately() {
    let lab = Lab::open("?lang=en&scenario=slow-dependency-bulkhead&at=16s", DESKTOP);
    for id in ["status-fallbacks", "chart-fallbacks", "fallbacks"] {
        lab.get(id).wait();
    }
    assert!(lab.get("tier-table").text().contains("Dependency"));
    lab.assert_accessible("the table of tiers");
    lab.close();
}
