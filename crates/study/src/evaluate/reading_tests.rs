//! Tests of how columns get their roles and how cells are interpreted.

use super::*;

fn read(text: &str, query: &Query) -> Evaluation {
    evaluate(text, query).unwrap_or_else(|error| panic!("{error:?}\n{text}"))
}

fn found(text: &str) -> Evaluation {
    read(text, &Query::default())
}

fn refused(text: &str) -> EvaluationError {
    evaluate(text, &Query::default()).map(|found| found.layout).expect_err(text)
}

fn at(text: &str) -> i64 {
    parse_timestamp(text, false).unwrap()
}

fn with_column(role: Column, name: Option<&str>) -> Query {
    Query { columns: vec![(role, name.map(str::to_owned))], ..Query::default() }
}

fn header(found: &Evaluation, role: Column) -> Option<&str> {
    found.layout.index(role).map(|index| found.layout.headers[index].as_str())
}

/// The start and the length in minutes of each outage.
fn outages(found: &Evaluation) -> Vec<(i64, i64)> {
    found.outages.iter().map(|outage| (outage.from, (outage.to - outage.from) / 60)).collect()
}

#[test]
fn one_outage_is_found_in_every_layout() {
    for list in [
        "Start date,Start time,End date,End time\n2025-06-13,23:50,2025-06-14,00:20",
        "Start date,,End date,\n2025-06-13,23:50,2025-06-14,00:20",
        "Start,,End,\nDate,Time,Date,Time\n2025-06-13,23:50,2025-06-14,00:20",
        "开始日期,开始时间,结束日期,结束时间\n2025/6/13,23:50,2025/6/14,0:20",
        "Date,Time,Duration (min)\n2025-06-13,23:50,30",
        "Date,Down time\n2025-06-13 23:50,0:30",
        "日期,故障时间,时长\n2025-06-13,23:50,30分钟",
        "日期,故障时间\n2025-06-13,23:50-00:20",
        "日期,故障时间\n2025-06-13,23:50~次日00:20",
        "When,What\n2025-06-13 23:50 - 2025-06-14 00:20,dns",
        "From,To\n2025-06-13 23:50,2025-06-14 00:20",
        "downtime_start,downtime_end\n2025-06-13 23:50,2025-06-14 00:20",
        "Start,Customer impact start,End,Customer impact end\n2025-06-13 20:00,2025-06-13 23:50,2025-06-15 01:00,2025-06-14 00:20",
        "opened_at,closed_at,resolved_at\n2025-06-13 23:50,2025-06-19 08:00,2025-06-14 00:20",
        "Planned start,Planned end,Actual start,Actual end\n2025-06-13 22:00,2025-06-13 23:00,2025-06-13 23:50,2025-06-14 00:20",
        "resolved_flag,resolved_note,start_timestamp,close_timestamp\n1,done,2025-06-13 23:50,2025-06-14 00:20",
        "created,updated,seconds_to_resolve\n2025-06-13 23:50,2025-07-01 09:00,1800",
        "Time,Recovery time\n2025-06-13 23:50,30 min",
        "Detected,Resolved\n2025-06-13 23:50,2025-06-14 00:20",
        "start,duration_ms\n2025-06-13 23:50,1800000",
        "start,Duration (mm:ss)\n2025-06-13 23:50,30:00",
        "start,duration\n,(s)\n2025-06-13 23:50,1800",
        "```csv\nstart,minutes\n2025-06-13 23:50,30\n```\n",
        "start,end,seconds\n2025-06-13 23:50,2025-06-13 23:50,1800",
        "start_ms,end_ms\n1749858600000,1749860400000",
        "Anfang;Schluss\n13.06.2025 23:50;14.06.2025 00:20",
        "Down,2025-06-13 23:50:00,Service Unavailable,\"0 hrs, 30 mins\"",
        "2025-06-13,23:50,00:20",
        "Extent,Start,End\nTotal,2025-06-13 23:50,2025-06-14 00:20\nTotal,,",
        "| Start | End |\n|---|---|\n| 2025-06-13 23:50 | 2025-06-14 00:20 |",
        "From,2025-06-01,To,2025-06-30\nStart,End\n2025-06-13 23:50,2025-06-14 00:20\nStart,End",
    ] {
        let found = found(list);
        assert_eq!(outages(&found), [(at("2025-06-13 23:50"), 30)], "{list}\n{:?}", found.layout);
        assert_eq!(found.remarks, [], "{list}");
    }
}

#[test]
fn the_layout_lists_alternative_and_guessed_columns() {
    let list = "opened_at,closed_at,resolved_at\n2025-06-13 10:00,2025-06-13 12:00,2025-06-13 10:30";
    let tickets = found(list);
    assert_eq!(tickets.layout.columns, [(Column::Start, 0), (Column::End, 2)]);
    assert_eq!((&tickets.layout.alternatives[..], tickets.layout.is_guessed), (&[(Column::End, 1)][..], false));
    for name in ["Closed_At", "2"] {
        assert_eq!(read(list, &with_column(Column::End, Some(name))).down_s, 7_200);
    }
    assert!(matches!(evaluate(list, &with_column(Column::End, Some("4"))), Err(EvaluationError::UnknownColumn { .. })));
    assert!(found("2025-06-13 10:00,30").layout.is_guessed);
}

#[test]
fn equally_good_columns_are_ambiguous_only_if_they_disagree() {
    let list = "start,mitigated,resolved\n2025-06-13 10:00,2025-06-13 10:30,2025-06-13 12:00";
    let candidates = vec![(1, "mitigated".into()), (2, "resolved".into())];
    assert_eq!(refused(list), EvaluationError::AmbiguousColumn { role: Column::End, candidates });
    assert_eq!(found(&list.replace("12:00", "10:30")).down_s, 1_800);
    // An unknown name next to a known one is not guessed.
    let review = refused("start,Reviewed\n2025-06-13 10:00,2025-06-20 10:00");
    assert_eq!(
        review,
        EvaluationError::AmbiguousColumn { role: Column::End, candidates: vec![(1, "Reviewed".into())] }
    );
    assert!(matches!(
        refused("2025-06-13,20:01,20:12,23:15"),
        EvaluationError::AmbiguousColumn { role: Column::End, .. }
    ));
    assert!(matches!(refused("2025-06-13,21:13\n2025-06-14,0:05"), EvaluationError::NoColumns { .. }));
}

#[test]
fn only_down_rows_are_outages() {
    let list =
        "Event,Date-Time,Duration (mins)\nUp,2025-06-20 08:05,900\nDown,2025-06-20 08:00,5\nPaused,2025-05-02 08:00,60";
    let log = found(list);
    assert_eq!((log.down_s, log.assumptions.up_rows, log.period.from), (300, 2, at("2025-05-01")));
    assert_eq!(read(list, &with_column(Column::State, None)).down_s, 965 * 60);
    assert!(matches!(refused("Event,Time,Minutes\nUp,2025-06-20 08:05,900"), EvaluationError::Nothing { .. }));
    // Here the status is the current one, and "OK" means resolved.
    assert_eq!(found("Status,Start,End\nOK,2025-06-13 10:00,2025-06-13 10:30\nDown,2025-06-30 23:00,").down_s, 5_400);
}

#[test]
fn in_an_event_log_an_outage_lasts_until_the_next_up_row() {
    let log = found(
        "time,host,status\n2025-06-13 10:00,a,down\n2025-06-13 10:01,b,up\n2025-06-13 10:02,a,down\n2025-06-13 10:10,a,up\n\
         2025-06-30 23:00,b,down",
    );
    assert_eq!(outages(&log), [(at("2025-06-13 10:00"), 10), (at("2025-06-30 23:00"), 60)]);
    assert_eq!(log.remarks, [Remark { line: 6, record: None, why: RemarkKind::OpenUntilNow }]);
}

#[test]
fn time_in_an_unknown_state_is_reported_and_is_not_downtime() {
    let rows = "down;2025-03-04 10:00;2025-03-04 10:12\nunknown;2025-03-04 10:12;2025-03-04 12:12";
    for list in [
        format!("Status;From;To\nup;2025-03-01 00:00;2025-03-04 10:00\n{rows}"),
        format!("Status;From;To\n{rows}"),
        "状态,时间,时长\n正常,2025-03-04 09:00,60\n故障,2025-03-04 10:00,12\n未知,2025-03-04 10:12,120".into(),
        "time,status\n2025-03-04 10:00,down\n2025-03-04 10:12,No data\n2025-03-04 12:12,up".into(),
        "time,status\n2025-03-04 10:00,down\n2025-03-04 10:12,\n2025-03-04 12:12,up".into(),
    ] {
        let found = found(&list);
        assert_eq!(
            (found.down_s, found.assumptions.unknown_rows, found.assumptions.unknown_s),
            (720, 1, 7_200),
            "{list}"
        );
    }
    assert_eq!(found(&format!("Severity;From;To\n{}", rows.replace("down", "critical"))).down_s, 7_920);
}

#[test]
fn an_unknown_state_has_to_be_explained() {
    let with = |states: &[(&str, bool)]| Query {
        states: states.iter().map(|(word, is_up)| ((*word).to_owned(), *is_up)).collect(),
        ..Query::default()
    };
    let unknown =
        |states: &[&str]| EvaluationError::UnknownStates { states: states.iter().map(|&word| word.into()).collect() };
    let log = "time,status\n2025-03-01 00:00,Up\n2025-03-02 00:00,Down\n2025-03-02 00:10,Recovered\n2025-03-10 00:00,Down\n\
        2025-03-10 00:10,Up\n2025-03-20 00:00,Nominal\n2025-03-30 00:00,Up";
    assert_eq!(refused(log), unknown(&["Nominal", "Recovered"]));
    assert_eq!(evaluate(log, &with(&[("recovered", true)])), Err(unknown(&["Nominal"])));
    assert_eq!(read(log, &with(&[(OTHER_STATES, true)])).down_s, 1_200);
    assert_eq!(read(log, &with(&[("Nominal", false), (OTHER_STATES, true)])).down_s, 1_200 + 10 * DAY_S);
    let list = "Status,Start,Minutes\nup,2025-03-04 09:00,60\ndown,2025-03-04 10:00,12\nslow,2025-03-04 10:12,3";
    assert_eq!(refused(list), unknown(&["slow"]));
    assert_eq!([true, false].map(|is_up| read(list, &with(&[("slow", is_up)])).down_s), [720, 900]);
}

#[test]
fn in_a_log_of_checks_a_duration_is_not_an_outage() {
    let log = |header: &str, statuses: &str| {
        let row = |(status, minute)| format!("\n1,{status},,2025-03-04 10:{minute:02}:00.100,40,60");
        header.to_owned() + &statuses.chars().zip(0..).map(row).collect::<String>()
    };
    let kuma = found(&log("monitor_id,status,msg,time,ping,duration", "1200113301"));
    assert_eq!(outages(&kuma), [(at("2025-03-04 10:01"), 3), (at("2025-03-04 10:08"), 1)]);
    assert_eq!((kuma.planned, kuma.assumptions.is_uptime_kuma), ((1, 120), true));
    assert_eq!(found(&log("monitor,success,note,time,code,duration", "1100011")).down_s, 180);
    // Whether 0 is up or down depends on the monitor.
    let error = evaluate(&log("monitor,status,note,time,code,duration", "1100011"), &Query::default()).unwrap_err();
    assert!(matches!(error, EvaluationError::AmbiguousColumn { role: Column::State, .. }));
    assert_eq!(found(&log("monitor,status,note,time,code,downtime", "1100011")).assumptions.unused_status, Some(1));
}

#[test]
fn kumas_checks_give_the_period_but_its_changes_alone_do_not() {
    let table = |minutes: &[i64]| {
        let row = |minute: &i64| {
            let (status, time) = (i64::from(!(10..16).contains(minute)), format!("2025-03-04 10:{minute:02}:00"));
            format!("\n{minute},0,1,{status},,{time}.100,40,0,0,{time}.140,0")
        };
        let header = "id,important,monitor_id,status,msg,time,ping,duration,down_count,end_time,retries";
        found(&(header.to_owned() + &minutes.iter().map(row).collect::<String>()))
    };
    let (checks, changes) = (table(&(0..60).collect::<Vec<_>>()), table(&[0, 10, 16]));
    assert_eq!((checks.period.from, checks.period.until), (at("2025-03-04 10:00"), at("2025-03-04 10:59") + 1));
    assert_eq!((checks.down_s, changes.down_s, changes.period.from), (360, 360, at("2025-03-01 00:00")));
}

#[test]
fn an_outage_that_follows_maintenance_in_an_event_log_is_not_planned() {
    let log = found("time,status\n2025-03-04 10:00,maintenance\n2025-03-04 11:00,down\n2025-03-04 11:05,up");
    assert_eq!((log.down_s, log.planned), (300, (1, 3_600)));
}

#[test]
fn maintenance_is_recognised_by_flag_or_by_value() {
    for (name, outage, maintenance) in [
        ("Planned", "no", "yes"),
        ("Unplanned", "yes", "no"),
        ("是否计划外", "是", "否"),
        ("impact", "major", "maintenance"),
        ("Severity", "1", "Maintenance"),
        ("Type", "Unplanned outage", "Planned outage"),
        ("类型", "故障", "计划内维护"),
        ("Cause", "Maintenance error", "Scheduled maintenance"),
    ] {
        let list = format!("start,minutes,{name}\n2025-06-13 10:00,20,{outage}\n2025-06-14 02:00,240,{maintenance}");
        let found = found(&list);
        assert_eq!((found.down_s, found.planned), (1_200, (1, 14_400)), "{list}");
        assert_eq!(read(&list, &with_column(Column::Planned, None)).down_s, 15_600, "{list}");
    }
    for (name, value) in [("Team", "Maintenance"), ("Maintenance team", "Tom"), ("Maintenance required", "yes")] {
        assert_eq!(found(&format!("start,minutes,{name}\n2025-06-13 10:00,20,{value}")).down_s, 1_200, "{name}");
    }
}

#[test]
fn days_without_downtime_are_not_outages() {
    let daily = found("Date,Downtime (min)\n2025-05-31,0\n2025-06-01,20\n2025-06-02,0\n2025-06-03,10");
    assert_eq!((daily.outages.len(), daily.mttr.map(|mttr| mttr.mean_s as i64)), (2, Some(900)));
    assert_eq!((daily.assumptions.zero_rows, daily.period.from), (2, at("2025-05-01")));
    assert_eq!(found("Date,Downtime (min)\n2025-05-31,0").down_s, 0);
}

#[test]
fn the_unit_comes_from_the_user_the_name_or_the_other_rows() {
    let bare = "start,duration\n2025-06-13 10:00,90";
    let assumed = found(bare);
    assert_eq!((assumed.down_s, assumed.in_minutes, assumed.assumptions.unit), (5_400, true, Some(Unit::Minutes)));
    let given = read(bare, &Query { unit: Some(Unit::Seconds), ..Query::default() });
    assert_eq!((given.down_s, given.in_minutes), (90, false));
    assert_eq!(found("start,duration_ms\n2025-06-13 10:00,45000").down_s, 45, "not a spreadsheet date");
    assert_eq!(found("start,Duration (days)\n2025-06-13 10:00,0.5").down_s, 43_200);
    assert_eq!(found("start,end,duration\n2025-06-13 10:00,2025-06-13 10:05,300\n2025-06-14 10:00,,90").down_s, 390);
    let conflict = "start,end,minutes\n2025-06-13 10:00,2025-06-13 12:00,20";
    assert_eq!((found(conflict).down_s, found(conflict).assumptions.conflicting_rows), (7_200, 1));
    assert_eq!(read(conflict, &with_column(Column::Length, Some("minutes"))).down_s, 1_200);
    let remarks = found(&format!("{bare}\n2025-06-14 10:00,a while")).remarks;
    assert_eq!(remarks[0].why, RemarkKind::InvalidDuration { found: "a while".into() });
}

#[test]
fn the_decimal_mark_determines_the_thousands_separator() {
    for (half, thousand) in [("0,5", "1.250"), ("0.5", "1,250")] {
        let list = format!("start;minutes\n2025-06-13 10:00;{half}\n2025-06-14 10:00;{thousand}");
        assert_eq!(found(&list).down_s, 30 + 1_250 * 60, "{list}");
    }
    assert_eq!(found("start;minutes\n2025-06-13 10:00;0.5\n2025-06-14 10:00;1.250").down_s, 30 + 75);
}

#[test]
fn a_service_matches_regardless_of_case_or_is_refused() {
    let list =
        "Monitor,start,minutes\n\"Web, API\",2025-06-13 10:00,20\napi,2025-06-14 10:00,5\nMail,2025-06-15 10:00,1";
    let for_service = |name: &str| evaluate(list, &Query { service: Some(name.into()), ..Query::default() });
    assert_eq!(["api", "WEB", "Web, API"].map(|name| for_service(name).unwrap().down_s), [1_500, 1_200, 1_200]);
    let services = ["API", "Mail", "Web"].map(String::from).to_vec();
    assert_eq!(for_service("shop"), Err(EvaluationError::UnknownService { name: "shop".into(), services }));
    assert_eq!(found(list).assumptions.merged_services, 3);
}

#[test]
fn time_zones_are_applied() {
    for (list, start) in [
        ("start,end\n2025-03-09 01:45 EST,2025-03-09 03:15 EDT", "2025-03-09 06:45"),
        ("start,end\n2025-03-09 01:45 CST,2025-03-09 03:15 CDT", "2025-03-09 07:45"),
        ("start,end\n2025-03-09 01:45 CST,2025-03-09 02:15 CST", "2025-03-09 01:45"),
        ("start,end\n2025-06-13 23:50,2025-06-14 00:20 CEST", "2025-06-13 21:50"),
        ("date,start,end\n2025-06-13,18:00 PDT,18:30 PDT", "2025-06-14 01:00"),
        ("date,start,end\n2025-06-13,02:00+08:00,02:30+08:00", "2025-06-12 18:00"),
        ("start (UTC+8),end (UTC)\n2025-06-13 10:00,2025-06-13 02:30", "2025-06-13 02:00"),
    ] {
        assert_eq!(outages(&found(list)), [(at(start), 30)], "{list}");
    }
    let list = "start,end\n2025-06-13 10:00 IST,2025-06-13 05:00 UTC";
    let remarks = vec![Remark { line: 2, record: None, why: RemarkKind::UnknownZone { found: "IST".into() } }];
    assert_eq!(refused(list), EvaluationError::Nothing { remarks });
    assert_eq!(read(list, &Query { utc_offset_s: parse_offset("+05:30"), ..Query::default() }).down_s, 1_800);
    assert!(found("start,minutes\n2025-06-13T10:00Z,5\n2025-06-14 10:00,5").mixes_zones);
}

#[test]
fn a_missing_year_comes_from_the_user_the_title_or_the_period() {
    let list = "start,end\nDec 31 23:50,Jan 1 00:20\n3月5日 14:00,3月5日 14:10\n";
    assert_eq!(refused(list), EvaluationError::NoYear { line: 2, found: "Dec 31 23:50".into() });
    let in_2023 = [(at("2023-03-05 14:00"), 10), (at("2023-12-31 23:50"), 30)];
    assert_eq!(outages(&read(list, &Query { year: Some(2023), ..Query::default() })), in_2023);
    assert_eq!(outages(&found(&format!("2023年故障记录\n{list}"))), in_2023);
    assert!(matches!(refused(&format!("Exported on 2024-02-01\n{list}")), EvaluationError::NoYear { .. }));
    let period = Query { from: Some(at("2023-07-01")), until: Some(at("2024-07-01")), ..Query::default() };
    assert_eq!(outages(&read(list, &period)), [(at("2023-12-31 23:50"), 30), (at("2024-03-05 14:00"), 10)]);
    assert_eq!(outages(&read("start,minutes\n3/17 14:00,10", &period)), [(at("2024-03-17 14:00"), 10)]);
}

#[test]
fn causes_come_from_the_best_column_and_are_not_truncated() {
    let prefix = "The primary database became unreachable after";
    let found = found(&format!(
        "start,minutes,Customer category,Priority category,Root cause\n\
         2025-06-13 10:00,20,gold,P1,\"{prefix}\na disk filled up\"\n2025-06-14 10:00,5,gold,P2,{prefix} a DNS change"
    ));
    assert_eq!(found.causes, [(format!("{prefix} a disk filled up"), 1_200), (format!("{prefix} a DNS change"), 300)]);
    assert_eq!((header(&found, Column::Cause), header(&found, Column::Users)), (Some("Root cause"), None));
}

#[test]
fn a_bare_hour_beside_a_date_is_the_time_of_day() {
    for (list, start, minutes) in [
        ("date,hour,duration_minutes\n2025-06-13,21,90\n2025-06-13,22,60", "2025-06-13 21:00", 120),
        ("Hour of day,Town,Date,Downtime (min)\n0,Ayr,2025-06-13,30", "2025-06-13 00:00", 30),
        ("date,hour,minute,duration\n2025-06-13,21,15,30", "2025-06-13 21:15", 30),
        ("day,start_hour,end_hour\n2025-06-13,23,1", "2025-06-13 23:00", 120),
        ("日期,小时,时长（分钟）\n2025-06-13,7,30", "2025-06-13 07:00", 30),
        ("date,hour,status\n2025-06-13,7,up\n2025-06-13,8,down\n2025-06-13,9,up", "2025-06-13 08:00", 60),
        // Here the hour is a duration, or repeats the start.
        ("date,hour\n2025-06-13,2", "2025-06-13 00:00", 120),
        ("date,hours,duration_minutes\n2025-06-13,2,120", "2025-06-13 00:00", 120),
        ("time,hour,duration_minutes\n2025-06-13 21:15,21,30", "2025-06-13 21:15", 30),
    ] {
        assert_eq!(outages(&found(list)), [(at(start), minutes)], "{list}");
    }
    let unclear = "date,hour,minutes\n2025-06-13,21,30";
    assert!(matches!(refused(unclear), EvaluationError::AmbiguousColumn { role: Column::Length, .. }));
    assert_eq!(outages(&read(unclear, &with_column(Column::Start, Some("hour")))), [(at("2025-06-13 21:00"), 30)]);
}

#[test]
fn an_unused_column_with_few_values_is_named() {
    let list = |values: [&str; 4]| {
        let rows =
            values.iter().zip(1..).map(|(value, day)| format!("2025-03-0{day} 08:00,2025-03-0{day} 09:00,{value}\n"));
        format!("start,end,source\n{}", rows.collect::<Vec<_>>().concat())
    };
    assert_eq!(found(&list(["Alpha", "Beta", "Alpha", "Beta"])).assumptions.unused_kinds, Some(2));
    assert_eq!(found(&list(["down", "offline", "down", "down"])).assumptions.unused_kinds, Some(2));
    assert_eq!(found(&list(["Alpha", "Beta", "Gamma", "Delta"])).assumptions.unused_kinds, None);
    assert_eq!(found(&list(["Alpha"; 4])).assumptions.unused_kinds, None);
}

#[test]
fn a_column_of_machines_is_the_service_and_an_unused_column_is_pointed_out() {
    let list = |name: &str, [one, other]: [&str; 2]| {
        found(&format!(
            "Start,End,Note,{name}\n2025-05-02 08:00,2025-05-02 09:00,fan,{one}\n2025-05-14 08:00,2025-05-14 09:00,disk,{other}"
        ))
    };
    for name in ["Resources", "Affected nodes", "machines", "节点"] {
        let found = list(name, ["node1.example.org", "node2.example.org"]);
        assert_eq!((found.assumptions.merged_services, found.assumptions.unused_columns), (2, vec![2]), "{name}");
    }
    assert_eq!(list("Rack", ["r1", "r2"]).assumptions.unused_columns, [2, 3]);
    assert_eq!(list("Nodes affected", ["3", "12"]).assumptions.unused_columns, [2, 3]);
}

#[test]
fn an_incident_without_impact_is_no_outage() {
    let list = |name: &str, cell: &str| {
        found(&format!(
            "start,end,{name}\n2025-02-03 14:00,2025-02-03 14:30,major\n2025-02-10 00:00,2025-02-11 00:00,{cell}"
        ))
    };
    for (name, cell) in [("impact", "none"), ("Customer impact", "No impact"), ("影响", "无")] {
        let found = list(name, cell);
        assert_eq!((found.down_s, found.assumptions.harmless_rows), (1_800, 1), "{name}");
    }
    assert_eq!(list("impact", "minor").down_s, 1_800 + 86_400);
    assert_eq!(list("workaround", "none").down_s, 1_800 + 86_400);
}
