//! Arranges the record in the manager's box, for both painters.

use ha_lab_engine::explain::Quorum;
use ha_lab_engine::scenario::{Cards, StagePart};
use ha_lab_text::families::cluster::manager as say;

use super::frame::{RECORD_PADDING, ROW, STRIP_ROWS};
use super::{Frame, ManagerProduct, Record, Row, Status};
use crate::drawing::geometry::Rect;
use crate::export::figure::{TextStyle, truncate};
use crate::stage::View;
use crate::stage::card::Inset;
use crate::stage::card::marks::Marks;
use crate::stage::card::parts::{MIN_FONT_SIZE, widest};

/// The distance between the parts of a row.
const GAP: f64 = 7.0;
const LEAST_BAR: f64 = 24.0;
/// The width of the switch between etcd and ZooKeeper.
const SWITCH_WIDTH: f64 = 126.0;

/// The content of the manager's box.
#[derive(Clone, Debug)]
pub struct ManagerBox {
    /// The colors of the record's background and border, as CSS custom properties.
    pub record_colours: [&'static str; 2],
    /// Its texts and bars, with their bounds on the stage.
    pub insets: Vec<(Rect, Inset)>,
    /// The bounds of each group of rows.
    pub sections: Vec<(StagePart, Rect)>,
}

/// Returns the colors of a row's texts and of its bar.
fn colours(status: Status) -> [&'static str; 2] {
    match status {
        Status::Healthy => ["--muted", "--up"],
        Status::Changed => ["--accent", "--up"],
        Status::Expiring => ["--warn", "--warn-line"],
        Status::Deleted | Status::Vacant => ["--down", "--down-line"],
    }
}

/// Returns the rows that matter most, in their order. Several end with an ellipsis if others are left out.
fn fitting(mut rows: Vec<Row>, most: usize) -> Vec<Row> {
    if most == 1 {
        // A heading matters if it has news, and an owner in trouble says more than its lease.
        let rank = |row: &Row| match row.status {
            Status::Deleted => (Status::Healthy, false, false),
            Status::Healthy => (Status::Healthy, !row.is_heading, false),
            status => (status, row.is_heading, !row.value.is_empty()),
        };
        return rows.into_iter().rev().max_by_key(rank).into_iter().collect();
    }
    if rows.len() > most && most > 0 {
        while rows.len() >= most {
            let rank = |index: &usize| (rows[*index].status, rows[*index].is_heading, !rows[*index].value.is_empty());
            rows.remove((0..rows.len()).rev().min_by_key(rank).unwrap_or(0));
        }
        rows.push(Row { key: "…".to_owned(), ..Row::default() });
    }
    rows
}

impl View<'_> {
    /// Returns the content of the manager's box, if the stage has one.
    pub fn manager_box(&self) -> Option<ManagerBox> {
        let (frame, t) = (self.stage.manager.as_deref()?, say::texts(self.lang));
        let Record { rows, has_leader, is_frozen } = Record::of(self.player, self.names, self.lang)?;
        let world = self.player.world();
        let is_full = world.config().members().iter().any(|id| world.machine(*id).disk().image().no_space);
        let trouble = match (is_frozen, has_leader) {
            (true, _) => Some(([t.no_majority, t.frozen], "--down")),
            (_, false) => Some(([t.no_leader, t.electing], "--warn")),
            _ if is_full => Some(([t.full, t.rejects_writes], "--down")),
            _ => None,
        };
        let mut writer = Writer { view: self, insets: Vec::new(), sections: Vec::new() };
        if frame.has_header() && !self.stage.is_minimal() {
            writer.title(frame, trouble.filter(|_| frame.caption.is_none()).map(|([short, _], ink)| (short, ink)));
        } else if frame.has_header() && ManagerProduct::of(self.player).is_none() {
            // The author's word for the manager takes the place of the product's name.
            writer.text(Rect { x: frame.header.x + 3.0, ..frame.header }, t.server, TextStyle::bold(14.0, "--ink"));
        }
        let rows = self.drawn_rows(rows);
        if frame.has_columns {
            let w = frame.record.w / 2.0;
            let columns = rows.chunk_by(|one, next| one.part == next.part);
            let most = columns.clone().map(<[Row]>::len).max().unwrap_or(1).min(STRIP_ROWS.0);
            for (column, rows) in columns.enumerate() {
                let h = frame.record.h * rows.len().min(most) as f64 / most as f64;
                let x = frame.record.x + column as f64 * (w + GAP / 2.0);
                writer.rows(Rect { x, w: w - GAP / 2.0, h, ..frame.record }, 0.0, rows.to_vec());
            }
            let divider = Rect { x: frame.record.x + w - 0.75, w: 1.5, ..frame.record };
            writer.insets.push((divider, Inset::Marks(Marks::bar(1, 1, "--edge"))));
        } else {
            writer.rows(frame.record, if frame.is_collapsed() { 0.0 } else { RECORD_PADDING }, rows);
        }
        if let Some((rect, quorum)) = frame.caption.zip(Quorum::of(self.player.world())) {
            match trouble {
                Some(([_, long], ink)) => writer.text(rect, long, TextStyle::bold(13.0, ink)),
                None => writer.text(
                    rect,
                    &say::stored_on(self.lang, quorum.voters, quorum.needed()),
                    TextStyle::plain(13.0, "--muted"),
                ),
            }
        }
        if !frame.is_collapsed() && !self.stage.subset.has_labels {
            writer.link_labels(frame);
        }
        let record_colours = if is_frozen { ["--cold-soft", "--cold"] } else { ["--surface", "--line"] };
        Some(ManagerBox { record_colours, insets: writer.insets, sections: writer.sections })
    }

    /// Leaves out the rows and the words that the author has hidden.
    fn drawn_rows(&self, mut rows: Vec<Row>) -> Vec<Row> {
        let subset = &self.stage.subset;
        if subset.queue.is_some() {
            let nodes = rows.iter().filter(|row| row.part == Some(StagePart::Queue) && row.key.starts_with("n_"));
            let nodes: Vec<_> = nodes.filter(|row| row.status != Status::Deleted).map(|row| row.key.as_str()).collect();
            return vec![Row { key: "/election".to_owned(), value: nodes.join(" "), ..Row::default() }];
        }
        rows.retain(|row| row.part.is_none_or(|part| subset.shows(part)));
        rows.retain(|row| subset.cards == Cards::Full || !row.is_heading);
        for row in &mut rows {
            if subset.cards == Cards::Minimal {
                (row.note, row.long_value) = (String::new(), None);
                row.value =
                    if row.status == Status::Vacant { "–".to_owned() } else { std::mem::take(&mut row.value) };
            } else if row.has_token && !subset.shows(StagePart::Tokens) {
                row.note.clear();
            }
        }
        rows
    }
}

struct Writer<'a> {
    view: &'a View<'a>,
    insets: Vec<(Rect, Inset)>,
    sections: Vec<(StagePart, Rect)>,
}

impl Writer<'_> {
    fn width(&self, text: &str, style: TextStyle) -> f64 {
        widest(&self.view.names.reword(self.view.lang, text), style)
    }

    /// Adds a text, which shrinks and is then shortened to fit.
    fn text(&mut self, rect: Rect, text: &str, style: TextStyle) {
        let size = (style.size * (rect.w + 0.1) / self.width(text, style).max(1.0)).clamp(MIN_FONT_SIZE, style.size);
        let style = TextStyle { size, ..style };
        let text = if self.width(text, style) > rect.w + 1.0 {
            truncate(&self.view.names.reword_early(self.view.lang, text), rect.w / 1.1, style)
        } else {
            text.to_owned()
        };
        self.insets.extend((!text.is_empty()).then_some((rect, Inset::Text(text, style))));
    }

    /// Adds the title, or in its place the text and color of a trouble.
    fn title(&mut self, frame: &Frame, trouble: Option<(&'static str, &'static str)>) {
        let t = say::texts(self.view.lang);
        let (title, ink) = trouble.unwrap_or((t.title, "--ink"));
        let style = TextStyle::bold(14.0, ink);
        let beside = match ManagerProduct::of(self.view.player) {
            Some(product) if ManagerProduct::SWITCHABLE.contains(&product) && frame.has_room_to_switch() => {
                SWITCH_WIDTH
            }
            product => widest(product.map_or("", ManagerProduct::name), style),
        };
        let rect = Rect { x: frame.header.x + 3.0, w: frame.header.w - beside - GAP, ..frame.header };
        let is_too_long = trouble.is_none() && self.width(title, TextStyle { size: MIN_FONT_SIZE, ..style }) > rect.w;
        self.text(rect, if is_too_long { t.server } else { title }, style);
    }

    fn rows(&mut self, Rect { x, y, w, h }: Rect, padding: f64, rows: Vec<Row>) {
        let rows = fitting(rows, ((h - 2.0 * padding + 0.1) / ROW.0) as usize);
        let pitch = ((h - 2.0 * padding) / rows.len() as f64).min(ROW.1);
        let size = (pitch - 3.5).min(w / 24.0).clamp(MIN_FONT_SIZE, 13.5);
        let mut line = Rect { x: x + 3.0 + padding, y: y + padding, w: w - 6.0 - 2.0 * padding, h: pitch };
        for section in rows.chunk_by(|_, next| !next.is_heading) {
            let keys = section
                .iter()
                .filter(|row| !row.is_heading)
                .map(|row| self.width(&row.key, TextStyle::plain(size, "")));
            let key_width = keys.fold(0.0, f64::max);
            self.sections.extend(section[0].part.map(|part| (part, Rect { h: section.len() as f64 * pitch, ..line })));
            for row in section {
                self.row(row, line, if row.is_heading { line.w } else { key_width }, size);
                line.y += pitch;
            }
        }
    }

    /// Adds a row: its key, its value, its bar if there is room, and its note at the right end.
    fn row(&mut self, row: &Row, line: Rect, key_width: f64, size: f64) {
        let ([ink, fill], is_healthy) = (colours(row.status), row.status == Status::Healthy);
        let (note_style, value_style) =
            (TextStyle::plain(size, ink), TextStyle::bold(size, if is_healthy { "--ink" } else { ink }));
        let (value_width, note_width) =
            (self.width(&row.value, value_style), self.width(&row.note, note_style).min(0.55 * line.w));
        let span = |from: f64, to: f64| Rect { x: line.x + from, w: (to - from).max(0.0), ..line };
        // Whom an entry names matters more than its note.
        let least = (key_width + value_width) * MIN_FONT_SIZE / size + 2.0 * GAP;
        // In half a strip, a lease's bar matters more than its time.
        let needs_bar =
            row.bar.is_some() && row.value.is_empty() && key_width + note_width + LEAST_BAR + 2.0 * GAP > line.w;
        let has_note = !row.note.is_empty()
            && !needs_bar
            && (row.value.is_empty() || least + note_width * MIN_FONT_SIZE / size <= line.w);
        let end = if has_note { line.w - note_width - GAP } else { line.w };
        let (key, start) = (span(0.0, key_width.min(end)), key_width + GAP);
        let key_style = if row.is_heading { TextStyle::bold(size, "--muted") } else { TextStyle::plain(size, "--ink") };
        self.text(key, &row.key, key_style);
        if row.status == Status::Deleted {
            let rule = Rect { y: line.centre().y, w: 0.9 * self.width(&row.key, key_style).min(key.w), h: 1.5, ..key };
            self.insets.push((rule, Inset::Marks(Marks::bar(1, 1, fill))));
        }
        let long_style = TextStyle { bold: false, ..value_style };
        let value_end = end.max(start + value_width * MIN_FONT_SIZE / size).min(line.w);
        match row.long_value.as_ref().filter(|long| self.width(long, long_style) * MIN_FONT_SIZE / size <= end - start)
        {
            Some(long) => self.text(span(start, end), long, long_style),
            None => self.text(span(start, value_end), &row.value, value_style),
        }
        // A bar keeps its length when its time appears.
        let time_width = self.width(&say::expires_in(self.view.lang, 10_000_000), note_style);
        let bar_start = if row.value.is_empty() { start } else { start + value_width.max(size) + GAP };
        let bar = span(bar_start, end.min(line.w - time_width - GAP));
        let bar = if bar.w < LEAST_BAR { span(bar_start, end) } else { bar };
        if let Some(share) = row.bar.filter(|_| bar.w >= LEAST_BAR) {
            let marks = Marks::bar((share * 1_000.0) as u64, 1_000, fill);
            self.insets.push((Rect { y: line.centre().y - 3.5, h: 7.0, ..bar }, Inset::Marks(marks)));
        }
        if has_note {
            let from = if row.value.is_empty() { end } else { value_end } + GAP;
            self.text(span(from, line.w), &row.note, note_style.to_the_left());
        }
    }

    /// Says what the links from the load balancer and the workers carry, where there is room.
    fn link_labels(&mut self, frame: &Frame) {
        let (View { stage, lang, .. }, layout) = (*self.view, &self.view.player.world().config().layout);
        let (t, style) = (say::texts(lang), TextStyle::plain(13.0, "--muted").to_the_left());
        let has_shards = self.view.names.shards > 1 && stage.subset.shows(StagePart::Owners);
        for (machines, text, is_balancer) in
            [(&layout.balancers, t.watches_owners, true), (&layout.data, t.keep_alives, false)]
        {
            let link = stage.links.iter().find(|link| link.net && machines.last() == Some(&link.ends.0));
            let Some(link) = link.filter(|_| stage.areas.is_empty() && (!is_balancer || has_shards)) else {
                continue;
            };
            let y = if is_balancer { link.path.at(0.0).0.y + 9.0 } else { link.path.at(1.0).0.y + 7.0 };
            let w = self.width(text, style);
            let rect = Rect { x: frame.rect.x - 22.0 - w, y, w, h: 15.0 };
            if rect.bottom() <= stage.height && stage.places.iter().all(|place| !place.rect.overlaps(rect)) {
                self.text(rect, text, style);
            }
        }
    }
}
