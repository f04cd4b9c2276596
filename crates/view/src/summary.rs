//! What has happened in a run so far, in the few facts that fit above the stage.
//!
//! They come from the ledger and the trace alone, so they are true whatever the settings are: a scenario's own story only says
//! what its author expected.

use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, Fault, SimTime};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::measure::{Cause, Health, Incident, Remedy};
use ha_lab_systems::sort;
use ha_lab_text::{Data, Service, Tale, Whom};

use super::focused_outage;

/// What is to be told at the playhead; none while nothing has gone wrong.
#[inline(never)]
pub fn summarize(player: &Player) -> Option<Tale> {
    let (ledger, now) = (player.metrics_recorder(), player.now());
    let figures = ledger.metrics(now);
    let shape = player.world().config().shape();
    let all = || ledger.incidents().iter().map(|one| &**one);
    let last = all().nth(focused_outage(ledger));
    // One fault that takes several shards down is one story, and over when the last of them is back.
    let is_one_event = usize::from(ledger.shards()) >= all().len()
        && last.is_some_and(|last| {
            all().all(|one| one.fault_at.is_some() && one.fault_at == last.fault_at && !one.open())
        })
        && sort::distinct(all().map(|one| one.shard)).len() == all().len();
    let last = if is_one_event { all().max_by_key(|one| one.ended) } else { last };
    let harm = last_harm(player);
    // What broke after the last outage is the newer story.
    let is_newer = |at: SimTime| ledger.incidents().iter().all(|one| one.ended.is_some_and(|ended| at > ended));
    let (fault, service) = match (harm, last) {
        (Some((at, fault)), _) if is_newer(at) => {
            (Some(fault), if is_known(player, at) { Service::Unhurt } else { Service::Unsure })
        }
        (_, Some(last)) if figures.outages > 1 && !last.open() && !is_one_event => {
            (None, Service::Often(figures.outages, figures.any_down_us))
        }
        (_, Some(last)) => {
            let is_served = ledger.service(now).writes == Health::Up;
            (cause_of(last), service_in(last, ledger.counted_until(last, now), is_served))
        }
        // Nothing broke and nobody waited, as in a switchover of Redis, and yet the data have suffered.
        _ if shape.stores_data && (figures.writes.lost > 0 || figures.split_brain_us > 0) => (None, Service::Unsure),
        _ => return None,
    };
    let whom = match shape.masters {
        Masters::Nobody => Whom::Everybody,
        Masters::EachShard => Whom::SomeWriters,
        Masters::One => Whom::Writers,
    };
    let data = match figures.writes.lost {
        _ if !shape.stores_data => Data::Untold,
        lost if figures.split_brain_us > 0 => Data::Split(figures.split_brain_us, lost),
        0 if figures.failovers > 0 => Data::Kept,
        0 => Data::Untold,
        lost => Data::Lost(lost),
    };
    Some(Tale { fault, service, whom, data })
}

/// What was broken last, and when.
fn last_harm(player: &Player) -> Option<(SimTime, Fault<Ha>)> {
    player.story().iter().rev().find_map(|told| match &told.event {
        Event::Fault { fault, .. } if Impact::of(fault) == Impact::Harm => Some((told.at, *fault)),
        _ => None,
    })
}

/// Whether clients would have noticed by now what was broken then. Without a probe, nobody can tell.
fn is_known(player: &Player, at: SimTime) -> bool {
    let clients = &player.scenario().clients;
    let Some(canary_us) = clients.canary_us else { return false };
    let patience_us = clients.timeout_us + 2 * canary_us;
    !player.metrics_recorder().is_unsure() && player.now() > at.after(patience_us)
}

fn cause_of(incident: &Incident) -> Option<Fault<Ha>> {
    let of = || incident.faults.iter().find(|fault| Some(fault.at) == incident.fault_at).or(incident.faults.last());
    (incident.cause == Cause::Fault).then(of).flatten().map(|fault| fault.fault)
}

fn service_in(incident: &Incident, now: SimTime, is_served: bool) -> Service {
    let us = incident.outage_us(now);
    let master = incident.promoted.map(|(node, _)| node);
    match (incident.remedy, master) {
        (None, _) if is_served => Service::Back(us),
        (None, _) => Service::Down(us),
        (Some(Remedy::Planned), master) => Service::HandedOver(master, us),
        (Some(Remedy::Failover), Some(master)) => Service::TakenOver(master, us),
        _ => Service::Mended(us),
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Scenario, parse, preset, presets, to_value};
    use ha_lab_text::{Lang, Names, tale};

    use super::*;
    use crate::compare::alternatives;

    fn told(scenario: Scenario, second: u64, lang: Lang) -> String {
        let mut player = Player::new(scenario);
        player.seek(SimTime::from_us(second * 1_000_000));
        let names = Names::of(player.world().config());
        summarize(&player).map_or_else(String::new, |told| tale(lang, &told, &names))
    }

    fn ready(name: &str) -> Scenario {
        parse(preset(name).expect("there is one").json).expect("valid")
    }

    #[test]
    fn it_is_told_as_it_happens() {
        let at = |second| told(ready("crash"), second, Lang::En);
        assert_eq!(at(9), "");
        assert_eq!(at(11), "A crashes.");
        assert!(at(14).starts_with("A crashes: nobody has been able to write for "), "{}", at(14));
        assert!(
            at(30).contains("takes over, and after ") && at(30).ends_with("No acknowledged write is lost."),
            "{}",
            at(30)
        );
        assert!(told(ready("crash"), 30, Lang::Zh).contains("接管"));
    }

    #[test]
    fn a_worker_that_takes_two_shards_down_is_one_story() {
        let said = told(ready("worker-crash"), 25, Lang::En);
        assert!(said.starts_with("A crashes: B takes over, and after ") && said.contains("all shards"), "{said}");
    }

    #[test]
    fn writes_that_are_lost_without_a_fault_or_an_outage_are_told() {
        let planned = ready("planned-switchover");
        let offer = alternatives(&planned, Lang::En).into_iter().find(|offer| offer.name == "Decision: Sentinels");
        let said = told(offer.expect("it is offered").scenario, 20, Lang::En);
        assert!(said.starts_with(char::is_alphanumeric) && said.contains("lost."), "{said:?}");
    }

    /// The setting that makes a story wrong makes another tale.
    #[test]
    fn another_setting_tells_another_tale() {
        let lossy = ready("async-loss");
        assert!(told(lossy.clone(), 29, Lang::En).contains("acknowledged writes are lost"));
        let mut document = to_value(&lossy);
        document["system"]["master_standby"]["replication"]["mode"] = "sync".into();
        let safe = parse(&document.to_string()).expect("valid");
        assert!(told(safe, 29, Lang::En).ends_with("No acknowledged write is lost."));
    }

    /// Whatever is told, the ledger says the same; where nothing is told, it has nothing to say.
    #[test]
    fn the_tale_agrees_with_the_ledger_in_every_ready_scenario() {
        for preset in presets() {
            let scenario = ready(preset.name);
            let until_us = scenario.until_us.min(90_000_000);
            let mut player = Player::new(scenario);
            for at in (0..=until_us).step_by(3_000_000).map(SimTime::from_us) {
                player.seek(at);
                let (ledger, told) = (player.metrics_recorder(), summarize(&player));
                let figures = ledger.metrics(at);
                let place = format!("{} at {} s: {told:?}", preset.name, at.us() / 1_000_000);
                let Some(Tale { service, data, .. }) = told else {
                    assert_eq!((figures.outages, figures.failovers), (0, 0), "{place}");
                    continue;
                };
                let is_of_one = |us| ledger.incidents().iter().any(|one| !one.open() && one.outage_us(at) == us);
                let is_down = ledger.incidents().iter().any(|one| one.open());
                assert_eq!(is_down, matches!(service, Service::Down(_) | Service::Back(_)), "{place}");
                let is_served = ledger.service(at).writes == Health::Up;
                let is_true = match service {
                    Service::Unsure => true,
                    Service::Unhurt => figures.availability.time.is_some(),
                    Service::Down(_) => !is_served,
                    Service::Back(_) => is_served,
                    Service::TakenOver(who, us) => {
                        is_of_one(us) && ledger.failovers().iter().any(|one| one.to == who && !one.planned)
                    }
                    Service::HandedOver(_, us) | Service::Mended(us) => is_of_one(us),
                    Service::Often(outages, us) => (outages, us) == (figures.outages, figures.any_down_us),
                };
                assert!(is_true, "{place}");
                let (lost, split_us) = (figures.writes.lost, figures.split_brain_us);
                match data {
                    Data::Lost(told) => assert_eq!((told, 0), (lost, split_us), "{place}"),
                    Data::Split(told_us, told) => assert_eq!((told_us, told), (split_us, lost), "{place}"),
                    Data::Kept => assert_eq!((lost, split_us), (0, 0), "{place}"),
                    Data::Untold => assert!(lost == 0 || !player.run().shape().stores_data, "{place}"),
                }
            }
        }
    }

    #[test]
    fn every_ready_scenario_can_be_told() {
        for preset in presets() {
            let scenario = ready(preset.name);
            for lang in Lang::ALL {
                let said = told(scenario.clone(), scenario.until_us / 1_000_000, lang);
                assert!(said.chars().count() < 260, "{}: {said}", preset.name);
                assert!(said.is_empty() || said.ends_with(['.', '。']), "{}: {said}", preset.name);
            }
        }
    }
}
