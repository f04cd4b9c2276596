//! Leaves random machines and parts out of the picture, at several widths, and checks what remains.

use ha_lab_engine::player::{Pace, Player};
use ha_lab_engine::scenario::{Cards, Cue, Scenario, StagePart, Target};
use ha_lab_sim::{Domain, MachineId, Rng, SimTime};
use ha_lab_text::{Lang, Names};
use ha_lab_view::drawing::geometry::{Point, Rect};
use ha_lab_view::export::embed::stage_height;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{RouterKind, StageLayout, StageOptions};
use ha_lab_view::stage::{Paths, Traffic, View};

use crate::description::Description;
use crate::generator::generate;
use crate::search::{Findings, search_slowly};

const WIDTHS: [f64; 3] = [343.0, 640.0, 1_000.0];
const CHOICES: usize = 6;

const SIZE: &str = "hiding never makes the picture larger";
const SCALE: &str = "hiding never makes the text smaller than 80 % of its size";
const HIDDEN: &str = "a hidden machine has no card";
const CARDS: &str = "every card has a name and room of its own";
const WIRES: &str = "every wire and message ends at something that is drawn";
const SUBJECT: &str = "a highlighted machine has its own card, inside the picture";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_drawings_leave_a_whole_picture() {
    search_slowly(52, generate, check, &[SIZE, SCALE, HIDDEN, CARDS, WIRES, SUBJECT]);
}

/// Returns the scenario with a random choice of what is drawn, and a machine that remains.
fn choose(scenario: &Scenario, rng: &mut Rng) -> (Scenario, MachineId) {
    let (mut scenario, config) = (scenario.clone(), scenario.config(scenario.seed));
    let (layout, parts) = (&config.layout, config.layout.parts());
    let (subject, subject_part) = parts[rng.below(parts.len() as u64) as usize];
    let kinds = ha_lab_systems::sort::distinct(parts.iter().map(|(_, part)| part.descriptor().role));
    let hidden_kinds: Vec<_> = kinds.into_iter().filter(|_| rng.below(3) == 0).collect();
    for (machine, part) in parts.into_iter().filter(|(machine, _)| *machine != subject) {
        if hidden_kinds.contains(&part.descriptor().role) && part.descriptor().role != subject_part.descriptor().role
            || rng.below(12) == 0
        {
            scenario.view.hide.push(Target::of(layout, machine));
        }
    }
    let mut cue = Cue::default();
    cue.highlight.push(Target::of(layout, subject));
    scenario.captions = vec![cue];
    let is_member = layout.members.contains(&subject);
    scenario.view.hide_parts = StagePart::ALL
        .into_iter()
        .filter(|part| rng.below(2) == 0 && !(is_member && *part == StagePart::ManagerServers))
        .collect();
    scenario.view.cards = match rng.below(4) {
        0 => Cards::Minimal,
        1 if layout.data.contains(&subject) => Cards::Lock,
        _ => Cards::Full,
    };
    (scenario, subject)
}

/// Lays the stage out as an embedded lab does, and returns it with its scale.
fn embedded(player: &Player, names: &Names, width: f64, subject: MachineId) -> (StageLayout, f64) {
    let (config, size) = (player.world().config(), (width, stage_height(player, names, width)));
    let options = StageOptions::of(player, names).as_authored(player, names).with_open(&[subject]).read_only();
    let options = options.with_buttons(!player.scenario().view.is_plain());
    let zoom = if config.has_tiers() { Zoom::FIT } else { Zoom::WHOLE };
    fit_stage(&config.layout, RouterKind::from(&config.router), size, &options, zoom)
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut rng = Rng::keyed(scenario.seed, Domain::Schedule, u64::MAX, scenario.to_json().len() as u64);
    for _ in 0..CHOICES {
        let (chosen, subject) = choose(scenario, &mut rng);
        let mut whole = chosen.clone();
        (whole.view.hide, whole.view.hide_parts) = Default::default();
        let at = SimTime::from_us(rng.below(scenario.until_us.min(25_000_000)));
        let [player, whole] = [chosen, whole].map(|scenario| {
            let mut player = Player::new(scenario);
            player.play(at, || false);
            player
        });
        let names = Names::in_scenario(scenario, player.world().config());
        for width in WIDTHS {
            let ((stage, scale), (_, whole_scale)) =
                (embedded(&player, &names, width, subject), embedded(&whole, &names, width, subject));
            let details = format!("at {} µs and {width} px, {:?}", at.us(), player.scenario().view.drawing());
            let [own_height, whole_height] = [&player, &whole].map(|player| stage_height(player, &names, width));
            findings.require(SIZE, own_height <= whole_height, || format!("{own_height} > {whole_height} {details}"));
            // A part of a Kubernetes cluster is drawn in rows, which shrink to the height of the whole.
            if stage.reduced.is_none() || stage.is_minimal() {
                findings.require(SCALE, scale >= 0.8 * whole_scale.min(1.0) - 0.01, || {
                    format!(
                        "{scale} for {whole_scale} ({} × {} in {own_height} px, not {whole_height}) {details}",
                        stage.width, stage.height
                    )
                });
            }
            check_picture(View::new(&player, &stage, &names, Lang::En), subject, &details, findings);
        }
    }
}

fn check_picture(view: View, subject: MachineId, details: &str, findings: &mut Findings) {
    let (stage, picture) = (view.stage, view.picture());
    let hidden: Vec<_> =
        view.player.scenario().view.hide.iter().filter_map(|target| view.player.run().resolve(*target).ok()).collect();
    let holds = |outer: Rect, inner: Rect| {
        inner.x > outer.x - 0.5
            && inner.y > outer.y - 0.5
            && inner.right() < outer.right() + 0.5
            && inner.bottom() < outer.bottom() + 0.5
    };
    let frame = Rect { x: 0.0, y: 0.0, w: stage.width, h: stage.height };
    for (index, card) in picture.cards.iter().enumerate() {
        let about = || format!("{} {:?} {details}", card.name, card.rect);
        findings.require(HIDDEN, !hidden.contains(&card.machine), about);
        // A pod's card is inside its node's.
        let is_clear = |other: Rect| !other.overlaps(card.rect) || holds(other, card.rect) != holds(card.rect, other);
        let has_room = card.rect.w > 20.0
            && holds(frame, card.rect)
            && picture.cards[..index].iter().all(|other| is_clear(other.rect));
        findings.require(CARDS, !card.name.is_empty() && has_room, about);
    }
    let has_subject = picture.cards.iter().any(|card| card.machine == subject && holds(frame, card.rect));
    // A pod that is on no node has no card in the whole picture either.
    if !view.player.run().layout().is_pod(subject) {
        findings.require(SUBJECT, has_subject, || format!("{subject:?} {details}"));
    }
    let boxes = picture.cards.iter().map(|card| card.rect).chain(stage.hubs.iter().map(|hub| hub.rect));
    let bundles = stage.service.iter().flat_map(|service| service.bundles.clone());
    let boxes: Vec<Rect> = boxes.chain(stage.manager.iter().map(|frame| frame.rect)).chain(bundles).collect();
    let around = |Rect { x, y, w, h }: Rect| Rect { x: x - 4.0, y: y - 4.0, w: w + 8.0, h: h + 8.0 };
    let lines: Vec<_> = stage.network.iter().flat_map(|network| &network.lines).collect();
    let is_attached = |at: Point| {
        boxes.iter().any(|rect| around(*rect).contains(at))
            || lines.iter().any(|line| line.at(line.nearest(at)).0.distance(at) < 6.0)
    };
    for link in picture.wires.iter().map(|wire| &stage.links[wire.link]) {
        findings.require(WIRES, [0.0, 1.0].iter().all(|end| is_attached(link.path.at(*end).0)), || {
            format!("{} {details}", link.name)
        });
    }
    view.traffic(&Pace::new(1_000), false, &mut Paths::default(), |traffic| {
        if let Traffic::Moving(at, ..) | Traffic::Held(at, _) = traffic {
            findings.require(WIRES, around(around(frame)).contains(at), || format!("a message at {at:?} {details}"));
        }
    });
}
