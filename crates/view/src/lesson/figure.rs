//! The numbers of a step's figure.

use std::ops::Range;

use ha_lab_engine::lesson::{CalculatorModel, Curve, Step};
use ha_lab_engine::player::Player;
use ha_lab_sim::SimTime;
use ha_lab_theory::explore::Period;

/// Returns the places of the smallest majority at each end of a row of voters.
pub fn majorities(voters: usize) -> [Range<usize>; 2] {
    let size = voters / 2 + 1;
    [0..size, voters.saturating_sub(size)..voters]
}

/// Returns a model's downtime in a year, in seconds.
pub fn downtime_s(model: &CalculatorModel) -> f64 {
    model.block(false).answer().map_or(f64::NAN, |answer| answer.availability.down * Period::Year.seconds())
}

/// Returns when a run's service has been up, until the playhead.
pub fn uptime(player: &Player) -> Curve {
    Curve::of(player.metrics_recorder(), SimTime::ZERO, player.now())
}

/// Simulates a step's run, and returns [`uptime`] at its moment.
pub fn uptime_at(step: &Step) -> Curve {
    let (mut player, now) = step.snapshot.session.clone().resume();
    player.seek(now);
    uptime(&player)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_majorities_share_one_voter_or_two() {
        assert_eq!([3, 4, 5].map(majorities), [[0..2, 1..3], [0..3, 1..4], [0..3, 2..5]]);
    }

    #[test]
    fn one_hour_in_a_hundred_is_a_hundredth_of_the_year() {
        let model = CalculatorModel::parse(r#"{"name": "A", "mttf_hours": 99, "mttr_hours": 1}"#).unwrap();
        assert!((downtime_s(&model) / 3_600.0 - 87.6).abs() < 0.1);
    }
}
