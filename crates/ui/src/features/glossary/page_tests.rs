//! Tests of the comparison of five designs, on the whole page.

use crate::headless::Headless;

#[test]
fn five_runs_compare_downtime_side_by_side() {
    let mut page = Headless::open("?lang=en");
    for [none, seconds] in [["none", " s"], ["无", "秒"]] {
        page.click("scenario-open");
        page.click("all-scenarios");
        page.click("runs-open");
        let downtime = |run: &str| page.get(&format!("run-{run}")).get("downtime").text();
        assert_eq!(downtime("no-interruption"), none);
        for run in ["single-node", "crash", "only-balancer", "no-copies"] {
            assert!(downtime(run).ends_with(seconds), "{run}: {}", downtime(run));
        }
        page.click("close");
        page.click("lang");
    }
}
