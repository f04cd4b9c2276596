//! Geometry for the metrics panel: the boxes that show the nines, and the outage breakdown bar.

use ha_lab_sim::Micros;

/// One of the boxes that show the number of nines.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NineBox {
    /// How full the box is, from 0 to 1.
    pub fill: f64,
}

/// Returns five boxes for a number of nines: 1.2 nines fill one box and a fifth of the next.
///
/// `None` means that nothing has failed, and fills all boxes.
pub fn nine_boxes(nines: Option<f64>) -> [NineBox; 5] {
    std::array::from_fn(|index| NineBox { fill: nines.map_or(1.0, |nines| (nines - index as f64).clamp(0.0, 1.0)) })
}

/// One segment of an outage breakdown bar.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PhasePart {
    /// The index of the phase.
    pub phase: usize,
    /// The duration of the phase.
    pub us: u64,
    /// The segment's fraction of the bar.
    pub share: f64,
    /// Whether the part is wide enough for a label.
    pub labelled: bool,
}

/// Splits a bar of `width` pixels into one segment per phase, skipping empty phases.
///
/// A very short phase gets a minimum width, at the expense of the long ones.
pub fn parts(phases_us: &[u64], width: f64) -> Vec<PhasePart> {
    let total: u64 = phases_us.iter().sum();
    let min_share = 4.0 / width;
    let share_of = |us: u64| us as f64 / total as f64;
    let present = || phases_us.iter().enumerate().filter(|(_, us)| **us > 0);
    let slivers = present().filter(|(_, us)| share_of(**us) < min_share).count() as f64;
    let rest: f64 = present().map(|(_, us)| share_of(*us)).filter(|share| *share >= min_share).sum();
    let scale = (1.0 - slivers * min_share) / rest.max(f64::EPSILON);
    present()
        .map(|(phase, us)| {
            let share = if share_of(*us) < min_share { min_share } else { share_of(*us) * scale };
            PhasePart { phase, us: *us, share, labelled: share * width >= 38.0 }
        })
        .collect()
}

/// One phase of an outage that is aligned with other outages.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AlignedPhase {
    /// The index of the phase.
    pub phase: usize,
    /// The start, as a fraction of the width.
    pub from: f64,
    /// The length, as a fraction of the width.
    pub share: f64,
}

/// Lays out several outages on one time scale. Each phase gets a column as wide as its longest occurrence, so that it
/// starts at the same position in every outage.
pub fn aligned<const PHASES: usize>(outages: &[[Micros; PHASES]]) -> Vec<Vec<AlignedPhase>> {
    let longest: [Micros; PHASES] =
        std::array::from_fn(|phase| outages.iter().map(|phases| phases[phase]).max().unwrap_or(0));
    let total = longest.iter().sum::<Micros>().max(1) as f64;
    let start_of = |phase: usize| longest[..phase].iter().sum::<Micros>() as f64 / total;
    let align = |phases: &[Micros; PHASES]| {
        let nonempty = phases.iter().enumerate().filter(|(_, us)| **us > 0);
        nonempty.map(|(phase, us)| AlignedPhase { phase, from: start_of(phase), share: *us as f64 / total }).collect()
    };
    outages.iter().map(align).collect()
}

/// Returns the nines of a service that has one outage of `outage_us` after every `every_us` of uptime.
pub fn nines_of(outage_us: Micros, every_us: Micros) -> f64 {
    -libm::log10(outage_us.max(1) as f64 / (outage_us + every_us) as f64)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::{Player, RecordedEvent, StepBy};
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::Event;
    use ha_lab_systems::ha::note::Note;

    use super::*;

    #[test]
    fn the_parts_fill_the_bar() {
        for phases in [[2_710_000, 320_000, 0, 150_000, 400_000, 200_000, 0], [1, 0, 0, 9_999_999, 2, 0, 0]] {
            let parts = parts(&phases, 350.0);
            let sum: f64 = parts.iter().map(|part| part.share).sum();
            assert!((sum - 1.0).abs() < 1e-9);
            assert!(parts.iter().all(|part| part.share * 350.0 >= 3.9), "every segment is visible");
            assert_eq!(parts.len(), phases.iter().filter(|us| **us > 0).count());
        }
        assert!(parts(&[0; 7], 350.0).is_empty());
    }

    #[test]
    fn each_phase_begins_at_the_same_place_in_all_outages() {
        let part = |phase, from, share| AlignedPhase { phase, from, share };
        // The first outage is slow to detect, and the second is slow to resume.
        let both = aligned(&[[4_000_000, 0, 1_000_000], [2_000_000, 0, 6_000_000]]);
        assert_eq!(both, [[part(0, 0.0, 0.4), part(2, 0.4, 0.1)], [part(0, 0.0, 0.2), part(2, 0.4, 0.6)]]);
        assert_eq!(aligned(&[[0, 0]]), [[]]);
    }

    #[test]
    fn a_leader_election_has_no_fencing_phase() {
        let mut player = Player::new(parse(preset("leader-crash").unwrap().json).unwrap());
        // B is elected at 15.8 s, and starts serving a little later.
        let is_elected =
            |record: &RecordedEvent| matches!(record.event, Event::Note { note: Note::Decided { .. }, .. });
        while !player.key_events().iter().any(is_elected) {
            assert!(player.step_forward(StepBy::KeyEvent), "a leader is elected");
        }
        player.seek(player.now().after(100_000));
        let outage = player.metrics_recorder().outages().last().unwrap().clone();
        let phases = player.metrics_recorder().phases(&outage, player.now());
        assert!(outage.open() && phases.fence_us == 0 && phases.promote_us >= 100_000, "{phases:?}");
        assert_eq!(phases.sum_us(), outage.outage_us(player.now()));
    }

    #[test]
    fn fractional_nines_fill_a_box_partly() {
        let fills = nine_boxes(Some(1.2)).map(|nine| nine.fill);
        assert!((fills[0] - 1.0).abs() < 1e-9 && (fills[1] - 0.2).abs() < 1e-9 && fills[2].abs() < 1e-9);
        assert!(nine_boxes(None).iter().all(|nine| (nine.fill - 1.0).abs() < 1e-9));
    }
}
