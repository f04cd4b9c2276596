//! Explains an outage: its cause, what the service waited for and for how long, and the settings behind each wait.
//!
//! "Why?" and "What if" both use it. It replays the past, so the playhead doesn't move.
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_sim::SimTime;
//! use ha_lab_text::Lang;
//! use ha_lab_view::diagnosis::Diagnosis;
//!
//! let mut player = Player::new(parse(preset("dns-long-ttl").unwrap().json).unwrap());
//! player.seek(SimTime::from_us(40_000_000));
//! let diagnosis = Diagnosis::of(&player, None).unwrap();
//! assert_eq!(diagnosis.settings(&player, Lang::En)[0].pointer, "/router/dns/ttl_us");
//! ```

mod chain;
mod outage;
mod settings;
#[cfg(test)]
mod tests;
mod tiers;
mod waits;

use ha_lab_engine::player::Player;
use ha_lab_sim::{Fault, Micros};
use ha_lab_systems::measure::Cause;
use ha_lab_text::why::{self, Wait};
use ha_lab_text::{Lang, Names};

pub(crate) use self::outage::Outage;
pub use self::settings::Setting;
pub(crate) use self::settings::timeouts;

/// The explanation of one outage.
#[derive(Clone, Debug)]
pub struct Diagnosis {
    outage: Outage,
    /// What the service waited for, longest first. The durations add up to the outage. Never empty.
    waits: Vec<(Wait, Micros)>,
    /// The machines that the outage's fault hit, as a bit set.
    hit: u32,
}

impl Diagnosis {
    /// Explains the outage with this index, or else the current or last one. Returns `None` if there has been none.
    pub fn of(player: &Player, index: Option<usize>) -> Option<Self> {
        let outage = Outage::at_playhead(player, index)?;
        Some(Self { waits: waits::of(player, &outage), hit: outage.hit(player), outage })
    }

    /// Returns the settings behind the longest wait, the most important first.
    pub fn settings(&self, player: &Player, lang: Lang) -> Vec<Setting> {
        self.settings_for(self.waits[0].0, player, lang)
    }

    fn settings_for(&self, wait: Wait, player: &Player, lang: Lang) -> Vec<Setting> {
        settings::behind(wait, &self.outage, player.scenario(), lang)
    }

    /// Returns the settings behind all waits, those of the longest first. Each comes with its wait's part of the outage, as a text.
    pub(crate) fn ranked_settings(&self, player: &Player, lang: Lang) -> Vec<(Setting, String)> {
        let each = |(wait, us): &(Wait, Micros)| {
            let share = why::share(lang, *wait, *us, self.outage.length_us());
            self.settings_for(*wait, player, lang).into_iter().map(move |setting| (setting, share.clone()))
        };
        self.waits.iter().flat_map(each).collect()
    }

    /// Returns three sentences: the cause, the longest phase, and its `settings`.
    pub fn sentences(&self, settings: &[Setting], names: &Names, lang: Lang) -> [String; 3] {
        let Outage { cause, fault, started, shard, is_ongoing, .. } = self.outage;
        let cause = match fault {
            Some((at, Fault::PowerLoss(_))) if let Some(zones) = names.whole_zones(self.hit) => {
                why::zone_down_at(lang, at, &zones, names)
            }
            Some((at, fault)) if cause != Cause::FalseAlarm => why::fault_at(lang, at, &fault, names),
            _ => why::without_fault(lang, started, cause),
        };
        let named: Vec<_> = settings.iter().map(|setting| (setting.name, setting.value.as_str())).collect();
        [
            cause,
            why::longest(lang, self.waits[0], self.outage.length_us(), is_ongoing, shard),
            why::settings(lang, &named),
        ]
    }
}
