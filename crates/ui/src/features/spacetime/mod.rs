//! The space-time diagram, which replaces the stage in the main area and shares its playhead.
//!
//! It is painted on a canvas. For screen readers, the arrow keys step through the events, and each is announced with its text
//! from the log.

mod canvas;
mod gestures;
mod search;
mod view;

use std::rc::Rc;

use ha_lab_text::clock;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::drawing::geometry::Point;
use ha_lab_view::export::figure::FigureKind;
use ha_lab_view::inspector::spacetime::{Category, Hit, Query, RenderStats, Renderer, Spacetime, Spacing};
use yew::Html;

use self::canvas::Canvas;
use self::gestures::{Gesture, PointerInput, PointerPhase, Pointers};
use self::search::SearchInput;
use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, MainView, Slot, Slots};

/// The height that the diagram has until its canvas is measured.
const INITIAL_HEIGHT: f64 = 400.0;

#[derive(Default)]
pub struct Diagram {
    /// The diagram's state, while it is the main view.
    state: Option<State>,
}

impl Feature for Diagram {
    type Msg = Msg;

    fn start(&mut self, lab: &Lab, _: &Link<Msg>) {
        self.state = (lab.main_view() == MainView::Spacetime).then(|| State::new(lab));
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.state.as_mut().map_or_default(|state| state.update(msg, lab))
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match (event, &mut self.state) {
            (Event::MainViewChanged, _) => self.start(lab, link),
            (Event::Paint, Some(state)) => {
                let was_stale = state.is_stale;
                state.paint(lab);
                // The controls depend on what the diagram has opened on.
                if was_stale {
                    lab.request_render();
                }
            }
            (Event::RunReplaced, Some(state)) => state.is_stale = true,
            (Event::Seeked, Some(state)) => state.model.axis.follows = true,
            // Pressing play leaves an old outage for the playhead.
            (Event::Frame { .. }, Some(state)) if !state.is_stale => {
                state.model.axis.follows |=
                    !std::mem::replace(&mut state.was_playing, lab.pace().playing) && lab.pace().playing;
            }
            (Event::LayoutChanged, Some(state)) => state.canvas = None,
            // A notice or a longer legend takes space from the canvas. In a scaled picture, clicks would miss.
            (Event::Rendered, Some(state)) => {
                let has_changed = state.canvas.take_if(|canvas| !canvas.fits()).is_some();
                if has_changed {
                    lab.request_render();
                }
            }
            _ => {}
        }
        // The share dialog exports the part of the diagram that is in view.
        let is_shared = lab.dialog() == Some(Dialog::Share) && matches!(event, Event::DialogChanged | Event::Paint);
        let shared = self.state.as_ref().filter(|state| is_shared && !state.is_stale);
        shared.map(|state| Effect::Publish(Event::DiagramInView(Rc::new(state.model.clone())))).into_iter().collect()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        match slot {
            Slot::Main if !lab.is_stage_only() || lab.env().mode.is_projected() => {
                Some(view::view(self.state.as_ref()?, lab, link))
            }
            _ => None,
        }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Pointer(_) | Msg::Zoom(..) | Msg::Pan(_))
    }
}

/// The diagram's messages. Where a `bool` is a direction, `true` means forward.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    Pointer(PointerInput),
    /// Multiplies the visible range by a factor, around a y coordinate. Without one, it zooms around the playhead or the middle.
    Zoom(f64, Option<f64>),
    /// Scrolls down by this many pixels.
    Pan(f64),
    /// Zooms to the whole run.
    Fit,
    /// Scrolls to the playhead, and follows it.
    Follow,
    /// Spaces the events by time or by order.
    Spacing(Spacing),
    /// Hides or shows a category of messages.
    ToggleCategory(Category),
    /// Seeks to the end of the visible range, to load the messages of a range that is too long for a replay.
    Resimulate,
    /// Selects the next or the previous visible event.
    Step(bool),
    /// Selects the arrival or the sending of the selected message.
    FollowMessage(bool),
    /// The text of the search field.
    SearchText(String),
    /// Opens or closes the list of suggestions.
    ShowSuggestions(bool),
    /// Highlights the next or the previous suggestion.
    MoveSuggestion(bool),
    /// Accepts the suggestion with this index, or the highlighted one.
    AcceptSuggestion(Option<usize>),
    /// Removes the query's last filter.
    RemoveLastFilter,
    SetQuery(Query),
    /// Selects the next or the previous match.
    StepMatch(bool),
    /// Opens the dialog that exports the diagram as an image.
    Export,
}

/// The state of the diagram while it is the main view.
struct State {
    model: Spacetime,
    canvas: Option<Canvas>,
    pointers: Pointers,
    search: SearchInput,
    /// The statistics of the last paint.
    stats: RenderStats,
    /// Whether the diagram was opened or the run replaced, so that the model must be built once the playhead has arrived.
    is_stale: bool,
    /// Whether the run played in the last frame.
    was_playing: bool,
}

/// Scrolls to an event, and selects it.
fn select_event(lab: &Lab, model: &mut Spacetime, order: Option<u64>) -> Vec<Effect> {
    let Some(event) = order else { return Vec::new() };
    model.go_to(lab.player(), event);
    vec![Effect::Highlight(order)]
}

impl State {
    fn new(lab: &Lab) -> Self {
        Self {
            model: Spacetime::new(lab.player(), lab.plan().width, INITIAL_HEIGHT),
            canvas: None,
            pointers: Pointers::default(),
            search: SearchInput::default(),
            stats: RenderStats::default(),
            is_stale: true,
            // A lesson that plays wants its viewers to watch the playhead.
            was_playing: !lab.env().is_lesson && !lab.env().mode.is_projected(),
        }
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab) -> Vec<Effect> {
        let model = &mut self.model;
        match msg {
            Msg::Pointer(input) => return self.on_pointer(lab, input).into_iter().collect(),
            Msg::Zoom(factor, y) => {
                let playhead = model.axis.y(model.head(lab.player()));
                // Buttons and keys zoom around the playhead if it is visible.
                let middle =
                    if (0.0..=model.axis.height).contains(&playhead) { playhead } else { model.axis.height / 2.0 };
                let end = model.end();
                model.axis.zoom(factor, y.unwrap_or(middle), end);
            }
            Msg::Pan(px) => self.pan(lab, px),
            Msg::Fit => {
                let end = model.end();
                model.axis.fit(end);
            }
            Msg::Follow => {
                model.axis.follows = true;
                let playhead = model.head(lab.player());
                model.axis.show(playhead);
            }
            Msg::Spacing(spacing) => model.space(lab.player(), spacing),
            Msg::ToggleCategory(category) => {
                let is_hidden = &mut model.folds.away[category as usize];
                *is_hidden = !*is_hidden;
                model.folds.open.clear();
            }
            Msg::Resimulate => {
                let (_, until) = model.in_sight();
                lab.pause();
                return vec![Effect::Seek(until)];
            }
            Msg::Step(forward) => {
                return select_event(lab, model, model.step(lab.player(), lab.highlight().event, forward));
            }
            Msg::FollowMessage(forward) => {
                let other_end = lab.highlight().event.and_then(|order| model.other_end(lab.player(), order, forward));
                return select_event(lab, model, other_end);
            }
            Msg::SearchText(text) => self.search = SearchInput { text, open: true, highlighted: 0 },
            Msg::ShowSuggestions(open) => {
                self.search = SearchInput { open, highlighted: 0, ..std::mem::take(&mut self.search) };
            }
            Msg::MoveSuggestion(next) => {
                let count = search::suggestions(self, lab).len().max(1);
                let SearchInput { open, highlighted, .. } = &mut self.search;
                *highlighted = if !*open {
                    0
                } else if next {
                    (*highlighted + 1) % count
                } else {
                    (*highlighted + count - 1) % count
                };
                *open = true;
            }
            Msg::AcceptSuggestion(index) => return self.accept(index, lab),
            Msg::RemoveLastFilter => {
                if let Some(last) = model.query.pieces().last() {
                    let query = model.query.without(*last);
                    model.ask(lab.player(), query);
                }
            }
            Msg::SetQuery(query) => model.ask(lab.player(), query),
            Msg::StepMatch(forward) => {
                return select_event(lab, model, model.next_find(lab.highlight().event, forward));
            }
            Msg::Export => {
                return vec![Effect::Publish(Event::FigureChosen(FigureKind::Spacetime)), Effect::Open(Dialog::Share)];
            }
        }
        Vec::new()
    }

    /// Accepts a suggestion. Enter, which has no index, also goes to the first match, or without new text to the next one.
    fn accept(&mut self, index: Option<usize>, lab: &Lab) -> Vec<Effect> {
        let SearchInput { text, highlighted, .. } = &self.search;
        if index.is_none() && text.trim().is_empty() && *highlighted == 0 && !self.model.query.is_empty() {
            let next = self.model.next_find(lab.highlight().event, true);
            self.search.open = false;
            return select_event(lab, &mut self.model, next);
        }
        let Some(accepted) = search::suggestions(self, lab).into_iter().nth(index.unwrap_or(*highlighted)) else {
            return Vec::new();
        };
        self.search = SearchInput { open: !accepted.whole, ..SearchInput::default() };
        self.model.ask(lab.player(), accepted.query);
        let first = self.model.finds.first().copied().filter(|_| index.is_none());
        select_event(lab, &mut self.model, first)
    }

    fn pan(&mut self, lab: &Lab, px: f64) {
        let end = self.model.end();
        self.model.axis.pan(px, end);
        // Stop following the playhead once the user has scrolled it out of view.
        self.model.axis.follows = self.model.axis.sees(self.model.head(lab.player()));
    }

    fn on_pointer(&mut self, lab: &mut Lab, input: PointerInput) -> Option<Effect> {
        match self.pointers.track(input) {
            Gesture::None => {
                if input.phase == PointerPhase::Cancel {
                    self.show_tooltip(lab, None);
                }
            }
            Gesture::Hover(x, y) => self.show_tooltip(lab, Some(Point::new(x, y))),
            Gesture::Pan(px) => self.pan(lab, px),
            Gesture::Pinch(factor, y, px) => {
                let end = self.model.end();
                self.model.axis.zoom(factor, y, end);
                self.pan(lab, px);
            }
            Gesture::Click(x, y) => {
                self.show_tooltip(lab, None);
                match self.model.hit(lab.player(), Point::new(x, y)) {
                    Some(Hit::Event(order)) => return Some(Effect::Highlight(Some(order))),
                    Some(Hit::Fold(from, to)) => self.model.folds.open.push((from, to)),
                    None => return Some(Effect::Highlight(None)),
                }
            }
        }
        None
    }

    /// Shows a tooltip for what is at this point, or hides it.
    fn show_tooltip(&self, lab: &Lab, at: Option<Point>) {
        let Some(tip) = browser::by_id("st-tip") else { return };
        let hit = at.and_then(|at| Some((at, self.model.hit(lab.player(), at)?)));
        let text = hit.and_then(|(at, hit)| Some((at, self.tooltip_text(lab, hit)?)));
        let Some((at, text)) = text else {
            let _ = tip.set_attribute("hidden", "");
            return;
        };
        tip.set_text_content(Some(&lab.names().reword(lab.lang(), &text)));
        let (width, height) = (self.model.lanes.width, self.model.axis.height);
        let horizontal = if at.x > width / 2.0 { ("right", width - at.x + 12.0) } else { ("left", at.x + 14.0) };
        let vertical = if at.y > height / 2.0 {
            ("bottom", height - at.y + 10.0)
        } else {
            ("top", at.y + 14.0 + view::HEADER_HEIGHT)
        };
        let style = format!("{}:{}px;{}:{}px", horizontal.0, whole(horizontal.1), vertical.0, whole(vertical.1));
        let _ = tip.set_attribute("style", &style);
        let _ = tip.remove_attribute("hidden");
    }

    /// Returns the tooltip's text: an event's time and log text, or the description of a fold.
    fn tooltip_text(&self, lab: &Lab, hit: Hit) -> Option<String> {
        match hit {
            Hit::Event(order) => {
                let recorded = self.model.message_log.event(lab.player(), order)?;
                let text = ha_lab_text::event(lab.lang(), &recorded.event, lab.names());
                Some(format!("{} {text}", clock(recorded.at.us())))
            }
            Hit::Fold(from, to) => Some(self.renderer(lab, &[]).fold(from, to)),
        }
    }

    fn renderer<'a>(&'a self, lab: &'a Lab, lit: &'a [u64]) -> Renderer<'a> {
        Renderer {
            it: &self.model,
            player: lab.player(),
            names: lab.names(),
            lang: lab.lang(),
            chosen: lab.highlight().event,
            lit,
        }
    }

    fn paint(&mut self, lab: &Lab) {
        if self.canvas.is_none() {
            self.canvas = Canvas::new();
        }
        let Some(mut canvas) = self.canvas.take() else { return };
        let (width, height) = canvas.size;
        if self.is_stale {
            self.is_stale = lab.is_seeking();
            self.model = Spacetime::new(lab.player(), width, height);
            // A selected event is at the playhead, which the diagram follows.
            if !self.is_stale && lab.highlight().event.is_none() {
                self.model.show_last_outage(lab.player());
                // A lesson's text may be about any of the messages.
                if !lab.env().is_lesson && !lab.env().mode.is_projected() {
                    self.model.fold_crowded();
                }
            }
        }
        let (old_width, old_height) = (self.model.lanes.width, self.model.axis.height);
        if (old_width - width).abs() > 0.5 || (old_height - height).abs() > 0.5 {
            self.model.resize(lab.player(), width, height);
        }
        self.model.follow(lab.player());
        if !self.is_stale && self.model.recall(lab.player()) {
            self.model.follow(lab.player());
        }
        canvas.clear();
        let lit: Vec<u64> = lab.highlight().chain.iter().map(|cause| cause.order).collect();
        self.stats = self.renderer(lab, &lit).draw(&mut canvas);
        self.canvas = Some(canvas);
    }
}
