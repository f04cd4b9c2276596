//! How large everything is: the picture fits the room that the page leaves it.

use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::config::Router;
use ha_lab_view::{self as view, Plan, Way};

use super::{Lab, NARROW};
use crate::browser;
use crate::embed::{BAR, Controls, Embed};
use crate::paint::Painter;

/// The smallest text that a small frame should have, as a share of the usual size.
const LEGIBLE: f64 = 0.8;

/// The room for the picture before there is a page to measure: the window less what main.css puts around it. And whether
/// everything stands in one column.
pub(super) fn expected(embed: Option<&Embed>) -> ((f64, f64), bool) {
    let (width, height) = browser::viewport();
    match embed.map(|embed| embed.controls) {
        Some(Controls::Few) => ((width, height - BAR), false),
        Some(Controls::None) => ((width, height), false),
        _ if browser::matches(NARROW) => ((width, 0.0), true),
        _ => ((width - 384.0, height - 217.0), false),
    }
}

/// The system for a room of this size, and how much smaller than drawn it is shown there.
pub(super) fn drawn(
    embed: Option<&Embed>,
    layout: &Layout,
    router: &Router,
    (width, height): (f64, f64),
) -> (Plan, f64) {
    let way = Way::from(router);
    if is_small(embed) {
        view::fitting(layout, way, width, height)
    } else {
        (Plan::new(layout, way, width, height), 1.0)
    }
}

fn is_small(embed: Option<&Embed>) -> bool {
    embed.is_some_and(|embed| embed.controls != Controls::All)
}

impl Lab {
    /// Whether the stage is all there is, with few buttons or none.
    pub fn is_small(&self) -> bool {
        self.is_hall() || is_small(self.embed.as_ref())
    }

    /// For what only selects a machine: in a small frame nothing more is shown of it, so the Tab key passes it by.
    pub fn tab_index(&self) -> Option<&'static str> {
        self.is_small().then_some("-1")
    }

    /// Draws the system anew for the present size of the page.
    pub fn fit(&mut self) {
        self.draw(false);
    }

    /// Draws another system. If something else stands in the place of the stage, it has the size that the stage had last: what is
    /// drawn later may name none but the machines of this run.
    pub(super) fn draw_anew(&mut self) {
        self.draw(true);
    }

    fn draw(&mut self, is_new: bool) {
        if let Some(beside) = &mut self.beside {
            beside.lab.fit();
            self.dirty |= std::mem::take(&mut beside.lab.dirty);
        }
        self.narrow = !self.is_small() && browser::matches(NARROW);
        if let Some(shown) = &mut self.spacetime {
            shown.refit();
            self.dirty = true;
        }
        let (width, height) = match browser::free_size_of(&self.id("picture")) {
            (width, _) if width < 1.0 && !is_new => return,
            (width, _) if width < 1.0 => (self.plan.width * self.scale, self.plan.height * self.scale),
            size => size,
        };
        let config = self.player.world().config();
        let height = if self.narrow { 0.0 } else { height };
        let (plan, scale) = if self.is_hall() {
            view::filling(&config.layout, Way::from(&config.router), width, height)
        } else if self.is_half() && !self.narrow {
            view::fitting(&config.layout, Way::from(&config.router), width, height)
        } else {
            drawn(self.embed.as_ref(), &config.layout, &config.router, (width, height))
        };
        if plan != self.plan {
            (self.plan, self.scale) = (plan, scale);
            self.routes.borrow_mut().clear();
            self.dirty = true;
        }
        self.painter = Painter::new(&self.id("canvas"));
        if let Some(painter) = &mut self.painter {
            painter.resize(self.plan.width, self.plan.height);
        }
    }

    /// Another theme or screen: colours and sharpness are asked for again.
    pub fn repaint(&mut self) {
        self.painter = None;
        self.fit();
    }

    /// In this theme.
    pub fn wear(&mut self, dark: bool) {
        self.dark = dark;
        let _ = browser::root().set_attribute("data-theme", if dark { "dark" } else { "light" });
        self.repaint();
    }

    /// The height at which a frame of this width can be read.
    pub fn wanted_height(&self) -> f64 {
        let (config, width) = (self.player.world().config(), self.plan.width * self.scale);
        let plan = Plan::new(&config.layout, Way::from(&config.router), width / LEGIBLE, 0.0);
        (plan.height * LEGIBLE + BAR).ceil()
    }
}
