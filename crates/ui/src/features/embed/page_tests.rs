//! Tests of an author's buttons, switch and captions, with the labs in `examples/pages`.

use ha_lab_engine::scenario::read;

use crate::core::request;
use crate::headless::Headless;

fn lab_of(page: &str, index: usize) -> Headless {
    let yaml = page.split("<script type=\"text/yaml\">").nth(index + 1).unwrap().split("</script>").next().unwrap();
    let scenario = read(yaml).unwrap();
    Headless::open_simple(&format!(
        "?embed&autoplay&lang=en#m={}",
        request::start_of(scenario.seed, scenario).to_link()
    ))
}

#[test]
fn a_button_causes_its_event_and_the_captions_follow_the_run() {
    let mut page = lab_of(include_str!("../../../../../examples/pages/etcd-failures.html"), 0);
    page.click("own-button-1");
    page.wait_for("authored-caption", "heartbeats");
    assert_eq!(page.down().len(), 1);
    page.wait_for("authored-caption", "new leader");
    assert!(!page.has("caption"));
}

#[test]
fn the_switch_runs_the_same_faults_with_the_other_value() {
    let mut page = lab_of(include_str!("../../../../../examples/pages/patroni-replication.html"), 0);
    page.wait_for("authored-caption", "is lost");
    page.click("own-value-2");
    page.wait_for("authored-caption", "every acknowledged");
    assert_eq!(page.lab().player().metrics_recorder().lost(), 0);
}
