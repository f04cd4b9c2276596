//! Tests that a typed phrase finds the same as its filters selected one by one.

use super::*;

/// The master, A, crashes at 10 s, and B or C takes over.
fn after_the_crash() -> (Player, Spacetime, Names) {
    let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
    player.seek(at(20_000));
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let diagram = open(&player);
    (player, diagram, names)
}

#[test]
fn a_phrase_is_parsed_into_filters_in_both_languages() {
    let (player, diagram, names) = after_the_crash();
    let [a, b] = [0, 1].map(ha_lab_sim::MachineId::from_index);
    let down =
        player.key_events().iter().find(|record| matches!(record.event, Event::Machine { status: Status::Down, .. }));
    let down = down.map(|record| EventRef { at: record.at, order: record.order }).expect("A went down");
    let heartbeats = Filter::What(Subject::Kind(Kind::Heartbeat));
    for (english, chinese, expected) in [
        ("lost heartbeats", "丢失的心跳", vec![heartbeats, Filter::Lost]),
        ("Heartbeats from A to B", "A发出的发给B的心跳", vec![heartbeats, Filter::From(a), Filter::To(b)]),
        ("what reached B after A went down?", "A宕机之后发给B的消息", vec![Filter::To(b), Filter::After(down)]),
        ("to B after A is down", "A 宕机后发给 B", vec![Filter::To(b), Filter::After(down)]),
        ("messages sent by A before A died", "A 宕机以前来自 A 的消息", vec![Filter::From(a), Filter::Before(down)]),
    ] {
        for (typed, lang) in [(english, Lang::En), (chinese, Lang::Zh)] {
            let offered = diagram.suggest(typed, &player, lang, &names);
            assert_eq!(
                offered.first().map(|first| first.query.pieces()),
                Some(expected.clone()),
                "{typed}: {offered:#?}"
            );
        }
    }
}

#[test]
fn lost_combines_with_other_filters() {
    let (player, diagram, names) = after_the_crash();
    let finds = |typed| diagram.suggest(typed, &player, Lang::En, &names)[0].query.all(&player, &diagram.message_log);
    let (to_a, lost_to_a) = (finds("to A"), finds("lost to A"));
    assert!(!lost_to_a.is_empty() && lost_to_a.len() < to_a.len(), "{} of {}", lost_to_a.len(), to_a.len());
    assert!(lost_to_a.iter().all(|order| to_a.contains(order)));
    assert!(finds("lost heartbeats from A to B").is_empty(), "a node that is down sends nothing");
}

#[test]
fn a_time_filter_needs_before_or_after() {
    let (player, diagram, names) = after_the_crash();
    let offered = diagram.suggest("votes after A crashed", &player, Lang::En, &names);
    assert!(offered.len() > 1 && offered.iter().all(|suggestion| !suggestion.text.contains("before")), "{offered:#?}");
}

#[test]
fn a_phrase_with_an_unknown_word_has_no_suggestions() {
    let (player, diagram, names) = after_the_crash();
    for typed in ["lost umbrellas", "heartbeats to Z", &"heartbeats to B ".repeat(500)] {
        assert_eq!(diagram.suggest(typed, &player, Lang::En, &names), [], "{typed}");
    }
}
