//! Playback speed: the ratio of simulated time to real time.

use ha_lab_sim::{Micros, SimTime};

/// Speeds to choose from, in thousandths of real time: 1/1000 to 1000 in steps of 1, 2, 5.
pub const SPEEDS: [u32; 19] = [
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000,
    1_000_000,
];

/// The cap on a frame's duration. Longer frames mean that the tab was in the background or the computer was asleep.
const LONGEST_FRAME_US: Micros = 250_000;
/// How long the slow motion after a fault lasts, in real time.
const SLOW_MOTION_REAL_US: Micros = 8_000_000;
/// The minimum factor by which slow motion reduces the requested speed.
const SLOW_MOTION_FACTOR: u32 = 5;
/// The real-time window over which the actual speed is measured.
const WINDOW_US: Micros = 1_000_000;

/// The playback state and speed.
#[derive(Clone, Debug)]
pub struct Pace {
    /// Whether playback is running.
    pub playing: bool,
    /// The requested speed in thousandths of real time.
    pub speed_permille: u32,
    /// Whether to switch to slow motion after a fault.
    pub slow_at_faults: bool,
    /// The scenario's recommended speed.
    pub(crate) calm_permille: u32,
    /// The current speed, if the page chooses it for each frame: the speed Auto.
    pub auto_permille: Option<u32>,
    /// The time at which slow motion ends.
    slow_until: SimTime,
    /// The rounding remainder, in thousandths of a simulated microsecond.
    remainder: u64,
    /// The real, requested and simulated time in the current measurement window.
    window: [Micros; 3],
    reached_permille: Option<u32>,
}

impl Pace {
    /// Starts playing at the scenario's recommended speed.
    pub fn new(speed_permille: u32) -> Self {
        Self {
            playing: true,
            speed_permille,
            slow_at_faults: false,
            calm_permille: speed_permille,
            auto_permille: None,
            slow_until: SimTime::ZERO,
            remainder: 0,
            window: [0; 3],
            reached_permille: None,
        }
    }

    /// Returns how much time to simulate for `real_elapsed_us` of real time, with the playhead at `now`.
    pub fn want_us(&mut self, now: SimTime, real_elapsed_us: Micros) -> Micros {
        if !self.playing {
            return 0;
        }
        let real = real_elapsed_us.min(LONGEST_FRAME_US);
        let scaled = real * u64::from(self.speed_now(now)) + self.remainder;
        self.remainder = scaled % 1_000;
        scaled / 1_000
    }

    /// Returns the target speed at `now`, taking slow motion into account.
    pub fn speed_now(&self, now: SimTime) -> u32 {
        if self.is_calm(now) { self.slow_permille() } else { self.auto_permille.unwrap_or(self.speed_permille) }
    }

    /// Returns the slow-motion speed: the recommended speed or a fraction of the requested one, whichever is lower.
    fn slow_permille(&self) -> u32 {
        self.calm_permille.min(self.speed_permille / SLOW_MOTION_FACTOR).max(SPEEDS[0])
    }

    /// Whether slow motion is active at `now`.
    pub fn is_calm(&self, now: SimTime) -> bool {
        self.slow_at_faults && now < self.slow_until
    }

    /// Starts a period of slow motion at `now`.
    pub fn ease(&mut self, now: SimTime) {
        self.slow_until = now.after(SLOW_MOTION_REAL_US * u64::from(self.slow_permille()) / 1_000);
    }

    /// Ends slow motion, for example after a seek.
    pub fn hurry(&mut self) {
        self.slow_until = SimTime::ZERO;
    }

    /// Records a frame's real duration, and the simulated time that it requested and achieved.
    pub fn played(&mut self, real_elapsed_us: Micros, requested_us: Micros, achieved_us: Micros) {
        for (sum, us) in self.window.iter_mut().zip([real_elapsed_us.min(LONGEST_FRAME_US), requested_us, achieved_us])
        {
            *sum += us;
        }
        let [real, requested, achieved] = self.window;
        if real >= WINDOW_US {
            // Tolerate a few slow frames: only a shortfall of over 10% means that the computer can't keep up.
            let behind = u128::from(achieved) * 10 < u128::from(requested) * 9;
            self.reached_permille = behind.then(|| (achieved * 1_000 / real).try_into().unwrap_or(u32::MAX));
            self.window = [0; 3];
        }
    }

    /// Returns the actual speed if the computer can't keep up with the requested one.
    pub fn reached_permille(&self) -> Option<u32> {
        self.reached_permille.filter(|_| self.playing)
    }

    /// Switches to the next higher speed in [`SPEEDS`].
    pub fn faster(&mut self) {
        self.set_speed(SPEEDS.into_iter().find(|speed| *speed > self.speed_permille).unwrap_or(SPEEDS[18]));
    }

    /// Switches to the next lower speed in [`SPEEDS`].
    pub fn slower(&mut self) {
        self.set_speed(SPEEDS.into_iter().rev().find(|speed| *speed < self.speed_permille).unwrap_or(SPEEDS[0]));
    }

    /// Switches to Auto, if the speed is the default one.
    #[must_use]
    pub fn or_auto(self) -> Self {
        Self { auto_permille: Some(self.speed_permille).filter(|speed| *speed == 1_000), ..self }
    }

    /// Sets the speed.
    pub fn set_speed(&mut self, permille: u32) {
        self.auto_permille = None;
        self.speed_permille = permille.clamp(SPEEDS[0], SPEEDS[18]);
        self.window = [0; 3];
        self.reached_permille = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: SimTime = SimTime::ZERO;

    #[test]
    fn no_time_is_lost_in_slow_motion() {
        let mut pace = Pace::new(1);
        let frames: Micros = (0..1_000).map(|_| pace.want_us(NOW, 16_667)).sum();
        assert_eq!(frames, 16_667, "a thousand frames at a thousandth are one frame");
    }

    #[test]
    fn a_tab_that_was_in_the_background_does_not_jump() {
        let mut pace = Pace::new(1_000);
        assert_eq!(pace.want_us(NOW, 3_600_000_000), LONGEST_FRAME_US);
        pace.playing = false;
        assert_eq!(pace.want_us(NOW, 16_667), 0);
    }

    #[test]
    fn the_actual_speed_is_reported_only_when_playback_lags() {
        let mut pace = Pace::new(1_000_000);
        for _ in 0..59 {
            pace.played(17_000, 17_000_000, 17_000_000);
        }
        assert_eq!(pace.reached_permille(), None);
        for _ in 0..59 {
            pace.played(17_000, 17_000_000, 1_700_000);
        }
        assert_eq!(pace.reached_permille(), Some(100_000));
        pace.set_speed(50_000);
        assert_eq!(pace.reached_permille(), None, "a new speed resets the measurement");
    }

    #[test]
    fn speed_steps_stop_at_the_ends_of_the_table() {
        let mut pace = Pace::new(1_000);
        pace.faster();
        assert_eq!(pace.speed_permille, 2_000);
        pace.speed_permille = 3_000; // a scenario may ask for one in between
        pace.slower();
        assert_eq!(pace.speed_permille, 2_000);
        for _ in 0..30 {
            pace.slower();
        }
        assert_eq!(pace.speed_permille, 1);
        for _ in 0..30 {
            pace.faster();
        }
        assert_eq!(pace.speed_permille, 1_000_000);
    }

    #[test]
    fn a_fault_starts_a_period_of_slow_motion() {
        let mut pace = Pace::new(1_000);
        pace.set_speed(100_000);
        pace.ease(NOW);
        assert_eq!(pace.speed_now(NOW), 100_000, "slow motion is off by default");
        pace.slow_at_faults = true;
        assert_eq!(pace.speed_now(NOW), 1_000);
        assert_eq!(pace.speed_now(NOW.after(SLOW_MOTION_REAL_US)), 100_000);
    }

    #[test]
    fn slow_motion_applies_at_every_speed() {
        for (requested, slow) in [(1_000_000, 1_000), (5_000, 1_000), (1_000, 200), (20, 4), (1, 1)] {
            let mut pace = Pace::new(1_000);
            pace.slow_at_faults = true;
            pace.set_speed(requested);
            pace.ease(NOW);
            assert_eq!(pace.speed_now(NOW), slow, "at {requested} thousandths");
            let ends_at = NOW.after(SLOW_MOTION_REAL_US * u64::from(slow) / 1_000);
            assert_eq!(pace.speed_now(ends_at), requested, "slow motion lasts eight seconds of real time");
        }
    }
}
