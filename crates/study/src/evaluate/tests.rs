//! Tests of the results for typical incident lists.

use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::Xoshiro256PlusPlus;

use super::list::ListedIncident;
use super::*;

fn found(text: &str) -> Evaluation {
    evaluate(text, &Query::default()).unwrap_or_else(|error| panic!("{error:?}\n{text}"))
}

fn year() -> Query {
    Query { from: parse_timestamp("2024-01-01", false), until: parse_timestamp("2024-12-31", true), ..Query::default() }
}

/// The example from the course: four outages of 10, 35, 5 and 70 minutes in a year.
#[test]
fn the_example_from_the_course_gives_its_results() {
    let list = "start,minutes\n2024-02-01 10:00,10\n2024-04-02 11:00,35\n2024-08-03 12:00,5\n2024-11-04 13:00,70\n";
    let found = evaluate(list, &year()).unwrap();
    assert_eq!(found.down_s, 120 * 60);
    assert!((found.mttr.unwrap().mean_s - 1_800.0).abs() < 1e-9, "30 minutes");
    assert_eq!(format!("{:.3}", 100.0 * found.availability.up), "99.977");
    let (low, high) = found.interval;
    assert!(low < found.availability.down && found.availability.down < high);
    assert!(
        found.mttf.unwrap().interval_s.1 > 3.0 * found.mttf.unwrap().mean_s,
        "four outages say little about the next year"
    );
}

#[test]
fn results_do_not_depend_on_the_file_format() {
    let plain =
        "Start,End,Cause\n2024-03-05 14:02,2024-03-05 14:32,disk full\n2024-03-17 23:50,2024-03-18 00:10,deploy\n";
    let expected = found(plain);
    assert_eq!((expected.outages.len(), expected.down_s), (2, 50 * 60));
    for list in [
        // A German spreadsheet, with a title above the header.
        "Ausfälle;;\n;;\nCause;Start;End\ndisk full;05.03.2024 14:02;05.03.2024 14:32\ndeploy;17.03.2024 23:50;18.03.2024 00:10\n",
        "Start\tEnd\tCause\r\n3/5/2024 2:02 PM\t3/5/2024 2:32 PM\tdisk full\r\n3/17/2024 11:50 PM\t3/18/2024 12:10 AM\tdeploy\r\n",
        "开始时间,恢复时间,故障原因\n2024年3月5日 14:02,2024年3月5日 14:32,disk full\n2024/3/17 23:50,2024/3/18 0:10,deploy\n",
        "id,started_at,resolved_at,cause\n1,2024-03-05T14:02:00Z,2024-03-05T14:32:00Z,\"disk full\"\n\n,,,\n\
            2,2024-03-17T23:50:00Z,2024-03-18T08:10:00+08:00,deploy\n",
        "Date,Start,End,Cause\n5 Mar 2024,14:02,14:32,disk full\n17 Mar 2024,23:50,00:10,deploy\n",
        "2024-03-05 14:02,2024-03-05 14:32,disk full\n2024-03-17 23:50,2024-03-18 00:10,deploy\n",
        "start,duration,cause\n2024-03-05 14:02,0:30,disk full\n2024-03-17 23:50,20 min,deploy\n",
    ] {
        let other = found(list);
        assert_eq!((other.down_s, &other.causes), (expected.down_s, &expected.causes), "{list}");
        let spans = |evaluation: &Evaluation| {
            evaluation.outages.iter().map(|outage| (outage.from, outage.to)).collect::<Vec<_>>()
        };
        assert_eq!(spans(&other), spans(&expected), "{list}");
        assert!(other.remarks.is_empty(), "{list}: {:?}", other.remarks);
    }
}

#[test]
fn overlapping_incidents_count_once() {
    let list = "start,end,cause\n2024-03-05 10:00,2024-03-05 11:00,network\n2024-03-05 10:30,2024-03-05 11:30,database\n\
        2024-03-05 10:40,2024-03-05 10:50,website\n";
    let found = found(list);
    assert_eq!((found.outages.len(), found.down_s), (1, 5_400));
    assert_eq!(found.causes, [("network".to_owned(), 3_600), ("database".into(), 1_800), ("website".into(), 0)]);
    let lines: Vec<_> = found.remarks.iter().map(|remark| (remark.line, remark.why.clone())).collect();
    assert_eq!(lines, [(3, RemarkKind::Overlaps { with: 2 }), (4, RemarkKind::Overlaps { with: 3 })]);
}

#[test]
fn invalid_rows_are_reported_with_their_lines() {
    let list = "start,end\n2024-03-05 10:00,2024-03-05 11:00\n2024-03-06 10:00,\n2024-03-07 10:00,2024-03-07 09:00\n\
        soon,2024-03-08 09:00\n,2024-03-08 09:00\nTotal,\n";
    let evaluation = found(list);
    let lines: Vec<_> = evaluation.remarks.iter().map(|remark| (remark.line, remark.why.clone())).collect();
    let unread = |found: &str| RemarkKind::Unread { found: found.into() };
    assert_eq!(
        lines,
        [(3, RemarkKind::Open), (4, RemarkKind::EndsFirst), (5, unread("soon")), (6, RemarkKind::NoStart)]
    );
    assert_eq!((evaluation.lost(), evaluation.outages.len()), (4, 1));
    // With an explicit end of the period, only the last open incident lasts until then. Earlier ones ended before the
    // next began.
    let until = Query { until: parse_timestamp("2024-03-09 12:00", true), ..Query::default() };
    assert_eq!(evaluate(list, &until).unwrap().down_s, 3_600);
    let open = format!("{list}2024-03-09 10:00,\n");
    assert_eq!(evaluate(&open, &until).unwrap().down_s, 3_600 + 7_200);
}

#[test]
fn an_open_incident_lasts_until_the_end_of_the_period() {
    let list = "start,end\n2025-02-03 14:02,2025-02-03 14:47\n2025-06-17 02:10,2025-06-17 04:25\n2025-06-20 09:30,";
    assert_eq!(format!("{:.3}", 100.0 * found(list).availability.up), "92.847");
    for list in [
        "start,end\n2025-06-30 22:00,ongoing",
        "time,status\n2025-06-02 08:00,up\n2025-06-30 22:00,down",
        "start,end,service\n2025-06-30 22:00,,api\n2025-06-30 23:00,2025-06-30 23:10,web",
        "start,end,planned\n2025-06-30 22:00,,no\n2025-06-30 23:00,2025-06-30 23:10,yes",
    ] {
        assert_eq!(found(list).down_s, 7_200, "{list}");
    }
    let without_ends = evaluate("start,end\n2025-06-02 08:00,\n2025-06-30 22:00,", &Query::default());
    assert!(matches!(without_ends, Err(EvaluationError::Nothing { .. })));
}

#[test]
fn overlapping_maintenance_counts_once() {
    let planned = |windows: &[(u32, u32)]| {
        let rows: Vec<_> =
            windows.iter().map(|(from, to)| format!("2025-03-{from:02} 00:00,2025-03-{to:02} 00:00,yes")).collect();
        found(&format!("start,end,planned\n{}\n2025-03-25 08:00,2025-03-25 09:00,no", rows.join("\n"))).planned
    };
    assert_eq!(planned(&[(1, 21); 3]), (1, 20 * DAY_S));
    assert_eq!(planned(&[(1, 10), (2, 3), (9, 12), (20, 21)]), (2, 12 * DAY_S));
}

#[test]
fn an_improvement_saves_only_what_no_other_incident_overlaps() {
    let list = |db_end: &str| {
        found(&format!(
            "start,end,cause,detected,users reported\n2025-04-01 14:00,2025-04-01 15:00,release,14:20,13:50\n\
             2025-04-01 14:30,2025-04-01 {db_end},db,14:40,13:55"
        ))
    };
    let saved_minutes = |found: &Evaluation| {
        let helps = [Improvement::Without("release".into()), Improvement::Without("db".into()), Improvement::AtOnce];
        helps.map(|help| found.levers.iter().find(|lever| lever.help == help).map(|lever| lever.saved_s / 60))
    };
    assert_eq!(saved_minutes(&list("15:30")), [Some(30), Some(30), Some(10)]);
    assert_eq!(saved_minutes(&list("14:45")), [Some(45), None, Some(20)]);
    let felt_s = list("15:30").felt.unwrap().availability.unwrap().down * 30.0 * DAY_S as f64;
    assert!((felt_s - 6_000.0).abs() < 1e-3, "from 13:50 to 15:30: {felt_s}");
}

#[test]
fn an_ambiguous_date_order_is_an_error() {
    let list = "start,end\n05/03/2024 10:00,05/03/2024 11:00\n06/03/2024 10:00,06/03/2024 11:00\n";
    let Err(EvaluationError::Dates { line: 2, found, readings }) = evaluate(list, &Query::default()) else {
        panic!("expected an ambiguous date order")
    };
    assert_eq!(found, "05/03/2024 10:00");
    assert_eq!(readings.iter().map(|(_, day)| civil(*day)).collect::<Vec<_>>(), [(2024, 3, 5), (2024, 5, 3)]);
    for (order, month) in [(DateOrder::DayFirst, 3), (DateOrder::MonthFirst, 5)] {
        let found = evaluate(list, &Query { order: Some(order), ..Query::default() }).unwrap();
        assert_eq!(civil(found.outages[0].from / DAY_S).1, month);
    }
    let mixed = "start,end\n17/03/2024 10:00,17/03/2024 11:00\n03/18/2024 10:00,03/18/2024 11:00\n";
    assert_eq!(evaluate(mixed, &Query::default()), Err(EvaluationError::MixedDates));
}

#[test]
fn invalid_lists_are_rejected() {
    let refused = |text: &str| evaluate(text, &Query::default()).unwrap_err();
    assert_eq!(refused(" \n"), EvaluationError::Empty);
    assert_eq!(refused("name,colour\nA,red\n"), EvaluationError::NoColumns { known: vec![] });
    assert_eq!(
        refused("start,cause\n2024-03-05,disk\n"),
        EvaluationError::NoColumns { known: vec![Column::Start, Column::Cause] }
    );
    assert!(matches!(refused("start,end\nsoon,later\n"), EvaluationError::Nothing { .. }));
    assert_eq!(refused(&"x".repeat(crate::limits::INCIDENT_BYTES + 1)), EvaluationError::TooLong);
    let row = "2024-03-05 10:00,1\n";
    assert_eq!(
        refused(&format!("start,minutes\n{}", row.repeat(crate::limits::INCIDENTS + 1))),
        EvaluationError::TooMany
    );
    let query = Query {
        from: parse_timestamp("2025-01-01", false),
        until: parse_timestamp("2024-01-01", true),
        ..Query::default()
    };
    assert_eq!(evaluate("start,minutes\n2024-03-05 10:00,1\n", &query), Err(EvaluationError::Period));
}

#[test]
fn maintenance_is_excluded_and_services_can_be_filtered() {
    let list = "service,start,end,planned\nshop,2024-03-05 10:00,2024-03-05 11:00,no\nmail,2024-03-06 10:00,2024-03-06 12:00,no\n\
        shop,2024-03-07 02:00,2024-03-07 05:00,yes\n";
    let all = found(list);
    assert_eq!((all.down_s, all.planned), (3 * 3_600, (1, 3 * 3_600)));
    assert_eq!(all.services, ["mail", "shop"]);
    let shop = Query { service: Some("shop".into()), ..Query::default() };
    assert_eq!(evaluate(list, &shop).unwrap().down_s, 3_600);
}

#[test]
fn user_reports_are_compared_with_monitoring() {
    let list = "start,end,detected,users reported at\n2024-03-05 10:00,2024-03-05 11:00,10:10,10:04\n\
        2024-03-06 10:00,2024-03-06 11:00,10:02,09:50\n2024-03-07 10:00,2024-03-07 11:00,10:01,10:31\n";
    let reports = found(list).felt.unwrap();
    assert_eq!((reports.known, reports.first, reports.earlier_s), (3, 2, Some(360)));
    assert!(
        reports.availability.unwrap().down > found(list).availability.down,
        "users noticed the second outage ten minutes earlier"
    );
    let counted = found("start,minutes,tickets\n2024-03-05 10:00,60,12\n2024-03-06 10:00,5,0\n").felt.unwrap();
    assert_eq!((counted.known, counted.reports), (2, Some(12)));
    let by_reporter =
        found("start,minutes,Detected by\n2024-03-05 10:00,60,customer call\n2024-03-06 10:00,5,monitoring\n")
            .felt
            .unwrap();
    assert_eq!((by_reporter.known, by_reporter.first), (2, 1));
}

#[test]
fn the_budget_has_a_last_window_and_a_worst_one() {
    let list = "start,minutes,cause\n2024-01-10 10:00,30,deploy\n2024-01-20 10:00,30,deploy\n2024-12-10 10:00,20,dns\n";
    let found = evaluate(list, &year()).unwrap();
    assert!((found.spent.allowed_s - 43.2 * 60.0).abs() < 1e-6);
    assert_eq!((found.spent.last_s, found.spent.worst.0), (1_200, 3_600));
    assert_eq!(found.outages[0].alert, Some((0, 52)), "14.4 times too fast, after 52 s");
    assert_eq!(found.levers[0].help, Improvement::Without("deploy".into()));
    assert_eq!(found.levers[0].saved_s, 3_600);
}

/// Measures the interval's coverage over 2,000 systems with a known availability. Outage lengths are lognormal, like
/// real repairs, so a single year may miss the long tail.
#[test]
fn the_confidence_interval_covers_the_true_value_for_skewed_lengths() {
    const SEED: u64 = 1;
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(SEED);
    let year_s = 365 * DAY_S;
    for (per_year, sigma, min_coverage) in [(4.0, 0.0, 0.95), (12.0, 0.8, 0.93), (12.0, 1.2, 0.88), (50.0, 1.2, 0.9)] {
        let truth = per_year * 1_800.0 * libm::exp(sigma * sigma / 2.0) / year_s as f64;
        let (mut covered, mut all) = (0, 0);
        for _ in 0..2_000 {
            let mut at = 0.0;
            let mut list = super::list::List::default();
            loop {
                at -= libm::log(1.0 - rng.random::<f64>()) * year_s as f64 / per_year;
                if at >= year_s as f64 {
                    break;
                }
                // The Box-Muller transform.
                let normal = (-2.0 * libm::log(1.0 - rng.random::<f64>())).sqrt()
                    * libm::cos(std::f64::consts::TAU * rng.random::<f64>());
                let from = at as i64;
                let to = from + (1_800.0 * libm::exp(sigma * normal)) as i64;
                let text = String::new;
                list.incidents.push(ListedIncident {
                    line: 0,
                    record: None,
                    from,
                    to,
                    is_open: false,
                    is_day_only: false,
                    cause: text(),
                    service: text(),
                    is_planned: false,
                    noticed: None,
                    users: None,
                });
            }
            if list.incidents.is_empty() {
                continue;
            }
            let query = Query { from: Some(0), until: Some(year_s), ..Query::default() };
            let (low, high) = Evaluation::of(list, &query).unwrap().interval;
            covered += u32::from((low..=high).contains(&truth));
            all += 1;
        }
        let share = f64::from(covered) / f64::from(all);
        println!("{per_year} a year, sigma {sigma}: {share:.3}");
        assert!(share >= min_coverage, "{per_year} a year, sigma {sigma}: {share} (seed {SEED})");
    }
}

#[test]
fn a_period_without_an_outage_has_no_interval() {
    let query = Query {
        from: parse_timestamp("2025-04-01", false),
        until: parse_timestamp("2025-04-07", true),
        ..Query::default()
    };
    let found = evaluate("start,end\n2025-03-04 10:00,2025-03-04 10:20\n", &query).unwrap();
    assert_eq!((found.down_s, found.interval), (0, (0.0, 1.0)));
}

#[test]
fn line_numbers_are_correct_for_every_line_ending() {
    for end in ["\n", "\r\n", "\r"] {
        let list = ["A title", "", "", "start,end,cause", "", "soon,,\"of two", "lines\"", "", "later,,"].join(end);
        let Err(EvaluationError::Nothing { remarks }) = evaluate(&list, &Query::default()) else {
            panic!("expected no valid rows")
        };
        assert_eq!(remarks.iter().map(|remark| remark.line).collect::<Vec<_>>(), [6, 9], "{end:?}");
    }
}
