//! Checks the texts about a service's tiers and zones.

use ha_lab_engine::explain::Condition;
use ha_lab_engine::scenario::{parse, preset};
use ha_lab_sim::Event;
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::message::RequestId;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{CallResult, Failure, FallbackKind, Hop, Note, Tier};
use ha_lab_systems::ha::{Layout, note};

use super::check_sentence;
use crate::{Lang, Names, condition, event};

const HOPS: [Hop; 5] = [Hop::Service, Hop::Backends, Hop::Database, Hop::Cache, Hop::Dependency];
const FALLBACKS: [FallbackKind; 3] =
    [FallbackKind::StaleCache, FallbackKind::ReadOnly, FallbackKind::SkippedDependency];
const FAILURES: [Failure; 12] = [
    Failure::TimedOut,
    Failure::Refused,
    Failure::ConnectionLost,
    Failure::ErrorResponse,
    Failure::QueueFull,
    Failure::Shed,
    Failure::RateLimited,
    Failure::BreakerOpen,
    Failure::BulkheadFull,
    Failure::DeadlinePassed,
    Failure::ReadOnly,
    Failure::NoBackend,
];

fn web_service() -> (Layout, Names) {
    let scenario = parse(preset("web-service").unwrap().json).unwrap();
    (scenario.layout(), Names::in_scenario(&scenario, &scenario.config(1)))
}

#[test]
fn every_note_of_the_tiers_is_a_sentence_in_both_languages() {
    let (layout, names) = web_service();
    let (to, id) = (layout.service.caches[0], RequestId { client_group: 0, ordinal: 12, is_probe: false });
    let mut notes = vec![Note::UsesFront { to }, Note::CacheWarm { items: 20 }];
    let results = FAILURES.map(CallResult::Failed).into_iter().chain([CallResult::Served, CallResult::Miss]);
    notes.extend(results.map(|result| Note::Called { to, took_us: 2_500, result }));
    notes.extend(FAILURES.map(|why| Note::Rejected { id, why }));
    notes.extend(FALLBACKS.map(|kind| Note::FellBack { kind }));
    notes.extend(
        [VrrpState::Master, VrrpState::Backup, VrrpState::Fault].map(|state| Note::Vrrp { state, priority: 95 }),
    );
    for on in [true, false] {
        notes.extend([Note::ReadOnly { on }, Note::CacheEjected { node: to, on }, Note::Program { up: on }]);
    }
    for state in [BreakerState::Closed, BreakerState::Open, BreakerState::HalfOpen] {
        notes.extend(HOPS.map(|hop| Note::Breaker { hop, state, failed: 5, calls: 10 }));
    }
    for note in notes {
        for machine in [layout.service.apps[0], layout.clients[0]] {
            let logged = Event::Note { machine, lane: 0, note: note::Note::Service(note) };
            check_sentence(&format!("{note:?}"), |lang| event(lang, &logged, &names));
        }
    }
}

#[test]
fn every_condition_is_a_sentence_of_its_own_in_both_languages() {
    let (layout, names) = web_service();
    let (first, second, apps) =
        (layout.service.load_balancers[0], layout.service.load_balancers[1], &layout.service.apps);
    let mut all = vec![
        Condition::ZoneDown(vec![0]),
        Condition::ZoneDown(vec![0, 1]),
        Condition::VipVacant(second),
        Condition::VipStuck(first),
        Condition::StaleArp(second, first),
        Condition::DnsUnaware(first),
        Condition::DnsCached(first),
        Condition::SlowDependency,
        Condition::Stampede,
        Condition::RetryStorm,
        Condition::WaitingForDatabase,
        Condition::Overloaded,
        Condition::DependencyFails,
        Condition::Shedding,
        Condition::VipHeldTwice([first, second]),
        Condition::VipMoved(second),
        Condition::TrafficMoved(1),
        Condition::Starting(apps.clone()),
        Condition::OutOfRotation(apps[..1].to_vec()),
        Condition::CacheLost(layout.service.caches.clone()),
        Condition::ProgramDown(first),
    ];
    let minorities = [[false, false], [true, false], [false, true], [true, true]];
    all.extend(minorities.map(|minority| Condition::ZonesCut { zones: [0, 1], minority }));
    all.extend([false, true].map(|is_minority| Condition::ZonesCutOff { zones: vec![0], is_minority }));
    all.extend([Tier::Ingress, Tier::LoadBalancers, Tier::Apps].map(Condition::TierDown));
    all.extend(
        [Tier::Clients, Tier::LoadBalancers, Tier::Apps, Tier::Dependency, Tier::Cache].map(Condition::RateLimited),
    );
    all.extend(HOPS.map(Condition::BreakerOpen).into_iter().chain(HOPS.map(Condition::BulkheadFull)));
    all.extend(FALLBACKS.map(Condition::Fallback));
    for (index, one) in all.iter().enumerate() {
        check_sentence(&format!("{one:?}"), |lang| condition(lang, one, &names));
        let text = condition(Lang::En, one, &names);
        assert!(all[..index].iter().all(|other| condition(Lang::En, other, &names) != text), "{one:?}: {text}");
    }
    assert_eq!(condition(Lang::En, &Condition::OutOfRotation(apps[..1].to_vec()), &names), "app-1 is out of rotation.");
}
