//! Checks that a change that "Why?" offers helps, by the naive calculation.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_view::diagnosis::Advice;

use crate::description::Description;
use crate::generator::generate;
use crate::naive::Log;
use crate::search::{Findings, search};

const VALID: &str = "an offered change is a valid scenario";
const HELPS: &str = "an offered change helps";

#[test]
fn generated_outages_get_advice_that_helps() {
    search(26, generate, check, &[VALID, HELPS]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_us(scenario.until_us));
    let Some(advice) = Advice::of(&player, Lang::En).filter(|advice| !advice.offers.is_empty()) else { return };
    let until_us = advice.until.us();
    let downtime = |scenario: &Scenario| Log::of(&Scenario { until_us, ..scenario.clone() }).downtime(until_us);
    let before = downtime(scenario);
    for offer in &advice.offers {
        let (name, changed) = (&offer.setting.alternative.name, &offer.setting.alternative.scenario);
        findings.require(VALID, changed.validate().is_ok(), || format!("{name}: {:?}", changed.validate()));
        // The cure for a split brain may cost availability.
        if offer.after.split_brain_us >= offer.before.split_brain_us {
            let after = downtime(changed);
            findings.require(HELPS, after.us < before.us, || format!("{name}: {before:.0?} becomes {after:.0?}"));
        }
    }
}
