//! Tests of the YAML tree, its limits and its errors.

use std::fmt::Write as _;

use super::*;

const MAX_BYTES: usize = 1 << 20;

fn error(text: &str) -> (usize, ErrorKind) {
    let error = parse(text, MAX_BYTES).expect_err(text);
    (error.line, error.kind)
}

#[test]
fn nodes_keep_their_text_and_their_line() {
    let root =
        parse("\u{feff}# note\r\nname: no\r\nlist:\r\n  - 1.10\r\n  - 'null'\r\nempty:\r\n---\r\n", MAX_BYTES).unwrap();
    let lines: Vec<_> = root.entries().unwrap().iter().map(|entry| (entry.key.as_str(), entry.line)).collect();
    assert_eq!(lines, [("name", 2), ("list", 3), ("empty", 6)]);
    let items = [(4, Content::Plain("1.10".into())), (5, Content::Quoted("null".into()))];
    assert_eq!(
        root.get("list").unwrap().content,
        Content::List(items.map(|(line, content)| Node { line, content }).into())
    );
    assert_eq!(root.get("name").unwrap().text(), Some("no"));
    assert_eq!(root.get("empty"), Some(&Node { line: 6, content: Content::Empty }));
    assert_eq!(parse("# nothing\n", MAX_BYTES).unwrap().content, Content::Empty);
}

#[test]
fn aliases_and_merge_keys_are_expanded() {
    let root = parse("a: &base {x: 1, y: 2}\nb: *base\nc:\n  <<: *base\n  y: 3\n", MAX_BYTES).unwrap();
    let value = |outer: &str, inner: &str| root.get(outer)?.get(inner)?.text();
    assert_eq!([value("b", "x"), value("c", "x"), value("c", "y")], [Some("1"), Some("1"), Some("3")]);
}

#[test]
fn an_alias_bomb_is_refused_before_it_expands() {
    let mut bomb = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..30 {
        writeln!(bomb, "a{level}: &a{level} [{}]", vec![format!("*a{}", level - 1); 9].join(", ")).unwrap();
    }
    assert_eq!(error(&bomb), (5, ErrorKind::TooManyValues));
    let long = format!("a: &a {}\nb: [{}]", "x".repeat(100_000), ["*a"; 20].join(", "));
    assert_eq!(error(&long), (2, ErrorKind::TooManyValues));
    assert_eq!(error("a: &a [*a]"), (1, ErrorKind::UnknownAlias));
}

#[test]
fn size_and_nesting_are_limited() {
    assert_eq!(parse("a: 1", 3).unwrap_err().kind, ErrorKind::TooLarge(3));
    assert_eq!(error(&"[".repeat(100_000)).1, ErrorKind::TooDeep);
    assert_eq!(error(&"- ".repeat(100)).1, ErrorKind::TooDeep);
    let [open, close] = ["[", "]"].map(|bracket| bracket.repeat(20));
    assert_eq!(error(&format!("a: &a {open}{close}\nb: {open}*a{close}")), (2, ErrorKind::TooDeep));
}

#[test]
fn a_mistake_is_named_with_its_line() {
    for (text, line, kind) in [
        ("a: 1\nb: 2\n'a': 3\n", 3, ErrorKind::DuplicateKey("a".into(), 1)),
        ("a: 1\n---\nb: 2\n", 2, ErrorKind::SeveralDocuments),
        ("a:\n  b: 1\n\tc: 2\n", 3, ErrorKind::Tab),
        ("a:\n  b: 1\n   c: 2\n", 3, ErrorKind::Indentation),
        ("a:\n    b: 1\n  c: 2\n", 3, ErrorKind::Indentation),
        ("a: 1\ntitle: Patroni: failsafe\n", 2, ErrorKind::ExtraColon),
        ("database\n  nodes: 3\n", 1, ErrorKind::MissingColon),
        ("a: 1\nseed 5\nb: 2\n", 2, ErrorKind::MissingColon),
        ("a: 1\nb: \"open\nc: 2\n", 2, ErrorKind::Quotes),
        ("a: 1\nb: [x, y\nc: 2\n", 2, ErrorKind::Brackets),
        ("a: \"C:\\data\"\n", 1, ErrorKind::Backslash),
        ("a: *bold*\n", 1, ErrorKind::UnknownAlias),
        ("a: !important note\n", 1, ErrorKind::SpecialCharacter),
        ("a: @home\n", 1, ErrorKind::SpecialCharacter),
    ] {
        assert_eq!(error(text), (line, kind), "{text}");
    }
}

#[test]
fn a_repair_keeps_lines_values_and_blocks_of_text() {
    let typed = "```ha-lab\ntitle：故障：切换\nstory: |\n\tnote：as typed\ndatabase：\n\tttl:30s\n```\n";
    assert_eq!(repair(typed), "\ntitle: 故障：切换\nstory: |\n    note：as typed\ndatabase: \n    ttl: 30s\n\n");
    assert_eq!(repair("a:\n  b: 1\n\tc: 2\n"), "a: \n  b: 1\n\tc: 2\n", "the width of this tab is unknown");
}
