//! Tests that the diagram shows every event of the trace at the right time and place, and nothing else.

mod consistency;
mod phrases;

use ha_lab_engine::scenario::{Action, Scenario, Target, parse, preset, presets_with_clients};
use ha_lab_sim::{Event, Status};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_test_support::sampling::sample_every;
use ha_lab_text::{Lang, Names};

use super::*;
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::TextStyle;
use crate::stage::marks::Mark;

const WIDTH: f64 = 880.0;
const HEIGHT: f64 = 460.0;

/// A painter that records its calls.
#[derive(Default)]
struct Recorder {
    marks: Vec<(Point, Mark)>,
    crosses: Vec<Point>,
    fills: Vec<(Rect, &'static str)>,
    lines: Vec<(Point, Point)>,
    texts: Vec<String>,
}

impl Painter for Recorder {
    fn lines(&mut self, lines: &[(Point, Point)], _: Stroke) {
        self.lines.extend(lines);
    }
    fn fill(&mut self, rect: Rect, colour: &'static str, _: f64) {
        self.fills.push((rect, colour));
    }
    fn mark(&mut self, at: Point, mark: Mark) {
        self.marks.push((at, mark));
    }
    fn cross(&mut self, at: Point, _: f64) {
        self.crosses.push(at);
    }
    fn text(&mut self, _: Point, _: TextStyle, text: &str) {
        self.texts.push(text.to_owned());
    }
}

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

fn open(player: &Player) -> Spacetime {
    let mut diagram = Spacetime::new(player, WIDTH, HEIGHT);
    diagram.follow(player);
    diagram
}

fn drawn(player: &Player, diagram: &Spacetime) -> (Recorder, RenderStats) {
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let mut recorder = Recorder::default();
    let renderer = Renderer { it: diagram, player, names: &names, lang: Lang::En, chosen: None, lit: &[] };
    let stats = renderer.draw(&mut recorder);
    (recorder, stats)
}

/// Returns a run in which the master crashes at 8 s and a standby takes over.
fn failover() -> Player {
    let mut player = Player::new(Scenario::default());
    player.seek(at(8_000));
    player.act(Action::MachineCrash { on: Target::Master }).unwrap();
    player.seek(at(20_000));
    player
}

fn built_in(name: &str) -> Player {
    let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
    player.seek(at(40_000));
    player
}

#[test]
fn a_message_line_runs_from_its_send_to_its_arrival() {
    let player = failover();
    let diagram = open(&player);
    let mut arrived = 0;
    for record in player.recent_events() {
        let Event::Arrived { id, from, to, .. } = record.event else { continue };
        let message = diagram.message_log.messages().find(|message| message.id == id).expect("every message is a line");
        assert_eq!((message.from, message.to, message.end, message.fate), (from, to, record.at, Delivery::Arrived));
        let (start, end) = diagram.line(&player, message).unwrap();
        assert!((start.x - diagram.lanes.x(from)).abs() < 1e-9 && (end.x - diagram.lanes.x(to)).abs() < 1e-9);
        assert!(start.y < end.y && (end.y - diagram.axis.y(record.at.us() as f64)).abs() < 1e-9);
        arrived += 1;
    }
    assert!(arrived > 100, "{arrived}");
}

#[test]
fn delivered_heartbeats_are_folded_and_counted_and_lost_ones_are_shown() {
    let player = failover();
    let mut diagram = open(&player);
    let end = diagram.end();
    diagram.axis.fit(end);
    let heartbeats = || diagram.message_log.messages().filter(|message| message.family == Category::Pulse);
    let lost = heartbeats().filter(|message| matches!(message.fate, Delivery::Lost(_))).count();
    assert!(lost > 0, "heartbeats to the old master are lost");
    assert!(heartbeats().all(|message| diagram.shows(message) == message.is_odd()));
    let (_, stats) = drawn(&player, &diagram);
    assert_eq!(stats.folded[Category::Pulse as usize] as usize, heartbeats().count() - lost);
    diagram.folds.away[Category::Pulse as usize] = false;
    let (_, all) = drawn(&player, &diagram);
    assert_eq!(all.folded[Category::Pulse as usize], 0);
    assert_eq!(all.shown, stats.shown + stats.folded[Category::Pulse as usize]);
}

/// Returns all messages without their categories, which depend on the logs at the time they were read.
fn lines(diagram: &Spacetime) -> Vec<Message> {
    diagram.message_log.messages().map(|message| Message { family: Category::Request, ..*message }).collect()
}

#[test]
fn incremental_updates_match_a_fresh_diagram() {
    let mut player = Player::new(Scenario::default());
    let mut incremental = open(&player);
    for step in 1..150 {
        player.seek(at(step * 100));
        if step == 80 {
            player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        }
        incremental.follow(&player);
    }
    // Seek back, then branch the run with another action.
    player.seek(at(6_000));
    incremental.follow(&player);
    let fresh = open(&player);
    assert_eq!(lines(&incremental), lines(&fresh));
    player.act(Action::Freeze { on: Target::Master }).unwrap();
    player.seek(at(18_000));
    incremental.follow(&player);
    let fresh = open(&player);
    assert_eq!(lines(&incremental), lines(&fresh));
    for machine in &fresh.lanes.machines {
        assert_eq!(incremental.spells.of(*machine), fresh.spells.of(*machine));
    }
}

/// Compares the bars with the simulator's state.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn bars_match_the_machines_states() {
    let mut errors = Vec::new();
    for preset in sample_every(3, presets_with_clients()) {
        let mut player = Player::new(parse(preset.json).expect("valid"));
        let mut diagram = open(&player);
        for second in (3..40).step_by(4) {
            player.seek(at(second * 1_000 + 317));
            diagram.follow(&player);
            let world = player.world();
            for machine in &diagram.lanes.machines {
                let real = world.machine(*machine);
                let leads = real.process().is_some_and(|process| {
                    process.keepalived().is_some_and(|keepalived| keepalived.state() == VrrpState::Master)
                        || process.role() == Role::Leader
                        || process.data_nodes().any(|node| node.as_master().is_some())
                });
                let expected = match real.status() {
                    Status::Down | Status::Crashed => LaneState::Down,
                    Status::Frozen => LaneState::Frozen,
                    Status::Starting | Status::Booting => LaneState::Starts,
                    Status::Up if leads => LaneState::Leads,
                    Status::Up => LaneState::Serves,
                };
                let shown = diagram.spells.at(*machine, player.now());
                // The exact state of a running non-master isn't checked.
                let is_right = match shown {
                    Some(LaneState::Serves | LaneState::Seeks | LaneState::Helps) => expected == LaneState::Serves,
                    other => other == Some(expected),
                };
                if !is_right {
                    let part = player.world().config().layout.part(*machine);
                    errors.push(format!("{} at {second} s: {part:?} is {expected:?}, not {shown:?}", preset.name));
                }
            }
        }
    }
    assert!(errors.is_empty(), "{}", errors.join("\n"));
}

#[test]
fn rows_follow_the_order_of_events_and_fold_what_is_not_shown() {
    let player = failover();
    let mut diagram = open(&player);
    diagram.space(&player, Spacing::Order);
    diagram.follow(&player);
    let rows: Vec<Row> = diagram.rows.between(0.0, diagram.rows.len() as f64).map(|(_, row)| *row).collect();
    assert!(rows.windows(2).all(|pair| pair[0].last < pair[1].order), "in order");
    assert!(rows.windows(2).all(|pair| pair[0].folded == 0 || pair[1].folded == 0), "one fold, not two in a row");
    let shown = diagram.message_log.messages().filter(|message| diagram.shows(message));
    for message in shown.filter(|message| message.fate == Delivery::Arrived) {
        let (start, end) = diagram.line(&player, message).unwrap();
        assert!(start.y < end.y, "a message arrives below its send");
    }
    // A click on a fold opens it.
    let (index, fold) = rows.iter().enumerate().find(|(_, row)| row.folded > 1).expect("heartbeats are folded");
    diagram.axis.top = index as f64 - 2.0;
    let y = diagram.axis.y(index as f64);
    assert_eq!(diagram.hit(&player, Point::new(diagram.lanes.width - 2.0, y)), Some(Hit::Fold(fold.order, fold.last)));
    diagram.folds.open.push((fold.order, fold.last));
    diagram.follow(&player);
    assert!(diagram.rows.len() >= rows.len() + fold.folded as usize - 1);
}

#[test]
fn pointing_at_a_message_or_mark_selects_it() {
    let player = failover();
    let mut diagram = open(&player);
    diagram.axis.follows = false;
    diagram.axis.per_px = 3_000.0;
    let promoted = player
        .key_events()
        .iter()
        .rfind(|record| matches!(record.event, Event::Note { note: Note::BecameMaster { .. }, .. }));
    let promoted = promoted.expect("a standby took over");
    diagram.axis.top = promoted.at.us() as f64 - 600_000.0;
    let x = diagram.lanes.x(promoted.event.machine().unwrap());
    let point = Point::new(x, diagram.y(promoted.at, promoted.order));
    let hit = diagram.hit(&player, point);
    assert_eq!(
        hit,
        Some(Hit::Event(promoted.order)),
        "{:?}",
        hit.map(|_| message_log::find_event(&player, promoted.order))
    );
    let mut found = 0;
    diagram.axis.per_px = 6_000.0;
    diagram.axis.top = promoted.at.us() as f64 - 600_000.0;
    let (from, until) = diagram.in_sight();
    for message in
        diagram.message_log.messages().filter(|message| diagram.shows(message) && message.fate == Delivery::Arrived)
    {
        if message.left < from || message.end > until {
            continue;
        }
        let (start, end) = diagram.line(&player, message).unwrap();
        let near_end = Point::new(start.x + 0.8 * (end.x - start.x), start.y + 0.8 * (end.y - start.y));
        let Some(Hit::Event(order)) = diagram.hit(&player, near_end) else { panic!("nothing at {near_end:?}") };
        found += u32::from(diagram.message_log.about(&player, order) == Some(message));
    }
    assert!(found > 5, "only {found}");
}

#[test]
fn the_arrow_keys_reach_every_shown_event_once() {
    let player = failover();
    let diagram = open(&player);
    let mut all = Vec::new();
    let mut current = diagram.step(&player, Some(0), true);
    while let Some(order) = current {
        all.push(order);
        current = diagram.step(&player, Some(order), true);
    }
    assert!(all.windows(2).all(|pair| pair[0] < pair[1]) && all.len() > 50);
    let back: Vec<u64> = std::iter::successors(all.last().copied(), |order| diagram.step(&player, Some(*order), false))
        .filter(|order| *order > 0)
        .collect();
    assert!(back.iter().rev().eq(&all));
    let sent = diagram.message_log.messages().find(|message| message.fate == Delivery::Arrived).unwrap();
    let (start, end) = (sent.sent.unwrap().1, sent.ended.unwrap());
    assert_eq!(
        (diagram.other_end(&player, start, true), diagram.other_end(&player, end, false)),
        (Some(end), Some(start))
    );
}

#[test]
fn search_finds_every_vote_for_a_machine() {
    let mut player = built_in("split-votes");
    player.seek(at(20_000));
    let mut diagram = open(&player);
    let voted = diagram
        .message_log
        .messages()
        .find(|message| message.brief.kind == Kind::VoteGranted)
        .expect("a leader is elected")
        .to;
    diagram.ask(&player, Query::default().with(Filter::What(Subject::VoteFor(voted))));
    let is_match = |message: &&Message| message.brief.kind == Kind::VoteGranted && message.to == voted;
    assert_eq!(diagram.finds.len(), diagram.message_log.messages().filter(is_match).count());
    assert!(diagram.finds.iter().all(|order| is_match(&diagram.message_log.about(&player, *order).unwrap())));
    let first = diagram.next_find(None, true);
    assert_eq!(first, diagram.finds.first().copied());
    assert_eq!(diagram.next_find(first, false), diagram.finds.last().copied(), "the search wraps around");
}

#[test]
fn search_finds_messages_to_a_master_after_its_lease_expired() {
    let is_lost = |event: &Event<ha_lab_systems::ha::Ha>| {
        matches!(event, Event::Note { note: Note::SteppedDown { why: StepDown::LeaseLost, .. }, .. })
    };
    let player = presets_with_clients()
        .iter()
        .map(|preset| built_in(preset.name))
        .find(|player| player.key_events().iter().any(|record| is_lost(&record.event)));
    let player = player.expect("a lease expires in some built-in scenario");
    let mut diagram = open(&player);
    let example = ExampleQuery::ready(&player, &diagram.message_log)[0];
    let ExampleQuery::AfterLease(machine, bound) = example else { panic!("{example:?}") };
    diagram.ask(&player, example.query());
    for order in &diagram.finds {
        let message = diagram.message_log.about(&player, *order).unwrap();
        assert!(message.to == machine && message.ended.is_none_or(|ended| ended > bound.order));
    }
}

#[test]
fn typed_text_gets_filter_suggestions() {
    let player = failover();
    let diagram = open(&player);
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let offered = |typed, lang| -> Vec<String> {
        diagram.suggest(typed, &player, lang, &names).into_iter().map(|suggestion| suggestion.text).collect()
    };
    assert!(offered("", Lang::En).contains(&"Messages lost in transit".to_owned()), "{:?}", offered("", Lang::En));
    assert_eq!(offered("to b", Lang::En)[0], "to B");
    assert!(offered("vote", Lang::En).iter().all(|text| text.to_lowercase().contains("vote")));
    assert!(offered("发给 b", Lang::Zh).contains(&"发给 B".to_owned()));
    assert!(
        offered("after down", Lang::En).iter().any(|text| text.contains("after it went down")),
        "{:?}",
        offered("after down", Lang::En)
    );
    assert!(offered("no such thing", Lang::En).is_empty());
    // Natural phrasings. The last one is the search field's placeholder.
    for (typed, same, lang) in [
        ("all heartbeats", "heartbeat", Lang::En),
        ("所有投给B的票", "投给 B 票", Lang::Zh),
        ("A 宕机之后", "A 宕机 之后", Lang::Zh),
    ] {
        assert!(!offered(typed, lang).is_empty(), "{typed}");
        assert_eq!(offered(typed, lang), offered(same, lang));
    }
}

#[test]
fn a_period_without_messages_in_memory_is_marked() {
    let mut player = Player::new(parse(preset("leader-crash").unwrap().json).unwrap());
    player.seek(at(400_000));
    let mut diagram = open(&player);
    assert!(!diagram.has_gap());
    let end = diagram.end();
    diagram.axis.fit(end);
    let (first, _) = diagram.message_log.span();
    assert!(first > SimTime::ZERO && diagram.has_gap());
    let (recorder, _) = drawn(&player, &diagram);
    assert!(recorder.texts.iter().any(|text| text == Lang::En.spacetime().forgotten));
    // Seeking there brings the messages back.
    player.seek(at(60_000));
    diagram.follow(&player);
    assert!(diagram.message_log.span().0 < at(56_000) && diagram.message_log.span().1 >= at(59_900));
}

#[test]
fn zoom_keeps_the_time_under_the_pointer() {
    let mut axis = Axis::new(10_000_000, 500.0);
    let before = axis.unit(200.0);
    axis.zoom(0.25, 200.0, 60_000_000.0);
    assert!((axis.unit(200.0) - before).abs() < 1.0);
    let mut early = Axis::new(16_000_000, 500.0);
    early.zoom(0.5, 100.0, 3_000_000.0);
    assert!((early.per_px * early.height - 8_000_000.0).abs() < 1.0, "zooming halves the range even early in a run");
    for _ in 0..60 {
        axis.zoom(0.5, 100.0, 60_000_000.0);
    }
    assert!((axis.per_px * axis.height - 500.0).abs() < 1e-6, "half a millisecond");
    for _ in 0..60 {
        axis.zoom(2.0, 100.0, 7_200_000_000.0);
    }
    assert!(axis.per_px * axis.height > 7_200_000_000.0, "hours");
    let (ticks, distance) = ticks(&axis, 44.0);
    assert!(ticks.len() <= 12 && distance == 1_800_000_000, "{ticks:?}");
    assert_eq!(tick_name(ticks[3], distance), "1:30:00");
}

/// Returns the diagram of the last outage of a built-in scenario, and the messages that it shows.
fn last_outage(name: &str, seconds: u64) -> (Player, Spacetime, Vec<Message>) {
    let json = ha_lab_engine::scenario::preset(name).expect("a built-in scenario").json;
    let mut player = Player::new(ha_lab_engine::scenario::parse(json).expect("valid"));
    player.seek(SimTime::from_us(seconds * 1_000_000));
    let mut diagram = Spacetime::new(&player, 800.0, 500.0);
    diagram.show_last_outage(&player);
    let (from, until) = diagram.in_sight();
    let is_shown = |message: &&Message| message.left >= from && message.end <= until && diagram.shows(message);
    let shown = diagram.message_log.messages().filter(is_shown).copied().collect();
    (player, diagram, shown)
}

#[test]
fn the_last_outage_shows_its_votes_and_no_probes() {
    for name in ["crash", "leader-crash", "leader-crash-zookeeper"] {
        let (player, diagram, shown) = last_outage(name, 25);
        let (outage, (from, until)) = (&player.metrics_recorder().outages()[0], diagram.in_sight());
        assert!(from < outage.started && outage.ended < Some(until), "{name}");
        assert!(shown.iter().any(|message| message.family == Category::Vote), "{name}");
        assert!(shown.iter().all(|message| message.family != Category::Probe), "{name}");
    }
    assert!(!last_outage("gray-failure", 40).2.is_empty(), "an outage without a failover shows its failed requests");
}

#[test]
fn an_old_outage_is_replayed_and_looks_as_it_did() {
    let ids = |messages: &[Message]| messages.iter().map(|message| message.id).collect::<Vec<_>>();
    let (player, mut diagram, shown) = last_outage("crash", 150);
    assert!(
        player.buffered_events().next().expect("events").at > diagram.in_sight().1,
        "the outage has left the buffer"
    );
    assert_eq!(ids(&shown), ids(&last_outage("crash", 25).2));
    assert!(!diagram.has_gap() && diagram.message_log.about(&player, shown[0].order()).is_some());

    diagram.axis.follows = true;
    diagram.follow(&player);
    diagram.recall(&player);
    diagram.follow(&player);
    assert_eq!(
        diagram.message_log.first(),
        player.buffered_events().next().expect("events").order,
        "the log returns to the buffer"
    );
}

#[test]
fn a_long_partition_opens_with_its_votes_and_few_other_messages() {
    let yaml = "database: {product: etcd, nodes: 3}\nevents: [2s: partition A | B C, 16s: heal]";
    let mut player = Player::new(ha_lab_engine::scenario::read(yaml).unwrap());
    player.seek(at(20_000));
    let mut diagram = open(&player);
    diagram.show_last_outage(&player);
    let shown = |diagram: &Spacetime, is_vote: bool| {
        diagram
            .message_log
            .messages()
            .filter(|it| (it.family == Category::Vote) == is_vote && diagram.shows(it))
            .count()
    };
    let (votes, others) = (shown(&diagram, true), shown(&diagram, false));
    diagram.fold_crowded();
    assert_eq!(shown(&diagram, true), votes);
    assert!(others > 200 && (1..50).contains(&shown(&diagram, false)), "{others}, then {}", shown(&diagram, false));
}

#[test]
fn a_message_that_is_held_and_then_lost_stays_beside_its_sender() {
    let mut player = Player::new(parse(preset("leader-in-minority").unwrap().json).unwrap());
    player.seek(at(30_000));
    let mut diagram = open(&player);
    diagram.show_last_outage(&player);
    let is_lost_late = |it: &&Message| matches!(it.fate, Delivery::Lost(_)) && it.end > it.left.after(2_000_000);
    let lines: Vec<_> =
        diagram.message_log.messages().filter(is_lost_late).filter_map(|it| diagram.line(&player, it)).collect();
    assert!(!lines.is_empty() && lines.iter().all(|(start, end)| (start.x - end.x).abs() < 0.5));
}
