//! Encodes a clip's frames as a GIF. All frames share one color table, and each stores only the pixels that have changed.

use std::collections::BTreeMap;

use gif::{DisposalMethod, Encoder, Repeat};

use crate::export::figure::Palette;

type Rgb = [u8; 3];

/// The index of the color that leaves a pixel as it is.
const UNCHANGED: u8 = 0;
/// Why encoding can't fail.
const IN_MEMORY: &str = "the frames have the clip's size, and are written to memory";

/// The colors of text and lines, each with the tinted background that it also appears on.
const INKS: [(&str, &str); 14] = [
    ("--ink", "--accent-soft"),
    ("--muted", "--accent-soft"),
    ("--edge", "--sunken"),
    ("--accent", "--accent-soft"),
    ("--accent-line", "--bg"),
    ("--wire", "--bg"),
    ("--up", "--up-soft"),
    ("--warn", "--warn-soft"),
    ("--warn-line", "--warn-soft"),
    ("--down", "--down-soft"),
    ("--down-line", "--down-soft"),
    ("--cold", "--cold-soft"),
    ("--vote", "--vote-soft"),
    ("--repl", "--repl-soft"),
];
/// The colors that aren't in [`INKS`].
const OTHERS: [&str; 5] = ["--surface", "--line", "--on-accent", "--heartbeat", "--req"];
/// The steps from a background to an ink. They are for antialiased edges, and fewer would make small text ragged.
const STEPS: u16 = 8;

/// Parses `#rgb` or `#rrggbb`. Anything else is black.
fn rgb(colour: &str) -> Rgb {
    let digits = colour.trim_start_matches('#');
    let [_, high, middle, low] = u32::from_str_radix(digits, 16).unwrap_or(0).to_be_bytes();
    if digits.len() == 3 { [middle, low >> 4, low & 15].map(|digit| digit * 17) } else { [high, middle, low] }
}

/// Returns the color table. The theme's colors are known in advance, so flat areas are exact and nothing is dithered.
fn colour_table(palette: &Palette) -> Vec<Rgb> {
    let colour = |name| rgb(palette.get(name));
    let mut table = vec![Rgb::default()];
    table.extend(OTHERS.map(colour));
    for (ink, tint) in INKS {
        for background in [colour(tint), colour("--surface")] {
            for step in 0..=STEPS {
                let mix = |channel: usize| {
                    u16::from(colour(ink)[channel]) * step + u16::from(background[channel]) * (STEPS - step)
                };
                let blend = [0, 1, 2].map(|channel| (mix(channel) / STEPS) as u8);
                if !table[1..].contains(&blend) {
                    table.push(blend);
                }
            }
        }
    }
    table
}

/// Writes a looping GIF into memory, frame by frame.
pub struct GifEncoder {
    encoder: Encoder<Vec<u8>>,
    width: usize,
    table: Vec<Rgb>,
    /// The nearest entry of the table for each color so far.
    nearest: BTreeMap<u32, u8>,
    /// The last frame, as it was given and as indexes into the table.
    pixels: Vec<u8>,
    shown: Vec<u8>,
}

impl GifEncoder {
    pub(super) fn new((width, height): (u16, u16), palette: &Palette) -> Self {
        let table = colour_table(palette);
        let mut encoder = Encoder::new(Vec::new(), width, height, table.as_flattened()).expect(IN_MEMORY);
        encoder.set_repeat(Repeat::Infinite).expect(IN_MEMORY);
        let area = usize::from(width) * usize::from(height);
        // The first frame is opaque, so it differs from these transparent pixels everywhere.
        let (pixels, shown) = (vec![0; 4 * area], vec![UNCHANGED; area]);
        Self { encoder, width: width.into(), table, nearest: BTreeMap::new(), pixels, shown }
    }

    /// Appends a frame of the clip's size, given as opaque RGBA pixels. It is shown for `delay_cs` hundredths of a second.
    pub fn add(&mut self, pixels: Vec<u8>, delay_cs: u16) {
        /// Pixels are compared in blocks of this many, because most of a frame doesn't change.
        const BLOCK: usize = 32;
        assert_eq!(pixels.len(), self.pixels.len(), "{IN_MEMORY}");
        let before = std::mem::take(&mut self.pixels);
        let mut changes = vec![UNCHANGED; self.shown.len()];
        let (mut left, mut top, mut right, mut bottom) = (usize::MAX, usize::MAX, 0, 0);
        let blocks = pixels.chunks(4 * BLOCK).zip(before.chunks(4 * BLOCK)).enumerate();
        for (number, (block, _)) in blocks.filter(|(_, (block, before))| block != before) {
            let (mut previous, mut index) = (0, UNCHANGED);
            for (at, pixel) in (number * BLOCK..).zip(block.as_chunks::<4>().0) {
                if std::mem::replace(&mut previous, u32::from_ne_bytes(*pixel)) != previous {
                    index = self.index_of(*pixel);
                }
                if std::mem::replace(&mut self.shown[at], index) != index {
                    let (x, y) = (at % self.width, at / self.width);
                    (left, top, right, bottom) = (left.min(x), top.min(y), right.max(x), y);
                    changes[at] = index;
                }
            }
        }
        self.pixels = pixels;
        // A frame without changes still needs one pixel, to carry its delay.
        let (left, top) = (left.min(right), top.min(bottom));
        let rows: Vec<&[u8]> =
            changes.chunks(self.width).take(bottom + 1).skip(top).map(|row| &row[left..=right]).collect();
        let frame = gif::Frame {
            delay: delay_cs,
            dispose: DisposalMethod::Keep,
            transparent: Some(UNCHANGED),
            left: left as u16,
            top: top as u16,
            width: (right + 1 - left) as u16,
            height: rows.len() as u16,
            buffer: rows.concat().into(),
            ..gif::Frame::default()
        };
        self.encoder.write_frame(&frame).expect(IN_MEMORY);
    }

    fn index_of(&mut self, pixel: [u8; 4]) -> u8 {
        let distance =
            |colour: &Rgb| colour.iter().zip(pixel).map(|(a, b)| u32::from(a.abs_diff(b)).pow(2)).sum::<u32>();
        let search = || (1..self.table.len()).min_by_key(|index| distance(&self.table[*index])).unwrap_or(1) as u8;
        *self.nearest.entry(u32::from_ne_bytes(pixel)).or_insert_with(search)
    }

    /// Returns the file.
    pub fn finish(self) -> Vec<u8> {
        self.encoder.into_inner().expect(IN_MEMORY)
    }
}
