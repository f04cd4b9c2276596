//! The padlock and the arrows, for both painters.

use ha_lab_engine::scenario::Cards;
use ha_lab_text::stage::drawing;

use super::{Lock, Watch};
use crate::drawing::geometry::{Path, Point, Rect};
use crate::export::figure::TextStyle;
use crate::stage::View;
use crate::stage::card::parts::{HEIGHTS, widest};

/// The padlock's shackle to stroke and its body to fill, in a square of 24 units.
pub const PADLOCK: (&str, &str) =
    ("M8 11V7a4 4 0 0 1 8 0v4", "M6 10h12a2 2 0 0 1 2 2v8a2 2 0 0 1-2 2H6a2 2 0 0 1-2-2v-8a2 2 0 0 1 2-2z");
const PADLOCK_SIZE: f64 = 24.0;
/// The length of an arrow's head.
const HEAD: f64 = 6.0;

/// What is drawn around a lock's cards.
#[derive(Clone, Debug)]
pub struct LockMarks {
    /// The padlock's top left corner, if the holder has a card.
    pub padlock: Option<Point>,
    /// The watches.
    pub arrows: Vec<Arrow>,
}

/// An arrow from a contender to what it watches.
#[derive(Clone, Debug)]
pub struct Arrow {
    /// The SVG path to stroke, with its head.
    pub d: String,
    /// The middle of its label's baseline and its text, if there is room.
    pub label: Option<(Point, &'static str)>,
}

fn arrow(path: &Path, label: Option<(Point, &'static str)>) -> Arrow {
    Arrow { d: path.with_head(HEAD), label }
}

impl View<'_> {
    /// Returns the padlock and the arrows, if the picture is of a lock.
    pub fn lock_marks(&self) -> Option<LockMarks> {
        let (stage, word) = (self.stage, drawing::texts(self.lang).watches);
        let lock = (stage.subset.cards == Cards::Lock).then(|| Lock::of(self.player))??;
        let is_flat = |card: Rect| card.h < HEIGHTS[1];
        let padlock = lock.holder().filter(|holder| stage.has(holder.machine)).map(|holder| {
            let card = stage.rect(holder.machine);
            if is_flat(card) {
                Point::new(card.x - PADLOCK_SIZE - 2.0, card.centre().y - PADLOCK_SIZE / 2.0)
            } else {
                // A card's flag starts at its left corner.
                let x = if lock.has_queue { card.x + 4.0 } else { card.right() - PADLOCK_SIZE - 4.0 };
                Point::new(x, (card.y - PADLOCK_SIZE + 3.0).max(-2.0))
            }
        });
        let of = |contender: &super::Contender| {
            let own = stage.has(contender.machine).then(|| stage.rect(contender.machine))?;
            let other = match contender.watch? {
                Watch::Queue => {
                    let link = stage.links.iter().find(|link| link.ends.0 == contender.machine)?;
                    return Some(arrow(&link.path, None));
                }
                Watch::NodeOf(other) => stage.has(other).then(|| stage.rect(other))?,
            };
            if is_flat(own) {
                return Some(arrow(&Path::line(own.top_middle(), other.bottom_middle()), None));
            }
            let (from, to) = (own.left_middle(), other.right_middle());
            let has_room = from.x - to.x > widest(word, TextStyle::plain(12.0, "")) + 4.0;
            Some(arrow(
                &Path::line(from, to),
                has_room.then(|| (Point::new(f64::midpoint(from.x, to.x), from.y - 8.0), word)),
            ))
        };
        Some(LockMarks { padlock, arrows: lock.contenders.iter().filter_map(of).collect() })
    }
}
