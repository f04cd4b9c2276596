//! Tests of the links that a picture draws, and of their labels.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, Names};

use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};
use crate::stage::{Picture, View};

const REPLICAS: &str = "database: {product: redis, nodes: [a, b, c], read_replicas: true}
router: discovery
clients: {sites: 1}
load: 6/s
names: {clients1: app}
";

fn draw<T>(player: &Player, width: f64, read: impl FnOnce(&Picture, &StageLayout, &Names) -> T) -> T {
    let config = player.world().config();
    let names = Names::in_scenario(player.scenario(), config);
    let options = StageOptions::of(player, &names).with_buttons(false).as_authored(player, &names).read_only();
    let (stage, _) = fit_stage(&config.layout, RouterKind::from(&config.router), (width, 0.0), &options, Zoom::WHOLE);
    read(&View { has_buttons: false, ..View::new(player, &stage, &names, Lang::En) }.picture(), &stage, &names)
}

fn at(yaml: &str, seconds: u64) -> Player {
    let mut player = Player::new(read(yaml).unwrap());
    player.seek(SimTime::from_secs(seconds));
    player
}

/// Returns the drawn links, such as "a-b: async replication".
fn links(player: &Player) -> Vec<String> {
    draw(player, 700.0, |picture, stage, names| {
        let describe = |wire: &crate::stage::Wire| {
            let (first, second) = stage.links[wire.link].ends;
            let other = second.map_or_else(String::new, |machine| names.name(Lang::En, machine));
            let label = wire.label.as_ref().map_or_else(String::new, |label| format!(": {}", label.lines.join(" ")));
            format!("{}-{other}{label}", names.name(Lang::En, first))
        };
        ha_lab_systems::sort::distinct(picture.wires.iter().map(describe))
    })
}

#[test]
fn labels_say_what_each_link_carries() {
    let player = at(&format!("{REPLICAS}view: {{cards: minimal, hide: [sentinels], links: on}}"), 5);
    let expected =
        ["a-b: async replication", "a-c: async replication", "app-a: writes and reads", "app-b: reads", "app-c: reads"];
    assert_eq!(links(&player), expected);
}

#[test]
fn an_unused_link_appears_only_with_a_fault_and_never_with_the_traffic() {
    let mut player = at(&format!("{REPLICAS}view: {{cards: minimal, hide: [sentinels]}}\nevents: [9s: cut b c]"), 2);
    for tenths in 20..90 {
        player.seek(SimTime::from_us(tenths * 100_000));
        assert_eq!(links(&player), ["a-b", "a-c", "app-a", "app-b", "app-c"], "{tenths}");
    }
    player.seek(SimTime::from_secs(10));
    assert!(links(&player).contains(&"b-c".to_owned()));
}

#[test]
fn the_links_follow_a_failover() {
    let yaml = "database: {nodes: 3}\nview: {cards: minimal, hide: [clients], links: on}\nevents: [5s: kill A]";
    let player = at(yaml, 20);
    let master = ha_lab_systems::ha::inspect::current_master(player.world()).unwrap();
    let master = Names::of(player.world().config()).name(Lang::En, master);
    let links = links(&player);
    assert!(links.len() == 3 && links.iter().all(|link| link.contains(&master)), "{links:?}");
    assert!(links.contains(&format!("A-{master}")), "nothing reaches a dead node: {links:?}");
}

#[test]
fn an_author_rewords_and_hides_links() {
    let rules =
        "[{carries: writes, label: SET}, {to: c, carries: reads, hide: true}, {carries: replication, label: ''}]";
    let player = at(&format!("{REPLICAS}view: {{cards: minimal, hide: [sentinels], links: {rules}}}"), 5);
    assert_eq!(links(&player), ["a-b", "a-c", "app-a: SET", "app-b: reads"]);
}

#[test]
fn each_node_has_one_link_to_the_managers_servers() {
    let player = at(
        "database: {product: patroni, nodes: [a, b, c]}\nview: {cards: minimal, hide: [clients, proxy], links: on}",
        15,
    );
    let links = links(&player);
    assert_eq!(links.iter().filter(|link| link.contains("keep-alives")).count(), 1, "{links:?}");
    let ends: Vec<_> = links.iter().filter_map(|link| link.split(':').next()).collect();
    assert_eq!(ends, ["a-", "a-b", "a-c", "b-", "c-"]);
}

#[test]
fn labels_cover_no_card_and_no_other_label() {
    let systems = [
        REPLICAS,
        "database: patroni\n",
        "database: etcd\n",
        "pool: haproxy\n",
        "scenario: web-service\n",
        "database: {type: cluster}\n",
    ];
    for (system, cards) in systems.into_iter().flat_map(|system| ["minimal", "full"].map(|cards| (system, cards))) {
        for width in [360.0, 700.0] {
            let player = at(&format!("{system}view: {{cards: {cards}, links: on}}"), 12);
            draw(&player, width, |picture, _, _| {
                let labels: Vec<_> = picture.wires.iter().filter_map(|wire| Some(wire.label.as_ref()?.rect)).collect();
                assert!(width < 700.0 || !labels.is_empty(), "{system} {cards}");
                for (index, label) in labels.iter().enumerate() {
                    let mut others = picture.cards.iter().map(|card| card.rect).chain(labels[..index].iter().copied());
                    assert!(!others.any(|other| other.overlaps(*label)), "{system} {cards} {width}");
                }
            });
        }
    }
}

#[test]
fn a_minimal_card_counts_its_failed_health_checks() {
    let yaml =
        "pool: {product: haproxy, nodes: [a, b], inter: 2s, fall: 3}\nview: {cards: minimal}\nevents: [5s: kill a]";
    let (mut player, mut seen) = (at(yaml, 0), Vec::new());
    for tenths in 0..250 {
        player.seek(SimTime::from_us(tenths * 100_000));
        seen.extend(draw(&player, 700.0, |picture, _, _| {
            picture.cards.iter().find_map(|card| Some(card.tag.clone()?.text))
        }));
    }
    seen.dedup();
    assert_eq!(seen, ["failed checks 1/3", "failed checks 2/3", "failed checks 3/3"]);
}

#[test]
fn a_cache_is_beside_the_database_and_not_above_it() {
    let player = at("app: {nodes: 1}\ncache: {items: 200}\ndatabase: {nodes: 1}\nview: {cards: minimal}", 1);
    let layout = player.run().layout();
    let [cache, node] =
        draw(&player, 700.0, |_, stage, _| [layout.service.caches[0], layout.data[0]].map(|it| stage.rect(it)));
    assert!(cache.is_level_with(node));
}

#[test]
fn only_the_holder_of_a_virtual_ip_has_traffic() {
    let yaml = "load_balancers: {nodes: [a, b], keepalived: true}\napp: {nodes: [c]}\nnames: {S1: u}\nview: {cards: minimal, links: on}";
    assert_eq!(links(&at(yaml, 9)), ["a-b: heartbeats", "a-c: requests", "b-c", "u-a: requests", "u-b"]);
}

#[test]
fn the_arcs_below_the_last_row_stay_on_the_stage() {
    let player = at("app: 1\ndatabase: {nodes: 5}\nview: {cards: minimal, links: on}", 1);
    draw(&player, 700.0, |picture, stage, _| {
        assert!(
            picture
                .wires
                .iter()
                .flat_map(|wire| stage.links[wire.link].path.points())
                .all(|point| point.y < stage.height)
        );
    });
}
