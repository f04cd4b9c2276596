//! `halab drill`, and `halab judge` and `halab check` for drills.

use ha_lab_drill::{Address, HandIn, Shift, Ticket};
use ha_lab_engine::lesson::Student;
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

use crate::file;

const HAND_IN: &str = include_str!("../data/drill-hand-in-1.json");
const KIND: &str = include_str!("../data/drill-kind-1.yaml");

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn drill_prints_the_answer() {
    let answer: Value = serde_json::from_str(&prints(&["drill", "4821", "--level", "2", "--json"])).unwrap();
    let failed = |run: &str| answer[run]["failed_requests"].as_u64().unwrap();
    assert!(failed("nothing") > 2 * failed("reference") && answer["reference"]["lost_writes"].is_u64(), "{answer}");
    let text = prints(&["drill", "4821", "--level", "2"]);
    assert!(text.contains(answer["kind"].as_str().unwrap()) && text.contains("#drill=4821&level=2&v=2"), "{text}");
    assert!(prints(&["drill", "4821", "--generator", "1"]).contains("#drill=4821&level=1&v=1"));
    assert!(refuses(&["drill", "1", "--level", "4"]).contains("--level"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn judge_grades_a_class_with_one_cause() {
    let student = Student::new("Ada", "7");
    let ticket = Ticket::newest(77, 1).for_student_with_same_cause(&student);
    assert_ne!(ticket, Ticket::newest(77, 1).for_student(&student));
    let hand_in =
        file("drill-same.json", &HandIn::new(student, &Shift::start(&ticket).unwrap().finish(None)).to_json());
    let judge =
        |flags: &[&str]| halab(&[&["judge", "drill", &hand_in, "--assignment", "77", "--level", "1"], flags].concat());
    let flags: [&[&str]; 4] =
        [&["--same-cause"], &["--same-cause", "--generator", "2"], &["--same-cause", "--generator", "1"], &[]];
    assert_eq!(flags.map(|flags| judge(flags).status.code().unwrap()), [0, 0, 1, 1]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn judge_replays_hand_ins_and_flags_an_edited_one() {
    let edited = HAND_IN.replace("restart lb-2", "restart lb-1").replace("2021007", "2021008").replace("Ada", "Bob");
    let files =
        [file("drill-good.json", HAND_IN), file("drill-edited.json", &edited), file("drill-cut.json", &HAND_IN[..90])];
    let output = halab(&["judge", "drill", &files[0], &files[1], &files[2], "--csv"]);
    let table = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1));
    for row in [",1,graded,95,60,15,10,15,1,gray-failure,", ",1,flagged,35,", ",unreadable,,"] {
        assert!(table.contains(row), "{row}: {table}");
    }
    let other = halab(&["judge", "drill", &files[0], "--assignment", "77", "--level", "1"]).stdout;
    assert!(String::from_utf8(other).unwrap().contains("other task"));
    let challenge = halab(&["judge", "3", &files[0], "--csv"]).stdout;
    assert!(String::from_utf8(challenge).unwrap().contains("the hand-in of a drill"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_teachers_kind_is_checked_played_and_graded() {
    let path = file("drill-kind.yaml", KIND);
    assert!(prints(&["check", &path]).contains("8 drills verified"));
    assert!(prints(&["drill", "3", "--kind", &path]).contains("slow-server"));

    let student = Student::new("Ada", "7");
    let ticket = Ticket { kind: Some(KIND.into()), ..Ticket::new(77, 1) }.for_student(&student);
    let hand_in = HandIn::new(student, &Shift::start(&ticket).unwrap().finish(Some("outlier-ejection")));
    let mail = file(
        "drill-mail.txt",
        &format!("Mine: https://example.org/{}, thanks", Address::HandIn(Box::new(hand_in)).fragment()),
    );
    assert!(
        prints(&["judge", "drill", &mail, "--assignment", "77", "--level", "1", "--kind", &path]).contains("15 of 100")
    );
    assert_eq!(halab(&["judge", "drill", &mail]).status.code(), Some(1));

    let unfair = halab(&["check", &file("drill-unfair.yaml", &KIND.replace("[drain $app]", "[stop_retries]"))]);
    assert!(unfair.status.code() == Some(1) && String::from_utf8(unfair.stdout).unwrap().contains("doesn't restore"));
    assert!(
        refuses(&["check", &file("drill-typo.yaml", &KIND.replace("0s: slow", "0s: slwo"))]).contains("typo.yaml:9: ")
    );
}
