//! Fitting the drawn system into the space that the page leaves for it.

use ha_lab_systems::ha::Config;
use ha_lab_view as view;
use ha_lab_view::{RouterKind, StageLayout};

use super::{Controls, Environment, Event, Lab, Mode};

/// The height of the bar below an embedded stage. It must match `main.css`.
pub const EMBED_BAR_HEIGHT: f64 = 48.0;

impl Mode {
    /// Whether the stage fills the window, without the header, panel and timeline.
    pub fn is_stage_only(self) -> bool {
        matches!(self, Self::Audience | Self::Embedded(Controls::Few | Controls::None))
    }
}

/// Returns the plan of a system and its scale on the screen. `is_half` is true for each stage of a comparison.
pub(super) fn plan_for(config: &Config, env: &Environment, is_half: bool) -> (StageLayout, f64) {
    let (layout, way) = (&config.layout, RouterKind::from(&config.router));
    let (width, height) = env.available;
    if env.mode == Mode::Audience {
        view::scale_to_fill(layout, way, width, height)
    } else if env.mode.is_stage_only() || is_half && !env.narrow {
        view::scale_to_fit(layout, way, width, height)
    } else {
        // A single column scrolls, so the plan can be as high as it needs.
        (StageLayout::new(layout, way, width, if env.narrow { 0.0 } else { height }), 1.0)
    }
}

impl Lab {
    /// See [`Mode::is_stage_only`].
    pub fn is_stage_only(&self) -> bool {
        self.env.mode.is_stage_only()
    }

    /// Returns the `tabindex` of a button that selects a machine. Without the inspector, the Tab key skips it.
    pub fn tab_index(&self) -> Option<&'static str> {
        self.is_stage_only().then_some("-1")
    }

    /// Lays the system out again, for the current [`Environment`].
    pub fn update_plan(&mut self) {
        (self.plan, self.scale) = plan_for(self.player.world().config(), &self.env, self.is_half());
        self.events.push(Event::LayoutChanged);
        self.dirty = true;
    }

    /// Returns the source of the text on the cards. The audience window has less text, in larger type.
    pub fn card_formatter(&self) -> view::CardFormatter<'_> {
        let density = match self.plan.density {
            view::Density::Full if self.is_audience() => view::Density::Compact,
            density => density,
        };
        view::CardFormatter { world: self.player.world(), names: &self.names, lang: self.lang, density }
    }
}
