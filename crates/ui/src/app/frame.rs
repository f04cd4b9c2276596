//! The frame loop. Every frame advances the simulation and paints the canvases. Text is rendered at most ten times a second.

use gloo_render::{AnimationFrame, request_animation_frame};
use yew::Context;

use super::{App, Msg};
use crate::browser;
use crate::core::{Advance, Event, Page};

/// The shortest time between two renders that the frame loop causes.
const TICK_MS: f64 = 100.0;

#[derive(Default)]
pub struct FrameLoop {
    request: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
    last_render_ms: f64,
}

impl FrameLoop {
    pub fn request_next(&mut self, ctx: &Context<App>) {
        let link = ctx.link().clone();
        self.request = Some(request_animation_frame(move |at_ms| link.send_message(Msg::Frame(at_ms))));
    }
}

impl App {
    /// Runs one frame, and returns whether the page needs to be rendered.
    pub(super) fn frame(&mut self, at_ms: f64) -> bool {
        let elapsed_ms = (at_ms - self.frames.last_frame_ms.replace(at_ms).unwrap_or(at_ms)).max(0.0);
        let is_moving = self.lab.page == Page::Lab && self.simulate(at_ms, elapsed_ms);
        let renders = self.is_tick(at_ms) && (is_moving || self.lab.dirty);
        if renders {
            self.frames.last_render_ms = at_ms;
            self.lab.dirty = false;
        }
        self.lab.update_notice();
        if self.lab.page == Page::Lab && self.session.is_due(&self.lab) {
            self.save();
        }
        renders
    }

    fn is_tick(&self, at_ms: f64) -> bool {
        at_ms - self.frames.last_render_ms >= TICK_MS
    }

    /// Advances and paints the run, and returns whether it is moving.
    fn simulate(&mut self, at_ms: f64, elapsed_ms: f64) -> bool {
        // `assets/start.js` sets the attribute while an embedded lab is scrolled out of view.
        let is_visible = !(self.lab.is_embedded() && browser::root().has_attribute("data-unseen"));
        let mut advance = Advance::None;
        if is_visible || self.lab.is_seeking() {
            advance = self.lab.advance((elapsed_ms * 1_000.0) as u64, self.features.play_limit(&self.lab));
        }
        if advance == Advance::Arrived {
            // The page and its address show the result of a seek at once.
            self.frames.last_render_ms = f64::MIN;
            self.session.save_soon();
        }
        self.publish_pending();
        self.publish(&Event::Frame { played: advance == Advance::Played });
        let is_moving = self.lab.pace.playing && is_visible || self.lab.is_seeking();
        if self.is_tick(at_ms) {
            self.publish(&Event::Tick { at_ms, is_moving });
        }
        self.settle();
        if is_moving || self.lab.dirty {
            self.publish(&Event::Paint);
        }
        is_moving
    }
}
