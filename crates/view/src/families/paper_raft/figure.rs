//! The servers of the paper's Raft with their logs, as in the paper's figures.

use ha_lab_engine::player::Player;
use ha_lab_text::Names;
use ha_lab_text::families::paper_raft::board::texts;

use super::{Board, Cell, Narration, State, TERM_COLOURS};
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::svg::{Paint, Svg};
use crate::export::figure::{FigureOptions, TextStyle};

const MARGIN: f64 = 18.0;
const HEADLINE_HEIGHT: f64 = 62.0;
const INDEX_HEIGHT: f64 = 24.0;
const ROW_HEIGHT: f64 = 56.0;
const LEGEND_HEIGHT: f64 = 34.0;
const NAME_WIDTH: f64 = 200.0;
const CELL: f64 = 46.0;
const MIN_WIDTH: f64 = 720.0;
const COLOURS: [&str; TERM_COLOURS as usize] = ["--p1", "--p2", "--p3", "--p4", "--p5", "--p6"];

/// Draws the logs at the playhead, below the sentence about the last step.
pub(crate) fn logs(player: &Player, options: &FigureOptions) -> String {
    let (names, lang) = (Names::of_player(player), options.lang);
    let (Board { rows, columns, .. }, t) = (Board::of(player, &names, lang), texts(lang));
    let narration = Narration::of(player, &names, lang);
    // Before the first step, the sentence is about the page's buttons.
    let headline = (narration.is_alarm || !narration.happened.is_empty()).then_some(&narration.headline);
    let top = if headline.is_some() { HEADLINE_HEIGHT } else { MARGIN / 2.0 } + INDEX_HEIGHT;
    let width = MIN_WIDTH.max(2.0 * MARGIN + NAME_WIDTH + f64::from(columns) * CELL);
    let bottom = top + rows.len() as f64 * ROW_HEIGHT;
    let mut svg = Svg::new(Some(player), options, width, bottom + LEGEND_HEIGHT, headline.map_or(t.title, |it| it));
    if let Some(headline) = headline {
        let area = Rect { x: MARGIN, y: 10.0, w: 0.9 * width - 2.0 * MARGIN, h: HEADLINE_HEIGHT - 12.0 };
        svg.paragraph(area, TextStyle::bold(17.0, if narration.is_alarm { "--down" } else { "--ink" }), headline);
    }
    let (small, left) =
        (TextStyle::plain(13.0, "--muted"), |index: u32| MARGIN + NAME_WIDTH + f64::from(index - 1) * CELL);
    svg.text(Point::new(left(1) - 6.0, top - 6.0), NAME_WIDTH, small.to_the_left(), t.index);
    for index in 1..=columns {
        svg.text(Point::new(left(index) + CELL / 2.0, top - 6.0), CELL, small.centred(), &index.to_string());
    }
    for (at, row) in rows.iter().enumerate() {
        let y = top + at as f64 * ROW_HEIGHT;
        let colour = match row.state {
            State::Leader => "--accent",
            State::Candidate => "--vote",
            State::Follower => "--ink",
            State::Down | State::Frozen => "--down",
        };
        let heading = format!("{}  {}", row.name, row.state.label(lang));
        svg.text(Point::new(MARGIN, y + 21.0), NAME_WIDTH - 8.0, TextStyle::bold(17.0, colour), &heading);
        svg.text(Point::new(MARGIN, y + 40.0), NAME_WIDTH - 8.0, small, &row.term);
        for entry in &row.cells {
            cell(&mut svg, Rect { x: left(entry.index) + 1.0, y: y + 2.0, w: CELL - 2.0, h: CELL }, entry);
        }
    }
    let mut x = MARGIN;
    for (is_committed, label) in [(true, t.committed), (false, t.uncommitted)] {
        svg.rect(Rect { x, y: bottom + 6.0, w: 18.0, h: 16.0 }, 2.0, frame(is_committed));
        svg.text(Point::new(x + 24.0, bottom + 19.0), width / 2.0, small, label);
        x += 48.0 + svg.width(label, small);
    }
    svg.finish()
}

fn frame(is_committed: bool) -> Paint {
    if is_committed { Paint::line("--ink", 2.2) } else { Paint::line("--edge", 1.2).dashed("4 3") }
}

fn cell(svg: &mut Svg, rect: Rect, entry: &Cell) {
    svg.faded(0.22, |svg| svg.rect(rect, 2.0, Paint::fill(COLOURS[(entry.term % TERM_COLOURS) as usize])));
    svg.rect(rect, 2.0, if entry.is_lost { Paint::line("--down-line", 3.5) } else { frame(entry.is_committed) });
    let (middle, baseline) = (rect.x + rect.w / 2.0, if entry.command.is_empty() { 29.0 } else { 21.0 });
    svg.text(
        Point::new(middle, rect.y + baseline),
        rect.w,
        TextStyle::bold(18.0, "--ink").centred(),
        &entry.term.to_string(),
    );
    if !entry.command.is_empty() {
        svg.text(
            Point::new(middle, rect.y + 38.0),
            rect.w - 2.0,
            TextStyle::plain(11.0, "--ink").centred(),
            &entry.command,
        );
    }
}
