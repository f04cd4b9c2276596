//! Explains an outage: its cause, what the service waited for and for how long, and the settings behind each wait. A split brain
//! has a cause and settings too.
//!
//! "Why?" and "What if" both use it. It replays the past, so the playhead doesn't move.
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_sim::SimTime;
//! use ha_lab_text::Lang;
//! use ha_lab_view::analysis::diagnosis::Diagnosis;
//!
//! let mut player = Player::new(parse(preset("dns-long-ttl").unwrap().json).unwrap());
//! player.seek(SimTime::from_us(40_000_000));
//! let diagnosis = Diagnosis::of(&player, None).unwrap();
//! assert_eq!(diagnosis.settings(&player, Lang::En)[0].pointer, "/router/dns/ttl_us");
//! ```

mod advice;
pub(crate) mod allowed;
mod chain;
mod in_force;
mod kubernetes;
mod settings;
#[cfg(test)]
mod tests;

use ha_lab_engine::explain::Outage;
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Fault, MachineId, Micros};
use ha_lab_systems::ha::program::Hold;
use ha_lab_systems::measure::{Cause, ReachedLimit, SplitBrain};
use ha_lab_text::why::{self, Wait};
use ha_lab_text::{Lang, Names, duration, limit};

#[doc(hidden)]
pub use self::advice::{Advice, AdviceSearch, Offer, RunResult};
use self::in_force::InForce;
pub use self::settings::Setting;
pub(crate) use self::settings::timeouts;
use self::settings::{Form, MAX_SETTINGS};

/// The explanation of one outage, or of one split brain.
#[derive(Clone, Debug)]
pub struct Diagnosis {
    outage: Outage,
    /// What the service waited for, longest first. The durations add up to the outage. Empty only for a split brain.
    waits: Vec<(Wait, Micros)>,
    /// The machines that the outage's fault hit, as a bit set.
    hit: u32,
    /// The split brain that is explained. `outage` then has its times and its fault.
    split_brain: Option<SplitBrain>,
    /// The first limit of the simulator that the run has reached.
    limit: Option<ReachedLimit>,
    /// A node that the real program's rules keep from ending the outage.
    hold: Option<(MachineId, Hold)>,
    /// The settings during the outage, if they are not those of the scenario.
    in_force: Option<InForce>,
}

impl Diagnosis {
    /// Explains the outage with this index, or else the current or last one. Returns `None` if there has been none.
    pub fn of(player: &Player, index: Option<usize>) -> Option<Self> {
        let outage = Outage::at_playhead(player, index)?;
        let limit = player.metrics_recorder().reached_limits().first().copied();
        Some(Self {
            waits: outage.waits(player),
            hit: outage.hit(player),
            hold: outage.hold(player),
            in_force: InForce::during(&outage, player),
            outage,
            split_brain: None,
            limit,
        })
    }

    /// Explains the current or last split brain. Returns `None` if there has been none.
    #[doc(hidden)]
    pub fn of_split_brain(player: &Player) -> Option<Self> {
        let recorder = player.metrics_recorder();
        let split = recorder.split_brain_now().or(recorder.split_brains().last().copied())?;
        let outage = Outage::of_split_brain(player, &split);
        let limit = recorder.reached_limits().first().copied();
        let (hit, in_force) = (outage.hit(player), InForce::during(&outage, player));
        Some(Self { waits: Vec::new(), hit, outage, split_brain: Some(split), limit, hold: None, in_force })
    }

    /// Returns a warning if the run has reached a limit of the simulator, which may be the real cause.
    #[doc(hidden)]
    pub fn limit_warning(&self, names: &Names, lang: Lang) -> Option<String> {
        self.limit.map(|reached| limit::reached(lang, &reached, names))
    }

    /// Returns the settings behind the longest wait, the most important first.
    pub fn settings(&self, player: &Player, lang: Lang) -> Vec<Setting> {
        self.settings_in(player, None, lang)
    }

    /// Like [`Self::settings`], but in a `challenge` only those whose change it allows.
    #[doc(hidden)]
    pub fn settings_in(&self, player: &Player, challenge: Option<&Step>, lang: Lang) -> Vec<Setting> {
        let form = self.form(player, challenge, lang);
        form.settings(&self.rules(&form)[0])
            .filter_map(|setting| self.in_run(setting, player))
            .take(MAX_SETTINGS)
            .collect()
    }

    fn form<'a>(&'a self, player: &'a Player, challenge: Option<&'a Step>, lang: Lang) -> Form<'a> {
        Form::of(self.in_force.as_ref().map_or(player.scenario(), |in_force| &in_force.scenario), challenge, lang)
    }

    /// Returns a setting of the form with an alternative that can take the place of the run's scenario.
    fn in_run(&self, setting: Setting, player: &Player) -> Option<Setting> {
        match &self.in_force {
            Some(in_force) => in_force.rebase(setting, player.scenario()),
            None => Some(setting),
        }
    }

    /// Returns the rules of each wait, or else those of a split brain.
    fn rules(&self, form: &Form) -> Vec<Vec<settings::Rule>> {
        match self.split_brain {
            Some(_) => vec![settings::SPLIT_BRAIN.to_vec()],
            None => self.waits.iter().map(|(wait, _)| form.rules(*wait, &self.outage)).collect(),
        }
    }

    /// Returns a limited number of changes that might help, those for the longest wait first, and that wait's first two in one.
    fn candidates(
        &self,
        player: &Player,
        challenge: Option<&Step>,
        lang: Lang,
        most: usize,
    ) -> (Vec<Setting>, Option<Setting>) {
        let form = self.form(player, challenge, lang);
        let (rules, mut found) = (self.rules(&form), Vec::<Setting>::new());
        for setting in
            rules.iter().flat_map(|rules| form.settings(rules)).filter_map(|setting| self.in_run(setting, player))
        {
            if found.iter().all(|known| known.alternative.scenario != setting.alternative.scenario) {
                found.push(setting);
            }
            if found.len() == most {
                break;
            }
        }
        (found, form.first_two_together(&rules[0]).and_then(|setting| self.in_run(setting, player)))
    }

    /// Returns the settings behind all waits, those of the longest first. Each comes with its wait's part of the outage, as a text.
    pub(crate) fn ranked_settings(
        &self,
        player: &Player,
        challenge: Option<&Step>,
        lang: Lang,
    ) -> Vec<(Setting, String)> {
        let form = self.form(player, challenge, lang);
        let each = |(wait, us): &(Wait, Micros)| {
            let share = why::share(lang, *wait, *us, self.outage.length_us());
            let rules = form.rules(*wait, &self.outage);
            form.settings(&rules)
                .filter_map(|setting| self.in_run(setting, player))
                .take(MAX_SETTINGS)
                .map(|setting| (setting, share.clone()))
                .collect::<Vec<_>>()
        };
        self.waits.iter().flat_map(each).collect()
    }

    /// Returns three sentences: the cause, the longest phase, and its `settings`.
    pub fn sentences(&self, settings: &[Setting], names: &Names, lang: Lang) -> [String; 3] {
        let Outage { cause, fault, started, shard, is_ongoing, .. } = self.outage;
        let length_us = self.outage.length_us();
        let cause = match fault {
            Some((at, Fault::PowerLoss(_))) if let Some(zones) = names.whole_zones(self.hit) => {
                why::zone_down_at(lang, at, &zones, names)
            }
            Some((at, fault)) if cause != Cause::FalseAlarm => why::fault_at(lang, at, &fault, names),
            _ => why::without_fault(lang, started, cause),
        };
        let named: Vec<_> = settings.iter().map(|setting| (setting.name, setting.value.as_str())).collect();
        if let Some(split) = &self.split_brain {
            let settings =
                if named.is_empty() { why::no_setting_prevents(lang).into() } else { why::settings(lang, &named) };
            return [cause, why::split_brain(lang, split, length_us, names), settings];
        }
        let mut longest = why::longest(lang, self.waits[0], length_us, is_ongoing, shard);
        // The outage may be one of several in its incident, or concern only the probes of one shard.
        if let Some(us) = self.outage.incident_us.filter(|us| duration(lang, *us) != duration(lang, length_us)) {
            longest += &why::in_incident(lang, us, is_ongoing);
        }
        if let Some((node, hold)) = self.hold {
            longest += if lang == Lang::En { " " } else { "" };
            longest += &ha_lab_text::program::hold(lang, &names.name(lang, node), hold, names);
        }
        [cause, longest, why::settings(lang, &named)]
    }
}
