//! Several masters: writes on both sides of a partition, and what the rule makes of them.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};

#[test]
#[ignore = "./dev prove runs it; CI runs writes_on_both_sides_of_a_partition_conflict_when_it_heals"]
fn writes_on_both_sides_of_a_partition_conflict_when_it_heals() {
    let lab = Lab::open_simple("?lang=en&scenario=both-values-kept&at=35s", DESKTOP);
    let says = |id: &str, text: &str| lab.wait_until(text, || lab.get(id).text().contains(text));
    lab.get("split-nodes").click();
    says("split-nodes", "Heal");
    for id in ["write-on-0", "write-on-1"] {
        lab.get(id).click();
    }
    says("stage", "x = 4");
    says("stage", "x = 5");
    says("agreement", "differ");
    lab.get("split-nodes").click();
    says("stage", "x = 4 | 5");
    lab.close();
}

#[test]
fn another_rule_replays_the_same_writes() {
    let lab = Lab::open_simple("?lang=en&scenario=overwritten-write&at=25s", DESKTOP);
    lab.wait_until("a write is lost", || lab.get("caption").text().contains("overwritten by x = 2"));
    lab.choose("quick-0", 2);
    lab.wait_until("both values stay", || lab.get("stage").text().contains("x = 1 | 2"));
    lab.close();
}

#[test]
fn a_leaderless_store_fits_a_phone() {
    let lab = Lab::open_simple("?lang=zh&theme=dark&scenario=small-quorum&at=25s", PHONE);
    lab.wait_until("the read has repaired a copy", || lab.get("stage").text().contains("读修复"));
    lab.assert_fits_the_width();
    lab.assert_accessible("a leaderless store");
    lab.close();
}
