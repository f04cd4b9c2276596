//! Draws the graphic on a card: a timer, votes, a meter or shards.

use super::svg::{Paint, Svg, TextStyle};
use crate::drawing::geometry::{Point, Rect};
use crate::families::cluster::cards::{ShardRole, ShardView, shard_labels};
use crate::stage::card::script::{EXTRA_HEIGHT, ROW_HEIGHT};
use crate::stage::card::simple::Ballots;
use crate::stage::card::text::Icon;
use crate::stage::{Card, Form, Gauge};

/// How far the shards reach above a gauge's space.
pub(super) const SHARD_OVERHANG: f64 = 4.0;

pub(super) fn draw(card: &Card, at: Rect, svg: &mut Svg) {
    let timer = |share: f64, track: Rect, svg: &mut Svg| {
        svg.rect(track, 2.5, Paint::fill("--line"));
        svg.rect(
            Rect { w: track.w * share, ..track },
            2.5,
            Paint::fill(if card.is_overdue { "--warn-line" } else { "--up" }),
        );
    };
    if let Some(share) = card.election_timer.filter(|_| card.form == Form::Large) {
        timer(share, Rect { y: at.bottom() + 2.0, h: 3.0, ..at }, svg);
    }
    match &card.gauge {
        Gauge::None => {}
        Gauge::Variables(rows) => {
            for (index, row) in rows.iter().enumerate() {
                svg.text(
                    Point::new(at.x, at.bottom() - EXTRA_HEIGHT + (index as f64 + 0.5) * ROW_HEIGHT),
                    at.w,
                    TextStyle::plain(11.5, "--muted"),
                    row,
                );
            }
        }
        Gauge::Timer(share) => timer(*share, timer_track(at), svg),
        Gauge::Waiting(share) => {
            let track = timer_track(at);
            svg.rect(track, 2.5, Paint::fill("--line"));
            svg.rect(Rect { w: track.w * share, ..track }, 2.5, Paint::fill("--warn-line"));
        }
        Gauge::Votes(votes) => ballots(*votes, at, svg),
        Gauge::Meter(meter) => meter.marks.draw(at).iter().for_each(|area| svg.path(&area.d, Paint::fill(area.colour))),
        Gauge::Shards(list) => shards(list, &shard_labels(list, card.rect.w, svg.options.lang), at, svg),
    }
}

/// Returns the part of a gauge's space that a timer takes.
pub(super) fn timer_track(at: Rect) -> Rect {
    if at.h <= 6.0 { at } else { Rect { y: at.bottom() - 6.0, h: 5.0, ..at } }
}

fn shards(shards: &[ShardView], labels: &[String], at: Rect, svg: &mut Svg) {
    let (most, size): (f64, f64) = if labels.iter().any(|label| label.len() > 1) { (90.0, 11.0) } else { (26.0, 12.5) };
    for (index, (ShardView { hold, .. }, label)) in shards.iter().zip(labels).enumerate() {
        let (round, paint, ink) = match hold {
            ShardRole::Owner => (4.0, Paint::fill("--accent"), "--on-accent"),
            ShardRole::Opening => (4.0, Paint::fill("--vote-soft").framed("--vote", 1.5), "--vote"),
            ShardRole::HandingOver => (4.0, Paint::fill("--accent-soft").framed("--accent", 1.5), "--accent"),
            ShardRole::Follower => (10.0, Paint::fill("--surface").framed("--up", 1.5), "--up"),
            ShardRole::Behind => (10.0, Paint::fill("--surface").framed("--warn-line", 1.5).dashed("3 2"), "--warn"),
            ShardRole::LostOwner => (4.0, Paint::fill("--down-soft").framed("--down-line", 1.5), "--down"),
            ShardRole::LostCopy => (10.0, Paint::fill("--surface").framed("--edge", 1.5).dashed("3 2"), "--ink"),
        };
        let each = most.min((at.w + 4.0) / shards.len() as f64);
        let rect = Rect { x: at.x + index as f64 * each, y: at.y - SHARD_OVERHANG, w: each - 4.0, h: 20.0 };
        svg.rect(rect, round, paint);
        let middle = Point::new(rect.x + rect.w / 2.0, rect.y + 14.5);
        svg.text(middle, most, TextStyle::bold(size, ink).centred(), label);
    }
}

/// Draws one box for each voter. Received votes are filled, and a line marks the majority.
fn ballots(Ballots { votes, needed, voters }: Ballots, at: Rect, svg: &mut Svg) {
    let pitch = (at.w / f64::from(voters)).min(30.0);
    let colour = if votes >= needed { "--up" } else { "--vote" };
    for number in 1..=voters {
        let ballot = Rect { x: at.x + f64::from(number - 1) * pitch, w: pitch - 5.0, ..at };
        let (fill, edge) = if number <= votes { (colour, colour) } else { ("--surface", "--vote") };
        svg.rect(ballot, 4.0, Paint::fill(fill).framed(edge, 1.3));
        if number <= votes && at.h >= 10.0 {
            svg.icon(Point::new(ballot.centre().x - 5.0, ballot.centre().y - 5.0), 10.0, Icon::Check, "--surface");
        }
        if number == needed {
            svg.rect(Rect { x: ballot.right() + 1.7, y: at.y - 2.0, w: 1.6, h: at.h + 4.0 }, 0.0, Paint::fill("--ink"));
        }
    }
}
