//! What a contender's card says.

use ha_lab_engine::scenario::StagePart;
use ha_lab_systems::ha::Node;
use ha_lab_text::families::cluster::manager;
use ha_lab_text::stage::drawing;

use super::{Contender, Lock, Watch};
use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::stage::card::Inset;
use crate::stage::card::node::Health;
use crate::stage::card::parts::{HEIGHTS, widest};
use crate::stage::card::text::{Badge, Flag, Icon, Tone};
use crate::stage::{Card, Form, Gauge, Picture, View, WireState};

/// Replaces what the workers' cards say by their part in the lock.
pub(crate) fn show_contenders(view: View, picture: &mut Picture) {
    let Some(lock) = Lock::of(view.player) else { return };
    for card in &mut picture.cards {
        if let Some(contender) = lock.contenders.iter().find(|contender| contender.machine == card.machine) {
            describe(view, &lock, contender, card);
        }
    }
    if lock.has_queue {
        picture.wires.retain(|wire| matches!(wire.state, WireState::Cut | WireState::Impaired));
    }
}

fn describe(view: View, lock: &Lock, contender: &Contender, card: &mut Card) {
    let (t, woken) = (drawing::texts(view.lang), manager::texts(view.lang).woken);
    if card.health == Health::Up {
        let (sign, word, tone) = if contender.is_holder {
            (Icon::Check, t.holder, Tone::Master)
        } else {
            (Icon::Eye, t.waiter, Tone::Standby)
        };
        (card.badge, card.tone) = (Some(Badge { sign, word, tone }), tone);
    }
    let expiring = contender.lease.filter(|lease| lease.is_expiring && (contender.is_holder || lock.has_queue));
    card.gauge = expiring.map_or(Gauge::None, |lease| Gauge::Waiting(lease.share));
    card.election_timer = None;
    // An uneasy card says that its token was refused.
    if lock.has_queue || !card.is_overdue {
        let state = match expiring {
            Some(lease) => manager::lease_expires_in(view.lang, lease.left_us, view.names),
            None => state(view, lock, contender, card.health),
        };
        card.line = contender.node.iter().cloned().chain([state]).collect::<Vec<_>>().join(" · ");
    }
    card.flags[0] = contender.is_woken.then_some(Flag { word: woken, is_bad: false });
    if lock.has_queue {
        (card.flags[1], card.is_overdue, card.control) = (None, false, None);
    }
    if card.rect.h < HEIGHTS[1] {
        flatten(card);
    }
}

fn state(view: View, lock: &Lock, contender: &Contender, health: Health) -> String {
    let (lang, t) = (view.lang, drawing::texts(view.lang));
    let worker = view.player.world().machine(contender.machine).process().and_then(Node::holder);
    let token = lock.token.filter(|_| view.shows(StagePart::Tokens));
    match contender.watch {
        _ if contender.is_holder => {
            let holds = manager::texts(lang).holds_lock;
            token.map_or_else(|| holds.to_owned(), |token| format!("{holds} · {}", manager::token(lang, token, false)))
        }
        _ if contender.believes => {
            match token.and(worker.and_then(|worker| Some(worker.node(0)?.as_master()?.epoch))) {
                Some(own) => format!("{} · {}", t.believes, manager::token(lang, own, false)),
                None => t.believes.to_owned(),
            }
        }
        Some(Watch::NodeOf(other)) => manager::watches(lang, &view.names.name(lang, other)),
        Some(Watch::Queue) => t.watches_queue.to_owned(),
        None if lock.has_queue && contender.node.is_none() => t.left_queue.to_owned(),
        None if health == Health::Up => t.waits_for_lock.to_owned(),
        None => String::new(),
    }
}

/// Puts a card into one row, for a queue that runs down the stage. Its badge then says only what the line doesn't.
fn flatten(card: &mut Card) {
    let woken = card.flags[0].take().map(|flag| Badge { sign: Icon::Eye, word: flag.word, tone: card.tone });
    card.badge = card.badge.filter(|_| card.health != Health::Up).or(woken);
    let ink = if matches!(card.gauge, Gauge::Waiting(_)) { "--warn" } else { "--muted" };
    let x = 36.0 + widest(&card.name, TextStyle::bold(13.5, ""));
    let beside = card.badge.map_or(0.0, |badge| widest(badge.word, TextStyle::bold(11.0, "")) + 12.0);
    let rect = Rect { x, y: 0.0, w: (card.rect.w - x - beside - 30.0).max(0.0), h: card.rect.h };
    card.insets = vec![(rect, Inset::Text(std::mem::take(&mut card.line), TextStyle::plain(12.0, ink)))];
    (card.form, card.gauge) = (Form::Compact, Gauge::None);
}
