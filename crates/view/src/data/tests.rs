//! Tests of the grid, the cards and the captions on runs that write, lose and read data.

use ha_lab_engine::scenario::{parse, read};
use ha_lab_sim::SimTime;
use ha_lab_text::data::Labels;
use ha_lab_text::{Lang, Names};

use super::*;
use crate::playback::narration::Narration;
use crate::stage::card::node::is_probe_message;
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};
use crate::stage::{Picture, View, WireState};

const ASYNC_LOSS: &str = "database: {nodes: 3, replication: {mode: async}}
events: [2s: write x, 5s: write x delayed, 6s: kill A, 15s: read x, 20s: restart A]";

fn at(yaml: &str, ms: u64) -> Player {
    let mut player = Player::new(read(yaml).unwrap());
    player.seek(SimTime::from_us(ms * 1_000));
    player
}

fn names(player: &Player) -> Names {
    Names::of_player(player)
}

fn caption(player: &Player) -> String {
    Narration::of(player).caption.text(Lang::En, &names(player))
}

fn picture(player: &Player) -> (Picture, StageLayout) {
    let (config, names) = (player.world().config(), names(player));
    let options = StageOptions::of(player, &names);
    let stage = StageLayout::with_options(&config.layout, RouterKind::from(&config.router), (1366.0, 500.0), &options);
    (View::new(player, &stage, &names, Lang::En).picture(), stage)
}

fn card(player: &Player, index: usize) -> String {
    let card = picture(player).0.cards.into_iter().find(|card| card.machine.index() == index).unwrap();
    card.texts(&names(player), Lang::En).join(" | ")
}

fn states(player: &Player, row: usize) -> Vec<CellState> {
    LogGrid::of(player, Lang::En).rows[row].cells.iter().map(|cell| cell.state).collect()
}

#[test]
fn a_write_is_at_risk_then_lost_then_truncated() {
    use CellState::{Committed, Diverged, Missing, Truncated};
    let player = at(ASYNC_LOSS, 5_900);
    assert!(
        caption(&player).ends_with("You were told that x = 2 is saved, but only A has it."),
        "{}",
        caption(&player)
    );
    assert_eq!([states(&player, 0), states(&player, 1)], [[Committed, Committed], [Committed, Missing]]);
    assert_eq!(
        [card(&player, 0), card(&player, 1)],
        ["A | Master | accepts writes | x = 2", "B | Standby | follows A · async | x = 1"]
    );

    let player = at(ASYNC_LOSS, 19_000);
    assert!(caption(&player).ends_with("Your acknowledged write x = 2 is lost."), "{}", caption(&player));
    assert_eq!(states(&player, 0), [Committed, Diverged]);
    let labels = Labels::of(player.scenario(), Lang::En);
    let lines = history(player.world(), player.metrics_recorder().operations(), labels, &names(&player));
    assert_eq!(lines[1].outcome.text, "acknowledged by A, then lost");
    assert!(lines[2].outcome.text.starts_with("got 1, from ") && lines[2].outcome.text.contains("stale"), "{lines:?}");

    assert_eq!(states(&at(ASYNC_LOSS, 40_000), 0), [Committed, Truncated]);
}

#[test]
fn the_value_outlasts_the_compaction_of_its_entry() {
    for database in ["3", "etcd", "zookeeper"] {
        let player = at(&format!("database: {database}\nevents: [2s: write x, 300s: read x]"), 303_000);
        assert_eq!(states(&player, 1), [CellState::Snapshot], "{database}");
        assert!(card(&player, 1).contains("x = 1"), "{database}");
        assert_eq!(player.metrics_recorder().operations()[1].value, Some(1), "{database}");
    }
}

#[test]
fn conflicting_entries_share_a_column_and_raft_shows_its_no_ops() {
    let yaml = "database: {type: cluster, data: through_the_log, nodes: 3, manager: {etcd: {pre_vote: false, check_quorum: false}}}
router: discovery
clients: {sites: 2, mean_gap: off, canary: off, attempts: 1}
events: [2s: write x, 4s: partition A clients1 | B C clients2, 4.5s: write x, 5s: write x, 6s: fire_timer B,
  9s: write x on B from clients2]";
    let player = at(yaml, 13_000);
    let (grid, labels) = (LogGrid::of(&player, Lang::En), Labels::of(player.scenario(), Lang::En));
    let text = |cell: &Cell| {
        let (text, term) = grid.texts(*cell, labels, &names(&player), 7);
        format!("{text}@{}", term.unwrap())
    };
    let rows: Vec<String> = grid
        .rows
        .iter()
        .map(|row| row.cells[row.cells.len() - 3..].iter().map(text).collect::<Vec<_>>().join(" "))
        .collect();
    assert_eq!(rows, ["x=1@1 x=2@1 x=3@1", "x=1@1 no-op@2 x=4@2", "x=1@1 no-op@2 x=4@2"]);
    assert_eq!(grid.remark, None);
    let remark = |yaml| LogGrid::of(&at(yaml, 3_000), Lang::En).remark.unwrap();
    assert_eq!(["database: 3", ASYNC_LOSS].map(remark), ["probes' entries aren't shown", "other writes aren't shown"]);
}

#[test]
fn each_lost_write_has_a_cell() {
    let player = at("scenario: async-loss", 25_000);
    let marked = states(&player, 0).into_iter().filter(|state| *state == CellState::Diverged).count();
    assert_eq!((marked, player.metrics_recorder().lost()), (7, 7));
}

#[test]
fn in_a_split_brain_writes_are_at_risk_until_one_side_is_discarded() {
    let mut player = at("scenario: split-brain", 22_000);
    assert_eq!((counts(&player, Lang::En)[0].1.as_str(), senders(&player).len()), ("writes at risk", 2));
    while player.now().us() < 33_000_000 {
        let before = player.metrics_recorder().losses().lost;
        player.play(player.now().after(1_000), || false);
        assert!(player.metrics_recorder().losses().lost >= before, "{:?}", player.now());
    }
    assert_eq!(
        caption(&player),
        "B stepped down, and A is the only master. Requests failed for 6.90 s. 4 acknowledged writes were lost."
    );
}

#[test]
fn the_cap_scenarios_differ_on_the_isolated_card() {
    let [available, consistent] =
        ["stale-reads", "no-stale-reads"].map(|name| at(&format!("scenario: {name}"), 26_000));
    assert!(card(&available, 0).contains("serves old data") && card(&consistent, 0).contains("refuses reads"));
    assert!(caption(&available).contains("stale data") && !caption(&consistent).contains("stale"));
    assert!(caption(&consistent).contains("some clients are cut off"), "{}", caption(&consistent));
    assert_eq!([&available, &consistent].map(|player| counts(player, Lang::En).len()), [1, 0]);
}

#[test]
fn a_standby_that_serves_reads_says_how_far_it_lags() {
    let lagging = card(&at("scenario: standby-reads", 20_000), 2);
    assert!(lagging.contains("serves reads · ") && lagging.contains("writes behind"), "{lagging}");
    assert!(caption(&at("scenario: standby-reads", 50_000)).ends_with("6 reads returned stale data."));
}

#[test]
fn under_patroni_a_cut_of_replication_is_on_its_own_link() {
    let (picture, stage) = picture(&at("database: patroni\nevents: [5s: cut A B]", 8_000));
    let with = |state| {
        picture.wires.iter().filter(|it| it.state == state).map(|it| &*stage.links[it.link].name).collect::<Vec<_>>()
    };
    assert_eq!(
        [WireState::Cut, WireState::Asynchronous, WireState::Impaired].map(with),
        [vec!["0-1"], vec!["0-2"], vec![]]
    );
}

#[test]
fn probes_add_almost_nothing_to_the_messages_that_are_drawn() {
    for name in ["crash", "leader-crash", "leader-crash-zookeeper", "no-stale-reads", "manager-lease"] {
        let [with, without] = ["50ms", "off"].map(|probes| {
            let mut player = at(&format!("scenario: {name}\nclients: {{canary: {probes}}}"), 3_000);
            let mut drawn = 0;
            for _ in 0..60 {
                player.play(player.now().after(100_000), || false);
                drawn +=
                    player.flights().filter(|it| !is_probe_message(player.world(), it.from, it.to, &it.brief)).count();
            }
            drawn
        });
        assert!(with < without * 3 / 2, "{name}: {with} with probes, {without} without");
    }
}

#[test]
fn a_write_on_a_lan_is_slowed_down_and_has_a_step_for_each_copy() {
    let mut player = at("database: etcd\nevents: [2s: write x]", 2_000);
    let (end, mut plain, mut steps, mut speeds) = (SimTime::from_us(3_000_000), player.clone(), 0, Vec::new());
    while player.now() < end {
        steps += usize::from(follow(&mut player, end, || false));
        speeds.extend(slow_motion_permille(&player));
    }
    plain.seek(end);
    assert_eq!((steps, player.hash()), (4, plain.hash()), "three logs and the acknowledgement");
    assert!(speeds.len() >= 3 && speeds.iter().all(|speed| *speed < 20), "{speeds:?}");
}

#[test]
fn the_logs_open_for_scenarios_about_data() {
    let is_listed = |name: &str| is_about_data(&parse(preset(name).unwrap().json).unwrap());
    assert!(
        ABOUT_DATA.into_iter().all(is_listed) && !is_listed("crash") && !is_about_data(&read("database: 3").unwrap())
    );
    let hidden = format!("{ASYNC_LOSS}\nview: {{logs: false}}");
    assert_eq!(
        ["database: 3", ASYNC_LOSS, &hidden].map(|yaml| wants_logs(&at(yaml, 0))),
        [None, Some(true), Some(false)]
    );
}

#[test]
fn the_authors_words_replace_every_word_of_the_logs_and_the_operations() {
    let terms = "epoch logs shard_logs position no_writes behind shorter_log committed on_disk uncommitted diverged truncated \
        missing snapshot other_entry history write read pending failed unknown acknowledged at_risk lost restored stale went_back \
        no_op hidden_entries";
    let words: Vec<String> = terms.split(' ').map(|term| format!("{term}: ю{}", term.len())).collect();
    let raft = "database: etcd\nevents: [2s: write x, 4s: kill B C, 5s: write x, 9s: read x on A, 15s: restart B]";
    for yaml in [ASYNC_LOSS, raft] {
        let mut player = at(&format!("{yaml}\nwords: {{{}}}", words.join(", ")), 0);
        for ms in [2_001, 5_900, 7_000, 14_000, 17_000, 25_000] {
            player.seek(SimTime::from_us(ms * 1_000));
            let (grid, names) = (LogGrid::of(&player, Lang::En), names(&player));
            let labels = Labels::of(player.scenario(), Lang::En);
            let lines = history(player.world(), player.metrics_recorder().operations(), labels, &names);
            let mut texts = vec![grid.title.clone()];
            texts.extend(grid.keys(labels, &names).into_iter().map(|(_, text)| text));
            texts.extend(grid.remarks(labels));
            texts.extend(grid.rows.iter().flat_map(|row| &row.cells).map(|cell| cell.meaning(labels)));
            texts.extend(grid.rows.into_iter().filter_map(|row| Some(row.note?.text)));
            texts.extend(lines.into_iter().flat_map(|line| [line.request, line.outcome.text]));
            let text = names.reword(Lang::En, &texts.join(" | ")).into_owned();
            // The nodes and the value have one letter each.
            assert!(text.split(|sign: char| !sign.is_ascii_alphabetic()).all(|word| word.len() < 2), "{text}");
        }
    }
}

#[test]
fn a_log_that_is_called_less_up_to_date_looks_different() {
    let mut player = at("scenario: leader-crash\nevents: [3s: write x, 6s: isolate B, 8s: kill A, 8s: heal]", 0);
    let mut shorter = 0;
    for ms in (8_000..14_000).step_by(250) {
        player.seek(SimTime::from_us(ms * 1_000));
        let rows = LogGrid::of(&player, Lang::En).rows;
        if rows[1].note.as_ref().is_some_and(|note| note.text == "less up to date") {
            shorter += 1;
            assert_ne!(rows[1].cells, rows[2].cells, "{ms} ms");
        }
    }
    assert!(shorter > 0);
}

const NAMED: &str = r#"database: {nodes: 3, replication: {mode: async}}
words: {x: {en: name, zh: 姓名}, master: {en: primary, zh: 主库}}
events: [2s: write name = Ann, 5s: write x = "master" delayed, 6s: kill A, 15s: read name, 16s: write x = 主节点]"#;

/// Returns the lines of "What you saw".
fn seen(player: &Player, lang: Lang) -> Vec<String> {
    let (names, labels) = (names(player), Labels::of(player.scenario(), lang));
    let lines = history(player.world(), player.metrics_recorder().operations(), labels, &names);
    lines
        .iter()
        .map(|line| names.reword(lang, &format!("{}: {}", line.request, line.outcome.text)).into_owned())
        .collect()
}

#[test]
fn the_name_and_the_values_are_shown_as_they_were_written() {
    let player = at(NAMED, 15_900);
    let expected = [
        "Write name = Ann: acknowledged by A",
        "Write name = master: acknowledged by A, then lost",
        "Read name: got Ann, from B: stale, older than your write",
    ];
    assert_eq!(seen(&player, Lang::En), expected);
    let names = names(&player);
    let shown = |text: &str| names.reword(Lang::En, text).into_owned();
    assert!(shown(&caption(&player)).ends_with("Your acknowledged write name = master is lost."));
    let row = LogGrid::of(&player, Lang::En).rows.remove(0);
    assert_eq!(
        row.cells.iter().map(|cell| shown(&cell.label(Lang::En, &names, 5))).collect::<Vec<_>>(),
        ["Ann", "mast…"]
    );
    assert_eq!(shown(&row.note.unwrap().text), "master lost");
    let card = replicas::value_tag(&player, player.run().layout().data[1], Lang::En, &names);
    assert_eq!(card.unwrap().text, "name = Ann");
    assert!(seen(&at(NAMED, 17_000), Lang::Zh)[3].starts_with("写入 姓名 = 主节点: "));
}

#[test]
fn the_log_and_the_timeline_keep_a_value_that_is_after_the_playhead() {
    let mut player = at(NAMED, 3_000);
    let write = *player.key_events().iter().find(|it| matches!(it.event, ha_lab_sim::Event::Fault { .. })).unwrap();
    player.seek(SimTime::from_us(1_000_000));
    let names = names(&player);
    assert!(ha_lab_text::event(Lang::En, &write.event, &names).contains("Write name = Ann"));
    let writer = crate::timeline::marks::MarkWriter::new(Lang::En, &names, player.run().layout());
    let marks = writer.marks([&write].into_iter(), SimTime::ZERO, std::iter::empty());
    assert_eq!(marks[0].labels(Lang::En)[0], "Write name = Ann");
}

#[test]
fn the_initial_value_is_zero_unless_that_would_confuse() {
    for (value, words, initial) in
        [("-2.5", "", "0"), ("Ann", "", "none"), ("0", "", "none"), ("80", "initial: 100", "100")]
    {
        let player =
            at(&format!("database: 1\nwords: {{{words}}}\nevents: [1s: read x, 9s: write x = {value}]"), 2_000);
        assert_eq!(seen(&player, Lang::En), [format!("Read x: got {initial}, from A")]);
    }
}

#[test]
fn equal_values_are_still_different_writes() {
    let player = at(&ASYNC_LOSS.replace("write x", "write x = 7"), 16_000);
    assert_eq!(seen(&player, Lang::En)[2], "Read x: got 7, from B: stale, older than your write");
}

#[test]
fn a_read_that_goes_back_in_time_is_marked_although_it_is_not_stale() {
    let yaml = "database: {type: cluster, data: through_the_log, nodes: [A, B, C], reads: local}
router: discovery
clients: {sites: 3, mean_gap: off, canary: off, timeout: 10s}
events: [1s: [delay A C 2s, delay A clients1 1500ms], 1.1s: write x, 6.4s: read x on A from clients2, 7.1s: read x on C from clients3]";
    let player = at(yaml, 9_000);
    let read = &player.metrics_recorder().operations()[2];
    assert_eq!((read.state, read.went_back_from), (ha_lab_systems::measure::OperationState::Served, Some(1)));
    assert!(seen(&player, Lang::En)[2].ends_with("got 0, from C: went back in time, older than an earlier read"));
    assert!(seen(&player, Lang::Zh)[2].ends_with("C 返回 0：数据回退，比之前读到的值旧"));
    assert!(caption(&player).ends_with("You read x = 1, and then x = 0: the read went back in time."));
    let own_words = at(&format!("{yaml}\nwords: {{went_back: retrocede}}"), 9_000);
    assert!(seen(&own_words, Lang::En)[2].ends_with("C: x = 0, retrocede"));
}
