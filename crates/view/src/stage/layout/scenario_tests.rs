//! Tests that the built-in scenarios fit the screens, also with partitions, zones and long names.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cards, Drawing, parse, preset, presets};
use ha_lab_sim::SimTime;
use ha_lab_text::Names;

use super::*;
use crate::stage::layout::scaling::{Zoom, fit_stage};

/// The space for the picture on a laptop, beside the side panel, beside a lesson, on a phone, and in a phone's lesson.
const SIZES: [(f64, f64); 5] = [(1366.0, 430.0), (982.0, 430.0), (760.0, 430.0), (375.0, 0.0), (375.0, 300.0)];

fn start(json: &str) -> Player {
    let mut player = Player::new(parse(json).unwrap());
    player.seek(SimTime::ZERO);
    player
}

fn options(player: &Player) -> StageOptions {
    StageOptions::of(player, &Names::in_scenario(player.scenario(), player.world().config()))
}

fn fit(player: &Player, size: (f64, f64), options: &StageOptions) -> (StageLayout, f64) {
    let config = player.world().config();
    fit_stage(&config.layout, RouterKind::from(&config.router), size, options, Zoom::FIT)
}

/// Returns one built-in scenario for each distinct set of machines. Services have a layout and tests of their own.
fn systems() -> Vec<(&'static str, Player)> {
    let mut systems: Vec<(&str, Player)> = Vec::new();
    let key = |player: &Player| {
        let config = player.world().config();
        (config.layout.clone(), RouterKind::from(&config.router), options(player))
    };
    for preset in presets() {
        let player = start(preset.json);
        if !player.world().config().is_service() && systems.iter().all(|(_, other)| key(other) != key(&player)) {
            systems.push((preset.name, player));
        }
    }
    systems
}

fn contains(outer: Rect, inner: Rect) -> bool {
    let outer = Rect { x: outer.x - 0.1, y: outer.y - 0.1, w: outer.w + 0.2, h: outer.h + 0.2 };
    outer.x <= inner.x && outer.y <= inner.y && inner.right() <= outer.right() && inner.bottom() <= outer.bottom()
}

/// Asserts that nothing overlaps or leaves the picture, that each area has exactly its machines, and that neither a link
/// nor a message crosses to another side.
fn assert_tidy(name: &str, stage: &StageLayout) {
    let picture = Rect { x: 0.0, y: 0.0, w: stage.width, h: stage.height };
    let hubs = stage.hubs.iter().map(|hub| hub.rect);
    let boxes: Vec<Rect> = stage.places.iter().map(|place| place.rect).chain(hubs).collect();
    for (index, rect) in boxes.iter().enumerate() {
        let is_junction = stage.hubs.iter().any(|hub| hub.rect == *rect && hub.is_junction());
        assert!(contains(picture, *rect) && (rect.w >= 59.0 || is_junction), "{name}: {rect:?} in {picture:?}");
        assert!(boxes[..index].iter().all(|other| !other.overlaps(*rect)), "{name}: {rect:?} overlaps");
    }
    if let Some(frame) = &stage.manager {
        assert!(contains(picture, frame.rect), "{name}: {frame:?} in {picture:?}");
        for rect in &boxes {
            let is_member = frame.members.iter().any(|(_, card)| card == rect);
            let is_right = if is_member {
                contains(frame.rect, *rect) && !frame.record.overlaps(*rect)
            } else {
                !frame.rect.overlaps(*rect)
            };
            assert!(is_right, "{name}: {rect:?} and {frame:?}");
        }
    }
    for (index, area) in stage.areas.iter().enumerate() {
        assert!(contains(picture, area.rect), "{name}: {area:?} in {picture:?}");
        let label = Rect { h: 22.0, ..area.rect };
        assert!(boxes.iter().all(|rect| !rect.overlaps(label)), "{name}: the label of {area:?} is covered");
        for Placement { machine, rect, .. } in &stage.places {
            let is_right =
                if area.machines.contains(machine) { contains(area.rect, *rect) } else { !area.rect.overlaps(*rect) };
            assert!(is_right, "{name}: {machine:?} at {rect:?} and {area:?}");
        }
        let is_apart_or_around = |other: &Area| !other.rect.overlaps(area.rect) || contains(other.rect, area.rect);
        assert!(stage.areas[..index].iter().all(is_apart_or_around), "{name}: {area:?}");
    }
    assert!(stage.gaps().all(|gap| gap.w > 10.0), "{name}");
    for link in &stage.links {
        assert!(link.pairs.iter().all(|(a, b)| !stage.are_apart(*a, *b)), "{name}: {}", link.name);
        assert!(
            link.path.points().all(|at| contains(picture, Rect::centred(at.x, at.y, 0.0, 0.0))),
            "{name}: {}",
            link.name
        );
    }
    for (from, to) in stage.sides().zip(stage.sides().skip(1)) {
        let (a, b) = (from.machines[0], to.machines[0]);
        let end = stage.route(a, b).0.at(1.0).0;
        assert!(from.rect.right() < end.x && end.x < to.rect.x, "{name}: {end:?}");
        assert!(stage.cut_point(a, b, |_| false).is_some_and(|at| at.distance(end) < 0.1), "{name}");
    }
}

fn fit_lesson(player: &Player, size: (f64, f64), options: StageOptions) -> (StageLayout, f64) {
    let config = player.world().config();
    fit_stage(&config.layout, RouterKind::from(&config.router), size, &options.for_lesson(), Zoom::LESSON)
}

#[test]
fn a_lesson_keeps_its_boxes_apart_and_never_shrinks_them() {
    for (name, player) in systems() {
        for size in [(375.0, 200.0), (500.0, 600.0), (900.0, 650.0)] {
            let (stage, scale) = fit_lesson(&player, size, options(&player));
            assert_tidy(name, &stage);
            assert!(scale > 0.99, "{name} at {size:?}, scale {scale}");
        }
    }
}

#[test]
fn a_lesson_has_low_cards_of_one_size_on_a_phone_and_enlarges_them_on_a_laptop() {
    let player = start(preset("crash").unwrap().json);
    let master = player.world().config().layout.data[0];
    let [low, high] = [225.0, 400.0].map(|height| fit_lesson(&player, (375.0, height), options(&player)).0);
    let read_only = fit_lesson(&player, (375.0, 225.0), options(&player).with_buttons(false)).0;

    assert!(low.height <= 225.0, "{}", low.height);
    assert!((low.rect(master).h - high.rect(master).h).abs() < 0.1);
    assert!(read_only.rect(master).h < low.rect(master).h);
    assert!(fit_lesson(&player, (900.0, 650.0), options(&player)).1 > 1.6);
}

#[test]
fn a_queue_runs_down_the_stage_if_that_makes_it_larger() {
    let mut player = start(preset("herd-effect").unwrap().json);
    player.seek(SimTime::from_us(5_000_000));
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let drawing = Drawing { cards: Cards::Lock, ..Drawing::default() };
    let is_row = |size| {
        let (stage, _) = fit_lesson(&player, size, options(&player).with_drawing(&player, &names, &drawing));
        stage.places[0].rect.is_level_with(stage.places[1].rect)
    };

    assert!(is_row((900.0, 250.0)) && !is_row((900.0, 650.0)));
}

#[test]
fn every_built_in_scenario_fits_a_laptop_at_full_size() {
    for (name, player) in systems() {
        for size in [SIZES[0], SIZES[1]] {
            let (stage, scale) = fit(&player, size, &options(&player));
            assert!(scale > 0.99 && stage.height <= size.1, "{name} at {size:?}, scale {scale}");
            let last = stage.rect(*player.world().config().layout.data.last().unwrap());
            assert!(last.right() + 44.0 <= stage.width, "{name} at {size:?} has no space to add a node");
        }
    }
}

#[test]
fn a_phone_shows_the_default_scenario_and_any_lesson_with_room_for_text() {
    let player = start(preset("crash").unwrap().json);
    assert!(fit(&player, (375.0, 0.0), &options(&player)).0.height <= 340.0);
    assert!(fit(&player, (375.0, 300.0), &options(&player)).1 > 0.99);
    for (name, player) in systems() {
        let (stage, scale) = fit(&player, (375.0, 300.0), &options(&player));
        assert!(stage.height * scale <= 300.5, "{name}: {} at {scale}", stage.height);
    }
}

#[test]
fn the_scripted_partitions_are_tidy_and_fit_a_laptop() {
    let mut partitions = 0;
    for preset in presets().iter().filter(|preset| preset.json.contains("\"partition\"") || preset.name == "async-loss")
    {
        let mut player = start(preset.json);
        if player.world().config().is_service() {
            continue;
        }
        while options(&player).sides.is_empty() {
            assert!(player.now().us() < 60_000_000, "{} has no sides", preset.name);
            player.seek(player.now().after(1_000_000));
        }
        partitions += 1;
        for size in SIZES {
            let (stage, scale) = fit(&player, size, &options(&player));
            let name = format!("{} at {size:?}", preset.name);
            assert_tidy(&name, &stage);
            assert_eq!(stage.sides().count(), 2, "{name}");
            assert!(scale > 0.99 || size.0 < 900.0, "{name}: {scale}");
            assert!(stage.height * scale <= 560.0, "{name}: {}", stage.height);
        }
    }
    assert!(partitions >= 8);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn any_sides_zones_and_names_are_tidy() {
    for (name, player) in systems() {
        let machines = player.world().config().layout.machines();
        // Deals the machines out to `count` groups, and leaves every `skipped`th in none.
        let deal = |count: usize, skipped: usize| -> Vec<Vec<MachineId>> {
            let group = |group| (0..machines).filter(move |id| id % count == group && id % skipped != skipped - 1);
            (0..count).map(|index| group(index).map(MachineId::from_index).collect()).collect()
        };
        let nodes = player.world().config().layout.data.iter().map(|node| vec![*node]).collect::<Vec<_>>();
        // Every voter is on a side, and all other machines stand between the sides.
        let mut apart = nodes.clone();
        apart[0].extend(player.world().config().layout.deciders());
        let groups = [
            (vec![], vec![], 0.0),
            (vec![], vec![], 16.8),
            (deal(2, 99), vec![], 0.0),
            (deal(4, 99), vec![], 9.0),
            (vec![], deal(3, 5), 0.0),
            (vec![], nodes.clone(), 0.0),
            (deal(2, 99), deal(3, 4), 0.0),
            (deal(2, 99), nodes, 0.0),
            (apart, vec![], 0.0),
        ];
        for (case, (sides, zones, name_width)) in groups.into_iter().enumerate() {
            for size in SIZES {
                let base = options(&player);
                let name_widths = vec![name_width; machines];
                let options = StageOptions { sides: sides.clone(), zones: zones.clone(), name_widths, ..base };
                let (stage, scale) = fit(&player, size, &options);
                assert_tidy(&format!("{name} at {size:?}, case {case}"), &stage);
                assert!(stage.width * scale <= size.0 + 0.5);
            }
        }
    }
}

#[test]
fn the_messages_of_an_election_pass_behind_no_card() {
    for members in 3..=7 {
        let ensemble = Layout::new(members, false, 0, false, false, false, 2);
        let cluster = Layout::new(3, false, 0, false, false, false, 2).with_balancers(1).with_members(members);
        for (layout, voters) in [(&ensemble, &ensemble.data), (&cluster, &cluster.members)] {
            let options = StageOptions { ensemble: layout.members.is_empty(), ..StageOptions::default() };
            let (stage, scale) = fit_stage(layout, RouterKind::Balancer, SIZES[0], &options, Zoom::FIT);
            assert!(scale > 0.99, "{members} members");
            let mut middles: Vec<Point> = Vec::new();
            for (a, b) in voters.iter().flat_map(|a| voters.iter().map(move |b| (*a, *b))).filter(|(a, b)| a < b) {
                let path = stage.route(a, b).0;
                assert!(path.length() >= 27.0, "{members} members: {a:?} to {b:?}");
                for at in (0..=40).map(|step| path.at(f64::from(step) / 40.0).0) {
                    let mut others = stage.places.iter().filter(|place| ![a, b].contains(&place.machine));
                    assert!(others.all(|place| !place.rect.overlaps(Rect::centred(at.x, at.y - 1.0, 2.0, 2.0))));
                }
                assert!(middles.iter().all(|other| other.distance(path.at(0.5).0) > 8.0), "{members}: {a:?} to {b:?}");
                middles.push(path.at(0.5).0);
            }
        }
    }
}
