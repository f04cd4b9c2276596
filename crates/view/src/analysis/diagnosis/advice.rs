//! The changes that were simulated: which of them help, which are the best, and what each did.
//!
//! A change is judged by the harm that is explained. Its numbers are those of the whole run, which `halab run` reports too.

use ha_lab_engine::causes::HarmKind;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::{OperationState, Share};
use ha_lab_systems::sort;
use ha_lab_text::Lang;
use ha_lab_text::analysis::advice::{self as say, Cost, Effect, SideEffect};

use super::search::MAX_EVENTS;
use super::{AdviceSearch, Diagnosis, Setting};

/// The most changes that are shown at first. The others are behind the line that sums them up.
const MAX_OFFERS: usize = 3;
/// A gain of less than one part in this many is noise, because any change shifts when heartbeats and health checks are due.
const NOISE_PARTS: u64 = 10;
/// The downtime by which two runs can differ in addition, through the few requests at an outage's edges.
const NOISE_US: Micros = 500_000;

/// The changes that were simulated.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Advice {
    /// The changes that help most, the best first. Each changes another setting.
    pub offers: Vec<Offer>,
    /// The other changes that were simulated, those that help first.
    pub others: Vec<Offer>,
    /// The end of the simulated runs, which all start at time zero.
    pub until: SimTime,
    /// The number of changes that were simulated to that end.
    pub simulated: usize,
    /// Whether a limit stopped a run or the search, so that a change that helps may have been missed.
    pub is_incomplete: bool,
    /// The first limit of the simulator that stopped a run.
    pub limit_reached: Option<Limit>,
}

/// A change, with its result.
#[derive(Clone, Debug, PartialEq)]
pub struct Offer {
    /// The setting, with the changed scenario.
    pub setting: Setting,
    /// The arguments of `--set` that make the change, each as `key=value`.
    pub set: Vec<String>,
    /// The result of the unchanged run.
    pub before: RunResult,
    /// The result with the change.
    pub after: RunResult,
    /// The harm that the change does, which rules it out. Other runs are tried only for a change that would be shown.
    pub side_effect: Option<SideEffect>,
    pub(super) harm: HarmKind,
    pub(super) scope: Scope,
    pub(super) spares_machines: bool,
    /// Whether its gain holds with other seeds. That is tried only for a change that would be shown.
    pub(super) holds: Option<bool>,
}

/// What the numbers of the unchanged run cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    /// Just the harm that is explained.
    Harm,
    /// More than that, up to the playhead.
    Run,
    /// The run up to another time.
    Until(SimTime),
}

/// The metrics of a run, from its start to [`Advice::until`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunResult {
    /// The availability, as the status shows it.
    pub availability: Option<Share>,
    /// The number of acknowledged writes that were lost.
    pub lost_writes: u64,
    /// The time with a split brain of the data.
    pub split_brain_us: Micros,
    /// The time with a split brain of the virtual IP.
    pub vip_split_brain_us: Micros,
    /// The number of stale reads.
    pub stale_reads: u64,
    /// The further writes that are lost if the newer master wins a split brain that goes on.
    pub(super) writes_at_risk: u64,
    /// Whether one of the lost writes is the user's own.
    pub(super) loses_own_write: bool,
    /// The number of the user's writes that failed or got no answer.
    pub(super) unacknowledged_writes: usize,
    /// What became of the read that is explained.
    pub(super) read: Option<OperationState>,
    pub(super) failovers: usize,
    /// The scheduled faults that found nothing to hit.
    pub(super) skipped_faults: usize,
    /// Whether the service is down at the end.
    pub(super) is_down: bool,
    /// The share of requests that were served, among those with an outcome.
    pub(super) served_ppb: u64,
    /// The downtime, the time with a split brain, or the number of lost writes or stale reads, whichever is explained.
    pub(super) amount: u64,
    /// The part of that amount in the period that is explained.
    pub(super) explained: u64,
}

impl RunResult {
    /// Returns the downtime.
    pub fn downtime_us(self) -> Micros {
        self.availability.map_or(0, |share| share.all - share.good)
    }
}

impl Advice {
    /// Returns the advice on the current or last outage, or `None` if there has been none. It simulates everything at once.
    pub fn of(player: &Player, lang: Lang) -> Option<Self> {
        Some(AdviceSearch::new(player, &Diagnosis::of(player, None)?, None, lang).finish())
    }

    /// Returns the line below the offers, which sums up [`Self::others`], or says why no change could be simulated.
    pub fn verdict(&self, lang: Lang) -> Option<String> {
        if self.simulated == 0 {
            let too_long = || self.is_incomplete.then(|| say::limit_reached(lang, MAX_EVENTS));
            return self.limit_reached.map(|limit| say::none_verified(lang, limit)).or_else(too_long);
        }
        let effect = match self.others.iter().filter(|other| other.helps()).count() {
            0 if self.others.is_empty() => return None,
            0 if self.others.iter().any(|other| other.side_effect.is_some() && other.has_gain()) => Effect::Harmful,
            0 if self.others.iter().any(|other| other.saved() * 100 > other.before.explained) => Effect::Little,
            0 => Effect::None,
            helped => Effect::Helped(helped),
        };
        let verdict = say::others(lang, self.others.len(), effect, !self.offers.is_empty());
        Some(if self.is_incomplete { say::with_untried(lang, &verdict) } else { verdict })
    }

    /// Whether a change would be among the offers, if its gain held.
    pub(super) fn would_show(&self, offer: &Offer) -> bool {
        let mut better = self.offers.iter().filter(|other| other.rank() <= offer.rank());
        offer.helps()
            && better.clone().count() < MAX_OFFERS
            && better.all(|other| other.setting.pointer != offer.setting.pointer)
    }

    /// Adds a change, and chooses the best ones again.
    pub(super) fn add(&mut self, offer: Offer) {
        let mut all: Vec<Offer> = self.offers.drain(..).chain(self.others.drain(..)).chain([offer]).collect();
        sort::by_key(&mut all, Offer::rank);
        self.simulated = all.len();
        for offer in all {
            let is_new = self.offers.iter().all(|better| better.setting.pointer != offer.setting.pointer);
            if offer.holds == Some(true) && is_new && self.offers.len() < MAX_OFFERS {
                self.offers.push(offer);
            } else {
                self.others.push(offer);
            }
        }
    }

    /// Whether a setting needs no other value: it has removed the harm or half of an outage, or it is a timer that helps. An ever
    /// shorter timeout would always win, because one run doesn't show its false alarms.
    pub(super) fn has_settled(&self, pointer: &str) -> bool {
        let mut helpful =
            self.offers.iter().chain(&self.others).filter(|it| it.setting.pointer == pointer && it.helps());
        helpful.any(|it| {
            let tolerated = if it.harm == HarmKind::Outage { it.before.explained / 2 } else { 0 };
            pointer.ends_with("_us") || it.after.explained <= tolerated
        })
    }
}

impl Offer {
    /// Describes what the change did in the simulation.
    pub fn gain(&self, lang: Lang) -> String {
        let both @ [before, after] = [self.before, self.after];
        let gain = match self.harm {
            HarmKind::Outage => say::downtime(lang, both.map(RunResult::downtime_us)),
            HarmKind::LostWrites => say::lost_writes(lang, both.map(|run| run.lost_writes)),
            HarmKind::SplitBrain => say::split_brain(lang, both.map(|run| run.split_brain_us)),
            HarmKind::VipSplitBrain => say::split_brain(lang, both.map(|run| run.vip_split_brain_us)),
            HarmKind::CopiesDiffer => say::differing_keys(lang, both.map(|run| run.amount)),
            HarmKind::StaleRead if before.read.is_none() => say::stale_reads(lang, both.map(|run| run.stale_reads)),
            HarmKind::StaleRead if after.read == Some(OperationState::Stale) => say::still_stale(lang).into(),
            HarmKind::StaleRead => say::fresh_read(lang, after.read == Some(OperationState::Served)).into(),
        };
        let mut gain = match self.scope {
            _ if after.amount == 0 && !matches!(self.harm, HarmKind::Outage | HarmKind::StaleRead) => gain,
            Scope::Harm => gain,
            Scope::Run => say::in_run(lang, &gain, None),
            Scope::Until(until) => say::in_run(lang, &gain, Some(until.us())),
        };
        let saved_elsewhere = before.amount.saturating_sub(after.amount) - self.saved();
        if let Some(effect) = self.side_effect.filter(|_| self.has_gain()) {
            return say::with_side_effect(lang, &gain, effect);
        }
        if !self.helps() && saved_elsewhere > self.saved().max(before.explained / NOISE_PARTS) {
            gain = say::at_another_time(lang, &gain);
        }
        if self.holds == Some(false) {
            gain = say::by_luck(lang, &gain);
        }
        if self.helps() && self.spares_machines {
            gain = say::if_spared(lang, &gain);
        }
        say::with_costs(lang, &gain, &self.costs())
    }

    /// Returns how much of the explained harm the change removes. What it only moves to another time doesn't count.
    fn saved(&self) -> u64 {
        let Self { before, after, .. } = self;
        before.explained.saturating_sub(after.explained).min(before.amount.saturating_sub(after.amount))
    }

    fn helps(&self) -> bool {
        self.has_gain() && self.side_effect.is_none()
    }

    /// Whether the gain is more than noise: over a tenth of a downtime or of a split brain of the data, or over half of another harm.
    fn has_gain(&self) -> bool {
        let Self { before, after, .. } = self;
        let is_clear = match self.harm {
            // An outage's edges lie between two requests, so they can move although no request fares better.
            HarmKind::Outage => self.saved() * NOISE_PARTS > before.explained && after.served_ppb > before.served_ppb,
            HarmKind::SplitBrain => self.saved() * NOISE_PARTS > before.explained,
            // These counts vary more, with the few requests that are in flight. A longer VRRP timeout always saves a little.
            HarmKind::LostWrites | HarmKind::StaleRead | HarmKind::VipSplitBrain | HarmKind::CopiesDiffer => {
                self.saved() * 2 > before.explained
            }
        };
        is_clear && self.holds != Some(false) && after.availability.is_some() == before.availability.is_some()
    }

    /// Whether the amounts of another seed confirm the gain. The change has to save a third of the share that it saves here, or
    /// be as good as here: a harm that takes bad luck doesn't happen with every seed.
    pub(super) fn is_confirmed_by(&self, [before, after]: [u64; 2]) -> bool {
        let [own_before, saved] = [self.before.amount, self.saved()].map(u128::from);
        let saves = 3 * u128::from(before.saturating_sub(after)) * own_before >= u128::from(before) * saved;
        saves && after <= before
            || after <= self.after.amount + self.saved() / NOISE_PARTS && after <= before + self.saved() / NOISE_PARTS
    }

    /// Whether the user's read is fresh at the price of one of their writes.
    fn fails_own_write(&self) -> bool {
        self.before.read.is_some() && self.after.unacknowledged_writes > self.before.unacknowledged_writes
    }

    /// Returns the other harms that the change makes worse.
    fn costs(&self) -> Vec<Cost> {
        let Self { before, after, harm, .. } = self;
        let mut costs = Vec::new();
        if *harm == HarmKind::LostWrites && after.loses_own_write && self.helps() {
            costs.push(Cost::OwnWrite);
        }
        if self.fails_own_write() {
            costs.push(Cost::UnacknowledgedWrite);
        }
        if *harm != HarmKind::LostWrites && after.lost_writes > before.lost_writes {
            costs.push(Cost::LostWrites(after.lost_writes - before.lost_writes));
        }
        if after.writes_at_risk > before.writes_at_risk {
            costs.push(Cost::WritesAtRisk(after.writes_at_risk));
        }
        let more_split_us = after.split_brain_us.saturating_sub(before.split_brain_us);
        if *harm != HarmKind::SplitBrain && more_split_us > before.split_brain_us / NOISE_PARTS {
            costs.push(Cost::SplitBrain(more_split_us));
        }
        // Stale reads are random events, so their count varies by about its square root.
        let more_stale = after.stale_reads.saturating_sub(before.stale_reads);
        if *harm != HarmKind::StaleRead && more_stale > before.stale_reads / 2 + 3 * before.stale_reads.isqrt() {
            costs.push(Cost::StaleReads(more_stale));
        }
        let more_down_us = after.downtime_us().saturating_sub(before.downtime_us());
        if *harm != HarmKind::Outage && more_down_us > before.downtime_us() / NOISE_PARTS + NOISE_US {
            costs.push(Cost::Downtime);
        }
        costs
    }

    /// Returns a key that is lowest for the best change. Gains that differ only by noise keep the order of the search.
    ///
    /// A change that causes lost writes or a split brain, or more than doubles them, comes after the other helpful ones, because a
    /// shorter outage is rarely worth that. A setting whose purpose is this trade, such as unclean election, keeps its place.
    fn rank(&self) -> (bool, bool, u64) {
        let Self { before, after, .. } = self;
        let doomed = |run: &RunResult| run.lost_writes + run.writes_at_risk;
        let endangers_data = doomed(after) > 2 * doomed(before) || after.split_brain_us > 2 * before.split_brain_us;
        let fails_read = before.read.is_some() && after.read != Some(OperationState::Served) || self.fails_own_write();
        // Another timeout avoids only this fault's loss, and protects no write from the next one.
        let fails_write =
            self.harm == HarmKind::LostWrites && (after.loses_own_write || self.setting.is_failure_timeout());
        let remaining = ((before.explained - self.saved()) * NOISE_PARTS).div_ceil(before.explained.max(1));
        (!self.helps(), endangers_data && !self.setting.trades_data() || fails_read || fails_write, remaining)
    }
}
