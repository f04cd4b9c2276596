//! How long a caption is shown. The speed Auto, clips and the captions of embedded labs all follow these rules.

use ha_lab_sim::Micros;

/// The reading time of a Latin letter and of a Han character: 20 and 9 a second, as is usual for subtitles.
const LETTER_US: Micros = 50_000;
const HAN_US: Micros = 110_000;
/// The shortest time for which a caption is shown.
pub(crate) const MIN_READING_US: Micros = 2_000_000;
/// A wait that would take longer than the first time is fast-forwarded to take the second.
const LONG_WAIT_US: (Micros, Micros) = (7_000_000, 5_000_000);

/// Returns the real time that it takes to read a text.
pub(crate) fn reading_us(text: impl Iterator<Item = char>) -> Micros {
    MIN_READING_US.max(text.map(|letter| if letter < '\u{2e80}' { LETTER_US } else { HAN_US }).sum())
}

/// Returns the real time of a wait that would take `playing_us` without fast-forwarding.
pub(crate) fn hurried_us(playing_us: Micros) -> Micros {
    if playing_us > LONG_WAIT_US.0 { LONG_WAIT_US.1 } else { playing_us }
}

/// Returns the highest speed at which `simulated_us` take at least `real_us`. It has one significant digit, because it is shown.
pub(crate) fn speed_permille(simulated_us: Micros, real_us: Micros) -> u32 {
    let permille = u32::try_from(simulated_us * 1_000 / real_us.max(1)).unwrap_or(u32::MAX).max(1);
    permille - permille % 10_u32.pow(permille.ilog10())
}
