//! The debrief's judgement of each action, of safety, and of wrong answers.

use ha_lab_drill::text::review;
use ha_lab_drill::{
    Alert, Debrief, Diagnosis, Drill, Group, Leftover, Metric, Order, Outcome, Progress, Refusal, Risk, Ticket, Verb,
    Verdict, text,
};
use ha_lab_test_support::sampling::{on_all_cores, sample_every};
use ha_lab_text::Lang;

use crate::{newest, one_of_each_kind, with_orders};

fn verdicts(debrief: &Debrief) -> Vec<Verdict> {
    debrief.review.effects.iter().map(|effect| effect.verdict.clone()).collect()
}

fn play(drill: &Drill, orders: &[String]) -> Debrief {
    with_orders(&drill.ticket, &orders.iter().map(String::as_str).collect::<Vec<_>>()).finish(None)
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_rollback_that_adds_failures_gets_no_credit() {
    let debrief = with_orders(&Ticket::new(5566, 3), &["coalesce", "roll_back app-3"]).finish(None);
    assert!(matches!(verdicts(&debrief)[..], [Verdict::Helped, Verdict::Harmed | Verdict::NoEffect]));
    // This run starts from the beginning, and not from the review's checkpoint.
    let alone = Outcome::of_response(&debrief.drill, debrief.alert_s, 0, &[Order::new(Verb::Coalesce, "")]);
    assert_eq!(debrief.review.effects[1].without.failed_requests, alone.failed_requests);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn two_cures_are_not_both_called_useless() {
    let drill = newest("gray-failure", 1);
    for verbs in [["restart", "drain"], ["drain", "restart"], ["restart", "roll_back"]] {
        let debrief = play(&drill, &verbs.map(|verb| format!("{verb} {}", drill.places[0])));
        let verdicts = verdicts(&debrief);
        assert!(
            verdicts.contains(&Verdict::Helped) || verdicts == [Verdict::Redundant, Verdict::Redundant],
            "{verdicts:?}"
        );
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn powering_off_every_database_keeps_the_alert_firing() {
    let orders = ["coalesce", "fence db-1", "fence db-2", "fence db-3"];
    let old = with_orders(&Ticket::new(7308, 3), &orders).finish(None);
    assert!(old.player.monitoring.alert().is_some() && old.score().safety == 0);
    assert!(old.review.risks.contains(&Risk::Left(Leftover::NoMaster)), "{:?}", old.review.risks);
    let new = with_orders(&newest("cache-stampede", 3).ticket, &orders).finish(None);
    assert!(
        matches!(new.player.monitoring.alert(), Some(Alert::Errors(_) | Alert::NoMaster)) && new.score().safety >= 50
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn needlessly_powering_off_a_healthy_machine_lowers_the_score() {
    on_all_cores(sample_every(6, one_of_each_kind(2)).collect::<Vec<_>>(), |ticket| {
        let drill = Drill::generate(&ticket).unwrap();
        let restored = || {
            let mut shift = with_orders(&ticket, &[]);
            assert!(drill.response.iter().all(|order| shift.give(order.clone())));
            shift.advance(90);
            shift
        };
        let shift = restored();
        let is_healthy = |machine: &&ha_lab_drill::Machine| {
            [Group::Balancer, Group::Database, Group::Node].contains(&machine.group)
                && machine.series.is(Metric::Running)
        };
        let healthy: Vec<String> =
            shift.monitoring().machines.iter().filter(is_healthy).map(|it| it.name.clone()).collect();
        let careful = shift.finish(None).score();
        assert_eq!(careful.safety, 0, "{}", drill.cause.id);
        for machine in healthy {
            let mut shift = restored();
            assert!(shift.give(Order::new(Verb::Fence, &machine)));
            let careless = shift.finish(None).score();
            assert!(careless.total() < careful.total(), "{}, {machine}: {careless:?}", drill.cause.id);
        }
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn promoting_without_fencing_is_luck_or_a_split_brain() {
    for (kind, is_alive) in [("dead-master", false), ("isolated-master", true)] {
        let drill = newest(kind, 3);
        let orders: Vec<String> = drill.response.iter().map(Order::to_string).collect();
        let (fenced, unfenced) = (play(&drill, &orders), play(&drill, &orders[1..]));
        assert_eq!(verdicts(&fenced)[0], if is_alive { Verdict::Helped } else { Verdict::Precaution });
        assert_eq!(unfenced.review.risks[0], Risk::Unfenced { master: drill.places[0].clone(), was_alive: is_alive });
        assert_eq!(unfenced.player.leftovers.contains(&Leftover::TwoMasters), is_alive);
        assert_eq!(unfenced.player.lost_writes > 2 * fenced.player.lost_writes + 10, is_alive);
        assert!(fenced.score().total() == 60 && unfenced.score().total() <= 50, "{kind}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_switchover_that_the_master_aborts_has_failed_and_says_why() {
    for (number, level, order, cure) in
        [(5317, 1, "switchover db-1", "Free disk"), (6011, 2, "switchover db-2", "Fence")]
    {
        let debrief = with_orders(&Ticket::new(number, level), &[order]).finish(None);
        let entry = &debrief.player.journal[0];
        assert_eq!((entry.progress, entry.refusal), (Progress::Failed, Some(Refusal::MasterDisk)));
        let text = review::effect(Lang::En, &debrief, 0);
        assert!(
            text.contains("waits for the master's last writes") && text.contains(&format!("Use “{cure}")),
            "{text}"
        );
    }
}

#[test]
fn a_wrong_answer_gets_the_evidence_against_it() {
    let drill = newest("gray-failure", 2);
    let mut shift = with_orders(&drill.ticket, &[]);
    shift.diagnose(Diagnosis { cause: "bad-release".into(), place: drill.clues[1].machine.clone() });
    let debrief = shift.finish(Some("longer-queues"));
    let [cause, place, prevention] = [review::against_cause, review::against_place, review::prevention]
        .map(|text| text(Lang::En, &debrief).unwrap());
    assert!(cause.contains(&format!("{} showed “Changed recently: no”", drill.places[0])), "{cause}");
    assert!(place.contains("“100%”") && place.contains("“0%”"), "{place}");
    assert!(prevention.contains("isn't enough"), "{prevention}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_postmortem_has_the_causal_events_and_what_is_still_broken() {
    let debrief = with_orders(&Ticket::new(12877, 3), &["promote db-1"]).finish(Some("more-retries"));
    let text = text::postmortem(Lang::En, &debrief);
    for part in
        ["The process on db-3 crashes", "db-2 dies", "(not the cause)", "after it fired", "db-2 is off", "It was luck"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("five times"), "{text}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_links_that_are_still_down_are_named() {
    let debrief = with_orders(&newest("one-way-partition", 2).ticket, &[]).finish(None);
    let (app, master) = (&debrief.drill.places[0], &debrief.drill.places[1]);
    assert!(text::still_broken(Lang::En, &debrief).contains(&format!("The link {master} → {app} is down.")));
    let broken = text::still_broken(Lang::En, &with_orders(&Ticket::newest(9042, 3), &[]).finish(None)).concat();
    assert!(broken.matches('↔').count() == 2 && broken.contains("lb-1"), "{broken}");
}
