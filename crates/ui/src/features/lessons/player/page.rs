//! A lesson's page: the stage, the panels that the step declares, and the lesson's card.
//!
//! The page doesn't scroll. When space runs out, the step's text and the picture do.

use ha_lab_engine::lesson::{ForecastKind, Lesson, Panel, Step, Turn};
use ha_lab_sim::SimTime;
use ha_lab_text::lesson::panel_name;
use ha_lab_text::text;
use ha_lab_view::lesson::{Markup, Playback};
use yew::{Callback, Html, html};

use super::{LessonPlayer, Msg, STYLE, card, has_reader};
use crate::core::{Dialog, Effect, Event, Lab, LessonLayout, Link, MainView, Mode, Page, Slot, Slots, StepData, Tab};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::notice::notice;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::terms::terms_style;
use crate::widgets::{dialog, header};

pub const PAGE_STYLE: &str = include_str!("../../../../../../assets/styles/lesson-page.css");

impl LessonPlayer {
    /// Tells the lab what the lesson hides. `drafted` is the editor's step on the stage, which is drawn like a reader's.
    pub fn apply_layout(&self, lab: &mut Lab, drafted: Option<(&Lesson, &Step)>) {
        let step = self.playback.as_ref().map(Playback::step);
        let data = |playback: &Playback| {
            let step = playback.step();
            // The figure grows with the run that plays on.
            let later = if playback.progress.on_the_way {
                playback.ahead().map(|next| next.snapshot.session.now)
            } else if playback.progress.attempt.is_some() {
                step.turn.as_ref().map(Turn::until)
            } else {
                playback.awaited().or(playback.outcome_time().filter(|_| playback.has_outcome()))
            };
            step_data(&playback.lesson, step, later)
        };
        if let Some(playback) = &self.playback {
            lab.set_lesson_pictures(&playback.lesson.pictures);
        }
        lab.apply_lesson_layout(LessonLayout {
            is_lesson: step.is_some() && has_reader(lab) && lab.page() == Page::Lab,
            has_step: step.is_some(),
            is_read_only: step.is_some_and(|step| is_read_only(lab, step)),
            hides_schedule: lab.env().mode != Mode::Presenter && step.is_some_and(|step| step.challenge.is_none()),
            hides_alarm: self.playback.as_ref().is_some_and(|it| it.is_asking() && !it.step().auto_panels),
            data: self.playback.as_ref().map(data).or(drafted.map(|(lesson, step)| step_data(lesson, step, None))),
        });
    }

    /// Applies a step's declarations once its run is ready.
    pub fn apply_step(&mut self, lab: &mut Lab) {
        let Some(playback) = self.playback.as_ref().filter(|_| !lab.is_seeking()) else { return };
        if self.applied_step.replace(playback.progress.step) == Some(playback.progress.step) {
            return;
        }
        let step = playback.step();
        lab.show_whole(false);
        if let Some(machine) = step.select.and_then(|target| lab.player().run().resolve(target).ok()) {
            lab.select_on_stage(machine);
        }
        let subject = step
            .subject
            .iter()
            .filter_map(|subject| Some((lab.player().run().resolve(subject.machine).ok()?, subject.shows.clone())));
        let (mut subject, config) = (subject.collect::<Vec<_>>(), lab.player().world().config());
        // The reader picks one of the data nodes, so none may be hidden in a collapsed card.
        let picks_machine = step.forecast().is_some_and(|forecast| forecast.of != ForecastKind::Availability);
        if subject.is_empty() && picks_machine && config.has_tiers() {
            subject.extend(config.layout.data.iter().map(|node| (*node, String::new())));
        }
        lab.point_at(subject);
        self.seeks_subject = true;
        let has_diagram = step.panels().contains(&Panel::Diagram);
        lab.set_main_view(if has_diagram { MainView::Spacetime } else { MainView::Stage });
        self.effects.extend(step.calculator.clone().map(|model| Effect::Publish(Event::ModelShown(model))));
        lab.request_render();
    }

    /// Finds the marked events of the current step, or else of the editor's.
    pub fn follow_marks(&mut self, lab: &mut Lab, drafted: Option<&Step>) {
        self.marks.follow(lab, self.playback.as_ref().map(Playback::step).or(drafted));
    }

    /// Whether the lesson's page leaves a slot empty: other narrators, and a status that the step doesn't declare.
    pub fn suppresses(&self, slot: Slot, lab: &Lab) -> bool {
        let Some(playback) = self.playback.as_ref().filter(|_| lab.env().is_lesson) else { return false };
        match slot {
            Slot::Caption => !lab.shows_all_controls() || playback.is_asking(),
            Slot::Status => !lab.shows_all_controls() && !playback.step().panels().contains(&Panel::Status),
            _ => false,
        }
    }
}

fn has_footer(lab: &Lab, step: &Step) -> bool {
    lab.has_clients() && (lab.shows_all_controls() || step.panels().contains(&Panel::Timeline))
}

/// Whether the cards have no buttons. Without playback controls, an action would have no visible effect.
fn is_read_only(lab: &Lab, step: &Step) -> bool {
    !has_footer(lab, step) && step.challenge.is_none() && step.task.is_none()
}

/// Returns what a step shows of the data. `later` is the time to which its run plays on.
fn step_data(lesson: &Lesson, step: &Step, later: Option<SimTime>) -> StepData {
    let panels = step.panels();
    StepData {
        markup: Markup::of(lesson),
        shows_logs: panels.contains(&Panel::Writes),
        has_auto_panels: step.auto_panels,
        can_play: panels.contains(&Panel::Timeline),
        has_task: step.task.is_some(),
        has_choices: step.question.is_some() || step.turn.is_some(),
        sequence: step.sequence().map(|place| (place, later.unwrap_or(step.snapshot.session.now))),
    }
}

pub fn view(state: &LessonPlayer, lab: &Lab, playback: &Playback, link: &Link<Msg>, slots: Slots) -> Html {
    let step = playback.step();
    let panels = step.panels();
    let has_footer = has_footer(lab, step);
    // The footer has the status too.
    let below_stage = framed_panels(lab, &panels, (!has_footer).then_some((Panel::Status, Slot::Status)), slots);
    let classes = [
        ("l-page", true),
        ("read-only", is_read_only(lab, step)),
        ("all-controls", lab.shows_all_controls()),
        ("two", lab.twin().is_some()),
    ];
    html! {
        <div class={class_list(&classes)} data-testid="lesson-page"
            data-show={step.show.iter().flatten().map(|panel| panel.name()).collect::<Vec<_>>().join(" ")}
            data-ready={(state.applied_step.is_some() && !lab.is_seeking()).to_string()}>
            <Styles css={STYLE} />
            <Styles css={PAGE_STYLE} />
            { terms_style() }
            <a class="skip" href="#stage">{ text!(lab.lang(), skip_to_stage) }</a>
            { head(state, lab, playback, link) }
            if is_text_only(lab, playback) { { notice(lab, &link.effects) } } else { <div class="l-scene">
                { main_view(lab, &panels, &link.effects, slots) }
                <div class="l-panels">{ state.marks.list(lab) }{ below_stage }{ figure(lab, playback) }</div>
                if has_footer { <div class="l-footer" data-testid="panel-timeline">{ slots.top(Slot::Footer) }</div> }
            </div> }
            { slots.top(Slot::Panel) }
            { dialog::overlays(lab, slots) }
            <div class="sr" role="status" aria-live="polite">{ slots.top(Slot::Announcement) }</div>
        </div>
    }
}

fn head(state: &LessonPlayer, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let (test_id, text, effect) = if state.is_preview {
        ("preview-back", w.back_to_editor, Effect::ShowTab(Tab::Editor))
    } else {
        ("course-open", w.to_course, Effect::Open(Dialog::Course))
    };
    html! {
        <header class="head">
            { header::brand(lab.lang()) }
            { Button { test_id: test_id.into(), text, ..Button::default() }.html(&link.effects, effect) }
            <h1>{ card::title(lab, playback).to_owned() }</h1>
            if !lab.is_embedded() && !state.is_package {
                { Button { test_id: "teach".into(), class: "text quiet l-teach", text: w.for_teachers, pressed: Some(state.is_teaching),
                    ..Button::default() }.html(link, Msg::ToggleTeaching) }
            }
            { header::preferences(lab, &link.effects) }
            { Button { test_id: "lesson-leave".into(), class: "quiet icon", icon: Some(Icon::Cross), title: w.leave, ..Button::default() }
                .html(link, Msg::Close) }
        </header>
    }
}

/// Renders the button that adds the controls which a step leaves out.
pub fn controls_button(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = ha_lab_text::inspector::panel::texts(lab.lang());
    let text = if lab.shows_all_controls() { t.fewer_controls } else { t.all_controls };
    Button { test_id: "all-controls".into(), text, ..Button::default() }.html(effects, Effect::ToggleAllControls)
}

/// Renders the button that opens the whole system, if the step leaves something out.
pub fn whole_button(lab: &Lab, effects: &Callback<Effect>) -> Option<Html> {
    let (pressed, text) = (Some(lab.shows_whole()?), ha_lab_text::stage::drawing::texts(lab.lang()).whole_system);
    let button =
        Button { test_id: "whole-system".into(), class: "text small-text", text, pressed, ..Button::default() };
    Some(button.html(effects, Effect::ToggleWholeSystem))
}

/// Renders the step's figure, except while the run plays to the next step.
pub fn figure(lab: &Lab, playback: &Playback) -> Option<Html> {
    super::figure::view(lab.lang(), playback.step(), Some(lab.player())).filter(|_| !playback.progress.on_the_way)
}

/// Whether the step's text takes the place of the stage. The stage returns while the run plays to the next step.
pub fn is_text_only(lab: &Lab, playback: &Playback) -> bool {
    playback.step().is_text_only
        && !super::narration::replaces_text(lab, playback)
        && !lab.details()
        && !lab.shows_all_controls()
        && lab.main_view() == MainView::Stage
}

/// Renders the stage, or what takes its place.
pub fn main_view(lab: &Lab, panels: &[Panel], effects: &Callback<Effect>, slots: Slots) -> Html {
    let calculator = panels.contains(&Panel::Calculator).then(|| slots.top(Slot::LessonPanel(Panel::Calculator)));
    if let Some(calculator) = calculator.flatten().filter(|_| !lab.shows_all_controls()) {
        return html! {
            <main class="stage" id="stage" tabindex="-1" key="calculator" data-testid="panel-calculator"
                aria-label={panel_name(lab.lang(), Panel::Calculator)}>{ calculator }{ notice(lab, effects) }</main>
        };
    }
    if !lab.has_clients() || lab.shows_all_controls() || lab.twin().is_some() || lab.main_view() == MainView::Spacetime
    {
        return slots.top(Slot::Main).unwrap_or_default();
    }
    html! {
        <main class="stage" id="stage" tabindex="-1" key="picture" data-testid="stage" aria-label={text!(lab.lang(), stage)}>
            if lab.has_alarm_above() { { slots.top(Slot::Alarm) } }
            { slots.top(Slot::Picture) }
            if !lab.is_sequence_alone() {
                <div class="l-below">
                    <ul class="legend l-legend" aria-label={text!(lab.lang(), legend)}>{ slots.top(Slot::Legend) }</ul>
                    if !lab.is_stage_only() { { whole_button(lab, effects) } }
                </div>
            }
            { notice(lab, effects) }
        </main>
    }
}

/// Renders the panels that go below the stage. `extra` is one that may be elsewhere on the page, with its slot.
pub fn framed_panels(lab: &Lab, panels: &[Panel], extra: Option<(Panel, Slot)>, slots: Slots) -> Html {
    let slot = |panel| match panel {
        Panel::Outage | Panel::Writes | Panel::Metrics | Panel::Log | Panel::Node => Some(Slot::LessonPanel(panel)),
        _ => extra.filter(|(other, _)| *other == panel).map(|(_, slot)| slot),
    };
    panels.iter().filter_map(|&panel| Some(framed(lab, panel, slots.top(slot(panel)?)?))).collect()
}

/// Renders a panel, with its name if its content doesn't say what it is.
fn framed(lab: &Lab, panel: Panel, content: Html) -> Html {
    let name = panel_name(lab.lang(), panel);
    let heading = match panel {
        Panel::Log => Some(name.to_owned()),
        Panel::Node => Some(format!("{name} · {}", lab.names().heading(lab.lang(), lab.selected()))),
        _ => None,
    };
    html! {
        <section key={panel.name()} class={format!("l-panel l-{}", panel.name())} data-testid={format!("panel-{}", panel.name())}
            aria-label={name}>
            if let Some(heading) = heading { <h2>{ heading }</h2> }
            { content }
        </section>
    }
}
