//! The notice: a short message at the edge of the stage.

use ha_lab_systems::measure::Violation;

use super::{Effect, Lab, Tab};
use crate::browser;

/// How long a notice is shown.
const NOTICE_MS: f64 = 6_000.0;

#[derive(Default)]
pub(super) struct Notices {
    text: Option<String>,
    /// The label and the effect of the notice's own button.
    button: Option<(&'static str, Effect)>,
    /// When the notice expires, on the browser's clock.
    until_ms: f64,
    /// The invariant violation that was reported last.
    violation: Option<Violation>,
}

impl Lab {
    pub fn notice(&self) -> Option<&str> {
        self.notices.text.as_deref()
    }

    /// Shows a notice for a few seconds. A feature returns [`Effect::Notify`](super::Effect::Notify) instead.
    pub fn notify(&mut self, text: impl Into<String>) {
        self.notices.text = Some(text.into());
        self.notices.button = None;
        self.notices.until_ms = browser::now_ms() + NOTICE_MS;
    }

    /// Shows a notice with a button, for twice as long.
    pub fn notify_with_button(&mut self, text: &str, label: &'static str, effect: Effect) {
        self.notify(text);
        self.notices.button = Some((label, effect));
        self.notices.until_ms += NOTICE_MS;
    }

    /// Returns the label and the effect of the notice's own button.
    pub fn notice_button(&self) -> Option<&(&'static str, Effect)> {
        self.notices.text.as_ref().and(self.notices.button.as_ref())
    }

    /// Returns when the notice expires on the browser's clock, if there is one that does.
    pub fn notice_expiry_ms(&self) -> Option<f64> {
        self.notice().map(|_| self.notices.until_ms).filter(|until_ms| until_ms.is_finite())
    }

    /// Hides the notice and the hint.
    pub fn dismiss(&mut self) {
        self.notices.text = None;
        self.hint = false;
    }

    /// Hides the first visit's hint.
    pub fn hide_hint(&mut self) {
        self.hint = false;
    }

    /// Reports a new invariant violation, and hides a notice that has expired.
    pub fn update_notice(&mut self) {
        if self.player.violation() != self.notices.violation && !self.lacks_interpreter() {
            self.report_violation();
        }
        if self.notices.text.is_some() && browser::now_ms() > self.notices.until_ms {
            self.notices.text = None;
            self.dirty = true;
        }
    }

    /// Shows an invariant violation until it is dismissed. If no injected fault explains it, playback pauses.
    fn report_violation(&mut self) {
        self.notices.violation = self.player.violation();
        if let Some(violation) = self.notices.violation {
            self.pace.playing &= violation.because.is_some();
            let of_script = ha_lab_text::stage::script::error(self.lang, self.player.world(), &self.names);
            // The program's tab states its error.
            if of_script.is_some() && self.tab() == Some(Tab::Program) {
                self.dirty = true;
                return;
            }
            self.notify(of_script.map_or_else(
                || ha_lab_text::violation(self.lang, &violation, self.player.seed(), &self.names),
                |text| text.replace('`', ""),
            ));
            self.notices.until_ms = f64::INFINITY;
        } else if self.notices.until_ms.is_infinite() {
            // The playhead is before the violation, or this is another run.
            self.notices.text = None;
        }
        self.dirty = true;
    }
}
