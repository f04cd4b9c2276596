//! Checks the texts about a cluster's registry, with both leases and sessions.

use ha_lab_systems::ha::manager::registry::{Note as RegistryNote, Timer as RegistryTimer};
use ha_lab_systems::ha::manager::tree::{Change, Event as WatchEvent, Path};

use super::*;

fn names_with(sessions: bool) -> Names {
    let mut names = names();
    names.sessions = sessions;
    names
}

fn registry_notes() -> Vec<RegistryNote> {
    let set = InSync { epoch: 7, version: 2, members: 0b101 };
    vec![
        RegistryNote::Registered { worker: 1, lease: 7, sequence: None },
        RegistryNote::Registered { worker: 1, lease: 7, sequence: Some(12) },
        RegistryNote::Emptied { worker: 1 },
        RegistryNote::Lost { shard: 0 },
        RegistryNote::LossAccepted { shard: 0, worker: 2 },
        RegistryNote::Expired { worker: 1, lease: 7, silent_us: 10_200_000 },
        RegistryNote::Revoked { worker: 1, lease: 7 },
        RegistryNote::Queued { worker: 1, behind: 7 },
        RegistryNote::Assigned { shard: 0, worker: 2, token: 8 },
        RegistryNote::Vacant { shard: 0, token: 7 },
        RegistryNote::Spared { shard: 0, worker: 2, token: 7 },
        RegistryNote::HandedOver { shard: 2, from: 1, to: 0, token: 9 },
        RegistryNote::Recorded { shard: 1, set },
        RegistryNote::Placed { shard: 1, holders: 0b110 },
        RegistryNote::Moving { shard: 1, to: 2 },
        RegistryNote::Draining { worker: 1 },
        RegistryNote::Drained { worker: 1 },
        RegistryNote::Ready { worker: 1 },
        RegistryNote::WatchFired { revision: 9 },
        RegistryNote::SessionMoved { member: m(1) },
        RegistryNote::TooNew { client: m(0), seen: 9, mine: 8 },
        RegistryNote::LeaseLost { lease: 7, told: true },
        RegistryNote::LeaseLost { lease: 7, told: false },
        RegistryNote::RenewalFailed { lease: 7, tried_us: 10_000_000 },
        RegistryNote::RegistrationTimedOut { tried_us: 60_000_000 },
        RegistryNote::Znode { path: Path::ELECTION, change: Change::Created { owner: None } },
        RegistryNote::Znode { path: Path::CANDIDATE.numbered(3), change: Change::Created { owner: Some(1) } },
        RegistryNote::Znode { path: Path::ELECTION, change: Change::Set { version: 2 } },
        RegistryNote::Znode { path: Path::CANDIDATE.numbered(3), change: Change::Deleted },
        RegistryNote::Waits { on: Path::ELECTION },
        RegistryNote::Waits { on: Path::CANDIDATE.numbered(3) },
        RegistryNote::NodeFired { path: Path::CANDIDATE.numbered(3), event: WatchEvent::Deleted },
        RegistryNote::NodeFired { path: Path::ELECTION, event: WatchEvent::Children },
        RegistryNote::Coordinates { node: Path::CANDIDATE.numbered(3), on: true },
        RegistryNote::Coordinates { node: Path::CANDIDATE.numbered(3), on: false },
    ]
}

#[test]
fn every_note_of_the_registry_is_a_sentence_in_both_languages() {
    for names in [names_with(false), names_with(true)] {
        for note in registry_notes() {
            let logged = Event::Note { machine: m(0), lane: 0, note: Note::Registry(note) };
            check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
        }
    }
}

#[test]
fn messages_say_lease_or_session_to_match_the_manager() {
    let lost = RegistryNote::LeaseLost { lease: 7, told: false };
    let lost = Event::Note { machine: m(1), lane: 0, note: Note::Registry(lost) };
    let render = |lang, sessions| event(lang, &lost, &names_with(sessions));
    assert_eq!(render(Lang::Zh, false), "B 停止使用自己的租约 7：按本地时钟它已过期。");
    assert_eq!(render(Lang::Zh, true), "B 停止使用自己的会话 7：按本地时钟它已过期。");
    let lease = "B stops using its lease 7: by its local clock, it has expired.";
    assert_eq!(render(Lang::En, false), lease);
    assert_eq!(render(Lang::En, true), lease.replace("lease", "session"));
}

#[test]
fn every_message_and_timer_of_the_registry_is_a_sentence_in_both_languages() {
    let kinds = [
        Kind::Watch,
        Kind::Map,
        Kind::WatchFired,
        Kind::KeepAlive,
        Kind::Kept,
        Kind::LeaseGone,
        Kind::Order,
        Kind::Ordered,
        Kind::Unavailable,
        Kind::TooNew,
        Kind::Look,
        Kind::Found,
        Kind::NodeFired,
    ];
    let timers = [
        RegistryTimer::KeepAlive,
        RegistryTimer::OwnLease,
        RegistryTimer::Look,
        RegistryTimer::Registration,
        RegistryTimer::Lease(1),
        RegistryTimer::Tick,
    ];
    let timers = timers.map(|timer| Event::Fired { machine: m(0), timer: Timer::Registry(timer) });
    let mut all: Vec<Event<Ha>> = timers.into();
    for kind in kinds {
        for count in 0..=10 {
            let brief = Brief { kind, is_probe: false, epoch: 7, number: 1, encoded_detail: count, lane: 0 };
            all.push(Event::Arrived { id: 1, from: m(0), to: m(1), brief });
        }
    }
    for logged in &all {
        check_sentence(&format!("{logged:?}"), |lang| event(lang, logged, &names_with(false)));
    }
}
