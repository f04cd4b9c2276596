//! Quantiles of the gamma distribution, used for confidence bounds on counts and mean times.
//!
//! A quantile of χ² with k degrees of freedom is twice the gamma quantile of shape k/2. Poisson bounds for a count of n use the
//! quantile of shape n + 1.

/// Returns the quantile at probability `below` of the gamma distribution with this shape and scale 1.
///
/// ```
/// use ha_lab_theory::gamma_quantile;
///
/// // χ² with two degrees of freedom: 5.991 at 95 %, as every table has it.
/// assert!((2.0 * gamma_quantile(1.0, 0.95) - 5.991).abs() < 5e-4);
/// ```
pub fn gamma_quantile(shape: f64, below: f64) -> f64 {
    if shape <= 0.0 || below <= 0.0 {
        return 0.0;
    }
    let (mut low, mut high) = (0.0, shape + 1.0);
    while probability(shape, high) < below {
        (low, high) = (high, 2.0 * high);
    }
    // Bisect down to adjacent floating-point numbers.
    loop {
        let middle = f64::midpoint(low, high);
        if middle <= low || middle >= high {
            return middle;
        }
        *if probability(shape, middle) < below { &mut low } else { &mut high } = middle;
    }
}

/// The regularised incomplete gamma function P(shape, x): its series for small x, its continued fraction for large ones (Press and
/// others, *Numerical Recipes*, ch. 6.2).
fn probability(shape: f64, x: f64) -> f64 {
    const EPSILON: f64 = 1e-16;
    if x <= 0.0 {
        return 0.0;
    }
    let factor = libm::exp(shape * libm::log(x) - x - libm::lgamma(shape));
    if x < shape + 1.0 {
        let (mut term, mut sum, mut denominator) = (1.0 / shape, 1.0 / shape, shape);
        while term > sum * EPSILON {
            denominator += 1.0;
            term *= x / denominator;
            sum += term;
        }
        return factor * sum;
    }
    // Lentz's method.
    let mut b = x + 1.0 - shape;
    let (mut c, mut d) = (f64::MAX, 1.0 / b);
    let mut fraction = d;
    for step in 1..100_000 {
        let step = f64::from(step);
        let numerator = step * (shape - step);
        b += 2.0;
        d = 1.0 / (numerator * d + b);
        c = b + numerator / c;
        fraction *= d * c;
        if (d * c - 1.0).abs() < 1e-15 {
            break;
        }
    }
    1.0 - factor * fraction
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reference values from R's `qgamma`.
    #[test]
    fn quantiles_match_reference_values() {
        for (shape, below, quantile) in [
            (1.0, 0.025, 0.025_317_81),
            (1.0, 0.975, 3.688_879),
            (0.5, 0.5, 0.227_468_2),
            (10.0, 0.025, 4.795_389),
            (11.0, 0.975, 18.390_36),
            (1_000.0, 0.5, 999.666_7),
        ] {
            let found = gamma_quantile(shape, below);
            assert!((found / quantile - 1.0).abs() < 1e-6, "{shape} {below}: {found}");
        }
        assert!(gamma_quantile(0.0, 0.025).abs() < f64::EPSILON);
    }
}
