//! The space-time diagram in the place of the stage: what can be done with it, and one frame of it.
//!
//! It moves with the same playhead as the stage. The picture is painted on a canvas; whoever cannot see it goes from event to
//! event with the arrow keys, and hears each as the log says it.

mod canvas;
mod gestures;
mod search;
mod view;

use std::rc::Rc;

use ha_lab_text::clock;
use ha_lab_view::figure::FigureKind;
use ha_lab_view::spacetime::{Category, Hit, Query, RenderStats, Renderer, Spacetime, Spacing, find_event};
use ha_lab_view::{Point, whole};
use yew::{Callback, FocusEvent, Html};

use self::canvas::Canvas;
use self::gestures::{Gesture, Pointers, Touch};
use self::search::Typing;
use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, MainView, Slot, Slots};

/// The height that the diagram has until its canvas is measured.
const INITIAL_HEIGHT: f64 = 400.0;

#[derive(Default)]
pub struct Diagram {
    /// The diagram's state, while it is the main view.
    shown: Option<Shown>,
}

impl Feature for Diagram {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.shown.as_mut().map(|shown| shown.update(msg, lab)).unwrap_or_default()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match (event, &mut self.shown) {
            (Event::MainViewChanged, _) => self.shown = (lab.main_view == MainView::Spacetime).then(|| Shown::new(lab)),
            (Event::Paint, Some(shown)) => shown.paint(lab),
            (Event::RunReplaced, Some(shown)) => shown.is_stale = true,
            (Event::Seeked, Some(shown)) => shown.it.axis.follows = true,
            (Event::LayoutChanged, Some(shown)) => shown.canvas = None,
            // A notice or a longer legend takes space from the canvas. In a squeezed picture, clicks would miss.
            (Event::Rendered, Some(shown)) => lab.dirty |= shown.canvas.take_if(|canvas| !canvas.fits()).is_some(),
            (Event::DialogChanged, Some(shown)) if lab.dialog == Some(Dialog::Share) => {
                return vec![Effect::Publish(Event::DiagramInView(Rc::new(shown.it.clone())))];
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        match slot {
            Slot::ViewSwitch => Some(view::switch(lab, link)),
            Slot::Main if !lab.is_stage_only() => Some(view::view(lab, self.shown.as_ref()?, link)),
            _ => None,
        }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Touch(_) | Msg::Zoom(..) | Msg::Pan(_))
    }
}

/// What can be asked for.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    /// A mouse or finger does something.
    Touch(Touch),
    /// So many times as much in sight, around this height or the middle.
    Zoom(f64, Option<f64>),
    /// Down by so many pixels.
    Pan(f64),
    /// The whole run in sight.
    Fit,
    /// Along with the playhead again.
    Follow,
    /// The other spacing of events.
    Space(Spacing),
    /// Messages of this family folded away, or not.
    Fold(Category),
    /// The stretch in sight is played once more, so that its messages are known.
    BringBack,
    /// The shown event before or after the chosen one.
    Step(bool),
    /// The other end of the chosen message: where it went, or where it came from.
    Along(bool),
    /// Something is typed into the search field.
    Type(String),
    /// The list of suggestions is open, or not.
    Offer(bool),
    /// The next suggestion, or the one before.
    Suggestion(bool),
    /// This suggestion, or the one that is marked.
    Take(Option<usize>),
    /// The question without its last part.
    Shorter,
    /// Another question.
    Ask(Query),
    /// The next find, or the one before.
    Find(bool),
    /// As a picture, to take along.
    Picture,
}

/// The diagram while it is shown.
pub struct Shown {
    /// What is in it.
    pub it: Spacetime,
    canvas: Option<Canvas>,
    pointers: Pointers,
    typing: Typing,
    /// What was drawn last.
    seen: RenderStats,
    /// Another run is played: everything begins anew.
    is_stale: bool,
}

/// Asks for something when the focus comes or goes.
fn when(link: &Link<Msg>, wish: Msg) -> Callback<FocusEvent> {
    let link = link.clone();
    Callback::from(move |_| link.emit(wish.clone()))
}

/// Chooses an event that may be out of sight.
fn go(lab: &Lab, it: &mut Spacetime, order: Option<u64>) -> Vec<Effect> {
    let Some(event) = order else { return Vec::new() };
    it.go_to(&lab.player, event);
    vec![Effect::Highlight(order)]
}

impl Shown {
    fn new(lab: &Lab) -> Self {
        Self {
            it: Spacetime::new(&lab.player, lab.plan.width, INITIAL_HEIGHT),
            canvas: None,
            pointers: Pointers::default(),
            typing: Typing::default(),
            seen: RenderStats::default(),
            is_stale: false,
        }
    }

    fn update(&mut self, wish: Msg, lab: &mut Lab) -> Vec<Effect> {
        let it = &mut self.it;
        match wish {
            Msg::Touch(touch) => return self.touch(lab, touch).into_iter().collect(),
            Msg::Zoom(factor, y) => {
                let head = it.axis.y(it.head(&lab.player));
                // With a button, the playhead stays where it is while it is in sight.
                let middle = if (0.0..=it.axis.height).contains(&head) { head } else { it.axis.height / 2.0 };
                let end = it.end();
                it.axis.zoom(factor, y.unwrap_or(middle), end);
            }
            Msg::Pan(px) => {
                self.pan(lab, px);
            }
            Msg::Fit => {
                let end = it.end();
                it.axis.fit(end);
            }
            Msg::Follow => {
                it.axis.follows = true;
                let head = it.head(&lab.player);
                it.axis.show(head);
            }
            Msg::Space(spacing) => it.space(&lab.player, spacing),
            Msg::Fold(family) => {
                let is_away = &mut it.folds.away[family as usize];
                *is_away = !*is_away;
                it.folds.open.clear();
            }
            Msg::BringBack => {
                let (_, until) = it.in_sight();
                lab.pace.playing = false;
                return vec![Effect::Seek(until)];
            }
            Msg::Step(forward) => return go(lab, it, it.step(&lab.player, lab.highlight.event, forward)),
            Msg::Along(forward) => {
                return go(lab, it, lab.highlight.event.and_then(|order| it.other_end(&lab.player, order, forward)));
            }
            Msg::Type(text) => self.typing = Typing { text, open: true, at: 0 },
            Msg::Offer(open) => self.typing = Typing { open, at: 0, ..std::mem::take(&mut self.typing) },
            Msg::Suggestion(next) => {
                let count = search::suggestions(lab, self).len().max(1);
                let Typing { open, at, .. } = &mut self.typing;
                *at = if !*open {
                    0
                } else if next {
                    (*at + 1) % count
                } else {
                    (*at + count - 1) % count
                };
                *open = true;
            }
            Msg::Take(index) => {
                let mut all = search::suggestions(lab, self);
                let index = index.unwrap_or(self.typing.at);
                if index < all.len() {
                    let taken = all.swap_remove(index);
                    self.typing = Typing { open: !taken.whole, ..Typing::default() };
                    self.it.ask(&lab.player, taken.query);
                }
            }
            Msg::Shorter => {
                if let Some(last) = it.query.pieces().last() {
                    let query = it.query.without(*last);
                    it.ask(&lab.player, query);
                }
            }
            Msg::Ask(query) => it.ask(&lab.player, query),
            Msg::Find(forward) => return go(lab, it, it.next_find(lab.highlight.event, forward)),
            Msg::Picture => {
                return vec![Effect::Publish(Event::FigureChosen(FigureKind::Spacetime)), Effect::Open(Dialog::Share)];
            }
        }
        Vec::new()
    }

    fn pan(&mut self, lab: &Lab, px: f64) {
        let end = self.it.end();
        self.it.axis.pan(px, end);
        // Whoever looks elsewhere is left there.
        self.it.axis.follows = self.it.axis.sees(self.it.head(&lab.player));
    }

    fn touch(&mut self, lab: &mut Lab, touch: Touch) -> Option<Effect> {
        match self.pointers.take(touch) {
            Gesture::None => {
                if touch.does == gestures::Does::Gone {
                    self.tell(lab, None);
                }
            }
            Gesture::Hover(x, y) => self.tell(lab, Some(Point::new(x, y))),
            Gesture::Pan(px) => self.pan(lab, px),
            Gesture::Pinch(factor, y, px) => {
                let end = self.it.end();
                self.it.axis.zoom(factor, y, end);
                self.pan(lab, px);
            }
            Gesture::Click(x, y) => {
                self.tell(lab, None);
                match self.it.hit(&lab.player, Point::new(x, y)) {
                    Some(Hit::Event(order)) => return Some(Effect::Highlight(Some(order))),
                    Some(Hit::Fold(from, to)) => self.it.folds.open.push((from, to)),
                    None => return Some(Effect::Highlight(None)),
                }
            }
        }
        None
    }

    /// Says what the mouse points at, beside it.
    fn tell(&self, lab: &Lab, at: Option<Point>) {
        let Some(tip) = browser::by_id("st-tip") else { return };
        let hit = at.and_then(|at| Some((at, self.it.hit(&lab.player, at)?)));
        let text = hit.and_then(|(at, hit)| Some((at, self.says(lab, hit)?)));
        let Some((at, text)) = text else {
            let _ = tip.set_attribute("hidden", "");
            return;
        };
        tip.set_text_content(Some(&text));
        let (width, height) = (self.it.lanes.width, self.it.axis.height);
        let across = if at.x > width / 2.0 { ("right", width - at.x + 12.0) } else { ("left", at.x + 14.0) };
        let down =
            if at.y > height / 2.0 { ("bottom", height - at.y + 10.0) } else { ("top", at.y + 14.0 + view::HEADS) };
        let style = format!("{}:{}px;{}:{}px", across.0, whole(across.1), down.0, whole(down.1));
        let _ = tip.set_attribute("style", &style);
        let _ = tip.remove_attribute("hidden");
    }

    /// An event as the log says it, with its moment.
    fn says(&self, lab: &Lab, hit: Hit) -> Option<String> {
        match hit {
            Hit::Event(order) => {
                let told = find_event(&lab.player, order)?;
                Some(format!("{} {}", clock(told.at.us()), ha_lab_text::event(lab.lang, &told.event, &lab.names)))
            }
            Hit::Fold(from, to) => Some(self.drawing(lab, &[]).fold(from, to)),
        }
    }

    fn drawing<'a>(&'a self, lab: &'a Lab, lit: &'a [u64]) -> Renderer<'a> {
        Renderer {
            it: &self.it,
            player: &lab.player,
            names: &lab.names,
            lang: lab.lang,
            chosen: lab.highlight.event,
            lit,
        }
    }

    fn paint(&mut self, lab: &Lab) {
        if self.canvas.is_none() {
            self.canvas = Canvas::new();
        }
        let Some(mut canvas) = self.canvas.take() else { return };
        let (width, height) = canvas.size;
        if std::mem::take(&mut self.is_stale) {
            self.it = Spacetime::new(&lab.player, width, height);
        }
        let (old_width, old_height) = (self.it.lanes.width, self.it.axis.height);
        if (old_width - width).abs() > 0.5 || (old_height - height).abs() > 0.5 {
            self.it.resize(&lab.player, width, height);
        }
        self.it.follow(&lab.player);
        canvas.clear();
        let lit: Vec<u64> = lab.highlight.chain.iter().map(|cause| cause.order).collect();
        self.seen = self.drawing(lab, &lit).draw(&mut canvas);
        self.canvas = Some(canvas);
    }
}
