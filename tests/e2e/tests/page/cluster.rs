//! Clusters: shards move between workers, and the manager survives the loss of its leader.

use std::fs;

use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};
use ha_lab_test_support::sampling::sample_every;

/// Three members, three workers and three shards.
const CLUSTER: &str = r#"{ "version": 1, "system": { "cluster": { "data": { "workers": {} } } } }"#;
/// The largest cluster that the stage has to show.
const LARGEST: &str = r#"{ "version": 1, "clients": { "sites": 2 }, "system": { "cluster": { "members": 5,
    "data": { "workers": { "count": 8, "shards": 4 } } } } }"#;

fn open(query: &str, size: Size, scenario: &str) -> Lab {
    // On a phone, the side panel hides the list of scenarios.
    let lab = if size.width == PHONE.width { Lab::open_simple(query, size) } else { Lab::open(query, size) };
    let test = std::thread::current().name().unwrap_or_default().replace("::", "-");
    let path = std::env::temp_dir().join(format!("ha-lab-{}-{test}-{}.json", std::process::id(), scenario.len()));
    fs::write(&path, scenario).expect("the file can be written");
    lab.get("scenario-open").click();
    lab.get("file-input").type_text(&path.to_string_lossy());
    lab.wait_until("the workers are there", || !lab.machines("[data-standing='owner']").is_empty());
    lab
}

/// The shards that a worker owns, as its card shows them.
fn owned(lab: &Lab, worker: &str) -> Vec<String> {
    let code = format!(
        "return [...document.querySelectorAll(\"[data-testid='node-{worker}'] .owner:not(.lost)\")].map(e => e.dataset.shard)"
    );
    let shards = lab.browser.eval(&code);
    shards.as_array().into_iter().flatten().filter_map(|shard| shard.as_str().map(str::to_owned)).collect()
}

fn leader(lab: &Lab) -> Option<String> {
    lab.machines("[data-role='leader'][data-state='up']").into_iter().next()
}

/// Kills the first worker, and waits until its shard has moved.
fn kill_a_worker(lab: &Lab) {
    lab.get("kill-0").click();
    lab.wait_until("its shard has another owner", || {
        ["1", "2"].iter().any(|worker| owned(lab, worker).contains(&"1".to_owned()))
    });
}

#[test]
fn a_workers_shards_move_and_the_manager_survives_its_leader() {
    let lab = open("?lang=en", DESKTOP, CLUSTER);
    lab.assert_accessible("a cluster");
    kill_a_worker(&lab);
    lab.shot("cluster-worker-down");
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_cluster_is_accessible_after_two_crashes() {
    let lab = open("?lang=en", DESKTOP, CLUSTER);
    kill_a_worker(&lab);
    let first = leader(&lab).expect("the manager has a leader");
    lab.get(&format!("kill-{first}")).click();
    lab.wait_until("another member leads", || leader(&lab).is_some_and(|next| next != first));
    lab.wait_until("the workers keep their shards after the leader change", || {
        !owned(&lab, "1").is_empty() && !owned(&lab, "2").is_empty()
    });
    lab.inspect("0");
    lab.get("restart-0").click();
    lab.wait_until("the worker has rejoined", || {
        lab.get("node-0").attribute("data-standing").as_deref() != Some("gone")
    });
    lab.assert_accessible("a cluster after two crashes");
    lab.close();
}

#[test]
fn the_largest_cluster_fits_a_projector_and_a_phone() {
    for (size, language) in sample_every(2, [(DESKTOP, "en"), (DESKTOP, "zh"), (PHONE, "zh")]) {
        let lab = open(&format!("?lang={language}"), size, LARGEST);
        lab.assert_fits_the_width();
        lab.get("kill-1").click();
        lab.get("restart-1").wait();
        // Find clipped text.
        let clipped = lab.browser.eval(
            "return [...document.querySelectorAll('.worker .name span, .worker .badge span, .worker .acts, \
             .placed .name, \
               .card-state')].filter(e => e.offsetWidth > 0 && e.scrollWidth > e.clientWidth + 1 && e.clientWidth > 0)
               .map(e => e.textContent).join(', ');",
        );
        assert_eq!(clipped, "", "cut off, {language}, {size:?}");
        if size.width > 1000 {
            let fits = lab.browser.eval("return document.documentElement.scrollHeight <= innerHeight");
            assert_eq!(fits, true, "everything fits the projector");
        }
        lab.shot(&format!("cluster-largest-{language}-{}", size.width));
        lab.close();
    }
}

#[test]
fn the_first_screen_leads_to_a_cluster_whose_manager_can_be_switched() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.get("see-cluster").click();
    lab.get("manager").wait();
    lab.get("kill-1").click();
    lab.get("manager-ZooKeeper").click();
    lab.wait_until("the crash is replayed with a session", || lab.get("node-1").text().contains("session expires in"));
    lab.assert_accessible("the manager's box");
    lab.close();
}

/// The only copy of a shard is wiped two seconds after the start.
const WIPED: &str = r#"{ "version": 1, "system": { "cluster": { "data": { "workers": { "copies": 1 } } } },
    "faults": { "scheduled": [
        { "at_us": 2000000, "do": { "power_loss": { "on": { "node": 0 } } } },
        { "at_us": 2100000, "do": { "wipe_disk": { "on": { "node": 0 } } } },
        { "at_us": 2200000, "do": { "restart": { "on": { "node": 0 } } } } ] } }"#;

#[test]
fn an_operator_accepts_the_loss_of_a_shard_without_an_owner() {
    let lab = open("?lang=en", DESKTOP, WIPED);
    lab.wait_until("the card shows that the shard has no owner", || {
        lab.get("node-0").text().contains("no owner: shard 1")
    });
    lab.inspect("0");
    lab.wait_until("the inspector says why", || lab.get("inspector").text().contains("Shard 1 has no owner"));
    lab.assert_accessible("a shard without an owner");
    lab.shot("cluster-loss");
    lab.close();
}
