//! Checks that a change that "Why?" offers helps, by the naive calculation.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_view::analysis::diagnosis::Advice;

use crate::description::Description;
use crate::generator::generate;
use crate::naive::Log;
use crate::search::{Findings, check_seeds, search};

const VALID: &str = "an offered change is a valid scenario";
const HELPS: &str = "an offered change helps";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_outages_get_advice_that_helps() {
    search(26, generate, check, &[VALID, HELPS]);
}

/// In this seed, the users stop sending during the outage.
#[test]
fn a_generated_outage_without_requests_gets_advice_that_helps() {
    check_seeds(&[44], generate, check, &[HELPS]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_us(scenario.until_us));
    let Some(advice) = Advice::of(&player, Lang::En).filter(|advice| !advice.offers.is_empty()) else { return };
    let until_us = advice.until.us();
    // Under a light load, no user may send a request in the time that a change gains. The failed probes break that tie.
    let harm = |scenario: &Scenario| {
        let log = Log::of(&Scenario { until_us, ..scenario.clone() });
        let probes = log.count_at(0..until_us, u64::MAX, |request| request.is_probe && request.is_light_load);
        (log.downtime(until_us).us, probes.bad)
    };
    let before = harm(scenario);
    for offer in &advice.offers {
        let (name, changed) = (&offer.setting.alternative.name, &offer.setting.alternative.scenario);
        findings.require(VALID, changed.validate().is_ok(), || format!("{name}: {:?}", changed.validate()));
        // The cure for a split brain may cost availability.
        if offer.after.split_brain_us >= offer.before.split_brain_us {
            let after = harm(changed);
            findings.require(HELPS, after < before, || format!("{name}: {before:.0?} becomes {after:.0?}"));
        }
    }
}
