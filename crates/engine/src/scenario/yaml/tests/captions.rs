//! The events `say` and `highlight`.

use crate::scenario::{Scenario, Target, parse, read, to_yaml};

fn with_event(event: &str) -> Scenario {
    read(&format!("events:\n  - {event}\n")).unwrap_or_else(|error| panic!("{event}: {error:?}"))
}

#[test]
fn a_caption_is_read_as_people_type_it_and_written_back() {
    for (event, en, zh) in [
        (r#"say "Wait for 5s, then vote.""#, "Wait for 5s, then vote.", None),
        (r#"say "Quorum: 2, and it's met" for 2s # why"#, "Quorum: 2, and it's met", None),
        (r#"say "Box #1""#, "Box #1", None),
        (r#"say "It logs "+sdown" "+odown"""#, r#"It logs "+sdown" "+odown""#, None),
        ("Say 'Down'", "Down", None),
        ("say“进入“半开”状态”", "进入“半开”状态", None),
        (r#"say "It is \"open\"" "已打开""#, r#"It is "open""#, Some("已打开")),
        ("say “宕机”，“Down”", "Down", Some("宕机")),
        ("{say: {zh: 宕机}, highlight: [A, proxy], for: 2s}", "", Some("宕机")),
        (r#"say """#, "", None),
    ] {
        let scenario = with_event(&format!("12s: {event}"));
        let say = scenario.captions[0].say.as_ref().unwrap();
        assert_eq!((say.en.as_str(), say.zh.as_str()), (en, zh.unwrap_or(en)), "{event}");
        assert_eq!(read(&to_yaml(&scenario)).as_ref(), Ok(&scenario), "{}", to_yaml(&scenario));
    }
    assert_eq!(with_event("2s-5s: highlight nodes"), with_event("2s: highlight A, B and C for 3s"));
    assert_eq!(with_event("2s: highlight old master").captions[0].highlight, [Target::OldMaster]);
}

#[test]
fn captions_survive_yaml_and_json() {
    let text = "database:\n  nodes: 3\nview:\n  plain: true\nevents:\n  - 1s: say \"Up\" \"正常\"\n  - 2s: kill A\n  \
                - 2s: highlight A for 3s\n  - 9s: kill B\n  - 70s: say \"Late\"\n";
    let scenario = read(text).unwrap();
    assert_eq!((to_yaml(&scenario).as_str(), scenario.until_us), (text, 71_000_000));
    assert_eq!(parse(&scenario.to_json()).as_ref(), Ok(&scenario));
}

#[test]
fn captions_alone_keep_a_built_in_scenario_as_it_is() {
    let told = read("scenario: crash\nevents: [10s: highlight A]").unwrap();
    assert_eq!(Ok(Scenario { captions: Vec::new(), ..told }), read("scenario: crash"));
}

#[test]
fn a_mistake_in_a_caption_has_its_line() {
    let long = format!("say \"{}\"", "x".repeat(201));
    let events = ["say hello", "say \"open", "say \"a\" A", "say \"a\" for 0s", "highlight", "highlight E", &long];
    for event in events.into_iter().chain(["highlight nobody", "{say: a, hihglight: A}"]) {
        assert_eq!(read(&format!("events:\n  - 1s: kill A\n  - 2s: {event}\n")).unwrap_err().line(), 3, "{event}");
    }
    assert!(read(&format!("events:\n{}", "  - 1s: highlight A\n".repeat(65))).is_err());
}
