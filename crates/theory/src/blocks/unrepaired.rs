//! The lifetime of a block diagram without repair.

use super::{Block, Kind};
use crate::explore::{Architecture, Input, Inputs};
use crate::models::{Distribution, LifetimeBlock, LifetimeKind, Mean};

impl Block {
    /// Returns the same diagram without repair. `None` if a part's lifetime is unknown, or depends on more than the number of
    /// working nodes.
    pub fn unrepaired(&self) -> Option<LifetimeBlock> {
        let kind = match &self.kind {
            Kind::Part(part) => exponential(part.mttf_hours),
            Kind::Known(known) if known.mttr_hours > 0.0 => {
                exponential(known.mttr_hours * known.availability.up / known.availability.down)
            }
            Kind::Known(_) => return None,
            Kind::Built(inputs) => nodes(inputs)?,
            Kind::Series(blocks) => LifetimeKind::Series(blocks.iter().map(Self::unrepaired).collect::<Option<_>>()?),
            Kind::Parallel { needed, blocks } => LifetimeKind::Parallel {
                needed: *needed,
                pieces: blocks.iter().map(Self::unrepaired).collect::<Option<_>>()?,
            },
        };
        Some(LifetimeBlock { name: self.name.clone(), kind })
    }
}

fn exponential(mean_hours: f64) -> LifetimeKind {
    LifetimeKind::Part(Distribution::Exponential(Mean { mean_hours }))
}

fn nodes(inputs: &Inputs) -> Option<LifetimeKind> {
    let n = inputs.nodes();
    let needed = match inputs.architecture {
        Architecture::Pair | Architecture::Failover if inputs.get(Input::Dormancy) >= 1.0 => 1,
        Architecture::Latent | Architecture::Failback => 1,
        Architecture::KOfN => inputs.get(Input::Needed) as u32,
        Architecture::Quorum => n / 2 + 1,
        _ => return None,
    };
    let unnamed = |kind| LifetimeBlock { name: String::new(), kind };
    // Common-cause failures are subtracted from each node's own failure rate.
    let common = inputs.in_series().1;
    let common_rate = common.as_ref().map_or(0.0, |common| 1.0 / common.mttf_hours);
    let mean_hours = 1.0 / (1.0 / inputs.up_hours(Input::Mttf) - common_rate);
    let nodes = LifetimeKind::Parallel { needed, pieces: vec![unnamed(exponential(mean_hours)); n as usize] };
    let common = common.map(|common| unnamed(exponential(common.mttf_hours)));
    Some(LifetimeKind::Series([unnamed(nodes)].into_iter().chain(common).collect()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mean(block: &Block) -> f64 {
        block.unrepaired().expect("the lifetimes are known").mean_hours()
    }

    fn two_of_three(common_cause: f64) -> Block {
        let mut inputs = Inputs::of(Architecture::KOfN);
        for (input, value) in [(Input::Nodes, 3.0), (Input::Needed, 2.0), (Input::CommonCause, common_cause)] {
            inputs.set(input, value);
        }
        inputs.set(Input::Mttf, 1_000.0 * 3_600.0);
        Block::built("cluster", inputs)
    }

    #[test]
    fn two_of_three_last_five_sixths_as_long_as_one() {
        assert!((mean(&two_of_three(0.0)) - 5_000.0 / 6.0).abs() < 1e-6);
        // One in ten failures takes down all three nodes at once. The others take down one node each.
        let (first, second) = (3.0 * 0.9e-3 + 0.1e-3, 2.0 * 0.9e-3 + 0.1e-3);
        let expected = 1.0 / first + 3.0 * 0.9e-3 / first / second;
        assert!((mean(&two_of_three(0.1)) - expected).abs() < 1e-6);
    }

    #[test]
    fn series_and_parallel_lifetimes_match_the_formulas() {
        let part = |hours| Block::part("", hours, 10.0);
        assert!((mean(&Block::series("", vec![part(300.0), part(600.0)])) - 200.0).abs() < 1e-6);
        assert!((mean(&Block::parallel("", 1, vec![part(600.0); 2])) - 900.0).abs() < 1e-6);
    }
}
