//! The sequence figure of a lesson's step or an embedded lab, whose rows appear as the run plays.

#[cfg(test)]
mod page_tests;

use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_text::sequence::texts;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::sequence::{Figure, Foresight, options};
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::sequence::{LaterRows, Msg, SequenceView};
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/sequence-scene.css");
const ID: &str = "live-sequence";
/// The real time per frame that playing ahead may take.
const BUDGET_MS: f64 = 10.0;

/// The figure. A small frame has one instance, and the full lab another, because they load different groups.
#[derive(Default)]
pub struct LiveSequence<const IS_IN_FRAME: bool>(State);

#[derive(Default)]
struct State {
    /// What the figure, or the one in preparation, is for.
    version: Option<Version>,
    foresight: Option<Foresight>,
    figure: Option<SequenceView>,
    /// The time up to which the figure holds.
    until: SimTime,
}

/// Changes whenever the figure could.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    branch: u32,
    actions: usize,
    lang: Lang,
    step_end: Option<SimTime>,
    hidden: usize,
}

impl Version {
    fn of(lab: &Lab) -> Self {
        let (branch, actions) = (lab.player().branch(), lab.player().actions().len());
        Self { branch, actions, lang: lab.lang(), step_end: lab.step_end(), hidden: lab.drawing().hide.len() }
    }
}

impl<const IS_IN_FRAME: bool> LiveSequence<IS_IN_FRAME> {
    fn is_shown(lab: &Lab) -> bool {
        lab.is_small_frame() == IS_IN_FRAME && lab.sequence_place().is_some() && !lab.has_own_stage()
    }
}

impl<const IS_IN_FRAME: bool> Feature for LiveSequence<IS_IN_FRAME> {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.0.figure.iter_mut().for_each(|figure| figure.update(msg, lab));
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::RunReplaced | Event::Renamed => self.0 = State::default(),
            Event::Frame { .. } if self.is_busy(lab) => self.0.advance(lab),
            Event::Rendered | Event::LayoutChanged if Self::is_shown(lab) => {
                if let Some(figure) = &mut self.0.figure {
                    figure.measure(lab);
                    if lab.env().has_lesson_layout() {
                        figure.fit_height(lab);
                    }
                    figure.follow_playhead(lab, ".sequence-box");
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        Self::is_shown(lab) && !lab.is_seeking() && (self.0.foresight.is_some() || self.0.is_outdated(lab))
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::Sequence && Self::is_shown(lab)).then(|| self.0.view(lab, link))
    }
}

impl State {
    fn is_outdated(&self, lab: &Lab) -> bool {
        self.version != Some(Version::of(lab)) || self.foresight.is_none() && lab.player().now() > self.until
    }

    fn advance(&mut self, lab: &mut Lab) {
        if self.is_outdated(lab) {
            // After an action, the old figure's later rows won't happen.
            let version = Version::of(lab);
            self.figure.take_if(|_| {
                self.version.is_some_and(|old| (old.branch, old.actions) != (version.branch, version.actions))
            });
            (self.version, self.foresight) = (Some(version), Some(Foresight::new(lab.player(), lab.step_end())));
        }
        let deadline_ms = browser::now_ms() + BUDGET_MS;
        let Some(foresight) = self.foresight.take_if(|it| it.advance(|| browser::now_ms() > deadline_ms)) else {
            return;
        };
        let (ahead, choices) = (foresight.player(), options(lab.player(), &lab.drawing()));
        let figure =
            foresight.subject().and_then(|subject| SequenceView::new(ID, ahead, subject, &choices, lab.lang()));
        // Beside the stage, the captions are above the picture already, and a lesson has its own text.
        let has_captions = lab.is_small_frame() && lab.is_sequence_alone();
        let figure = figure.map(|figure| if has_captions { figure.with_captions(ahead) } else { figure });
        let empty = || SequenceView::of_figure(ID, Figure::empty(ahead, &choices, lab.lang()), self.figure.as_ref());
        self.figure = figure.or_else(|| lab.is_small_frame().then(empty));
        self.until = ahead.now().max(lab.player().now());
        lab.request_render();
    }

    fn view(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let is_ready = self.foresight.is_none() && self.version == Some(Version::of(lab));
        let least_height = self.figure.as_ref().filter(|_| lab.env().is_lesson).map(SequenceView::least_height);
        html! {
            <section class="sequence-box" aria-label={texts(lab.lang()).title} tabindex="0" data-testid="sequence-box"
                data-ready={is_ready.to_string()} style={least_height.map(|height| format!("--least-height:{}px", whole(height)))}>
                <Styles css={STYLES} />
                if let Some(figure) = &self.figure {
                    { figure.view(lab, LaterRows::Hidden, link) }
                }
            </section>
        }
    }
}
