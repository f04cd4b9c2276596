//! `halab figure`: a picture that stands on its own, in any manual.

use ha_lab_test_support::cli::{prints, refuses};

use super::file;

/// Whether every element is closed, and no text is markup. Gives all texts.
fn texts(svg: &str) -> Vec<String> {
    let (mut open, mut texts) = (Vec::new(), Vec::new());
    for piece in svg.split('<').skip(1) {
        let (tag, text) = piece.split_once('>').unwrap_or_else(|| panic!("a tag that does not end: {piece}"));
        if let Some(name) = tag.strip_prefix('/') {
            assert_eq!(open.pop(), Some(name), "closed in order");
        } else if !tag.ends_with('/') {
            open.push(tag.split(' ').next().expect("a name"));
        }
        assert_eq!(tag.matches('"').count() % 2, 0, "a quotation mark too many: {tag}");
        texts.push(text.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&amp;", "&"));
    }
    assert!(open.is_empty(), "{open:?}");
    texts
}

#[test]
fn a_moment_is_drawn_with_its_names_as_text() {
    let figure = prints(&["figure", "crash", "--at", "12s"]);
    let said = texts(&figure);
    for name in ["The master crashes", "00:12.000", "A", "B", "C", "Down", "Standby", "Site 1", "Proxy P1"] {
        assert!(said.iter().any(|text| text == name), "no {name}: {said:?}");
    }
    assert!(figure.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"960.0\" height=\"600.0\""));
    let chinese = prints(&["figure", "crash", "--at", "12s", "--lang", "zh", "--theme", "dark", "--size", "1280x720"]);
    let said = texts(&chinese);
    for name in ["主节点崩溃", "已宕机", "备节点", "站点 1", "代理 P1"] {
        assert!(said.iter().any(|text| text == name), "no {name}: {said:?}");
    }
    assert!(chinese.contains("width=\"1280.0\" height=\"720.0\"") && chinese.contains("#e8edf2"), "light ink on dark");
}

#[test]
fn the_last_outage_is_taken_apart() {
    let said = texts(&prints(&["figure", "crash", "--what", "outage"]));
    for name in ["The last outage, taken apart", "Detect", "Decide", "Until a standby suspects the master."] {
        assert!(said.iter().any(|text| text == name), "no {name}: {said:?}");
    }
    let said = texts(&prints(&["figure", "crash", "--at", "5s", "--what", "outage", "--lang", "zh"]));
    assert!(said.iter().any(|text| text == "尚无中断。"), "{said:?}");
}

#[test]
fn a_state_machine_and_the_figures_are_drawn() {
    let said = texts(&prints(&["figure", "crash", "--what", "diagram", "--node", "b"]));
    for name in ["The master crashes", "B · Master", "Standby", "Promoting", "Rejoining"] {
        assert!(said.iter().any(|text| text == name), "no {name}: {said:?}");
    }
    let said = texts(&prints(&["figure", "crash", "--what", "numbers", "--lang", "zh"]));
    for name in ["主节点崩溃", "服务可用性", "故障切换", "停机时间"] {
        assert!(said.iter().any(|text| text == name), "no {name}: {said:?}");
    }
}

/// What somebody has called a machine is text, in every figure.
#[test]
fn machines_have_the_names_of_their_owners() {
    let names = r#"[{"on": {"node": 0}, "name": "<db>&1"}, {"on": {"node": 1}, "name": "db-2"}]"#;
    let crash = r#"{"scheduled": [{"at_us": 5000000, "do": {"machine_crash": {"on": "master"}}}]}"#;
    let text = format!(r#"{{"version": 1, "machines": {{"names": {names}}}, "faults": {crash}}}"#);
    let path = file("named.json", &text);
    let said = texts(&prints(&["figure", &path, "--at", "1s"]));
    assert!(["<db>&1", "db-2", "C"].iter().all(|name| said.iter().any(|text| text == name)), "{said:?}");
    assert!(
        texts(&prints(&["figure", &path, "--what", "diagram", "--node", "db-2"])).contains(&"db-2 · Master".into())
    );
    assert!(prints(&["run", &path]).contains("<db>&1 → db-2 in epoch"));
    assert!(prints(&["run", &path, "--json"]).contains(r#""name": "A""#), "programs know them by place");
}

/// A file can come from anywhere, and a figure goes into a page.
#[test]
fn a_title_with_markup_is_a_title() {
    let title = r#"</title><script>alert(1)</script> & \"x\" \u0007"#;
    let path = file("markup.json", &format!(r#"{{"version": 1, "title": {{"en": "{title}"}}}}"#));
    for what in ["stage", "anatomy", "diagram", "numbers", "spacetime"] {
        let figure = prints(&["figure", &path, "--at", "1s", "--what", what]);
        assert!(!figure.contains("<script") && !figure.contains('\u{7}'));
        assert!(texts(&figure).iter().any(|text| text.starts_with("</title><script>alert(1)</script> & \"x\"")));
    }
}

#[test]
fn what_cannot_be_drawn_is_refused() {
    for (arguments, clear) in [
        (&["figure", "crash", "--what", "moon"][..], "possible values: stage, anatomy, diagram, numbers, spacetime"),
        (&["figure", "crash", "--size", "big"], "expected width and height, such as 1280x720"),
        (&["figure", "crash", "--size", "9000x10"], "width: expected a whole number from 320 to 4096"),
        (&["figure", "crash", "--node", "Z"], "--node: found 'Z'; expected one of A, B, C, "),
        (&["figure", "crash", "--lang", "fr"], "possible values: en, zh"),
        (&["figure"], "<SCENARIO>"),
    ] {
        let said = refuses(arguments);
        assert!(said.contains(clear), "halab {arguments:?} said: {said}");
    }
}
