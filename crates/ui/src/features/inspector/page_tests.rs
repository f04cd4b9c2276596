//! Tests of the inspector and its log, on the whole page.

use super::log::{Filter, rows};
use crate::core::Effect;
use crate::headless::{Element, Headless};

impl Headless {
    /// Returns the rows of the event log, which is a component and therefore not rendered.
    pub fn log(&self) -> String {
        rows(self.lab(), Filter::KeyEvent, false).iter().map(|row| row.text.replace('\u{a0}', " ") + "\n").collect()
    }
}

/// Returns the shards that a worker owns, as its card shows them.
fn owned(page: &Headless, worker: u8) -> Vec<String> {
    let shards = page.get(&format!("node-{worker}")).all(|it| it.has_class("owner") && !it.has_class("lost"));
    shards.iter().filter_map(|shard| Some(shard.attribute("data-shard")?.to_owned())).collect()
}

#[test]
fn a_workers_shards_move_and_the_manager_survives_its_leader() {
    let leaders = |page: &Headless| page.machines(&[("data-role", "leader"), ("data-state", "up")]);
    let mut page = Headless::open("?lang=en");
    page.paste(r#"{ "version": 1, "system": { "cluster": { "data": { "workers": {} } } } }"#);
    page.wait_until("the first worker has its shard", |page| owned(page, 0) == ["1"]);
    page.click("kill-0");
    page.wait_for("node-0", "lease expires in");
    page.wait_until("its shard has another owner", |page| {
        [1, 2].iter().any(|&it| owned(page, it).contains(&"1".into()))
    });
    page.wait_for("incident-card", "Expire");
    assert!(page.log().contains("Shard 1: the manager has made"), "{}", page.log());
    let first = leaders(&page)[0];
    page.click(&format!("kill-{first}"));
    page.wait_until("another member leads", |page| leaders(page).iter().any(|next| *next != first));
    page.wait_until("the workers keep their shards", |page| !owned(page, 1).is_empty() && !owned(page, 2).is_empty());
    page.click("restart-0");
    page.wait_until("the worker has rejoined", |page| page.get("node-0").attribute("data-standing") != Some("gone"));
}

#[test]
fn an_operator_accepts_the_loss_of_a_shard_without_an_owner() {
    let mut page = Headless::open("?lang=en");
    page.paste(
        r#"{ "version": 1, "system": { "cluster": { "data": { "workers": { "copies": 1 } } } },
        "faults": { "scheduled": [
            { "at_us": 2000000, "do": { "power_loss": { "on": { "node": 0 } } } },
            { "at_us": 2100000, "do": { "wipe_disk": { "on": { "node": 0 } } } },
            { "at_us": 2200000, "do": { "restart": { "on": { "node": 0 } } } } ] } }"#,
    );
    page.wait_for("node-0", "no owner: shard 1");
    page.click("tab-node");
    page.click("accept-shard-1");
    page.wait_until("the shard has an owner again", |page| owned(page, 0) == ["1"]);
    assert!(page.log().contains("from the data on A"), "{}", page.log());
}

#[test]
fn every_client_group_says_why_it_waits_and_a_step_names_its_condition() {
    for [lang, down, suspects, missed] in
        [["en", "A is down", "suspects", "3 heartbeats missed"], ["zh", "已宕机", "怀疑", "丢失 3 次心跳"]]
    {
        let mut page = Headless::open(&format!("?scenario=crash&at=14s&lang={lang}"));
        let log = rows(page.lab(), Filter::KeyEvent, false);
        page.apply(Effect::Highlight(Some(log.iter().rfind(|row| row.text.contains(suspects)).unwrap().order)));
        page.click("tab-node");
        page.assert_says("guard", missed);
        let groups = page.machines(&[("data-role", "client")]);
        assert_eq!(groups.len(), 2);
        for (group, number) in groups.iter().zip([" 1 ", " 2 "]) {
            page.click(&format!("node-{group}"));
            page.assert_says("why-waits", number);
            page.assert_says("why-waits", down);
        }
    }
}

#[test]
fn a_manager_says_how_many_of_its_members_may_fail() {
    let mut page = Headless::open("?lang=en&scenario=majority-loss&at=5s");
    page.click("tab-node");
    for [kill, before, after] in [
        ["kill-4", "5 of 5 are up: can tolerate 2 more", "4 of 5 are up: can tolerate 1 more"],
        ["kill-3", "5 个中 4 个正常：还可容忍 1 个故障", "5 个中 3 个正常：不能再容忍故障"],
    ] {
        page.assert_says("majorities", before);
        page.click(kill);
        page.click("node-0");
        page.assert_says("majorities", after);
        let marked = page.get("majorities").all(|it| it.attribute("aria-current").is_some());
        assert_eq!(marked.iter().map(Element::text).collect::<Vec<_>>(), ["5", "3", "2"], "a dead member still counts");
        page.click("lang");
    }
}

#[test]
fn a_nodes_tab_has_the_log_positions_of_its_peers() {
    let mut page = Headless::open("?lang=en&scenario=crash&at=20s");
    page.click("node-2");
    let [a, b, c] = [0, 1, 2].map(|node| page.get(&format!("position-{node}")));
    let cells = |row: &Element| {
        row.all(|it| it.tag() == "td").iter().map(|cell| cell.text().parse().ok()).collect::<Vec<Option<u32>>>()
    };
    let master = page.lab().player().world().machine(page.lab().master().unwrap()).process().unwrap().data().unwrap();
    assert_eq!(cells(&b), [master.log_end().index, 2, master.committed()].map(Some));
    assert!(cells(&page.get("lag-1")) == [Some(0)] && matches!(cells(&page.get("lag-0"))[..], [Some(1..)]));
    // A is down, and has only the log on its disk.
    assert!(matches!(cells(&a)[..], [Some(last), Some(1), None] if last < master.log_end().index));
    assert_eq!(c.attribute("aria-current"), Some("true"));
}

#[test]
fn the_messages_that_a_closed_connection_loses_share_a_row() {
    let mut page = Headless::open("?lang=en");
    page.paste("database: {product: etcd, nodes: 3}\nevents: [2s: partition A B | C, 4s: kill A, 4s: kill B]");
    page.wait_until("the machines are down", |page| page.down().len() == 2);
    let rows = rows(page.lab(), Filter::Messages, false);
    let lost: Vec<_> = rows.iter().map(|row| &row.text).filter(|text| text.contains("is lost")).collect();
    assert!(
        lost.iter().any(|text| text.contains("similar")) && lost.windows(2).all(|pair| pair[0] != pair[1]),
        "{lost:#?}"
    );
}
