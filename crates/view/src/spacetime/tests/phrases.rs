//! A question that is typed in one go finds what its parts find when they are chosen one by one.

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
fn a_phrase_is_read_as_several_parts_in_both_languages() {
    let (player, diagram, names) = after_the_crash();
    let [a, b] = [0, 1].map(ha_lab_sim::MachineId::from_index);
    let down = player.story().iter().find(|told| matches!(told.event, Event::Machine { status: Status::Down, .. }));
    let down = down.map(|told| EventRef { at: told.at, order: told.order }).expect("A went down");
    let heartbeats = Filter::What(Subject::Kind(Kind::Heartbeat));
    for (english, chinese, meant) in [
        ("lost heartbeats", "丢失的心跳", vec![heartbeats, Filter::Lost]),
        ("Heartbeats from A to B", "A发出的发给B的心跳", vec![heartbeats, Filter::From(a), Filter::To(b)]),
        ("what reached B after A went down?", "A宕机之后发给B的消息", vec![Filter::To(b), Filter::After(down)]),
        ("to B after A is down", "A 宕机后发给 B", vec![Filter::To(b), Filter::After(down)]),
        ("messages sent by A before A died", "A 宕机以前来自 A 的消息", vec![Filter::From(a), Filter::Before(down)]),
    ] {
        for (typed, lang) in [(english, Lang::En), (chinese, Lang::Zh)] {
            let offered = diagram.suggest(typed, &player, lang, &names);
            assert_eq!(offered.first().map(|first| first.query.pieces()), Some(meant.clone()), "{typed}: {offered:#?}");
        }
    }
}

#[test]
fn what_was_lost_is_narrowed_down_like_everything_else() {
    let (player, diagram, names) = after_the_crash();
    let finds = |typed| diagram.suggest(typed, &player, Lang::En, &names)[0].query.all(&player, &diagram.tape);
    let (to_a, lost_to_a) = (finds("to A"), finds("lost to A"));
    assert!(!lost_to_a.is_empty() && lost_to_a.len() < to_a.len(), "{} of {}", lost_to_a.len(), to_a.len());
    assert!(lost_to_a.iter().all(|order| to_a.contains(order)));
    assert!(finds("lost heartbeats from A to B").is_empty(), "who is down sends nothing that could be lost");
}

#[test]
fn a_word_that_only_stands_in_the_name_of_a_moment_does_not_ask_for_that_moment() {
    let (player, diagram, names) = after_the_crash();
    let offered = diagram.suggest("votes after A crashed", &player, Lang::En, &names);
    assert!(offered.len() > 1 && offered.iter().all(|one| !one.text.contains("before")), "{offered:#?}");
}

#[test]
fn a_phrase_with_a_word_that_means_nothing_here_is_not_guessed_at() {
    let (player, diagram, names) = after_the_crash();
    for typed in ["lost umbrellas", "heartbeats to Z", &"heartbeats to B ".repeat(500)] {
        assert_eq!(diagram.suggest(typed, &player, Lang::En, &names), [], "{typed}");
    }
}
