//! Chooses a clip's frames, and how long each is shown. Every caption stays long enough to read.

use ha_lab_sim::{Micros, SimTime};

use super::{Frame, MAX_FRAMES};
use crate::playback::pacing;

/// The shortest time between two frames.
const MIN_FRAME_US: Micros = 50_000;
/// The pause before the clip starts again, in hundredths of a second.
const END_PAUSE_CS: u16 = 150;

/// A period with one caption.
#[derive(Debug)]
pub(super) struct Span {
    pub(super) caption: String,
    /// The times at which it was seen. Frames are chosen from these, so none has another caption.
    pub(super) times: Vec<SimTime>,
}

/// The playback speed, in thousandths of real time.
#[derive(Clone, Copy)]
pub(super) enum Speed {
    /// The scenario's, which long waits may exceed.
    Recommended(u32),
    /// The user's.
    Requested(u32),
}

/// Returns the time that it takes to read the sentences that a caption adds to the previous one.
pub(super) fn reading_us(caption: &str, previous: &str) -> Micros {
    let added = caption.split_inclusive(['.', '。']).filter(|sentence| !previous.contains(sentence.trim()));
    pacing::reading_us(added.flat_map(str::chars))
}

/// Returns at most [`MAX_FRAMES`] frames. `step_us` is the time between two of the spans' times.
pub(super) fn frames(spans: &[Span], step_us: Micros, speed: Speed) -> Vec<Frame> {
    let simulated_us = |span: &Span| span.times.len() as u64 * step_us;
    let timing = |(index, span): (usize, &Span)| {
        let (Speed::Recommended(permille) | Speed::Requested(permille)) = speed;
        let playing_us = match (simulated_us(span) * 1_000 / u64::from(permille.max(1)), speed) {
            (us, Speed::Recommended(_)) => pacing::hurried_us(us),
            (us, _) => us,
        };
        let previous = index.checked_sub(1).map_or("", |index| &spans[index].caption);
        let shown_us = playing_us.max(reading_us(&span.caption, previous));
        // Little moves between two frames in slow motion, so it gets fewer of them.
        (shown_us, playing_us.midpoint(shown_us))
    };
    let timings: Vec<(Micros, u64)> = spans.iter().enumerate().map(timing).collect();
    // Each span rounds its share up, and the last time gets a frame of its own.
    let available = (MAX_FRAMES - spans.len() - 1) as u64;
    let per_frame = timings.iter().map(|(_, weight)| weight).sum::<u64>().div_ceil(available).max(MIN_FRAME_US);
    let mut frames = Vec::new();
    for (span, (shown_us, weight)) in spans.iter().zip(timings) {
        let count = span.times.len().min(weight.div_ceil(per_frame) as usize);
        let start_cs = |index: usize| shown_us.div_ceil(10_000) * index as u64 / count as u64;
        frames.extend((0..count).map(|index| Frame {
            at: span.times[index * span.times.len() / count],
            delay_cs: (start_cs(index + 1) - start_cs(index)) as u16,
            speed_permille: (simulated_us(span) * 1_000 / shown_us).clamp(1, u32::MAX.into()) as u32,
        }));
    }
    if let (Some(last), Some(&at)) = (frames.last(), spans.last().and_then(|span| span.times.last())) {
        frames.push(Frame { at, delay_cs: END_PAUSE_CS, ..*last });
    }
    frames
}
