//! Tests of the layout, over every kind of system and over the built-in scenarios.

use super::*;
use ha_lab_test_support::sampling::sample_every;

/// Lays out every kind of system at several screen sizes, from a phone to a large monitor.
fn stages() -> Vec<(String, StageLayout)> {
    let mut stages = Vec::new();
    for (width, height) in [(896.0, 474.0), (1500.0, 800.0), (640.0, 520.0), (375.0, 0.0)] {
        for data in 1..=5 {
            for (router, proxies) in [
                (RouterKind::Proxy, 1),
                (RouterKind::Proxy, 2),
                (RouterKind::Address, 0),
                (RouterKind::Name, 0),
                (RouterKind::Discovery, 0),
            ] {
                for (clients, helpers) in [(1, false), (3, true), (4, false)] {
                    let witness = helpers && data % 2 == 0;
                    let dns = router == RouterKind::Name;
                    let layout = Layout::new(data, witness, proxies, dns, helpers, helpers, clients);
                    let name = format!("{data} nodes, {router:?} {proxies}, {clients} sites, {width} × {height}");
                    stages.push((name.clone(), StageLayout::new(&layout, router, width, height)));
                    let layout = layout.with_storage();
                    stages.push((format!("{name}, shared"), StageLayout::new(&layout, router, width, height)));
                }
            }
        }
        for (workers, balancers) in (1..=8).flat_map(|workers| [(workers, 1), (workers, 2)]) {
            for clients in [1, 2, 4] {
                let layout = Layout::new(workers, false, 0, false, false, false, clients).with_balancers(balancers);
                let name = format!("pool of {workers}, {balancers}, {clients} sites, {width} × {height}");
                stages.push((name, StageLayout::new(&layout, RouterKind::Balancer, width, height)));
            }
        }
    }
    stages.extend(clusters());
    stages
}

/// Lays out clusters of every size, and master-standby systems under a manager or Sentinels.
fn clusters() -> Vec<(String, StageLayout)> {
    let mut stages = Vec::new();
    for (width, height) in [(896.0, 474.0), (1500.0, 800.0), (640.0, 520.0), (375.0, 0.0)] {
        for members in 1..=7 {
            for (workers, balancers) in (1..=8).flat_map(|workers| [(workers, 1), (workers, 2)]) {
                for clients in [1, 2, 4] {
                    let layout = Layout::new(workers, false, 0, false, false, false, clients);
                    let layout = layout.with_balancers(balancers).with_members(members);
                    let size = format!("{members} members, {workers} workers, {balancers}, {clients} sites");
                    let name = format!("{size}, {width} × {height}");
                    stages.push((name, StageLayout::new(&layout, RouterKind::Balancer, width, height)));
                }
            }
            for (router, proxies) in
                [(RouterKind::Proxy, 1), (RouterKind::Proxy, 2), (RouterKind::Address, 0), (RouterKind::Name, 0)]
            {
                for data in 2..=5 {
                    let layout = Layout::new(data, false, proxies, router == RouterKind::Name, false, false, 2);
                    let watched = StageLayout::new(&layout.clone().with_sentinels(members), router, width, height);
                    stages.push((
                        format!("{data} nodes under {members} Sentinels, {router:?}, {width} × {height}"),
                        watched,
                    ));
                    let name = format!("{data} nodes under {members}, {router:?}, {width} × {height}");
                    stages.push((name, StageLayout::new(&layout.with_members(members), router, width, height)));
                }
            }
        }
    }
    stages
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn boxes_do_not_overlap_or_leave_the_stage() {
    for (name, stage) in stages() {
        let boxes: Vec<Rect> = stage.places.iter().map(|placement| placement.rect).chain(stage.hub).collect();
        for (i, a) in boxes.iter().enumerate() {
            assert!(
                a.x >= 0.0 && a.y >= 0.0 && a.right() <= stage.width && a.bottom() <= stage.height,
                "{name}: {a:?}"
            );
            assert!(boxes.iter().take(i).all(|b| !a.overlaps(*b)), "{name}: {a:?}");
        }
    }
}

#[test]
fn every_machine_is_placed() {
    let layout = Layout::new(4, true, 2, false, true, true, 3);
    let stage = StageLayout::new(&layout, RouterKind::Proxy, 896.0, 474.0);
    assert_eq!(stage.places.len(), layout.machines());
    assert_eq!(stage.density, Density::Compact);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn handles_are_24_pixels_apart_on_a_projector() {
    for (name, stage) in stages().into_iter().filter(|(_, stage)| stage.width > 800.0) {
        // Fourteen or more links from two balancers cross in a gap that a low stage can't widen.
        let count = |is_wanted: fn(Part) -> bool| stage.places.iter().filter(|place| is_wanted(place.part)).count();
        let fan = count(|part| matches!(part, Part::Balancer(_))) * count(|part| matches!(part, Part::Data(_)));
        let least = if fan >= 14 && stage.network.is_some() && stage.width < 900.0 { 20.0 } else { 24.0 };
        for (i, a) in stage.links.iter().enumerate() {
            for b in stage.links.iter().take(i) {
                let apart = a.handle.distance(b.handle);
                assert!(apart >= least, "{name}: {} and {} are {apart:.0} apart", a.name, b.name);
            }
        }
    }
}

#[test]
fn the_largest_cluster_fits_on_a_projector() {
    let at = |workers, members, clients| {
        let layout = Layout::new(workers, false, 0, false, false, false, clients);
        StageLayout::new(&layout.with_balancers(1).with_members(members), RouterKind::Balancer, 896.0, 474.0)
    };
    for (workers, density) in [(1, Density::Compact), (4, Density::Compact), (5, Density::Chip), (8, Density::Chip)] {
        let stage = at(workers, 7, 2);
        assert_eq!((stage.height, stage.density), (474.0, density), "{workers} workers");
        let members = stage.places.iter().filter(|placement| matches!(placement.part, Part::Member(_)));
        assert!(
            members.clone().all(|placement| (placement.rect.h - 46.0).abs() < 0.1 && placement.rect.w >= 100.0),
            "{members:?}"
        );
    }
}

#[test]
fn a_network_link_carries_all_traffic_to_the_network() {
    let layout = Layout::new(4, false, 0, false, false, false, 2).with_balancers(1).with_members(3);
    for width in [896.0, 360.0] {
        assert_links_carry_network_traffic(&layout, &StageLayout::new(&layout, RouterKind::Balancer, width, 474.0));
    }
}

fn assert_links_carry_network_traffic(layout: &Layout, stage: &StageLayout) {
    let on_net = || layout.data.iter().chain(&layout.members).chain(&layout.balancers);
    for machine in on_net() {
        let link = stage.links.iter().find(|link| link.net && link.ends.0 == *machine).unwrap();
        for other in on_net().filter(|other| *other != machine) {
            let direct = layout.balancers.contains(machine) && layout.data.contains(other)
                || layout.data.contains(machine) && layout.balancers.contains(other);
            assert!(link.handle.x >= 12.0 && link.handle.x <= stage.width - 12.0);
            let carried = link.pairs.contains(&(*machine, *other)) || link.pairs.contains(&(*other, *machine));
            assert_eq!(carried, !direct, "{machine:?} {other:?}");
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn messages_follow_the_network_lines() {
    for (name, stage) in sample_every(5, clusters()) {
        let lines = &stage.network.as_ref().unwrap().lines;
        let on_net: Vec<_> = stage.links.iter().filter(|link| link.net).collect();
        for (a, b) in on_net.iter().flat_map(|a| on_net.iter().map(move |b| (a, b))) {
            let (path, reversed) = stage.route(a.ends.0, b.ends.0);
            if a.ends.0 == b.ends.0 || stage.direct_link(a.ends.0, b.ends.0).is_some() {
                continue;
            }
            // Two deciders have a line of their own, which both directions share. Between two rows, it may pass behind a card.
            let is_decider = |machine| {
                stage
                    .places
                    .iter()
                    .any(|place| place.machine == machine && matches!(place.part, Part::Member(_) | Part::Sentinel(_)))
            };
            let are_peers = is_decider(a.ends.0) && is_decider(b.ends.0);
            if are_peers && !stage.rect(a.ends.0).is_level_with(stage.rect(b.ends.0)) {
                continue;
            }
            assert!(!reversed || are_peers, "{name}");
            let near = |path: &Path, at: Point| path.at(path.nearest(at)).0.distance(at) < 1.0;
            for share in 0..=20 {
                let at = path.at(f64::from(share) / 20.0).0;
                let paths = lines.iter().chain([&a.path, &b.path]);
                assert!(paths.clone().any(|path| near(path, at)), "{name}: {} to {}, {at:?}", a.name, b.name);
                let covers = |rect: Rect| {
                    rect.x + 1.0 < at.x
                        && at.x < rect.right() - 1.0
                        && rect.y + 1.0 < at.y
                        && at.y < rect.bottom() - 1.0
                };
                let hidden = stage.places.iter().find(|placement| covers(placement.rect));
                assert!(hidden.is_none(), "{name}: {} to {} under {hidden:?}", a.name, b.name);
            }
        }
    }
}

#[test]
fn a_projector_needs_no_scrolling() {
    for (name, stage) in stages().into_iter().filter(|(_, stage)| stage.width > 800.0 && stage.height > 474.0) {
        assert!(stage.height <= 800.0, "{name} is {} high", stage.height);
    }
}

#[test]
fn a_reply_takes_the_path_of_its_request() {
    let layout = Layout::new(3, false, 0, false, false, false, 2);
    let stage = StageLayout::new(&layout, RouterKind::Address, 896.0, 474.0);
    let (client, node) = (layout.clients[0], layout.data[2]);
    let (forward, reversed) = stage.route(client, node);
    let (back, back_reversed) = stage.route(node, client);
    assert_eq!(forward, back);
    assert!(!reversed && back_reversed);
    assert!(forward.at(0.0).0.distance(stage.rect(client).bottom_middle()) < 1.0);
    assert!(forward.at(1.0).0.distance(stage.rect(node).top_middle()) < 1.0);
}
