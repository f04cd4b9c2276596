//! The space-time diagram: one lane per machine, time running down, and messages as slanted lines.
//!
//! Everything in the diagram is an event of the player's trace, drawn at its time and on its machines. Periods whose
//! messages aren't in memory are marked, and folded messages are counted.
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_sim::SimTime;
//! use ha_lab_view::inspector::spacetime::{Category, Spacetime};
//!
//! let mut player = Player::new(Scenario::default());
//! player.seek(SimTime::from_us(5_000_000));
//! let mut diagram = Spacetime::new(&player, 800.0, 500.0);
//! diagram.follow(&player);
//! let heartbeat = diagram.message_log.messages().find(|message| message.family == Category::Pulse).expect("the master sends heartbeats");
//! assert!(diagram.y(heartbeat.end, 0) > diagram.y(heartbeat.left, 0), "later times are further down");
//! ```

mod axis;
mod crowding;
mod focus;
mod hit_test;
mod key_events;
mod labels;
mod lanes;
mod message_log;
mod painter;
mod phrase;
mod render;
mod rows;
mod search;
mod state_history;
mod suggestions;

#[cfg(test)]
mod tests;

pub(crate) use axis::tick_name;
pub use axis::{Axis, Spacing, ticks};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
pub use hit_test::Hit;
pub use key_events::{EventKind, Location};
pub use lanes::Lanes;
pub use message_log::{Category, Delivery, Message, MessageEnd, MessageLog};
pub use painter::{Painter, Stroke};
pub use render::{RenderStats, Renderer, colour};
pub use rows::{Row, Rows};
pub use search::{EventRef, ExampleQuery, Filter, Query, Subject, pieces};
pub use state_history::{LaneState, StateHistory, StateSpan};
pub use suggestions::{Suggestion, family, piece};

/// The initially visible range, in real time at the scenario's speed.
const INITIAL_RANGE_US: Micros = 16_000_000;

fn initial_range_us(player: &Player) -> Micros {
    (INITIAL_RANGE_US * u64::from(player.scenario().view.speed_permille) / 1_000).max(1_000)
}

/// Which messages are folded away.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Folds {
    /// Whether each category is folded. Lost, held and retransmitted messages are shown anyway, except for probes.
    pub away: [bool; Category::ALL.len()],
    /// The ranges of event numbers that the user has expanded.
    pub open: Vec<(u64, u64)>,
    /// If set, the sorted events of the only irregular messages that are shown although their category is folded.
    pub(crate) first_irregular: Option<Vec<u64>>,
}

impl Default for Folds {
    fn default() -> Self {
        Self {
            away: Category::ALL.map(|category| matches!(category, Category::Pulse | Category::Probe)),
            open: Vec::new(),
            first_irregular: None,
        }
    }
}

impl Folds {
    /// Whether the message event `order` is shown. `irregular` is [`Message::is_odd`].
    pub fn shows(&self, category: Category, irregular: bool, order: u64) -> bool {
        let is_first = || self.first_irregular.as_ref().is_none_or(|first| first.binary_search(&order).is_ok());
        !self.away[category as usize]
            || irregular && category != Category::Probe && is_first()
            || self.open.iter().any(|(from, to)| (*from..=*to).contains(&order))
    }
}

/// The state of the diagram. See the [module](self).
#[derive(Clone, Debug)]
pub struct Spacetime {
    /// The messages.
    pub message_log: MessageLog,
    /// The machines' states over time.
    pub spells: StateHistory,
    /// The horizontal layout.
    pub lanes: Lanes,
    /// The visible range.
    pub axis: Axis,
    /// Which messages are folded away.
    pub folds: Folds,
    /// The current search.
    pub query: Query,
    /// The numbers of the events that match the search.
    pub finds: Vec<u64>,
    /// The rows, used when events are spaced by order.
    pub rows: Rows,
    /// The furthest time that has been simulated.
    explored: SimTime,
    /// The time scale, saved while events are spaced by order.
    time_per_px: f64,
    /// The width that the lanes may use.
    available_width: f64,
    focus: Option<focus::Focus>,
}

impl Spacetime {
    /// Creates an empty diagram of this size.
    pub fn new(player: &Player, width: f64, height: f64) -> Self {
        let axis = Axis::new(initial_range_us(player), height);
        let mut folds = Folds::default();
        // Hundreds of requests a second, through every tier, would hide everything else.
        if player.world().config().is_service() {
            folds.away[Category::Request as usize] = true;
            folds.away[Category::Replication as usize] = true;
        }
        Self {
            message_log: MessageLog::default(),
            spells: StateHistory::default(),
            lanes: Lanes::of(player, width),
            axis,
            folds,
            query: Query::default(),
            finds: Vec::new(),
            rows: Rows::default(),
            explored: SimTime::ZERO,
            time_per_px: axis.per_px,
            available_width: width,
            focus: None,
        }
    }

    /// Changes the size.
    pub fn resize(&mut self, player: &Player, width: f64, height: f64) {
        self.lanes = Lanes::of(player, width);
        self.available_width = width;
        self.axis.resize(height);
    }

    /// Reads new events from the player, and scrolls with the playhead.
    pub fn follow(&mut self, player: &Player) {
        let layout = player.run().layout();
        if self.lanes.machines.len() != layout.machines() {
            self.lanes = Lanes::of(player, self.available_width);
        }
        let has_new = self.message_log.follow(player);
        self.spells.follow(player);
        self.explored = player.explored();
        if has_new {
            self.filter(player);
        }
        if has_new && !self.query.is_empty() {
            self.finds = self.query.all(player, &self.message_log);
        }
        if self.axis.spacing == Spacing::Order {
            self.rows.fill(player, &self.message_log, &self.folds);
        }
        if self.axis.follows {
            self.return_to_focus(player);
            self.axis.keep(self.head(player));
        }
    }

    /// Returns an event's position in axis units: its time or its row.
    pub fn unit(&self, at: SimTime, order: u64) -> f64 {
        match self.axis.spacing {
            Spacing::Time => at.us() as f64,
            Spacing::Order => self.rows.of(order),
        }
    }

    /// Returns an event's y coordinate.
    pub fn y(&self, at: SimTime, order: u64) -> f64 {
        self.axis.y(self.unit(at, order))
    }

    /// Returns the y coordinate of a time, below all events up to that time.
    pub(crate) fn y_at(&self, at: SimTime) -> f64 {
        self.axis.y(self.unit_at(at))
    }

    fn unit_at(&self, at: SimTime) -> f64 {
        match self.axis.spacing {
            Spacing::Time => at.us() as f64,
            Spacing::Order => self.rows.until(at),
        }
    }

    /// Returns the playhead's position in axis units.
    pub fn head(&self, player: &Player) -> f64 {
        match self.axis.spacing {
            Spacing::Time => player.now().us() as f64,
            // The playhead may be between two events with the same timestamp.
            Spacing::Order => self.rows.of(player.world().events()).min(self.rows.until(player.now())),
        }
    }

    /// Returns the end of the run in axis units.
    pub fn end(&self) -> f64 {
        match self.axis.spacing {
            Spacing::Time => self.explored.us() as f64,
            Spacing::Order => self.rows.len() as f64,
        }
    }

    /// Returns the time at a y coordinate.
    pub fn moment(&self, y: f64) -> SimTime {
        let unit = self.axis.unit(y);
        match self.axis.spacing {
            Spacing::Time => SimTime::from_us(unit.max(0.0) as u64),
            Spacing::Order => self.rows.at(unit),
        }
    }

    /// Returns the visible time range.
    pub fn in_sight(&self) -> (SimTime, SimTime) {
        (self.moment(0.0), self.moment(self.axis.height).min(self.explored))
    }

    /// Whether the visible range includes a period whose messages aren't in memory.
    pub fn has_gap(&self) -> bool {
        let ((from, until), (first, last)) = (self.in_sight(), self.message_log.span());
        from < until && (from < first || until > last)
    }

    /// Shows the last outage with some time around it, or the latest events if there was no outage.
    pub(crate) fn show_last(&mut self, player: &Player) {
        let now = player.now().us();
        let usual = (self.axis.per_px * self.axis.height) as Micros;
        let (from, until) =
            player.metrics_recorder().outages().last().map_or((now.saturating_sub(usual), now), |last| {
                let from = last.fault_at.unwrap_or(last.started).us();
                let until = last.ended.map_or(now, SimTime::us);
                let margin = (until.saturating_sub(from) / 6).max(usual / 16);
                (from.saturating_sub(margin), (until + margin).min(now))
            });
        self.axis.follows = false;
        self.axis.per_px = until.saturating_sub(from).max(1_000) as f64 / self.axis.height;
        self.axis.top = from as f64;
        if self.recall(player) {
            self.follow(player);
        }
    }

    /// Switches the spacing.
    pub fn space(&mut self, player: &Player, spacing: Spacing) {
        if spacing == self.axis.spacing {
            return;
        }
        let old = self.head(player);
        if self.axis.spacing == Spacing::Time {
            self.time_per_px = self.axis.per_px;
            self.rows.fill(player, &self.message_log, &self.folds);
        }
        let before = std::mem::replace(&mut self.axis.spacing, spacing);
        let new = self.head(player);
        self.axis.spacing = before;
        self.axis.space(spacing, old, new, self.time_per_px);
        self.scroll_to_focus();
    }

    /// Runs a search.
    pub fn ask(&mut self, player: &Player, query: Query) {
        self.query = query;
        self.finds = query.all(player, &self.message_log);
    }

    /// Whether a message is shown: it isn't folded away, or it matches the search.
    pub fn shows(&self, message: &Message) -> bool {
        let ends = [message.sent.map(|(_, order)| order), message.ended];
        ends.into_iter().flatten().any(|order| self.folds.shows(message.family, message.is_odd(), order))
            || !self.query.is_empty() && self.query.finds(message)
    }
}
