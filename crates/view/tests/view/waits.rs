//! After several faults, the caption and "Why?" say what the requests wait for.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::explain::{Incident, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::Cause;
use ha_lab_text::analysis::why::causes::{cause, repair};
use ha_lab_text::{Lang, Names};
use ha_lab_view::analysis::why::Answer;
use ha_lab_view::families::service::tier_facts::tier_rows;
use ha_lab_view::playback::narration::Narration;
use ha_lab_view::results::breakdown::Breakdown;
use ha_lab_view::stage::layout::{RouterKind, StageLayout};
use ha_lab_view::stage::{Card, Gauge, View, WireState};

use crate::why::with_causes;

const SENTINELS: &str = "database: {product: redis, down-after-milliseconds: 5000}";
const RAFT: &str = "database: {type: cluster, data: through_the_log}\nrouter: discovery";
const KAFKA: &str = "database: {product: kafka, brokers: [k1, k2], replication.factor: 2}";

fn run(system: &str, events: &str, until_s: u64) -> (Player, Names) {
    let mut player = Player::new(read(&format!("{system}\nevents: [{events}]")).unwrap());
    player.seek(SimTime::from_us(until_s * 1_000_000));
    let names = Names::in_scenario(player.scenario(), player.world().config());
    (player, names)
}

fn answer(player: &Player, kind: HarmKind) -> Answer {
    Answer::of(player, Harm::last(player, kind).unwrap(), Lang::En)
}

fn offers(answer: &Answer) -> Vec<&str> {
    answer.advice.offers.iter().map(|offer| offer.setting.pointer.rsplit('/').next().unwrap()).collect()
}

#[test]
fn a_caption_names_the_ends_of_a_wait_that_no_timer_ends() {
    for (system, events, until_s, sentence) in [
        ("database: patroni", "10s: manager_full, 20s: kill A", 80, "primary: A is down, and the DCS is full."),
        (RAFT, "4s: kill C, 6s: slow_disk B 1000x", 13, "to acknowledge it: B has a slow disk, and C is down."),
        (
            "database: {product: zookeeper, nodes: 3}",
            "13s: freeze A, 16s: disk_full B",
            60,
            "A is frozen, and B has a full disk.",
        ),
        ("database: {type: cluster}", "10s: kill M2, 14s: kill A, 16s: freeze B", 50, ": A is down, and B is frozen."),
        (
            SENTINELS,
            "4s: kill S1, 6s: freeze S2, 8s: kill A",
            24,
            "A and Sentinel 1 are down, and Sentinel 2 is frozen.",
        ),
        (SENTINELS, "10s: stop A B C, 30s: restart B", 100, "makes its next attempt at 6 min"),
        ("database: 3", "5s: kill A, 5s: slow_disk B 1000x", 30, "B has a slow disk"),
        ("database: 3", "5s: kill C, 8s: disk_full B, 12s: kill A, 25s: restart C", 40, "B has a full disk"),
        (KAFKA, "10s: kill k1, 40s: kill k2, 70s: restart k1", 90, "k1 is not in the in-sync set, and k2 is down."),
        (
            "database: {type: cluster}",
            "10s: kill M1 M2",
            14,
            "M1 and M2 are down, so A, B and C can't renew their leases",
        ),
    ] {
        let (player, names) = run(system, events, until_s);
        let caption = Narration::of(&player).caption;
        let [english, chinese] = [Lang::En, Lang::Zh].map(|lang| caption.text(lang, &names));
        assert!(names.reword(Lang::En, &english).contains(sentence), "{events}: {english}");
        assert!(!chinese.contains(" is ") && !chinese.contains(" and "), "{chinese}");
    }
}

#[test]
fn in_front_of_the_database_why_has_the_caption_of_the_fault_and_the_timer() {
    for (system, events, until_s, parts) in [
        (
            "scenario: web-service",
            "10s: kill lb-1",
            12,
            ["Nobody answers at the virtual IP.", "after the VRRP timeout"],
        ),
        ("scenario: kubernetes", "5s: kill node-1", 12, ["node-1 is dead", "Kubernetes doesn't know yet"]),
        ("scenario: pool-crash", "3s: freeze B", 6, ["B is frozen.", "L1 still sends requests to B"]),
        (SENTINELS, "3s: freeze sentinel2, 8s: kill A", 11, ["A is down", "still believe A is the master"]),
    ] {
        let (player, _) = run(system, events, until_s);
        let answer = with_causes(&player, HarmKind::Outage);
        assert!(parts.iter().all(|part| answer.account.contains(part)), "{}", answer.account);
        assert_eq!(answer.waits.iter().map(|end| end.kind()).collect::<Vec<_>>(), ["fault", "timer"], "{events}");
    }
}

#[test]
fn a_caption_names_a_second_shard_and_remembers_the_incident_beside_a_frozen_controller() {
    let caption = |system, events, until_s| {
        let (player, names) = run(system, events, until_s);
        Narration::of(&player).caption.text(Lang::En, &names)
    };
    let shards = caption("database: {type: cluster}", "10s: kill B", 12);
    assert!(shards.contains("take shard 2") && shards.contains("Shard 1 waits too."), "{shards}");
    let kafka = "database: {product: kafka, nodes: 3, acks: 1}\nclients: {sites: 1, read: 100%}";
    let over = caption(kafka, "3.97183s: kill B, 4.985915s: freeze M1, 7.943661s: kill A", 45);
    assert!(over.contains("C took over. Requests failed for 7.95 s."), "{over}");
}

#[test]
fn calls_without_an_answer_are_not_shown_as_free_of_errors() {
    let (mut player, _) = run("scenario: web-service", "6s: load 10x, 12s: kill lb-1", 11);
    let errors = |player: &Player| tier_rows(player, Lang::En)[0].values[1].clone();
    assert!(errors(&player).starts_with('0'), "{}", errors(&player));
    player.seek(SimTime::from_us(13_493_000));
    assert_eq!(errors(&player), "no answer");
}

#[test]
fn the_small_card_that_owns_the_deciding_timer_has_a_bar_that_drains() {
    let bars = |until_s| {
        let (player, names) = run(SENTINELS, "3s: kill A", until_s);
        let config = player.world().config();
        let stage = StageLayout::new(&config.layout, RouterKind::from(&config.router), 900.0, 500.0);
        let cards = View::new(&player, &stage, &names, Lang::En).picture().cards.into_iter();
        let bar = |card: Card| if let Gauge::Waiting(share) = card.gauge { Some((card.role, share)) } else { None };
        cards.filter_map(bar).collect::<Vec<_>>()
    };
    assert!(bars(2).is_empty());
    let ([(role, early)], [(_, late)]) = (&bars(5)[..], &bars(7)[..]) else { panic!("{:?}", [bars(5), bars(7)]) };
    assert!(*role == "sentinel" && 0.0 < *late && late < early && *early < 1.0, "{role}: {early}, {late}");
}

#[test]
fn the_first_line_has_the_ends_of_the_chain_in_the_right_tense() {
    let lines = |system, events, until_s| with_causes(&run(system, events, until_s).0, HarmKind::Outage).parts.0;
    assert_eq!(
        lines(RAFT, "4s: kill C, 6s: slow_disk B 1000x", 13),
        ["A can't get enough copies of a write to acknowledge it: B has a slow disk, and C is down."]
    );
    assert!(lines("database: 3", "8s: disk_full B, 12s: freeze A", 30).concat().contains("B has a full disk"));
    let over = lines("database: 3", "3s: kill A", 15);
    assert_eq!(over, ["A was down.", "C waited 2.20 s for its failure timeout."]);
}

#[test]
fn the_phases_name_what_the_writes_waited_for_and_add_up() {
    for (system, events, until_s, longest) in [
        ("database: 3", "3s: kill A", 15, "Detect"),
        ("database: 3", "8s: kill A, 11500ms: freeze B", 25, "Waiting for a majority"),
        ("database: {type: cluster, nodes: 3}", "4s: drain A, 5s: kill B, 8s: kill M1", 45, "Expire"),
        (RAFT, "4s: kill C, 6s: slow_disk B 1000x", 30, "Waiting for a replica"),
        (KAFKA, "10s: kill k1, 40s: kill k2, 70s: restart k1", 130, "Waiting for an eligible node"),
    ] {
        let (player, _) = run(system, events, until_s);
        let outage = Incident::at_playhead(&player, None).unwrap();
        let breakdown = Breakdown::of(&player, &outage, &mut WaitSamples::default(), Lang::En);
        assert_eq!(breakdown.phases.iter().max_by_key(|phase| phase.us).unwrap().name, longest, "{breakdown:?}");
        assert_eq!(breakdown.lengths().iter().sum::<u64>(), outage.record.length_us());
    }
}

#[test]
fn the_links_of_the_chain_stand_out_while_writes_wait() {
    let waiting = |until_s| {
        let (player, names) = run(RAFT, "4s: kill C, 6s: slow_disk B 1000x", until_s);
        let config = player.world().config();
        let stage = StageLayout::new(&config.layout, RouterKind::from(&config.router), 900.0, 500.0);
        let wires = View::new(&player, &stage, &names, Lang::En).picture().wires;
        let ends = wires.iter().filter(|wire| wire.state == WireState::Waiting).map(|wire| stage.links[wire.link].ends);
        ends.filter_map(|(one, other)| Some([one, other?].map(|id| names.name(Lang::En, id)))).collect::<Vec<_>>()
    };
    assert!(waiting(5).is_empty());
    assert_eq!(waiting(13), [["A", "B"]]);
}

#[test]
fn a_caption_is_about_the_requests_and_not_about_a_bystander() {
    let caption = |system, events, until_s| {
        let (player, names) = run(system, events, until_s);
        Narration::of(&player).caption.text(Lang::En, &names)
    };
    for until_s in [12, 16] {
        let partitioned =
            caption("database: {type: cluster}", "3s: partition A M1 | B C M2 M3 L1 clients1 clients2", until_s);
        assert!(!partitioned.contains("M1") && partitioned.contains("A is cut off"), "{partitioned}");
    }
}

#[test]
fn workers_stop_when_the_caption_says_so() {
    let (mut player, names) = run("database: {type: cluster}", "10s: kill M1 M2", 14);
    let caption = Narration::of(&player).caption.text(Lang::En, &names);
    let stop_s: u64 = caption.split("will stop by ").nth(1).unwrap().split(' ').next().unwrap().parse().unwrap();
    let mut has_owner_at = |seconds: u64| {
        player.seek(SimTime::from_us(seconds * 1_000_000));
        player.world().machines().filter_map(|(_, machine)| machine.process()?.holder()).any(|it| it.owns().count() > 0)
    };
    assert!(has_owner_at(stop_s - 1) && !has_owner_at(stop_s), "{caption}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_load_is_no_cause_and_a_restart_can_be_one() {
    let causes = |system, events, until_s, kind| {
        let (player, names) = run(system, events, until_s);
        with_causes(&player, kind).needed().iter().map(|it| cause(Lang::En, &it.applied, &names)).collect::<Vec<_>>()
    };
    let of_outage = causes("scenario: web-service", "6s: load 10x, 12s: kill lb-1", 28, HarmKind::Outage);
    assert_eq!(of_outage, ["At 12 s, the scenario killed lb-1."]);
    let of_overload =
        causes("scenario: three-zones", "10s: cut A B, 14s: zone_down 3, 18s: drain app-1", 45, HarmKind::Outage);
    assert!(of_overload.len() == 3 && of_overload[2].contains("drained"), "{of_overload:?}");
    let of_wait = causes(
        "scenario: kubernetes",
        "10s: hang app-1, 14s: kill app-2, 18s: load 2x, 22s: kill node-3",
        33,
        HarmKind::Outage,
    );
    assert_eq!(of_wait, ["At 10 s, the scenario gave app-1 a gray failure.", "At 22 s, the scenario killed node-3."]);
    let of_quorum = causes(
        "database: redis",
        "8s: kill sentinel1, 10s: freeze sentinel2 for 35s, 12s: kill A",
        80,
        HarmKind::Outage,
    );
    assert_eq!(of_quorum.len(), 3, "{of_quorum:?}");
    let behind_haproxy = format!("{SENTINELS}\nrouter: {{haproxy: {{inter: 1s}}}}");
    let of_loss = causes(&behind_haproxy, "10s: kill -9 A, 40s: restart A", 70, HarmKind::LostWrites);
    assert_eq!(of_loss[1..], ["At 40 s, the scenario restarted A."]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_fastest_repair_and_the_textbook_cure_come_first() {
    let (player, names) = run(SENTINELS, "4s: kill S1, 6s: freeze S2, 8s: kill A", 24);
    let without_quorum = answer(&player, HarmKind::Outage);
    let repairs = without_quorum.repairs.as_ref().unwrap();
    assert!(
        repairs.len() > 1 && repairs.is_sorted_by_key(|it| (it.actions.is_empty(), it.lost_writes > 0, it.after_us))
    );
    assert!(!repair(Lang::En, &repairs[0], &names).contains("Wait"));
    assert_eq!(offers(&without_quorum)[0], "count");

    let (player, _) = run(KAFKA, "10s: kill k1, 40s: kill k2, 70s: restart k1", 130);
    let out_of_sync = answer(&player, HarmKind::Outage);
    assert_eq!(offers(&out_of_sync)[0], "unclean_election");
    assert!(out_of_sync.advice.offers[0].gain(Lang::En).contains("more lost writes"));
    assert_eq!(out_of_sync.waits.iter().map(|end| end.kind()).collect::<Vec<_>>(), ["rule", "fault"]);

    let (player, _) = run("database: {product: kubernetes, nodes: 2}", "20s: kill etcd for 15s", 90);
    assert_eq!(offers(&answer(&player, HarmKind::Outage))[0], "retry_timeout_us");

    let partition = "10s: partition A clients1 S1 | B C S2 S3 clients2, 65s: heal";
    let (player, _) = run("database: redis\nclients: {sites: 2}", partition, 100);
    assert_eq!(offers(&answer(&player, HarmKind::LostWrites))[0], "min_replicas");
}

#[test]
fn a_switchover_that_ends_an_outage_doesnt_make_it_planned() {
    let (player, _) =
        run("scenario: web-service", "10s: slow A 20x, 12s: drain app-1, 14s: load 4x, 25s: switchover", 30);
    let longest = player.metrics_recorder().outages().iter().max_by_key(|outage| outage.outage_us(player.now()));
    assert_ne!(longest.unwrap().cause, Cause::Planned);
}
