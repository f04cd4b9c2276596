//! Tests that figures can be drawn for every built-in scenario, at several sizes and in both languages.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{parse, presets};
use ha_lab_sim::SimTime;
use ha_lab_test_support::sampling::sample_every;

use super::*;

const STYLES: &str = include_str!("../../../../../assets/styles/main.css");

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_scenario_can_be_drawn() {
    for (number, preset) in sample_every(5, presets().iter().enumerate()) {
        let mut player = Player::new(parse(preset.json).expect("valid"));
        player.seek(SimTime::from_us(20_000_000));
        let lang = Lang::ALL[number % 2];
        for (width, height) in [(960.0, 600.0), (375.0, 700.0)] {
            let colours = Palette::of(STYLES, number % 3 == 0);
            let palette = Palette::read(|name| colours.get(name).to_owned());
            let options = FigureOptions { lang, palette, width, height };
            let machines = player.world().config().layout.parts();
            let machine = machines[number % machines.len()].0;
            for svg in FigureKind::ALL.map(|kind| kind.draw(&player, machine, &options)) {
                assert!(!svg.contains("NaN") && !svg.contains("inf"), "{}", preset.name);
                assert!(!svg.contains("\"#000\""), "{}: a colour that the style sheet lacks", preset.name);
            }
        }
    }
}

#[test]
fn a_dark_figure_uses_the_dark_theme() {
    let [light, dark] = [false, true].map(|dark| Palette::of(STYLES, dark));
    assert_eq!((light.get("--ink"), dark.get("--ink")), ("#16202c", "#e8edf2"));
    assert_eq!(light.get("--nothing"), "#000");
}

#[test]
fn long_text_is_truncated_or_wrapped() {
    use super::svg::{Svg, TextStyle, width};
    use crate::drawing::geometry::Point;
    let options = FigureOptions { lang: Lang::Zh, palette: Palette::of(STYLES, false), width: 100.0, height: 100.0 };
    let style = TextStyle::plain(10.0, "--ink");
    assert!((width("主节点", style) - 30.0).abs() < 1e-9);
    let mut svg = Svg::new(None, &options, 100.0, 100.0, "");
    svg.text(Point::new(0.0, 10.0), 60.0, style, "主节点已经宕机，没有谁察觉");
    assert_eq!(svg.lines(Point::new(0.0, 20.0), (60.0, 2), style, "主节点已经宕机，没有谁察觉"), 2);
    let svg = svg.finish();
    assert!(svg.contains(">主节点已经…<") && svg.contains(">主节点已经宕<"), "{svg}");
}

/// Returns the text of a figure without its markup.
fn text_of(svg: &str) -> String {
    svg.split('<').filter_map(|tag| tag.split_once('>')).map(|(_, text)| text.trim_end_matches('\n')).collect()
}

#[test]
fn names_of_sixteen_characters_are_never_cut_off() {
    use ha_lab_engine::scenario::{Target, preset};
    for name in ["crash", "split-brain-prevented", "leader-in-minority", "herd-effect", "redis-sentinel", "overload"] {
        for stem in ["postgresql-east", "WWWWWWWWWWWWWWW", "华东一区订单数据库的同步备用节"] {
            let mut document: serde_json::Value = serde_json::from_str(preset(name).unwrap().json).unwrap();
            let layout = parse(&document.to_string()).unwrap().layout();
            let names: Vec<String> = ('a'..='z').take(layout.machines()).map(|last| format!("{stem}{last}")).collect();
            let named = layout.parts().into_iter().zip(&names);
            let named = named.map(|((id, _), name)| serde_json::json!({ "on": Target::of(&layout, id), "name": name }));
            document["machines"]["names"] = named.collect();
            let mut player = Player::new(parse(&document.to_string()).unwrap());
            player.seek(SimTime::from_us(11_000_000));
            for (width, height) in [(960.0, 600.0), (375.0, 700.0)] {
                let options = FigureOptions { lang: Lang::En, palette: Palette::of(STYLES, false), width, height };
                let text = text_of(&stage(&player, &options));
                assert!(names.iter().all(|name| text.contains(name)), "{name} at {width}: {text}");
            }
        }
    }
}

#[test]
fn a_figure_shows_the_sides_of_a_partition_and_the_zones() {
    let options = FigureOptions { lang: Lang::En, palette: Palette::of(STYLES, false), width: 960.0, height: 600.0 };
    let text = |name| {
        let mut player = Player::new(parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap());
        player.seek(SimTime::from_us(13_000_000));
        text_of(&stage(&player, &options))
    };
    let sides = text("leader-in-minority");
    assert!(sides.contains("2 of 5 votes: no majority") && sides.contains("3 of 5 votes: majority"), "{sides}");
    assert!(text("power-loss").contains("Zone 1: down"));
}

#[test]
fn a_wide_value_stays_in_its_cell_and_on_its_card() {
    let options = FigureOptions { lang: Lang::En, palette: Palette::of(STYLES, false), width: 960.0, height: 600.0 };
    // The widths of a letter in DejaVu Sans Bold, the widest common font, as shares of the font size.
    for (letter, count, share) in [('W', 24, 1.1), ('m', 24, 1.04), ('宽', 12, 1.0)] {
        let value = letter.to_string().repeat(count);
        let events = format!("[2s: write x = 1, 4s: cut A B, 4s: cut A C, 4.1s: write x = {value} on A, 6s: kill A]");
        let yaml = format!("database: {{replication: {{mode: async}}}}\nevents: {events}");
        let mut player = Player::new(ha_lab_engine::scenario::read(&yaml).unwrap());
        player.seek(SimTime::from_us(20_000_000));
        let svg = stage(&player, &options);
        let number = |tag: &str, name: &str| -> f64 {
            tag.split_once(&format!(" {name}=\"")).unwrap().1.split('"').next().unwrap().parse().unwrap()
        };
        let (mut frames, mut checked) = (Vec::new(), 0);
        for tag in svg.lines() {
            if tag.starts_with("<rect x=") {
                frames.push(["x", "y", "width", "height"].map(|name| number(tag, name)));
            } else if tag.contains("font-weight") && text_of(tag).contains(&letter.to_string().repeat(2)) {
                let width = text_of(tag).matches(letter).count() as f64 * share * number(tag, "font-size");
                let (at, y) = (number(tag, "x"), number(tag, "y"));
                let left = if tag.contains("middle") { at - width / 2.0 } else { at };
                let is_around = |[x, top, w, h]: &&[f64; 4]| (*x..x + w).contains(&at) && (*top..top + h).contains(&y);
                let [x, _, w, _] = frames.iter().rfind(is_around).unwrap();
                assert!(*x <= left && left + width <= x + w, "{tag} in {x} + {w}");
                checked += 1;
            }
        }
        assert!(checked >= 2 && !svg.contains("……"), "{checked}: {}", text_of(&svg));
    }
}
