//! Parameter sweeps: availability as a function of one input.

use super::architecture::{Architecture, Inputs};
use super::input::{Input, Scale};
use crate::article::Row;
use crate::limits;
use crate::share::Share;

/// A point of a curve: the value of the input, and the availability there.
pub type Point = (f64, Share);

/// Maximum points of a curve.
const POINTS: u32 = 81;
/// Points of a curve with large chains, because a chain of two hundred states is slow to solve.
const FEW_POINTS: u32 = 25;
/// Above this number of nodes, a chain counts as large.
const MANY_NODES: u32 = 24;
/// A curve over the node count extends to at least this many nodes.
const NODES_SHOWN: u32 = 9;

/// Returns the availability across an input's slider range and at its current value. Values that conflict with other inputs, such
/// as more required nodes than exist, are omitted.
pub fn sweep(inputs: &Inputs, input: Input) -> Vec<Point> {
    let span = input.span(inputs.nodes());
    let large = inputs.nodes() > MANY_NODES || inputs.architecture == Architecture::Managed;
    let points = if large { FEW_POINTS } else { POINTS };
    let mut values: Vec<_> = match span.scale {
        Scale::Whole => (span.from as u32..=span.to as u32).map(f64::from).collect(),
        _ => (0..points).map(|point| span.at(f64::from(point) / f64::from(points - 1))).collect(),
    };
    values.push(inputs.get(input));
    values.sort_by(f64::total_cmp);
    values.dedup();
    values.into_iter().filter_map(|value| point_at(inputs, input, value)).collect()
}

fn point_at(inputs: &Inputs, input: Input, value: f64) -> Option<Point> {
    let mut varied = inputs.clone();
    varied.set(input, value);
    varied.answer().ok().map(|answer| (value, answer.availability))
}

/// Availability as a function of the number of nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct OverNodes {
    /// The rule for how many nodes must be up.
    pub rule: Rule,
    /// Its points.
    pub points: Vec<Point>,
}

/// How many nodes must be up as the number of nodes varies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// As many as the inputs say.
    Same(u32),
    /// A majority.
    Majority,
    /// One is enough.
    One,
    /// As many as the whole load needs.
    Load,
    /// The data nodes vary, and one is enough.
    Copies,
    /// The manager's members vary, and a majority is required.
    Members,
}

/// The availability for one node and more, by each rule that makes sense for the architecture. Crews grow with the nodes
/// where each node has its own.
pub fn over_nodes(inputs: &Inputs) -> Vec<OverNodes> {
    let rules = match inputs.architecture {
        Architecture::KOfN => vec![Rule::Same(inputs.get(Input::Needed) as u32), Rule::Majority],
        Architecture::Quorum => vec![Rule::Majority],
        Architecture::Pool => vec![Rule::One, Rule::Load],
        Architecture::Managed => vec![Rule::Copies, Rule::Members],
        _ => return Vec::new(),
    };
    let current = inputs.nodes();
    let managed = inputs.architecture == Architecture::Managed;
    let max_nodes = if managed { limits::MANAGED } else { current.max(NODES_SHOWN) };
    let step = max_nodes.div_ceil(MANY_NODES);
    let own_crews = inputs.crews() == current;
    let point_at = |rule: Rule, nodes: u32| {
        let mut varied = inputs.clone();
        let input = match rule {
            Rule::Copies => Input::Copies,
            Rule::Members => Input::Members,
            _ => Input::Nodes,
        };
        varied.set(input, f64::from(nodes));
        if own_crews {
            varied.set(Input::Crews, f64::from(nodes));
        }
        if rule == Rule::Majority {
            varied.set(Input::Needed, f64::from(nodes / 2 + 1));
        }
        let answer = varied.answer().ok()?;
        let share = if rule == Rule::Load { answer.in_full? } else { answer.availability };
        // A load that all nodes together cannot carry is never served in full.
        (share.up > 0.0).then_some((f64::from(nodes), share))
    };
    let numbers: Vec<_> =
        (1..=max_nodes).filter(|nodes| (nodes - 1).is_multiple_of(step) || *nodes == current).collect();
    let curves = rules
        .into_iter()
        .map(|rule| OverNodes { rule, points: numbers.iter().filter_map(|nodes| point_at(rule, *nodes)).collect() });
    curves.collect()
}

/// Returns the article's result and the pair's true availability, for standbys from poor to excellent.
pub fn article(row: &Row) -> (Vec<Point>, Vec<Point>) {
    let span = Input::Mttf.span(2);
    let standbys = (0..POINTS).map(|point| span.at(f64::from(point) / f64::from(POINTS - 1)) / 3_600.0);
    let rows: Vec<_> = standbys.map(|mtbf_slave_hours| Row { mtbf_slave_hours, ..row.clone() }).collect();
    let points = |share: fn(&Row) -> Share| rows.iter().map(|row| (row.mtbf_slave_hours, share(row))).collect();
    (points(article_share), points(Row::pair))
}

/// Returns the article's result with its complement.
pub fn article_share(row: &Row) -> Share {
    Share::of_times(row.mtbf_master_hours, row.mtbf_slave_hours)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_curve_includes_the_current_value() {
        for architecture in Architecture::ALL {
            let inputs = Inputs::of(architecture);
            let current = inputs.answer().expect("valid").availability;
            for input in architecture.inputs() {
                let curve = sweep(&inputs, *input);
                assert!(curve.contains(&(inputs.get(*input), current)), "{architecture:?} over {input:?}");
                assert!(curve.windows(2).all(|pair| pair[0].0 < pair[1].0), "in order");
            }
        }
    }

    #[test]
    fn four_nodes_are_worse_than_three() {
        let mut inputs = Inputs::of(Architecture::KOfN);
        inputs.set(Input::Crews, 3.0);
        let curves = over_nodes(&inputs);
        let majority =
            curves.iter().find(|curve| curve.rule == Rule::Majority).expect("there is a curve for majorities");
        let at = |nodes: usize| majority.points[nodes - 1].1.down;
        assert!(at(4) > at(3) && at(5) < at(3));
    }

    #[test]
    fn a_better_standby_lowers_the_articles_result_and_raises_the_true_one() {
        let row = Row { mtbf_master_hours: 1_000.0, mtbf_slave_hours: 1_000.0, mttr_hours: 1.0 };
        let (article, real) = article(&row);
        assert!(article.windows(2).all(|pair| pair[1].1.up < pair[0].1.up));
        assert!(real.windows(2).all(|pair| pair[1].1.down < pair[0].1.down));
    }
}
