//! Logs with a row for each check.

use super::{Column, EvaluationError, Query, evaluate};

/// Returns hourly checks, of which those at 9:00 and 10:00 fail. `@` in a row stands for the time, and `#` for the hour.
fn log(header: &str, up: &str, down: &str) -> String {
    let row = |hour: u32| {
        let row = if (9..11).contains(&hour) { down } else { up };
        row.replace('@', &format!("2025-03-04 {hour:02}:00:00")).replace('#', &hour.to_string())
    };
    [header.to_owned()].into_iter().chain((0..24).map(row)).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_log_of_checks_is_recognized_by_its_content() {
    for text in [
        log("", "@,https://a.example,True,0.3#", "@,https://a.example,False,"),
        log("", "@;UP;1#", "@;DOWN;5000"),
        log("", "@,200,0.#", "@,503,0.#"),
        log("", "@, success", "@, failed"),
        log("", "@,shop,OK\n@,blog,OK", "@,shop,FAIL\n@,blog,OK"),
        log("time,url,status", "@,a.example,UP\n@,b.example,UP", "@,a.example,DOWN\n@,b.example,UP"),
        log("when,box,alive", "@,a,Y\n@,b,Y", "@,a,N\n@,b,Y"),
        log("time,host,port,status", "@,a,443,up\n@,a,22,up", "@,a,443,down\n@,a,22,up"),
        log("time,failed,duration_ms", "@,0,1#", "@,1,1#"),
        log("time,duration_ms,error", "@,1#,", "@,1#,no route to host"),
        log("time,health,duration", "@,green,1#", "@,red,1#"),
        log("time,code", "@,200", "@,"),
        log("time,http_code,duration_ms", "@,200,1#", "@,000,5000"),
        log("Zeit,Zustand,Meldung", "@,up,fein", "@,down,kaputt"),
    ] {
        let found = evaluate(&text, &Query::default()).unwrap_or_else(|error| panic!("{error:?}{text}"));
        assert_eq!(
            (found.outages.len(), found.down_s, found.period.until - found.period.from),
            (1, 7_200, 82_801),
            "{text}"
        );
    }
}

#[test]
fn a_doubtful_log_gets_a_question() {
    for (text, wanted) in [
        (log("", "@,1,0.#", "@,0,5"), Column::State),
        (log("time,status", "@,1,0.#", "@,err"), Column::State),
        (log("", "@,false,0.#", "@,true,5"), Column::State),
        (log("time,shop,blog", "@,up,up", "@,up,down"), Column::State),
        (log("time,mood,duration", "@,fine,1#", "@,poor,1#"), Column::Length),
        (log("", "@,1#.5", "@,"), Column::Length),
    ] {
        let error = evaluate(&text, &Query::default()).err();
        assert!(
            matches!(error, Some(EvaluationError::AmbiguousColumn { role, .. }) if role == wanted),
            "{error:?}{text}"
        );
    }
    let answer = Query { columns: vec![(Column::State, Some("2".into()))], ..Query::default() };
    assert_eq!(evaluate(&log("", "@,1,0.#", "@,0,5"), &answer).unwrap().down_s, 7_200);
}

#[test]
fn a_service_matches_in_any_unicode_form() {
    for (one, other) in
        [("Café", "Cafe\u{301}"), ("한", "\u{1112}\u{1161}\u{11ab}"), ("ガス", "ｶﾞｽ"), ("office", "O\u{fb03}ce")]
    {
        let text = format!("start,minutes,service\n2025-01-14 10:00,5,{one}\n2025-02-03 22:00,5,{other}");
        assert_eq!(
            evaluate(&text, &Query { service: Some(one.into()), ..Query::default() }).unwrap().outages.len(),
            2,
            "{one}"
        );
    }
}

#[test]
fn an_outage_that_is_still_open_lasts_until_the_last_check() {
    let text = log("", "@,up", "@,down") + "\n2025-03-05 00:00:00,down\n2025-03-05 01:00:00,down";
    assert_eq!(evaluate(&text, &Query::default()).unwrap().down_s, 3 * 3_600);
}

#[test]
fn a_log_in_which_every_check_passed_is_100_percent() {
    for (header, row) in [
        ("time,site,status,response_ms", "@,shop,UP,1#"),
        ("time,url,http_status", "@,https://a.example,200"),
        ("time,success,duration_ms", "@,true,1#"),
        ("", "@,shop,OK\n@,blog,OK"),
    ] {
        let found =
            evaluate(&log(header, row, row), &Query::default()).unwrap_or_else(|error| panic!("{error:?}{row}"));
        assert_eq!((found.down_s, found.period.until - found.period.from), (0, 82_801), "{row}");
    }
    let unclear = evaluate(&log("time,message", "@,Ping successful", "@,Connected but no reply"), &Query::default());
    assert_eq!(unclear, Err(EvaluationError::UnknownStates { states: vec!["Connected but no reply".into()] }));
    let irregular = "time,status\n2025-03-04 10:00,up\n2025-03-04 10:07,up\n2025-03-04 11:00,up";
    assert_eq!(evaluate(irregular, &Query::default()).unwrap().down_s, 0);
    let unreadable_failure = log("time,status", "@,up", "soon,down");
    assert!(matches!(evaluate(&unreadable_failure, &Query::default()), Err(EvaluationError::Nothing { .. })));
}

#[test]
fn a_result_may_be_a_phrase() {
    for (up, down) in [
        ("Shop ok", "Shop is down"),
        ("Server is up", "Server isn't reachable"),
        ("No errors", "No response"),
        ("Ping successful", "Ping failed"),
        ("网站正常", "网站无法访问"),
        ("服务无异常", "服务不可用"),
    ] {
        let text = log("time,message", &format!("@,{up}"), &format!("@,{down}"));
        let found = evaluate(&text, &Query::default()).unwrap_or_else(|error| panic!("{error:?}{up}"));
        assert_eq!((found.down_s, found.assumptions.up_phrases), (7_200, vec![up.to_owned()]), "{up}");
    }
    let irregular = "time,status\n2025-03-04 10:00,UP (200)\n2025-03-04 10:07,DOWN (503)\n2025-03-04 10:10,UP (200)";
    assert_eq!(evaluate(irregular, &Query::default()).unwrap().down_s, 180);
    let causes = "start,minutes,note\n2025-03-04 10:00,5,restart ok\n2025-03-09 10:00,5,disk failure";
    assert_eq!(evaluate(causes, &Query::default()).unwrap().down_s, 600);
}

#[test]
fn three_rounds_of_checks_give_the_period() {
    let round =
        |minute: u32, blog: &str| format!("2025-03-04 10:{minute}0,shop,up\n2025-03-04 10:{minute}0,blog,{blog}\n");
    let text = ["time,site,status\n".to_owned(), round(0, "down"), round(1, "up"), round(2, "up")].concat();
    let found = evaluate(&text, &Query::default()).unwrap();
    assert_eq!((found.down_s, found.period.until - found.period.from), (600, 1_201));
}

#[test]
fn a_long_gap_between_checks_is_not_uptime() {
    let day = log("", "@, success", "@, failed");
    let found = evaluate(&format!("{}{day}", day.replace("2025", "2022")), &Query::default()).unwrap();
    let observed_s = found.period.until - found.period.from - found.assumptions.unchecked_s;
    assert_eq!((found.down_s, observed_s), (4 * 3_600, 47 * 3_600 + 1));
    assert_eq!(evaluate(&day, &Query::default()).unwrap().assumptions.unchecked_s, 0);
}

#[test]
fn the_usual_interval_is_the_median_of_each_series() {
    // Ten days, each with this many rounds of checks, of which the second fails. The second service is checked 5 s later.
    for (rounds, step_min, services) in [(15, 1, 1), (6, 5, 1), (15, 1, 2)] {
        let row = |at: i64| {
            let (day, round, service) = (at / (rounds * services), at / services % rounds, at % services);
            let state = if round == 1 { "down" } else { "up" };
            format!("2025-03-1{day} 09:{:02}:0{},s{service},{state}\n", round * step_min, 5 * service)
        };
        let text: String =
            ["time,site,result\n".into()].into_iter().chain((0..10 * rounds * services).map(row)).collect();
        let found = evaluate(&text, &Query::default()).unwrap();
        let observed_s = found.period.until - found.period.from - found.assumptions.unchecked_s;
        assert_eq!(observed_s / 60, (10 * rounds - 1) * step_min, "{rounds} rounds of {services}");
    }
}

#[test]
fn bursts_of_checks_leave_no_gaps() {
    let round = |at: u32| [0, 1, 2].map(|site| format!("2025-03-04 {:02}:00:0{site},s{site},up\n", 2 * at)).concat();
    let text: String = ["time,site,result\n".into()].into_iter().chain((0..12).map(round)).collect();
    assert_eq!(evaluate(&text, &Query::default()).unwrap().assumptions.unchecked_s, 0);
}

#[test]
fn a_measurement_that_is_named_after_a_service_is_no_service() {
    for (header, cells) in [
        ("website_http,website_time", "200,0.1#"),
        ("server_latency_ms", "1#"),
        ("app_status_code", "200"),
        ("host_cpu", "0.#"),
    ] {
        let text =
            log(&format!("timestamp,website_result,{header}"), &format!("@,up,{cells}"), &format!("@,down,{cells}"));
        let found = evaluate(&text, &Query::default()).unwrap_or_else(|error| panic!("{error:?}{header}"));
        assert_eq!((found.down_s, found.services.len()), (7_200, 0), "{header}");
    }
    let numbered = log("time,host_id,status", "@,7,up\n@,8,up", "@,7,down\n@,8,up");
    assert_eq!(evaluate(&numbered, &Query::default()).unwrap().services.len(), 2);
}

#[test]
fn a_remark_names_the_overlapping_line_and_allows_for_rounding() {
    let text = "start,end,hours\n2025-03-01 08:00,2025-03-01 12:00,4.0\n2025-03-01 11:00,2025-03-02 09:00,22.0
2025-03-02 08:00,2025-03-02 10:00,2.0\n2025-03-09 09:28,2025-03-09 09:37,0.1";
    let found = evaluate(text, &Query::default()).unwrap();
    let overlaps = [2, 3].map(|with| super::RemarkKind::Overlaps { with });
    assert_eq!(found.remarks.into_iter().map(|remark| remark.why).collect::<Vec<_>>(), overlaps);
    assert_eq!(found.assumptions.conflicting_rows, 0);
    assert_eq!(evaluate(&text.replace("0.1", "0.4"), &Query::default()).unwrap().assumptions.conflicting_rows, 1);
}
