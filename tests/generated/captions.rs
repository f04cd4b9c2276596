//! Compares the caption with its incident, and the incident with the requests in the trace.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::Level;
use ha_lab_text::playback::caption::{Impact, Situation};
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

use crate::description::Description;
use crate::generator::generate;
use crate::naive::{Log, SECOND};
use crate::search::{Findings, check_seeds, search};

/// The time between two captions. It doesn't divide the usual intervals.
const STEP_US: usize = 730_000;

const IMPACT: &str = "the caption says what the status does";
const DURATION: &str = "the caption's duration is that of one incident";
const SUCCESSOR: &str = "the caption's new master took over in that incident";
const INCIDENT: &str = "an incident is a period in which requests failed";
const COVERED: &str = "a second in which requests failed belongs to an incident";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_captions_agree_with_their_incidents() {
    search(52, generate, check, &[IMPACT, DURATION, SUCCESSOR, INCIDENT, COVERED]);
}

/// In this seed, a stale cache ends the incident long before the failover.
#[test]
fn a_generated_caption_leaves_out_a_failover_after_its_incident() {
    check_seeds(&[664], generate, check, &[IMPACT]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut player = Player::new(scenario.clone());
    for at_us in (0..scenario.until_us).step_by(STEP_US) {
        player.play(SimTime::from_us(at_us), || false);
        check_caption(&player, findings);
    }
    check_incidents(&player, &Log::of(scenario), findings);
}

fn check_caption(player: &Player, findings: &mut Findings) {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let caption = Narration::of(player).caption;
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let [text, _] = Lang::ALL.map(|lang| caption.text(lang, &names));
    let level = recorder.status(now).map(|status| status.level);
    let agrees = match caption.impact {
        Impact::Up => level == Some(Level::Up),
        Impact::Down => level == Some(Level::Down),
        Impact::Degraded | Impact::ReadsOnly => level == Some(Level::Degraded),
        Impact::Unknown => level.is_none_or(|level| level == Level::Up),
    };
    findings.require(IMPACT, agrees, || format!("at {} µs the status is {level:?}: {text}", now.us()));

    let Situation::Recovered(us, successor) = caption.situation else { return };
    let incidents = recorder.service_incidents(now);
    let incident = incidents.iter().rfind(|incident| incident.ended.is_some() && incident.length_us() == us);
    let details = || format!("at {} µs: {text} {incidents:?} {:?}", now.us(), recorder.failovers());
    findings.require(DURATION, incident.is_some() && level == Some(Level::Up), details);
    if let Some((incident, successor)) = incident.zip(successor) {
        // The request that ends an incident may have been sent before the promotion, and have waited for it.
        let period = incident.started..=incident.ended.unwrap_or(now).after(player.scenario().clients.timeout_us);
        let took_over =
            recorder.failovers().iter().any(|failover| failover.to == successor && period.contains(&failover.at));
        findings.require(SUCCESSOR, took_over, details);
    }
}

fn check_incidents(player: &Player, log: &Log, findings: &mut Findings) {
    let (now, incidents) = (player.now(), player.metrics_recorder().service_incidents(player.now()));
    let settled_us = now.us().saturating_sub(log.timeout_us);
    // An incident begins no earlier than its fault, which may hit requests that were already in flight.
    let period = |started: SimTime, ended: Option<SimTime>| {
        started.us().saturating_sub(log.timeout_us)..ended.unwrap_or(now).us() + 1
    };
    for incident in incidents.iter().filter(|incident| incident.ended.is_some_and(|ended| ended.us() < settled_us)) {
        let counts = log.count_with_probes(period(incident.started, incident.ended));
        findings.require(INCIDENT, counts.bad > 0, || format!("{incident:?} has {counts:?}"));
    }
    for from_us in (0..settled_us.saturating_sub(SECOND)).step_by(SECOND as usize) {
        let counts = log.count(from_us..from_us + SECOND);
        if counts.bad >= 3 && counts.share() < Some(0.9) {
            let overlaps = |period: std::ops::Range<Micros>| period.start < from_us + SECOND && from_us < period.end;
            let is_covered = incidents.iter().any(|incident| overlaps(period(incident.started, incident.ended)));
            findings.require(COVERED, is_covered, || format!("{counts:?} from {from_us} µs, but {incidents:?}"));
        }
    }
}
