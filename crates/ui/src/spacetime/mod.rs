//! The space-time diagram in the place of the stage: what can be done with it, and one frame of it.
//!
//! It moves with the same playhead as the stage. The picture is painted on a canvas; whoever cannot see it goes from event to
//! event with the arrow keys, and hears each as the log says it.

mod canvas;
mod gestures;
mod search;
mod view;

use canvas::Canvas;
pub use canvas::ID;
pub use gestures::Touch;
use gestures::{Gesture, Pointers};
use ha_lab_text::{clock, event};
use ha_lab_view::figure::What;
use ha_lab_view::spacetime::{Drawing, Family, Hit, Query, Seen, Spacetime, Spacing, told};
use ha_lab_view::{Point, whole};
use search::Typing;
pub use view::{switch, view};
use yew::{Callback, FocusEvent, MouseEvent};

use super::app::{Ask, Msg};
use super::browser;
use super::lab::{Dialog, Lab};

/// What can be asked for.
#[derive(Clone, Debug, PartialEq)]
pub enum Wish {
    /// The diagram, or the stage again.
    Show(bool),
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
    Fold(Family),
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
    seen: Seen,
    /// Another run is played: everything begins anew.
    is_stale: bool,
}

impl Shown {
    /// Another run is played from now on.
    pub fn begin_anew(&mut self) {
        self.is_stale = true;
    }

    /// The page has another size, or other colours.
    pub fn refit(&mut self) {
        self.canvas = None;
    }

    /// The playhead was moved: it is to be in sight.
    pub fn go_along(&mut self) {
        self.it.axis.follows = true;
    }
}

/// Asks for something on a click.
fn on(ask: &Ask, wish: Wish) -> Callback<MouseEvent> {
    super::app::on(ask, Msg::Spacetime(wish))
}

/// Asks for something when the focus comes or goes.
fn when(ask: &Ask, wish: Wish) -> Callback<FocusEvent> {
    let ask = ask.clone();
    Callback::from(move |_| ask.emit(Msg::Spacetime(wish.clone())))
}

/// Does it; tells whether the page is to be rendered for it.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish, ask: &Ask) -> bool {
    if let Wish::Show(shows) = wish {
        lab.spacetime = shows.then(|| {
            let it = Spacetime::new(&lab.player, lab.plan.width, 400.0);
            Box::new(Shown {
                it,
                canvas: None,
                pointers: Pointers::default(),
                typing: Typing::default(),
                seen: Seen::default(),
                is_stale: false,
            })
        });
        lab.dirty = true;
        return true;
    }
    let Some(mut shown) = lab.spacetime.take() else { return false };
    let renders = shown.fulfil(lab, wish, ask);
    lab.spacetime = Some(shown);
    lab.dirty = true;
    renders
}

/// A notice or a longer legend takes room from the canvas. In a squeezed picture, clicks would miss.
#[inline(never)]
pub fn rendered(lab: &mut Lab) {
    if let Some(shown) = &mut lab.spacetime
        && shown.canvas.take_if(|canvas| !canvas.fits()).is_some()
    {
        lab.dirty = true;
    }
}

/// One frame of it.
#[inline(never)]
pub fn paint(lab: &mut Lab) {
    let Some(mut shown) = lab.spacetime.take() else { return };
    shown.paint(lab);
    lab.spacetime = Some(shown);
}

/// Chooses an event that may be out of sight.
fn go(lab: &Lab, it: &mut Spacetime, order: Option<u64>, ask: &Ask) {
    if let Some(event) = order {
        it.go_to(&lab.player, event);
        ask.emit(Msg::Choose(order));
    }
}

impl Shown {
    fn fulfil(&mut self, lab: &mut Lab, wish: Wish, ask: &Ask) -> bool {
        let it = &mut self.it;
        match wish {
            Wish::Show(_) => {}
            Wish::Touch(touch) => return self.touch(lab, touch, ask),
            Wish::Zoom(factor, y) => {
                let head = it.axis.y(it.head(&lab.player));
                // With a button, the playhead stays where it is while it is in sight.
                let middle = if (0.0..=it.axis.height).contains(&head) { head } else { it.axis.height / 2.0 };
                let end = it.end();
                it.axis.zoom(factor, y.unwrap_or(middle), end);
                return false;
            }
            Wish::Pan(px) => {
                self.pan(lab, px);
                return false;
            }
            Wish::Fit => {
                let end = it.end();
                it.axis.fit(end);
            }
            Wish::Follow => {
                it.axis.follows = true;
                let head = it.head(&lab.player);
                it.axis.show(head);
            }
            Wish::Space(spacing) => it.space(&lab.player, spacing),
            Wish::Fold(family) => {
                let is_away = &mut it.folds.away[family as usize];
                *is_away = !*is_away;
                it.folds.open.clear();
            }
            Wish::BringBack => {
                let (_, until) = it.in_sight();
                lab.pace.playing = false;
                lab.go(until);
            }
            Wish::Step(forward) => go(lab, it, it.step(&lab.player, lab.chosen, forward), ask),
            Wish::Along(forward) => {
                go(lab, it, lab.chosen.and_then(|order| it.other_end(&lab.player, order, forward)), ask);
            }
            Wish::Type(text) => self.typing = Typing { text, open: true, at: 0 },
            Wish::Offer(open) => self.typing = Typing { open, at: 0, ..std::mem::take(&mut self.typing) },
            Wish::Suggestion(next) => {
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
            Wish::Take(index) => {
                let mut all = search::suggestions(lab, self);
                let index = index.unwrap_or(self.typing.at);
                if index < all.len() {
                    let taken = all.swap_remove(index);
                    self.typing = Typing { open: !taken.whole, ..Typing::default() };
                    self.it.ask(&lab.player, taken.query);
                }
            }
            Wish::Shorter => {
                if let Some(last) = it.query.pieces().last() {
                    let query = it.query.without(*last);
                    it.ask(&lab.player, query);
                }
            }
            Wish::Ask(query) => it.ask(&lab.player, query),
            Wish::Find(forward) => go(lab, it, it.next_find(lab.chosen, forward), ask),
            Wish::Picture => {
                lab.figure = What::Spacetime;
                ask.emit(Msg::Open(Dialog::Link));
            }
        }
        true
    }

    fn pan(&mut self, lab: &Lab, px: f64) {
        let end = self.it.end();
        self.it.axis.pan(px, end);
        // Whoever looks elsewhere is left there.
        self.it.axis.follows = self.it.axis.sees(self.it.head(&lab.player));
    }

    fn touch(&mut self, lab: &mut Lab, touch: Touch, ask: &Ask) -> bool {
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
                match self.it.hit(&lab.player, Point::new(x, y)) {
                    Some(Hit::Event(order)) => ask.emit(Msg::Choose(Some(order))),
                    Some(Hit::Fold(from, to)) => self.it.folds.open.push((from, to)),
                    None => ask.emit(Msg::Choose(None)),
                }
                self.tell(lab, None);
                return true;
            }
        }
        false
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
                let told = told(&lab.player, order)?;
                Some(format!("{} {}", clock(told.at.us()), event(lab.lang, &told.event, &lab.names)))
            }
            Hit::Fold(from, to) => Some(self.drawing(lab, &[]).fold(from, to)),
        }
    }

    fn drawing<'a>(&'a self, lab: &'a Lab, lit: &'a [u64]) -> Drawing<'a> {
        Drawing { it: &self.it, player: &lab.player, names: &lab.names, lang: lab.lang, chosen: lab.chosen, lit }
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
        let lit: Vec<u64> = lab.lit.iter().map(|cause| cause.order).collect();
        self.seen = self.drawing(lab, &lit).draw(&mut canvas);
        self.canvas = Some(canvas);
    }
}
