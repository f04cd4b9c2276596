//! `halab check` with lesson files.

use ha_lab_engine::lesson::{Edition, Lesson};
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

use super::file;

const DOCS: &str = include_str!("../../docs/lesson-format.md");

/// Returns the documentation's example, which is its first JSON block.
fn example() -> &'static str {
    DOCS.split("```json\n").nth(1).and_then(|rest| rest.split("```").next()).expect("there is an example")
}

#[test]
fn the_documented_example_is_valid_and_its_claims_hold() {
    let path = file("example-lesson.json", example());
    let stdout = prints(&["check", &path]);
    assert!(stdout.contains("is a valid lesson: “Who may write?”, 4 steps.\n"), "{stdout}");
    assert!(stdout.matches("  holds  ").count() >= 5 && !stdout.contains("FAILS"), "{stdout}");
}

/// Parses every `moment` in the documentation's tables, so that they can't go out of date.
#[test]
fn every_documented_form_of_the_moment_field_parses() {
    let forms: Vec<&str> = DOCS.lines().filter_map(|line| line.strip_prefix("| `")?.split("` |").next()).collect();
    let snapshots: Vec<_> = forms.iter().filter(|form| form.starts_with(['{', '"'])).collect();
    assert!(snapshots.len() >= 5, "{forms:?}");
    for snapshot in snapshots {
        let before = r#"{"moment": {"scenario": "crash"}}"#;
        let lesson = format!(r#"{{"lesson": 1, "steps": [{before}, {{"moment": {snapshot}}}]}}"#);
        assert!(Lesson::parse(&lesson).is_ok(), "{snapshot}: {:?}", Lesson::parse(&lesson));
    }
}

#[test]
fn a_failed_claim_is_reported_with_the_actual_value() {
    let path = file(
        "wrong-lesson.json",
        r#"{"lesson": 1, "title": {"en": "Boast\u001b[31m"}, "steps": [
            {"moment": {"scenario": "crash", "at": "30s"}, "claim": {"failovers": 0, "master": "A", "lost_writes": 0}}]}"#,
    );
    let output = halab(&["check", &path]);
    assert_eq!(output.status.code(), Some(1));
    let stdout = String::from_utf8(output.stdout).unwrap();
    assert!(stdout.contains("step 1, 00:30.000\n  FAILS  Master: A; found: "), "{stdout}");
    assert!(stdout.contains("  FAILS  Failovers: 0; found: 1\n  holds  Lost writes: 0; found: 0\n"), "{stdout}");
    assert!(!stdout.contains('\u{1b}'), "escape sequences are removed from the title");

    let json: Value = serde_json::from_slice(&halab(&["check", &path, "--json"]).stdout).unwrap();
    let claim = &json["files"][0]["steps"][0]["claims"][1];
    assert_eq!((&claim["of"], &claim["found"], &claim["holds"]), (&"failovers".into(), &1.into(), &false.into()));
}

#[test]
fn answers_are_printed_and_a_question_without_an_answer_fails() {
    let lesson_with = |forecast: &str| {
        format!(
            r#"{{"lesson": 1, "steps": [{{"moment": {{"scenario": "no-failover-without-majority", "at": "11.5s"}},
                "question": {{"ask": {{"en": "Who?"}}, "forecast": "{forecast}", "until": "21s"}}}}]}}"#
        )
    };
    let stdout = prints(&["check", &file("nobody.json", &lesson_with("master_or_nobody"))]);
    assert!(stdout.ends_with("step 1, 00:21.000\n  answer Master: nobody\n"), "{stdout}");
    let stdout = prints(&["check", &file("curve.json", &lesson_with("availability"))]);
    assert!(stdout.contains("  answer After 9.00 s, the outage was still going on."), "{stdout}");
    let output = halab(&["check", &file("no-answer.json", &lesson_with("master"))]);
    assert_eq!(output.status.code(), Some(1));
    let stdout = String::from_utf8(output.stdout).unwrap();
    assert!(stdout.contains("  FAILS  No node is master then: ask at another time"), "{stdout}");
}

#[test]
fn all_files_are_checked_and_the_worst_sets_the_exit_status() {
    let bad =
        file("bad-lesson.json", r#"{"lesson": 1, "steps": [{"moment": {"scenario": "crush"}}, {"question": 3}]}"#);
    let output = halab(&["check", "crash", &bad, "no-such", "split-brain"]);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(output.stdout, b"crash is a valid scenario.\nsplit-brain is a valid scenario.\n");
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert!(
        stderr.contains("bad-lesson.json is not a valid lesson.\nsteps[0].moment.scenario: found \"crush\""),
        "{stderr}"
    );
    assert!(
        stderr.contains("steps[1].question: found 3") && stderr.contains("no-such: there is no such file"),
        "{stderr}"
    );

    let json: Value = serde_json::from_slice(&halab(&["check", &bad, "--json"]).stdout).unwrap();
    assert_eq!(json["files"][0]["problems"][0]["path"], "steps[0].moment.scenario");
    assert!(refuses(&["check"]).contains("not provided:\n  <FILE>..."));
}

#[test]
fn a_lesson_of_version_1_opens_whole_and_is_written_in_the_latest() {
    let released = include_str!("../data/lesson-1.json");
    let lesson = Lesson::parse(released).unwrap();
    let [before, after] = [released, &lesson.to_json()].map(|json| serde_json::from_str::<Value>(json).unwrap());
    assert_eq!((&after["lesson"], &after["title"]), (&9.into(), &before["title"]));
    assert_eq!(Lesson::parse(&after.to_string()), Ok(lesson));
    assert!(!prints(&["check", &file("lesson-1.json", released)]).contains("FAILS"));
}

const VERSION_4: &str = include_str!("../data/lesson-4.json");

#[test]
fn a_lesson_of_version_4_opens_whole_and_keeps_its_turn_without_answers() {
    let lesson = Lesson::parse(VERSION_4).unwrap();
    assert_eq!(Lesson::parse(&lesson.to_json()).as_ref(), Ok(&lesson));
    let for_students = Lesson::from_link(&lesson.edition(Edition::WithoutAnswers).to_link()).unwrap();
    let options = &for_students.steps[0].turn.as_ref().unwrap().options;
    assert!(options.len() == 3 && options.iter().all(|option| !option.choice.right));
    for (from, to, path) in [
        (r#""lesson": 4"#, r#""lesson": 3"#, "steps[0].subject"),
        (r#""dependency"]"#, r#""cache-1"]"#, "steps[0].subject[1]"),
        (r#""until": "28s", "#, "", "steps[0].turn.goal.until"),
        (r#""until": "28s""#, r#""until": "20s""#, "steps[0].turn.goal.until"),
        ("set dependency.bulkhead=16", "set cache.coalesce=on", "steps[0].turn.choices[0].do"),
        ("unlisted", "hidden", "steps[2].importance"),
    ] {
        let problems = Lesson::parse(&VERSION_4.replace(from, to)).unwrap_err();
        assert!(problems.0[0].path.starts_with(path), "{to}: {problems}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_subject_and_the_choices_of_a_turn_must_match_the_run() {
    assert!(!prints(&["check", &file("lesson-4.json", VERSION_4)]).contains("FAILS"));
    for (from, to, expected) in [
        (r#""at": "18s""#, r#""at": "9s""#, "app-1 shows “8/8”; found: app-1"),
        (r#""subject""#, r#""show": ["diagram"], "subject""#, "The subject can't be highlighted"),
        ("bulkhead=4", "bulkhead=12", "“Four” misses the goal, but is marked otherwise"),
        ("bulkhead=16", "bulkhead=2", "“Sixteen” meets the goal, but is marked otherwise"),
        (r#""28s","#, r#""28s", "failovers": 1,"#, "No choice meets the goal."),
    ] {
        let output = halab(&["check", &file("changed-4.json", &VERSION_4.replace(from, to))]);
        let text = String::from_utf8(output.stdout).unwrap();
        assert!(output.status.code() == Some(1) && text.contains(&format!("FAILS  {expected}")), "{expected}\n{text}");
    }
}

#[test]
fn declared_panels_must_match_the_run_and_the_text() {
    let check = |step: &str| {
        let output = halab(&["check", &file("panels.json", &format!(r#"{{"lesson": 2, "steps": [{{{step}}}]}}"#))]);
        (output.status.code(), String::from_utf8(output.stdout).unwrap())
    };
    let at = |at: &str, rest: &str| format!(r#""moment": {{"scenario": "crash", "at": "{at}"}}, {rest}"#);
    for passes in [
        at("30s", r#""show": ["outage", "writes"], "text": {"en": "Read the breakdown."}"#),
        at("5s", r#""show": ["outage"], "question": {"ask": {"en": "Who?"}, "forecast": "master", "until": "30s"}"#),
        at("5s", r#""show": [], "text": {"en": "A appends it to the log. Try [the calculator](#numbers)."}"#),
        at("5s", r#""show": [], "notes": {"en": "Open the event log if they ask."}"#),
        at("5s", r#""text": {"en": "Without a declaration, the timeline and the event log are not checked."}"#),
    ] {
        assert_eq!(check(&passes).0, Some(0), "{passes}: {}", check(&passes).1);
    }
    for (fails, message) in [
        (at("5s", r#""show": ["outage"]"#), r#"The panel "outage" would be empty: there has been no outage"#),
        (at("5s", r#""show": ["calculator"]"#), r#"The panel "calculator" would be empty"#),
        (at("5s", r#""show": [], "text": {"en": "The timeline has a gap."}"#), "The text says “the timeline”, but"),
        (
            at("5s", r#""show": ["node"], "text": {"zh": "请看事件日志。"}"#),
            r#"The text says “事件日志”, but the step doesn't show the panel "log"."#,
        ),
        (
            r#""moment": {"scenario": {"version": 1, "system": {"pool": {}}}}, "show": ["writes"]"#.to_owned(),
            r#"The panel "writes" would be empty: this system stores no data."#,
        ),
    ] {
        let (status, stdout) = check(&fails);
        assert!(status == Some(1) && stdout.contains(&format!("FAILS  {message}")), "{fails}: {stdout}");
    }
}

#[test]
fn a_log_block_may_quote_the_current_or_the_released_wording() {
    let passes = |name: &str, block: &str| {
        let lab = r#"{"moment": {"scenario": "crash", "at": "14s"}}"#;
        let lesson = format!("# Log\n\n## A crash\n\n```lab\n{lab}\n```\n\nA crashes.\n\n```log\n{block}\n```\n");
        let output = halab(&["check", &file(&format!("{name}.en.md"), &lesson)]);
        assert!(String::from_utf8_lossy(&output.stdout).contains("in the seconds"), "{output:?}");
        output.status.success()
    };
    assert!(passes("current-log", r#"{"becomes master in epoch 1": [0], "Clients 1 is up": [0]}"#));
    assert!(passes("released-log", r#"{"is master now, epoch 1": [0], "Site 1 is up": [0]}"#));
    assert!(!passes("wrong-log", r#"{"becomes master in epoch 1": [], "is master now, epoch 1": []}"#));
}

#[test]
fn a_lessons_link_is_checked_and_turned_back_into_a_file() {
    let path = file("linked-lesson.json", example());
    let link = prints(&["link", &path, "--page", "https://example.org/lab/"]);
    assert!(link.starts_with("https://example.org/lab/#lesson=3."), "{link}");
    assert!(prints(&["check", link.trim()]).contains("the link is a valid lesson: “Who may write?”, 4 steps."));
    let students = prints(&["link", link.trim(), "--json"]);
    assert!(students.contains("It decides alone") && !students.contains("Ten minutes"), "{students}");
    assert!(prints(&["link", &path, "--with-notes", "--json"]).contains("Ten minutes"));
    let homework = prints(&["link", prints(&["link", &path, "--no-answers"]).trim(), "--json"]);
    assert!(homework.contains("Take over") && !homework.contains("It decides alone"), "{homework}");
    assert!(refuses(&["check", &link[..link.len() - 20]]).contains("a part of this one is missing"));
    assert!(refuses(&["link", "crash", "--no-answers"]).contains("Only a lesson"));
}

#[test]
fn a_link_of_the_first_encoding_opens() {
    let lesson = Lesson::from_link(include_str!("../data/lesson-link-1.txt")).unwrap();
    assert_eq!((&*lesson.title.en, lesson.steps.len(), lesson.without_answers), ("Who may write?", 5, true));
    assert!(lesson.to_link().len() <= include_str!("../data/lesson-link-1.txt").trim().len());
}

#[test]
fn a_link_of_the_second_encoding_opens_and_does_not_grow() {
    let link = include_str!("../data/lesson-link-2.txt").trim();
    let lesson = Lesson::from_link(link).unwrap();
    assert_eq!(lesson.steps[1].snapshot.session.scenario, ha_lab_engine::scenario::Scenario::default());
    assert!(link.starts_with("#lesson=2.") && lesson.to_link().len() <= link.len());
}

#[test]
fn a_challenge_that_starts_solved_gets_a_note() {
    let check = |goal: &str| {
        let lesson = format!(
            r#"{{"lesson": 1, "steps": [{{"moment": {{"scenario": "crash"}},
                "challenge": {{"goal": {{"until": "{goal}", "outages": 0}}, "free": ["router"]}}}}]}}"#
        );
        prints(&["check", &file("solved.json", &lesson)]).contains("note   The starting point already meets the goal")
    };
    assert_eq!([check("2s"), check("15s")], [true, false]);
}

#[test]
fn a_markdown_lesson_keeps_its_lists_tables_and_text_only_steps() {
    let text = "# Terms\n\nBring:\n- a phone\n\n## Plan\n```lab\n{\"stage\": false}\n```\nIt ends at\n12. Then:\n\
        1. Detect\n   the crash\n    - by timeout\n2. [Drill](?drill=guided)\n\na | b\n--- | ---\n1 | 2 | 3\n";
    let path = file("text-only.en.md", text);
    assert!(prints(&["check", &path]).contains("a table whose rows differ"));
    let lesson = Lesson::from_link(&prints(&["link", &path, "--with-notes"])).unwrap();
    assert!(lesson.steps[0].is_text_only);
    assert_eq!(lesson.notes.en, "Bring:\n- a phone");
    assert_eq!(
        lesson.steps[0].text.en,
        "## Plan\nIt ends at 12. Then:\n1. Detect the crash\n  - by timeout\n2. [Drill](?drill=guided)\n\
         a | b\n--- | ---\n1 | 2 | 3"
    );
    assert_eq!(halab(&["check", &file("dead-drill.en.md", &text.replace("guided", "x"))]).status.code(), Some(1));
}

#[test]
fn the_check_reads_a_steps_blocks_between_longer_fences() {
    let text = "## One\n````lab\n{\"moment\": {\"scenario\": \"crash\"}}\n````\n````sh\n## no step\n````\n\
        ````claims\n[{\"moment\": {\"at\": \"30s\"}, \"claim\": {\"failovers\": 1}}]\n````\n";
    let status = |text: &str| halab(&["check", &file("fences.en.md", text)]).status.code();
    assert_eq!([status(text), status(&text.replace(": 1}", ": 2}"))], [Some(0), Some(1)]);
}

#[test]
fn a_text_only_step_refuses_what_needs_a_run() {
    for (version, steps, path) in [
        (3, r#"{"stage": false}"#, "steps[0].stage"),
        (4, r#"{"stage": false, "claim": {"outages": 0}}"#, "steps[0].claim"),
        (4, r#"{"stage": false, "question": {"ask": {}, "forecast": "master"}}"#, "steps[0].question.forecast"),
        (4, r#"{"stage": false}, {}"#, "steps[1].moment"),
    ] {
        let lesson = file("bad-text-step.json", &format!(r#"{{"lesson": {version}, "steps": [{steps}]}}"#));
        assert!(refuses(&["check", &lesson]).contains(path), "{steps}");
    }
}

#[test]
fn a_lesson_in_markdown_is_recognized_in_any_case() {
    for name in ["upper.en.MD", "mixed.ZH.Md", "long.en.markdown"] {
        let path =
            file(name, "# One\n\nTwo.\n\n## Three\n\n```lab\n{\"moment\": {\"scenario\": \"crash\"}}\n```\n\nFour.\n");
        assert!(prints(&["check", &path]).contains("is a valid lesson"), "{name}");
    }
}

const VERSION_5: &str = include_str!("../data/lesson-5.json");
const VERSION_6: &str = include_str!("../data/lesson-6.json");
const VERSION_7: &str = include_str!("../data/lesson-7.json");
const VERSION_8: &str = include_str!("../data/lesson-8.json");
const VERSION_9: &str = include_str!("../data/lesson-9.json");

#[test]
fn lessons_of_versions_5_to_9_pass_and_are_saved_whole_in_the_latest() {
    for (version, text) in [(5, VERSION_5), (6, VERSION_6), (7, VERSION_7), (8, VERSION_8), (9, VERSION_9)] {
        assert!(!prints(&["check", &file(&format!("lesson-{version}.json"), text)]).contains("FAILS"));
        let lesson = ha_lab_engine::lesson::Lesson::parse(text).unwrap();
        assert!(lesson.to_json().contains(r#""lesson": 9"#));
        // A lesson ignores its scenario's `view.hide`.
        assert_eq!(lesson.steps[0].drawing.is_whole(), version != 6);
        assert_eq!(ha_lab_engine::lesson::Lesson::parse(&lesson.to_json()), Ok(lesson));
    }
}

#[test]
fn a_sequence_figure_needs_version_7_and_something_to_show() {
    let without_failover = r#""scenario": "single-node""#;
    for (from, to, expected) in [
        (r#""lesson": 7"#, r#""lesson": 6"#, "steps[0].show[1]"),
        (r#""scenario": "crash""#, without_failover, "would be empty"),
    ] {
        let text = VERSION_7.replace(from, to).replace(r#""hide": ["P1"], "#, "");
        let output = ha_lab_test_support::cli::halab(&["check", &file("sequence.json", &text)]);
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(!output.status.success() && printed.contains(expected), "{expected}: {printed}");
    }
}

#[test]
fn a_mark_needs_version_8_and_an_event_before_the_step_stops() {
    assert!(prints(&["check", &file("mark.json", VERSION_8)]).contains("“C votes for B” is marked at 00:12.69"));
    for (from, to, expected) in [
        (r#""lesson": 8"#, r#""lesson": 7"#, "steps[0].mark"),
        (r#""13s""#, r#""12.7s""#, "“B wins the election” is not in the event log"),
        (r#""13s""#, r#""11s""#, "steps[0].question.until"),
        ("C votes for B", "A crashes", "“A crashes” is not in the event log"),
        ("C votes for B", " ", "steps[0].mark[0]"),
    ] {
        let output = ha_lab_test_support::cli::halab(&["check", &file("mark.json", &VERSION_8.replace(from, to))]);
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(!output.status.success() && printed.contains(expected), "{expected}: {printed}");
    }
}

#[test]
fn a_mistake_in_what_a_step_draws_is_named() {
    for (from, to, expected) in [
        (r#""lesson": 6"#, r#""lesson": 5"#, "steps[0].hide"),
        (r#""P1""#, r#""master""#, "steps[0].hide[1]"),
        (r#""leases""#, r#""lease""#, "manager_servers"),
        (r#""M2", "M3""#, r#""M2", "M2""#, "figure.majorities[2]"),
        (r#""P1""#, r#""A""#, "A has no card on the stage"),
    ] {
        let output = ha_lab_test_support::cli::halab(&["check", &file("drawn.json", &VERSION_6.replace(from, to))]);
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(!output.status.success() && printed.contains(expected), "{expected}: {printed}");
    }
}

#[test]
fn attached_settings_must_solve_their_challenge_and_be_open_to_students() {
    let solved = prints(&["check", &file("attached.json", VERSION_9)]);
    assert!(solved.contains("holds  The attached solution meets the goal in all 100 runs."), "{solved}");
    for (from, to, status, expected) in [
        (r#""sync""#, r#""async""#, 1, "FAILS  The attached solution misses the goal in run"),
        (r#""sync""#, r#""sync", "clients.timeout": "3s""#, 1, "changes “clients.timeout”, which students can't"),
        (r#""sync""#, r#""quick""#, 2, "steps[2].challenge.solved_by"),
        (r#""lesson": 9"#, r#""lesson": 8"#, 2, "steps[2].challenge.solved_by"),
        ("(write.svg)", "(read.svg)", 1, "FAILS  The picture read.svg is missing."),
        ("it copies it.\\n![A write on its way to a standby](write.svg)", "the timeline", 1, "the panel \"timeline\""),
    ] {
        let output = halab(&["check", &file("attached.json", &VERSION_9.replace(from, to))]);
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(output.status.code() == Some(status) && printed.contains(expected), "{expected}: {printed}");
    }
}

#[test]
fn the_pictures_in_a_markdown_lessons_folder_go_into_its_link_or_its_file() {
    let outside = std::path::PathBuf::from(file("private.svg", "<svg>private</svg>"));
    let folder = outside.with_file_name("lesson-with-pictures");
    std::fs::create_dir_all(folder.join("img")).unwrap();
    std::fs::write(folder.join("img/图 1.svg"), "<svg/>").unwrap();
    std::fs::write(folder.join("large.svg"), format!("<svg>{}</svg>", " ".repeat(150_000))).unwrap();
    let lesson = |picture: &str| {
        let path = folder.join("week.md");
        std::fs::write(&path, format!("## Zones\n![Zones]({picture})")).unwrap();
        path.to_string_lossy().into_owned()
    };
    let path = lesson("img/%E5%9B%BE%201.svg");
    assert!(!prints(&["check", &path]).contains("FAILS"));
    assert_eq!(Lesson::from_link(&prints(&["link", &path])).unwrap().pictures.bytes(), 6);

    let path = lesson("large.svg");
    assert!(refuses(&["link", &path]).contains("too much for a link"));
    assert_eq!(Lesson::parse(&prints(&["link", &path, "--json"])).unwrap().pictures.bytes(), 150_011);

    let output = halab(&["link", &lesson(&format!("../{}", outside.file_name().unwrap().display()))]);
    assert!(String::from_utf8(output.stderr).unwrap().contains("outside the lesson's folder"));
    assert!(Lesson::from_link(&String::from_utf8(output.stdout).unwrap()).unwrap().pictures.is_empty());
}
