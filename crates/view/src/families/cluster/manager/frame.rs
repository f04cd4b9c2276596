//! The geometry of the manager's box: a panel beside the system, or a strip with one row below it.

use ha_lab_engine::explain::voters;
use ha_lab_engine::scenario::{Cards, StagePart};
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_text::{Lang, Names};

use crate::drawing::geometry::Rect;
use crate::export::figure::TextStyle;
use crate::stage::Subset;
use crate::stage::card::parts::widest;

/// The least and the most height of a row of the record.
pub(super) const ROW: (f64, f64) = (15.0, 26.0);
/// The distance between the edges of a panel's record and its rows.
pub(super) const RECORD_PADDING: f64 = 4.0;
/// The fewest rows for which a panel has room.
const LEAST_ROWS: usize = 6;
const HEADER: f64 = 24.0;
const LOW_HEADER: f64 = 16.0;
const STRIP_ROW: f64 = 22.0;
/// The most rows of a strip without servers, and their height. They take no more room than the servers did.
pub(super) const STRIP_ROWS: (usize, f64) = (4, 18.0);
/// The least width of a record with two groups of rows side by side.
const TWO_COLUMNS: f64 = 320.0;
/// The length of the link between the shared network and a strip without servers.
const BOX_TAP: f64 = 11.0;
const CAPTION: f64 = 18.0;
const MEMBER_HEIGHT: f64 = 46.0;
/// The length of a member's link to the shared network.
const MEMBER_TAP: f64 = 8.0;
const MEMBER_PITCH: f64 = MEMBER_HEIGHT + MEMBER_TAP + 5.0;
/// The width of the header in a strip that has its row beside it, and the least width of such a strip.
const INLINE: (f64, f64) = (280.0, 560.0);
const PANEL_WIDTHS: [f64; 3] = [400.0, 330.0, 264.0];
/// The least width that a panel leaves to the system.
const BESIDE_PANEL: f64 = 372.0;

/// What the box's layout depends on.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Plan {
    voters: Vec<MachineId>,
    /// The number of rows in each group that is drawn, when every worker is registered.
    rows: Vec<usize>,
    /// The least width of a member's card.
    card_width: f64,
    /// Whether its servers are drawn.
    pub has_servers: bool,
    /// Whether it may be beside the system.
    pub may_be_panel: bool,
    /// Whether a strip's header and rows have their least height.
    pub is_low: bool,
}

impl Plan {
    /// Returns the plan, if the system has a manager that is drawn.
    pub fn of(world: &World<Ha>, names: &Names, subset: &Subset) -> Option<Self> {
        let (config, layout) = (world.config(), &world.config().layout);
        config.cluster().filter(|_| layout.members.iter().any(|member| subset.has(*member)))?;
        let name_width = |id: &MachineId| widest(&names.heading(Lang::En, *id), TextStyle::bold(11.0, ""));
        let rows = super::sections(config).into_iter().filter(|(part, _)| subset.shows(*part)).map(|(_, rows)| rows);
        let rows: Vec<usize> = match subset.cards {
            Cards::Lock => vec![1],
            // A heading is words, which minimal cards don't have.
            Cards::Minimal => rows.map(|rows| rows - 1).collect(),
            Cards::Full => rows.collect(),
        };
        Some(Self {
            may_be_panel: subset.cards == Cards::Full
                && !rows.is_empty()
                && layout.data.iter().any(|id| subset.has(*id)),
            is_low: false,
            rows,
            voters: voters(world)?,
            card_width: (layout.members.iter().map(name_width).fold(0.0, f64::max) + 38.0).clamp(78.0, 170.0),
            has_servers: subset.shows(StagePart::ManagerServers),
        })
    }

    /// Whether it has any rows.
    pub(crate) fn has_rows(&self) -> bool {
        !self.rows.is_empty()
    }

    /// Returns the side of a partition that has the most voters.
    pub fn side(&self, sides: &[Vec<MachineId>]) -> Option<usize> {
        let votes = |side: &usize| sides[*side].iter().filter(|machine| self.voters.contains(machine)).count();
        (0..sides.len()).rev().max_by_key(votes).filter(|side| votes(side) > 0)
    }

    /// Returns the widths that a panel may have on a stage, the best first.
    pub(crate) fn panel_widths(stage_width: f64) -> impl Iterator<Item = f64> {
        let is_balanced = move |width: f64| width <= (0.39 * stage_width).max(PANEL_WIDTHS[2]);
        PANEL_WIDTHS.into_iter().filter(move |width| is_balanced(*width) && width + BESIDE_PANEL <= stage_width)
    }

    /// Returns the shape of a box with these members inside.
    pub fn shape(&self, width: f64, is_panel: bool, members: Vec<MachineId>) -> Shape {
        let (all, longest) = (self.rows.iter().sum::<usize>(), self.rows.iter().copied().max().unwrap_or(0));
        let has_columns = !is_panel && !self.has_servers && all > STRIP_ROWS.0 && self.rows.len() > 1;
        let has_columns = has_columns && (TWO_COLUMNS..INLINE.1).contains(&width);
        let wanted = if has_columns { longest } else { all };
        let rows = match (is_panel, self.has_servers) {
            // A small record has room for a worker that registers again.
            (true, _) => all + usize::from(self.rows.len() > 1 && self.rows.contains(&2)),
            (_, true) => all.min(1),
            (_, false) => wanted.min(STRIP_ROWS.0),
        };
        let (card_width, has_servers, is_low) = (self.card_width, self.has_servers, self.is_low && !is_panel);
        Shape {
            width,
            rows,
            members,
            card_width,
            is_panel,
            is_low,
            has_servers,
            has_columns,
            omits_rows: rows < wanted,
        }
    }
}

/// A box whose width is known.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Shape {
    pub width: f64,
    rows: usize,
    pub members: Vec<MachineId>,
    card_width: f64,
    pub is_panel: bool,
    is_low: bool,
    has_servers: bool,
    has_columns: bool,
    omits_rows: bool,
}

/// The parts of the box on the stage.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Frame {
    /// Its bounds.
    pub rect: Rect,
    /// The title, with the product's name at its right end.
    pub header: Rect,
    /// The record.
    pub record: Rect,
    /// The line about its servers. A strip has none.
    pub caption: Option<Rect>,
    /// The members inside it, with their cards. A hidden one is a point on its edge.
    pub members: Vec<(MachineId, Rect)>,
    /// Whether one of its members is selected.
    pub is_selected: bool,
    /// The length of a member's link to the shared network.
    pub(crate) tap: f64,
    /// Whether it has room for only some of its rows.
    pub(crate) omits_rows: bool,
    /// Whether it is beside the system.
    is_panel: bool,
    /// Whether its groups of rows are side by side.
    pub(super) has_columns: bool,
}

impl Frame {
    /// Returns a single row at the bottom of a column's heading, which takes the place of the box's own header.
    pub(crate) fn in_heading(heading: Rect) -> Self {
        let rect = Rect { y: heading.bottom() - STRIP_ROW, h: STRIP_ROW, ..heading };
        Self {
            rect,
            header: Rect::default(),
            record: rect,
            caption: None,
            members: Vec::new(),
            is_selected: false,
            tap: 0.0,
            omits_rows: true,
            is_panel: false,
            has_columns: false,
        }
    }

    /// Whether it has its own title.
    pub fn has_header(&self) -> bool {
        self.header.w > 0.0
    }

    /// Whether it is a strip, which has only the rows that matter.
    pub(crate) fn is_collapsed(&self) -> bool {
        !self.is_panel
    }

    /// Whether its header has room for the switch between etcd and ZooKeeper.
    pub fn has_room_to_switch(&self) -> bool {
        self.header.w >= 240.0
    }
}

impl Shape {
    /// The least and the most width of a strip.
    pub(crate) const STRIP_WIDTHS: (f64, f64) = (174.0, 660.0);

    /// Returns a strip without members, for a stage of this width.
    pub fn strip(stage_width: f64) -> Self {
        let plan = Plan {
            voters: Vec::new(),
            rows: vec![2],
            card_width: 0.0,
            has_servers: true,
            may_be_panel: false,
            is_low: false,
        };
        plan.shape((stage_width - 8.0).min(Self::STRIP_WIDTHS.1), false, Vec::new())
    }

    /// Returns how much lower than usual a strip starts, so that its link to the network can be seen.
    pub(crate) fn clearance(&self) -> f64 {
        if self.has_servers { 0.0 } else { BOX_TAP - 3.0 }
    }

    fn is_inline(&self) -> bool {
        !self.is_panel && self.rows > 0 && self.width >= INLINE.1
    }

    fn padding(&self) -> f64 {
        if self.is_panel { 7.0 } else { 4.0 }
    }

    fn header(&self) -> f64 {
        if self.is_low { LOW_HEADER } else { HEADER }
    }

    fn member_rows(&self) -> usize {
        let fitting = (self.width - self.padding()) / (self.card_width + self.padding());
        if self.has_servers { self.members.len().div_ceil((fitting as usize).max(1)) } else { 0 }
    }

    /// Returns the distance between the top of the box and its record.
    fn above_record(&self) -> f64 {
        if self.is_inline() { self.padding() } else { self.header() + 1.5 * self.padding() }
    }

    fn below_record(&self) -> f64 {
        self.member_rows() as f64 * MEMBER_PITCH
            + self.padding()
            + if self.is_panel && self.has_servers { CAPTION } else { 0.0 }
    }

    /// Returns the least height, the least one with all rows, and the most.
    pub fn heights(&self) -> [f64; 3] {
        let rows = [self.rows.min(LEAST_ROWS) as f64 * ROW.0, self.rows as f64 * ROW.0, self.rows as f64 * ROW.1];
        let strip_row = if self.is_low { ROW.0 } else { STRIP_ROWS.1 };
        let strip = if self.rows == 1 { STRIP_ROW } else { self.rows as f64 * strip_row };
        let record = |rows| if self.is_panel { rows + 2.0 * RECORD_PADDING } else { strip };
        rows.map(|rows| self.above_record() + record(rows) + self.below_record())
    }

    /// Places the box.
    pub fn at(&self, x: f64, y: f64, h: f64) -> Frame {
        let (padding, w) = (self.padding(), self.width - 2.0 * self.padding());
        let row =
            Rect { x: x + padding, y: y + self.above_record(), w, h: h - self.above_record() - self.below_record() };
        let (header, record) = if self.is_inline() {
            (
                Rect { y: row.y - 1.0, w: INLINE.0 - 8.0, h: HEADER, ..row },
                Rect { x: row.x + INLINE.0, w: w - INLINE.0, ..row },
            )
        } else {
            (Rect { y: y + 0.75 * padding, h: self.header(), ..row }, row)
        };
        let caption = (self.is_panel && self.has_servers).then_some(Rect {
            y: y + h - padding - CAPTION + 5.0,
            h: CAPTION - 3.0,
            ..row
        });
        let per_row = self.members.len().div_ceil(self.member_rows().max(1)).max(1);
        let (pitch, top) = ((w + padding) / per_row as f64, row.bottom());
        let card = |index: usize| Rect {
            x: row.x + (index % per_row) as f64 * pitch,
            y: top + (index / per_row + 1) as f64 * MEMBER_PITCH - MEMBER_HEIGHT,
            w: pitch - padding,
            h: MEMBER_HEIGHT,
        };
        let (point, tap) = if self.is_panel {
            (Rect { x, y: row.centre().y, w: 0.0, h: 0.0 }, 0.1)
        } else {
            (Rect { x: x + self.width / 2.0, y, w: 0.0, h: 0.0 }, BOX_TAP)
        };
        let places = (0..).map(|index| if self.has_servers { card(index) } else { point });
        Frame {
            rect: Rect { x, y, w: self.width, h },
            header,
            record,
            caption,
            members: self.members.iter().copied().zip(places).collect(),
            is_selected: false,
            tap: if self.has_servers { MEMBER_TAP } else { tap },
            omits_rows: self.omits_rows,
            is_panel: self.is_panel,
            has_columns: self.has_columns,
        }
    }
}
