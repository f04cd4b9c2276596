//! Checks the texts about Redis Sentinel.

use ha_lab_engine::scenario::{Run, parse};
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::sentinel::{Abort, Note as SentinelNote};

use super::*;
use crate::{sentinel_believes, sentinel_facts};

fn redis() -> Run {
    let scenario = parse(include_str!("../../../../assets/scenarios/redis-sentinel.json")).expect("a valid scenario");
    let mut run = Run::new(&scenario, scenario.seed);
    run.start(&mut ());
    run
}

fn sentinel_notes() -> Vec<Note> {
    let aborted =
        [Abort::NotElected, Abort::NoGoodReplica, Abort::ReplicaTimeout].map(|why| SentinelNote::Aborted { why });
    let others = [
        SentinelNote::ObjectivelyDown { master: m(0), agree: 2, quorum: 2 },
        SentinelNote::TriesFailover { epoch: 1 },
        SentinelNote::Waits { for_us: 39_000_000 },
        SentinelNote::Elected { epoch: 1, votes: 2, needed: 2 },
        SentinelNote::Elected { epoch: 1, votes: 0, needed: 0 },
        SentinelNote::Selected { node: m(1) },
        SentinelNote::Promoted { node: m(1) },
        SentinelNote::MadeReplica { node: m(2), of: m(1) },
        SentinelNote::Switched { to: m(1), epoch: 1 },
        SentinelNote::Tilt { on: true },
        SentinelNote::Tilt { on: false },
        SentinelNote::Saved { index: 7 },
        SentinelNote::StopCancelled,
        SentinelNote::Loaded { index: 0 },
        SentinelNote::Loaded { index: 7 },
    ];
    let own = [true, false].map(|on| Note::ShortOfStandbys { on });
    aborted.into_iter().chain(others).map(Note::Sentinel).chain(own).collect()
}

#[test]
fn every_note_and_message_of_a_sentinel_is_a_sentence_in_both_languages() {
    let run = redis();
    let (config, names) = (run.world().config(), Names::of(run.world().config()));
    let sentinel = config.layout.sentinels[0];
    let suspected = Note::Suspected { master: m(0), silent_us: 1_050_000 };
    for note in sentinel_notes().into_iter().chain([suspected]) {
        let logged = Event::Note { machine: sentinel, lane: 0, note };
        check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
    }
    let kinds = [Kind::Ping, Kind::Pong, Kind::Info, Kind::Report, Kind::ReplicaOf, Kind::IsMasterDown];
    for kind in kinds.into_iter().chain([Kind::MasterDown, Kind::Hello]) {
        for (number, count) in [(0, 0), (2, 0), (0, 1), (2, 1)] {
            let brief = Brief { kind, is_probe: false, epoch: 1, number, encoded_detail: count, lane: 0 };
            let logged = Event::Arrived { id: 1, from: sentinel, to: m(0), brief };
            check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
        }
    }
}

#[test]
fn a_sentinel_card_shows_its_view_of_the_master() {
    let mut run = redis();
    let names = Names::of(run.world().config());
    let mut lines = std::collections::BTreeSet::new();
    for tenth in 90..200 {
        run.run_until(SimTime::from_us(tenth * 100_000), &mut ());
        for id in &run.world().config().layout.sentinels {
            let sentinel =
                run.world().machine(*id).process().and_then(Node::sentinel).expect("the Sentinel is running");
            lines.insert(sentinel_believes(Lang::En, sentinel, &names));
            for lang in Lang::ALL {
                let line = sentinel_believes(lang, sentinel, &names);
                assert_eq!(typography_error(lang, &line), None, "{line}");
                assert!(
                    sentinel_facts(lang, sentinel, &names)
                        .iter()
                        .all(|(name, value)| !name.is_empty() && !value.is_empty())
                );
            }
        }
    }
    for line in ["master A", "A subjectively down", "promoting B", "master B"] {
        assert!(lines.contains(line), "{line}: {lines:?}");
    }
}
