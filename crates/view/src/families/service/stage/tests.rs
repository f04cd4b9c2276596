//! Lays out services of many shapes, up to the limits.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target, parse, preset};
use ha_lab_text::Names;
use serde_json::{Value, json};

use super::*;
use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};

/// The space for the picture in a window of 1366 × 768: without and with the side panel.
pub(super) const LAPTOP: (f64, f64) = (1366.0, 430.0);
const LAPTOP_WITH_PANEL: (f64, f64) = (982.0, 430.0);
pub(super) const PHONE: (f64, f64) = (375.0, 0.0);
/// Beside a lesson's text, and one of the two stages of What if.
pub(super) const LESSON: (f64, f64) = (916.0, 540.0);
pub(super) const HALF: (f64, f64) = (490.0, 450.0);

/// Starts a scenario on a LAN, with each tier's machines dealt out to the zones. Zones 0 and 1 are in one region.
pub(super) fn start(document: &Value, zones: usize) -> Player {
    let mut document = document.clone();
    document["version"] = json!(1);
    document["network"] =
        json!({"between_nodes": {"lo_us": 200, "hi_us": 500}, "to_clients": {"lo_us": 500, "hi_us": 900}});
    let read =
        |document: &Value| parse(&document.to_string()).unwrap_or_else(|problems| panic!("{document}: {problems}"));
    if zones > 0 {
        let layout = read(&document).layout();
        let mut machines = vec![Vec::new(); zones];
        let placed = layout.parts().into_iter().filter(|(_, part)| layout.tier(*part) != Tier::Ingress);
        for (index, (machine, _)) in placed.enumerate() {
            machines[index % zones].push(Target::of(&layout, machine));
        }
        let regions: Vec<Value> =
            (0..zones).map(|zone| json!({"region": if zone < 2 { "east" } else { "west" }})).collect();
        document["network"]["zones"] = json!(machines);
        document["network"]["geography"] = json!({"zones": regions});
    }
    Player::new(read(&document))
}

pub(super) fn lay_out(player: &Player, size: (f64, f64)) -> (StageLayout, f64) {
    lay_out_with(player, size, &[])
}

/// Lays out a service as the page does, with these machines open.
fn lay_out_with(player: &Player, size: (f64, f64), open: &[MachineId]) -> (StageLayout, f64) {
    let config = player.world().config();
    let options = StageOptions::of(player, &Names::in_scenario(player.scenario(), config)).with_open(open);
    let options = if [LESSON, HALF].contains(&size) { options.read_only() } else { options };
    fit_stage(&config.layout, RouterKind::from(&config.router), size, &options, Zoom::ENLARGE)
}

/// Returns a service with these numbers of load balancers, app servers and cache nodes, and three data nodes.
pub(super) fn service(balancers: u8, apps: u8, caches: u8) -> Value {
    json!({
        "router": "discovery",
        "ingress": {"keepalived": {}},
        "service": {"load_balancers": {"balancers": balancers}, "app": {"nodes": apps}, "cache": {"nodes": caches}},
        "clients": {"sites": 1, "mean_gap_us": 50_000, "read_permille": 800},
    })
}

/// Returns services with every kind of data system, each with a number of zones.
fn shapes() -> Vec<(Value, usize)> {
    let mut shapes = vec![(service(2, 3, 1), 0), (service(2, 3, 2), 2), (service(3, 12, 6), 3), (service(6, 12, 6), 8)];
    let mut largest = service(5, 12, 6);
    largest["ingress"] = json!({"dns": {}});
    largest["service"]["dependency"] = json!({});
    largest["clients"]["sites"] = json!(4);
    shapes.extend([(largest.clone(), 0), (largest, 3)]);
    let built_in =
        |name: &str| serde_json::from_str::<Value>(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap();
    for name in SYSTEMS {
        let mut document = json!({"system": built_in(name)["system"], "router": built_in(name)["router"]});
        document.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        shapes.push((document.clone(), 2));
        if document["system"]["pool"].is_object() {
            document["system"]["pool"]["balancer"]["balancers"] = json!(2);
            document["ingress"] = json!({"keepalived": {}});
            shapes.push((document, 0));
        } else {
            document["service"] = json!({"load_balancers": {"balancers": 2}, "cache": {}, "dependency": {}});
            document["ingress"] = json!({"global_balancer": {}});
            shapes.extend([(document.clone(), 0), (document, 3)]);
        }
    }
    shapes
}

/// Returns the built-in services and all [`shapes`], each with a description.
pub(super) fn services() -> Vec<(String, Player)> {
    let shapes =
        shapes().into_iter().map(|(document, zones)| (format!("{document} in {zones} zones"), start(&document, zones)));
    built_in_services().into_iter().chain(shapes).collect()
}

pub(super) fn built_in_services() -> Vec<(String, Player)> {
    let scenarios = ha_lab_engine::scenario::presets().iter().map(|preset| (preset.name, parse(preset.json).unwrap()));
    scenarios
        .filter(|(_, scenario)| scenario.config(0).has_tiers())
        .map(|(name, scenario)| (name.to_owned(), Player::new(scenario)))
        .collect()
}

/// A built-in scenario for each kind of system.
const SYSTEMS: [&str; 9] = [
    "single-node",
    "dns-long-ttl",
    "split-brain-prevented",
    "shared-storage",
    "redis-sentinel",
    "manager-lease",
    "majority-loss",
    "worker-crash",
    "pool-crash",
];

/// Returns every box that must not overlap another.
fn boxes(stage: &StageLayout) -> Vec<Rect> {
    let service = stage.service.as_ref().unwrap();
    let mut boxes = vec![service.slider, service.add_tier, service.add_zone];
    boxes.extend(cards(stage));
    boxes.extend(service.columns.iter().map(|column| column.heading));
    boxes.extend(service.zones.iter().map(|zone| zone.label));
    boxes.extend(service.zone_links.iter().map(|link| link.button));
    boxes.extend(service.cells.iter().map(|cell| cell.add));
    boxes.retain(|rect| rect.w > 0.0);
    boxes
}

/// Returns the bounds of each card. The machines of a collapsed cell have one.
fn cards(stage: &StageLayout) -> Vec<Rect> {
    let mut cards: Vec<Rect> = Vec::new();
    for place in &stage.places {
        if !cards.contains(&place.rect) {
            cards.push(place.rect);
        }
    }
    cards
}

/// Removes the places of the pods and counts them, after checking that they are side by side within their nodes.
fn take_pods(stage: &mut StageLayout, player: &Player) -> usize {
    let (pods, others): (Vec<_>, Vec<_>) =
        stage.places.clone().into_iter().partition(|place| player.run().layout().is_pod(place.machine));
    for (index, pod) in pods.iter().enumerate() {
        let Some(node) = player.world().network().host(pod.machine) else { continue };
        assert!(pod.rect.w > 0.0 && contains(stage.rect(node), pod.rect), "{pod:?}");
        assert!(!pods[..index].iter().any(|other| other.rect.overlaps(pod.rect)), "{pod:?}");
    }
    stage.places = others;
    pods.len()
}

fn contains(outer: Rect, inner: Rect) -> bool {
    outer.x <= inner.x + 0.01
        && outer.y <= inner.y + 0.01
        && inner.right() <= outer.right() + 0.01
        && inner.bottom() <= outer.bottom() + 0.01
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn boxes_never_overlap_and_machines_are_in_their_zones() {
    for (document, player) in services() {
        let sizes = [LAPTOP, LAPTOP_WITH_PANEL, PHONE, (320.0, 0.0), (800.0, 0.0), (480.0, 300.0), (1920.0, 900.0)];
        let all: Vec<MachineId> = player.world().machines().map(|(machine, _)| machine).collect();
        for (size, open) in sizes.into_iter().flat_map(|size| [(size, &[][..]), (size, &all)]) {
            let (mut stage, scale) = lay_out_with(&player, size, open);
            let pods = take_pods(&mut stage, &player);
            assert!(open.is_empty() || cards(&stage).len() + pods == all.len());
            let case = format!("{document} at {size:?}");
            assert!(stage.width * scale <= size.0 + 0.5, "{case}");
            let boxes = boxes(&stage);
            for (index, rect) in boxes.iter().enumerate() {
                assert!(
                    contains(Rect { x: 0.0, y: 0.0, w: stage.width, h: stage.height }, *rect),
                    "{rect:?} in {case}"
                );
                let inner = Rect { x: rect.x + 0.01, y: rect.y + 0.01, w: rect.w - 0.02, h: rect.h - 0.02 };
                assert_eq!(boxes[..index].iter().find(|other| other.overlaps(inner)), None, "{rect:?} in {case}");
            }
            for (zone, place) in stage
                .service
                .as_ref()
                .unwrap()
                .zones
                .iter()
                .flat_map(|zone| stage.places.iter().map(move |place| (zone, place)))
            {
                let is_inside = zone.machines.contains(&place.machine)
                    && !matches!(place.part, ha_lab_systems::ha::Part::Client(_));
                assert_eq!(
                    (contains(zone.rect, place.rect), zone.rect.overlaps(place.rect)),
                    (is_inside, is_inside),
                    "{case}"
                );
            }
        }
    }
}

#[test]
fn twenty_four_machines_in_three_zones_fit_a_laptop_at_full_size() {
    let player = start(&service(3, 12, 6), 3);
    let (stage, scale) = lay_out(&player, LAPTOP);
    assert_eq!(stage.places.len(), 24 + 1);
    assert!(scale >= 1.0 && stage.height <= LAPTOP.1 && !stage.service.unwrap().is_upright);
}

#[test]
fn every_built_in_service_fits_a_laptop_at_full_size() {
    for (name, player) in built_in_services() {
        for size in [LAPTOP, LAPTOP_WITH_PANEL, LESSON] {
            let (stage, scale) = lay_out(&player, size);
            assert!(scale >= 1.0 && stage.height * scale <= size.1 + 0.5, "{name} at {size:?}: {}", stage.height);
            assert!(!stage.service.unwrap().is_upright, "{name} at {size:?}");
        }
    }
}

#[test]
fn a_small_service_is_enlarged() {
    let player = Player::new(parse(preset("retry-storm").unwrap().json).unwrap());
    for size in [LAPTOP, LESSON] {
        let scale = lay_out(&player, size).1;
        assert!(scale > 1.2, "{scale} at {size:?}");
    }
}

#[test]
fn a_cell_opens_for_the_selection_and_for_a_fault_of_some_of_its_machines() {
    for size in [LAPTOP, LESSON, HALF, PHONE] {
        let mut player = Player::new(parse(preset("three-zones").unwrap().json).unwrap());
        let app = player.world().config().layout.service.apps[4];
        let (before, scale) = lay_out(&player, size);
        // Two client groups, the ingress, and in each zone the load balancers, the app servers and a data node.
        assert_eq!(cards(&before).len(), 3 + 3 * 3, "{size:?}");
        let (selected, same_scale) = lay_out_with(&player, size, &[app]);
        assert_eq!(cards(&selected).len(), 12 + 2);
        assert!(same_scale <= scale && selected.service.unwrap().is_upright == before.service.unwrap().is_upright);
        player.act(Action::ZoneDown { zone: 0 }).unwrap();
        assert_eq!(cards(&lay_out(&player, size).0).len(), 12);
        player.act(Action::MachineCrash { on: Target::App(4) }).unwrap();
        assert_eq!(cards(&lay_out(&player, size).0).len(), 12 + 2);
    }
}

#[test]
fn a_phone_has_tiers_as_rows_at_full_size() {
    let (stage, scale) = lay_out(&start(&service(3, 12, 6), 3), PHONE);
    let service = stage.service.unwrap();
    assert!(service.is_upright && scale >= 1.0);
    assert!(service.columns.is_sorted_by(|a, b| a.heading.bottom() < b.heading.y));
}

#[test]
fn links_to_the_database_pass_the_cache() {
    for (document, zones) in [(service(2, 3, 1), 0), (service(2, 4, 2), 2), (service(3, 12, 6), 3)] {
        let player = start(&document, zones);
        for size in [LAPTOP, PHONE] {
            let (stage, layout) = (lay_out(&player, size).0, &player.world().config().layout);
            for (app, node) in
                layout.service.apps.iter().flat_map(|app| layout.data.iter().map(move |node| (*app, *node)))
            {
                let path = stage.route(app, node).0;
                let mut points = (0..100).map(|step| path.at(f64::from(step) / 100.0).0);
                let is_on_cache = |at: crate::drawing::geometry::Point| {
                    layout
                        .service
                        .caches
                        .iter()
                        .any(|cache| stage.rect(*cache).overlaps(Rect::centred(at.x, at.y, 1.0, 1.0)))
                };
                assert!(!points.any(is_on_cache), "{document} at {size:?}");
            }
        }
    }
}
