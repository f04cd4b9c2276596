//! The stage of the paper's Raft. It takes the place of the usual stage and of the footer.

mod messages;
#[cfg(test)]
mod page_tests;
mod sequence;
mod servers;
mod tools;

use ha_lab_engine::families::paper_raft::{PaperRaft, SafetyRule};
use ha_lab_engine::scenario::{Action, STEP_US};
use ha_lab_sim::SimTime;
use ha_lab_text::families::paper_raft::board::texts;
use ha_lab_text::text;
use ha_lab_view::families::OwnStageView;
use ha_lab_view::families::paper_raft::{Board, LogsForm, Narration, toggle_by_hand, toggle_rule};
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Key, Lab, Link, Page, Shortcut, Slot, Slots};
use crate::widgets::notice::notice;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::text::localized;

const STYLES: &str = include_str!("../../../../../assets/styles/paper-raft.css");

#[derive(Default)]
pub struct RaftStage {
    /// The logs that are being edited, and why they were refused.
    form: Option<(LogsForm, Option<String>)>,
    steps: sequence::Steps,
    /// The time that Next step has led to, until the user takes a step of their own.
    replayed_to: Option<SimTime>,
    /// Whether a step may have removed the button that had the focus.
    has_stepped: bool,
}

#[derive(Clone)]
pub enum Msg {
    Select(u64),
    /// Goes back one step.
    Back,
    /// Goes on to the step at this time.
    Forward(SimTime),
    ToggleByHand,
    ToggleSequence,
    Sequence(crate::widgets::sequence::Msg),
    ShowRules,
    ToggleRule(SafetyRule),
    ToggleForm,
    TypeLog(usize, String),
    TypeTerm(String),
    TypeLeader(String),
    AddServer,
    RemoveServer,
    ApplyForm,
}

impl Feature for RaftStage {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let (scenario, now, shown) = (lab.player().scenario(), lab.player().now(), lab.own_stage_view());
        match (msg, &mut self.form) {
            (Msg::Select(id), _) => {
                lab.set_own_stage_view(OwnStageView { message: (shown.message != Some(id)).then_some(id), ..shown });
            }
            (Msg::Back, _) => return self.way_back(lab).into_iter().collect(),
            (Msg::Forward(to), _) => {
                self.replayed_to = Some(to);
                return vec![Effect::JumpTo(to)];
            }
            (Msg::ToggleSequence, _) => {
                lab.set_own_stage_view(OwnStageView { toggles_sequence: !shown.toggles_sequence, ..shown });
            }
            (Msg::Sequence(crate::widgets::sequence::Msg::Select(at)), _) => {
                lab.pause();
                return vec![Effect::JumpTo(at)];
            }
            (Msg::ShowRules, _) => {
                self.form = None;
                lab.set_own_stage_view(OwnStageView { shows_rules: !shown.shows_rules, ..shown });
            }
            (Msg::ToggleRule(rule), _) => {
                return vec![Effect::Reconfigure(Box::new(toggle_rule(scenario, rule))), Effect::Seek(now)];
            }
            (Msg::ToggleByHand, _) => {
                return vec![Effect::LoadUndoably(Box::new(toggle_by_hand(scenario)), texts(lab.lang()).by_hand)];
            }
            (Msg::ToggleForm, Some(_)) => self.form = None,
            (Msg::ToggleForm, None) => {
                self.form = LogsForm::of(scenario, lab.names()).map(|form| (form, None));
                lab.set_own_stage_view(OwnStageView { shows_rules: false, ..shown });
            }
            (Msg::TypeLog(server, text), Some((form, _))) => form.logs[server].1 = text,
            (Msg::TypeTerm(text), Some((form, _))) => form.term = text,
            (Msg::TypeLeader(text), Some((form, _))) => form.leader = text,
            (Msg::AddServer, Some((form, _))) => form.add_server(),
            (Msg::RemoveServer, Some((form, _))) => _ = form.logs.pop(),
            (Msg::ApplyForm, Some((form, error))) => match form.apply(scenario, lab.lang()) {
                Ok(changed) => {
                    self.form = None;
                    return vec![Effect::LoadUndoably(Box::new(changed), texts(lab.lang()).edit_logs)];
                }
                Err(why) => *error = Some(why),
            },
            (Msg::Sequence(_), _) | (_, None) => {}
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::Seeked | Event::Rendered | Event::LayoutChanged) {
            if shows_sequence(lab) { self.steps.refresh(lab) } else { self.steps = sequence::Steps::default() }
        }
        match event {
            Event::RunReplaced => {
                (self.form, self.replayed_to, self.steps) = Default::default();
                lab.set_own_stage_view(OwnStageView { message: None, ..lab.own_stage_view() });
            }
            Event::Applying(effect) if matches!(**effect, Effect::Act(_)) => self.replayed_to = None,
            Event::Seeked => self.has_stepped = lab.player().scenario().is_by_hand(),
            Event::Rendered
                if std::mem::take(&mut self.has_stepped)
                    && browser::focused().is_none_or(|it| it.tag_name() == "BODY") =>
            {
                browser::focus_in_place(browser::by_id(messages::FIRST_ID).or_else(|| browser::by_id("stage")));
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        let raft = lab.player().scenario().paper_raft()?;
        let narration = || Narration::of(lab.player(), lab.names(), lab.lang());
        match slot {
            Slot::Main => Some(self.stage(raft, &narration(), lab, link)),
            Slot::Footer => Some(html! {}),
            Slot::Announcement => Some(narration().headline.into()),
            _ => None,
        }
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        let is_back = key.name == "u" && lab.page() == Page::Lab && lab.player().scenario().is_by_hand();
        if is_back { Shortcut::Send(Msg::Back) } else { Shortcut::Unhandled }
    }
}

impl RaftStage {
    /// Returns what goes back one step in a run by hand. Only a step that the user has just taken is deleted, so that Next step
    /// leads through a solution again.
    fn way_back(&self, lab: &Lab) -> Option<Effect> {
        let (player, now) = (lab.player(), lab.player().now());
        let (done, ahead) = player.actions().split_at(player.actions_done());
        let has_own_step = done.iter().any(|(_, action)| !matches!(action, Action::CancelScheduled { .. }));
        let is_replaying = !ahead.is_empty() || self.replayed_to == Some(now);
        if !is_replaying && (has_own_step || now == SimTime::ZERO) {
            return lab.can_undo().then_some(Effect::Undo);
        }
        // The scenario's steps before a lesson's task are its starting point.
        let can_leave = now > SimTime::ZERO && (has_own_step || !lab.env().is_lesson);
        can_leave.then(|| Effect::JumpTo(SimTime::from_us(now.us().saturating_sub(STEP_US))))
    }

    fn stage(&self, raft: &PaperRaft, narration: &Narration, lab: &Lab, link: &Link<Msg>) -> Html {
        let board = Board::of(lab.player(), lab.names(), lab.lang());
        let selected = board.messages.iter().find(|message| Some(message.id) == lab.own_stage_view().message);
        html! {
            <main class="stage raft" id="stage" tabindex="-1" data-testid="stage" aria-label={text!(lab.lang(), stage)}>
                <Styles css={STYLES} />
                <div class="r-main">
                    <p class={class_list(&[("sentence", true), ("r-alarm", narration.is_alarm)])} data-testid="caption">
                        { narration.headline.clone() }
                    </p>
                    if !(shows_sequence(lab) && lab.is_sequence_alone()) { { servers::view(&board, selected, lab, &link.effects) } }
                    { tools::row(self, raft, lab, link) }
                    if shows_sequence(lab) { { self.steps.view(lab, link) } }
                    if !lab.env().is_lesson && !lab.is_embedded() && !shows_sequence(lab) {
                        <p class="r-story">{ localized(lab.lang(), &lab.player().scenario().story) }</p>
                    }
                </div>
                <div class="r-side">
                    if let Some((form, error)) = &self.form {
                        { tools::logs_form(form, error.as_deref(), lab, link) }
                    } else if lab.own_stage_view().shows_rules {
                        { tools::rules(raft, lab, link) }
                    } else {
                        { messages::view(&board.messages, selected, raft.by_hand, lab, link) }
                    }
                    if self.form.is_none() && !lab.own_stage_view().shows_rules { { messages::happened(narration, lab) } }
                </div>
                <div class="notices">{ notice(lab, &link.effects) }</div>
            </main>
        }
    }
}

fn shows_sequence(lab: &Lab) -> bool {
    !lab.has_clients() && lab.sequence_place().is_some() != lab.own_stage_view().toggles_sequence
}
