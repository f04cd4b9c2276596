//! The panel beside the stage that answers "Why?". It pauses the run while it is open, and doesn't move the playhead.
//!
//! The replays get a part of every frame, and each part of the answer appears when it is established.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::why::Cause;
use ha_lab_view::analysis::answer::AnswerSearch;
use yew::Html;

use super::answer_view;
use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, MainView, Slot, Slots, Why};

/// The real time per frame that the replays may take. Nothing else moves while the panel is open.
const SEARCH_BUDGET_MS: f64 = 40.0;

#[derive(Default)]
pub struct AnswerPanel {
    /// The search while the panel is open, if there is a harm.
    pub(super) search: Option<AnswerSearch>,
    /// The chain of events, while it is expanded.
    pub(super) chain: Option<Vec<Cause>>,
    /// Whether the run continues when the panel closes.
    pub(super) was_playing: bool,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Explains another harm.
    Ask(HarmKind),
    /// Compares the run with a replay that leaves out the cause with this index.
    ReplayWithout(usize),
    /// Applies the repair with this index, and plays.
    Repair(usize),
    /// Compares the run with the offer that has this index.
    Try(usize),
    ToggleChain,
    /// Goes to the event with this number, in the log and on the stage.
    ShowEvent(u64),
    ShowDiagram,
}

impl Feature for AnswerPanel {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let Some(answer) = self.search.as_ref().map(|search| search.answer().clone()) else { return Vec::new() };
        let effects = match msg {
            Msg::Ask(kind) => {
                self.ask(Some(kind), lab);
                browser::focus(answer_view::BODY);
                return Vec::new();
            }
            Msg::ToggleChain => {
                self.chain =
                    answer.diagnosis.filter(|_| self.chain.is_none()).map(|diagnosis| diagnosis.chain(lab.player()));
                return Vec::new();
            }
            Msg::ReplayWithout(index) => match answer.replay_without(lab.player(), &answer.needed()[index]) {
                Some(runs) => vec![Effect::CompareReplays(Box::new(runs))],
                None => vec![Effect::Notify(ha_lab_text::analysis::why::causes::texts(lab.lang()).no_replay.into())],
            },
            Msg::Repair(index) => {
                answer.repairs.unwrap_or_default().swap_remove(index).actions.into_iter().map(Effect::Act).collect()
            }
            Msg::Try(index) => {
                let change = answer.advice.offers[index].setting.alternative.clone();
                vec![Effect::CompareChange(Box::new(change), Some(answer.advice.until))]
            }
            Msg::ShowEvent(order) => vec![Effect::Why(Why::Event(order))],
            Msg::ShowDiagram => vec![Effect::Highlight(None), Effect::ShowMainView(MainView::Spacetime)],
        };
        self.was_playing = matches!(msg, Msg::Repair(_));
        [vec![Effect::CloseDialog], effects].concat()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match (event, &mut self.search) {
            (Event::DialogChanged, _) if lab.dialog() == Some(Dialog::Why) => {
                self.was_playing |= lab.pace().playing;
                lab.pause();
                self.ask(lab.asked_harm(), lab);
            }
            (Event::DialogChanged, _) => {
                let closed = std::mem::take(self);
                if closed.was_playing {
                    lab.play();
                }
            }
            (Event::Frame { .. }, Some(search)) if !search.is_done() => {
                let (before, deadline_ms) = (progress(search), browser::now_ms() + SEARCH_BUDGET_MS);
                search.advance(&mut || browser::now_ms() > deadline_ms);
                if progress(search) != before {
                    lab.request_render();
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn is_busy(&self, _: &Lab) -> bool {
        self.search.as_ref().is_some_and(|search| !search.is_done())
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::Dialog(Dialog::Why) => Some(answer_view::panel(self, lab, link, slots)),
            Slot::PictureMarks => Some(answer_view::marks(&self.search.as_ref()?.answer(), lab)),
            _ => None,
        }
    }
}

impl AnswerPanel {
    fn ask(&mut self, kind: Option<HarmKind>, lab: &Lab) {
        let harm = match kind {
            Some(HarmKind::Outage) => lab.shown_outage().map(Harm::Outage),
            Some(kind) => Harm::last(lab.player(), kind),
            None => Harm::recent(lab.player()).into_iter().next(),
        };
        self.search = harm.map(|harm| AnswerSearch::new(lab.player(), harm, lab.challenge(), lab.lang()));
        self.chain = None;
    }
}

/// Returns a value that changes whenever a part of the answer appears.
fn progress(search: &AnswerSearch) -> ([bool; 4], usize) {
    let answer = search.answer();
    (
        [answer.account.is_empty(), answer.diagnosis.is_some(), answer.repairs.is_some(), search.is_done()],
        answer.advice.offers.len(),
    )
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::SimTime;

    use super::*;

    fn asked(name: &str, seconds: u64, kind: HarmKind) -> (AnswerPanel, Lab) {
        let (mut feature, mut lab) = (AnswerPanel::default(), Lab::with_builtin(name));
        lab.seek_silently(SimTime::from_us(seconds * 1_000_000));
        lab.ask_why(Why::Harm(Some(kind)));
        feature.on_event(&Event::DialogChanged, &mut lab, &Link::noop());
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
            assert!(lab.dialog() == Some(Dialog::Why) && feature.is_busy(&lab) && offers(&feature) == 0, "{name}");
            lab.mark_rendered();
            feature.on_event(&Event::Frame { played: false }, &mut lab, &Link::noop());
            assert!(lab.dirty() && !feature.is_busy(&lab) && offers(&feature) > 0, "{name}");
            assert_eq!(lab.player().now().us(), seconds * 1_000_000);
        }
    }

    #[test]
    fn closing_the_dialog_ends_the_simulations() {
        let (mut feature, mut lab) = asked("dns-long-ttl", 40, HarmKind::Outage);
        lab.set_dialog(None);
        feature.on_event(&Event::DialogChanged, &mut lab, &Link::noop());
        assert!(!feature.is_busy(&lab));
    }
}
