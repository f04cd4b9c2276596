//! Stepping through the events that the page shows: the key events, and the messages that aren't a probe's.

use ha_lab_engine::player::{Player, RecordedEvent, StepBy};
use ha_lab_sim::{Event, Retention};
use ha_lab_view::stage::card::node::is_probe_message;

use super::Lab;

/// The most steps of the engine that one step of the page skips.
const MAX_SKIPPED: usize = 2_000;
/// The most events of one step that the notice lists.
const MAX_LISTED: usize = 2;

fn is_shown(player: &Player, record: &RecordedEvent) -> bool {
    match record.event {
        Event::Sent { from, to, brief, .. } | Event::Arrived { from, to, brief, .. } => {
            !brief.is_probe && !is_probe_message(player.world(), from, to, &brief)
        }
        ref event => event.tier() == Retention::KeyEvent,
    }
}

/// Steps to the next shown event, and returns false if the run has no further event.
pub(super) fn forward(player: &mut Player, by: StepBy) -> bool {
    for _ in 0..MAX_SKIPPED {
        let first = player.world().events();
        if !player.step_forward(by) {
            return false;
        }
        if player
            .recent_events()
            .rev()
            .take_while(|record| record.order >= first)
            .any(|record| is_shown(player, record))
        {
            break;
        }
    }
    true
}

/// Steps back to the time of the previous shown event.
pub(super) fn back(player: &mut Player, by: StepBy) {
    let previous = player.recent_events().rev().find(|record| record.at < player.now() && is_shown(player, record));
    match previous.map(|record| record.at).filter(|_| by == StepBy::Event) {
        Some(at) => player.seek(at),
        None => _ = player.step_back(by),
    }
}

impl Lab {
    /// Pauses, and steps forward.
    pub fn step_forward(&mut self, by: StepBy) {
        self.pace.playing = false;
        if forward(&mut self.player, by) { self.report_step() } else { self.notify(self.lang.texts().nothing_ahead) }
    }

    /// Pauses, and steps back.
    pub fn step_back(&mut self, by: StepBy) {
        self.pace.playing = false;
        back(&mut self.player, by);
        self.after_seek();
        self.report_step();
    }

    /// Says what has happened at the playhead.
    fn report_step(&mut self) {
        let player = &self.player;
        let recent = player.recent_events().rev().take_while(|record| record.at == player.now());
        let shown: Vec<_> = recent.filter(|record| is_shown(player, record)).collect();
        let text = |record: &&RecordedEvent| super::log::sentence(self.lang, &record.event, &self.names);
        let texts: Vec<_> = shown.iter().rev().take(MAX_LISTED).map(text).collect();
        if texts.is_empty() { self.dismiss() } else { self.notify(texts.join(" ")) }
    }
}
