//! Tests of the side panel, on the whole page.

use ha_lab_engine::snapshot::Snapshot;
use serde_json::json;

use crate::browser;
use crate::core::{Effect, Tab};
use crate::headless::{Element, Headless};

/// A capability, the query of a run that has it, the buttons that lead to it, and the element that offers it.
///
/// A single letter is a key.
type Capability = (&'static str, &'static str, &'static [&'static str], &'static str);

const CRASH: &str = "scenario=crash&at=20s";
const CLUSTER: &str = "scenario=worker-crash&at=5s";
const SERVICE: &str = "scenario=web-service&at=3s";

/// What released versions offered only with Details.
const CAPABILITIES: &[Capability] = &[
    ("log positions and lag", CRASH, &["details", "node-1"], "position-2"),
    ("a manager member's positions", CLUSTER, &["details", "node-6"], "positions"),
    ("what a node is doing", CRASH, &["details", "node-1"], "activity"),
    ("state machine, variables and timers", CRASH, &["details", "tab-node"], "inspector"),
    ("the state of clients and routers", CRASH, &["details", "tab-node"], "node-picker"),
    ("Freeze", CRASH, &["name-1"], "freeze-1"),
    ("Drain", CLUSTER, &["name-0"], "drain-0"),
    ("all faults of a machine", CRASH, &["name-1"], "menu-faults"),
    ("renaming any machine", CRASH, &["details", "tab-node", "node-actions"], "menu-rename"),
    ("cutting a link with the keyboard", CRASH, &["c"], "link-0"),
    ("the main settings", CRASH, &["details", "tab-settings"], "settings"),
    ("all settings", CRASH, &["details", "tab-settings", "page-Failover"], "settings"),
    ("What if", CRASH, &["details", "tab-settings", "settings-suggestions"], "offer-0"),
    ("the scenario as text", CRASH, &["details", "tab-settings", "settings-text"], "scenario-text"),
    ("the seed", CRASH, &["details", "tab-settings"], "seed"),
    ("a new seed", CRASH, &["details", "tab-settings"], "restart-new"),
    ("slowing down at faults", CRASH, &["details", "tab-settings"], "slow-at-faults"),
    ("whether the timings are realistic", CRASH, &["details", "tab-settings"], "timing-note"),
    ("Inject a fault", CRASH, &["menu-open"], "faults-open"),
    ("weak spots", CRASH, &["menu-open"], "weak-spots"),
    ("the theme", CRASH, &["menu-open"], "theme"),
    ("the symbols of all messages", CRASH, &["menu-open", "help"], "symbols"),
    ("the first scenario's description", CRASH, &["menu-open", "story"], "dialog"),
    ("building a service", SERVICE, &["build-open"], "add-tier"),
    ("stepping back", CRASH, &[], "step-back"),
    ("stepping forward", CRASH, &[], "step-forward"),
    ("returning to the latest time", CRASH, &["failover-step-1"], "to-end"),
    ("the other charts before a fault", "scenario=crash", &[], "chart-kind"),
    ("the log and its filters", CRASH, &["details", "tab-log"], "log-filter"),
    ("a machine's messages", CRASH, &["details", "tab-log", "log-messages"], "messages"),
    ("the space-time diagram", CRASH, &["details", "tab-log", "log-diagram"], "spacetime"),
    ("downtime, failovers and latencies", CRASH, &["details"], "responses"),
    ("the warning of a lost majority", "scenario=manager-down&at=18s", &["details"], "no-majority"),
    ("the outage breakdown", CRASH, &["details"], "phase-detect"),
    ("the numbers of all tiers", SERVICE, &["details"], "tier-table"),
    ("what a product's result rests on", "scenario=stale-arp", &["details"], "evidence"),
    ("the prediction", CRASH, &["details", "predict-row"], "theory"),
    ("the projection", CRASH, &["details", "predict-row"], "in-a-year"),
    ("simulated years", CRASH, &["details"], "y-open"),
    ("What is going on?", CRASH, &["details", "tab-why"], "explain"),
    ("playback in a step without it", "lesson=2-master-and-standbys&step=3", &["menu-open", "all-controls"], "play"),
];

#[test]
fn everything_that_details_offered_can_be_reached() {
    let mut missing: Vec<&str> = Vec::new();
    for (capability, query, path, element) in CAPABILITIES {
        browser::Store::Local.remove("details");
        browser::Store::Tab.remove("asked");
        let mut page = Headless::open_simple(&format!("?lang=en&{query}"));
        page.wait_until("the run is there", |page| page.has("stage") && !page.lab().is_seeking());
        for step in *path {
            if step.len() == 1 { page.press(step) } else { page.click(step) }
        }
        missing.extend((!page.has(element)).then_some(*capability));
    }
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn details_changes_nothing_outside_the_panel() {
    for query in [CRASH, CLUSTER, SERVICE] {
        browser::Store::Local.remove("details");
        let mut page = Headless::open_simple(&format!("?lang=en&{query}"));
        let around = |page: &Headless| {
            let body = page.body();
            (body.first("header").text(), body.get("stage").markup(), body.first("footer").markup())
        };
        let before = around(&page);
        page.click("details");
        assert!(page.has("metrics") && around(&page) == before, "{query}");
    }
}

#[test]
fn one_tab_is_selected_and_labels_the_one_visible_body() {
    let mut page = Headless::open("?lang=en&failover=1");
    for expected in ["program", "why", "metrics", "log", "node", "settings", "program"] {
        let with = |name, value| page.body().all(|it| it.attribute(name) == Some(value));
        let ids = |elements: Vec<Element>| {
            elements.iter().filter_map(|it| it.attribute("id").map(str::to_owned)).collect::<Vec<_>>()
        };
        assert_eq!(ids(with("aria-selected", "true")), [format!("tab-{expected}")]);
        let visible = with("role", "tabpanel").into_iter().filter(|body| body.attribute("hidden").is_none()).collect();
        assert_eq!(ids(visible), [format!("tab-{expected}-body")]);
        // The program keeps its place in the document.
        assert!(page.has("code-panel"));
        page.press("n");
    }
}

#[test]
fn selecting_a_machine_goes_to_its_tab_only_while_the_panel_is_open() {
    let mut page = Headless::open_simple(&format!("?lang=en&{CRASH}"));
    page.click("node-1");
    assert!(page.has("menu") && !page.has("panel"));
    page.click("menu-inspect");
    assert_eq!(page.text("tab-node"), "Node B");
    page.click("tab-log");
    page.click("node-2");
    assert!(page.lab().shows(Tab::Machine) && page.text("tab-node") == "Node C");
}

#[test]
fn the_tabs_of_released_links_open() {
    for (name, element) in
        [("log", None), ("node", Some("inspector")), ("messages", Some("messages")), ("theory", Some("theory"))]
    {
        let mut page = Headless::open_simple("?lang=en");
        let snapshot =
            Snapshot::from_value(&json!({ "moment": 1, "of": "crash", "at": 20_000_000, "shown": { "tab": name } }))
                .unwrap();
        assert_eq!(snapshot.shown.tab.as_deref(), Some(name));
        page.apply(Effect::OpenSnapshot(Box::new(snapshot), None));
        assert!(element.map_or(!page.has("panel"), |element| page.has(element)), "{name}");
    }
}

#[test]
fn a_reload_keeps_the_tab() {
    let mut page = Headless::open_simple(&format!("?lang=en&{CRASH}"));
    for tab in Tab::DETAILS {
        page.apply(Effect::ShowTab(tab));
        page.reload();
        assert_eq!(page.lab().tab(), Some(tab));
    }
    page.click("panel-close");
    page.reload();
    assert!(!page.has("panel"));
}

#[test]
fn a_lesson_returns_to_its_tab_at_the_next_step() {
    let mut page = Headless::open_simple("?lang=en&lesson=2-master-and-standbys&step=1");
    page.wait_for("lesson-text", "");
    assert!(!page.has("tab-lesson"));
    page.click("details");
    assert!(page.lab().shows(Tab::Lesson));
    page.click("tab-log");
    page.press("PageDown");
    assert!(page.lab().shows(Tab::Lesson));
}
