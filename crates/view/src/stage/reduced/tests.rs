//! Tests of the reduced stage, on every built-in scenario.

use ha_lab_engine::player::{Pace, Player};
use ha_lab_engine::scenario::{presets_with_clients, read};
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, Names};

use crate::export::figure::{FigureOptions, Palette, plain};
use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageOptions};
use crate::stage::partition::Heading;
use crate::stage::{Paths, Traffic, View};

const WORDS: &str = "{master: Ω, standby: Ω, leader: Ω, follower: Ω, candidate: Ω, down: Ω, frozen: Ω, starting: Ω, zone: Ω, \
                     failed_checks: Ω, vip: Ω, initial: Ω}";

fn during_failure(yaml: &str) -> (Player, Names) {
    let mut player = Player::new(read(yaml).unwrap());
    player.seek(SimTime::from_secs(13));
    let names = Names::in_scenario(player.scenario(), player.world().config());
    (player, names)
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn hidden_machines_are_left_out_and_the_others_neither_overlap_nor_leave_the_frame() {
    for (preset, cards) in presets_with_clients().iter().zip(["minimal", "full"].iter().cycle()) {
        let (player, names) =
            during_failure(&format!("scenario: {}\nview: {{hide: clients, cards: {cards}}}", preset.name));
        let (layout, options) = (player.run().layout(), StageOptions::of(&player, &names).as_authored(&player, &names));
        for width in [343.0, 760.0] {
            let (stage, scale) = fit_stage(layout, RouterKind::Proxy, (width, 420.0), &options, Zoom::WHOLE);
            assert!(layout.data.iter().all(|node| stage.rect(*node).w > 0.0), "{}", preset.name);
            // A service's collapsed tier has one card for all its machines, and a pod's card is inside its node's.
            let cards = View::new(&player, &stage, &names, Lang::En).picture().cards;
            let has_room = |machine| {
                stage.service.is_none() || !layout.is_pod(machine) && cards.iter().any(|it| it.machine == machine)
            };
            for (index, place) in stage.places.iter().enumerate() {
                let is_inside =
                    place.rect.x >= 0.0 && place.rect.right() * scale <= width && place.rect.bottom() * scale <= 420.0;
                let mut others =
                    stage.places[..index].iter().filter(|other| has_room(other.machine) && has_room(place.machine));
                let is_clear = others.all(|other| !other.rect.overlaps(place.rect));
                assert!(
                    is_inside && is_clear && !layout.clients.contains(&place.machine),
                    "{} at {width}: {place:?}",
                    preset.name
                );
            }
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_word_of_a_minimal_stage_is_a_name_or_can_be_replaced() {
    let options = FigureOptions { lang: Lang::En, palette: Palette::of("", false), width: 760.0, height: 600.0 };
    for preset in presets_with_clients() {
        let (player, names) = during_failure(&format!(
            "scenario: {}\nview: {{cards: minimal, logs: false}}\nwords: {WORDS}",
            preset.name
        ));
        let (svg, _) = plain(&player, &options);
        let all_names: String = names.machines().map(|machine| names.heading(Lang::En, machine)).collect();
        let texts: Vec<&str> =
            svg.split("</text>").filter_map(|before| Some(before.rsplit_once('>')?.1.trim())).collect();
        assert!(texts.len() > 2);
        for text in texts {
            // The user's value has the same name in every language.
            let words = text.trim_start_matches("x = ").trim_start_matches("x=");
            assert!(
                all_names.contains(text) || !words.contains(|ch: char| ch.is_ascii_alphabetic()),
                "{}: {text}",
                preset.name
            );
        }
    }
}

#[test]
fn a_partition_of_minimal_cards_counts_the_votes_and_shows_no_held_messages() {
    let (player, names) = during_failure(
        "database: {product: etcd, nodes: 4}\nview: {cards: minimal, hide: [clients]}\nevents: [5s: partition A B C | D]",
    );
    let options = StageOptions::of(&player, &names).as_authored(&player, &names);
    let (stage, _) = fit_stage(player.run().layout(), RouterKind::Proxy, (760.0, 420.0), &options, Zoom::WHOLE);
    let headings: Vec<_> =
        stage.areas.iter().map(|area| Heading::on_stage(player.world(), &stage, area, Lang::En).text).collect();
    assert_eq!(headings, ["✓ 3/4", "✗ 1/4"]);
    assert!(player.flights().any(|flight| flight.held));
    View::new(&player, &stage, &names, Lang::En).traffic(&Pace::new(1_000), false, &mut Paths::default(), |traffic| {
        assert!(!matches!(traffic, Traffic::Held(..)));
    });
}
