//! Reports in Chinese, and in a product's words.

use ha_lab_test_support::cli::{prints, refuses};

use super::file;

fn words(command: &str) -> Vec<&str> {
    command.split(' ').collect()
}

/// Returns the first two lower-case English words in a row. Names, units and options don't come in such pairs.
fn english_in(text: &str) -> Option<String> {
    let is_word = |word: &&str| word.len() > 1 && word.bytes().all(|letter| letter.is_ascii_lowercase());
    let text = text.replace(env!("CARGO_TARGET_TMPDIR"), "");
    let lines = text.lines().filter(|line| !line.contains("halab "));
    lines.map(words).find_map(|words| words.windows(2).find(|pair| pair.iter().all(is_word)).map(|pair| pair.join(" ")))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_report_can_be_chinese() {
    let incidents =
        file("chinese.csv", "开始,结束\n2024-03-01 10:00,2024-03-01 10:30\n2024-04-02 09:00,2024-04-02 09:10\n");
    let model = r#"{"family": "single", "params": {"model": "single", "mttf_hours": 1000, "mttr_hours": 10}}"#;
    let model = file("chinese-model.json", model);
    let shard = file("chinese-shard.json", &prints(&["years", &model, "--years", "100", "--shard", "1/1"]));
    let commands = [
        (words("run split-brain --until 30s"), "脑裂"),
        (words("failover crash --runs 2"), "写入恢复耗时"),
        (words("study crash --runs 2 --until 20s"), "故障转移"),
        (words("compare crash async-loss --runs 2 --until 20s"), "首次差异"),
        (words("predict crash"), "每年停机"),
        (words("list"), "主节点"),
        (words("check crash"), "有效的场景"),
        (words("advise --machines 1"), "故障转移允许的耗时"),
        (vec!["years", &model, "--years", "100"], "置信区间"),
        (vec!["merge", &shard], "置信区间"),
        (vec!["evaluate", &incidents], "错误预算"),
    ];
    for (arguments, phrase) in commands {
        let text = prints(&[&arguments[..], &["--lang", "zh"]].concat());
        assert!(text.contains(phrase), "{text}");
        assert_eq!(english_in(&text), None, "{text}");
    }
}

#[test]
fn chinese_rows_are_aligned_by_display_width() {
    let text = prints(&words("--lang zh run crash --until 20s"));
    for start in ["状态          ", "可用性        ", "停机时间      "] {
        let value = text.lines().find_map(|line| line.strip_prefix(start));
        assert!(value.is_some_and(|value| !value.starts_with(' ')), "{text}");
    }
}

#[test]
fn errors_can_be_chinese() {
    let scenario = file("chinese-error.json", r#"{"version": 1, "clients": {"attempts": 0}}"#);
    let message = refuses(&["run", &scenario, "--lang", "zh"]);
    assert!(message.contains("不是有效的场景") && message.contains("clients.attempts"), "{message}");
    let request = file("chinese-request.json", r#"{"family": "single", "params": {"model": "single"}}"#);
    for message in [
        message,
        refuses(&["theory", &request, "--lang", "zh"]),
        refuses(&words("diff none.jsonl none.jsonl --lang zh")),
    ] {
        assert_eq!(english_in(&message), None, "{message}");
    }
}

#[test]
fn json_ignores_the_language_and_the_words() {
    for command in
        ["run crash --until 20s --json", "predict crash --json", "check crash --json", "evaluate --slo 99% --json"]
    {
        assert_eq!(prints(&words(&format!("{command} --lang zh"))), prints(&words(command)), "{command}");
    }
    let run = "run crash --until 20s --json";
    assert_eq!(prints(&words(&format!("{run} --set product=patroni"))), prints(&words(run)));
}

#[test]
fn reports_use_the_products_words_and_the_pages_phases() {
    let run = prints(&words("run crash --until 20s"));
    assert!(run.contains(" + elect ") && !run.contains("decide"), "{run}");
    for command in ["failover manager-lease --runs 2", "predict manager-lease"] {
        let text = prints(&words(&format!("{command} --set product=patroni")));
        let report = text.strip_prefix("manager-lease: ").expect("the name stays");
        assert!(report.contains("primary") && !report.contains("master") && !report.contains("lease"), "{text}");
    }
}
