//! Tests of the search, on the lab's real texts.

use std::collections::BTreeMap;
use std::fs;
use std::sync::LazyLock;

use ha_lab_engine::scenario::products::products;
use ha_lab_engine::scenario::{parse, presets, read};

use super::*;

fn file(name: &str) -> String {
    let in_folder = |folder| fs::read_to_string(format!("{}/../../assets/{folder}/{name}", env!("CARGO_MANIFEST_DIR")));
    in_folder("texts").or_else(|_| in_folder("course")).unwrap()
}

static SEARCH: LazyLock<SiteSearch> = LazyLock::new(|| {
    let scenarios: Vec<_> = presets().iter().map(|preset| parse(preset.json).unwrap()).collect();
    let texts: BTreeMap<_, _> = files().map(|name| (name, file(name))).collect();
    SiteSearch::new(&scenarios, &|name| texts.get(name).map(String::as_str))
});

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn each_query_finds_its_answer() {
    let mut misses = Vec::new();
    for line in file("../../tests/data/search-queries.txt").lines().filter(|line| !line.starts_with('#')) {
        let [query, places, title] = line.split(" | ").collect::<Vec<_>>()[..] else { panic!("{line}") };
        let hits = SEARCH.find(query, Lang::En);
        if !hits.iter().take(places.parse().unwrap()).any(|hit| hit.entry.title.en.eq_ignore_ascii_case(title)) {
            misses.push(format!(
                "{query}: {:?}",
                hits.iter().take(4).map(|hit| (hit.entry.kind, &hit.entry.title.en)).collect::<Vec<_>>()
            ));
        }
    }
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn what_is_not_modelled_comes_first_and_makes_the_rest_loose() {
    let hits = SEARCH.find("How does Redis Cluster fail over?", Lang::En);
    assert!(hits[0].entry.kind == ResultKind::NotModelled && hits[0].excerpt.contains("Sentinel"));
    assert!(hits.len() == 1 + MAX_LOOSE && hits[1..].iter().all(|hit| hit.is_loose));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_result_that_lacks_a_rare_word_is_loose() {
    assert!(!SEARCH.find("heartbeat", Lang::En)[0].is_loose);
    assert!(SEARCH.find("heartbeat of a giraffe", Lang::En)[0].is_loose);
    assert!(["giraffe", " ", "the ?"].iter().all(|query| SEARCH.find(query, Lang::En).is_empty()));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_entry_leads_somewhere() {
    let extras: sources::Extras = serde_json::from_str(&file("search.json")).unwrap();
    let opened = extras.pages.iter().chain(&extras.not_modelled).map(|extra| &extra.opens);
    for address in opened {
        assert!(sources::destination(address).is_some(), "{address}");
    }
    for (address, names) in &extras.names {
        assert!(SEARCH.entries.iter().any(|entry| entry.names.contains(&names[0])), "{address}");
    }
    // The product `kubernetes` is only leader election, so it has a page under that name.
    assert_eq!(SEARCH.entries.iter().filter(|entry| entry.kind == ResultKind::Product).count(), products().len() - 1);
    for entry in &SEARCH.entries {
        if let Destination::Yaml(text) = &entry.destination {
            assert!(read(text).is_ok(), "{text}");
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_result_omits_a_formula() {
    let texts = || SEARCH.entries.iter().flat_map(|entry| [&entry.text.en, &entry.text.zh]);
    assert!(texts().any(|text| text.contains("availability is MTTF / (MTTF + MTTR).")));
    assert_eq!(texts().find(|text| text.contains("\\frac") || text.contains(" ….")), None);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn each_level_is_found_by_its_heading_and_the_first_by_the_title_of_all() {
    let levels = serde_json::from_str::<sources::Extras>(&file("search.json")).unwrap().levels;
    let headings = (1..).zip(levels.list.iter().map(|(heading, _)| heading));
    for (number, text) in headings.chain([(1, &levels.title)]) {
        for lang in Lang::ALL {
            let query = either(lang, text);
            assert_eq!(SEARCH.find(query, lang)[0].entry.destination, Destination::Level(number), "{query}");
        }
    }
}

#[test]
fn the_levels_have_the_headings_and_goals_of_their_files() {
    let levels = serde_json::from_str::<sources::Extras>(&file("search.json")).unwrap().levels;
    for (lang, name) in [(Lang::En, "../levels/levels.en.md"), (Lang::Zh, "../levels/levels.zh.md")] {
        let markdown = file(name);
        let sections: Vec<&str> = markdown.split("\n## ").collect();
        assert!(sections[0].contains(either(lang, &levels.title)) && sections.len() == levels.list.len() + 1);
        for (section, (heading, goal)) in sections[1..].iter().zip(&levels.list) {
            let lines: Vec<&str> = section.lines().collect();
            assert!(either(lang, heading).ends_with(lines[0]) && either(lang, goal) == lines[2], "{lines:?}");
        }
    }
}
