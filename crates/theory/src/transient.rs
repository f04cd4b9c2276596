//! Transient analysis: a chain's state at a given time and its downtime until then.
//!
//! Uses uniformisation: the chain takes a Poisson-distributed number of steps of a stochastic matrix. The interval is halved
//! until at most one step is expected, the series is summed there, and the result is squared once per halving. All entries stay
//! non-negative, so nothing cancels: an unavailability of 10⁻¹⁵ after a second is precise, and so is one after a century in a
//! chain that fails over within milliseconds.

use super::chain::{Chain, Matrix, divide};
use super::share::Share;

/// Series terms beyond the longest path through the chain. At most one step is expected, and 1/20! is negligible.
const TERMS: usize = 20;

/// A chain after some time, if everything was up at the start.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TransientState {
    /// The point availability: the probability that the service is up at that time.
    pub now: Share,
    /// The interval availability: the mean fraction of time that the service is up until then.
    pub so_far: Share,
}

impl TransientState {
    /// Evaluates a chain after `hours`.
    pub fn of(chain: &Chain, hours: f64) -> Self {
        let mut is_up = vec![0.0; chain.len()];
        let mut is_down = vec![0.0; chain.len()];
        for state in 0..chain.len() {
            if chain.is_up(state) { is_up[state] = 1.0 } else { is_down[state] = 1.0 }
        }
        let Span { step, mut sums, halvings } = Span::start(chain, hours, [is_up, is_down]);
        let mut step = step;
        for _ in 0..halvings {
            // Double the interval: add the same sum again, starting from the distribution at its end.
            for sum in &mut sums {
                let second_half = step.times_column(sum);
                sum.iter_mut().zip(second_half).for_each(|(sum, second_half)| *sum += second_half);
            }
            step = step.times(&step).with_rows_of_one();
        }
        let [up_hours, down_hours] = sums.map(|sum| sum[0]);
        Self { now: row_share(chain, &step), so_far: Share { up: up_hours / hours, down: down_hours / hours } }
    }
}

/// Returns the probability of no failure within `hours`, starting with everything up.
pub fn reliability(chain: &Chain, hours: f64) -> Share {
    let chain = chain.until_failure();
    let Span { mut step, halvings, .. } = Span::start(&chain, hours, []);
    for _ in 0..halvings {
        step = step.times(&step).with_rows_of_one();
    }
    row_share(&chain, &step)
}

/// Up and down, starting in the first state.
fn row_share(chain: &Chain, step: &Matrix) -> Share {
    let sum = |up| step.rows[0].iter().enumerate().filter(|(state, _)| chain.is_up(*state) == up).map(|(_, p)| p).sum();
    Share { up: sum(true), down: sum(false) }
}

/// The solution over an interval short enough that at most one uniformisation step is expected.
struct Span<const N: usize> {
    /// The transition probabilities over the interval.
    step: Matrix,
    /// For each starting state, the expected hours spent in the states that each column marks.
    sums: [Vec<f64>; N],
    /// How many times the interval must be doubled.
    halvings: u32,
}

impl<const N: usize> Span<N> {
    fn start(chain: &Chain, hours: f64, columns: [Vec<f64>; N]) -> Self {
        let mut single_step = chain.rates();
        let max_rate = single_step.rows.iter().map(|row| row.iter().sum::<f64>()).fold(0.0, f64::max);
        assert!(max_rate > 0.0 && hours > 0.0, "the chain needs a transition and a positive time");
        for (state, row) in single_step.rows.iter_mut().enumerate() {
            divide(row, max_rate);
            row[state] = (1.0 - row.iter().sum::<f64>()).max(0.0);
        }
        let (mut steps, mut halvings) = (max_rate * hours, 0);
        while steps > 1.0 {
            (steps, halvings) = (steps / 2.0, halvings + 1);
        }
        let terms = TERMS + chain.len();
        let mut step = Matrix::one(chain.len());
        for term in (1..=terms).rev() {
            step = single_step.times(&step);
            for (state, row) in step.rows.iter_mut().enumerate() {
                divide(row, term as f64 / steps);
                row[state] += 1.0;
            }
        }
        // Weight the state after k steps by the probability that more than k steps occur.
        let mut tail = vec![0.0; terms + 1];
        let mut exactly = libm::exp(-steps);
        for count in 1..=terms {
            exactly *= steps / count as f64;
            tail[count - 1] = exactly;
        }
        for count in (0..terms).rev() {
            tail[count] += tail[count + 1];
        }
        let sums = columns.map(|mut column| {
            let mut sum = vec![0.0; chain.len()];
            for tail in &tail[..terms] {
                sum.iter_mut().zip(&column).for_each(|(sum, entry)| *sum += tail / max_rate * entry);
                column = single_step.times_column(&column);
            }
            sum
        });
        Self { step: step.with_rows_of_one(), sums, halvings }
    }
}
