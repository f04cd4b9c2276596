//! The answer to "Why?" in the side panel. It doesn't move the playhead.
//!
//! A harm that goes on is explained while the run is paused, and one that is over also while it plays.
//! The replays get a part of every frame, and each part of the answer appears when it is established.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::event_chain::Cause;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_text::Lang;
use ha_lab_view::analysis::why::AnswerSearch;
use yew::Html;

use super::answer_view;
use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, MainView, Slot, Slots, Tab, Why};

/// The real time per frame that the replays may take. Nothing else moves while the run is paused.
const SEARCH_BUDGET_MS: f64 = 40.0;
/// The same while it plays.
const PLAYING_BUDGET_MS: f64 = 6.0;
/// How long a harm has to be over before it is explained during playback, because it may come back.
const SETTLED_US: Micros = 2_000_000;

#[derive(Default)]
pub struct AnswerPanel {
    /// The kind of harm that was asked about, or `None` for the worst.
    kind: Option<HarmKind>,
    /// The state of the run that `search` is about.
    asked_at: Option<Version>,
    /// The search, if there is a harm.
    search: Option<AnswerSearch>,
    /// The chain of events, while it is expanded.
    pub(super) chain: Option<Vec<Cause>>,
    /// Whether the actions that aren't causes are listed, and the changes that aren't offered.
    pub(super) shows_other_actions: bool,
    pub(super) shows_other_changes: bool,
    /// Whether the tab was shown after the last change of the panel.
    was_shown: bool,
    /// Whether asking has paused the run, which then continues when Details closes.
    has_paused: bool,
}

/// Changes whenever an answer could.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    subject: Subject,
    branch: u32,
    actions: usize,
    lang: Lang,
}

#[derive(Clone, Copy, PartialEq)]
enum Subject {
    /// The harm that ended at this time.
    Past(HarmKind, SimTime),
    /// The run at this time, after this many events.
    Present(SimTime, u64),
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Compares the run with a replay that leaves out the action with this index, among the causes and then the others.
    ReplayWithout(usize),
    /// Applies the repair with this index, and plays.
    Repair(usize),
    /// Compares the run with the offer that has this index.
    Try(usize),
    ToggleOtherActions,
    ToggleOtherChanges,
    ToggleChain,
    /// Goes to the event with this number, in the log and on the stage.
    ShowEvent(u64),
    ShowDiagram,
}

impl Feature for AnswerPanel {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let Some(answer) = self.search(lab).map(|search| search.answer().clone()) else { return Vec::new() };
        match msg {
            Msg::ToggleOtherActions => {
                self.shows_other_actions ^= true;
                Vec::new()
            }
            Msg::ToggleOtherChanges => {
                self.shows_other_changes ^= true;
                Vec::new()
            }
            Msg::ToggleChain => {
                self.chain =
                    answer.diagnosis.filter(|_| self.chain.is_none()).map(|diagnosis| diagnosis.chain(lab.player()));
                Vec::new()
            }
            Msg::ReplayWithout(index) => match answer
                .replay_without(lab.player(), &[answer.needed(), answer.others()].concat()[index])
            {
                Some(runs) => vec![Effect::CompareReplays(Box::new(runs))],
                None => vec![Effect::Notify(ha_lab_text::analysis::why::causes::texts(lab.lang()).no_replay.into())],
            },
            Msg::Repair(index) => {
                lab.play();
                answer.repairs.unwrap_or_default().swap_remove(index).actions.into_iter().map(Effect::Act).collect()
            }
            Msg::Try(index) => {
                let change = answer.advice.offers[index].setting.alternative.clone();
                vec![Effect::CompareChange(Box::new(change), Some(answer.advice.until))]
            }
            Msg::ShowEvent(order) => vec![Effect::Why(Why::Event(order))],
            Msg::ShowDiagram => vec![Effect::Highlight(None), Effect::ShowMainView(MainView::Spacetime)],
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::WhyAsked(Why::Harm(kind)) => {
                self.has_paused |= lab.pace().playing;
                lab.pause();
                if std::mem::replace(&mut self.kind, *kind) != *kind || self.is_outdated(lab) {
                    self.ask(lab);
                }
            }
            Event::PanelChanged if !lab.details() => {
                let resumes = self.has_paused && !self.is_outdated(lab) && !lab.is_half();
                *self = Self::default();
                if resumes {
                    lab.play();
                }
            }
            Event::PanelChanged => {
                let was_shown = std::mem::replace(&mut self.was_shown, lab.shows(Tab::Why));
                let has_harm = || self.harm(lab).is_some_and(|harm| !harm.may_be_usual(lab.player()));
                if self.was_shown && !was_shown && lab.pace().playing && !self.is_settled(lab) && has_harm() {
                    self.has_paused = true;
                    lab.pause();
                    self.ask(lab);
                }
            }
            Event::RunReplaced => self.forget(),
            Event::Frame { played: true } => {
                self.has_paused = false;
                if self.asked_at.is_some() && (!lab.shows(Tab::Why) || self.is_outdated(lab)) {
                    self.forget();
                } else if self.is_busy(lab) {
                    self.advance(lab);
                }
            }
            Event::Frame { .. } if self.is_busy(lab) => self.advance(lab),
            _ => {}
        }
        Vec::new()
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        lab.shows(Tab::Why)
            && !lab.is_seeking()
            && !lab.is_scrubbing()
            && (!lab.pace().playing || self.is_settled(lab))
            && (self.is_outdated(lab) || self.search.as_ref().is_some_and(|search| !search.is_done()))
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        match slot {
            Slot::Tab(Tab::Why) => Some(answer_view::view(self, lab, link)),
            Slot::PictureMarks if lab.shows(Tab::Why) => Some(answer_view::marks(&self.search(lab)?.answer(), lab)),
            _ => None,
        }
    }
}

impl AnswerPanel {
    /// Returns the search, if it is about the run as it is now.
    pub(super) fn search(&self, lab: &Lab) -> Option<&AnswerSearch> {
        self.search.as_ref().filter(|_| !self.is_outdated(lab))
    }

    fn is_outdated(&self, lab: &Lab) -> bool {
        self.asked_at != Some(self.version(lab))
    }

    fn is_settled(&self, lab: &Lab) -> bool {
        matches!(self.version(lab).subject, Subject::Past(..))
    }

    fn version(&self, lab: &Lab) -> Version {
        let (player, now) = (lab.player(), lab.player().now());
        // The clients' stale reads are counted up to the playhead, so they are never over.
        let past = self.harm(lab).filter(|harm| !matches!(harm, Harm::StaleReads(..))).and_then(|harm| {
            harm.ended().filter(|ended| now.since(*ended) >= SETTLED_US).map(|ended| Subject::Past(harm.kind(), ended))
        });
        let subject = past.unwrap_or(Subject::Present(now, player.world().events()));
        Version { subject, branch: player.branch(), actions: player.actions().len(), lang: lab.lang() }
    }

    fn harm(&self, lab: &Lab) -> Option<Harm> {
        let asked = self.kind.and_then(|kind| match kind {
            HarmKind::Outage => lab.shown_outage().map(Harm::Outage),
            kind => Harm::last(lab.player(), kind),
        });
        asked.or_else(|| Harm::recent(lab.player()).into_iter().next())
    }

    fn forget(&mut self) {
        *self = Self { was_shown: self.was_shown, ..Self::default() };
    }

    fn ask(&mut self, lab: &mut Lab) {
        self.search = self.harm(lab).map(|harm| AnswerSearch::new(lab.player(), harm, lab.challenge(), lab.lang()));
        (self.asked_at, self.chain) = (Some(self.version(lab)), None);
        lab.request_render();
    }

    fn advance(&mut self, lab: &mut Lab) {
        if self.is_outdated(lab) {
            // The user has moved the playhead or acted, and so no longer expects the run to continue.
            self.has_paused = false;
            self.ask(lab);
        }
        let Some(search) = &mut self.search else { return };
        let budget_ms = if lab.pace().playing { PLAYING_BUDGET_MS } else { SEARCH_BUDGET_MS };
        let (before, deadline_ms) = (progress(search), browser::now_ms() + budget_ms);
        search.advance(&mut || browser::now_ms() > deadline_ms);
        if progress(search) != before {
            lab.request_render();
        }
    }
}

/// Returns a value that changes whenever a part of the answer appears.
fn progress(search: &AnswerSearch) -> ([bool; 4], usize) {
    let answer = search.answer();
    (
        [
            answer.others().iter().any(|other| other.without.is_some()),
            answer.diagnosis.is_some(),
            answer.repairs.is_some(),
            search.is_done(),
        ],
        answer.advice.simulated,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(name: &str, seconds: u64, kind: HarmKind) -> (AnswerPanel, Lab) {
        let (mut feature, mut lab) = (AnswerPanel::default(), Lab::with_builtin(name));
        lab.seek_silently(SimTime::from_us(seconds * 1_000_000));
        lab.ask_why(Why::Harm(Some(kind)));
        feature.on_event(&Event::WhyAsked(Why::Harm(Some(kind))), &mut lab, &Link::noop());
        (feature, lab)
    }

    fn offers(feature: &AnswerPanel) -> usize {
        feature.search.as_ref().expect("an answer").answer().advice.offers.len()
    }

    #[test]
    fn a_change_is_offered_only_after_frames_have_simulated_it() {
        for (name, seconds, kind) in [("dns-long-ttl", 40, HarmKind::Outage), ("split-brain", 20, HarmKind::SplitBrain)]
        {
            let (mut feature, mut lab) = asked(name, seconds, kind);
            assert!(lab.shows(Tab::Why) && feature.is_busy(&lab) && offers(&feature) == 0, "{name}");
            lab.mark_rendered();
            feature.on_event(&Event::Frame { played: false }, &mut lab, &Link::noop());
            assert!(lab.dirty() && !feature.is_busy(&lab) && offers(&feature) > 0, "{name}");
            assert_eq!(lab.player().now().us(), seconds * 1_000_000);
        }
    }

    #[test]
    fn closing_the_panel_ends_the_simulations() {
        let (mut feature, mut lab) = asked("dns-long-ttl", 40, HarmKind::Outage);
        lab.set_details(false);
        feature.on_event(&Event::PanelChanged, &mut lab, &Link::noop());
        assert!(!feature.is_busy(&lab));
    }
}
