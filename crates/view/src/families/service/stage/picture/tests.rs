//! Tests that the picture shows what happens in the run, and that its buttons work.

use ha_lab_engine::scenario::{Action, Target, parse, preset};
use ha_lab_sim::{Event, SimTime};
use serde_json::json;

use super::*;
use crate::export::figure::{self, FigureOptions, Palette};
use crate::families::service::stage::tests::{
    HALF, LAPTOP, LESSON, PHONE, built_in_services, lay_out, service, services, start,
};
use crate::families::service::stage::{GaugeChoice, moving};
use crate::stage::card::marks::Marks;
use crate::stage::card::text::Tone;
use crate::stage::marks::{Shape, Tint};
use crate::stage::{self, Card, Form, Gauge, Picture, WireState};

/// Returns the page's picture on a laptop.
fn on_page(player: &Player) -> stage::Picture {
    let names = Names::in_scenario(player.scenario(), player.world().config());
    View::new(player, &lay_out(player, LAPTOP).0, &names, Lang::En).picture()
}

fn card_on_page(player: &Player, name: &str) -> stage::Card {
    on_page(player).cards.into_iter().find(|card| card.name == name).unwrap()
}

/// Returns the picture with every machine selected, so that each shows its numbers.
fn picture(player: &Player) -> Picture {
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let focus: Vec<_> = names.machines().map(|machine| (machine, GaugeChoice::default())).collect();
    View { focus: &focus, ..View::new(player, &lay_out(player, LAPTOP).0, &names, Lang::En) }.picture()
}

fn tiers(player: &Player) -> Tiers {
    picture(player).tiers.unwrap()
}

/// Returns a card's state: its badge, or its line if that has a warning or there is no badge.
fn state(card: &Card) -> &str {
    card.badge.filter(|_| card.tone != Tone::Warn || card.line.is_empty()).map_or(&card.line, |badge| badge.word)
}

fn failure(player: &Player, name: &str) -> Option<String> {
    let machine = card(player, name).machine;
    picture(player).failures.into_iter().find(|label| label.machine == machine).map(|label| label.text)
}

fn wait(player: &mut Player, ms: u64) {
    player.seek(player.now().after(ms * 1_000));
}

fn act(player: &mut Player, action: Action, then_ms: u64) {
    player.act(action).unwrap();
    wait(player, then_ms);
}

fn card(player: &Player, name: &str) -> Card {
    picture(player).cards.into_iter().find(|card| card.name == name).unwrap()
}

#[test]
fn the_vip_moves_and_the_traffic_follows() {
    let mut player = start(&service(2, 3, 1), 0);
    let widths = |player: &Player| {
        let (links, layout) = (lay_out(player, LAPTOP).0.links, &player.world().config().layout);
        let wires = picture(player).wires.into_iter().filter(|wire| links[wire.link].ends.0 == layout.clients[0]);
        let mut widths: Vec<_> = wires.map(|wire| (wire.link, wire.width)).collect();
        widths.sort_by_key(|(link, _)| *link);
        (widths[0].1, widths[1].1)
    };
    wait(&mut player, 2_000);
    assert_eq!(["lb-1", "lb-2"].map(|name| state(&card(&player, name)).to_owned()), ["holds the VIP", "backup"]);
    assert!(widths(&player).0 > 2.0 * widths(&player).1);
    act(&mut player, Action::MachineCrash { on: Target::LoadBalancer(0) }, 9_000);
    assert_eq!(["lb-1", "lb-2"].map(|name| state(&card(&player, name)).to_owned()), ["Down", "holds the VIP"]);
    assert!(widths(&player).1 > 2.0 * widths(&player).0);
}

#[test]
fn a_failure_is_labelled_where_it_starts_and_opens_the_breakers() {
    let mut player = Player::new(parse(preset("retry-storm-breaker").unwrap().json).unwrap());
    wait(&mut player, 9_000);
    assert!(picture(&player).failures.is_empty());
    let (mut is_labelled, mut is_open) = (false, false);
    for _ in 0..25 {
        wait(&mut player, 200);
        is_labelled |= failure(&player, "A").is_some();
        let has_gap = picture(&player)
            .wires
            .iter()
            .any(|wire| wire.state == WireState::BreakerOpen && wire.d.matches('M').count() == 2);
        is_open |= has_gap && state(&card(&player, "app-1")).starts_with("fails fast");
        assert_ne!(failure(&player, "lb-1").as_deref(), Some("error response"), "lb-1 only passes errors on");
    }
    assert!(is_labelled && is_open, "{is_labelled}, {is_open}");
}

#[test]
fn the_buttons_of_zones_undo_themselves() {
    let etcd = json!({"system": {"cluster": {"members": 5, "data": "through_the_log"}}, "router": "discovery"});
    let mut player = start(&etcd, 2);
    let notes = |player: &Player| tiers(player).zones.into_iter().map(|zone| zone.note.text).collect::<Vec<_>>();
    for expected in [["3/5: majority", "2/5: no majority"], ["east", "east"]] {
        let action = tiers(&player).zone_links[0].toggle.clone().unwrap().0;
        act(&mut player, action, 500);
        assert_eq!(notes(&player), expected);
        assert_eq!(picture(&player).wires.iter().any(|wire| wire.state == WireState::Cut), expected[0] != "east");
    }
    for expected in [["east", "down · east"], ["east", "east"]] {
        let action = tiers(&player).zones[1].toggle.clone().unwrap().0;
        act(&mut player, action, 500);
        assert_eq!(notes(&player), expected);
    }
}

#[test]
fn traffic_moves_to_a_zone_and_back() {
    let mut document = service(2, 2, 1);
    assert!(tiers(&start(&document, 2)).zones[0].traffic.is_none(), "keepalived can't move traffic");
    document["ingress"] = json!({"global_balancer": {}});
    let mut player = start(&document, 2);
    for drained in [1, 0] {
        let action = tiers(&player).zones[0].traffic.clone().unwrap().0;
        act(&mut player, action, 500);
        assert_eq!(picture(&player).cards.iter().filter(|card| state(card) == "drained").count(), drained);
    }
}

#[test]
fn the_slider_shows_any_load() {
    let mut player = start(&service(2, 2, 1), 0);
    for (permille, rate) in [(2_000, "40 req/s"), (70, "1.4 req/s"), (0, "0 req/s")] {
        act(&mut player, Action::Load { permille }, 10);
        let load = tiers(&player).load;
        assert_eq!(load.steps[load.position], (permille, rate.to_owned()));
    }
}

#[test]
fn moving_marks_are_a_steady_sample_of_the_trace() {
    let mut player = start(&service(2, 3, 1), 0);
    wait(&mut player, 3_050);
    let stage = lay_out(&player, LAPTOP).0;
    let before = moving(&player, &stage, 1_000, false);
    assert!(
        [Shape::Dot, Shape::Square, Shape::Speck]
            .iter()
            .all(|shape| before.iter().any(|message| message.mark.shape == *shape))
    );
    for message in &before {
        assert!(
            player
                .recent_events()
                .any(|record| matches!(record.event, Event::Sent { id, .. } if id == message.flight.id))
        );
    }
    assert!(moving(&player, &stage, 1_000, true).iter().all(|message| message.mark.shape != Shape::Dot));
    wait(&mut player, 50);
    let after = moving(&player, &stage, 1_000, false);
    for young in before.iter().filter(|message| player.now().since(message.flight.sent) < 600_000) {
        assert!(after.iter().any(|message| message.flight.id == young.flight.id && message.at != young.at));
    }
}

/// Returns the texts that are too small on the screen, too long for their place, or on top of another. Every machine shows its numbers.
fn illegible(player: &Player, size: (f64, f64), lang: Lang) -> Vec<String> {
    let ((stage, scale), names) =
        (lay_out(player, size), Names::in_scenario(player.scenario(), player.world().config()));
    let focus: Vec<_> = names.machines().map(|machine| (machine, GaugeChoice::default())).collect();
    let stage::Picture { cards, failures, tiers, .. } =
        View { focus: &focus, ..View::new(player, &stage, &names, lang) }.picture();
    let picture = tiers.unwrap();
    let mut found = Vec::new();
    let mut check = |label: &Label, is_bold: bool, max_width: f64| {
        if label.width(is_bold) > max_width + 0.01 || label.size * scale < MIN_FONT_SIZE {
            found.push(label.text.clone());
        }
    };
    for card in &cards {
        let parts = card.parts(&names, lang);
        for (place, text, is_bold) in [
            (Some(parts.name), &*card.name, true),
            (parts.line, &card.line, false),
            (parts.reading, card.reading(), false),
        ] {
            let Some(place) = place else { continue };
            let label = Label { text: names.reword(lang, text).into_owned(), size: place.size };
            check(&label, is_bold, (place.rect.w + 2.0) * if place.wraps { 1.7 } else { 1.0 });
        }
    }
    for heading in &picture.headings {
        check(&heading.title, true, heading.rect.w);
        check(&heading.subtitle, false, heading.rect.w);
        check(&heading.metrics, false, heading.rect.w);
    }
    for zone in &picture.zones {
        check(&zone.name, true, zone.label.w - 12.0);
        check(&zone.note, false, zone.label.w - 12.0);
    }
    picture.zone_links.iter().for_each(|link| check(&link.label, false, link.place.button.w - 30.0));
    let mut taken: Vec<Rect> = picture.headings.iter().map(|heading| heading.rect).collect();
    taken.extend(picture.zones.iter().map(|zone| zone.label));
    let tags = cards.iter().filter_map(|card| Some((card.tag.clone()?.text, card.tag_rect()?)));
    for (text, pill) in failures.iter().map(|label| (label.text.clone(), label.small_rect())).chain(tags) {
        if pill.x < -0.01 || pill.right() > stage.width + 0.01 || taken.iter().any(|other| other.overlaps(pill)) {
            found.push(text);
        }
        taken.push(pill);
    }
    found
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_service_is_legible_through_its_faults() {
    let mut found = std::collections::BTreeSet::new();
    for (name, mut player) in built_in_services() {
        for ms in [1_000, 9_600, 1_900, 3_000] {
            wait(&mut player, ms);
            for (size, lang) in
                [LAPTOP, LESSON, HALF, PHONE].into_iter().flat_map(|size| Lang::ALL.map(|lang| (size, lang)))
            {
                found.extend(illegible(&player, size, lang).iter().map(|text| format!("{name} at {size:?}: {text}")));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn services_of_any_shape_are_legible_during_a_failure() {
    let mut found = std::collections::BTreeSet::new();
    for (_, mut player) in services() {
        wait(&mut player, 300);
        let on = Target::of(player.run().layout(), player.run().layout().first_node());
        act(&mut player, Action::MachineCrash { on }, 900);
        // More zones than three are wider than a phone, and scaled down.
        let sizes = if player.scenario().network.zones.len() > 3 { &[LAPTOP][..] } else { &[LAPTOP, PHONE] };
        for (size, lang) in sizes.iter().flat_map(|size| Lang::ALL.map(|lang| (*size, lang))) {
            found.extend(illegible(&player, size, lang).iter().map(|text| format!("{text} at {size:?}")));
        }
        assert!(picture(&player).cards.iter().any(|card| card.tone == Tone::Down));
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn a_collapsed_card_sums_up_its_machines() {
    let summary = |player: &Player| {
        let collapsed = card_on_page(player, "app-1–3");
        let Gauge::Meter(meter) = &collapsed.gauge else { panic!("{collapsed:?}") };
        assert!(collapsed.form == Form::Collapsed && matches!(&meter.marks, Marks::Row(bars) if bars.len() == 3));
        state(&collapsed).to_owned()
    };
    let mut player = built_in_at("three-zones", 9_000);
    let apps = player.world().config().layout.service.apps[..3].to_vec();
    let rate = crate::stage::rates::sum_of(&crate::stage::rates::by_machine(&player, Tier::Apps), &apps);
    let mean = crate::families::service::tier_facts::steady_calls(&player, &|counts| counts.calls_to(&apps)).0;
    assert!(rate.abs_diff(mean) <= 2, "{rate} against a mean of {mean}");
    assert!(rate > 10 && summary(&player) != "Down");
    wait(&mut player, 2_000);
    assert_eq!(summary(&player), "Down");
}

#[test]
fn the_rates_of_the_zones_add_up_to_their_tier_while_a_zone_is_drained() {
    let number = |text: &str| text.split(|ch: char| !ch.is_ascii_digit()).next().unwrap().parse::<u64>().ok();
    let mut player = built_in_at("three-zones", 5_000);
    player.act(Action::DrainZone { zone: 0 }).unwrap();
    for second in 1..=4 {
        wait(&mut player, 1_000);
        let tier = tiers(&player).headings.into_iter().find(|heading| heading.tier == Tier::Apps).unwrap();
        let by_machine = stage::rates::by_machine(&player, Tier::Apps);
        let zones = player.run().layout().service.apps.chunks(3).take(3).skip(1);
        let rates: Vec<u64> = zones.map(|apps| stage::rates::sum_of(&by_machine, apps)).collect();
        assert_eq!(Some(rates.iter().sum()), number(&tier.metrics.text), "{rates:?} after {second} s");
        assert!(matches!(rates[..], [one, other] if one.abs_diff(other) <= 4), "{rates:?} after {second} s");
    }
}

#[test]
fn a_figure_has_the_texts_of_the_picture() {
    let mut player = start(&service(2, 3, 2), 2);
    player.seek(SimTime::from_us(2_000_000));
    act(&mut player, Action::ZoneDown { zone: 1 }, 2_000);
    let palette = Palette::of(include_str!("../../../../../../../assets/styles/main.css"), false);
    let svg = figure::stage(&player, &FigureOptions { lang: Lang::En, palette, width: 1366.0, height: 500.0 });
    let Tiers { headings, zones, .. } = tiers(&player);
    let cards = on_page(&player).cards.into_iter().flat_map(|card| card.texts(&Names::PLAIN, Lang::En));
    let labels = headings.into_iter().map(|heading| heading.title).chain(zones.into_iter().map(|zone| zone.note));
    for text in cards.chain(labels.map(|label| label.text)) {
        assert!(svg.contains(&format!(">{text}<")), "{text}");
    }
}

fn built_in_at(name: &str, ms: u64) -> Player {
    let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
    wait(&mut player, ms);
    player
}

#[test]
fn the_mechanism_behind_an_incident_is_drawn_as_an_alarm_only_during_it() {
    for (scenario, ms, machine, words) in [
        ("slow-dependency", 20_000, "app-1", "queued"),
        ("slow-dependency", 20_000, "Dependency", "usually 30 ms"),
        ("slow-dependency-bulkhead", 20_000, "app-1", "bulkhead"),
        ("traffic-spike", 20_000, "app-1", "queued"),
        ("traffic-spike-limited", 15_000, "lb-1", "tokens"),
        ("retry-storm-breaker", 11_200, "app-1", "breaker open"),
        ("cache-stampede", 9_900, "cache-1", "expired"),
        ("cache-stampede", 12_000, "A", "queued"),
        ("vip-failover", 11_000, "Clients", "ARP → lb-1"),
        ("stale-arp", 25_000, "Clients", "stale ARP"),
    ] {
        let is_alarming = |player: &Player| {
            let gauge = card_on_page(player, machine).gauge;
            matches!(gauge, Gauge::Meter(meter) if meter.text.contains(words) && meter.ink == "--warn")
        };
        assert!(!is_alarming(&built_in_at(scenario, 5_000)), "{scenario}: {words}");
        let mut player = built_in_at(scenario, ms);
        assert!(
            (0..10).any(|_| {
                wait(&mut player, 100);
                is_alarming(&player)
            }),
            "{scenario}: {words}"
        );
    }
}

#[test]
fn a_card_says_what_is_wrong() {
    for (scenario, ms, machine, words) in [
        ("slow-dependency", 20_000, "Dependency", "3 s per call"),
        ("traffic-spike-limited", 15_000, "lb-1", "rejects"),
        ("cache-stampede", 12_000, "A", "overloaded"),
    ] {
        let card = card(&built_in_at(scenario, ms), machine);
        let line = state(&card);
        assert!(line.starts_with(words), "{scenario}: {line}");
    }
}

#[test]
fn the_chart_counts_the_attempts_that_clients_send_beyond_their_requests() {
    let player = built_in_at("retry-storm", 30_000);
    let retries: u64 = player.metrics_recorder().traffic(player.now()).iter().map(|bucket| bucket.retries).sum();
    let total = player.metrics_recorder().tiers().unwrap().total();
    let expected = total.calls_from(&player.run().layout().clients).sent - total.requests();
    assert!(expected > 1_000 && retries.abs_diff(expected) < 20, "{retries} of {expected}");
}

#[test]
fn an_added_app_server_is_drawn_in_its_zone() {
    let mut player = start(&service(2, 2, 1), 2);
    act(&mut player, Action::Scale { apps: 3 }, 100);
    assert!(tiers(&player).zones.iter().any(|zone| zone.rect.overlaps(card(&player, "app-3").rect)));
}

#[test]
fn retries_are_on_the_clients_card_and_on_the_wires_of_a_pool_too() {
    for name in ["retry-storm", "overload-cascade"] {
        let mut player = built_in_at(name, 45_000);
        assert!(on_page(&player).cards[0].reading().ends_with("/s retries"), "{name}");
        let (stage, mut has_retry, mut backs_off) = (lay_out(&player, LAPTOP).0, false, false);
        for _ in 0..10 {
            wait(&mut player, 100);
            backs_off |= on_page(&player).cards[0].tag.as_ref().is_some_and(|tag| tag.text.ends_with("to retry"));
            let mut pace = ha_lab_engine::player::Pace::new(1_000);
            pace.playing = false;
            View::new(&player, &stage, &Names::PLAIN, Lang::En).traffic(
                &pace,
                false,
                &mut stage::Paths::default(),
                |each| {
                    has_retry |= matches!(each, stage::Traffic::Moving(_, mark, _) if mark.tint == Tint::Retry);
                },
            );
        }
        assert!(has_retry && backs_off, "{name}: {has_retry}, {backs_off}");
    }
}

#[test]
fn a_dead_cache_is_told_as_load_on_the_database() {
    let mut player = built_in_at("web-service", 3_000);
    assert_eq!(card_on_page(&player, "A").reading(), "");
    act(&mut player, Action::MachineCrash { on: Target::LoadBalancer(0) }, 9_000);
    act(&mut player, Action::MachineCrash { on: Target::Cache(0) }, 6_000);
    let caption =
        crate::playback::narration::Narration::of(&player).caption.text(Lang::En, &Names::of(player.world().config()));
    assert!(caption.contains("reads go to the database") && !caption.contains("virtual IP"), "{caption}");
    assert!(on_page(&player).failures.iter().all(|label| label.text != "no backend"));
    assert!(card_on_page(&player, "A").reading().ends_with("req/s"));
}
