//! `halab figure`: self-contained SVG images.

use ha_lab_test_support::cli::{prints, refuses};

use super::file;

/// Asserts that the SVG is well-formed, and returns its text nodes.
fn texts(svg: &str) -> Vec<String> {
    let (mut open, mut texts) = (Vec::new(), Vec::new());
    for piece in svg.split('<').skip(1) {
        let (tag, text) = piece.split_once('>').unwrap_or_else(|| panic!("unterminated tag: {piece}"));
        if let Some(name) = tag.strip_prefix('/') {
            assert_eq!(open.pop(), Some(name), "elements are nested properly");
        } else if !tag.ends_with('/') {
            open.push(tag.split(' ').next().expect("a name"));
        }
        assert_eq!(tag.matches('"').count() % 2, 0, "unbalanced quotation marks: {tag}");
        texts.push(text.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&amp;", "&"));
    }
    assert!(open.is_empty(), "{open:?}");
    texts
}

#[test]
fn the_stage_is_drawn_with_text_labels() {
    let figure = prints(&["figure", "crash", "--at", "12s"]);
    let labels = texts(&figure);
    for name in ["The master crashes", "00:12.000", "A", "B", "C", "Down", "Standby", "Clients 1", "Proxy P1"] {
        assert!(labels.iter().any(|text| text == name), "no {name}: {labels:?}");
    }
    assert!(figure.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"960.0\" height=\"600.0\""));
    let chinese = prints(&["figure", "crash", "--at", "12s", "--lang", "zh", "--theme", "dark", "--size", "1280x720"]);
    let labels = texts(&chinese);
    for name in ["主节点崩溃", "已宕机", "备节点", "客户端 1", "代理 P1"] {
        assert!(labels.iter().any(|text| text == name), "no {name}: {labels:?}");
    }
    assert!(
        chinese.contains("width=\"1280.0\" height=\"720.0\"") && chinese.contains("#e8edf2"),
        "the dark theme has light text"
    );
}

#[test]
fn the_breakdown_of_the_last_outage_is_drawn() {
    let labels = texts(&prints(&["figure", "crash", "--what", "outage"]));
    for name in [
        "Breakdown of the last outage",
        "Detect",
        "Elect",
        "The time until a standby, a health check or VRRP notices the failure.",
    ] {
        assert!(labels.iter().any(|text| text == name), "no {name}: {labels:?}");
    }
    let labels = texts(&prints(&["figure", "crash", "--at", "5s", "--what", "outage", "--lang", "zh"]));
    assert!(labels.iter().any(|text| text == "尚无中断。"), "{labels:?}");
}

#[test]
fn a_state_machine_and_the_metrics_are_drawn() {
    let labels = texts(&prints(&["figure", "crash", "--what", "diagram", "--node", "b"]));
    for name in ["The master crashes", "B · Master", "Standby", "Promoting", "Rejoining"] {
        assert!(labels.iter().any(|text| text == name), "no {name}: {labels:?}");
    }
    let labels = texts(&prints(&["figure", "crash", "--what", "numbers", "--lang", "zh"]));
    for name in ["主节点崩溃", "服务可用性", "故障转移", "停机时间"] {
        assert!(labels.iter().any(|text| text == name), "no {name}: {labels:?}");
    }
}

/// Custom names are escaped in every figure.
#[test]
fn custom_machine_names_are_used() {
    let names = r#"[{"on": {"node": 0}, "name": "<db>&1"}, {"on": {"node": 1}, "name": "db-2"}]"#;
    let crash = r#"{"scheduled": [{"at_us": 5000000, "do": {"machine_crash": {"on": "master"}}}]}"#;
    let text = format!(r#"{{"version": 1, "machines": {{"names": {names}}}, "faults": {crash}}}"#);
    let path = file("named.json", &text);
    let labels = texts(&prints(&["figure", &path, "--at", "1s"]));
    assert!(["<db>&1", "db-2", "C"].iter().all(|name| labels.iter().any(|text| text == name)), "{labels:?}");
    assert!(
        texts(&prints(&["figure", &path, "--what", "diagram", "--node", "db-2"])).contains(&"db-2 · Master".into())
    );
    assert!(prints(&["run", &path]).contains("<db>&1 → db-2 in epoch"));
    assert!(prints(&["run", &path, "--json"]).contains(r#""name": "A""#), "JSON uses the standard names");
}

/// Files are untrusted, and figures are embedded in web pages.
#[test]
fn markup_in_a_title_is_escaped() {
    let title = r#"</title><script>alert(1)</script> & \"x\" \u0007"#;
    let path = file("markup.json", &format!(r#"{{"version": 1, "title": {{"en": "{title}"}}}}"#));
    for kind in ["stage", "anatomy", "diagram", "numbers", "spacetime"] {
        let figure = prints(&["figure", &path, "--at", "1s", "--what", kind]);
        assert!(!figure.contains("<script") && !figure.contains('\u{7}'));
        assert!(texts(&figure).iter().any(|text| text.starts_with("</title><script>alert(1)</script> & \"x\"")));
    }
}

#[test]
fn invalid_options_are_rejected() {
    for (arguments, expected) in [
        (
            &["figure", "crash", "--what", "moon"][..],
            "possible values: stage, sequence, anatomy, diagram, numbers, spacetime",
        ),
        (&["figure", "crash", "--size", "big"], "expected width and height, such as 1280x720"),
        (&["figure", "crash", "--size", "9000x10"], "width: expected a whole number from 320 to 4096"),
        (&["figure", "crash", "--node", "Z"], "--node: found 'Z'; expected one of A, B, C, "),
        (&["figure", "crash", "--lang", "fr"], "possible values: en, zh"),
        (&["figure"], "<SCENARIO>"),
    ] {
        let error = refuses(arguments);
        assert!(error.contains(expected), "halab {arguments:?}: {error}");
    }
}

#[test]
fn the_example_stories_say_what_their_figures_show() {
    for (name, at, texts) in [
        ("sentinel", "9s", ["The first box fails", ">Down<"]),
        ("sentinel", "17s", ["promoted a replica", "follows R2"]),
        ("circuit-breaker", "7s", ["Open: calls fail", "breaker open"]),
        ("circuit-breaker", "16s", ["has closed again", "breaker closed"]),
    ] {
        let file = format!("{}/examples/captions/{name}.yaml", env!("CARGO_MANIFEST_DIR"));
        let svg = prints(&["figure", &file, "--at", at]);
        assert!(texts.iter().all(|text| svg.contains(text)) && !svg.contains(">00:"), "{name} at {at}: {svg}");
        let full = prints(&["figure", &file, "--at", at, "--set", "view.plain=false"]);
        assert!(full.contains(texts[0]) && full.contains(">00:"), "{name} at {at}: {full}");
    }
}
