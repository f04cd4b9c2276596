//! Tests of the predictions, on the whole page.

use crate::headless::Headless;

#[test]
fn a_failover_is_predicted_and_then_compared_with_the_measured_one() {
    let mut page = Headless::open("?lang=en");
    assert_eq!(page.text("observed"), "–");
    assert!(page.text("predicted").ends_with(" s"));
    page.fail_over();
    page.wait_until("the outage is over", |page| page.text("observed").ends_with(" s"));
    page.click("predict-row");
    // Manual faults have no rate.
    page.assert_says("conclusion", "no yearly projection");
}
