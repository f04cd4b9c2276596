//! Checks that errors in files and input are explained in both languages.

use ha_lab_typed::{Cause, NoText, NumberError};

use super::*;

#[test]
fn a_bad_file_is_explained_in_both_languages() {
    let text = r#"{"version": 1, "seed": "x", "clients": {"sights": 1, "attempts": 0},
        "faults": {"scheduled": [{"at_us": 1, "do": {"process_crash": {"on": "dns"}}}, {"do": "heal"}]}}"#;
    let problems = ha_lab_engine::scenario::parse(text).unwrap_err();
    assert!(problems.0.len() >= 5, "{problems}");
    for problem in &problems.0 {
        assert_eq!(expected(Lang::En, &problem.expected), problem.expected.to_string());
        let zh = expected(Lang::Zh, &problem.expected);
        assert!(zh.chars().any(is_han), "{zh}");
        // Field names are quoted verbatim, so the punctuation rules don't apply.
        assert!(!zh.contains("expected") && zh.trim() == zh, "{zh}");
    }
}

/// Only quoted JSON may stay untranslated. The JSON parser's own messages must be in Chinese.
#[test]
fn found_values_and_syntax_errors_are_translated() {
    let translate = |text: &str| {
        let problems = ha_lab_engine::scenario::parse(text).unwrap_err();
        let rendered = problems.0.iter().map(|problem| {
            format!(
                "{}：{}；{}",
                location(Lang::Zh, problem),
                found(Lang::Zh, problem),
                expected(Lang::Zh, &problem.expected)
            )
        });
        rendered.collect::<Vec<_>>().join("\n")
    };
    assert_eq!(translate(""), "：空白；JSON 文档（没有任何内容）");
    assert_eq!(
        translate("{\"a and b\": 1,\n}"),
        "第 1 行第 14 列：{\"a and b\": 1,；JSON 文档（多了一个逗号，后面已没有内容）"
    );
    assert!(translate("{\"a and b\": nought}").contains("{\"a and b\": nought}；JSON 文档（既不是数字"));
    assert!(translate(r#"{"version": 1, "seed": 1, "seed": 2}"#).starts_with("seed：出现多次；"));
    let range = r#"{"version": 1, "network": {"between_nodes": {"lo_us": 9, "hi_us": 3}},
        "faults": {"scheduled": [{"do": "heal"}]}}"#;
    assert!(
        translate(range).contains("9，大于 3；") && translate(range).contains("两者都没有；"),
        "{}",
        translate(range)
    );
    let zones = r#"{"version": 1, "network": {"zones": [[{"node": 0}, {"node": 0}]]}}"#;
    assert!(translate(zones).contains("{\"node\":0} 重复出现；"), "{}", translate(zones));
    assert!(translate("{\"version\":\u{3000}1}").ends_with("JSON 文档（此处有 JSON 不允许的字符，例如全角空格）"));
    let triple = r#"{"version": 1, "faults": {"scheduled": [{"between_us": [1, 2, 3], "do": "heal"}]}}"#;
    assert!(translate(triple).contains("[1,2,3]；包含两项的列表"), "{}", translate(triple));
    let request = &ha_lab_theory::answer("{\"mttf_hours\": .5}").unwrap_err()[0].wrong;
    assert_eq!(
        crate::calculator::wrong(Lang::Zh, request, ha_lab_theory::explore::Amount::Count),
        "这不是 JSON：第 1 行第 16 列，mttf_hours：数字写法有误，应如 0.5 或 -20。"
    );
    let english = ha_lab_engine::scenario::parse("").unwrap_err();
    assert_eq!(found(Lang::En, &english.0[0]), "nothing");
}

/// Covers invalid files, files that aren't text, and input that isn't a number.
#[test]
fn input_and_file_errors_are_explained_in_both_languages() {
    for cause in Cause::ALL {
        assert!(crate::forms::problem::chinese_cause(cause).chars().any(is_han), "{cause}");
    }
    let files = [
        NoText::Unreadable,
        NoText::Empty,
        NoText::TooLarge { limit: 1 << 20 },
        NoText::Picture,
        NoText::Packed,
        NoText::Unknown { byte: 35 },
    ];
    for why in files {
        check_sentence("no text", |lang| no_text(lang, why));
    }
    let found = || "1,500".to_owned();
    for why in [
        NumberError::Empty,
        NumberError::Unfinished,
        NumberError::NoNumber { found: found() },
        NumberError::Ambiguous { found: found(), readings: ["1500".into(), "1.5".into()] },
        NumberError::Unit { found: "kg".into() },
    ] {
        check_sentence("not read", |lang| crate::calculator::not_read(lang, &why));
    }
}

#[test]
fn lesson_errors_and_assertion_results_are_in_both_languages() {
    use ha_lab_engine::lesson::Lesson;

    use crate::lesson::{claimed, found};
    let text = r#"{"lesson": 1, "steps": [{"moment": 7}, {"moment": "1.abc"}, {"moment": "2.abc"},
        {"moment": {"scenario": "pool-crash"}, "claim": {"master": "A"}, "question": {"ask": {}, "choices": []}},
        {"moment": {"scenario": "crash", "at": "9"}},
        {"moment": {"scenario": "crash", "at": "9s"}, "question": {"ask": {}, "choices": [{"text": {}}, {"text": {}}]},
         "claim": {"until": "1s", "master": "Z", "outages": "x", "downtime": 1, "availability": {"at_least": 1}}}]}"#;
    let problems = Lesson::parse(text).unwrap_err();
    assert_eq!(problems.0.len(), 12, "{problems}");
    for problem in &problems.0 {
        let zh = expected(Lang::Zh, &problem.expected);
        assert!(zh.chars().any(is_han) && zh.trim() == zh, "{zh}");
    }

    let claims = r#"{"lesson": 1, "steps": [{"moment": {"scenario": "crash", "at": "5s"}, "claim": {"master": "nobody",
        "failovers": {"at_least": 1}, "longest_outage": {"at_most": "8s"}, "availability": {"at_least": "99%"}}}]}"#;
    let played = Lesson::parse(claims).unwrap().steps[0].play(|| false).unwrap();
    let rendered = |lang| {
        played
            .verdicts
            .iter()
            .map(|verdict| [claimed(lang, &verdict.fact), found(lang, verdict)].join(" / "))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        rendered(Lang::En),
        [
            "Master: nobody / A",
            "Longest outage (probes): at most 8 s / 0 s",
            "Availability (probes): at least 99 % / 100 %",
            "Failovers: at least 1 / 0"
        ]
    );
    assert_eq!(rendered(Lang::Zh)[..2], ["主节点：无 / A", "最长中断时间（按探测计）：不超过 8 秒 / 0 秒"]);
}
