//! Orders, their consequences, and the score.

use ha_lab_drill::{Diagnosis, Drill, Metric, Order, Progress, Shift, Ticket, Verb, text};
use ha_lab_text::Lang;

use crate::{first_of, one_of_each_kind, with_orders};

fn first(kind: &str, level: u8) -> (Ticket, Drill) {
    let ticket = first_of(1, kind, level);
    (ticket.clone(), Drill::generate(&ticket).unwrap())
}

#[test]
fn the_guided_drill_is_a_gray_failure() {
    assert_eq!(Drill::generate(&Ticket::guided()).unwrap().cause.id, "gray-failure");
}

#[test]
fn orders_take_time_and_wait_for_each_other() {
    let (ticket, drill) = first("gray-failure", 1);
    let mut shift = with_orders(&ticket, &["free_disk db-1", &format!("drain {}", drill.places[0])]);
    let progress = |shift: &Shift| shift.journal().iter().map(|entry| entry.progress).collect::<Vec<_>>();
    shift.advance(17);
    assert_eq!(progress(&shift), [Progress::NoChange, Progress::Pending]);
    assert!(shift.monitoring().alert().is_some());
    shift.advance(10);
    assert_eq!((progress(&shift)[1], shift.monitoring().alert()), (Progress::Done, None));
}

#[test]
fn a_restart_cures_a_gray_failure_but_not_a_bad_release() {
    for (kind, is_cured) in [("gray-failure", true), ("bad-release", false)] {
        let (ticket, drill) = first(kind, 1);
        let mut shift = with_orders(&ticket, &[&format!("restart {}", drill.places[0])]);
        shift.advance(30);
        assert_eq!(shift.monitoring().alert().is_none(), is_cured, "{kind}");
    }
}

#[test]
fn a_dead_machine_reports_nothing_and_does_not_restart() {
    let (ticket, drill) = first("lost-majority", 2);
    let mut shift = with_orders(&ticket, &[&format!("restart {}", drill.places[1])]);
    shift.advance(20);
    let dead = shift.monitoring().machine(&drill.places[1]).unwrap();
    assert_eq!((text::status(Lang::En, dead).as_str(), dead.series.latest(Metric::Requests)), ("no data", None));
    assert_eq!(shift.journal()[0].progress, Progress::Failed);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn promoting_a_standby_that_lags_loses_writes() {
    let (ticket, _) = first("one-way-partition", 2);
    let careful = with_orders(&ticket, &[]).finish(None);
    let standby =
        careful.player.monitoring.machines.iter().rfind(|it| it.name.starts_with("db-")).unwrap().name.clone();
    let mut shift = with_orders(&ticket, &[&format!("fence {standby}")]);
    shift.advance(30);
    let masters = shift.monitoring().machines.iter().filter(|it| it.name.starts_with("db-") && it.name != standby);
    let fences: Vec<Order> = masters.map(|node| Order::new(Verb::Fence, &node.name)).collect();
    for order in fences.into_iter().chain([Order::new(Verb::Restart, &standby), Order::new(Verb::Promote, &standby)]) {
        assert!(shift.give(order));
    }
    let careless = shift.finish(None);
    assert!(careful.player.lost_writes == 0 && careless.player.lost_writes > 50, "{}", careless.player.lost_writes);
    assert_eq!(careless.score().response, 0);
}

#[test]
fn the_score_adds_the_diagnosis_and_the_prevention_and_subtracts_hints() {
    let (ticket, drill) = first("full-disk", 1);
    let mut shift = with_orders(&ticket, &[&format!("free_disk {}", drill.places[0])]);
    shift.take_hint();
    assert!(shift.preventions().is_none(), "the changes hint at the cause");
    shift.diagnose(Diagnosis { cause: "full-disk".into(), place: "app-1".into() });
    shift.diagnose(Diagnosis { cause: "full-disk".into(), place: drill.places[0].clone() });
    assert!(!shift.give(Order::new(Verb::ShedLoad, "")));
    let score = shift.finish(Some(&drill.prevention)).score();
    assert_eq!([score.response, score.cause, score.place, score.prevention, score.total()], [60, 15, 0, 15, 85]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn fencing_either_master_ends_a_split_brain_and_loses_only_its_writes() {
    let (ticket, _) = first("split-brain", 3);
    for orders in [["move_traffic east", "fence db-2"], ["move_traffic west", "fence db-1"]] {
        let debrief = with_orders(&ticket, &orders).finish(None);
        let (lost, points) = (debrief.player.lost_writes, debrief.score().response);
        assert!(lost > 0 && 4 * lost < debrief.nothing.lost_writes && points >= 50, "{orders:?}: {lost}, {points}");
        assert_eq!(debrief.player.monitoring.alert(), None);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn restarting_the_cache_of_a_restored_service_starts_a_stampede() {
    let mut stampedes = 0;
    for ticket in one_of_each_kind(1) {
        let (drill, mut shift) = (Drill::generate(&ticket).unwrap(), with_orders(&ticket, &[]));
        // Coalescing is the protection against a stampede.
        if shift.monitoring().machine("cache-1").is_none() || drill.response[0].verb == Verb::Coalesce {
            continue;
        }
        assert!(drill.response.iter().all(|order| shift.give(order.clone())));
        shift.advance(60);
        let seen = |shift: &Shift| (shift.monitoring().alert(), shift.monitoring().service.latest(Metric::Queries));
        let (alert_before, queries_before) = seen(&shift);
        shift.give(Order::new(Verb::Restart, "cache-1"));
        shift.advance(12);
        let (alert, queries) = seen(&shift);
        assert!(alert_before.is_none() && alert.is_some(), "{}: {alert_before:?}, {alert:?}", drill.cause.id);
        assert!(queries > queries_before, "{}: {queries_before:?}, {queries:?}", drill.cause.id);
        stampedes += 1;
    }
    assert!(stampedes >= 4);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn trying_other_actions_first_costs_points() {
    let (ticket, drill) = first("gray-failure", 1);
    let drain = format!("drain {}", drill.places[0]);
    let orders = ["shed_load", "stop_retries", "limit_dependency", &drain];
    let points = [3, 2, 0].map(|skipped| with_orders(&ticket, &orders[skipped..]).finish(None).score().response);
    assert!(matches!(points, [60, 51..60, 35..=45]), "{points:?}");
}
