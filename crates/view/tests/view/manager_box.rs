//! The manager's box on the stage, and what the cards and the caption say beside it.

use ha_lab_engine::player::{Pace, Player};
use ha_lab_engine::scenario::{Action, Target, read};
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, Names};
use ha_lab_view::edit::Change;
use ha_lab_view::edit::manager::{switch_manager, with_other_manager};
use ha_lab_view::families::cluster::manager::{ManagerProduct, product};
use ha_lab_view::families::service::stage::GaugeChoice;
use ha_lab_view::playback::narration::Narration;
use ha_lab_view::stage::card::Inset;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{RouterKind, StageLayout, StageOptions};
use ha_lab_view::stage::{Paths, View};

const LAPTOP: (f64, f64) = (1366.0, 430.0);
const PHONE: (f64, f64) = (375.0, 0.0);

struct Scene {
    player: Player,
    names: Names,
    stage: StageLayout,
}

impl Scene {
    fn new(yaml: &str, at_ms: u64, size: (f64, f64)) -> Self {
        let mut player = Player::new(read(yaml).unwrap());
        player.seek(SimTime::from_us(at_ms * 1_000));
        let config = player.world().config();
        let names = Names::in_scenario(player.scenario(), config);
        let options = StageOptions::of(&player, &names).as_authored(&player, &names);
        let stage = fit_stage(&config.layout, RouterKind::from(&config.router), size, &options, Zoom::NONE).0;
        Self { player, names, stage }
    }

    fn view(&self) -> View<'_> {
        View::new(&self.player, &self.stage, &self.names, Lang::En)
    }

    /// Returns the texts of the box, the cards and the caption.
    fn text(&self) -> String {
        let insets = self.view().manager_box().unwrap().insets.into_iter();
        let of_box = insets.filter_map(|(_, inset)| if let Inset::Text(text, _) = inset { Some(text) } else { None });
        let of_cards = self.view().picture().cards.into_iter().flat_map(|card| card.texts(&self.names, Lang::En));
        let caption = Narration::of(&self.player).caption.text(Lang::En, &self.names);
        of_box.chain(of_cards).chain([caption]).collect::<Vec<_>>().join("|")
    }

    #[track_caller]
    fn shows(&mut self, at_ms: u64, expected: &[&str]) {
        self.player.seek(SimTime::from_us(at_ms * 1_000));
        let text = self.text();
        assert!(expected.iter().all(|part| text.contains(part)), "{expected:?} in {text}");
    }
}

#[test]
fn a_shard_is_followed_from_its_dead_owner_to_the_next() {
    let mut scene = Scene::new("scenario: worker-crash", 0, LAPTOP);
    scene.shows(
        14_000,
        &[
            "/workers/A|expires in",
            "/shards/1|A, until its lease expires|token 1",
            "writes wait for the copy on A",
            "nobody may take shard 1",
        ],
    );
    let mut captions = Vec::new();
    for at_ms in (19_000..24_000).step_by(50) {
        scene.shows(at_ms, &[]);
        let text = scene.text();
        assert_eq!(text.contains("Out of date"), text.contains("/shards/1|B") && text.contains("shard 1: A"), "{text}");
        assert!(!text.contains("master"), "{text}");
        captions.push(text);
    }
    let stages = ["lease has expired", "has given shard 1 to B", "B is taking over shard 1", "B now owns shard 1"];
    let starts = stages.map(|stage| captions.iter().position(|text| text.contains(stage)).expect(stage));
    assert!(starts.is_sorted());
    scene.shows(24_000, &["/workers/A|expired", "/shards/1|B|new token 3", "shard 1: B"]);
}

#[test]
fn an_old_token_is_refused_and_only_a_herd_wakes_everyone() {
    let mut scene = Scene::new("scenario: expired-lease", 0, LAPTOP);
    scene.shows(23_000, &["still believes it owns shard 1|Out of date"]);
    scene.shows(24_500, &["write refused: token 1 < 3", "Refused old token"]);
    Scene::new("scenario: herd-effect", 0, LAPTOP)
        .shows(23_000, &["5 woken up|n_0|deleted|n_1|B|holds the lock|n_2|C|watches all"]);
    Scene::new("scenario: no-herd", 0, LAPTOP).shows(23_000, &["1 woken up", "n_2|C|watches n_1", "n_5|F|watches n_4"]);
}

#[test]
fn products_show_their_own_entries_and_small_stages_the_one_that_matters() {
    Scene::new("database: kafka\nevents: [1s: kill A]", 0, LAPTOP)
        .shows(13_000, &["leader|B", "in sync|B, C", "Partition leader"]);
    Scene::new("scenario: worker-crash\nview: {hide: [clients]}\nevents: [1s: kill C]", 0, LAPTOP)
        .shows(2_000, &["/workers/C|expires in", "/shards/3|C, until its lease expires"]);
    for (yaml, size, row) in [
        ("scenario: worker-crash\nevents: [1s: kill B]", PHONE, "/shards/2|B, until its lease expires"),
        (
            "scenario: worker-crash\nview: {hide: [clients]}\nevents: [1s: kill C]",
            PHONE,
            "/shards/3|C, until its lease expires",
        ),
        ("app: 2\ndatabase: patroni", LAPTOP, "/leader|A|expires in"),
    ] {
        let mut scene = Scene::new(yaml, 0, size);
        scene.shows(2_000, &[row]);
        assert_eq!(scene.text().matches("|/").count(), 1, "{}", scene.text());
    }
}

#[test]
fn the_record_stays_with_the_majority_and_freezes_without_one() {
    for size in [LAPTOP, PHONE] {
        let events = "events: [1s: partition A M1 | B C L1 clients M2 M3, 3s: kill M3]";
        let mut scene = Scene::new(&format!("scenario: worker-crash\n{events}"), 2_000, size);
        let (frame, members) = (scene.stage.manager.as_ref().unwrap(), &scene.player.world().config().layout.members);
        assert_eq!(
            members.iter().map(|id| frame.rect.overlaps(scene.stage.rect(*id))).collect::<Vec<_>>(),
            [false, true, true]
        );
        assert!(
            scene.stage.sides().all(|side| side.rect.overlaps(frame.record) == side.machines.contains(&members[1]))
        );
        scene.shows(4_000, &["No majority", "not timed"]);
    }
}

#[test]
fn the_managers_own_messages_appear_when_it_is_selected_or_has_no_leader() {
    let mut scene = Scene::new("scenario: worker-crash\nclients: {canary: off}\nevents: [4s: kill M1]", 0, LAPTOP);
    let mut drawn = |span_ms: std::ops::Range<u64>, is_selected| {
        scene.stage.manager.as_mut().unwrap().is_selected = is_selected;
        let mut count = 0;
        for at_ms in span_ms.step_by(100) {
            scene.player.seek(SimTime::from_us(at_ms * 1_000));
            scene.view().traffic(&Pace::new(1_000), false, &mut Paths::default(), |_| count += 1);
        }
        count
    };
    assert!(drawn(2_000..4_000, false) < drawn(2_000..4_000, true));
    assert_eq!(drawn(4_100..6_000, false), drawn(4_100..6_000, true));
}

#[test]
fn switching_the_manager_keeps_the_users_actions() {
    for yaml in ["scenario: worker-crash", "scenario: manager-lease", "database: patroni"] {
        let mut player = Scene::new(yaml, 1_000, LAPTOP).player;
        for on in [Target::Node(1), Target::Member(2)] {
            player.act(Action::MachineCrash { on }).unwrap();
        }
        let actions = player.actions().to_vec();
        for expected in ["ZooKeeper", "etcd"] {
            let Change::Run(session) = switch_manager(&player, Lang::En).expect(yaml).change else { panic!("{yaml}") };
            player = session.resume().0;
            assert_eq!((product(&player), player.actions()), (Some(expected), &actions[..]), "{yaml}");
        }
    }
    for yaml in ["scenario: herd-effect", "database: kafka"] {
        assert!(with_other_manager(&Scene::new(yaml, 0, LAPTOP).player).is_none(), "{yaml}");
    }
}

#[test]
fn the_title_leaves_room_for_the_switch_only_if_the_product_has_one() {
    let room_beside_title = |yaml, expected| {
        let scene = Scene::new(yaml, 1_000, LAPTOP);
        assert_eq!(ManagerProduct::of(&scene.player), Some(expected), "{yaml}");
        // The layout decides how wide the header is, and it has to be wide enough for the switch.
        let mut stage = scene.stage.clone();
        let mut frame = stage.manager.as_deref().expect(yaml).clone();
        frame.header.w = 400.0;
        stage.manager = Some(frame.into());
        let (title, _) = View::new(&scene.player, &stage, &scene.names, Lang::En).manager_box().unwrap().insets[0];
        400.0 - title.w
    };
    let etcd = room_beside_title("scenario: worker-crash", ManagerProduct::Etcd);
    let zookeeper = room_beside_title("scenario: herd-effect", ManagerProduct::ZooKeeper);
    let kraft = room_beside_title("database: kafka", ManagerProduct::KRaft);
    assert!((etcd - zookeeper).abs() < 0.1 && kraft < etcd - 20.0, "{etcd}, {zookeeper}, {kraft}");
}

#[test]
fn copies_are_placed_as_workers_join_and_outlive_the_first_worker() {
    for (workers, joins) in
        [("count: 1", "3s: add node, 4s: add node"), ("count: 1, spares: 2", "3s: join B, 4s: join C")]
    {
        let yaml = format!(
            "scenario: worker-crash\ndatabase: {{data: {{workers: {{{workers}, copies: 3}}}}}}\nclients: {{canary: off}}\n\
             events: [1s: write x, {joins}, 20s: kill A B, 40s: read x]"
        );
        let mut scene = Scene::new(&yaml, 43_000, LAPTOP);
        scene.shows(43_000, &["/shards/1|C", "/shards/2|C", "/shards/3|C"]);
        let recorder = scene.player.metrics_recorder();
        assert_eq!((recorder.lost(), recorder.operations()[1].value), (0, Some(1)), "{yaml}");
    }
}

#[test]
fn two_workers_that_join_take_one_shard_each() {
    for at_ms in [2_000, 3_200, 4_000, 4_500, 5_500, 7_000] {
        let system = "scenario: worker-crash\nclients: {sites: 1}\ndatabase: {data: {workers: {count: 1, spares: 2}}}";
        let scene = Scene::new(&format!("{system}\nevents: [2s: join B, {at_ms}ms: join C]"), 16_000, LAPTOP);
        assert_eq!(scene.player.metrics_recorder().failovers().len(), 2, "{at_ms} ms: {}", scene.text());
    }
}

/// Stored lessons quote a gauge's English label, or a part of it.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_gauge_is_chosen_by_any_word_or_fraction_of_its_label() {
    let mut checked = 0;
    for name in [
        "traffic-spike-limited",
        "slow-dependency-bulkhead",
        "retry-storm-breaker",
        "retry-budget",
        "stale-arp",
        "two-cities",
        "cache-stampede",
    ] {
        let scene = Scene::new(&format!("scenario: {name}"), 3_000, (2_400.0, 1_600.0));
        for card in
            scene.view().picture().cards.iter().filter(|card| !scene.player.run().layout().data.contains(&card.machine))
        {
            let labels = || card.detail.split(" · ").filter(|_| card.role != "leader" && card.role != "member");
            let words = labels().flat_map(|label| label.split([' ', ',', ':']).chain([label]));
            for word in words.filter(|word| word.len() > 2 && word.parse::<f64>().is_err()) {
                let focus = &[(card.machine, GaugeChoice::parse(word, &scene.names))];
                let cards = View { focus, ..scene.view() }.picture().cards;
                let chosen = cards.iter().find(|other| other.machine == card.machine).unwrap();
                assert_eq!(Some(chosen.reading()), labels().find(|label| label.contains(word)), "{name}: {word}");
                checked += 1;
            }
        }
    }
    assert!(checked > 100, "{checked}");
}

#[test]
fn a_single_shard_has_an_owner_too() {
    let yaml = "scenario: worker-crash\nsystem: {cluster: {data: {workers: {shards: 1}}}}";
    Scene::new(yaml, 0, LAPTOP).shows(14_000, &["nobody may take shard 1"]);
}

#[test]
fn a_stored_lesson_still_finds_a_route_by_its_arrow() {
    let player = Scene::new("scenario: worker-crash", 2_000, LAPTOP).player;
    let subject = [(player.world().config().layout.balancers[0], "1 → A".to_owned())];
    let drawing = ha_lab_engine::scenario::Drawing::default();
    assert!(
        ha_lab_view::lesson::subject::texts_about(&player, &subject, LAPTOP, &drawing)[0].concat().contains("1 → A")
    );
}

#[test]
fn a_restarted_worker_waits_for_its_old_lease_from_its_start() {
    let text = "scenario: worker-crash\nevents: [3s: kill B, 4s: restart B]";
    let mut player = Player::new(read(text).unwrap());
    let names = Names::in_scenario(player.scenario(), player.world().config());
    for at_ms in (4_000..11_000).step_by(100) {
        player.seek(SimTime::from_us(at_ms * 1_000));
        let caption = Narration::of(&player).caption.text(Lang::En, &names);
        assert!(caption.contains("lease"), "{at_ms} ms: {caption}");
    }
}
