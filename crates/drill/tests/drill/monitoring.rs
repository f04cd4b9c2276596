//! What the monitoring shows, and what a teacher's kind adds to it.

use ha_lab_drill::{Attempt, Group, Message, Metric, Order, Progress, Shift, Ticket, text, verify};
use ha_lab_text::Lang;

use crate::{newest, with_orders};

const OWN_KIND: &str = include_str!("../../../../tests/data/drill-kind-own-action.yaml");

fn own(source: &str) -> Ticket {
    Ticket { kind: Some(source.to_owned()), ..Ticket::newest(1, 1) }
}

#[test]
fn a_failing_server_logs_its_status_codes() {
    for (kind, level, group, status) in [
        ("gray-failure", 1, Group::App, 500),
        ("eager-shedding", 3, Group::App, 503),
        ("eager-shedding", 3, Group::Balancer, 503),
        ("dead-node", 2, Group::Balancer, 504),
    ] {
        let shift = with_orders(&newest(kind, level).ticket, &[]);
        let feed = shift.monitoring().feed();
        assert!(
            feed.iter().any(|(machine, line)| machine.group == group && line.message == Message::Answered(status)),
            "{kind}"
        );
        assert!(feed.is_sorted_by(|newer, older| newer.1.at_s >= older.1.at_s));
    }
}

#[test]
fn a_dead_and_an_isolated_master_look_the_same() {
    for kind in ["dead-master", "isolated-master", "unmonitored-master"] {
        let drill = newest(kind, 3);
        let mut shift = with_orders(&drill.ticket, &[&format!("restart {}", drill.clues[0].machine)]);
        shift.advance(10);
        let master = shift.monitoring().machine(&drill.clues[0].machine).unwrap();
        assert_eq!(
            (text::status(Lang::En, master).as_str(), shift.journal()[0].progress),
            ("no data", Progress::Failed)
        );
        assert!(master.log.iter().all(|line| line.at_s <= drill.fault_s + 1), "{kind}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_cancelled_order_leaves_no_trace() {
    let drill = newest("gray-failure", 1);
    let drain = format!("drain {}", drill.places[0]);
    let mut shift = with_orders(&drill.ticket, &["shed_load", "add_servers", &drain]);
    shift.advance(3);
    shift.cancel(0);
    assert_eq!(shift.journal().len(), 3, "an order that has started can't be cancelled");
    shift.cancel(1);
    assert_eq!(shift.finish(None).trace(), with_orders(&drill.ticket, &["shed_load", &drain]).finish(None).trace());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_teachers_log_line_is_a_clue_and_their_action_works_on_one_machine() {
    let (debrief, problems) = verify(&own(OWN_KIND)).unwrap();
    assert_eq!(problems, []);
    let (place, bystander) = (&debrief.drill.places[0], &debrief.drill.clues[1].machine);
    let mut shift = Shift::start(&own(OWN_KIND)).unwrap();
    let (seen, renew) = (shift.monitoring(), |on: &str| Order::own("renew_cert", on));
    assert!(seen.feed().iter().any(|(it, line)| text::log_line(Lang::Zh, seen, it, line).contains("x509")));
    assert_eq!(shift.own_orders(seen.machine(bystander)), [renew(bystander)]);
    assert_eq!(text::action(Lang::En, seen, &Order::read("drain app-1", 0).unwrap()), "Take out app-1");
    for (machine, is_cured) in [(bystander, false), (place, true)] {
        assert!(shift.give(renew(machine)) && !shift.give(renew("lb-1")));
        shift.advance(50);
        assert_eq!(shift.monitoring().alert().is_none(), is_cured);
    }
    let stored = Attempt::from_json(&shift.attempt().to_json()).unwrap();
    assert_eq!(Shift::resume(&stored).unwrap().finish(None).trace(), shift.finish(None).trace());
}

#[test]
fn a_proxy_and_the_database_behind_it_have_latencies() {
    let system = "systems:\n  - vary: {app bystander: [app-1 app-2]}\n    scenario: |\n      load: 40/s\n      \
                  load_balancers: 1\n      app: 2\n      router: haproxy\n      database: patroni\n";
    let gray = ha_lab_drill::Kind::built_in().remove(0).source.replace("systems: [shop, two-zones]\n", system);
    let shift = Shift::start(&own(&gray)).unwrap();
    for group in [Group::Proxy, Group::Database] {
        assert!(
            shift.monitoring().group(group).any(|machine| machine.series.latest(Metric::Latency).is_some()),
            "{group:?}"
        );
    }
}

#[test]
fn a_kind_without_an_alert_gets_the_measured_error_rate() {
    let error = Shift::start(&own(&OWN_KIND.replace("0s: cut $app $primary", "0s: load 1.1x"))).err().unwrap();
    assert!(error.message.en.contains("0% of the requests fail, and it needs 5%"), "{error:?}");
}

#[test]
fn a_dead_process_answers_nothing() {
    let drill = newest("stuck-virtual-ip", 2);
    let mut shift = with_orders(&drill.ticket, &[]);
    let answers = |shift: &Shift| {
        let log = &shift.monitoring().machine("lb-1").unwrap().log;
        log.iter().filter(|line| line.at_s > drill.fault_s && matches!(line.message, Message::Answered(_))).count()
    };
    shift.advance(10);
    assert_eq!((answers(&shift), shift.monitoring().machine("lb-1").unwrap().series.latest(Metric::Errors)), (0, None));
    assert!(shift.give(drill.response[0].clone()));
    shift.advance(25);
    assert!(answers(&shift) > 0, "it answers again after a restart");
}

#[test]
fn only_causes_that_fit_the_system_are_offered() {
    for (kind, level, offered, others) in [
        ("unmonitored-master", 3, "hung-dependency", ["cache-stampede", "bad-rollout", "forgotten-cordon"]),
        ("dead-node", 2, "full-disk", ["slow-dependency", "stuck-virtual-ip", "zone-loss"]),
    ] {
        let shift = with_orders(&newest(kind, level).ticket, &[]);
        let has = |id: &str| shift.causes().iter().any(|cause| cause.id == id);
        assert!(has(kind) && has(offered) && !others.into_iter().any(has), "{kind}");
    }
}
