//! Reads the texts on the stage, and compares them with the status, with the machines and with the next tier.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{SimTime, Status};
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::{Degradation, Level};
use ha_lab_text::{Lang, Names};
use ha_lab_view::families::service::stage::{GaugeChoice, Heading};
use ha_lab_view::playback::narration::Narration;
use ha_lab_view::stage::card::text::Tone;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{RouterKind, StageOptions};
use ha_lab_view::stage::{Form, View, rates};

use crate::description::Description;
use crate::generator::generate;
use crate::search::{Findings, search};

/// The time between two pictures. It doesn't divide the usual intervals.
const STEP_US: usize = 1_730_000;

const WRITES: &str = "no card accepts writes while they fail";
const CLIENTS: &str = "the clients' cards and the caption say what the status does";
const COLOUR: &str = "only a running machine without a full queue looks healthy";
const NEXT_TIER: &str = "the first tier receives what the clients send";
const CHART: &str = "the clients send what the chart says";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_stages_agree_with_the_status() {
    search(52, generate, check, &[WRITES, CLIENTS, COLOUR, NEXT_TIER, CHART]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut player = Player::new(scenario.clone());
    for at_us in (0..scenario.until_us).step_by(STEP_US) {
        player.play(SimTime::from_us(at_us), || false);
        let config = player.world().config();
        let names = Names::in_scenario(scenario, config);
        let options = StageOptions::of(&player, &names);
        let (stage, _) =
            fit_stage(&config.layout, RouterKind::from(&config.router), (1_900.0, 900.0), &options, Zoom::NONE);
        let view = View::new(&player, &stage, &names, Lang::En);
        check_cards(view, findings);
        // A healthy tier has its rate only while one of its machines is selected.
        let focus: Vec<_> = names.machines().map(|machine| (machine, GaugeChoice::default())).collect();
        if let Some(tiers) = (View { focus: &focus, ..view }).picture().tiers {
            check_rates(&player, &tiers.headings, findings);
        }
    }
}

fn check_cards(view: View, findings: &mut Findings) {
    let (player, cards) = (view.player, view.picture().cards);
    let Some(status) = player.metrics_recorder().status(player.now()) else { return };
    let caption = Narration::of(player).caption.text(Lang::En, view.names);
    let texts: Vec<_> = cards.iter().flat_map(|card| card.texts(view.names, Lang::En)).chain([caption]).collect();
    let says = |words: &[&str]| texts.iter().any(|text| words.iter().any(|word| text.contains(word)));
    let details = || format!("at {} µs, {status:?}: {texts:?}", player.now().us());
    if status.level == Level::Down || status.degradation == Some(Degradation::ReadsOnly) {
        findings.require(WRITES, !says(&["accepts writes"]), details);
    }
    let contradicts = match status.level {
        Level::Up => says(&["all fail", "some fail", "% succeed", "No request succeeds", "no write completes"]),
        Level::Degraded => says(&["all fail", "The service is up", "No request succeeds"]),
        Level::Down => says(&["all succeed", "some fail", "% succeed", "fallback answers", "The service is up"]),
    };
    findings.require(CLIENTS, !contradicts, details);
    for card in
        cards.iter().filter(|card| card.form != Form::Collapsed && matches!(card.tone, Tone::Standby | Tone::Master))
    {
        let machine = player.world().machine(card.machine);
        let worker = machine.process().and_then(|node| node.worker());
        let is_full = worker.is_some_and(|worker| worker.queued() >= worker.options().queue.max(1));
        findings.require(COLOUR, machine.status() == Status::Up && !is_full, || format!("{} {}", card.name, details()));
    }
}

fn check_rates(player: &Player, headings: &[Heading], findings: &mut Findings) {
    let rate = |heading: &Heading| heading.metrics.text.split_once("/s")?.0.replace(',', "").parse::<f64>().ok();
    let Some(sent) = rate(&headings[0]) else { return };
    let details = || {
        format!(
            "at {} µs: {:?}, {:?}",
            player.now().us(),
            headings.iter().map(|heading| &heading.metrics.text).collect::<Vec<_>>(),
            rates::labels(player, Lang::En)
        )
    };
    if let Some((heading, received)) = headings[1..].iter().find_map(|heading| Some((heading, rate(heading)?))) {
        // A later tier can still be working on old requests.
        if heading.tier < Tier::Cache || player.run().layout().service.apps.is_empty() {
            findings.require(NEXT_TIER, (sent - received).abs() <= 1.0, details);
        }
    }
    if let Some(label) =
        rates::labels(player, Lang::En).first().filter(|_| headings[0].metrics.text.contains("retries"))
    {
        findings.require(CHART, (sent - label.rate).abs() <= 1.0, details);
    }
}
