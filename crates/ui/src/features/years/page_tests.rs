//! Tests of simulating years of the lab's system, on the whole page.

use crate::headless::Headless;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_cluster_of_workers_is_modelled_as_one_of_its_shards() {
    let mut page = Headless::open("?lang=zh&scenario=worker-crash");
    page.click("y-open");
    page.assert_says("y-shard", "一个分片");
    // Its manager and balancer can fail too, and failures can have a common cause.
    assert!(page.has("y-all") && page.has("y-shared"));
    page.click("y-run");
    page.wait_for("y-done", "");
}
