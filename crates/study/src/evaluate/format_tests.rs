//! Tests of JSON and xlsx input.

use std::io::{Cursor, Write as _};

use zip::write::SimpleFileOptions;

use super::*;
use crate::limits;

const FIRST: &str =
    r#"{"started_at": "2025-06-13T10:00:00Z", "resolved_at": "2025-06-13T10:40:00Z", "components": [{"name": "API"}]}"#;
const SECOND: &str = r#"{"resolved_at": "2025-06-14T10:10:00Z", "started_at": "2025-06-14T10:00:00Z", "note": null}"#;

#[test]
fn json_records_are_found_at_any_depth_and_keep_their_lines() {
    for (text, lines) in [
        (format!("{FIRST}\n\n{SECOND}\n"), [1, 3]),
        (format!("[\n{FIRST},\n{SECOND}\n]"), [2, 3]),
        (
            format!(
                "{{\"page\": {{\"id\": 1}}, \"tags\": [{{\"id\": 2}}],\n\"data\": {{\"incidents\": [{FIRST},\n{SECOND}]}}}}"
            ),
            [2, 3],
        ),
        (format!("[{{\"fields\": {FIRST}}}, {{\"fields\": {SECOND}}}]"), [1, 1]),
    ] {
        let found = evaluate(&text, &Query::default()).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
        assert_eq!((found.down_s, &found.services[..]), (3_000, &["API".to_owned()][..]), "{text}");
        assert_eq!([found.outages[0].line, found.outages[1].line], lines, "{text}");
    }
    assert_eq!(evaluate(FIRST, &Query::default()).unwrap().down_s, 2_400);
}

fn of_service(text: &str, service: Option<&str>) -> Evaluation {
    evaluate(text, &Query { service: service.map(str::to_owned), ..Query::default() }).unwrap()
}

#[test]
fn in_one_line_of_json_a_remark_has_the_position_of_its_record() {
    let found = of_service(&format!(r#"[{SECOND}, {FIRST}, {FIRST}, {{"started_at": "2025-06-15T10:00:00Z"}}]"#), None);
    let remarks: Vec<_> = found.remarks.into_iter().map(|remark| (remark.record, remark.why)).collect();
    assert_eq!(remarks, [(Some(3), RemarkKind::Overlaps { with: 2 }), (Some(4), RemarkKind::OpenUntilNow)]);
}

#[test]
fn downtime_in_a_nested_array_is_counted_for_each_system() {
    let heroku = r#"[{"date": "2025-04-09T08:00:00Z", "downtime": []},
        {"date": "2025-04-02T10:00:00Z", "downtime": [{"system": "Apps", "minutes": 40}, {"system": "Data", "minutes": 5}]},
        {"date": "2025-04-20T22:00:00Z", "downtime": [{"system": "Data", "severity": "red", "minutes": 15}]}]"#;
    let all = of_service(heroku, None);
    assert_eq!((all.outages.len(), all.down_s, all.assumptions.zero_rows, all.remarks), (2, 55 * 60, 1, vec![]));
    assert_eq!(of_service(heroku, Some("Data")).down_s, 20 * 60);
    let by_service = format!(r#"[{{"service": "Shop", "outages": [{SECOND}]}}, {{"service": "Blog", "outages": []}}]"#);
    assert_eq!(of_service(&by_service, Some("Shop")).down_s, 600);
    let with_steps = SECOND.replace("null", r#"[{"step": "restart", "minutes": 2}]"#);
    assert_eq!(of_service(&format!("[{with_steps}]"), None).down_s, 600);
}

#[test]
fn upptimes_minutes_by_day_are_counted_and_its_response_times_are_not() {
    let site = |name, days| {
        format!(r#"{{"name": "{name}", "status": "up", "time": 120, "timeDay": 90, "dailyMinutesDown": {{{days}}}}}"#)
    };
    let (shop, blog) = (site("Shop", r#""2025-02-03": 16, "2025-02-19": 28"#), site("Blog", ""));
    let summary = format!("[{blog}, {shop}]");
    assert_eq!((of_service(&summary, None).outages.len(), of_service(&summary, None).down_s), (2, 44 * 60));
    assert_eq!(of_service(&summary, Some("Blog")).down_s, 0);
    assert_eq!(evaluate(&format!("[{blog}]"), &Query::default()), Err(EvaluationError::Empty));
    let summary = format!("[{}, {shop}]", site("Mail", r#""2025-02-03": 4, "2025-02-19": 1440"#));
    let all = of_service(&summary, None);
    assert_eq!((all.down_s, all.assumptions.same_day_rows), ((16 + 4 + 1_440) * 60, 2), "a day has at most 24 hours");
    assert_eq!(of_service(&summary, Some("Shop")).outages[1].from, parse_timestamp("2025-02-19", false).unwrap());
}

#[test]
fn broken_or_ambiguous_json_is_refused() {
    let refused = |text: &str| evaluate(text, &Query::default()).unwrap_err();
    assert!(matches!(refused(&format!("[{FIRST},\n{SECOND},]")), EvaluationError::InvalidJson { line: 2, .. }));
    assert!(matches!(refused(&"[".repeat(10_000)), EvaluationError::InvalidJson { .. }));
    assert_eq!(refused("[]"), EvaluationError::NoColumns { known: Vec::new() });
    let two = format!("{{\"web\": [{FIRST}], \"mail\": [{SECOND}]}}");
    assert_eq!(refused(&two), EvaluationError::AmbiguousSheet { sheets: vec!["web".into(), "mail".into()] });
    assert_eq!(evaluate(&two, &Query { sheet: Some("mail".into()), ..Query::default() }).unwrap().down_s, 600);
}

/// A minimal workbook with one sheet. Style 1 is a date format.
fn workbook(properties: &str, strings: &str, rows: &str) -> Vec<u8> {
    let kind = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let link = |to: &str, target: &str| {
        format!(r#"<Relationships><Relationship Id="r1" Type="{kind}/{to}" Target="{target}"/></Relationships>"#)
    };
    let sheets = r#"<sheets><sheet name="Log" sheetId="1" r:id="r1"/></sheets>"#;
    let styles = r#"<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="22"/></cellXfs></styleSheet>"#;
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in [
        ("_rels/.rels", link("officeDocument", "xl/workbook.xml")),
        ("xl/_rels/workbook.xml.rels", link("worksheet", "worksheets/sheet1.xml")),
        ("xl/workbook.xml", format!(r#"<workbook xmlns:r="{kind}">{properties}{sheets}</workbook>"#)),
        ("xl/styles.xml", styles.to_owned()),
        ("xl/sharedStrings.xml", strings.to_owned()),
        ("xl/worksheets/sheet1.xml", format!("<worksheet><sheetData>{rows}</sheetData></worksheet>")),
    ] {
        archive.start_file(name, SimpleFileOptions::default().compression_level(Some(1))).unwrap();
        archive.write_all(content.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

const STRINGS: &str = "<sst><si><t>Start</t></si><si><t>End</t></si></sst>";
const ROWS: &str = r#"<row r="1"><c r="A1" t="s"><v>0</v></c><c r="B1" t="s"><v>1</v></c></row>
    <row r="2"><c r="A2" s="1"><v>45663.375</v></c><c r="B2" s="1"><v>45663.39583333333</v></c></row>"#;

#[test]
fn a_workbook_is_read_in_either_epoch_and_despite_a_stray_cell() {
    let stray = r#"<row r="1048576"><c r="XFD1048576"><v>1</v></c></row>"#;
    for (properties, start) in [("", "2025-01-06 09:00"), (r#"<workbookPr date1904="1"/>"#, "2029-01-07 09:00")] {
        let file = IncidentFile::from_xlsx(&workbook(properties, STRINGS, &format!("{ROWS}{stray}"))).unwrap();
        let found = file.evaluate(&Query::default()).unwrap();
        assert_eq!((Some(found.outages[0].from), found.down_s), (parse_timestamp(start, false), 1_800));
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn oversized_and_damaged_workbooks_are_refused() {
    let refused = |bytes: &[u8]| IncidentFile::from_xlsx(bytes).unwrap_err();
    assert_eq!(refused(&vec![0; limits::WORKBOOK_BYTES + 1]), EvaluationError::WorkbookTooLarge);
    let padded = workbook("", STRINGS, &" ".repeat(limits::UNPACKED_BYTES));
    assert!(padded.len() < limits::WORKBOOK_BYTES);
    assert_eq!(refused(&padded), EvaluationError::WorkbookTooLarge);
    let long = format!("<sst><si><t>{}</t></si></sst>", "x".repeat(1 << 20));
    let repeated = format!("<row>{}</row>", r#"<c t="s"><v>0</v></c>"#.repeat(33));
    assert_eq!(refused(&workbook("", &long, &repeated)), EvaluationError::WorkbookTooLarge);
    let miscounted = STRINGS.replace("<sst>", r#"<sst uniqueCount="99999999999999">"#);
    assert_eq!(refused(&workbook("", &miscounted, ROWS)), EvaluationError::InvalidWorkbook);
    let whole = workbook("", STRINGS, ROWS);
    assert_eq!(refused(&whole[..whole.len() / 2]), EvaluationError::InvalidWorkbook);
}

#[test]
fn dated_records_beside_the_list_are_mentioned() {
    let open = r#"{"started_at": "2025-06-20T10:00:00Z"}"#;
    for (other, rows) in [
        (format!(r#"{{"a1": {open}, "a2": {open}}}"#), 2),
        (format!(r#"{{"a1": {SECOND}, "a2": {SECOND}}}"#), 2),
        (format!("[{open}]"), 1),
        (open.to_owned(), 1),
    ] {
        let found = of_service(&format!(r#"{{"now": {other}, "tags": [{{"id": 2}}], "past": [{FIRST}]}}"#), None);
        assert_eq!((found.down_s, found.assumptions.unread_sheets), (2_400, vec![("now".to_owned(), rows)]), "{other}");
    }
    assert_eq!(of_service(&format!(r#"{{"fields": {FIRST}}}"#), None).assumptions.unread_sheets, []);
}

#[test]
fn records_that_are_keyed_by_an_id_are_a_list() {
    let keyed = format!(r#"{{"a1": {FIRST}, "a2": {SECOND}}}"#);
    for text in [format!(r#"{{"version": 1, "incidents": {keyed}}}"#), keyed] {
        let found = of_service(&text, None);
        assert_eq!((found.down_s, found.assumptions.unread_sheets), (3_000, vec![]), "{text}");
    }
}
